//! Lists of alerts, one alert with its timeline, a person's rings, and the results of a test.

use super::index::{self, Listed};
use super::records::{ALERTS_PAGE_MAX, AlertRing, TestRing, TestRound};
use super::{find, held, require_visible, rings, timeline, trial};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::memo::{self, Fact};
use crate::table::overlay::{Overlay, decode};
use crate::table::stamps::ALERTS;
use crate::table::{keys, scan};
use crate::types::alerts::{Alert, AlertCard, TimelineEntry};
use crate::types::ids::{AlertId, SourceId, TeamId};
use crate::types::model::Page;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use crate::{accounts, on_call};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The rings that come with their alerts.
const DESCRIBED_MAX: usize = 20;
const OWED_PEOPLE_MAX: usize = 1_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum AlertList {
    Open,
    Resolved,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlertPage {
    pub alerts: Vec<Alert>,
    /// The `before` of the next page.
    pub next: Option<AlertId>,
    /// The three counts cover all visible open alerts of the chosen teams, whichever list and page was read.
    pub open: u32,
    pub firing: u32,
    pub unanswered: u32,
}

/// The alerts that the caller may see, newest first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAlerts {
    pub list: AlertList,
    pub team: Option<TeamId>,
    pub before: Option<AlertId>,
    /// 0 gives only the counts.
    pub limit: u32,
}

fn sections(store: &Overlay<'_>, reader: Reader<'_>, list: &str, wanted: Option<TeamId>) -> Result<Vec<Vec<u8>>> {
    let mut sections = Vec::new();
    for Listed { channel, team, .. } in index::heads(store, list)? {
        if wanted.is_none_or(|wanted| wanted == team) && reader.may_see(store, &channel)? {
            sections.push(index::section(list, &channel, team));
        }
    }
    Ok(sections)
}

impl AlertPage {
    fn count(&mut self, listed: &Listed) {
        self.open += 1;
        self.firing += u32::from(listed.is_firing);
        self.unanswered += u32::from(listed.is_unanswered);
    }
}

/// The numbers of open, firing and unanswered alerts in a section.
fn counts(store: &Overlay<'_>, section: &[u8]) -> Result<[u32; 3]> {
    let name = format!("{ALERTS}\0{}", section.escape_ascii());
    memo::recall(store.memo(), Fact::AlertCounts, name.as_str(), || {
        let mut page = AlertPage::default();
        store.records::<Listed>(&keys::under(section, None))?.iter().for_each(|listed| page.count(listed));
        Ok([page.open, page.firing, page.unanswered])
    })
}

impl Read for ReadAlerts {
    type Output = AlertPage;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(on_call::read_right(caller))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<AlertPage, Failure> {
        let reader = on_call::widened(reader);
        let mut page = AlertPage::default();
        let open = sections(store, reader, index::OPEN, self.team)?;
        for section in &open {
            let [open, firing, unanswered] = counts(store, section)?;
            page.open += open;
            page.firing += firing;
            page.unanswered += unanswered;
        }

        let sections = match self.list {
            AlertList::Open => open,
            AlertList::Resolved => sections(store, reader, index::DONE, self.team)?,
        };
        let limit = ALERTS_PAGE_MAX.min(self.limit as usize);
        let bounds =
            Page { limit: self.limit, before: self.before.map(Timestamp::from), after: None, ascending: false };
        let mut ids = BTreeSet::<Timestamp>::new();
        for section in sections {
            let range = keys::ids(section, &bounds);
            ids.extend(scan::take(store.kv(), &range, (limit + 1, Direction::Forward), |key, _| keys::id_of(key))?);
        }

        for id in ids.iter().rev().take(limit).copied().map(AlertId) {
            page.alerts.extend(find(store, id)?);
            page.next = (ids.len() > limit).then_some(id);
        }
        Ok(page)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct OpenAlerts {
    pub page: AlertPage,
    /// The last operation that has changed one of all open alerts.
    pub revision: Timestamp,
    /// With `ReadOpenAlerts::with_ids`, all of them in their order. The firing ones come first.
    pub ids: Vec<AlertId>,
}

/// The open alerts that the caller may see: those that ring, then the quiet ones, then the acknowledged ones.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadOpenAlerts {
    pub team: Option<TeamId>,
    /// The `next` of the previous page.
    pub after: Option<AlertId>,
    pub limit: u32,
    pub with_ids: bool,
}

impl Read for ReadOpenAlerts {
    type Output = OpenAlerts;

    const COST: Cost = Cost::Scan;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(on_call::read_right(caller))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<OpenAlerts, Failure> {
        let mut found = OpenAlerts::default();
        let mut ranked = BTreeSet::new();
        for section in sections(store, on_call::widened(reader), index::OPEN, self.team)? {
            for (key, value) in store.pairs(&keys::under(&section, None))? {
                let listed: Listed = decode(&key, &value)?;
                let id = keys::id_of(&key)?;
                found.page.count(&listed);
                found.revision = found.revision.max(listed.changed_at).max(id);
                ranked.insert((!listed.is_firing, listed.is_quiet, Reverse(AlertId(id))));
            }
        }

        // If the last alert of a page is gone, the next page repeats alerts rather than skip some.
        let ids = Vec::from_iter(ranked.into_iter().map(|(.., Reverse(id))| id));
        let start = ids.iter().position(|id| Some(*id) == self.after).map_or(0, |cursor| cursor + 1);
        let limit = ALERTS_PAGE_MAX.min(self.limit as usize);
        for &id in ids.iter().skip(start).take(limit) {
            found.page.alerts.extend(find(store, id)?);
            found.page.next = (ids.len() > start + limit).then_some(id);
        }
        Ok(OpenAlerts { ids: if self.with_ids { ids } else { Vec::new() }, ..found })
    }
}

/// The card of the firings that wait under a key. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadHeldCard {
    pub source: SourceId,
    /// Boxed to keep `Query` small.
    pub key: Box<[u8; 32]>,
}

impl Read for ReadHeldCard {
    type Output = Option<AlertCard>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Option<AlertCard>, Failure> {
        Ok(held::of(store, self.source, &self.key)?.map(|held| held.card))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AlertStory {
    pub alert: Alert,
    /// Oldest first.
    pub timeline: Vec<TimelineEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAlert {
    pub id: AlertId,
}

impl Read for ReadAlert {
    type Output = AlertStory;

    const COST: Cost = Cost::Page;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(on_call::read_right(caller))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<AlertStory, Failure> {
        let reader = on_call::widened(reader);
        let alert = require_visible(store, reader, self.id)?;
        Ok(AlertStory { alert, timeline: timeline::of(store, self.id)? })
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rings {
    /// Newest first, as `owed`.
    pub ringing: Vec<AlertRing>,
    /// The alerts of the first 20 rings. A test has none.
    pub alerts: Vec<Alert>,
    pub owed: Vec<AlertRing>,
    pub test: Option<TestRing>,
}

/// A ring reveals no more than its person may read now. So a ring for a channel that the person has left counts as
/// stopped.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadRings {
    pub user: UserName,
}

impl ReadRings {
    fn list(&self, store: &Overlay<'_>, list: &str) -> Result<Vec<AlertRing>> {
        let stored = rings::of(store, list, &self.user)?;
        let mut hidden = Vec::new();
        for channel in BTreeSet::from_iter(stored.iter().filter_map(|(_, channel)| channel.clone())) {
            if !on_call::can_ring(store, &channel, &self.user)? {
                hidden.push(Some(channel));
            }
        }

        let all = stored.into_iter();
        Ok(all
            .map(|(ring, channel)| AlertRing { is_stop: ring.is_stop || hidden.contains(&channel), ..ring })
            .collect())
    }
}

impl Read for ReadRings {
    type Output = Rings;

    const COST: Cost = Cost::Page;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Rings, Failure> {
        if matches!(reader, Reader::Assistant(..)) {
            return Ok(Rings::default());
        }

        let mut ringing = self.list(store, rings::RINGING)?;
        ringing.retain(|ring| !ring.is_stop);
        let mut alerts = Vec::new();
        for ring in ringing.iter().take(DESCRIBED_MAX) {
            alerts.extend(find(store, ring.alert)?);
        }
        Ok(Rings { ringing, alerts, owed: self.list(store, rings::OWED)?, test: trial::last_of(store, &self.user)? })
    }
}

/// Up to 1,000 people to whom a ring or a stop is owed, by name. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadOwed {
    pub after: Option<UserName>,
}

impl Read for ReadOwed {
    type Output = Vec<UserName>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<UserName>, Failure> {
        let mut people: Vec<UserName> = Vec::new();
        while people.len() < OWED_PEOPLE_MAX {
            let Some(user) = rings::next_owed(store, people.last().or(self.after.as_ref()))? else { break };
            people.push(user);
        }
        Ok(people)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestResults {
    pub round: Option<TestRound>,
    /// Each person's last test, which can be later than the round.
    pub people: Vec<(UserName, TestRing)>,
}

/// The last test of a team, or of everybody. It is empty unless the caller is an admin, or may edit that team.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadTestRound;

fn may_see_round(store: &Overlay<'_>, reader: Reader<'_>, round: &TestRound) -> Result<bool> {
    let user = match reader {
        Reader::Unrestricted => return Ok(true),
        Reader::User(None) | Reader::Assistant(..) => return Ok(false),
        Reader::User(Some(user)) => user,
    };
    if accounts::is_admin(store, user)? {
        return Ok(true);
    }

    let Some(id) = round.team else { return Ok(false) };
    let Some(team) = on_call::team(store, id)? else { return Ok(false) };
    Ok(reader.may_see(store, &team.channel)? && on_call::may_edit(store, &team, user)?)
}

impl Read for ReadTestRound {
    type Output = TestResults;

    const COST: Cost = Cost::Page;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(on_call::read_right(caller))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<TestResults, Failure> {
        let reader = on_call::widened(reader);
        let mut results = TestResults::default();
        if let Some(round) = trial::round(store)?
            && may_see_round(store, reader, &round)?
        {
            for user in &round.people {
                results.people.extend(trial::last_of(store, user)?.map(|test| (user.clone(), test)));
            }
            results.round = Some(round);
        }
        Ok(results)
    }
}
