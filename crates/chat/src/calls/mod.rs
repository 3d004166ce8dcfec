//! The calls in the log. A call is a message with a note, and a conversation has at most one running call.
//!
//! An index names the message of each running call. The note decides: a call ends with its message, however that goes.
//!
//! Not here: the choice of a call's server (`lockstep_gateway::media`), and the sound and video (`lockstep_media`).

pub mod ops;
pub mod reads;

use crate::channels::conversations;
use crate::request::context::Context;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::{compose, under};
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::{Overlay, encode};
use crate::team;
use crate::types::calls::{CallNote, CallRefusal, CallService};
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// In the whole team. Each page reads the running calls when it opens.
const RUNNING_MAX: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RunningCall {
    pub channel: ChannelName,
    /// The id of its message.
    pub id: Timestamp,
    pub note: CallNote,
}

fn key(channel: &ChannelName) -> Vec<u8> {
    compose(Family::Call, &[channel.as_str()], None)
}

fn index(store: &Overlay<'_>) -> Result<Vec<(ChannelName, Timestamp)>> {
    store.records(&under(&compose(Family::Call, &[], None), None))
}

fn with_note(store: &Overlay<'_>, (channel, id): (ChannelName, Timestamp)) -> Result<Option<RunningCall>> {
    let note = notes::call(&notes::of(store, &channel, id)?).cloned();
    Ok(note.map(|note| RunningCall { channel, id, note }))
}

fn running(store: &Overlay<'_>, channel: &ChannelName) -> Result<Option<RunningCall>> {
    store.read(&key(channel))?.map_or(Ok(None), |entry| with_note(store, entry))
}

fn all_running(store: &Overlay<'_>) -> Result<Vec<RunningCall>> {
    index(store)?.into_iter().filter_map(|entry| with_note(store, entry).transpose()).collect()
}

/// For a channel whose messages are gone.
pub(crate) fn forget(store: &mut Overlay<'_>, channel: &ChannelName) -> Result<()> {
    store.delete_if_present(key(channel)).map(drop)
}

/// Only those who may write in a conversation take part in its calls.
fn require_writer(store: &Overlay<'_>, channel: &ChannelName, user: &UserName) -> Result<(), Failure> {
    conversations::require_writable(store, channel, user)?;
    conversations::check_read_only(store, channel, user).map(drop)
}

/// Runs before the post that begins a call.
pub(crate) fn check_beginning(store: &Overlay<'_>, channel: &ChannelName) -> Result<(), Failure> {
    require(team::call_service(store)? == CallService::BuiltIn, CallRefusal::Off.into())?;
    require(running(store, channel)?.is_none(), CallRefusal::Changed.into())?;
    require(all_running(store)?.len() < RUNNING_MAX, CallRefusal::TooMany.into())
}

/// Returns the note for the message that is being posted.
pub(crate) fn begin(context: &mut Context<'_, '_, '_>, channel: &ChannelName, server: &Label) -> Result<Note> {
    for entry in index(context.store)? {
        if with_note(context.store, entry.clone())?.is_none() {
            context.store.delete(key(&entry.0));
        }
    }
    context.store.put(key(channel), encode(&(channel, context.at)));
    Ok(Note::Call(Box::new(CallNote {
        server: server.clone(),
        number: 1,
        present: Vec::new(),
        joined: Vec::new(),
        rings: Vec::new(),
        changed: (context.at, context.wall),
        ended_at: None,
    })))
}

#[cfg(test)]
mod tests;
