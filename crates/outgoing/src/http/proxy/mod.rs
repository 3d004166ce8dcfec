//! The operator's proxy: its address, its credentials, and the hosts that do not use it.
//!
//! HTTPS passes through a tunnel. Most proxies open tunnels only to port 443, so they forward plain HTTP instead.

mod exceptions;
mod health;
#[cfg(test)]
mod tests;
mod tunnel;

use crate::Secret;
use data_encoding::BASE64;
use exceptions::Exception;
use health::History;
use percent_encoding::percent_decode_str;
use std::fmt;
use std::sync::Mutex;
use url::Url;

/// It does not repeat the wrong address, which may have a password.
const FORM: &str = "write the proxy as http://HOST:PORT, or as http://USER:PASSWORD@HOST:PORT with special characters \
                    percent-encoded. SOCKS and https:// do not work";

/// A proxy as the operator has written it.
#[derive(Clone, Debug)]
pub struct ProxySettings {
    pub url: Secret,
    /// Each is like an entry of `NO_PROXY`.
    pub exceptions: Vec<String>,
    /// Replaces the password of `url`.
    pub password: Option<Secret>,
    /// The operator trusts the proxy to look names up, and to refuse private addresses.
    pub resolves: bool,
}

impl ProxySettings {
    pub fn means_none(text: &str) -> bool {
        ["none", "off", ""].contains(&text.trim().to_lowercase().as_str())
    }

    /// Takes a URL, or the word `environment`.
    pub fn read(text: &str) -> Result<Self, String> {
        if text.trim().eq_ignore_ascii_case("environment") {
            return Self::of_variables(|name| std::env::var(name).ok());
        }
        Ok(Self::at(text))
    }

    fn at(url: &str) -> Self {
        Self { url: Secret(url.trim().to_owned()), exceptions: Vec::new(), password: None, resolves: false }
    }

    fn of_variables(variable: impl Fn(&str) -> Option<String>) -> Result<Self, String> {
        let first = |names: [&str; 2]| names.into_iter().filter_map(&variable).find(|text| !text.trim().is_empty());
        let url = first(["https_proxy", "HTTPS_PROXY"]).ok_or(
            "HTTPS_PROXY is not set, and sudo and systemd do not pass it on. Set it, or write the proxy's URL",
        )?;

        // Other programs share this variable, and have forms of their own.
        let list = first(["no_proxy", "NO_PROXY"]).unwrap_or_default();
        let known = exceptions::entries(&list).filter(|entry| Exception::parse(entry).is_some());
        Ok(Self { exceptions: known.map(str::to_owned).collect(), ..Self::at(&url) })
    }
}

#[derive(Debug)]
pub struct Proxy {
    /// `host:port`
    address: String,
    /// The value of `Proxy-Authorization`.
    pub(super) authorization: Option<Secret>,
    exceptions: Vec<Exception>,
    pub(super) resolves: bool,
    history: Mutex<History>,
}

impl Proxy {
    pub fn new(settings: &ProxySettings) -> Result<Self, String> {
        let Secret(text) = &settings.url;
        let scheme = if text.contains("://") { "" } else { "http://" };
        let url = Url::parse(&format!("{scheme}{text}")).map_err(|_| FORM)?;
        if url.scheme() != "http" || url.path() != "/" || url.query().is_some() || url.fragment().is_some() {
            return Err(FORM.to_owned());
        }
        if url.username().is_empty() && settings.password.is_some() {
            return Err("a password needs a user. Write the proxy as http://USER@HOST:PORT".to_owned());
        }

        let mut all = Vec::new();
        for list in &settings.exceptions {
            all.extend(exceptions::parse(list)?);
        }

        Ok(Self {
            address: format!("{}:{}", url.host_str().ok_or(FORM)?, url.port().unwrap_or(80)),
            authorization: authorization(&url, settings.password.as_ref()),
            exceptions: all,
            resolves: settings.resolves,
            history: Mutex::default(),
        })
    }

    pub fn check_exceptions(list: &str) -> Result<(), String> {
        exceptions::parse(list).map(drop)
    }

    pub(super) fn serves(&self, host: &str, port: u16) -> bool {
        !exceptions::is_direct(&self.exceptions, host, port)
    }
}

impl fmt::Display for Proxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the proxy {}", self.address)
    }
}

fn authorization(url: &Url, password: Option<&Secret>) -> Option<Secret> {
    if url.username().is_empty() && url.password().is_none() {
        return None;
    }

    let mut pair = Vec::from_iter(percent_decode_str(url.username()));
    pair.push(b':');
    match password {
        Some(Secret(text)) => pair.extend(text.bytes()),
        None => pair.extend(percent_decode_str(url.password().unwrap_or_default())),
    }
    Some(Secret(format!("Basic {}", BASE64.encode(&pair))))
}
