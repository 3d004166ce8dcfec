//! The changes of a running call: those of its server, and rings.

use super::{RunningCall, key, require_writer, running};
use crate::channels::{conversations, memberships};
use crate::inbox::arrivals;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::Overlay;
use crate::types::calls::{CALL_PEOPLE_MAX, CallInvitation, CallNote, CallRefusal};
use crate::types::events::Change;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::notes::Note;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stores the new note, and notifies the clients, unless nothing has changed.
fn save(context: &mut Context<'_, '_, '_>, old: RunningCall, mut note: CallNote) -> Result<()> {
    let RunningCall { channel, id, .. } = old;
    if note != old.note {
        if note.ended_at.is_some() {
            context.store.delete(key(&channel));
        }
        note.changed = (context.at, context.wall);
        let mut all = notes::of(context.store, &channel, id)?;
        all.retain(|other| !matches!(other, Note::Call(_)));
        all.push(Note::Call(note.into()));
        notes::put(context.store, &channel, id, all);
        context.emit(Change::CallChanged { channel, id });
    }
    Ok(())
}

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Steering {
    MoveTo(Label),
    /// The people who are connected, and those whose ring has timed out.
    Attend {
        present: Vec<UserName>,
        unanswered: Vec<UserName>,
    },
    End,
    /// Nobody knows when the people have left, so the call ends at its last change.
    GiveUp,
}

/// One call at one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CallLocation {
    pub channel: ChannelName,
    pub id: Timestamp,
    pub number: u32,
}

impl RunningCall {
    pub fn place(&self) -> CallLocation {
        CallLocation { channel: self.channel.clone(), id: self.id, number: self.note.number }
    }
}

/// A gateway's change of a call. It is refused if the call has moved or ended since the gateway has read it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SteerCall {
    /// Both fields are boxed to keep `Action` small.
    pub place: Box<CallLocation>,
    pub steering: Box<Steering>,
}

impl SteerCall {
    pub fn new(call: &RunningCall, steering: Steering) -> Self {
        Self { place: call.place().into(), steering: steering.into() }
    }

    fn check(&self, store: &Overlay<'_>) -> Result<RunningCall, Failure> {
        let call = running(store, &self.place.channel)?.filter(|call| call.place() == *self.place);
        Ok(call.ok_or(Refusal::Call(CallRefusal::Changed))?)
    }
}

fn attend(context: &mut Context<'_, '_, '_>, call: &RunningCall, present: &[UserName]) -> Result<CallNote> {
    let present = Vec::from_iter(present.iter().take(CALL_PEOPLE_MAX).cloned());
    let mut note = CallNote { present: present.clone(), ..call.note.clone() };
    // A ring waits for the caller's connection, so that nobody answers an empty call.
    if let Some(caller) = present.first()
        && note.joined.is_empty()
        && call.channel.is_direct()
    {
        for user in memberships::all_members(context.store, &call.channel)? {
            note.rings.push(CallInvitation { user, by: caller.clone(), id: context.at });
        }
    }
    for user in present.iter().filter(|user| !call.note.present.contains(user)) {
        arrivals::answered(context, user, call.id)?;
        if !note.joined.contains(user) && note.joined.len() < 2 * CALL_PEOPLE_MAX {
            note.joined.push(user.clone());
        }
    }
    note.rings.retain(|ring| !present.contains(&ring.user));
    Ok(note)
}

impl Operation for SteerCall {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SteerCall", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(self.check(store)?.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let call = self.check(context.store)?;
        let old = call.note.clone();
        let ended = |at| CallNote { present: Vec::new(), rings: Vec::new(), ended_at: Some(at), ..old.clone() };
        let note = match &*self.steering {
            Steering::MoveTo(server) => {
                CallNote { server: server.clone(), number: old.number.saturating_add(1), ..old }
            }
            Steering::Attend { present, unanswered } => {
                let mut note = attend(context, &call, present)?;
                note.rings.retain(|ring| !unanswered.contains(&ring.user));
                note
            }
            Steering::End => ended(context.wall),
            Steering::GiveUp => ended(old.changed.1),
        };
        save(context, call, note)?;
        Ok(context.done())
    }
}

/// Invites a member of the conversation to its call, or stops that ring. Idempotent.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SetRing {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub user: Box<UserName>,
    pub is_on: bool,
}

impl SetRing {
    fn check(&self, store: &Overlay<'_>, caller: &UserName) -> Result<RunningCall, Failure> {
        let Self { channel, user, is_on } = self;
        require_writer(store, channel, caller)?;
        let call = running(store, channel)?.ok_or(Refusal::Call(CallRefusal::Ended))?;
        if *is_on {
            let may_write = Failure::separate_fatal(require_writer(store, channel, user))?.is_ok();
            let is_invitable = may_write && conversations::is_member(store, channel, user)?;
            require(is_invitable, CallRefusal::NotInvitable((**user).clone()).into())?;
            require(call.note.present.len().max(call.note.rings.len()) < CALL_PEOPLE_MAX, CallRefusal::Full.into())?;
        }
        Ok(call)
    }
}

impl Operation for SetRing {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SetRing", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let call = self.check(context.store, context.user)?;
        let user = &*self.user;
        let mut note = call.note.clone();
        if !self.is_on {
            note.rings.retain(|ring| ring.user != *user || ![&ring.user, &ring.by].contains(&context.user));
        } else if !note.present.contains(user) && note.rings.iter().all(|ring| ring.user != *user) {
            note.rings.push(CallInvitation { user: user.clone(), by: context.user.clone(), id: context.at });
            arrivals::invited(context, user, (&call.channel, call.id))?;
        }
        save(context, call, note)?;
        Ok(context.done())
    }
}
