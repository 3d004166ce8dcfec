//! The command line against a fake gateway: requests, output, errors and exit codes.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::{Value, json};
use std::fs::File;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Output, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

mod channels;
mod conversations;
mod demo;
mod help;
mod https;
mod operator;
mod settings_file;
mod tail;

/// A gateway that answers every request alike, and keeps the caller's name and the body of each.
struct Gateway {
    url: String,
    heard: Arc<Mutex<Vec<(String, Value)>>>,
}

impl Gateway {
    fn answering(answer: Value) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let url = format!("http://{}", listener.local_addr().expect("its address"));
        let heard = Arc::new(Mutex::new(Vec::new()));
        let (all, answer) = (heard.clone(), answer.to_string());
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let Some((request, stream)) = request(stream) else { continue };
                // The command may end as soon as it has its answer, and the test then asks for the request.
                all.lock().unwrap_or_else(PoisonError::into_inner).push(request);
                reply(stream, &answer);
            }
        });
        Self { url, heard }
    }

    /// A gateway that acknowledges posts.
    fn new() -> Self {
        Self::answering(json!({ "message": message("x") }))
    }

    /// Runs a command against this gateway, with `input` on stdin.
    fn run(&self, arguments: &[&str], input: &str) -> Output {
        let mut command = lockstep(arguments);
        let piped = command.env("LOCKSTEP_GATEWAY", &self.url).stdin(Stdio::piped());
        let mut child = piped.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().expect("the binary starts");
        // A command that does not read its input may have ended by now.
        let _ = child.stdin.take().expect("a pipe").write_all(input.as_bytes());
        child.wait_with_output().expect("it ends")
    }

    /// User and text of the last post.
    fn last(&self) -> Option<(String, String)> {
        let (user, body) = self.heard.lock().unwrap_or_else(PoisonError::into_inner).pop()?;
        Some((user, body["text"].as_str().unwrap_or_default().to_owned()))
    }

    /// The bodies of all requests; null for those without one.
    fn bodies(&self) -> Vec<Value> {
        self.heard.lock().unwrap_or_else(PoisonError::into_inner).iter().map(|(_, body)| body.clone()).collect()
    }
}

fn message(text: &str) -> Value {
    json!({"id": "1700000000.000001", "channel": "general", "user": "ada", "text": text,
        "posted_at": "2023-11-14T22:13:20.000001Z", "starred_by": []})
}

/// The caller's name and the body of one request, and the stream that waits for the answer.
fn request(stream: TcpStream) -> Option<((String, Value), TcpStream)> {
    let mut reader = BufReader::new(stream);
    let (mut user, mut length) = (String::new(), 0);
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).ok()?;
        match line.trim_end().split_once(": ") {
            Some(("Lockstep-User", name)) => user = name.to_owned(),
            Some(("Content-Length", bytes)) => length = bytes.parse().ok()?,
            Some(_) => {}
            None if line.trim_end().is_empty() => break,
            None => {}
        }
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body).ok()?;
    Some(((user, serde_json::from_slice(&body).unwrap_or_default()), reader.into_inner()))
}

fn reply(mut stream: TcpStream, answer: &str) {
    let head = format!("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: {}\r\n\r\n", answer.len());
    // A command that has ended misses the answer, and the test then says so.
    let _ = stream.write_all((head + answer).as_bytes());
}

fn lockstep(arguments: &[&str]) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_lockstep"));
    command.args(arguments).env_remove("LOCKSTEP_GATEWAY").env_remove("LOCKSTEP_USER").stdin(Stdio::null());
    command.env_remove("LOCKSTEP_CONFIG");
    command
}

fn said(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn a_text_may_look_like_a_flag() {
    let gateway = Gateway::new();
    let dashes = ["--- deploy ok ---", "-5 degrees", "- milk", "-hot disk on node 3", "--json is broken", "-x", "-5"];
    let flags = ["--json", "--json=1", "--user", "--key", "--patience", "--gateway=x is down", "-hhh", "--help=1"];
    for text in dashes.into_iter().chain(flags) {
        let output = gateway.run(&["post", "general", text], "");
        assert!(output.status.success(), "{text:?}: {}", said(&output));
        assert_eq!(gateway.last().map(|(_, posted)| posted).as_deref(), Some(text));
    }
    let output = gateway.run(&["post", "general", "--json", "- milk", "--user", "-ada"], "");
    assert!(output.stdout.starts_with(b"{"), "beside a text, --json is a flag: {}", said(&output));
    assert_eq!(gateway.last(), Some(("-ada".to_owned(), "- milk".to_owned())));
}

#[test]
fn a_command_line_that_posts_nothing_succeeds_only_when_it_asks_for_help() {
    let gateway = Gateway::new();
    for help in ["-h", "--help"] {
        assert!(gateway.run(&["post", "general", help], "").status.success(), "{help}");
    }
    for wrong in [
        &["post", "-hhh"][..],
        &["post", "general", "x", "-hhh"],
        &["post", "general", "x", "--user"],
        &["post", "general", "--user", "-ada"],
        &["post", "--json", "general"],
    ] {
        let output = gateway.run(wrong, "");
        assert_eq!(output.status.code(), Some(2), "{wrong:?}: {}", said(&output));
    }
    assert_eq!(gateway.last(), None);
}

#[test]
fn a_post_without_a_text_says_how_to_pipe_one() {
    let gateway = Gateway::new();
    let output = gateway.run(&["post", "general"], "x\n");
    assert_eq!((output.status.code(), gateway.last()), (Some(2), None));
    assert!(said(&output).contains("`lockstep post CHANNEL -`"), "{}", said(&output));
}

#[test]
fn piped_text_gets_unix_line_ends() {
    let gateway = Gateway::new();
    for (input, text) in [("a\r\nb\r\n", "a\nb"), ("a\nb\n", "a\nb"), ("\u{feff}a", "a")] {
        assert!(gateway.run(&["post", "general", "-"], input).status.success());
        assert_eq!(gateway.last().map(|(_, posted)| posted).as_deref(), Some(text));
    }
}

#[test]
fn a_post_that_created_its_channel_says_so() {
    let gateway = Gateway::answering(json!({"message": message("x"), "channel_created": true}));
    let output = gateway.run(&["post", "genreal", "x"], "");
    assert!(output.status.success() && said(&output).contains("there was no channel general"), "{}", said(&output));
}

#[test]
fn windows_line_ends_are_shown_as_line_ends() {
    let gateway = Gateway::answering(json!({"messages": [message("a\r\nb\r\n\r\nc")], "has_more": false}));
    let output = gateway.run(&["history", "general"], "");
    let shown = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(shown.ends_with("\n    a\n    b\n    \n    c\n"), "{shown:?}");
}

/// More than a pipe holds.
fn long_history() -> Gateway {
    let messages: Vec<_> = (0..1_000).map(|_| message(&"noise ".repeat(40))).collect();
    Gateway::answering(json!({"messages": messages, "next": null, "has_more": false}))
}

#[test]
fn a_command_ends_quietly_when_its_reader_has_enough() {
    let gateway = long_history();
    for arguments in [&["history", "noise", "--limit", "1000"][..], &["history", "noise", "--json"]] {
        let mut command = lockstep(arguments);
        command.env("LOCKSTEP_GATEWAY", &gateway.url).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut child = command.spawn().expect("the binary starts");
        let mut reader = BufReader::new(child.stdout.take().expect("a pipe"));
        reader.read_line(&mut String::new()).expect("a line");
        drop(reader);
        let output = child.wait_with_output().expect("it ends");
        assert_eq!((output.status.code(), said(&output).as_str()), (Some(0), ""), "{arguments:?}");
    }
}

#[test]
fn output_that_cannot_be_written_is_one_error() {
    let full = File::options().write(true).open("/dev/full").expect("Linux has it");
    let mut command = lockstep(&["history", "general"]);
    let output = command.env("LOCKSTEP_GATEWAY", &long_history().url).stdout(full).output().expect("it ends");
    let said = said(&output);
    assert_eq!((output.status.code(), said.lines().count()), (Some(1), 1), "{said}");
    assert!(said.starts_with("lockstep: the output cannot be written: No space left"), "{said}");
}

#[test]
fn a_wrong_gateway_is_refused_with_the_part_that_is_wrong() {
    let output = lockstep(&["status", "--gateway", "127.0.0.1:99999"]).output().expect("it ends");
    assert_eq!(output.status.code(), Some(2));
    assert!(said(&output).contains("99999 is not a valid port"), "{}", said(&output));
    let output = lockstep(&["status"]).env("LOCKSTEP_GATEWAY", "127.0.0.1:99999").output().expect("it ends");
    assert_eq!(output.status.code(), Some(2), "not serving, and not only degraded");
    assert!(said(&output).contains("99999 is not a valid port"), "{}", said(&output));
}

#[test]
fn a_status_without_a_gateway_says_what_to_do() {
    let nobody = TcpListener::bind("127.0.0.1:0").expect("a port").local_addr().expect("its address").to_string();
    let output = lockstep(&["status", "--gateway", &nobody]).output().expect("it ends");
    let said = said(&output);
    assert_eq!((output.status.code(), said.lines().count()), (Some(2), 1), "{said}");
    assert!(said.contains("`lockstep demo`") && said.contains("--gateway"), "{said}");
}

#[test]
fn ctrl_c_ends_a_watched_status_while_the_gateway_hangs() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("its address").to_string();
    let mut command = lockstep(&["status", "--watch", "1", "--patience", "3600", "--gateway", &address]);
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("the binary starts");
    let mut requests = listener.incoming().flatten().filter_map(request).map(|(_, stream)| stream);
    reply(requests.next().expect("the first request"), "no JSON");
    let _unanswered = requests.next().expect("the second request");
    kill(Pid::from_raw(child.id().cast_signed()), Signal::SIGINT).expect("it runs");
    let ended = (0..2_000).find_map(|_| {
        thread::sleep(Duration::from_millis(10));
        child.try_wait().expect("its status")
    });
    let _ = (child.kill(), child.wait());
    assert_eq!(ended.and_then(|status| status.code()), Some(2), "the exit code is that of the last screen");
}

#[test]
fn a_bad_display_name_is_refused_with_its_rule() {
    let config = concat!(env!("CARGO_MANIFEST_DIR"), "/config/node-1.toml");
    let output = lockstep(&["user", "change", "ann", "--display-name", "two\nlines", "--config", config]).output();
    let error = String::from_utf8(output.expect("the command runs").stderr).expect("text");
    assert!(error.contains("1 to 80 characters, and no line breaks"), "{error}");
}

#[test]
fn an_upload_in_doubt_advises_the_key_of_its_message() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let url = format!("http://{}", listener.local_addr().expect("its address"));
    // This gateway reads each request, and closes the connection without an answer.
    thread::spawn(move || listener.incoming().flatten().for_each(|stream| drop(request(stream))));
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/LICENSE-MIT");
    let mut command = lockstep(&["post", "general", "hi", "--file", file, "--key", "K", "--patience", "0"]);
    let output = command.env("LOCKSTEP_GATEWAY", url).output().expect("it ends");
    assert!(said(&output).trim_end().ends_with("--key K"), "{}", said(&output));
}

#[test]
fn an_error_in_the_settings_is_about_the_role_that_the_file_names() {
    let folder = tempfile::tempdir().expect("a folder");
    let config = folder.path().join("process.toml");
    for (text, key) in [("[gateway]\nname = \"a!\"\n", "`gateway.name`"), ("[node]\nid = 1\n", "`node.data_dir`")] {
        std::fs::write(&config, text).expect("written");
        for command in ["health", "upgrade"] {
            let output = lockstep(&[command, "--config"]).arg(&config).output().expect("it ends");
            assert!(said(&output).contains(key), "{command}: {}", said(&output));
        }
    }
}
