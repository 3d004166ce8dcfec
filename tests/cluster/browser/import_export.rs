//! The web page shows an archive of Slack, a program's messages, and a restored backup.

use crate::support::accounts::{lockstep, operator};
use crate::support::browser::{Browser, LAPTOP};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use crate::support::page::{enter, pictures};
use crate::support::process::{BINARY, Process};
use crate::support::samples::archive;
use serde_json::json;
use std::process::Command;

const TEXT: &str = "<@U00000001|ann> see <#C00000002|random> &lt;b&gt; &amp;lt; &lt;@U1&gt; <https://x.example/?a=1&amp;b=2|here> <!here>";
const SHOWN: &str = "@ann see #random <b> &lt; <@U1> here @here";

/// The texts of the page's messages, one below the other.
const TEXTS: &str =
    r#"[...document.querySelectorAll("[data-testid=message] [data-testid=text]")].map((one) => one.innerText)"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_team_that_moved_in_reads_its_messages_after_a_restore() {
    let mut cluster = Cluster::ready(SMALL);
    let files = [
        ("users.json", json!([{ "id": "U00000001", "team_id": "T1", "name": "ann" }])),
        ("channels.json", json!([{ "id": "C00000001", "name": "general" }, { "id": "C00000002", "name": "random" }])),
        (
            "general/2023-11-14.json",
            json!([
                { "user": "U00000001", "text": TEXT, "ts": "1700000000.000100" },
                { "user": "U00000001", "text": "new", "ts": "1700000001.000100", "edited": { "user": "U00000001", "ts": "1700000009.000000" } },
                { "subtype": "bot_message", "bot_id": "B00000001", "username": "Deploy", "text": null, "ts": "1700000002.000100",
                  "attachments": [{ "fallback": "Build 7 failed" }] },
            ]),
        ),
    ];
    let path = archive(&cluster.path("archive"), &files);
    assert_eq!(lockstep(&cluster, &["import", "slack", &path]).1["new"], 3);
    let webhook = operator(&cluster, &["webhook", "create", "general"]);
    let address = webhook["url"].as_str().expect("an address");
    let path = &address[address.find("/services").expect("a path")..];
    let sent = json!({ "text": "It is on its way", "username": "Ship", "icon_emoji": ":tada:" });
    let sent = Request::with_body("POST", path, &sent);
    assert_eq!(cluster.client(0).send(&sent).expect("an answer").status, 200);

    let whole = cluster.path("whole.backup").to_string_lossy().into_owned();
    assert_eq!(lockstep(&cluster, &["backup", &whole]).0, Some(0));
    cluster.kill_all();
    cluster.wipe(1);
    let config = cluster.path("node-1.toml");
    let restored = Command::new(BINARY).args(["restore", "--yes", &whole, "--config"]).arg(config).status();
    assert!(restored.expect("it runs").success());
    cluster.node(1).start();
    cluster.gateways.iter_mut().for_each(Process::start);
    cluster.wait_for_view_of(&[1].into());

    let mut ann = Browser::start(LAPTOP);
    enter(&mut ann, cluster.client_ports[0], "ann", "general");
    let texts = json!([SHOWN, "new", "Build 7 failed", "It is on its way"]).to_string();
    ann.until("the messages", &format!("return JSON.stringify({TEXTS}) === {texts:?}"));
    let names = r#"const names = document.querySelectorAll("[data-testid=alias], [data-testid=author]");
        return [...names].slice(-3).map((one) => one.innerText).join() === "ann,Deploy,Ship""#;
    ann.until("the name of each program, once", names);
    let aliases = r#"return [...document.querySelectorAll("[data-testid=alias]")].map((one) => one.innerText).join()"#;
    assert_eq!(ann.run(aliases), "Ship", "the imported bot has an account of its own name");
    let bots = r#"return document.querySelectorAll("[data-testid=message] [data-testid=bot]").length"#;
    assert_eq!(ann.run(bots), 2, "the messages of the two programs are marked, and those of ann are not");
    let link = r#"return document.querySelector("[data-testid=text] a[target]").href"#;
    assert_eq!(ann.run(link), "https://x.example/?a=1&b=2");
    ann.picture(&pictures().join("moved-in.png"));
    ann.open(&format!("http://{}/cluster", cluster.client_ports[0]));
    let told = r#"return document.querySelector(".changes")?.innerText.includes("restored the backup of")"#;
    ann.until("when the backup was made", told);
    ann.picture(&pictures().join("restored.png"));
}
