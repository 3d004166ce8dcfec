//! A cluster with accounts with one browser, for tests of what the page shows and stores.

use super::accounts::operator;
use super::browser::{Browser, LAPTOP};
use super::element::{css, named};
use super::gate::eventually;
use super::harness::{Cluster, Plan, SMALL_WITH_EDITS};
use super::http::Request;
use super::page::{LIVE, accept, picture_in_each_look};

use serde_json::{Value, json};

/// Functions for the scripts of `Team::until`.
pub const TOOLS: &str = r#"const all = (id, within = document) => [...within.querySelectorAll(`[data-testid=${id}]`)];
    const one = (id, within) => all(id, within)[0];
    const texts = (within) => all("text", within).map((text) => text.innerText);
    const message = (text, within) => all("message", within).find((it) => one("text", it)?.innerText === text);
    const isInView = (it) => {
      const [own, list] = [it, it.closest("[data-testid=messages]")].map((it) => it.getBoundingClientRect());
      return own.height > 0 && own.top >= list.top - 1 && own.bottom <= list.bottom + 1;
    };"#;

/// The selector of a message.
pub fn row(id: &str) -> String {
    format!(r#"[data-testid=message][data-id="{id}"]"#)
}

/// A cluster with accounts. The admin ada has a browser, and bob writes through the API.
pub struct Team {
    pub ada: Browser,
    bob: String,
    pub cluster: Cluster,
}

impl Team {
    pub fn start() -> Self {
        Self::on(SMALL_WITH_EDITS)
    }

    pub fn on(plan: Plan) -> Self {
        let cluster = Cluster::ready(plan);
        let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
        operator(&cluster, &["user", "add", "bob"]);
        let token = operator(&cluster, &["token", "create", "bob", "tests"]);
        operator(&cluster, &["auth", "on"]);
        let mut ada = Browser::start(LAPTOP);
        accept(&mut ada, &link, "ada");
        Self { ada, bob: format!("Bearer {}", token["token"].as_str().expect("a token")), cluster }
    }

    /// A request of bob.
    pub fn ask(&self, method: &str, path: &str, body: &Value) -> Value {
        let reply = self.cluster.arrange(&Request::with_body(method, path, body).with("Authorization", &self.bob));
        assert!(reply.status < 300, "{reply:?}");
        reply.json
    }

    /// A request with ada's session, of which her page knows nothing.
    pub fn ask_as_ada(&mut self, method: &str, path: &str, body: &Value) {
        let body = (!body.is_null()).then(|| body.to_string());
        let request = json!({ "method": method, "headers": { "Content-Type": "application/json" }, "body": body });
        let refusal =
            self.ada.run(&format!("return fetch({path:?}, {request}).then((it) => it.ok ? null : it.text())"));
        assert_eq!(refusal, Value::Null);
    }

    /// A post of bob. Returns its id.
    pub fn post(&self, channel: &str, body: &Value) -> String {
        let posted = self.ask("POST", &format!("/v1/channels/{channel}/messages"), body);
        posted["message"]["id"].as_str().expect("an id").to_owned()
    }

    pub fn say(&self, channel: &str, text: &str) -> String {
        self.post(channel, &json!({ "text": text }))
    }

    /// Waits until the newest message or reply of a channel has this stored text, and returns it.
    pub fn wait_until_stored(&self, channel: &str, text: &str) -> Value {
        let path = format!("/v1/channels/{channel}/messages?limit=1");
        let newest = || self.ask("GET", &path, &Value::Null)["messages"][0].take();
        eventually(text, || Some(newest()).filter(|message| message["text"] == text))
    }

    /// The ids of ada's new items, as the cluster stores them.
    pub fn inbox(&mut self) -> Vec<String> {
        let ids =
            r#"return fetch("/v1/inbox/summary").then((it) => it.json()).then((it) => it.items.map(({ id }) => id))"#;
        serde_json::from_value(self.ada.run(ids)).expect("a list of ids")
    }

    /// A conversation of ada as the cluster stores it. Null if she is no member.
    pub fn membership(&mut self, channel: &str) -> Value {
        self.ada.run(&format!(
            r#"return fetch("/v1/me").then((answer) => answer.json()).then((me) => me.conversations.find((it) => it.name === "{channel}"))"#
        ))
    }

    pub fn open(&mut self, path: &str) {
        self.ada.open(&format!("http://{}{path}", self.cluster.client_ports[0]));
        self.ada.until("live events", LIVE);
    }

    /// Joins a public channel, and opens it.
    pub fn join(&mut self, channel: &str) {
        self.ask_as_ada("POST", &format!("/v1/channels/{channel}/members"), &json!({ "handle": "ada" }));
        self.open(&format!("/c/{channel}"));
    }

    /// Goes to a screen that is no conversation, without loading the page again.
    pub fn leave(&mut self) {
        self.go("/later");
    }

    /// Clicks a link of the sidebar.
    pub fn go(&mut self, path: &str) {
        let link = format!(r#"one("sidebar").querySelector("a[href='{path}']")"#);
        self.until(path, &format!("{link}.click(); return true"));
    }

    /// Ada joins a channel, reads its first message, and opens another channel. Returns that message's id.
    pub fn read_and_leave(&mut self, channel: &str) -> String {
        self.say("elsewhere", "hello");
        self.join("elsewhere");

        let first = self.say(channel, "first");
        self.join(channel);
        eventually("the read position", || (self.membership(channel)["read"] == *first).then_some(()));
        self.go("/c/elsewhere");
        first
    }

    /// Chooses an item in the menu of a message.
    pub fn act(&mut self, id: &str, label: &str) {
        self.ada.click(css(&row(id)).tool("More actions"));
        self.ada.click(named("[data-testid=actions] [role=menuitem]", label));
    }

    pub fn wait_until_unread(&mut self, channel: &str, is_unread: bool) {
        let link = format!(r#"one("sidebar").querySelector("a[href='/c/{channel}']")"#);
        self.until(&format!("unread: {is_unread}"), &format!(r#"return {link}.dataset.unread === "{is_unread}""#));
    }

    pub fn until(&mut self, what: &str, script: &str) -> Value {
        self.ada.until(what, &format!("{TOOLS}\n{script}"))
    }

    pub fn pictures(&mut self, name: &str) {
        picture_in_each_look(&mut self.ada, name);
    }
}
