//! Fills a new demo with the invented team of `sample.json`: first its history, and then its requests.
//!
//! The requests use the ordinary API, with tokens that end afterwards. So only the printed links let anybody in.

use super::history::History;
use crate::cli::accounts::invitations::Link;
use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use lockstep_actors::wall_clock::now_s;
use lockstep_chat::{
    CloseCluster, CreatePasswordLink, CreateToken, Label, RevokeToken, Scope, TokenId, TokenKind, UserName,
};
use lockstep_client::{Client, call};
use lockstep_gateway::auth::secrets;
use lockstep_lab::local::layout::{Layout, Member};
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

pub const ADMIN: &str = "maya";
const COLLEAGUE: &str = "jonas";

#[derive(Deserialize)]
struct Sample {
    #[serde(flatten)]
    history: History,
    requests: Vec<Request>,
}

/// `$name` in the path or the body stands for a value that an earlier request has kept.
#[derive(Deserialize)]
struct Request {
    by: String,
    method: String,
    path: String,
    body: Value,
    /// The JSON pointer into the answer, for each name.
    #[serde(default)]
    keep: BTreeMap<String, String>,
}

/// It lies with a data node, so that `--fresh` removes it.
fn mark(layout: &Layout) -> PathBuf {
    layout.data_dir(&layout.members[0].name).join("sample")
}

pub fn is_in(layout: &Layout) -> bool {
    mark(layout).exists()
}

pub fn refuse_other_data(layout: &Layout) -> Result<(), CommandError> {
    if super::earlier::has_data(layout) && !is_in(layout) {
        return Err(CommandError::new(format!(
            "{} has an earlier demo, and the sample team needs an empty one. Name another --dir, or add --fresh to \
             delete it",
            layout.dir.display()
        )));
    }
    Ok(())
}

/// Returns the usernames that can sign in, with their links.
pub async fn fill(layout: &Layout, operator: &Operator) -> Result<Vec<(&'static str, String)>, CommandError> {
    let sample: Sample = serde_json::from_str(include_str!("sample.json")).map_err(failed)?;
    operator.write(CloseCluster {}).await?;

    let export = tempfile::tempdir_in(&layout.dir).map_err(failed)?;
    sample.history.write(export.path(), now_s()).map_err(failed)?;
    let config = &layout.members[0].config;
    command(config, &["import", "slack", &export.path().to_string_lossy(), "--channel", "general=general"]).await?;
    command(config, &["user", "change", ADMIN, "--admin", "true"]).await?;
    command(config, &["group", "add", "ops", "--add", &format!("{ADMIN},{COLLEAGUE}")]).await?;

    // Before the tokens, because a used account is notified of each new link.
    let mut links = Vec::new();
    for handle in [ADMIN, COLLEAGUE] {
        let user = UserName::handle(handle)?;
        let link = Link::create(operator, &user, |link| CreatePasswordLink { user: user.clone(), link }).await?;
        links.push((handle, link.address));
    }

    send_all(&sample, layout, operator).await?;
    std::fs::write(mark(layout), "").map_err(failed)?;
    Ok(links)
}

async fn send_all(sample: &Sample, layout: &Layout, operator: &Operator) -> Result<(), CommandError> {
    let url = layout.gateways().next().map(Member::url).unwrap_or_default();
    let mut clients = BTreeMap::new();
    let mut tokens = Vec::new();
    for handle in sample.history.people.keys() {
        let user = UserName::handle(handle)?;
        let secret = secrets::generate_token()?;
        let kind = TokenKind::Program { name: Label::new("sample")?, scope: Scope::All }.into();
        let id = operator.write(CreateToken { user: user.clone(), token: secrets::hash(&secret).into(), kind }).await?;
        tokens.push(RevokeToken { user, id: TokenId(id) });

        // A used account is not marked as one that has not joined yet.
        let client = Client::new(&url)?.with_token(&secret)?;
        client.ask(&call::conversations()).await?;
        clients.insert(handle, client);
    }

    let mut kept = BTreeMap::from([("kill".to_owned(), layout.kill_line())]);
    for request in &sample.requests {
        let client = clients.get(&request.by).ok_or_else(|| failed(format!("{} is unknown", request.by)))?;
        request.send(client, &mut kept).await?;
    }

    for revoke in tokens {
        operator.write(revoke).await?;
    }
    Ok(())
}

impl Request {
    async fn send(&self, client: &Client, kept: &mut BTreeMap<String, String>) -> Result<(), CommandError> {
        let fill_in = |text: &str| {
            kept.iter().fold(text.to_owned(), |text, (name, value)| text.replace(&format!("${name}"), value))
        };
        let mut body = self.body.clone();
        for field in body.as_object_mut().into_iter().flat_map(|fields| fields.values_mut()) {
            if let Value::String(text) = field {
                *text = fill_in(text);
            }
        }

        let method = ["PATCH", "PUT"].into_iter().find(|known| *known == self.method).unwrap_or("POST");
        let answer = client.ask(&call::any(method, &fill_in(&self.path), Some(&body))).await?;
        for (name, pointer) in &self.keep {
            kept.insert(name.clone(), answer.pointer(pointer).and_then(Value::as_str).unwrap_or_default().to_owned());
        }
        Ok(())
    }
}

/// Runs a command of this program, and hides its output.
async fn command(config: &Path, arguments: &[&str]) -> Result<(), CommandError> {
    let mut command = tokio::process::Command::new(std::env::current_exe().map_err(failed)?);
    let ended =
        command.args(arguments).arg("--config").arg(config).kill_on_drop(true).output().await.map_err(failed)?;
    if ended.status.success() { Ok(()) } else { Err(failed(String::from_utf8_lossy(&ended.stderr).trim())) }
}

fn failed(cause: impl std::fmt::Display) -> CommandError {
    CommandError::new(format!("the sample team cannot be made: {cause}"))
}
