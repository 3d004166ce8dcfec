//! A damaged export may lose posts and emoji, but must never change people, members or channels.
//!
//! An import treats everything that an export lacks as gone, so it refuses an export in which damage could look like
//! that. It also stops if an export with damage, or without posts, brings a new channel while an earlier one is not
//! found.

use super::BulkExport;
use super::earlier::{short, team_of};
use crate::export::Histories;
use crate::report::Report;
use crate::unreadable::Unreadable;
use std::collections::BTreeSet;

pub(super) const DAMAGED: &str = "damaged line";
pub(super) const TOO_LONG: &str = "line longer than 32 MiB";

/// The kind that the start of a line shows. With sorted keys, the record comes before `type`.
fn kind_of(line: &[u8]) -> Option<&str> {
    let parts = line.splitn(5, |byte| *byte == b'"').map(|part| std::str::from_utf8(part).unwrap_or_default());
    match Vec::from_iter(parts)[..] {
        [_, "type", _, kind, _] | [_, kind @ ("post" | "direct_post" | "emoji"), ..] => Some(kind),
        _ => None,
    }
}

/// Counts posts that the first pass has dropped.
pub(super) fn count_left_out(posts: usize, report: &mut Report) {
    report.read += posts as u64;
    report.left_out += posts as u64;
}

/// Reports an unreadable line as a loss, or refuses the export.
pub(super) fn skip(line: &[u8], reason: &str, place: &str, report: &mut Report) -> Result<(), Unreadable> {
    match kind_of(line) {
        None | Some("" | "version" | "team" | "channel" | "user" | "bot" | "direct_channel") => {
            return Err(Unreadable::Line(format!("{reason} ({place})")));
        }
        Some("post" | "direct_post") => count_left_out(1, report),
        Some(_) => {}
    }

    report.lose(reason, place);
    Ok(())
}

impl BulkExport {
    /// Posts identify a channel. If some are missing, a channel that seems new may be an earlier one.
    pub(super) fn check_missing_posts(&self, histories: &Histories) -> Result<(), String> {
        let all = &self.survey.conversations;
        let losses = &self.state.report.losses;
        let damage = match [DAMAGED, TOO_LONG].into_iter().find_map(|reason| losses.get(reason)?.places.first()) {
            Some(place) => format!("is damaged ({place})"),
            None if all.iter().all(|one| one.posts == 0) => "has no posts, as if cut short".to_owned(),
            None => return Ok(()),
        };

        let teams = BTreeSet::from_iter(self.survey.teams.keys().map(String::as_str).map(short));
        let keys = BTreeSet::from_iter(all.iter().filter_map(|one| one.key.as_ref()));
        let misses_channel = histories.iter().any(|(key, history)| {
            !history.is_empty() && !keys.contains(key) && team_of(key).is_some_and(|team| teams.contains(team))
        });

        let mut channels = all.iter().filter(|one| one.record.is_some());
        if misses_channel
            && let Some(new) = channels.find(|one| one.key.as_ref().is_some_and(|key| !histories.contains_key(key)))
        {
            return Err(format!(
                "the export {damage}, so {} could duplicate an earlier channel. Nothing was written: repair the \
                 export, or download it again",
                new.id
            ));
        }
        Ok(())
    }
}
