//! The demo when another program uses one of its ports.

use super::{lockstep, said};
use std::net::TcpListener;

/// The port that a demo without an offset takes first.
const FIRST: u16 = 7_101;

#[test]
fn a_demo_whose_port_is_in_use_names_the_way_out() {
    let other = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = other.local_addr().expect("its address").port();
    let folder = tempfile::tempdir().expect("a folder");
    let offset = (port - FIRST).to_string();
    let output = lockstep(&["demo", "--port-offset", &offset, "--dir"]).arg(folder.path()).output().expect("it ends");
    let said = said(&output);
    assert_eq!(output.status.code(), Some(1), "{said}");
    assert!(said.contains(&format!("needs port {port} ")) && said.contains("Use --port-offset "), "{said}");
}
