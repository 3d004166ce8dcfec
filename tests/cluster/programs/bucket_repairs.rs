//! The encryption, check, repair and replacement of the bucket for files: with a mock, Garage and SeaweedFS.

use crate::support::accounts::{operate, recover};
use crate::support::bucket::{Bucket, SECRET, WRITER};
use crate::support::files::{Posted, Uploader, found, noise, wait_until_disks_have_only};
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, Plan, SMALL, SMALL_WITH_EDITS};
use crate::support::mock_bucket;
use crate::support::peer_port::as_operator;
use lockstep_gateway::maintenance::backups::Backups;
use lockstep_gateway::service::files::bucket::{BucketCheck, BucketChoice};
use lockstep_outgoing::bucket::{Bucket as Client, BucketAddress, BucketSettings};
use lockstep_outgoing::http::Policy;
use lockstep_outgoing::{OutgoingError, Secret};
use lockstep_protocol::ids::Timestamp;
use std::fs;
use std::process::Command;

/// The team's folder at one address, as the bucket's owner sees it.
struct Folder {
    address: String,
    name: String,
}

impl Folder {
    fn ask<T>(&self, request: impl AsyncFnOnce(&Client) -> Result<T, OutgoingError>) -> T {
        let address = BucketAddress::parse(&self.address).expect("an address");
        let settings =
            BucketSettings { address, region: "garage".into(), key_id: WRITER.into(), secret: Secret(SECRET.into()) };
        actix_rt::System::new().block_on(async {
            let client = Client::new(&settings, &Policy::default()).expect("a client");
            request(&client).await.expect("an answer")
        })
    }

    /// By file and chunk.
    fn objects(&self) -> Vec<String> {
        let sizes = self.ask(async |client| client.list(&self.name).await);
        sizes.keys().filter(|object| !object.is_empty()).map(|object| format!("{}/{object}", self.name)).collect()
    }

    fn get(&self, object: &str) -> Vec<u8> {
        self.ask(async |client| client.get(object, 2 << 20).await).expect("an object")
    }

    fn put(&self, object: &str, bytes: &[u8]) {
        self.ask(async |client| client.put(object, bytes.to_vec().into()).await);
    }

    fn delete(&self, object: &str) {
        self.ask(async |client| client.delete(object).await);
    }
}

fn set_bucket(address: &str) -> String {
    format!("set bucket {address} --access-key {WRITER} --secret-file right")
}

fn move_files(cluster: &mut Cluster, address: &str, sizes: &[usize]) -> (Vec<Posted>, Folder) {
    let uploader = Uploader::of(cluster);
    let files = sizes.iter().map(|bytes| uploader.post(*bytes)).collect();
    fs::write(cluster.path("right"), SECRET).expect("written");
    operate(cluster, &set_bucket(address)).is(0, &[]);
    wait_until_disks_have_only(cluster, &[]);

    let choice = as_operator(cluster, async |service| service.read_metadata::<BucketChoice>().await);
    (files, Folder { address: address.to_owned(), name: choice.folder() })
}

fn back_up(cluster: &Cluster) {
    let printed = operate(cluster, "set backups vault");
    fs::write(cluster.path("key"), printed.is(0, &["complete and checked"])).expect("written");
}

fn repairs(mut cluster: Cluster, address: &str) {
    let (files, folder) = move_files(&mut cluster, address, &[1_100_000, 1_000]);
    operate(&cluster, "verify --all").is(1, &["bucket: intact", "backup: NOT FULLY CHECKED"]);
    back_up(&cluster);
    let uploader = Uploader::of(&cluster);
    let late = uploader.post(1_000);
    wait_until_disks_have_only(&mut cluster, &[]);

    let objects = folder.objects();
    folder.put(&objects[1], b"other bytes");
    folder.delete(&objects[2]);
    folder.delete(&objects[3]);
    operate(&cluster, "verify").is(0, &[]);
    operate(&cluster, "verify --all").is(1, &["bucket: DAMAGED", &files[0].id, &files[1].id, "was not tested"]);

    operate(&cluster, "repair --key-file key").is(1, &["Repaired files: 2", &late.id]);
    uploader.downloads(&files);
    uploader.delete(&late.message);
    operate(&cluster, "verify --all --key-file key").is(0, &["was decrypted", "Your data is intact"]);

    let age = |backups: &mut Backups| backups.catalog.backups.iter_mut().for_each(|made| made.at_s = 0);
    as_operator(&cluster, async |service| service.change_metadata(age).await);
    operate(&cluster, "verify --all").is(1, &["backup: NOT FULLY CHECKED", "overdue"]);

    fs::remove_dir_all(cluster.path("vault/objects")).expect("removed");
    operate(&cluster, "verify --all").is(1, &["backup: DAMAGED"]);
}

fn replaces(mut cluster: Cluster, address: &str) {
    let (files, old) = move_files(&mut cluster, &format!("{address}/old"), &[1_000; 4]);
    back_up(&cluster);
    let uploader = Uploader::of(&cluster);
    let new = Folder { address: format!("{address}/new"), name: old.name.clone() };

    // The first file is only in the copy, the second in the old bucket, the third in the backup. The last is deleted.
    let objects = old.objects();
    new.put(&objects[0], &old.get(&objects[0]));
    new.put(&objects[1], b"other bytes");
    new.put(&objects[3], &old.get(&objects[3]));
    old.delete(&objects[0]);
    old.delete(&objects[2]);
    uploader.delete(&files[3].message);

    operate(&cluster, &set_bucket(&new.address)).is(1, &["add --replace"]);
    assert_eq!(new.get(&objects[1]), b"other bytes");

    let replace = format!("{} --replace", set_bucket(&new.address));
    operate(&cluster, &replace).is(1, &[&format!("has these files: {}.", files[2].id)]);
    operate(&cluster, "set").is(0, &[&old.address]);
    operate(&cluster, &format!("{replace} --key-file key")).is(0, &["now the team's bucket"]);
    uploader.downloads(&files[..3]);
    assert_eq!(new.objects(), &objects[..3]);

    let former = format!("{}/{}", old.address, old.name);
    assert!(!operate(&cluster, "erase").is(0, &[&former]).contains(&new.address));
    operate(&cluster, &format!("set bucket --forget {former}")).is(0, &[]);
    operate(&cluster, &format!("set bucket --forget {former}")).is(1, &["not a former folder"]);
}

#[test]
fn new_objects_are_encrypted_and_plain_ones_stay_readable() {
    let mut cluster = Cluster::ready(SMALL);
    let (files, folder) = move_files(&mut cluster, &mock_bucket::start(), &[1_000, 1 << 20]);
    let objects = folder.objects();
    assert!(!String::from_utf8_lossy(&folder.get(&objects[0])).contains(&files[0].content[..20]));

    folder.put(&objects[0], files[0].content.as_bytes());
    Uploader::of(&cluster).downloads(&files);
}

#[test]
fn the_check_finds_a_changed_object_without_a_download() {
    let mut cluster = Cluster::ready(SMALL);
    let (files, folder) = move_files(&mut cluster, &mock_bucket::start(), &[1_000; 2]);
    let object = folder.objects().remove(1);
    folder.put(&object, noise(folder.get(&object).len()).as_bytes());

    let age = |check: &mut BucketCheck| check.ended_at = Some(Timestamp(0));
    as_operator(&cluster, async |service| service.change_metadata(age).await);
    // Any write of the choice wakes an idle check.
    let touch = |choice: &mut BucketChoice| choice.paused_at = Some(Timestamp(0));
    as_operator(&cluster, async |service| service.change_metadata(touch).await);

    let changed = format!("has lost or changed file {}", files[1].id);
    eventually("the problem", || operate(&cluster, "status").text.contains(&changed).then_some(()));
}

#[test]
fn a_recovery_keeps_the_objects_that_it_does_not_know_until_an_erasure() {
    let mut cluster = Cluster::ready(SMALL);
    let (files, folder) = move_files(&mut cluster, &mock_bucket::start(), &[1_000]);
    let (data, earlier) = (cluster.data_dir(1), cluster.path("earlier"));
    cluster.node(1).stop();
    assert!(Command::new("cp").arg("-a").args([&data, &earlier]).status().expect("cp runs").success());
    cluster.node(1).start();
    Uploader::of(&cluster).post(1_000);
    wait_until_disks_have_only(&mut cluster, &[]);

    cluster.kill_all();
    cluster.wipe(1);
    fs::rename(earlier, data).expect("moved");
    recover(&cluster);
    cluster.node(1).start();
    cluster.gateways[0].start();
    Uploader::of(&cluster).downloads(&files);

    as_operator(&cluster, async |service| {
        service.present_bucket().await.expect("a bucket").sweep_and_check().await.expect("swept");
        service.read_metadata::<BucketChoice>().await
    });
    assert_eq!(folder.objects().len(), 2);

    operate(&cluster, "erase").is(0, &[]);
    assert_eq!(folder.objects().len(), 1);
}

#[test]
fn r36_files_move_again_after_the_pause_of_a_killed_command() {
    let mut cluster = Cluster::ready(SMALL);
    move_files(&mut cluster, &mock_bucket::start(), &[]);
    let pause = |choice: &mut BucketChoice| choice.paused_at = Some(Timestamp(0));
    as_operator(&cluster, async |service| service.change_metadata(pause).await);

    Uploader::of(&cluster).post(1_000);
    wait_until_disks_have_only(&mut cluster, &[]);
    assert_eq!(as_operator(&cluster, async |service| service.read_metadata::<BucketChoice>().await).paused_at, None);
}

#[test]
#[ignore = "waits for a failover"]
fn a_backup_without_a_primary_has_the_encrypted_files() {
    let mut cluster = Cluster::ready(Plan { nodes: 3, ..SMALL });
    let (files, _) = move_files(&mut cluster, &mock_bucket::start(), &[1_000]);
    cluster.post("general", "the move is now known as committed");
    cluster.kill_all();
    cluster.node(1).start();

    operate(&cluster, "backup last.backup --last-resort").is(0, &["CONFIRMED WRITES MAY BE MISSING"]);
    operate(&cluster, "restore last.backup --rehearsal --dir copy").is(0, &[]);
    assert_ne!(found(&cluster.path("copy"), &[&files[0].content]), "");
}

#[test]
fn verify_names_damaged_files_and_repair_takes_them_from_a_backup() {
    repairs(Cluster::ready(SMALL_WITH_EDITS), &mock_bucket::start());
}

#[test]
fn r36_a_copy_takes_the_place_of_the_bucket_once_it_is_whole() {
    replaces(Cluster::ready(SMALL_WITH_EDITS), &mock_bucket::start());
}

#[test]
#[ignore = "needs garage, seaweedfs and curl"]
fn real_buckets_are_repaired_and_replaced() {
    for server in [Bucket::garage, Bucket::seaweed] {
        for story in [repairs, replaces] {
            story(Cluster::ready(SMALL_WITH_EDITS), &server(gate::free_address()).address);
        }
    }
}
