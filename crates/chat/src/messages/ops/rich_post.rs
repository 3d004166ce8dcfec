//! Post a message with more than a text.

use crate::inbox::mentions;
use crate::messages::ops::{Post, PostedMessage};
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{keys, notes};
use crate::threads::{self, Visibility};
use crate::types::feature::Feature;
use crate::types::names::{Extras, UserName};
use crate::types::notes::{File, Note};
use crate::types::time::Timestamp;
use crate::{files, messages};
use serde::{Deserialize, Serialize};

/// Posts a message with additional parts. A plain message uses [`Post`], which keeps the encoding of the first release.
/// The primary turns a `Post` into a `RichPost` when it adds a part, for example because the text mentions a user.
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
    /// The text calls all members. Added by the primary, from cluster version 10 on.
    Everyone,
    /// The call of `Everyone` is only `@here`.
    ForActive,
}

impl PostPart {
    /// Whether the client sent it.
    fn is_from_client(&self) -> bool {
        match self {
            Self::Reply { .. } | Self::Extras(_) | Self::Files(_) => true,
            Self::PostedAt(_) | Self::Mentions(_) | Self::Everyone | Self::ForActive => false,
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
    fn resolve(&self, store: &Overlay<'_>, user: &UserName) -> Result<Resolved, Failure> {
        let (channel_and_user, mut resolved) =
            ((&self.post.channel, user), Resolved { thread: None, files: Vec::new() });
        for part in &self.with {
            match part {
                PostPart::Reply { to, is_shown } => {
                    resolved.thread = Some((threads::first(store, channel_and_user, *to)?, *is_shown))
                }
                PostPart::Files(ids) => resolved.files = files::attachable(store, channel_and_user, ids)?,
                PostPart::PostedAt(_)
                | PostPart::Mentions(_)
                | PostPart::Extras(_)
                | PostPart::Everyone
                | PostPart::ForActive => {}
            }
        }
        Ok(resolved)
    }

    fn extras(&self) -> Option<&Extras> {
        self.with.iter().find_map(|part| if let PostPart::Extras(extras) = part { Some(extras) } else { None })
    }

    /// The time of posting, if it differs from the id.
    pub fn posted_at(&self) -> Option<Timestamp> {
        self.with.iter().find_map(|part| if let PostPart::PostedAt(at) = part { Some(*at) } else { None })
    }
}

impl Operation for RichPost {
    type Output = PostedMessage;

    fn content_since(&self) -> u16 {
        if self.with.contains(&PostPart::Everyone) { Feature::Inbox.since() } else { 0 }
    }

    fn text_bytes(&self) -> usize {
        self.post.text_bytes() + self.extras().map_or(0, |extras| extras.as_str().len())
    }

    /// Without parts from the client, this is the identity of the `Post`.
    fn request_identity(&self) -> Vec<u8> {
        let sent: Vec<_> = self.with.iter().filter(|part| part.is_from_client()).collect();
        if sent.is_empty() {
            self.post.request_identity()
        } else {
            [&b"b"[..], &encode(&sent), &self.post.request_identity()].concat()
        }
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.post.channel)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let channel = self.post.validate(store, user)?;
        self.resolve(store, user)?;
        Ok(channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<PostedMessage, Failure> {
        let Resolved { thread, files } = self.resolve(context.store, context.user)?;
        // Read this first, because the post itself becomes the last message.
        let visibility = match thread {
            Some((_, false)) => Visibility::Hidden { previous: context.last_message(&self.post.channel)? },
            Some(_) | None => Visibility::Shown,
        };
        let posted = self.post.apply(context)?;
        let (channel, posted_at) = (&self.post.channel, self.posted_at());
        let mut message_notes: Vec<_> = posted_at.map(Note::PostedAt).into_iter().collect();
        if let Some((first, is_shown)) = thread {
            message_notes.push(Note::Thread { first, is_shown });
            let reply = (context.at, posted_at.unwrap_or(context.at));
            threads::join(context.store, (channel, first), reply, visibility)?;
        }
        if let Some(extras) = self.extras() {
            message_notes.push(Note::HasExtras);
            context.store.put(keys::extras(channel, context.at), extras.as_str().as_bytes().to_vec());
        }
        if !files.is_empty() {
            files::attach(context.store, context.at, &files)?;
            message_notes.push(Note::Files(files));
        }
        if let Some(PostPart::Mentions(users)) = self.with.iter().find(|part| matches!(part, PostPart::Mentions(_))) {
            mentions::put(context, channel, users)?;
        }
        notes::put(context.store, channel, context.at, message_notes);
        Ok(PostedMessage { notes: messages::shown_notes(context.store, (channel, context.at))?, ..posted })
    }
}
