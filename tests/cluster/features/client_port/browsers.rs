//! Requests of browsers: other websites, host names, and cookies under HTTPS.

use crate::support::accounts::{create_channel, operator};
use crate::support::client_port::{PASSWORD, admin, cookie, get, restart_with, send};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL};
use crate::support::web_socket::Wire;
use serde_json::json;
use std::io::{Read, Write};
use std::net::TcpStream;

const POST: (&str, &str) = ("POST", "/v1/channels/general/messages");
const BROWSER: (&str, &str) = ("User-Agent", "Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 Chrome/140.0.0.0");

/// The whole answer to a request without a body, under this host name.
fn ask_at(cluster: &Cluster, host: &str, call: &str, (name, value): (&str, &str)) -> String {
    let (mut stream, mut answer) = (TcpStream::connect(cluster.client_ports[0]).expect("a connection"), String::new());
    let request = format!("{call} HTTP/1.1\r\nHost: {host}\r\n{name}: {value}\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).and_then(|()| stream.read_to_string(&mut answer)).expect("an answer");
    answer
}

#[test]
fn a_listed_website_does_not_act_as_the_browsers_user() {
    let mut cluster = Cluster::ready(SMALL);
    create_channel(&cluster, "general");
    let session = admin(&cluster, "ada");
    let made = operator(&cluster, &["token", "create", "ada", "wiki"]);
    let bearer = format!("Bearer {}", made["token"].as_str().expect("a token"));
    operator(&cluster, &["auth", "on"]);
    let (wiki, own) = ("http://wiki.example.com", "http://chat.example.com");
    restart_with(&mut cluster, 0, &[("allowed_origins", wiki), ("url", own), ("sign_in_proxies", "127.0.0.1")]);
    let (by_cookie, by_proxy) = (("Cookie", session.as_str()), ("Lockstep-User", "ada"));
    for (origin, proof, expected) in [
        (own, by_cookie, [201, 200, 101]),
        (own, by_proxy, [201, 200, 101]),
        (wiki, by_cookie, [401; 3]),
        (wiki, by_proxy, [401; 3]),
        (wiki, ("Authorization", &bearer), [201, 200, 101]),
    ] {
        let headers = [("Origin", origin), proof];
        let statuses = [
            send(&cluster, POST, &json!({ "text": "hi" }), &headers).status,
            get(&cluster, "/v1/me", &headers).status,
            Wire::open(cluster.client_ports[0], "/v1/socket", &headers).status,
        ];
        assert_eq!(statuses, expected, "{origin} with {}", proof.0);
    }
}

#[test]
fn an_open_cluster_answers_browsers_only_under_its_own_names() {
    let mut cluster = Cluster::ready(SMALL);
    let warning = "sign-in is not required";
    assert!(!cluster.gateways[0].lines().contains(warning), "only this machine reaches the gateway");
    restart_with(&mut cluster, 0, &[("url", "http://chat.example.com")]);
    let (read, other) = ("GET /v1/channels", "other.example:8080");
    let origin = ("Origin", "http://other.example:8080");
    for (call, mark) in [(read, BROWSER), (read, ("Sec-Fetch-Site", "same-origin")), ("PUT /v1/channels/a", origin)] {
        let answer = ask_at(&cluster, other, call, mark);
        assert!(answer.starts_with("HTTP/1.1 403") && answer.contains("foreign_host"), "{answer}");
    }
    assert!(ask_at(&cluster, other, "GET /api/auth.test?token=open", BROWSER).contains("access_denied"));
    let socket = |agent| Wire::open(cluster.client_ports[0], "/v1/socket", &[("Host", other), origin, agent]).status;
    assert_eq!([socket(BROWSER), socket(("User-Agent", "a bot"))], [403, 101]);
    for host in ["localhost:8080", "127.0.0.1", "[::1]:8080", "192.0.2.1:80", "Chat.Example.com:8081"] {
        assert!(ask_at(&cluster, host, read, BROWSER).starts_with("HTTP/1.1 200"), "{host}");
    }
    assert!(ask_at(&cluster, other, read, ("User-Agent", "curl/8")).starts_with("HTTP/1.1 200"));
    eventually("the warning", || cluster.gateways[0].lines().contains(warning).then_some(()));

    admin(&cluster, "ada");
    operator(&cluster, &["auth", "on"]);
    assert!(ask_at(&cluster, other, "GET /v1/session", BROWSER).starts_with("HTTP/1.1 200"));
}

#[test]
fn under_https_a_neighbour_cannot_plant_a_session() {
    let mut cluster = Cluster::ready(SMALL);
    admin(&cluster, "ada");
    let planted = admin(&cluster, "eve");
    let hsts = "strict-transport-security: max-age=31536000";
    assert!(!ask_at(&cluster, "chat.example.com", "GET /", BROWSER).contains(hsts));
    restart_with(&mut cluster, 0, &[("url", "https://chat.example.com")]);
    assert!(ask_at(&cluster, "chat.example.com", "GET /", BROWSER).contains(hsts));
    assert!(!ask_at(&cluster, "localhost", "GET /", BROWSER).contains(hsts), "other servers of this machine use HTTP");

    let body = json!({ "handle": "ada", "password": PASSWORD });
    let reply = send(&cluster, ("POST", "/v1/session"), &body, &[]);
    let set = reply.header("set-cookie").expect("a cookie");
    assert!(set.starts_with("__Host-") && set.contains("; Path=/;") && set.ends_with("; Secure"), "{set}");
    let both = format!("{planted}; {}", cookie(&reply));
    assert_eq!(get(&cluster, "/v1/me", &[("Cookie", &both)]).json["user"], "ada");
    assert_eq!(get(&cluster, "/v1/session", &[("Cookie", &planted)]).json["user"], json!(null));
}
