//! Removes the old text of an edited or deleted message from the buffer. An index finds the message's events.

use super::Frame;
use lockstep_protocol::feed::{Buffer, Change};
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Both lists have the message and the sequence number of each buffered event that shows a message.
#[derive(Default)]
pub(super) struct Edits {
    by_message: BTreeSet<(Timestamp, u64)>,
    by_age: VecDeque<(Timestamp, u64)>,
}

impl Edits {
    /// Takes note of the events from `old_end` on, and applies their edits. Trim the buffer afterwards.
    pub(super) fn apply(&mut self, buffer: &mut Buffer<Frame>, old_end: u64) {
        while let Some(evicted) = self.by_age.pop_front_if(|(_, sequence)| buffer.has_evicted(*sequence)) {
            self.by_message.remove(&evicted);
        }

        let mut last_edits = BTreeMap::new();
        for sequence in old_end..buffer.end() {
            let Some((_, frame)) = buffer.get(sequence) else { continue };
            let Some(message) = frame.message() else { continue };
            self.by_message.insert((message, sequence));
            self.by_age.push_back((message, sequence));
            if matches!(frame.change(), Change::MessageEdited { .. } | Change::MessageDeleted { .. }) {
                last_edits.insert(message, frame.clone());
            }
        }

        for (message, edit) in last_edits {
            for (_, sequence) in self.by_message.range((message, 0)..=(message, u64::MAX)) {
                let Some((_, frame)) = buffer.get(*sequence) else { continue };
                let revised = frame.with_message_from(&edit);
                let bytes = revised.bytes();
                buffer.revise(*sequence, revised, bytes);
            }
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
        assert_eq!(edits.by_message.len(), 3);
    }
}
