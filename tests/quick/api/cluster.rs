//! The cluster's state in the client API: nodes, witnesses, and the causes of view changes.

use super::fake::{ID, Server};
use lockstep_actors::gateway::{CertificateSeen, ClusterReport, DiskReport, GatewaySeen, NodeAnswer, NodeReport};
use lockstep_protocol::change::{Cause, Change, Decision, LeaveCause, Reason, Symptom, ViewStats};
use lockstep_protocol::ids::{
    Address, Ballot, ClusterId, Incarnation, Index, NodeId, Peer, ViewNumber, Voter, WitnessName,
};
use lockstep_protocol::member::{Member, Members};
use lockstep_protocol::status::{NodeStatus, Role as NodeRole};
use lockstep_protocol::view::{Seat, View};
use serde_json::{Value, json};
use std::sync::Arc;

const SILENT_2: &str = "node 2 fell silent (nothing heard for 3000 ms)";

fn silent_2() -> Cause {
    let fault = LeaveCause::Silent { ms: 3_000 };
    Cause::new(ID, NodeId(3), vec![Reason::SetOffline { voter: Voter::Replica(NodeId(2)), fault }])
}

/// The primary, node 3, died; node 2 leads view 8.
fn died_3() -> Change {
    let [one, two, witness] =
        [Voter::Replica(NodeId(1)), Voter::Replica(NodeId(2)), Voter::Witness(WitnessName::new("gateway-1"))];
    let mut cause = Cause::new(ID, NodeId(2), vec![Reason::PrimaryLost { primary: NodeId(3) }]);
    cause.seen = [&one, &two, &witness].map(|voter| (voter.clone(), Symptom::Reset)).to_vec();
    let voters: std::collections::BTreeSet<_> = [one, two, witness].into();
    let ballot = Ballot { round: 2, node: NodeId(2) };
    let (promised, accepted) = (voters.clone(), voters);
    let (suspect_ms, trial_ms, promise_ms, accept_ms, stalled_ms) = (0, 11, 10, 20, 41);
    let decision =
        Decision { ballot, votes: 5, promised, accepted, suspect_ms, trial_ms, promise_ms, accept_ms, stalled_ms };
    let view = ViewNumber(8);
    let stats = ViewStats { view, decision: Some(decision), finish_ms: 9, serve_ms: 14, stall_ms: Some(64) };
    let (replicas, witnesses) = ([NodeId(1), NodeId(2)].into(), [WitnessName::new("gateway-1")].into());
    Change { view, primary: NodeId(2), replicas, witnesses, cause, stats: Some(stats) }
}

#[actix_rt::test]
async fn why_the_view_changed_as_a_sentence_and_field_by_field() {
    let server = Server::start();
    server.get("/v1/cluster/changes").await.is_problem(503, "no_primary");
    let older = Change { view: ViewNumber(7), stats: None, ..died_3() };
    *server.fake.changes.lock().expect("changes") = Some(vec![older, died_3()]);
    let body = server.get("/v1/cluster/changes").await.body;
    let change = &body["changes"][0];
    assert_eq!(
        change["text"],
        "node 3 stopped or crashed (connection reset, seen by 1, 2, gateway-1); view 8, primary 2, \
         decided by 3 of 5 votes in 41 ms; writes stood still for 64 ms"
    );
    assert_eq!(change["at"], "2023-11-14T22:13:20.000123Z");
    assert_eq!(change["cause"]["reasons"], json!([{"kind": "primary_lost", "who": "3", "fault": null, "ms": null}]));
    assert_eq!(change["cause"]["seen_by"][2], json!({"voter": "gateway-1", "sign": "reset", "ms": null}));
    let decision =
        json!({"ballot": "2.2", "votes": 5, "promised": ["1", "2", "gateway-1"], "accepted": ["1", "2", "gateway-1"]});
    assert_eq!(change["decision"], decision);
    let phases =
        json!({"suspect_ms": 0, "trial_ms": 11, "promise_ms": 10, "accept_ms": 20, "finish_ms": 9, "serve_ms": 14});
    assert_eq!((&change["phases"], &change["stall_ms"]), (&phases, &json!(64)));
    let unknown = &body["changes"][1];
    assert_eq!(
        (&unknown["decision"], &unknown["phases"], &unknown["stall_ms"]),
        (&Value::Null, &Value::Null, &Value::Null)
    );
    let one = server.get("/v1/cluster/changes?limit=1").await.body;
    assert_eq!(one["changes"].as_array().map(Vec::len), Some(1), "the newest");
    for limit in ["0", "1001", "-1", "x"] {
        server.get(&format!("/v1/cluster/changes?limit={limit}")).await.is_problem(400, "invalid_argument");
    }
}

fn peer(voter: Voter, n: u64) -> Peer {
    Peer { voter, incarnation: Incarnation(n), address: Address::new(&format!("127.0.0.1:{n}")) }
}

fn certificate(process: &str, port: &str, ends_at: u64) -> CertificateSeen {
    CertificateSeen { process: process.to_owned(), port: port.to_owned(), ends_at }
}

pub fn report(me: Peer, role: NodeRole, view: &Arc<View>, applied: u64) -> NodeAnswer {
    let serving = (role == NodeRole::Primary).then_some(view.number);
    let (log_end, applied) = (Index(applied), Index(applied));
    let status = NodeStatus { role, view: Some(view.clone()), serving, log_end, applied, ..NodeStatus::default() };
    let (decision, view_number) = (None, view.number);
    let stats = ViewStats { view: view_number, decision, finish_ms: 1, serve_ms: 2, stall_ms: Some(140) };
    let change = Change { stats: Some(stats), ..Change::new(view) };
    let answer = NodeReport {
        me: me.clone(),
        cluster: Some(view.cluster),
        status,
        changes: vec![change],
        disk: Some(DiskReport { used_bytes: 3, free_bytes: 5, kinds: None, size_bytes: None }),
        gateways: vec![GatewaySeen { name: "gateway-1".to_owned(), url: "http://127.0.0.1:8080".to_owned() }],
        certificates: vec![certificate("gateway-1", "clients", 1_700_000_000 + applied.0)],
        speaks: 9,
        cluster_version: 8,
        maintenance: None,
    };
    NodeAnswer { address: me.address, voter: Some(me.voter), report: Ok(answer) }
}

/// View 7: data nodes 1 and 3, which leads, and perhaps a witness.
pub fn view_7(one: &Peer, three: &Peer, witness: Option<&Peer>) -> Arc<View> {
    let seat = |peer: &Peer| Seat { incarnation: peer.incarnation, address: peer.address.clone() };
    Arc::new(View {
        cluster: ClusterId(0xabc),
        number: ViewNumber(7),
        primary: NodeId(3),
        replicas: [(NodeId(1), seat(one)), (NodeId(3), seat(three))].into(),
        witnesses: witness.map(|witness| (WitnessName::new("gateway-1"), seat(witness))).into_iter().collect(),
        cause: silent_2().into(),
    })
}

#[actix_rt::test]
async fn a_refused_caller_causes_no_report() {
    let server = Server::start();
    for (is_refused, status) in [(true, 401), (false, 200)] {
        *server.fake.refuses_access.lock().expect("a flag") = is_refused;
        assert_eq!(server.get("/v1/cluster").await.status, status);
        assert_eq!(*server.fake.is_report_asked.lock().expect("a flag"), !is_refused);
    }
}

#[actix_rt::test]
async fn the_cluster_as_people_see_it() {
    let server = Server::start();
    let empty = server.get("/v1/cluster").await;
    assert_eq!((empty.status, &empty.body["view"]), (200, &Value::Null));

    let [three, one, two] = [3, 1, 2].map(|n| peer(Voter::Replica(NodeId(n)), n.into()));
    let witness = peer(Voter::Witness(WitnessName::new("gateway-1")), 9);
    let view = view_7(&one, &three, Some(&witness));
    let silent = NodeAnswer { address: two.address, voter: Some(two.voter), report: Err("connection refused".into()) };
    let nodes = vec![
        report(one, NodeRole::Replica, &view, 40),
        silent,
        report(three, NodeRole::Primary, &view, 42),
        report(witness, NodeRole::Witness, &view, 0),
    ];
    // The end date of a certificate that never expires.
    let certificates = vec![certificate("gateway-2", "peers", 253_402_300_799)];
    *server.fake.report.lock().expect("report") = ClusterReport { view: Some(view), nodes, certificates };
    let body = server.get("/v1/cluster").await.body;
    assert_eq!(body["cluster_id"], "00000000000000000000000000000abc");
    assert_eq!(body["version"], 8);
    assert_eq!(body["view"], json!({"number": 7, "primary": 3, "replicas": [1, 3], "witnesses": ["gateway-1"]}));
    let node = |id, state, index: Value, lag: Value, detail: Value| {
        let disk = if index.is_null() {
            Value::Null
        } else {
            json!({"used_bytes": 3, "free_bytes": 5, "room": "enough", "kinds": null})
        };
        let speaks = if index.is_null() { Value::Null } else { json!(9) };
        json!({"speaks": speaks, "id": id, "address": format!("127.0.0.1:{id}"), "state": state, "log_end": index, "applied": index,
            "lag": lag, "disk": disk, "detail": detail})
    };
    let expected = json!([
        node(1, "replica", json!(40), json!(2), Value::Null),
        node(2, "offline", Value::Null, Value::Null, json!("connection refused")),
        node(3, "primary", json!(42), json!(0), Value::Null),
    ]);
    assert_eq!(body["nodes"], expected);
    let vote = json!({"name": "gateway-1", "address": "127.0.0.1:9", "state": "voting", "speaks": 9, "detail": null});
    assert_eq!(body["witnesses"], json!([vote]));
    assert_eq!(body["gateways"], json!([{"name": "gateway-1", "url": "http://127.0.0.1:8080"}]), "each once");
    let ends = json!([
        {"process": "gateway-1", "port": "clients", "ends_at": "2023-11-14T22:14:02.000000Z"},
        {"process": "gateway-2", "port": "peers", "ends_at": "9999-12-30T22:00:00.000000Z"},
    ]);
    assert_eq!(body["certificates"], ends, "the latest end of each");
    let change = json!({"view": 7, "at": "2023-11-14T22:13:20.000123Z", "cause": SILENT_2, "stall_ms": 140});
    assert_eq!((&body["sync"], &body["changes"]), (&Value::Null, &json!([change])));
}

#[actix_rt::test]
async fn r25_a_removed_node_is_not_listed_and_a_member_without_a_report_is_offline() {
    let server = Server::start();
    let [one, two, three, four] = [1, 2, 3, 4].map(|n| peer(Voter::Replica(NodeId(n)), n.into()));
    let view = view_7(&one, &three, None);
    let member = |peer: &Peer, removed| Member { peer: peer.clone(), removed };
    let members = [member(&one, false), member(&two, true), member(&three, false), member(&four, false)];
    let silent = NodeAnswer { address: two.address, voter: None, report: Err("connection refused".into()) };
    let mut primary = report(three, NodeRole::Primary, &view, 42);
    if let Ok(report) = &mut primary.report {
        report.status.members = Members::new(members.into());
    }
    let nodes = vec![report(one, NodeRole::Replica, &view, 42), silent, primary];
    *server.fake.report.lock().expect("report") = ClusterReport { view: Some(view), nodes, ..Default::default() };
    let body = server.get("/v1/cluster").await.body;
    let nodes: Vec<_> = body["nodes"].as_array().expect("nodes").iter().map(|n| (&n["id"], &n["state"])).collect();
    assert_eq!(nodes, [(&json!(1), &json!("replica")), (&json!(3), &json!("primary")), (&json!(4), &json!("offline"))]);
    assert_eq!(body["outlook"]["text"], "no more data node may fail: node 3 is needed");
    assert_eq!(body["outlook"]["needed"], json!(["3"]));
}
