//! Tests of the rules that no cluster can reach within a test's time.

use super::*;
use crate::maintenance::chores::Chores;
use lockstep_actors::gateway::CertificateSeen;

const DAY_S: u64 = 86_400;

#[test]
fn the_names_of_the_kinds_are_those_of_the_json() {
    for kind in [Kind::NoQuorum, Kind::NoBackup, Kind::Dns, Kind::Settings, Kind::Unanswered, Kind::OnCall] {
        assert_eq!(serde_json::json!(kind), Kind::NAMES[kind as usize]);
    }
}

#[test]
fn a_given_certificate_is_named_30_days_before_its_end_and_an_ordered_one_at_its_end() {
    let seen = |process: &str, ends_at| CertificateSeen { process: process.into(), port: "clients".into(), ends_at };
    let ends = [("a", 131), ("b", 129), ("c", 99), ("ordered", 103), ("ordered-too", 99)];
    let certificates = ends.map(|(process, day)| seen(process, day * DAY_S)).into_iter().chain([seen("z", u64::MAX)]);
    let report = ClusterReport { certificates: certificates.collect(), ..ClusterReport::default() };
    let chores = r#"{"certificate": {"ordered": {"Ok": null}, "ordered-too": {"Ok": null}}}"#;
    let chores: Chores = serde_json::from_str(chores).expect("chores");
    let found = of_machines::certificates(&report, Some(&chores), Timestamp(100 * DAY_S * 1_000_000));
    let expected = [
        "the certificate that b shows clients ends on 1970-05-10",
        "the certificate that c shows clients ended on 1970-04-10",
        "the certificate that ordered-too shows clients ended on 1970-04-10",
    ];
    assert_eq!(Vec::from_iter(found.into_iter().map(|problem| problem.cause)), expected);
}

#[test]
fn a_team_that_had_backups_and_has_none_has_a_problem() {
    let kinds = |last_day: Option<u64>| {
        let mut stored = Stored { has_accounts: true, ..Stored::default() };
        stored.backups.last_at = last_day.map(|day| Timestamp(day * DAY_S * 1_000_000));
        let found = of_services::all(&ClusterReport::default(), &stored, Timestamp(100 * DAY_S * 1_000_000));
        Vec::from_iter(found.into_iter().map(|problem| problem.kind))
    };
    assert_eq!([None, Some(95), Some(90)].map(kinds), [vec![Kind::NoBackup], vec![], vec![Kind::Backup]]);
}
