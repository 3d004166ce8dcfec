//! Commands for operators find their settings without `--config`.
//!
//! Each file here is invalid, so a command names the file in its error, and connects to nothing.

use super::{Gateway, lockstep, said};
use serde_json::json;
use std::path::Path;
use tempfile::TempDir;

const COMMANDS: &[&str] = &[
    "remove 1",
    "drain 1",
    "upgrade",
    "auth on",
    "user list",
    "token create ada bot",
    "webhook create general",
    "audit",
    "retain general 1",
    "verify",
    "import list",
    "import undo",
    "import slack archive",
    "import slack archive --dry-run",
    "export jsonl out",
    "backup out",
    "restore out",
    "recover",
    "health",
    "status",
    "why",
];

fn folder_with(files: &[&str]) -> TempDir {
    let folder = tempfile::tempdir().expect("a folder");
    let archive = [("archive/users.json", "[]"), ("archive/channels.json", "[]")];
    for (file, text) in files.iter().map(|file| (*file, "wrong = 1")).chain(archive) {
        let path = folder.path().join(file);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("made");
        std::fs::write(path, text).expect("written");
    }
    folder
}

/// The exit code and the standard error of a command that runs in `folder`.
fn run(folder: &TempDir, command: &str, variables: &[(&str, &str)]) -> (Option<i32>, String) {
    let mut command = lockstep(&command.split(' ').collect::<Vec<_>>());
    let output = command.current_dir(folder.path()).envs(variables.iter().copied()).output().expect("it ends");
    (output.status.code(), said(&output))
}

#[test]
fn each_command_takes_the_variable_and_says_so_unless_the_flag_names_a_file() {
    let folder = folder_with(&["variable.toml", "flag.toml"]);
    let variables = [("LOCKSTEP_CONFIG", "variable.toml")];
    for command in COMMANDS {
        let (_, error) = run(&folder, command, &variables);
        let expected =
            ["lockstep: using the settings variable.toml, from LOCKSTEP_CONFIG\n", "lockstep: variable.toml: "];
        assert!(expected.iter().all(|part| error.contains(part)), "{command}: {error}");
        let (_, error) = run(&folder, &format!("{command} --config flag.toml"), &variables);
        assert!(error.contains("lockstep: flag.toml: ") && !error.contains("using"), "{command}: {error}");
    }
}

#[test]
fn a_variable_that_names_no_file_is_an_error_of_the_command_line() {
    let folder = folder_with(&["lockstep-data/lockstep.toml"]);
    for (file, problem) in [("gone.toml", "does not exist"), ("archive", "is a folder"), ("~/gone", "does not exist")] {
        let (code, error) = run(&folder, "verify", &[("LOCKSTEP_CONFIG", file), ("HOME", "/people/ada")]);
        let expected = format!("LOCKSTEP_CONFIG names {}, which {problem}", file.replace('~', "/people/ada"));
        assert!(code == Some(2) && error.contains(&expected), "{code:?}: {error}");
    }
}

#[test]
fn status_asks_a_named_gateway_in_spite_of_the_variable() {
    let folder = folder_with(&["variable.toml"]);
    let gateway = Gateway::answering(json!({
        "nodes": [{ "address": "127.0.0.1:1", "state": "primary" }], "witnesses": [], "gateways": [], "missing_gateways": [],
        "certificates": [], "tls_optional": [], "changes": [], "delays": [], "stalls": [], "backlogs": [], "problems": [],
    }));
    let config = ("LOCKSTEP_CONFIG", "variable.toml");
    assert_eq!(run(&folder, &format!("status --gateway {}", gateway.url), &[config]), (Some(0), String::new()));
    assert_eq!(run(&folder, "status", &[config, ("LOCKSTEP_GATEWAY", &gateway.url)]), (Some(0), String::new()));
}

#[test]
fn without_the_variable_a_command_finds_the_demo_or_names_the_places() {
    if Path::new("/var/lib/lockstep").exists() {
        return eprintln!("skipped: the commands would find the cluster of this machine");
    }
    let (demo, empty) = (folder_with(&["lockstep-data/lockstep.toml"]), folder_with(&[]));
    for (command, exit_code) in [("verify", 2), ("user list", 1), ("status --config", 2)] {
        let (_, error) = run(&demo, command, &[("LOCKSTEP_CONFIG", "")]);
        assert!(error.starts_with("lockstep: using the settings lockstep-data/lockstep.toml\n"), "{command}: {error}");
        let (code, error) = run(&empty, command, &[]);
        let parts = ["LOCKSTEP_CONFIG", "/var/lib/lockstep/*/lockstep.toml", "lockstep-data", "--config FILE"];
        assert!(
            code == Some(exit_code) && parts.iter().all(|part| error.contains(part)),
            "{command}: {code:?}: {error}"
        );
    }
    let preview = "import slack archive --dry-run";
    assert_eq!(run(&empty, preview, &[]).0, Some(0), "a preview needs no cluster");
    assert!(run(&demo, preview, &[]).1.contains("using the settings lockstep-data/lockstep.toml"));
    // Only root can give the folder to another user.
    if std::os::unix::fs::chown(demo.path().join("lockstep-data"), Some(65_533), None).is_ok() {
        assert!(run(&demo, "verify", &[]).1.contains("found no settings"), "a stranger's demo is ignored");
    }
}
