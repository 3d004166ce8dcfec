//! Disks that fill up: uploads stop first, then texts, and never a read, a deletion or a start.

use crate::support::accounts::{Person, closed};
use crate::support::files::noise;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, Plan, SMALL_WITH_EDITS};
use crate::support::http::{Reply, Request};
use crate::support::process::BINARY;
use crate::support::samples::GIF;
use crate::support::site::Ended;
use crate::support::small_disk::SmallDisk;
use serde_json::{Value, json};
use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::process::Command;
use std::sync::mpsc::{TryRecvError, channel};
use std::time::Duration;

const DISK_BYTES: u64 = 400 << 20;
const RESERVE_BYTES: u64 = 96 << 20;
const FILE_BYTES: usize = 4 << 20;
const PLAN: Plan = Plan { gateways: 1, witnesses: 1, ..DEMO };

/// Moves a node to the disk, with the default reserve.
fn move_to(cluster: &mut Cluster, id: u32, disk: &SmallDisk<'_>) {
    let (old, new) = (cluster.data_dir(id), disk.0.join("data"));
    cluster.node(id).stop();
    assert!(Command::new("mv").args([&old, &new]).status().expect("mv runs").success());
    std::os::unix::fs::symlink(&new, old).expect("a link");
    cluster.node(id).set_variable("LOCKSTEP__DISK__RESERVE_BYTES", "268435456");
    cluster.node(id).start();
    cluster.wait_for_members();
    wait_for_reserve(disk);
}

fn wait_for_reserve(disk: &SmallDisk<'_>) {
    eventually("the reserve", || (disk.0.join("data/RESERVE").metadata().ok()?.len() == RESERVE_BYTES).then_some(()));
}

/// Lets another program take all but 15 MiB beside the reserve. That is too little for texts.
fn leave_little(disk: &SmallDisk<'_>) {
    let length = |path: &Path| path.metadata().map_or(0, |file| file.len());
    let all = disk.free_bytes() + length(&disk.0.join("data/RESERVE")) + length(&disk.ballast());
    let ballast = File::options().create(true).append(true).open(disk.ballast()).expect("a file");
    let bytes = i64::try_from(all - RESERVE_BYTES - (15 << 20)).expect("a size");
    nix::fcntl::posix_fallocate(&ballast, 0, bytes).expect("there is room");
}

/// Uploads and posts a file that cannot be compressed. Returns the id of its message, or the refusal.
fn post_file(person: &Person<'_>, channel: &str) -> Result<String, Reply> {
    let content = String::from_iter(std::iter::repeat_with(fastrand::alphanumeric).take(FILE_BYTES));
    let path = format!("/v1/channels/{channel}/files?name=takeover-plan.txt");
    let uploaded = person.0.arrange(&Request::text(&path, &content).with("Authorization", person.1));
    if uploaded.status != 201 {
        return Err(uploaded);
    }
    Ok(person.posts(channel, &json!({"text": "a file", "files": [uploaded.json["file"]["id"]]})))
}

fn post(person: &Person<'_>) -> Reply {
    person.asks("POST", "/v1/channels/general/messages", &json!({"text": "hello"}))
}

fn status(cluster: &Cluster) -> Ended {
    Ended::of(Command::new(BINARY).args(["status", "--config"]).arg(cluster.path("node-1.toml")))
}

fn wait_for_space(cluster: &Cluster, space: &str) {
    eventually(space, || (cluster.status()?["disk_problem"]["room"] == space).then_some(()));
}

#[test]
#[ignore = "a minute"]
fn uploads_and_a_foreign_file_fill_three_disks_and_deletions_bring_the_posts_back() {
    let folders = [1, 2, 3].map(|_| tempfile::TempDir::with_prefix("lockstep-disk-").expect("a folder"));
    let disks = folders.iter().map(|folder| SmallDisk::mount(folder.path(), DISK_BYTES)).collect::<Option<Vec<_>>>();
    let Some(disks) = disks else { return };
    let (mut cluster, tokens) = closed(PLAN);
    cluster.authorization = Some(tokens["admin"].clone());
    (1..).zip(&disks).for_each(|(id, disk)| move_to(&mut cluster, id, disk));

    let bob = Person(&cluster, &tokens["member"]);
    let first = post_file(&bob, "general").expect("there is room");
    let mut others = Vec::new();
    let mut tries = (0..DISK_BYTES / FILE_BYTES as u64).map(|_| post_file(&bob, "general").map(|id| others.push(id)));
    let refused = tries.find_map(Result::err).expect("a refusal");
    assert_eq!((refused.status, refused.code()), (422, "files_full"));
    assert_eq!(post(&bob).status, 201);

    // The other program is faster than any node: it takes the last byte while they are down.
    cluster.kill_all();
    disks.iter().for_each(SmallDisk::fill);
    (1..=3).for_each(|id| cluster.node(id).start());
    cluster.gateways[0].start();
    cluster.wait_for_members();
    disks.iter().for_each(leave_little); // A start deletes obsolete journals.
    wait_for_space(&cluster, "no_texts");
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let refused = eventually("the primary knows of all disks", || Some(post(&bob)).filter(|reply| reply.status != 201));
    assert_eq!((refused.status, refused.code()), (422, "disk_full"));
    let picture =
        Request::with_body("PUT", "/v1/me/picture", &Value::Null).spelt(GIF.to_owned()).with("Authorization", bob.1);
    assert_eq!(cluster.insist(&picture).code(), "files_full");
    assert_eq!(bob.does("GET", &format!("/v1/messages/{first}"), &Value::Null)["message"]["text"], "a file");
    ada.does("DELETE", &format!("/v1/messages/{first}"), &Value::Null);
    status(&cluster)
        .is(2, &["the disks are full", "The disks of nodes 1, 2, 3 are full", "node 2: files", "by person: bob"]);

    for id in others {
        ada.does("DELETE", &format!("/v1/messages/{id}"), &Value::Null);
    }
    eventually("posting returns", || (post(&bob).status == 201).then_some(()));
    disks.iter().for_each(wait_for_reserve);
}

#[test]
fn one_full_secondary_stops_the_uploads_but_not_the_chat() {
    let folder = tempfile::TempDir::with_prefix("lockstep-disk-").expect("a folder");
    let Some(disk) = SmallDisk::mount(folder.path(), DISK_BYTES) else { return };
    let (mut cluster, tokens) = closed(PLAN);
    cluster.authorization = Some(tokens["admin"].clone());
    move_to(&mut cluster, 1, &disk);
    let (ada, bob) = (Person(&cluster, &tokens["admin"]), Person(&cluster, &tokens["member"]));
    let private = bob.does("POST", "/v1/conversations", &json!({"title": "takeover-club"}));
    let private = private["channel"]["name"].as_str().expect("a name");
    for channel in ["general", "general", private] {
        post_file(&bob, channel).expect("there is room");
    }
    let expected = json!({
        "files": 3,
        "bytes": 3 * FILE_BYTES,
        "max_bytes": 10_u64 << 30,
        "channels": [{"channel": "general", "title": null, "files": 2, "bytes": 2 * FILE_BYTES}],
        "private_files": 1,
        "private_bytes": FILE_BYTES,
        "users": [{"user": "bob", "files": 3, "bytes": 3 * FILE_BYTES}],
    });
    assert_eq!(ada.does("GET", "/v1/storage", &Value::Null), expected);

    leave_little(&disk);
    wait_for_space(&cluster, "no_files");
    let refused = eventually("the primary knows of the disk", || post_file(&bob, "general").err());
    assert_eq!(refused.code(), "files_full");
    assert_eq!(post(&bob).status, 201);
    let said = status(&cluster);
    let said = said.is(0, &["healthy, but a disk fills up", "node 1 is nearly full", "private conversations 4.0 MiB"]);
    assert!(!said.contains("takeover") && !said.contains(private), "{said}");
    assert!(cluster.node_metrics(1).expect("metrics").contains("\nlockstep_disk_room{room=\"enough\"} 0\n"));

    std::fs::remove_file(disk.ballast()).expect("it is there");
    eventually("uploads return", || post_file(&bob, "general").ok());
}

/// Runs `work` while another program takes every free byte of the disk, again and again.
fn beside_a_greedy_program(disk: &SmallDisk<'_>, work: impl FnOnce()) {
    let mut ballast = File::options().create(true).append(true).open(disk.ballast()).expect("a file");
    let (running, ended) = channel::<()>();
    std::thread::scope(|scope| {
        scope.spawn(move || {
            let bytes = vec![1; 1 << 20];
            while ended.try_recv() == Err(TryRecvError::Empty) {
                if ballast.write_all(&bytes).is_err() {
                    std::thread::sleep(Duration::from_millis(1)); // Leaves the processor to the node.
                }
            }
        });

        let _running = running;
        eventually("the disk is full", || (disk.free_bytes() == 0).then_some(()));
        work();
    });
}

#[test]
fn a_disk_that_another_program_fills_leaves_reads_deletions_and_starts_working() {
    let folder = tempfile::TempDir::with_prefix("lockstep-disk-").expect("a folder");
    let Some(disk) = SmallDisk::mount(folder.path(), DISK_BYTES) else { return };
    let (mut cluster, tokens) = closed(SMALL_WITH_EDITS);
    cluster.authorization = Some(tokens["admin"].clone());
    move_to(&mut cluster, 1, &disk);
    let long = json!({ "text": "x".repeat(10_000) });
    let mut ids = Vec::from_iter((0..100).map(|_| Person(&cluster, &tokens["member"]).posts("general", &long)));
    let mut delete = |cluster: &Cluster| {
        let bob = Person(cluster, &tokens["member"]);
        for id in ids.drain(..50) {
            bob.does("GET", &format!("/v1/messages/{id}"), &Value::Null);
            bob.does("DELETE", &format!("/v1/messages/{id}"), &Value::Null);
        }
    };

    beside_a_greedy_program(&disk, || {
        wait_for_space(&cluster, "no_texts");
        delete(&cluster);
        assert!(cluster.node(1).is_running());
    });

    cluster.node(1).kill();
    disk.fill();
    cluster.node(1).start();
    cluster.wait_for_members();
    beside_a_greedy_program(&disk, || delete(&cluster));

    std::fs::remove_file(disk.ballast()).expect("it is there");
    wait_for_reserve(&disk);
    eventually("posting returns", || (post(&Person(&cluster, &tokens["member"])).status == 201).then_some(()));
}

/// The messages overflow a memtable, so the node must write a table, too.
#[test]
fn a_secondary_whose_disk_is_full_goes_on_storing_messages_in_its_reserve() {
    let folder = tempfile::TempDir::with_prefix("lockstep-disk-").expect("a folder");
    let Some(disk) = SmallDisk::mount(folder.path(), DISK_BYTES) else { return };
    let mut cluster = Cluster::ready(Plan { nodes: 2, ..PLAN });
    move_to(&mut cluster, 1, &disk);
    disk.fill();

    let text = noise(39_000);
    for _ in 0..600 {
        assert_eq!(cluster.insist(&Request::post("/v1/channels/general/messages", &text)).status, 201);
    }
    let tables = disk.0.join("data/engine/keyspaces");
    eventually("a table is written", || (lockstep_peer::disk::used_bytes(&tables) > 20 << 20).then_some(()));
    cluster.wait_for_members();
    assert!(cluster.node(1).is_running());
}
