//! Settings: three layers over each other, and the error for each mistake in them.

mod calls;
mod files;
mod forms;
mod paths;
mod variables;

use lockstep::settings::{BOUNDS, DEFAULT_TOML, Role, Settings, SettingsError};
use lockstep_gateway::maintenance::file_limits::FileLimits;
use lockstep_protocol::machine::{Limits, Timing};
use std::path::{Path, PathBuf};

/// A file with a node's minimal settings, followed by `more`.
fn file(more: &str) -> (tempfile::TempDir, PathBuf) {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("node.toml");
    let least =
        "cluster.seeds = [\"127.0.0.1:7101\"]\ncluster.secret_file = \"s\"\nnode.id = 1\nnode.data_dir = \"d\"\n";
    std::fs::write(&path, format!("{least}{more}\n")).expect("written");
    (dir, path)
}

fn load(more: &str, variables: &[(&str, &str)]) -> Result<Settings, SettingsError> {
    let (_dir, path) = file(more);
    let variables = variables.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
    Settings::from_layers(Some(&path), Role::Node, variables)
}

/// The error for this line, after the name of the file.
fn refusal(more: &str) -> String {
    let text = load(more, &[]).expect_err("this should not start").to_string();
    let (path, rest) = text.split_once(": ").expect("where it stands");
    assert!(path.ends_with("node.toml"), "{text}");
    rest.to_owned()
}

#[test]
fn the_defaults_are_those_of_the_protocol() {
    let settings = load("", &[]).expect("loads");
    assert_eq!(settings.timing(), Timing::default());
    assert_eq!(settings.limits(), Limits::default());
    assert_eq!(settings.heartbeat.interval_ms, 1_000);
    assert_eq!(settings.gateway.listen.to_string(), "127.0.0.1:8080");
    assert!(settings.channels.create_on_post);
    assert_eq!(settings.metrics_listen(), None);
}

#[test]
fn every_number_has_bounds_and_every_bound_a_number() {
    let mut table = String::new();
    let mut numbers = Vec::new();
    for line in DEFAULT_TOML.lines().map(|line| line.split('#').next().unwrap_or_default().trim()) {
        if let Some(name) = line.strip_prefix('[') {
            table = name.trim_end_matches(']').to_owned();
        } else if let Some((name, value)) = line.split_once(" = ")
            && let Ok(number) = value.trim().parse::<i64>()
        {
            numbers.push((format!("{table}.{name}"), number));
        }
    }
    assert_eq!(numbers.len(), BOUNDS.len());
    for (key, number) in numbers {
        let bound = BOUNDS.iter().find(|bound| bound.key == key).unwrap_or_else(|| panic!("{key} has no bounds"));
        assert!((bound.min..=bound.max).contains(&number), "the default of {key} is out of its own bounds");
    }
}

#[test]
fn an_own_limit_of_files_wins_over_the_teams_even_if_it_is_the_default() {
    let team = FileLimits { max_bytes: 1, max_file_bytes: 2 };
    let limits = |line: &str| lockstep::gateway::file_limits(&load(line, &[]).expect("valid")).over(team);
    let defaults = load("", &[]).expect("valid").files;
    let FileLimits { max_bytes, max_file_bytes } = FileLimits::default();
    assert_eq!((defaults.max_bytes, defaults.max_file_bytes), (max_bytes, max_file_bytes));

    assert_eq!(limits(""), team);
    assert_eq!(limits(&format!("files.max_bytes = {max_bytes}")), FileLimits { max_bytes, ..team });
    assert_eq!(limits(&format!("files.max_file_bytes = {max_file_bytes}")), FileLimits { max_file_bytes, ..team });
}

#[test]
fn every_number_is_refused_beyond_its_bounds() {
    for bound in BOUNDS.iter().filter(|bound| bound.key != "node.id") {
        for number in [bound.min - 1, bound.max + 1] {
            let said = refusal(&format!("{} = {number}", bound.key));
            let expected = format!("`{}` is {number}. Set it to {}.", bound.key, bound.allowed());
            assert_eq!(said, expected);
        }
    }
}

#[test]
fn a_misspelt_key_names_the_right_one() {
    for (wrong, key, hint) in [
        ("heartbeat.intervall_ms = 5", "heartbeat.intervall_ms", "heartbeat.interval_ms"),
        ("heartbeat.interval = 5", "heartbeat.interval", "heartbeat.interval_ms"),
        ("hartbeat.interval_ms = 5", "hartbeat.interval_ms", "heartbeat.interval_ms"),
        ("interval_ms = 5", "interval_ms", "heartbeat.interval_ms"),
        ("node.adress = \"x\"", "node.adress", "node.address"),
        ("metrics.port = \"127.0.0.1:7201\"", "metrics.port", "metrics.listen"),
        ("[replicaton]", "replicaton", "replication"),
        ("gateway.seeds = []", "gateway.seeds", "cluster.seeds"),
        ("node.id.x = 5", "node.id.x", "node.id"),
    ] {
        let said = load(wrong, &[]);
        // A table under a key that has a value already is an error of TOML itself.
        let Err(SettingsError::UnknownKey { key: named, hint: hinted, .. }) = &said else {
            assert!(wrong.contains("id.x") && matches!(said, Err(SettingsError::File { .. })), "{wrong}: {said:?}");
            continue;
        };
        assert_eq!(named, key);
        assert_eq!(hinted, hint, "{wrong}");
    }
}

#[test]
fn a_deleted_key_names_its_replacement() {
    let in_file = refusal("gateway.trusted_proxies = [\"10.0.0.1\"]");
    let in_variable = load("", &[("LOCKSTEP__GATEWAY__TRUSTED_PROXIES", "10.0.0.1")]).expect_err("it is refused");

    for said in [in_file, in_variable.to_string()] {
        assert!(said.contains("`gateway.trusted_proxies` no longer exists"), "{said}");
        assert!(said.contains("Rename it to `gateway.sign_in_proxies`"), "{said}");
    }
}

#[test]
fn a_wrong_type_shows_the_right_form() {
    let said = refusal("heartbeat.interval_ms = \"fast\"");
    let expected = "`heartbeat.interval_ms` is \"fast\". Set it to a whole number from 10 to 60000 (milliseconds).";
    assert_eq!(said, expected);
    assert_eq!(refusal("channels.create_on_post = 2"), "`channels.create_on_post` is 2. Set it to true or false.");
    assert!(refusal("batch.max_ops = 1.5").starts_with("`batch.max_ops` is 1.5. Set it to a whole number"));
    assert!(refusal("batch.max_ops = [1]").starts_with("`batch.max_ops` is [1]."));
    assert!(refusal("heartbeat = 5").contains("`heartbeat` is 5. Set it to a table: a line [heartbeat]"));
}

#[test]
fn constraints_between_two_settings_are_checked() {
    let said = refusal("heartbeat.interval_ms = 2000");
    assert!(said.contains("`heartbeat.timeout_ms` is 3000. Set it to at least 4000, which is 2 x"), "{said}");
    assert!(load("heartbeat.interval_ms = 1500", &[]).is_ok());
    let said = refusal("gateway.request_timeout_ms = 500");
    assert!(said.contains("at least 1000, which is 1 x `lock.timeout_ms`"), "{said}");
    for (wrong, says) in [
        ("replication.resend_ms = 1500", "2 x `replication.resend_ms`"),
        ("replication.vote_timeout_ms = 250", "1 x `election.gather_timeout_ms`"),
        ("sync.timeout_ms = 700", "8 x `replication.resend_ms`"),
    ] {
        assert!(refusal(wrong).contains(says), "{wrong}: {}", refusal(wrong));
    }
}

#[test]
fn a_missing_key_names_the_file_that_should_have_it() {
    let dir = tempfile::tempdir().expect("a directory");
    let path = dir.path().join("gw.toml");
    std::fs::write(&path, "[gateway]\n").expect("written");
    let missing = |role| Settings::from_layers(Some(&path), role, []).expect_err("nothing is set").to_string();
    let (file, gateway, node) = (path.display(), missing(Role::Gateway), missing(Role::Node));
    assert_eq!(
        gateway,
        format!("{file}: `gateway.name` is missing. Set it to 1 to 40 characters of a-z, 0-9, _ and -.")
    );
    assert_eq!(node, format!("{file}: `node.id` is missing. Set it to a number from 1, different on each data node."));
    std::fs::write(&path, "[node]\nid = 1\ndata_dir = \"d\"\n").expect("written");
    assert!(
        missing(Role::Node).starts_with(&format!("{file}: `cluster.seeds` is missing. Set it to the peer addresses"))
    );
    let error = Settings::from_layers(None, Role::Node, []).expect_err("nothing is set").to_string();
    assert!(error.starts_with("the settings: `node.id` is missing."), "{error}");
}

#[test]
fn no_gateway_is_named_like_a_data_node_that_an_operator_removes() {
    let named = |name: &str| {
        let variables = [("GATEWAY__NAME", name), ("CLUSTER__SEEDS", "a:1"), ("CLUSTER__SECRET_FILE", "s")];
        let variables = variables.map(|(key, value)| (format!("LOCKSTEP__{key}"), value.to_owned()));
        Settings::from_layers(None, Role::Gateway, variables)
    };
    assert!(named("1a").is_ok());
    for name in ["1", "007"] {
        let said = named(name).expect_err("a number").to_string();
        assert!(said.contains("a number is the id of a data node"), "{said}");
    }
}

#[test]
fn the_files_of_the_demo_load_and_agree() {
    let config = Path::new(env!("CARGO_MANIFEST_DIR")).join("config");
    let mut seeds = Vec::new();
    for n in 1..=3_u32 {
        let path = config.join(format!("node-{n}.toml"));
        let settings = Settings::from_layers(Some(&path), Role::Node, []).expect("loads");
        assert_eq!((settings.node.id, settings.node.listen.port()), (n, 7_100 + n as u16));
        assert_eq!(settings.metrics_listen().map(|port| port.port()), Some(7_200 + n as u16));
        seeds.push(settings.seeds());
    }
    for n in 1..=2_u16 {
        let path = config.join(format!("gateway-{n}.toml"));
        let settings = Settings::from_layers(Some(&path), Role::Gateway, []).expect("loads");
        assert_eq!((settings.gateway.listen.port(), settings.witness.listen.port()), (8_079 + n, 7_150 + n));
        assert!(settings.witness_voter().is_some_and(|voter| voter.to_string() == format!("witness gateway-{n}")));
        seeds.push(settings.seeds());
    }
    assert!(seeds.iter().all(|all| *all == seeds[0] && all.len() == 3));
}

/// Otherwise the peer port would speak plain HTTP, although the operator demanded TLS.
#[test]
fn required_tls_needs_a_certificate() {
    let text = refusal("cluster.tls_required = true");
    assert!(text.contains("cluster.tls_certificate") && text.contains("`cluster.tls_required` is set"), "{text}");
}
