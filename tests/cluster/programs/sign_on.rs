//! Single sign-on, the second factor and passkeys, through two gateways.
//!
//! The ignored tests need Debian's Glewlwyd, LemonLDAP::NG, sqlite3, oathtool, chromium and chromium-driver.

mod authenticator;
mod browsers;
mod codes;
mod glewlwyd;
mod leavers;
mod lemonldap;
pub mod passkeys;
pub(super) mod provider;
mod tokens;

use crate::support::accounts::operator;
use crate::support::harness::{Cluster, TWO_GATEWAYS};
use crate::support::http::{Client, Reply, Request};
use serde_json::Value;
use std::net::SocketAddr;
use std::process::Command;

const PASSWORD: &str = "correct horse battery";
const CLIENT_SECRET: &str = "secret-of-the-client";

fn team() -> Cluster {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    assert_eq!(cluster.post("general", "welcome").status, 201);
    for command in ["user add ada --admin", "user add bob --email bob@example.org", "auth on"] {
        run(&cluster, command);
    }
    cluster
}

fn run(cluster: &Cluster, command: &str) -> Value {
    operator(cluster, &Vec::from_iter(command.split_whitespace()))
}

fn set_provider(cluster: &Cluster, issuer: &str, flags: &str) {
    let file = cluster.path("client-secret");
    std::fs::write(&file, format!("{CLIENT_SECRET}\n")).expect("written");
    let client = format!("--client-id lockstep --client-secret-file {}", file.display());
    run(cluster, &format!("auth sso {issuer} --name Acme {client} {flags}"));
}

fn link(cluster: &Cluster, user: &str) -> String {
    run(cluster, &format!("user reset {user}"))["link"].as_str().expect("a link").to_owned()
}

fn link_secret(cluster: &Cluster, user: &str) -> String {
    link(cluster, user).rsplit('/').next().expect("a secret").to_owned()
}

fn post(cluster: &Cluster, (gateway, cookie): (usize, &str), path: &str, body: &Value) -> Reply {
    cluster.client(gateway).send(&Request::with_body("POST", path, body).with("Cookie", cookie)).expect("an answer")
}

/// The first cookie that an answer sets.
#[track_caller]
fn cookie(reply: &Reply) -> String {
    let header = reply.header("set-cookie").unwrap_or_else(|| panic!("no cookie: {}", reply.json));
    header.split(';').next().expect("a value").to_owned()
}

/// Opens the URL of a sign-in with a session at the provider. Returns the `code` and the `state` of the redirect.
fn follow_sign_in(provider: SocketAddr, url: &str, session: &str) -> Value {
    let url = url::Url::parse(url).expect("a URL");
    let request = Request::new("GET", &url[url::Position::BeforePath..]).with("Cookie", session);
    let reply = Client::new(provider).send(&request).expect("an answer");
    let redirect = url::Url::parse(reply.header("location").expect("a redirect")).expect("a URL");
    Value::from_iter(redirect.query_pairs().filter(|(name, _)| name == "code" || name == "state"))
}

fn user_of(cluster: &Cluster, cookie: &str) -> Value {
    cluster.insist(&Request::new("GET", "/v1/session").with("Cookie", cookie)).json["user"].take()
}

fn audited(cluster: &Cluster, kind: &str) -> usize {
    let trail = run(cluster, "audit --limit 1000");
    trail["entries"].as_array().expect("a list").iter().filter(|entry| entry["type"] == kind).count()
}

fn output(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    assert!(output.status.success(), "{command:?}: {output:?}");
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

/// A gateway accepts the next step, too. So no test waits for a new code.
fn oathtool(secret: &str, steps_ahead: u64) -> String {
    let time = format!("--now=now + {} seconds", 30 * steps_ahead);
    output(Command::new("oathtool").args(["--totp", "--base32", &time, secret]))
}
