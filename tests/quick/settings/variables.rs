//! Environment variables of the form `LOCKSTEP__SECTION__KEY`, and their misspellings.

use super::load;
use lockstep::settings::SettingsError;
use lockstep_protocol::ids::{Address, NodeId, Voter};

/// The error for one variable.
fn refusal(name: &str, value: &str) -> String {
    load("", &[(name, value)]).expect_err("this should not start").to_string()
}

#[test]
fn the_environment_goes_before_the_file() {
    let variables = [
        ("LOCKSTEP__HEARTBEAT__INTERVAL_MS", "250"),
        ("LOCKSTEP__CLUSTER__SEEDS", "b:2, a:1,b:2"),
        ("LOCKSTEP__CHANNELS__CREATE_ON_POST", "false"),
        ("LOCKSTEP__NODE__ADDRESS", "db-1:7101"),
    ];
    let settings = load("heartbeat.interval_ms = 500\nheartbeat.timeout_ms = 4000", &variables).expect("loads");
    assert_eq!((settings.heartbeat.interval_ms, settings.heartbeat.timeout_ms), (250, 4_000));
    assert_eq!(settings.seeds(), [Address::new("a:1"), Address::new("b:2")]);
    assert_eq!(settings.data_nodes(), settings.seeds());
    assert!(!settings.channels.create_on_post);
    assert_eq!(settings.node_address(), Address::new("db-1:7101"));
    assert_eq!(settings.node_voter(), Voter::Replica(NodeId(1)));
}

#[test]
fn a_mistake_in_the_environment_names_the_variable() {
    let name = "LOCKSTEP__HEARTBEAT__INTERVAL_MS";
    let allowed = "Set it to a whole number from 10 to 60000 (milliseconds).";
    let wrong = |shown: &str| format!("variable {name}: `heartbeat.interval_ms` is {shown}. {allowed}");
    assert_eq!(refusal(name, "fast"), wrong("\"fast\""));
    assert_eq!(refusal(name, "5"), wrong("\"5\""));
    let misspelt = refusal("LOCKSTEP__HEARTBEAT__INTERVAL", "5");
    assert!(misspelt.contains("Did you mean `LOCKSTEP__HEARTBEAT__INTERVAL_MS`?"), "{misspelt}");
}

#[test]
fn a_list_has_commas_and_nothing_else_between_its_parts() {
    for list in ["a:1,b:2", " a:1 , b:2 ", "[\"a:1\",\"b:2\"]", "['a:1', 'b:2']", "\"a:1,b:2\"", "b:2,a:1,a:1,"] {
        let settings = load("", &[("LOCKSTEP__CLUSTER__SEEDS", list)]).expect(list);
        assert_eq!(settings.seeds(), [Address::new("a:1"), Address::new("b:2")], "{list}");
    }
    for list in ["a:1;b:2", "a:1 b:2", "a:1|b:2", "[a:1]", "a", "a:0", "a:99999", "http://a:1", "::1:7101", "@a:1"] {
        let said = refusal("LOCKSTEP__CLUSTER__SEEDS", list);
        let expected = format!("variable LOCKSTEP__CLUSTER__SEEDS: `cluster.seeds` is {list:?}. Set it to hosts");
        assert!(said.starts_with(&expected) && said.ends_with("in a variable: db-1:7101,db-2:7101."), "{said}");
    }
}

#[test]
fn a_variable_that_would_be_ignored_is_refused_with_the_right_one() {
    for wrong in
        ["LOCKSTEP_GATEWAY__NAME", "lockstep__gateway__name", "Lockstep__Gateway__Name", "LOCKSTEP_GATEWAY__NAM"]
    {
        let error = load("", &[(wrong, "x")]).expect_err(wrong);
        let hint = "LOCKSTEP__GATEWAY__NAME".to_owned();
        assert_eq!(error, SettingsError::MisspeltVariable { name: wrong.to_owned(), hint });
        assert!(error.to_string().contains("Write LOCKSTEP__GATEWAY__NAME, or unset it."), "{error}");
    }
    for wrong in ["LOCKSTEP__GATEWAY_NAME", "LOCKSTEP__GATEWAY__NAME__", "LOCKSTEP____GATEWAY__NAME"] {
        let said = refusal(wrong, "x");
        assert!(said.contains("Did you mean `LOCKSTEP__GATEWAY__NAME`?"), "{said}");
    }
    // This spelling has always worked.
    let settings = load("", &[("LOCKSTEP__gateway__name", "x")]).expect("loads");
    assert_eq!(settings.gateway.name, "x");
}

#[test]
fn other_variables_are_not_settings() {
    for other in
        ["LOCKSTEP_GATEWAY", "LOCKSTEP_PORT_1", "LOCKSTEP", "OTHER__GATEWAY__NAME", "LOCKSTEP_NODE_SERVICE_HOST"]
    {
        let settings = load("", &[(other, "x")]).expect(other);
        assert_eq!(settings, load("", &[]).expect("loads"), "{other}");
    }
    let settings = load("", &[("LOCKSTEP_GATEWAY_NAME", "x")]).expect("loads");
    assert_eq!(settings.gateway.name, "");
    let expected = "variable LOCKSTEP_GATEWAY_NAME sets nothing. Did you mean LOCKSTEP__GATEWAY__NAME?";
    assert_eq!(settings.warnings, [expected]);
}
