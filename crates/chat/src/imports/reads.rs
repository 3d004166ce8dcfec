//! The questions of an import: the people, conversations and messages that earlier imports have brought.
//!
//! Only operators may ask. A list comes in pages. A page with fewer than [`PAGE_MAX`] items is the last one.

use crate::channels::conversations;
use crate::files::reads::ReadFilePart;
use crate::imports::ops::IMPORT_ITEMS_MAX;
use crate::imports::ops::{ImportedDetail, ImportedMessage};
use crate::imports::records::{self, ImportProgress, ImportedArchive, ImportedPerson, range};
use crate::imports::update::{Difference, difference};
use crate::messages::history;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::scan::{self, stop_if};
use crate::table::{blocks, keys, notes};
use crate::types::ids::FileId;
use crate::types::model::{MessageKey, PAGE_MAX, Page};
use crate::types::names::{ChannelName, Extras, Label, UserName};
use crate::types::notes::{File, Note};
use crate::types::packed::Packed;
use crate::types::time::Timestamp;
use crate::{channels, imports, reactions};
use serde::{Deserialize, Serialize};

/// The most ids on one page.
const IDS_MAX: usize = 10_000;
/// A page of copies ends once it has this size.
const COPIES_BYTES_MAX: usize = 256 << 10;

/// Sent between processes: add new variants at the end. The bound `after` is exclusive.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ImportQuery {
    /// The imports, oldest first.
    Archives { after: Option<Timestamp> },
    /// The imported people, by source.
    People { after: Option<Label> },
    /// The conversations that have a source, by name.
    Links { after: Option<ChannelName> },
    /// The members of a conversation, by name. With `is_listed`, the users whom its source lists instead.
    Members { channel: ChannelName, is_listed: bool, after: Option<UserName> },
    /// The ids of all messages of a conversation, oldest first.
    Ids { channel: ChannelName, after: Option<Timestamp> },
    /// The time at the source and the id of each message that was ever imported, also if it has expired.
    Imported { channel: ChannelName, after: Option<Timestamp> },
    /// The id of each placeholder that an undo has left, with [`records::EMPTIED`] or the time of its new import.
    Undone { channel: ChannelName, after: Option<Timestamp> },
    /// The effect that an import of each message would have. Texts and extras are not compared.
    Differences { channel: ChannelName, messages: Vec<ImportedMessage> },
    /// The first of these imported messages, as they are now. `None` stands for one that is gone.
    Copies { channel: ChannelName, posted_at: Vec<Timestamp> },
    /// Like [`ReadFilePart`], for any conversation.
    FilePart(FileId, u32),
}

/// A conversation that has a source.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ImportLink {
    pub channel: ChannelName,
    pub source: Label,
    /// False if the source has moved on to another conversation.
    pub is_current: bool,
    pub is_removed: bool,
    pub progress: Option<ImportProgress>,
    /// The time of its newest imported message.
    pub newest: Option<Timestamp>,
    pub retention_us: Option<u64>,
}

/// Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ImportAnswer {
    /// Each with the time at which its import began.
    Archives(Vec<(Timestamp, ImportedArchive)>),
    People(Vec<ImportedPerson>),
    Links(Vec<ImportLink>),
    Members(Vec<UserName>),
    Ids(Vec<Timestamp>),
    Pairs(Vec<(Timestamp, Timestamp)>),
    Differences(Vec<Difference>),
    Copies(Vec<Option<(ImportedMessage, Vec<File>)>>),
    FilePart(Packed),
}

/// The records of earlier imports.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadImports {
    pub query: Box<ImportQuery>,
}

impl Read for ReadImports {
    type Output = ImportAnswer;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<ImportAnswer, Failure> {
        look_up(store, &self.query)
    }
}

fn look_up(store: &Overlay<'_>, query: &ImportQuery) -> Result<ImportAnswer, Failure> {
    let kv = store.kv();
    let page = (PAGE_MAX as usize, Direction::Forward);
    Ok(match query {
        ImportQuery::Archives { after } => {
            let read = |key: &[u8], value: &[u8]| Ok((Timestamp(keys::number_of(key)?), decode(key, value)?));
            ImportAnswer::Archives(scan::take(kv, &range(&["r"], after.map(records::archive)), page, read)?)
        }
        ImportQuery::People { after } => {
            let people = range(&["p"], after.as_ref().map(records::person));
            ImportAnswer::People(scan::take(kv, &people, page, |key, value| decode(key, value))?)
        }
        ImportQuery::Links { after } => {
            let read = |key: &[u8], value: &[u8]| Ok((keys::name_of(key, 1, ChannelName::new)?, decode(key, value)?));
            let found = scan::take(kv, &range(&["o"], after.as_ref().map(keys::origin)), page, read)?;
            ImportAnswer::Links(found.into_iter().map(|found| link(store, found)).collect::<Result<_>>()?)
        }
        ImportQuery::Members { channel, is_listed, after } => {
            let members = match is_listed {
                true => range(&["b", channel.as_str()], after.as_ref().map(|user| records::listed(channel, user))),
                false => keys::members(channel, after.as_ref()),
            };
            ImportAnswer::Members(scan::take(kv, &members, page, |key, _| keys::member_of(key))?)
        }
        ImportQuery::Ids { channel, after } => {
            let mut ids = Vec::new();
            let page = Page { limit: PAGE_MAX, before: None, after: *after, ascending: true };
            blocks::walk(kv, channel, &page, &mut |(id, ..), _| {
                ids.push(id);
                stop_if(ids.len() == IDS_MAX)
            })?;
            ImportAnswer::Ids(ids)
        }
        ImportQuery::Imported { channel, after } => {
            pairs(store, &range(&["m", channel.as_str()], after.map(|at| keys::imported(channel, at))))?
        }
        ImportQuery::Undone { channel, after } => {
            pairs(store, &range(&["u", channel.as_str()], after.map(|id| records::undone(channel, id))))?
        }
        ImportQuery::Differences { channel, messages } => {
            let all = messages.iter().take(IMPORT_ITEMS_MAX).map(|message| difference(store, channel, message));
            ImportAnswer::Differences(all.collect::<Result<_>>()?)
        }
        ImportQuery::Copies { channel, posted_at } => copies(store, channel, posted_at)?,
        ImportQuery::FilePart(id, offset) => {
            ImportAnswer::FilePart(ReadFilePart { id: *id, offset: *offset }.answer(store, Reader::Unrestricted)?)
        }
    })
}

fn pairs(store: &Overlay<'_>, range: &KeyRange) -> Result<ImportAnswer> {
    let read = |key: &[u8], value: &[u8]| Ok((Timestamp(keys::number_of(key)?), decode(key, value)?));
    Ok(ImportAnswer::Pairs(scan::take(store.kv(), range, (IDS_MAX, Direction::Forward), read)?))
}

fn link(store: &Overlay<'_>, (channel, source): (ChannelName, Label)) -> Result<ImportLink> {
    let imported = range(&["m", channel.as_str()], None);
    Ok(ImportLink {
        is_current: store.read::<ChannelName>(&keys::import_of(&source))?.as_ref() == Some(&channel),
        is_removed: channels::find(store, &channel)?.is_none(),
        retention_us: conversations::details(store, &channel)?.retention_us,
        progress: store.read(&records::progress(&channel))?,
        newest: scan::first(store.kv(), &imported, Direction::Reverse, |key, _| keys::number_of(key))?.map(Timestamp),
        channel,
        source,
    })
}

fn copies(store: &Overlay<'_>, channel: &ChannelName, wanted: &[Timestamp]) -> Result<ImportAnswer> {
    let mut copies = Vec::new();
    let mut bytes = 0;
    for posted_at in wanted.iter().take(IMPORT_ITEMS_MAX) {
        let id = imports::id_if_kept(store, channel, *posted_at)?;
        let copy = id.map(|id| copy(store, (channel, id), *posted_at)).transpose()?;
        bytes += copy.as_ref().map_or(0, |(message, _)| message.bytes());
        copies.push(copy);
        if bytes >= COPIES_BYTES_MAX {
            break;
        }
    }
    Ok(ImportAnswer::Copies(copies))
}

/// A message in the form that imports it into another conversation.
fn copy(store: &Overlay<'_>, key: MessageKey<'_>, posted_at: Timestamp) -> Result<(ImportedMessage, Vec<File>)> {
    let (channel, id) = key;
    let (message, _) = history::with_stars(store, blocks::read(store, channel, id)?)?;
    let all = notes::of(store, channel, id)?;
    let mut with = Vec::new();
    for note in &all {
        match note {
            Note::Thread { first, is_shown } => {
                let first = imports::source_id(store.kv(), (channel, *first), &notes::of(store, channel, *first)?)?;
                with.extend(first.map(|first| ImportedDetail::Reply { first, is_shown: *is_shown }));
            }
            Note::EditedAt(at) => with.push(ImportedDetail::EditedAt(*at)),
            Note::DeletedAt(at) => with.push(ImportedDetail::DeletedAt(*at)),
            Note::HasExtras => with.push(ImportedDetail::Extras(store.text(&keys::extras(channel, id), Extras::new)?)),
            Note::HasReactions => {
                let reactions = reactions::all(store, key)?.into_iter();
                with.extend(reactions.map(|reaction| ImportedDetail::Reaction(reaction.name, reaction.users)));
            }
            Note::PostedAt(_) | Note::Files(_) | Note::Reactions(_) | Note::Extras(_) => {}
            Note::Replies { .. } | Note::DeletedReplies { .. } | Note::MovedFrom(_) => {}
            // No import brings these.
            Note::HasForward | Note::Forward(_) | Note::Preview(_) | Note::NoPreview | Note::Call(_) => {}
            Note::Via(_) | Note::Growing(_) | Note::Streamed(..) | Note::Alert(_) | Note::Poll(_) => {}
        }
    }
    if records::is_changed_here(store, key, &all)? {
        with.extend(records::changed_at(&all).map(ImportedDetail::ChangedHere));
    }
    with.extend(store.read(&records::remaining_files(channel, id))?.map(ImportedDetail::RemainingFiles));
    with.extend((!message.starred_by.is_empty()).then_some(ImportedDetail::Stars(message.starred_by)));
    Ok((ImportedMessage { posted_at, user: message.user, text: message.text, with }, notes::files(&all).to_vec()))
}
