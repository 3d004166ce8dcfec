//! Events as Slack's clients know them.

use super::TEAM;
use super::json::{Renderer, user};
use lockstep_protocol::feed::{Change, FeedEvent, Subject};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{ChannelName, Message, Note, mentioned, slack};
use serde_json::{Value, json};

const SECOND_US: u64 = 1_000_000;

/// Slack's `channel_type`.
fn kind(channel: &ChannelName, is_group: bool) -> &'static str {
    match (channel.is_direct(), channel.is_private()) {
        (true, _) if is_group => "mpim",
        (true, _) => "im",
        (false, true) => "group",
        (false, false) => "channel",
    }
}

/// The Slack events for one change. Most changes give one event. `is_group` marks a direct conversation with more than
/// two members.
pub fn of(renderer: Renderer<'_>, feed_event: &FeedEvent, is_group: bool) -> Vec<Value> {
    let (event, by) = (&feed_event.event, slack::user_id(feed_event.event.user.as_str()));
    let mut all = match (&event.change, &feed_event.subject) {
        (Change::MessagePosted { is_first, .. }, Subject::Message(message, notes)) => {
            let created = is_first.then(|| created(&message.channel, event.at, &by));
            created.into_iter().chain(posted(renderer, message, notes)).collect()
        }
        (Change::MessageEdited { .. }, Subject::Message(message, notes)) => {
            let json = renderer.message(message.into(), notes);
            vec![json!({ "type": "message", "subtype": "message_changed", "hidden": true, "message": json })]
        }
        (Change::MessageDeleted { id, .. }, _) => {
            let id = id.to_string();
            vec![json!({ "type": "message", "subtype": "message_deleted", "hidden": true, "deleted_ts": id })]
        }
        (Change::MessageStarred { .. }, Subject::Message(message, notes)) => {
            vec![star("star_added", &by, renderer, (message, notes))]
        }
        (Change::MessageUnstarred { .. }, Subject::Message(message, notes)) => {
            vec![star("star_removed", &by, renderer, (message, notes))]
        }
        (Change::MessageReacted { name, on, channel, id }, Subject::Message(message, _)) => {
            let item = json!({ "type": "message", "channel": slack::channel_id(channel), "ts": id.to_string() });
            let (kind, author) =
                (if *on { "reaction_added" } else { "reaction_removed" }, slack::user_id(message.user.as_str()));
            vec![json!({ "type": kind, "user": by, "reaction": name.as_str(), "item": item, "item_user": author })]
        }
        (Change::ChannelCreated { channel }, _) => vec![created(channel, event.at, &by)],
        (Change::ConversationOpened { members, .. }, subject) => {
            let opened = subject.channel().map(|channel| renderer.described(&channel, members));
            opened.map(|channel| json!({ "type": "group_joined", "channel": channel })).into_iter().collect()
        }
        (Change::MemberAdded { member, .. }, _) => vec![member_changed("member_joined_channel", member.as_str())],
        (Change::MemberRemoved { member, .. }, _) => vec![member_changed("member_left_channel", member.as_str())],
        (Change::UserChanged { .. }, subject) => {
            let changed = subject.profile().map(|profile| user(&profile.account.user, Some(&profile)));
            changed.map(|user| json!({ "type": "user_change", "user": user })).into_iter().collect()
        }
        // The other changes are not sent to Slack's clients.
        _ => Vec::new(),
    };
    let (channel, at) = (event.change.channel(), event.at.to_string());
    for json in &mut all {
        json["event_ts"] = json!(at);
        // The test of `team` selects the events of `member_changed`, which also name their channel.
        if json["type"] == "message" || json["type"] == "app_mention" || json["team"] == TEAM {
            json["channel"] = json!(slack::channel_id(channel));
            json["channel_type"] = json!(kind(channel, is_group));
        }
        if json["type"] == "message" && json["ts"].is_null() {
            json["ts"] = json!(at);
        }
    }
    all
}

/// The event of a new message. A mentioned user also gets `app_mention`, which apps listen for.
fn posted(renderer: Renderer<'_>, message: &Message, notes: &[Note]) -> Vec<Value> {
    let Some(json) = renderer.message(message.into(), notes) else { return Vec::new() };
    let is_for_caller = message.user != *renderer.me && mentioned(message.text.as_str()).contains(renderer.me);
    let mention = is_for_caller.then(|| {
        let mut mention = json.clone();
        mention["type"] = json!("app_mention");
        mention
    });
    std::iter::once(json).chain(mention).collect()
}

fn created(channel: &ChannelName, at: Timestamp, by: &str) -> Value {
    let (id, created) = (slack::channel_id(channel), at.0 / SECOND_US);
    json!({ "type": "channel_created", "channel": { "id": id, "name": channel.as_str(), "created": created, "creator": by } })
}

fn star(kind: &str, by: &str, renderer: Renderer<'_>, (message, notes): (&Message, &[Note])) -> Value {
    let (channel, date) = (slack::channel_id(&message.channel), message.id.0 / SECOND_US);
    let shown = renderer.message(message.into(), notes);
    let item = json!({ "type": "message", "channel": channel, "message": shown, "date_create": date });
    json!({ "type": kind, "user": by, "item": item })
}

fn member_changed(kind: &str, member: &str) -> Value {
    json!({ "type": kind, "user": slack::user_id(member), "team": TEAM })
}
