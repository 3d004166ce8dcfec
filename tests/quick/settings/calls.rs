//! The settings of a TURN server.

use super::file;
use lockstep::settings::{Role, Settings};
use lockstep_setup::portable::Portable;
use tempfile::NamedTempFile;

fn secret(text: &str) -> NamedTempFile {
    let file = NamedTempFile::new().expect("a file");
    std::fs::write(&file, text).expect("written");
    file
}

fn lines(urls: &[&str], secret: &NamedTempFile) -> String {
    format!("calls.turn_urls = {urls:?}\ncalls.turn_secret_file = {:?}", secret.path())
}

/// The secret that a gateway would start with.
fn start(lines: &str) -> Result<Option<String>, String> {
    let (_dir, path) = file(&format!("gateway.name = \"one\"\n{lines}"));
    let outgoing = Settings::from_layers(Some(&path), Role::Gateway, []).and_then(|settings| settings.outgoing());
    Ok(outgoing.map_err(|error| error.to_string())?.turn.map(|turn| turn.secret.0))
}

#[test]
fn a_turn_server_needs_urls_that_browsers_take_and_a_secret() {
    let good = secret("north wind \r\n");
    let urls = ["turn:a.example", "turn:[::1]?transport=udp", "turns:a.example:443?transport=tcp"];
    assert_eq!(start(&lines(&urls, &good)), Ok(Some("north wind".to_owned())));
    assert_eq!(start(""), Ok(None));

    let refuses = |text: &str, part: &str| {
        let error = start(text).expect_err(text);
        assert!(error.contains(part), "{error}");
    };
    for url in ["a:3478", "stun:a", "turn:", "turn://a", "turn:ada@a", "turn:a:0", "turns:a?transport=udp"] {
        refuses(&lines(&[url], &good), "a list of TURN URLs");
    }
    refuses(&lines(&["turn:a"; 5], &good), "at most 4");
    refuses(&lines(&[], &good), "`calls.turn_urls`");
    refuses("calls.turn_urls = [\"turn:a\"]", "`calls.turn_secret_file`");
    refuses(&lines(&urls, &secret("\n")), "must have one line");
}

#[test]
fn another_machine_takes_the_turn_server_but_not_the_addresses() {
    let secret = secret("north wind");
    let own = "calls.listen = \"127.0.0.1:1\"\ncalls.addresses = [\"a:1\"]\ncalls.web_addresses = [\"a:443\"]";
    let (_dir, path) = file(&format!("{own}\n{}", lines(&["turn:a"], &secret)));

    let Ok(portable) = Portable::of(&path) else { panic!("the settings are unreadable") };

    assert_eq!(
        Vec::from_iter(portable.settings.0.keys().map(String::as_str)),
        ["calls.turn_secret_file", "calls.turn_urls", "cluster.seeds"]
    );
    assert_eq!(portable.files["calls.turn_secret_file"], "north wind");
    assert!(portable.restored(true).files.is_empty(), "a rehearsal does not use the team's server");
}
