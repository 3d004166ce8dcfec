//! The access that a deactivation by SCIM withholds: its return, and its destruction.

use crate::testing::prelude::*;

fn set_active(cluster: &mut Cluster, is_active: bool) {
    let person = Person { id: "1".into(), login: "kim".into(), is_active, ..Person::default() };
    let change = PersonChange::Update { person, user: user("kim"), is_guest: false, replaces: String::new() };
    cluster.operate(ChangePeople { source: Source::Scim, changes: vec![change] });
}

/// SCIM has deactivated the admin kim, who had a password and the token 21.
fn after_a_wrong_run(version: u16) -> Cluster {
    let mut cluster = Cluster::team(version);
    let person = Person { id: "1".into(), login: "kim".into(), is_active: true, ..Person::default() };
    let changes = vec![PersonChange::List { person, wish: user("kim"), is_guest: false }];
    cluster.operate(ChangePeople { source: Source::Scim, changes });
    cluster.operate(ChangeUser { user: user("kim"), change: UserChange::Admin(true).into() });
    cluster.operate(CreatePasswordLink { user: user("kim"), link: token(20).into() });
    cluster.done("kim", Proof::Token(token(20)), use_link(20));
    cluster.operate(CreateToken { user: user("kim"), token: token(21).into(), kind: program(Scope::All).into() });

    set_active(&mut cluster, false);
    cluster
}

/// The role, the password and the token.
fn access(cluster: &Cluster) -> [bool; 3] {
    let account = profile(cluster, "kim").account;
    [account.is_admin, account.has_password, cluster.reads("kim", Proof::Token(token(21)))]
}

fn bring_back(cluster: &mut Cluster) -> Result<Outcome, Refusal> {
    cluster.by("ada", BringBack { user: user("kim") })
}

fn withheld(cluster: &Cluster) -> Vec<WithheldAccess> {
    export::read(&cluster.disk, &ReadWithheld).expect("reads").expect("an answer")
}

#[test]
fn only_an_admin_brings_the_access_back_also_after_two_wrong_runs() {
    let mut cluster = after_a_wrong_run(13);
    assert_eq!(access(&cluster), [false; 3]);
    assert_eq!(bring_back(&mut cluster), refused(PeopleRefusal::StillInactive(user("kim")).into()));

    for is_active in [true, false, true] {
        set_active(&mut cluster, is_active);
        assert_eq!(access(&cluster), [false; 3]);
    }
    assert_eq!(cluster.by("bob", BringBack { user: user("kim") }), refused(Refusal::AdminNeeded));

    bring_back(&mut cluster).expect("brought back");
    assert_eq!(access(&cluster), [true; 3]);
    assert_eq!(withheld(&cluster), []);
}

#[test]
fn a_block_an_erasure_a_stolen_account_and_the_week_destroy_it() {
    let kim = || user("kim");
    for way in 0..4 {
        let mut cluster = after_a_wrong_run(13);
        let timer = Timer { due_at: withheld(&cluster)[0].until, task: Task::DestroyWithheld(kim()) };
        if way == 3 {
            set_active(&mut cluster, true);
        }

        let actions: [Action; 4] = [
            DisableUser { user: kim() }.into(),
            EraseProfile { user: kim() }.into(),
            FireTimer { timer: timer.into() }.into(),
            ResetStolen(CreatePasswordLink { user: kim(), link: token(22).into() }).into(),
        ];
        cluster.operate(actions[way].clone());
        assert_eq!(bring_back(&mut cluster), refused(PeopleRefusal::NothingWithheld(kim()).into()), "{way}");
    }
}

#[test]
fn a_hold_outlasts_the_directorys_changes_and_destroys_nothing() {
    let mut cluster = after_a_wrong_run(13);
    set_active(&mut cluster, true);
    bring_back(&mut cluster).expect("brought back");

    let hold = ChangePeople { source: Source::Scim, changes: vec![PersonChange::Hold(user("kim"))] };
    cluster.operate(hold);
    set_active(&mut cluster, true);
    assert!(profile(&cluster, "kim").account.is_disabled);
    assert_eq!(access(&cluster), [false; 3]);

    cluster.operate(UnblockUser { user: user("kim") });
    bring_back(&mut cluster).expect("brought back");
    assert_eq!(access(&cluster), [true; 3]);
}

#[test]
fn version_12_withholds_nothing() {
    assert_eq!(withheld(&after_a_wrong_run(12)), []);
}
