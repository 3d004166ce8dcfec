//! Post a message with more than a text.

use crate::inbox::mentions;
use crate::messages::conditions::{self, Once};
use crate::messages::forwards::TextHash;
use crate::messages::grant;
use crate::messages::ops::{Post, PostedMessage};
use crate::messages::{forwards, streams};
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach::Reader;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::failure::require;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{keys, notes};
use crate::threads::{self, Visibility};
use crate::types::ids::{FileId, ScheduledId};
use crate::types::names::{Extras, Label, TEXT_CHARS_MAX, UserName};
use crate::types::notes::{File, Forward, Note};
use crate::types::polls::NewPoll;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{calls, files, messages, polls};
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
    Files(Vec<FileId>),
    /// The text calls all members. Added by the primary.
    Everyone,
    /// The call of `Everyone` is only `@here`.
    ForActive,
    /// The message carries a copy of this one.
    Forward(Timestamp),
    /// The post sends a scheduled message, and removes it in the same step (`later`).
    Scheduled(Ticket),
    /// The message begins a call at this gateway.
    Call(Label),
    /// The post is refused if its thread has a later reply than this message (S8).
    LastSeen(Timestamp),
    /// The post marks this message as done for its author, and is refused if it is done already (S8).
    Answers(Timestamp),
    /// The text goes on in pieces (`streams`), with this first status.
    Stream(Option<Label>),
    /// This assistant writes for the author.
    Via(Label),
    Once(Once),
    /// The text is the question of this poll.
    Poll(Box<NewPoll>),
    /// Beside the ticket of a repeating reminder: its next occurrence.
    Next(Timestamp),
    /// Beside `Forward`: the post is refused if the source has another text.
    SourceText(TextHash),
}

/// One version of a scheduled message.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Ticket {
    pub user: UserName,
    pub id: ScheduledId,
    pub revision: Timestamp,
}

impl PostPart {
    /// Whether the client sent it, and it identifies the request.
    fn is_from_client(&self) -> bool {
        match self {
            Self::Reply { .. }
            | Self::Extras(_)
            | Self::Poll(_)
            | Self::Next(_)
            | Self::Files(_)
            | Self::Forward(_)
            | Self::Scheduled(_)
            | Self::Call(_)
            | Self::LastSeen(_)
            | Self::Answers(_)
            | Self::Stream(_)
            | Self::Via(_) => true,
            Self::PostedAt(_) | Self::Mentions(_) | Self::Everyone | Self::ForActive | Self::Once(_) => false,
            // A retry must find its first result, even if an unfinished upgrade has dropped this part.
            Self::SourceText(_) => false,
        }
    }
}

/// The thread, the files and the source that a post names, as they are in the store.
struct Resolved {
    /// The first message of the thread, and whether the channel shows the reply, too.
    thread: Option<(Timestamp, bool)>,
    files: Vec<File>,
    forward: Option<Forward>,
}

impl RichPost {
    fn resolve(&self, store: &Overlay<'_>, user: &UserName) -> Result<Resolved, Failure> {
        let channel_and_user = (&self.post.channel, user);
        // A repeat must hear of its first result, and not that its own post has moved the thread.
        self.once().map(|once| once.require_first(store, user)).transpose()?;
        let mut resolved = Resolved { thread: None, files: Vec::new(), forward: None };
        for part in &self.with {
            match part {
                PostPart::Reply { to, is_shown } => {
                    resolved.thread = Some((threads::first(store, channel_and_user, *to)?, *is_shown))
                }
                PostPart::Files(ids) => resolved.files = files::attachable(store, channel_and_user, ids)?,
                PostPart::Forward(id) => resolved.forward = Some(forwards::copy(store, user, *id, self.source_text())?),
                PostPart::Call(_) => calls::check_beginning(store, &self.post.channel)?,
                PostPart::Answers(item) => conditions::require_open(store, user, *item)?,
                PostPart::Stream(_) => streams::require_quota(store, user)?,
                PostPart::Poll(poll) => polls::check_new(store, poll, self.is_combined())?,
                PostPart::PostedAt(_)
                | PostPart::LastSeen(_)
                | PostPart::SourceText(_)
                | PostPart::Via(_)
                | PostPart::Once(_)
                | PostPart::Scheduled(_)
                | PostPart::Next(_)
                | PostPart::Mentions(_)
                | PostPart::Extras(_)
                | PostPart::Everyone
                | PostPart::ForActive => {}
            }
        }
        if let Some(((first, _), last_seen)) = resolved.thread.zip(self.last_seen()) {
            conditions::require_unmoved(store, (&self.post.channel, first), last_seen)?;
        }
        Ok(resolved)
    }

    pub fn last_seen(&self) -> Option<Timestamp> {
        self.with.iter().find_map(|part| if let PostPart::LastSeen(id) = part { Some(*id) } else { None })
    }

    pub fn source_text(&self) -> Option<TextHash> {
        self.with.iter().find_map(|part| if let PostPart::SourceText(hash) = part { Some(*hash) } else { None })
    }

    /// The inbox item that the post answers.
    pub fn item(&self) -> Option<Timestamp> {
        self.with.iter().find_map(|part| if let PostPart::Answers(id) = part { Some(*id) } else { None })
    }

    pub(crate) fn once(&self) -> Option<&Once> {
        self.with.iter().find_map(|part| if let PostPart::Once(once) = part { Some(once) } else { None })
    }

    pub fn is_streamed(&self) -> bool {
        self.with.iter().any(|part| matches!(part, PostPart::Stream(_)))
    }

    /// Carries out a part that `apply` does not handle itself. Returns its note, if it has one.
    fn apply_part(&self, context: &mut Context<'_, '_, '_>, part: &PostPart) -> Result<Option<Note>> {
        let channel = &self.post.channel;
        match part {
            PostPart::Mentions(users) => mentions::put(context, channel, users).map(|()| None),
            PostPart::Once(once) => once.record(context.store, context.user, context.at).map(|()| None),
            PostPart::Call(server) => calls::begin(context, channel, server).map(Some),
            PostPart::Stream(status) => streams::begin(context, self, status.clone()).map(Some),
            PostPart::Via(name) => Ok(Some(Note::Via(name.clone()))),
            PostPart::Poll(poll) => Ok(Some(polls::begin(context, poll))),
            PostPart::Reply { .. } | PostPart::Extras(_) | PostPart::Files(_) | PostPart::Forward(_) => Ok(None),
            // `ops/effects.rs` acts on these.
            PostPart::Everyone | PostPart::ForActive | PostPart::Scheduled(_) | PostPart::Answers(_) => Ok(None),
            PostPart::PostedAt(_) | PostPart::LastSeen(_) | PostPart::Next(_) | PostPart::SourceText(_) => Ok(None),
        }
    }

    pub(crate) fn extras(&self) -> Option<&Extras> {
        self.with.iter().find_map(|part| if let PostPart::Extras(extras) = part { Some(extras) } else { None })
    }

    fn poll(&self) -> Option<&NewPoll> {
        self.with.iter().find_map(|part| if let PostPart::Poll(poll) = part { Some(&**poll) } else { None })
    }

    /// For a post with a poll: whether another part makes it a second kind of message.
    fn is_combined(&self) -> bool {
        let cards = self.with.iter().filter(|part| matches!(part, PostPart::Poll(_) | PostPart::Call(_)));
        cards.count() > 1 || self.is_forward() || self.is_streamed() || self.ticket().is_some()
    }

    fn is_forward(&self) -> bool {
        self.with.iter().any(|part| matches!(part, PostPart::Forward(_)))
    }

    pub fn ticket(&self) -> Option<&Ticket> {
        self.with.iter().find_map(|part| if let PostPart::Scheduled(ticket) = part { Some(ticket) } else { None })
    }

    pub fn next_occurrence(&self) -> Option<Timestamp> {
        self.with.iter().find_map(|part| if let PostPart::Next(at) = part { Some(*at) } else { None })
    }

    /// The time of posting, if it differs from the id.
    pub fn posted_at(&self) -> Option<Timestamp> {
        self.with.iter().find_map(|part| if let PostPart::PostedAt(at) = part { Some(*at) } else { None })
    }

    fn check_grant(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<(), Failure> {
        require(!self.post.create_channel, Refusal::TokenTooWeak)?;
        grant::check_post(store, reader, &self.post.channel, &self.with)
    }
}

impl Operation for RichPost {
    type Output = PostedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Checked(Self::check_grant);
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.post.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Possible;

    fn text_bytes(&self) -> usize {
        // The copy comes from the store, and may be a long text.
        let copied = if self.is_forward() { TEXT_CHARS_MAX } else { 0 };
        self.post.text_bytes()
            + self.extras().map_or(0, |extras| extras.as_str().len())
            + copied
            + self.poll().map_or(0, NewPoll::bytes)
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

    /// A token that may only post must not read. A forward shows its source, and a refusal shows the new replies.
    fn right(&self) -> Right<'_> {
        let is_for_readers = self.is_forward() || self.last_seen().is_some() || self.item().is_some();
        // Nor could such a token finish a streamed message, or close a poll.
        if is_for_readers || self.is_streamed() || self.poll().is_some() {
            Right::Write
        } else {
            Right::Post(&self.post.channel)
        }
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        let channel = self.post.validate(store, user)?;
        self.resolve(store, user)?;
        Ok(channel)
    }

    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
        let channel = self.post.validate_in(store, user, version)?;
        self.resolve(store, user)?;
        Ok(channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<PostedMessage, Failure> {
        let Resolved { thread, files, forward } = self.resolve(context.store, context.user)?;
        // Read this first, because the post itself becomes the last message.
        let visibility = match thread {
            Some((_, false)) => Visibility::Hidden { previous: context.last_message(&self.post.channel)? },
            Some(_) | None => Visibility::Shown,
        };
        let posted = self.post.apply(context)?;
        let channel = &self.post.channel;
        let posted_at = self.posted_at();
        let mut message_notes: Vec<_> = posted_at.map(Note::PostedAt).into_iter().collect();
        if let Some((first, is_shown)) = thread {
            message_notes.push(Note::Thread { first, is_shown });
            threads::join(context.store, (channel, first), context.at, posted_at.unwrap_or(context.at), visibility)?;
        }
        if let Some(extras) = self.extras() {
            message_notes.push(Note::HasExtras);
            context.store.put(keys::extras(channel, context.at), extras.as_str().as_bytes().to_vec());
        }
        if let Some(forward) = forward {
            message_notes.push(Note::HasForward);
            forwards::put(context, forward);
        }
        if !files.is_empty() {
            files::attach(context.store, context.at, &files)?;
            message_notes.push(Note::Files(files));
        }
        for part in &self.with {
            message_notes.extend(self.apply_part(context, part)?);
        }
        notes::put(context.store, channel, context.at, message_notes);
        Ok(PostedMessage { notes: messages::shown_notes(context.store, (channel, context.at))?, ..posted })
    }
}
