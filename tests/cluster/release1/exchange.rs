//! The text format of recorded requests and answers, and the comparison of answers.
//!
//! In a fixture, `>` begins a line of a request, and `<` a line of its answer. Requests may have placeholders: `{id 1}`
//! is the first message id, `{cursor}` the last cursor, and `{x 9}` nine characters.
//!
//! In answers, placeholders replace ids, times, cursors and addresses, and `N` replaces counters. Texts for people may
//! change.

use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};

/// One answer, with all that changes from run to run replaced.
#[derive(Debug, PartialEq, Eq)]
pub struct Answer {
    status: String,
    headers: BTreeMap<String, String>,
    body: Value,
}

/// A request, and the answer that release 1 gave.
pub struct Exchange {
    pub request: Vec<String>,
    pub answer: Vec<String>,
}

/// The exchanges of a fixture.
pub fn parse(text: &str) -> Vec<Exchange> {
    let block = |block: &str| {
        let of = |mark: &str| {
            let lines = block.lines().filter_map(|line| line.strip_prefix(mark));
            lines.map(|line| line.strip_prefix(' ').unwrap_or(line).to_owned()).collect::<Vec<_>>()
        };
        Exchange { request: of(">"), answer: of("<") }
    };
    text.split("\n\n").map(block).filter(|exchange| !exchange.request.is_empty()).collect()
}

/// Headers that say nothing, or change with the body.
const LEFT_OUT: [&str; 2] = ["date", "content-length"];
/// The fields of an error that `docs/api.md` leaves free.
const FOR_PEOPLE: [&str; 2] = ["body.title", "body.detail"];

/// Headers whose value is a number that changes from run to run.
const COUNTED: [&str; 3] = ["lockstep-view", "lockstep-index", "lockstep-copies"];

impl Answer {
    pub fn parse(lines: &[String]) -> Self {
        let (status, rest) = lines.split_first().expect("an answer begins with its status");
        let end = rest.iter().position(String::is_empty).unwrap_or(rest.len());
        let header = |line: &String| line.split_once(": ").map(|(name, value)| (name.to_owned(), value.to_owned()));
        let body = rest.get(end + 1).map_or(Value::Null, |line| serde_json::from_str(line).expect("JSON"));
        Self { status: status.clone(), headers: rest[..end].iter().filter_map(header).collect(), body }
    }

    /// The lines of a fixture.
    pub fn lines(&self) -> Vec<String> {
        let headers = self.headers.iter().map(|(name, value)| format!("{name}: {value}"));
        std::iter::once(self.status.clone()).chain(headers).chain([String::new(), self.body.to_string()]).collect()
    }

    /// Whether release 1 could not read the request, and today's program carries it out, or says more about it.
    fn is_understood_in(&self, other: &Self) -> bool {
        let status = |answer: &Self| answer.status.split(' ').next().and_then(|status| status.parse::<u16>().ok());
        let was_unreadable = matches!(status(self), Some(400 | 405 | 415));
        was_unreadable && matches!(status(other), Some(200..=299 | 422))
    }

    /// Lists the parts of this answer that `other` lacks or has changed. `other` may have more, and may accept a
    /// request that was unreadable.
    pub fn missing_in(&self, other: &Self) -> Vec<String> {
        let mut missing = Vec::new();
        if self.is_understood_in(other) {
            return missing;
        }
        if self.status != other.status {
            missing.push(format!("status {} is {} now", self.status, other.status));
        }
        for (name, value) in &self.headers {
            if other.headers.get(name) != Some(value) {
                missing.push(format!("header {name}: {value} is {:?} now", other.headers.get(name)));
            }
        }
        compare("body", &self.body, &other.body, &mut missing);
        missing
    }
}

/// Whether a field is a sentence for people, which may change. The text of a message may not.
fn is_prose(place: &str, name: &str) -> bool {
    match name {
        "title" | "detail" => true,
        "text" | "cause" => !place.starts_with("body.message"),
        _ => false,
    }
}

fn compare(place: &str, old: &Value, new: &Value, missing: &mut Vec<String>) {
    match (old, new) {
        (Value::Object(old), Value::Object(new)) => {
            for (name, value) in old {
                match new.get(name) {
                    Some(Value::String(_)) if value.is_string() && is_prose(place, name) => {}
                    Some(found) => compare(&format!("{place}.{name}"), value, found, missing),
                    None => missing.push(format!("{place}.{name} is gone")),
                }
            }
        }
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            let pairs = old.iter().zip(new).enumerate();
            pairs.for_each(|(at, (old, new))| compare(&format!("{place}[{at}]"), old, new, missing));
        }
        (old, new) if old == new => {}
        // The texts of an error are for people, and may change.
        (Value::String(_), Value::String(_)) if FOR_PEOPLE.contains(&place) => {}
        (old, new) => missing.push(format!("{place} was {old} and is {new}")),
    }
}

/// One client, with the ids and the cursor from earlier answers.
pub struct Session {
    address: SocketAddr,
    ids: Vec<String>,
    cursor: String,
}

impl Session {
    pub fn new(address: SocketAddr) -> Self {
        Self { address, ids: Vec::new(), cursor: String::new() }
    }

    /// Sends a request over a connection of its own.
    pub fn send(&mut self, request: &[String]) -> Answer {
        let encoded = self.encode(request);
        let mut stream = TcpStream::connect(self.address).expect("the gateway listens");
        let _ = stream.write_all(encoded.as_bytes()); // The gateway may close the connection early.
        let mut answer = Vec::new();
        let _ = stream.read_to_end(&mut answer); // The same.
        self.decode(&String::from_utf8(answer).expect("UTF-8"))
    }

    fn encode(&self, request: &[String]) -> String {
        let lines: Vec<_> = request.iter().map(|line| self.fill(line)).collect();
        let end = lines.iter().position(String::is_empty).unwrap_or(lines.len());
        let body = lines.get(end + 1).map_or("", String::as_str);
        let mut head = format!("{} HTTP/1.1\r\nHost: test\r\nConnection: close\r\n", lines[0]);
        lines[1..end].iter().for_each(|line| head += &format!("{line}\r\n"));
        if !head.contains("Content-Length") {
            head += &format!("Content-Length: {}\r\n", body.len());
        }
        format!("{head}\r\n{body}")
    }

    /// Puts values in the places of `{id 1}`, `{cursor}` and `{x 9}`.
    fn fill(&self, line: &str) -> String {
        let mut filled = line.replace("{cursor}", &self.cursor);
        for (place, id) in self.ids.iter().enumerate() {
            filled = filled.replace(&format!("{{id {}}}", place + 1), id);
        }
        let Some((before, rest)) = filled.split_once("{x ") else { return filled };
        let (count, after) = rest.split_once('}').expect("a closed brace");
        format!("{before}{}{after}", "x".repeat(count.parse().expect("a number")))
    }

    fn decode(&mut self, answer: &str) -> Answer {
        let (head, body) = answer.split_once("\r\n\r\n").expect("a whole answer");
        let mut lines = head.split("\r\n");
        let status = lines.next().and_then(|line| line.split(' ').nth(1)).expect("a status").to_owned();
        let header = |line: &str| {
            let (name, value) = line.split_once(':').expect("a header");
            let name = name.to_ascii_lowercase();
            let value = if COUNTED.contains(&name.as_str()) { "N" } else { value.trim() };
            (name, value.to_owned())
        };
        let mut headers: BTreeMap<_, _> = lines.map(header).collect();
        headers.retain(|name, _| !LEFT_OUT.contains(&name.as_str()));
        let body = match serde_json::from_str(body) {
            Ok(json) => self.replace("", json),
            Err(_) => metrics(body),
        };
        Answer { status, headers, body }
    }

    /// Replaces what changes from run to run, in the value of a field.
    fn replace(&mut self, field: &str, value: Value) -> Value {
        match value {
            Value::Object(fields) => {
                let replaced = fields.into_iter().map(|(name, value)| (name.clone(), self.replace(&name, value)));
                Value::Object(replaced.collect())
            }
            Value::Array(items) => Value::Array(items.into_iter().map(|item| self.replace(field, item)).collect()),
            Value::String(text) => Value::String(self.replace_text(field, text)),
            Value::Null | Value::Bool(_) | Value::Number(_) => value,
        }
    }

    fn replace_text(&mut self, field: &str, text: String) -> String {
        if field == "next" {
            self.cursor = text;
            return "a cursor".to_owned();
        }
        if is_like(&text, "0000000000.000000") {
            let known = self.ids.iter().position(|id| *id == text);
            let place = known.unwrap_or(self.ids.len());
            if known.is_none() {
                self.ids.push(text);
            }
            return format!("id {}", place + 1);
        }
        let is_time = text.get(..19).is_some_and(|time| is_like(time, "0000-00-00T00:00:00"));
        let is_address = text.strip_prefix("127.0.0.1:").is_some_and(|port| port.parse::<u16>().is_ok());
        if is_time {
            "a time".to_owned()
        } else if is_address {
            "an address".to_owned()
        } else {
            text
        }
    }
}

/// Whether a text has digits where the pattern has zeros, and else the same.
fn is_like(text: &str, pattern: &str) -> bool {
    let same = |(c, like): (u8, u8)| if like == b'0' { c.is_ascii_digit() } else { c == like };
    text.len() == pattern.len() && text.bytes().zip(pattern.bytes()).all(same)
}

/// The names and types of the metrics on a Prometheus page. Other text stays unchanged.
fn metrics(text: &str) -> Value {
    let kinds = text.lines().filter_map(|line| line.strip_prefix("# TYPE ")?.split_once(' '));
    let kinds = kinds.map(|(name, kind)| (name.to_owned(), Value::String(kind.to_owned())));
    let kinds: Map<String, Value> = kinds.collect();
    if kinds.is_empty() { Value::String(text.to_owned()) } else { Value::Object(kinds) }
}
