//! Users, tokens and permissions.

use super::{Bench, user};
use crate::ids::Timestamp;
use crate::log::Batch;
use crate::operation::{
    Account, Action, AddUser, Caller, ChangeUser, CloseCluster, CreateChannel, CreatePasswordLink, CreateToken,
    DisableUser, Found, Label, OpenConversation, Opening, Operation, OperationError, Outcome, Password, Proof, Query,
    ReadAccess, ReadAccounts, ReadAudit, ReadChannels, ReadTokens, RecordTokenUse, Refusal, RevokeToken, Scope,
    SetPassword, TokenHash, TokenKind, UsePasswordLink, UserChange,
};
use crate::storage::Verdict;
use crate::storage::tests::{channel, owner, posting};

/// A cluster, of version 9 by default, with a clock that advances for each operation.
pub(super) struct Cluster {
    pub(super) bench: Bench,
    pub(super) at: u64,
}

pub(super) fn token(number: u8) -> TokenHash {
    TokenHash([number; 32])
}

fn program(scope: Scope) -> TokenKind {
    TokenKind::Program { name: Label::new("a bot").expect("a name"), scope }
}

fn password(number: u8) -> Password {
    Password::new(&format!("$argon2id${number}")).expect("a hash")
}

/// Sets the password that has the number of the link.
fn use_link(number: u8) -> UsePasswordLink {
    UsePasswordLink { link: token(number).into(), password: password(number) }
}

fn replace_password(number: u8) -> SetPassword {
    SetPassword { old: password(number), password: password(0) }
}

impl Cluster {
    pub(super) fn open() -> Self {
        Self::of_version(9)
    }

    pub(super) fn of_version(version: u16) -> Self {
        let mut cluster = Self { bench: Bench::new(), at: 10 };
        cluster.upgrade(version);
        cluster
    }

    pub(super) fn upgrade(&mut self, version: u16) {
        self.bench.history.add(Batch::Upgrade(version));
        self.bench.apply_last();
    }

    pub(super) fn operation(&mut self, by: &str, proof: Proof, action: impl Into<Action>) -> Operation {
        self.at += 10;
        Operation::new(owner(by, &format!("k{}", self.at)), action).with_proof(proof)
    }

    /// Validates an operation as the primary does, and applies it if it is valid.
    pub(super) fn try_it(
        &mut self,
        by: &str,
        proof: Proof,
        action: impl Into<Action>,
    ) -> Result<Outcome, OperationError> {
        let operation = self.operation(by, proof, action);
        match self.bench.validate(std::slice::from_ref(&operation)).remove(0) {
            Verdict::Valid(_) => Ok(self.bench.run(self.at, vec![operation]).remove(0)),
            Verdict::Known(outcome, _) => Ok(outcome),
            Verdict::Failed(error) => Err(error),
        }
    }

    pub(super) fn done(&mut self, by: &str, proof: Proof, action: impl Into<Action>) -> Timestamp {
        match self.try_it(by, proof, action) {
            Ok(Outcome::Done(at)) => at,
            other => panic!("{other:?}"),
        }
    }

    pub(super) fn add(&mut self, name: &str, is_admin: bool, link: u8) {
        self.done("operator", Proof::Operator, AddUser { user: user(name), is_admin, link: token(link).into() });
    }

    /// A user with a browser that has this token.
    pub(super) fn signed_in(&mut self, name: &str, is_admin: bool, number: u8) {
        self.add(name, is_admin, 100 + number);
        self.done(name, Proof::Token(token(100 + number)), use_link(100 + number));
        let create = CreateToken { user: user(name), token: token(number).into(), kind: TokenKind::Browser.into() };
        self.done(name, Proof::Gateway, create);
    }

    /// Both operations must pass validation. In one batch, only the first may take effect.
    #[track_caller]
    fn assert_first_invalidates_second(&mut self, both: [Operation; 2]) {
        assert!(self.bench.validate(&both).iter().all(|verdict| matches!(verdict, Verdict::Valid(_))));
        let outcomes = self.bench.run(self.at, both.to_vec());
        assert!(matches!(outcomes[..], [Outcome::Done(_), Outcome::Aborted]), "{outcomes:?}");
    }

    fn reads(&self, by: &str, proof: Proof) -> bool {
        let query = Query::Channels(ReadChannels { limit: 10, after: None });
        self.bench.ask(Query::By(Caller { user: user(by), proof }, Box::new(query))).is_ok()
    }
}

pub(super) fn refused(refusal: Refusal) -> Result<Outcome, OperationError> {
    Err(refusal.into())
}

fn create(name: &str) -> CreateChannel {
    CreateChannel { channel: channel(name) }
}

#[test]
fn rights_a_name_is_enough_in_an_open_cluster_and_nothing_in_a_closed_one() {
    let mut cluster = Cluster::open();
    let bare = Query::Channels(ReadChannels { limit: 10, after: None });
    cluster.try_it("ada", Proof::Claimed, create("general")).expect("created");
    let early = CreateToken { user: user("ada"), token: token(1).into(), kind: program(Scope::All).into() };
    assert_eq!(cluster.try_it("ada", Proof::Claimed, early), refused(Refusal::Unauthenticated), "it would last");
    assert!(cluster.bench.ask(bare.clone()).is_ok());
    let first = posting("ada", "first", "general", "hi");
    cluster.bench.run(cluster.at + 1, vec![first.clone()]);

    cluster.done("operator", Proof::Operator, CloseCluster {});
    assert_eq!(cluster.try_it("ada", Proof::Claimed, create("b")), refused(Refusal::Unauthenticated));
    assert_eq!(cluster.bench.ask(bare), Err(Refusal::Unauthenticated.into()));
    let again = cluster.bench.validate(std::slice::from_ref(&first)).remove(0);
    assert_eq!(again, Verdict::Failed(Refusal::Unauthenticated.into()), "a repeated request tells nothing either");
    for proof in [Proof::Claimed, Proof::Gateway, Proof::Token(token(9))] {
        assert!(!cluster.reads("ada", proof), "{proof:?}: there is no such account");
    }
    cluster.signed_in("ada", false, 1);
    cluster.try_it("ada", Proof::Token(token(1)), create("b")).expect("created");
    assert!(cluster.reads("ada", Proof::Token(token(1))) && !cluster.reads("bob", Proof::Token(token(1))));
    let again = cluster.bench.validate(&[first.with_proof(Proof::Token(token(1)))]).remove(0);
    assert!(matches!(again, Verdict::Known(..)), "the messages of the name belong to the account: {again:?}");
}

#[test]
fn rights_a_token_is_limited_to_its_scope() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", false, 1);
    for (number, scope) in [(2, Scope::Read), (3, Scope::Post), (4, Scope::All)] {
        let create = CreateToken { user: user("ada"), token: token(number).into(), kind: program(scope).into() };
        cluster.done("ada", Proof::Token(token(1)), create);
    }
    cluster.try_it("ada", Proof::Claimed, create("general")).expect("created");
    for (number, reads, posts, creates) in [(2, true, false, false), (3, false, true, false), (4, true, true, true)] {
        let proof = Proof::Token(token(number));
        assert_eq!(cluster.reads("ada", proof), reads, "{number}");
        let action = posting("ada", "any", "general", "hi").action;
        assert_eq!(cluster.try_it("ada", proof, action).is_ok(), posts, "{number}");
        assert_eq!(cluster.try_it("ada", proof, create("x")).is_ok(), creates, "{number}");
    }
    let link = Proof::Token(token(101));
    assert!(!cluster.reads("ada", link), "a link was used, and signs nobody in");
}

#[test]
fn rights_a_webhook_posts_to_its_private_channel_or_to_public_ones() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", false, 1);
    cluster.done("operator", Proof::Operator, CloseCluster {});
    let [own, other] = ["GABCDEFGHIJKLMNOPQRST", "GBCDEFGHIJKLMNOPQRSTU"];
    for name in [own, other] {
        let opening = Opening { title: Label::new("plans").ok(), members: vec![user("ada")] };
        let open = OpenConversation { channel: channel(name), opening: opening.into() };
        cluster.try_it("ada", Proof::Token(token(1)), open).expect("opened");
    }
    cluster.try_it("ada", Proof::Token(token(1)), create("general")).expect("created");
    let hook = |name: &str, number| {
        let kind = TokenKind::Webhook { channel: channel(name) };
        CreateToken { user: user("ada"), token: token(number).into(), kind: kind.into() }
    };
    cluster.done("ada", Proof::Token(token(1)), hook(own, 2));
    let missing = cluster.try_it("ada", Proof::Token(token(1)), hook("nowhere", 3));
    assert_eq!(missing, Err(OperationError::ChannelNotFound { channel: channel("nowhere") }));
    cluster.done("ada", Proof::Token(token(1)), hook("general", 4));
    for (number, expected) in [(2, [true, false, false, false]), (4, [false, true, true, false])] {
        let mut posts =
            |name: &str| cluster.try_it("ada", Proof::Token(token(number)), posting("ada", "any", name, "hi").action);
        assert_eq!([own, "general", "random", other].map(|name| posts(name).is_ok()), expected, "webhook {number}");
    }
    assert!(!cluster.reads("ada", Proof::Token(token(2))));
}

#[test]
fn rights_a_revoked_token_and_a_disabled_user_are_refused_at_once() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", true, 1);
    cluster.signed_in("bob", false, 2);
    let made = CreateToken { user: user("bob"), token: token(3).into(), kind: program(Scope::All).into() };
    let id = cluster.done("bob", Proof::Token(token(2)), made);
    let foreign = RevokeToken { user: user("ada"), id };
    assert_eq!(cluster.try_it("bob", Proof::Token(token(2)), foreign), refused(Refusal::AdminNeeded));
    cluster.done("bob", Proof::Token(token(2)), RevokeToken { user: user("bob"), id });
    assert!(!cluster.reads("bob", Proof::Token(token(3))) && cluster.reads("bob", Proof::Token(token(2))));

    // Disabling a user also revokes a token that was created earlier in the same log entry.
    let late = CreateToken { user: user("bob"), token: token(4).into(), kind: program(Scope::All).into() };
    let late = cluster.operation("bob", Proof::Token(token(2)), late);
    let disable = cluster.operation("ada", Proof::Token(token(1)), DisableUser { user: user("bob") });
    let outcomes = cluster.bench.run(cluster.at, vec![late, disable]);
    assert!(outcomes.iter().all(|outcome| matches!(outcome, Outcome::Done(_))), "{outcomes:?}");
    for number in [2, 4] {
        assert!(!cluster.reads("bob", Proof::Token(token(number))), "{number}");
    }
    assert!(
        !cluster.reads("bob", Proof::Gateway) || !cluster.bench.ask(Query::Access(ReadAccess)).is_ok_and(is_closed)
    );
    cluster.done("ada", Proof::Token(token(1)), CreatePasswordLink { user: user("bob"), link: token(5).into() });
    let set = cluster.operation("bob", Proof::Token(token(5)), use_link(5));
    cluster.bench.run(cluster.at, vec![set.clone()]);
    let again = cluster.bench.validate(&[set]).remove(0);
    assert!(matches!(again, Verdict::Known(Outcome::Done(_), _)), "its answer was lost: {again:?}");
    let again = cluster.try_it("bob", Proof::Token(token(5)), use_link(5));
    assert_eq!(again, refused(Refusal::Unauthenticated), "a link works once");
}

#[test]
fn rights_a_link_sets_a_password_only_in_the_operation_that_names_it() {
    let mut cluster = Cluster::open();
    cluster.add("ada", false, 1);
    cluster.signed_in("bob", false, 2);
    let (link, browser) = (Proof::Token(token(1)), Proof::Token(token(2)));
    assert_eq!(cluster.try_it("ada", link, replace_password(1)), refused(Refusal::Unauthenticated));
    assert_eq!(cluster.try_it("ada", link, use_link(2)), refused(Refusal::TokenTooWeak));
    assert_eq!(cluster.try_it("bob", browser, use_link(2)), refused(Refusal::TokenTooWeak));
    assert_eq!(cluster.try_it("bob", browser, replace_password(102)), refused(Refusal::TokenTooWeak));
    assert_eq!(cluster.try_it("ada", Proof::Gateway, use_link(1)), refused(Refusal::TokenTooWeak));
    cluster.done("bob", Proof::Gateway, replace_password(102));
}

#[test]
fn rights_a_link_has_no_effect_behind_an_operation_that_uses_or_replaces_it() {
    let link = Proof::Token(token(1));
    let replace = CreatePasswordLink { user: user("bob"), link: token(2).into() };
    let earlier: [(_, _, Action); 2] =
        [("bob", link, use_link(1).into()), ("operator", Proof::Operator, replace.into())];
    for (by, proof, action) in earlier {
        let mut cluster = Cluster::open();
        cluster.add("bob", false, 1);
        let both = [cluster.operation(by, proof, action), cluster.operation("bob", link, use_link(1))];
        cluster.assert_first_invalidates_second(both);
    }
}

#[test]
fn rights_an_old_password_cannot_undo_a_reset() {
    let mut cluster = Cluster::open();
    cluster.signed_in("bob", false, 1);
    cluster.done("operator", Proof::Operator, CreatePasswordLink { user: user("bob"), link: token(2).into() });
    let reset = cluster.operation("bob", Proof::Token(token(2)), use_link(2));
    let change = cluster.operation("bob", Proof::Gateway, replace_password(101));
    cluster.assert_first_invalidates_second([reset, change]);
    assert_eq!(cluster.try_it("bob", Proof::Gateway, replace_password(101)), refused(Refusal::Unauthenticated));
    cluster.done("bob", Proof::Gateway, replace_password(2));
}

fn is_closed(found: Found) -> bool {
    matches!(found, Found::Access { is_closed: true, .. })
}

#[test]
fn rights_the_last_admin_stays() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", true, 1);
    let disable = |name: &str| DisableUser { user: user(name) };
    let proof = Proof::Token(token(1));
    assert_eq!(cluster.try_it("ada", proof, disable("ada")), refused(Refusal::LastAdmin(user("ada"))));
    assert_eq!(cluster.try_it("ada", proof, disable("eve")), refused(Refusal::UserNotFound(user("eve"))));
    cluster.signed_in("bob", true, 2);
    // Both are valid alone. Together, the second one has no effect.
    let both = ["ada", "bob"].map(|name| cluster.operation("ada", proof, disable(name)));
    cluster.assert_first_invalidates_second(both);
    let taken = AddUser { user: user("bob"), is_admin: false, link: token(9).into() };
    assert_eq!(cluster.try_it("bob", Proof::Token(token(2)), taken), refused(Refusal::UserExists(user("bob"))));
}

/// Both operations are valid alone. Otherwise an admin who repeats the second one could never be removed.
#[test]
fn rights_an_admin_cannot_undo_a_removal_that_is_in_flight() {
    let role = |is_admin| ChangeUser { user: user("bob"), change: UserChange::Admin(is_admin).into() }.into();
    let link = CreatePasswordLink { user: user("bob"), link: token(9).into() }.into();
    let cases: [(Action, Action); 2] = [(role(false), role(true)), (DisableUser { user: user("bob") }.into(), link)];
    for (removal, undo) in cases {
        let mut cluster = Cluster::open();
        cluster.signed_in("ada", true, 1);
        cluster.signed_in("bob", true, 2);
        let both = [("ada", 1, removal), ("bob", 2, undo)];
        let both = both.map(|(by, number, action)| cluster.operation(by, Proof::Token(token(number)), action));
        cluster.assert_first_invalidates_second(both);
    }
}

#[test]
fn rights_users_choose_their_display_names_and_admins_choose_admins() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", true, 1);
    cluster.signed_in("bob", false, 2);
    let (ada, bob) = (Proof::Token(token(1)), Proof::Token(token(2)));
    let change = |name: &str, change: UserChange| ChangeUser { user: user(name), change: change.into() };
    let named = || UserChange::DisplayName(Some(Label::new("Боб").expect("a name")));
    cluster.done("bob", bob, change("bob", named()));
    for refusal in [change("ada", named()), change("bob", UserChange::Admin(true))] {
        assert_eq!(cluster.try_it("bob", bob, refusal), refused(Refusal::AdminNeeded));
    }
    let ends = || change("ada", UserChange::Admin(false));
    assert_eq!(cluster.try_it("ada", ada, ends()), refused(Refusal::LastAdmin(user("ada"))));
    cluster.done("ada", ada, change("bob", UserChange::Admin(true)));
    cluster.done("ada", ada, ends());
    let list = Query::By(
        Caller { user: user("bob"), proof: bob },
        Box::new(Query::Accounts(ReadAccounts { limit: 10, after: None })),
    );
    let Ok(Found::Accounts { accounts, .. }) = cluster.bench.ask(list) else { panic!("no list") };
    let shown = |account: &Account| (account.is_admin, account.display_name.as_ref().map(ToString::to_string));
    assert_eq!(accounts.iter().map(shown).collect::<Vec<_>>(), [(false, None), (true, Some("Боб".to_owned()))]);
}

#[test]
fn rights_a_token_notes_its_own_use_alone() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", false, 1);
    cluster.signed_in("bob", false, 2);
    let used = |number: u8| RecordTokenUse { token: token(number).into() };
    assert_eq!(cluster.try_it("bob", Proof::Token(token(2)), used(1)), refused(Refusal::TokenTooWeak));
    let at = cluster.done("ada", Proof::Token(token(1)), used(1));
    let caller = Caller { user: user("ada"), proof: Proof::Token(token(1)) };
    let ask = |query: Query| cluster.bench.ask(Query::By(caller.clone(), Box::new(query)));
    let Ok(Found::Tokens(tokens)) = ask(Query::Tokens(ReadTokens { user: user("ada") })) else { panic!("no tokens") };
    assert_eq!(tokens.iter().map(|token| token.used_at).collect::<Vec<_>>(), [Some(at)]);
    let Ok(Found::Accounts { accounts, .. }) = ask(Query::Accounts(ReadAccounts { limit: 10, after: None })) else {
        panic!("no accounts")
    };
    assert_eq!(accounts.iter().map(|account| account.seen_at).collect::<Vec<_>>(), [Some(at), None]);
}

#[test]
fn rights_admins_read_the_audit_trail() {
    let mut cluster = Cluster::open();
    cluster.signed_in("ada", true, 1);
    cluster.signed_in("bob", false, 2);
    let trail = |name: &str, number: u8| {
        let caller = Caller { user: user(name), proof: Proof::Token(token(number)) };
        Query::By(caller, Box::new(Query::Audit(ReadAudit { limit: 3, before: None })))
    };
    assert_eq!(cluster.bench.ask(trail("bob", 2)), Err(Refusal::AdminNeeded.into()));
    let Ok(Found::Audit { entries, has_more }) = cluster.bench.ask(trail("ada", 1)) else { panic!("no trail") };
    let names: Vec<_> = entries.iter().map(|entry| (entry.number, entry.change.name())).collect();
    assert_eq!((names, has_more), (vec![(6, "signed_in"), (5, "password_set"), (4, "user_added")], true));
}

#[test]
fn s3_a_token_of_another_scope_is_another_request() {
    let create = |number, scope| {
        Action::from(CreateToken { user: user("ada"), token: token(number).into(), kind: program(scope).into() })
    };
    assert!(create(1, Scope::All).is_same_request(&create(2, Scope::All)), "each retry draws a new secret");
    assert!(!create(1, Scope::All).is_same_request(&create(1, Scope::Read)));
}
