//! The rings of a team whose people the directory has suspended.

use super::Night;
use crate::sign_in::tests::{provider, visitor};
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

#[test]
fn the_acknowledgement_of_a_person_who_leaves_the_private_channel_ends() {
    for (version, rings) in [(13, false), (14, true)] {
        let mut night = Night::new();
        night.cluster.upgrade(version);
        let id = night.fire("a");
        night.acknowledge("eve", id, None);
        night.pass(1);

        night.by("eve", RemoveMember { channel: night.channel.clone(), member: user("eve") });
        night.pass(1);
        assert_eq!(night.is_rung("bob"), rings, "version {version}");
    }
}

#[test]
fn the_last_person_whom_a_private_channel_can_ring_cannot_leave_it() {
    let mut night = Night::new();
    night.cluster.upgrade(14);
    let mut leave = |name| night.cluster.by(name, RemoveMember { channel: night.channel.clone(), member: user(name) });

    let have_left = ["ada", "eve", "bob"].map(|name| leave(name).is_ok());
    assert_eq!(have_left, [true, true, false]);
    assert_eq!(rung_by(&mut night, "a"), [user("bob")]);
}

fn reset_stolen(night: &mut Night, name: &str) {
    let link = CreatePasswordLink { user: user(name), link: token(99).into() }.into();
    night.cluster.operate(ResetStolenSince { link, since: Timestamp(0) });
}

#[test]
fn a_theft_removes_the_webhook_of_on_call_only_if_the_thief_has_set_it_last() {
    for (setters, is_removed) in [(["operator", "ada"], true), (["ada", "operator"], false)] {
        let mut night = Night::new();
        night.cluster.upgrade(14);
        for by in setters {
            let webhook = (Packed(format!("https://{by}.example").into_bytes()), Packed(vec![b'x'; 32]));
            let change = ChangeOnCallSettings { change: OnCallSetting::Webhook(Some(webhook)).into() };
            night.cluster.done(by, Proof::Operator, change);
        }

        reset_stolen(&mut night, "ada");
        let settings = crate::on_call::settings(&crate::Overlay::new(&night.cluster.disk)).expect("reads");
        let timers = night.cluster.read("operator", ReadTimers { after: None }).expect("reads");
        let notice = AccountNotice::TheftUndone(user("ada"), vec!["ring_setting_changed".to_owned()]);
        let notice = Task::Tell(UserName::operator(), notice.into());
        assert_eq!([settings.webhook_url.is_none(), timers.iter().any(|timer| timer.task == notice)], [is_removed; 2]);
    }
}

#[test]
fn a_theft_ends_the_thiefs_pause_of_a_source() {
    let mut night = Night::new();
    night.cluster.upgrade(14);
    let now = super::second(0);
    let pause = OnCallChange::Pause { id: night.source, until: Some(super::second(3_000)), now };
    night.by("ada", ChangeOnCallTeam { team: night.team, change: pause.into() });
    assert_eq!(rung_by(&mut night, "a"), []);

    reset_stolen(&mut night, "ada");
    night.pass(1);
    assert!(night.is_rung("bob"));
}

#[test]
fn a_paused_person_still_rings_and_the_admins_hear_of_it() {
    let mut night = Night::new();
    night.cluster.upgrade(14);
    night.cluster.operate(provider("first"));
    let address = EmailAddress::new("bob@example.org").expect("an address");
    night.cluster.operate(ChangeEmail { user: user("bob"), change: EmailChange::Assign(address).into() });
    night.cluster.operate(RecordTokenUse { token: token(2).into() });
    night.cluster.operate(SignOn { visitor: visitor(1, "bob").into() });

    let record = |verdict: ProviderVerdict| RecordProviderVerdict { user: user("bob"), verdict: verdict.into() };
    let follows = night.cluster.operate(record(ProviderVerdict::SignedIn { refresh_token: None }));
    night.cluster.operate(record(ProviderVerdict::Refused { follows }));

    assert_eq!(rung_by(&mut night, "a"), [user("bob")]);
    let timers = night.cluster.read("operator", ReadTimers { after: None }).expect("reads");
    let notice = Task::Tell(UserName::operator(), AccountNotice::PausedOnCall(user("bob")).into());
    assert!(timers.iter().any(|timer| timer.task == notice), "{timers:?}");
}
