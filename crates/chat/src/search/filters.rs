//! The conditions of a search that are no words: links, stars, threads, saved marks and addressees.
//!
//! The store checks them for each message whose words match. Stars and saved marks never enter the index. Few messages
//! have one, so their own lists supply the candidates. A longer list leaves that to the scan and the index.

use super::Term;
use super::matcher::{LOOKUP_WORK, Matcher, PARSE_WORK};
use crate::inbox::marks;
use crate::messages::forwards;
use crate::table::keys;
use crate::table::kv::{Direction, KeyRange, Result};
use crate::table::memo::{self, Fact};
use crate::table::scan;
use crate::table::stamps::STARS;
use crate::types::model::Message;
use crate::types::names::{ChannelName, UserName};
use crate::types::notes::Note;
use crate::types::time::Timestamp;
use lockstep_text::{has_markup, parse};

/// A page may have to look up the times of all listed messages.
const LISTED_MAX: usize = 5_000;

/// The index asks this for each message, so most texts are not parsed.
pub(super) fn has_link(text: &str) -> bool {
    let is_web = |link: &str| link.get(..4).is_some_and(|scheme| scheme.eq_ignore_ascii_case("http"));
    (text.contains("://") || text.contains("www"))
        && parse(text).spans().any(|span| span.address().as_deref().is_some_and(is_web))
}

fn is_to(user: &UserName, message: &Message) -> bool {
    let text = message.text.as_str();
    let is_addressed =
        message.channel.is_direct() || (has_markup(text) && parse(text).mentions().contains(&user.as_str()));
    is_addressed && message.user != *user
}

impl<'m> Matcher<'m> {
    /// Whether a message with these notes matches all terms. The caller checks its channel.
    pub(super) fn confirms(&mut self, message: &Message, own: &[Note]) -> Result<bool> {
        let text = forwards::with_copy(self.store, message.id, message.text.as_str(), own)?;
        if !self.matches(message.user.as_str(), &text, own)? {
            return Ok(false);
        }

        let reader = self.reader.name();
        for filter in &self.filters {
            let is_parsed = matches!(filter, Term::HasLink | Term::ToMe);
            self.work += if is_parsed { PARSE_WORK * text.len() } else { LOOKUP_WORK };
            let passes = match filter {
                Term::HasLink => has_link(&text),
                Term::HasStar => self.store.has(&keys::stars(&message.channel, message.id))?,
                Term::InThread => {
                    own.iter().any(|note| matches!(note, Note::Thread { .. } | Note::Replies { count: 1.., .. }))
                }
                Term::Saved => reader.map_or(Ok(false), |user| marks::has_saved(self.store, user, message.id))?,
                Term::ToMe => reader.is_some_and(|user| is_to(user, message)),
                Term::Among(ids) => ids.contains(&message.id),
                Term::Words(_) | Term::Loose(_) | Term::AnyOf(_) | Term::Without(_) => true,
                Term::From(_) | Term::In(_) | Term::HasFile => true,
            };
            if !passes {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The reader, if the search has `to:me`.
    pub(super) fn addressee(&self) -> Option<&'m UserName> {
        if self.filters.contains(&&Term::ToMe) { self.reader.name() } else { None }
    }

    pub(super) fn needs_link(&self) -> bool {
        self.filters.contains(&&Term::HasLink)
    }

    /// A short list that holds all hits, the highest id first, if one of the filters has such a list.
    pub(super) fn listed(&self, channel: Option<&ChannelName>) -> Result<Option<Vec<Timestamp>>> {
        for filter in &self.filters {
            let ids = match (filter, self.reader.name()) {
                (Term::Among(ids), _) => highest_first(ids.clone()),
                (Term::HasStar, _) => {
                    let name = format!("{STARS}\0{}", channel.map_or("", ChannelName::as_str));
                    self.first_ids(Fact::StarredIds, &name, &keys::all_starred(channel))?
                }
                (Term::Saved, Some(user)) => self.first_ids(Fact::SavedIds, user.as_str(), &marks::all_saved(user))?,
                (Term::Saved | Term::ToMe, None) => Vec::new(),
                _ => continue,
            };
            if ids.len() <= LISTED_MAX {
                return Ok(Some(ids));
            }
        }
        Ok(None)
    }

    /// Stops at one more than `LISTED_MAX`.
    fn first_ids(&self, fact: Fact, name: &str, range: &KeyRange) -> Result<Vec<Timestamp>> {
        memo::recall(self.store.memo(), fact, name, || {
            scan::take(self.store.kv(), range, (LISTED_MAX + 1, Direction::Forward), |key, _| keys::id_of(key))
                .map(highest_first)
        })
    }
}

fn highest_first(mut ids: Vec<Timestamp>) -> Vec<Timestamp> {
    ids.sort_unstable_by(|one, other| other.cmp(one));
    ids.dedup();
    ids
}

#[cfg(test)]
mod tests;
