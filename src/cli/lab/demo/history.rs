//! Writes the sample's history as an export of Slack, because only an import can choose the times of messages.

use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::path::Path;
use std::{fs, io};

#[derive(Deserialize)]
pub struct History {
    /// The full name of each username.
    pub people: BTreeMap<String, String>,
    channels: BTreeMap<String, Channel>,
}

#[derive(Deserialize)]
struct Channel {
    topic: String,
    messages: Vec<Message>,
}

#[derive(Deserialize)]
struct Message {
    minutes_ago: u64,
    by: String,
    /// With Slack's markup.
    text: String,
    #[serde(default)]
    reactions: BTreeMap<String, Vec<String>>,
    #[serde(default)]
    replies: Vec<Message>,
}

fn id_of(handle: &str) -> String {
    format!("U{}", handle.to_uppercase())
}

fn add_records(messages: &[Message], thread: Option<&str>, now_s: u64, records: &mut Vec<Value>) {
    for Message { minutes_ago, by, text, reactions, replies } in messages {
        let ts = format!("{}.000000", now_s.saturating_sub(60 * minutes_ago));
        let ids = |handles: &[String]| Vec::from_iter(handles.iter().map(|handle| id_of(handle)));
        let reactions = Vec::from_iter(reactions.iter().map(|(name, by)| json!({ "name": name, "users": ids(by) })));

        records.push(json!({
            "type": "message", "ts": ts, "thread_ts": thread, "user": id_of(by), "text": text, "reactions": reactions,
        }));
        add_records(replies, Some(&ts), now_s, records);
    }
}

impl History {
    pub fn write(&self, folder: &Path, now_s: u64) -> io::Result<()> {
        let members = Vec::from_iter(self.people.keys().map(|handle| id_of(handle)));
        let mut channels = Vec::new();
        for (name, Channel { topic, messages }) in &self.channels {
            let id = format!("C{}", name.to_uppercase());
            channels.push(json!({ "id": id, "name": name, "members": members, "topic": { "value": topic } }));

            let mut records = Vec::new();
            add_records(messages, None, now_s, &mut records);
            fs::create_dir(folder.join(name))?;
            fs::write(folder.join(name).join("2000-01-01.json"), json!(records).to_string())?;
        }

        let user = |(handle, name): (&String, _)| json!({ "id": id_of(handle), "name": handle, "real_name": name });
        fs::write(folder.join("users.json"), Value::from_iter(self.people.iter().map(user)).to_string())?;
        fs::write(folder.join("channels.json"), json!(channels).to_string())
    }
}
