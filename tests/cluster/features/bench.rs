//! `lockstep bench` against a real cluster. Its report must match the cluster's data.

use crate::support::accounts::operator;
use crate::support::check::history;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, DEMO, SMALL, TWO_GATEWAYS};
use crate::support::process::BINARY;
use serde_json::Value;
use std::process::{Command, Stdio};

/// Returns the exit code and the report.
fn bench(cluster: &Cluster, more: &[&str]) -> (Option<i32>, Value) {
    let gateways: Vec<_> = cluster.client_ports.iter().map(|address| format!("http://{address}")).collect();
    bench_at(&gateways, &[], more)
}

fn bench_at(gateways: &[String], variables: &[(&str, &str)], more: &[&str]) -> (Option<i32>, Value) {
    let mut command = Command::new(BINARY);
    command.envs(variables.iter().copied());
    command.args(["bench", "--json", "--seconds", "2", "--warm-up", "0", "--clients", "8", "--channels", "3"]);
    command.args(["--gateway", &gateways.join(",")]).args(more);
    let output = command.stdin(Stdio::null()).output().expect("the binary starts");
    let report = serde_json::from_slice(&output.stdout);
    let said = String::from_utf8_lossy(&output.stderr);
    (output.status.code(), report.unwrap_or_else(|error| panic!("no report: {error}; it said {said}")))
}

/// The name and the texts of every channel, read by a client that is independent of the bench.
fn channels(cluster: &Cluster) -> Vec<(String, Vec<String>)> {
    let mut client = cluster.client(0);
    let reply = client.get("/v1/channels?limit=1000").expect("an answer");
    let all = reply.json["channels"].as_array().expect("channels").clone();
    let mut texts = |name: &str| history(&mut client, name).into_iter().map(|(_, text)| text).collect();
    let names = all.iter().map(|channel| channel["name"].as_str().expect("a name").to_owned());
    names.map(|name| (name.clone(), texts(&name))).collect()
}

fn count(value: &Value) -> usize {
    value.as_u64().and_then(|count| usize::try_from(count).ok()).unwrap_or_else(|| panic!("{value} is no count"))
}

/// Asserts that `messages` equals the number of acknowledged posts, plus at most those in doubt.
fn agrees(report: &Value, messages: usize) {
    let posts = &report["verified"]["posts"];
    let acknowledged = count(&posts["acknowledged"]);
    let lawful = acknowledged..=acknowledged + count(&posts["doubtful"]);
    assert!(lawful.contains(&messages), "{messages} messages are there: {report:#}");
}

#[test]
fn a_bench_tells_what_the_cluster_holds() {
    let cluster = Cluster::ready(DEMO);
    let processes = cluster.nodes.values().chain(&cluster.gateways);
    let pids: Vec<_> = processes.map(|process| process.id().to_string()).collect();
    let (code, report) = bench(&cluster, &["--size", "77", "--pids", &pids.join(",")]);
    assert_eq!(code, Some(0), "{report:#}");
    let channels = channels(&cluster);
    assert!(channels.len() == 3 && channels.iter().all(|(name, _)| name.starts_with("bench-")), "{channels:?}");
    let held: usize = channels.iter().map(|(_, texts)| texts.len()).sum();
    assert!(held > 0 && channels.iter().all(|(_, texts)| texts.iter().all(|text| text.len() == 77)));
    agrees(&report, held);
    // Without a warm-up all that was acknowledged was counted.
    assert_eq!(report["lines"][0]["operations"], report["verified"]["posts"]["acknowledged"]);
    let read_back = report["verified"]["read_back"].as_array().expect("gateways");
    assert_eq!(read_back.len(), 2);
    read_back.iter().for_each(|read| agrees(&report, count(&read["messages"])));
    let processes = report["processes"].as_array().expect("processes");
    assert_eq!(processes.len(), 6, "three nodes, two gateways, and the bench itself");
    assert!(processes.iter().all(|process| count(&process["peak_bytes"]) > 0), "{report:#}");
}

#[test]
fn a_bench_of_all_work_in_an_open_loop_keeps_every_promise() {
    let cluster = Cluster::ready(DEMO);
    let (code, report) = bench(&cluster, &["--work", "mixed", "--rate", "100", "--preload", "500"]);
    assert_eq!(code, Some(0), "{report:#}");
    let kinds: Vec<_> = report["lines"].as_array().expect("lines").iter().map(|line| line["kind"].clone()).collect();
    assert_eq!(kinds, ["post", "history", "message", "star", "all"]);
    let failed: usize = report["errors"].as_object().expect("errors").values().map(count).sum();
    let done = count(&report["lines"][4]["operations"]);
    assert_eq!(done + failed + count(&report["schedule"]["unsent"]), 200, "{report:#}");
    let held: usize = channels(&cluster).iter().map(|(_, texts)| texts.len()).sum();
    agrees(&report, held);
    assert!(held >= 500 + count(&report["lines"][0]["operations"]), "{report:#}");
}

#[test]
fn a_bench_that_cannot_read_through_a_gateway_fails_and_says_which() {
    let mut cluster = Cluster::ready(DEMO);
    cluster.gateways[1].kill();
    let (code, report) = bench(&cluster, &[]);
    assert_eq!(code, Some(1), "{report:#}");
    let read_back = &report["verified"]["read_back"];
    assert!(read_back[0]["failure"].is_null(), "{report:#}");
    assert_eq!(read_back[1]["gateway"], cluster.client_ports[1].to_string());
    let why = read_back[1]["failure"].as_str().expect("a reason");
    assert!(why.ends_with("in vain: not connected"), "{why}");
    assert!(count(&report["errors"]["not connected"]) > 0, "{report:#}");
    assert_eq!(count(&report["verified"]["violations"]), 0, "nothing was lost: {report:#}");
}

/// Gives the first gateway a certificate, which clients can trust, and no limit that a bench would reach.
fn with_tls(cluster: &mut Cluster) -> (String, String) {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("a certificate");
    let [certificate, key] = ["certificate.pem", "key.pem"].map(|name| cluster.path(name));
    std::fs::write(&certificate, made.cert.pem()).expect("written");
    std::fs::write(&key, made.signing_key.serialize_pem()).expect("written");
    let lines =
        format!("[gateway]\ntls_certificate = {certificate:?}\ntls_key = {key:?}\nrequests_per_second_max = 1000000\n");
    let config = cluster.path("gateway-1.toml");
    let text = std::fs::read_to_string(&config).expect("its settings");
    std::fs::write(&config, text.replacen("[gateway]\n", &lines, 1)).expect("written");
    cluster.gateways[0].kill();
    cluster.gateways[0].start();
    let url = format!("https://localhost:{}", cluster.client_ports[0].port());
    (url, certificate.to_string_lossy().into_owned())
}

#[test]
fn a_bench_of_a_closed_cluster_sends_its_tokens_through_tls() {
    let mut cluster = Cluster::ready(SMALL);
    operator(&cluster, &["user", "add", "ada", "--admin"]);
    operator(&cluster, &["user", "add", "bob"]);
    let tokens = ["ada", "bob"].map(|user| {
        let made = operator(&cluster, &["token", "create", user, "bench"]);
        made["token"].as_str().expect("a token").to_owned()
    });
    operator(&cluster, &["auth", "on"]);
    let tokens = tokens.join(",");
    let (url, trusted) = with_tls(&mut cluster);
    eventually("a gateway that serves", || (cluster.client(0).get("/readyz").ok()?.status == 200).then_some(()));

    let variables = [("LOCKSTEP_TOKEN", tokens.as_str()), ("SSL_CERT_FILE", &trusted)];
    let more = ["--work", "mixed", "--preload", "100", "--follow", "3"];
    let (code, report) = bench_at(&[url], &variables, &more);
    assert_eq!((code, &report["errors"]), (Some(0), &serde_json::json!({})), "{report:#}");
    let setup = report["setup"].as_str().expect("a text");
    assert!(setup.contains("with TLS; tokens: 2"), "{setup}");
    let followed = &report["lines"][5];
    assert!(followed["kind"] == "to the last" && count(&followed["operations"]) > 0, "{report:#}");
    let plain = [format!("http://{}", cluster.client_ports[0])];
    let (code, report) = bench_at(&plain, &variables, &["--sockets", "2"]);
    assert_eq!((code, &report["errors"]), (Some(0), &serde_json::json!({})), "{report:#}");
}

#[test]
fn a_bench_over_web_sockets_knows_its_own_posts() {
    let cluster = Cluster::ready(TWO_GATEWAYS);
    let (code, report) = bench(&cluster, &["--sockets", "2", "--work", "mixed", "--preload", "100"]);
    assert_eq!(code, Some(0), "{report:#}");
    assert!(count(&report["verified"]["posts"]["acknowledged"]) > 100, "{report:#}");
}
