//! Events as Slack's clients know them. `view.rs` says why bots get other forms than the remaining readers.

use super::json::{unname_direct, user};
use super::refused::SlackError;
use super::view::{View, referred};
use super::{SECOND_US, TEAM};
use lockstep_chat::{
    AccountChange, By, ChannelEdit, DescribedChannel, Message, Note, NotedMessage, Reach, ReadChannel, ReadMembers,
    ReadMessage, Referred, StreamEnd, TypedRead, UserName, mentioned, slack, stream_end, thread_of,
};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::feed::{Change, Event, FeedEvent, Subject};
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

/// None if `me` has lost access since the event.
async fn read_now<R: TypedRead>(api: &ClientApi, me: &UserName, read: R) -> Result<Option<R::Answer>, SlackError> {
    match api.service.read(By::trusted(me, read)).await.map_err(SlackError::from) {
        Err(refused) if matches!(refused.code, "channel_not_found" | "invalid_auth") => Ok(None),
        found => found.map(Some),
    }
}

/// The message in its current state. None if it has expired, or if `me` has lost access.
async fn message_now(api: &ClientApi, me: &UserName, id: Timestamp) -> Result<Option<Subject>, SlackError> {
    match api.service.read(By::trusted(me, ReadMessage { id })).await.map_err(SlackError::from) {
        Err(refused) if refused.code == "message_not_found" => Ok(None),
        found => found.map(|NotedMessage { message, notes }| Some(Subject::Message(message, notes))),
    }
}

/// The form in which a change waits for a repeat. It takes little memory, and keeps no text that may be deleted.
pub fn without_message(change: &FeedEvent) -> FeedEvent {
    let subject = if change.event.message().is_some() { Subject::Account } else { change.subject.clone() };
    FeedEvent { id: change.id, event: change.event.clone(), subject, concerned: Vec::new() }
}

/// Undoes `without_message`, with the message in its current state. None if `me` can no longer read it.
pub async fn with_message(api: &ClientApi, me: &UserName, bare: &FeedEvent) -> Result<Option<FeedEvent>, SlackError> {
    let Some(id) = bare.event.message() else { return Ok(Some(bare.clone())) };
    Ok(message_now(api, me, id).await?.map(|subject| FeedEvent { subject, ..bare.clone() }))
}

/// The Slack events for one change that `me` may see. Fails if the cluster does not respond.
pub async fn for_reader(api: &ClientApi, me: &UserName, feed_event: &FeedEvent) -> Result<Vec<Value>, SlackError> {
    let FeedEvent { event, subject, .. } = feed_event;
    if matches!(event.change, Change::MessageGrown { .. }) {
        return Ok(Vec::new());
    }

    // Bots act on `message` and `app_mention`, and mostly ignore the edit that follows.
    let edited = match event.message() {
        Some(id) if subject.hides_text(event) => message_now(api, me, id).await?,
        Some(_) | None => None,
    };

    let subject = edited.as_ref().unwrap_or(subject);
    let mut wanted = match (&event.change, subject) {
        (_, Subject::Message(message, notes)) => {
            Referred { repliers: [].into(), ..referred([(message.into(), &notes[..])]) }
        }
        (
            Change::UserChanged { user }
            | Change::Account(
                AccountChange::Added { user, .. }
                | AccountChange::Disabled { user }
                | AccountChange::RoleChanged { user, .. },
            ),
            _,
        ) => Referred { users: [user.clone()].into(), ..Referred::default() },
        (change, _) if change.only_for().is_some() || *subject == Subject::Account => return Ok(Vec::new()),
        _ => Referred::default(),
    };
    wanted.users.insert(event.user.clone());
    let view = View::read(api, me, wanted).await?;
    if is_of_refused_guest(&view, event, subject) {
        return Ok(Vec::new());
    }

    let censored = without_hidden_source(api, &view, subject).await?;
    let channel = event.change.channel().clone();
    let is_private = api.service.known_restrictions().is_private(&channel);
    let mut renderer = EventRenderer { view, event, described: subject.channel(), is_private, is_group: false };
    if channel.is_direct() {
        let members = read_now(api, me, ReadMembers { channel: channel.clone(), limit: 2, after: None }).await?;
        renderer.is_group = members.is_some_and(|page| page.has_more);
    }
    // The event of a private conversation has neither title nor topic.
    if renderer.described.as_ref().is_some_and(|described| channel.is_private(&described.attributes))
        && (renderer.view.is_exact || matches!(event.change, Change::ChannelEdited { .. }))
    {
        renderer.described = read_now(api, me, ReadChannel { channel }).await?;
    }
    Ok(renderer.all(censored.as_ref().unwrap_or(subject)))
}

fn reach_of(view: &View<'_>, user: &UserName) -> Reach {
    view.known.users.get(user).and_then(|profile| profile.attributes.reach).unwrap_or_default()
}

/// The author counts beside the actor, because another user or a timer can finish a guest's message.
fn is_of_refused_guest(view: &View<'_>, event: &Event, subject: &Subject) -> bool {
    let is_guest = |user: &UserName| reach_of(view, user) == Reach::Guest;
    view.known.users.get(view.renderer.me).is_some_and(|bot| !bot.attributes.serves_guests())
        && (is_guest(&event.user) || matches!(subject, Subject::Message(message, _) if is_guest(&message.user)))
}

/// None if the reader may see the subject as it is.
async fn without_hidden_source(
    api: &ClientApi,
    view: &View<'_>,
    subject: &Subject,
) -> Result<Option<Subject>, SlackError> {
    let me = view.renderer.me;
    let Subject::Message(message, _) = subject else { return Ok(None) };
    if subject.forwarded_from().is_none() {
        return Ok(None);
    }
    if message_now(api, me, message.id).await?.is_some_and(|seen| seen.forwarded_from().is_some()) {
        return Ok(None);
    }

    let mut censored = subject.clone();
    censored.hide_source();
    Ok(Some(censored))
}

struct EventRenderer<'a> {
    view: View<'a>,
    event: &'a Event,
    described: Option<DescribedChannel>,
    is_private: bool,
    /// Marks a direct conversation with more than two members.
    is_group: bool,
}

impl EventRenderer<'_> {
    fn by(&self) -> String {
        slack::user_id(self.event.user.as_str())
    }

    fn channel(&self) -> String {
        slack::channel_id(self.event.change.channel())
    }

    /// Slack's `channel_type`.
    fn kind(&self) -> &'static str {
        match (self.event.change.channel().is_direct(), self.is_private) {
            (true, _) if self.is_group => "mpim",
            (true, _) => "im",
            (false, true) => "group",
            (false, false) => "channel",
        }
    }

    /// Such as `channel_archive` or `group_archive`.
    fn type_of(&self, action: &str) -> String {
        format!("{}_{action}", if self.kind() == "channel" { "channel" } else { "group" })
    }

    fn all(&self, subject: &Subject) -> Vec<Value> {
        let mut all = match subject {
            Subject::Message(message, notes) => self.of_message(message, notes, subject.arrives_with(self.event)),
            Subject::Account | Subject::User(_) | Subject::Profile(_) => Vec::from_iter(self.of_user(subject)),
            Subject::Channel(_) | Subject::WithDetails(..) | Subject::DescribedChannel(_) => self.of_channel(),
        };
        for json in &mut all {
            json["event_ts"] = json!(self.event.at.to_string());
            if json["type"] == "message" || json["type"] == "app_mention" {
                json["channel"] = json!(self.channel());
                json["channel_type"] = json!(self.kind());
                if json["ts"].is_null() {
                    json["ts"] = json["event_ts"].clone();
                }
            }
        }
        all
    }

    fn of_user(&self, subject: &Subject) -> Option<Value> {
        let (kind, name) = match &self.event.change {
            Change::Account(AccountChange::Added { user, .. }) => ("team_join", user),
            Change::UserChanged { user } => ("user_change", user),
            Change::Account(AccountChange::People { .. }) => return None, // `UserChanged` follows a visible change.
            change => ("user_change", change.account()?.user()?),
        };
        let profile = self.view.known.users.get(name).cloned().or_else(|| subject.profile())?;
        Some(json!({ "type": kind, "user": user(name, Some(&profile)) }))
    }

    fn of_message(&self, message: &Message, notes: &[Note], has_arrived: bool) -> Vec<Value> {
        let shown = self.view.message(message.into(), notes);
        let ts = message.id.to_string();
        let author = slack::user_id(message.user.as_str());
        let hidden = |subtype: &str, field: &str, value: Value| {
            // The previous text stays empty, because an edited or deleted text must never be shown again.
            let mut previous = json!({ "type": "message", "ts": ts, "user": author, "text": "" });
            self.view.mark_bot(&mut previous, message.user.as_str());
            if let Some((first, _)) = thread_of(notes) {
                previous["thread_ts"] = json!(first.to_string());
            }
            let mut json = json!({ "type": "message", "subtype": subtype, "hidden": true });
            json[field] = value;
            json["previous_message"] = previous;
            vec![json]
        };
        match &self.event.change {
            change @ (Change::MessagePosted { .. } | Change::MessageFinished { .. }) => {
                let is_whole = stream_end(notes).is_none_or(|end| *end == StreamEnd::Finished);
                let posted = shown
                    .into_iter()
                    .filter(|json| has_arrived && json["subtype"] != "tombstone")
                    .flat_map(|json| self.posted(message, json))
                    .filter(|json| is_whole || json["type"] != "app_mention");
                change.creates_channel().then(|| self.created()).into_iter().chain(posted).collect()
            }
            Change::MessageDeleted { .. } => hidden("message_deleted", "deleted_ts", json!(ts)),
            Change::MessageReacted { name, .. } => vec![json!({
                "type": self.event.change.name(), "user": self.by(), "reaction": name.as_str(), "item_user": author,
                "item": { "type": "message", "channel": self.channel(), "ts": ts },
            })],
            _ if shown.is_none() && self.view.is_exact => Vec::new(),
            Change::MessageEdited { .. } => hidden("message_changed", "message", json!(shown)),
            Change::MessageStarred { .. } => self.starred("added", message, &json!(shown)),
            Change::MessageUnstarred { .. } => self.starred("removed", message, &json!(shown)),
            _ => Vec::new(),
        }
    }

    /// A mentioned reader also gets `app_mention`, which apps listen for.
    fn posted(&self, message: &Message, mut json: Value) -> Vec<Value> {
        // A late event may be read after the first reply. Bots take a message with `thread_ts` for a reply.
        if let Some(fields) = json.as_object_mut().filter(|fields| fields.contains_key("reply_count")) {
            fields.retain(|name, _| {
                !matches!(name.as_str(), "thread_ts" | "latest_reply") && !name.starts_with("reply_")
            });
        }
        let me = self.view.renderer.me;
        let is_exact = self.view.is_exact;
        let mut more = Vec::new();
        if message.user != *me && !(is_exact && self.kind() == "im") && mentioned(message.text.as_str()).contains(me) {
            let mut mention = json.clone();
            mention["type"] = json!("app_mention");
            more.push(mention);
        }
        if is_exact && let Some(files) = json["files"].as_array() {
            for file in files {
                more.push(json!({
                    "type": "file_shared", "file_id": file["id"], "file": { "id": file["id"] },
                    "user_id": self.by(), "channel_id": self.channel(),
                }));
            }
        }
        std::iter::once(json).chain(more).collect()
    }

    fn starred(&self, action: &str, message: &Message, shown: &Value) -> Vec<Value> {
        let channel = self.channel();
        let date = message.id.0 / SECOND_US;
        let by = self.by();
        let item = json!({ "type": "message", "channel": channel, "message": shown, "date_create": date });
        let mut all = vec![json!({ "type": format!("star_{action}"), "user": by, "item": item })];
        if self.view.is_exact {
            all.push(json!({ "type": format!("pin_{action}"), "user": by, "channel_id": channel, "item": item }));
        }
        all
    }

    fn created(&self) -> Value {
        let name = self.event.change.channel().as_str();
        let created = self.event.at.0 / SECOND_US;
        let channel = json!({ "id": self.channel(), "name": name, "created": created, "creator": self.by() });
        json!({ "type": "channel_created", "channel": channel })
    }

    fn of_channel(&self) -> Vec<Value> {
        let shown =
            |members: &[UserName]| self.described.as_ref().map(|one| self.view.renderer.described(one, members));
        match &self.event.change {
            Change::ChannelCreated { .. } => vec![self.created()],
            Change::ChannelRemoved { channel }
            | Change::ChannelHidden { channel }
            | Change::ChannelDeleted { channel }
                if !channel.is_direct() =>
            {
                vec![json!({ "type": self.type_of("deleted"), "channel": self.channel() })]
            }
            Change::ConversationOpened { members, .. } => {
                shown(members).map_or_else(Vec::new, |shown| self.opened(shown))
            }
            Change::ChannelEdited { edit, .. } => {
                Vec::from_iter(shown(&[]).and_then(|shown| self.edited(*edit, &shown)))
            }
            Change::MemberAdded { member, .. } => self.member_changed("channel_join", "joined", member),
            Change::MemberRemoved { member, .. } => self.member_changed("channel_leave", "left", member),
            // The other changes are not sent to Slack's clients.
            _ => Vec::new(),
        }
    }

    fn opened(&self, mut channel: Value) -> Vec<Value> {
        if self.view.is_exact && channel["is_im"] == true {
            unname_direct(&mut channel);
            return vec![json!({ "type": "im_created", "user": channel["user"], "channel": channel })];
        }
        let mut all = vec![json!({ "type": "group_joined", "channel": channel })];
        if self.view.is_exact {
            all.extend(self.member_changed("channel_join", "joined", self.view.renderer.me));
        }
        all
    }

    /// A notice that is only an event, and is in no history. Only bots get it: other readers would take it for a post.
    fn notice(&self, subtype: &str, user: &str, verb: &str) -> Option<Value> {
        let text = format!("<@{user}> {verb}");
        self.view.is_exact.then(|| json!({ "type": "message", "subtype": subtype, "user": user, "text": text }))
    }

    fn edited(&self, edit: ChannelEdit, channel: &Value) -> Option<Value> {
        let field = match edit {
            ChannelEdit::Name => return Some(json!({ "type": self.type_of("rename"), "channel": channel })),
            ChannelEdit::Archived(on) => {
                let kind = self.type_of(if on { "archive" } else { "unarchive" });
                return Some(json!({ "type": kind, "channel": self.channel(), "user": self.by() }));
            }
            ChannelEdit::Topic => "topic",
            ChannelEdit::Purpose => "purpose",
        };
        let value = self.view.text(channel[field]["value"].as_str()?);
        let mut json =
            self.notice(&format!("channel_{field}"), &self.by(), &format!("set the channel {field}: {value}"))?;
        json[field] = json!(value);
        self.view.mark_bot(&mut json, self.event.user.as_str());
        Some(json)
    }

    fn member_changed(&self, subtype: &str, verb: &str, member: &UserName) -> Vec<Value> {
        let kind = match self.kind() {
            kind if !self.view.is_exact => kind,
            "channel" => "C",
            _ => "G",
        };
        let user = slack::user_id(member.as_str());
        let name = format!("member_{verb}_channel");
        let event =
            json!({ "type": name, "user": user, "team": TEAM, "channel": self.channel(), "channel_type": kind });
        let mut all = vec![event];
        all.extend(self.notice(subtype, &user, &format!("has {verb} the channel")));
        if verb == "joined" && *member != self.event.user {
            all.iter_mut().for_each(|json| json["inviter"] = json!(self.by()));
        }
        all
    }
}
