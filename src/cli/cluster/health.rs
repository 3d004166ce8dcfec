//! `lockstep health`: checks the process of a settings file at its own port. The exit code is 0 if it is healthy, else
//! 1.
//!
//! The command is for containers and service managers: it needs only the binary and the settings. A data node is
//! healthy if it answers and belongs to a cluster, even outside the view. A gateway is healthy if it can serve
//! requests.
//!
//! Not here: the health of the cluster (`status.rs`).

use crate::cli::common::peer_key::peer_key;
use crate::cli::common::settings_file::{self, Wanted};
use crate::cli::common::terminal::safe;
use crate::cli::common::{CommandError, block_on};
use crate::settings::{Role, Settings};
use clap::Args;
use lockstep_actors::gateway::{Leading, NodePort};
use lockstep_client::{Client, call};
use lockstep_console::output::say;
use lockstep_console::typed_path;
use lockstep_peer::key::PeerKey;
use lockstep_peer::requests::RequestClient;
use lockstep_protocol::ids::{Address, ViewNumber};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;

/// How long the process may take to answer.
const TIMEOUT: Duration = Duration::from_secs(3);

#[derive(Debug, Args)]
pub struct Arguments {
    /// The settings of the process, which is a gateway if they set gateway.name [default: LOCKSTEP_CONFIG, else the only
    /// process in /var/lib/lockstep]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: Option<PathBuf>,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let (settings, role) = Settings::load_any(&settings_file::find(arguments.config.as_deref(), Wanted::Process)?)?;
    let said = match role {
        Role::Gateway => block_on(gateway(settings.gateway.listen)),
        Role::Node => {
            let address = match settings.cluster_tls() {
                Some(_) => settings.node_address(), // The certificate must match this address.
                None => Address::new(&here(settings.node.listen).to_string()),
            };
            block_on(node(address, peer_key(&settings)?))
        }
    }?;
    say(said);
    Ok(ExitCode::SUCCESS)
}

async fn gateway(listen: SocketAddr) -> Result<String, CommandError> {
    let client = Client::new(&here(listen).to_string())?.asking_once(TIMEOUT);
    client.ask(&call::ready()).await.map_err(|error| CommandError::new(safe(&error.to_string())))?;
    Ok("ready".to_owned())
}

async fn node(address: Address, key: PeerKey) -> Result<String, CommandError> {
    let asked = RequestClient::new(&key, "health", None).leading(&address, ViewNumber(u64::MAX));
    let answer = tokio::time::timeout(TIMEOUT, asked).await;
    let answer = answer.map_err(|_| CommandError::new(format!("{address}: no answer in {} s", TIMEOUT.as_secs())))?;
    describe(&answer.map_err(|error| CommandError::new(format!("{address}: {error}")))?)
}

fn describe(leading: &Leading) -> Result<String, CommandError> {
    match (leading.cluster, leading.serving) {
        (Some(cluster), Some(view)) => Ok(format!("of cluster {cluster}, primary in view {view}")),
        (Some(cluster), None) => Ok(format!("of cluster {cluster}, not the primary")),
        (None, _) => Err(CommandError::new("the node answers, but belongs to no cluster yet")),
    }
}

/// Replaces a wildcard address with the loopback address.
fn here(listen: SocketAddr) -> SocketAddr {
    let ip = match listen.ip() {
        IpAddr::V4(ip) if ip.is_unspecified() => Ipv4Addr::LOCALHOST.into(),
        IpAddr::V6(ip) if ip.is_unspecified() => Ipv6Addr::LOCALHOST.into(),
        ip => ip,
    };
    SocketAddr::new(ip, listen.port())
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::ids::ClusterId;

    #[test]
    fn an_unspecified_address_is_asked_here() {
        for (listen, asked) in [("0.0.0.0:1", "127.0.0.1:1"), ("[::]:2", "[::1]:2"), ("10.1.2.3:3", "10.1.2.3:3")] {
            let listen: SocketAddr = listen.parse().expect("an address");
            assert_eq!(here(listen).to_string(), asked);
        }
    }

    #[test]
    fn a_node_is_well_once_it_belongs_to_a_cluster() {
        let mut leading = Leading::default();
        assert!(describe(&leading).is_err());
        leading.cluster = Some(ClusterId(7));
        assert!(describe(&leading).is_ok_and(|text| text.ends_with("not the primary")));
        leading.serving = Some(ViewNumber(3));
        assert!(describe(&leading).is_ok_and(|text| text.ends_with("primary in view 3")));
    }
}
