//! Pages of messages: `conversations.history` and `conversations.replies`.
//!
//! A cursor is the id of the last message that was scanned. So pages neither repeat nor skip while others post.

use super::SECOND_US;
use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use super::view;
use lockstep_chat::{
    MessagePage, Note, NotedMessage, PAGE_MAX, Page, ReadDeletedRun, ReadMessage, ReadReplies,
    ReadWithoutHiddenReplies, TypedRead, thread_of,
};
use lockstep_parse::json_guard;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

/// An instant as Slack's clients write it: seconds since 1970. Decimals after the sixth are cut off.
fn instant(text: &str) -> Option<Timestamp> {
    if let Ok(id) = Timestamp::parse(text) {
        return Some(id);
    }
    let (seconds, decimals) = text.split_once('.').unwrap_or((text, ""));
    let is_number = !seconds.is_empty() && seconds.bytes().chain(decimals.bytes()).all(|byte| byte.is_ascii_digit());
    if !is_number {
        return None;
    }
    let us =
        decimals.bytes().chain(std::iter::repeat(b'0')).take(6).fold(0, |us, digit| us * 10 + u64::from(digit & 15));
    let seconds = seconds.parse::<u64>().ok()?;
    Some(Timestamp(seconds.saturating_mul(SECOND_US).saturating_add(us)))
}

/// A page with the cursor of the next one.
pub fn paged(mut json: Value, next: Option<String>) -> Value {
    json["has_more"] = json!(next.is_some());
    json["response_metadata"] = json!({ "next_cursor": next.unwrap_or_default() });
    json
}

/// A page ends early once its messages take this much of the gateway's memory.
pub const PAGE_BYTES_MAX: usize = 16 << 20;

/// After tens of thousands of deleted messages, a page ends early, with a cursor. It can then be empty.
const READS_MAX: u32 = 14;
const READ_GROWTH: u32 = 8;

pub fn rendered_bytes(note: &Note) -> usize {
    note.bytes() + if let Note::Extras(extras) = note { json_guard::tree_bytes(extras.as_str()) } else { 0 }
}

impl SlackRequest<'_> {
    fn bound(&self, name: &str, wrong: &'static str) -> Result<Option<Timestamp>, SlackError> {
        let Some(text) = self.parameters.text(name) else { return Ok(None) };
        let reason =
            || SlackError::because(wrong, format!("{name}: must be seconds since 1970, such as 1700000000.000123"));
        instant(text).map(Some).ok_or_else(reason)
    }

    /// The requested page. `oldest` and `latest` are exclusive, unless `inclusive` is set.
    fn page(&self, ascending: bool, limit: u32) -> Result<Page, SlackError> {
        let oldest = self.bound("oldest", "invalid_ts_oldest")?;
        let latest = self.bound("latest", "invalid_ts_latest")?;
        let more = u64::from(self.parameters.is_true("inclusive"));
        let page = Page {
            limit,
            before: latest.filter(|latest| latest.0 > 0).map(|latest| Timestamp(latest.0.saturating_add(more))),
            after: oldest.and_then(|oldest| oldest.0.checked_sub(more)).map(Timestamp),
            ascending,
        };
        Ok(match self.cursor()? {
            Some(last) => page.beyond(last),
            None => page,
        })
    }

    /// The last message of the previous page.
    pub fn cursor(&self) -> Result<Option<Timestamp>, SlackError> {
        let Some(cursor) = self.parameters.text("cursor") else { return Ok(None) };
        Timestamp::parse(cursor).map(Some).map_err(|_| SlackError::invalid_cursor())
    }

    /// Reads on until the page is full. Deleted messages without replies are left out, and a scan may stop early. So
    /// one read may not be enough, and each further one is larger. Returns the cursor of the next page, too.
    async fn messages<R: TypedRead<Answer = MessagePage>>(
        &self,
        thread: Option<Timestamp>,
        mut page: Page,
        query: impl Fn(Page) -> R,
    ) -> Result<(Vec<Value>, Option<String>), SlackError> {
        let mut shown = Vec::new();
        let limit = page.limit as usize;
        let mut bytes = 0;
        let mut claim = self.budget.claim(0);
        let mut reads = 0;
        loop {
            let found = self.read(query(page)).await?;
            claim.try_set(bytes + found.messages.bytes())?;
            let view = self.view_of(&found).await?;
            let shown_before = shown.len();
            for one in found.messages.iter() {
                let notes = found.notes_of(one.id);
                let json = view.message(one, notes);
                bytes += json.as_ref().and_then(|json| json["root"]["text"].as_str()).map_or(0, str::len);
                shown.extend(json);
                bytes += one.text.len() + notes.iter().map(rendered_bytes).sum::<usize>();
                claim.try_set(bytes)?;
                let is_full = shown.len() >= limit || bytes >= PAGE_BYTES_MAX;
                if is_full && (found.has_more || found.messages.last() != Some(one.id)) {
                    return Ok((shown, Some(one.id.to_string())));
                }
            }

            let Some(mut last) = found.next() else { return Ok((shown, None)) };
            if shown.len() == shown_before
                && let Some(deleted) = found.messages.iter().next()
            {
                let (channel, ascending) = (deleted.channel.clone(), page.ascending);
                let run = self.read_if_known(ReadDeletedRun { channel, thread, after: last, ascending }).await?;
                last = run.map_or(last, |run| run.last);
            }
            reads += 1;
            if reads == READS_MAX {
                return Ok((shown, Some(last.to_string())));
            }
            page = Page { limit: (page.limit * READ_GROWTH).min(PAGE_MAX), ..page.beyond(last) };
        }
    }

    pub async fn history(&self) -> Answer {
        let channel = self.channel()?;
        let query = |page| ReadWithoutHiddenReplies { channel: channel.clone(), page };
        // With `oldest` alone, the pages go forward from there, so that a poller skips no message of a backlog.
        let is_set = |bound: Option<Timestamp>| bound > Some(Timestamp(0));
        let is_forward =
            is_set(self.bound("oldest", "invalid_ts_oldest")?) && !is_set(self.bound("latest", "invalid_ts_latest")?);

        let (mut messages, next) = self.messages(None, self.page(is_forward, self.parameters.limit()?)?, query).await?;
        if is_forward {
            messages.reverse();
        }
        Ok(paged(json!({ "messages": messages, "pin_count": 0 }), next))
    }

    /// The first message of the thread that the caller names by any of its messages.
    async fn thread(&self) -> Result<NotedMessage, SlackError> {
        let found = self.find_message("ts").await;
        let found = found.map_err(|refused| refused.replace_code("message_not_found", "thread_not_found"))?;
        match thread_of(&found.notes) {
            Some((id, _)) => self.read(ReadMessage { id }).await,
            None => Ok(found),
        }
    }

    /// A thread: its first message, and then the replies, the oldest one first.
    pub async fn replies(&self) -> Answer {
        let root @ NotedMessage { message: first, notes } = &self.thread().await?;
        let id = first.id;
        let mut page = self.page(true, self.parameters.limit_or(PAGE_MAX)?)?;
        let mut messages = Vec::new();
        if self.cursor()?.is_none() {
            messages.extend(Some(view::message(self.api, &self.me, root).await?).filter(Value::is_object));
            page.limit -= 1;
        }
        if !notes.iter().any(|note| matches!(note, Note::Replies { .. })) {
            return Ok(paged(json!({ "messages": messages }), None));
        }
        if page.limit == 0 {
            return Ok(paged(json!({ "messages": messages }), Some(id.to_string())));
        }
        let (replies, next) = self.messages(Some(id), page, |page| ReadReplies { id, page }).await?;
        messages.extend(replies);
        Ok(paged(json!({ "messages": messages }), next))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_instant_is_read_in_every_form_that_clients_send() {
        for (text, us) in [
            ("0", Some(0)),
            ("123", Some(123_000_000)),
            ("123.4", Some(123_400_000)),
            ("1700000000.000123", Some(1_700_000_000_000_123)),
            ("1700000000.0001239", Some(1_700_000_000_000_123)),
            ("", None),
            (".5", None),
            ("-1", None),
            ("now", None),
        ] {
            assert_eq!(instant(text), us.map(Timestamp), "{text}");
        }
    }
}
