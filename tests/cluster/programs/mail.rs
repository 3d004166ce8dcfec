//! Mails from real processes to a real Mailpit.

use crate::support::accounts::{Person, closed, command, job, operate, operator};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan};
use crate::support::http::Request;
use crate::support::mailpit::Mailpit;
use crate::support::process::BINARY;
use serde_json::{Value, json};
use std::process::Command;

const NONE: &Value = &Value::Null;

fn with_mail(security: &str) -> (Mailpit, Cluster, [String; 2]) {
    let mailpit = Mailpit::start(security);
    let (cluster, tokens) =
        closed(Plan { nodes: 1, gateways: 1, witnesses: 0, settings: mailpit.settings(security), ..DEMO });
    (mailpit, cluster, ["admin", "member"].map(|role| tokens[role].clone()))
}

/// The first link of a mail's text.
pub fn link(mail: &Value) -> &str {
    mail["Text"]
        .as_str()
        .and_then(|text| text.split_whitespace().find(|word| word.starts_with("http")))
        .expect("a link")
}

#[test]
#[ignore = "needs Mailpit"]
fn missed_messages_wait_for_the_server_and_end_with_one_click() {
    let (mailpit, cluster, [ada, bob]) = with_mail("starttls");
    let (ada, bob) = (Person(&cluster, &ada), Person(&cluster, &bob));
    ada.does("PATCH", "/v1/me", &json!({ "display_name": "<b>Åda</b>" }));
    bob.does("PUT", "/v1/me/email", &json!({ "email": " bob@Bücher.example " }));
    let bobs = "bob@xn--bcher-kva.example";
    let code = json!({ "code": link(&mailpit.wait_for(bobs, "Confirm")).rsplit('#').next() });
    assert_eq!(ada.asks("POST", "/v1/me/email/confirm", &code).status, 400);
    bob.does("POST", "/v1/me/email/confirm", &code);

    mailpit.set_busy(true);
    let private = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": ["bob"] }));
    let private = private["channel"]["name"].as_str().expect("a name");
    ada.posts(private, &json!({ "text": "@bob a secret" }));
    ada.posts("general", &json!({ "text": "@bob <img src=x> 你好" }));
    let trouble = eventually("the trouble", || {
        Some(operator(&cluster, &["status"])["jobs"][0]["trouble"]["cause"].as_str()?.to_owned())
    });
    assert!(trouble.contains("451"), "{trouble}");
    ada.does("DELETE", &format!("/v1/channels/{private}/members?user=bob"), NONE);
    mailpit.set_busy(false);
    let mail = mailpit.wait_for(bobs, "New message in #general");
    let (text, html) = (mail["Text"].as_str().expect("a text"), mail["HTML"].as_str().expect("HTML"));
    assert!(text.contains("<b>Åda</b>") && text.contains("你好") && !text.contains("secret"), "{text}");
    assert!(html.contains("&lt;b&gt;Åda") && !html.contains("<img"), "{html}");
    eventually("the end of the trouble", || job(&ada, "mail")["trouble"].is_null().then_some(()));

    assert_eq!(mail["Headers"]["List-Unsubscribe-Post"][0], "List-Unsubscribe=One-Click");
    let address = mail["Headers"]["List-Unsubscribe"][0].as_str().expect("a header").trim_end_matches('>');
    let path = &address[address.find("/v1/").expect("a path")..];
    let wants_mail = || bob.does("GET", "/v1/session", NONE)["missed_mail"] != false;
    assert!(cluster.insist(&Request::new("GET", path)).status == 303 && wants_mail());
    assert!(cluster.insist(&Request::text(path, "List-Unsubscribe=One-Click")).status == 200 && !wants_mail());
}

#[test]
#[ignore = "needs Mailpit"]
fn the_account_of_webhooks_gets_no_mail_about_its_private_channels() {
    let (mailpit, cluster, [ada, bob]) = with_mail("starttls");
    let ada = Person(&cluster, &ada);
    let private = ada.does("POST", "/v1/conversations", &json!({ "title": "hush", "members": ["bob"] }));
    let private = private["channel"]["name"].as_str().expect("a name");
    ada.does("POST", "/v1/webhooks", &json!({ "channel": private }));
    ada.does("PATCH", "/v1/users/webhook", &json!({ "kind": "person" }));
    let token = operator(&cluster, &["token", "create", "webhook", "test"]);
    let token = format!("Bearer {}", token["token"].as_str().expect("a token"));
    for (user, bearer) in [("webhook", &token), ("bob", &bob)] {
        Person(&cluster, bearer).does("PATCH", "/v1/me/notifications", &json!({ "missed_mail": true }));
        let (is_done, _) =
            command(&cluster, None, &["user", "change", user, "--email", &format!("{user}@example.org")]);
        assert_eq!(is_done, user == "bob", "only a person gets an address");
    }
    eventually("the job's first lease", || job(&ada, "mail")["gateway"].as_str().map(drop));
    ada.posts(private, &json!({ "text": "@channel a secret" }));
    mailpit.wait_for("bob@example.org", "New message in #hush");
    // A mail to the other account would be due with the first one.
    ada.posts("general", &json!({ "text": "@bob later" }));
    mailpit.wait_for("bob@example.org", "New message in #general");
    assert_eq!(mailpit.count(), 2);
}

#[test]
#[ignore = "needs Mailpit"]
fn an_invitation_has_the_language_of_the_admin() {
    let (mailpit, cluster, [ada, _]) = with_mail("tls");
    let ada = Person(&cluster, &ada);
    ada.does("PATCH", "/v1/me/notifications", &json!({ "language": "ja" }));
    ada.does("POST", "/v1/users", &json!({ "handle": "eve", "email": "eve@example.org" }));
    let invitation = mailpit.wait_for("eve@example.org", "Lockstepに参加");
    assert!(invitation["HTML"].as_str().is_some_and(|html| html.contains(r#"lang="ja""#)), "{invitation}");
}

#[test]
#[ignore = "needs Mailpit"]
fn an_invitation_and_a_lost_password_need_no_admin_to_pass_a_link_on() {
    let (mailpit, cluster, [ada, _]) = with_mail("tls");
    let set_password = |mail: &Value| {
        let body = json!({ "secret": link(mail).rsplit('/').next(), "password": "correct horse battery" });
        cluster.insist(&Request::with_body("POST", "/v1/password", &body)).status
    };
    let invited =
        Person(&cluster, &ada).does("POST", "/v1/users", &json!({ "handle": "eve", "email": "eve@example.org" }));
    let invitation = mailpit.wait_for("eve@example.org", "Join");
    assert_eq!((&invited["mailed"], invited["link"].as_str()), (&json!(true), Some(link(&invitation))));
    assert_eq!(set_password(&invitation), 200);
    let token = operator(&cluster, &["token", "create", "eve", "script"]);
    let token = format!("Bearer {}", token["token"].as_str().expect("a token"));
    let (eve, confirmation) = (Person(&cluster, &token), mailpit.wait_for("eve@example.org", "Confirm"));
    eve.does("POST", "/v1/me/email/confirm", &json!({ "code": link(&confirmation).rsplit('#').next() }));
    assert_eq!(eve.asks("PUT", "/v1/me/email", &json!({ "email": "thief@example.org" })).code(), "password_needed");
    operator(&cluster, &["user", "add", "joe", "--email", "joe@example.org"]);
    assert_eq!(set_password(&mailpit.wait_for("joe@example.org", "Join")), 200);

    let forgets = |email: &str| {
        let reply = cluster.insist(&Request::with_body("POST", "/v1/password/forgotten", &json!({ "email": email })));
        (reply.status, reply.json)
    };
    assert_eq!(forgets("nobody@example.org"), forgets("EVE@example.org"));
    let reset = mailpit.wait_for("eve@example.org", "new password");
    assert_eq!([set_password(&reset), set_password(&reset)], [200, 422]);
    assert!((0..20).any(|_| forgets("nobody@example.org").0 == 429));
    assert_eq!(mailpit.count(), 4);
}

#[test]
#[ignore = "needs Mailpit"]
fn the_test_command_names_what_is_wrong() {
    let (mailpit, cluster, _) = with_mail("starttls");
    let run = |variable: &str, value: &str| {
        let mut command = Command::new(BINARY);
        command.args(["mail", "test", "ada@example.org", "--config"]).arg(cluster.path("gateway-1.toml"));
        let output = command.env(format!("LOCKSTEP__{variable}"), value).output().expect("it starts");
        (output.status.success(), String::from_utf8_lossy(&output.stderr).into_owned())
    };
    let closed_port = crate::support::gate::free_address().port().to_string();
    for (variable, value, named) in [
        ("MAIL__HOST", "", "mail is off"),
        ("MAIL__PORT", &closed_port, "no connection to port"),
        ("MAIL__USER", "other", "check mail.user"),
        ("MAIL__SECURITY", "tls", "does not offer this kind of TLS"),
        ("MAIL__SECURITY", "none", "mail.security"),
        ("MAIL__FROM", "nobody", "`mail.from`"),
        ("OUTGOING__TLS_AUTHORITY", "", "certificate is not accepted"),
    ] {
        let (is_sent, said) = run(variable, value);
        assert!(!is_sent && said.contains(named), "{variable}={value}: {said}");
    }
    assert!(run("MAIL__USER", "chat").0);
    mailpit.wait_for("ada@example.org", "test mail");
}

#[test]
#[ignore = "needs Mailpit"]
fn a_mail_to_the_admins_waits_for_the_server_and_outlasts_a_restart() {
    let (mailpit, mut cluster, _) = with_mail("starttls");
    operate(&cluster, "user change ada --email ada@example.org").is(0, &[]);

    mailpit.set_busy(true);
    operate(&cluster, "set ping --off").is(0, &[]);
    let failures = || cluster.gateways[0].lines().matches("an email to the admins has failed").count();
    eventually("the second try", || (failures() >= 2).then_some(()));

    cluster.gateways[0].stop();
    mailpit.set_busy(false);
    cluster.gateways[0].start();
    mailpit.wait_for("ada@example.org", "Changed by an operator");
}
