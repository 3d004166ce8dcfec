//! The tools for alerts. They only read: an agent that acknowledged an alert would let its people sleep.

use super::finding::compact;
use super::messages::{PAGE_BYTES_MAX, link, time};
use super::{Outcome, Refused, Session, Tool, limit, optional_id};
use lockstep_actors::wall_clock::now;
use lockstep_alerts::shifts::{named, shift_at, unreachable};
use lockstep_chat::{Alert, AlertId, AlertList, ReadAlerts, ReadOnCallTeams, TeamView};
use lockstep_gateway::json::Id;
use lockstep_gateway::json::alerts::AlertJson;
use lockstep_parse::{instants, names};
use lockstep_protocol::ids::Timestamp;
use serde::Deserialize;
use serde_json::{Value, json};
use utoipa::ToSchema;

/// Lists the open alerts of on-call teams, the newest first. An alert is a message: give its `id` to read_thread, or to
/// send_message as `thread_id`. You cannot acknowledge or resolve it.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct ListAlerts {
    /// With true, it lists the resolved alerts instead.
    #[serde(default, deserialize_with = "super::arguments::flag")]
    resolved: Option<bool>,
    /// Only the alerts of this `team` from who_is_on_call.
    team: Option<String>,
    /// The most alerts, up to 100. The default is 20.
    #[serde(default, deserialize_with = "super::arguments::number")]
    limit: Option<u32>,
    /// The `next_cursor` of the previous page.
    cursor: Option<String>,
}

fn card(url: &str, alert: &Alert) -> Value {
    let mut json = json!(AlertJson::from(alert));
    json["link"] = json!(link(url, &alert.channel, alert.id.0, &[]));
    compact(json)
}

/// Ends a page of large cards early. Returns the cursor of the next page, which is `next` if all cards fit.
fn cut(cards: &mut Vec<Value>, next: Option<Timestamp>) -> Value {
    let mut bytes = 0;
    let last = cards.iter().position(|card| {
        bytes += card.to_string().len();
        bytes >= PAGE_BYTES_MAX
    });

    let Some(last) = last.filter(|last| last + 1 < cards.len()) else { return json!(next.map(Id)) };
    cards.truncate(last + 1);
    cards[last]["id"].clone()
}

impl Tool for ListAlerts {
    const NAME: &str = "list_alerts";
    const TITLE: &str = "List alerts";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let context = &session.context;
        let before = optional_id("cursor", self.cursor.as_deref())?;
        let list = if self.resolved == Some(true) { AlertList::Resolved } else { AlertList::Open };
        let team = match self.team.as_deref().map(|name| name.trim().trim_start_matches('@')) {
            None | Some("") => None,
            Some(name) => {
                Some(named(context.read(ReadOnCallTeams { team: None }).await?, &names::handle(name)?)?.team.id)
            }
        };

        let page =
            context.read(ReadAlerts { list, team, before: before.map(AlertId), limit: limit(self.limit) }).await?;
        let mut cards = Vec::from_iter(page.alerts.iter().map(|alert| card(&context.api.url, alert)));
        let next_cursor = cut(&mut cards, page.next.map(Timestamp::from));

        let mut result = compact(json!({ "open": page.open, "firing": page.firing, "next_cursor": next_cursor }));
        result["alerts"] = json!(cards);
        Ok(Outcome { count: cards.len(), ..Outcome::of(&result) })
    }
}

/// Names the person on call in each team, the end of the shift, and the next person. `unreachable` means that this
/// person has no working device now. A message or a mention does not ring anybody.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub struct WhoIsOnCall {
    /// RFC 3339 with an offset, such as `2027-03-09T09:00:00+01:00`. The default is now. Past shifts follow from today's
    /// rotation, so they can be wrong.
    at: Option<String>,
}

fn duty(view: &TeamView, at: Timestamp) -> Value {
    let shift = shift_at(&view.team, at);
    let is_unreachable = shift.user.as_ref().is_some_and(|user| unreachable(view, now()).contains(user));

    let mut json = compact(json!({
        "team": view.team.group, "handle": view.handle, "title": view.title, "channel": view.team.channel,
        "until": time(shift.until), "instead_of": shift.instead_of, "next": shift_at(&view.team, shift.until).user,
        "unreachable": is_unreachable,
    }));
    // A null says that nobody is on call.
    json["on_call"] = json!(shift.user);
    json
}

impl Tool for WhoIsOnCall {
    const NAME: &str = "who_is_on_call";
    const TITLE: &str = "See who is on call";

    async fn run(self, session: &Session<'_>) -> Result<Outcome, Refused> {
        let at = match self.at.as_deref() {
            None | Some("") => now(),
            Some(text) => instants::of_field("at", text)?,
        };

        let views = session.context.read(ReadOnCallTeams { team: None }).await?;
        let teams = Vec::from_iter(views.iter().map(|view| duty(view, at)));
        Ok(Outcome { count: teams.len(), ..Outcome::of(&json!({ "at": time(at), "teams": teams })) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_of_large_alerts_goes_on_after_its_last_one() {
        let large = |id: &str| json!({ "id": id, "text": "x".repeat(PAGE_BYTES_MAX / 2) });
        let mut cards = vec![large("3"), large("2"), large("1")];
        assert_eq!(cut(&mut cards, None), "2");
        assert_eq!(cards.len(), 2);

        assert_eq!(cut(&mut cards, None), Value::Null);
        assert_eq!(cut(&mut cards, Some(Timestamp(2))), "0000000000.000002");
    }
}
