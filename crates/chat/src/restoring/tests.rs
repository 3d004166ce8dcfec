//! The ends of access that only a directory or a thief causes. `tests/cluster` has whole restores.

use super::{AccessEnd, Comparison, Unknown};
use crate::provisioning;
use crate::table::overlay::Overlay;
use crate::testing::prelude::*;

fn kim(is_active: bool) -> Person {
    Person { id: "1".into(), login: "kim".into(), is_active, ..Person::default() }
}

fn by_scim(change: PersonChange) -> Action {
    ChangePeople { source: Source::Scim, changes: vec![change] }.into()
}

fn deactivate() -> Action {
    by_scim(PersonChange::Update { person: kim(false), user: user("kim"), is_guest: false, replaces: String::new() })
}

fn backup() -> Cluster {
    let mut cluster = Cluster::team(13);
    cluster.operate(by_scim(PersonChange::List { person: kim(true), wish: user("kim"), is_guest: false }));
    for number in [21, 22] {
        cluster.operate(CreateToken {
            user: user("kim"),
            token: token(number).into(),
            kind: program(Scope::All).into(),
        });
    }
    cluster
}

fn ends_after(later: Vec<Action>) -> (Cluster, Vec<AccessEnd>) {
    let mut newer = backup();
    for action in later {
        newer.operate(action);
    }

    let unknown = Unknown { password: password(9), link: token(99) };
    let ends = Comparison::new(&backup().disk, &newer.disk).access_ends(&unknown).expect("compared");
    (newer, ends)
}

fn restored_after(later: Vec<Action>) -> (Cluster, Cluster) {
    let (newer, ends) = ends_after(later);
    let mut restored = backup();
    for end in ends {
        restored.done(end.by.as_str(), Proof::Operator, end.action);
    }
    (restored, newer)
}

#[test]
fn a_leaver_of_the_directory_is_listed_as_in_the_newer_data_and_nothing_is_withheld() {
    let block = || Action::from(DisableUser { user: user("kim") });
    let delete = by_scim(PersonChange::Delete(user("kim")));
    for later in [vec![deactivate()], vec![block()], vec![deactivate(), block()], vec![delete]] {
        let (restored, newer) = restored_after(later);

        let listing =
            |cluster: &Cluster| provisioning::find(&Overlay::new(&cluster.disk), &user("kim")).expect("reads");
        assert_eq!(listing(&restored), listing(&newer));
        assert!(profile(&restored, "kim").account.is_disabled);
        assert_eq!(export::read(&restored.disk, &ReadWithheld).expect("reads"), Ok(Vec::new()));
    }
}

#[test]
fn each_stolen_account_is_reset_again_with_a_link_of_its_own() {
    let reset = |name, link| ResetStolen(CreatePasswordLink { user: user(name), link: token(link).into() }).into();
    let (_, ends) = ends_after(vec![reset("bob", 30), reset("kim", 31)]);

    let links = Vec::from_iter(ends.iter().filter_map(|end| match &end.action {
        Action::ResetStolen(ResetStolen(created)) => Some(*created.link),
        _ => None,
    }));
    assert!(links.len() == 2 && links[0] != links[1], "{ends:?}");
}

#[test]
fn a_revoked_token_does_not_hide_the_removal_that_older_data_know() {
    let id = crate::accounts::tokens(&Overlay::new(&backup().disk), &user("kim")).expect("reads")[0].id;
    let (_, revoked) = ends_after(vec![RevokeToken { user: user("kim"), id }.into()]);
    let (_, disabled) = ends_after(vec![DisableUser { user: user("kim") }.into()]);

    assert!(!revoked[0].covers(&disabled[0]));
    assert!(disabled[0].covers(&revoked[0]) && revoked[0].covers(&revoked[0]));
}

#[test]
fn a_deleted_first_account_is_disabled_again() {
    let with_first_account = || {
        let mut cluster = Cluster::team(DeleteFirstAccount::SINCE);
        cluster.add("admin", true, 8);
        cluster
    };
    let disable = DisableUser { user: user("admin") };
    let mut newer = with_first_account();
    newer.operate(disable.clone());
    newer.operate(DeleteFirstAccount);

    let unknown = Unknown { password: password(9), link: token(99) };
    let ends = Comparison::new(&with_first_account().disk, &newer.disk).access_ends(&unknown).expect("compared");
    assert_eq!(Vec::from_iter(ends.into_iter().map(|end| end.action)), [Action::from(disable)]);
}

#[test]
fn a_removed_passkey_is_removed_again() {
    let change = |change: PasskeyChange| ChangePasskeys { user: user("bob"), change: change.into() };
    let with_passkey = || {
        let key = CredentialKey::Ed25519(Packed(vec![7; 32]));
        let credential = PasskeyCredential { id: Packed(vec![1]), key, counter: 0, is_synced: false };
        let name = Label::new("Laptop").expect("a name");
        let mut cluster = backup();
        let add = PasskeyChange::Add { name, credential, challenged_at: Timestamp(1) };
        let id = PasskeyId(cluster.done("bob", Proof::Gateway, change(add)));
        (cluster, id)
    };
    let (restored, _) = with_passkey();
    let (mut newer, id) = with_passkey();
    newer.done("bob", Proof::Gateway, change(PasskeyChange::Remove(id)));

    let unknown = Unknown { password: password(9), link: token(99) };
    let ends = Comparison::new(&restored.disk, &newer.disk).access_ends(&unknown).expect("compared");

    let actions = Vec::from_iter(ends.into_iter().map(|end| end.action));
    assert_eq!(actions, [change(PasskeyChange::Remove(id)).into()]);
}

#[test]
fn a_later_second_factor_and_a_later_secret_of_a_webhook_stay() {
    let factor = |number| Factor::new(Concealed([number; 20]), 10, vec![token(70)]);
    let change = |name, change: FactorChange| ChangeFactor { user: user(name), change: change.into() };
    let add = |name, number| change(name, FactorChange::Add { factor: factor(number), kept: None });
    let earlier = || {
        let mut cluster = backup();
        let kind = TokenKind::Webhook { channel: channel("general") }.into();
        let id = TokenId(cluster.operate(CreateToken { user: user("bob"), token: token(23).into(), kind }));
        cluster.done("bob", Proof::Gateway, add("bob", 1));
        (cluster, id)
    };

    let (mut newer, id) = earlier();
    let secret = Some(Concealed(WebhookSecret::new("a secret of Tuesday").expect("a secret")));
    newer.operate(SetWebhookSecret { user: user("bob").into(), id, secret: secret.clone() });
    newer.done("bob", Proof::Gateway, change("bob", FactorChange::Remove));
    newer.done("bob", Proof::Gateway, add("bob", 2));
    newer.done("kim", Proof::Gateway, add("kim", 3));

    let (mut restored, _) = earlier();
    let unknown = Unknown { password: password(9), link: token(99) };
    let ends =
        |restored: &Cluster| Comparison::new(&restored.disk, &newer.disk).access_ends(&unknown).expect("compared");
    for end in ends(&restored) {
        restored.done(end.by.as_str(), Proof::Operator, end.action);
    }

    let factor_of = |name| crate::sign_in::factor::find(&Overlay::new(&restored.disk), &user(name)).expect("reads");
    assert_eq!([factor_of("bob"), factor_of("kim")], [Some(factor(2)), Some(factor(3))]);
    assert_eq!(export::read(&restored.disk, &ReadWebhookSecrets { ids: vec![id] }).expect("reads"), Ok(vec![secret]));
    assert!(ends(&restored).is_empty());
}

#[test]
fn the_ways_in_which_texts_leave_the_team_stay_as_they_are() {
    let app = |change: AppChange| ChangeApp { name: user("deploy"), change: change.into() };
    let manifest = |url: &str| AppSettings {
        title: Label::new("Deploy").expect("a title"),
        commands: Vec::new(),
        json: url.to_owned(),
    };
    let earlier = || {
        let mut cluster = backup();
        let secrets = AppSecrets { token: token(24), signing_secret: Concealed(String::new()) };
        cluster.operate(app(AppChange::Add { settings: manifest("former"), secrets, position: String::new() }));
        cluster.operate(app(AppChange::Allow(vec!["former".into()])));
        cluster
    };
    let switches = [
        TeamChange::HidesPushText(true),
        TeamChange::HidesMailText(true),
        TeamChange::LinkPreviews(true),
        TeamChange::Calls(CallService::BuiltIn),
        TeamChange::Assistants(AssistantPolicy::All),
    ];
    let mut later = Vec::from_iter(switches.map(|change| Action::from(ChangeTeam { change: change.into() })));
    later.extend([AppChange::Set(manifest("present")), AppChange::Allow(Vec::new())].map(|change| app(change).into()));

    let mut newer = earlier();
    for action in later.clone() {
        newer.operate(action);
    }
    newer.operate(ChangeTeam { change: TeamChange::Name(Label::new("A mistake").ok()).into() });

    let kept = Comparison::new(&earlier().disk, &newer.disk).later_settings().expect("compared");
    assert_eq!(Vec::from_iter(kept.into_iter().map(|(_, action)| action)), later);
}

#[test]
fn an_app_keeps_the_command_that_it_has_taken_from_a_removed_one() {
    let app = |name, change: AppChange| ChangeApp { name: user(name), change: change.into() };
    let manifest = |command| {
        let label = Label::new(command).expect("a command");
        AppSettings { title: label.clone(), commands: vec![label], json: command.to_owned() }
    };
    let earlier = || {
        let mut cluster = backup();
        for (name, number) in [("alpha", 24), ("beta", 25)] {
            let secrets = AppSecrets { token: token(number), signing_secret: Concealed(String::new()) };
            cluster.operate(app(name, AppChange::Add { settings: manifest(name), secrets, position: String::new() }));
        }
        cluster
    };
    let mut newer = earlier();
    newer.operate(app("beta", AppChange::Remove));
    newer.operate(app("alpha", AppChange::Set(manifest("beta"))));

    let mut restored = earlier();
    for (_, action) in Comparison::new(&earlier().disk, &newer.disk).later_settings().expect("compared") {
        restored.operate(action);
    }

    let all = crate::apps::all(&Overlay::new(&restored.disk)).expect("reads");
    assert_eq!((&all[0].settings, all[1].settings.commands.len()), (&manifest("beta"), 0));
}
