//! `lockstep init`: writes all that a new cluster needs: settings, a secret, certificates of its own authority, and
//! systemd units.
//!
//! Each process has a folder with all of its files. The folder has the same path on the machine where the process runs.

use crate::cli::common::CommandError;
use crate::cli::common::settings_file::SETTINGS_FILE;
use crate::cli::server::unit::{PROGRAMS, UNPRIVILEGED_PORT_MIN, Unit, installed_program};
use clap::Args;
use lockstep_console::output::say;
use lockstep_console::typed_path;
use lockstep_setup::authority::Authority;
use std::fmt::Display;
use std::fs;
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const NODE_PORT: u16 = 7101;
const CLIENT_PORT: u16 = 8080;
const HTTPS_PORT: u16 = 443;
/// How far a gateway's witness is from its client port, and the metrics of a process from its peer port.
const SECOND_PORT_OFFSET: u16 = 100;
/// The authority's certificate for browsers and programs.
const CLIENTS_FILE: &str = "authority-for-clients.pem";

#[derive(Debug, Args)]
pub struct Arguments {
    /// The directory for the files, such as /var/lib/lockstep. It must be new or empty
    #[arg(value_parser = typed_path())]
    dir: PathBuf,
    /// The hosts of the data nodes, separated by commas. Nodes on the same host need different ports, such as
    /// 10.0.0.1:7102
    #[arg(long, value_name = "HOST", value_delimiter = ',', required = true, value_parser = parse_endpoint(NODE_PORT))]
    nodes: Vec<HostPort>,
    /// The hosts of the gateways. Clients connect to port 8080, unless you give another port
    #[arg(long, value_name = "HOST", value_delimiter = ',', required = true, value_parser = parse_endpoint(CLIENT_PORT))]
    gateways: Vec<HostPort>,
}

/// Where a process runs.
#[derive(Clone, Debug, PartialEq, Eq)]
struct HostPort {
    host: String,
    port: u16,
}

impl HostPort {
    /// The listen address. A host name other than `localhost` gives the wildcard address, because it may stand for
    /// several addresses of the machine.
    fn listen(&self, port: u16) -> String {
        let ip = self.host.parse::<IpAddr>().unwrap_or(match self.host.as_str() {
            "localhost" => Ipv4Addr::LOCALHOST.into(),
            _ => Ipv4Addr::UNSPECIFIED.into(),
        });
        SocketAddr::from((ip, port)).to_string()
    }

    fn address(&self, port: u16) -> String {
        if self.host.contains(':') { format!("[{}]:{port}", self.host) } else { format!("{}:{port}", self.host) }
    }

    /// Browsers leave the default port out of an origin.
    fn url(&self) -> String {
        let url = format!("https://{}", self.address(self.port));
        url.strip_suffix(&format!(":{HTTPS_PORT}")).unwrap_or(&url).to_owned()
    }

    /// The port of the witness or of the metrics. Beside a privileged port, it is the same as beside `default`.
    fn second_port(&self, default: u16) -> u16 {
        let first = if self.port < UNPRIVILEGED_PORT_MIN { default } else { self.port };
        first.saturating_add(SECOND_PORT_OFFSET)
    }

    /// Metrics need no secret, so only this machine may read them until the operator decides otherwise.
    fn metrics_listen(&self, port: u16) -> SocketAddr {
        let own = self.host.parse().ok().filter(IpAddr::is_loopback);
        SocketAddr::new(own.unwrap_or(Ipv4Addr::LOCALHOST.into()), port)
    }
}

fn parse_endpoint(default: u16) -> impl Fn(&str) -> Result<HostPort, String> + Clone + Send + Sync + 'static {
    move |typed| {
        let typed = typed.trim();
        let url = url::Url::parse(&format!("http://{typed}")).ok().filter(|url| url.path() == "/");
        let host = if typed.contains('/') { None } else { url.as_ref().and_then(url::Url::host_str) };
        let host = host.ok_or_else(|| format!("{typed:?} is not a host, such as 10.0.0.1 or db1.example.com:7101"))?;
        let port = match typed.rsplit_once(':') {
            Some((_, port)) if !port.contains(']') => {
                port.parse().map_err(|_| format!("{port:?} is not a port number"))?
            }
            _ => default,
        };
        Ok(HostPort { host: host.trim_matches(['[', ']']).to_owned(), port })
    }
}

/// A process. `own` holds its settings as TOML, without the table `[cluster]`.
struct Member {
    name: String,
    command: &'static str,
    endpoint: HostPort,
    own: String,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { dir, nodes, gateways } = arguments;
    refuse_duplicates(nodes, gateways)?;
    let dir = std::path::absolute(dir).map_err(|error| failed(dir, &error))?;
    if fs::read_dir(&dir).is_ok_and(|mut entries| entries.next().is_some()) {
        return Err(CommandError::new(format!("{} is not empty; name a new folder", dir.display())));
    }
    let members = members(&dir, nodes, gateways);
    let secret = lockstep_setup::generate_secret()?;
    let authority = Authority::new(&gateways.iter().map(|gateway| gateway.host.as_str()).collect::<Vec<_>>())?;
    write_public(&dir, &authority)?;
    for (file, text) in [("authority.pem", &authority.certificate), ("authority-key.pem", &authority.key)] {
        write(&dir.join("authority").join(file), text)?;
    }
    let seeds: Vec<_> = nodes.iter().map(|node| node.address(node.port)).collect();
    for member in &members {
        let folder = dir.join(&member.name);
        let (certificate, key) = authority.issue(&member.name, &member.endpoint.host)?;
        let unit =
            Unit { name: &member.name, command: member.command, folder: &folder, port_min: member.endpoint.port };
        let files = [
            ("secret", secret.clone() + "\n"),
            ("authority.pem", authority.certificate.clone()),
            ("certificate.pem", certificate),
            ("key.pem", key),
            (SETTINGS_FILE, settings(&folder, member, &seeds)),
            (&unit.file_name(), unit.text(installed_program().unwrap_or(PROGRAMS[0]).as_ref())),
        ];
        files.iter().try_for_each(|(file, text)| write(&folder.join(file), text))?;
    }
    next_steps(&dir, &members);
    Ok(ExitCode::SUCCESS)
}

/// The ports of all data nodes, gateways and witnesses.
fn all_endpoints(nodes: &[HostPort], gateways: &[HostPort]) -> Vec<HostPort> {
    let witness = |gateway: &HostPort| HostPort { port: gateway.second_port(CLIENT_PORT), ..gateway.clone() };
    nodes.iter().chain(gateways).cloned().chain(gateways.iter().map(witness)).collect()
}

fn refuse_duplicates(nodes: &[HostPort], gateways: &[HostPort]) -> Result<(), CommandError> {
    let mut all = all_endpoints(nodes, gateways);
    while let Some(one) = all.pop() {
        if all.contains(&one) {
            let address = one.address(one.port);
            return Err(CommandError::new(format!(
                "two processes would use {address}; give them ports, such as {}",
                one.address(one.port.saturating_add(1))
            )));
        }
    }
    Ok(())
}

fn members(dir: &Path, nodes: &[HostPort], gateways: &[HostPort]) -> Vec<Member> {
    let taken = all_endpoints(nodes, gateways);
    let metrics = |endpoint: &HostPort, port: u16| {
        let is_taken = taken.contains(&HostPort { port, ..endpoint.clone() });
        if is_taken { String::new() } else { format!("\n[metrics]\nlisten = \"{}\"\n", endpoint.metrics_listen(port)) }
    };
    let node = |(id, endpoint): (u32, &HostPort)| {
        let name = format!("node-{id}");
        let mut own = format!(
            "[node]\nid = {id}\ndata_dir = {:?}\nlisten = {:?}\naddress = {:?}\n",
            dir.join(&name).join("data"),
            endpoint.listen(endpoint.port),
            endpoint.address(endpoint.port)
        );
        own += &metrics(endpoint, endpoint.second_port(NODE_PORT));
        Member { name, command: "node", endpoint: endpoint.clone(), own }
    };
    let gateway = |(number, endpoint): (u32, &HostPort)| {
        let name = format!("gateway-{number}");
        let witness = endpoint.second_port(CLIENT_PORT);
        let folder = dir.join(&name);
        let mut own = format!(
            "[gateway]\nname = {name:?}\nlisten = {:?}\nurl = {:?}\ntls_certificate = {:?}\ntls_key = {:?}\n\
             require_accounts = true\n\n[witness]\ndata_dir = {:?}\nlisten = {:?}\naddress = {:?}\n",
            endpoint.listen(endpoint.port),
            endpoint.url(),
            folder.join("certificate.pem"),
            folder.join("key.pem"),
            folder.join("data"),
            endpoint.listen(witness),
            endpoint.address(witness)
        );
        own += &metrics(endpoint, witness.saturating_add(SECOND_PORT_OFFSET));
        Member { name, command: "gateway", endpoint: endpoint.clone(), own }
    };
    (1..).zip(nodes).map(node).chain((1..).zip(gateways).map(gateway)).collect()
}

fn settings(folder: &Path, member: &Member, seeds: &[String]) -> String {
    let file = |name: &str| folder.join(name);
    format!(
        "# {}. `lockstep init` wrote this. Every other key has its default.\n\n{}\n[cluster]\nseeds = {seeds:?}\nsecret_file = {:?}\n\
         tls_certificate = {:?}\ntls_key = {:?}\ntls_authority = {:?}\ntls_required = true\n",
        member.name,
        member.own,
        file("secret"),
        file("certificate.pem"),
        file("key.pem"),
        file("authority.pem")
    )
}

fn failed(path: &Path, error: &dyn Display) -> CommandError {
    CommandError::new(format!("{} cannot be written: {error}", path.display()))
}

/// Writes a new file that only its owner can read.
fn write(path: &Path, text: &str) -> Result<(), CommandError> {
    let written = || {
        if let Some(folder) = path.parent() {
            fs::DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
        }
        let mut file = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
        file.write_all(text.as_bytes())
    };
    written().map_err(|error| failed(path, &error))
}

/// Creates the top folder with the one file that everybody may read. The services must be able to pass through it.
fn write_public(dir: &Path, authority: &Authority) -> Result<(), CommandError> {
    let file = dir.join(CLIENTS_FILE);
    let is_new = !dir.exists();
    let written = || {
        fs::create_dir_all(dir)?;
        if is_new {
            fs::set_permissions(dir, fs::Permissions::from_mode(0o755))?;
        }
        fs::write(&file, &authority.certificate_for_clients)?;
        fs::set_permissions(&file, fs::Permissions::from_mode(0o644))
    };
    written().map_err(|error| failed(&file, &error))
}

fn next_steps(dir: &Path, members: &[Member]) {
    let dir = dir.display();
    let start = |kind: &str| {
        for Member { name, command, endpoint, .. } in members.iter().filter(|member| member.command == kind) {
            say(format_args!("  lockstep {command} --config {dir}/{name}/{SETTINGS_FILE}    # {}", endpoint.host));
        }
    };
    say(format_args!("{dir} has a folder for each process. Move each folder to the same path on its machine."));
    say(
        "With systemd, `sudo lockstep service install --folder FOLDER` starts a process as a service, instead of its command below.",
    );
    say("\n1. Start the data nodes:\n");
    start("node");
    say("\n2. Start the gateways. They serve only clients who have signed in:\n");
    start("gateway");
    say("\n3. Add the first admin:\n");
    say(format_args!("  lockstep user add admin --admin --config {dir}/node-1/{SETTINGS_FILE}"));
    say(format_args!("\nBrowsers and programs trust the gateways with {dir}/{CLIENTS_FILE}."));
    say(format_args!("Keep {dir}/authority in a safe place: it makes certificates for later processes."));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_is_a_host_with_or_without_a_port() {
        let read = |typed: &str| parse_endpoint(7101)(typed).map(|endpoint| (endpoint.host, endpoint.port));
        assert_eq!(read("10.0.0.1"), Ok(("10.0.0.1".to_owned(), 7101)));
        assert_eq!(read(" db1.example.com:80 "), Ok(("db1.example.com".to_owned(), 80)));
        assert_eq!(read("[::1]"), Ok(("::1".to_owned(), 7101)));
        assert_eq!(read("[::1]:9"), Ok(("::1".to_owned(), 9)));
        for typed in ["", "a b", "http://a", "a/b", "a:port", "a:99999"] {
            assert!(read(typed).is_err(), "{typed:?}");
        }
    }
}
