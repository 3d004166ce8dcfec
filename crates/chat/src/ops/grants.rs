//! The operations that a grant allows. It refuses every other one, so a new operation is closed to assistants.

use crate::access::Authorizer;
use crate::channels::{self, renames};
use crate::later::Destination;
use crate::ops::{Action, PostPart};
use crate::request::reach::Reader;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::caller::Proof;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;

impl Authorizer<'_> {
    /// Checks the caller's permission for an operation. The log has no proofs, so this runs only before the log.
    pub fn check_action(&mut self, (user, proof): (&UserName, Proof), action: &Action) -> Result<(), Failure> {
        self.check((user, proof), action.right())?;
        let Some(terms) = self.terms(proof)? else { return Ok(()) };
        check(action, self.store, Reader::Assistant(user, terms.channels.as_deref()))
    }
}

fn check(action: &Action, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
    let require_message = |id| reader.require_message(store, id).map(drop);
    match action {
        Action::RichPost(rich) if !rich.post.create_channel => {
            check_post(store, reader, &rich.post.channel, &rich.with)
        }
        Action::ScheduleMessage(new) => match &*new.destination {
            Destination::Conversation(channel, parts) => check_post(store, reader, channel, parts),
            Destination::Reminder | Destination::Notice => Err(Refusal::TokenTooWeak.into()),
        },
        Action::React(react) => require_message(react.id),
        Action::MarkThreadRead(read) => require_message(read.thread),
        Action::MarkItems(marked) => marked.ids.iter().copied().try_for_each(require_message),
        Action::MarkRead(read) => require_channel(store, reader, &read.channel),
        Action::OpenConversation(open) if open.channel.is_direct() => {
            require(reader.is_granted(&open.channel), Refusal::ChannelNotFound(open.channel.clone()))
        }
        Action::RecordTokenUse(_) => Ok(()),
        _ => Err(Refusal::TokenTooWeak.into()),
    }
}

fn require_channel(store: &Overlay<'_>, reader: Reader<'_>, name: &ChannelName) -> Result<(), Failure> {
    require(reader.is_granted(&renames::key_of(store, name)?), Refusal::ChannelNotFound(name.clone()))?;
    channels::require_visible(store, reader, name).map(drop)
}

/// A post must carry the mark of an assistant.
fn check_post(
    store: &Overlay<'_>,
    reader: Reader<'_>,
    channel: &ChannelName,
    parts: &[PostPart],
) -> Result<(), Failure> {
    require_channel(store, reader, channel)?;
    for part in parts {
        match part {
            PostPart::Reply { to: id, .. } | PostPart::Answers(id) => drop(reader.require_message(store, *id)?),
            PostPart::LastSeen(_) | PostPart::Via(_) | PostPart::Once(_) => {}
            _ => return Err(Refusal::TokenTooWeak.into()),
        }
    }
    require(parts.iter().any(|part| matches!(part, PostPart::Via(_))), Refusal::TokenTooWeak)
}
