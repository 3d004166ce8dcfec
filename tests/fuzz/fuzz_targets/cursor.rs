//! Fuzzes cursors, as hex-encoded bytes and as arbitrary text.
//!
//! At most one list accepts a cursor. The requested page is within bounds, and the cursor of the next page is accepted
//! too.

#![no_main]

use actix_web::test::TestRequest;
use libfuzzer_sys::fuzz_target;
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{PAGE_MAX, Query, ReadChannels, ReadHistory, ReadStars, ReadStarsOf};
use lockstep_fuzz::client::{Reply, call, percent_encoded};

const LISTS: [&str; 6] = [
    "/v1/channels/general/messages?cursor=",
    "/v1/channels/other/messages?cursor=",
    "/v1/channels/general/stars?cursor=",
    "/v1/channels/general/stars?user=ada&cursor=",
    "/v1/channels?cursor=",
    "/v1/stars?cursor=",
];

fn get(list: &str, cursor: &str) -> Reply {
    call(TestRequest::get().uri(&format!("{list}{cursor}")))
}

fn check(cursor: &str) {
    let mut taken = 0;
    for list in LISTS {
        let reply = get(list, cursor);
        if reply.status != 200 {
            assert_eq!(reply.status, 400, "{reply:?}");
            continue;
        }
        taken += 1;
        let [ClientRequest::Read(query)] = &reply.calls[..] else { panic!("{reply:?}") };
        let limit = match query {
            Query::History(ReadHistory { page, .. })
            | Query::Stars(ReadStars { page, .. })
            | Query::StarsOf(ReadStarsOf { page, .. }) => page.limit,
            Query::Channels(ReadChannels { limit, .. }) => *limit,
            other => panic!("{other:?}"),
        };
        assert!((1..=PAGE_MAX).contains(&limit));
        let next = reply.body["next"].as_str().expect("there is more");
        assert_eq!(get(list, next).status, 200, "{query:?}");
    }
    assert!(taken <= 1, "{cursor} is taken by {taken} lists");
}

fuzz_target!(|data: &[u8]| {
    check(&data.iter().map(|byte| format!("{byte:02x}")).collect::<String>());
    if std::str::from_utf8(data).is_ok() {
        check(&percent_encoded(data));
    }
});
