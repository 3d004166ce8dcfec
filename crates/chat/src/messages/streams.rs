//! Streamed messages: a post whose text goes on in pieces.
//!
//! While a message grows, it mentions nobody and is in no inbox. Its author finishes it, anybody who may write in the
//! conversation stops it, or a timer ends it after a silence. Only then does it arrive, once, for people and for apps.
//!
//! Each piece replaces the stored text, so the store keeps no pieces. A read position can pass a message that is still
//! growing, so finishing it gives the reader a mark that no position covers. That holds for direct conversations, for
//! mentions and for 100 people in a thread, but not for `@channel` or the level "all messages".

use crate::channels::conversations;
use crate::inbox::arrivals;
use crate::inbox::mentions::Mentions;
use crate::messages::ops::{ExtrasEdit, RichPost};
use crate::request::context::Context;
use crate::request::operation::{ChangedMessage, MessageToChange, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::counts::Count;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys, notes};
use crate::timers::{Task, Timer};
use crate::types::agents::{AgentRefusal, Growing, NO_TEXT_YET, StreamEnd};
use crate::types::events::Change;
use crate::types::names::{Label, Text, UserName};
use crate::types::notes::Note;
use crate::types::old_rule::OldRule;
use crate::types::refusal::{Kept, Refusal};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The idle timeout. A message ends after one to two timeouts without a piece, so a piece need not move the timer.
const SILENCE_US: u64 = 5 * 60 * 1_000_000;
const PIECES_MAX: u32 = 20_000;
/// Each streamed message has a timer, and the timers of all users wait while the due ones are read.
pub(crate) const OF_AUTHOR_MAX: u32 = 1_000;

fn count_of(author: &UserName) -> Count {
    Count::of("streams", author.as_str())
}

/// The record names the author for whom a timer counts. A timer outlasts a message that is deleted or removed.
fn author_key(id: Timestamp) -> Vec<u8> {
    keys::compose(Family::Stream, &[], Some(id.0))
}

/// A message from before cluster version 12 was not counted.
pub(super) fn require_quota(store: &Overlay<'_>, author: &UserName) -> Result<(), Failure> {
    count_of(author).require_below(store, OF_AUTHOR_MAX, Kept::Streams)
}

/// Runs when the last timer of a message has gone.
fn release_quota(store: &mut Overlay<'_>, id: Timestamp) -> Result<()> {
    let Some(author) = store.read::<UserName>(&author_key(id))? else { return Ok(()) };
    store.delete(author_key(id));
    count_of(&author).add(store, -1)
}

fn timer(id: Timestamp, due_at: Timestamp) -> Timer {
    Timer { due_at, task: Task::CheckStream(id) }
}

fn start_timer(store: &mut Overlay<'_>, id: Timestamp, now: Timestamp) -> Timestamp {
    let due_at = Timestamp(now.0.saturating_add(SILENCE_US));
    timer(id, due_at).start(store);
    due_at
}

/// Returns the note for the message that is being posted.
pub(super) fn begin(context: &mut Context<'_, '_, '_>, post: &RichPost, status: Option<Label>) -> Result<Note> {
    if !context.replays(OldRule::NoUserQuotas) {
        context.store.put(author_key(context.at), encode(context.user));
        count_of(context.user).add(context.store, 1)?;
    }

    let checked_at = start_timer(context.store, context.at, post.posted_at().unwrap_or(context.at));
    let growing = Growing { pieces: 0, status, changed_at: context.at, checked_at, is_idle: true, item: post.item() };
    Ok(Note::Growing(growing.into()))
}

/// A growing message, whose notes lack `Note::Growing`.
struct Stream {
    id: Timestamp,
    message: MessageToChange,
    growing: Growing,
}

impl Stream {
    fn of(id: Timestamp, mut message: MessageToChange) -> Result<Self, Refusal> {
        let Some(growing) = notes::growing(&message.notes).cloned() else {
            return Err(match notes::stream_end(&message.notes) {
                Some(StreamEnd::StoppedBy(user)) => AgentRefusal::Stopped(user.clone()).into(),
                Some(StreamEnd::Finished | StreamEnd::Abandoned) | None => AgentRefusal::NotGrowing(id).into(),
            });
        };
        message.notes.retain(|note| !matches!(note, Note::Growing(_)));
        Ok(Self { id, message, growing })
    }

    fn for_writer(store: &Overlay<'_>, id: Timestamp, user: &UserName) -> Result<Self, Failure> {
        let message = MessageToChange::find(store, id, user)?;
        conversations::require_unarchived(store, &message.block.channel)?;
        conversations::check_read_only(store, &message.block.channel, user)?;
        Ok(Self::of(id, message)?)
    }

    fn for_author(store: &Overlay<'_>, id: Timestamp, user: &UserName) -> Result<Self, Failure> {
        let stream = Self::for_writer(store, id, user)?;
        require(stream.message.author == *user, Refusal::NotAuthor(id)).map(|()| stream)
    }

    fn set_content(&mut self, store: &mut Overlay<'_>, text: &Text, extras: &ExtrasEdit) -> Result<()> {
        let MessageToChange { block, notes, .. } = &mut self.message;
        extras.apply(store, (&block.channel, self.id), notes);
        if self.growing.pieces == 0 {
            return blocks::set_text(store, block, self.id, Some(text));
        }
        // The first piece has taken the text out of its block.
        store.put(keys::text(&block.channel, self.id), text.as_str().into());
        Ok(())
    }

    fn save(mut self, store: &mut Overlay<'_>) {
        self.message.notes.push(Note::Growing(self.growing.into()));
        notes::put(store, &self.message.block.channel, self.id, self.message.notes);
    }

    fn end(self, context: &mut Context<'_, '_, '_>, end: StreamEnd) -> Result<ChangedMessage> {
        let Self { id, message: MessageToChange { block, mut notes, author }, growing } = self;
        timer(id, growing.checked_at).cancel(context.store);
        release_quota(context.store, id)?;
        notes.push(Note::Streamed(end, context.at));
        notes::put(context.store, &block.channel, id, notes);
        context.emit(Change::MessageFinished { channel: block.channel.clone(), id });
        arrivals::finished(context, &author, (&block.channel, id))?;
        Ok(ChangedMessage { block, id, starred_by: None })
    }
}

/// Runs when a message's timer fires. An abandoned answer gives its item back, so that another copy of the agent takes
/// it.
pub(crate) fn check(context: &mut Context<'_, '_, '_>, id: Timestamp) -> Result<()> {
    let Some(block) = blocks::find_block(context.store, id)? else { return release_quota(context.store, id) };
    let message = MessageToChange::read(context.store, block, id)?;
    let author = message.author.clone();
    let Ok(mut stream) = Stream::of(id, message) else { return release_quota(context.store, id) };
    if stream.growing.is_idle {
        let item = stream.growing.item;
        stream.end(context, StreamEnd::Abandoned)?;
        return item.map_or(Ok(()), |item| arrivals::set_handled(context, &author, item, false));
    }
    stream.growing.is_idle = true;
    stream.growing.checked_at = start_timer(context.store, id, context.wall);
    stream.save(context.store);
    Ok(())
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TextPiece {
    /// From 1 on. A piece with a number that the message has already is a repeat, and has no effect.
    pub number: Option<u32>,
    /// May be empty.
    pub text: String,
    /// `Some(None)` removes the status.
    pub status: Option<Option<Label>>,
    pub extras: ExtrasEdit,
}

/// Appends a piece to one of the caller's growing messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddPiece {
    pub id: Timestamp,
    /// Boxed to keep `Action` small.
    pub piece: Box<TextPiece>,
}

impl AddPiece {
    /// The stream, and its new text unless the piece is a repeat.
    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<(Stream, Option<Text>), Failure> {
        let stream = Stream::for_author(store, self.id, user)?;
        let count = stream.growing.pieces;
        if let Some(number) = self.piece.number.filter(|number| *number != count + 1) {
            return require(number <= count, AgentRefusal::PieceMissing(count).into()).map(|()| (stream, None));
        }
        let old = blocks::read_at(store, &stream.message.block, self.id)?.text;
        let kept = if old.as_str() == NO_TEXT_YET && !self.piece.text.is_empty() { "" } else { old.as_str() };
        let text = if count < PIECES_MAX { Text::new(&[kept, &self.piece.text].concat()).ok() } else { None };
        Ok((stream, Some(text.ok_or(Refusal::Agent(AgentRefusal::StreamFull))?)))
    }
}

impl Operation for AddPiece {
    /// Its event carries the whole message. A gateway limits the events of a user by this result.
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.piece.text.len() + self.piece.extras.bytes()
    }

    /// A gateway derives the extras from the stored ones, so they differ in a retry.
    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"AddPiece", &(self.id, self.piece.number, &self.piece.text, &self.piece.status))
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.0.message.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let (mut stream, text) = self.check(context.store, context.user)?;
        let changed = ChangedMessage { block: stream.message.block.clone(), id: self.id, starred_by: None };
        let Some(text) = text else { return Ok(changed) };
        stream.set_content(context.store, &text, &self.piece.extras)?;
        let old = stream.growing;
        let status = self.piece.status.clone().unwrap_or_else(|| old.status.clone());
        // The event carries the whole message, so a piece that only keeps it alive has none.
        if !self.piece.text.is_empty() || status != old.status || self.piece.extras != ExtrasEdit::Keep {
            context.emit(Change::MessageGrown { channel: stream.message.block.channel.clone(), id: self.id });
        }
        stream.growing = Growing { pieces: old.pieces + 1, status, changed_at: context.at, is_idle: false, ..old };
        stream.save(context.store);
        Ok(changed)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FinalText {
    /// How many pieces the gateway has read. A further one causes a refusal.
    pub pieces: u32,
    pub text: Text,
    pub extras: ExtrasEdit,
    /// Added by the primary.
    pub mentions: Mentions,
}

/// Ends one of the caller's growing messages. It carries the whole text, whose mentions the primary must find.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FinishMessage {
    pub id: Timestamp,
    /// Boxed to keep `Action` small.
    pub last: Box<FinalText>,
}

impl FinishMessage {
    pub fn new(id: Timestamp, growing: &Growing, text: Text, extras: ExtrasEdit) -> Self {
        Self { id, last: FinalText { pieces: growing.pieces, text, extras, mentions: Mentions::default() }.into() }
    }

    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<Stream, Failure> {
        let stream = Stream::for_author(store, self.id, user)?;
        require(stream.growing.pieces == self.last.pieces, Refusal::EditedMeanwhile(self.id)).map(|()| stream)
    }
}

impl Operation for FinishMessage {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.last.text.as_str().len() + self.last.extras.bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"FinishMessage", &self.id)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(self.check(store, user)?.message.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let mut stream = self.check(context.store, context.user)?;
        stream.set_content(context.store, &self.last.text, &self.last.extras)?;
        let ended = stream.end(context, StreamEnd::Finished)?;
        // Most texts mention nobody, and then need no record of their mentions.
        if self.last.mentions != Mentions::default() {
            arrivals::edited(context, (&ended.block.channel, self.id), &self.last.mentions)?;
        }
        Ok(ended)
    }
}

/// Ends a growing message with the text that it has, which then mentions nobody.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct StopMessage {
    pub id: Timestamp,
}

impl Operation for StopMessage {
    type Output = ChangedMessage;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"StopMessage", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        Ok(Stream::for_writer(store, self.id, user)?.message.block.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<ChangedMessage, Failure> {
        let stream = Stream::for_writer(context.store, self.id, context.user)?;
        Ok(stream.end(context, StreamEnd::StoppedBy(context.user.clone()))?)
    }
}
