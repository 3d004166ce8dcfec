//! Tests of redeliveries, cards and secrets.

use super::{BUCKET_LENGTH_MAX, BUCKETS};
use crate::testing::prelude::*;

/// A team in which `bob` has a webhook.
fn team() -> (Cluster, Timestamp) {
    let mut cluster = Cluster::team(12);
    let kind = TokenKind::Webhook { channel: channel("general") }.into();
    let webhook = cluster.operate(CreateToken { user: user("bob"), token: token(77).into(), kind });
    (cluster, webhook)
}

fn plain(webhook: Timestamp, digest: u64, words: &str) -> PostFromHost {
    let delivery = HostDelivery { webhook: TokenId(webhook), digest, card: None }.into();
    PostFromHost { message: rich_post("general", words, Vec::new()).into(), delivery }
}

fn card(webhook: Timestamp, digest: u64, (words, time): (&str, u64)) -> PostFromHost {
    let revision = CardRevision { is_merged: false, updated_at: Timestamp(time), rank: 0 };
    let mut post = plain(webhook, digest, words);
    post.delivery.card = Some(HostCard { subject: 1, revision, is_partial: words == "partial" });
    post
}

fn send(cluster: &mut Cluster, post: PostFromHost) -> Timestamp {
    cluster.done("bob", Proof::Token(token(77)), post)
}

fn records(cluster: &Cluster, prefix: &[u8]) -> usize {
    cluster.disk.0.keys().filter(|key| key.starts_with(prefix)).count()
}

#[test]
fn a_redelivery_is_refused_until_later_events_displace_it() {
    let (mut cluster, webhook) = team();
    send(&mut cluster, plain(webhook, 0, "pushed"));
    cluster.at += 30 * DAY_US;

    for later in 1..=BUCKET_LENGTH_MAX as u64 {
        assert_eq!(cluster.by("bob", plain(webhook, 0, "pushed")), refused(Refusal::NothingToChange(webhook)));
        send(&mut cluster, plain(webhook, later * BUCKETS, "pushed"));
    }
    send(&mut cluster, plain(webhook, 0, "pushed"));
}

#[test]
fn no_old_repeated_or_partial_event_turns_a_card_back() {
    let (mut cluster, webhook) = team();
    let id = send(&mut cluster, card(webhook, 1, ("open", 5)));

    for (digest, state, shown) in [
        (2, ("closed", 7), "closed"),
        (3, ("draft", 6), "closed"),
        (4, ("reopened", 7), "reopened"),
        (2, ("closed", 7), "reopened"),
        (5, ("partial", 9), "reopened"),
        (6, ("merged", 8), "merged"),
    ] {
        assert_eq!(send(&mut cluster, card(webhook, digest, state)), id);
        assert_eq!(cluster.shown(id).0, shown);
    }

    send(&mut cluster, card(webhook, 7, ("merged", 9)));
    assert!(cluster.changes().is_empty(), "an equal text is no edit");
}

#[test]
fn two_events_in_one_entry_make_one_card() {
    let (mut cluster, webhook) = team();
    let second = card(webhook, 2, ("closed", 6));
    let both = [card(webhook, 1, ("open", 5)), second.clone()];
    let both = both.map(|post| cluster.operation("bob", Proof::Gateway, post));
    let id = Timestamp(cluster.at);
    assert_eq!(cluster.run(id.0, both.to_vec()), [Outcome::Done(id), Outcome::Aborted]);

    cluster.at += MINUTE_US;
    assert_eq!(send(&mut cluster, second), id);
    assert_eq!(cluster.shown(id).0, "closed");
}

#[test]
fn a_deleted_card_stays_deleted_and_an_expired_one_begins_anew() {
    let (mut cluster, webhook) = team();
    let id = send(&mut cluster, card(webhook, 1, ("spam", 5)));
    cluster.by("ada", DeleteMessage { id }).expect("deleted");
    assert_eq!(cluster.by("bob", card(webhook, 2, ("more", 6))), refused(Refusal::NothingToChange(webhook)));
    assert_eq!(records(&cluster, b"Shost-card"), 2);

    cluster.keep_for(1);
    cluster.at += 3 * DAY_US;
    cluster.expire_at(cluster.at);
    assert_eq!(records(&cluster, b"Shost-card"), 0);
    assert_eq!(cluster.by("bob", card(webhook, 1, ("spam", 5))), refused(Refusal::NothingToChange(webhook)));
    assert!(send(&mut cluster, card(webhook, 3, ("closed", 7))) > id);
}

#[test]
fn a_webhook_with_a_secret_posts_only_with_a_signature_and_until_it_is_revoked() {
    let (mut cluster, id) = team();
    let secret = Some(Concealed(WebhookSecret::new("sesame").expect("a secret")));
    cluster.operate(SetWebhookSecret { user: user("bob").into(), id: TokenId(id), secret });

    let post = rich_post("general", "hello", Vec::new());
    assert_eq!(cluster.try_it("bob", Proof::Token(token(77)), post.clone()), refused(Refusal::TokenTooWeak));
    cluster.try_it("bob", Proof::Signed(token(77)), post.clone()).expect("posted");

    cluster.operate(RevokeToken { user: user("bob"), id: TokenId(id) });
    assert_eq!(cluster.try_it("bob", Proof::Signed(token(77)), post), refused(Refusal::Unauthenticated));
}

#[test]
fn an_admin_sets_a_secret_but_cannot_read_it_and_it_goes_with_its_webhook() {
    let (mut cluster, id) = team();
    let secret = Some(Concealed(WebhookSecret::new("sesame").expect("a secret")));
    let set = SetWebhookSecret { user: user("bob").into(), id: TokenId(id), secret: secret.clone() };
    assert_eq!(cluster.by("eve", set.clone()), refused(Refusal::AdminNeeded));
    cluster.by("ada", set.clone()).expect("set");
    assert_eq!(cluster.read("operator", ReadWebhookSecrets { ids: vec![TokenId(id)] }), Ok(vec![secret]));
    assert_eq!(cluster.read("ada", ReadWebhookSecrets { ids: vec![TokenId(id)] }), Err(Refusal::AdminNeeded));

    cluster.done("bob", Proof::Signed(token(77)), plain(id, 1, "pushed"));
    assert_eq!(records(&cluster, b"Swebhook"), 2);
    cluster.operate(RevokeToken { user: user("bob"), id: TokenId(id) });
    assert_eq!(records(&cluster, b"Swebhook"), 0);
    assert_eq!(cluster.by("ada", set), refused(Refusal::TokenNotFound(TokenId(id))));
}
