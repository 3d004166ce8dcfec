//! A cluster with accounts with a bot that uses Slack's API.

use super::accounts::{closed, operator};
use super::harness::{Cluster, Plan, SMALL_WITH_EDITS};
use super::http::Request;
use super::slack::{call, send};
use serde_json::{Value, json};

pub const BOT: &str = "UBOTZ9Z9Z9";

pub const BOB: &str = "UBOBZ9Z9Z9";

pub const ADA: &str = "UADAZ9Z9Z9";

/// A cluster with accounts with the channel `general`. The texts are values of `Authorization`.
pub struct Team {
    pub cluster: Cluster,
    pub bot: String,
    pub bob: String,
    pub ada: String,
    /// Bob's token that may only post.
    pub poster: String,
}

impl Team {
    pub fn start() -> Self {
        let (cluster, tokens) = closed(Plan { gateways: 2, ..SMALL_WITH_EDITS });
        let [ada, bob, poster] = ["admin", "member", "post"].map(|role| tokens[role].clone());
        let mut team = Self { cluster, ada, bob, poster, bot: String::new() };
        team.bot = team.add_bot("bot");
        team.typed("First");
        team
    }

    pub fn add_bot(&self, name: &str) -> String {
        operator(&self.cluster, &["user", "add", name, "--bot"]);
        format!(
            "Bearer {}",
            operator(&self.cluster, &["token", "create", name, "run"])["token"].as_str().expect("a token")
        )
    }

    pub fn own_api(&self, bearer: &str, (method, path): (&str, &str), body: &Value) -> Value {
        let reply = self.cluster.arrange(&Request::with_body(method, path, body).with("Authorization", bearer));
        assert!(reply.status < 300, "{reply:?}");
        reply.json
    }

    /// Bob posts as the page does. Returns the id.
    pub fn typed(&self, text: &str) -> Value {
        self.own_api(&self.bob, ("POST", "/v1/channels/general/messages"), &json!({ "text": text }))["message"]["id"]
            .take()
    }

    pub fn ask(&self, method: &str, fields: Value) -> Value {
        call(&self.cluster, &self.bot, method, in_general(fields))
    }

    pub fn bob_asks(&self, method: &str, fields: Value) -> Value {
        call(&self.cluster, &self.bob, method, in_general(fields))
    }

    pub fn post(&self, fields: Value) -> Value {
        self.ask("chat.postMessage", fields)["message"].take()
    }

    pub fn error(&self, method: &str, fields: Value) -> Value {
        self.error_for(&self.bot, method, fields)
    }

    pub fn error_for(&self, bearer: &str, method: &str, fields: Value) -> Value {
        send(&self.cluster, bearer, method, &in_general(fields)).json["error"].take()
    }
}

pub fn in_general(mut fields: Value) -> Value {
    fields.as_object_mut().expect("an object").entry("channel").or_insert(json!("general"));
    fields
}
