//! Sends a mail over SMTP.

mod oauth;
mod server;

pub use oauth::OAuthClient;
pub use server::{Security, Server, SignIn, is_sender};

use crate::error::{Next, OutgoingError, Step, is_certificate_error};
use crate::http::Policy;
use lettre::message::header::{HeaderName, HeaderValue};
use lettre::message::{Mailbox, MultiPart};
use lettre::transport::smtp::AsyncSmtpTransportBuilder;
use lettre::transport::smtp::authentication::{Credentials, Mechanism};
use lettre::transport::smtp::client::{Certificate, Tls, TlsParameters};
use lettre::transport::smtp::extension::ClientId;
use lettre::{AsyncSmtpTransport, AsyncTransport, Message, Tokio1Executor};
use std::sync::Arc;
use std::time::Duration;

/// For a whole mail, from the connection to the server's last answer.
const TIMEOUT: Duration = Duration::from_secs(30);
const REFUSAL_PAUSE: Duration = Duration::from_secs(30);
/// The enhanced status codes for a bad mailbox or domain (RFC 3463, RFC 7505).
const UNKNOWN_RECEIVER: [&str; 5] = ["5.1.1 ", "5.1.2 ", "5.1.3 ", "5.1.6 ", "5.1.10 "];

/// The keys of a machine's file, and their counterparts in `lockstep set mail`.
const FLAGS: [(&str, &str); 6] = [
    ("mail.host", "the host"),
    ("mail.port", "--port"),
    ("mail.security", "--security"),
    ("mail.user", "--user"),
    ("mail.password_file", "the password"),
    ("mail.from", "--from"),
];

/// The texts may hold any character.
pub struct Mail {
    pub to: String,
    pub subject: String,
    pub text: String,
    pub html: String,
    /// The part of the `Message-ID` before the `@`.
    pub id: String,
    /// The address for a one-click unsubscription (RFC 8058).
    pub unsubscribe: Option<String>,
}

pub struct Mailer {
    server: Server,
    /// Without the sign-in, because a token changes.
    transport: AsyncSmtpTransportBuilder,
    policy: Arc<Policy>,
    token: oauth::Token,
    from: Mailbox,
    port: u16,
    is_of_team: bool,
}

/// Some servers refuse a sender with a receiver's code. The library does not say which command failed.
fn is_unknown_receiver(answer: &str, from: &str) -> bool {
    let is_of_sender = answer.contains(&format!("<{from}>")) || answer.to_lowercase().contains("sender ");
    !is_of_sender && UNKNOWN_RECEIVER.iter().any(|code| answer.contains(code))
}

impl Mailer {
    /// Makes no connection.
    pub fn new(server: Server, policy: Arc<Policy>) -> Result<Self, String> {
        let Server { ref host, port, security, .. } = server;
        let from = server::sender(&server.from)
            .ok_or("the sender is not an email address, such as \"Acme <chat@example.org>\"")?;
        let parameters = || {
            let authorities = policy.authorities.iter().flat_map(|one| Certificate::from_der(one.to_vec()));
            let builder =
                authorities.fold(TlsParameters::builder(host.to_owned()), |all, one| all.add_root_certificate(one));
            builder.build_rustls().map_err(|error| format!("TLS for `mail.host`: {error}"))
        };
        let (tls, usual_port) = match security {
            Security::StartTls => (Tls::Required(parameters()?), 587),
            Security::Tls => (Tls::Wrapper(parameters()?), 465),
            Security::None => (Tls::None, 25),
        };
        let port = if port == 0 { usual_port } else { port };
        let name = ClientId::Domain(from.email.domain().to_owned());
        let transport =
            AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(host).port(port).tls(tls).hello_name(name);
        Ok(Self { server, transport, policy, token: oauth::Token::default(), from, port, is_of_team: false })
    }

    /// Like `new`, but faults name the flags of `lockstep set mail`.
    pub fn of_team(server: Server, policy: Arc<Policy>) -> Result<Self, String> {
        Ok(Self { is_of_team: true, ..Self::new(server, policy)? })
    }

    fn advice(&self, with_keys: &str) -> String {
        if !self.is_of_team {
            return with_keys.to_owned();
        }
        FLAGS.iter().fold(with_keys.to_owned(), |advice, (key, flag)| advice.replace(key, flag))
    }

    pub fn host(&self) -> &str {
        &self.server.host
    }

    pub fn server(&self) -> &Server {
        &self.server
    }

    async fn transport(&self) -> Result<AsyncSmtpTransport<Tokio1Executor>, OutgoingError> {
        self.policy.refuse_rehearsal(self.host())?;
        let builder = self.transport.clone();
        let builder = match &self.server.sign_in {
            None => builder,
            Some(SignIn::Password { user, password }) => {
                builder.credentials(Credentials::new(user.clone(), password.0.clone()))
            }
            Some(SignIn::OAuth { user, client }) => {
                let token = self.token.current(client, &self.policy).await?;
                builder.credentials(Credentials::new(user.clone(), token)).authentication(vec![Mechanism::Xoauth2])
            }
        };
        Ok(builder.build())
    }

    fn message(&self, mail: Mail) -> Result<Message, Box<dyn std::error::Error>> {
        let header = |name, value: String| HeaderValue::new(HeaderName::new_from_ascii_str(name), value);
        let mut builder = Message::builder()
            .from(self.from.clone())
            .to(Mailbox::new(None, mail.to.parse()?))
            // `=?` would begin an encoded word (RFC 2047).
            .subject(mail.subject.replace(char::is_control, " ").replace("=?", "= ?"))
            .message_id(Some(format!("<{}@{}>", mail.id, self.from.email.domain())))
            // Keeps out-of-office replies away (RFC 3834).
            .raw_header(header("Auto-Submitted", "auto-generated".to_owned()));
        if let Some(address) = mail.unsubscribe {
            builder = builder
                .raw_header(header("List-Unsubscribe", format!("<{address}>")))
                .raw_header(header("List-Unsubscribe-Post", "List-Unsubscribe=One-Click".to_owned()));
        }
        Ok(builder.multipart(MultiPart::alternative_plain_html(mail.text, mail.html))?)
    }

    pub async fn send(&self, mail: Mail) -> Result<(), OutgoingError> {
        let invalid = |error| {
            OutgoingError::new(self.host(), Step::Address, format!("the recipient's address is invalid: {error}"))
        };
        let message = self.message(mail).map_err(|error| invalid(error).then(Next::GiveUp))?;
        self.in_time(self.transport().await?.send(message)).await
    }

    /// Connects and signs in, but sends no mail.
    pub async fn test_connection(&self) -> Result<(), OutgoingError> {
        self.in_time(self.transport().await?.test_connection()).await
    }

    async fn in_time<T>(
        &self,
        talk: impl Future<Output = Result<T, lettre::transport::smtp::Error>>,
    ) -> Result<(), OutgoingError> {
        let Ok(result) = tokio::time::timeout(TIMEOUT, talk).await else {
            let seconds = TIMEOUT.as_secs();
            let cause = format!("port {} did not respond in {seconds} s; check mail.port and mail.security", self.port);
            return Err(OutgoingError::new(self.host(), Step::Answer, self.advice(&cause)));
        };
        result.map(drop).map_err(|error| self.explain(&error))
    }

    /// Only an unknown receiver is final. The operator can still correct all other causes.
    fn explain(&self, error: &lettre::transport::smtp::Error) -> OutgoingError {
        let host = self.host();
        let port = self.port;
        let said = error.to_string();
        let fault = |step, advice: &str| OutgoingError::new(host, step, format!("{} ({said})", self.advice(advice)));
        match error.status().map(u16::from) {
            // Exchange Online says so for a mailbox and for a whole tenant.
            Some(535) if said.contains("5.7.139") => fault(
                Step::SignIn,
                "the server has disabled this authentication method; use OAuth, as `lockstep set mail --help` shows",
            ),
            Some(530 | 534 | 535 | 538) => fault(
                Step::SignIn,
                "the server requires different authentication; check mail.user, mail.password_file and mail.security",
            ),
            Some(500..) if is_unknown_receiver(&said, self.from.email.as_ref()) => {
                fault(Step::Answer, "the server does not know the recipient").then(Next::GiveUp)
            }
            Some(500..) => fault(Step::Answer, "the server refuses the email; check mail.from and the recipient")
                .then(Next::Retry(REFUSAL_PAUSE)),
            Some(_) => fault(Step::Answer, "the server does not accept email at the moment"),
            None if is_certificate_error(error) => fault(
                Step::Tls,
                "the server's certificate is not accepted; check mail.host, or name its certificate authority in outgoing.tls_authority",
            ),
            // The library has no kinds for these two.
            None if said.contains("STARTTLS") || said.contains("corrupt message") => {
                fault(Step::Tls, "the server does not offer this kind of TLS; check mail.security and mail.port")
            }
            None if said.contains("authentication") => {
                fault(Step::SignIn, "the server offers no password authentication; check mail.user and mail.security")
            }
            None => fault(
                Step::Connection,
                &format!("no connection to port {port}; check mail.host, mail.port and mail.security"),
            ),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_sender_is_not_final() {
        let answers = ["5.1.1 <b@x.org>: unknown", "5.1.1 <a@x.org>: unknown", "5.1.1 Sender rejected", "5.7.1 no"];
        assert_eq!(answers.map(|answer| is_unknown_receiver(answer, "a@x.org")), [true, false, false, false]);
    }

    #[test]
    fn a_subject_adds_no_header_and_a_long_address_stays_whole() {
        let from = "A <a@example.org>".into();
        let server = Server { host: "x".into(), port: 0, security: Security::None, sign_in: None, from };
        let address = format!("https://chat.example.org/{}", "a".repeat(200));
        let mail = Mail {
            to: "b@example.org".into(),
            subject: "Hi\r\nBcc: eve@example.org =?utf-8?q?x?=".into(),
            text: String::new(),
            html: String::new(),
            id: "one".into(),
            unsubscribe: Some(address.clone()),
        };
        let message = Mailer::new(server, Arc::default()).expect("a mailer").message(mail).expect("a mail");
        let sent = String::from_utf8(message.formatted()).expect("ASCII");
        assert!(!sent.contains("\nBcc:") && sent.contains("Message-ID: <one@example.org>"), "{sent}");
        assert!(sent.contains(&format!("<{address}>")) && !sent.contains("=?"), "{sent}");
    }
}
