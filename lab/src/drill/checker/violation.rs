//! The violations that clients can observe, and their texts in the report. Each one fails a drill.

use super::super::history::{Call, Client, EDITED, Id, Post, is_star};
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
    /// A star that nobody gave, or not on that message.
    StarStrange,
    /// S1, S2: a star that was given and not taken back is not shown.
    StarLost,
    /// S2: a star that was taken back, or not yet given, is shown.
    StarStale,
    /// A message was starred before it was posted.
    StarBeforePost,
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
    pub fn story(&self, all: &[Call]) -> String {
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
pub fn describe(place: usize, call: &Call) -> String {
    use super::super::history::{End, Wish};
    let seconds = |us: u64| us as f64 / 1e6;
    let what = match call.wish {
        Wish::Post { channel, post } => format!("posts {} to channel {channel}", post_name(post)),
        Wish::Star { message, on: true } => format!("stars {}", id_text(message)),
        Wish::Star { message, on: false } => format!("takes its star from {}", id_text(message)),
        Wish::React { message, on } => {
            let what = if on { "reacts to" } else { "takes its reaction back from" };
            format!("{what} {}", id_text(message))
        }
        Wish::Edit { message, on, .. } => {
            format!("gives {} its {} text", id_text(message), if on { "second" } else { "first" })
        }
        Wish::History(page) => format!("reads {} messages of channel {}", page.limit, page.channel),
        Wish::Stars { channel, of: None, .. } => format!("reads the starred messages of channel {channel}"),
        Wish::Stars { channel, of: Some(user), .. } => format!("reads those of channel {channel} that {user} starred"),
        Wish::Message { message } => format!("reads {}", id_text(message)),
    };
    let end = match &call.end {
        End::Answered { at, .. } => format!("answered at {:.6} s{}", seconds(at.0), shown_text(call)),
        End::Refused { at } => format!("refused at {:.6} s", seconds(at.0)),
        End::Unknown { at } => format!("given up at {:.6} s", seconds(at.0)),
    };
    format!("#{place} client {} {what}: called at {:.6} s, {end}", call.client, seconds(call.called.0))
}

fn shown_text(call: &Call) -> String {
    let shown = call.shown();
    let one = |message: &super::super::history::Shown| {
        let name = message.post.map_or_else(|| "a strange text".to_owned(), post_name);
        let stars: Vec<_> = message.stars.iter().map(ToString::to_string).collect();
        let stars = if stars.is_empty() { String::new() } else { format!(" starred by {}", stars.join(", ")) };
        format!("{name} as {}{stars}", id_text(message.id))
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

pub fn star_name(message: Id, user: Client) -> String {
    match user {
        EDITED => format!("the second text of {}", id_text(message)),
        _ if !is_star(user) => format!("a reaction to {}", id_text(message)),
        _ => format!("client {user}'s star on {}", id_text(message)),
    }
}
