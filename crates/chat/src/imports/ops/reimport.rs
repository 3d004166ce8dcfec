//! The operations that let an import follow its source: its people, its members, and its changed messages.
//!
//! The command compares the archive with the cluster (`imports/reads.rs`), and sends only the differences.

use crate::accounts::{self, Record, attributes, audit};
use crate::channels;
use crate::channels::{conversations, memberships, positions, renames};
use crate::imports::ops::{Imported, ImportedMessage, Origin};
use crate::imports::records::{self, ImportProgress, ImportedArchive, ImportedPerson};
use crate::imports::{require_imported, update};
use crate::mail::addresses;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::AccountChange;
use crate::types::events::Change;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// An operation of an import ignores the items of a list beyond this number. That bounds its work.
pub const IMPORT_ITEMS_MAX: usize = 500;

/// Roughly the size of a person or a member in the log.
const PERSON_BYTES: usize = 100;

/// Records that the import of an archive begins.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RecordImport {
    /// Boxed to keep `Action` small.
    pub archive: Box<ImportedArchive>,
}

impl Operation for RecordImport {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"A", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        context.store.put(records::archive(context.at), encode(&self.archive));
        Ok(context.done())
    }
}

/// Records the account of each person, and adds the missing accounts. These have no password and no link.
/// An account follows the person's name, unless it has got another display name here.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportPeople {
    pub people: Vec<ImportedPerson>,
}

/// An unused account follows the person's address, unless it has got another one here. An address can replace a
/// password. So the import removes it from an account that was this person's by mistake. It also sets no address for an
/// admin, or for an account to which somebody was invited by hand.
fn follow_address(
    context: &mut Context<'_, '_, '_>,
    before: Option<&ImportedPerson>,
    person: &ImportedPerson,
) -> Result<()> {
    let account = accounts::find_account(context.store, &person.user)?.filter(|account| !account.was_used());
    let is_unused = account.is_some();
    if let Some(former) = &person.former_email {
        addresses::mark_removed(context, former, &person.user);
    }
    if let Some(ImportedPerson { user, email: Some(old), .. }) = before
        && (*user != person.user || (is_unused && person.email.as_ref() != Some(old)))
        && addresses::owner(context.store, old)?.as_ref() == Some(user)
    {
        addresses::set(context, user, None)?;
    }
    if let Some(new) = person.email.as_ref()
        && account.is_some_and(|account| !account.is_admin)
        && accounts::tokens(context.store, &person.user)?.is_empty()
        && attributes::of(context.store, &person.user)?.email.is_none()
        && addresses::owner(context.store, new)?.is_none()
    {
        addresses::set(context, &person.user, Some(new))?;
    }
    Ok(())
}

impl Operation for ImportPeople {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.people.len() * PERSON_BYTES
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"B", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        let is_reserved = self.people.iter().any(|person| person.user == UserName::operator());
        require(!is_reserved, Refusal::HandleReserved(UserName::operator()))?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        for person in self.people.iter().take(IMPORT_ITEMS_MAX) {
            let ImportedPerson { source, user, name, is_disabled, .. } = person;
            let before = context.store.read::<ImportedPerson>(&records::person(source))?;
            context.store.put(records::person(source), encode(person));
            let Some(mut account) = accounts::find(context.store, user)? else {
                let mut account = Record::new(context.at, false);
                (account.display_name, account.is_disabled) = (name.clone(), *is_disabled);
                accounts::put(context.store, user, &account);
                audit::add_and_emit(context, AccountChange::Added { user: user.clone(), is_admin: false })?;
                if *is_disabled {
                    audit::add_and_emit(context, AccountChange::Disabled { user: user.clone() })?;
                }
                follow_address(context, before.as_ref(), person)?;
                continue;
            };
            follow_address(context, before.as_ref(), person)?;
            if before.is_some_and(|before| before.name == account.display_name && before.name != *name) {
                account.display_name.clone_from(name);
                accounts::put(context.store, user, &account);
                context.emit(Change::UserChanged { user: user.clone() });
            }
        }
        Ok(context.done())
    }
}

/// Makes a conversation the target of a source, creates it if it is missing, and changes its members.
/// An earlier target of the source keeps its messages until `UndoImport` removes them.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportConversation {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub change: Box<SourceChange>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SourceChange {
    /// Its `members` join. Its `details` count only for a new conversation, or an empty one without a source.
    pub origin: Origin,
    pub leaving: Vec<UserName>,
    /// The time of the archive.
    pub as_of: Timestamp,
}

impl ImportConversation {
    /// Returns whether the conversation is new to its members.
    fn link(&self, context: &mut Context<'_, '_, '_>) -> Result<bool> {
        let Self { channel, change } = self;
        let is_linked = context.store.has(&keys::origin(channel))?;
        let (_, is_created) = channels::find_or_create(context, channel, &change.origin.created_by)?;
        let mut progress = match is_linked {
            true => context.store.read(&records::progress(channel))?.unwrap_or(ImportProgress::UNKNOWN),
            false => ImportProgress { as_of: change.as_of, linked_at: context.at, is_created },
        };
        progress.as_of = progress.as_of.max(change.as_of);
        context.store.put(records::progress(channel), encode(&progress));
        context.store.put(keys::import_of(&change.origin.source), encode(channel));
        context.store.put(keys::origin(channel), encode(&change.origin.source));
        if is_created || !is_linked {
            context.store.delete_if_present(records::described(channel))?;
        }
        if is_created || !is_linked && context.last_message(channel)?.is_none() {
            conversations::reset_details(context.store, channel, change.origin.details.clone())?;
            context.hints.forget_channel(channel); // The channel may be archived now.
            if !is_created {
                context.emit(Change::ChannelChanged { channel: channel.clone() });
            }
        }
        Ok(is_created)
    }

    fn joining(&self) -> impl Iterator<Item = &UserName> {
        self.change.origin.members.iter().take(IMPORT_ITEMS_MAX)
    }
}

impl Operation for ImportConversation {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Possible;

    fn text_bytes(&self) -> usize {
        (self.change.origin.members.len() + self.change.leaving.len()) * PERSON_BYTES
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"C", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let Self { channel, change } = self;
        require(!channel.is_generated() || accounts::has_accounts(store)?, Refusal::ClusterOpen)?;
        require(renames::key_of(store, channel)? == *channel, Refusal::ChannelTaken(channel.clone()))?;
        let source = store.read::<Label>(&keys::origin(channel))?;
        if source.is_none() || channels::find(store, channel)?.is_none() {
            channels::require_free_key(store, channel)?;
        }
        require(source.is_none_or(|source| source == change.origin.source), Refusal::ChannelTaken(channel.clone()))?;
        require(!channel.is_direct() || change.leaving.is_empty(), Refusal::MembersFixed)?;
        self.joining().try_for_each(|member| accounts::require_known(store, member).map(drop))?;
        Ok(channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = &self.validate(context.store, context.user)?;
        let is_created = self.link(context)?;
        let is_opened = is_created && channel.is_generated();
        if is_opened {
            let members = self.joining().cloned().collect();
            context.emit(Change::ConversationOpened { channel: channel.clone(), members });
        } else if is_created {
            context.emit(Change::ChannelCreated { channel: channel.clone() });
        }
        for member in self.change.leaving.iter().take(IMPORT_ITEMS_MAX) {
            context.store.delete(records::listed(channel, member));
            if conversations::is_member(context.store, channel, member)? {
                memberships::remove_member(context.store, channel, member)?;
                context.emit(Change::MemberRemoved { channel: channel.clone(), member: member.clone() });
            }
        }

        // At the source, anybody may still join a channel that was made private here.
        let is_closed_to_source = restrictions::of(context.store, channel)?.is_private;
        for member in self.joining() {
            context.store.put(records::listed(channel, member), Vec::new());
            if !is_closed_to_source && !conversations::is_member(context.store, channel, member)? {
                memberships::add_member(context.store, channel, member)?;
                if !is_opened {
                    context.emit(Change::MemberAdded { channel: channel.clone(), member: member.clone() });
                }
            }
        }
        Ok(context.done())
    }
}

/// Writes the later edits, deletions and reactions of messages that were imported before. Skips all other messages.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct UpdateImported {
    pub channel: ChannelName,
    pub messages: Vec<ImportedMessage>,
}

impl Operation for UpdateImported {
    type Output = Imported;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.messages.iter().map(ImportedMessage::bytes).sum()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"D", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_imported(store, &self.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Imported, Failure> {
        let (channel, mut count) = (self.validate(context.store, context.user)?, 0);
        for message in self.messages.iter().take(IMPORT_ITEMS_MAX) {
            count += u32::from(update::apply(context, &channel, message)?);
        }
        if count > 0 {
            context.emit(Change::MessagesImported { channel });
        }
        Ok(Imported { count })
    }
}

/// Moves the read positions of members over imported messages. Refused if no position would move.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MarkImportRead {
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub reading: Box<ImportReading>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ImportReading {
    pub members: Vec<UserName>,
    /// Pairs of ids. All messages after the first id, up to the second one, are imported. A position in this stretch
    /// moves to its end. The id 0 stands for a member who has read nothing.
    pub stretches: Vec<(Timestamp, Timestamp)>,
}

impl MarkImportRead {
    /// The members whose positions move, with the new positions.
    fn moves(&self, store: &Overlay<'_>) -> Result<Vec<(&UserName, Timestamp)>> {
        let mut moves = Vec::new();
        for member in self.reading.members.iter().take(IMPORT_ITEMS_MAX) {
            let read: Timestamp = store.read(&keys::read_position(member, &self.channel))?.unwrap_or_default();
            let mut stretches = self.reading.stretches.iter().take(IMPORT_ITEMS_MAX);
            if let Some((_, end)) = stretches.find(|(from, end)| (*from..*end).contains(&read))
                && conversations::is_member(store, &self.channel, member)?
            {
                moves.push((member, *end));
            }
        }
        Ok(moves)
    }
}

impl Operation for MarkImportRead {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.reading.members.len() * PERSON_BYTES
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"E", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    /// Takes the lock of `MarkRead`.
    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        require_imported(store, &self.channel)?;
        require(!self.moves(store)?.is_empty(), Refusal::NothingToChange(Timestamp(0)))?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = require_imported(context.store, &self.channel)?;
        for (reader, id) in self.moves(context.store)? {
            positions::put(context, reader, &channel, id);
            context.emit(Change::ConversationRead { channel: channel.clone(), reader: reader.clone(), id });
        }
        Ok(context.done())
    }
}
