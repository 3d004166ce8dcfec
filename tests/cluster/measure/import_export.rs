//! The speed of an import, of Slack's API and of a backup. Run by name, while nothing else runs:
//! `cargo test --profile dist --test cluster measure::import_export:: -- --ignored --nocapture --test-threads=1`.

use super::failover::under_load;
use super::messages::text;
use crate::support::accounts::lockstep;
use crate::support::fill::fill;
use crate::support::harness::{Cluster, DEMO};
use crate::support::http::Request;
use nix::sys::resource::{UsageWho, getrusage};
use serde_json::{Value, json};
use std::fs::File;
use std::io::{BufWriter, Write};
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

const CHANNELS: u32 = 100;
const DAYS: u32 = 500;
const A_DAY: u32 = 20;

/// A typed message as Slack exports it. A fifth are replies, and a tenth have a reaction.
fn record(number: u32) -> Value {
    let ts = |number: u32| format!("{}.000100", 1_600_000_000 + number);
    let section = json!({ "type": "rich_text_section", "elements": [{ "type": "text", "text": text(number) }] });
    let mut record = json!({
        "type": "message", "ts": ts(number), "user": format!("U{:08}", number % 100), "text": text(number), "team": "T1",
        "user_profile": { "name": "ann", "real_name": "Ann Example", "is_restricted": false },
        "blocks": [{ "type": "rich_text", "block_id": "b1", "elements": [section] }],
    });
    match number % 10 {
        3 | 4 => record["thread_ts"] = json!(ts(number - number % 10)),
        7 => record["reactions"] = json!([{ "name": "tada", "users": ["U00000001"], "count": 1 }]),
        _ => {}
    }
    record
}

fn write_archive(path: &Path) {
    let mut zip = zip::ZipWriter::new(BufWriter::new(File::create(path).expect("a file")));
    let mut put = |name: &str, list: Value| {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).expect("begun");
        zip.write_all(list.to_string().as_bytes()).expect("written");
    };
    put("users.json", (0..100).map(|n| json!({ "id": format!("U{n:08}"), "name": format!("user-{n}") })).collect());
    put("channels.json", (0..CHANNELS).map(|n| json!({ "id": format!("C{n:08}"), "name": format!("c{n}") })).collect());
    for file in 0..CHANNELS * DAYS {
        let name = format!("c{}/{}-01-01.json", file / DAYS, 2_000 + file % DAYS);
        put(&name, (file * A_DAY..(file + 1) * A_DAY).map(record).collect());
    }
    zip.finish().expect("written");
}

/// The memory is that of the largest process that has ended, so this test must run first.
#[test]
#[ignore = "measures; run by name"]
fn bar_an_import_of_a_million_messages() {
    let cluster = Cluster::ready(DEMO);
    let (path, messages) = (cluster.path("export.zip"), CHANNELS * DAYS * A_DAY);
    write_archive(&path);
    let begun = Instant::now();
    let (code, report) = lockstep(&cluster, &["import", "slack", &path.to_string_lossy()]);
    assert_eq!((code, &report["new"]), (Some(0), &json!(messages)), "{report}");
    let rate = f64::from(messages) / begun.elapsed().as_secs_f64();
    let mebibytes = getrusage(UsageWho::RUSAGE_CHILDREN).expect("the usage").max_rss() >> 10;
    println!("import of {messages} messages: {rate:.0} a second, with at most {mebibytes} MiB");
}

/// How many posts 64 clients make in 2 s.
fn posts(cluster: &Cluster, request: &Request<'_>) -> f64 {
    let end = Instant::now() + Duration::from_secs(2);
    std::thread::scope(|scope| {
        let clients = (0..64).map(|number| cluster.client(number % 2)).map(|mut client| {
            scope.spawn(move || {
                let replies = std::iter::repeat_with(|| client.send(request).expect("an answer"));
                let replies = replies.inspect(|reply| assert!(reply.json["message"].is_object(), "{reply:?}"));
                replies.take_while(|_| Instant::now() < end).count()
            })
        });
        clients.collect::<Vec<_>>().into_iter().map(|client| client.join().expect("posts") as f64).sum()
    })
}

#[test]
#[ignore = "measures; run by name"]
fn bar_posts_through_slacks_api() {
    let (cluster, text) = (Cluster::ready(DEMO), "x".repeat(256));
    let ours = Request::post("/v1/channels/general/messages", &text);
    let slack = Request::with_body("POST", "/api/chat.postMessage", &json!({ "channel": "CGENERALZ9", "text": text }));
    let slack = slack.with("Authorization", "Bearer open");
    posts(&cluster, &ours);
    let ratios = [(); 7].map(|()| posts(&cluster, &slack) / posts(&cluster, &ours));
    print_median("chat.postMessage against our own post", ratios);
}

#[test]
#[ignore = "measures; run by name"]
fn bar_backup_of_one_gibibyte() {
    const MESSAGES: u32 = 1 << 17;
    let mut cluster = Cluster::ready(DEMO);
    let long = |number: u32| (0..117).map(|line| text(number * 117 + line)).collect::<Vec<_>>().join("\n");
    fill(&cluster, "large", MESSAGES, |number| json!({ "text": long(number) }));
    let (plain, copy) = (cluster.path("plain"), cluster.path("copy"));
    std::fs::write(&plain, long(0).repeat(MESSAGES as usize)).expect("written");
    let flush = |path: &Path| File::open(path).and_then(|file| file.sync_all()).expect("flushed");
    flush(&plain);
    let rounds = [0, 1, 2, 3, 4, 5, 6].map(|round| {
        let file = cluster.path(&format!("{round}.backup")).to_string_lossy().into_owned();
        let [backup, wait] = under_load("backup of 1 GiB", &mut cluster, 0, |cluster| {
            assert_eq!(lockstep(cluster, &["backup", &file]).0, Some(0))
        });
        let [copied, _] = under_load("cp of 1 GiB, flushed like the backup", &mut cluster, 0, |_| {
            let copy = copy.with_extension(round.to_string());
            assert!(Command::new("cp").args([&plain, &copy]).status().expect("cp").success());
            flush(&copy);
        });
        (backup.div_duration_f64(copied), wait.as_secs_f64() * 1_000.0)
    });
    print_median("time of a backup against cp", rounds.map(|(ratio, _)| ratio));
    print_median("longest wait of the writers during a backup, in ms", rounds.map(|(_, wait_ms)| wait_ms));
}

pub fn print_median(what: &str, mut figures: [f64; 7]) {
    figures.sort_by(f64::total_cmp);
    println!("{what}: {:.2} ({:.2} to {:.2})", figures[3], figures[0], figures[6]);
}
