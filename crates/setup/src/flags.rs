//! The flags of `serve` and `join`. `lockstep service` takes the same ones.
//!
//! A flag that is saved as a setting needs its key in `keys`, so that it beats the variable of that setting.

use crate::folder::Folder;
use crate::network::is_own;
use crate::proxy::ProxyFlags;
use clap::builder::TypedValueParser;
use clap::{Args, ValueEnum};
use lockstep_chat::{Invalid, UserName};
use lockstep_console::typed_path;
use lockstep_gateway::service::webhook_account::refuse_handle;
use lockstep_net::forms::origin;
use lockstep_settings::{SUBDOMAIN_RULE, is_acme_directory, is_subdomain};
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct Serve {
    /// The host name that people open, such as chat.example.com [default: unchanged, initially only 127.0.0.1:8080]
    #[arg(value_name = "HOST", value_parser = url)]
    pub(crate) url: Option<String>,
    /// The username of the first admin. It cannot be changed later [default: admin]
    #[arg(long, value_name = "HANDLE", value_parser = handle)]
    pub admin: Option<UserName>,
    /// Run behind a reverse proxy at this IP address, which handles HTTPS and forwards requests to port 8080. No
    /// certificate is ordered
    #[arg(long, value_name = "IP", value_delimiter = ',', requires = "url", conflicts_with = "certificate")]
    pub(crate) proxy: Vec<IpAddr>,
    /// Use this PEM certificate, with its chain, instead of ordering one
    #[arg(long, value_name = "FILE", value_parser = absolute(), requires_all = ["url", "key"])]
    pub(crate) certificate: Option<PathBuf>,
    /// The private key for --certificate
    #[arg(long, value_name = "FILE", value_parser = absolute(), requires = "certificate")]
    pub(crate) key: Option<PathBuf>,
    /// The ACME directory of the certificate authority. By ordering a certificate, you accept its terms [default: Let's
    /// Encrypt]
    #[arg(long, value_name = "URL", value_parser = directory)]
    pub(crate) acme_directory: Option<String>,
    /// The contact email address for the certificate authority
    #[arg(long, value_name = "ADDRESS")]
    pub(crate) acme_email: Option<String>,
    /// Also trust the certificate authorities in this PEM file for outgoing connections, such as to --acme-directory
    #[arg(long, value_name = "FILE", value_parser = absolute())]
    pub(crate) trust: Option<PathBuf>,
    /// The port for the ACME challenge, and for redirects to HTTPS [default: 80]
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1..))]
    pub(crate) http_port: Option<u16>,
    #[command(flatten)]
    pub machine: Machine,
}

#[derive(Debug, Args)]
pub struct Join {
    /// The code that `lockstep join-code` printed on a machine of the cluster
    pub(crate) code: String,
    /// Run only one part on this machine [default: both]
    #[arg(long, value_name = "PART", value_enum)]
    pub(crate) only: Option<Part>,
    #[command(flatten)]
    pub machine: Machine,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Part {
    /// A data node: holds a copy of all data
    Node,
    /// A gateway: serves clients, and votes in elections
    Gateway,
}

#[derive(Debug, Args)]
pub struct Machine {
    /// The folder for settings and data [default: for root the service's or /var/lib/lockstep, else
    /// ~/.local/share/lockstep]
    #[arg(long, value_parser = absolute())]
    pub dir: Option<PathBuf>,
    /// Make a backup in this folder every night
    #[arg(long, value_name = "DIR", value_parser = absolute())]
    pub(crate) backups: Option<PathBuf>,
    /// Also serve at NAME.HOST, which must point to this machine alone
    ///
    /// The web app switches to this name when another machine fails. An empty value removes the subdomain.
    #[arg(long, value_name = "NAME", value_parser = subdomain)]
    pub(crate) subdomain: Option<String>,
    /// The port for browsers and API clients [default: 443 on all interfaces with HTTPS, else 8080]
    #[arg(long, value_name = "IP:PORT")]
    pub(crate) listen: Option<SocketAddr>,
    /// How the other machines of the cluster reach this one [default: taken from this machine's routes]
    #[arg(long, value_name = "HOST", value_parser = own_host)]
    pub(crate) address: Option<String>,
    /// The first of three ports for the other machines. Local metrics use this port plus 100 [default: 7101]
    #[arg(long, value_name = "PORT", value_parser = clap::value_parser!(u16).range(1_024..=65_000))]
    pub(crate) peer_port: Option<u16>,
    #[command(flatten)]
    pub outgoing: Box<ProxyFlags>,
}

/// The keys whose flag is given.
pub(crate) fn given(flags: &[(bool, &[&'static str])]) -> Vec<&'static str> {
    flags.iter().filter(|(is_given, _)| *is_given).flat_map(|(_, keys)| keys.iter().copied()).collect()
}

impl Serve {
    /// The settings that the given flags decide. For a setting that a flag only gives a default, such as the port of a
    /// host, a variable still counts.
    pub fn keys(&self) -> Vec<&'static str> {
        let has_proxy = !self.proxy.is_empty();
        let own = given(&[
            (self.url.is_some(), &["gateway.url"]),
            (has_proxy, &["gateway.forwarding_proxies"]),
            (has_proxy || self.certificate.is_some(), &["acme.enabled", "gateway.tls_certificate", "gateway.tls_key"]),
            (self.acme_directory.is_some(), &["acme.directory"]),
            (self.acme_email.is_some(), &["acme.email"]),
            (self.trust.is_some(), &["outgoing.tls_authority"]),
            (self.http_port.is_some(), &["acme.http_port"]),
        ]);
        [own, self.machine.keys()].concat()
    }
}

impl Join {
    /// The settings that the given flags decide.
    pub fn keys(&self) -> Vec<&'static str> {
        let own = given(&[
            (self.only == Some(Part::Node), &["gateway.name"]),
            (self.only == Some(Part::Gateway), &["node.id"]),
        ]);
        [own, self.machine.keys()].concat()
    }
}

impl Machine {
    /// The settings that the given flags decide.
    pub fn keys(&self) -> Vec<&'static str> {
        let own = given(&[
            (self.backups.is_some(), &["backup.dir"]),
            (self.subdomain.is_some(), &["gateway.subdomain"]),
            (self.listen.is_some(), &["gateway.listen"]),
            (self.address.is_some() || self.peer_port.is_some(), &["node.address", "witness.address"]),
            (self.peer_port.is_some(), &["node.listen", "witness.listen"]),
        ]);
        [own, self.outgoing.keys()].concat()
    }

    pub fn folder(&self) -> Folder {
        self.dir.clone().map_or_else(Folder::usual, Folder)
    }
}

/// Settings are text, and are read in other working directories.
fn absolute() -> impl TypedValueParser<Value = PathBuf> {
    typed_path().try_map(|path| {
        std::path::absolute(path).ok().filter(|path| path.to_str().is_some()).ok_or("choose a path in UTF-8")
    })
}

fn handle(typed: &str) -> Result<UserName, Invalid> {
    let user = UserName::handle(typed.trim_start_matches('@'))?;
    refuse_handle(&user).map(|()| user)
}

fn is_plain(text: &str, signs: &[u8]) -> bool {
    (1..=253).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric() || signs.contains(&b))
}

fn url(typed: &str) -> Result<String, &'static str> {
    let url = origin(&format!("https://{}", typed.trim().trim_start_matches("https://").trim_end_matches('.')));
    url.filter(|url| is_plain(url, b"-.:/[]"))
        .ok_or("write a host name without http:// and without a path, such as chat.example.com")
}

fn subdomain(typed: &str) -> Result<String, String> {
    Some(typed.trim().to_lowercase()).filter(|name| is_subdomain(name)).ok_or(format!("write {SUBDOMAIN_RULE}"))
}

fn directory(typed: &str) -> Result<String, &'static str> {
    is_acme_directory(typed).then(|| typed.to_owned()).ok_or("write the URL of an ACME directory, with https://")
}

fn own_host(typed: &str) -> Result<String, &'static str> {
    match typed.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(ip) if is_own(ip) && !ip.is_unspecified() => Ok(ip.to_string()),
        Ok(_) => Err("this machine does not have that address. Choose one that `ip address` shows, or a host name"),
        Err(_) if is_plain(typed, b"-.") => Ok(typed.to_lowercase()),
        Err(_) => Err("write an IP address or a host name, without a port"),
    }
}
