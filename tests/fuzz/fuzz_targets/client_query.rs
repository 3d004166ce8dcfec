//! Fuzzes the query string of a list. The first byte picks the list.
//!
//! An accepted query asks for a page within bounds. Its cursor `next` must be accepted too. The cursor continues after
//! the last message, with the same list, order and bounds.

#![no_main]

use actix_web::http::Uri;
use actix_web::test::TestRequest;
use libfuzzer_sys::fuzz_target;
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{PAGE_MAX, Page, Query, ReadChannels, ReadHistory, ReadStars, ReadStarsOf};
use lockstep_fuzz::client::{NEWEST, OLDEST, Reply, call};

/// This list has no cursor, and its only read checks the caller's rights.
const CHANGES: &str = "/v1/cluster/changes";
const LISTS: [&str; 5] =
    ["/v1/channels/general/messages", "/v1/channels/general/stars", "/v1/channels", CHANGES, "/v1/stars"];

fn get(path: &str, query: &str) -> Option<Reply> {
    let uri = format!("{path}?{query}");
    uri.parse::<Uri>().ok()?;
    Some(call(TestRequest::get().uri(&uri)))
}

fn query(reply: &Reply) -> Option<Query> {
    match &reply.calls[..] {
        [ClientRequest::Read(query)] => Some(query.clone()),
        _ => None,
    }
}

fn page(query: &Query) -> Option<Page> {
    match query {
        Query::History(ReadHistory { page, .. })
        | Query::Stars(ReadStars { page, .. })
        | Query::StarsOf(ReadStarsOf { page, .. }) => Some(*page),
        _ => None,
    }
}

/// The query that the page's cursor `next` must produce, with the default limit.
fn follows(query: &Query) -> Query {
    let mut next = query.clone();
    match &mut next {
        Query::History(ReadHistory { page, .. })
        | Query::Stars(ReadStars { page, .. })
        | Query::StarsOf(ReadStarsOf { page, .. }) => {
            page.limit = 100;
            if page.ascending {
                page.after = Some(NEWEST);
            } else {
                page.before = Some(OLDEST);
            }
        }
        Query::Channels(ReadChannels { limit, after }) => {
            *limit = 100;
            *after = lockstep_chat::ChannelName::new("zebra").ok();
        }
        _ => {}
    }
    next
}

fuzz_target!(|data: &[u8]| {
    let Some((first, rest)) = data.split_first() else { return };
    let Ok(text) = std::str::from_utf8(rest) else { return };
    let path = LISTS[usize::from(*first) % LISTS.len()];
    let Some(reply) = get(path, text) else { return };
    if reply.status != 200 {
        assert_eq!(reply.status, 400, "{reply:?}");
        return;
    }
    let Some(asked) = query(&reply) else { return };
    if path == CHANGES {
        return;
    }
    if let Some(page) = page(&asked) {
        assert!((1..=PAGE_MAX).contains(&page.limit));
    }
    let cursor = reply.body["next"].as_str().expect("there is more").to_owned();
    let user = match &asked {
        Query::Stars(ReadStars { user: Some(user), .. }) => format!("&user={}", percent(user.as_str())),
        _ => String::new(),
    };
    let next = get(path, &format!("cursor={cursor}{user}")).expect("a query");
    assert_eq!(query(&next), Some(follows(&asked)), "{asked:?}");
});

fn percent(text: &str) -> String {
    lockstep_fuzz::client::percent_encoded(text.as_bytes())
}
