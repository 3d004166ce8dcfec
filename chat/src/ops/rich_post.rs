//! Post a message with more than a text.

use super::{Examined, Operation, Post};
use crate::changes::encode;
use crate::files::File;
use crate::threads::Visibility;
use crate::{
    Changes, Context, Extras, Failure, Note, Outcome, Result, Right, Timestamp, UserName, files, keys, notes, threads,
    unread,
};
use serde::{Deserialize, Serialize};

/// Posts a message with additional parts. A plain message uses [`Post`], which keeps the encoding of the first release.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RichPost {
    /// Boxed to keep `Action` small.
    pub post: Box<Post>,
    pub with: Vec<PostPart>,
}

/// An additional part of a message. Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PostPart {
    /// The real time of posting, added by the primary. Ids never decrease, so they are later than the real time after a
    /// clock was set back.
    PostedAt(Timestamp),
    /// A reply to message `to`, which may be a reply itself. With `is_shown`, the channel shows it, too.
    Reply {
        to: Timestamp,
        is_shown: bool,
    },
    /// Added by the primary.
    Mentions(Vec<UserName>),
    Extras(Extras),
    /// The ids of files that the author has uploaded to the channel.
    Files(Vec<Timestamp>),
}

impl PostPart {
    /// Whether the client sent it.
    fn is_sent(&self) -> bool {
        match self {
            Self::Reply { .. } | Self::Extras(_) | Self::Files(_) => true,
            Self::PostedAt(_) | Self::Mentions(_) => false,
        }
    }
}

/// The thread and the files that a post names, as they are in the store.
struct Resolved {
    /// The first message of the thread, and whether the channel shows the reply, too.
    thread: Option<(Timestamp, bool)>,
    files: Vec<File>,
}

impl RichPost {
    fn resolve(&self, store: &Changes<'_>, user: &UserName) -> Result<Resolved, Failure> {
        let (place, mut resolved) = ((&self.post.channel, user), Resolved { thread: None, files: Vec::new() });
        for with in &self.with {
            match with {
                PostPart::Reply { to, is_shown } => {
                    resolved.thread = Some((threads::first(store, place, *to)?, *is_shown))
                }
                PostPart::Files(ids) => resolved.files = files::attachable(store, place, ids)?,
                PostPart::PostedAt(_) | PostPart::Mentions(_) | PostPart::Extras(_) => {}
            }
        }
        Ok(resolved)
    }

    fn extras(&self) -> Option<&Extras> {
        self.with.iter().find_map(|with| if let PostPart::Extras(extras) = with { Some(extras) } else { None })
    }

    /// The time of posting, if it differs from the id.
    pub fn posted_at(&self) -> Option<Timestamp> {
        self.with.iter().find_map(|with| if let PostPart::PostedAt(at) = with { Some(*at) } else { None })
    }
}

impl Operation for RichPost {
    fn text_bytes(&self) -> usize {
        self.post.text_bytes() + self.extras().map_or(0, |extras| extras.as_str().len())
    }

    fn request(&self) -> Vec<u8> {
        let sent: Vec<_> = self.with.iter().filter(|with| with.is_sent()).collect();
        if sent.is_empty() { self.post.request() } else { [&b"b"[..], &encode(&sent), &self.post.request()].concat() }
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.post.channel)
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        let channel = self.post.examine(store, user)?;
        self.resolve(store, user)?;
        Ok(channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let Resolved { thread, files } = self.resolve(context.store, context.user)?;
        // Read this first, because the post itself becomes the last message.
        let visibility = match thread {
            Some((_, false)) => Visibility::Hidden { previous: context.last_message(&self.post.channel)? },
            Some(_) | None => Visibility::Shown,
        };
        let outcome = self.post.apply(context)?;
        if outcome.message().is_none() {
            return Ok(outcome);
        }
        let (channel, posted_at) = (&self.post.channel, self.posted_at());
        let mut own: Vec<_> = posted_at.map(Note::PostedAt).into_iter().collect();
        if let Some((first, is_shown)) = thread {
            own.push(Note::Thread { first, is_shown });
            let reply = (context.at, posted_at.unwrap_or(context.at));
            threads::join(context.store, (channel, first), reply, visibility)?;
        }
        if let Some(extras) = self.extras() {
            own.push(Note::HasExtras);
            context.store.put(keys::extras(channel, context.at), extras.as_str().as_bytes().to_vec());
        }
        if !files.is_empty() {
            files::attach(context.store, context.at, &files)?;
            own.push(Note::Files(files));
        }
        if let Some(PostPart::Mentions(users)) = self.with.iter().find(|with| matches!(with, PostPart::Mentions(_))) {
            unread::mention(context.store, (channel, context.at), context.user, users)?;
        }
        notes::put(context.store, channel, context.at, own);
        Ok(notes::of_outcome(context.store, outcome)?)
    }
}
