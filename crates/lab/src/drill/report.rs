//! The result and the verdict of a drill, as text and as JSON. `page.rs` renders them as HTML.

use super::alerts::Escalations;
use super::finale::Shows;
use super::followers::Followed;
use super::guests::Private;
use super::scribe::Content;
use serde::Serialize;
use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

/// One fault and its effects. Points in time count from the start of the drill.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Round {
    /// From 1.
    pub number: u32,
    pub fault: &'static str,
    pub target: String,
    pub began_ms: u64,
    /// When the fault was completely undone.
    pub lifted_ms: u64,
    /// The time from `lifted_ms` until every gateway had answered a new write. `None` on timeout.
    pub served_ms: Option<u64>,
    /// The time from `lifted_ms` until the view was complete again. `None` on timeout.
    pub whole_ms: Option<u64>,
    /// The longest time without an answered write, from `began_ms` until the cluster had recovered.
    pub stall_ms: u64,
    pub trouble: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ViewSeen {
    /// When the view was first seen, from the start of the drill.
    pub at_ms: u64,
    pub number: u64,
    pub primary: u32,
    pub replicas: Vec<u32>,
    /// The cluster's reason for the view change.
    pub text: Option<String>,
}

/// One second of the load.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Second {
    /// Writes that were answered.
    pub writes: u32,
    /// Reads that were answered.
    pub reads: u32,
    /// Tries that failed, were refused, or not answered.
    pub failed: u32,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct Report {
    pub seed: u64,
    /// The numbers of data nodes and gateways, as text.
    pub cluster: String,
    pub seconds: f64,
    /// A round fails if its `served_ms` exceeds this.
    pub limit_ms: u64,
    pub rounds: Vec<Round>,
    /// Faults that could not be done here, and why.
    pub skipped: Vec<String>,
    /// Answered calls that were checked, by kind.
    pub checked: BTreeMap<&'static str, u64>,
    /// Calls with an unknown outcome.
    pub unknown: u64,
    /// Calls that certainly had no effect.
    pub refused: u64,
    pub retries: u64,
    /// Reads that could have seen more than one version of a star.
    pub choices: usize,
    pub check_ms: u64,
    pub violations: usize,
    /// The first violations, each with its calls.
    pub told: Vec<String>,
    /// The result of the final reads through each gateway.
    pub gateways: Vec<Shows>,
    /// The result of each follower of events.
    pub followed: Vec<Followed>,
    /// The findings about the private channel, if the drill has accounts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub private: Option<Private>,
    /// The findings about deletions, threads, extras, search, mentions and read positions.
    pub content: Content,
    /// The findings about S9, if the drill has alerts.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alerts: Option<Escalations>,
    /// Differences between gateways, or between nodes.
    pub troubles: Vec<String>,
    pub views: Vec<ViewSeen>,
    pub load: Vec<Second>,
}

impl Report {
    /// The reasons why the drill failed. Empty if it passed.
    pub fn failures(&self) -> Vec<String> {
        let mut failures = Vec::new();
        if self.violations > 0 {
            failures.push(format!("{} violations", self.violations));
        }
        let wrong = |shows: &&Shows| shows.lost + shows.doubled + shows.reordered + shows.strange > 0;
        failures.extend(
            self.gateways.iter().filter(wrong).map(|shows| format!("{} shows what it must not", shows.gateway)),
        );
        let unread =
            self.gateways.iter().filter_map(|shows| Some(format!("{}: {}", shows.gateway, shows.failure.as_ref()?)));
        failures.extend(unread);
        let wrong = self.followed.iter().filter(|followed| followed.is_wrong());
        failures.extend(wrong.map(|followed| {
            let first = followed.first_missed.as_ref().map(|id| format!("; the first that it missed is {id}"));
            let first = first.unwrap_or_default();
            format!("a follower through {} was not told all events once and in order{first}", followed.gateway)
        }));
        failures.extend(self.private.iter().flat_map(Private::failures));
        failures.extend(self.content.failure());
        failures.extend(self.alerts.iter().flat_map(Escalations::failures));
        for round in &self.rounds {
            let name = format!("round {} ({})", round.number, round.fault);
            match round.served_ms {
                Some(ms) if ms <= self.limit_ms => {}
                Some(ms) => failures.push(format!("{name} served again only after {ms} ms")),
                None => failures.push(format!("{name} did not serve again")),
            }
            if round.whole_ms.is_none() {
                failures.push(format!("{name} left the cluster without one of its members"));
            }
            failures.extend(round.trouble.as_ref().map(|trouble| format!("{name}: {trouble}")));
        }
        failures.extend(self.troubles.iter().cloned());
        if self.checked.get("post").is_none_or(|posts| *posts == 0) {
            failures.push("no post was acknowledged, so nothing was tested".to_owned());
        }
        failures
    }

    /// Answered calls of all kinds.
    pub fn checked_count(&self) -> u64 {
        self.checked.values().sum()
    }

    /// The counts of checked calls, in one line.
    pub fn summary(&self) -> String {
        let kinds: Vec<_> = self.checked.iter().map(|(kind, count)| format!("{count} {kind}")).collect();
        format!(
            "{} answered calls checked in {} ms ({}), {} in doubt, {} refused, {} tries again",
            self.checked_count(),
            self.check_ms,
            kinds.join(", "),
            self.unknown,
            self.refused,
            self.retries
        )
    }
}

pub fn ms(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

pub fn time(ms: Option<u64>) -> String {
    ms.map_or_else(|| "never".to_owned(), |ms| format!("{ms} ms"))
}

impl fmt::Display for Report {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "Drill of {}, seed {}, {:.0} s\n", self.cluster, self.seed, self.seconds)?;
        let head = ["#", "fault", "whom", "lasted", "no write for", "served after", "whole after"];
        let rows = self.rounds.iter().map(|round| {
            let lasted = round.lifted_ms.saturating_sub(round.began_ms);
            [
                round.number.to_string(),
                round.fault.to_owned(),
                round.target.clone(),
                format!("{lasted} ms"),
                format!("{} ms", round.stall_ms),
                time(round.served_ms),
                time(round.whole_ms),
            ]
        });
        table(f, &head, &rows.collect::<Vec<_>>())?;
        self.skipped.iter().try_for_each(|why| writeln!(f, "left out: {why}"))?;
        writeln!(f, "\n{}\n", self.summary())?;
        let rows = self.gateways.iter().map(|shows| {
            let numbers =
                [shows.messages, shows.lost, shows.doubled, shows.reordered, shows.strange].map(|n| n.to_string());
            let [messages, lost, doubled, reordered, strange] = numbers;
            [shows.gateway.clone(), messages, lost, doubled, reordered, strange]
        });
        table(f, &["gateway", "messages", "lost", "doubled", "reordered", "strange"], &rows.collect::<Vec<_>>())?;
        writeln!(f)?;
        let rows = self.followed.iter().map(|of| {
            let numbers = [of.events, of.missed, of.gaps, of.reordered, of.resets].map(|n| n.to_string());
            let [events, missed, gaps, reordered, resets] = numbers;
            [of.gateway.clone(), events, missed, gaps, reordered, resets]
        });
        table(f, &["gateway", "events", "missed", "gaps", "reordered", "resets"], &rows.collect::<Vec<_>>())?;
        writeln!(f, "\n{}", self.content)?;
        if let Some(private) = &self.private {
            writeln!(f, "\n{private}")?;
        }
        if let Some(alerts) = &self.alerts {
            writeln!(f, "\n{alerts}")?;
        }
        self.told.iter().try_for_each(|told| writeln!(f, "\n{told}"))?;
        let failures = self.failures();
        failures.iter().try_for_each(|failure| writeln!(f, "FAILED: {failure}"))?;
        if failures.is_empty() {
            writeln!(f, "\nPassed: one order of all calls explains every answer.")
        } else {
            Ok(())
        }
    }
}

/// Writes a table with text aligned left and numbers aligned right.
fn table<const N: usize>(f: &mut fmt::Formatter<'_>, head: &[&str; N], rows: &[[String; N]]) -> fmt::Result {
    let width = |column: usize| {
        let cells = rows.iter().map(|row| row[column].chars().count());
        cells.chain([head[column].len()]).max().unwrap_or(0)
    };
    let mut line = |cells: [&str; N]| {
        for (column, cell) in cells.into_iter().enumerate() {
            let width = width(column);
            let is_text = matches!(head[column], "fault" | "whom" | "gateway");
            if is_text { write!(f, "{cell:<width$}  ")? } else { write!(f, "{cell:>width$}  ")? }
        }
        writeln!(f)
    };
    line(*head)?;
    rows.iter().try_for_each(|row| line(std::array::from_fn(|column| row[column].as_str())))
}

#[cfg(test)]
pub mod tests {
    use super::*;

    /// A drill that passed.
    pub fn passed() -> Report {
        let round = |number, fault, began_ms| Round {
            number,
            fault,
            target: "node-3".to_owned(),
            began_ms,
            lifted_ms: began_ms + 4_000,
            served_ms: Some(700),
            whole_ms: Some(1_200),
            stall_ms: 300,
            trouble: None,
        };
        let shows = |gateway: &str| Shows { gateway: gateway.to_owned(), messages: 900, ..Shows::default() };
        Report {
            seed: 7,
            cluster: "3 data nodes and 2 gateways".to_owned(),
            seconds: 20.0,
            limit_ms: 10_000,
            rounds: vec![round(1, "kill", 3_000), round(2, "cut-one-way", 12_000)],
            checked: BTreeMap::from([("post", 900), ("history", 500)]),
            gateways: vec![shows("g-1"), shows("g-2")],
            views: vec![ViewSeen { at_ms: 3_100, number: 2, primary: 2, replicas: vec![1, 2], text: None }],
            load: (0..20).map(|at| Second { writes: 40 + at, reads: 30, failed: at % 3 }).collect(),
            content: Content { checked: BTreeMap::from([("threads", 40)]), ..Content::default() },
            ..Report::default()
        }
    }

    fn failures(change: impl FnOnce(&mut Report)) -> Vec<String> {
        let mut report = passed();
        change(&mut report);
        report.failures()
    }

    #[test]
    fn a_drill_is_passed_when_nothing_is_wrong() {
        assert_eq!(passed().failures(), [""; 0]);
        let text = passed().to_string();
        assert!(text.ends_with("Passed: one order of all calls explains every answer.\n"), "{text}");
        assert!(
            text.contains("  2  cut-one-way  node-3  4000 ms") || text.contains("2  cut-one-way  node-3"),
            "{text}"
        );
    }

    #[test]
    fn only_a_drill_with_alerts_reports_them() {
        assert_eq!(serde_json::json!(passed()).get("alerts"), None);

        let report = Report { alerts: Some(Escalations { lost: 2, ..Escalations::default() }), ..passed() };
        assert_eq!(serde_json::json!(report)["alerts"]["lost"], 2);
        assert_eq!(report.failures(), ["alerts: 2 lost"]);
        assert!(report.to_string().contains("2 lost, 0 missed, 0 doubled, 0 after an acknowledgement"), "{report}");
    }

    #[test]
    fn a_drill_fails_for_whatever_is_wrong() {
        assert_eq!(failures(|report| report.violations = 1), ["1 violations"]);
        assert_eq!(failures(|report| report.content.violations = 2), ["content: 2 wrong answers"]);
        assert_eq!(failures(|report| report.content.checked.clear()), ["content: no answer was checked"]);
        assert_eq!(failures(|report| report.gateways[1].lost = 1), ["g-2 shows what it must not"]);
        assert_eq!(failures(|report| report.gateways[0].failure = Some("no answer".into())), ["g-1: no answer"]);
        let late = failures(|report| report.rounds[0].served_ms = Some(10_001));
        assert_eq!(late, ["round 1 (kill) served again only after 10001 ms"]);
        assert_eq!(failures(|report| report.rounds[1].served_ms = None), ["round 2 (cut-one-way) did not serve again"]);
        assert_eq!(failures(|report| report.rounds[1].whole_ms = None).len(), 1);
        assert_eq!(failures(|report| report.rounds[1].trouble = Some("x".into())), ["round 2 (cut-one-way): x"]);
        assert_eq!(failures(|report| report.troubles = vec!["they differ".into()]), ["they differ"]);
        assert_eq!(failures(|report| report.checked.clear()).len(), 1, "nothing was tested");
    }
}
