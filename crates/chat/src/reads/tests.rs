//! Tests of the reads as a whole: periods, costs and the wire.

use crate::testing::prelude::*;
use fastrand::Rng;

/// The ids of all pages of a list.
fn all_pages(cluster: &Cluster, period: Period, mut query: Query) -> Vec<u64> {
    let mut ids = Vec::new();
    loop {
        let (found, stopped_at) = match cluster.ask(Query::During(period, query.clone().into())).expect("a page") {
            Found::ScanStoppedAt(found, last) => (*found, Some(last)),
            found => (found, None),
        };
        let Found::MessagesAcrossChannels { messages, has_more } = found.split().0 else { panic!("no page") };
        ids.extend(messages.iter().map(|message| message.id.0));
        if !has_more {
            return ids;
        }
        let page = query.page_mut().expect("a page");
        assert!(messages.len() <= page.limit as usize);
        *page = page.beyond(stopped_at.or(messages.last().map(|last| last.id)).expect("a place to go on"));
    }
}

#[test]
fn a_period_selects_exactly_the_messages_that_were_posted_in_it() {
    let (mut cluster, mut rng, mut posted) = (Cluster::of_version(10), Rng::with_seed(1), Vec::new());
    for number in 0..1_500 {
        // Long runs of early messages with late ids, as an import makes them, and single ones.
        let is_early = (200..1_400).contains(&number) || rng.u8(0..10) == 0;
        let early = is_early.then(|| rng.u64(..=cluster.at.min(2_000)));
        let post = Post { channel: channel("general"), text: Text::new("hi").expect("a text"), create_channel: true };
        let with = early.map(|at| PostPart::PostedAt(Timestamp(at))).into_iter().collect();
        cluster.try_it("ada", Proof::Claimed, RichPost { post: post.into(), with }).expect("posted");
        let (id, is_starred) = (cluster.at, rng.u8(0..20) == 0);
        if is_starred {
            cluster.try_it("ada", Proof::Claimed, Star { id: Timestamp(id) }).expect("starred");
        }
        posted.push((id, early.unwrap_or(id), is_starred));
    }
    for round in 0..60 {
        let mut bound = || rng.bool().then(|| Timestamp(rng.u64(..[3_000, 17_000][round % 2])));
        let period = Period { before: bound(), after: bound() };
        let page = Page { ascending: round % 5 != 0 && rng.bool(), ..page([7, 100, 1_000][rng.usize(0..3)]) };
        let (query, only_starred) = match round % 5 {
            0 => (
                Query::Search(ReadSearch {
                    terms: vec![Term::Words("hi".into())],
                    page: Page { limit: 1_000, ..page },
                }),
                false,
            ),
            1 => (Query::StarsOf(ReadStarsOf { user: user("ada"), page }), true),
            2 => (Query::Stars(ReadStars { channel: channel("general"), user: None, page }), true),
            _ => (history("general", page), false),
        };
        let wanted =
            posted.iter().filter(|(_, at, is_starred)| period.has(Timestamp(*at)) && (*is_starred || !only_starred));
        let mut expected: Vec<_> = wanted.map(|(id, ..)| *id).collect();
        if !page.ascending {
            expected.reverse();
        }
        assert_eq!(all_pages(&cluster, period, query.clone()), expected, "{period:?} {query:?}");
    }
}

#[test]
fn reads_are_listed_in_the_order_of_their_versions() {
    assert!(super::VERSIONS.is_sorted(), "a new read stands at the end, and names its cluster version");
    assert_eq!(Query::from(By::trusted(&user("ada"), ReadNamesakes { name: channel("general") })).since(), 14);
}

#[test]
fn the_cost_of_a_read_follows_from_its_wrappers() {
    let of = |query: Query| (query.is_page(), query.is_long());
    let general = ReadHistory { channel: channel("general"), page: page(1) };
    let caller = Caller { user: user("ada"), proof: Proof::Gateway };
    let period = Period { before: Some(Timestamp(5)), after: None };
    assert_eq!(of(ReadMessage { id: Timestamp(1) }.into()), (false, false));
    assert_eq!(of(general.clone().into()), (true, false));
    assert!(of(ReadJoined { user: user("ada") }.into()).1, "a user can have 10,000 conversations");
    assert_eq!(of(By { caller: caller.clone(), read: general.clone() }.into()), (true, false));
    assert_eq!(of(During { period: Period::default(), read: general.clone() }.into()), (true, false));
    assert_eq!(of(By { caller, read: During { period, read: general } }.into()), (true, true));
}

#[test]
fn a_period_does_not_lower_the_right_that_a_read_needs() {
    let trail = Query::During(Period::default(), Query::from(ReadAudit { limit: 1, before: None }).into());
    assert_eq!(Cluster::team(10).read_by("bob", trail), Err(Refusal::AdminNeeded));
}

#[test]
fn the_answer_to_another_read_does_not_decode() {
    let found = Cluster::team(10).read_by("ada", history("general", page(1))).expect("a page");
    assert!(ReadHistory::decode(found.clone()).is_some_and(|page| page.messages.len() == 1));
    assert_eq!((ReadMessage::decode(found.clone()), ReadChannel::decode(found.clone())), (None, None));
    assert_eq!(ReadTokens::decode(found), None);
}

#[test]
fn a_query_with_endless_wrappers_is_refused() {
    let caller = crate::types::caller::Caller { user: super::UserName::operator(), proof: super::Proof::Gateway };
    let inner = super::Query::from(super::ReadAccess);
    let [once, bare] =
        [super::Query::By(caller, inner.clone().into()), inner].map(|query| postcard::to_vec(&query).expect("a query"));
    let nested = |depth| [once[..once.len() - bare.len()].repeat(depth), bare.clone()].concat();
    let decodes = |depth| postcard::from_bytes::<super::Query>(&nested(depth)).is_ok();
    assert_eq!([1_000_000, 2].map(decodes), [false, true]);
}
