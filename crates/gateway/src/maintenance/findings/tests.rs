//! Timelines of findings, in rounds of ten seconds.

use super::*;
use crate::maintenance::problems::Kind;
use std::time::Instant;

fn problem() -> Finding {
    Finding::from(&Problem::new(Kind::Down, "a", "", ""))
}

fn risk(id: &str) -> Finding {
    Finding { id: id.to_owned(), severity: Severity::Risk, ..problem() }
}

/// Each character is one round: `x` with the finding, `r` with a restart of the gateway, `a` with an acceptance, and `?`
/// without a new survey of the risks. Returns the rounds with a message, and the record.
fn run(finding: &Finding, rounds: &str) -> (Vec<(usize, String)>, KnownFindings) {
    let start = Instant::now();
    let mut seen = Sightings::new(start);
    let mut findings = KnownFindings::default();
    let mut told = Vec::new();
    for (number, round) in (0..).zip(rounds.chars()) {
        let (now, at) = (start + ROUND * number, Timestamp(u64::from(number) * 10_000_000));
        match round {
            'r' => seen = Sightings::new(now),
            'a' => findings.accept_risk(&finding.id, Some(UserName::anonymous()), at),
            '?' => {}
            _ => seen.risks_surveyed_at = Some(at),
        }

        seen.add_round((round == 'x').then(|| finding.clone()), now);
        findings.update(&seen, at);
        told.extend(findings.outbox.drain(..).map(|notification| (number as usize, notification.title)));
    }
    (told, findings)
}

#[test]
fn a_problem_and_its_end_are_told_once_within_two_minutes() {
    assert_eq!(run(&problem(), "xx..........").0, [], "a restart of a machine is no problem");
    assert_eq!(run(&problem(), "xxxxrxx........").0, [(2, "Problem".into()), (12, "Resolved".into())]);
}

#[test]
fn a_problem_that_comes_and_goes_is_not_told_each_time() {
    assert_eq!(run(&problem(), &"x...".repeat(50)).0, [(8, "Problem".into())]);
    let (told, _) = run(&problem(), &("xxx.........".repeat(50) + &".".repeat(360)));
    let titles = told.into_iter().map(|(_, title)| title);
    assert_eq!(Vec::from_iter(titles), ["Problem", "Resolved", "Problem again", "Resolved"]);
}

#[test]
fn a_risk_is_told_once_and_again_only_if_it_returns() {
    let (told, findings) = run(&risk("no_mail"), "xxxxrxxxx......xxx");
    assert_eq!(told, [(2, "Risk".into()), (17, "Risk".into())]);
    assert_eq!(findings.reported_problems().count(), 0, "it rings nobody");
}

#[test]
fn an_acceptance_lasts_until_a_later_survey_misses_its_risk() {
    let is_accepted = |rounds| {
        let (told, findings) = run(&risk("no_mail"), rounds);
        assert_eq!(told, []);
        findings.accepted_by("no_mail").is_some()
    };

    assert!(is_accepted(".......a?????xxxx"), "it was accepted before this gateway saw it");
    assert!(is_accepted("xaxxr?????????"), "the survey fails after a restart");
    assert!(!is_accepted("xaxx......x"));
}

#[test]
fn many_risks_push_no_problem_out_of_the_outbox() {
    let start = Instant::now();
    let (mut seen, mut findings) = (Sightings::new(start), KnownFindings::default());
    for round in 0..3 {
        let risks = (0..OUTBOX_MAX).map(|number| risk(&format!("secrets-{number}")));
        seen.add_round(risks.chain([problem()]), start + ROUND * round);
    }

    let mut titles = Vec::new();
    for round in 0..3 {
        findings.update(&seen, Timestamp(round));
        titles.extend(findings.outbox.drain(..).map(|notification| notification.title));
    }
    assert_eq!((titles[0].as_str(), titles.len()), ("Problem", OUTBOX_MAX + 1));
}
