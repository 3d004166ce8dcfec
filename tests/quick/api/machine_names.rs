//! The tickets that copy a browser's session to the name of a machine.

use super::cluster::{report, view_7};
use super::fake::{Reply, Server};
use lockstep_actors::gateway::{GatewayContact, Maintenance};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Label, Scope, Token, TokenId, TokenKind, UserName};
use lockstep_protocol::ids::{Address, Incarnation, NodeId, Peer, Voter};
use lockstep_protocol::status::Role;
use serde_json::{Value, json};

const TEAM: &str = "https://chat.example.com";
const WIKI: &str = "https://wiki.example.com";
const COOKIE: (&str, &str) = ("Cookie", "__Host-lockstep_token=lst_1");

/// Machine 1 of two, for which every token is of this kind.
fn first_machine(kind: TokenKind) -> Server {
    let server = Server::with(&[
        ("LOCKSTEP__GATEWAY__URL", TEAM),
        ("LOCKSTEP__GATEWAY__SUBDOMAIN", "1"),
        ("LOCKSTEP__GATEWAY__ALLOWED_ORIGINS", WIKI),
    ]);
    *server.fake.has_accounts.lock().expect("a flag") = true;
    let token = Token::new(UserName::new("ada").expect("a name"), TokenId(now()), kind);
    *server.fake.token.lock().expect("token") = Some(token);
    let contact = |number| GatewayContact {
        name: format!("gateway-{number}"),
        url: Some(TEAM.to_owned()),
        machine_url: Some(format!("https://{number}.chat.example.com")),
        silent_ms: 0,
        is_overdue: false,
        is_tls_optional: false,
        needs_accounts: false,
        people: None,
        has_panicked: false,
    };
    let node = Peer { voter: Voter::Replica(NodeId(3)), incarnation: Incarnation(1), address: Address::new("n:1") };
    let mut answer = report(node.clone(), Role::Primary, &view_7(&node, &node, None), 1);
    answer.report.as_mut().expect("a report").maintenance =
        Some(Maintenance { gateways: vec![contact(1), contact(2)], ..Maintenance::default() });
    server.fake.report.lock().expect("report").nodes = vec![answer];
    server
}

async fn tickets(server: &Server, headers: &[(&str, &str)]) -> Value {
    server.send("POST", "/v1/session/tickets", headers, b"").await.body["machines"].take()
}

async fn offer(server: &Server, host: &str, origin: &str, machine: &Value) -> Reply {
    let body = json!({ "ticket": machine["ticket"] }).to_string();
    let request = format!(
        "PUT /v1/session/ticket HTTP/1.1\r\nHost: {host}\r\nOrigin: {origin}\r\nSec-Fetch-Site: same-site\r\n\
         Connection: close\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}",
        body.len()
    );
    server.raw(request.as_bytes()).await
}

#[actix_rt::test]
async fn a_ticket_works_once_at_its_own_name_and_only_for_the_page_of_the_team() {
    let server = first_machine(TokenKind::Browser);
    let machines = tickets(&server, &[COOKIE]).await;
    assert_eq!(machines[1]["url"], "https://2.chat.example.com");
    assert!(!machines.to_string().contains("lst_1"));
    let own = "1.chat.example.com";
    for (host, origin, machine) in [("2.chat.example.com", TEAM, 1), ("chat.example.com", TEAM, 0), (own, WIKI, 0)] {
        offer(&server, host, origin, &machines[machine]).await.names_field("ticket");
    }
    offer(&server, own, "https://other.example.com", &machines[0]).await.is_problem(403, "foreign_origin");
    let used = offer(&server, own, TEAM, &machines[0]).await;
    assert_eq!((used.status, used.header("access-control-allow-credentials")), (200, "true"));
    assert!(used.header("set-cookie").contains("HttpOnly"));
    offer(&server, own, TEAM, &machines[0]).await.names_field("ticket");
}

#[actix_rt::test]
async fn only_the_cookie_of_a_session_gets_tickets() {
    let server = first_machine(TokenKind::Browser);
    assert_eq!(tickets(&server, &[("Authorization", "Bearer lst_1")]).await, json!([]));
    let from_wiki = server.send("POST", "/v1/session/tickets", &[COOKIE, ("Origin", WIKI)], b"").await;
    assert_eq!((&from_wiki.body["machines"], from_wiki.header("access-control-allow-credentials")), (&json!([]), ""));
    let program = TokenKind::Program { name: Label::new("bot").expect("a name"), scope: Scope::All };
    assert_eq!(tickets(&first_machine(program), &[COOKIE]).await, json!([]));
}

#[actix_rt::test]
async fn the_page_may_reach_subdomains_only_if_machines_have_names() {
    let named = first_machine(TokenKind::Browser).get("/").await;
    let machines = "connect-src 'self' https://*.chat.example.com wss://*.chat.example.com;";
    assert!(named.header("content-security-policy").contains(machines));
    assert!(named.header("content-security-policy").contains("script-src 'self';"));
    assert!(!Server::start().get("/").await.header("content-security-policy").contains('*'));
}
