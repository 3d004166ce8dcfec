//! The manual's example agent, and agent frameworks from PyPI with a mock model.

use crate::support::accounts::{Person, add_user, closed, create_channel, operator};
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, DEMO, Plan, SMALL};
use crate::support::http::Request;
use crate::support::process::{Program, installed, script};
use crate::support::streams::signals;
use serde_json::{Value, json};
use std::fs::{File, read_to_string};

fn text(value: &Value) -> &str {
    value.as_str().expect("a text")
}

fn replies(reader: &Person<'_>, thread: &str) -> Vec<Value> {
    let mut page = reader.does("GET", &format!("/v1/messages/{thread}/replies?order=asc&limit=1000"), &Value::Null);
    serde_json::from_value(page["messages"].take()).expect("a list")
}

fn example(cluster: &Cluster, token: &str) -> Program {
    let page = include_str!("../../../docs/integrate/agents.md");
    let code = page.split("```python\n").nth(1).and_then(|rest| rest.split("```").next()).expect("the example");
    assert!(code.lines().count() < 100);
    let gateways = Vec::from_iter(cluster.client_ports.iter().map(|port| format!("http://{port}"))).join(",");
    let mut command = installed("bin/python");
    command.args(["-c", code]).envs([("LOCKSTEP_GATEWAY", gateways.as_str()), ("LOCKSTEP_TOKEN", token)]);
    Program(command.spawn().expect("Python"))
}

/// Posts once, at any gateway that lives.
fn post(cluster: &Cluster, bearer: &str, key: &str, body: &Value) -> String {
    let mut tries = 0;
    eventually("a post", || {
        let key = format!("{key}-{tries}");
        let request = Request::with_body("POST", "/v1/channels/general/messages", body);
        let request = request.with("Authorization", bearer).with("Idempotency-Key", &key);
        let reply = cluster.client(fastrand::usize(..2)).send(&request).ok()?;
        tries += u32::from(reply.json["code"] == "aborted");
        reply.json["message"]["id"].as_str().map(str::to_owned)
    })
}

#[test]
#[ignore = "needs Python"]
fn two_examples_answer_a_person_and_not_each_other() {
    let (cluster, tokens) = closed(SMALL);
    let bots = ["scout", "rover"].map(|name| {
        operator(&cluster, &["user", "add", name, "--bot"]);
        let made = operator(&cluster, &["token", "create", name, "agent"]);
        let token = text(&made["token"]);
        (format!("Bearer {token}"), example(&cluster, token))
    });

    let bob = Person(&cluster, &tokens["member"]);
    let question = bob.posts("general", &json!({ "text": "@scout @rover which of you knows?" }));
    eventually("two answers", || (replies(&bob, &question).len() >= 2).then_some(()));

    // Each answer quotes the question, and so mentions the other bot.
    for (bearer, _) in &bots {
        eventually("an empty inbox", || Person(&cluster, bearer).inbox("").is_empty().then_some(()));
    }
    assert_eq!(replies(&bob, &question).len(), 2);
}

#[test]
#[ignore = "needs Python, and takes minutes"]
fn s8_three_copies_of_the_example_answer_each_mention_once_while_all_is_killed() {
    const MENTIONS: usize = 1_000;
    let (mut cluster, tokens) = closed(DEMO);
    cluster.authorization = Some(tokens["admin"].clone());
    create_channel(&cluster, "general");
    let token = add_user(&cluster, "agent");
    let mut agents = [(); 3].map(|()| example(&cluster, &token));
    let mut threads = Vec::<String>::new();
    for number in 0..MENTIONS {
        // Each thread gets four mentions, and as many replies of another person between them.
        let thread = if number % 4 == 0 { None } else { threads.last() };
        let id = post(
            &cluster,
            &tokens["member"],
            &format!("q{number}"),
            &json!({ "text": format!("@agent question {number}"), "thread": thread }),
        );
        threads.extend((number % 4 == 0).then_some(id));
        let busy = &threads[threads.len().saturating_sub(fastrand::usize(1..4))];
        post(&cluster, &tokens["admin"], &format!("r{number}"), &json!({ "text": "by the way", "thread": busy }));
        if number % 20 == 19 {
            agents[number % 3] = example(&cluster, &token);
        }
        let process = match number % 100 {
            30 => &mut cluster.gateways[number / 100 % 2],
            70 => {
                cluster.wait_for_all();
                cluster.node(1 + (number / 100 % 3) as u32)
            }
            _ => continue,
        };
        process.kill();
        process.start();
    }
    cluster.wait_for_all();
    let bearer = format!("Bearer {token}");
    let agent = Person(&cluster, &bearer);
    // The copies answer the oldest mentions first, so no wait is long.
    for thread in &threads {
        let answers = || replies(&agent, thread).iter().filter(|reply| reply["user"] == "agent").count();
        eventually("the answers of a thread", || (answers() >= 4).then_some(()));
    }
    eventually("an empty inbox", || (agent.does("GET", "/v1/inbox", &Value::Null)["items"] == json!([])).then_some(()));
    let mut answered = Vec::new();
    for thread in &threads {
        for (before, answer) in (1..).zip(replies(&agent, thread)).filter(|(_, reply)| reply["user"] == "agent") {
            let numbers = Vec::from_iter(
                text(&answer["text"]).split([' ', '.', '"']).filter_map(|word| word.parse::<usize>().ok()),
            );
            assert_eq!(numbers[1], before, "it has read all messages before it: {answer}");
            answered.push(numbers[0]);
        }
    }
    answered.sort_unstable();
    assert_eq!(answered, Vec::from_iter(0..MENTIONS));
    assert!(agents.iter_mut().all(|agent| matches!(agent.0.try_wait(), Ok(None))), "no copy has failed");
}

/// Starts a framework as an app with the manifest of an assistant. agno takes its events over HTTP.
fn framework(cluster: &Cluster, name: &str, address: std::net::SocketAddr) -> Program {
    let (manifest, log) = (cluster.path("manifest.json"), cluster.path(&format!("{name}.log")));
    let events = ["app_mention", "message.im", "assistant_thread_started"];
    let described = json!({
        "display_information": { "name": name }, "features": { "assistant_view": {} },
        "settings": { "event_subscriptions": { "bot_events": events } },
    });
    std::fs::write(&manifest, described.to_string()).expect("written");
    let url = format!("http://{address}/slack/events");
    let arguments =
        ["app", "add", name, "--reach", "team", "--manifest", manifest.to_str().expect("a path"), "--url", &url];
    let app = operator(cluster, &arguments[..if name == "agno" { 9 } else { 7 }]);
    let mut command = installed("agents/bin/python");
    command.args(["-u", &script("agents/frameworks.py"), name]).current_dir(cluster.path("")).envs([
        ("SLACK_API_URL", format!("http://{}/api/", cluster.client_ports[0]).as_str()),
        ("SLACK_BOT_TOKEN", text(&app["bot_token"])),
        ("SLACK_APP_TOKEN", text(&app["app_token"])),
        ("SLACK_SIGNING_SECRET", text(&app["signing_secret"])),
        ("PORT", &address.port().to_string()),
        ("PYTHONPATH", &script("frameworks")),
    ]);
    let file = File::create(&log).expect("a log");
    let mut program = Program(command.stdout(file.try_clone().expect("a log")).stderr(file).spawn().expect("Python"));
    eventually(name, || {
        let said = read_to_string(&log).expect("the log");
        assert!(matches!(program.0.try_wait(), Ok(None)), "{said}");
        said.contains("running").then_some(())
    });
    program
}

#[test]
#[ignore = "needs the frameworks of `.ci/full programs`"]
fn agno_chat_sdk_and_bolt_show_a_status_and_answer_in_a_thread() {
    let address = gate::free_address();
    let (cluster, tokens) =
        closed(Plan { settings: format!("[outgoing]\nallowed_hosts = [\"{address}\"]\n").leak(), ..SMALL });
    let bob = Person(&cluster, &tokens["member"]);
    bob.posts("general", &json!({ "text": "hello" }));
    let mut heard = signals(cluster.client_ports[0], bob.1);
    for name in ["agno", "chat", "bolt"] {
        let _program = framework(&cluster, name, address);
        let direct = bob.does("POST", "/v1/conversations", &json!({ "members": [name] }))["channel"]["name"].take();
        // Bolt's assistant listens only to direct messages.
        for channel in [text(&direct), "general"].into_iter().take(if name == "bolt" { 1 } else { 2 }) {
            bob.does("PUT", "/v1/me/clients/1", &json!({ "active": true, "channel": channel }));
            let question = bob.posts(channel, &json!({ "text": format!("@{name} what is it?") }));
            assert!(heard.any(|signal| signal["thread"] == question && signal["status"].is_string()), "{name}");
            File::create(cluster.path("go")).expect("written");
            let answer =
                eventually(name, || replies(&bob, &question).pop().filter(|one| one["stream"]["state"] == "finished"));
            assert_eq!([&answer["text"], &answer["edited_at"]], [&json!("The answer is *42*."), &Value::Null]);
            std::fs::remove_file(cluster.path("go")).expect("removed");
        }
    }
}
