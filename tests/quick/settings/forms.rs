//! Values as people write them. An unambiguous value is accepted. An ambiguous one gets an error that shows the right
//! form.

use super::{load, refusal};
use lockstep::settings::Settings;

/// The settings with this value for a key, in the file and in a variable.
fn both(key: &str, value: &str) -> [Settings; 2] {
    let name = format!("LOCKSTEP__{}", key.to_uppercase().replace('.', "__"));
    let in_file = load(&format!("{key} = {value}"), &[]).unwrap_or_else(|error| panic!("{error}"));
    let in_variable = load("", &[(&name, value)]).unwrap_or_else(|error| panic!("{error}"));
    [in_file, in_variable]
}

#[test]
fn flags_in_any_spelling() {
    for (value, is_on) in [
        ("true", true),
        ("True", true),
        ("\"TRUE\"", true),
        ("1", true),
        ("yes", true),
        ("on", true),
        ("false", false),
        ("False", false),
        ("0", false),
        ("\"no\"", false),
        ("OFF", false),
    ] {
        for settings in both("channels.create_on_post", value) {
            assert_eq!(settings.channels.create_on_post, is_on, "{value}");
        }
    }
}

#[test]
fn numbers_as_text_or_with_a_point() {
    for value in ["15000", "\"15000\"", "15000.0", "15_000", "\" 15000 \"", "'15000.00'"] {
        for settings in both("gateway.request_timeout_ms", value) {
            assert_eq!(settings.gateway.request_timeout_ms, 15_000, "{value}");
        }
    }
    assert_eq!(load("batch.max_ops = 0x10", &[]).expect("loads").batch.max_ops, 16);
    for value in ["15.000", "15.5", "\"15,000\"", "\"15 s\"", "1e4", "\"\"", "99999999999999999999", "nan", "true"] {
        let said = refusal(&format!("gateway.request_timeout_ms = {value}"));
        assert!(said.contains("Set it to a whole number from 100 to 3600000 (milliseconds)."), "{value}: {said}");
    }
}

#[test]
fn levels_in_any_case() {
    for (value, level) in [("INFO", "info"), ("\"Warning\"", "warn"), ("warn", "warn"), ("\"off\"", "off")] {
        for settings in both("logger.level", value) {
            assert_eq!(settings.logger.level, level, "{value}");
        }
    }
    assert!(refusal("logger.level = \"loud\"").ends_with("Set it to one of off, error, warn, info, debug, trace."));
}

#[test]
fn a_listening_address_says_for_whom_the_port_is() {
    for (value, address) in [
        ("localhost:8090", "127.0.0.1:8090"),
        ("\"LOCALHOST:8090\"", "127.0.0.1:8090"),
        ("\" 0.0.0.0:8090\"", "0.0.0.0:8090"),
        ("\"[::1]:8090\"", "[::1]:8090"),
    ] {
        for settings in both("gateway.listen", value) {
            assert_eq!(settings.gateway.listen.to_string(), address, "{value}");
        }
    }
    for value in ["\":8090\"", "8090", "\"8090\"", "\"*:8090\""] {
        let said = refusal(&format!("gateway.listen = {value}"));
        let both =
            "Set it to \"127.0.0.1:8090\" for this machine alone, or \"0.0.0.0:8090\" for every network interface.";
        assert!(said.ends_with(both), "{value}: {said}");
    }
    for (key, value) in [("node.listen", "localhost"), ("witness.listen", ""), ("metrics.listen", "db-1:7201")] {
        let said = refusal(&format!("{key} = \"{value}\""));
        assert!(said.ends_with("Set it to an IP address and a port, such as \"127.0.0.1:8080\"."), "{said}");
    }
    assert_eq!(load("metrics.listen = \"\"", &[]).expect("loads").metrics_listen(), None);
}

#[test]
fn addresses_are_hosts_with_ports() {
    for list in ["\"a:1\"", "\"a:1, b:2\"", "[\"a:1,b:2\"]", "[\"[::1]:7101\", \"my_host.example:7101\"]"] {
        assert!(load(&format!("gateway.data_nodes = {list}"), &[]).is_ok(), "{list}");
    }
    for list in ["[\"a:1;b:2\"]", "[\"127.0.0.1:1\", \"http://x\"]", "[7101]", "7101"] {
        let said = refusal(&format!("gateway.data_nodes = {list}"));
        assert!(said.contains(&format!("is {list}. Set it to hosts with their ports")), "{list}: {said}");
    }
    let said = refusal("node.address = \"no port\"");
    assert_eq!(said, "`node.address` is \"no port\". Set it to a host and its port, such as \"db-1:7101\".");
}

#[test]
fn a_wrong_value_below_a_right_one_does_no_harm() {
    let settings = load("gateway.listen = \"here\"", &[("LOCKSTEP__GATEWAY__LISTEN", "127.0.0.1:1")]);
    assert_eq!(settings.expect("loads").gateway.listen.port(), 1);
}
