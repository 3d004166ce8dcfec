//! The forms of texts that both the settings and requests have: origins, host names and networks.

use ipnet::IpNet;
use std::net::IpAddr;
use url::{Host, Url};

/// An origin as browsers write it: in lower case, without the usual port. None when the text is no origin, or has a
/// path.
pub fn origin(text: &str) -> Option<String> {
    let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"))?;
    let is_bare = url.path() == "/" && url.query().is_none() && url.fragment().is_none();
    (is_bare && url.username().is_empty() && url.password().is_none()).then(|| url.origin().ascii_serialization())
}

/// The host of a URL, unless it is an IP address or a name of this machine. Nobody can point those elsewhere.
pub fn public_name(url: &str) -> Option<String> {
    let url = Url::parse(url).ok()?;
    let Host::Domain(name) = url.host()? else { return None };
    let name = name.trim_end_matches('.');
    (name != "localhost" && !name.ends_with(".localhost")).then(|| name.to_owned())
}

/// An address, or a network such as `10.1.0.0/16`.
pub fn network(text: &str) -> Option<IpNet> {
    text.parse().ok().or_else(|| text.parse::<IpAddr>().ok().map(IpNet::from))
}
