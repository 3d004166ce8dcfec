//! `chat.scheduleMessage` and its relatives, and `reminders.*`. Both are scheduled messages of the caller.

use super::SECOND_US;
use super::chat::posted;
use super::history::paged;
use super::links::{compact, expand};
use super::refused::SlackError;
use super::request::{SlackRequest, channel};
use super::table::Answer;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    ChangeScheduled, Destination, PAGE_MAX, ReadScheduled, ReadScheduledPage, ScheduleMessage, Scheduled,
    ScheduledChange, ScheduledId, Text, slack,
};
use lockstep_protocol::ids::Timestamp;
use serde_json::{Map, Value, json};

/// Slack's limit for messages.
const AHEAD_S_MAX: u64 = 120 * 86_400;
const REMINDER_AHEAD_S_MAX: u64 = 366 * 86_400;

fn due_at(at_s: u64, ahead_s_max: u64) -> Result<Timestamp, SlackError> {
    match at_s.checked_sub(now().0 / SECOND_US) {
        None => Err(SlackError::because("time_in_past", "this time has passed; send a later one")),
        Some(ahead_s) if ahead_s > ahead_s_max => {
            Err(SlackError::because("time_too_far", format!("send a time within {} days", ahead_s_max / 86_400)))
        }
        Some(_) => Ok(Timestamp(at_s * SECOND_US)),
    }
}

fn reminder_id(id: ScheduledId) -> String {
    format!("R{}", compact('m', id))
}

impl SlackRequest<'_> {
    /// A parameter with seconds, as a number or a text. It may have a fraction.
    fn seconds(&self, name: &str) -> Option<u64> {
        let value = self.parameters.0.get(name)?;
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let (whole, fraction) = text.trim().split_once('.').unwrap_or((text.trim(), ""));
        if fraction.bytes().all(|sign| sign.is_ascii_digit()) { whole.parse().ok() } else { None }
    }

    pub async fn schedule(&self) -> Answer {
        let no_time = || SlackError::because("invalid_time", "post_at: must be seconds since 1970, such as 1800000000");
        let due_at = due_at(self.seconds("post_at").ok_or_else(no_time)?, AHEAD_S_MAX)?;
        let channel = self.conversation_for(self.parameters.needed("channel")?).await?;
        let thread = self.parameters.text("thread_ts");
        let is_shown = self.parameters.is_true("reply_broadcast");
        let post = posted(channel.clone(), thread, is_shown, self.content("", Map::new()).await?)?;
        let (text, destination) = post.into_scheduled().ok_or_else(|| SlackError::new("internal_error"))?;
        let message =
            json!({ "type": "delayed_message", "user": slack::user_id(self.me.as_str()), "text": text.as_str() });
        let done =
            self.write(ScheduleMessage { due_at, text, destination: destination.into() }).await.map_err(|refused| {
                refused
                    .replace_code("too_many_kept", "restricted_too_many")
                    .replace_code("message_not_found", "thread_not_found")
            })?;
        Ok(json!({
            "channel": slack::channel_id(&channel),
            "scheduled_message_id": compact('Q', ScheduledId(done.at)),
            "post_at": due_at.0 / SECOND_US,
            "message": message,
        }))
    }

    async fn delete_scheduled_with(&self, id: Option<ScheduledId>, unknown: &'static str) -> Answer {
        let id = id.ok_or_else(|| SlackError::because(unknown, "send the id that you received when you added it"))?;
        let deleted = self.write(ChangeScheduled { id, change: ScheduledChange::Delete.into() }).await;
        deleted.map(|_| json!({})).map_err(|refused| refused.replace_code("scheduled_not_found", unknown))
    }

    pub async fn delete_scheduled(&self) -> Answer {
        let id = expand('Q', self.parameters.needed("scheduled_message_id")?).map(ScheduledId);
        self.delete_scheduled_with(id, "invalid_scheduled_message_id").await
    }

    /// A page can be short, because the filters apply after the read.
    pub async fn scheduled_messages(&self) -> Answer {
        let wanted = self.parameters.text("channel").map(channel).transpose()?;
        let period = self.seconds("oldest").unwrap_or(0)..=self.seconds("latest").unwrap_or(u64::MAX);
        let no_cursor = || SlackError::because("invalid_cursor", "send the next_cursor of the previous page");
        let after = self
            .parameters
            .text("cursor")
            .map(|text| expand('Q', text).map(ScheduledId).ok_or_else(no_cursor))
            .transpose()?;
        let limit = self.parameters.limit_or(PAGE_MAX)?;
        let page = self.read_own(ReadScheduledPage { user: self.me.clone(), limit, after }).await?;
        let shown = |one: &Scheduled| {
            let Destination::Conversation(channel, _) = &one.destination else { return None };
            let post_at = one.due_at.0 / SECOND_US;
            let is_wanted = wanted.as_ref().is_none_or(|wanted| wanted == channel) && period.contains(&post_at);
            (is_wanted && one.unsent.is_none()).then(|| {
                json!({
                    "id": compact('Q', one.id),
                    "channel_id": slack::channel_id(channel),
                    "post_at": post_at,
                    "date_created": one.id.0.0 / SECOND_US,
                    "text": one.text.as_str(),
                })
            })
        };
        let next = if page.has_more { page.all.last().map(|last| compact('Q', last.id)) } else { None };
        Ok(paged(json!({ "scheduled_messages": Vec::from_iter(page.all.iter().filter_map(shown)) }), next))
    }

    fn reminder_json(&self, id: ScheduledId, text: &Text, due_at: Timestamp) -> Value {
        let me = slack::user_id(self.me.as_str());
        let time = due_at.0 / SECOND_US;
        json!({ "id": reminder_id(id), "creator": me, "user": me, "text": text.as_str(), "recurring": false, "time": time, "complete_ts": 0 })
    }

    fn shown_reminder(&self, one: &Scheduled) -> Option<Value> {
        if !one.destination.is_own_reminder() {
            return None;
        }

        let mut shown = self.reminder_json(one.id, &one.text, one.due_at);
        shown["recurring"] = json!(one.destination.repeat().is_some());
        Some(shown)
    }

    fn asked_reminder(&self) -> Result<Option<ScheduledId>, SlackError> {
        Ok(self.parameters.needed("reminder")?.strip_prefix('R').and_then(|rest| expand('m', rest).map(ScheduledId)))
    }

    /// `time` is a time since 1970, or up to a day of seconds from now.
    pub async fn add_reminder(&self) -> Answer {
        if self.parameters.text("user").is_some_and(|user| user != slack::user_id(self.me.as_str())) {
            return Err(SlackError::because(
                "cannot_add_others",
                "a reminder is for its caller; use chat.scheduleMessage",
            ));
        }
        if self.parameters.json("recurrence").is_some() {
            return Err(SlackError::because("cannot_parse", "recurrence: leave it out, or use POST /v1/reminders"));
        }
        let no_time = || SlackError::because("cannot_parse", "time: must be seconds since 1970, or seconds from now");
        let time_s = self.seconds("time").ok_or_else(no_time)?;
        let at_s = if time_s <= 86_400 { now().0.div_ceil(SECOND_US) + time_s } else { time_s };
        let due_at = due_at(at_s, REMINDER_AHEAD_S_MAX)?;
        let text = Text::new(self.parameters.needed("text")?)?;
        let done = self
            .write(ScheduleMessage { due_at, text: text.clone(), destination: Destination::Reminder.into() })
            .await?;
        Ok(json!({ "reminder": self.reminder_json(ScheduledId(done.at), &text, due_at) }))
    }

    pub async fn reminders(&self) -> Answer {
        let mut all = Vec::new();
        let mut after = None;
        loop {
            let page = self.read_own(ReadScheduledPage { user: self.me.clone(), limit: PAGE_MAX, after }).await?;
            all.extend(page.all.iter().filter_map(|one| self.shown_reminder(one)));
            after = if page.has_more { page.all.last().map(|last| last.id) } else { None };
            if after.is_none() {
                return Ok(json!({ "reminders": all }));
            }
        }
    }

    pub async fn reminder(&self) -> Answer {
        let unknown = || SlackError::because("not_found", "there is no such reminder; it may have been due");
        let read = ReadScheduled { user: self.me.clone(), id: self.asked_reminder()?.ok_or_else(unknown)? };
        let found =
            self.read_own(read).await.map_err(|refused| refused.replace_code("scheduled_not_found", "not_found"))?;
        Ok(json!({ "reminder": self.shown_reminder(&found).ok_or_else(unknown)? }))
    }

    pub async fn delete_reminder(&self) -> Answer {
        self.delete_scheduled_with(self.asked_reminder()?, "not_found").await
    }
}
