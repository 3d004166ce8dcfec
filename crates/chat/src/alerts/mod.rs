//! Alerts, and their escalation (S9).
//!
//! An alert rings people, step by step, until somebody acknowledges or resolves it, or its escalation policy runs out.
//! It is stored as a message with a note, which is the only copy of its state. This module decides who is rung and
//! when. The crate `lockstep-alerts` computes the shifts and sends the rings.
//!
//! # Escalation
//!
//! One operation opens an alert: it posts the message, copies the team's policy, fires the first step and starts the
//! next timer. A step fires only if its timer exists, and removes it, so every gateway may propose the step without a
//! lease. An acknowledgement removes the timer and the rings in one operation. Rivals, such as a step and an
//! acknowledgement, can both pass validation. The log orders them, and the later one changes nothing.
//!
//! Applying an entry reads no clock or time zone, so the gateway supplies the time and the person on call. Validation
//! refuses a proposal from an outdated schedule. Due times come from the `now` of an operation, because its timestamp
//! can be far ahead of the clocks. A step is due at its planned time, but no sooner than half its interval from now, so
//! that an outage does not use up the policy. If a step reaches no device, the round's next step fires at once. The end
//! of a round always waits.
//!
//! # When an alert rings again
//!
//! Silence must mean that all is well, so Lockstep rings when in doubt. Five rules complete S9:
//!
//! 1. New information rings (`members.rs`). While the policy runs, it joins the next step. Otherwise it restarts the
//!    policy, and also rings the person who had acknowledged. A mere repeat restarts only a policy that has run out
//!    unanswered.
//! 2. An acknowledgement covers only the revision that its person was shown (`silences.rs`). If newer information has
//!    arrived, the policy restarts at once. A request without a revision covers everything.
//! 3. A source resolves only the members of a group that it names (`members.rs`), and no firing is dropped (`held.rs`).
//!    The alert resolves with its last member.
//! 4. Every silence expires (`silences.rs`, `review.rs`). The team's current policy then starts from its first step.
//! 5. A ring counts only if a device or its service has accepted it (`deliveries.rs`).
//!
//! # Records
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
