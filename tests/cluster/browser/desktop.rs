//! Runs the commands under "Open it at login" in `docs/use/devices.md`. Only the URL differs from the manual.

use crate::support::browser::{Browser, LAPTOP};
use crate::support::harness::{Cluster, SMALL};
use crate::support::page::{enter, say, wait_for_messages};
use crate::support::site::Ended;
use serde_json::json;
use std::process::Command;

const PAGE: &str = include_str!("../../../docs/use/devices.md");

/// Runs the section's commands in an empty home folder, and returns the entry that they save.
fn saved_entry(url: &str) -> String {
    let home = tempfile::tempdir().expect("a folder");
    let (_, rest) = PAGE.split_once("### Open it at login\n").expect("the section");
    let section = rest.lines().take_while(|line| !line.starts_with('#'));
    let commands = Vec::from_iter(section.filter_map(|line| line.strip_prefix("    ")));
    let script = commands.join("\n").replace("https://chat.example.com", url);
    Ended::of(Command::new("sh").args(["-ec", &script]).env("HOME", home.path())).is(0, &[]);

    std::fs::read_to_string(home.path().join(".config/autostart/lockstep.desktop")).expect("the entry")
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_entry_for_the_login_opens_the_chat_in_a_window_of_its_own() {
    let cluster = Cluster::ready(SMALL);
    assert_eq!(cluster.post("general", "welcome").status, 201);
    let url = format!("http://{}", cluster.client_ports[0]);
    let entry = saved_entry(&url);
    let argument = entry.lines().find_map(|line| line.strip_prefix("Exec=chromium ")).expect("a command");

    let mut ada = Browser::start_with(LAPTOP, &[argument]);
    ada.until("the team's address", &format!("return location.origin === {url:?}"));
    ada.until("a window of its own", r#"return matchMedia("(display-mode: standalone)").matches"#);

    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    say(&mut ada, "from the desktop");
    wait_for_messages(&mut ada, &["welcome", "from the desktop"]);
    assert_eq!(ada.devtools("Page.getInstallabilityErrors", &json!({}))["installabilityErrors"], json!([]));
}
