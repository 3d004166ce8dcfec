//! `lockstep init`: writes all that a new cluster needs: settings, a secret, certificates of its own authority, and
//! systemd units.
//!
//! Each process has a folder with all of its files. The folder has the same path on the machine where the process runs.

use super::Failure;
use clap::Args;
use lockstep_lab::output::say;
use lockstep_lab::{random_hex, typed_path};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use std::fmt::Display;
use std::fs;
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

const NODE_PORT: u16 = 7101;
const CLIENT_PORT: u16 = 8080;
/// How far the port of a gateway's witness is from its client port.
const WITNESS_OFFSET: u16 = 100;
const SECRET_BYTES: usize = 32;

#[derive(Debug, Args)]
pub struct Arguments {
    /// Where the files go, such as /var/lib/lockstep. It must be new, or empty
    #[arg(value_parser = typed_path())]
    dir: PathBuf,
    /// The hosts of the data nodes, with commas between them. Several on one host need ports, such as 10.0.0.1:7102
    #[arg(long, value_name = "HOST", value_delimiter = ',', required = true, value_parser = parse_endpoint(NODE_PORT))]
    nodes: Vec<Endpoint>,
    /// The hosts of the gateways. Clients use port 8080, or the one that is given
    #[arg(long, value_name = "HOST", value_delimiter = ',', required = true, value_parser = parse_endpoint(CLIENT_PORT))]
    gateways: Vec<Endpoint>,
}

/// Where a process runs.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Endpoint {
    host: String,
    port: u16,
}

impl Endpoint {
    /// The listen address. A host name other than `localhost` gives the wildcard address, because it may stand for
    /// several addresses of the machine.
    fn listen(&self, port: u16) -> String {
        let ip = self.host.parse::<IpAddr>().unwrap_or(match self.host.as_str() {
            "localhost" => Ipv4Addr::LOCALHOST.into(),
            _ => Ipv4Addr::UNSPECIFIED.into(),
        });
        std::net::SocketAddr::from((ip, port)).to_string()
    }

    fn address(&self, port: u16) -> String {
        if self.host.contains(':') { format!("[{}]:{port}", self.host) } else { format!("{}:{port}", self.host) }
    }
}

fn parse_endpoint(default: u16) -> impl Fn(&str) -> Result<Endpoint, String> + Clone + Send + Sync + 'static {
    move |typed| {
        let typed = typed.trim();
        let url = url::Url::parse(&format!("http://{typed}")).ok().filter(|url| url.path() == "/");
        let host = url.as_ref().and_then(url::Url::host_str).filter(|_| !typed.contains('/'));
        let host = host.ok_or_else(|| format!("{typed:?} is not a host, such as 10.0.0.1 or db1.example.com:7101"))?;
        let port = match typed.rsplit_once(':') {
            Some((_, port)) if !port.contains(']') => {
                port.parse().map_err(|_| format!("{port:?} is not a port number"))?
            }
            _ => default,
        };
        Ok(Endpoint { host: host.trim_matches(['[', ']']).to_owned(), port })
    }
}

/// A process. `own` holds its settings as TOML, without the table `[cluster]`.
struct Member {
    name: String,
    command: &'static str,
    endpoint: Endpoint,
    own: String,
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, Failure> {
    let Arguments { dir, nodes, gateways } = arguments;
    refuse_doubles(nodes, gateways)?;
    let dir = std::path::absolute(dir).map_err(|error| failed(dir, &error))?;
    if fs::read_dir(&dir).is_ok_and(|mut entries| entries.next().is_some()) {
        return Err(Failure::new(format!("{} is not empty; name a new folder", dir.display())));
    }
    let members = members(&dir, nodes, gateways);
    let secret = random_hex(SECRET_BYTES)?;
    let authority = Authority::new()?;
    for (file, text) in [("authority.pem", &authority.certificate), ("authority-key.pem", &authority.key)] {
        write(&dir.join("authority").join(file), text)?;
    }
    let seeds: Vec<_> = nodes.iter().map(|node| node.address(node.port)).collect();
    for member in &members {
        let folder = dir.join(&member.name);
        let (certificate, key) = authority.issue(&member.endpoint.host)?;
        let files = [
            ("secret", secret.clone() + "\n"),
            ("authority.pem", authority.certificate.clone()),
            ("certificate.pem", certificate),
            ("key.pem", key),
            ("lockstep.toml", settings(&folder, member, &seeds)),
            (&format!("lockstep-{}.service", member.name), unit(&folder, member)),
        ];
        files.iter().try_for_each(|(file, text)| write(&folder.join(file), text))?;
    }
    next_steps(&dir, &members);
    Ok(ExitCode::SUCCESS)
}

fn refuse_doubles(nodes: &[Endpoint], gateways: &[Endpoint]) -> Result<(), Failure> {
    let witnesses = gateways
        .iter()
        .map(|gateway| Endpoint { port: gateway.port.saturating_add(WITNESS_OFFSET), ..gateway.clone() });
    let mut all: Vec<Endpoint> = nodes.iter().chain(gateways).cloned().chain(witnesses).collect();
    while let Some(one) = all.pop() {
        if all.contains(&one) {
            let address = one.address(one.port);
            return Err(Failure::new(format!(
                "two processes would use {address}; give them ports, such as {}",
                one.address(one.port.saturating_add(1))
            )));
        }
    }
    Ok(())
}

fn members(dir: &Path, nodes: &[Endpoint], gateways: &[Endpoint]) -> Vec<Member> {
    let node = |(id, endpoint): (u32, &Endpoint)| {
        let name = format!("node-{id}");
        let own = format!(
            "[node]\nid = {id}\ndata_dir = {:?}\nlisten = {:?}\naddress = {:?}\n",
            dir.join(&name).join("data"),
            endpoint.listen(endpoint.port),
            endpoint.address(endpoint.port)
        );
        Member { name, command: "node", endpoint: endpoint.clone(), own }
    };
    let gateway = |(number, endpoint): (u32, &Endpoint)| {
        let (name, witness) = (format!("gateway-{number}"), endpoint.port.saturating_add(WITNESS_OFFSET));
        let folder = dir.join(&name);
        let own = format!(
            "[gateway]\nname = {name:?}\nlisten = {:?}\nurl = {:?}\ntls_certificate = {:?}\ntls_key = {:?}\n\n\
             [witness]\ndata_dir = {:?}\nlisten = {:?}\naddress = {:?}\n",
            endpoint.listen(endpoint.port),
            format!("https://{}", endpoint.address(endpoint.port)),
            folder.join("certificate.pem"),
            folder.join("key.pem"),
            folder.join("data"),
            endpoint.listen(witness),
            endpoint.address(witness)
        );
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

fn unit(folder: &Path, member: &Member) -> String {
    let Member { name, command, .. } = member;
    let folder = folder.display();
    format!(
        "[Unit]\nDescription=Lockstep {name}\nWants=network-online.target\nAfter=network-online.target\n\n\
         [Service]\nUser=lockstep\nExecStart=/usr/local/bin/lockstep {command} --config \"{folder}/lockstep.toml\"\n\
         Restart=always\nRestartSec=3\nRestartPreventExitStatus=71\nLimitNOFILE=65536\nNoNewPrivileges=yes\nProtectSystem=strict\n\
         ReadWritePaths=\"{folder}\"\n\n[Install]\nWantedBy=multi-user.target\n"
    )
}

/// The cluster's certificate authority. Its key is needed only to issue certificates.
struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate: String,
    key: String,
}

impl Authority {
    fn new() -> Result<Self, Failure> {
        let wrong = |error: rcgen::Error| Failure::new(format!("no certificate can be made: {error}"));
        let mut parameters = CertificateParams::new(Vec::new()).map_err(wrong)?;
        parameters.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        parameters.distinguished_name.push(DnType::CommonName, "Lockstep cluster");
        let key = KeyPair::generate().map_err(wrong)?;
        let (certificate, text) = (parameters.self_signed(&key).map_err(wrong)?.pem(), key.serialize_pem());
        Ok(Self { issuer: Issuer::new(parameters, key), certificate, key: text })
    }

    /// A certificate for a host, and its key.
    fn issue(&self, host: &str) -> Result<(String, String), Failure> {
        let wrong = |error: rcgen::Error| Failure::new(format!("cannot create a certificate for {host}: {error}"));
        let mut parameters = CertificateParams::new(vec![host.to_owned()]).map_err(wrong)?;
        parameters.distinguished_name.push(DnType::CommonName, host);
        let key = KeyPair::generate().map_err(wrong)?;
        let certificate = parameters.signed_by(&key, &self.issuer).map_err(wrong)?;
        Ok((certificate.pem(), key.serialize_pem()))
    }
}

fn failed(path: &Path, error: &dyn Display) -> Failure {
    Failure::new(format!("{} cannot be written: {error}", path.display()))
}

/// Writes a new file that only its owner can read.
fn write(path: &Path, text: &str) -> Result<(), Failure> {
    let written = || {
        if let Some(folder) = path.parent() {
            fs::DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
        }
        let mut file = fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
        file.write_all(text.as_bytes())
    };
    written().map_err(|error| failed(path, &error))
}

fn next_steps(dir: &Path, members: &[Member]) {
    let dir = dir.display();
    say(format_args!(
        "{dir} has a folder for each process. Start them, each on its machine, where its folder has the same path:\n"
    ));
    for Member { name, command, endpoint, .. } in members {
        say(format_args!("  lockstep {command} --config {dir}/{name}/lockstep.toml    # {}", endpoint.host));
    }
    say(format_args!(
        "\nThen add the first admin, and close the cluster:\n\n  lockstep user add admin --admin --config {dir}/node-1/lockstep.toml\n  \
         lockstep auth on --config {dir}/node-1/lockstep.toml\n\nKeep {dir}/authority in a safe place: it makes certificates for later processes."
    ));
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
