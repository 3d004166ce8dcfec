//! The violations that clients can observe, and their texts in the report. Each one fails a drill.

use super::super::history::{ClientRequest, Flag, Id, Post};
use std::fmt::Write as _;

/// The kind of a violation, so that a test can expect a specific one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Broken {
    /// An answer is unreadable, or does not match the request.
    WrongAnswer,
    /// A message with a text that nobody posted.
    Strange,
    /// A message is in the wrong channel.
    OtherChannel,
    /// A message has the wrong author.
    OtherUser,
    /// S3: one post has two ids.
    Doubled,
    /// Two posts have one id.
    SharedId,
    /// S4: a refused post exists.
    Resurrected,
    /// A page is out of order, repeats a message, or exceeds its bounds.
    Page,
    /// A page leaves out a message between those that it shows.
    Gap,
    /// S1: an acknowledged post is missing, and no later read shows it.
    Lost,
    /// S2: a read misses a post that existed before the read began.
    Stale,
    /// S2: a read shows a post that was sent after the read returned.
    FromTheFuture,
    /// S2: a post has a lower id than one that had returned before it was called.
    Reordered,
    /// S2: no order of the calls explains all answers.
    Contradiction,
    /// A flag that nobody set on that message.
    FlagStrange,
    /// S1, S2: a flag that was set and not cleared is not shown.
    FlagLost,
    /// S2: a flag that was cleared, or not yet set, is shown.
    FlagStale,
    /// A flag of a message was written before it was posted.
    FlagBeforePost,
    /// A later answer's receipt names an earlier state, or an earlier view.
    ReceiptFell,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub broken: Broken,
    pub text: String,
    /// The evidence, as indexes into the record.
    pub calls: Vec<usize>,
}

impl Violation {
    pub fn new(broken: Broken, text: impl Into<String>, calls: &[usize]) -> Self {
        let is_first = |(at, call): &(usize, &usize)| !calls[..*at].contains(call);
        let calls = calls.iter().enumerate().filter(is_first).map(|(_, call)| *call).collect();
        Self { broken, text: text.into(), calls }
    }

    /// The text of the violation, followed by one line for each call.
    pub fn story(&self, all: &[ClientRequest]) -> String {
        let mut told = format!("{:?}: {}", self.broken, self.text);
        for place in &self.calls {
            if let Some(call) = all.get(*place) {
                // Writing to a String cannot fail.
                let _ = write!(told, "\n    {}", describe(*place, call));
            }
        }
        told
    }
}

/// Describes a call in one line.
pub fn describe(place: usize, call: &ClientRequest) -> String {
    use super::super::history::{End, Operation};
    let seconds = |us: u64| us as f64 / 1e6;
    let what = match call.operation {
        Operation::Post { channel, post } => format!("posts {} to channel {channel}", post_name(post)),
        Operation::Star { message, on: true } => format!("stars {}", id_text(message)),
        Operation::Star { message, on: false } => format!("takes its star from {}", id_text(message)),
        Operation::React { message, on } => {
            let what = if on { "reacts to" } else { "takes its reaction back from" };
            format!("{what} {}", id_text(message))
        }
        Operation::Edit { message, on, .. } => {
            format!("gives {} its {} text", id_text(message), if on { "second" } else { "first" })
        }
        Operation::History(page) => format!("reads {} messages of channel {}", page.limit, page.channel),
        Operation::Stars { channel, of: None, .. } => format!("reads the starred messages of channel {channel}"),
        Operation::Stars { channel, of: Some(user), .. } => {
            format!("reads those of channel {channel} that {user} starred")
        }
        Operation::Message { message } => format!("reads {}", id_text(message)),
    };
    let end = match &call.end {
        End::Answered { at, .. } => format!("answered at {:.6} s{}", seconds(at.0), shown_text(call)),
        End::Refused { at } => format!("refused at {:.6} s", seconds(at.0)),
        End::Unknown { at } => format!("given up at {:.6} s", seconds(at.0)),
    };
    format!("#{place} client {} {what}: called at {:.6} s, {end}", call.client, seconds(call.called.0))
}

fn shown_text(call: &ClientRequest) -> String {
    let shown = call.shown();
    let one = |message: &super::super::history::Shown| {
        let name = message.post.map_or_else(|| "a strange text".to_owned(), post_name);
        let flags: Vec<_> = message.flags.iter().copied().map(flag_text).collect();
        let flags = if flags.is_empty() { String::new() } else { format!(" with {}", flags.join(", ")) };
        format!("{name} as {}{flags}", id_text(message.id))
    };
    match shown {
        [] => ", shown nothing".to_owned(),
        [only] => format!(", shown {}", one(only)),
        [first, .., last] => format!(", shown {} messages from {} to {}", shown.len(), one(first), one(last)),
    }
}

pub fn post_name(post: Post) -> String {
    format!("post {post}")
}

/// An id as the API writes it.
pub fn id_text(id: Id) -> String {
    lockstep_protocol::ids::Timestamp(id.0).to_string()
}

pub fn flag_name(message: Id, flag: Flag) -> String {
    format!("{} of {}", flag_text(flag), id_text(message))
}

fn flag_text(flag: Flag) -> String {
    match flag {
        Flag::Star(user) => format!("client {user}'s star"),
        Flag::Reaction(user) => format!("client {user}'s reaction"),
        Flag::Edited => "the second text".to_owned(),
    }
}
