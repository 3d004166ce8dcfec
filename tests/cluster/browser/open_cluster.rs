//! The bar of a cluster without accounts that other machines can reach.

use crate::support::browser::{Browser, LAPTOP};
use crate::support::client_port::restart_with;
use crate::support::element::css;
use crate::support::harness::{Cluster, SMALL};
use crate::support::page::{enter, picture_in_each_look, url};

const BAR: &str = "[data-testid=open-cluster]";

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_exposed_open_cluster_says_so_before_and_after_the_sign_in() {
    let mut cluster = Cluster::ready(SMALL);
    assert_eq!(cluster.post("general", "welcome").status, 201);
    restart_with(&mut cluster, 0, &[("forwarding_proxies", "127.0.0.1")]);
    let mut ada = Browser::start(LAPTOP);

    ada.open(&url(cluster.client_ports[0]));
    ada.wait_for(css(BAR).showing("This chat has no passwords."));
    picture_in_each_look(&mut ada, "open-cluster-sign-in");

    enter(&mut ada, cluster.client_ports[0], "ada", "general");
    ada.wait_for(css(BAR).showing("lockstep auth on"));
    picture_in_each_look(&mut ada, "open-cluster");
}
