//! The rings of a team whose people the directory has suspended.

use super::Night;
use crate::testing::prelude::*;

/// The directory takes the account over by its address, and then sets its state.
fn set_active(night: &mut Night, name: &str, is_active: bool) {
    let address = EmailAddress::new(&format!("{name}@example.org")).expect("an address");
    if profile(&night.cluster, name).attributes.email.is_none() {
        night.cluster.operate(ChangeEmail { user: user(name), change: EmailChange::Assign(address.clone()).into() });
    }

    let person = Person { id: name.into(), login: name.into(), address: Some(address), is_active, ..Person::default() };
    let changes = vec![PersonChange::List { person, wish: user(name), is_guest: false }];
    night.cluster.operate(ChangePeople { source: Source::Ldap, changes });
}

fn rung_by(night: &mut Night, key: &str) -> Vec<UserName> {
    let id = night.fire(key);
    night.story(id).alert.ringing
}

#[test]
fn a_rotation_skips_a_suspended_person_and_gets_them_back_with_their_phone() {
    let mut night = Night::with_devices(&["ada", "bob", "eve"]);
    night.cluster.upgrade(14);
    let mut rotation =
        night.cluster.read("ada", ReadOnCallTeams { team: None }).expect("reads").remove(0).team.rotation;
    rotation.people.push(user("eve"));
    night.by("ada", ChangeOnCallTeam { team: night.team, change: OnCallChange::Rotation(rotation).into() });
    assert_eq!(rung_by(&mut night, "a"), [user("bob")]);

    set_active(&mut night, "bob", false);
    assert!(night.cluster.read("operator", ReadRings { user: user("bob") }).expect("reads").ringing.is_empty());
    assert_eq!(rung_by(&mut night, "b"), [user("eve")]);

    set_active(&mut night, "eve", false);
    assert_eq!(rung_by(&mut night, "c"), [user("ada")], "the admin replaces a team that is wholly suspended");

    for name in ["bob", "eve"] {
        set_active(&mut night, name, true);
        night.by("ada", BringBack { user: user(name) });
    }
    assert_eq!(rung_by(&mut night, "d"), [user("bob")], "without a device, the next step would fire at once");
}

#[test]
fn the_admins_learn_which_sources_a_leaver_knows() {
    let mut night = Night::new();
    night.cluster.upgrade(14);
    let secret = Some(Packed(vec![b'x'; 32]));
    let edit = OnCallChange::EditSource { id: night.source, name: None, secret, period_s: None, now: Timestamp(0) };
    night.by("eve", ChangeOnCallTeam { team: night.team, change: edit.into() });

    for name in ["bob", "eve"] {
        night.cluster.operate(DisableUser { user: user(name) });
    }
    let timers = night.cluster.read("operator", ReadTimers { after: None }).expect("reads");
    let name = Label::new("Alertmanager").expect("a name");
    let notice = AccountNotice::SourceKnown(user("eve"), night.source, name);
    let for_admins =
        timers.into_iter().filter(|timer| matches!(&timer.task, Task::Tell(to, _) if *to == UserName::operator()));
    assert_eq!(Vec::from_iter(for_admins.map(|timer| timer.task)), [Task::Tell(UserName::operator(), notice.into())]);
}
