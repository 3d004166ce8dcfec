//! Requests, sessions and settings of one gateway's client port.

use super::accounts::operator;
use super::gate::eventually;
use super::harness::Cluster;
use super::http::{Reply, Request};
use serde_json::{Value, json};

pub const PASSWORD: &str = "correct horse battery";

/// Sends a request to the first gateway.
pub fn send(cluster: &Cluster, (method, path): (&str, &str), body: &Value, headers: &[(&str, &str)]) -> Reply {
    let request = Request::with_body(method, path, body);
    let request = headers.iter().fold(request, |request, (name, value)| request.with(name, value));
    cluster.client(0).send(&request).expect("an answer")
}

pub fn get(cluster: &Cluster, path: &str, headers: &[(&str, &str)]) -> Reply {
    send(cluster, ("GET", path), &Value::Null, headers)
}

/// Restarts a gateway with further keys of `[gateway]`.
pub fn restart_with(cluster: &mut Cluster, gateway: usize, settings: &[(&str, &str)]) {
    let process = &mut cluster.gateways[gateway];
    process.kill();
    for (key, value) in settings {
        process.set_variable(&format!("LOCKSTEP__GATEWAY__{}", key.to_uppercase()), value);
    }
    process.start();
    eventually("the gateway", || cluster.client(gateway).get("/readyz").ok().filter(|reply| reply.status == 200));
}

/// Adds an admin, and returns the secret of the link.
pub fn invite(cluster: &Cluster, user: &str) -> String {
    let added = operator(cluster, &["user", "add", user, "--admin"]);
    added["link"].as_str().and_then(|link| link.rsplit_once('/')).expect("a link").1.to_owned()
}

/// Adds an admin with `PASSWORD`, and returns the cookie of a session.
pub fn admin(cluster: &Cluster, user: &str) -> String {
    let body = json!({ "secret": invite(cluster, user), "password": PASSWORD });
    cookie(&send(cluster, ("POST", "/v1/password"), &body, &[]))
}

/// The first cookie that an answer sets.
pub fn cookie(reply: &Reply) -> String {
    let cookie = reply.header("set-cookie").and_then(|cookie| cookie.split(';').next());
    cookie.unwrap_or_else(|| panic!("no cookie in {reply:?}")).to_owned()
}
