//! The README's commands on other ports, and with a stand-in for curl. `programs/servers/readme.rs` changes nothing.

use crate::support::gate;
use crate::support::process::Release;
use crate::support::readme::follow;
use std::fs;
use std::net::{Ipv4Addr, TcpListener};
use std::os::unix::fs::PermissionsExt;
use tempfile::TempDir;

/// The README's `sed` replaces each 3 in the settings, so only the last digit of a port may be one.
fn free_offset() -> u16 {
    let ports = [7_101..=7_104, 7_151..=7_152, 7_201..=7_204, 8_080..=8_081];
    let is_free = |port: u16| TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok();
    let has_no_3 = |offset: &u16| !format!("{}{}", 7_100 + offset, 7_200 + offset).contains('3');
    let mut offsets = (2_000..5_000).step_by(100).filter(has_no_3);
    offsets.find(|offset| ports.iter().cloned().flatten().all(|port| is_free(port + offset))).expect("free ports")
}

#[test]
fn the_commands_of_the_readme_work_in_their_order_in_one_folder() {
    let _turn = gate::enter();
    let folder = TempDir::with_prefix("lockstep-readme-").expect("a folder");
    let offset = free_offset();

    let (program, clients, peers) = (Release::Today.binary().display(), 8_080 + offset, 7_101 + offset);
    let lockstep = format!(
        r#"#!/usr/bin/env bash
        case "$1" in
          serve) set -- "$@" --dir server --listen 127.0.0.1:{clients} --peer-port {peers} ;;
          demo) set -- "$@" --port-offset {offset} ;;
        esac
        LOCKSTEP__DISK__RESERVE_BYTES=0 exec '{program}' "$@""#
    );
    let bin = folder.path().join("bin");
    fs::create_dir(&bin).expect("a folder");
    for (name, script) in [("lockstep", lockstep.as_str()), ("curl", include_str!("readme/curl.sh"))] {
        fs::write(bin.join(name), script).expect("written");
        fs::set_permissions(bin.join(name), fs::Permissions::from_mode(0o755)).expect("executable");
    }

    follow(folder.path(), offset);
}
