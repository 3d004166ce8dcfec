//! A gateway with a mock as its proxy. `programs/servers/outgoing_proxy.rs` has real ones.

use crate::support::accounts::{closed, operate};
use crate::support::gate::eventually;
use crate::support::harness::{Plan, SMALL};
use crate::support::mock_server::{self, Received};
use std::sync::Arc;

#[test]
fn status_names_a_proxy_that_refuses_the_password_of_the_file() {
    let proxy = mock_server::start(Arc::new(|request: Received| {
        let is_of_file = request.header("proxy-authorization") == Some("Basic Y2hhdDpzZXNhbWU=");
        Some(mock_server::response(if is_of_file { 407 } else { 503 }, ""))
    }));
    let password = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&password, "sesame\n").expect("written");
    let settings = format!("[outgoing]\nproxy = \"chat@{proxy}\"\nproxy_password_file = {:?}\n", password.path());
    let (cluster, _) = closed(Plan { settings: settings.leak(), ..SMALL });
    let problem = || Some(operate(&cluster, "status").text).filter(|text| text.contains("`proxy` fails"));

    let shown = eventually("a problem", problem);
    assert!(shown.contains(&proxy.to_string()) && shown.contains("password") && !shown.contains("sesame"), "{shown}");
}
