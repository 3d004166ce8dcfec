//! Removes the old text of an edited, deleted or moved message from the buffer. An index finds the message's events.

use super::Frame;
use lockstep_protocol::feed::{Buffer, Change};
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The sequence numbers of buffered events, by the id of a message.
#[derive(Default)]
struct EventIndex {
    by_message: BTreeSet<(Timestamp, u64)>,
    by_age: VecDeque<(Timestamp, u64)>,
}

impl EventIndex {
    fn add(&mut self, message: Option<Timestamp>, sequence: u64) {
        let entry = message.map(|message| (message, sequence));
        self.by_message.extend(entry);
        self.by_age.extend(entry);
    }

    fn forget_evicted(&mut self, buffer: &Buffer<Frame>) {
        while let Some(evicted) = self.by_age.pop_front_if(|(_, sequence)| buffer.has_evicted(*sequence)) {
            self.by_message.remove(&evicted);
        }
    }

    fn revise(&self, buffer: &mut Buffer<Frame>, message: Timestamp, revise: impl Fn(&Frame) -> Frame) {
        for (_, sequence) in self.by_message.range((message, 0)..=(message, u64::MAX)) {
            let Some(revised) = buffer.get(*sequence).map(|(_, frame)| revise(frame)) else { continue };
            let bytes = revised.bytes();
            buffer.revise(*sequence, revised, bytes);
        }
    }
}

#[derive(Default)]
pub(super) struct Edits {
    /// The events that show a message.
    messages: EventIndex,
    /// The events that show a reply, under the first message of its thread.
    replies: EventIndex,
}

impl Edits {
    /// Takes note of the events from `old_end` on, and applies their edits and moves. Trim the buffer afterwards.
    pub(super) fn apply(&mut self, buffer: &mut Buffer<Frame>, old_end: u64) {
        self.messages.forget_evicted(buffer);
        self.replies.forget_evicted(buffer);

        let (mut last_edits, mut moved) = (BTreeMap::new(), Vec::new());
        for sequence in old_end..buffer.end() {
            let Some((_, frame)) = buffer.get(sequence) else { continue };
            self.messages.add(frame.message(), sequence);
            self.replies.add(frame.thread(), sequence);
            match frame.change() {
                Change::MessageEdited { id, .. } | Change::MessageDeleted { id, .. } => {
                    last_edits.insert(*id, frame.clone());
                }
                Change::MessagesMoved { thread, has_arrived: false, .. } => moved.push(*thread),
                _ => {}
            }
        }

        for (message, edit) in last_edits {
            self.messages.revise(buffer, message, |frame| frame.with_message_from(&edit));
        }
        // A later edit or deletion names the new id, and would not reach these events.
        for thread in moved {
            self.messages.revise(buffer, thread, Frame::withdrawn);
            self.replies.revise(buffer, thread, Frame::withdrawn);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::events::tests::{feed_event, page_of};
    use lockstep_chat::{ChannelName, Message, Text, UserName};
    use lockstep_protocol::feed::{BufferLimits, Subject};
    use lockstep_protocol::ids::Millis;

    #[test]
    fn an_edit_revises_only_its_message_and_the_index_forgets_evicted_events() {
        let mut buffer = Buffer::new(BufferLimits { bytes_max: usize::MAX, age_max_ms: 2 });
        let mut edits = Edits::default();
        let channel = ChannelName::new("all").expect("a name");

        for (entry, id, text) in [(1, 1, "start"), (2, 2, "evicted"), (3, 3, "old"), (4, 4, "other"), (5, 3, "new")] {
            let id = Timestamp(id);
            let text = Text::new(text).expect("a text");
            let message =
                Message { id, channel: channel.clone(), user: UserName::operator(), text, starred_by: Vec::new() };
            let mut event = feed_event(entry, Change::MessageEdited { channel: channel.clone(), id });
            event.subject = Subject::Message(message, Vec::new());

            let old_end = buffer.end();
            buffer.on_feed(Millis(entry), page_of(vec![event]), |event| (Frame::of(event), 1));
            edits.apply(&mut buffer, old_end);
        }

        let texts = (0..buffer.end()).filter_map(|sequence| {
            let Subject::Message(message, _) = &buffer.get(sequence)?.1.feed_event().subject else { return None };
            Some(message.text.as_str())
        });
        assert_eq!(Vec::from_iter(texts), ["new", "other", "new"]);
        assert_eq!(edits.messages.by_message.len(), 3);
    }
}
