//! Calls through the API, with clients that send and count real packets.

use crate::support::accounts::{Person, add_user, closed};
use crate::support::callers::{CALL_SETTINGS, Caller, Dial, media_process};
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, Plan, SMALL, TWO_GATEWAYS};
use crate::support::push_service::PushService;
use lockstep_media::signalling::{Ending, Notice};
use nix::sys::signal::{Signal, kill};
use serde_json::{Value, json};
use std::io::Write;
use std::net::{TcpStream, UdpSocket};
use std::time::{Duration, Instant};

/// A team with calls and the channel `general`. Also returns the tokens of the admin ada and of bob.
fn team(plan: Plan) -> (Cluster, [String; 2]) {
    let (cluster, tokens) = closed(plan);
    let ada = Person(&cluster, &tokens["admin"]);
    ada.does("PATCH", "/v1/team", &json!({ "calls": "built_in" }));
    ada.posts("general", &json!({ "text": "hello" }));
    (cluster, ["admin", "member"].map(|role| tokens[role].clone()))
}

/// Each person has a gateway of their own, as far as there are some.
fn dials<'a>(cluster: &Cluster, tokens: &'a [String; 2], channel: &'a str) -> [Dial<'a>; 2] {
    [0, 1].map(|at| Dial { gateway: at % cluster.gateways.len(), bearer: &tokens[at], channel, mark: at as u8 })
}

fn hear_each_other([ada, bob]: &[Caller; 2]) {
    ada.hears(&[1]);
    bob.hears(&[0]);
}

/// A gateway that stops forwards for 5 s. A slow machine may miss that time, but none may see an earlier end.
fn hears_during_stop(caller: &Caller, mark: u8, gateway: u32, stopped_at: Instant) {
    caller.client().received.sounds.clear();

    let has_heard = eventually("sound, or the end of the old connection", || {
        let is_gone = media_process(gateway).is_none();
        let client = caller.client();
        if is_gone || client.received.notices.contains(&Notice::End { reason: Ending::Moved }) {
            return Some(false);
        }

        client.received.sounds.contains_key(&mark).then_some(true)
    });
    assert!(has_heard || stopped_at.elapsed() >= Duration::from_secs(5), "the old connection has ended early");
}

/// Waits until the call's message has such a `call`, and returns that.
fn wait_for_call(reader: &Person<'_>, caller: &Caller, fits: impl Fn(&Value) -> bool) -> Value {
    let path = format!("/v1/messages/{}", caller.call["id"].as_str().expect("an id"));
    eventually("the call's state", || {
        Some(reader.does("GET", &path, &Value::Null)["message"]["call"].take()).filter(&fits)
    })
}

fn is_told(caller: &Caller, reason: Ending) {
    eventually("the notice of the end", || {
        caller.client().received.notices.contains(&Notice::End { reason }).then_some(())
    });
}

fn conversation(person: &Person<'_>, fields: &Value) -> String {
    person.does("POST", "/v1/conversations", fields)["channel"]["name"].as_str().expect("a key").to_owned()
}

#[test]
fn people_at_two_gateways_share_one_call_and_its_message_follows_it() {
    let (cluster, tokens) = team(Plan { settings: CALL_SETTINGS, ..TWO_GATEWAYS });
    let ada = Person(&cluster, &tokens[0]);
    assert_eq!(media_process(cluster.gateways[0].id()), None, "no port opens before the first call");
    let both = std::thread::scope(|scope| {
        let cluster = &cluster;
        dials(cluster, &tokens, "general")
            .map(|dial| scope.spawn(move || dial.join(cluster)))
            .map(|one| one.join().expect("joins"))
    });
    assert_eq!(both[0].call["id"], both[1].call["id"]);
    hear_each_other(&both);
    wait_for_call(&ada, &both[0], |call| call["people"].as_array().is_some_and(|people| people.len() == 2));
    both[0].hang_up();
    wait_for_call(&ada, &both[0], |call| call["people"] == json!(["bob"]));
    both[1].hang_up();
    let ended = wait_for_call(&ada, &both[0], |call| call["ended_at"].is_string());
    assert_eq!(ended["people"].as_array().map(Vec::len), Some(2));
    assert_eq!(ada.does("GET", "/v1/calls", &Value::Null), json!({ "service": "built_in", "calls": [] }));
    let late = dials(&cluster, &tokens, "general")[0].try_with(&cluster, json!({ "call": both[0].call["id"] }));
    assert_eq!(late.err().map(|reply| reply.json["code"].clone()), Some("call_ended".into()));
}

#[test]
fn only_those_who_may_write_are_in_a_call() {
    let (cluster, tokens) = team(Plan { settings: CALL_SETTINGS, ..SMALL });
    let ada = Person(&cluster, &tokens[0]);
    let eve = format!("Bearer {}", add_user(&cluster, "eve"));
    let private = conversation(&ada, &json!({ "members": ["bob"], "title": "plans" }));
    let [of_ada, of_bob] = dials(&cluster, &tokens, &private);
    let both = [of_ada, of_bob].map(|dial| dial.join(&cluster));
    hear_each_other(&both);
    let refusal = |dial: Dial<'_>| dial.try_with(&cluster, json!({})).err().map(|reply| reply.json["code"].clone());
    assert_eq!(refusal(Dial { bearer: &eve, ..of_bob }), Some("channel_not_found".into()));
    assert_eq!(Person(&cluster, &eve).does("GET", "/v1/calls", &Value::Null)["calls"], json!([]));

    ada.does("DELETE", &format!("/v1/channels/{private}/members?user=bob"), &Value::Null);
    is_told(&both[1], Ending::Removed);
    assert_eq!(refusal(of_bob), Some("channel_not_found".into()));
    wait_for_call(&ada, &both[0], |call| call["people"] == json!(["ada"]));

    let in_public = Dial { channel: "general", ..of_bob };
    let bob = in_public.join(&cluster);
    wait_for_call(&ada, &bob, |call| call["people"] == json!(["bob"]));
    ada.does("PATCH", "/v1/channels/general", &json!({ "read_only": true }));
    is_told(&bob, Ending::Removed);
    assert_eq!(refusal(in_public), Some("channel_read_only".into()));

    ada.does("PATCH", "/v1/team", &json!({ "calls": "off" }));
    is_told(&both[0], Ending::Moved);
    assert_eq!(refusal(of_ada), Some("calls_off".into()));
}

#[test]
fn a_direct_call_rings_and_pushes_and_a_missed_one_is_in_the_inbox() {
    let pushes = PushService::start();
    let (cluster, tokens) = team(Plan { settings: format!("{CALL_SETTINGS}{}", pushes.settings()).leak(), ..SMALL });
    let [ada, bob] = tokens.each_ref().map(|token| Person(&cluster, token));
    pushes.subscribe(&bob, "phone");
    bob.does("PUT", "/v1/me/clients/1", &json!({ "active": true }));
    let direct = conversation(&ada, &json!({ "members": ["bob"] }));
    let [of_ada, of_bob] = dials(&cluster, &tokens, &direct);
    let missed = of_ada.join(&cluster);
    wait_for_call(&bob, &missed, |call| call["ringing"] == json!([{ "user": "bob", "by": "ada" }]));
    pushes.wait_for("phone", "Started a call", 201);
    bob.does("DELETE", &format!("/v1/channels/{direct}/call/rings/bob"), &Value::Null);
    wait_for_call(&bob, &missed, |call| call["ringing"] == json!([]));
    missed.hang_up();
    wait_for_call(&bob, &missed, |call| call["ended_at"].is_string());
    let answered = [of_ada, of_bob].map(|dial| dial.join(&cluster));
    wait_for_call(&bob, &answered[0], |call| call["people"] == json!(["ada", "bob"]) && call["ringing"] == json!([]));
    assert_eq!(bob.inbox(""), ["direct Started a call"]);
}

#[test]
fn a_call_outlasts_damaged_packets_its_media_process_and_its_gateway() {
    let (mut cluster, tokens) = team(Plan { settings: CALL_SETTINGS, ..TWO_GATEWAYS });
    let mut all = dials(&cluster, &tokens, "general");
    let mut both = all.map(|dial| dial.join(&cluster));
    let answer = both[0].call["answer"].as_str().expect("SDP");
    let port = answer.lines().find_map(|line| line.strip_prefix("a=candidate:")?.split(' ').nth(5)?.parse().ok());
    let address = ("127.0.0.1", port.expect("a candidate"));
    let socket = UdpSocket::bind("127.0.0.1:0").expect("a port");
    for length in 0..300 {
        let bytes = Vec::from_iter(std::iter::repeat_with(|| fastrand::u8(..)).take(5 * length));
        socket.send_to(&bytes, address).expect("sent");
        let _ = TcpStream::connect(address).and_then(|mut stream| stream.write_all(&bytes)); // The server may close it.
    }
    hear_each_other(&both);

    // The third failure makes the gateway leave the call to the other one.
    for (signal, number) in [(Signal::SIGKILL, 1), (Signal::SIGSTOP, 1), (Signal::SIGKILL, 2)] {
        let process = media_process(cluster.gateways[0].id()).expect("a media process");
        kill(process, signal).expect("signalled");
        eventually("the end of the process", || kill(process, None).is_err().then_some(()));
        Person(&cluster, &tokens[0]).posts("general", &json!({ "text": "the chat goes on" }));
        both = [0, 1].map(|at| all[at].resume(&cluster, &both[at]));
        hear_each_other(&both);
        assert!(both[1].call["number"].as_u64() >= Some(number));
    }

    let process = media_process(cluster.gateways[1].id()).expect("a media process");
    cluster.gateways[1].kill();
    all[1].gateway = 0;
    both = [0, 1].map(|at| all[at].resume(&cluster, &both[at]));
    hear_each_other(&both);
    let state = std::fs::read_to_string(format!("/proc/{process}/stat")).unwrap_or_default();
    assert!(state.is_empty() || state.contains(") Z "), "the media process ends with its gateway: {state}");
}

#[test]
fn a_person_has_one_seat_at_two_gateways_and_a_stop_moves_the_call_first() {
    let (mut cluster, tokens) = team(Plan { settings: CALL_SETTINGS, ..TWO_GATEWAYS });
    let ada = Person(&cluster, &tokens[0]);
    let direct = conversation(&ada, &json!({ "members": ["bob"] }));
    let all = dials(&cluster, &tokens, "general");

    // Ada is on her phone, in a call of the second gateway. Her laptop may not return, but its click wins.
    let bob = Dial { gateway: 0, ..all[1] }.join(&cluster);
    let phone = Dial { gateway: 1, channel: &direct, mark: 7, ..all[0] }.join(&cluster);
    wait_for_call(&ada, &phone, |call| call["people"] == json!(["ada"]));
    is_told(&all[0].resume(&cluster, &bob), Ending::Elsewhere);
    let old = [all[0].join(&cluster), bob];
    is_told(&phone, Ending::Elsewhere);
    hear_each_other(&old);
    wait_for_call(&ada, &old[0], |call| call["people"].as_array().is_some_and(|people| people.len() == 2));

    // A terminal and systemd signal the media process, too.
    let process = media_process(cluster.gateways[0].id()).expect("a media process");
    let stopped_at = Instant::now();
    for signal in [Signal::SIGINT, Signal::SIGTERM] {
        kill(process, signal).expect("signalled");
    }
    cluster.gateways[0].signal(Signal::SIGTERM);
    let moved = wait_for_call(&ada, &old[0], |call| call["number"] != old[0].call["number"]);
    hears_during_stop(&old[0], 1, cluster.gateways[0].id(), stopped_at);
    hears_during_stop(&old[1], 0, cluster.gateways[0].id(), stopped_at);

    let new = [0, 1].map(|at| Dial { gateway: 1, ..all[at] }.resume(&cluster, &old[at]));
    hear_each_other(&new);
    assert_eq!(new[0].call["number"], moved["number"]);

    old.iter().for_each(Caller::hang_up);
    assert!(cluster.gateways[0].wait(WIDE).success());
    hear_each_other(&new);
}

#[test]
fn a_taken_port_is_named_and_a_link_leads_to_another_service() {
    let taken = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let settings = format!("[calls]\nlisten = \"{}\"\n", taken.local_addr().expect("an address"));
    let (cluster, tokens) = team(Plan { settings: settings.leak(), ..SMALL });
    let ada = Person(&cluster, &tokens[0]);
    let refused = dials(&cluster, &tokens, "general")[0].try_with(&cluster, json!({})).err().expect("a refusal");
    assert!(
        refused.json["detail"].as_str().is_some_and(|text| text.contains("cannot open the port")),
        "{}",
        refused.json
    );
    assert!(ada.does("POST", "/v1/calls/servers", &Value::Null)["servers"][0]["fault"].is_string());

    for wrong in
        ["https://meet.example", "javascript:{room}", "http://meet.example/{room}", "https://a.example/{room} @channel"]
    {
        assert_eq!(ada.asks("PATCH", "/v1/team", &json!({ "calls": wrong })).status, 400, "{wrong}");
    }
    ada.does("PATCH", "/v1/team", &json!({ "calls": " https://meet.example/{room} " }));
    let post = || ada.does("POST", "/v1/channels/general/call/link", &Value::Null)["message"]["text"].to_string();
    let texts = [post(), post()];
    assert!(texts[0] != texts[1] && texts[0].contains("Started a call: https://meet.example/"), "{texts:?}");
}
