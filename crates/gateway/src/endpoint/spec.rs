//! The facts about an endpoint that its types do not show. The defaults are the safe ones.

use crate::error::Code;
use actix_web::http::{Method, StatusCode};

/// About the largest page, and the largest message with its stars and reactions.
const PAGE_BYTES: u32 = 1 << 20;
pub const MESSAGE_BYTES: u32 = 256 << 10;

/// The callers that a cluster with accounts lets in. The primary enforces this, and `tests/cluster/features/rights.rs` compares the two.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rights {
    /// No token is needed. An endpoint that writes gets no caller, and checks a password or a secret itself.
    Everybody,
    /// The scopes `read` and `all`.
    Read,
    /// The scopes `post` and `all`.
    Post,
    /// The scope `all`.
    All,
    /// The scope `all`, of an admin.
    Admin,
    /// Only a ticket in the path.
    Ticket,
}

#[derive(Debug)]
pub struct Spec {
    /// A `GET` route also serves `HEAD`.
    pub method: Method,
    /// Each variable, such as `{channel}`, fills the parameter of its name.
    pub path: &'static str,
    /// The value of the metrics' label `call`, and the operation's id in OpenAPI. It never changes.
    pub label: &'static str,
    pub rights: Rights,
    /// The statuses of success, the usual one first.
    pub statuses: &'static [StatusCode],
    /// The errors beyond those that the method, the rights and the body imply.
    pub errors: &'static [Code],
    /// Whether the endpoint may ask for the caller's password, or for a recent sign-in.
    pub is_confirmed: bool,
    /// How much larger than its request a response can be. A WebSocket reserves this much memory.
    pub answer_bytes: u32,
    /// Whether a request counts for its client's limits of rate, time and memory.
    pub has_limits: bool,
    pub is_probe: bool,
    pub is_for_any_site: bool,
    pub is_for_any_host: bool,
    pub is_arrival: bool,
    /// For a foreign route whose body is a file. Its handler limits the size, and holds one part at a time.
    pub takes_file: bool,
}

impl Spec {
    pub const fn new(label: &'static str, method: Method, path: &'static str, rights: Rights) -> Self {
        Self {
            method,
            path,
            label,
            rights,
            statuses: &[StatusCode::OK],
            errors: &[],
            is_confirmed: false,
            answer_bytes: PAGE_BYTES,
            has_limits: true,
            is_probe: false,
            is_for_any_site: false,
            is_for_any_host: false,
            is_arrival: false,
            takes_file: false,
        }
    }

    pub const fn statuses(mut self, statuses: &'static [StatusCode]) -> Self {
        self.statuses = statuses;
        self
    }

    pub const fn errors(mut self, errors: &'static [Code]) -> Self {
        self.errors = errors;
        self
    }

    pub const fn confirmed(mut self) -> Self {
        self.is_confirmed = true;
        self
    }

    pub const fn answer_bytes(mut self, bytes: u32) -> Self {
        self.answer_bytes = bytes;
        self
    }

    /// Only for a cheap route that must be answered whatever else its client does, such as a health check.
    pub const fn without_limits(mut self) -> Self {
        self.has_limits = false;
        self
    }

    /// For load balancers and monitoring, which add parameters of their own, and run on other machines. Such an endpoint
    /// ignores unknown parameters, and also answers those machines in a cluster without accounts.
    pub const fn probe(mut self) -> Self {
        self.is_probe = true;
        self
    }

    /// Lets another website send this write, unless a cookie or a sign-in proxy identifies the caller. The endpoint must
    /// need a preflight, or its body must check the website.
    pub const fn for_any_site(mut self) -> Self {
        self.is_for_any_site = true;
        self
    }

    /// Skips the check against DNS rebinding. The endpoint must show nothing, or have a secret in its path.
    pub const fn for_any_host(mut self) -> Self {
        self.is_for_any_host = true;
        self
    }

    /// For the web app's first request, which may wait in the arrival queue. The endpoint must check its caller's
    /// token.
    pub const fn arrival(mut self) -> Self {
        self.is_arrival = true;
        self.errors(&[Code::WaitYourTurn])
    }

    /// `errors`, plus the errors of the password confirmation if the endpoint asks for one.
    pub fn own_errors(&self) -> impl Iterator<Item = Code> {
        const OF_CONFIRMATION: &[Code] =
            &[Code::PasswordNeeded, Code::SignInNeeded, Code::WrongPassword, Code::TooManyTries];
        let of_confirmation = if self.is_confirmed { OF_CONFIRMATION } else { &[] };
        self.errors.iter().chain(of_confirmation).copied()
    }

    pub fn is_read(&self) -> bool {
        self.method == Method::GET
    }

    /// Whether the endpoint reads an idempotency key.
    pub fn takes_key(&self) -> bool {
        !self.is_read() && self.rights != Rights::Everybody
    }

    pub fn opens_socket(&self) -> bool {
        self.statuses == [StatusCode::SWITCHING_PROTOCOLS]
    }

    pub fn has_variable(&self, name: &str) -> bool {
        self.path.split('/').any(|part| super::path::variable_name(part) == Some(name))
    }
}
