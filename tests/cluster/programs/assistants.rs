//! Other people's clients of the Model Context Protocol, at their defaults. They are in `tests/clients/agents`.

use crate::support::accounts::{Person, operator};
use crate::support::assistant::allow;
use crate::support::bots::Team;
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::css;
use crate::support::page::accept;
use crate::support::process::{Program, installed, script};
use serde_json::Value;
use std::io::{BufRead, BufReader};
use std::process::Stdio;

/// Starts a client. Also returns the lines that it prints.
fn start(team: &Team, name: &str) -> (Program, impl Iterator<Item = String> + use<>) {
    let mut command = installed(match name {
        "rmcp" => "rmcp/debug/rmcp-client",
        "mcp1" => "mcp1/bin/python",
        _ => "agents/bin/python",
    });
    command.args((name != "rmcp").then(|| script("agents/assistants.py")));
    command.args([name, &format!("http://{}/mcp", team.cluster.client_ports[0])]);
    command.envs((name != "oauth").then(|| ("TOKEN", team.bob.trim_start_matches("Bearer "))));
    let mut program = Program(command.stdout(Stdio::piped()).spawn().expect("see CONTRIBUTING.md"));
    let lines = BufReader::new(program.0.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
    (program, lines)
}

/// Checks that the client has listed the tools, read and posted. Returns its revision, and its message.
fn check(team: &Team, name: &str, mut lines: impl Iterator<Item = String>) -> (Value, Value) {
    let mut report: Value = serde_json::from_str(&lines.next().expect("a report")).expect("JSON");
    assert_eq!(report["tools"].as_array().map(Vec::len), Some(15), "{name}");
    assert!(report["results"][0].to_string().contains("First"), "{name}: {report}");
    let newest =
        Person(&team.cluster, &team.ada).does("GET", "/v1/channels/general/messages", &Value::Null)["messages"][0]
            .take();
    assert_eq!(newest["text"], format!("from {name}"), "{report}");
    (report["revision"].take(), newest)
}

#[test]
#[ignore = "needs the clients of `.ci/full programs`"]
fn five_clients_list_the_tools_read_and_post() {
    let team = Team::start();
    for (name, revision) in [
        ("mcp1", Some("2025-11-25")),
        ("mcp2", Some("2026-07-28")),
        ("pydantic", None),
        ("rmcp", None),
        ("codex", None),
    ] {
        let (_program, lines) = start(&team, name);
        assert_eq!(check(&team, name, lines).0.as_str(), revision);
    }
}

#[test]
#[ignore = "needs Chromium, and the clients of `.ci/full programs`"]
fn a_client_connects_through_the_consent_screen_without_a_registration_by_hand() {
    let team = Team::start();
    allow(&Person(&team.cluster, &team.ada), "all");
    let mut browser = Browser::start(LAPTOP);
    accept(&mut browser, &operator(&team.cluster, &["user", "add", "eve"]), "eve");
    let (_program, mut lines) = start(&team, "oauth");
    browser.open(&lines.next().expect("the address of the screen"));
    browser.click("[name=may][value=write]");
    browser.click("[name=where][value=public]");
    browser.click("[data-testid=consent] [type=submit]:enabled");
    browser.wait_for(css("body").showing("Connected"));
    let (_, message) = check(&team, "oauth", lines);
    assert_eq!([&message["user"], &message["via"]], ["eve", "Quill"]);
}
