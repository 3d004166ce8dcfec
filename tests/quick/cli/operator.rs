//! Commands of operators that need no cluster: the files of `init`, `--patience`, and `--json` on a terminal.

use super::{Gateway, lockstep, message, said};
use serde_json::{Value, json};
use std::net::TcpListener;
use std::os::unix::fs::PermissionsExt;
use std::time::Instant;
use tempfile::TempDir;

/// Runs `init`. Returns the folder, and the printed steps.
fn init(nodes: &str, gateways: &str) -> (TempDir, String) {
    let folder = tempfile::tempdir().expect("a folder");
    let output = lockstep(&["init", "--nodes", nodes, "--gateways", gateways]).arg(folder.path()).output();
    let output = output.expect("it ends");
    assert!(output.status.success(), "{}", said(&output));
    (folder, String::from_utf8_lossy(&output.stdout).into_owned())
}

#[track_caller]
fn has_lines(folder: &TempDir, file: &str, lines: &[&str]) {
    let text = std::fs::read_to_string(folder.path().join(file)).expect("the file");
    lines.iter().for_each(|line| assert!(text.lines().any(|own| own == *line), "{line} is missing:\n{text}"));
}

#[test]
fn only_the_unit_of_a_gateway_at_a_low_port_has_a_capability() {
    let (folder, _) = init("db.example.com", "chat.example.com:443");
    let capability = ["AmbientCapabilities=CAP_NET_BIND_SERVICE", "CapabilityBoundingSet=CAP_NET_BIND_SERVICE"];
    has_lines(&folder, "gateway-1/lockstep-gateway-1.service", &capability);
    let addresses = [r#"url = "https://chat.example.com""#, r#"address = "chat.example.com:8180""#];
    has_lines(&folder, "gateway-1/lockstep.toml", &addresses);
    has_lines(&folder, "node-1/lockstep-node-1.service", &["CapabilityBoundingSet=", "UMask=0077"]);
}

#[test]
fn init_gives_data_nodes_a_local_metrics_port_unless_another_process_has_it() {
    let (folder, _) = init("10.0.0.1,10.0.0.2,10.0.0.2:7201", "10.0.0.1");
    has_lines(&folder, "node-1/lockstep.toml", &["[metrics]", r#"listen = "127.0.0.1:7201""#]);
    let second = std::fs::read_to_string(folder.path().join("node-2/lockstep.toml")).expect("its settings");
    assert!(!second.contains("[metrics]"), "{second}");
}

#[test]
fn init_leads_to_a_cluster_with_accounts() {
    let (folder, steps) = init("10.0.0.1", "10.0.0.1");
    let commands = steps.lines().filter_map(|line| line.strip_prefix("  lockstep ")?.split(' ').next());
    assert_eq!(commands.collect::<Vec<_>>(), ["node", "gateway", "user"]);
    has_lines(&folder, "gateway-1/lockstep.toml", &["require_accounts = true"]);
    let mode = |file: &str| folder.path().join(file).metadata().expect("it exists").permissions().mode() & 0o777;
    assert_eq!(["authority-for-clients.pem", "authority", "node-1"].map(mode), [0o644, 0o700, 0o700]);
}

#[test]
fn timeout_also_ends_a_request_that_the_gateway_holds() {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = silent.local_addr().expect("its address").to_string();
    for command in [&["status"][..], &["why"], &["post", "general", "hi", "--key", "K"]] {
        let begun = Instant::now();
        let output = lockstep(command).args(["--patience", "1", "--gateway", &address]).output().expect("it ends");
        assert!(begun.elapsed() < lockstep_client::RESPONSE_TIMEOUT, "{command:?} waited for the whole try");
        assert!(said(&output).contains("no answer in time"), "{}", said(&output));
        assert_eq!(said(&output).contains("--key K"), command[0] == "post", "only a write is in doubt");
    }
}

#[test]
fn json_output_escapes_the_characters_that_terminals_obey() {
    let text = "a\u{9b}2J\u{7f}\u{202e}\u{2028}\u{1b}\n\\é";
    let output = Gateway::answering(json!({ "message": message(text) })).run(&["post", "general", "x", "--json"], "");
    let printed = String::from_utf8_lossy(&output.stdout);
    assert!(printed.contains(r"a\u009b2J\u007f\u202e\u2028\u001b\n\\é"), "{printed}");
    assert_eq!(serde_json::from_str::<Value>(&printed).expect("JSON")["message"]["text"], text);
}

#[test]
fn install_refuses_a_folder_that_the_service_cannot_reach() {
    let top = tempfile::tempdir().expect("a folder");
    let (parent, cluster) = (top.path().join("parent"), top.path().join("parent/cluster"));
    let made = lockstep(&["init", "--nodes", "127.0.0.1", "--gateways", "127.0.0.1"]).arg(&cluster).output();
    assert!(made.expect("it ends").status.success());
    let refusal = |mode: u32| {
        for (folder, mode) in [(top.path(), 0o755), (&parent, mode)] {
            std::fs::set_permissions(folder, std::fs::Permissions::from_mode(mode)).expect("changed");
        }
        // The second folder is missing, so that the command never changes this machine.
        said(
            &lockstep(&["service", "install", "--folder"])
                .arg(cluster.join("node-1"))
                .arg(cluster.join("missing"))
                .output()
                .expect("it ends"),
        )
    };
    let closed = refusal(0o750);
    assert!(closed.contains(&format!("sudo chmod o+x {}", parent.display())), "{closed}");
    let open = refusal(0o711);
    assert!(!open.contains(&format!("cannot enter {}", top.path().display())), "{open}");
}

#[test]
fn a_damaged_certificate_or_key_is_explained() {
    let own = TcpListener::bind("127.0.0.1:0").expect("a port");
    let node = own.local_addr().expect("its address").to_string();
    let cut: fn(&str) -> String = |text| text[..text.len() / 2].to_owned();
    let garble: fn(&str) -> String = |text| text.replacen("-\nM", "-\n!", 1);
    let empty: fn(&str) -> String = |_| String::new();
    let shorten: fn(&str) -> String = |text| {
        let lines: Vec<_> = text.lines().collect();
        [&lines[..1], &lines[2..]].concat().join("\n")
    };
    for (damage, reason) in
        [(cut, "is cut off"), (garble, "is damaged"), (shorten, "is damaged"), (empty, "it must be PEM")]
    {
        for file in ["certificate.pem", "key.pem", "authority.pem"] {
            let (folder, _) = init(&node, "127.0.0.1");
            let path = folder.path().join("node-1").join(file);
            std::fs::write(&path, damage(&std::fs::read_to_string(&path).expect("the file"))).expect("written");
            let output = lockstep(&["health", "--config"]).arg(path.with_file_name("lockstep.toml")).output();
            let error = said(&output.expect("it ends"));
            assert!(error.contains(&format!("{file}: ")) && error.contains(reason), "{file} {reason}: {error}");
        }
    }
    let (folder, _) = init(&node, "127.0.0.1");
    std::fs::copy(folder.path().join("gateway-1/key.pem"), folder.path().join("node-1/key.pem")).expect("copied");
    let output = lockstep(&["health", "--config"]).arg(folder.path().join("node-1/lockstep.toml")).output();
    let error = said(&output.expect("it ends"));
    assert!(error.contains("key.pem: the key does not belong to the certificate"), "{error}");
}
