//! `lockstep init`: from nothing to a cluster with accounts with TLS, by the commands that it prints.

use crate::support::gate::{self, eventually};
use crate::support::process::{BINARY, Process};
use std::path::Path;
use std::process::{Command, Output};
use tempfile::TempDir;

fn lockstep(arguments: &[&str], token: &str, authority: &Path) -> Output {
    let mut command = Command::new(BINARY);
    command.args(arguments).env("LOCKSTEP_TOKEN", token).env("SSL_CERT_FILE", authority);
    command.output().expect("the binary starts")
}

fn said(output: &Output) -> String {
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn a_new_cluster_has_tls_and_is_closed_by_the_commands_that_init_prints() {
    let _turn = gate::enter();
    let folder = TempDir::with_prefix("lockstep-init-").expect("a folder");
    let dir = folder.path().join("cluster");
    let [nodes, gateways] = [3, 1].map(|count| {
        let places: Vec<_> = (0..count).map(|_| gate::free_address().to_string()).collect();
        places.join(",")
    });
    let nodes = nodes.replacen("127.0.0.1", "localhost", 1); // Its certificate then has no IP address.
    // `init` puts witnesses and metrics 100 ports higher. On 127.0.0.1, those ports may belong to other tests.
    let gateways = gateways.replace("127.0.0.1", "127.0.0.2");
    let authority = dir.join("authority-for-clients.pem");
    let text = dir.to_string_lossy().into_owned();
    let init = ["init", &text, "--nodes", &nodes, "--gateways", &gateways];
    let steps = said(&lockstep(&init, "", &authority));
    let again = lockstep(&init, "", &authority);
    assert!(!again.status.success() && String::from_utf8_lossy(&again.stderr).contains("is not empty"));

    let commands: Vec<Vec<&str>> = steps
        .lines()
        .filter_map(|line| line.trim().strip_prefix("lockstep "))
        .map(|line| line.split("    #").next().unwrap_or_default().split(' ').collect())
        .collect();
    let mut processes = Vec::new();
    for command in &commands {
        if ["node", "gateway"].contains(&command[0]) {
            let mut process = Process::new(&format!("p{}", processes.len()), folder.path(), command);
            process.set_variable("LOCKSTEP__METRICS__LISTEN", &gate::free_address().to_string());
            process.start();
            processes.push(process);
        } else {
            said(&lockstep(command, "", &authority));
        }
    }
    let config = dir.join("node-1/lockstep.toml").to_string_lossy().into_owned();
    let token = said(&lockstep(&["token", "create", "admin", "a test", "--config", &config], "", &authority));
    let url = format!("https://{gateways}");
    let post = ["post", "general", "hush", "--gateway", &url];
    assert!(!lockstep(&post, "", &authority).status.success(), "the cluster is closed");
    let create = ["channels", "--create", "general", "--gateway", &url];
    eventually("a channel", || lockstep(&create, token.trim(), &authority).status.success().then_some(()));
    said(&lockstep(&post, token.trim(), &authority));
    let history = said(&lockstep(&["history", "general", "--gateway", &url], token.trim(), &authority));
    assert!(history.contains("admin") && history.contains("hush"), "{history}");
    eventually("a healthy node", || {
        lockstep(&["health", "--config", &config], "", &authority).status.success().then_some(())
    });
    let config = dir.join("gateway-1/lockstep.toml").to_string_lossy().into_owned();
    let health = ["health", "--config", &config];
    said(&lockstep(&health, "", &authority));
    processes.iter_mut().for_each(Process::kill);
}

#[test]
#[ignore = "needs the package systemd"]
fn systemd_accepts_the_units_that_init_writes() {
    let folder = TempDir::with_prefix("lockstep-init-").expect("a folder");
    let dir = folder.path().join("cluster");
    let text = dir.to_string_lossy().into_owned();
    said(&lockstep(&["init", &text, "--nodes", "a,b,c", "--gateways", "d,e"], "", &dir));
    for name in ["node-1", "node-2", "node-3", "gateway-1", "gateway-2"] {
        let unit = dir.join(name).join(format!("lockstep-{name}.service"));
        // The units name the place where operators install the program.
        let installed = std::fs::read_to_string(&unit).expect("a unit").replace("/usr/local/bin/lockstep", BINARY);
        std::fs::write(&unit, installed).expect("written");
        let verified = Command::new("systemd-analyze").arg("verify").arg(&unit).output();
        let verified = verified.expect("systemd-analyze starts: install the package systemd");
        let complaints = String::from_utf8_lossy(&verified.stderr);
        assert!(verified.status.success() && complaints.is_empty(), "{name}: {complaints}");
    }
}
