//! Parses a value in all the ways that people write it: `True`, `"15000"`, `INFO`, `localhost:8080`.
//!
//! An unambiguous value is accepted. Any other is refused, and the error shows the right form.

use super::BOUNDS;
use super::toml_file::RawValue;
use config::ValueKind;
use lockstep_net::forms::{network, origin};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use toml::de::DeValue;

/// The type of a key's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Form {
    Flag,
    Number,
    Text,
    /// A file or a directory (`paths.rs`).
    Path,
    /// Where a process listens.
    Listen,
    /// How others reach a process.
    Address,
    Level,
    Texts,
    Addresses,
    Origins,
    TurnUrls,
    /// IP addresses, and networks of them.
    Networks,
    /// How browsers reach a server.
    Url,
}

/// The texts and lists that have a more specific form. `*` stands for every table.
const FORMS: &[(&str, Form)] = &[
    ("*.data_dir", Form::Path),
    ("backup.dir", Form::Path),
    ("*.secret_file", Form::Path),
    ("mail.password_file", Form::Path),
    ("outgoing.allowed_hosts", Form::Addresses),
    ("outgoing.proxy_password_file", Form::Path),
    ("*.listen", Form::Listen),
    ("*.address", Form::Address),
    ("calls.addresses", Form::Addresses),
    ("calls.web_addresses", Form::Addresses),
    ("calls.turn_urls", Form::TurnUrls),
    ("calls.turn_secret_file", Form::Path),
    ("cluster.seeds", Form::Addresses),
    ("gateway.data_nodes", Form::Addresses),
    ("gateway.allowed_origins", Form::Origins),
    ("acme.former_urls", Form::Origins),
    ("gateway.forwarding_proxies", Form::Networks),
    ("gateway.sign_in_proxies", Form::Networks),
    ("*.tls_certificate", Form::Path),
    ("*.tls_key", Form::Path),
    ("*.tls_authority", Form::Path),
    ("gateway.url", Form::Url),
    ("logger.level", Form::Level),
];

/// The values of `logger.level`.
const LEVELS: [&str; 6] = ["off", "error", "warn", "info", "debug", "trace"];

impl Form {
    /// The form of a key: that of its default, or a narrower one.
    pub(super) fn of(key: &str, default: &RawValue) -> Self {
        let name = key.split_once('.').map_or(key, |(_, name)| name);
        let is_it = |pattern: &str| pattern == key || pattern.strip_prefix("*.") == Some(name);
        let narrower = FORMS.iter().find(|(pattern, _)| is_it(pattern)).map(|(_, form)| *form);
        narrower.unwrap_or(match default {
            RawValue::Bare(text) if text.parse::<bool>().is_ok() => Self::Flag,
            RawValue::Bare(_) => Self::Number,
            RawValue::Text(_) | RawValue::Table => Self::Text,
            RawValue::List(_) => Self::Texts,
        })
    }

    /// None if the value is invalid or ambiguous.
    pub(super) fn read(self, written: &RawValue) -> Option<ValueKind> {
        match (self, written) {
            (Self::Flag, RawValue::Bare(text) | RawValue::Text(text)) => flag(text).map(ValueKind::Boolean),
            (Self::Number, RawValue::Bare(text) | RawValue::Text(text)) => parse_integer(text).map(ValueKind::I64),
            (Self::Path, RawValue::Text(text)) => Some(ValueKind::String(text.clone())),
            (Self::Text, RawValue::Text(text)) => Some(ValueKind::String(unquote(text).to_owned())),
            (Self::Level, RawValue::Text(text)) => level(text).map(ValueKind::String),
            (Self::Listen, RawValue::Text(text)) => listen(unquote(text)).map(ValueKind::String),
            (Self::Address, RawValue::Text(text)) => {
                Some(unquote(text)).filter(|text| is_address(text)).map(|text| text.to_owned().into())
            }
            (Self::Url, RawValue::Text(text)) => origin(unquote(text)).map(ValueKind::String),
            (Self::Texts, written) => texts(written).map(ValueKind::from),
            (Self::Addresses, written) => {
                texts(written).filter(|all| all.iter().all(|text| is_address(text))).map(ValueKind::from)
            }
            (Self::Origins, written) => {
                texts(written).filter(|all| all.iter().all(|text| origin(text).is_some())).map(ValueKind::from)
            }
            (Self::TurnUrls, written) => {
                texts(written).filter(|all| all.iter().all(|text| is_turn_url(text))).map(ValueKind::from)
            }
            (Self::Networks, written) => {
                texts(written).filter(|all| all.iter().all(|text| network(text).is_some())).map(ValueKind::from)
            }
            _ => None,
        }
    }

    /// The right form, for an error.
    pub(super) fn allowed(self, key: &str, written: &RawValue) -> String {
        match self {
            Self::Flag => "true or false".to_owned(),
            Self::Number => BOUNDS.iter().find(|bound| bound.key == key).map_or_else(String::new, |b| b.allowed()),
            Self::Text => "a text in quotes".to_owned(),
            Self::Path => "a path in quotes".to_owned(),
            Self::Listen => listen_allowed(written),
            Self::Address => "a host and its port, such as \"db-1:7101\"".to_owned(),
            Self::Url => {
                "how browsers reach this gateway, without a path, such as \"https://chat.example.com\"".to_owned()
            }
            Self::Level => format!("one of {}", LEVELS.join(", ")),
            Self::Texts => "a list of texts, such as [\"a\", \"b\"]; in a variable: a,b".to_owned(),
            Self::Origins => "a list of origins, such as [\"https://chat.example.com\"]".to_owned(),
            Self::TurnUrls => "a list of TURN URLs, such as [\"turns:turn.example.com:443?transport=tcp\"]".to_owned(),
            Self::Networks => "a list of IP addresses and networks, such as [\"10.1.0.5\", \"10.2.0.0/16\"]".to_owned(),
            Self::Addresses => {
                "hosts with their ports, such as [\"db-1:7101\", \"db-2:7101\"]; in a variable: db-1:7101,db-2:7101"
                    .to_owned()
            }
        }
    }
}

/// A text without the white space and the quotes that an environment file leaves around it.
pub fn unquote(text: &str) -> &str {
    let text = text.trim();
    let inner = ['"', '\''].iter().find_map(|quote| text.strip_prefix(*quote)?.strip_suffix(*quote));
    inner.map_or(text, str::trim)
}

fn flag(text: &str) -> Option<bool> {
    match unquote(text).to_lowercase().as_str() {
        "true" | "yes" | "on" | "1" => Some(true),
        "false" | "no" | "off" | "0" => Some(false),
        _ => None,
    }
}

/// `15000`, `15_000` or `15000.0`. Exactly three zeros after the point are refused: `10.000` means ten thousand in many
/// countries.
fn parse_integer(text: &str) -> Option<i64> {
    let text = unquote(text).replace('_', "");
    let (number, zeros) = text.split_once('.').unwrap_or((&text, "0"));
    let is_whole = !zeros.is_empty() && zeros.len() != 3 && zeros.bytes().all(|b| b == b'0');
    if is_whole { number.parse().ok() } else { None }
}

fn level(text: &str) -> Option<String> {
    let text = unquote(text).to_lowercase();
    let text = if text == "warning" { "warn" } else { &text };
    LEVELS.contains(&text).then(|| text.to_owned())
}

/// `ip:port`. `localhost` is the loopback address.
fn listen(text: &str) -> Option<String> {
    if let Ok(address) = text.parse::<SocketAddr>() {
        return Some(address.to_string());
    }
    let (host, port) = text.rsplit_once(':')?;
    let port = port.parse::<u16>().ok()?;
    host.eq_ignore_ascii_case("localhost").then(|| SocketAddr::from((Ipv4Addr::LOCALHOST, port)).to_string())
}

/// `:8080` and `8080` do not say to which interfaces the port belongs.
fn listen_allowed(written: &RawValue) -> String {
    let port: u16 = match written {
        RawValue::Text(text) | RawValue::Bare(text) => {
            unquote(text).trim_start_matches(['*', ':']).parse().unwrap_or(0)
        }
        RawValue::List(_) | RawValue::Table => 0,
    };
    if port == 0 {
        return "an IP address and a port, such as \"127.0.0.1:8080\"".to_owned();
    }
    format!("\"127.0.0.1:{port}\" for this machine alone, or \"0.0.0.0:{port}\" for every network interface")
}

/// Parses a list. A variable may hold it as a comma-separated text, or in TOML syntax.
fn texts(written: &RawValue) -> Option<Vec<String>> {
    match written {
        RawValue::List(parts) => {
            let parts =
                parts.iter().map(|part| if let RawValue::Text(text) = part { Some(text.as_str()) } else { None });
            Some(parts.collect::<Option<Vec<_>>>()?.into_iter().flat_map(between_commas).collect())
        }
        RawValue::Text(text) if text.trim().starts_with('[') => match DeValue::parse(text.trim()) {
            Ok(list) => texts(&RawValue::new(list.get_ref())),
            Err(_) => None,
        },
        RawValue::Text(text) => Some(between_commas(unquote(text)).collect()),
        RawValue::Bare(_) | RawValue::Table => None,
    }
}

fn between_commas(text: &str) -> impl Iterator<Item = String> {
    text.split(',').map(unquote).filter(|part| !part.is_empty()).map(str::to_owned)
}

/// One URL that a browser refuses would cost it all the others.
fn is_turn_url(text: &str) -> bool {
    let Some((scheme, rest)) = text.split_once(':') else { return false };
    let (server, transport) = rest.split_once("?transport=").unwrap_or((rest, "tcp"));

    matches!((scheme, transport), ("turn", "udp" | "tcp") | ("turns", "tcp"))
        && (is_address(server) || is_address(&format!("{server}:3478")))
}

/// Whether a text has the form `host:port`, with a port above 0. The host need not exist.
pub fn is_address(text: &str) -> bool {
    let Some((host, port)) = text.rsplit_once(':') else { return false };
    let is_name = !host.is_empty() && host.bytes().all(|b| b.is_ascii_alphanumeric() || b"-._".contains(&b));
    let ip = host.strip_prefix('[').and_then(|host| host.strip_suffix(']'));
    let is_ip = ip.is_some_and(|ip| ip.parse::<Ipv6Addr>().is_ok());
    (is_name || is_ip) && port.parse::<u16>().is_ok_and(|port| port > 0)
}
