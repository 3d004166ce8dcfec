//! The calls about accounts: users, their tokens, and the audit trail. A web socket cannot carry them, because some of
//! them show a secret. `conversations.rs`, `files.rs` and `session.rs` share the helpers of this file.
//!
//! Not here: who may do what (`lockstep_chat::access`), and sign-in (`session.rs`).

use crate::call::routes::{Call, Match};
use crate::error::ApiError;
use crate::http::caller::{self, Caller};
use crate::json::messages::instant;
use crate::parse::media_type::MediaType;
use crate::parse::names::{self, KEY_HEADER, single};
use crate::parse::query;
use crate::server::dispatch::ClientApi;
use crate::service::audit::entry_json;
use crate::v1::session;
use actix_web::http::Method;
use actix_web::http::header::CONTENT_TYPE;
use actix_web::{HttpRequest, HttpResponse, web};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    Account, Action, AddUser, ChangeUser, CreatePasswordLink, CreateToken, DisableUser, Found, Invalid, Label,
    Operation, Outcome, Proof, Query, ReadAudit, ReadTokens, RevokeToken, Scope, Token, TokenHash, TokenKind,
    UserChange, UserName,
};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::value::RawValue;
use serde_json::{Value, json};

#[derive(Deserialize)]
struct NewUser {
    handle: String,
    #[serde(default)]
    admin: bool,
    /// Accepts any valid user name, for a user who posted before the cluster had accounts.
    /// A user name is 1 to 80 visible ASCII characters. A new handle is stricter: 1 to 40 of a-z, 0-9, dot, _ and -.
    #[serde(default)]
    earlier: bool,
    /// The caller's own password.
    #[serde(default)]
    password: Option<String>,
}

#[derive(Default, Deserialize)]
struct NewLink {
    /// The caller's own password.
    #[serde(default)]
    password: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Change {
    DisplayName(Option<String>),
    Admin(bool),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct ConfirmedRole {
    admin: bool,
    password: String,
}

const CHANGE: &str = r#"{"display_name": "Ada Lovelace"}, one field at a time"#;

/// The change, and the caller's password if it came with it.
fn read_change(sent: &RawValue) -> Result<(Change, Option<String>), ApiError> {
    Ok(match serde_json::from_str(sent.get()) {
        Ok(ConfirmedRole { admin, password }) => (Change::Admin(admin), Some(password)),
        Err(_) => (parse(sent.get().as_bytes(), CHANGE)?, None),
    })
}

#[derive(Deserialize)]
struct NewToken {
    name: String,
    #[serde(default)]
    scope: Option<String>,
    #[serde(default)]
    password: Option<String>,
}

pub async fn body<T: DeserializeOwned>(
    api: &ClientApi,
    request: &HttpRequest,
    payload: web::Payload,
    expected: &str,
) -> Result<T, ApiError> {
    let kind = request.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    if !MediaType(kind).is_json() {
        return Err(ApiError::UnsupportedMediaType("send JSON, as application/json"));
    }
    let body = crate::http::body::read(payload, &api.limits).await?;
    parse(&body, expected)
}

fn parse<T: DeserializeOwned>(body: &[u8], expected: &str) -> Result<T, ApiError> {
    serde_json::from_slice(body).map_err(|error| ApiError::Malformed(format!("send JSON such as {expected}: {error}")))
}

/// Executes a write, with the idempotency key if there is one. Returns the timestamp of the write.
pub async fn write(
    api: &ClientApi,
    key: Option<&str>,
    (user, proof): (UserName, Proof),
    action: impl Into<Action>,
) -> Result<Timestamp, ApiError> {
    let owner = names::scoped_key(Some(user.as_str()), key)?;
    let key = owner.key.clone();
    let written = api.service.write(Operation::new(owner, action).with_proof(proof)).await;
    match written.map_err(|failure| ApiError::of_write(failure, key))? {
        (Outcome::Done(at), _) => Ok(at),
        _ => Err(ApiError::Internal("unexpected answer type for a write")),
    }
}

/// One request, with its caller.
pub(crate) struct UserRequest<'a> {
    pub(crate) api: &'a ClientApi,
    pub(crate) request: &'a HttpRequest,
    pub(crate) caller: Caller<'a>,
    pub(crate) me: UserName,
    /// The variable part of the path, such as a handle or an id.
    pub(crate) subject: &'a str,
}

pub async fn answer(
    api: &ClientApi,
    found: &Match<'_>,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<HttpResponse, ApiError> {
    let asked = UserRequest::of(api, found, request).await?;
    match found.route.call {
        Call::AddUser => asked.add_user(payload).await,
        Call::CreatePasswordLink => asked.link_user(payload).await,
        Call::DisableUser => asked.disable_user().await,
        Call::ChangeUser => asked.change_user(&UserName::new(asked.subject)?, payload).await,
        Call::ChangeMe => asked.change_user(&asked.me, payload).await,
        Call::CreateToken => asked.create_token(payload).await,
        Call::RevokeToken => asked.revoke_token().await,
        Call::Users | Call::Audit | Call::Tokens => asked.read(found.route.call).await,
        call => asked.conversation(call, payload).await,
    }
}

impl<'a> UserRequest<'a> {
    pub(crate) async fn of(
        api: &'a ClientApi,
        found: &'a Match<'_>,
        request: &'a HttpRequest,
    ) -> Result<Self, ApiError> {
        let caller = caller::of(api, request).await?;
        // Even without a cookie: an open cluster takes anonymous uploads, and a browser sends them without a preflight.
        if found.route.method != Method::GET {
            api.origins.refuse_cross_site(request.headers())?;
        }
        let me = names::user(caller.user.as_deref())?;
        Ok(Self { api, request, caller, me, subject: &found.subject })
    }
}

impl UserRequest<'_> {
    async fn read(&self, call: Call) -> Result<HttpResponse, ApiError> {
        let query = match call {
            Call::Users => query::users(self.request.query_string())?,
            Call::Audit => query::audit(self.request.query_string())?,
            _ => Query::Tokens(ReadTokens { user: self.me.clone() }),
        };
        let reading = self.api.service.read(self.caller.attach_if_authenticated(query)?).await?;
        let mut found = reading.found.clone();
        if let Found::Tokens(tokens) = &mut found {
            tokens.retain(|token| !self.api.service.tokens.has_ended(token));
        }
        Ok(HttpResponse::Ok().json(json_of(&found).ok_or(ApiError::Internal("unexpected answer type for a query"))?))
    }

    pub(crate) async fn write(&self, action: impl Into<Action>) -> Result<Timestamp, ApiError> {
        write(self.api, single(self.request.headers(), KEY_HEADER)?, (self.me.clone(), self.caller.proof), action).await
    }

    async fn confirm(&self, password: Option<String>) -> Result<(), ApiError> {
        session::confirm(self.api, self.request, self.caller.proof, password).await
    }

    /// Like `confirm`, but does not ask for a password that would not help. Only admins may read the audit trail.
    async fn confirm_admin(&self, password: Option<String>) -> Result<(), ApiError> {
        let confirmed = self.confirm(password).await;
        if confirmed == Err(ApiError::PasswordNeeded) {
            self.api
                .service
                .read(self.caller.asks_as(&self.me, Query::Audit(ReadAudit { limit: 1, before: None })))
                .await?;
        }
        confirmed
    }

    async fn add_user(&self, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let asked: NewUser = body(self.api, self.request, payload, r#"{"handle": "ada"}"#).await?;
        let handle = asked.handle.trim().trim_start_matches('@');
        let user = if asked.earlier { UserName::new(handle) } else { UserName::handle(handle) }?;
        self.confirm_admin(asked.password).await?;
        self.with_link(&user, |link| AddUser { user: user.clone(), is_admin: asked.admin, link: link.into() }.into())
            .await
    }

    async fn link_user(&self, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let user = UserName::new(self.subject)?;
        let sent = crate::http::body::read(payload, &self.api.limits).await?;
        let asked = if sent.is_empty() { NewLink::default() } else { parse(&sent, r#"{"password": "..."}"#)? };
        self.confirm_admin(asked.password).await?;
        self.with_link(&user, |link| CreatePasswordLink { user: user.clone(), link: link.into() }.into()).await
    }

    /// Answers with the link at which the user sets a password. The link is null if an earlier request with the same
    /// idempotency key created it, or if the lookup of the new link fails. Only the first answer has the secret.
    async fn with_link(
        &self,
        user: &UserName,
        action: impl FnOnce(TokenHash) -> Action,
    ) -> Result<HttpResponse, ApiError> {
        let secret = caller::generate_link_secret()?;
        self.write(action(caller::hash(&secret))).await?;
        let link = is_stored(self.api, caller::hash(&secret)).await;
        let link = link.then(|| caller::link(&self.api.url, user, &secret));
        Ok(HttpResponse::Created().json(json!({ "handle": user.as_str(), "link": link })))
    }

    async fn disable_user(&self) -> Result<HttpResponse, ApiError> {
        let user = UserName::new(self.subject)?;
        self.write(DisableUser { user: user.clone() }).await?;
        Ok(HttpResponse::Ok().json(json!({ "handle": user.as_str(), "disabled": true })))
    }

    async fn change_user(&self, user: &UserName, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let (change, password) = read_change(&body::<Box<RawValue>>(self.api, self.request, payload, CHANGE).await?)?;
        // A new admin could make the links that this session may not make.
        if matches!(change, Change::Admin(true)) {
            self.confirm_admin(password).await?;
        }
        let change = match change {
            Change::DisplayName(name) => {
                UserChange::DisplayName(names::line("display_name", name.as_deref(), Label::new)?)
            }
            Change::Admin(is_admin) => UserChange::Admin(is_admin),
        };
        self.write(ChangeUser { user: user.clone(), change: change.into() }).await?;
        Ok(HttpResponse::Ok().json(json!({ "handle": user.as_str() })))
    }

    async fn create_token(&self, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let expected = r#"{"name": "backup", "scope": "read"}"#;
        let asked: NewToken = body(self.api, self.request, payload, expected).await?;
        let kind = TokenKind::Program { name: Label::new(asked.name.trim())?, scope: scope(asked.scope.as_deref())? };
        self.confirm(asked.password).await?;
        let secret = caller::generate_token()?;
        let token = caller::hash(&secret);
        let id = self.write(CreateToken { user: self.me.clone(), token: token.into(), kind: kind.into() }).await?;
        let secret = is_stored(self.api, token).await.then_some(secret);
        Ok(HttpResponse::Created().json(json!({ "id": id.to_string(), "token": secret })))
    }

    async fn revoke_token(&self) -> Result<HttpResponse, ApiError> {
        let id = names::id(self.subject)?;
        self.write(RevokeToken { user: self.me.clone(), id }).await?;
        Ok(HttpResponse::Ok().json(json!({ "id": id.to_string(), "revoked": true })))
    }
}

/// Whether the cluster has this token. Also false if the lookup fails.
async fn is_stored(api: &ClientApi, hash: TokenHash) -> bool {
    api.service.token(hash).await.is_ok()
}

fn scope(text: Option<&str>) -> Result<Scope, ApiError> {
    match text {
        None | Some("all") => Ok(Scope::All),
        Some("read") => Ok(Scope::Read),
        Some("post") => Ok(Scope::Post),
        Some(_) => Err(Invalid::new("scope", "is one of all, read and post").into()),
    }
}

/// The JSON of accounts, tokens or audit entries. None for any other result.
pub fn json_of(found: &Found) -> Option<Value> {
    Some(match found {
        Found::Accounts { accounts, has_more } => {
            let next = accounts.last().filter(|_| *has_more).map(|account| account.user.as_str());
            json!({ "users": accounts.iter().map(user_json).collect::<Vec<_>>(), "next": next, "has_more": has_more })
        }
        Found::Tokens(tokens) => json!({ "tokens": tokens.iter().map(token_json).collect::<Vec<_>>() }),
        Found::Audit { entries, has_more } => {
            let next = entries.last().filter(|_| *has_more).map(|entry| entry.number);
            json!({ "entries": entries.iter().map(entry_json).collect::<Vec<_>>(), "next": next, "has_more": has_more })
        }
        _ => return None,
    })
}

fn user_json(account: &Account) -> Value {
    let Account { user, added_at, is_admin, is_disabled, has_password, display_name, seen_at } = account;
    json!({
        "handle": user.as_str(),
        "display_name": display_name.as_ref().map(Label::as_str),
        "added_at": instant(*added_at),
        "admin": is_admin,
        "disabled": is_disabled,
        "has_password": has_password,
        "seen_at": seen_at.map(instant),
    })
}

fn token_json(token: &Token) -> Value {
    let (kind, name, scope) = kind_json(&token.kind);
    json!({
        "id": token.id.to_string(),
        "kind": kind,
        "name": name,
        "scope": scope,
        "created_at": instant(token.id),
        "used_at": token.used_at.map(instant),
    })
}

fn kind_json(kind: &TokenKind) -> (&'static str, Option<&str>, Option<&'static str>) {
    match kind {
        TokenKind::Link => ("link", None, None),
        TokenKind::Browser => ("browser", None, None),
        TokenKind::Webhook { channel } => ("webhook", Some(channel.as_str()), None),
        TokenKind::Program { name, scope } => {
            let scope = match scope {
                Scope::All => "all",
                Scope::Read => "read",
                Scope::Post => "post",
            };
            ("program", Some(name.as_str()), Some(scope))
        }
    }
}
