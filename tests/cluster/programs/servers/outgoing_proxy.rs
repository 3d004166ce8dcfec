//! A server whose only way out is tinyproxy or Squid. `outgoing_proxy.sh` has the names and the routes.

use super::network::{NINETY_DAYS_S, Server, authority, curl, isolated, run, shell, until};
use crate::programs::sign_on::provider::{Provider, token};
use crate::support::gate::{eventually, free_address};
use crate::support::mock_bucket;
use crate::support::on_call::{SETTINGS, text};
use crate::support::process::Helper;
use crate::support::push_service::PushService;
use crate::support::ring_service::RingService;
use crate::support::times::in_seconds;
use crate::support::web_site::WebSite;
use serde_json::{Value, json};
use std::net::TcpListener;
use url::Url;

const SCRIPT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/cluster/programs/servers/outgoing_proxy.sh");
const PROXY: &str = "http://chat:sesame@10.0.0.100:3128";
const SERVE: &str = "serve chat.example.com --admin ada --acme-directory https://acme.example.net/dir \
                     --trust outside.pem --outgoing-proxy environment";

struct Outside {
    push: PushService,
    ring: RingService,
    provider: Provider,
    plain_bucket: Url,
}

impl Outside {
    fn start() -> Self {
        let push = PushService::start();
        let ring = RingService::start();
        let site = WebSite::start().link("");
        let id = free_address();
        let provider = Provider::named("https://id.example.net".to_owned(), id);
        let mut plain_bucket = Url::parse(&mock_bucket::start()).expect("an address");

        run(&format!(
            "bash {SCRIPT:?} {} files={} push=http://{} ring={} id=http://{id} acme=https://10.0.0.100:14000 \
             wiki={site} news={site} blog={site}",
            plain_bucket.host_str().expect("a host"),
            mock_bucket::start().trim_end_matches("/team"),
            push.address,
            ring.url(),
        ))
        .is(0, &[]);
        plain_bucket.set_host(Some("plain.example.net")).expect("a name");
        Self { push, ring, provider, plain_bucket }
    }
}

/// `flags` are those of curl.
fn request(path: &str, flags: &str) -> Value {
    let answer = run(&format!("{} --no-include --fail-with-body {flags}", curl(1, path)));
    serde_json::from_str(answer.is(0, &[])).unwrap_or_default()
}

fn bearer(user: &str) -> String {
    format!("-H \"Authorization: Bearer $(<{user}.token)\"")
}

fn send(user: &str, method: &str, path: &str, body: &Value) -> Value {
    request(path, &format!("-X {method} {} --json '{body}'", bearer(user)))
}

/// Returns the path of ada's message.
fn post(words: &str) -> String {
    let posted = send("ada", "POST", "/v1/channels/general/messages", &json!({ "text": words }));
    format!("/v1/messages/{}", text(&posted["message"]["id"]))
}

fn gets_preview(link: &str) {
    until(&format!("{} {}", curl(1, &post(link)), bearer("ada")), "\"Plain\"");
}

fn previews() {
    send("ada", "PUT", "/v1/channels/general", &json!({}));
    send("ada", "PATCH", "/v1/team", &json!({ "link_previews": true }));
    for host in ["10.0.0.100", "intranet.example.net", "hidden.example.net"] {
        post(&format!("https://{host}/page"));
        post(&format!("https://news.example.net/to?https://{host}/page"));
    }

    gets_preview("https://wiki.example.net/page");
    gets_preview("https://news.example.net/page");
}

fn push_and_ring(Outside { push, ring, .. }: &Outside) {
    send("bob", "POST", "/v1/channels/general/members", &json!({ "handle": "bob" }));
    send("bob", "POST", "/v1/me/devices", &PushService::subscription("https://push.example.net/phone"));
    post("@bob lunch?");
    push.wait_for("phone", "@bob lunch?", 201);

    let yesterday = &in_seconds(-86_400)[..10];
    let rotation =
        json!({ "people": ["bob"], "every": "week", "starts_on": yesterday, "at": "00:00", "time_zone": "UTC" });
    send("ada", "POST", "/v1/groups", &json!({ "handle": "ops", "add": ["bob"] }));
    send("ada", "POST", "/v1/on-call/teams", &json!({ "group": "ops", "channel": "general", "rotation": rotation }));
    send("ada", "PATCH", SETTINGS, &json!({ "webhook_url": "https://ring.example.net/" }));
    send("ada", "POST", "/v1/alerts", &json!({ "team": "ops", "title": "Checkout fails" }));
    ring.wait_for(json!({ "type": "ring", "user": "bob" }));
}

fn sign_on(Provider { issuer, key, .. }: &Provider) {
    let flags = "--name Acme --anyone --client-id lockstep --client-secret-file secret";
    run(&format!("on 1 lockstep auth sso {issuer} {flags}")).is(0, &[]);

    let url = Url::parse(text(&request("/v1/sso", "-c cookies --json '{}'")["url"])).expect("an address");
    let asked = Value::from_iter(url.query_pairs().into_owned());
    let claims = json!({
        "iss": issuer, "aud": "lockstep", "sub": "1", "nonce": asked["nonce"], "iat": 1, "exp": 9_000_000_000_u64,
        "email": "bob@example.org", "email_verified": true,
    });
    let answer = json!({ "state": asked["state"], "code": token(&claims, Some(key)) });

    request("/v1/sso/finish", &format!("-b cookies -c cookies --json '{answer}'"));
    assert_eq!(request("/v1/session", "-b cookies")["user"], "bob");
}

fn buckets(plain: &Url) {
    let access = "--access-key chat --secret-file secret";
    run(&format!("on 1 lockstep set bucket https://files.example.net/team {access}")).is(0, &[]);
    run(&format!("on 1 lockstep set backups {plain} {access} >key")).is(0, &[]);
    run("on 1 lockstep backup --now").is(0, &["complete and checked"]);

    let check = format!("on 1 lockstep backup check {plain} {access} --key-file key");
    run(&format!("{check} --outgoing-proxy {PROXY}")).is(0, &["is intact"]);
}

fn all_passes_through(program: &str) {
    let _authority = authority(NINETY_DAYS_S);
    let outside = Outside::start();
    let private = TcpListener::bind("10.0.0.100:443").expect("a port");
    private.set_nonblocking(true).expect("an option");
    let port = "10.0.0.100:3128".parse().expect("an address");
    let start_proxy = || Helper::start(shell(&format!("exec {program} &>/var/log/proxy")), &[port]);
    let proxy = start_proxy();
    run("on 1 curl -sS https://news.example.net/page").is(7, &[]);

    let variables = [("HTTPS_PROXY", PROXY), ("LOCKSTEP__OUTGOING__ALLOWED_HOSTS", "wiki.example.net:443")];
    let server = Server::start_with(1, SERVE, &variables);
    server.says("/invite#ada/");
    until(&curl(1, "/readyz"), "HTTP/1.1 200");
    run("echo secret-of-the-test >secret && on 1 lockstep user add bob --email bob@example.org").is(0, &[]);
    for user in ["ada", "bob"] {
        run(&format!("on 1 lockstep token create {user} test >{user}.token")).is(0, &[]);
    }

    previews();
    push_and_ring(&outside);
    sign_on(&outside.provider);
    buckets(&outside.plain_bucket);
    assert!(private.accept().is_err(), "the private server got a connection");
    assert!(!run("on 1 lockstep status").text.contains("`proxy` fails"));

    server.stop();
    let _server = Server::ready(1, &format!("serve --outgoing-proxy {PROXY} --proxy-resolves"));
    until(&curl(1, "/readyz"), "HTTP/1.1 200");
    gets_preview("https://blog.example.net/page");

    drop(proxy);
    let status = until("on 1 lockstep status", "`proxy` fails");
    assert!(status.contains("10.0.0.100:3128") && !status.contains("sesame"), "{status}");
    let _proxy = start_proxy();
    eventually("the problem's end", || (!run("on 1 lockstep status").text.contains("`proxy` fails")).then_some(()));
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn bar_a_server_works_with_tinyproxy_as_its_only_way_out() {
    isolated(|| all_passes_through("tinyproxy -d -c tinyproxy.conf"));
}

#[test]
#[ignore = "needs root, and the packages of `.ci/full programs`"]
fn a_server_works_with_squid_as_its_only_way_out() {
    isolated(|| all_passes_through("squid -N -d 1 -f squid.conf"));
}
