//! The text format of recorded requests and answers, and the comparison of answers.
//!
//! In a fixture, `>` begins a line of a request, and `<` a line of its answer. Requests may have placeholders: `{id 1}`
//! is the first id that an answer had, and `{conversation 1}` the first private conversation. `{id}`, `{cursor}`,
//! `{link}`, `{cookie}`, `{picture}` and `{key}` are the newest of their kind. A test may add others.
//!
//! In answers, placeholders replace ids, times, cursors, secrets and addresses, and `N` replaces counters. Texts for
//! people may change.

use crate::support::gate::WIDE;
use lockstep_chat::ChannelName;
use serde_json::Value;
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

/// A request, and the answer that an old release gave.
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

    /// Lists the parts of this answer that `other` lacks or has changed. `other` may have more.
    pub fn missing_in(&self, other: &Self) -> Vec<String> {
        let mut missing = Vec::new();
        if self.status != other.status {
            missing.push(format!("status {} is {} now", self.status, other.status));
        }
        for (name, value) in &self.headers {
            // A later release may have more scopes.
            let has_scopes = |now: &str| value.split(',').all(|scope| now.split(',').any(|known| known == scope));
            let fits = |now: &String| match name.as_str() {
                "x-oauth-scopes" => has_scopes(now),
                // A browser kept files after its sign-out.
                "cache-control" if value == "private, no-cache" => now == value || now == "private, no-store",
                // A later release may add parameters, such as a charset.
                "content-type" | "content-disposition" => {
                    value.split("; ").all(|part| now.split("; ").any(|known| known == part))
                }
                _ => now == value,
            };
            if !other.headers.get(name).is_some_and(fits) {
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
        "text" | "cause" => !place.contains(".message"),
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
        // Release 3 gave a newcomer the whole history of a default channel as unread.
        (Value::Null, Value::String(_)) if place.starts_with("body.conversations[") && place.ends_with("].read") => {}
        (old, new) => missing.push(format!("{place} was {old} and is {new}")),
    }
}

const OWN_ADDRESS: &str = "an address of the gateway";

/// One client, with the values from earlier answers.
pub struct Session {
    address: SocketAddr,
    ids: Vec<String>,
    conversations: Vec<String>,
    /// The values of placeholders without a number, by name.
    pub values: BTreeMap<String, String>,
}

impl Session {
    pub fn new(address: SocketAddr) -> Self {
        Self { address, ids: Vec::new(), conversations: Vec::new(), values: BTreeMap::new() }
    }

    /// Sends a request over a connection of its own.
    pub fn send(&mut self, request: &[String]) -> Answer {
        let encoded = self.encode(request);
        let mut stream = TcpStream::connect(self.address).expect("the gateway listens");
        stream.set_read_timeout(Some(WIDE)).expect("a limit");
        stream.write_all(encoded.as_bytes()).expect("the gateway takes the request");

        let mut answer = Vec::new();
        let _ = stream.read_to_end(&mut answer); // After a refusal, the gateway may reset the connection.
        self.decode(&String::from_utf8_lossy(&answer))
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

    /// Puts values in the places of the placeholders.
    fn fill(&self, line: &str) -> String {
        let mut filled = line.to_owned();
        for (name, value) in &self.values {
            filled = filled.replace(&format!("{{{name}}}"), value);
        }
        for (kind, values) in [("id", &self.ids), ("conversation", &self.conversations)] {
            for (number, value) in (1..).zip(values) {
                filled = filled.replace(&format!("{{{kind} {number}}}"), value);
            }
        }
        filled
    }

    fn decode(&mut self, answer: &str) -> Answer {
        let (head, body) = answer.split_once("\r\n\r\n").expect("a whole answer");
        let mut lines = head.split("\r\n");
        let status = lines.next().and_then(|line| line.split(' ').nth(1)).expect("a status").to_owned();
        let header = |line: &str| {
            let (name, value) = line.split_once(':').expect("a header");
            (name.to_ascii_lowercase(), value.trim().to_owned())
        };
        let removes_cookie = |(name, value): &(String, String)| name == "set-cookie" && value.contains("Max-Age=0");
        let mut headers: BTreeMap<_, _> = lines.map(header).filter(|header| !removes_cookie(header)).collect();
        self.replace_headers(&mut headers);
        let body = match serde_json::from_str(body) {
            Ok(json) => self.replace("", json),
            Err(_) => Value::String(body.to_owned()),
        };
        Answer { status, headers, body }
    }

    fn replace_headers(&mut self, headers: &mut BTreeMap<String, String>) {
        headers.retain(|name, _| !LEFT_OUT.contains(&name.as_str()));
        for (name, value) in headers {
            if COUNTED.contains(&name.as_str()) {
                "N".clone_into(value);
            } else if name == "set-cookie" {
                *value = self.keep("cookie", value.split(';').next().unwrap_or_default());
            } else if self.is_own_address(value) {
                OWN_ADDRESS.clone_into(value);
            } else if let Some(id) = self.ids.iter().find(|id| value.contains(*id)) {
                *value = value.replace(id, "an id");
            }
        }
    }

    fn is_own_address(&self, text: &str) -> bool {
        text.starts_with(&format!("http://{}/", self.address))
    }

    /// Keeps a value for later requests, and returns its placeholder.
    fn keep(&mut self, kind: &str, value: &str) -> String {
        self.values.insert(kind.to_owned(), value.to_owned());
        format!("a {kind}")
    }

    /// Replaces what changes from run to run, in the value of a field.
    fn replace(&mut self, field: &str, value: Value) -> Value {
        match value {
            // Gateways record the use of a token in the background.
            _ if ["used_at", "seen_at"].contains(&field) => Value::String("a time or null".to_owned()),
            Value::String(key) if field == "key" => {
                self.keep(field, &key);
                Value::String("a random value".to_owned())
            }
            // A later release has added this id to an alert. It would shift the numbers of all later ids.
            Value::Object(mut alert) if alert.contains_key("turn") && alert.contains_key("revision") => {
                alert.remove("revision");
                self.replace(field, Value::Object(alert))
            }
            // Their number depends on the day of the week.
            Value::Array(items) if ["gaps", "shifts"].contains(&field) => {
                Value::Array(items.into_iter().take(1).map(|item| self.replace(field, item)).collect())
            }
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
        let is_time = text.get(..19).is_some_and(|time| is_like(time, "0000-00-00T00:00:00"));
        match field {
            "next" => self.keep("cursor", &text),
            "requestId" => self.keep("request", &text),
            "link" | "url" => self.keep("link", text.rsplit(['/', '#']).next().unwrap_or_default()),
            "picture" => self.keep("picture", text.rsplit('/').next().unwrap_or_default()),
            _ if is_like(&text, "0000000000.000000") => {
                if !self.ids.contains(&text) {
                    self.keep("id", &text);
                }
                format!("id {}", number_of(&mut self.ids, text))
            }
            _ if ChannelName::new(&text).is_ok_and(|name| name.is_generated()) => {
                format!("conversation {}", number_of(&mut self.conversations, text))
            }
            _ if is_time => "a time".to_owned(),
            _ if self.is_own_address(&text) => OWN_ADDRESS.to_owned(),
            "id" if text.len() == 36 && text.split('-').count() == 5 => "a UUID".to_owned(),
            _ => text,
        }
    }
}

/// The place of a value, from 1. A new value is added.
fn number_of(known: &mut Vec<String>, value: String) -> usize {
    let place = known.iter().position(|other| *other == value).unwrap_or(known.len());
    if place == known.len() {
        known.push(value);
    }
    place + 1
}

/// Whether a text has digits where the pattern has zeros, and else the same.
fn is_like(text: &str, pattern: &str) -> bool {
    let same = |(c, like): (u8, u8)| if like == b'0' { c.is_ascii_digit() } else { c == like };
    text.len() == pattern.len() && text.bytes().zip(pattern.bytes()).all(same)
}
