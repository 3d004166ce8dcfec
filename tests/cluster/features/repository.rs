//! Backups of `lockstep set backups` in a folder. `programs/buckets.rs` has those in a bucket.

use crate::support::accounts::{Person, closed, operate, operators_command};
use crate::support::files::{MARK_BYTES, Uploader, found, noise};
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, SMALL, TWO_GATEWAYS};
use crate::support::http::{Client, Request};
use crate::support::process::{BINARY, Helper};
use crate::support::site::Ended;
use crate::support::small_disk::SmallDisk;
use crate::support::terminal::Terminal;
use lockstep::settings::Settings;
use serde_json::{Value, json};
use std::fs;
use std::net::TcpListener;
use std::path::PathBuf;
use std::process::Command;

const MIB: usize = 1 << 20;
const CHECK: &str = "backup check vault --key-file key";

fn set_backups(cluster: &Cluster) {
    let printed = operate(cluster, "set backups vault");
    fs::write(cluster.path("key"), printed.is(0, &["AGE-SECRET-KEY-1", "complete and checked"])).expect("written");
}

/// The largest first.
fn objects(cluster: &Cluster) -> Vec<PathBuf> {
    let paths = |folder| fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let mut all = Vec::from_iter(paths(cluster.path("vault/objects")).flat_map(paths));
    all.sort_by_key(|path| std::cmp::Reverse(path.metadata().map_or(0, |file| file.len())));
    all
}

fn machines(admin: &Person<'_>) -> Value {
    admin.does("GET", "/v1/machines", &Value::Null)
}

#[test]
fn a_file_is_sent_once_and_a_rehearsal_has_everything_without_writing_there() {
    let (mut cluster, tokens) = closed(SMALL);
    cluster.authorization = Some(tokens["admin"].clone());
    let (uploader, mark) = (Uploader::of(&cluster), noise(MARK_BYTES));
    let mut files = vec![uploader.post_binary(MIB / 2)];
    uploader.post_message(&json!({ "text": mark }));
    operate(&cluster, "status").is(0, &["healthy, but it has no backup", "lockstep set backups"]);
    operate(&cluster, "status --strict").is(1, &[]);
    set_backups(&cluster);
    files.push(uploader.post(1_000));
    operate(&cluster, "backup --now").is(0, &["complete and checked"]);
    let last = &machines(&Person(&cluster, &tokens["admin"]))["settings"]["backups"]["made"][0];
    assert!(last["bytes"].as_u64() > Some(500_000) && last["sent_bytes"].as_u64() < Some(50_000), "{last}");
    assert_eq!(Person(&cluster, &tokens["member"]).asks("GET", "/v1/machines", &Value::Null).status, 403);
    assert_eq!(found(&cluster.path("vault"), &[&mark, &files[0].content]), "");
    operate(&cluster, "status --strict").is(0, &[]);

    cluster.kill_all();
    let (before, port) = (objects(&cluster), gate::free_address());
    let ports = format!("--listen {port} --address 127.251.{}.{}", port.port() / 250, port.port() % 250 + 1);
    operate(&cluster, &format!("restore vault --key-file key --rehearsal --dir copy {ports}"))
        .is(0, &["contacts nobody"]);
    operate(&cluster, "backup --now --config copy/lockstep.toml").is(1, &["this server is a rehearsal"]);
    let mut serve = Command::new(BINARY);
    serve.current_dir(cluster.path("")).args(["serve", "--dir", "copy"]).env("LOCKSTEP__DISK__RESERVE_BYTES", "0");
    serve.env("LOCKSTEP__METRICS__LISTEN", gate::free_address().to_string());
    let settings = |file| Settings::load_any(&cluster.path(file)).expect("settings").0;
    let former = [settings("node-1.toml").node.listen, settings("gateway-1.toml").witness.listen].map(|address| {
        let listener = TcpListener::bind(address).expect("a free port");
        listener.set_nonblocking(true).map(|()| listener).expect("set")
    });
    let _server = Helper::start(serve, &[port]);
    operate(&cluster, "status --strict --config copy/lockstep.toml").is(0, &["This server is a rehearsal"]);
    cluster.client_ports = vec![port];
    Uploader::of(&cluster).downloads(&files);
    let request = Request::new("GET", "/v1/channels/files/messages").with("Authorization", &tokens["member"]);
    assert!(Client::new(port).send(&request).expect("an answer").json.to_string().contains(&mark));
    assert_eq!(objects(&cluster), before);
    assert!(former.iter().all(|listener| listener.accept().is_err()), "the rehearsal has called the real cluster");
}

#[test]
fn erase_names_the_backups_and_fails_for_them_only_with_strict() {
    let cluster = Cluster::ready(SMALL);
    operate(&cluster, "erase --strict").is(0, &[]);

    set_backups(&cluster);
    operate(&cluster, "erase").is(0, &["NOT CLEANED", "vault: earlier backups"]);
    operate(&cluster, "erase --strict").is(1, &["NOT CLEANED", "--delete-earlier-backups"]);

    operate(&cluster, "set backups --off").is(0, &[]);
    operate(&cluster, "erase --strict").is(1, &["although the backups are off"]);
    operate(&cluster, "set backups --off --forget").is(0, &[]);
    operate(&cluster, "erase --strict").is(0, &[]);
}

#[test]
fn erase_deletes_the_earlier_backups_and_names_another_series() {
    let cluster = Cluster::ready(SMALL);
    operate(&cluster, "erase --delete-earlier-backups --yes").is(1, &["NOT DELETED", "no backup location"]);
    set_backups(&cluster);
    let earlier = objects(&cluster);
    let foreign = cluster.path("vault/backups/2001-01-01T00-00-00Z_abc_1.age");
    fs::write(&foreign, "").expect("written");

    let erased = operate(&cluster, "erase --delete-earlier-backups --yes");
    assert_eq!(erased.is(0, &["backups are deleted", "objects/abc"]).matches("NOT CLEANED").count(), 1);
    assert!(foreign.exists() && earlier.iter().all(|path| !path.exists()));
    operate(&cluster, CHECK).is(0, &["the backup is intact", "--at 2001-01-01T00-00-00Z_abc_1"]);
}

#[test]
fn only_the_chosen_folder_at_a_path_gets_backups() {
    let cluster = Cluster::ready(SMALL);
    let rename = |from: &str, to: &str| fs::rename(cluster.path(from), cluster.path(to)).expect("renamed");
    set_backups(&cluster);
    let on_share = objects(&cluster);

    rename("vault", "share");
    operate(&cluster, "set backups vault").is(1, &["mount its disk or share", "--new-folder"]);
    assert!(!cluster.path("vault").exists());
    operate(&cluster, "set backups --off").is(0, &[]);
    operate(&cluster, "set backups vault").is(0, &["this path had another folder"]);

    rename("vault", "hidden");
    rename("share", "vault");
    for command in ["backup --now", "erase --delete-earlier-backups --yes", "set backups vault"] {
        operate(&cluster, command).is(1, &["--new-folder"]);
    }
    operate(&cluster, "set backups vault --new-folder").is(0, &["in the former folder stay"]);
    assert!(on_share.iter().all(|path| path.exists()));
}

#[test]
fn recover_names_a_newer_backup_which_then_replaces_the_data() {
    const RECOVER: &str = "recover --config stale/lockstep.toml";
    const RESTORE: &str = "restore vault --key-file key --dir stale";
    let cluster = Cluster::ready(SMALL);
    set_backups(&cluster);
    operate(&cluster, RESTORE).is(0, &[]);
    operate(&cluster, RECOVER).is(2, &["No backup in"]);

    Uploader::of(&cluster).post(MIB / 2);
    operate(&cluster, "backup --now").is(0, &[]);
    let warned = operate(&cluster, RECOVER);
    let mut lines =
        warned.is(2, &["A NEWER BACKUP EXISTS", "sudo lockstep restore", "stale/lockstep.toml\" --at"]).lines();
    let (_, flags) = lines.find_map(|line| line.split_once(" --at ")).expect("a command");
    let replace = format!("{RESTORE} --yes --at {flags}");

    let part = objects(&cluster).remove(0);
    let bytes = fs::read(&part).expect("a part");
    fs::write(&part, vec![0; bytes.len()]).expect("written");
    operate(&cluster, &replace).is(1, &["of the backup is damaged"]);
    assert!(cluster.path("stale/data/engine").exists() && !cluster.path("stale/restoring").exists());

    fs::write(&part, bytes).expect("written");
    fs::write(cluster.path("stale/data/RESERVE"), "").expect("written");
    operate(&cluster, &replace).is(0, &["the earlier data are now in"]);
    let mut folders = fs::read_dir(cluster.path("stale")).expect("a folder").flatten();
    assert!(folders.all(|folder| !folder.path().join("data/RESERVE").exists()));
    operate(&cluster, RECOVER).is(2, &["No backup in"]);

    fs::remove_file(cluster.path("vault/lockstep-backups.txt")).expect("removed");
    operate(&cluster, RECOVER).is(2, &["NOT COMPARED", "mount its disk", "Add --yes"]);
    operate(&cluster, &format!("{RECOVER} --yes")).is(0, &["Done: view"]);
}

#[test]
fn the_backup_of_another_team_at_the_address_is_not_taken_unseen() {
    let cluster = Cluster::ready(SMALL);
    set_backups(&cluster);
    operate(&cluster, "restore vault --key-file key --dir own").is(0, &[]);

    let (other, _) = closed(SMALL);
    let printed = operate(&other, &format!("set backups {} --yes", cluster.path("vault").display()));
    fs::write(cluster.path("other-key"), printed.is(0, &["has the backups of another team"])).expect("written");
    assert!(!operate(&cluster, "set backups vault --hour 4").is(0, &[]).contains("another team"));
    // Backups of the same second have no order.
    eventually("a newer backup of the other team", || {
        operate(&other, "backup --now").is(0, &[]);
        let checked = operators_command(&cluster, CHECK).output().expect("the program");
        (!checked.status.success()).then_some(())
    });

    let refused = operate(&cluster, CHECK);
    let (_, name) = refused.is(1, &["The last backup that this key opens"]).rsplit_once("--at ").expect("a name");
    operate(&cluster, &format!("{CHECK} --at {}", name.trim())).is(0, &["the backup is intact"]);

    let restore = "restore vault --key-file other-key --dir own --replace";
    let refused = operate(&cluster, restore);
    let (_, newest) = refused.is(2, &["several histories"]).rsplit_once("--at ").expect("a choice");
    let restore = format!("{restore} --at {}", newest.split(' ').next().expect("a name"));
    let replace = operators_command(&cluster, &restore);
    operate(&cluster, &restore).is(2, &["Add --yes"]);
    assert!(Terminal::run(replace).interrupt().contains("the backup of another team"));
    assert!(cluster.path("own/data/engine").exists() && !cluster.path("own/restoring").exists());
}

#[test]
fn the_backup_after_a_failed_verification_is_whole() {
    let cluster = Cluster::ready(SMALL);
    // An ordinary backup reads some earlier parts, too, but not all of these.
    for _ in 0..8 {
        Uploader::of(&cluster).post(MIB / 8);
    }
    set_backups(&cluster);
    for part in objects(&cluster) {
        let size = part.metadata().expect("a part").len();
        if size > MIB as u64 / 16 {
            fs::write(&part, vec![0; size as usize]).expect("written");
        }
    }

    operate(&cluster, "verify --all").is(1, &["backup: DAMAGED"]);
    operate(&cluster, "backup --now").is(0, &[]);
    operate(&cluster, CHECK).is(0, &["the backup is intact"]);
}

#[test]
#[ignore = "takes a minute, and needs root for the full disk"]
fn each_fault_of_a_repository_is_named_and_costs_no_good_backup() {
    let cluster = Cluster::ready(SMALL);
    let folder = cluster.path("vault");
    let disk = SmallDisk::mount(&folder, 64 << 20).expect("root");
    let uploader = Uploader::of(&cluster);
    uploader.post(MIB);
    set_backups(&cluster);
    let other = lockstep_repository::RecoveryKey::generate().text();
    fs::write(cluster.path("other"), other).expect("written");
    operate(&cluster, "backup check vault --key-file other").is(1, &["the recovery key does not open"]);
    operate(&cluster, "backup check vault --key-file secret").is(2, &["that is not a recovery key"]);
    operate(&cluster, &format!("{CHECK} --at 2001-01-01")).is(1, &["has no backup of that day"]);

    disk.fill();
    operate(&cluster, "backup --now").is(1, &["is nearly full", "Earlier backups are kept"]);
    operate(&cluster, "status --strict").is(1, &["its backups need care"]);
    fs::remove_file(disk.ballast()).expect("removed");
    fs::rename(folder.join("lockstep-backups.txt"), folder.join("away")).expect("renamed");
    operate(&cluster, "backup --now").is(1, &["mount its disk or share"]);
    operate(&cluster, "set backups vault").is(1, &["mount its disk or share", "--new-folder"]);
    fs::rename(folder.join("away"), folder.join("lockstep-backups.txt")).expect("renamed");
    operate(&cluster, CHECK).is(0, &["the backup is intact"]);

    operate(&cluster, "restore vault --key-file key --dir good").is(0, &[]);
    let part = objects(&cluster).remove(0);
    let mut bytes = fs::read(&part).expect("a part");
    bytes[1_000] ^= 1;
    fs::write(&part, bytes).expect("written");
    operate(&cluster, CHECK).is(1, &["of the backup is damaged"]);
    operate(&cluster, "restore vault --key-file key --dir copy").is(1, &["of the backup is damaged"]);
    operate(&cluster, "serve --dir copy").is(1, &["has had data"]);
    operate(&cluster, "restore vault --key-file key --dir good --replace").is(1, &["of the backup is damaged"]);
    assert!(cluster.path("good/data/engine").exists(), "the server keeps its data");
    operate(&cluster, "backup --now --check-all").is(0, &[]);
    operate(&cluster, CHECK).is(0, &["the backup is intact"]);
    fs::remove_file(objects(&cluster).remove(0)).expect("removed");
    operate(&cluster, CHECK).is(1, &["of the backup is missing"]);
    operate(&cluster, &format!("{CHECK} --skip-damaged-files")).is(0, &["lacks 1 of its files"]);
    operate(&cluster, "restore vault --key-file key --dir copy --skip-damaged-files").is(0, &["is left out"]);
    operate(&cluster, "backup --now").is(0, &[]);
    operate(&cluster, CHECK).is(0, &["the backup is intact"]);
}

#[test]
#[ignore = "needs root for the full disk"]
fn a_full_disk_in_a_restore_or_an_export_is_named_and_freed() {
    let cluster = Cluster::ready(SMALL);
    (0..3).for_each(|_| drop(Uploader::of(&cluster).post(4 * MIB)));
    set_backups(&cluster);
    let folder = cluster.path("small");
    let disk = SmallDisk::mount(&folder, 8 << 20).expect("root");
    for command in ["restore vault --key-file key --rehearsal --dir small/copy", "export slack small/all.zip"] {
        operate(&cluster, command).is(1, &["small", "is full. Free some space"]);
        assert!(disk.used_bytes() < MIB as u64, "{command}");
    }
}

#[test]
#[ignore = "takes half a minute"]
fn another_gateway_finishes_the_backup_of_one_that_dies() {
    let (mut cluster, tokens) = closed(TWO_GATEWAYS);
    cluster.authorization = Some(tokens["admin"].clone());
    set_backups(&cluster);
    cluster.gateways[1].stop();
    let before = objects(&cluster).len();
    (0..12).for_each(|_| drop(Uploader::of(&cluster).post(4 * MIB)));
    Person(&cluster, &tokens["admin"]).does("POST", "/v1/backups", &Value::Null);
    eventually("the first parts", || (objects(&cluster).len() > before).then_some(()));
    cluster.gateways[0].kill();
    assert_eq!(
        cluster.gateways[0].lines().matches("is complete").count()
            + cluster.gateways[1].lines().matches("is complete").count(),
        1
    );

    cluster.gateways[1].start();
    let made = || machines(&Person(&cluster, &tokens["admin"]))["settings"]["backups"]["made"][0]["bytes"].as_u64();
    eventually("the backup with the files", || made().filter(|bytes| *bytes > 48 * MIB as u64));
    operate(&cluster, CHECK).is(0, &["the backup is intact"]);
}

#[test]
#[ignore = "needs the package age"]
fn the_program_age_opens_the_store_of_a_backup() {
    let cluster = Cluster::ready(SMALL);
    set_backups(&cluster);
    let script = "grep -o 'AGE-SECRET[^ ]*' key >identity
        for name in $(age -d -i identity vault/backups/* | python3 -c 'import json; print(*json.loads(input())[\"store\"])'); do
          age -d -i identity vault/objects/*/$name
        done >store.backup";
    Ended::of(Command::new("sh").current_dir(cluster.path("")).args(["-ec", script])).is(0, &[]);
    operate(&cluster, "backup check store.backup").is(0, &["is intact"]);
}

/// The time and the series of the only access record.
fn access_record(cluster: &Cluster) -> Option<String> {
    let names = fs::read_dir(cluster.path("vault/access")).ok()?.flatten().map(|entry| entry.file_name());
    let [name] = Vec::from_iter(names).try_into().ok()?;
    name.into_string().ok()?.strip_suffix(".age").map(str::to_owned)
}

#[test]
fn a_restore_on_a_fresh_machine_learns_of_removals_from_the_access_record() {
    let (mut cluster, tokens) = closed(SMALL);
    set_backups(&cluster);
    let first = eventually("the first record", || access_record(&cluster));
    let stored = fs::read(cluster.path(&format!("vault/access/{first}.age"))).expect("a file");
    assert!(stored.starts_with(b"age-encryption.org/"));

    // A gateway looks for changes at its start, and then every few minutes. Records of the same second share a name.
    operate(&cluster, "user disable bob").is(0, &[]);
    let second = || lockstep_actors::wall_clock::now().0 / 1_000_000;
    let disabled_in = second();
    eventually("the next second", || (second() > disabled_in).then_some(()));
    cluster.gateways[0].stop();
    cluster.gateways[0].start();
    eventually("a newer record", || access_record(&cluster).filter(|name| *name != first));

    cluster.kill_all();
    cluster.wipe(1);
    operate(&cluster, "restore vault --key-file key").is(0, &["removed or suspended: bob", "--keep-access"]);
    cluster.node(1).start();
    cluster.gateways[0].start();
    let status = |role: &str| Person(&cluster, &tokens[role]).asks("GET", "/v1/channels", &Value::Null).status;
    assert_eq!([status("admin"), status("member")], [200, 401]);
}

#[test]
fn a_restore_asks_without_newer_data_and_refuses_to_choose_between_histories() {
    let (mut cluster, _) = closed(SMALL);
    set_backups(&cluster);
    operate(&cluster, "backup --now").is(0, &[]);
    cluster.kill_all();
    cluster.wipe(1);
    let _ = fs::remove_dir_all(cluster.path("vault/access"));

    let mut heads = Vec::from_iter(fs::read_dir(cluster.path("vault/backups")).expect("a folder").flatten());
    heads.sort_by_key(fs::DirEntry::file_name);
    let first = heads[0].file_name().to_string_lossy().replace(".age", "");
    let restore = format!("restore vault --key-file key --at {first}");
    operate(&cluster, &restore).is(2, &["no data newer than the backup", "Add --yes"]);
    assert!(!cluster.data_dir(1).join("restoring").exists());

    // This cluster is like a trial: it backs up to the same address, and lacks the writes of the second backup.
    operate(&cluster, &format!("{restore} --yes")).is(0, &[]);
    cluster.node(1).start();
    cluster.gateways[0].start();
    operate(&cluster, "backup --now").is(0, &[]);
    let refused = operate(&cluster, "restore vault --key-file key --dir real --yes");
    assert_eq!(refused.is(2, &["several histories"]).matches("\n  --at ").count(), 2);
    assert!(!cluster.path("real").exists());
}

#[test]
fn erase_fails_until_the_folder_of_a_restore_is_deleted_and_a_start_deletes_a_draft() {
    let mut cluster = Cluster::ready(SMALL);
    Uploader::of(&cluster).post(1_000);
    set_backups(&cluster);
    cluster.kill_all();
    let port = gate::free_address();
    let ports = format!("--listen {port} --address 127.251.{}.{}", port.port() / 250, port.port() % 250 + 1);
    operate(&cluster, &format!("restore vault --key-file key --rehearsal --dir copy {ports}")).is(0, &[]);
    operate(&cluster, "restore vault --key-file key --dir copy --replace").is(0, &["the earlier data are now in"]);
    fs::create_dir_all(cluster.path("copy/restoring/engine")).expect("as an interrupted restore leaves it");

    let mut serve = Command::new(BINARY);
    serve.current_dir(cluster.path("")).args(["serve", "--dir", "copy"]).env("LOCKSTEP__DISK__RESERVE_BYTES", "0");
    serve.env("LOCKSTEP__METRICS__LISTEN", gate::free_address().to_string());
    let _server = Helper::start(serve, &[port]);
    assert!(!cluster.path("copy/restoring").exists());

    let erase = "erase --config copy/lockstep.toml";
    operate(&cluster, erase).is(1, &["NOT EVERYTHING is erased", "NOT CLEANED", "/before-"]);
    operate(&cluster, &format!("{erase} --yes")).is(0, &["this deletes", "is deleted."]);
    assert!(!operate(&cluster, erase).is(0, &[]).contains("before-"));
}
