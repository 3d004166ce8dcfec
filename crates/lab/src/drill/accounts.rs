//! The accounts of a drill (`--accounts`): every user has a token, and the cluster is closed.

use super::answer::Names;
use super::cluster::Cluster;
use crate::LabError;
use crate::http::request::Encoder;
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_client::{Client, Gateway};
use std::collections::BTreeMap;

/// The user that looks at the cluster and follows all events.
pub const WATCHER: &str = "drill-watch";
/// The user that posts to the private channel, and chooses its members. It is an admin.
pub const HOST: &str = "drill-host";
/// How many accounts are made at the same time: each takes two processes.
const AT_ONCE: usize = 4;

/// The tokens by user. There are none in a cluster without accounts.
#[derive(Clone, Debug, Default)]
pub struct Tokens(BTreeMap<String, String>);

impl Tokens {
    /// Creates an account and a token for each client and user, and closes the cluster.
    pub async fn close(cluster: &Cluster, clients: &[u32], users: &[String]) -> Result<Self, LabError> {
        cluster.run_command(&["user", "add", HOST, "--admin"]).await?;
        let others = clients.iter().map(|number| Names::user(*number)).chain([WATCHER.to_owned()]);
        let others = others.chain(users.iter().cloned()).map(|name| async move {
            cluster.run_command(&["user", "add", &name]).await?;
            token(cluster, name).await
        });
        let mut tokens: BTreeMap<_, _> = stream::iter(others).buffer_unordered(AT_ONCE).try_collect().await?;
        tokens.extend([token(cluster, HOST.to_owned()).await?]);
        cluster.run_command(&["auth", "on"]).await?;
        Ok(Self(tokens))
    }

    pub fn encoder(&self, user: &str) -> Encoder {
        self.0.get(user).map_or_else(|| Encoder::new(user), |token| Encoder::of(None, Some(token)))
    }

    pub fn client(&self, user: &str, gateways: &[Gateway]) -> Result<Client, LabError> {
        let client = Client::of(gateways.to_vec());
        Ok(match self.0.get(user) {
            Some(token) => client.with_token(token)?,
            None => client.as_user(user)?,
        })
    }
}

async fn token(cluster: &Cluster, user: String) -> Result<(String, String), LabError> {
    let token = cluster.run_command(&["token", "create", &user, "drill"]).await?;
    Ok((user, token))
}
