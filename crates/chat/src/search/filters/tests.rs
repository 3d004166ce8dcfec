//! Tests of the filters of a search.

use super::LISTED_MAX;
use crate::testing::prelude::*;

const DIRECT: &str = "DAAAAAAAAAAAAAAAAAAAA";

fn find(terms: &[Term], limit: u32) -> FindMessages {
    FindMessages {
        terms: terms.to_vec(),
        period: Period::default(),
        ids: Period::default(),
        limit,
        resume: Box::default(),
    }
}

/// The hits on all pages of one hit. The search by id must agree.
fn hits(cluster: &Cluster, by: &str, terms: &[Term]) -> Vec<Timestamp> {
    let mut read = find(terms, 1);
    let mut ids = Vec::new();
    loop {
        let found = cluster.read(by, read.clone()).expect("a page");
        ids.extend(found.page.messages.iter().map(|message| message.id));
        let Some(next) = found.next else { break };
        *read.resume = next;
    }

    let by_id = cluster.read(by, ReadSearch { terms: terms.to_vec(), page: page(100) }).expect("a page");
    assert_eq!(Vec::from_iter(by_id.messages.iter().map(|message| message.id)), ids, "{terms:?}");
    ids
}

#[test]
fn each_filter_finds_its_messages_within_the_readers_reach() {
    let mut cluster = Cluster::team(12);
    cluster.by("bob", OpenConversation { channel: channel(DIRECT), ..numbered_channel(0) }).expect("opened");
    let mut post = |by: &str, to: &str, words: &str, with: Vec<PostPart>| {
        cluster.by(by, rich_post(to, words, with)).expect("posted").message().expect("a message").id
    };
    let link = post("eve", "general", "plan https://wiki.example/plan", Vec::new());
    let code = post("eve", "general", "`https://wiki.example @bob` <mailto:a@wiki.example>", Vec::new());
    let reply = post("eve", "general", "@bob plan", vec![PostPart::Reply { to: code, is_shown: false }]);
    let direct = post("eve", DIRECT, "secret", Vec::new());
    let own = post("bob", DIRECT, "@bob note", Vec::new());
    let forward = post("ada", "general", "look", vec![PostPart::Forward(link)]);
    for id in [link, direct] {
        cluster.by("eve", Star { id }).expect("starred");
    }
    cluster.by("bob", MarkItems { ids: vec![link, own], mark: Mark::Saved, is_on: true }).expect("saved");

    for (terms, of_bob, of_ada) in [
        (vec![Term::HasLink], vec![forward, link], vec![forward, link]),
        (vec![Term::HasStar], vec![direct, link], vec![link]),
        (vec![Term::HasStar, Term::In(channel("general"))], vec![link], vec![link]),
        (vec![Term::InThread], vec![reply, code], vec![reply, code]),
        (vec![Term::InThread, Term::Loose("plan".into())], vec![reply], vec![reply]),
        (vec![Term::Saved], vec![own, link], vec![]),
        (vec![Term::HasStar, Term::Saved], vec![link], vec![]),
        (vec![Term::ToMe], vec![direct, reply], vec![]),
        (vec![Term::Among(vec![code, direct])], vec![direct, code], vec![code]),
    ] {
        assert_eq!(["bob", "ada"].map(|by| hits(&cluster, by, &terms)), [of_bob, of_ada], "{terms:?}");
    }
}

#[test]
fn an_old_star_is_on_the_first_page_and_a_long_list_hides_none() {
    let mut cluster = Cluster::of_version(12);
    let first_page = |cluster: &Cluster, terms: &[Term]| {
        let found = cluster.read("operator", find(terms, 10)).expect("a page");
        Vec::from_iter(found.page.messages.iter().map(|message| message.id.0))
    };
    let later = 100..=101 + LISTED_MAX as u64;
    cluster.run(10, vec![posting("ada", "a", "needle")]);
    cluster.run(20, vec![starring("ada", 10, true)]);
    cluster.run(100, later.clone().map(|_| posting("ada", "a", "hay")).collect());
    assert_eq!(first_page(&cluster, &[Term::HasStar]), [10]);

    cluster.run(100_000, later.map(|id| starring("ada", id, true)).collect());
    assert_eq!(first_page(&cluster, &[Term::HasStar, Term::Words("needle".into())]), [10]);
}
