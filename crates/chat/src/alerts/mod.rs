//! Alerts (S9). An alert is a message with a note, which is the only copy of its state. The records below lead to it.
//!
//! Rivals can all pass validation, such as two timers or two acknowledgements. The later one then changes nothing.
//! Due times come from the `now` of an operation, because its timestamp can be far ahead of the clocks.
//!
//! | key after `S` `alert` | value |
//! | --- | --- |
//! | `at` id | the alert's channel |
//! | `open` or `done`, channel, team, inverted id | `Listed` |
//! | `count` team, source or 0 | the number of open alerts |
//! | `share` team, hash of a user | the number of open alerts that this person has sent |
//! | `members` id | the members of an open alert's group |
//! | `fold` source, hash of a key | the id of the open alert |
//! | `acknowledged` id | the timestamp of the last acknowledgement |
//! | `line` id, inverted number | an entry of the timeline |
//! | `ring` user, id | a ring that goes on |
//! | `owed` user, id | a ring or a stop that no gateway has sent yet |
//! | `delivered` user | the rings that the user's devices have taken or refused |
//! | `test` user | the user's last test |
//! | `round` | the last test of a team, or of everybody |

mod act;
mod answer;
mod deliveries;
mod fire;
mod group;
mod held;
pub(crate) mod hooks;
pub(crate) mod index;
pub(crate) mod late_copies;
mod members;
mod page;
pub mod reads;
pub mod records;
pub(crate) mod report;
pub(crate) mod restore;
mod review;
mod rings;
mod silences;
pub(crate) mod steps;
mod timeline;
mod trial;

pub mod ops {
    //! The operations, with their arguments.

    pub use crate::alerts::act::{ActOnAlert, AlertAct};
    pub use crate::alerts::answer::{AlertsAnswer, AnswerAlerts, AnswerKind};
    pub use crate::alerts::fire::{DueTimer, FireAlertTimer};
    pub use crate::alerts::page::{NewPage, PagePerson, PageTeam};
    pub use crate::alerts::report::{AlertSignal, ReportAlert, ReportAlertFrom, SourceReport};
    pub use crate::alerts::restore::SilenceAlerts;
    pub use crate::alerts::rings::{SettleRings, Settled};
    pub use crate::alerts::trial::{SendTestAlert, Tested};
}

pub(crate) use hooks::forget;
pub(crate) use index::{has_open, open_in};

use crate::on_call::{self, OnCallTeam, require_valid, seconds_after};
use crate::request::context::Context;
use crate::request::read::Reader;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertCard};
use crate::types::events::Change;
use crate::types::ids::{AlertId, TeamId};
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::notes::Note;
use crate::types::on_call::OnCallRefusal;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use records::{ALERT_TEXT_BYTES_MAX, alert_of};

fn key(word: &str, id: impl Into<Timestamp>) -> Vec<u8> {
    compose(Family::Alert, &[word], Some(id.into().0))
}

fn prefix(word: &str) -> Vec<u8> {
    compose(Family::Alert, &[word], None)
}

/// Also finds an alert of the current entry, whose message has no block yet.
fn find(store: &Overlay<'_>, id: AlertId) -> Result<Option<Alert>> {
    let Some(channel) = index::channel_of(store, id)? else { return Ok(None) };
    Ok(alert_of(&notes::of(store, &channel, id.0)?).cloned())
}

pub(crate) fn is_open(store: &Overlay<'_>, id: Timestamp) -> Result<bool> {
    Ok(find(store, AlertId(id))?.is_some_and(|alert| alert.resolved.is_none()))
}

fn require_visible(store: &Overlay<'_>, reader: Reader<'_>, id: AlertId) -> Result<Alert, Failure> {
    let alert = find(store, id)?.ok_or(Refusal::OnCall(OnCallRefusal::AlertNotFound))?;
    require(reader.may_see(store, &alert.channel)?, OnCallRefusal::AlertNotFound.into())?;
    Ok(alert)
}

fn require_team(store: &Overlay<'_>, user: &UserName, id: TeamId) -> Result<OnCallTeam, Failure> {
    let team = on_call::team(store, id)?.ok_or(Refusal::OnCall(OnCallRefusal::TeamNotFound))?;
    require(Reader::user(user).may_see(store, &team.channel)?, OnCallRefusal::TeamNotFound.into())?;
    Ok(team)
}

fn check_text(text: &str) -> Result<(), Failure> {
    require_valid(text.len() <= ALERT_TEXT_BYTES_MAX, "the text of an alert has at most 8 KiB; shorten it")
}

fn check_content(text: &Text, card: &AlertCard) -> Result<(), Failure> {
    check_text(text.as_str())?;
    require_valid(card.clone().cut() == *card, "the title, summary, labels or links are too long; shorten them")
}

/// Posts also to a channel that is archived or read-only, and mentions nobody. The operation must be the newest.
fn post<'e>(context: &mut Context<'_, '_, 'e>, channel: &ChannelName, text: &'e Text) {
    context.messages.add_owned(channel.clone(), (context.at, context.user.as_str(), text.as_str()));
    if context.wall != context.at {
        notes::put(context.store, channel, context.at, vec![Note::PostedAt(context.wall)]);
    }
    context.emit(Change::MessagePosted { channel: channel.clone(), is_first: false });
}

/// Stores the note, and the timers that follow from it. Clients learn of a new alert by its post.
fn save(context: &mut Context<'_, '_, '_>, mut alert: Alert) -> Result<()> {
    let channel = alert.channel.clone();
    let id = alert.id.0;
    alert.changed_at = context.at;
    index::list(context, &alert);

    let mut all = notes::of(context.store, &channel, id)?;
    steps::move_timers(context.store, alert_of(&all), Some(&alert));
    all.retain(|note| !matches!(note, Note::Alert(_)));
    all.push(Note::Alert(alert.into()));
    notes::put(context.store, &channel, id, all);

    if id != context.at {
        context.emit(Change::AlertChanged { channel, id });
    }
    Ok(())
}

#[cfg(test)]
mod tests;
