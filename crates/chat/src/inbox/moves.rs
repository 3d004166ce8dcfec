//! Gives a moved thread the inbox records of its former place.
//!
//! The read position of the former channel stays behind, so the messages are new in the other one, as if they had just
//! been posted. Mentions, marks and the positions in the thread move along unchanged.

use super::follows::{self, Follow};
use super::{group_mentions, keys, marks, mentions, reminders};
use crate::table::keys::{mention, mentioned_by, name_of, under};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::model::MessageKey;
use crate::types::names::UserName;
use crate::types::time::Timestamp;

/// Moves the mentions and the marks of one message.
pub(crate) fn relocate(store: &mut Overlay<'_>, from: MessageKey<'_>, to: MessageKey<'_>) -> Result<()> {
    if store.rename(mentioned_by(from.0, from.1), mentioned_by(to.0, to.1))? {
        for user in mentions::named_by(store, to)?.into_iter().flatten() {
            store.rename(mention(&user, from.0, from.1), mention(&user, to.0, to.1))?;
        }
    }
    store.rename(keys::for_all(from.0).key(from.1), keys::for_all(to.0).key(to.1))?;
    group_mentions::relocate(store, from, to)?;
    move_marks(store, from.1, to.1)
}

/// Moves the marks of all users, and the timers of their reminders.
fn move_marks(store: &mut Overlay<'_>, from: Timestamp, to: Timestamp) -> Result<()> {
    let links = keys::links(from);
    for link in store.pairs(&under(&links, None))?.into_keys() {
        let key = &link[links.len()..];
        store.delete(link.clone());
        let Some(value) = store.get(key)? else { continue };
        store.delete(key.to_vec());

        // The list of reactions has the id as its value, and all others have it at the end of their keys.
        let Some(list) = key.strip_suffix(&(!from.0).to_be_bytes()) else {
            marks::set(store, to, key.to_vec(), Some(encode(&to)))?;
            continue;
        };
        let user = name_of(list, 1, UserName::new)?;
        if key == keys::reminders(&user).key(from) {
            let due_at = decode(key, &value)?;
            reminders::timer(&user, from, due_at).cancel(store);
            reminders::timer(&user, to, due_at).start(store);
        }
        marks::set(store, to, [list, &(!to.0).to_be_bytes()].concat(), Some(value))?;
    }
    Ok(())
}

/// A thread whose messages get consecutive ids in another channel.
pub(crate) struct MovingThread<'a> {
    pub(crate) from: MessageKey<'a>,
    pub(crate) to: MessageKey<'a>,
    /// The former ids of the replies, the oldest first.
    pub(crate) replies: &'a [Timestamp],
}

impl MovingThread<'_> {
    /// The new position that has passed the same replies. The position 0 stands for none, and stays.
    fn position(&self, old: Timestamp) -> Timestamp {
        let passed = self.replies.partition_point(|id| *id <= old) as u64;
        if old == Timestamp(0) { old } else { Timestamp(self.to.1.0 + passed) }
    }

    pub(crate) fn move_followers(&self, store: &mut Overlay<'_>) -> Result<()> {
        let (Self { from, to, .. }, participants) = (self, keys::participants(self.from.1));
        for key in store.pairs(&participants.range(None))?.into_keys() {
            let user = &participants.user_of(&key)?;
            let old = follows::of(store, user, from.1)?;
            let new = Follow {
                after: old.after.map(|after| self.position(after)),
                read: self.position(old.read),
                ended_at: self.position(old.ended_at),
                active_at: old.active_at,
            };

            store.delete(key);
            store.delete(keys::follows(user).key(from.1));
            follows::change(store, user, to.1, |follow| *follow = new)?;
            if store.delete_if_present(keys::watched(user, from.0).key(old.active_at))? {
                store.put(keys::watched(user, to.0).key(old.active_at), encode(&to.1));
            }
        }

        store.rename(keys::followers(from.1), keys::followers(to.1))?;
        Ok(())
    }
}
