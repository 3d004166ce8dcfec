//! Bot frameworks from PyPI, unedited. Their settings are in `tests/clients/frameworks`.
//!
//! They need Chromium, and the Python of `clients.rs` in `LOCKSTEP_TEST_PYTHON`.

use crate::support::accounts::operator;
use crate::support::bots::Team;
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::css;
use crate::support::gate::eventually;
use crate::support::page::{LIVE, accept, say};
use crate::support::process::{Program, script};
use serde_json::json;
use std::fs::{File, read_to_string};
use std::path::PathBuf;
use std::process::Command;

/// Starts a program as the app `name`, and waits for its socket.
fn start(team: &Team, name: &str, arguments: &[&str]) -> Program {
    let python = PathBuf::from(std::env::var("LOCKSTEP_TEST_PYTHON").expect("see the top of this file"));
    let (app, path) =
        (operator(&team.cluster, &["app", "add", name, "--reach", "team"]), team.cluster.path(&format!("{name}.log")));
    let (mut command, log) = (Command::new(python.with_file_name(name)), File::create(&path).expect("a log"));
    command.args(arguments).current_dir(team.cluster.path("")).env_clear().envs([
        ("SLACK_API_URL", format!("http://{}/api/", team.cluster.client_ports[1])),
        ("SLACK_BOT_TOKEN", app["bot_token"].as_str().expect("a token").to_owned()),
        ("SLACK_APP_TOKEN", app["app_token"].as_str().expect("a token").to_owned()),
        ("PYTHONPATH", script("frameworks")),
    ]);
    command.env("PYTHONDONTWRITEBYTECODE", "1").stdout(log.try_clone().expect("a log")).stderr(log);
    let mut program = Program(command.spawn().expect("see the top of this file"));
    eventually(name, || {
        let said = read_to_string(&path).expect("the log");
        assert!(matches!(program.0.try_wait(), Ok(None)) && !said.contains("Traceback"), "{said}");
        ["Plugin activation done", "Connected to Slack"].iter().any(|sign| said.contains(sign)).then_some(())
    });
    program
}

#[test]
#[ignore = "needs Chromium, errbot and slack-machine"]
fn errbot_and_slack_machine_answer_a_typed_mention_and_a_permalink_opens() {
    let (team, mut eve) = (Team::start(), Browser::start(LAPTOP));
    accept(&mut eve, &operator(&team.cluster, &["user", "add", "eve"]), "eve");
    let _running =
        [start(&team, "errbot", &["--config", &script("frameworks/config.py")]), start(&team, "slack-machine", &[])];
    eve.open(&format!("http://{}/archives/CGENERALZ9", team.cluster.client_ports[0]));
    eve.until("live events", LIVE);
    say(&mut eve, "@slack-machine hello");
    eve.wait_for(css("main").showing("Hello, @eve"));
    say(&mut eve, "@errbot echo it works");
    eve.until("the echo", r#"return [...document.querySelectorAll("[data-testid=text]")].some((it) => it.innerText.trim() === "it works")"#);

    let reply = team.post(json!({ "text": "Only in the thread", "thread_ts": team.typed("Question") }));
    let link = team.ask("chat.getPermalink", json!({ "message_ts": reply["ts"] }));
    eve.open(link["permalink"].as_str().expect("a link"));
    eve.wait_for(css("body").showing("Only in the thread"));
}
