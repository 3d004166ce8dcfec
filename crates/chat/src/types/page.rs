//! A page of messages in one byte buffer. A data node builds it, and it stays packed until it is written as JSON.
//!
//! One buffer avoids hundreds of small allocations for a page of 100 messages.
//!
//! The store uses the same encoding (`blocks.rs`). `messages/history.rs` selects the messages of a page.

use crate::types::model::Message;
use crate::types::names::{ChannelName, Invalid, Text, UserName};
use crate::types::packed::Packed;
use crate::types::time::Timestamp;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use simdutf8::basic::from_utf8;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

/// Messages of one channel, in the requested order.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct Messages {
    channel: ChannelName,
    /// A sequence of encoded `Record`s.
    packed: Packed,
    /// Has entries only for starred messages.
    stars: BTreeMap<Timestamp, Vec<UserName>>,
    #[serde(skip)]
    count: usize,
    #[serde(skip)]
    last: Option<Timestamp>,
}

/// A message that borrows from its page.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageRef<'a> {
    pub id: Timestamp,
    pub channel: &'a ChannelName,
    pub user: &'a str,
    pub text: &'a str,
    /// Sorted by name.
    pub starred_by: &'a [UserName],
}

impl<'a> From<&'a Message> for MessageRef<'a> {
    fn from(Message { id, channel, user, text, starred_by }: &'a Message) -> Self {
        Self { id: *id, channel, user: user.as_str(), text: text.as_str(), starred_by }
    }
}

impl MessageRef<'_> {
    pub(crate) fn to_message(self) -> Result<Message, Invalid> {
        let (user, text) = (UserName::new(self.user)?, Text::stored(self.text)?);
        Ok(Message { id: self.id, channel: self.channel.clone(), user, text, starred_by: self.starred_by.to_vec() })
    }
}

impl Messages {
    pub fn new(channel: ChannelName) -> Self {
        Self { channel, packed: Packed::default(), stars: BTreeMap::new(), count: 0, last: None }
    }

    /// All messages must belong to `channel`.
    pub fn of(channel: ChannelName, messages: &[Message]) -> Self {
        let records = messages.iter().map(|message| (message.id, message.user.as_str(), message.text.as_str()));
        let (packed, last) = (Packed(pack(records)), messages.last().map(|message| message.id));
        let mut page = Self { packed, count: messages.len(), last, ..Self::new(channel) };
        for message in messages {
            page.star(message.id, message.starred_by.clone());
        }
        page
    }

    /// Appends a message that is packed already.
    pub(crate) fn push(&mut self, id: Timestamp, packed: &[u8]) {
        self.packed.0.extend_from_slice(packed);
        self.count += 1;
        self.last = Some(id);
    }

    /// Removes message `id` and all that follow it.
    pub(crate) fn cut_at(&mut self, id: Timestamp) {
        let (mut count, mut last, mut rest) = (0, None, self.packed.0.as_slice());
        while let Some(((found, ..), others)) = unpack(rest).filter(|((found, ..), _)| *found != id) {
            (count, last, rest) = (count + 1, Some(found), others);
        }
        let end = self.packed.0.len() - rest.len();
        self.packed.0.truncate(end);
        (self.count, self.last) = (count, last);
        if !self.stars.is_empty() {
            let kept: BTreeSet<_> = self.iter().map(|message| message.id).collect();
            self.stars.retain(|id, _| kept.contains(id));
        }
    }

    /// Sets the stars of a message. `users` is sorted by name.
    pub(crate) fn star(&mut self, id: Timestamp, users: Vec<UserName>) {
        if !users.is_empty() {
            self.stars.insert(id, users);
        }
    }

    pub fn channel(&self) -> &ChannelName {
        &self.channel
    }

    pub fn len(&self) -> usize {
        self.count
    }

    /// The packed size, without stars.
    pub fn bytes(&self) -> usize {
        self.packed.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.count == 0
    }

    pub fn last(&self) -> Option<Timestamp> {
        self.last
    }

    pub fn iter(&self) -> impl Iterator<Item = MessageRef<'_>> {
        let mut rest = self.packed.0.as_slice();
        std::iter::from_fn(move || {
            let (id, user, text);
            ((id, user, text), rest) = unpack(rest)?;
            let starred_by = self.stars.get(&id).map_or(&[][..], Vec::as_slice);
            Some(MessageRef { id, channel: &self.channel, user, text, starred_by })
        })
    }
}

impl fmt::Debug for Messages {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

/// Id, author, text.
pub(crate) type Record<'a> = (Timestamp, &'a str, &'a str);

/// The typical size of a record without its author and text.
const RECORD_BYTES: usize = 16;

pub(crate) fn pack<'a>(records: impl Iterator<Item = Record<'a>> + Clone) -> Vec<u8> {
    let bytes = records.clone().map(|(_, user, text)| RECORD_BYTES + user.len() + text.len()).sum();
    records.fold(Vec::with_capacity(bytes), |packed, record| {
        postcard::serialize_with_flavor(&record, packed).unwrap_or_default() // Writing to memory cannot fail.
    })
}

/// Splits off the first message. `None` if the input is empty or malformed.
fn unpack(packed: &[u8]) -> Option<(Record<'_>, &[u8])> {
    // Decode as bytes, so that UTF-8 is validated with SIMD.
    let ((id, user, text), rest) = postcard::take_from_bytes::<(Timestamp, &[u8], &[u8])>(packed).ok()?;
    Some(((id, from_utf8(user).ok()?, from_utf8(text).ok()?), rest))
}

/// Like `unpack`, but also validates the author and the text. For bytes from the network or the disk.
pub(crate) fn unpack_checked(packed: &[u8]) -> Result<(Record<'_>, &[u8]), String> {
    let (record, rest) = unpack(packed).ok_or("a packed message is malformed")?;
    let check_text = |text: &str| if text.is_empty() { Ok(()) } else { Text::check(text) };
    UserName::check(record.1).and_then(|()| check_text(record.2)).map_err(|invalid| invalid.to_string())?;
    Ok((record, rest))
}

impl<'de> Deserialize<'de> for Messages {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        type Sent = (ChannelName, Packed, BTreeMap<Timestamp, Vec<UserName>>);
        let (channel, packed, stars) = Sent::deserialize(deserializer)?;
        let (mut count, mut last, mut rest) = (0, None, packed.0.as_slice());
        while !rest.is_empty() {
            let ((id, ..), others) = unpack_checked(rest).map_err(D::Error::custom)?;
            (count, last, rest) = (count + 1, Some(id), others);
        }
        Ok(Self { channel, packed, stars, count, last })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(id: u64, user: &str, text: &str, starred_by: &[&str]) -> Message {
        let name = |name: &&str| UserName::new(name).expect("a name");
        Message {
            id: Timestamp(id),
            channel: channel(),
            user: name(&user),
            text: Text::new(text).expect("a text"),
            starred_by: starred_by.iter().map(name).collect(),
        }
    }

    fn channel() -> ChannelName {
        ChannelName::new("general").expect("a name")
    }

    #[test]
    fn a_page_survives_encoding_and_decoding() {
        let posted = [message(7, "ada", "hello", &[]), message(5, "bob", "\u{1f600} \"quoted\"\n", &["ada", "bob"])];
        let page = Messages::of(channel(), &posted);
        let bytes = postcard::to_vec(&page).expect("encodes");
        let arrived: Messages = postcard::from_bytes(&bytes).expect("decodes");
        assert_eq!(arrived, page);
        assert_eq!((arrived.len(), arrived.last(), arrived.is_empty()), (2, Some(Timestamp(5)), false));
        for (read, posted) in arrived.iter().zip(&posted) {
            assert_eq!((read.id, read.channel, read.user), (posted.id, &posted.channel, posted.user.as_str()));
            assert_eq!((read.text, read.starred_by), (posted.text.as_str(), posted.starred_by.as_slice()));
        }
        assert_eq!(arrived.iter().count(), 2);
        let empty = Messages::new(channel());
        let arrived: Messages = postcard::from_bytes(&postcard::to_vec(&empty).expect("encodes")).expect("decodes");
        assert_eq!((arrived.len(), arrived.last(), arrived.is_empty()), (0, None, true));
    }

    #[test]
    fn a_page_is_cut_at_one_of_its_messages() {
        let posted = [7, 5, 3].map(|id| message(id, "ada", "hello", &[]));
        for (at, left) in [(7, 0), (5, 1), (3, 2), (1, 3)] {
            let mut page = Messages::of(channel(), &posted);
            page.cut_at(Timestamp(at));
            assert_eq!(page, Messages::of(channel(), &posted[..left]));
        }
    }

    #[test]
    fn a_malformed_page_is_refused_when_it_is_decoded() {
        let sent = |packed: &[u8]| postcard::to_vec(&(channel(), Packed(packed.to_vec()), Vec::<u8>::new()));
        let refused = |packed: &[u8]| postcard::from_bytes::<Messages>(&sent(packed).expect("encodes")).is_err();
        let one = |user: &str, text: &str| postcard::to_vec(&(Timestamp(1), user, text)).expect("encodes");
        assert!(!refused(&one("ada", "hello")));
        assert!(refused(&one("a b", "hello")), "no user's name");
        assert!(!refused(&one("ada", "")), "a deleted message has no text");
        assert!(refused(&one("ada", &"x".repeat(crate::types::names::TEXT_CHARS_MAX + 1))), "too long");
        assert!(refused(&one("ada", "hello")[..6]), "cut short");
        assert!(refused(&[one("ada", "hello"), vec![1, 3]].concat()), "and half a message more");
        assert!(refused(&[1, 1, 0xff, 1, b'x']), "no text at all");
    }

    #[test]
    fn a_value_that_is_not_bytes_is_refused_with_the_expected_type() {
        use serde::de::{IntoDeserializer, value};
        let number: value::U64Deserializer<value::Error> = 7_u64.into_deserializer();
        let error = Packed::deserialize(number).expect_err("refused").to_string();
        assert!(error.ends_with("expected a borrowed byte array"), "{error}");
    }

    #[test]
    fn a_page_takes_the_longest_name_beside_the_shortest_text() {
        let long = "x".repeat(crate::types::names::USER_BYTES_MAX);
        let page = Messages::of(channel(), &[message(7, &long, "h", &[])]);
        let arrived: Messages = postcard::from_bytes(&postcard::to_vec(&page).expect("encodes")).expect("decodes");
        assert_eq!(arrived.iter().map(|read| (read.user, read.text)).collect::<Vec<_>>(), [(long.as_str(), "h")]);
    }
}
