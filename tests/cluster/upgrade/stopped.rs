//! Starts the stopped clusters of old releases with today's program, and records them.
//!
//! `cluster.zip` of a release holds the directories of three machines, each with a data node and a witness. All their
//! processes were killed at once, right after the last post was confirmed.
//!
//! A view stores the addresses of its voters, so these clusters cannot take free ports. Instead, machine M of release R
//! has the loopback address `127.76.R.M` to itself.

use super::finish::finish_the_upgrade;
use super::pinned::path;
use super::rolling::close;
use crate::support::check::all_is_there_once_on_every_replica;
use crate::support::gate::{self, eventually};
use crate::support::harness::{Cluster, DEMO, Plan, gateway_name, node_name};
use crate::support::http::Request;
use crate::support::load::Told;
use crate::support::process::Process;
use crate::support::process::Release::{self, Fifth, First, Fourth, Second, Sixth, Third, Today};
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::net::TcpListener;
use std::path::Path;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

const ARCHIVE: &str = "cluster.zip";
/// The file in the archive that holds [`Confirmed`].
const CONFIRMED: &str = "confirmed.json";
const CHANNEL: &str = "general";

const MACHINES: u32 = 3;
/// A view of three replicas has room for two of the three witnesses.
const WITNESSES: usize = 2;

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

struct Machines {
    cluster: Cluster,
    archive: String,
    /// Keeps other tests, also those of other test programs, away from the addresses of this release.
    _claim: TcpListener,
    _turn: gate::Turn,
}

impl Machines {
    /// The machines have their settings, but no data, and nothing runs yet.
    fn of(old: Release) -> Self {
        let number = old.number().expect("an old release");
        let address = |machine: u32, port: u16| format!("127.76.{number}.{machine}:{port}");
        let turn = gate::enter_with(2 * MACHINES as usize);
        let claim = eventually("the addresses are free", || TcpListener::bind(address(1, CLAIM_PORT)).ok());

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
        Self { cluster, archive: path(number, ARCHIVE), _claim: claim, _turn: turn }
    }

    /// Starts all processes, and waits until the view has all data nodes and its witnesses.
    fn start(&mut self, release: Release) {
        for process in self.cluster.nodes.values_mut().chain(&mut self.cluster.gateways) {
            process.start_as(release);
        }
        self.cluster.wait_for_witnesses(WITNESSES);
        self.cluster.wait_for_all();
    }

    /// Returns the text and the id of the confirmed post.
    fn post(&self, text: String) -> (String, String) {
        let path = format!("/v1/channels/{CHANNEL}/messages");
        let request = Request::post(&path, &text).with("Idempotency-Key", &text);
        let authorization = self.cluster.authorization.iter();
        let reply =
            self.cluster.insist(&authorization.fold(request, |request, value| request.with("Authorization", value)));
        assert!(matches!(reply.status, 200 | 201), "{text}: {}", reply.json);
        (text, reply.json["message"]["id"].as_str().expect("an id").to_owned())
    }
}

fn serves_with_every_confirmed_post(old: Release) {
    let mut machines = Machines::of(old);
    let mut archive =
        ZipArchive::new(File::open(&machines.archive).expect("the fixture is there")).expect("an archive");
    archive.extract(machines.cluster.path("")).expect("the directories can be written");
    let confirmed = fs::read(machines.cluster.path(CONFIRMED)).expect("the archive has it");
    let Confirmed { authorization, mut posts } = serde_json::from_slice(&confirmed).expect("JSON");
    machines.cluster.authorization = authorization;

    machines.start(Today);
    assert_eq!(eventually("the status", || machines.cluster.status())["version"], old.version());
    posts.push(machines.post("started".to_owned()));
    finish_the_upgrade(&machines.cluster);
    posts.push(machines.post("upgraded".to_owned()));

    all_is_there_once_on_every_replica(machines.cluster, CHANNEL, &Told { acked: posts, ..Told::default() });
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

/// The history has a failover, after which the former primary has joined again.
fn record(old: Release) {
    old.binary(); // A build must precede the cluster, to have the machine alone.
    let mut machines = Machines::of(old);
    machines.start(old);
    let mut posts = Vec::from_iter((0..10).map(|number| machines.post(format!("open-{number}"))));
    if old > First {
        machines.cluster.authorization = Some(format!("Bearer {}", close(&machines.cluster, old)));
    }

    let (_, primary) = machines.cluster.primary();
    machines.cluster.node(primary).kill();
    posts.extend((0..10).map(|number| machines.post(format!("failover-{number}"))));
    machines.cluster.node(primary).start();
    machines.cluster.wait_for_all();
    machines.cluster.wait_for_witnesses(WITNESSES);

    posts.extend((0..10).map(|number| machines.post(format!("last-{number}"))));
    let cluster = &mut machines.cluster;
    cluster.kill_all();

    let confirmed = serde_json::to_vec(&Confirmed { authorization: cluster.authorization.clone(), posts });
    fs::write(cluster.path(CONFIRMED), confirmed.expect("JSON")).expect("written");
    let mut archive = ZipWriter::new(File::create(&machines.archive).expect("the fixture can be written"));
    let directories = cluster.nodes.values().chain(&cluster.gateways).map(|process| format!("{}-data", process.name));
    for name in directories.chain([CONFIRMED.to_owned()]) {
        pack(&mut archive, &cluster.path(""), &name);
    }
    archive.finish().expect("the archive is complete");
}

macro_rules! releases {
    ($($module:ident: $release:ident,)*) => {$(
        mod $module {
            #[test]
            fn the_stopped_cluster_serves_with_every_confirmed_post() {
                super::serves_with_every_confirmed_post(super::$release);
            }

            #[test]
            #[ignore = "writes the stopped cluster into the fixtures"]
            fn record() {
                super::record(super::$release);
            }
        }
    )*};
}

releases! {
    release_1: First,
    release_2: Second,
    release_3: Third,
    release_4: Fourth,
    release_5: Fifth,
    release_6: Sixth,
}
