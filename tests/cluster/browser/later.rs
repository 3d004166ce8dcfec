//! The sidebar's sections, the screen Later, and the screens for catching up: Threads, All unread and past mentions.

mod catching_up;
mod done;
mod everyday;
mod sections;
mod timers;

use crate::support::accounts::{Person, operator};
use crate::support::axe::Audit;
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::{Element, css, script};
use crate::support::gate::WIDE;
use crate::support::harness::{Cluster, Plan, SMALL_WITH_EDITS};
use crate::support::page::{LIVE, accept, picture_in_each_look};
use serde_json::json;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// A cluster with accounts in which the browser is signed in as bob. Gives the tokens of the "admin" ada and the "member" bob.
///
/// bob accepts his invitation before he has a token. Otherwise the bot would tell him of the link, and fill his inbox.
pub(super) fn closed_with_bob(plan: Plan, browser: &mut Browser) -> (Cluster, BTreeMap<&'static str, String>) {
    let cluster = Cluster::ready(plan);
    operator(&cluster, &["user", "add", "ada", "--admin"]);
    let invitation = operator(&cluster, &["user", "add", "bob"]);
    let token_of = |user| {
        let created = operator(&cluster, &["token", "create", user, "tests"]);
        format!("Bearer {}", created["token"].as_str().expect("a token"))
    };
    let admin = token_of("ada");
    operator(&cluster, &["auth", "on"]);

    accept(browser, &invitation, "bob");
    let tokens = BTreeMap::from([("admin", admin), ("member", token_of("bob"))]);
    (cluster, tokens)
}

/// A cluster with accounts. bob has the browser at his inbox, and is in #design, #general and #random with ada, who uses the API.
struct Team {
    cluster: Cluster,
    tokens: BTreeMap<&'static str, String>,
}

impl Team {
    fn start() -> (Self, Audit) {
        let mut audit = Audit::start();
        let (cluster, tokens) = closed_with_bob(SMALL_WITH_EDITS, &mut audit.browser);
        let team = Self { cluster, tokens };
        for channel in ["design", "general", "random"] {
            let id = team.bob().posts(channel, &json!({ "text": "welcome" }));
            for handle in ["bob", "ada"] {
                team.bob().does("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": handle }));
            }
            team.bob().does("PUT", &format!("/v1/channels/{channel}/read?id={id}"), &json!(null));
        }

        // This also ends the newcomer's dialog, which would take the mouse.
        audit.browser.open(&format!("http://{}/inbox", team.cluster.client_ports[0]));
        audit.browser.until("live events", LIVE);
        audit.browser.wait_for("[data-testid=inbox] .empty");
        (team, audit)
    }

    fn ada(&self) -> Person<'_> {
        Person(&self.cluster, &self.tokens["admin"])
    }

    fn bob(&self) -> Person<'_> {
        Person(&self.cluster, &self.tokens["member"])
    }

    /// ada posts, and this returns the id.
    fn say(&self, channel: &str, text: &str) -> String {
        self.ada().posts(channel, &json!({ "text": text }))
    }

    /// ada opens a direct conversation, and this returns its key.
    fn direct(&self, members: &[&str]) -> String {
        let opened = self.ada().does("POST", "/v1/conversations", &json!({ "members": members }));
        opened["channel"]["name"].as_str().expect("a key").to_owned()
    }
}

fn link(path: &str) -> Element {
    css(&format!("a[href='{path}']"))
}

/// The button with this name in the card or the row that shows this text.
fn button_beside(text: &str, name: &str) -> Element {
    script(&format!(
        r#"[...[...document.querySelectorAll("[data-testid=item], [data-testid=entry]")].find((one) => one.innerText.includes({text:?}))
            ?.querySelectorAll("button, a.button") ?? []].find((one) => (one.ariaLabel ?? one.innerText).startsWith({name:?}))"#
    ))
}

/// Waits until the matches of a selector have exactly these texts.
#[track_caller]
fn wait_for_texts(audit: &mut Audit, selector: &str, texts: &[&str]) {
    let script = format!("return [...document.querySelectorAll({selector:?})].map((one) => one.textContent.trim())");
    let begun = Instant::now();
    loop {
        let shown = audit.browser.run(&script);
        if shown == json!(texts) {
            return;
        }
        assert!(begun.elapsed() < WIDE, "waited in vain for {texts:?} in {selector}: {shown}");
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// Checks the screen with axe on a laptop and on a phone, and saves its pictures.
pub(super) fn inspect(audit: &mut Audit, name: &str, selector: &str) {
    for _ in 0..2 {
        audit.check(&[], selector);
    }
    picture_in_each_look(&mut audit.browser, name);
    audit.browser.look_like(LAPTOP);
}
