//! Without accounts or TLS, other machines reach nothing unless a setting says so.

use crate::support::accounts::operator;
use crate::support::client_port::restart_with;
use crate::support::harness::{Cluster, DEMO, Plan, SMALL};
use crate::support::http::{Client, Reply, Request};
use crate::support::process::Process;
use crate::support::{gate, site::Site};
use lockstep::settings::Settings;
use std::net::SocketAddr;
use std::process::Command;

/// A request that a proxy on this machine forwards for a client on another one.
fn from_afar(cluster: &Cluster, path: &str) -> Reply {
    cluster.insist(&Request::new("GET", path).with("X-Forwarded-For", "203.0.113.7"))
}

#[test]
fn a_gateway_without_accounts_serves_other_machines_only_with_its_setting() {
    let mut cluster = Cluster::ready(SMALL);
    restart_with(&mut cluster, 0, &[("forwarding_proxies", "127.0.0.1")]);

    for path in ["/v1/channels", "/"] {
        let refused = from_afar(&cluster, path);
        let detail = refused.json["detail"].as_str().unwrap_or_default();
        assert_eq!((refused.status, refused.code()), (403, "accounts_needed"), "{path}");
        assert!(detail.contains("lockstep auth on") && detail.contains("gateway.allow_remote_without_accounts"));
    }
    assert_eq!(from_afar(&cluster, "/api/conversations.list?token=open").json["error"], "access_denied");
    assert_eq!(from_afar(&cluster, "/readyz").status, 200);
    assert_eq!(cluster.post("general", "local").status, 201);

    restart_with(&mut cluster, 0, &[("allow_remote_without_accounts", "true")]);
    assert_eq!(from_afar(&cluster, "/v1/channels").status, 200);

    restart_with(&mut cluster, 0, &[("allow_remote_without_accounts", "false")]);
    operator(&cluster, &["auth", "on"]);
    assert_eq!(from_afar(&cluster, "/v1/channels").code(), "unauthenticated");
    assert_eq!(from_afar(&cluster, "/").status, 200);
}

/// Restarts a process with this peer port on all interfaces.
fn listen_everywhere(process: &mut Process, variable: &str, listen: SocketAddr) {
    process.kill();
    process.set_variable(variable, &format!("0.0.0.0:{}", listen.port()));
    process.start();
}

#[track_caller]
fn assert_needs_its_setting(process: &mut Process) {
    assert!(!process.wait(gate::WIDE).success());
    let log = process.lines();
    assert!(log.contains("`cluster.tls_certificate`") && log.contains("`cluster.allow_remote_without_tls"), "{log}");

    process.set_variable("LOCKSTEP__CLUSTER__ALLOW_REMOTE_WITHOUT_TLS", "true");
    process.start();
}

#[test]
fn a_peer_port_without_tls_listens_beyond_loopback_only_with_its_setting() {
    let mut cluster = Cluster::ready(Plan { nodes: 2, gateways: 1, ..DEMO });
    let [node, gateway] =
        ["node-1.toml", "gateway-1.toml"].map(|file| Settings::load_any(&cluster.path(file)).expect("settings").0);

    listen_everywhere(&mut cluster.gateways[0], "LOCKSTEP__WITNESS__LISTEN", gateway.witness.listen);
    assert_needs_its_setting(&mut cluster.gateways[0]);
    cluster.wait_for_witnesses(1);

    listen_everywhere(cluster.node(1), "LOCKSTEP__NODE__LISTEN", node.node.listen);
    assert_needs_its_setting(cluster.node(1));
    cluster.wait_for_all();

    cluster.kill_nodes(&[1, 2]);
    cluster.wipe(1);
    cluster.node(1).set_variable("LOCKSTEP__CLUSTER__ALLOW_REMOTE_WITHOUT_TLS", "false");
    cluster.node(1).start();
    assert!(!cluster.node(1).wait(gate::WIDE).success(), "an empty node might found a cluster");
}

#[test]
fn a_cluster_of_init_never_serves_without_accounts() {
    let mut site = Site::empty(2);
    let host = site.host(1);
    site.run(&["init", "cluster", "--nodes", &host, "--gateways", &host]).is(0, &[]);
    site.start(&["gateway-1", "node-1"]);

    let mut client = Client::new(format!("{host}:8080").parse().expect("an address"));
    let post = Request::post("/v1/channels/general/messages", "anybody");
    let first = gate::eventually("an answer", || client.send(&post).ok().filter(|reply| reply.status < 500));
    assert_eq!(first.code(), "unauthenticated");

    let mut metrics = Client::new(format!("{host}:8280").parse().expect("an address"));
    assert_eq!([&mut client, &mut metrics].map(|port| port.get("/metrics").expect("an answer").status), [404, 200]);
}

#[test]
fn the_compose_file_allows_clients_without_accounts_only_on_loopback() {
    let compose = include_str!("../../../docker/compose.yaml");
    let script =
        compose.split_once("case \"$$PUBLISHED_AT\"").expect("the choice").1.split_once("esac").expect("its end").0;
    let script =
        format!("case \"$PUBLISHED_AT\"{script}esac; echo \"$LOCKSTEP__GATEWAY__ALLOW_REMOTE_WITHOUT_ACCOUNTS\"");

    for (address, allowed) in [("127.0.0.1", "true"), ("[::1]", "true"), ("0.0.0.0", ""), ("10.127.0.1", "")] {
        let output = Command::new("bash").args(["-c", &script]).env("PUBLISHED_AT", address).output().expect("bash");
        assert_eq!(String::from_utf8_lossy(&output.stdout).trim(), allowed, "{address}");
    }
}
