//! Decides whether a user may move a thread to a channel.

use super::{MoveThread, Moving};
use crate::channels::conversations;
use crate::inbox::mentions;
use crate::request::policy::require_no_guest;
use crate::request::reach::{self, Reader};
use crate::request::restrictions;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::table::{blocks, notes};
use crate::threads::{self, expired};
use crate::types::moves::{AudienceChange, MOVED_REPLIES_MAX, MoveRefusal};
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{accounts, messages, reactions, stars};

/// The size of a thread's texts and records. Other writes wait while they are copied.
const BYTES_MAX: usize = 4 << 20;
/// The record of one person, such as a star or a vote, takes as long to copy as this much text.
const PERSON_BYTES: usize = 256;

pub(super) struct Allowed {
    pub(super) source: ChannelName,
    /// The first message, and then its replies.
    pub(super) thread: Vec<Moving>,
    pub(super) has_words_of_others: bool,
}

impl MoveThread {
    /// Without `now`, the target's retention is left to `apply`.
    pub(super) fn check(
        &self,
        store: &Overlay<'_>,
        user: &UserName,
        now: Option<Timestamp>,
    ) -> Result<Allowed, Failure> {
        let source = Reader::user(user).require_message(store, self.id)?.channel;
        let target = &self.channel;
        conversations::require_unarchived(store, &source)?;
        conversations::check_read_only(store, &source, user)?;
        conversations::require_writable(store, target, user)?;
        conversations::check_read_only(store, target, user)?;
        require(!source.is_direct() && !target.is_direct(), MoveRefusal::Direct.into())?;
        require(source != *target, MoveRefusal::SameChannel.into())?;
        require(notes::thread(&notes::of(store, &source, self.id)?).is_none(), MoveRefusal::Reply.into())?;

        let thread = read_thread(store, &source, self.id)?;
        let change = audience_change(store, &source, target)?;
        let has_new_readers = change.is_some_and(|change| change != AudienceChange::EntersPrivateChannel);
        let has_words_of_others = has_words_of_others(store, &thread, user, has_new_readers)?;
        if has_words_of_others {
            self.check_right_over_others(store, &source, user, change)?;
        }

        if let Some((retention_us, now)) = conversations::details(store, target)?.retention_us.zip(now) {
            for one in &thread {
                let would_expire = one.posted_at().0 <= now.0.saturating_sub(retention_us);
                require(!would_expire || expired::is_placeholder(store, one.key())?, MoveRefusal::WouldExpire.into())?;
            }
        }
        Ok(Allowed { source, thread, has_words_of_others })
    }

    fn check_right_over_others(
        &self,
        store: &Overlay<'_>,
        source: &ChannelName,
        user: &UserName,
        change: Option<AudienceChange>,
    ) -> Result<(), Failure> {
        require_no_guest(store, user)?;
        let is_admin = accounts::may_manage(store, user)?;
        let is_creator = conversations::require_visible(store, source, user)?.created_by == *user;
        require(is_admin || is_creator, MoveRefusal::OfOthers.into())?;

        let Some(change) = change else { return Ok(()) };
        require(is_admin, MoveRefusal::NeedsAdmin(change).into())?;
        require(self.is_confirmed, MoveRefusal::NeedsConfirmation(change).into())
    }
}

/// The thread belongs to the author of its first message, also after that message was deleted. New readers would learn
/// even from a name who is in the former channel, so for them deleted replies, stars, reactions and votes count, too.
fn has_words_of_others(store: &Overlay<'_>, thread: &[Moving], user: &UserName, has_new_readers: bool) -> Result<bool> {
    for (place, one) in thread.iter().enumerate() {
        let counts = has_new_readers || place == 0 || !notes::is_deleted(&one.notes);
        if (counts && one.message.user != *user) || (has_new_readers && names_others(store, one, user)?) {
            return Ok(true);
        }
    }
    Ok(false)
}

fn names_others(store: &Overlay<'_>, one: &Moving, user: &UserName) -> Result<bool> {
    let (channel, id) = one.key();
    let (mut names, _) = stars::names(store, one.key(), &stars::current(store, channel, id)?)?;
    names.extend(reactions::all(store, one.key())?.into_iter().flat_map(|reaction| reaction.users));
    names.extend(notes::call(&one.notes).into_iter().flat_map(|call| call.joined.iter().cloned()));
    Ok(names.iter().any(|name| name != user) || notes::poll(&one.notes).is_some_and(|poll| poll.voters > 0))
}

fn audience_change(store: &Overlay<'_>, source: &ChannelName, target: &ChannelName) -> Result<Option<AudienceChange>> {
    if restrictions::is_private(store, source)? {
        return Ok(Some(AudienceChange::LeavesPrivateChannel));
    }

    for guest in reach::guests(store)? {
        if conversations::is_member(store, target, &guest)? && !conversations::is_member(store, source, &guest)? {
            return Ok(Some(AudienceChange::ReachesGuests));
        }
    }
    Ok(restrictions::is_private(store, target)?.then_some(AudienceChange::EntersPrivateChannel))
}

fn read_thread(store: &Overlay<'_>, channel: &ChannelName, first: Timestamp) -> Result<Vec<Moving>, Failure> {
    let replies = threads::reply_ids(store, (channel, first), MOVED_REPLIES_MAX + 1)?;
    require(replies.len() <= MOVED_REPLIES_MAX, MoveRefusal::TooLarge.into())?;

    let ids = Vec::from_iter(std::iter::once(first).chain(replies));
    let (mut thread, mut bytes) = (Vec::new(), 0);
    while let rest @ [id, ..] = &ids[thread.len()..] {
        // A reply of this same entry has no block yet. The move aborts, and the gateway's next try finds the reply.
        let block = blocks::find_block(store, *id)?.ok_or(Refusal::MessageNotFound(*id))?;
        for message in blocks::read_leading(store, &block, rest)? {
            let one = Moving { notes: notes::of(store, channel, message.id)?, message };
            require_finished(&one.notes)?;

            bytes += size_of_message(store, &one)?;
            require(bytes <= BYTES_MAX, MoveRefusal::TooLarge.into())?;
            thread.push(one);
        }
    }
    Ok(thread)
}

fn require_finished(own: &[Note]) -> Result<(), Failure> {
    let is_in_call = notes::call(own).is_some_and(|call| call.ended_at.is_none());
    require(notes::alert(own).is_none(), MoveRefusal::Alert.into())?;
    require(!is_in_call && notes::growing(own).is_none(), MoveRefusal::Unfinished.into())
}

fn size_of_message(store: &Overlay<'_>, one: &Moving) -> Result<usize> {
    let (channel, id) = one.key();
    let mut people = stars::current(store, channel, id)?.count() as usize;
    people += notes::poll(&one.notes).map_or(0, |poll| poll.voters as usize);
    people += mentions::named_by(store, one.key())?.map_or(0, |named| named.len());

    let mut bytes = one.message.text.as_str().len() + PERSON_BYTES * people;
    for note in &one.notes {
        let record = messages::record_of(note, one.key()).map(|key| store.get(&key)).transpose()?.flatten();
        bytes += note.bytes() + record.map_or(0, |record| record.len());
    }
    Ok(bytes)
}
