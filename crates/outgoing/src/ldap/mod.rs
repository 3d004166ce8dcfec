//! The client of LDAP: reads people and groups, and checks a password. Every connection uses TLS.
//!
//! A list is whole or an error. So a server's size limit, or a broken connection, can remove nobody.

mod ber;
mod entry;
mod nested;
mod wire;

pub use entry::{LdapGroup, LdapPerson};

use crate::Secret;
use crate::error::{OutgoingError, Step, is_certificate_error};
use crate::http::Policy;
use entry::Entry;
use ldap3::ldap_escape;
use lockstep_net::tls::server_name;
use nested::WholeGroup;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use tokio::io::BufReader;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;
use url::Url;
use wire::{Scope, TIMEOUT, Wire, WireError};

/// The results `busy`, `unavailable` and `other` say nothing about a password (RFC 4511, appendix A).
const SERVER_ERRORS: [u32; 3] = [51, 52, 80];

/// They fit OpenLDAP, 389 Directory Server and Active Directory.
pub const PEOPLE_FILTER: &str = "(|(objectClass=inetOrgPerson)(&(objectCategory=person)(objectClass=user)))";
pub const GROUPS_FILTER: &str =
    "(|(objectClass=groupOfNames)(objectClass=groupOfUniqueNames)(objectClass=posixGroup)(objectClass=group))";

const PORT: u16 = 389;
const TLS_PORT: u16 = 636;
const NO_SUCH_OBJECT: u32 = 32;
const INVALID_CREDENTIALS: u32 = 49;
const ANY_ENTRY: &str = "(objectClass=*)";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Server {
    /// With `ldap://`, the connection begins with StartTLS.
    pub url: String,
    /// Certificates in PEM, which count beside the machine's own authorities.
    pub authority: Option<String>,
    /// The account that reads the directory.
    pub bind_dn: String,
    pub password: Secret,
    pub base: String,
    pub people_filter: String,
    /// The default is `sAMAccountName`, or else `uid`.
    pub login_attribute: Option<String>,
    /// `None` reads no groups.
    pub groups_filter: Option<String>,
    pub groups_base: Option<String>,
}

impl Server {
    pub fn host(&self) -> String {
        Url::parse(&self.url).ok().and_then(|url| Some(url.host_str()?.to_owned())).unwrap_or_default()
    }

    fn logins(&self) -> Vec<&str> {
        self.login_attribute.as_deref().map_or_else(|| vec!["sAMAccountName", "uid"], |name| vec![name])
    }

    fn people_in(&self, entries: &[Entry]) -> Result<Vec<LdapPerson>, OutgoingError> {
        let people = entries.iter().filter_map(|entry| LdapPerson::of(entry, &self.logins()).transpose());
        people.collect::<Result<_, _>>().map_err(|cause| self.unusable(cause))
    }

    /// The server has answered, but has left something out.
    fn unusable(&self, cause: String) -> OutgoingError {
        OutgoingError::new(&self.host(), Step::Answer, cause)
    }

    fn fault(&self, error: &WireError, step: Step) -> OutgoingError {
        let cause = match error {
            WireError::Refused { code, .. } => match *code {
                3 | 4 | 11 => "the server has cut the list at its limit; raise the limit for this account".to_owned(),
                NO_SUCH_OBJECT => {
                    "the base is unknown, or hidden from this account; check --base and --groups-base".to_owned()
                }
                INVALID_CREDENTIALS => "the server refuses the account; check --bind-dn and its password".to_owned(),
                _ if step == Step::Connection => format!("the server refuses StartTLS ({error}); try ldaps://"),
                _ => format!("the server refuses the request ({error})"),
            },
            other => other.to_string(),
        };
        OutgoingError::new(&self.host(), step, cause)
    }

    /// A connection on which the handshake of TLS comes next.
    async fn open(&self) -> Result<TcpStream, WireError> {
        let url = Url::parse(&self.url).map_err(std::io::Error::other)?;
        let has_tls = url.scheme() == "ldaps";
        let address = format!("{}:{}", self.host(), url.port().unwrap_or(if has_tls { TLS_PORT } else { PORT }));
        let stream = timeout(TIMEOUT, TcpStream::connect(address)).await.map_err(|_| WireError::Silent)??;
        stream.set_nodelay(true)?;
        let mut wire = Wire::new(stream);
        if !has_tls {
            wire.start_tls().await?;
        }
        Ok(wire.stream)
    }

    async fn secure(&self, stream: TcpStream, policy: &Policy) -> Result<TlsStream<TcpStream>, String> {
        let pem = self.authority.as_deref().unwrap_or_default().as_bytes();
        let authorities = CertificateDer::pem_slice_iter(pem).flatten().chain(policy.authorities.iter().cloned());
        let connector = TlsConnector::from(Policy::new(Vec::new(), authorities.collect()).tls()?);
        let name = server_name(&self.host()).map_err(|error| error.to_string())?;
        let secured = timeout(TIMEOUT, connector.connect(name, stream)).await;
        secured.map_err(|_| WireError::Silent.to_string())?.map_err(|error| {
            if is_certificate_error(&error) {
                format!(
                    "its certificate is not accepted ({error}); check the host, or name its certificate authority with --authority"
                )
            } else {
                format!("TLS has failed ({error}); check whether the port needs ldap:// or ldaps://")
            }
        })
    }
}

fn group_attributes() -> Vec<&'static str> {
    LdapGroup::ATTRIBUTES.into_iter().chain(entry::IDS).collect()
}

/// A connection, signed in as the reading account.
pub struct Ldap<'a> {
    server: &'a Server,
    wire: Wire<BufReader<TlsStream<TcpStream>>>,
}

impl<'a> Ldap<'a> {
    /// The operator chose the server, so its host may be private.
    pub async fn connect(server: &'a Server, policy: &Policy) -> Result<Self, OutgoingError> {
        let host = server.host();
        policy.refuse_rehearsal(&host)?;
        let stream = server.open().await.map_err(|error| server.fault(&error, Step::Connection))?;
        let stream =
            server.secure(stream, policy).await.map_err(|cause| OutgoingError::new(&host, Step::Tls, cause))?;
        let mut wire = Wire::new(BufReader::new(stream));
        wire.bind(&server.bind_dn, &server.password.0).await.map_err(|error| server.fault(&error, Step::SignIn))?;
        Ok(Self { server, wire })
    }

    async fn search(
        &mut self,
        base: &str,
        scope: Scope,
        filter: &str,
        names: Vec<&str>,
    ) -> Result<Vec<Entry>, OutgoingError> {
        self.wire.search(base, scope, filter, &names).await.map_err(|error| self.server.fault(&error, Step::Answer))
    }

    async fn search_people(&mut self, filter: &str) -> Result<Vec<Entry>, OutgoingError> {
        let server = self.server;
        let names = BTreeSet::from_iter(LdapPerson::ATTRIBUTES.into_iter().chain(entry::IDS).chain(server.logins()));
        self.search(&server.base, Scope::Subtree, filter, Vec::from_iter(names)).await
    }

    /// Leaves out the entries without a login.
    pub async fn people(&mut self) -> Result<Vec<LdapPerson>, OutgoingError> {
        let server = self.server;
        let entries = self.search_people(&server.people_filter).await?;

        // A sign-in needs no such check, because the server refuses the password of a disabled account.
        entries.iter().try_for_each(Entry::require_state).map_err(|cause| server.unusable(cause))?;
        server.people_in(&entries)
    }

    /// The groups with the ids `of_guests` are whole or an error, because a missed guest would get a member's rights.
    pub async fn groups(
        &mut self,
        people: &[LdapPerson],
        of_guests: &[String],
    ) -> Result<Vec<LdapGroup>, OutgoingError> {
        let server = self.server;
        let Some(filter) = &server.groups_filter else { return Ok(Vec::new()) };
        let base = server.groups_base.as_ref().unwrap_or(&server.base);

        let mut groups = Vec::new();
        for entry in self.search(base, Scope::Subtree, filter, group_attributes()).await? {
            let entry = self.with_all_ranges(entry).await?;
            let group = LdapGroup::of(&entry).map_err(|cause| server.unusable(cause))?;
            groups.push(if of_guests.contains(&group.id) { self.whole_group(&entry, people).await? } else { group });
        }
        Ok(groups)
    }

    /// Active Directory sends the members of a large group in ranges.
    async fn with_all_ranges(&mut self, mut entry: Entry) -> Result<Entry, OutgoingError> {
        while let Some(range) = entry.next_range() {
            let more = self.search(&entry.dn, Scope::Base, ANY_ENTRY, vec![&range]).await?.pop();
            let cut = || self.server.unusable(format!("the members of {} are truncated", entry.dn));
            let more = more.filter(|more| entry.is_continued_by(more)).ok_or_else(cut)?;
            entry.append(more);
        }
        Ok(entry)
    }

    async fn whole_group(&mut self, entry: &Entry, people: &[LdapPerson]) -> Result<LdapGroup, OutgoingError> {
        let mut whole = WholeGroup::new(entry, people).map_err(|cause| self.server.unusable(cause))?;
        while let Some(dn) = whole.next_unread() {
            if let Some(member) = self.member(entry, &dn).await? {
                whole.add(&member).map_err(|cause| self.server.unusable(cause))?;
            }
        }
        Ok(whole.group)
    }

    /// `None` for a deleted entry. Many servers leave its name in the groups, but Active Directory does not.
    async fn member(&mut self, group: &Entry, dn: &str) -> Result<Option<Entry>, OutgoingError> {
        let answer = self.wire.search(dn, Scope::Base, ANY_ENTRY, &group_attributes()).await;
        let found = match answer {
            Ok(mut entries) => entries.pop(),
            Err(WireError::Refused { code: NO_SUCH_OBJECT, .. }) if !group.is_of_active_directory() => return Ok(None),
            Err(WireError::Refused { code, .. }) if !SERVER_ERRORS.contains(&code) => None,
            Err(error) => return Err(self.server.fault(&error, Step::Answer)),
        };

        let Some(entry) = found else {
            let next = "let the account read it at this server, or take it out of that group";
            return Err(self
                .server
                .unusable(format!("{dn} in the group of guests {} cannot be read; {next}", group.dn)));
        };
        self.with_all_ranges(entry).await.map(Some)
    }

    /// The one active person with this login or address, if the password is theirs.
    pub async fn sign_in(mut self, login: &str, password: &str) -> Result<Option<LdapPerson>, OutgoingError> {
        // A bind without a password succeeds as an anonymous one (RFC 4513, section 5.1.2). Some servers cut at a zero.
        if password.trim().is_empty() || password.contains('\0') {
            return Ok(None);
        }
        let server = self.server;
        let names = server.logins().into_iter().chain(["mail"]);
        let tests = String::from_iter(names.map(|name| format!("({name}={})", ldap_escape(login))));
        let entries = self.search_people(&format!("(&{}(|{tests}))", server.people_filter)).await?;
        let mut found = server.people_in(&entries)?;
        let Some(person) = found.pop().filter(|person| found.is_empty() && person.is_active) else { return Ok(None) };
        match self.wire.bind(&person.dn, password).await {
            Ok(()) => Ok(Some(person)),
            Err(WireError::Refused { code, .. }) if !SERVER_ERRORS.contains(&code) => Ok(None),
            Err(error) => Err(server.fault(&error, Step::SignIn)),
        }
    }
}
