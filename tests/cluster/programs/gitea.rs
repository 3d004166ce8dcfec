//! A real Gitea posts to two webhooks: in its own format as a signed form, and in Slack's.

use super::nginx::NOBODY;
use crate::support::accounts::{create_channel, operator};
use crate::support::gate::{WIDE, eventually, free_address};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::{Client, Request};
use crate::support::process::Helper;
use data_encoding::BASE64;
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::os::unix::fs::{MetadataExt as _, chown};
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

const PASSWORD: &str = "long-password";
/// The address follows.
const SETTINGS: &str = "[database]
DB_TYPE = sqlite3
[security]
INSTALL_LOCK = true
[webhook]
ALLOWED_HOST_LIST = loopback
[cron.update_checker]
ENABLED = false
[server]
DISABLE_SSH = true
OFFLINE_MODE = true
";

struct Gitea {
    address: SocketAddr,
    _process: Helper,
    _folder: TempDir,
}

/// Runs as the owner of the folder.
fn command(folder: &Path, arguments: &str) -> Command {
    let owner = folder.metadata().expect("a folder");
    let mut command = Command::new(folder.join("gitea"));
    command.arg("--work-path").arg(folder).arg("--config").arg(folder.join("app.ini")).args(arguments.split(' '));
    command.env_clear().env("HOME", folder).env("PATH", "/usr/bin:/bin");
    command.current_dir(folder).uid(owner.uid()).gid(owner.gid());
    command
}

fn run(command: &mut Command) {
    let output = command.output().expect("it starts");
    assert!(output.status.success(), "{command:?}: {output:?}");
}

impl Gitea {
    fn start() -> Self {
        let folder = TempDir::new().expect("a folder");
        let address = free_address();
        let file = folder.path().join("app.ini");
        let place =
            format!("HTTP_ADDR = {}\nHTTP_PORT = {}\nROOT_URL = http://{address}/\n", address.ip(), address.port());
        std::fs::write(&file, format!("{SETTINGS}{place}")).expect("written");

        // Gitea does not run as root, and another user may not reach the installed program.
        run(Command::new("sh").args(["-c", r#"install "$(command -v gitea)" ."#]).current_dir(&folder));
        if file.metadata().expect("a file").uid() == 0 {
            for path in [folder.path(), file.as_path()] {
                chown(path, Some(NOBODY), Some(NOBODY)).expect("a new owner");
            }
        }

        run(&mut command(folder.path(), "migrate"));
        for user in ["ada", "bob"] {
            let account = format!("--username {user} --password {PASSWORD} --email {user}@example.org");
            run(&mut command(
                folder.path(),
                &format!("admin user create --admin --must-change-password=false {account}"),
            ));
        }
        Self { address, _process: Helper::start(command(folder.path(), "web"), &[address]), _folder: folder }
    }

    fn post(&self, user: &str, path: &str, body: &Value) {
        let path = format!("/api/v1/{path}");
        let proof = format!("Basic {}", BASE64.encode(format!("{user}:{PASSWORD}").as_bytes()));
        let request = Request::with_body("POST", &path, body).with("Authorization", &proof);

        // A merge gets 405 until Gitea has looked for conflicts.
        let reply = eventually(&path, || {
            let reply = Client::new(self.address).with_timeout(WIDE).send(&request).expect("an answer");
            (reply.status != 405).then_some(reply)
        });
        assert!(reply.status < 300, "{path}: {}", reply.json);
    }
}

/// Waits for messages that people read with these words.
fn wait_for(cluster: &Cluster, path: &str, words: &str) -> Vec<Value> {
    eventually(words, || {
        let mut all = cluster.client(0).get(path).ok()?.json["messages"].as_array()?.clone();
        all.retain(|one| lockstep_text::parse(one["text"].as_str().unwrap_or_default()).plain().contains(words));
        (!all.is_empty()).then_some(all)
    })
}

#[test]
#[ignore = "needs Gitea"]
fn gitea_posts_in_its_own_format_and_in_slacks() {
    let cluster = Cluster::ready(SMALL);
    let gitea = Gitea::start();
    gitea.post("ada", "user/repos", &json!({ "name": "shop", "auto_init": true }));

    for kind in ["gitea", "slack"] {
        create_channel(&cluster, kind);
        let hook = operator(&cluster, &["webhook", "create", kind]);
        let path = url::Url::parse(hook["url"].as_str().expect("an address")).expect("an address").path().to_owned();
        let url = format!("http://{}{path}", cluster.client(0).address());
        let mut config = json!({ "url": url, "content_type": "json", "channel": "#slack" });
        if kind == "gitea" {
            config["content_type"] = json!("form");
            config["secret"] =
                operator(&cluster, &["webhook", "secret", hook["id"].as_str().expect("an id")])["secret"].take();
        }

        let events = ["push", "delete", "pull_request", "issues", "release"];
        gitea.post(
            "ada",
            "repos/ada/shop/hooks",
            &json!({ "type": kind, "active": true, "events": events, "config": config }),
        );
    }

    for (user, path, body) in [
        ("ada", "contents/a.txt", json!({ "content": "YQ==", "new_branch": "fix", "message": "Add a cart" })),
        ("ada", "pulls", json!({ "head": "fix", "base": "main", "title": "Fix" })),
        ("bob", "issues/1/comments", json!({ "body": "Why?" })),
        ("bob", "pulls/1/reviews", json!({ "event": "APPROVED", "body": "Fine" })),
        ("ada", "pulls/1/merge", json!({ "Do": "merge", "delete_branch_after_merge": true })),
        ("ada", "issues", json!({ "title": "Bug" })),
        ("ada", "releases", json!({ "tag_name": "v1", "name": "One" })),
    ] {
        gitea.post(user, &format!("repos/ada/shop/{path}"), &body);
    }

    let shown = |words: &str| wait_for(&cluster, "/v1/channels/gitea/messages", words);
    for words in ["Add a cart", "ada deleted the branch fix", "Open issue by ada", "Released"] {
        shown(words);
    }
    let card = shown("Merged pull request by ada from fix into main").remove(0);
    for words in ["Why?", "bob approved", "ada merged this pull request"] {
        wait_for(&cluster, &format!("/v1/messages/{}/replies", card["id"].as_str().expect("an id")), words);
    }
    assert_eq!(shown("pull request by ada").len(), 1);
    assert_eq!(shown("deleted the branch").len(), 1);
    wait_for(&cluster, "/v1/channels/slack/messages", "pushed by ada");
}
