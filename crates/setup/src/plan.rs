//! Turns flags into the files of a server. Nothing is written until all flags are checked.
//!
//! Each flag becomes a setting, so a later start needs no flags. Settings that no flag concerns stay as they are.

use crate::authority::Signer;
use crate::flags::{Machine, Part, Serve};
use crate::folder::{self, AUTHORITY, AUTHORITY_KEY, Folder};
use crate::keys::{CERTIFICATE, KEY, Keys, SECRET};
use crate::network::{self, LOOPBACK, METRICS_OFFSET, WITNESS_OFFSET, address, host_of};
use crate::portable::Portable;
use crate::{SetupError, certificate, copies, join};
use lockstep_net::tls::{TlsFiles, certificates};
use lockstep_settings::{Changes, Settings, certifiable_host};
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

const PLAIN_PORT: u16 = 8080;
const HTTPS_PORT: u16 = 443;

pub struct Plan {
    pub folder: Folder,
    pub(crate) changes: Changes,
    /// The choices of an existing server that these flags end, as sentences.
    pub losses: Vec<String>,
    /// Each name with its text.
    files: Vec<(String, String)>,
    signer: Signer,
}

/// A host without `--proxy` or `--certificate` makes the server order a certificate.
fn lost_way(flags: &Serve, old: &Settings) -> Option<String> {
    if !flags.proxy.is_empty() || flags.certificate.is_some() || old.acme.enabled {
        return None;
    }

    if let Some(own) = old.gateway_tls() {
        let file = own.certificate.display();
        return Some(format!(
            "the server stops using {file}, and orders a certificate. To keep yours, leave the host out"
        ));
    }

    let proxies = old.gateway.forwarding_proxies.join(", ");
    let port = old.gateway.listen.port();
    (!proxies.is_empty()).then(|| {
        format!(
            "the server leaves port {port}, so the proxy at {proxies} loses it. To keep the proxy, leave the host out"
        )
    })
}

impl Plan {
    /// For a new server, or for the next start of an existing one.
    pub fn of(flags: &Serve) -> Result<Self, SetupError> {
        let folder = flags.machine.folder();
        let mut plan = if folder.has_server() { Self::existing(folder)? } else { Self::first(folder)? };
        let old = plan.settings()?;
        plan.folder.require_data(&old)?;
        let host = flags.machine.address.clone().map_or_else(|| usual_host(flags, &plan.folder, &old), Ok)?;
        if let Some(url) = &flags.url {
            plan.publish(url, flags, &old, network::listen_ip(&host))?;
        }
        plan.set_authority(flags)?;
        plan.place(&host, &flags.machine)?;
        Ok(plan)
    }

    /// For a new server that takes the place of lost ones.
    pub fn restored(flags: &Machine, portable: Portable) -> Result<Self, SetupError> {
        let mut plan = Self::first(flags.folder())?;
        plan.adopt(portable)?;
        let is_public = !plan.settings()?.gateway.url.is_empty();
        let usual = is_public.then(network::main_address).flatten().unwrap_or(LOOPBACK).to_string();
        plan.place(flags.address.as_ref().unwrap_or(&usual), flags)?;
        Ok(plan)
    }

    fn first(folder: Folder) -> Result<Self, SetupError> {
        folder.require_empty()?;
        Ok(Self::fresh(folder, &Keys::generate()?, 1, None))
    }

    /// Takes the settings of another machine, with copies of their files.
    pub(crate) fn adopt(&mut self, Portable { settings, files }: Portable) -> Result<(), SetupError> {
        self.changes.0.extend(settings.0);
        for (key, text) in files {
            self.add_file(&key, &copies::name(&key), text);
        }
        let listen = self.settings()?.gateway.listen;
        if listen.ip().is_unspecified() {
            self.changes.set("gateway.listen", SocketAddr::new(network::all_interfaces(), listen.port()).to_string());
        }
        Ok(())
    }

    fn existing(folder: Folder) -> Result<Self, SetupError> {
        if !folder.0.join(SECRET).exists() && !folder.is_founded() {
            let file = folder.settings();
            return Err(SetupError(format!(
                "{} exists, but the folder has no server, and a first start cannot complete a prepared file. \
                 Move it away, start once, and then add its settings to the new file",
                file.display()
            )));
        }

        let secret = Settings::load_any(&folder.settings())?.0.cluster.secret_file;
        if secret.canonicalize().ok() != folder.0.join(SECRET).canonicalize().ok() {
            let (file, secret) = (folder.settings(), secret.display());
            return Err(SetupError(format!(
                "{} names {secret}, which is in another folder. After a move, correct all its paths",
                file.display()
            )));
        }
        Ok(Self {
            signer: folder.keys()?.signer,
            folder,
            changes: Changes::default(),
            losses: Vec::new(),
            files: Vec::new(),
        })
    }

    pub(crate) fn fresh(folder: Folder, keys: &Keys, number: u32, only: Option<Part>) -> Self {
        let files = vec![(AUTHORITY_KEY.to_owned(), keys.signer.key.clone())];
        let signer = keys.signer.clone();
        let mut plan = Self { folder, changes: Changes::default(), losses: Vec::new(), files, signer };
        plan.add_file("cluster.secret_file", SECRET, keys.secrets_text());
        plan.add_file("cluster.tls_authority", AUTHORITY, keys.authorities_text());
        plan.changes.set("cluster.tls_required", true);
        if only != Some(Part::Gateway) {
            plan.changes.set("node.id", number);
            plan.changes.set("node.data_dir", plan.folder.path("data"));
        }
        if only != Some(Part::Node) {
            plan.changes.set("gateway.name", format!("gateway-{number}"));
            plan.changes.set("witness.data_dir", plan.folder.path("witness"));
        }
        plan
    }

    pub(crate) fn add_file(&mut self, key: &str, name: &str, text: String) {
        self.changes.set(key, self.folder.path(name));
        self.files.push((name.to_owned(), text));
    }

    /// As they will be.
    pub fn settings(&self) -> Result<Settings, SetupError> {
        Ok(self.changes.preview(self.folder.has_server().then(|| self.folder.settings()).as_deref())?)
    }

    /// Chooses between an ordered certificate, a given one, and a proxy.
    fn publish(&mut self, url: &str, flags: &Serve, old: &Settings, own: IpAddr) -> Result<(), SetupError> {
        let has_tls = flags.proxy.is_empty();
        let had_tls = old.acme.enabled || old.gateway_tls().is_some();
        let orders = has_tls && flags.certificate.is_none();
        if orders && certifiable_host(url).is_none() {
            return Err(SetupError(format!(
                "no certificate authority issues a certificate for {url}. Use a name in the DNS, add --certificate \
                 or --proxy, or leave the host out"
            )));
        }
        self.losses.extend(lost_way(flags, old));

        let path = |file: &Option<PathBuf>| file.clone().unwrap_or_default().display().to_string();
        self.changes.set("gateway.url", url);
        self.changes.set("acme.enabled", orders);
        if orders && old.acme.enabled && old.gateway.url != url {
            let former = old.acme.former_urls.iter().chain([&old.gateway.url]).filter(|former| *former != url);
            self.changes.set("acme.former_urls", Vec::from_iter(former.cloned()));
        }
        self.changes.set("gateway.tls_certificate", path(&flags.certificate));
        self.changes.set("gateway.tls_key", path(&flags.key));
        let mut new = self.settings()?;
        // A restart with the same flags must run the data node, even after the certificate has expired.
        if new.gateway_tls() != old.gateway_tls() || old.gateway.url != url {
            new.gateway.forwarding_proxies.clear(); // --certificate ends an earlier --proxy.
            certificate::check(&new)?;
        }
        let proxies = Vec::from_iter(flags.proxy.iter().map(IpAddr::to_string));
        let is_same_way = if has_tls { had_tls } else { !had_tls && old.gateway.forwarding_proxies == proxies };
        if is_same_way && old.gateway.url == url {
            return Ok(());
        }
        let port = url.rsplit(':').next().and_then(|port| port.parse().ok()).unwrap_or(HTTPS_PORT);
        let listen = match &flags.proxy[..] {
            [] => SocketAddr::new(network::all_interfaces(), port),
            [local] if local.is_loopback() => SocketAddr::new(*local, PLAIN_PORT),
            _ => SocketAddr::new(own, PLAIN_PORT),
        };
        self.changes.set("gateway.listen", listen.to_string());
        self.changes.set("gateway.forwarding_proxies", proxies);
        Ok(())
    }

    fn set_authority(&mut self, flags: &Serve) -> Result<(), SetupError> {
        for (key, text) in [("acme.directory", &flags.acme_directory), ("acme.email", &flags.acme_email)] {
            text.iter().for_each(|text| self.changes.set(key, text.as_str()));
        }
        flags.http_port.into_iter().for_each(|port| self.changes.set("acme.http_port", port));
        if let Some(file) = &flags.trust {
            certificates(file).map_err(SetupError)?;
            self.add_file("outgoing.tls_authority", "trusted.pem", folder::read(file)?);
        }
        Ok(())
    }

    /// Gives the machine its addresses, and a certificate for them.
    pub(crate) fn place(&mut self, host: &str, flags: &Machine) -> Result<(), SetupError> {
        let old = self.settings()?;
        let port = flags.peer_port.unwrap_or(old.node.listen.port());
        if host != host_of(&old.node.address) || port != old.node.listen.port() {
            self.set_addresses(host, port, &old);
        }
        flags.listen.iter().for_each(|listen| self.changes.set("gateway.listen", listen.to_string()));
        if let Some(subdomain) = flags.subdomain.as_deref().filter(|new| *new != old.gateway.subdomain) {
            self.changes.set("gateway.subdomain", subdomain);
            certificate::check_names(&self.settings()?)?;
        }
        flags.backups.iter().for_each(|dir| self.changes.set("backup.dir", dir.display().to_string()));
        flags.outgoing.store(&mut self.changes, &old);
        let files = old.cluster_tls().map(|files| TlsFiles { host: Some(host.to_owned()), ..files });
        if files.is_none_or(|files| files.check().is_err() || files.server().is_err()) {
            let (certificate, key) = self.signer.issue(host)?;
            self.add_file("cluster.tls_certificate", CERTIFICATE, certificate);
            self.add_file("cluster.tls_key", KEY, key);
        }
        Ok(())
    }

    fn set_addresses(&mut self, host: &str, port: u16, old: &Settings) {
        let ip = network::listen_ip(host);
        for (table, port) in [("node", port), ("witness", port.saturating_add(WITNESS_OFFSET))] {
            self.changes.set(&format!("{table}.listen"), SocketAddr::new(ip, port).to_string());
            self.changes.set(&format!("{table}.address"), address(host, port));
        }
        let others = old.cluster.seeds.iter().filter(|seed| **seed != old.node.address).cloned();
        self.changes.set("cluster.seeds", Vec::from_iter(others.chain((old.node.id > 0).then(|| address(host, port)))));
        if old.metrics_listen().is_none_or(|listen| listen.ip().is_loopback()) {
            let local = if ip.is_loopback() { ip } else { LOOPBACK };
            self.changes.set("metrics.listen", SocketAddr::new(local, port.saturating_add(METRICS_OFFSET)).to_string());
        }
        if !network::is_own(old.gateway.listen.ip()) {
            self.changes.set("gateway.listen", SocketAddr::new(ip, old.gateway.listen.port()).to_string());
        }
    }

    /// The caller holds the folder's lock. The settings come last, because they mark a whole folder.
    pub fn write(&self) -> Result<(), SetupError> {
        self.files.iter().try_for_each(|(name, text)| self.folder.write(name, text))?;
        self.folder.change_settings(&self.changes)
    }
}

/// A server without a host name opens no port to other machines. Only a single server follows a changed address.
fn usual_host(flags: &Serve, folder: &Folder, old: &Settings) -> Result<String, SetupError> {
    let ip = old.node.listen.ip();
    let is_single = folder.is_single(old);
    if is_single && ip == LOOPBACK && flags.url.is_some() && old.gateway.url.is_empty() {
        return Ok(network::main_address().unwrap_or(LOOPBACK).to_string());
    }
    if network::is_own(ip) {
        return Ok(host_of(old.node_address().as_str()).to_owned());
    }
    let lost = || {
        SetupError(format!(
            "this machine no longer has the address {ip}. Give it back, or name the new one with --address"
        ))
    };
    is_single.then(network::main_address).flatten().map(|ip| ip.to_string()).ok_or_else(lost)
}

/// All ports of a server, each with the way to do without it.
pub fn ports(settings: &Settings) -> Vec<(SocketAddr, &'static str)> {
    let peers = "choose other ports with --peer-port";
    let mut all =
        vec![(settings.node.listen, peers), (settings.witness.listen, peers), (join::listen(settings), peers)];
    all.extend(settings.metrics_listen().map(|listen| (listen, peers)));
    if !settings.gateway.name.is_empty() {
        all.push((settings.gateway.listen, "choose another port with --listen. Behind a web server, use --proxy"));
        all.extend(settings.acme().map(|(_, listen)| (listen, "run Lockstep behind a web server with --proxy")));
    }
    all
}

/// Checks the ports that a server with the `old` settings does not hold, so that it can run meanwhile.
pub fn check_new_ports(old: &Settings, new: &Settings) -> Result<(), SetupError> {
    let held = Vec::from_iter(ports(old).iter().map(|(address, _)| address.port()));
    for (address, other_way) in ports(new) {
        if !held.contains(&address.port()) || !network::is_own(address.ip()) {
            network::listen(address, other_way)?;
        }
    }
    Ok(())
}

pub fn check_ports(settings: &Settings) -> Result<(), SetupError> {
    let all = ports(settings).into_iter().map(|(address, other_way)| network::listen(address, other_way));
    all.collect::<Result<Vec<_>, _>>().map(drop)
}
