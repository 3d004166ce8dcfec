//! An open alert rings again, a storm has one answer, and a ring that nobody takes does not count.

use crate::support::accounts::command;
use crate::support::client_port;
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Plan, SMALL};
use crate::support::http::Request;
use crate::support::mock_server::allowing;
use crate::support::on_call::{OnCall, SETTINGS, TEAM, act, add_team, column, group, has, list, path_of, text};
use crate::support::phone::{Phone, button};
use crate::support::ring_service::RingService;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::net::{Shutdown, TcpStream};

fn hosts(names: &[&str], severity: &str) -> Value {
    let alert = |name: &&str| {
        let labels = json!({ "alertname": "HostDown", "instance": name, "severity": severity });
        json!({ "status": "firing", "labels": labels, "fingerprint": name, "startsAt": "2027-01-01T03:00:00Z" })
    };
    json!({ "groupKey": "down", "status": "firing", "alerts": Vec::from_iter(names.iter().map(alert)) })
}

fn press(team: &OnCall, url: &Value) {
    assert_eq!(team.cluster.insist(&Request::new("POST", path_of(url))).status, 200);
}

fn wait_for_ringing(team: &OnCall, id: &str, people: Value) {
    eventually(&people.to_string(), || (team.alert(id)["ringing"] == people).then_some(()));
}

#[test]
fn a_second_host_rings_with_its_name_and_the_search_finds_it() {
    let team = OnCall::start(SMALL);
    let phone = Phone::of(&team.bob());
    let url = &team.add_source("alertmanager")["url"];
    team.send(url, &hosts(&["testbox"], "warning"));
    let first = phone.rings("HostDown");
    assert_eq!(first["message"], "testbox");

    team.send(url, &hosts(&["testbox", "proddb"], "critical"));
    press(&team, button(&first));
    let second = eventually("the next ring", || phone.events.try_iter().find(|event| event["event"] == "message"));
    assert!(text(&second["message"]).starts_with("New: proddb\n"), "{second}");

    let id = team.wait_for_alert("HostDown");
    has(&team.alert(&id), json!({ "state": "firing", "severity": "critical", "member_count": 2 }));
    eventually("a hit", || (team.get("/v1/search?q=proddb")["messages"][0]["id"] == *id).then_some(()));
    eventually("the taken ring", || team.whole_timeline(&id).contains("accepted").then_some(()));
}

#[test]
fn an_acknowledgement_a_snooze_and_a_pause_each_end() {
    let team = OnCall::start(SMALL);
    let source = team.add_source("alertmanager");
    let path = format!("{TEAM}/sources/{}", text(&source["id"]));
    team.ada().does("PATCH", &path, &json!({ "pause_s": 3_600 }));
    team.send(&source["url"], &hosts(&["db1"], "critical"));
    let id = team.wait_for_alert("HostDown");
    assert_eq!(team.alert(&id)["silence"]["kind"], "paused");

    team.ada().does("PATCH", &path, &json!({ "pause_s": 0 }));
    wait_for_ringing(&team, &id, json!(["bob", "ada"]));
    let snoozed = team.bob().does("POST", &format!("/v1/alerts/{id}/snooze"), &json!({ "seconds": 1 }));
    assert!(snoozed["silence"]["kind"] == "snoozed" || snoozed["state"] == "firing", "{snoozed}");
    team.wait_for_state(&id, "firing");

    team.ada().does("PATCH", TEAM, &json!({ "acknowledged_s": 1 }));
    act(&team.bob(), "acknowledge", &id);
    team.wait_for_state(&id, "firing");

    let story = team.get(&format!("/v1/alerts/{id}"));
    let causes = Vec::from_iter(list(&story["timeline"]).iter().filter_map(|entry| entry["cause"].as_str()));
    assert_eq!(causes, ["pause", "snooze", "timeout"]);
    let audit = team.get("/v1/audit").to_string();
    assert!(["alert_source_paused", "on_call_policy_changed"].iter().all(|kind| audit.contains(kind)), "{audit}");
}

#[test]
fn a_low_alert_reaches_only_the_inbox_of_the_person_on_call() {
    let team = OnCall::start(SMALL);
    let source = team.add_source("alertmanager");
    team.ada().does("PATCH", &format!("{TEAM}/sources/{}", text(&source["id"])), &json!({ "only_high": true }));
    team.send(&source["url"], &hosts(&["db1"], "warning"));

    has(&team.alert(&team.wait_for_alert("HostDown")), json!({ "low": true, "ringing": [] }));
    let has_item = |items: Vec<String>| items.iter().any(|item| item.contains("HostDown"));
    assert_eq!([team.bob(), team.ada()].map(|person| has_item(person.inbox(""))), [true, false]);
}

#[test]
fn one_answer_stops_a_storm_and_a_later_alert_rings_on() {
    let team = OnCall::start(SMALL);
    let source = team.add_source("alertmanager");
    let firing = || team.get("/v1/open-alerts")["firing"].clone();

    for number in 0..200 {
        team.send(&source["url"], &group(&format!("Host {number}"), "firing"));
    }
    let token = team.bob().does("GET", "/v1/me/rings", &Value::Null)["all"].clone();
    let later = team.page("Later");
    team.bob().does("POST", &format!("/v1/rings/{}", text(&token)), &Value::Null);
    assert_eq!(column(&team.bob().does("GET", "/v1/me/rings", &Value::Null)["rings"], "id"), [later.as_str()]);

    let revision = team.get("/v1/open-alerts")["revision"].clone();
    let last = team.page("Last");
    act(&team.bob(), "acknowledge", &team.page("Owned"));
    team.bob().does("POST", &format!("/v1/open-alerts/acknowledge?revision={}", text(&revision)), &Value::Null);
    assert_eq!((firing(), team.get("/v1/open-alerts")["alerts"][0]["id"].clone()), (json!(1), json!(last)));

    let (is_done, said) = command(&team.cluster, Some(team.bob().1), &["alert", "resolve", "--all"]);
    assert!(is_done && said.contains("Before: 203 open, 1 firing. Now: 0 open, 0 firing."), "{said}");
}

#[test]
fn a_step_waits_for_a_webhook_that_counts_and_not_for_a_refused_ring() {
    let service = RingService::start();
    let team = OnCall::start(Plan { settings: allowing(&[service.address]), ..SMALL });
    team.ada().does("PATCH", SETTINGS, &json!({ "webhook_url": service.url(), "webhook_counts": true }));
    let id = team.page("By SMS");
    eventually("the taken ring", || (team.whole_timeline(&id) == "fired rang accepted").then_some(()));
    act(&team.bob(), "resolve", &id);

    let pushover = json!({ "webhook_url": "", "pushover_url": service.url(), "pushover_token": "t".repeat(30) });
    team.ada().does("PATCH", SETTINGS, &pushover);
    team.bob().does("POST", "/v1/me/ring-devices", &json!({ "kind": "pushover", "key": "k".repeat(30) }));
    service.state().has_no_phone = true;
    let id = team.page("Refused");
    eventually("the early step", || {
        team.whole_timeline(&id).starts_with("fired rang refused untaken rang").then_some(())
    });
}

#[test]
fn a_stream_that_its_client_has_closed_takes_no_ring() {
    let team = OnCall::start(SMALL);
    let device = team.bob().does("POST", "/v1/me/ring-devices", &json!({ "kind": "ntfy" }));

    let gateway = team.cluster.client_ports[0];
    let mut stream = TcpStream::connect(gateway).expect("a connection");
    stream.set_read_timeout(Some(WIDE)).expect("a time-out");
    write!(stream, "GET {}/json HTTP/1.1\r\nHost: {gateway}\r\n\r\n", path_of(&device["url"])).expect("written");
    let mut lines = BufReader::new(&stream).lines().map_while(Result::ok);
    assert!(lines.any(|line| line.contains(r#""open""#)));
    stream.shutdown(Shutdown::Write).expect("closed");

    // The gateway would propose the note of a taken ring before it writes the ring, and so before the second page.
    let id = team.page("Unheard");
    assert!(lines.any(|line| line.contains("Unheard")));
    team.page("Later");
    assert!(!team.whole_timeline(&id).contains("accepted"));
}

#[test]
fn a_removal_rings_the_successor_and_steps_ring_the_next_person_and_another_team() {
    let team = OnCall::start(SMALL);
    let _phones = [team.bob(), team.ada()].map(|person| Phone::of(&person));
    add_team(&team.ada(), "data", "incidents", &["ada"]);
    for step in [json!({ "after_s": 0, "target": "next" }), json!({ "after_s": 0, "target": "team", "team": "data" })] {
        team.ada().does("PATCH", TEAM, &json!({ "policy": { "steps": [step], "round_s": 900, "repeats": 0 } }));
        let id = team.page("Secondary");
        assert_eq!(team.alert(&id)["ringing"], json!(["ada"]));
        act(&team.ada(), "resolve", &id);
    }

    team.set_policy(&[(0, "on_call")], 900);
    let id = team.page("Left behind");
    assert!(command(&team.cluster, None, &["user", "disable", "bob"]).0);
    wait_for_ringing(&team, &id, json!(["ada"]));
    team.wait_for_message("<@ada> is on call now. Open alerts: 1.");
}

#[test]
fn a_new_password_keeps_the_devices_unless_asked_and_then_tells_of_their_loss() {
    const PASSWORDS: [&str; 3] = ["the first long password", "the second long password", "the third long password"];
    let team = OnCall::start(SMALL);
    let set = |body: Value, cookie: &str| {
        let headers = Vec::from_iter((!cookie.is_empty()).then_some(("Cookie", cookie)));
        client_port::cookie(&client_port::send(&team.cluster, ("POST", "/v1/password"), &body, &headers))
    };
    let link = crate::support::accounts::operator(&team.cluster, &["user", "reset", "bob"]);
    let cookie = set(json!({ "secret": text(&link["link"]).rsplit('/').next(), "password": PASSWORDS[0] }), "");
    team.add_browser(&cookie, "https://fcm.googleapis.com/fcm/send/bob");
    let read = |path: &str, cookie: &str| {
        client_port::send(&team.cluster, ("GET", path), &Value::Null, &[("Cookie", cookie)]).json
    };

    let cookie = set(json!({ "old": PASSWORDS[0], "password": PASSWORDS[1] }), &cookie);
    assert_eq!(list(&read("/v1/me/ring-setup", &cookie)["devices"]).len(), 1);

    let cookie = set(json!({ "old": PASSWORDS[1], "password": PASSWORDS[2], "keep_ring_devices": false }), &cookie);
    eventually("the message", || {
        read("/v1/inbox", &cookie).to_string().contains("No device rings for you").then_some(())
    });
}

#[test]
fn the_ordinary_calls_of_opsgenie_work_and_the_row_shows_another() {
    let team = OnCall::start(SMALL);
    let key = format!("GenieKey {}", text(&team.add_source("opsgenie")["key"]));
    let call = |method, path: &str, body: Value| {
        let path = format!("/v2/alerts{path}?identifierType=alias");
        client_port::send(&team.cluster, (method, &path), &body, &[("Authorization", &key)])
    };
    call("POST", "", json!({ "message": "Pool", "alias": "u-1", "priority": "P3" }));
    let id = team.wait_for_alert("Pool");

    for (method, path, body, state) in [
        ("POST", "/u-1/acknowledge", json!({}), "acknowledged"),
        ("POST", "/u-1/notes", json!({ "note": "On it" }), "acknowledged"),
        ("POST", "/u-1/unacknowledge", json!({}), "firing"),
        ("POST", "/u-1/acknowledge", json!({}), "acknowledged"),
        ("PUT", "/u-1/priority", json!({ "priority": "P1" }), "firing"),
        ("DELETE", "/u-1", Value::Null, "resolved"),
    ] {
        assert_eq!((call(method, path, body).status, text(&team.alert(&id)["state"])), (202, state), "{path}");
    }

    let refused = call("POST", "/u-1/snooze", json!({}));
    assert!(refused.status == 422 && refused.json["requestId"].is_string(), "{}", refused.json);
    assert!(text(&team.get(&format!("{TEAM}/sources"))["sources"][0]["error"]["message"]).contains("POST snooze"));
}

#[test]
fn a_ping_with_a_long_log_counts() {
    let team = OnCall::start(SMALL);
    let source = team.add_source("heartbeat");

    assert_eq!(team.cluster.insist(&Request::text(path_of(&source["url"]), &"log\n".repeat(1 << 19))).status, 200);
    assert!(team.get(&format!("{TEAM}/sources"))["sources"][0]["received_at"].is_string());
}

#[test]
fn a_new_team_rings_until_somebody_answers_and_its_acknowledgements_end() {
    let team = OnCall::start(SMALL);
    let shown = &team.get("/v1/on-call")["teams"][0];
    assert_eq!((&shown["acknowledged_s"], &shown["policy"]["until_answered"]), (&json!(14_400), &json!(true)));
}

#[test]
fn the_command_names_the_members_that_an_acknowledgement_covers() {
    let team = OnCall::start(SMALL);
    let hosts = ["db1", "db2"].map(|host| json!({ "labels": { "alertname": "DiskFull", "instance": host } }));
    let body = json!({ "status": "firing", "groupKey": "disks", "alerts": hosts });
    assert_eq!(team.send(&team.add_source("alertmanager")["url"], &body).status, 200);

    let id = team.wait_for_alert("DiskFull");
    let (is_done, printed) =
        crate::support::accounts::command(&team.cluster, Some(team.bob().1), &["alert", "ack", &id]);
    assert!(is_done && printed.contains("This covers db1, db2."), "{printed}");
}
