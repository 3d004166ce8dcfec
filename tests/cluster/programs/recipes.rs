//! Runs the `curl` commands of `docs/build` as they are printed, against a real gateway.
//!
//! Only the address differs from the page, and a real id stands for `ID`.

use crate::support::site::{Ended, Site};
use serde_json::Value;
use std::process::Command;

const PAGES: &[&str] = &[
    include_str!("../../../docs/build/api.md"),
    include_str!("../../../docs/build/messages.md"),
    include_str!("../../../docs/build/conversations.md"),
    include_str!("../../../docs/build/cluster.md"),
];

/// The answer to a command, which must be a success.
fn curl(site: &Site, printed: &str) -> Value {
    let gateway = format!("{}:8080", site.host(1));
    let command = printed.split_once("    # ").map_or(printed, |(command, _)| command);
    let line = command.replace("localhost:8080", &gateway).replace("localhost:8081", &gateway);
    let line = format!("{line} --silent --show-error --fail-with-body --noproxy '*'");
    println!("{line}");
    let ended = Ended::of(Command::new("sh").args(["-c", &line]).current_dir(site.path("")));
    serde_json::from_str(ended.is(0, &[])).expect("JSON")
}

#[test]
#[ignore = "needs the package curl"]
fn the_recipes_for_programs_work_as_they_are_printed() {
    let mut site = Site::new(&[1], &[1]);
    site.edit("gateway-1", |settings| settings + "\n[channels]\nedit = true\n");
    site.start(&["node-1", "gateway-1"]);
    site.wait_for(&["status", "--gateway", &format!("http://{}:8080", site.host(1))], 0, &["healthy"]);
    std::fs::write(site.path("plan.pdf"), "a plan").expect("written");
    let id_of = |object: &Value| object["id"].as_str().expect("an id").to_owned();
    let message = id_of(&curl(&site, "curl localhost:8080/v1/channels/general/messages -d text=first")["message"]);
    let lines = PAGES.iter().flat_map(|page| page.lines());
    let recipes: Vec<_> = lines.filter(|line| line.starts_with("    curl ")).collect();
    assert!(recipes.len() >= 20, "only {} recipes were found", recipes.len());
    let mut file = String::new();
    for recipe in recipes {
        let answer = curl(&site, &recipe.replace("files=ID", &format!("files={file}")).replace("ID", &message));
        if let Some(uploaded) = answer.get("file") {
            file = id_of(uploaded);
        }
        // A form that is not percent-encoded is accepted, but its further fields become a part of the text.
        for (field, _) in recipe.split(" -d ").skip(1).filter_map(|argument| argument.split_once("=ID")) {
            assert!(answer["message"].get(field).is_some(), "{field} had no effect: {answer}");
        }
    }
}
