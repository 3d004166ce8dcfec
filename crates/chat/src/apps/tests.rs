//! Tests of the records of apps.

use crate::testing::prelude::*;

fn change(name: &str, change: AppChange) -> ChangeApp {
    ChangeApp { name: UserName::new(name).expect("a name"), change: change.into() }
}

fn add(name: &str) -> ChangeApp {
    let title = Label::new("/deploy").expect("a label");
    let settings = AppSettings { commands: vec![title.clone()], title, json: String::new() };
    let secrets = AppSecrets { token: TokenHash([77; 32]), signing_secret: Concealed(String::new()) };
    change(name, AppChange::Add { settings, secrets, position: "1-1".to_owned() })
}

fn stored(cluster: &Cluster) -> StoredApp {
    let found = cluster.read_by("operator", ReadApps::All.into());
    let Ok(Found::Apps(mut apps)) = found else { panic!("{found:?}") };
    apps.pop().expect("an app")
}

#[test]
fn only_one_of_two_apps_gets_a_command() {
    let mut cluster = Cluster::team(10);
    let both = ["one", "two"].map(|name| cluster.operation("ada", Proof::Gateway, add(name)));
    cluster.assert_first_invalidates_second(both);
}

#[test]
fn an_admin_neither_reads_the_secrets_nor_allows_an_address() {
    let mut cluster = Cluster::team(10);
    cluster.operate(add("one"));
    let allow = change("one", AppChange::Allow(Vec::new()));
    assert_eq!(cluster.try_it("ada", Proof::Gateway, allow), refused(Refusal::AdminNeeded));
    assert_eq!(cluster.read("ada", ReadApps::All), Err(Refusal::AdminNeeded));
}

#[test]
fn progress_needs_the_lease_and_does_not_pass_to_a_later_app_of_the_name() {
    let mut cluster = Cluster::team(10);
    let first = cluster.operate(add("one"));
    let lease =
        cluster.operate(TakeLease { job: JobName::Apps, holder: Label::new("a").expect("a name"), replaces: None });
    let progress = AppProgress { gap_at: Some(lease), ..AppProgress::default() };
    let save = |lease| SaveAppProgress { lease, apps: vec![(add("one").name, first, progress.clone())] };
    let has_trouble =
        |cluster: &Cluster| cluster.read("ada", ReadJobs).expect("jobs")[&JobName::Apps].progress.trouble.is_some();
    assert_eq!(cluster.try_it("operator", Proof::Operator, save(first)), refused(Refusal::LeaseLost));
    cluster.operate(save(lease));
    assert!(has_trouble(&cluster));
    cluster.operate(change("one", AppChange::Remove));
    cluster.operate(add("one"));
    cluster.operate(save(lease));
    assert!(!has_trouble(&cluster));
}

#[test]
fn an_app_is_active_only_while_it_has_a_token() {
    let mut cluster = Cluster::team(10);
    let id = cluster.operate(add("one"));
    assert!(stored(&cluster).is_active);
    cluster.operate(RevokeToken { user: add("one").name, id: TokenId(id) });
    assert!(!stored(&cluster).is_active);
    let secrets = AppSecrets { token: TokenHash([78; 32]), signing_secret: Concealed(String::new()) };
    cluster.operate(change("one", AppChange::Renew(secrets)));
    assert!(stored(&cluster).is_active);
}

#[test]
fn late_events_need_the_lease_and_end_with_their_app() {
    let mut cluster = Cluster::team(11);
    let created_at = cluster.operate(add("one"));
    let lease =
        cluster.operate(TakeLease { job: JobName::Apps, holder: Label::new("a").expect("a name"), replaces: None });
    let save = |lease, added: &[u64], removed: &[u64]| {
        let added = added.iter().map(|&id| LateEvent { id, change: vec![7] }).collect();
        let changes = LateChanges { added, removed: removed.to_vec() }.into();
        SaveLateEvents { lease, app: add("one").name, created_at, changes }
    };
    let ids = |cluster: &Cluster, after| {
        let found = cluster.read_by("operator", ReadLateEvents { app: add("one").name, after }.into());
        let Ok(Found::LateEvents(events)) = found else { panic!("{found:?}") };
        Vec::from_iter(events.iter().map(|event| event.id))
    };
    assert_eq!(cluster.try_it("operator", Proof::Operator, save(created_at, &[1], &[])), refused(Refusal::LeaseLost));
    cluster.operate(save(lease, &[u64::MAX, 0, 2], &[]));
    cluster.operate(save(lease, &[3], &[2]));
    assert_eq!(ids(&cluster, None), [0, 3, u64::MAX]);
    assert_eq!(ids(&cluster, Some(0)), [3, u64::MAX]);
    assert!(ids(&cluster, Some(u64::MAX)).is_empty());
    assert_eq!(cluster.read("ada", ReadLateEvents { app: add("one").name, after: None }), Err(Refusal::AdminNeeded));
    cluster.operate(change("one", AppChange::Remove));
    cluster.operate(add("one"));
    cluster.operate(save(lease, &[4], &[]));
    assert!(ids(&cluster, None).is_empty());
}

#[test]
fn an_app_does_not_inherit_the_limit_of_a_removed_one() {
    let mut cluster = Cluster::team(11);
    cluster.operate(LimitApp { change: add("one").into() });
    cluster.operate(change("one", AppChange::Remove));
    cluster.operate(add("one"));
    assert_eq!(profile(&cluster, "one").attributes.reach, None);
}
