//! Checks the current program against the peer messages, metadata records and API responses that old releases wrote.
//!
//! The files are in `tests/fixtures`, where the `README.md` of each release explains them. `team.rs` starts the gateways
//! for the responses. Logs and data directories are tested in `tests/replay.rs` and
//! `actors/tests/releases.rs`.

pub mod exchange;
mod metadata;
mod variants;
mod wire;

use exchange::{Answer, Session, parse};

/// The path of a file that this release wrote.
pub fn path(release: u8, name: &str) -> String {
    format!("{}/tests/fixtures/release{release}/{name}", env!("CARGO_MANIFEST_DIR"))
}

pub fn read(release: u8, name: &str) -> String {
    std::fs::read_to_string(path(release, name)).unwrap_or_else(|error| panic!("{name} of release {release}: {error}"))
}

/// [`compare`] or [`record`].
pub type Replay = fn(u8, &str, &mut Session);

/// Sends the requests of a fixture, and compares the answers.
pub fn compare(release: u8, name: &str, session: &mut Session) {
    let mut findings = Vec::new();
    for exchange in parse(&read(release, name)) {
        let expected = Answer::parse(&exchange.answer);
        let missing = expected.missing_in(&session.send(&exchange.request));
        // Since release 0.7.0, only the response that makes the secret of an alert source shows it.
        let is_hidden = |what: &String| {
            exchange.request[0].ends_with("/sources")
                && exchange.request[0].starts_with("GET")
                && (what.contains("url") || what.contains("key"))
        };
        findings.extend(
            missing.into_iter().filter(|what| !is_hidden(what)).map(|what| format!("{}: {what}", exchange.request[0])),
        );
    }
    assert!(findings.is_empty(), "{name}: a client of release {release} misses this:\n{}", findings.join("\n"));
}

/// Sends the requests of a fixture, and writes the answers into it.
pub fn record(release: u8, name: &str, session: &mut Session) {
    let text = read(release, name);
    let marked = |mark: &str, lines: &[String]| {
        lines.iter().map(|line| format!("{mark} {line}").trim_end().to_owned() + "\n").collect::<String>()
    };
    let mut blocks = vec![text.lines().next().unwrap_or_default().to_owned()];
    for exchange in parse(&text) {
        let answer = session.send(&exchange.request).lines();
        blocks.push(marked(">", &exchange.request) + marked("<", &answer).trim_end());
    }
    std::fs::write(path(release, name), blocks.join("\n\n") + "\n").expect("the fixture can be written");
}
