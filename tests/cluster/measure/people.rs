//! The cost of groups and of a directory. Run by name, while nothing else runs:
//! `cargo test --profile dist --test cluster measure::people:: -- --ignored --nocapture --test-threads=1`.

use super::import_export::print_median;
use crate::features::people::scim_token;
use crate::support::accounts::{Person, closed, operate, operator};
use crate::support::harness::{Cluster, DEMO};
use crate::support::http::Request;
use crate::support::samples::archive;
use crate::support::slapd::{Slapd, group, person};
use crate::support::web_socket::Wire;
use serde_json::{Value, json};
use std::time::{Duration, Instant};

/// Keeps the posts below a user's rate limit.
const PAUSE: Duration = Duration::from_millis(50);

/// Posts while `goes_on` allows it, and returns the sorted times.
fn post_times(cluster: &Cluster, (token, text): (&str, &str), goes_on: impl Fn(usize) -> bool) -> Vec<Duration> {
    let mut client = cluster.client(0);
    let request = Request::post("/v1/channels/all/messages", text).with("Authorization", token);
    let mut times = Vec::new();
    while goes_on(times.len()) {
        std::thread::sleep(PAUSE);
        let begun = Instant::now();
        assert_eq!(client.send(&request).expect("an answer").status, 201);
        times.push(begun.elapsed());
    }
    times.sort();
    times
}

#[test]
#[ignore = "measures; run by name"]
fn bar_a_mention_of_a_large_group_against_a_plain_post() {
    let (cluster, tokens) = closed(DEMO);
    let handles = Vec::from_iter((0..5_000).map(|number| format!("u{number:08}")));
    let people = handles.iter().map(|handle| json!({ "id": handle.to_uppercase(), "name": handle })).collect();
    let export = archive(&cluster.path("export"), &[("users.json", people), ("channels.json", json!([]))]);
    operator(&cluster, &["import", "slack", &export]);
    let admin = Person(&cluster, &tokens["admin"]);
    admin.does("POST", "/v1/groups", &json!({ "handle": "many", "add": ["bob"] }));
    for some in handles.chunks(100) {
        admin.does("PATCH", "/v1/groups/many", &json!({ "add": some }));
    }
    let median = |text| post_times(&cluster, (admin.1, text), |count| count < 21)[10];
    print_median(
        "a mention of 5,000 against a plain post",
        [(); 7].map(|()| median("@many, look").div_duration_f64(median("many, look"))),
    );
    assert_eq!(Person(&cluster, &tokens["member"]).inbox("")[0], "mention @many, look");
}

#[test]
#[ignore = "measures; run by name"]
fn bar_from_the_request_of_scim_to_the_end_of_all_streams() {
    let (cluster, _) = closed(DEMO);
    let scim = scim_token(&cluster);
    let scim = Person(&cluster, &scim);
    let times = std::array::from_fn(|round| {
        let handle = format!("leaver{round}");
        scim.does("POST", "/scim/v2/Users", &json!({ "userName": handle }));
        let token = operator(&cluster, &["token", "create", &handle, "test"]);
        let token = format!("Bearer {}", token["token"].as_str().expect("a token"));
        let open = |gateway| Wire::open(gateway, "/v1/socket", &[("Authorization", &token)]);
        let mut sockets = Vec::from_iter(cluster.client_ports.iter().copied().map(open));
        sockets.iter_mut().for_each(|socket| drop(socket.next_json()));
        let begun = Instant::now();
        let disable = json!({ "Operations": [{ "op": "replace", "path": "active", "value": false }] });
        scim.does("PATCH", &format!("/scim/v2/Users/{handle}"), &disable);
        for (gateway, socket) in sockets.iter_mut().enumerate() {
            while !socket.next_json().to_string().contains("signed_out") {}
            let read = Request::new("GET", "/v1/channels").with("Authorization", &token);
            assert_eq!(cluster.client(gateway).send(&read).expect("an answer").status, 401);
        }
        begun.elapsed().as_secs_f64()
    });
    print_median(&format!("seconds until the end at {} gateways", cluster.client_ports.len()), times);
}

#[test]
#[ignore = "measures, and needs slapd; run by name"]
fn bar_a_first_sync_of_a_large_directory_and_a_second_one() {
    let (cluster, tokens) = closed(DEMO);
    let people = (0..10_000).map(|number| person(&format!("p{number}")));
    // Each person is in two groups.
    let members = |first: usize| Vec::from_iter((first..first + 40).map(|number| format!("uid=p{}", number % 10_000)));
    let groups = (0..500).map(|number| group(&format!("g{number}"), &members(number * 20)));
    let server = Slapd::with(&cluster, &String::from_iter(people.chain(groups)));
    let poster = (tokens["member"].as_str(), "a post");
    let quiet = post_times(&cluster, poster, |count| count < 200);
    let set = format!("{} --authority ldap/cert.pem", server.set_command());
    let begun = Instant::now();
    let busy = std::thread::scope(|scope| {
        let sync = scope.spawn(|| {
            operate(&cluster, &set).is(0, &["10000 people and 500 groups"]);
        });
        post_times(&cluster, poster, |_| !sync.is_finished())
    });
    println!("the first sync: {:.1?}", begun.elapsed());
    for percent in [50, 99] {
        let [quiet, busy] = [&quiet, &busy].map(|times| times[times.len() * percent / 100]);
        println!("p{percent} of posts: {busy:.1?} against {quiet:.1?}, {:.2} times", busy.div_duration_f64(quiet));
    }
    let newest_entry = || Person(&cluster, &tokens["admin"]).does("GET", "/v1/audit?limit=1", &Value::Null);
    let before = newest_entry();
    let begun = Instant::now();
    operate(&cluster, "set ldap --sync").is(0, &["Changes: 0,"]);
    println!("the second sync: {:.1?}, without a change", begun.elapsed());
    assert_eq!(newest_entry(), before);
}
