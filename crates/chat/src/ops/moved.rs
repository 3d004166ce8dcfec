//! The second lock of a move, and the ids in an operation that a move can make outdated.

use crate::ops::{Action, PostPart};
use crate::types::names::ChannelName;
use crate::types::time::Timestamp;

impl Action {
    /// A channel that the operation locks beside the one that its validation returns.
    pub fn second_lock(&self) -> Option<&ChannelName> {
        if let Self::MoveThread(thread) = self.untimed().0 { Some(&thread.channel) } else { None }
    }

    /// The messages that a client has named. A gateway replaces one after `Refusal::MessageMoved`.
    ///
    /// A read position is not among them, because it would be compared with ids of the other channel. Nor is a move, because
    /// its caller has judged it by the thread's former place.
    pub fn messages_mut(&mut self) -> Vec<&mut Timestamp> {
        match self {
            Self::Star(star) => vec![&mut star.id],
            Self::Unstar(unstar) => vec![&mut unstar.id],
            Self::ChangeStar(star) => vec![&mut star.id],
            Self::React(reaction) => vec![&mut reaction.id],
            Self::EditMessage(edit) => vec![&mut edit.id],
            Self::DeleteMessage(deletion) => vec![&mut deletion.id],
            Self::RemoveFile(removal) => vec![&mut removal.id],
            Self::RemovePreview(removal) => vec![&mut removal.id],
            Self::Vote(vote) => vec![&mut vote.id],
            Self::ClosePoll(poll) => vec![&mut poll.id],
            Self::SetReminder(reminder) => vec![&mut reminder.id],
            Self::FollowThread(follow) => vec![&mut follow.thread],
            Self::MarkItems(marks) => marks.ids.iter_mut().collect(),
            Self::RichPost(rich) => rich.with.iter_mut().filter_map(message_of).collect(),
            _ => Vec::new(),
        }
    }
}

fn message_of(part: &mut PostPart) -> Option<&mut Timestamp> {
    if let PostPart::Reply { to: id, .. } | PostPart::Forward(id) | PostPart::Answers(id) = part {
        Some(id)
    } else {
        None
    }
}
