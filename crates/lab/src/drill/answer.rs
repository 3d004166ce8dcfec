//! Encodes the requests of a drill and decodes the answers.
//!
//! The number of a post determines its text. So a text with one lost or changed byte matches no post.
//!
//! Retries are in `client.rs`, and the checks are in `checker`.

use super::history::{Answer, Channel, Client, Flag, Id, Operation, Page, Post, STRANGER, Shown};
use crate::http::request::Encoder;
use lockstep_client::Gateway;
use lockstep_protocol::ids::Timestamp;
use serde::Deserialize;

/// The longest padding of a text, in bytes.
const FILLING_MAX: u32 = 240;

/// The suffix that an edit adds to a text.
const SECOND: &str = " (edited)";

/// The names of one drill.
#[derive(Clone, Debug)]
pub struct Names {
    /// Part of every text, to distinguish the data of different drills.
    pub run: String,
}

impl Names {
    pub fn channel(&self, channel: Channel) -> String {
        format!("drill-{}-{channel}", self.run)
    }

    fn channel_number(&self, name: &str) -> Option<Channel> {
        let number = name.strip_prefix("drill-")?.strip_prefix(&self.run)?.strip_prefix('-')?.parse().ok()?;
        (self.channel(number) == name).then_some(number)
    }

    pub fn user(client: Client) -> String {
        format!("drill-{client}")
    }

    fn user_number(name: &str) -> Option<Client> {
        let number = name.strip_prefix("drill-")?.parse().ok()?;
        (Self::user(number) == name).then_some(number)
    }

    /// Texts vary in length, and need no escaping in JSON.
    pub fn text(&self, post: Post) -> String {
        let filling = usize::try_from(post.wrapping_mul(97) % FILLING_MAX).unwrap_or(0);
        format!("post {post} of drill {} {}", self.run, ".".repeat(filling))
    }

    fn post_number(&self, text: &str) -> Option<Post> {
        let number = text.strip_prefix("post ")?.split(' ').next()?.parse().ok()?;
        (self.text(number) == text).then_some(number)
    }
}

/// `key` is the idempotency key, which only writes use.
pub fn encode<'a>(
    names: &Names,
    encoder: &'a mut Encoder,
    gateway: &Gateway,
    operation: &Operation,
    key: &str,
) -> &'a [u8] {
    let id = |message: &Id| Timestamp(message.0);
    match operation {
        Operation::Post { channel, post } => {
            let path = format_args!("/v1/channels/{}/messages", names.channel(*channel));
            encoder.post(gateway, path, key, names.text(*post).as_bytes())
        }
        Operation::Star { message, on } => {
            let method = if *on { "PUT" } else { "DELETE" };
            encoder.write(method, gateway, format_args!("/v1/messages/{}/star", id(message)), key)
        }
        Operation::React { message, on } => {
            let method = if *on { "PUT" } else { "DELETE" };
            encoder.write(method, gateway, format_args!("/v1/messages/{}/reactions?name=eyes", id(message)), key)
        }
        Operation::Edit { message, post, on } => {
            let (path, text) = (format_args!("/v1/messages/{}", id(message)), names.text(*post));
            let second = if *on { SECOND.as_bytes() } else { b"" };
            encoder.json("PATCH", gateway, path, key, &[br#"{"text":""#, text.as_bytes(), second, br#""}"#])
        }
        Operation::History(Page { channel, after, ascending, limit }) => {
            let order = if *ascending { "asc" } else { "desc" };
            let after = after.as_ref().map_or_else(String::new, |after| format!("&after={}", id(after)));
            let channel = names.channel(*channel);
            encoder.get(gateway, format_args!("/v1/channels/{channel}/messages?limit={limit}&order={order}{after}"))
        }
        Operation::Stars { channel, of, limit } => {
            let user = of.map_or_else(String::new, |user| format!("&user={}", Names::user(user)));
            let channel = names.channel(*channel);
            encoder.get(gateway, format_args!("/v1/channels/{channel}/stars?limit={limit}{user}"))
        }
        Operation::Message { message } => encoder.get(gateway, format_args!("/v1/messages/{}", id(message))),
    }
}

#[derive(Deserialize)]
struct MessageJson {
    id: String,
    channel: String,
    user: String,
    text: String,
    starred_by: Vec<String>,
    #[serde(default)]
    reactions: Vec<ReactionJson>,
}

#[derive(Deserialize)]
struct ReactionJson {
    users: Vec<String>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum BodyJson {
    One { message: MessageJson },
    Page { messages: Vec<MessageJson> },
}

impl MessageJson {
    fn shown(&self, names: &Names) -> Option<Shown> {
        let id = Timestamp::parse(&self.id).ok()?;
        let first = self.text.strip_suffix(SECOND);
        let number = |user: &String| Names::user_number(user).unwrap_or(STRANGER);
        let reactions = self.reactions.iter().flat_map(|reaction| &reaction.users);
        let reactions = reactions.map(number).map(Flag::Reaction);
        let flags =
            self.starred_by.iter().map(number).map(Flag::Star).chain(reactions).chain(first.map(|_| Flag::Edited));
        Some(Shown {
            id: Id(id.0),
            post: names.post_number(first.unwrap_or(&self.text)),
            channel: names.channel_number(&self.channel),
            by: Names::user_number(&self.user),
            flags: flags.collect(),
        })
    }
}

pub fn decode(names: &Names, body: &[u8]) -> Answer {
    let read = match serde_json::from_slice(body) {
        Ok(BodyJson::One { message }) => message.shown(names).map(Answer::Message),
        Ok(BodyJson::Page { messages }) => {
            messages.iter().map(|message| message.shown(names)).collect::<Option<Vec<_>>>().map(Answer::Page)
        }
        Err(_) => None,
    };
    read.unwrap_or(Answer::Unreadable)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names() -> Names {
        Names { run: "0a1b".to_owned() }
    }

    #[test]
    fn every_name_is_read_as_what_it_was_and_nothing_else_is() {
        let names = names();
        for number in [0, 7, 4_294_967_295] {
            assert_eq!(names.channel_number(&names.channel(number)), Some(number));
            assert_eq!(Names::user_number(&Names::user(number)), Some(number));
            assert_eq!(names.post_number(&names.text(number)), Some(number));
        }
        let changed = names.text(7).replace('7', "8");
        let longer = names.text(8) + ".";
        let other = Names { run: "ffff".to_owned() };
        for text in ["", "post", "post x", &changed[..changed.len() - 1], &longer, &other.text(7)] {
            assert_eq!(names.post_number(text), None, "{text:?}");
        }
        assert_eq!(names.channel_number(&other.channel(1)), None);
        assert_eq!((names.channel_number("drill-0a1b-01"), Names::user_number("drill-+1")), (None, None));
    }

    #[test]
    fn an_answer_is_decoded_or_marked_unreadable() {
        let names = names();
        let message = serde_json::json!({"id": "0000000000.000009", "channel": names.channel(2), "user": "drill-3",
            "text": names.text(5), "posted_at": "", "starred_by": ["drill-1", "ada"]});
        let shown = Shown {
            id: Id(9),
            post: Some(5),
            channel: Some(2),
            by: Some(3),
            flags: [Flag::Star(1), Flag::Star(STRANGER)].into(),
        };
        let one = serde_json::json!({ "message": message }).to_string();
        assert_eq!(decode(&names, one.as_bytes()), Answer::Message(shown.clone()));
        let mut edited = message.clone();
        edited["text"] = (names.text(5) + SECOND).into();
        let edited = serde_json::json!({ "message": edited }).to_string();
        let mut liked = message.clone();
        liked["reactions"] = serde_json::json!([{ "name": "eyes", "count": 1, "users": ["drill-4"] }]);
        let liked = serde_json::json!({ "message": liked }).to_string();
        let reacted = Shown { flags: [Flag::Star(1), Flag::Star(STRANGER), Flag::Reaction(4)].into(), ..shown.clone() };
        assert_eq!(decode(&names, liked.as_bytes()), Answer::Message(reacted));
        let second = Shown { flags: [Flag::Star(1), Flag::Star(STRANGER), Flag::Edited].into(), ..shown.clone() };
        assert_eq!(decode(&names, edited.as_bytes()), Answer::Message(second));
        let page = serde_json::json!({"messages": [message], "next": null, "has_more": false}).to_string();
        assert_eq!(decode(&names, page.as_bytes()), Answer::Page(vec![shown]));
        for body in ["", "{}", "[]", r#"{"message": {"id": "1"}}"#, &one[..one.len() - 1]] {
            assert_eq!(decode(&names, body.as_bytes()), Answer::Unreadable, "{body:?}");
        }
    }

    #[test]
    fn requests_use_the_paths_of_the_api() {
        let (names, mut encoder) = (names(), Encoder::new("drill-1"));
        let gateway = Gateway::parse("h").expect("an address");
        let mut line = |operation: Operation| {
            let bytes = encode(&names, &mut encoder, &gateway, &operation, "k").to_vec();
            String::from_utf8_lossy(&bytes).lines().next().unwrap_or_default().to_owned()
        };
        assert_eq!(
            line(Operation::Star { message: Id(9), on: false }),
            "DELETE /v1/messages/0000000000.000009/star HTTP/1.1"
        );
        let page = Page { channel: 1, after: Some(Id(9)), ascending: true, limit: 5 };
        assert_eq!(
            line(Operation::History(page)),
            "GET /v1/channels/drill-0a1b-1/messages?limit=5&order=asc&after=0000000000.000009 HTTP/1.1"
        );
        assert_eq!(
            line(Operation::Stars { channel: 1, of: Some(2), limit: 5 }),
            "GET /v1/channels/drill-0a1b-1/stars?limit=5&user=drill-2 HTTP/1.1"
        );
    }
}
