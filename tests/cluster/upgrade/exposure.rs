//! The checks of exposure begin with `lockstep upgrade`, which first names the processes that they affect.

use crate::support::accounts::operate;
use crate::support::client_port::restart_with;
use crate::support::gate;
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::Request;
use crate::support::process::Release;
use lockstep::settings::Settings;

#[test]
#[ignore = "needs the binary of release 6"]
fn from_release_6_an_exposed_cluster_serves_until_the_upgrade_names_its_processes() {
    Release::Sixth.is_next();
    let mut cluster = Cluster::ready(SMALL);
    let port = Settings::load_any(&cluster.path("node-1.toml")).expect("settings").0.node.listen.port();
    let from_afar = Request::new("GET", "/v1/channels").with("X-Forwarded-For", "203.0.113.7");

    cluster.kill_all();
    cluster.node(1).set_variable("LOCKSTEP__NODE__LISTEN", &format!("0.0.0.0:{port}"));
    cluster.node(1).start_as(Release::Today);
    cluster.gateways[0].start_as(Release::Today);
    restart_with(&mut cluster, 0, &[("forwarding_proxies", "127.0.0.1")]);
    assert_eq!(cluster.insist(&from_afar).status, 200);

    operate(&cluster, "upgrade --yes").is(0, &["node-1 will not start again", "gateway-1 will refuse clients"]);
    assert_eq!(cluster.insist(&from_afar).code(), "accounts_needed");
    cluster.node(1).stop();
    cluster.node(1).start();
    assert!(!cluster.node(1).wait(gate::WIDE).success());
}
