//! Checks the current program against the peer messages and client answers that old releases wrote.
//!
//! The files are in `tests/fixtures`, where the `README.md` of each release explains them. `release1.rs` and `team.rs`
//! start the gateways for the answers. Logs and data directories are tested in
//! `crates/protocol/tests/releases.rs` and `actors/tests/releases.rs`.

pub mod exchange;
mod texts;
mod variants;
mod vault;
pub mod wire;

use crate::support::process::{NEXT_VARIABLES, Release};
use exchange::{Answer, Session, parse};

/// The path of a file that this release wrote.
pub fn path(release: u8, name: &str) -> String {
    format!("{}/tests/fixtures/release{release}/{name}", env!("CARGO_MANIFEST_DIR"))
}

pub fn read(release: u8, name: &str) -> String {
    std::fs::read_to_string(path(release, name)).unwrap_or_else(|error| panic!("{name} of release {release}: {error}"))
}

/// The next processes run this release. Today's gateways serve metrics to their clients, as earlier ones did by default.
pub fn start_next_as(release: Release) {
    release.is_next();
    let of_today = (release == Release::Today).then(|| ("LOCKSTEP__METRICS__AT_CLIENT_PORT".into(), "true".into()));
    NEXT_VARIABLES.set(Vec::from_iter(of_today));
}

/// [`compare`] or [`record`].
pub type Replay = fn(u8, &str, &mut Session);

/// Sends the requests of a fixture, and compares the answers.
pub fn compare(release: u8, name: &str, session: &mut Session) {
    let mut findings = Vec::new();
    for exchange in parse(&read(release, name)) {
        let expected = Answer::parse(&exchange.answer);
        let mut missing = expected.missing_in(&session.send(&exchange.request));

        // The client has taken the upgrade step of release 7: with accounts, it creates a channel before the first post.
        if missing.iter().any(|what| what == "status 201 is 404 now")
            && let Some((name, _)) =
                exchange.request[0].strip_prefix("POST /v1/channels/").and_then(|rest| rest.split_once('/'))
        {
            let proof = exchange.request.iter().filter(|line| line.starts_with("Authorization:")).cloned();
            session.send(&Vec::from_iter([format!("PUT /v1/channels/{name}")].into_iter().chain(proof)));
            missing = expected.missing_in(&session.send(&exchange.request));
        }
        // In the stories of these releases, that step changes which requests create the channels.
        missing.retain(|what| !((3..=5).contains(&release) && what.contains("channel_created")));
        findings.extend(missing.into_iter().map(|what| format!("{}: {what}", exchange.request[0])));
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
