//! The sidebar's sections, the screen Later, and the screens for catching up: Threads, All unread and past mentions.

mod catching_up;
mod sections;
mod timers;

use crate::support::accounts::{Person, closed, operator};
use crate::support::axe::{Audit, LOOKS};
use crate::support::browser::LAPTOP;
use crate::support::element::{Element, css, script};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::page::{LIVE, accept, picture_in_each_look};
use serde_json::json;
use std::collections::BTreeMap;

/// A closed cluster. bob has the browser, and is in #design, #general and #random with ada, who uses the API.
struct Team {
    cluster: Cluster,
    tokens: BTreeMap<&'static str, String>,
}

impl Team {
    fn start() -> (Self, Audit) {
        let (cluster, tokens) = closed(SMALL_WITH_EDITS);
        let team = Self { cluster, tokens };
        for channel in ["design", "general", "random"] {
            let id = team.bob().posts(channel, &json!({ "text": "welcome" }));
            for handle in ["bob", "ada"] {
                team.bob().does("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": handle }));
            }
            team.bob().does("PUT", &format!("/v1/channels/{channel}/read?id={id}"), &json!(null));
        }
        let mut audit = Audit::start();
        accept(&mut audit.browser, &operator(&team.cluster, &["user", "reset", "bob"]), "bob");
        audit.browser.until("live events", LIVE);
        audit.browser.wait_for("a[href='/inbox']");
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
fn wait_for_texts(audit: &mut Audit, selector: &str, texts: &[&str]) {
    let shown = format!("[...document.querySelectorAll({selector:?})].map((one) => one.textContent.trim())");
    let script = format!("return JSON.stringify({shown}) === {:?}", json!(texts).to_string());
    audit.browser.until(&format!("{texts:?} in {selector}"), &script);
}

/// Checks the screen with axe in each look, and saves its pictures.
fn inspect(audit: &mut Audit, name: &str, selector: &str) {
    for _ in LOOKS {
        audit.check(&[], selector);
    }
    picture_in_each_look(&mut audit.browser, name);
    audit.browser.look_like(LAPTOP);
}
