//! The three requests of LDAP that Lockstep sends, one at a time: StartTLS, bind and search (RFC 4511).
//!
//! The client of the library `ldap3` panics at a malformed answer, and reads an answer of any size.

use super::ber::{self, BOOLEAN, BYTES, ENUMERATED, INTEGER, Reader, SEQUENCE, element, number, text};
use super::entry::Entry;
use bytes::BytesMut;
use ldap3::asn1::{ASNTag, write};
use std::io;
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::time::timeout;

/// For the connection, and for each answer.
pub(super) const TIMEOUT: Duration = Duration::from_secs(15);
/// Below the default limits of OpenLDAP and Active Directory.
const PAGE_SIZE: u32 = 500;
/// For all answers to one search.
const ANSWERS_MAX: usize = 100_000;
const BYTES_MAX: usize = 128 << 20;
/// For one connection. Ranges and nested groups take any number of searches, and their results add up.
const RECEIVED_BYTES_MAX: usize = 3 * BYTES_MAX;
/// For one answer. It fits a group of 100,000 members.
const ANSWER_BYTES_MAX: usize = 16 << 20;

const VERSION: u32 = 3;
const BIND: u8 = 0x60;
const BOUND: u8 = 0x61;
const SEARCH: u8 = 0x63;
const ENTRY: u8 = 0x64;
const SEARCHED: u8 = 0x65;
const REFERENCE: u8 = 0x73;
const EXTENSION: u8 = 0x77;
const EXTENDED: u8 = 0x78;
/// The password of a bind, and the name of an extension.
const FIRST_CHOICE: u8 = 0x80;
const CONTROLS: u8 = 0xa0;
const START_TLS: &str = "1.3.6.1.4.1.1466.20037";
/// RFC 2696.
const PAGING: &str = "1.2.840.113556.1.4.319";

#[derive(Debug, thiserror::Error)]
pub(super) enum WireError {
    #[error("the connection has failed ({0}); check the address and the port")]
    Broken(#[from] io::Error),
    #[error("no response in {} s", TIMEOUT.as_secs())]
    Silent,
    #[error("the response is not LDAP; check the port, and whether it needs ldaps://")]
    Malformed,
    #[error("a filter is malformed; write it as in (objectClass=person)")]
    Filter,
    #[error("the list has over 100,000 entries or 128 MiB, or an entry has over 16 MiB; narrow the filter")]
    TooLarge,
    #[error("code {code}: {message}")]
    Refused { code: u32, message: String },
}

#[derive(Clone, Copy, Debug)]
pub(super) enum Scope {
    Base = 0,
    Subtree = 2,
}

struct Answer {
    tag: u8,
    content: Vec<u8>,
    /// Names the next page. It is empty after the last one.
    cookie: Vec<u8>,
}

impl Answer {
    fn parse(mut message: Reader<'_>) -> Option<(u32, Self)> {
        let id = message.number(INTEGER)?;
        let (tag, content) = message.any()?;
        let mut controls = if message.is_empty() { message } else { message.take(CONTROLS)? };
        let mut cookie = Vec::new();
        while !controls.is_empty() {
            let mut control = controls.take(SEQUENCE)?;
            if control.text()? == PAGING {
                // A flag may stand before the value.
                let (_, mut value) = std::iter::from_fn(|| control.any()).find(|(tag, _)| *tag == BYTES)?;
                let mut value = value.take(SEQUENCE)?;
                value.take(INTEGER)?;
                cookie = value.take(BYTES)?.0.to_vec();
            }
        }
        Some((id, Self { tag, content: content.0.to_vec(), cookie }))
    }

    fn success(&self, tag: u8) -> Result<(), WireError> {
        if self.tag != tag {
            return Err(WireError::Malformed);
        }

        let mut result = Reader(&self.content);
        match result.number(ENUMERATED).ok_or(WireError::Malformed)? {
            0 => Ok(()),
            code => {
                let message = result.any().and_then(|_matched| result.text()).unwrap_or_default();
                Err(WireError::Refused { code, message })
            }
        }
    }
}

pub(super) struct Wire<S> {
    pub(super) stream: S,
    /// The id of the last request.
    id: u32,
    received_bytes: usize,
}

impl<S: AsyncRead + AsyncWrite + Unpin> Wire<S> {
    pub(super) fn new(stream: S) -> Self {
        Self { stream, id: 0, received_bytes: 0 }
    }

    async fn send(&mut self, request: &[u8], controls: &[u8]) -> Result<(), WireError> {
        self.id += 1;
        let message = element(SEQUENCE, &[&number(INTEGER, self.id), request, controls].concat());
        let sent = async {
            self.stream.write_all(&message).await?;
            self.stream.flush().await
        };
        Ok(timeout(TIMEOUT, sent).await.map_err(|_| WireError::Silent)??)
    }

    async fn read_message(&mut self) -> Result<Vec<u8>, WireError> {
        if self.stream.read_u8().await? != SEQUENCE {
            return Err(WireError::Malformed);
        }
        let first = self.stream.read_u8().await?;
        let mut further = vec![0; ber::further_digits(first)];
        self.stream.read_exact(&mut further).await?;
        let length = ber::length(first, &further).ok_or(WireError::Malformed)?;
        self.received_bytes = self.received_bytes.saturating_add(length);
        if length > ANSWER_BYTES_MAX || self.received_bytes > RECEIVED_BYTES_MAX {
            return Err(WireError::TooLarge);
        }
        let mut message = vec![0; length];
        self.stream.read_exact(&mut message).await?;
        Ok(message)
    }

    async fn receive(&mut self) -> Result<Answer, WireError> {
        let message = timeout(TIMEOUT, self.read_message()).await.map_err(|_| WireError::Silent)??;
        match Answer::parse(Reader(&message)) {
            Some((id, answer)) if id == self.id => Ok(answer),
            // The server says why it disconnects.
            Some((0, notice)) => notice.success(EXTENDED).and(Err(WireError::Malformed)),
            _ => Err(WireError::Malformed),
        }
    }

    pub(super) async fn start_tls(&mut self) -> Result<(), WireError> {
        self.send(&element(EXTENSION, &element(FIRST_CHOICE, START_TLS.as_bytes())), &[]).await?;
        self.receive().await?.success(EXTENDED)
    }

    pub(super) async fn bind(&mut self, dn: &str, password: &str) -> Result<(), WireError> {
        let fields = [number(INTEGER, VERSION), text(dn), element(FIRST_CHOICE, password.as_bytes())];
        self.send(&element(BIND, &fields.concat()), &[]).await?;
        self.receive().await?.success(BOUND)
    }

    /// Reads all pages. It follows no reference to another server.
    pub(super) async fn search(
        &mut self,
        base: &str,
        scope: Scope,
        filter: &str,
        names: &[&str],
    ) -> Result<Vec<Entry>, WireError> {
        let request = search_request(base, scope, filter, names).ok_or(WireError::Filter)?;
        self.send(&request, &paging(&[])).await?;
        let mut entries = Vec::new();
        let mut bytes = 0;
        for _ in 0..ANSWERS_MAX {
            let answer = self.receive().await?;
            bytes += answer.content.len();
            match answer.tag {
                _ if bytes > BYTES_MAX => break,
                ENTRY => entries.push(Entry::parse(Reader(&answer.content)).ok_or(WireError::Malformed)?),
                REFERENCE => {}
                _ => {
                    answer.success(SEARCHED)?;
                    if answer.cookie.is_empty() {
                        return Ok(entries);
                    }
                    self.send(&request, &paging(&answer.cookie)).await?;
                }
            }
        }
        Err(WireError::TooLarge)
    }
}

fn search_request(base: &str, scope: Scope, filter: &str, names: &[&str]) -> Option<Vec<u8>> {
    let mut encoded = BytesMut::new();
    write::encode_into(&mut encoded, ldap3::parse_filter(filter).ok()?.into_structure()).ok()?;
    let fields = [
        text(base),
        number(ENUMERATED, scope as u32),
        number(ENUMERATED, 0),  // Aliases are not followed.
        number(INTEGER, 0),     // No limit of size.
        number(INTEGER, 0),     // No limit of time.
        element(BOOLEAN, &[0]), // With the values.
        encoded.to_vec(),
        element(SEQUENCE, &Vec::from_iter(names.iter().flat_map(|name| text(name)))),
    ];
    Some(element(SEARCH, &fields.concat()))
}

fn paging(cookie: &[u8]) -> Vec<u8> {
    let value = element(SEQUENCE, &[number(INTEGER, PAGE_SIZE), element(BYTES, cookie)].concat());
    element(CONTROLS, &element(SEQUENCE, &[text(PAGING), element(BYTES, &value)].concat()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(id: u32, parts: &[Vec<u8>]) -> Vec<u8> {
        element(SEQUENCE, &[number(INTEGER, id), parts.concat()].concat())
    }

    fn page(id: u32, code: u32, cookie: &[u8]) -> Vec<u8> {
        let attribute = element(SEQUENCE, &[text("uid"), element(ber::SET, &text("ada"))].concat());
        let entry = element(ENTRY, &[text("uid=ada"), element(SEQUENCE, &attribute)].concat());
        let done = element(SEARCHED, &[number(ENUMERATED, code), text(""), text("")].concat());
        [message(id, &[entry]), message(id, &[element(REFERENCE, &[])]), message(id, &[done, paging(cookie)])].concat()
    }

    async fn search(answers: &[u8]) -> Result<usize, WireError> {
        let mut wire = Wire::new(tokio::io::join(answers, tokio::io::sink()));
        Ok(wire.search("", Scope::Subtree, "(uid=*)", &[]).await?.len())
    }

    #[actix_rt::test]
    async fn all_searches_of_a_connection_share_a_limit() {
        let answers = [page(1, 0, b""), page(2, 0, b"")].concat();
        let mut wire = Wire::new(tokio::io::join(&answers[..], tokio::io::sink()));
        wire.received_bytes = RECEIVED_BYTES_MAX - answers.len() / 2;
        assert!(wire.search("", Scope::Base, "(uid=*)", &[]).await.is_ok());
        assert!(matches!(wire.search("", Scope::Base, "(uid=*)", &[]).await, Err(WireError::TooLarge)));
    }

    #[actix_rt::test]
    async fn a_list_is_whole_or_an_error_and_no_damaged_answer_panics() {
        let whole = [page(1, 0, b"next"), page(2, 0, b"")].concat();
        assert_eq!(search(&whole).await.expect("two pages"), 2);
        for cut in 0..whole.len() {
            assert!(search(&whole[..cut]).await.is_err(), "cut at {cut}");
            for byte in [0, 0x7f, 0x80, 0x84, 0xff] {
                let mut damaged = whole.clone();
                damaged[cut] = byte;
                assert!(search(&damaged).await.unwrap_or(0) <= 2);
            }
        }
        assert!(matches!(search(&page(1, 4, b"")).await, Err(WireError::Refused { code: 4, .. })));
        assert!(matches!(search(&[SEQUENCE, 0x84, 0x7f, 0, 0, 0]).await, Err(WireError::TooLarge)));
    }
}
