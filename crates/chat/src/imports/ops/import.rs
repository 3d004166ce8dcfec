//! Import a channel and its messages from another program. `import_file.rs` adds their files.

use crate::channels::conversations::{self, Details};
use crate::channels::ops::WrittenChannel;
use crate::channels::{memberships, renames};
use crate::imports::listed_files::ListedFile;
use crate::request::context::Context;
use crate::request::operation::{Operation, Validated, channel_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys};
use crate::types::events::Change;
use crate::types::names::{ChannelName, Emoji, Extras, Label, Text, USER_BYTES_MAX, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{accounts, channels, imports};
use serde::{Deserialize, Serialize};

/// A channel of another program.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Origin {
    /// A unique name at the source. For Slack, it consists of the ids of the workspace and the channel.
    pub source: Label,
    pub created_by: UserName,
    /// Its title and topic, and whether it is archived.
    pub details: Details,
    /// The members of a private conversation.
    pub members: Vec<UserName>,
}

/// Creates the channel for an import. If the source has a channel already, returns that channel, whatever its name.
/// A removed channel is restored.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BeginImport {
    /// A new channel, or an existing one that has never had a message or an import.
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub origin: Box<Origin>,
}

impl Operation for BeginImport {
    type Output = WrittenChannel;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Possible;

    fn request_identity(&self) -> Vec<u8> {
        channel_request(b"q", &self.channel, self.origin.source.as_str())
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        for member in &self.origin.members {
            accounts::require_known(store, member)?;
        }
        if let Some(known) = store.read(&keys::import_of(&self.origin.source))? {
            if channels::find(store, &known)?.is_none() {
                channels::require_free_key(store, &known)?;
            }
            return Ok(known);
        }
        let channel = self.channel.clone();
        channels::require_free_key(store, &channel)?;
        require(!channel.is_generated() || accounts::has_accounts(store)?, Refusal::ClusterOpen)?;
        let is_used = channels::find(store, &channel)?.is_some() && blocks::ever_had_messages(store.kv(), &channel)?;
        let is_taken = is_used || store.has(&keys::origin(&channel))? || renames::key_of(store, &channel)? != channel;
        if is_taken { Err(Refusal::ChannelTaken(channel).into()) } else { Ok(channel) }
    }

    /// The source may lose its channel before this is applied. It then gets the named one, which is not the locked one.
    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, _: u16) -> Validated {
        require(self.channel != ChannelName::accounts(), Refusal::ChannelNotFound(self.channel.clone()))?;
        self.validate(store, user)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<WrittenChannel, Failure> {
        let (channel, origin) = (&self.validate(context.store, context.user)?, &self.origin);
        if context.store.has(&keys::import_of(&origin.source))?
            && let Some(channel) = channels::find(context.store, channel)?
        {
            return Ok(WrittenChannel { channel, created: false });
        }
        // Somebody may post to it in the same entry.
        require(context.messages.last(channel).is_none(), Refusal::ChannelTaken(channel.clone()))?;
        let (made, _) = channels::find_or_create(context, channel, &origin.created_by)?;
        context.store.put(keys::import_of(&origin.source), encode(channel));
        context.store.put(keys::origin(channel), encode(&origin.source));
        conversations::reset_details(context.store, channel, origin.details.clone())?;
        origin.members.iter().try_for_each(|member| memberships::add_member(context.store, channel, member))?;
        let channel = channel.clone();
        context.emit(match channel.is_generated() {
            true => Change::ConversationOpened { channel, members: origin.members.clone() },
            false => Change::ChannelCreated { channel },
        });
        Ok(WrittenChannel { channel: made, created: true })
    }
}

/// A message of another program.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportedMessage {
    /// The time of posting, and the id at the source. It is unique within the channel.
    pub posted_at: Timestamp,
    pub user: UserName,
    /// Empty for a deleted message.
    pub text: Text,
    pub with: Vec<ImportedDetail>,
}

impl ImportedMessage {
    /// Roughly the size in the log.
    pub fn bytes(&self) -> usize {
        let bytes = |part: &ImportedDetail| match part {
            ImportedDetail::Extras(extras) => extras.as_str().len(),
            ImportedDetail::Reaction(_, users) | ImportedDetail::Stars(users) => users.len() * USER_BYTES_MAX,
            ImportedDetail::Reply { .. } | ImportedDetail::EditedAt(_) | ImportedDetail::DeletedAt(_) => 0,
            ImportedDetail::ChangedHere(_) | ImportedDetail::Gone | ImportedDetail::Uploads(_) => 0,
            ImportedDetail::Files(all) | ImportedDetail::RemainingFiles(all) => size_of_val(all.as_slice()),
        };
        self.text.as_str().len() + self.with.iter().map(bytes).sum::<usize>()
    }
}

/// An additional part of an imported message. Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ImportedDetail {
    Reply {
        /// When the first message of its thread was posted.
        first: Timestamp,
        /// Whether the channel shows it, too.
        is_shown: bool,
    },
    /// The time of the last edit.
    EditedAt(Timestamp),
    DeletedAt(Timestamp),
    Extras(Extras),
    /// A reaction, and the users who gave it.
    Reaction(Emoji, Vec<UserName>),
    /// The users who star it.
    Stars(Vec<UserName>),
    /// The edit or the deletion of this time was made in this cluster. Only a move sends it.
    ChangedHere(Timestamp),
    /// The message was deleted or has expired here, so only its import record is stored. Sent like `ChangedHere`.
    Gone,
    /// All files of the message at the source. Stored files that are deleted or missing here are removed.
    Files(Vec<ListedFile>),
    /// The source has deleted a file, and still has these. Sent like `ChangedHere`.
    RemainingFiles(Vec<ListedFile>),
    /// The number of files whose contents follow. A stored message with fewer takes this text, because its own text
    /// stands in for the missing ones.
    Uploads(usize),
}

/// Adds messages of another program to a channel, oldest first. Skips the messages that were imported before.
/// Emits one `MessagesImported` event, and stores no mentions.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Import {
    /// The channel, as [`BeginImport`] has made it.
    pub channel: ChannelName,
    /// The messages get consecutive ids. The last id is the timestamp of the operation.
    pub messages: Vec<ImportedMessage>,
}

impl Operation for Import {
    type Output = Imported;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.messages.iter().map(ImportedMessage::bytes).sum()
    }

    fn id_count(&self) -> u64 {
        self.messages.len().max(1) as u64
    }

    fn request_identity(&self) -> Vec<u8> {
        let messages = xxhash_rust::xxh3::xxh3_128(&encode(&self.messages)).to_be_bytes();
        [&b"V"[..], self.channel.as_str().as_bytes(), b"\0", &messages].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let channel = self.channel.clone();
        let is_begun = channels::find(store, &channel)?.is_some() && store.has(&keys::origin(&channel))?;
        if is_begun { Ok(channel) } else { Err(Refusal::ChannelNotFound(channel).into()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Imported, Failure> {
        context.require_newest()?;
        self.validate(context.store, context.user)?;
        let (mut id, mut count) = (Timestamp(context.at.0 - self.id_count()), 0);
        for message in &self.messages {
            id = Timestamp(id.0 + 1);
            count += u32::from(imports::add(context, &self.channel, id, message)?);
        }
        if count > 0 {
            context.emit(Change::MessagesImported { channel: self.channel.clone() });
        }
        Ok(Imported { count })
    }
}

/// The result of a write that imports or removes messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Imported {
    /// The number of messages that the write affected.
    pub count: u32,
}
