//! The command `lockstep alert`, the tools for agents, and a person's export.

use crate::support::accounts::{Person, command, operate};
use crate::support::assistant::{Flow, allow, terms};
use crate::support::harness::SMALL;
use crate::support::on_call::{OnCall, column, has};
use crate::support::phone::Phone;
use serde_json::{Value, json};
use std::fs::File;

#[track_caller]
fn prints(person: &Person<'_>, arguments: &[&str], words: &str) -> String {
    let (is_done, output) = command(person.0, Some(person.1), &[&["alert"], arguments].concat());
    assert!(is_done && output.contains(words) && !output.contains('\x1b'), "{arguments:?}: {output}");
    output
}

#[test]
fn the_command_answers_an_alert_and_an_agent_only_reads_and_replies() {
    let team = OnCall::start(SMALL);
    let [ada, bob] = [team.ada(), team.bob()];
    let phone = Phone::of(&bob);
    prints(&ada, &["on-call"], "ops  bob  until");
    let line = prints(&ada, &["page", "@ops", "Checkout fails", "--text", "\x1b[2J all cards"], "firing, rings bob");
    let id = line.split(' ').next().expect("an id");
    prints(&bob, &["list", "--team", "ops"], id);

    allow(&ada, "all");
    let agent = Flow::register(team.bob()).connect(&terms(true, Value::Null));
    has(
        &agent.uses("who_is_on_call", json!({}))["teams"][0],
        json!({ "team": "ops", "on_call": "bob", "next": "ada" }),
    );
    assert_eq!(column(&agent.uses("list_alerts", json!({ "team": "ops" }))["alerts"], "id"), [id]);
    agent.uses("send_message", json!({ "channel": "incidents", "thread_id": id, "text": "It began with a deploy" }));
    let refused =
        Person(&team.cluster, &agent.bearer).asks("POST", &format!("/v1/alerts/{id}/acknowledge"), &Value::Null);
    assert!([401, 403].contains(&refused.status), "{}", refused.json);

    prints(&ada, &["ack", id], "acknowledged by ada");
    prints(&bob, &["ack", id], "acknowledged by ada");
    prints(&ada, &["escalate", id], "firing");
    prints(&bob, &["resolve", id], "resolved by bob");
    prints(&bob, &["show", id], "escalated by ada");
    prints(&bob, &["export", id], "It began with a deploy");
    prints(&bob, &["list", "--resolved"], id);
    assert!(!command(&team.cluster, Some(bob.1), &["alert", "escalate", id]).0, "a resolved alert rings nobody");

    operate(&team.cluster, "user export bob bob.zip").is(0, &[]);
    let mut zip = zip::ZipArchive::new(File::open(team.cluster.path("bob.zip")).expect("a file")).expect("a zip");
    let own: Value = serde_json::from_reader(zip.by_name("on-call.json").expect("an entry")).expect("JSON");
    assert_eq!([column(&own["devices"], "kind"), column(&own["teams"], "team")], [["ntfy"], ["ops"]]);
    assert!(!own.to_string().contains(&phone.topic[1..]), "{own}");
}
