//! A cluster of an old release on three machines, each with a data node and a witness, and the posts that it confirmed.
//!
//! The cluster is either run by the old binary, or unpacked from `cluster.zip` of its release. For that archive, all
//! processes were killed at once, right after the last post was confirmed.
//!
//! A view stores the addresses of its voters, so these clusters cannot take free ports. Instead, machine M of release R
//! has the loopback address `127.76.R.M` to itself.

use super::finish::finish_the_upgrade;
use super::pinned::path;
use super::rolling::close;
use crate::support::check::all_is_there_once_on_every_replica;
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, DEMO, Plan, SMALL, SOME, gateway_name, node_name};
use crate::support::http::{Client, Request};
use crate::support::load::{Load, Outcomes};
use crate::support::process::Process;
use crate::support::process::Release::{self, Today};
use lockstep::backup::{self, BackupError};
use lockstep_actors::old_data::UPGRADE_FOLDER;
use lockstep_protocol::version::OLDEST_SERVED;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

const ARCHIVE: &str = "cluster.zip";
/// The file in the archive that holds [`Confirmed`].
const CONFIRMED: &str = "confirmed.json";
const CHANNEL: &str = "general";

pub const MACHINES: u32 = 3;
/// A view of three replicas has room for two of the three witnesses.
const WITNESSES: usize = 2;
const WRITERS: usize = 3;

/// These ports lie below those of `gate::free_address`.
const CLAIM_PORT: u16 = 13_070;
const NODE_PORT: u16 = 13_071;
const WITNESS_PORT: u16 = 13_072;

/// The token and the confirmed posts of the recorded cluster.
#[derive(Serialize, Deserialize)]
struct Confirmed {
    /// Release 1 has no accounts.
    authorization: Option<String>,
    /// The text and the id of each post.
    posts: Vec<(String, String)>,
}

/// Keeps other tests away from the addresses of one release.
struct Claim {
    /// Stops the tests of other test programs.
    _port: TcpListener,
    _permit: gate::Permit,
    /// Stops the tests of this program, which take no permit while they wait.
    _lock: MutexGuard<'static, ()>,
}

pub struct Machines {
    /// Clients that keep writing. A recorded cluster has none.
    load: Option<Load>,
    pub cluster: Cluster,
    pub old: Release,
    /// The text and the id of each post that the old release confirmed, apart from those of the load.
    old_posts: Vec<(String, String)>,
    /// The same for today's program.
    new_posts: Vec<(String, String)>,
    _claim: Claim,
}

impl Machines {
    /// The machines have their settings, but no data, and nothing runs yet.
    fn empty(old: Release) -> Self {
        static LOCKS: [Mutex<()>; Today as usize] = [const { Mutex::new(()) }; _];
        let number = old.number().expect("an old release");
        let address = |machine: u32, port: u16| format!("127.76.{number}.{machine}:{port}");
        let lock = LOCKS[old as usize].lock().unwrap_or_else(PoisonError::into_inner);
        let permit = gate::enter_with(2 * MACHINES as usize);
        let port = eventually("the addresses are free", || TcpListener::bind(address(1, CLAIM_PORT)).ok());

        let mut cluster = Cluster::start(Plan { nodes: 0, gateways: 0, ..DEMO });
        let seeds = Vec::from_iter((1..=MACHINES).map(|machine| address(machine, NODE_PORT)));
        let common = format!("[cluster]\nseeds = {seeds:?}\nsecret_file = {:?}\n", cluster.path("secret"));
        let folder = cluster.path("");
        let process = |command: &str, name: &str, tables: String, peer: String| {
            let data_dir = folder.join(format!("{name}-data"));
            let config = folder.join(format!("{name}.toml"));
            let text = format!("{common}{tables}data_dir = {data_dir:?}\nlisten = {peer:?}\naddress = {peer:?}\n");
            fs::write(&config, text).expect("the settings can be written");
            Process::new(name, &folder, &[command, "--config", &config.to_string_lossy()])
        };
        let metrics = || format!("[metrics]\nlisten = \"{}\"\n", gate::free_address());

        for (place, id) in (1..=MACHINES).enumerate() {
            let tables = format!("{}[node]\nid = {id}\n", metrics());
            cluster.nodes.insert(id, process("node", &node_name(id), tables, address(id, NODE_PORT)));

            let name = gateway_name(place);
            let client_port = gate::free_address();
            let tables = format!("[gateway]\nname = {name:?}\nlisten = \"{client_port}\"\n[witness]\n");
            cluster.gateways.push(process("gateway", &name, tables, address(id, WITNESS_PORT)));
            cluster.client_ports.push(client_port);
        }

        let claim = Claim { _port: port, _permit: permit, _lock: lock };
        Self { load: None, cluster, old, old_posts: Vec::new(), new_posts: Vec::new(), _claim: claim }
    }

    /// The stopped cluster from the fixtures of this release.
    pub fn recorded(old: Release) -> Self {
        let mut machines = Self::empty(old);
        let file = File::open(archive_of(old)).expect("the fixture is there");
        let mut archive = ZipArchive::new(file).expect("an archive");
        archive.extract(machines.cluster.path("")).expect("the directories can be written");

        let confirmed = fs::read(machines.cluster.path(CONFIRMED)).expect("the archive has it");
        let Confirmed { authorization, posts } = serde_json::from_slice(&confirmed).expect("JSON");
        machines.cluster.authorization = authorization;
        machines.old_posts = posts;
        machines
    }

    /// A new cluster that the old binary runs.
    fn founded(old: Release) -> Self {
        old.binary(); // A build must precede the cluster, to have the machine alone.
        let mut machines = Self::empty(old);
        machines.start(old);
        machines.cluster.wait_for_witnesses(WITNESSES);
        machines.post_as_old("open");
        machines
    }

    /// A new cluster that the old binary runs, with clients that write until the final check.
    pub fn under_load(old: Release) -> Self {
        let mut machines = Self::founded(old);
        machines.load = Some(Load::start(&machines.cluster.client_ports, CHANNEL, WRITERS));
        machines.wait_for_more_posts();
        machines.post_as_old("last");
        machines
    }

    /// Writes the fixture of this release. Its history has a failover, after which the former primary has joined again.
    pub fn record(old: Release) {
        let mut machines = Self::founded(old);
        machines.cluster.authorization = Some(format!("Bearer {}", close(&machines.cluster, old)));

        let (_, primary) = machines.cluster.primary();
        machines.cluster.node(primary).kill();
        machines.post_as_old("failover");
        machines.cluster.node(primary).start();
        machines.cluster.wait_for_all();
        machines.cluster.wait_for_witnesses(WITNESSES);

        machines.post_as_old("last");
        machines.cluster.kill_all();

        let cluster = &machines.cluster;
        let confirmed = Confirmed { authorization: cluster.authorization.clone(), posts: machines.old_posts.clone() };
        fs::write(cluster.path(CONFIRMED), serde_json::to_vec(&confirmed).expect("JSON")).expect("written");
        let mut archive = ZipWriter::new(File::create(archive_of(old)).expect("the fixture can be written"));
        let processes = cluster.nodes.values().chain(&cluster.gateways);
        for name in processes.map(|process| format!("{}-data", process.name)).chain([CONFIRMED.to_owned()]) {
            pack(&mut archive, &cluster.path(""), &name);
        }
        archive.finish().expect("the archive is complete");
    }

    /// Starts all processes, and waits until the view has all data nodes.
    pub fn start(&mut self, release: Release) {
        for process in self.cluster.nodes.values_mut().chain(&mut self.cluster.gateways) {
            process.start_as(release);
        }
        self.cluster.wait_for_members();
    }

    pub fn start_machine(&mut self, id: u32, release: Release) {
        self.cluster.node(id).start_as(release);
        self.cluster.gateways[id as usize - 1].start_as(release);
    }

    pub fn stop_machine(&mut self, id: u32) {
        self.cluster.gateways[id as usize - 1].stop();
        self.cluster.node(id).stop();
    }

    /// Takes the machine with the highest id out of the test, without telling the cluster.
    pub fn lose_last_machine(&mut self) {
        self.cluster.nodes.pop_last();
        self.cluster.gateways.pop();
        self.cluster.client_ports.pop();
    }

    /// Returns the text and the id of the confirmed post.
    fn post(&self, text: String) -> (String, String) {
        let path = format!("/v1/channels/{CHANNEL}/messages");
        let request = Request::post(&path, &text).with("Idempotency-Key", &text);
        let authorization = self.cluster.authorization.iter();
        let reply =
            self.cluster.arrange(&authorization.fold(request, |request, value| request.with("Authorization", value)));
        assert!(matches!(reply.status, 200 | 201), "{text}: {}", reply.json);
        (text, reply.json["message"]["id"].as_str().expect("an id").to_owned())
    }

    fn post_as_old(&mut self, prefix: &str) {
        for number in 0..10 {
            self.old_posts.push(self.post(format!("{prefix}-{number}")));
        }
    }

    /// Waits until the cluster has confirmed more posts of the load, if there is one.
    pub fn wait_for_more_posts(&self) {
        if let Some(load) = &self.load {
            load.wait_for_more(SOME);
        }
    }

    /// Checks that today's program confirms posts, and that the cluster has this version then.
    pub fn serve_with_version(&mut self, version: u16) {
        self.new_posts.push(self.post(format!("new-{}", self.new_posts.len())));
        assert_eq!(eventually("the status", || self.cluster.status())["version"], version);
        self.wait_for_more_posts();
    }

    /// The finished backups that primaries have made before a raise. After a failover, there can be several.
    pub fn backups_before_upgrade(&self) -> Vec<PathBuf> {
        let mut all = Vec::new();
        for id in self.cluster.nodes.keys() {
            let files = fs::read_dir(self.cluster.data_dir(*id).join(UPGRADE_FOLDER)).into_iter().flatten().flatten();
            let is_backup = |path: &PathBuf| path.extension().is_some_and(|ending| ending == "backup");
            let backups = Vec::from_iter(files.map(|file| file.path()).filter(is_backup));
            assert!(backups.len() <= 1, "node {id} has more than one backup: {backups:?}");
            all.extend(backups);
        }
        all
    }

    /// Finishes the upgrade, and checks that each replica has every confirmed post once. After a raise, the newest of
    /// its backups must restore with the posts of the old release.
    pub fn upgrade_and_check(mut self) {
        for address in &self.cluster.client_ports {
            let is_ready = || Client::new(*address).get("/readyz").is_ok_and(|reply| reply.status == 200);
            eventually("the gateway is ready", || is_ready().then_some(()));
        }
        finish_the_upgrade(&self.cluster);
        self.serve_with_version(Today.version());

        let mut later = self.load.take().map(Load::finish).unwrap_or_default();
        later.acked.append(&mut self.new_posts);
        let optional = later.acked.iter().map(|(text, _)| text).chain(&later.unknown).cloned().collect();
        let in_backup = Outcomes { acked: self.old_posts.clone(), unknown: optional, ..Outcomes::default() };
        let in_cluster = Outcomes { acked: [self.old_posts.clone(), later.acked].concat(), ..later };

        let folder = tempfile::tempdir().expect("a folder");
        let backup = folder.path().join("copy.backup");
        let is_raised = self.old.version() < OLDEST_SERVED;
        if is_raised {
            fs::copy(newest(self.backups_before_upgrade()), &backup).expect("the backup can be copied");
        }

        let authorization = self.cluster.authorization.clone();
        all_is_there_once_on_every_replica(self.cluster, CHANNEL, &in_cluster);
        if is_raised {
            all_is_there_once_on_every_replica(restored(&backup, authorization), CHANNEL, &in_backup);
        }
    }
}

fn archive_of(old: Release) -> String {
    path(old.number().expect("an old release"), ARCHIVE)
}

/// The backup that reaches furthest into the log. Fails if any of them is damaged.
fn newest(backups: Vec<PathBuf>) -> PathBuf {
    let end = |file: &PathBuf| backup::read(file, |_| Ok::<_, BackupError>(())).expect("a whole backup").end.index;
    backups.into_iter().max_by_key(end).expect("the primary has made a backup before the raise")
}

/// A new cluster with the data of this backup.
fn restored(backup: &Path, authorization: Option<String>) -> Cluster {
    let mut cluster = Cluster::ready(SMALL);
    cluster.kill_all();
    cluster.wipe(1);
    cluster.command(Today, &["restore", "--yes", &backup.to_string_lossy()]);

    cluster.authorization = authorization;
    cluster.node(1).start();
    cluster.gateways[0].start();
    cluster
}

/// Adds a file, or a folder with all that is in it. `name` is its path below `root`.
fn pack(archive: &mut ZipWriter<File>, root: &Path, name: &str) {
    let path = root.join(name);
    if path.is_file() {
        archive.start_file(name, SimpleFileOptions::default()).expect("the archive takes a file");
        std::io::copy(&mut File::open(path).expect("it can be read"), archive).expect("it can be copied");
    } else if path.is_dir() {
        archive.add_directory(name, SimpleFileOptions::default()).expect("the archive takes a folder");
        for found in fs::read_dir(path).expect("it can be listed") {
            pack(archive, root, &format!("{name}/{}", found.expect("an entry").file_name().display()));
        }
    }
}
