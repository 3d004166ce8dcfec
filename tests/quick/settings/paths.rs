//! Paths with `~` and `$HOME`, for every path in the settings.

use super::load;
use std::path::Path;
use std::process::Command;

const HOME: (&str, &str) = ("HOME", "/srv/ada");

#[test]
fn home_is_expanded_in_every_path() {
    for (text, path) in [
        ("~/x", "/srv/ada/x"),
        ("$HOME/x y", "/srv/ada/x y"),
        ("${HOME}/x", "/srv/ada/x"),
        ("~", "/srv/ada"),
        ("~/", "/srv/ada"),
        ("./~/x", "./~/x"),
        ("x/~", "x/~"),
        ("x~", "x~"),
        ("$5", "$5"),
    ] {
        let file = format!("node.data_dir = {text:?}\nwitness.data_dir = {text:?}\ncluster.secret_file = {text:?}\n");
        let settings = from_file(&file).expect(text);
        for found in [&settings.node.data_dir, &settings.witness.data_dir, &settings.cluster.secret_file] {
            assert_eq!(found, Path::new(path), "{text}");
        }
        let settings = load("", &[HOME, ("LOCKSTEP__NODE__DATA_DIR", text)]).expect(text);
        assert_eq!(settings.node.data_dir, Path::new(path), "{text}");
        assert_eq!(settings.warnings, [""; 0]);
    }
}

fn from_file(text: &str) -> Result<lockstep::settings::Settings, lockstep::settings::SettingsError> {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("node.toml");
    std::fs::write(&path, format!("node.id = 1\ncluster.seeds = [\"a:1\"]\n{text}")).expect("written");
    let home = [(HOME.0.to_owned(), HOME.1.to_owned())];
    lockstep::settings::Settings::from_layers(Some(&path), lockstep::settings::Role::Node, home)
}

#[test]
fn a_path_that_cannot_be_expanded_is_refused() {
    for text in ["~ada/x", "$DATA/x", "${XDG_DATA_HOME}/x", "/data/$USER/x"] {
        let error = load("", &[HOME, ("LOCKSTEP__NODE__DATA_DIR", text)]).expect_err(text).to_string();
        let expected =
            format!("variable LOCKSTEP__NODE__DATA_DIR: `node.data_dir` is {text:?}. Set it to the whole path: ");
        assert!(error.starts_with(&expected), "{error}");
    }
    let error = load("", &[("LOCKSTEP__NODE__DATA_DIR", "~/x")]).expect_err("no HOME").to_string();
    assert!(error.ends_with("Set it to the whole path: the variable HOME is not set."), "{error}");
}

/// Environment files of containers leave quotes and carriage returns in the value.
#[test]
fn quotes_and_whitespace_around_a_path_are_removed_unless_it_holds_data() {
    let dir = tempfile::tempdir().expect("a directory");
    let data = dir.path().join("data");
    let text = format!("{}\r", data.display());
    let found = |text: &str| load("", &[("LOCKSTEP__NODE__DATA_DIR", text)]).expect("loads");
    assert_eq!(found(&text).node.data_dir, data);
    assert_eq!(found(&format!("\"{}\"", data.display())).node.data_dir, data);
    std::fs::create_dir(&text).expect("made");
    assert_eq!(found(&text).node.data_dir, data, "an empty folder counts for nothing");
    std::fs::write(Path::new(&text).join("journal"), "x").expect("written");
    let settings = found(&text);
    assert_eq!(settings.node.data_dir, Path::new(&text));
    assert_eq!(settings.warnings.len(), 1);
}

/// The secret is too short, so the process ends before it opens a port.
#[test]
fn a_folder_that_is_named_like_home_and_holds_data_stays_in_use() {
    let dir = tempfile::tempdir().expect("a directory");
    std::fs::create_dir_all(dir.path().join("~/x")).expect("made");
    std::fs::write(dir.path().join("~/x/journal"), "x").expect("written");
    std::fs::write(dir.path().join("secret"), "short").expect("written");
    let text =
        "node.id = 1\nnode.data_dir = \"~/x\"\ncluster.seeds = [\"127.0.0.1:1\"]\ncluster.secret_file = \"secret\"\n";
    std::fs::write(dir.path().join("node.toml"), text).expect("written");
    let mut command = Command::new(env!("CARGO_BIN_EXE_lockstep"));
    command.args(["node", "--config", "node.toml"]).current_dir(dir.path()).env_clear().env(HOME.0, HOME.1);
    let said = String::from_utf8(command.output().expect("it runs").stderr).expect("text");
    let warning = "lockstep: warning: node.toml: `node.data_dir`: \"~/x\" is used as it is, since there is data. \
                   Write \"./~/x\" to keep it, or move it to \"/srv/ada/x\".\n";
    assert!(said.contains(warning) && said.contains("secret: this is not a valid secret"), "{said}");
}
