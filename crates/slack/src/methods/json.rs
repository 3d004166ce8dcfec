//! Messages, channels and users in Slack's JSON. Each field has the type in Slack's documentation, because some clients
//! reject a whole page for one wrong type.

use super::links::compact;
use super::{SECOND_US, TEAM};
use lockstep_actors::wall_clock::now;
use lockstep_chat::threads::deleted::living_replies;
use lockstep_chat::{
    AccountKind, Channel, ChannelAttributes, ChannelName, DescribedChannel, Details, File, Forward, Label, Note,
    Preview, Profile, Purpose, Reach, Reaction, Setter, Topic, UserName, is_deleted, slack,
};
use lockstep_parse::slack::content::current;
use lockstep_protocol::page::MessageRef;
use serde_json::{Map, Value, json};

pub fn app_id(name: &UserName) -> String {
    lockstep_text::ids::id('A', name.as_str())
}

/// Renders JSON for the caller `me`.
#[derive(Clone, Copy, Debug)]
pub struct Renderer<'a> {
    pub me: &'a UserName,
    /// The URL of this gateway.
    pub url: &'a str,
}

impl Renderer<'_> {
    /// None for a deleted message without replies, which Slack's clients do not see.
    pub fn message(self, message: MessageRef<'_>, notes: &[Note]) -> Option<Value> {
        let MessageRef { id, user, text, starred_by, .. } = message;
        let mut json = json!({
            "type": "message",
            "ts": id.to_string(),
            "user": slack::user_id(user),
            "team": TEAM,
            "text": text,
        });
        for note in notes {
            match note {
                Note::EditedAt(at) => json["edited"] = json!({ "user": slack::user_id(user), "ts": at.to_string() }),
                Note::Thread { first, .. } => json["thread_ts"] = json!(first.to_string()),
                Note::Reactions(all) => json["reactions"] = all.iter().map(reaction).collect(),
                Note::Files(files) => {
                    json["files"] = files.iter().map(|one| self.file(one, user, Some(message.channel))).collect()
                }
                Note::Extras(extras) => add_extras(&mut json, current(extras, text)),
                Note::Forward(forward) => add_attachment(&mut json, shared(forward)),
                Note::Preview(preview) => add_attachment(&mut json, unfurled(preview)),
                Note::PostedAt(_)
                | Note::DeletedAt(_)
                | Note::Replies { .. }
                | Note::DeletedReplies { .. }
                | Note::HasReactions
                | Note::HasExtras
                | Note::HasForward
                | Note::NoPreview
                | Note::Via(_)
                | Note::MovedFrom(_)
                | Note::Growing(_)
                | Note::Streamed(..)
                | Note::Alert(_)
                | Note::Poll(_)
                | Note::Call(_) => {}
            }
        }
        if let Some((count, Some(last_at))) = living_replies(notes) {
            json["thread_ts"] = json!(id.to_string());
            json["reply_count"] = json!(count);
            json["latest_reply"] = json!(last_at.to_string());
        }
        if is_deleted(notes) {
            json.get("reply_count")?;
            json["subtype"] = json!("tombstone");
            json["text"] = json!("This message was deleted.");
        }
        if starred_by.contains(self.me) {
            json["is_starred"] = json!(true);
        }
        // Clients recognize their own messages by `bot_id`.
        if user == self.me.as_str() || json.get("username").is_some() {
            json["bot_id"] = json!(slack::bot_id(user));
        }
        Some(json)
    }

    /// `channel` is that of the file's message.
    pub fn file(self, File { id, info }: &File, user: &str, channel: Option<&ChannelName>) -> Value {
        let extension = info.name.as_str().rsplit_once('.').map_or("binary", |(_, end)| end).to_lowercase();
        let address = format!("{}/v1/files/{id}", self.url);
        json!({
            "id": compact('F', *id),
            "created": id.0.0 / SECOND_US,
            "name": info.name.as_str(),
            "title": info.name.as_str(),
            "mimetype": info.kind.as_str(),
            "size": info.bytes,
            "timestamp": id.0.0 / SECOND_US,
            "filetype": if extension == "txt" { "text" } else { &extension },
            "pretty_type": extension.to_uppercase(),
            "mode": "hosted",
            "user": slack::user_id(user),
            "is_external": false,
            "is_public": channel.is_some_and(|channel| !channel.is_generated()),
            "permalink": address,
            "url_private": address,
            "url_private_download": address,
        })
    }

    /// Like `channel`, for the response of a read.
    pub fn described(self, described: &DescribedChannel, members: &[UserName]) -> Value {
        let DescribedChannel { channel, details, attributes } = described;
        self.channel(channel, details.as_ref().unwrap_or(&Details::default()), attributes, members)
    }

    /// `members` is needed only for a direct conversation.
    pub fn channel(
        self,
        channel: &Channel,
        details: &Details,
        attributes: &ChannelAttributes,
        members: &[UserName],
    ) -> Value {
        let name = channel.name.as_str();
        let is_private = channel.name.is_private(attributes);
        let is_direct = channel.name.is_direct();
        let is_im = is_direct && members.len() <= 2;
        let title = details.title.as_ref().map(Label::as_str);
        let shown = match is_direct {
            true => format!("mpdm-{}-1", members.iter().map(UserName::as_str).collect::<Vec<_>>().join("--")),
            false if channel.name.is_generated() => title.unwrap_or(name).to_owned(),
            false => attributes.name.as_ref().unwrap_or(&channel.name).to_string(),
        };
        let creator = slack::user_id(channel.created_by.as_str());
        let mut json = json!({
            "id": slack::channel_id(&channel.name),
            "name": shown,
            "name_normalized": shown,
            "created": channel.created_at.0 / SECOND_US,
            "creator": creator,
            "is_channel": !is_private,
            "is_group": is_private && !is_direct,
            "is_im": is_im,
            "is_mpim": is_direct && !is_im,
            "is_private": is_private,
            "is_archived": details.is_archived,
            "is_shared": false,
            "is_ext_shared": false,
            "is_org_shared": false,
            "is_general": name == "general",
            // Everybody reads and posts in public channels.
            "is_member": true,
            "topic": label(details.topic.as_ref().map_or("", Topic::as_str), attributes.topic_set.as_ref()),
            "purpose": label(attributes.purpose.as_ref().map_or("", Purpose::as_str), attributes.purpose_set.as_ref()),
        });
        if is_im {
            let other = members.iter().find(|member| *member != self.me).unwrap_or(self.me);
            json["user"] = json!(slack::user_id(other.as_str()));
        }
        json
    }
}

/// At Slack, a conversation of two has no name.
pub fn unname_direct(channel: &mut Value) {
    if channel["is_im"] == true
        && let Some(fields) = channel.as_object_mut()
    {
        fields.retain(|field, _| !field.starts_with("name"));
    }
}

/// A topic or a purpose.
fn label(value: &str, setter: Option<&Setter>) -> Value {
    let (creator, at) =
        setter.map(|setter| (slack::user_id(setter.0.as_str()), setter.1.0 / SECOND_US)).unwrap_or_default();
    json!({ "value": value, "creator": creator, "last_set": at })
}

pub fn is_bot(profile: &Profile) -> bool {
    profile.attributes.kind == Some(AccountKind::Bot)
}

pub fn bot(Profile { account, .. }: &Profile) -> Value {
    let name = account.user.as_str();
    json!({
        "id": slack::bot_id(name),
        "app_id": app_id(&account.user),
        "user_id": slack::user_id(name),
        "team_id": TEAM,
        "name": name,
        "deleted": account.is_disabled,
        "updated": account.added_at.0 / SECOND_US,
        "icons": {},
    })
}

fn reaction(Reaction { name, count, users }: &Reaction) -> Value {
    let users: Vec<_> = users.iter().map(|user| slack::user_id(user.as_str())).collect();
    json!({ "name": name.as_str(), "count": count, "users": users })
}

fn add_attachment(message: &mut Value, attachment: Value) {
    match message["attachments"].as_array_mut() {
        Some(all) => all.push(attachment),
        None => message["attachments"] = json!([attachment]),
    }
}

fn shared(Forward { id, channel, user, text, .. }: &Forward) -> Value {
    let mut json = json!({
        "is_share": true,
        "ts": id.to_string(),
        "author_id": slack::user_id(user.as_str()),
        "author_name": user.as_str(),
        "text": text.as_str(),
        "fallback": text.as_str(),
    });
    if let Some(channel) = channel {
        json["channel_id"] = json!(slack::channel_id(channel));
    }
    json
}

/// The texts of another site must not become markup.
fn unfurled(Preview { url, site, title, description, .. }: &Preview) -> Value {
    let plain = |text: &str| text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;");
    json!({
        "from_url": url,
        "original_url": url,
        "title_link": url,
        "service_name": site,
        "title": plain(title),
        "fallback": plain(title),
        "text": plain(description.as_deref().unwrap_or_default()),
    })
}

type HasType = fn(&Value) -> bool;

/// Copies the extras that have Slack's names and types. Other programs may store other extras.
fn add_extras(json: &mut Value, mut extras: Map<String, Value>) {
    let known: [(&str, HasType); 7] = [
        ("text", Value::is_string),
        ("blocks", Value::is_array),
        ("attachments", Value::is_array),
        ("metadata", Value::is_object),
        ("username", Value::is_string),
        ("icons", |icons| icons.as_object().is_some_and(|all| all.values().all(Value::is_string))),
        ("client_msg_id", Value::is_string),
    ];
    for (name, is_right) in known {
        if let Some(value) = extras.remove(name).filter(is_right) {
            json[name] = value;
        }
    }
}

/// A user. In a cluster without accounts, a name needs no account.
pub fn user(name: &UserName, profile: Option<&Profile>) -> Value {
    let account = profile.map(|profile| &profile.account);
    let shown = account.and_then(|account| account.display_name.as_ref()).map_or(name.as_str(), Label::as_str);
    let mut json = json!({
        "id": slack::user_id(name.as_str()),
        "team_id": TEAM,
        "name": name.as_str(),
        "real_name": shown,
        "deleted": account.is_some_and(|account| account.is_disabled),
        "is_admin": account.is_some_and(|account| account.is_admin),
        "is_bot": profile.is_some_and(is_bot),
        "updated": account.map_or(0, |account| account.added_at.0 / SECOND_US),
        "locale": "en-US",
        "tz": "UTC",
        "tz_label": "UTC",
        "tz_offset": 0,
        "profile": user_profile(shown, profile),
    });
    if let Some((zone, offset_s)) = profile.and_then(time_zone) {
        json["tz"] = json!(zone);
        json["tz_label"] = json!(zone);
        json["tz_offset"] = json!(offset_s);
    }
    for flag in ["is_app_user", "is_owner", "is_primary_owner", "is_ultra_restricted"] {
        json[flag] = json!(false);
    }
    json["is_restricted"] = json!(profile.is_some_and(|profile| profile.attributes.reach == Some(Reach::Guest)));
    json
}

/// The user's zone, and its present offset in seconds.
fn time_zone(profile: &Profile) -> Option<(&str, i32)> {
    let name = profile.attributes.time_zone.as_ref()?.as_str();
    Some((name, jiff::tz::TimeZone::get(name).ok()?.to_offset(jiff::Timestamp::now()).seconds()))
}

fn user_profile(shown: &str, profile: Option<&Profile>) -> Value {
    let attributes = profile.map(|profile| &profile.attributes);
    let status = attributes.and_then(|attributes| attributes.status_at(now())).map_or("", Label::as_str);
    let title = attributes.and_then(|attributes| attributes.title.as_ref()).map_or("", Label::as_str);
    let mut json = json!({ "team": TEAM, "status_text": status, "title": title, "fields": {} });
    if !status.is_empty()
        && let Some(until) = attributes.and_then(|attributes| attributes.status_until)
    {
        json["status_expiration"] = json!(until.0 / SECOND_US);
    }
    for name in ["display_name", "display_name_normalized", "real_name", "real_name_normalized"] {
        json[name] = json!(shown);
    }
    for unknown in ["avatar_hash", "phone", "skype", "status_emoji"] {
        json[unknown] = json!("");
    }
    if let Some(address) = profile.and_then(|profile| profile.attributes.email.as_ref()) {
        json["email"] = json!(address.as_str());
    }
    if let Some(mut bot) = profile.filter(|profile| is_bot(profile)).map(bot) {
        json["bot_id"] = bot["id"].take();
        json["api_app_id"] = bot["app_id"].take();
    }
    json
}
