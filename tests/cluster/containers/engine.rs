//! Runs Docker through its command line. A failed command fails the test with its stderr.

use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::process::{Command, Output, Stdio};

/// Returns stdout.
pub fn docker(arguments: &[&str]) -> String {
    said(Command::new("docker").args(arguments), arguments)
}

/// Does not check the exit status.
pub fn try_docker(arguments: &[&str]) -> Output {
    let output = Command::new("docker").args(arguments).stdin(Stdio::null()).output();
    output.unwrap_or_else(|error| panic!("docker cannot be run: {error}"))
}

/// Runs the Compose plugin on the files of this folder.
pub fn compose(folder: &Path, variables: &[(String, String)], arguments: &[&str]) -> String {
    let mut command = Command::new("docker");
    command.args(["compose", "-f", "compose.yaml", "-f", "test.yaml"]).args(arguments);
    said(command.current_dir(folder).envs(variables.iter().cloned()), arguments)
}

fn said(command: &mut Command, arguments: &[&str]) -> String {
    let output = command.stdin(Stdio::null()).output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{arguments:?} failed: {errors}");
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

/// Runs a listing command, such as `ps` or `volume ls`, for one project.
pub fn names(list: &[&str], project: &str) -> Vec<String> {
    let filter = format!("label=com.docker.compose.project={project}");
    let listed = docker(&[list, &["--filter", &filter]].concat());
    listed.lines().map(str::to_owned).collect()
}

/// Creates a network in a free subnet, and returns the subnet's third octet.
pub fn create_network(name: &str) -> u8 {
    let mut refused = String::new();
    for third in 1..=u8::MAX {
        let output = try_docker(&["network", "create", "--subnet", &format!("10.213.{third}.0/24"), name]);
        if output.status.success() {
            return third;
        }
        refused = String::from_utf8_lossy(&output.stderr).into_owned();
        assert!(!refused.contains("already exists"), "{refused}");
    }
    panic!("no network {name}: {refused}")
}

pub fn address_in(network: &str, container: &str) -> IpAddr {
    let format = format!("{{{{(index .NetworkSettings.Networks \"{network}\").IPAddress}}}}");
    let text = docker(&["inspect", "--format", &format, container]);
    text.parse::<Ipv4Addr>().unwrap_or_else(|error| panic!("{container} in {network} has {text:?}: {error}")).into()
}
