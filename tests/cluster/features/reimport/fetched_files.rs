//! `--fetch-files` against a mock of Slack's file host.

use super::{Team, said, with};
use crate::support::http::Request;
use crate::support::process::BINARY;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpListener;
use std::process::Command;
use std::sync::mpsc::{Receiver, channel};

fn answer(name: &str, is_first: bool) -> String {
    let (head, body) = match name {
        "busy" if is_first => ("429 Later\r\nRetry-After: 1", String::new()),
        "cut" if is_first => return "HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\n\"c".to_owned(),
        "short" if is_first => return "HTTP/1.0 200 OK\r\n\r\n1".to_owned(),
        "moved" => ("302 Found\r\nLocation: /elsewhere?t=xoxe-1", String::new()),
        "late" if is_first => ("200 OK\r\nContent-Type: text/html", "<h1>Sign in</h1>".to_owned()),
        "huge" => ("200 OK", "x".repeat(2 << 20)),
        _ => ("200 OK", json!(name).to_string()),
    };
    format!("HTTP/1.1 {head}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

/// Its address, and the names of the files that were asked for with the token.
fn file_host() -> (String, Receiver<String>) {
    let (listener, (tell, asked)) = (TcpListener::bind("127.0.0.1:0").expect("a port"), channel());
    let address = listener.local_addr().expect("an address").to_string();
    std::thread::spawn(move || {
        let mut seen = std::collections::HashSet::new();
        for mut stream in listener.incoming().map_while(Result::ok) {
            let head = Vec::from_iter(
                BufReader::new(&stream).lines().map_while(Result::ok).take_while(|line| !line.is_empty()),
            );
            let name = head[0].trim_start_matches("GET /").trim_end_matches("?t=xoxe-1 HTTP/1.1");
            tell.send(name.to_owned()).expect("the test runs");
            let _ = stream.write_all(answer(name, seen.insert(name.to_owned())).as_bytes());
        }
    });
    (address, asked)
}

#[test]
fn files_come_whole_and_only_from_the_file_host_and_a_second_run_fetches_the_rest() {
    let (mut team, (host, asked)) = (Team::new(), file_host());
    let names = ["plain", "busy", "cut", "short", "moved", "late", "huge", "foreign"];
    let day = Vec::from_iter((1..).zip(names).map(|(n, name)| {
        let origin = if name == "foreign" { format!("http://{host}") } else { "https://files.slack.com".to_owned() };
        let file = json!({ "id": format!("F{n}"), "name": name, "size": 5, "url_private": format!("{origin}/{name}?t=xoxe-1") });
        with(said("ann", n, "look"), "files", json!([file]))
    }));
    let (archive, config) = (team.plans("export", "channels.json", &day), team.cluster.path("node-1.toml"));
    let import = |allowed: &str, flags: &[&str]| {
        let mut command = Command::new(BINARY);
        command.args([
            "import",
            "slack",
            &archive,
            "--json",
            "--fetch-files",
            "--file-host",
            &format!("http://{host}"),
        ]);
        command.env("LOCKSTEP__OUTGOING__ALLOWED_HOSTS", allowed).env("LOCKSTEP__FILES__MAX_FILE_BYTES", "1048576");
        let output = command.args(flags).arg("--config").arg(&config).output().expect("it runs");
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).expect("text");
        assert!(!printed.contains("xoxe"), "{printed}");
        let mut asked = Vec::from_iter(asked.try_iter());
        asked.sort();
        (asked.join(" "), printed)
    };
    for (allowed, flags, words) in
        [(host.as_str(), &["--dry-run"][..], "will fetch 7 files"), ("localhost:1", &[], "nothing was imported")]
    {
        let (asked, printed) = import(allowed, flags);
        assert!(asked.is_empty() && printed.contains(words) && !team.accounts().contains_key("ann"), "{printed}");
    }
    let (first, printed) = import(&host, &[]);
    assert_eq!(first, "busy busy cut cut huge late moved plain short short");
    assert!(printed.contains("token is revoked") && printed.contains("download is larger"), "{printed}");
    assert!(printed.contains("7 bytes instead of 5") && !printed.contains("5 bytes instead"), "{printed}");
    assert_eq!(team.file_names(), ["plain", "busy", "cut", "short"]);
    assert_eq!(import(&host, &[]).0, "huge late moved");
    assert_eq!(team.file_names(), ["plain", "busy", "cut", "short", "late"]);
    for (name, path) in team.files() {
        assert_eq!(team.send("ann", Request::new("GET", &path)).json, Value::from(name));
    }
}
