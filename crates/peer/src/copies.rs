//! Keeps copies of a large entry out of a stream that still carries the first one.
//!
//! TCP loses nothing while a stream lives, so such a copy would only make a slow link slower. A ping follows the entry.
//! Its pong shows that the peer has read the entry. From then on a copy passes, because the peer's vote may be lost.

use bytes::Bytes;
use lockstep_protocol::ids::{Attempt, ViewNumber};
use lockstep_protocol::message::PeerMessage;

/// Smaller entries are not worth a ping.
const LARGE_BYTES_MIN: usize = 64 << 10;

/// Reading this many copies of one entry counts as progress: a stream may break, or a repeat may cross the vote. Further
/// ones do not, because the peer's disk may hang, or its link may break every stream.
const COUNTED_COPIES: u32 = 2;

/// The state of one lane to one peer.
#[derive(Debug, Default)]
pub(crate) struct Copies {
    /// The last large entry.
    last: Option<(ViewNumber, Attempt)>,
    is_unread: bool,
    /// How often it was sent.
    sent: u32,
    /// Numbers the pings.
    pings: u64,
    needs_ping: bool,
}

impl Copies {
    /// Whether to send this message.
    pub(crate) fn admits(&mut self, message: &PeerMessage) -> bool {
        let PeerMessage::Prepare { view, attempt, entry, .. } = message else { return true };
        if entry.size_hint() < LARGE_BYTES_MIN {
            return true;
        }
        let is_known = self.last.replace((*view, *attempt)) == Some((*view, *attempt));
        if is_known && self.is_unread {
            return false;
        }
        self.sent = if is_known { self.sent.saturating_add(1) } else { 1 };
        self.is_unread = true;
        self.needs_ping = true;
        self.pings += 1;
        true
    }

    /// Whether the peer's reading is progress.
    pub(crate) fn counts_progress(&self) -> bool {
        self.is_unread && self.sent <= COUNTED_COPIES
    }

    /// No stream carries the entry any more, so the next copy passes.
    pub(crate) fn reset(&mut self) {
        self.is_unread = false;
        self.needs_ping = false;
    }

    /// The payload of the ping that must follow the admitted messages, if any.
    pub(crate) fn take_ping(&mut self) -> Option<Bytes> {
        std::mem::take(&mut self.needs_ping).then(|| Bytes::copy_from_slice(&self.pings.to_be_bytes()))
    }

    pub(crate) fn on_pong(&mut self, payload: &[u8]) {
        self.is_unread &= payload != self.pings.to_be_bytes();
    }
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use lockstep_protocol::ids::{Hash, Index, Timestamp};
    use lockstep_protocol::log::{Batch, Entry};
    use lockstep_protocol::operation::ScopedKey;

    pub(crate) fn prepare(attempt: u64, keys: usize) -> PeerMessage {
        let keys = vec![(ScopedKey::new("ada", "k").expect("a key"), Timestamp(1)); keys];
        let entry = Entry::new(Index(1), Hash::default(), Batch::Abort { keys, keys_at: Timestamp(1) }).into();
        PeerMessage::Prepare { view: ViewNumber(1), attempt: Attempt(attempt), entry, commit_index: Index(0) }
    }

    #[test]
    fn r4_a_large_entry_is_sent_again_only_after_the_peer_has_read_it() {
        let mut copies = Copies::default();
        assert!(copies.admits(&prepare(1, 1)) && copies.admits(&prepare(1, 1)) && copies.take_ping().is_none());
        assert!(copies.admits(&prepare(2, 1_000)));
        let earlier = copies.take_ping().expect("a ping");
        assert!(copies.admits(&prepare(3, 1_000)));
        let ping = copies.take_ping().expect("a ping");
        for other in [&earlier[..], b""] {
            copies.on_pong(other);
            assert!(!copies.admits(&prepare(3, 1_000)) && copies.take_ping().is_none());
        }
        copies.on_pong(&ping);
        assert!(copies.admits(&prepare(3, 1_000)));
    }

    #[test]
    fn r8_an_entry_that_is_sent_again_and_again_makes_no_progress() {
        let mut copies = Copies::default();
        let counted = [1, 1, 1, 2].map(|attempt| {
            copies.reset();
            copies.admits(&prepare(attempt, 1_000)) && copies.counts_progress()
        });
        assert_eq!(counted, [true, true, false, true]);
    }
}
