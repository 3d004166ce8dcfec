//! Ordinary timelines: a wrong run of the directory, a leaver, a newcomer, a theft, and the upgrade.

use crate::leavers::suspend::suspend_tokens_of_leavers;
use crate::sign_in::tests::{provider, visitor};
use crate::testing::prelude::*;

fn address(name: &str) -> EmailAddress {
    EmailAddress::new(&format!("{name}@example.org")).expect("an address")
}

fn person(login: &str, name: &str, is_active: bool) -> Person {
    let name = Label::new(name).ok();
    Person {
        id: login.into(),
        login: login.into(),
        name,
        address: Some(address(login)),
        is_active,
        ..Person::default()
    }
}

fn change_people(cluster: &mut Cluster, change: PersonChange) {
    cluster.operate(ChangePeople { source: Source::Scim, changes: vec![change] });
}

fn list(cluster: &mut Cluster, person: Person) {
    change_people(cluster, PersonChange::List { wish: user(&person.login), person, is_guest: false });
}

fn update(cluster: &mut Cluster, person: Person) {
    let user = user(&person.login);
    change_people(cluster, PersonChange::Update { person, user, is_guest: false, replaces: String::new() });
}

fn set_active(cluster: &mut Cluster, is_active: bool) {
    update(cluster, person("kim", "Kim Lee", is_active));
}

fn add_token(cluster: &mut Cluster, by: &str, owner: &str, number: u8, kind: TokenKind) -> TokenId {
    let create = CreateToken { user: user(owner), token: token(number).into(), kind: kind.into() };
    TokenId(cluster.done(by, Proof::Gateway, create))
}

/// SCIM lists the admin kim, who has a password and the token 21.
fn team_with_kim(version: u16) -> Cluster {
    let mut cluster = Cluster::team(version);
    list(&mut cluster, person("kim", "Kim Lee", true));
    cluster.operate(ChangeUser { user: user("kim"), change: UserChange::Admin(true).into() });
    cluster.operate(CreatePasswordLink { user: user("kim"), link: token(20).into() });
    cluster.done("kim", Proof::Token(token(20)), use_link(20));
    cluster.operate(RecordTokenUse { token: token(1).into() });
    add_token(&mut cluster, "kim", "kim", 21, program(Scope::All));
    cluster.operate(RecordTokenUse { token: token(21).into() });
    cluster
}

fn works(cluster: &Cluster, number: u8) -> bool {
    cluster.ask(ReadToken { hash: token(number) }.into()).is_ok()
}

/// Whether kim has the role, the password and the token.
fn access(cluster: &Cluster) -> [bool; 3] {
    let has_password = cluster.read("operator", ReadPassword { user: user("kim") }).expect("reads").is_some();
    [cluster.read("kim", ReadSuspensions).is_ok(), has_password, cluster.reads("kim", Proof::Token(token(21)))]
}

fn suspensions(cluster: &Cluster) -> Suspensions {
    cluster.read("operator", ReadSuspensions).expect("reads")
}

fn listed(cluster: &Cluster) -> Vec<String> {
    suspensions(cluster).accounts.iter().map(|one| one.account.user.to_string()).collect()
}

fn tasks(cluster: &Cluster) -> Vec<Task> {
    let timers = cluster.read("operator", ReadTimers { after: None }).expect("reads");
    timers.into_iter().map(|timer| timer.task).collect()
}

fn admins_are_told(cluster: &Cluster, notice: AccountNotice) -> bool {
    tasks(cluster).contains(&Task::Tell(UserName::operator(), notice.into()))
}

fn bring_back(cluster: &mut Cluster, name: &str) -> Result<Outcome, Refusal> {
    cluster.by("ada", BringBack { user: user(name) })
}

fn confirm(cluster: &mut Cluster, name: &str, is_same_person: bool) -> Result<Outcome, Refusal> {
    cluster.by("ada", ConfirmPerson { user: user(name), is_same_person })
}

fn end_week(cluster: &mut Cluster) {
    let one = suspensions(cluster).accounts.remove(0);
    let timer = Timer { due_at: one.until.expect("an end"), task: Task::EndSuspension(one.account.user) };
    cluster.operate(FireTimer { timer: timer.into() });
}

fn schedule(cluster: &mut Cluster, by: &str) -> ScheduledId {
    let destination = Destination::Conversation(channel("general"), Vec::new()).into();
    let new = ScheduleMessage { due_at: Timestamp(1 << 50), text: text("Pay this invoice"), destination };
    ScheduledId(cluster.done(by, Proof::Gateway, new))
}

fn scheduled(cluster: &Cluster, name: &str, id: ScheduledId) -> Scheduled {
    *cluster.read("operator", ReadScheduled { user: user(name), id }).expect("it is kept")
}

fn reset_stolen(cluster: &mut Cluster, name: &str, since: u64) {
    let link = CreatePasswordLink { user: user(name), link: token(99).into() }.into();
    cluster.operate(ResetStolenSince { link, since: Timestamp(since) });
}

fn add_app(cluster: &mut Cluster, by: &str, number: u8) {
    let settings = AppSettings { title: Label::new("Bot").expect("a name"), commands: Vec::new(), json: "{}".into() };
    let change = AppChange::Add { settings, secrets: app_secrets(number), position: String::new() }.into();
    cluster.by(by, ChangeApp { name: user("bot"), change }).expect("added");
}

fn app_secrets(number: u8) -> AppSecrets {
    AppSecrets { token: token(number), signing_secret: Concealed(String::new()) }
}

fn app_gets_events(cluster: &Cluster) -> bool {
    cluster.read("operator", ReadApps::All).expect("reads")[0].is_active
}

#[test]
fn a_wrong_run_destroys_nothing_and_only_an_admin_undoes_it() {
    let mut cluster = team_with_kim(14);
    cluster.by("ada", add_group("ops")).expect("added");
    cluster.by("ada", change_group("ops", GroupChange::Join(vec![user("kim")]))).expect("joined");
    let id = schedule(&mut cluster, "kim");
    let send = scheduled(&cluster, "kim", id).post(&user("kim"), channel("general"), text("Pay"));

    set_active(&mut cluster, false);
    assert_eq!(access(&cluster), [false; 3]);
    assert_eq!(cluster.try_it("kim", Proof::Operator, send.clone()), refused(Refusal::Unauthenticated));
    assert_eq!(bring_back(&mut cluster, "kim"), refused(PeopleRefusal::StillInactive(user("kim")).into()));

    for is_active in [true, false, true] {
        set_active(&mut cluster, is_active);
        assert_eq!(access(&cluster), [false; 3]);
    }
    assert!(admins_are_told(&cluster, AccountNotice::PeopleWait));
    assert_eq!(cluster.by("bob", BringBack { user: user("kim") }), refused(Refusal::AdminNeeded));

    bring_back(&mut cluster, "kim").expect("resumed");
    assert_eq!(access(&cluster), [true; 3]);
    assert_eq!(cluster.read("kim", ReadVisibility).expect("reads").groups.len(), 1);
    cluster.try_it("kim", Proof::Operator, send).expect("sent");
    assert!(listed(&cluster).is_empty() && !tasks(&cluster).contains(&Task::EndSuspension(user("kim"))));
}

#[test]
fn the_week_a_block_and_an_erasure_destroy_what_a_suspended_person_has_kept() {
    for way in 0..3 {
        let mut cluster = team_with_kim(14);
        set_active(&mut cluster, false);
        match way {
            0 => end_week(&mut cluster),
            1 => drop(cluster.operate(DisableUser { user: user("kim") })),
            _ => drop(cluster.operate(EraseProfile { user: user("kim") })),
        }
        assert!(listed(&cluster).is_empty(), "{way}");

        if way < 2 {
            set_active(&mut cluster, true);
            assert!(profile(&cluster, "kim").account.is_disabled, "the conversations stay closed");
        }
        bring_back(&mut cluster, "kim").expect("opened");
        assert_eq!(access(&cluster), [false; 3], "{way}");
    }
}

#[test]
fn the_admins_see_both_names_of_a_reused_entry_and_can_give_the_newcomer_another_account() {
    let mut cluster = team_with_kim(14);
    set_active(&mut cluster, false);
    update(&mut cluster, person("kim", "Kim Lee Chen", true));

    let one = suspensions(&cluster).accounts.remove(0);
    let names = [one.account.display_name, one.waiting.expect("somebody waits").name];
    assert_eq!(names, ["Kim Lee", "Kim Lee Chen"].map(|name| Label::new(name).ok()));

    confirm(&mut cluster, "kim", false).expect("decided");
    list(&mut cluster, person("kim", "Kim Lee Chen", true));
    assert_eq!(profile(&cluster, "kim2").attributes.email, Some(address("kim")));
    assert!(profile(&cluster, "kim").account.is_disabled && listed(&cluster).is_empty());
}

#[test]
fn a_newcomer_with_an_entry_of_their_own_gets_a_suspended_persons_address_at_once() {
    for is_listed_first in [true, false] {
        let mut cluster = team_with_kim(14);
        let newcomer = Person { address: Some(address("kim")), ..person("kim.b", "Kim Berg", true) };
        if is_listed_first {
            list(&mut cluster, newcomer.clone());
        }
        set_active(&mut cluster, false);
        if !is_listed_first {
            list(&mut cluster, newcomer);
        }
        assert_eq!(profile(&cluster, "kim.b").attributes.email, Some(address("kim")), "{is_listed_first}");
    }
}

#[test]
fn a_new_hire_begins_without_an_admin() {
    let mut cluster = Cluster::team(14);
    list(&mut cluster, person("lea", "To be named", false));
    update(&mut cluster, person("lea", "Lea Roe", true));

    let account = profile(&cluster, "lea").account;
    assert_eq!((account.is_disabled, account.display_name), (false, Label::new("Lea Roe").ok()));
}

#[test]
fn no_password_link_opens_a_removed_account() {
    let mut cluster = Cluster::team(14);
    cluster.operate(DisableUser { user: user("eve") });
    let link = CreatePasswordLink { user: user("eve"), link: token(9).into() };
    assert_eq!(cluster.by("ada", link.clone()), refused(PeopleRefusal::Closed(user("eve")).into()));

    bring_back(&mut cluster, "eve").expect("opened");
    cluster.by("ada", link).expect("a link");
}

#[test]
fn a_token_that_can_read_stops_while_its_maker_is_away() {
    let mut cluster = team_with_kim(14);
    add_app(&mut cluster, "kim", 30);
    add_token(&mut cluster, "kim", "bob", 31, program(Scope::Read));
    add_token(&mut cluster, "kim", "bob", 32, program(Scope::Post));
    add_token(&mut cluster, "kim", "bob", 33, TokenKind::Webhook { channel: channel("general") });
    add_token(&mut cluster, "ada", "bob", 34, program(Scope::Read));
    let working = |cluster: &Cluster| [30, 31, 32, 33, 34].map(|number| works(cluster, number));

    set_active(&mut cluster, false);
    assert_eq!(working(&cluster), [false, false, true, true, true]);
    assert!(!app_gets_events(&cluster) && admins_are_told(&cluster, AccountNotice::TokensSuspended(user("kim"))));
    set_active(&mut cluster, true);
    bring_back(&mut cluster, "kim").expect("resumed");
    assert_eq!(working(&cluster), [true; 5]);

    cluster.operate(DisableUser { user: user("kim") });
    assert_eq!(working(&cluster), [false, false, true, true, true]);
    cluster.by("ada", ChangeApp { name: user("bot"), change: AppChange::Renew(app_secrets(35)).into() }).expect("new");
    assert!(works(&cluster, 35) && app_gets_events(&cluster));

    bring_back(&mut cluster, "kim").expect("opened");
    assert_eq!(working(&cluster), [false, true, true, true, true], "a replaced secret stays dead");
}

#[test]
fn a_theft_suspends_what_the_account_has_opened_since_and_what_those_have_opened() {
    let mut cluster = team_with_kim(14);
    let add = |cluster: &mut Cluster, by: &str, name: &str, number| {
        cluster.by(by, AddUser { user: user(name), is_admin: true, link: token(number).into() }).expect("added");
    };
    add(&mut cluster, "kim", "honest", 40);
    add_token(&mut cluster, "kim", "eve", 41, TokenKind::Webhook { channel: channel("general") });

    let since = cluster.at + 1;
    add(&mut cluster, "ada", "by-ada", 42);
    cluster.by("kim", CreatePasswordLink { user: user("ada"), link: token(43).into() }).expect("a link");
    add(&mut cluster, "kim", "helpdesk", 44);
    add_token(&mut cluster, "helpdesk", "helpdesk", 45, program(Scope::All));
    add(&mut cluster, "helpdesk", "third", 46);
    add_app(&mut cluster, "third", 47);
    add_token(&mut cluster, "third", "eve", 48, TokenKind::Webhook { channel: channel("general") });
    let id = schedule(&mut cluster, "kim");

    reset_stolen(&mut cluster, "kim", since);
    assert_eq!(listed(&cluster), ["ada", "bot", "helpdesk", "third"]);
    assert_eq!([41, 45, 47, 48, 99].map(|number| works(&cluster, number)), [true, false, false, false, true]);
    assert!(scheduled(&cluster, "kim", id).unsent.is_some() && !tasks(&cluster).contains(&Task::Send(user("kim"), id)));
    assert_eq!(suspensions(&cluster).accounts[1].until, None, "an app never expires");

    for name in ["helpdesk", "third"] {
        cluster.operate(BringBack { user: user(name) });
    }
    cluster.operate(ChangeApp { name: user("bot"), change: AppChange::Renew(app_secrets(49)).into() });
    assert_eq!([45, 47, 48, 49].map(|number| works(&cluster, number)), [false, false, false, true]);
    assert_eq!((listed(&cluster), suspensions(&cluster).tokens.len()), (vec!["ada".to_owned()], 1));
}

#[test]
fn a_resumed_person_lacks_the_admin_role_that_a_thief_has_granted() {
    let mut cluster = team_with_kim(14);
    let since = cluster.at + 1;
    cluster.by("kim", ChangeUser { user: user("bob"), change: UserChange::Admin(true).into() }).expect("an admin");
    cluster.by("kim", CreatePasswordLink { user: user("ada"), link: token(43).into() }).expect("a link");

    reset_stolen(&mut cluster, "kim", since);
    for name in ["ada", "bob"] {
        cluster.operate(BringBack { user: user(name) });
    }
    assert_eq!(["ada", "bob", "kim"].map(|name| profile(&cluster, name).account.is_admin), [true, false, true]);
}

#[test]
fn an_admin_role_that_a_thief_has_granted_through_a_group_does_not_return() {
    for (sets_role, keeps_group) in [("kim", true), ("ada", false)] {
        let mut cluster = team_with_kim(14);
        cluster.by("ada", add_group("ops")).expect("added");

        let since = cluster.at + 1;
        cluster.by(sets_role, change_group("ops", GroupChange::Role(Some(GroupRole::Admin)))).expect("changed");
        cluster.by("kim", change_group("ops", GroupChange::Join(vec![user("bob")]))).expect("changed");
        assert!(profile(&cluster, "bob").account.is_admin);

        reset_stolen(&mut cluster, "kim", since);
        cluster.operate(BringBack { user: user("bob") });
        let groups = cluster.read("bob", ReadVisibility).expect("reads").groups;
        assert_eq!((profile(&cluster, "bob").account.is_admin, groups.len() == 1), (false, keeps_group), "{sets_role}");

        cluster.by("ada", change_group("ops", GroupChange::Join(vec![user("eve")]))).expect("changed");
        assert_eq!(profile(&cluster, "eve").account.is_admin, sets_role == "ada", "only the thief's role ends");
    }
}

#[test]
fn the_admin_who_reports_a_theft_keeps_a_role_that_the_thiefs_group_has_given() {
    let mut cluster = team_with_kim(14);
    let since = Timestamp(cluster.at + 1);
    cluster.by("kim", add_group("ops")).expect("added");
    cluster.by("kim", change_group("ops", GroupChange::Role(Some(GroupRole::Admin)))).expect("changed");
    cluster.by("kim", change_group("ops", GroupChange::Join(vec![user("bob"), user("eve")]))).expect("joined");

    let link = CreatePasswordLink { user: user("kim"), link: token(99).into() }.into();
    cluster.by("bob", ResetStolenSince { link, since }).expect("reset");
    assert_eq!(["bob", "eve"].map(|name| profile(&cluster, name).account.is_admin), [true, false]);
}

#[test]
fn a_guest_whom_a_thief_has_promoted_is_suspended_and_returns_as_a_guest() {
    let mut cluster = team_with_kim(14);
    let set_reach = |change: ReachChange| SetReach { user: user("eve"), change: change.into() };
    cluster.by("ada", set_reach(ReachChange::Guest(GuestAccess::default()))).expect("a guest");

    let since = cluster.at + 1;
    cluster.by("kim", set_reach(ReachChange::Team)).expect("promoted");
    cluster.by("kim", SetReach { user: user("bob"), change: ReachChange::Team.into() }).expect("a member already");
    reset_stolen(&mut cluster, "kim", since);
    assert_eq!(listed(&cluster), ["eve"]);

    cluster.operate(BringBack { user: user("eve") });
    assert_eq!(profile(&cluster, "eve").attributes.reach, Some(Reach::Guest));
}

#[test]
fn the_admins_learn_which_changes_of_a_thief_stay() {
    let mut cluster = team_with_kim(14);
    let since = cluster.at + 1;
    cluster.by("kim", DisableUser { user: user("eve") }).expect("removed");

    reset_stolen(&mut cluster, "kim", since);
    assert!(admins_are_told(&cluster, AccountNotice::TheftToReview(user("kim"), vec!["user_disabled".to_owned()])));
}

#[test]
fn a_restore_does_not_send_what_a_thief_had_scheduled() {
    let mut cluster = team_with_kim(14);
    cluster.by("kim", CreatePasswordLink { user: user("bob"), link: token(43).into() }).expect("a link");
    let messages = ["kim", "bob", "eve"].map(|name| (name, schedule(&mut cluster, name)));
    let backup = cluster.backup();

    reset_stolen(&mut cluster, "kim", 0);
    cluster.restore(&backup);
    assert_eq!(messages.map(|(name, id)| scheduled(&cluster, name, id).unsent.is_some()), [true, true, false]);
}

#[test]
fn a_restore_with_the_backups_access_revives_no_stolen_credential() {
    let mut cluster = team_with_kim(14);
    let mut backup = cluster.backup();
    reset_stolen(&mut cluster, "kim", 0);

    let stolen = crate::restoring::EndedAccounts::find(&backup.disk, &cluster.access_record()).expect("reads").stolen;
    let store = crate::restoring::RestoredStore { kv: &backup.disk, version: 14, now: Timestamp(cluster.at) };
    let writes = store.lock_out_thieves(&stolen).expect("reads");
    backup.disk.write(writes);
    assert_eq!(access(&backup), [true, false, false]);
}

#[test]
fn a_theft_spares_the_admin_who_reports_it_and_reaches_those_who_used_the_thiefs_join_link() {
    let mut cluster = team_with_kim(14);
    let since = Timestamp(cluster.at + 1);
    cluster.by("kim", CreatePasswordLink { user: user("ada"), link: token(43).into() }).expect("a link");
    let join_link = JoinLink { nonce: [1; 16], created_at: since, days: 7, uses: 0, uses_max: 9 };
    cluster.by("kim", SetJoinLink { link: Some(join_link.into()) }).expect("a join link");
    cluster.done("joiner", Proof::Operator, UseJoinLink { nonce: [1; 16], password: password(1) });

    let link = CreatePasswordLink { user: user("kim"), link: token(99).into() }.into();
    cluster.by("ada", ResetStolenSince { link, since }).expect("reset");
    assert_eq!(listed(&cluster), ["joiner"]);
}

#[test]
fn the_directory_and_a_theft_can_suspend_one_account_and_neither_ends_the_other() {
    let mut cluster = team_with_kim(14);
    set_active(&mut cluster, false);
    reset_stolen(&mut cluster, "kim", 0);
    let reasons = suspensions(&cluster).accounts.remove(0).reasons;
    assert_eq!(reasons, [SuspensionReason::Directory, SuspensionReason::Theft(user("kim"))]);
    assert!(!works(&cluster, 99), "a closed account gets no link");

    set_active(&mut cluster, true);
    cluster.operate(UnblockUser { user: user("kim") });
    assert_eq!(listed(&cluster), ["kim"]);

    bring_back(&mut cluster, "kim").expect("resumed");
    assert_eq!(access(&cluster), [true, false, false], "the role returns, and no credential");
}

/// An import has made the account of Marta Roe, with her address and a private channel.
fn team_with_imported_marta() -> Cluster {
    let mut cluster = Cluster::team(14);
    cluster.operate(provider("first"));
    cluster.add("marta", false, 50);
    cluster.operate(ChangeEmail { user: user("marta"), change: EmailChange::Assign(address("marta")).into() });
    let opening = Opening { title: None, members: vec![user("ada"), user("marta")] }.into();
    cluster.by("ada", OpenConversation { channel: numbered_channel(1).channel, opening }).expect("opened");
    cluster
}

/// As a gateway does it. Returns the person's account.
fn sign_on(cluster: &mut Cluster, name: &str) -> Option<String> {
    let visitor = Box::new(visitor(7, name));
    let read = ReadSignIn::Subject(visitor.subject);
    if let Err(refusal) = cluster.try_it("operator", Proof::Operator, SignOn { visitor: visitor.clone() }) {
        assert!(matches!(refusal, Refusal::SignIn(SignInRefusal::Unconfirmed | SignInRefusal::Removed)), "{refusal}");
        cluster.operate(AwaitConfirmation { visitor });
    }
    cluster.read("operator", read).expect("reads").account.map(|account| account.user.to_string())
}

#[test]
fn an_address_alone_opens_neither_an_imported_nor_a_removed_account_and_makes_no_second_one() {
    for (is_removed, is_same_person) in [(false, false), (false, true), (true, false), (true, true)] {
        let mut cluster = team_with_imported_marta();
        if is_removed {
            cluster.operate(DisableUser { user: user("marta") });
        }
        assert_eq!(sign_on(&mut cluster, "marta"), None);
        assert!(suspensions(&cluster).accounts[0].waiting.is_some());
        assert!(admins_are_told(&cluster, AccountNotice::PeopleWait));

        confirm(&mut cluster, "marta", is_same_person).expect("decided");
        assert_eq!(sign_on(&mut cluster, "marta").as_deref(), Some(if is_same_person { "marta" } else { "marta2" }));
        assert_eq!(profile(&cluster, "marta").account.is_disabled, is_removed && !is_same_person);
        assert!(listed(&cluster).is_empty());
    }
}

#[test]
fn a_confirmation_in_advance_or_the_accounts_own_link_needs_no_wait() {
    let mut cluster = team_with_imported_marta();
    assert_eq!(suspensions(&cluster).unconfirmed, [user("marta")]);
    assert_eq!(confirm(&mut cluster, "bob", true), refused(PeopleRefusal::NobodyWaits(user("bob")).into()));
    confirm(&mut cluster, "marta", true).expect("confirmed");
    assert_eq!(sign_on(&mut cluster, "marta").as_deref(), Some("marta"));

    let mut cluster = team_with_imported_marta();
    cluster.operate(SignOn { visitor: Visitor { voucher: Some(token(50)), ..visitor(7, "marta") }.into() });
    assert_eq!(sign_on(&mut cluster, "marta").as_deref(), Some("marta"));
}

#[test]
fn a_directory_that_matches_an_imported_account_by_its_address_waits_too() {
    let mut cluster = team_with_imported_marta();
    list(&mut cluster, person("marta", "Jonas New", true));
    let one = suspensions(&cluster).accounts.remove(0);
    assert_eq!((one.reasons, one.until, one.account.display_name), (vec![SuspensionReason::Unconfirmed], None, None));

    confirm(&mut cluster, "marta", true).expect("confirmed");
    assert_eq!(sign_on(&mut cluster, "marta").as_deref(), Some("marta"));
}

#[test]
fn the_upgrade_keeps_withheld_access_and_suspends_the_reading_tokens_of_earlier_leavers() {
    for returns_before in [true, false] {
        let mut cluster = team_with_kim(13);
        add_app(&mut cluster, "kim", 30);
        set_active(&mut cluster, false);
        assert!(works(&cluster, 30), "version 13 applies as it did");
        if returns_before {
            set_active(&mut cluster, true);
        }

        cluster.migrate(14, suspend_tokens_of_leavers);
        assert_eq!((listed(&cluster), works(&cluster, 30)), (vec!["kim".to_owned()], returns_before));
        set_active(&mut cluster, true);
        assert_eq!(access(&cluster), [false; 3]);

        bring_back(&mut cluster, "kim").expect("brought back");
        assert_eq!((access(&cluster), works(&cluster, 30)), ([true; 3], true));
    }
}
