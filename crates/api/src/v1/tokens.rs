//! The caller's tokens.

use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    CreateToken, Invalid, Label, Proof, ReadTokens, RevokeToken, Scope, SignInRefusal, Token, TokenId, TokenKind,
};
use lockstep_gateway::actions::passwords::confirm;
use lockstep_gateway::actions::tokens::is_stored;
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::{Id, Instant};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const SCOPES: [(&str, Scope); 3] = [("all", Scope::All), ("read", Scope::Read), ("post", Scope::Post)];

#[derive(Serialize, ToSchema)]
#[schema(as = Token)]
pub struct TokenJson<'a> {
    pub id: Id,
    /// `program`, `browser`, `webhook`, `assistant` or `link`.
    pub kind: &'a str,
    /// The name of a program or an assistant, or the channel of a webhook.
    pub name: Option<&'a str>,
    /// For a program: `all`, `read` or `post`.
    pub scope: Option<&'a str>,
    pub created_at: Instant,
    /// The last use, to about an hour.
    pub used_at: Option<Instant>,
}

impl<'a> From<&'a Token> for TokenJson<'a> {
    fn from(token: &'a Token) -> Self {
        let (kind, name, scope) = match &token.kind {
            TokenKind::Link => ("link", None, None),
            TokenKind::Browser => ("browser", None, None),
            TokenKind::Assistant(name) => ("assistant", Some(name.as_str()), None),
            TokenKind::Webhook { channel } => ("webhook", Some(channel.as_str()), None),
            TokenKind::Program { name, scope } => {
                ("program", Some(name.as_str()), SCOPES.iter().find(|(_, known)| known == scope).map(|(text, _)| *text))
            }
        };
        Self {
            id: Id(token.id.0),
            kind,
            name,
            scope,
            created_at: Instant(token.id.0),
            used_at: token.used_at.map(Instant),
        }
    }
}

#[derive(Serialize, ToSchema)]
pub struct TokenList<'a> {
    pub tokens: Vec<TokenJson<'a>>,
    /// The id of the token or the session with which this request came.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub current: Option<Id>,
}

impl<'a> FromIterator<&'a Token> for TokenList<'a> {
    fn from_iter<T: IntoIterator<Item = &'a Token>>(tokens: T) -> Self {
        Self { tokens: tokens.into_iter().map(TokenJson::from).collect(), current: None }
    }
}

parameters! {
    /// Lists the caller's tokens and sessions, without their secrets.
    pub(super) struct ListTokens {}
}

impl Endpoint for ListTokens {
    const SPEC: Spec = Spec::new("tokens", Method::GET, "/v1/tokens", Rights::All);
    type Body = ();
    type Answer<'a> = TokenList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let tokens = context.read(ReadTokens { user: context.me()? }).await?;
        let live = tokens.iter().filter(|token| !context.api.service.tokens.has_ended(token));
        let current = context.token_id().await?.map(|id| Id(id.0));
        Reply::of(&TokenList { current, ..live.collect() })
    }
}

parameters! {
    /// Creates a token for a program. A person must call this with a browser session. Only a bot may call it with a
    /// token.
    pub(super) struct Create {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewToken {
    /// A name that distinguishes the caller's tokens.
    #[schema(min_length = 1, max_length = 80)]
    name: String,
    /// `all` (the default), `read` or `post`.
    scope: Option<String>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for NewToken {
    const EXAMPLE: &str = r#"{"name": "backup", "scope": "read"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct CreatedToken {
    id: Id,
    /// The secret. It is null in the response to a repeated request: revoke this token, and create another one.
    token: Option<String>,
}

/// Otherwise a token could make another one, which would outlast its revocation and the removal of its maker.
pub(super) async fn refuse_token(context: &Context<'_>) -> Result<(), ApiError> {
    let Proof::Token(hash) = context.caller.proof else { return Ok(()) };
    // The store refuses the weaker tokens.
    match context.api.service.resolve_token(hash).await?.kind {
        TokenKind::Program { scope: Scope::All, .. } => Err(SignInRefusal::SessionNeeded.into()),
        _ => Ok(()),
    }
}

impl Endpoint for Create {
    const SPEC: Spec = Spec::new("create_token", Method::POST, "/v1/tokens", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::UserNotFound, Code::TooManyTokens])
        .confirmed()
        .answer_bytes(0);
    type Body = NewToken;
    type Answer<'a> = CreatedToken;

    async fn handle(self, context: &Context<'_>, new: NewToken) -> Answered<Self> {
        let name = Label::new(new.name.trim())?;
        let scope = SCOPES.into_iter().find(|(text, _)| *text == new.scope.as_deref().unwrap_or("all"));
        let (_, scope) = scope.ok_or_else(|| Invalid::new("scope", "is one of all, read and post"))?;
        refuse_token(context).await?;
        confirm(context, new.password).await?;
        let secret = secrets::generate_token()?;
        let kind = TokenKind::Program { name, scope };
        let hash = secrets::hash(&secret);
        let done = context.write(CreateToken { user: context.me()?, token: hash.into(), kind: kind.into() }).await?;
        Reply::of(&CreatedToken { id: Id(done.at), token: is_stored(context, hash).await.then_some(secret) })
    }
}

parameters! {
    /// Revokes one of the caller's tokens.
    pub(super) struct Revoke {
        /// The token's id.
        id: TokenId,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct RevokedToken {
    id: Id,
    revoked: bool,
}

impl Endpoint for Revoke {
    const SPEC: Spec = Spec::new("revoke_token", Method::DELETE, "/v1/tokens/{id}", Rights::All)
        .errors(&[Code::TokenNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = RevokedToken;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(RevokeToken { user: context.me()?, id: self.id }).await?;
        Reply::of(&RevokedToken { id: Id(self.id.0), revoked: true })
    }
}
