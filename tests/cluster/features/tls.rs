//! TLS at the client port and between peers, and how a running cluster gets it.

use crate::support::check::all_is_there_once_on_every_replica;
use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, DEMO, Plan, SMALL, SOME, busy_cluster};
use crate::support::http::{Client, Request};
use crate::support::process::{BINARY, Process};
use nix::sys::signal::Signal;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

/// In the year 2100. Seconds since 1970.
const LATE: u64 = 4_102_444_800;

/// Adds these lines to a table of a process's settings.
fn add_settings(cluster: &Cluster, process: &str, table: &str, lines: &str) {
    let config = cluster.path(&format!("{process}.toml"));
    let text = std::fs::read_to_string(&config).expect("its settings");
    let title = format!("[{table}]\n");
    std::fs::write(config, text.replacen(&title, &format!("{title}{lines}"), 1)).expect("written");
}

/// The gateway settings for the certificate that [`renew`] writes.
fn client_settings(folder: &Path) -> String {
    ["certificate", "key"].map(|name| format!("tls_{name} = {:?}\n", folder.join(format!("{name}.pem")))).concat()
}

/// Writes a new certificate and its key, and keeps a copy of the certificate for clients.
fn renew(folder: &Path, copy: &str) -> PathBuf {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("a certificate");
    let copy = folder.join(copy);
    let files = [(folder.join("key.pem"), made.signing_key.serialize_pem()), (copy.clone(), made.cert.pem())];
    let files = files.into_iter().chain([(folder.join("certificate.pem"), made.cert.pem())]);
    files.for_each(|(path, text)| std::fs::write(path, text).expect("written"));
    copy
}

#[test]
fn a_gateway_speaks_tls_and_takes_a_new_certificate_without_a_restart() {
    let mut cluster = Cluster::ready(SMALL);
    let folder = cluster.path("");
    let first = renew(&folder, "first.pem");
    add_settings(&cluster, "gateway-1", "gateway", &client_settings(&folder));
    cluster.gateways[0].kill();
    cluster.gateways[0].start();

    let url = format!("https://localhost:{}", cluster.client_ports[0].port());
    let post = |trusted: &Path| -> Output {
        let arguments = ["post", "general", "hush", "--patience", "5", "--gateway", &url];
        Command::new(BINARY).args(arguments).env("SSL_CERT_FILE", trusted).output().expect("it ends")
    };
    eventually("an answer through TLS", || post(&first).status.success().then_some(()));
    let plain = Client::new(cluster.client_ports[0]).send(&Request::new("GET", "/readyz")).expect("an answer");
    assert_eq!(plain.status, 200, "health checks of this machine need no certificate");

    let second = renew(&folder, "second.pem");
    eventually("the new certificate", || post(&second).status.success().then_some(()));
    let old = post(&first);
    let said = String::from_utf8_lossy(&old.stderr);
    assert!(!old.status.success() && said.contains("certificate"), "{said}");
}

/// Writes an authority, and one certificate for all processes. Returns the settings for the table `[cluster]`.
fn peer_files(folder: &Path) -> String {
    peer_files_until(folder, LATE)
}

/// The certificate expires at `end`, in seconds since 1970.
fn peer_files_until(folder: &Path, end: u64) -> String {
    let key = || rcgen::KeyPair::generate().expect("a key");
    let mut authority = rcgen::CertificateParams::new(Vec::new()).expect("parameters");
    authority.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let (authority_key, own_key) = (key(), key());
    let root = authority.self_signed(&authority_key).expect("an authority");
    let issuer = rcgen::Issuer::new(authority, authority_key);
    let mut own = rcgen::CertificateParams::new(vec!["127.0.0.1".to_owned()]).expect("parameters");
    own.not_after = rcgen::date_time_ymd(1970, 1, 1) + Duration::from_secs(end);
    let own = own.signed_by(&own_key, &issuer).expect("a certificate");
    let files = [("certificate", own.pem()), ("key", own_key.serialize_pem()), ("authority", root.pem())];
    let line = |(name, text): (&str, String)| {
        let path = folder.join(format!("peer-{name}.pem"));
        std::fs::write(&path, text).expect("written");
        format!("tls_{name} = {path:?}\n")
    };
    files.map(line).concat()
}

#[test]
#[ignore = "half a minute or more"]
fn a_running_cluster_changes_to_tls_between_its_peers_without_a_failed_request() {
    let (mut cluster, load) = busy_cluster();
    let lines = peer_files(&cluster.path(""));
    for more in [lines.as_str(), "tls_required = true\n"] {
        for name in ["node-1", "node-2", "node-3", "gateway-1", "gateway-2"] {
            add_settings(&cluster, name, "cluster", more);
            let nodes = cluster.nodes.values_mut();
            let process = nodes.chain(&mut cluster.gateways).find(|process| process.name == name).expect("a process");
            process.signal(Signal::SIGTERM);
            process.wait(WIDE);
            process.start();
            cluster.wait_for_all();
            load.wait_for_more(SOME);
        }
    }
    let settings = std::fs::read_to_string(cluster.path("node-1.toml")).expect("its settings");
    let listen = settings.split("listen = \"").nth(1).and_then(|rest| rest.split('"').next()).expect("an address");
    let plain = Client::new(listen.parse().expect("an address")).send(&Request::new("GET", "/peer/v1/status"));
    assert_eq!(plain.expect("an answer").text().as_deref(), Some("This port speaks TLS. Use https:// instead."));
    let told = load.finish();
    all_is_there_once_on_every_replica(cluster, "busy", &told);
}

/// The certificate warnings of `lockstep status` at the first gateway. `None` if the cluster is not healthy.
fn warnings(cluster: &Cluster) -> Option<Vec<String>> {
    let url = format!("http://{}", cluster.client_ports[0]);
    let status = Command::new(BINARY).args(["status", "--gateway", &url]).output().expect("it ends");
    let text = String::from_utf8_lossy(&status.stdout);
    let warnings = text.lines().filter_map(|line| line.strip_prefix("WARNING: the certificate that "));
    status
        .status
        .success()
        .then(|| warnings.filter_map(|line| Some(line.split_once(". Renew it")?.0.to_owned())).collect())
}

#[test]
fn a_certificate_that_ends_in_10_days_is_named_until_it_is_renewed() {
    let mut cluster = Cluster::ready(Plan { nodes: 1, gateways: 2, witnesses: 0, ..DEMO });
    assert_eq!(warnings(&cluster), Some(Vec::new()));
    let none = cluster.gateway_metrics(1).expect("metrics");
    assert!(!none.contains("lockstep_certificate_end_seconds"), "{none}");

    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs();
    let (folder, end) = (cluster.path(""), now + 10 * 86_400);
    let peers = peer_files_until(&folder, end);
    ["node-1", "gateway-1", "gateway-2"].iter().for_each(|name| add_settings(&cluster, name, "cluster", &peers));
    // The second gateway has a separate certificate for its clients, which expires much later.
    renew(&folder, "clients.pem");
    add_settings(&cluster, "gateway-2", "gateway", &client_settings(&folder));
    cluster.kill_all();
    cluster.nodes.values_mut().chain(&mut cluster.gateways).for_each(Process::start);

    let is_told = |text: Option<String>, end: u64| {
        text.is_some_and(|text| text.contains(&format!("lockstep_certificate_end_seconds{{port=\"peers\"}} {end}\n")))
    };
    let day = jiff::Timestamp::from_second(i64::try_from(end).expect("a time")).expect("a time").strftime("%Y-%m-%d");
    let expected = ["gateway-1", "gateway-2", "node-1"].map(|name| format!("{name} shows peers ends on {day}"));
    eventually("a warning of each process", || (warnings(&cluster)? == expected).then_some(()));
    assert!(is_told(cluster.node_metrics(1), end) && is_told(cluster.gateway_metrics(1), end));
    let ports = cluster.gateway_metrics(1).expect("metrics").matches("\nlockstep_certificate_end_seconds{").count();
    assert_eq!(ports, 2, "clients and peers");

    peer_files_until(&folder, LATE);
    eventually("the new end", || {
        (warnings(&cluster)?.is_empty() && is_told(cluster.node_metrics(1), LATE)).then_some(())
    });
}
