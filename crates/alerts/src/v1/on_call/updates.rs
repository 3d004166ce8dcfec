//! Tells people that somebody else has changed their shifts.
//!
//! Each gets a direct message, because the bot is no member of a team's private channel.

use crate::proposals::team_now;
use crate::shifts::{shift_at, shifts};
use lockstep_chat::{OnCallTeam, TeamView, Text, UserName};
use lockstep_gateway::actions::bot_words::language_of;
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::Instant;
use lockstep_gateway::languages::Language;
use lockstep_parse::instants::DAY_US;
use lockstep_parse::literal::literal;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::time::timeout;

/// An override may last for centuries, so the comparison needs an end.
const AHEAD_US: u64 = 366 * DAY_US;
/// The answer to a stored change waits this long for its messages.
const WAIT_MAX: Duration = Duration::from_secs(5);

#[derive(Clone, Copy)]
enum ShiftUpdate {
    Rotation {
        is_in: bool,
    },
    /// The present shift has no `start`.
    Shift {
        is_gained: bool,
        start: Option<Timestamp>,
    },
}

/// The updates for each person whose place or coming shifts differ. Only the first gain and loss are named.
fn differences(before: &OnCallTeam, after: &OnCallTeam, now: Timestamp) -> BTreeMap<UserName, Vec<ShiftUpdate>> {
    let end = Timestamp(now.0.saturating_add(AHEAD_US));
    let both = shifts(before, now, end).into_iter().chain(shifts(after, now, end));
    let mut handovers = Vec::from_iter(both.map(|shift| shift.from.max(now)));
    handovers.sort();
    handovers.dedup();

    let mut updates: BTreeMap<UserName, Vec<ShiftUpdate>> = BTreeMap::new();
    for (team, other, is_in) in [(after, before, true), (before, after, false)] {
        for user in team.rotation.people.iter().filter(|user| !other.rotation.people.contains(user)) {
            updates.insert(user.clone(), vec![ShiftUpdate::Rotation { is_in }]);
        }
    }

    for (team, other, is_gained) in [(after, before, true), (before, after, false)] {
        let mut first = BTreeMap::new();
        for &at in &handovers {
            if let Some(user) = shift_at(team, at).user.filter(|user| shift_at(other, at).user.as_ref() != Some(user)) {
                first.entry(user).or_insert(at);
            }
        }

        for (user, at) in first {
            updates.entry(user).or_default().push(ShiftUpdate::Shift { is_gained, start: (at != now).then_some(at) });
        }
    }
    updates
}

fn sentence(language: &Language, updates: ShiftUpdate) -> String {
    match updates {
        ShiftUpdate::Rotation { is_in: true } => language.text("You are now in the rotation.", &[]),
        ShiftUpdate::Rotation { is_in: false } => language.text("You are no longer in the rotation.", &[]),
        ShiftUpdate::Shift { is_gained: true, start: None } => language.text("You are on call now.", &[]),
        ShiftUpdate::Shift { is_gained: false, start: None } => language.text("You are no longer on call.", &[]),
        ShiftUpdate::Shift { is_gained, start: Some(at) } => {
            let time = format!("{:.16} UTC", Instant(at).to_string().replace('T', " "));
            let values = [("time", time.as_str())];
            if is_gained {
                language.text("The first shift that you gain begins at {time}.", &values)
            } else {
                language.text("The first shift that you lose begins at {time}.", &values)
            }
        }
    }
}

fn words(language: &Language, author: &UserName, team: &str, updates: &[ShiftUpdate], url: &str) -> String {
    let name = format!("<@{author}>");
    let link = format!("{url}/alerts/teams");
    let values = [("name", name.as_str()), ("team", team), ("link", link.as_str())];

    let mut all = vec![language.text("{name} changed your shifts in the on-call team {team}.", &values)];
    all.extend(updates.iter().map(|one| sentence(language, *one)));
    all.push(language.text("See the schedule: {link}", &values));
    all.join(" ")
}

async fn post(
    context: &Context<'_>,
    user: &UserName,
    changed_at: Timestamp,
    team: &str,
    updates: &[ShiftUpdate],
) -> Result<(), ApiError> {
    let author = context.me()?;
    if author == *user {
        return Ok(());
    }

    let language = language_of(context.api, user).await;
    let text = Text::new(&words(language, &author, team, updates, &context.api.url))?;
    Ok(context.api.service.notify_once(user, &format!("shifts-{changed_at}"), text).await?)
}

/// The change is stored already, so a failure is only logged. A person without access to the team learns nothing.
pub(super) async fn notify(context: &Context<'_>, before: &TeamView, after: &TeamView, changed_at: Timestamp) {
    let mut updates = differences(&before.team, &after.team, team_now(context.api));
    updates.retain(|user, _| before.people.iter().chain(&after.people).any(|one| one.user == *user && one.can_ring));

    let team = literal(after.handle.as_str());
    let posts = async {
        for (user, own) in &updates {
            if let Err(error) = post(context, user, changed_at, &team, own).await {
                log::warn!("on call: a person is not notified of a changed shift: {}", error.detail());
            }
        }
    };

    if timeout(WAIT_MAX, Box::pin(posts)).await.is_err() {
        log::warn!("on call: some people are not notified of changed shifts, because the cluster is slow");
    }
}
