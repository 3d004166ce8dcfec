//! Debian's `slapd` on loopback, with StartTLS. Its reading account is `p0`.

use super::gate::free_address;
use super::harness::Cluster;
use super::process::Helper;
use super::site::Ended;
use std::fs;
use std::net::SocketAddr;
use std::process::Command;

pub const BASE: &str = "dc=example,dc=org";

pub fn person(uid: &str) -> String {
    format!(
        "dn: uid={uid},{BASE}\nobjectClass: inetOrgPerson\nuid: {uid}\ncn: Person {uid}\nsn: {uid}\nmail: {uid}@example.org\n\
         userPassword: secret of {uid}\n\n"
    )
}

pub fn group(name: &str, members: &[impl AsRef<str>]) -> String {
    let members = String::from_iter(members.iter().map(|member| format!("member: {},{BASE}\n", member.as_ref())));
    format!("dn: cn={name},{BASE}\nobjectClass: groupOfNames\ncn: {name}\n{members}\n")
}

/// The data lie in the cluster's folder.
pub struct Slapd<'a> {
    cluster: &'a Cluster,
    address: SocketAddr,
    process: Option<Helper>,
}

impl<'a> Slapd<'a> {
    /// Starts a server with these entries.
    pub fn with(cluster: &'a Cluster, entries: &str) -> Self {
        let address = free_address();
        let certified = rcgen::generate_simple_self_signed([address.ip().to_string()]).expect("a certificate");
        fs::create_dir(cluster.path("ldap")).expect("a folder");
        let files = [
            ("ldap/cert.pem", certified.cert.pem()),
            ("ldap/key.pem", certified.signing_key.serialize_pem()),
            ("password", "secret of p0".into()),
        ];
        files.iter().for_each(|(name, text)| fs::write(cluster.path(name), text).expect("written"));
        let mut server = Self { cluster, address, process: None };
        server.restart("sizelimit size.prtotal=unlimited");
        let root = format!("dn: {BASE}\nobjectClass: dcObject\nobjectClass: organization\no: x\ndc: example\n\n");
        server.modify(&format!("{root}{entries}"));
        server
    }

    /// The command that connects Lockstep to it, without `--authority ldap/cert.pem`.
    pub fn set_command(&self) -> String {
        format!(
            "set ldap ldap://{} --base {BASE} --bind-dn uid=p0,{BASE} --secret-file password --groups",
            self.address
        )
    }

    pub fn stop(&mut self) {
        self.process = None;
    }

    /// `more` has further lines of settings.
    pub fn restart(&mut self, more: &str) {
        self.stop();
        let folder = self.cluster.path("ldap").display().to_string();
        let schemas = String::from_iter(
            ["core", "cosine", "inetorgperson"].map(|name| format!("include /etc/ldap/schema/{name}.schema\n")),
        );
        let settings = format!(
            "{schemas}moduleload /usr/lib/ldap/back_mdb.so\nallow bind_anon_dn\nTLSCertificateFile {folder}/cert.pem\n\
             TLSCertificateKeyFile {folder}/key.pem\n{more}\ndatabase mdb\nsuffix {BASE}\nrootdn cn=root,{BASE}\nrootpw root\n\
             directory {folder}\ndbnosync\nmaxsize 200000000\n"
        );
        fs::write(self.cluster.path("slapd.conf"), settings).expect("written");
        let mut command = Command::new("/usr/sbin/slapd");
        command.args(["-d", "0", "-h", &format!("ldap://{}", self.address), "-f"]).arg(self.cluster.path("slapd.conf"));
        self.process = Some(Helper::start(command, &[self.address]));
    }

    pub fn modify(&self, ldif: &str) {
        let file = self.cluster.path("change.ldif");
        fs::write(&file, ldif).expect("written");
        let mut command = Command::new("ldapmodify");
        command.args(["-a", "-x", "-H", &format!("ldap://{}", self.address)]);
        command.args(["-D", &format!("cn=root,{BASE}"), "-w", "root", "-f"]).arg(file);
        Ended::of(&mut command).is(0, &[]);
    }
}
