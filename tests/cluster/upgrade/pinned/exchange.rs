//! The text format of recorded requests and answers, and the comparison of answers.
//!
//! In a fixture, `>` begins a line of a request, and `<` a line of its answer. Requests may have placeholders: `{id 1}`
//! is the first id that an answer had, `{conversation 1}` the first private conversation, and `{x 9}` nine characters.
//! `{id}`, `{cursor}`, `{token}`, `{link}`, `{cookie}`, `{picture}`, `{secret}` and `{recovery}` are the newest of their
//! kind, as `{client}`, `{request}`, `{code}` and `{assistant}` of OAuth are, and `{key}` and `{since}`.
//! `{position}` is that of the first read, and `{totp}` the current code for `{secret}`. A test may add others.
//!
//! In answers, placeholders replace ids, times, cursors, secrets and addresses, and `N` replaces counters. Texts for
//! people may change.

use super::texts::{calendar, metrics, ntfy};
use crate::support::gate::WIDE;
use lockstep_chat::ChannelName;
use lockstep_protocol::feed::Position;
use ring::hmac;
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::{Instant, UNIX_EPOCH};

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
/// The fields of an error that `docs/build/api.md` leaves free.
const FOR_PEOPLE: [&str; 4] = ["body.title", "body.detail", "body.error.message", "body.response_metadata.messages[0]"];
/// In the formats of monitoring tools, these have a fixed phrase, or a sentence with advice after a semicolon.
const ERRORS_FOR_SOURCES: [&str; 3] = ["body.error", "body.errors[0]", "body.message"];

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

    /// Whether the old release could not read the request, and today's program carries it out, or says more about it.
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
            // A later release may have more scopes.
            let has_scopes = |now: &str| value.split(',').all(|scope| now.split(',').any(|known| known == scope));
            let fits = |now: &String| match name.as_str() {
                "x-oauth-scopes" => has_scopes(now),
                // A browser kept files after its sign-out.
                "cache-control" if value == "private, no-cache" => now == value || now == "private, no-store",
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
        "description" | "instructions" => place.starts_with("body.result"),
        "text" | "cause" => !place.contains(".message"),
        _ => false,
    }
}

/// No other list has a number as its cursor.
fn is_audit_number(place: &str) -> bool {
    place == "body.next" || (place.starts_with("body.entries[") && place.ends_with("].number"))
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
        // A later release may warn of more.
        (Value::Array(old), Value::Array(new))
            if place == "body.warnings" && old.iter().all(|one| new.contains(one)) => {}
        (Value::Array(old), Value::Array(new)) if old.len() == new.len() => {
            let pairs = old.iter().zip(new).enumerate();
            pairs.for_each(|(at, (old, new))| compare(&format!("{place}[{at}]"), old, new, missing));
        }
        (old, new) if old == new => {}
        // Later releases record more in the audit trail, such as backups. So its entries may have higher numbers.
        (Value::Number(old), Value::Number(new)) if is_audit_number(place) && new.as_u64() > old.as_u64() => {}
        // Release 3 gave a newcomer the whole history of a default channel as unread.
        (Value::Null, Value::String(_)) if place.starts_with("body.conversations[") && place.ends_with("].read") => {}
        // The texts of an error are for people, and may change.
        (Value::String(_), Value::String(_)) if FOR_PEOPLE.contains(&place) => {}
        (Value::String(old), Value::String(_)) if ERRORS_FOR_SOURCES.contains(&place) && old.contains("; ") => {}
        (old, new) => missing.push(format!("{place} was {old} and is {new}")),
    }
}

/// Fields that differ from run to run.
const RANDOM: [&str; 11] = [
    "api_url",
    "app_token",
    "bot_token",
    "client_id_issued_at",
    "expires_in",
    "key",
    "qr",
    "signing_secret",
    "uri",
    "verification_token",
    "webhook_secret",
];

const OWN_ADDRESS: &str = "an address of the gateway";

/// A stream of events is read up to the message with this text.
const LAST_TEXT: &str = "the end";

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
        let _ = stream.write_all(encoded.as_bytes()); // The gateway may close the connection early.
        let (mut stream, mut answer) = (BufReader::new(stream), String::new());
        let (begin, is_last) = (Instant::now(), |line: &str| line.starts_with("data: ") && line.contains(LAST_TEXT));
        while stream.read_line(&mut answer).is_ok_and(|bytes| bytes > 0) && !answer.lines().last().is_some_and(is_last)
        {
            assert!(begin.elapsed() < WIDE, "{}: the answer does not end:\n{answer}", request[0]);
        }
        self.decode(&answer)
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
        if filled.contains("{totp}") {
            filled = filled.replace("{totp}", &one_time_code(&self.values["secret"]));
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
            (name.to_ascii_lowercase(), value.trim().to_owned())
        };
        let removes_cookie = |(name, value): &(String, String)| name == "set-cookie" && value.contains("Max-Age=0");
        let mut headers: BTreeMap<_, _> = lines.map(header).filter(|header| !removes_cookie(header)).collect();
        self.replace_headers(&mut headers);
        let body = match serde_json::from_str(body) {
            Ok(json) => self.replace("", json),
            Err(_) if body.contains("\ndata: ") => self.replace("", events(body)),
            Err(_) if head.contains("application/x-ndjson") => self.replace("", ntfy(body)),
            Err(_) if body.starts_with("BEGIN:VCALENDAR") => calendar(body),
            Err(_) => metrics(body),
        };
        Answer { status, headers, body }
    }

    fn replace_headers(&mut self, headers: &mut BTreeMap<String, String>) {
        if let [Some(view), Some(index), None] = COUNTED.map(|name| headers.get(name)) {
            self.values.entry("position".to_owned()).or_insert_with(|| format!("{view}-{index}"));
        }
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
            _ if RANDOM.contains(&field) && !value.is_null() => {
                self.keep(field, value.as_str().unwrap_or_default());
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
            // A later release may have more tools for assistants.
            Value::Array(tools) if field == "tools" => {
                let by_name = tools.into_iter().map(|tool| (tool["name"].as_str().expect("a name").to_owned(), tool));
                Value::Object(by_name.collect())
            }
            // The last line of a tool's result is its data.
            Value::String(text) if field == "text" && text.ends_with('}') => {
                let data = text.lines().last().and_then(|line| line.parse().ok());
                data.map_or(Value::String(text), |data| self.replace("", data))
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
        let is_address = text.strip_prefix("127.0.0.1:").is_some_and(|port| port.parse::<u16>().is_ok());
        match field {
            "next" => self.keep("cursor", &text),
            "since" => self.keep("since", &text),
            "requestId" => self.keep("request", &text),
            "token" => self.keep("token", &text),
            "client_id" => self.keep("client", &text),
            "request" => self.keep("request", &text),
            "url" if text.contains("?code=") => self.keep("code", text.split(['=', '&']).nth(1).unwrap_or_default()),
            "access_token" => self.keep("assistant", &text),
            "link" | "url" => self.keep("link", text.rsplit(['/', '#']).next().unwrap_or_default()),
            "picture" => self.keep("picture", text.rsplit('/').next().unwrap_or_default()),
            "markdown" => text.lines().next().unwrap_or_default().to_owned(),
            "name" if text.starts_with("alert-") && text.ends_with(".md") => "the name of an export".to_owned(),
            "factor_secret" => self.keep("secret", &text),
            "recovery_codes" => self.keep("recovery", &text),
            _ if is_like(&text, "0000000000.000000") => {
                if !self.ids.contains(&text) {
                    self.keep("id", &text);
                }
                format!("id {}", number_of(&mut self.ids, text))
            }
            _ if ChannelName::new(&text).is_ok_and(|name| name.is_private()) => {
                format!("conversation {}", number_of(&mut self.conversations, text))
            }
            _ if is_time => "a time".to_owned(),
            _ if self.is_own_address(&text) => OWN_ADDRESS.to_owned(),
            "id" if text.len() == 36 && text.split('-').count() == 5 => "a UUID".to_owned(),
            "text" if text.contains("https://meet.example.org/") => "a link to a room".to_owned(),
            _ if is_address => "an address".to_owned(),
            "id" if text.parse::<Position>().is_ok() => "a position".to_owned(),
            _ => text,
        }
    }
}

/// The current code of an authenticator app (RFC 6238).
fn one_time_code(secret: &str) -> String {
    let secret = data_encoding::BASE32_NOPAD.decode(secret.as_bytes()).expect("Base32");
    let step = UNIX_EPOCH.elapsed().expect("a time").as_secs() / 30;
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &secret), &step.to_be_bytes());
    let tag = tag.as_ref();
    let bytes = tag[usize::from(tag[19] & 15)..].first_chunk().expect("4 of 20 bytes");
    format!("{:06}", (u32::from_be_bytes(*bytes) & 0x7fff_ffff) % 1_000_000)
}

/// The place of a value, from 1. A new value is added.
fn number_of(known: &mut Vec<String>, value: String) -> usize {
    let place = known.iter().position(|other| *other == value).unwrap_or(known.len());
    if place == known.len() {
        known.push(value);
    }
    place + 1
}

/// The first event of each type in a stream, by type. So a later release may add types.
fn events(stream: &str) -> Value {
    let mut first = Map::new();
    for line in stream.lines().filter_map(|line| line.strip_prefix("data: ")) {
        let mut event: Value = line.parse().expect("an event is JSON");
        // An event shows its subject as it is when the gateway hears of the event. Only these fields never change.
        let is_fixed =
            |field: &str| ["id", "channel", "user", "posted_at", "name", "created_at", "handle"].contains(&field);
        for subject in event.as_object_mut().expect("an object").values_mut().filter_map(Value::as_object_mut) {
            subject.retain(|field, _| is_fixed(field));
        }
        first.entry(event["type"].as_str().expect("a type").to_owned()).or_insert(event);
    }
    Value::Object(first)
}

/// Whether a text has digits where the pattern has zeros, and else the same.
fn is_like(text: &str, pattern: &str) -> bool {
    let same = |(c, like): (u8, u8)| if like == b'0' { c.is_ascii_digit() } else { c == like };
    text.len() == pattern.len() && text.bytes().zip(pattern.bytes()).all(same)
}
