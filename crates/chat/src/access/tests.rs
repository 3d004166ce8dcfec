//! Tests of tokens and permissions.

use crate::testing::prelude::*;

#[test]
fn rights_a_name_is_enough_in_an_open_cluster_and_nothing_in_a_closed_one() {
    let mut cluster = Cluster::open();
    let bare = Query::Channels(ReadChannels { limit: 10, after: None });
    cluster.try_it("ada", Proof::Claimed, create("general")).expect("created");
    let early = CreateToken { user: user("ada"), token: token(1).into(), kind: program(Scope::All).into() };
    assert_eq!(cluster.try_it("ada", Proof::Claimed, early), refused(Refusal::Unauthenticated), "it would last");
    assert!(cluster.ask(bare.clone()).is_ok());

    cluster.done("operator", Proof::Operator, CloseCluster {});
    assert_eq!(cluster.try_it("ada", Proof::Claimed, create("b")), refused(Refusal::Unauthenticated));
    assert_eq!(cluster.ask(bare), Err(Refusal::Unauthenticated));
    for proof in [Proof::Claimed, Proof::Gateway, Proof::Token(token(9))] {
        assert!(!cluster.reads("ada", proof), "{proof:?}: there is no such account");
    }
    cluster.signed_in("ada", false, 1);
    cluster.try_it("ada", Proof::Token(token(1)), create("b")).expect("created");
    assert!(cluster.reads("ada", Proof::Token(token(1))) && !cluster.reads("bob", Proof::Token(token(1))));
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
        let action = posting("ada", "general", "hi").action;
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
    assert_eq!(missing, Err(Refusal::ChannelNotFound(channel("nowhere"))));
    cluster.done("ada", Proof::Token(token(1)), hook("general", 4));
    for (number, expected) in [(2, [true, false, false, false]), (4, [false, true, true, false])] {
        let mut posts =
            |name: &str| cluster.try_it("ada", Proof::Token(token(number)), posting("ada", name, "hi").action);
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
    let foreign = RevokeToken { user: user("ada"), id: TokenId(id) };
    assert_eq!(cluster.try_it("bob", Proof::Token(token(2)), foreign), refused(Refusal::AdminNeeded));
    cluster.done("bob", Proof::Token(token(2)), RevokeToken { user: user("bob"), id: TokenId(id) });
    assert!(!cluster.reads("bob", Proof::Token(token(3))) && cluster.reads("bob", Proof::Token(token(2))));

    // Disabling a user also revokes a token that was created earlier in the same log entry.
    let late = CreateToken { user: user("bob"), token: token(4).into(), kind: program(Scope::All).into() };
    let late = cluster.operation("bob", Proof::Token(token(2)), late);
    let disable = cluster.operation("ada", Proof::Token(token(1)), DisableUser { user: user("bob") });
    let outcomes = cluster.run(cluster.at, vec![late, disable]);
    assert!(outcomes.iter().all(|outcome| matches!(outcome, Outcome::Done(_))), "{outcomes:?}");
    for number in [2, 4] {
        assert!(!cluster.reads("bob", Proof::Token(token(number))), "{number}");
    }
    assert_eq!(
        cluster.try_it("bob", Proof::Gateway, RevokeToken { user: user("bob"), id: TokenId(id) }),
        refused(Refusal::Unauthenticated)
    );
    cluster.done("ada", Proof::Token(token(1)), CreatePasswordLink { user: user("bob"), link: token(5).into() });
    cluster.done("bob", Proof::Token(token(5)), use_link(5));
    let again = cluster.try_it("bob", Proof::Token(token(5)), use_link(5));
    assert_eq!(again, refused(Refusal::Unauthenticated), "a link works once");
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
    let ask = |query: Query| cluster.ask(Query::By(caller.clone(), Box::new(query)));
    let Ok(Found::Tokens(tokens)) = ask(Query::Tokens(ReadTokens { user: user("ada") })) else { panic!("no tokens") };
    assert_eq!(tokens.iter().map(|token| token.used_at).collect::<Vec<_>>(), [Some(at)]);
    let Ok(Found::Accounts { accounts, .. }) = ask(Query::Accounts(ReadAccounts { limit: 10, after: None })) else {
        panic!("no accounts")
    };
    assert_eq!(accounts.iter().map(|account| account.seen_at).collect::<Vec<_>>(), [Some(at), None]);
}

#[test]
fn s3_a_token_of_another_scope_is_another_request() {
    let create = |number, scope| {
        Action::from(CreateToken { user: user("ada"), token: token(number).into(), kind: program(scope).into() })
    };
    assert!(create(1, Scope::All).is_same_request(&create(2, Scope::All)), "each retry draws a new secret");
    assert!(!create(1, Scope::All).is_same_request(&create(1, Scope::Read)));
}

#[test]
fn rights_no_link_and_no_session_opens_the_account_of_webhooks() {
    let mut cluster = Cluster::open();
    let create =
        |number, kind: TokenKind| CreateToken { user: user("webhook"), token: token(number).into(), kind: kind.into() };
    cluster.add("webhook", false, 101);
    assert_eq!(cluster.try_it("webhook", Proof::Token(token(101)), use_link(101)), refused(Refusal::Unauthenticated));
    assert_eq!(
        cluster.try_it("webhook", Proof::Gateway, create(1, TokenKind::Browser)),
        refused(Refusal::TokenTooWeak)
    );

    // An earlier release could create a session.
    cluster.done("operator", Proof::Operator, create(1, TokenKind::Browser));
    assert!(!cluster.reads("webhook", Proof::Token(token(1))));
    cluster.done("operator", Proof::Operator, create(2, program(Scope::All)));
    assert!(cluster.reads("webhook", Proof::Token(token(2))));
}
