//! The names of a server, and the tables `[acme]` and `[backup]`.

use super::layers::Layers;
use super::{Settings, SettingsError};
use lockstep_net::forms::public_name;
use lockstep_outgoing::acme::Wanted;
use serde::Deserialize;
use std::net::SocketAddr;
use std::path::PathBuf;
use url::Url;

/// The `[acme]` table: a certificate that the gateways order themselves.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AcmeSettings {
    pub enabled: bool,
    pub directory: String,
    pub email: String,
    pub http_port: u16,
    /// Earlier values of `gateway.url`.
    pub former_urls: Vec<String>,
}

/// The `[backup]` table: the nightly backups of `lockstep serve`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupSettings {
    /// Empty turns them off.
    pub dir: PathBuf,
    /// In UTC.
    pub hour: u8,
    pub keep: usize,
}

impl Settings {
    /// The certificate to order, and the port for its challenges.
    pub fn acme(&self) -> Option<(Wanted, SocketAddr)> {
        let AcmeSettings { enabled, directory, email, http_port, .. } = self.acme.clone();
        if !enabled {
            return None;
        }
        let host = certifiable_host(&self.gateway.url)?;
        Some((Wanted { host, directory, email }, SocketAddr::new(self.gateway.listen.ip(), http_port)))
    }

    /// The URL that leads to this machine alone. It lies below the team's name, so browsers count both as one site.
    pub fn machine_url(&self) -> Option<String> {
        let subdomain = &self.gateway.subdomain;
        (!subdomain.is_empty()).then(|| self.gateway.url.replacen("://", &format!("://{subdomain}."), 1))
    }

    /// The hosts of `acme.former_urls`, except today's.
    pub fn former_hosts(&self) -> Vec<String> {
        let own = certifiable_host(&self.gateway.url);
        let hosts = self.acme.former_urls.iter().filter_map(|url| certifiable_host(url));
        hosts.filter(|host| Some(host) != own.as_ref()).collect()
    }
}

/// The host of a URL, if an authority can certify it.
pub fn certifiable_host(url: &str) -> Option<String> {
    public_name(url).filter(|host| url.starts_with("https:") && host.contains('.'))
}

/// The ACME library panics at other addresses.
pub fn is_acme_directory(text: &str) -> bool {
    let is_plain = text.len() < 2_000 && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"-._~:/[]".contains(&b));
    is_plain
        && Url::parse(text)
            .is_ok_and(|url| url.host_str().is_some_and(|host| text.starts_with(&format!("https://{host}"))))
}

/// The rule of `is_subdomain`, for errors.
pub const SUBDOMAIN_RULE: &str = "only the part before the team's name, such as 2 for 2.chat.example.com: \
    up to 63 characters of a-z, 0-9 and inner hyphens";

/// An empty text means none.
pub fn is_subdomain(text: &str) -> bool {
    let is_plain = text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-');
    is_plain && text.len() <= 63 && text.trim_matches('-') == text
}

fn check_subdomain(layers: &Layers) -> Result<(), SettingsError> {
    let key = "gateway.subdomain";
    if !is_subdomain(layers.text(key)) {
        return Err(layers.refused(key, key, SUBDOMAIN_RULE));
    }
    if !layers.is_empty(key) && public_name(layers.text("gateway.url")).is_none() {
        return Err(layers.refused(key, key, "an empty text, because `gateway.url` has no name in the DNS"));
    }
    Ok(())
}

pub(super) fn check(layers: &Layers) -> Result<(), SettingsError> {
    check_subdomain(layers)?;
    let rules = [
        ("gateway.url", certifiable_host(layers.text("gateway.url")).is_some(), "https:// and a name in the DNS"),
        ("gateway.tls_certificate", layers.is_empty("gateway.tls_certificate"), "an empty text"),
        ("acme.directory", is_acme_directory(layers.text("acme.directory")), "an address with https://"),
    ];
    match rules.iter().find(|(_, fits, _)| !fits && layers.is_true("acme.enabled")) {
        Some((key, _, allowed)) => Err(layers.refused(key, key, &format!("{allowed}, because `acme.enabled` is set"))),
        None => Ok(()),
    }
}
