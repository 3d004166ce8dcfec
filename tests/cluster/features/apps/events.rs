//! The events of apps. An event that must not come is checked after a later one.
//!
//! The unit tests of `dispatcher.rs` cover rate limits and load balancers.

use super::program::Program;
use super::{NONE, private_channel, text};
use crate::support::accounts::{Person, closed, job, operator};
use crate::support::gate::{WIDE, enter_alone, eventually};
use crate::support::harness::{Cluster, DEMO, Plan, SMALL, SMALL_WITH_EDITS, gateway_name};
use crate::support::http::Request;
use crate::support::peer_port::as_operator;
use crate::support::slack::{Socket, call};
use awc::ws::Frame;
use futures_util::{StreamExt, future::join_all};
use lockstep_chat::{ReadApps, ReadLateEvents, StoredApp, TypedRead, UserName};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

const CHANNELS: [&str; 4] = ["one", "two", "three", "four"];

fn say(person: &Person<'_>, channel: &str, text: &str) -> String {
    let path = format!("/v1/channels/{channel}/messages");
    eventually("a post that no failover aborts", || {
        let key = fastrand::u64(..).to_string();
        let reply =
            person.0.arrange(&Request::post(&path, text).with("Authorization", person.1).with("Idempotency-Key", &key));
        reply.json["message"]["id"].as_str().map(str::to_owned)
    })
}

/// The ids of a channel's messages in the order of their first arrival. Checks the ids of repeats.
fn arrivals(program: &Program, channel: &str) -> Vec<String> {
    let mut ids = BTreeMap::new();
    let mut first = Vec::new();
    for one in program.state().heard.iter().filter(|one| one["event"]["text"] == channel) {
        let ts = text(&one["event"]["ts"]).to_owned();
        match ids.insert(text(&one["event_id"]).to_owned(), ts.clone()) {
            Some(earlier) => assert_eq!(earlier, ts, "two events have one id"),
            None => first.push(ts),
        }
    }
    first
}

#[test]
#[ignore = "half a minute or more"]
fn each_of_1000_events_arrives_in_order_while_the_app_its_gateway_and_the_primary_die() {
    let (mut cluster, tokens) = closed(DEMO);
    cluster.authorization = Some(tokens["admin"].clone());
    let admin = &tokens["admin"];
    let web = Program::over_http(&cluster, "web");
    let holder =
        eventually("a lease", || (0..2).find(|n| job(&Person(&cluster, admin), "apps")["gateway"] == gateway_name(*n)));
    let gateways = [holder, 1 - holder].map(|n| cluster.client_ports[n]);
    let (programs, mut posted) =
        ([web, Program::add(&cluster, "socket", &[]).connect(&gateways)], BTreeMap::<_, Vec<_>>::new());
    for (n, channel) in CHANNELS.into_iter().cycle().take(1_000).enumerate() {
        match n {
            150 | 300 => programs.iter().for_each(|program| program.state().is_down = n == 150),
            500 => cluster.gateways[holder].kill(),
            600 => drop(programs.each_ref().map(|program| program.texts_through("taken over"))),
            800 => {
                cluster.gateways[holder].start();
                let (_, primary) = cluster.primary();
                cluster.node(primary).kill();
            }
            550 => drop(say(&Person(&cluster, admin), "general", "taken over")),
            _ => {}
        }
        posted.entry(channel).or_default().push(say(&Person(&cluster, admin), channel, channel));
    }
    for (channel, posted) in posted {
        for program in &programs {
            let arrived = eventually("the last event", || {
                Some(arrivals(program, channel)).filter(|all| all.contains(&posted[249]))
            });
            assert_eq!(arrived, posted);
        }
    }
}

#[test]
fn waiting_events_obey_the_rights_of_today_and_reach_one_socket() {
    let (cluster, tokens) = closed(Plan { gateways: 2, ..SMALL_WITH_EDITS });
    let ada = Person(&cluster, &tokens["admin"]);
    let app = Program::add(&cluster, "bot", &[]);
    let [never, left, joined] = [&[][..], &["bot"], &["bot"]].map(|members| private_channel(&ada, members));
    let deleted = say(&ada, "general", "deleted");
    let direct = ada.does("POST", "/v1/conversations", &json!({ "members": ["bot"] }));
    for (channel, said) in
        [(&*never, "never"), (&left, "left"), (&joined, "joined"), (text(&direct["channel"]["name"]), "unwanted")]
    {
        say(&ada, channel, said);
    }
    eventually("a trouble", || (job(&ada, "apps")["trouble"]["host"] == "bot").then_some(()));
    ada.does("DELETE", &format!("/v1/channels/{left}/members?user=bot"), NONE);
    ada.does("DELETE", &format!("/v1/messages/{deleted}"), NONE);
    say(&ada, "general", "last");
    let first = app.connect(&cluster.client_ports[..1]);
    let mut heard = first.texts_through("last");
    heard.retain(|text| !text.contains("<@"));
    assert_eq!(heard, ["joined", "last"]);
    eventually("no trouble", || job(&ada, "apps")["trouble"].is_null().then_some(()));

    let replicas = [first, app.connect(&cluster.client_ports[1..])];
    let posted = Vec::from_iter((0..20).map(|_| say(&ada, "one", "one")));
    let both =
        || Some(replicas.each_ref().map(|one| arrivals(one, "one")).concat()).filter(|all| all.contains(&posted[19]));
    assert_eq!(eventually("the last event", both), posted);
}

#[test]
fn an_event_that_the_app_fails_on_does_not_stop_later_ones() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let web = Program::over_http(&cluster, "web");
    let socket = Program::add(&cluster, "socket", &[]).connect(&cluster.client_ports);
    for said in ["fails", "unhandled", "next"] {
        say(&Person(&cluster, &tokens["admin"]), "general", said);
    }
    assert_eq!(socket.texts_through("next")[0], "fails");
    assert_eq!(web.texts_through("next"), ["fails", "fails", "fails", "next"]);
    assert!(cluster.gateway_metrics(0).expect("metrics").contains(r#"medium="apps",outcome="given_up"} 1"#));
    let given_up = eventually("a record that outlasts the next success", || {
        let web = operator(&cluster, &["app", "list"])["apps"][1].take();
        Some(web["given_up"].clone()).filter(|given_up| given_up.is_object() && web["trouble"].is_null())
    });
    assert!(given_up["count"] == 1 && text(&given_up["cause"]).contains("no listener"), "{given_up}");
}

#[test]
fn an_event_comes_again_after_its_conversation_has_gone_on() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let web = Program::over_http(&cluster, "web");
    let first = say(&ada, "general", "fails");
    say(&ada, "general", "second");
    assert_eq!(web.texts_through("second"), ["fails", "fails", "fails", "second"]);
    ada.does("PATCH", &format!("/v1/messages/{first}"), &json!({ "text": "edited" }));
    web.texts_through("edited");
}

/// No endpoint shows positions or late events.
fn read_as_operator<R: TypedRead + Send>(cluster: &Cluster, read: R) -> R::Answer {
    as_operator(cluster, async |service| service.read_as_operator(read).await)
}

/// The first post of `said` that the program has heard.
fn heard_post(program: &Program, said: &str) -> Option<Value> {
    program.state().heard.iter().find(|one| one["event"]["text"] == said).cloned()
}

#[test]
#[ignore = "half a minute or more"]
fn the_position_passes_a_late_event_and_the_next_holder_delivers_it() {
    let (mut cluster, tokens) = closed(SMALL_WITH_EDITS);
    let programs =
        [Program::over_http(&cluster, "web"), Program::add(&cluster, "socket", &[]).connect(&cluster.client_ports)];
    let ada = Person(&cluster, &tokens["admin"]);
    let late = say(&ada, "general", "fails");
    // A socket's try fails quickly only after the acknowledgement of a later one.
    eventually("positions behind the late event", || {
        say(&ada, "general", "later");
        let has_passed = |app: &StoredApp| app.progress.through.to_string() > late;
        read_as_operator(&cluster, ReadApps::All).iter().all(has_passed).then_some(())
    });
    let late_events = |cluster: &Cluster| {
        let read = |name| ReadLateEvents { app: UserName::new(name).expect("a name"), after: None };
        ["web", "socket"].map(|name| read_as_operator(cluster, read(name)).len())
    };
    assert_eq!(late_events(&cluster), [1, 1]);
    cluster.gateways[0].kill();
    cluster.gateways[0].start();
    let ada = Person(&cluster, &tokens["admin"]);
    say(&ada, "general", "restarted");
    ada.does("PATCH", &format!("/v1/messages/{late}"), &json!({ "text": "edited" }));
    for program in &programs {
        let first = heard_post(program, "fails").expect("the first try");
        assert_eq!(eventually("a late try", || heard_post(program, "edited"))["event_id"], first["event_id"]);
    }
    eventually("no stored event", || (late_events(&cluster) == [0, 0]).then_some(()));
}

#[actix_rt::test]
async fn a_repeat_for_a_plain_token_has_the_text_of_its_time() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let mut socket = Socket::open(&cluster, &tokens["member"], "apps.connections.open").await;
    let deleted = say(&ada, "general", "deleted");
    let edited = say(&ada, "general", "typo");
    let first = socket.until("/payload/event/text", "typo").await;
    ada.does("DELETE", &format!("/v1/messages/{deleted}"), NONE);
    ada.does("PATCH", &format!("/v1/messages/{edited}"), &json!({ "text": "edited" }));
    socket.until("/payload/event/subtype", "message_changed").await;
    let deadline = Instant::now() + WIDE;
    loop {
        assert!(Instant::now() < deadline, "no repeat came");
        // Tries fail only while the client shows that it lives.
        socket.say(json!({ "type": "ping" })).await;
        let envelope = socket.json().await;
        assert_ne!(envelope["payload"]["event"]["text"], "deleted");
        if envelope["payload"]["event_id"] == first["payload"]["event_id"] {
            assert_eq!(envelope["payload"]["event"]["text"], "edited");
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

#[actix_rt::test]
async fn an_app_that_opens_its_sockets_at_once_gets_ten() {
    let (cluster, _) = closed(SMALL_WITH_EDITS);
    let app = Program::add(&cluster, "bot", &[]);
    let urls = Vec::from_iter((0..20).map(|_| app.socket_url(cluster.client_ports[0]).expect("an address")));
    let open = async |url| {
        let mut socket = awc::Client::new().ws(url).connect().await.ok()?.1;
        matches!(socket.next().await, Some(Ok(Frame::Text(_)))).then_some(socket)
    };
    assert_eq!(join_all(urls.into_iter().map(open)).await.iter().flatten().count(), 10);
}

#[test]
fn an_event_that_closes_each_socket_lets_later_ones_pass() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let app = Program::add(&cluster, "bot", &[]).connect(&cluster.client_ports);
    for said in ["kills", "after"] {
        say(&ada, "general", said);
    }
    assert_eq!(app.texts_through("after"), ["after"]);
}

#[test]
fn a_waiting_private_mention_keeps_its_text_after_an_edit_and_needs_an_earlier_invitation() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let app = Program::add(&cluster, "bot", &[]);
    let wanted = ["message", "app_mention", "member_joined_channel"].map(|event| ["--event", event]);
    operator(&cluster, &[&["app", "change", "bot"], wanted.as_flattened()].concat());
    let private = private_channel(&ada, &[]);
    say(&ada, &private, "@bot too early");
    ada.does("POST", &format!("/v1/channels/{private}/members"), &json!({ "handle": "bot" }));
    let typo = say(&ada, &private, "@bot deploy wbe");
    ada.does("PATCH", &format!("/v1/messages/{typo}"), &json!({ "text": "@bot deploy web" }));
    call(&cluster, ada.1, "chat.postMessage", json!({ "channel": private, "thread_ts": typo, "text": "last" }));
    let program = app.connect(&cluster.client_ports);
    program.texts_through("last");
    let events = Vec::from_iter(program.state().heard.iter().map(|one| one["event"].clone()));
    let mentions = Vec::from_iter(events.iter().filter(|one| one["type"] == "app_mention").map(|one| &one["text"]));
    assert_eq!(mentions, ["<@UBOTZ9Z9Z9> deploy web"]);
    assert!(events.iter().any(|one| one["type"] == "member_joined_channel"));
    assert!(events.iter().all(|one| one["ts"] != typo || one["thread_ts"].is_null()), "it would look like a reply");
}

#[test]
fn failing_events_hold_up_no_other_conversation_and_waiting_ones_are_read_again() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let web = Program::over_http(&cluster, "web");
    // More than one batch. Each takes 6 s.
    let failing = Vec::from_iter((0..120).map(|_| say(&ada, "one", "fails")));
    let [deleted, edited] = ["deleted", "typo"].map(|said| say(&ada, "one", said));
    call(&cluster, ada.1, "chat.postMessage", json!({ "channel": "one", "thread_ts": deleted, "text": "reply" }));
    say(&ada, "general", "other");
    web.texts_through("other");
    ada.does("DELETE", &format!("/v1/messages/{deleted}"), NONE);
    ada.does("PATCH", &format!("/v1/messages/{edited}"), &json!({ "text": "edited" }));
    for id in &failing {
        ada.does("DELETE", &format!("/v1/messages/{id}"), NONE);
    }
    say(&ada, "one", "last");
    let mut heard = web.texts_through("last");
    heard.retain(|text| text != "fails");
    assert_eq!(heard, ["other", "edited", "reply", "last"]);
}

#[test]
fn an_app_that_is_too_busy_for_its_backlog_loses_no_event() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let web = Program::over_http(&cluster, "web");
    web.state().is_down = true;
    for n in 0..8 {
        say(&ada, &format!("c{n}"), "alone");
    }
    web.state().is_down = false;
    eventually("all events", || (arrivals(&web, "alone").len() == 8).then_some(()));
}

#[test]
fn a_repeat_on_a_socket_has_the_rights_and_the_text_of_its_time() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let app = Program::add(&cluster, "bot", &[]).connect(&cluster.client_ports);
    let private = private_channel(&ada, &["bot"]);
    let [deleted, _, edited] = ["general", &private, "general"].map(|channel| say(&ada, channel, "fails"));
    say(&ada, "general", "acknowledged");
    app.texts_through("acknowledged");
    ada.does("DELETE", &format!("/v1/messages/{deleted}"), NONE);
    ada.does("DELETE", &format!("/v1/channels/{private}/members?user=bot"), NONE);
    ada.does("PATCH", &format!("/v1/messages/{edited}"), &json!({ "text": "edited" }));
    app.texts_through("edited");
    app.state().heard.clear();
    // Its first repeat comes after those of the earlier events.
    let last = say(&ada, "one", "fails");
    say(&ada, "general", "later");
    let failing = || {
        Vec::from_iter(
            app.state()
                .heard
                .iter()
                .filter(|one| one["event"]["text"] == "fails")
                .map(|one| one["event"]["ts"].clone()),
        )
    };
    assert_eq!(
        eventually("a repeat", || Some(failing()).filter(|all| all.len() >= 2))[..2],
        [json!(last), json!(last)]
    );
}

#[test]
fn a_socket_gets_the_next_burst_only_after_its_pong() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let app = Program::add(&cluster, "bot", &[]).connect(&cluster.client_ports);
    app.state().skips_pongs = true;
    let texts = Vec::from_iter((0..30).map(|n| format!("{n} {}", "x".repeat(10_000))));
    for said in &texts {
        say(&Person(&cluster, &tokens["admin"]), "general", said);
    }
    app.state().skipped_pongs = 0;
    eventually("a ping after the posts", || (app.state().skipped_pongs > 0).then_some(()));
    let heard = app.state().heard.len();
    assert!(heard <= 14, "{heard} events came without a pong");
    app.state().skips_pongs = false;
    assert_eq!(app.texts_through(&texts[29]), texts);
}

#[test]
#[ignore = "half a minute or more"]
fn unacknowledged_events_hold_up_no_later_ones_and_all_go_to_the_next_socket() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let silent = Program::add(&cluster, "bot", &[]).connect(&cluster.client_ports);
    say(&ada, "general", "acknowledged");
    silent.texts_through("acknowledged");
    silent.state().is_silent = true;
    // More than an app gets in advance.
    let texts = Vec::from_iter((0..130).map(|n| format!("{n} {}", "x".repeat(39_000))));
    for said in &texts {
        say(&ada, "general", said);
    }
    silent.texts_through(&texts[129]);
    silent.state().is_down = true;
    let mut heard = silent.connect(&cluster.client_ports).texts_through(&texts[129]);
    let mut seen = BTreeSet::new();
    heard.retain(|text| seen.insert(text.clone()));
    assert!(heard.ends_with(&texts), "the next socket got {} events", heard.len());
}

#[test]
fn the_events_of_a_stalled_socket_go_to_a_newer_one() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let stalled = Program::add(&cluster, "bot", &[]).connect(&cluster.client_ports);
    stalled.state().is_silent = true;
    say(&Person(&cluster, &tokens["admin"]), "general", "hello");
    stalled.texts_through("hello");
    let newer = stalled.connect(&cluster.client_ports);
    assert_eq!(newer.texts_through("hello"), ["hello"]);
}

#[test]
#[ignore = "waits for three timeouts"]
fn an_event_that_occupies_the_only_worker_does_not_stop_later_ones() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    let web = Program::over_http(&cluster, "web");
    for said in ["hangs", "after"] {
        say(&ada, "one", said);
    }
    let count = |said: &str| web.state().heard.iter().filter(|one| one["event"]["text"] == said).count();
    for tries in 1..=3 {
        // The program records the event when its work ends. The next try then occupies the worker.
        eventually("a try", || (count("hangs") >= tries).then_some(()));
        say(&ada, "two", &tries.to_string());
    }
    web.texts_through("after");
    web.texts_through("3");
}

#[test]
#[ignore = "delivers 20,000 events, one after the other"]
fn a_conversation_that_fills_the_queue_waits_alone_and_loses_nothing() {
    const COUNT: usize = 20_300;
    let _alone = enter_alone(); // It uses all cores.
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let web = Program::over_http(&cluster, "web");
    web.state().is_silent = true;
    std::thread::scope(|scope| {
        for _ in 0..50 {
            scope.spawn(|| (0..COUNT / 50).for_each(|_| drop(say(&ada, "one", "one"))));
        }
    });
    say(&ada, "two", "two");
    // The reading of so many events takes long. One of them becomes late every 6 s, and 300 would have to.
    while heard_post(&web, "two").is_none() {
        let tried = arrivals(&web, "one").len();
        assert!(tried < 100, "the other conversation still waits after {tried} events");
        eventually("a further event", || (arrivals(&web, "one").len() > tried).then_some(()));
    }

    web.state().is_silent = false;
    let mut arrived = BTreeSet::new();
    while arrived.len() < COUNT {
        let goal = arrived.len() + 1;
        eventually("a further event", || {
            let heard = std::mem::take(&mut web.state().heard);
            let ours = heard.iter().filter(|one| one["event"]["text"] == "one");
            arrived.extend(ours.map(|one| text(&one["event"]["ts"]).to_owned()));
            (arrived.len() >= goal).then_some(())
        });
    }
}

#[test]
#[ignore = "waits 30 s for the end of a silent socket"]
fn the_events_of_a_frozen_socket_go_to_another_one() {
    let (cluster, tokens) = closed(SMALL_WITH_EDITS);
    let spare = Program::add(&cluster, "bot", &[]).connect(&cluster.client_ports);
    let frozen = spare.connect(&cluster.client_ports);
    frozen.state().is_frozen = true;
    say(&Person(&cluster, &tokens["admin"]), "general", "hello");
    assert_eq!(spare.texts_through("hello"), ["hello"]);
    frozen.state().is_frozen = false;
}
