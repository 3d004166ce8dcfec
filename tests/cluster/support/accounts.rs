//! The operator's commands, a cluster with accounts, and its signed-in users.

use super::harness::{Cluster, Plan};
use super::http::{Reply, Request};
use super::peer_port::as_operator;
use super::process::BINARY;
use super::site::Ended;
use lockstep_chat::{
    AddUser, ChannelName, CloseCluster, CreateChannel, CreateToken, Label, Scope, TokenKind, UserName,
};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::ClientService;
use serde_json::Value;
use std::collections::BTreeMap;
use std::process::Command;

/// Runs an operator's command on this cluster, and returns its JSON output.
pub fn operator(cluster: &Cluster, arguments: &[&str]) -> Value {
    let config = cluster.path("node-1.toml");
    let output = Command::new(BINARY).args(arguments).arg("--json").arg("--config").arg(config).output();
    let output = output.expect("the binary starts");
    assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

/// A cluster with accounts with the admin ada and the member bob. Also returns an `Authorization` value for each role.
pub fn closed(plan: Plan) -> (Cluster, BTreeMap<&'static str, String>) {
    let cluster = Cluster::ready(plan);
    let roles = [
        ("admin", "ada", Scope::All),
        ("member", "bob", Scope::All),
        ("read", "bob", Scope::Read),
        ("post", "bob", Scope::Post),
    ];
    let mut tokens = BTreeMap::new();

    as_operator(&cluster, async |service| {
        create_user(service, "ada", true).await?;
        create_user(service, "bob", false).await?;
        for (role, user, scope) in roles {
            tokens.insert(role, format!("Bearer {}", create_token(service, user, role, scope).await?));
        }
        service.write_as_operator(CloseCluster {}).await
    });
    (cluster, tokens)
}

async fn create_user(service: &ClientService, user: &str, is_admin: bool) -> Result<(), ServiceError> {
    let user = UserName::handle(user).expect("a handle");
    let link = secrets::hash(&secrets::generate_link_secret().expect("a secret")).into();
    service.write_as_operator(AddUser { user, is_admin, link }).await.map(drop)
}

async fn create_token(service: &ClientService, user: &str, name: &str, scope: Scope) -> Result<String, ServiceError> {
    let user = UserName::handle(user).expect("a handle");
    let secret = secrets::generate_token().expect("a secret");
    let kind = TokenKind::Program { name: Label::new(name).expect("a name"), scope }.into();
    service.write_as_operator(CreateToken { user, token: secrets::hash(&secret).into(), kind }).await?;
    Ok(secret)
}

/// The operator creates a public channel, unless it exists.
pub fn create_channel(cluster: &Cluster, name: &str) {
    let channel = ChannelName::new(name).expect("a name");
    as_operator(cluster, async |service| service.write_as_operator(CreateChannel { channel }).await);
}

/// A signed-in user.
pub struct Person<'a>(pub &'a Cluster, pub &'a str);

impl Person<'_> {
    pub fn asks(&self, method: &str, path: &str, body: &Value) -> Reply {
        self.0.insist(&self.request(method, path, body))
    }

    fn request<'a>(&'a self, method: &'a str, path: &'a str, body: &Value) -> Request<'a> {
        let request = if body.is_null() { Request::new(method, path) } else { Request::with_body(method, path, body) };
        request.with("Authorization", self.1)
    }

    /// A request that must succeed. Before a post, the person creates its channel if it is missing.
    pub fn does(&self, method: &str, path: &str, body: &Value) -> Value {
        let reply = self.0.arrange(&self.request(method, path, body));
        assert!(reply.status < 300, "{method} {path}: {}", reply.json);
        reply.json
    }

    /// Returns the message's id.
    pub fn posts(&self, channel: &str, body: &Value) -> String {
        let posted = self.does("POST", &format!("/v1/channels/{channel}/messages"), body);
        posted["message"]["id"].as_str().expect("an id").to_owned()
    }

    /// The reasons and texts of all pages of one item, newest first.
    pub fn inbox(&self, query: &str) -> Vec<String> {
        let (mut all, mut cursor) = (Vec::new(), Some(String::new()));
        while let Some(at) = cursor {
            let page = self.does("GET", &format!("/v1/inbox?limit=1{query}{at}"), &Value::Null);
            let line = |item: &Value| format!("{} {}", item["reason"], item["message"]["text"]).replace('"', "");
            all.extend(page["items"].as_array().expect("items").iter().map(line));
            cursor = page["next"].as_str().map(|next| format!("&cursor={next}"));
        }
        all
    }

    /// Whether an item of the inbox has these words.
    pub fn is_told(&self, words: &str) -> bool {
        self.inbox("").iter().any(|item| item.contains(words))
    }
}

pub fn job(admin: &Person<'_>, name: &str) -> Value {
    let jobs = admin.does("GET", "/v1/jobs", &Value::Null);
    jobs["jobs"].as_array().and_then(|all| all.iter().find(|job| job["name"] == name).cloned()).unwrap_or_default()
}

/// Its exit code, and its answer.
pub fn lockstep(cluster: &Cluster, arguments: &[&str]) -> (Option<i32>, Value) {
    let config = cluster.path("node-1.toml");
    let output = Command::new(BINARY).args(arguments).arg("--json").arg("--config").arg(config).output();
    let output = output.expect("the binary starts");
    let said = String::from_utf8_lossy(&output.stdout).into_owned();
    let answer = serde_json::from_str(&said).unwrap_or_else(|error| {
        panic!("{arguments:?}: {error}: {said}{}", String::from_utf8_lossy(&output.stderr));
    });
    (output.status.code(), answer)
}

/// Runs a command with a token, or as the operator. Returns whether it succeeded, and all that it printed.
pub fn command(cluster: &Cluster, token: Option<&str>, arguments: &[&str]) -> (bool, String) {
    let mut command = Command::new(BINARY);
    command.args(arguments);
    match token {
        Some(token) => command
            .args(["--gateway", &format!("http://{}", cluster.client_ports[0])])
            .env("LOCKSTEP_TOKEN", token.trim_start_matches("Bearer ")),
        None => command.arg("--config").arg(cluster.path("node-1.toml")),
    };
    let output = command.output().expect("the binary starts");
    (output.status.success(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

/// Runs an operator's command in the cluster's folder. No argument may have a space.
pub fn operate(cluster: &Cluster, arguments: &str) -> Ended {
    Ended::of(&mut operators_command(cluster, arguments))
}

pub fn operators_command(cluster: &Cluster, arguments: &str) -> Command {
    let mut command = Command::new(BINARY);
    command.current_dir(cluster.path("")).env("LOCKSTEP_CONFIG", "node-1.toml").args(arguments.split(' '));
    command
}

/// Runs `lockstep recover` for node 1.
pub fn recover(cluster: &Cluster) {
    operate(cluster, "recover --yes").is(0, &[]);
}

pub fn get(cluster: &Cluster, bearer: &str, path: &str) -> Value {
    let reply = cluster.insist(&Request::new("GET", path).with("Authorization", bearer));
    assert_eq!(reply.status, 200, "{path}: {reply:?}");
    reply.json
}

pub fn send(cluster: &Cluster, bearer: &str, (method, path): (&'static str, &str), body: Value) -> Reply {
    cluster.arrange(&Request::with_body(method, path, &body).with("Authorization", bearer))
}

/// Returns the user's token.
pub fn add_user(cluster: &Cluster, name: &str) -> String {
    as_operator(cluster, async |service| {
        create_user(service, name, false).await?;
        create_token(service, name, "phone", Scope::All).await
    })
}
