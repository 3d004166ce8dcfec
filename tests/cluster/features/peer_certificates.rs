//! Peers with a wrong certificate or identity: the logs name the mistake, and the secret stays secret.

use crate::support::gate::{WIDE, eventually};
use crate::support::site::{STATUS, Site};
use lockstep_actors::gateway::NodePort;
use lockstep_peer::http::{self as peer_http, RequestFailed};
use lockstep_peer::requests::RequestClient;
use lockstep_protocol::ids::Address;
use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION, PeerMessage};

/// Gives a process the certificate and the key from another folder.
fn give_certificate(site: &Site, from: &str, process: &str) {
    for file in ["certificate.pem", "key.pem"] {
        std::fs::copy(site.path(from).join(file), site.path("cluster").join(process).join(file)).expect("copied");
    }
}

fn without_tls(settings: String) -> String {
    settings.lines().filter(|line| !line.starts_with("tls_")).collect::<Vec<_>>().join("\n")
}

#[test]
fn both_sides_log_a_certificate_for_another_host_or_of_another_authority() {
    let mut site = Site::new(&[1, 2, 3], &[1]);
    site.init("other", &[1, 2, 3], &[1]);
    give_certificate(&site, "cluster/node-1", "node-2");
    give_certificate(&site, "other/node-3", "node-3");
    site.start(&["node-1", "node-2", "node-3"]);
    for (machine, fault) in [(2, "the certificate is for another host"), (3, "not signed by an authority")] {
        let address = format!("{}:7101", site.host(machine));
        site.wait_for_line("node-1", &[&address, "cannot be reached with TLS", fault]);
        site.wait_for_line(&format!("node-{machine}"), &["peers will refuse this process", fault]);
    }
    site.wait_for_line("node-3", &["the peer refuses the certificate of this process"]);
    site.run(&["health", "--config", "cluster/node-2/lockstep.toml"]).is(1, &["for another host"]);
}

#[test]
fn a_process_with_the_certificate_of_its_authority_is_explained() {
    let mut site = Site::new(&[1], &[1]);
    for (from, to) in [("authority.pem", "certificate.pem"), ("authority-key.pem", "key.pem")] {
        std::fs::copy(site.path("cluster/authority").join(from), site.path("cluster/node-1").join(to)).expect("copied");
    }
    site.start(&["node-1"]);
    let fault = "the certificate is that of an authority";
    site.wait_for_line("node-1", &["peers will refuse this process", fault]);
    site.wait_for(&["status", "--config", "cluster/gateway-1/lockstep.toml"], 2, &[fault]);
}

#[test]
fn a_renewed_certificate_that_peers_would_refuse_is_not_used() {
    let mut site = Site::new(&[1, 2], &[1]);
    site.init("other", &[1, 2], &[1]);
    site.start(&["node-1", "node-2"]);
    site.wait_for(STATUS, 0, &["healthy"]);
    let health = ["health", "--config", "cluster/node-2/lockstep.toml"];
    give_certificate(&site, "cluster/node-1", "node-2");
    // A process looks at its files only when it makes or takes a connection.
    eventually("the node refuses the files", || {
        site.run(&health).is(0, &[]);
        site.has_line("node-2", &["keeping the old one", "for another host"]).then_some(())
    });
    give_certificate(&site, "other/node-2", "node-2");
    eventually("the node refuses the files", || {
        site.operate(&["status"]);
        site.has_line("node-2", &["keeping the old one", "not signed by an authority"]).then_some(())
    });
    site.wait_for(STATUS, 0, &["healthy"]);
}

#[test]
fn optional_tls_falls_back_only_for_a_peer_without_tls_and_is_warned_of() {
    let mut site = Site::new(&[1, 2], &[1]);
    site.init("other", &[1, 2], &[1]);
    for process in ["node-1", "node-2", "gateway-1"] {
        site.edit(process, |settings| settings.replace("tls_required = true", ""));
    }
    give_certificate(&site, "other/node-2", "node-2");
    site.start(&["node-1", "node-2"]);
    // The node accepts plain connections, so a command that falls back gets an answer.
    eventually("node 2 listens", || std::net::TcpStream::connect((site.host(2), 7101)).ok());
    let health = site.run(&["health", "--config", "cluster/node-2/lockstep.toml"]);
    health.is(1, &["not signed by an authority"]);

    site.kill(&["node-2"]);
    site.edit("node-2", without_tls);
    site.start(&["node-2", "gateway-1"]);
    site.wait_for_line("node-1", &[&site.host(2), "WARN", "in the clear"]);
    site.wait_for(STATUS, 0, &["WARNING: plain peer connections are allowed by gateway-1, node-1. Set"]);
}

#[test]
fn a_node_refuses_and_logs_a_peer_message_with_its_own_identity() {
    let mut site = Site::new(&[1], &[1]);
    site.edit("node-1", without_tls);
    site.start(&["node-1"]);
    site.operate(&["user", "list"]).is(0, &[]);
    let secret = std::fs::read_to_string(site.path("cluster/node-1/secret")).expect("the secret");
    let (secret, address) = (secret.trim(), Address::new(&format!("{}:7101", site.host(1))));
    let answer = actix_rt::System::new().block_on(async {
        let report = RequestClient::new(secret, "operator", None).report(&address).await.expect("its report");
        let view = report.status.view.expect("a view").number;
        let (version, message) = (PROTOCOL_VERSION, PeerMessage::AskView);
        let envelope = Envelope { version, cluster: report.cluster, from: report.me, view, message };
        let body = postcard::to_vec(&vec![envelope]).expect("encodes").into();
        peer_http::post(&peer_http::client(secret, "node-1", 1), &peer_http::url(&address, "letters"), body, WIDE).await
    });
    assert!(matches!(&answer, Err(RequestFailed::Denied(reason)) if reason.starts_with("409")), "{answer:?}");
    site.wait_for_line("node-1", &["WARN", "Never start a copy of a data directory"]);
}
