//! The conversations that an archive lists: public and private channels, and direct conversations.

use super::people::label;
use super::walk::Walk;
use super::{OURS, strings, text};
use lockstep_protocol::operation::{DIRECT_MEMBERS_MAX, Details, Origin, TOPIC_CHARS_MAX, Topic, UserName};
use serde_json::Value;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Public,
    Private,
    Direct,
}

pub const LISTS: [(&str, Kind); 4] = [
    ("channels.json", Kind::Public),
    ("groups.json", Kind::Private),
    ("mpims.json", Kind::Direct),
    ("dms.json", Kind::Direct),
];

/// A conversation of the archive.
#[derive(Clone, Debug)]
pub struct Source {
    /// The kind of the conversation in Lockstep.
    pub kind: Kind,
    /// Its id at Slack.
    pub id: String,
    /// The folder of its messages: its name at Slack, or else its id.
    pub folder: String,
    /// The name at Slack, or the handles in a direct conversation. It is the fallback title after a renaming.
    pub title: String,
    /// The data for `BeginImport`: a key that identifies the conversation across imports, its creator, details and
    /// members.
    pub origin: Origin,
}

/// Reads all lists of conversations.
pub fn read(walk: &mut Walk) -> Vec<Source> {
    let mut sources = Vec::new();
    for (path, kind) in LISTS {
        for (number, channel) in (1..).zip(walk.list(path)) {
            let place = format!("{path}, record {number}");
            match source(walk, kind, &channel, &place) {
                Some(source) => sources.push(source),
                None => walk.report.lose("conversation without an id", &place),
            }
        }
    }
    sources
}

fn source(walk: &mut Walk, kind: Kind, channel: &Value, place: &str) -> Option<Source> {
    let (id, name) = (Some(text(channel, "id")).filter(|id| !id.is_empty())?, text(channel, "name"));
    // In Lockstep's exports, channels with the same name have the same id in every cluster. So the creation time
    // identifies a channel instead.
    let source = label(&format!("{}/{}", walk.report.workspace, channel[OURS]["created_at"].as_str().unwrap_or(id)))?;
    let listed = strings(&channel["members"])
        .chain(channel["user"].as_str())
        .filter(|id| kind != Kind::Public && !id.is_empty());
    let mut members: Vec<_> = listed.filter_map(|id| walk.user(id, &Value::Null, place)).collect();
    members.sort_unstable();
    members.dedup();
    let details = Details {
        title: label(text(&channel[OURS], "title")),
        topic: topic(walk, channel, place),
        is_archived: channel["is_archived"] == true,
        retention_us: None,
    };
    let created_by = walk.ids.users.get(text(channel, "creator")).cloned().unwrap_or_else(UserName::operator);
    walk.report.lose_many("pin of a channel", place, channel["pins"].as_array().map_or(0, Vec::len) as u64);
    let handles: Vec<_> = members.iter().map(UserName::as_str).collect();
    Some(Source {
        kind: if kind == Kind::Direct && !(1..=DIRECT_MEMBERS_MAX).contains(&members.len()) {
            Kind::Private
        } else {
            kind
        },
        id: id.to_owned(),
        folder: if name.is_empty() { id } else { name }.to_owned(),
        title: if kind == Kind::Direct { handles.join(", ") } else { name.to_owned() },
        origin: Origin { source, created_by, details, members },
    })
}

/// The topic, or else the purpose, on one line.
fn topic(walk: &mut Walk, channel: &Value, place: &str) -> Option<Topic> {
    let given = ["topic", "purpose"].map(|name| text(&channel[name], "value").trim());
    let line = given.iter().find(|text| !text.is_empty())?.replace(char::is_control, " ");
    if line.chars().count() > TOPIC_CHARS_MAX {
        walk.report.lose("topic that was cut to 250 characters", place);
    }
    Topic::new(&line.chars().take(TOPIC_CHARS_MAX).collect::<String>()).ok()
}
