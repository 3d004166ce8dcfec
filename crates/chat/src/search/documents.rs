//! Reads messages and display names for a search index. They must hold all that `matcher.rs` compares.

use crate::accounts;
use crate::messages::forwards;
use crate::table::blocks;
use crate::table::kv::{Direction, ReadKv, Result};
use crate::table::overlay::{Overlay, decode};
use crate::table::{keys, notes, scan};
use crate::types::index::Rank;
use crate::types::model::Period;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::page::Record;
use crate::types::time::Timestamp;
use lockstep_text::{fold, has_markup, parse};

/// How many messages one call of `after` visits, up to the end of their log entry.
const STEP: usize = 100;

/// A message, as an index takes it.
#[derive(Debug)]
pub struct Document<'d> {
    pub rank: Rank,
    pub channel: &'d ChannelName,
    pub author: &'d str,
    /// Folded, with a forwarded copy and the attached texts. It has no display names, because they can change.
    pub text: String,
    /// The mentioned handles.
    pub mentions: Vec<String>,
    pub has_file: bool,
    pub has_link: bool,
}

type Visit<'v> = &'v mut dyn FnMut(Document<'_>);

fn visit_record(
    store: &Overlay<'_>,
    channel: &ChannelName,
    (id, author, text): Record<'_>,
    visit: Visit<'_>,
) -> Result<()> {
    let own = notes::of(store, channel, id)?;
    if notes::is_deleted(&own) {
        return Ok(());
    }
    let edited = text.is_empty().then(|| blocks::edited_text(store, channel, id)).transpose()?;
    let text = edited.as_ref().map_or(text, |edited| edited.as_str());
    let mut text = forwards::with_copy(store, id, text, &own)?.into_owned();
    let files = notes::files(&own);
    let has_link = super::filters::has_link(&text);
    let mut mentions = Vec::new();
    if has_markup(&text) {
        let parts = parse(&text);
        (text, mentions) = (parts.plain(), parts.mentions().into_iter().map(str::to_owned).collect());
        if !mentions.is_empty() {
            // A word may begin right behind a display name.
            text.extend([" ", &parts.plain_with_names(|_| Some(" "))]);
        }
        text.extend(parts.hidden_addresses().flat_map(|address| [" ", address]));
    }
    super::attached::append(store, &own, " ", &mut text)?;
    let rank = Rank::of(id, notes::posted_at(id, &own));
    visit(Document { rank, channel, author, text: fold(&text), mentions, has_file: !files.is_empty(), has_link });
    Ok(())
}

/// Visits the next messages with ids above `after`. Returns the highest of their ids, or `None` at the end.
pub fn after(kv: &dyn ReadKv, after: Timestamp, visit: Visit<'_>) -> Result<Option<Timestamp>> {
    let store = Overlay::new(kv);
    let ids = Period { before: None, after: Some(after) };
    let (all, _) = blocks::blocks_within(kv, ids, STEP, Direction::Forward)?;
    for (block_ref, _) in &all {
        let (key, block) = block_ref.read(&store)?;
        for record in blocks::records(&key, &block) {
            visit_record(&store, &block_ref.channel, record?.0, visit)?;
        }
    }
    Ok(all.into_iter().map(|(_, newest)| newest).max())
}

/// Visits nothing if the message is gone.
pub fn one(kv: &dyn ReadKv, id: Timestamp, visit: Visit<'_>) -> Result<()> {
    let store = Overlay::new(kv);
    let Some(block_ref) = blocks::find_block(&store, id)? else { return Ok(()) };
    let message = blocks::read_at(&store, &block_ref, id)?;
    visit_record(&store, &block_ref.channel, (id, message.user.as_str(), message.text.as_str()), visit)
}

/// The number of messages with ids above `after`, up to about `limit`, and the highest of their ids.
pub fn count_after(kv: &dyn ReadKv, after: Timestamp, limit: usize) -> Result<(usize, Option<Timestamp>)> {
    let (all, count) =
        blocks::blocks_within(kv, Period { before: None, after: Some(after) }, limit, Direction::Reverse)?;
    Ok((count, all.into_iter().map(|(_, newest)| newest).max()))
}

pub fn display_name(kv: &dyn ReadKv, user: &UserName) -> Result<Option<Label>> {
    Ok(accounts::find(&Overlay::new(kv), user)?.and_then(|account| account.display_name))
}

pub fn display_names(kv: &dyn ReadKv) -> Result<Vec<(UserName, Option<Label>)>> {
    scan::all(kv, &keys::accounts(None), |key, value| {
        Ok((keys::name_of(key, 0, UserName::new)?, decode::<accounts::Record>(key, value)?.display_name))
    })
}
