//! Parses a gateway's address as a person types it. A wrong address is refused before anything is sent.

use crate::Error;
use std::fmt;
use url::{Host, ParseError, Url};

/// The gateway that is asked when none is named.
const DEFAULT: &str = "http://127.0.0.1:8080";

/// The address of one gateway.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Gateway {
    /// Host and port, as in the header `Host`.
    name: String,
    /// The host as the resolver takes it: an IPv6 address has no brackets.
    host: String,
    port: u16,
    is_tls: bool,
    /// The prefix of every path, without a trailing slash.
    prefix: String,
}

impl Gateway {
    /// Reads an address: `http://127.0.0.1:8080`, `https://chat.example`, or short `chat.example:8080`, `:8080`, `8080`.
    ///
    /// # Errors
    /// [`Error::Invalid`] when it is no such address.
    pub fn parse(text: &str) -> Result<Self, Error> {
        let wrong = |why: String| Error::Invalid(format!("{text}: {why}"));
        if let Some(scheme) = broken_scheme(text.trim()) {
            return Err(wrong(format!("{scheme} is not a URL scheme; a URL begins with http:// or https://")));
        }
        let url = Url::parse(&whole(text)).map_err(|error| wrong(explain(text, error)))?;
        let is_tls = match url.scheme() {
            "http" => false,
            "https" => true,
            other => return Err(wrong(format!("{other} is not supported; use http:// or https://"))),
        };
        // The URL parser would silently use the scheme's default port.
        if authority(text).ends_with(':') {
            return Err(wrong("no port follows the colon; a URL looks like http://127.0.0.1:8080".to_owned()));
        }
        let (Some(host), Some(port @ 1..)) = (url.host(), url.port_or_known_default()) else {
            return Err(wrong("0 is not a valid port; a port is a number from 1 to 65535".to_owned()));
        };
        let name = url.port().map_or_else(|| host.to_string(), |port| format!("{host}:{port}"));
        let host = match host {
            Host::Ipv6(address) => address.to_string(),
            Host::Ipv4(_) | Host::Domain(_) => host.to_string(),
        };
        Ok(Self { name, host, port, is_tls, prefix: url.path().trim_end_matches('/').to_owned() })
    }

    /// Reads addresses with commas between them.
    ///
    /// # Errors
    /// [`Error::Invalid`] when one is wrong, or there is none.
    pub fn parse_list(text: &str) -> Result<Vec<Self>, Error> {
        let parts = text.split(',').map(str::trim).filter(|part| !part.is_empty());
        let gateways: Vec<_> = parts.map(Self::parse).collect::<Result<_, _>>()?;
        if gateways.is_empty() { Err(Error::Invalid("no gateway is named".to_owned())) } else { Ok(gateways) }
    }

    /// The gateways of this list, or else of the variable `LOCKSTEP_GATEWAY`, or else `http://127.0.0.1:8080`.
    ///
    /// An empty text stands for the default: scripts pass variables that are not set.
    ///
    /// # Errors
    /// [`Error::Invalid`] when an address is wrong.
    pub fn named_or_default(named: Option<&str>) -> Result<Vec<Self>, Error> {
        let text = named.map(str::to_owned).or_else(|| std::env::var("LOCKSTEP_GATEWAY").ok());
        Self::parse_list(text.as_deref().filter(|text| !text.trim().is_empty()).unwrap_or(DEFAULT))
    }

    /// Host and port.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The host as a resolver takes it, and the port.
    pub fn socket_address(&self) -> (&str, u16) {
        (&self.host, self.port)
    }

    /// Whether connections use TLS.
    pub fn is_tls(&self) -> bool {
        self.is_tls
    }

    /// The path prefix, for a gateway behind a proxy.
    pub fn prefix(&self) -> &str {
        &self.prefix
    }
}

impl fmt::Display for Gateway {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = if self.is_tls { "https" } else { "http" };
        write!(f, "{scheme}://{}{}", self.name, self.prefix)
    }
}

/// Adds a missing scheme, and the local host if only a port is given.
fn whole(text: &str) -> String {
    let text = text.trim();
    let is_port = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
    match text {
        _ if text.contains("://") => text.to_owned(),
        _ if is_port => format!("http://127.0.0.1:{text}"),
        _ if text.starts_with(':') => format!("http://127.0.0.1{text}"),
        _ => format!("http://{text}"),
    }
}

/// Finds a mistyped scheme, as in `http//h`, which would otherwise be parsed as a host.
fn broken_scheme(text: &str) -> Option<&str> {
    let (name, path) = text.split_at(text.find('/')?);
    let rest = path.trim_start_matches('/');
    let name = name.trim_end_matches(':');
    let is_http = ["http", "https"].iter().any(|scheme| name.eq_ignore_ascii_case(scheme));
    let is_broken = !text.contains("://") && (is_http || (path.starts_with("//") && !rest.is_empty()));
    is_broken.then(|| &text[..text.len() - rest.len()])
}

/// Host and port as they were typed.
fn authority(text: &str) -> &str {
    let rest = text.split_once("://").map_or(text, |(_, rest)| rest);
    rest.split(['/', '?', '#']).next().unwrap_or(rest).trim()
}

fn explain(text: &str, error: ParseError) -> String {
    if error != ParseError::InvalidPort {
        return format!("{error}; a URL looks like http://127.0.0.1:8080");
    }
    let authority = authority(text);
    let after_host = authority.rsplit(']').next().unwrap_or(authority);
    let port = after_host.split_once(':').map_or(after_host, |(_, port)| port).trim();
    format!("{port} is not a valid port; a port is a number from 1 to 65535")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Result<String, String> {
        Gateway::parse(text).map(|gateway| gateway.to_string()).map_err(|error| error.to_string())
    }

    #[test]
    fn gateways_are_typed_in_many_ways() {
        for typed in ["127.0.0.1:8080", " http://127.0.0.1:8080/ ", "http://127.0.0.1:8080", ":8080", "8080"] {
            assert_eq!(read(typed), Ok("http://127.0.0.1:8080".to_owned()), "{typed:?}");
        }
        assert_eq!(read("https://Chat.example/team/"), Ok("https://chat.example/team".to_owned()));
        for typed in ["localhost", "http", "http:8080/team", "h/http", "h//"] {
            assert!(read(typed).is_ok(), "{typed:?}: {:?}", read(typed));
        }
        let six = Gateway::parse("http://[::1]:8080").expect("an address");
        assert_eq!((six.name(), six.host.as_str(), six.port), ("[::1]:8080", "::1", 8_080));
        assert_eq!(Gateway::parse("https://x").map(|gateway| gateway.port), Ok(443));
    }

    #[test]
    fn a_wrong_address_is_refused_with_the_part_that_is_wrong() {
        for (typed, port) in [
            ("127.0.0.1:99999", "99999"),
            ("99999", "99999"),
            ("http://a:1x/y", "1x"),
            ("a:1;b:2", "1;b:2"),
            ("[::1]:x", "x"),
        ] {
            let why = format!("{typed}: {port} is not a valid port; a port is a number from 1 to 65535");
            assert_eq!(read(typed), Err(why));
        }
        for typed in ["127.0.0.1:", "http://127.0.0.1:", "https://h:/team", "[::1]:", ":", "http://http://h:1"] {
            let why = format!("{typed}: no port follows the colon; a URL looks like http://127.0.0.1:8080");
            assert_eq!(read(typed), Err(why));
        }
        for (typed, scheme) in
            [("http//127.0.0.1:28080", "http//"), ("HTTPS/h", "HTTPS/"), ("http:/h:1", "http:/"), ("htp//h:1", "htp//")]
        {
            let why = format!("{typed}: {scheme} is not a URL scheme; a URL begins with http:// or https://");
            assert_eq!(read(typed), Err(why));
        }
        for typed in ["h:0", "ftp://h", "http://", "http://a b"] {
            assert!(read(typed).is_err(), "{typed:?} was taken for an address");
        }
    }

    #[test]
    fn a_list_has_commas_and_no_empty_places() {
        assert_eq!(Gateway::parse_list("a:1, b:2,,").map(|gateways| gateways.len()), Ok(2));
        assert!(Gateway::parse_list(" ,").is_err());
        for unset in ["", " "] {
            assert_eq!(Gateway::named_or_default(Some(unset)), Gateway::parse_list(DEFAULT), "{unset:?}");
        }
    }
}
