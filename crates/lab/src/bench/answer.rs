//! Parses and checks the bodies of answers. An answer must show everything that was acknowledged before the request.

use super::callers::Callers;
use super::outcome_log::{AckedPost, Known, OutcomeLog};
use super::text::{PostName, Texts, Wrong};
use super::violation::Violation;
use lockstep_protocol::ids::Timestamp;
use serde::Deserialize;
use std::borrow::Cow;

/// The page size of history reads during the load.
pub const HISTORY_LIMIT: usize = 100;

#[derive(Debug, Deserialize)]
pub struct MessageJson<'a> {
    id: &'a str,
    channel: &'a str,
    #[serde(borrow)]
    pub user: Cow<'a, str>,
    #[serde(borrow)]
    text: Cow<'a, str>,
    #[serde(borrow)]
    pub starred_by: Vec<Cow<'a, str>>,
}

#[derive(Debug, Deserialize)]
struct OneJson<'a> {
    #[serde(borrow)]
    message: MessageJson<'a>,
}

#[derive(Debug, Deserialize)]
pub struct PageJson<'a> {
    #[serde(borrow)]
    pub messages: Vec<MessageJson<'a>>,
    /// The cursor of the next page.
    pub next: Option<&'a str>,
    pub has_more: bool,
}

#[derive(Deserialize)]
struct ProblemJson<'a> {
    code: &'a str,
}

pub fn page(body: &[u8]) -> Result<PageJson<'_>, Violation> {
    serde_json::from_slice(body).map_err(unreadable)
}

fn one(body: &[u8]) -> Result<MessageJson<'_>, Violation> {
    serde_json::from_slice::<OneJson<'_>>(body).map(|one| one.message).map_err(unreadable)
}

fn unreadable(error: serde_json::Error) -> Violation {
    Violation::Unreadable(error.to_string())
}

/// An error's stable code; empty when it has none.
pub fn code(body: &[u8]) -> &str {
    serde_json::from_slice(body).map(|problem: ProblemJson<'_>| problem.code).unwrap_or_default()
}

/// The values that the messages of a run are compared with.
pub struct Expected {
    pub texts: Texts,
    pub channels: Vec<String>,
    pub callers: Callers,
}

impl Expected {
    /// Identifies the post behind a message, and checks its text and channel.
    pub fn post(&self, outcome_log: &OutcomeLog, message: &MessageJson<'_>) -> Result<AckedPost, Violation> {
        let id = Timestamp::parse(message.id).map_err(Violation::Unreadable)?;
        let post = self.texts.read(&message.text).map_err(|wrong| match wrong {
            Wrong::Strange => Violation::Strange { id },
            Wrong::Changed(post) => Violation::Changed { id, post },
        })?;
        if message.channel == self.channels[outcome_log.channel_of(post)] {
            Ok(AckedPost { post, id })
        } else {
            Err(Violation::OtherChannel { id, channel: message.channel.to_owned() })
        }
    }

    /// Checks the answer to a post, and returns the id of the new message.
    pub fn posted(&self, outcome_log: &OutcomeLog, post: PostName, body: &[u8]) -> Result<Timestamp, Violation> {
        let shown = self.post(outcome_log, &one(body)?)?;
        if shown.post == post { Ok(shown.id) } else { Err(Violation::Changed { id: shown.id, post }) }
    }

    /// Checks the answer to a read of one message.
    pub fn message(&self, outcome_log: &OutcomeLog, asked: AckedPost, body: &[u8]) -> Result<(), Violation> {
        self.same(outcome_log, asked, &one(body)?)
    }

    /// Checks the answer to adding or removing a star.
    pub fn starred(
        &self,
        outcome_log: &OutcomeLog,
        asked: AckedPost,
        user: u32,
        star: bool,
        body: &[u8],
    ) -> Result<(), Violation> {
        let message = one(body)?;
        self.same(outcome_log, asked, &message)?;
        let name = self.callers.user_of(user);
        let id = asked.id;
        match (star, message.starred_by.iter().any(|by| *by == name)) {
            (true, false) => Err(Violation::StarLost { writer: user, id }),
            (false, true) => Err(Violation::StarStrange { id, user: name }),
            (true, true) | (false, false) => Ok(()),
        }
    }

    fn same(&self, outcome_log: &OutcomeLog, asked: AckedPost, message: &MessageJson<'_>) -> Result<(), Violation> {
        let shown = self.post(outcome_log, message)?;
        if shown.id != asked.id {
            return Err(Violation::OtherMessage { asked: asked.id, id: shown.id });
        }
        outcome_log.agrees(shown.post, shown.id)
    }

    /// Checks a page of the newest messages of a channel. `known` is the state at the time of the request.
    pub fn history(
        &self,
        outcome_log: &OutcomeLog,
        channel: usize,
        known: Known,
        body: &[u8],
    ) -> Result<(), Violation> {
        let messages = page(body)?.messages;
        let mut places = Vec::with_capacity(messages.len());
        for message in &messages {
            let place = self.in_channel(outcome_log, channel, message)?;
            outcome_log.agrees(place.post, place.id)?;
            places.push(place.id);
        }
        if let Some(pair) = places.windows(2).find(|pair| pair[0] <= pair[1]) {
            return Err(Violation::NotInOrder { id: pair[1], before: pair[0] });
        }
        if places.len() > HISTORY_LIMIT {
            return Err(Violation::TooLong { shown: places.len(), limit: HISTORY_LIMIT });
        }
        let newest = places.first().copied().unwrap_or_default();
        let expected = known.messages.min(HISTORY_LIMIT as u64);
        if (places.len() as u64) < expected || newest < known.newest {
            return Err(Violation::Stale { shown: places.len(), newest, expected, known: known.newest });
        }
        Ok(())
    }

    /// Like [`Expected::post`], but the message must also belong to `channel`.
    pub fn in_channel(
        &self,
        outcome_log: &OutcomeLog,
        channel: usize,
        message: &MessageJson<'_>,
    ) -> Result<AckedPost, Violation> {
        let place = self.post(outcome_log, message)?;
        let is_of_it = outcome_log.channel_of(place.post) == channel;
        is_of_it
            .then_some(place)
            .ok_or_else(|| Violation::OtherChannel { id: place.id, channel: self.channels[channel].clone() })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    const CHANNELS: [&str; 2] = ["bench-a", "bench-b"];

    fn expected() -> Expected {
        let channels = CHANNELS.map(str::to_owned).to_vec();
        Expected { texts: Texts::new("0123456789ab", 64), channels, callers: Callers::Each("u".into()) }
    }

    /// Client 0's posts, all acknowledged: 0, 2, 4 ... in the first channel, 1, 3, 5 ... in the other; ids from 1 on.
    fn told(count: u64) -> OutcomeLog {
        let mut outcome_log = OutcomeLog::new(1, 2);
        for id in 1..=count {
            let post = outcome_log.begin_post(0);
            outcome_log.acknowledge(post, Timestamp(id)).expect("ids grow");
        }
        outcome_log
    }

    fn post(number: u32) -> PostName {
        PostName { writer: 0, number }
    }

    fn message(number: u32, id: u64, channel: &str, stars: &[&str]) -> Value {
        let mut text = Vec::new();
        expected().texts.write(post(number), &mut text);
        let (id, text) = (Timestamp(id).to_string(), String::from_utf8_lossy(&text));
        json!({"id": id, "channel": channel, "user": "u-0", "text": text, "posted_at": "", "starred_by": stars})
    }

    fn one_body(message: &Value) -> Vec<u8> {
        json!({ "message": message }).to_string().into_bytes()
    }

    fn page_body(messages: &[Value]) -> Vec<u8> {
        json!({"messages": messages, "next": null, "has_more": false}).to_string().into_bytes()
    }

    /// A page of the first channel with these ids, which agrees with `told`.
    fn page_of(ids: impl IntoIterator<Item = u64>) -> Vec<u8> {
        let of = |id: u64| message(u32::try_from(id).expect("small") - 1, id, CHANNELS[0], &[]);
        page_body(&ids.into_iter().map(of).collect::<Vec<_>>())
    }

    fn history(outcome_log: &OutcomeLog, body: &[u8]) -> Result<(), Violation> {
        expected().history(outcome_log, 0, outcome_log.known(0), body)
    }

    #[test]
    fn a_post_is_acknowledged_with_its_own_text() {
        let (expected, outcome_log) = (expected(), told(3));
        let answer = one_body(&message(2, 9, CHANNELS[0], &[]));
        assert_eq!(expected.posted(&outcome_log, post(2), &answer), Ok(Timestamp(9)));
        let changed = Violation::Changed { id: Timestamp(9), post: post(4) };
        assert_eq!(expected.posted(&outcome_log, post(4), &answer), Err(changed), "another post's text");
        let elsewhere = one_body(&message(2, 9, CHANNELS[1], &[]));
        assert!(matches!(expected.posted(&outcome_log, post(2), &elsewhere), Err(Violation::OtherChannel { .. })));
        for unreadable in ["", "{}", "null", r#"{"message": {"id": "x"}}"#, "HTTP/1.1 201 Created"] {
            let read = expected.posted(&outcome_log, post(2), unreadable.as_bytes());
            assert!(matches!(read, Err(Violation::Unreadable(_))), "{unreadable:?}");
        }
    }

    #[test]
    fn a_history_shows_the_newest_first_and_all_that_was_known() {
        let outcome_log = told(5);
        assert_eq!(history(&outcome_log, &page_of([5, 3, 1])), Ok(()));
        let not_in_order = |id, before| Violation::NotInOrder { id: Timestamp(id), before: Timestamp(before) };
        assert_eq!(history(&outcome_log, &page_of([5, 1, 3])), Err(not_in_order(3, 1)));
        assert_eq!(history(&outcome_log, &page_of([5, 3, 3, 1])), Err(not_in_order(3, 3)));
        for stale in [&[3, 1][..], &[5, 3], &[]] {
            let read = history(&outcome_log, &page_of(stale.iter().copied()));
            assert!(matches!(read, Err(Violation::Stale { expected: 3, known: Timestamp(5), .. })), "{stale:?}");
        }
    }

    #[test]
    fn a_history_has_a_hundred_messages_when_there_are_more() {
        let outcome_log = told(301);
        let newest = |count: u64| page_of((0..count).map(|place| 301 - 2 * place));
        assert_eq!(history(&outcome_log, &newest(100)), Ok(()));
        assert!(matches!(history(&outcome_log, &newest(99)), Err(Violation::Stale { shown: 99, expected: 100, .. })));
        assert_eq!(history(&outcome_log, &newest(101)), Err(Violation::TooLong { shown: 101, limit: 100 }));
        let without_the_newest = page_of((1..=100).map(|place| 301 - 2 * place));
        assert!(matches!(history(&outcome_log, &without_the_newest), Err(Violation::Stale { shown: 100, .. })));
    }

    #[test]
    fn a_history_of_another_channel_is_refused() {
        let outcome_log = told(2);
        let other = page_body(&[message(1, 2, CHANNELS[1], &[])]);
        let of_other = Violation::OtherChannel { id: Timestamp(2), channel: CHANNELS[0].to_owned() };
        assert_eq!(history(&outcome_log, &other), Err(of_other));
        let named_wrong = page_body(&[message(0, 1, CHANNELS[1], &[])]);
        assert!(matches!(history(&outcome_log, &named_wrong), Err(Violation::OtherChannel { .. })));
    }

    #[test]
    fn a_message_is_the_one_that_was_asked_for() {
        let (expected, outcome_log) = (expected(), told(5));
        let asked = AckedPost { post: post(2), id: Timestamp(3) };
        let read =
            |number, id| expected.message(&outcome_log, asked, &one_body(&message(number, id, CHANNELS[0], &[])));
        assert_eq!(read(2, 3), Ok(()));
        assert_eq!(read(4, 5), Err(Violation::OtherMessage { asked: Timestamp(3), id: Timestamp(5) }));
        assert!(matches!(read(4, 3), Err(Violation::OtherId { .. })), "another post's text under this id");
    }

    #[test]
    fn a_star_is_there_once_it_was_given_and_gone_once_it_was_taken_back() {
        let (expected, outcome_log) = (expected(), told(1));
        let asked = AckedPost { post: post(0), id: Timestamp(1) };
        let read = |star, by: &[&str]| {
            let body = one_body(&message(0, 1, CHANNELS[0], by));
            expected.starred(&outcome_log, asked, 7, star, &body)
        };
        assert_eq!((read(true, &["u-0", "u-7"]), read(false, &["u-0"])), (Ok(()), Ok(())));
        assert!(matches!(read(true, &["u-0"]), Err(Violation::StarLost { writer: 7, .. })));
        assert!(matches!(read(false, &["u-7"]), Err(Violation::StarStrange { .. })));
    }

    #[test]
    fn an_errors_code_is_read_where_there_is_one() {
        assert_eq!(code(br#"{"type": "x", "code": "no_primary"}"#), "no_primary");
        assert_eq!((code(b"{}"), code(b"oops"), code(b"")), ("", "", ""));
    }
}
