//! The rate and the memory of Mattermost's import, beside Slack's import of the same content.
//!
//! `LOCKSTEP_IMPORT_POSTS` sets the size. The default is 1,000,000 posts, and each channel has 500.

use crate::support::accounts::closed;
use crate::support::harness::{Cluster, SMALL};
use crate::support::memory::status_kib;
use crate::support::process::Release;
use crate::support::samples::archive;
use serde_json::{Value, json};
use std::fs::File;
use std::io::{BufWriter, Write as _};
use std::ops::Range;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

const USERS: u64 = 200;
const POSTS_A_CHANNEL: u64 = 500;
const MEMBERS_A_CHANNEL: u64 = 10;

/// Posts are numbered channel by channel. Of ten posts, one has markup, one a reaction, and one is a reply.
#[derive(Clone, Copy)]
struct Post(u64);

fn members(channel: u64) -> Range<u64> {
    let first = channel * MEMBERS_A_CHANNEL % USERS;
    first..first + MEMBERS_A_CHANNEL
}

impl Post {
    fn channel(self) -> u64 {
        self.0 / POSTS_A_CHANNEL
    }

    fn author(self) -> u64 {
        members(self.channel()).start + self.0 % MEMBERS_A_CHANNEL
    }

    fn second(self) -> u64 {
        1_700_000_000 + self.0 % POSTS_A_CHANNEL
    }

    fn is_reply(self) -> bool {
        self.0 % 10 == 1
    }

    fn has_reaction(self) -> bool {
        self.0 % 10 == 2
    }

    fn text(self, markup: &str) -> String {
        let end = if self.0 % 10 == 3 { markup } else { "so we can go on" };
        format!("The change {} has passed all checks on the second machine, {end}", self.0)
    }

    fn at_slack(self) -> Value {
        let text = self.text("*thanks* <@U7>, see <https://ci.example/runs|the log>");
        let ts = |post: Self| format!("{}.000000", post.second());
        let mut record =
            json!({ "type": "message", "user": format!("U{}", self.author()), "ts": ts(self), "text": text });

        if self.is_reply() {
            record["thread_ts"] = json!(ts(Self(self.0 - 1)));
        }
        if self.has_reaction() {
            record["reactions"] = json!([{ "name": "tada", "users": ["U7"], "count": 1 }]);
        }
        record
    }

    fn at_mattermost(self) -> Value {
        let text = self.text("**thanks** @user7, see [the log](https://ci.example/runs)");
        let mut record = json!({
            "user": format!("user{}", self.author()), "type": "", "message": text, "props": {},
            "create_at": self.second() * 1_000, "edit_at": 0, "flagged_by": [], "reactions": [], "is_pinned": false,
        });

        let next = Self(self.0 + 1);
        if next.is_reply() {
            record["replies"] = json!([next.at_mattermost()]);
        }
        if self.has_reaction() {
            record["reactions"] = json!([{ "user": "user7", "emoji_name": "tada" }]);
        }
        record
    }
}

/// Each channel has one day file, which is the fastest case for Slack's import.
pub(super) fn write_slack(folder: &Path, channels: u64) {
    let mut listed = Vec::new();
    for channel in 0..channels {
        let ids = Vec::from_iter(members(channel).map(|user| format!("U{user}")));
        listed.push(json!({ "id": format!("C{channel}"), "name": format!("topic{channel}"), "members": ids }));

        let day = (0..POSTS_A_CHANNEL).map(|place| Post(channel * POSTS_A_CHANNEL + place).at_slack());
        archive(&folder.join(format!("topic{channel}")), &[("2023-11-14.json", day.collect())]);
    }

    let users =
        (0..USERS).map(|user| json!({ "id": format!("U{user}"), "team_id": "T1", "name": format!("user{user}") }));
    archive(folder, &[("users.json", users.collect()), ("channels.json", json!(listed))]);
}

fn write_mattermost(path: &Path, channels: u64) {
    let mut file = BufWriter::new(File::create(path).expect("a file"));
    let mut line =
        |kind: &str, fields: Value| writeln!(file, r#"{{"type":"{kind}","{kind}":{fields}}}"#).expect("written");

    line("version", json!(1));
    line("team", json!({ "name": "works", "type": "O", "allow_open_invite": true }));
    for channel in 0..channels {
        line("channel", json!({ "team": "works", "name": format!("topic{channel}"), "type": "O" }));
    }

    let viewed_ms = Post(POSTS_A_CHANNEL - 1).second() * 1_000;
    for user in 0..USERS {
        let own = (0..channels).filter(|channel| members(*channel).contains(&user));
        let own = Vec::from_iter(
            own.map(|channel| json!({ "name": format!("topic{channel}"), "last_viewed_at": viewed_ms })),
        );
        line("user", json!({ "username": format!("user{user}"), "teams": [{ "name": "works", "channels": own }] }));
    }

    let mut posts = Vec::from_iter((0..channels * POSTS_A_CHANNEL).map(Post).filter(|post| !post.is_reply()));
    fastrand::Rng::with_seed(1).shuffle(&mut posts);
    for post in posts {
        let mut fields = post.at_mattermost();
        fields["team"] = json!("works");
        fields["channel"] = json!(format!("topic{}", post.channel()));
        line("post", fields);
    }
    file.flush().expect("written");
}

/// Imports the cluster's `export`, which must bring `new` messages. Prints the figures, and returns the seconds.
fn import(cluster: &Cluster, source: &str, new: u64) -> f64 {
    let report = cluster.path("report.json");
    let mut command = Command::new(Release::Today.binary());
    command
        .args(["import", source, "--json", "--config"])
        .args(["node-1.toml", "export"].map(|name| cluster.path(name)));

    let began = Instant::now();
    let mut process = command.stdout(File::create(&report).expect("a file")).spawn().expect("it runs");
    let mut peak_mib = 0;
    while let Some(kib) = status_kib(process.id(), "VmHWM") {
        peak_mib = kib / 1_024;
        std::thread::sleep(Duration::from_millis(10));
    }
    assert!(process.wait().expect("it ends").success());
    let seconds = began.elapsed().as_secs_f64();

    let report: Value = serde_json::from_slice(&std::fs::read(report).expect("a report")).expect("JSON");
    assert_eq!(report["new"], new, "{report:#}");
    println!(
        "{source}: {new} new posts in {seconds:.1} s, {:.0} a second, at most {peak_mib} MiB",
        new as f64 / seconds
    );
    seconds
}

fn cluster_with(write: fn(&Path, u64), posts: u64) -> Cluster {
    let cluster = closed(SMALL).0;
    write(&cluster.path("export"), posts / POSTS_A_CHANNEL);
    cluster
}

#[test]
#[ignore = "a benchmark"]
fn posts_in_random_order_beside_slacks_import() {
    let posts: u64 = std::env::var("LOCKSTEP_IMPORT_POSTS").map_or(1_000_000, |posts| posts.parse().expect("a number"));
    let posts = posts.next_multiple_of(10 * POSTS_A_CHANNEL);

    let slack = import(&cluster_with(write_slack, posts), "slack", posts);
    let tenth = import(&cluster_with(write_mattermost, posts / 10), "mattermost", posts / 10);
    let cluster = cluster_with(write_mattermost, posts);
    let whole = import(&cluster, "mattermost", posts);
    let again = import(&cluster, "mattermost", 0);

    println!("the rate is {:.2} times that of Slack's import", slack / whole);
    println!("ten times the posts take {:.1} times as long", whole / tenth);
    println!("a repeat takes {:.2} of the time", again / whole);
}
