//! `lockstep tail` against a gateway that sends a fixed stream of events.

use super::{lockstep, message, request};
use serde_json::{Value, json};
use std::io::Write;
use std::net::TcpListener;

/// Sends these events, ends the stream, and refuses the next request. Returns the standard output and error.
fn follow(flags: &[&str], events: &[Value]) -> (String, String) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("its address").to_string();
    let block = |event: &Value| format!("id: {}\ndata: {event}\n\n", event["id"].as_str().expect("a position"));
    let text: String = events.iter().map(block).collect();
    let answers = [
        format!("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{text}\r\n", text.len()),
        "HTTP/1.1 403 Forbidden\r\nContent-Length: 20\r\n\r\n{\"code\":\"forbidden\"}".to_owned(),
    ];
    std::thread::spawn(move || {
        for (answer, (_, mut stream)) in answers.iter().zip(listener.incoming().flatten().filter_map(request)) {
            stream.write_all(answer.as_bytes()).expect("the command listens");
        }
    });
    let output = lockstep(&["tail", "--gateway", &address]).args(flags).output().expect("it ends");
    (String::from_utf8_lossy(&output.stdout).into_owned(), super::said(&output))
}

fn events() -> [Value; 3] {
    let at = "2023-11-14T22:13:20.000001Z";
    [
        json!({"id": "1-1-0", "type": "message_posted", "at": at, "user": "ada", "message": message("a\nb\u{9b}2J")}),
        json!({"id": "1-2-0", "type": "reset"}),
        json!({"id": "1-3-0", "type": "of_a_later_release", "at": at, "user": "bob", "extra": [1]}),
    ]
}

#[test]
fn json_is_one_whole_event_a_line_and_safe_for_a_terminal() {
    let (printed, error) = follow(&["--json"], &events());
    let lines: Vec<Value> = printed.lines().map(|line| serde_json::from_str(line).expect("a line is JSON")).collect();
    assert_eq!(lines, events(), "{error}");
    assert!(printed.contains(r"a\nb\u009b2J"), "{printed}");
}

#[test]
fn without_json_a_reset_is_a_warning() {
    let (printed, error) = follow(&[], &events());
    assert!(printed.starts_with("22:13:20  #general  ada  a\n") && !printed.contains("reset"), "{printed}");
    assert!(error.starts_with("lockstep: some events are not stored any more"), "{error}");
}
