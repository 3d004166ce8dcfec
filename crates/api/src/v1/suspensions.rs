//! Lists what is suspended and who waits for a confirmation, and takes the admins' decisions, for many accounts at once.

use super::invitations::{Mailing, invite_by};
use actix_web::http::Method;
use lockstep_chat::{
    BringBack, ConfirmPerson, CreatePasswordLink, Invalid, Label, SuspendedAccount, SuspendedToken, SuspensionReason,
    Suspensions, TokenCause, TokenHash, TokenKind, UserName, WaitingPerson,
};
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::{Id, Instant};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// Each account needs a write of its own.
const HANDLES_MAX: usize = 200;

parameters! {
    /// Lists the suspended accounts and tokens with the reasons, and the people who wait for an admin's confirmation.
    pub(super) struct List {}

    /// Resumes suspended accounts, or reactivates removed ones. One refusal does not stop the others.
    pub(super) struct Resume {}

    /// Decides whether the people who wait for these accounts are their owners. It also confirms unused accounts in advance.
    pub(super) struct Confirm {}
}

#[derive(Serialize, ToSchema)]
#[schema(as = SuspensionReason)]
pub struct ReasonJson {
    /// `directory`, `unconfirmed` or `theft` for an account, and `maker` or `theft` for a token.
    pub kind: &'static str,
    /// The stolen account, or the suspended or removed person who has made the token.
    pub user: Option<String>,
}

impl From<&SuspensionReason> for ReasonJson {
    fn from(reason: &SuspensionReason) -> Self {
        match reason {
            SuspensionReason::Directory => Self { kind: "directory", user: None },
            SuspensionReason::Unconfirmed => Self { kind: "unconfirmed", user: None },
            SuspensionReason::Theft(user) => Self { kind: "theft", user: Some(user.to_string()) },
        }
    }
}

/// A person as the directory or the provider of single sign-on names them.
#[derive(Serialize, ToSchema)]
#[schema(as = WaitingPerson)]
pub struct WaitingJson {
    /// `scim`, `ldap` or `sso`.
    pub source: &'static str,
    pub name: Option<String>,
    pub email: Option<String>,
}

impl From<&WaitingPerson> for WaitingJson {
    fn from(WaitingPerson { source, name, address }: &WaitingPerson) -> Self {
        let email = address.as_ref().map(|address| address.as_str().to_owned());
        Self { source: source.name(), name: name.as_ref().map(Label::to_string), email }
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = SuspendedAccount)]
pub struct AccountJson {
    pub handle: String,
    /// The name that the account had when it was closed.
    pub display_name: Option<String>,
    pub admin: bool,
    pub app: bool,
    /// Empty for a removed or unused account for which somebody waits.
    pub reasons: Vec<ReasonJson>,
    /// Then the person is removed, and loses the role, the credentials and the devices.
    pub until: Option<Instant>,
    /// Whether the company's directory lists the person as inactive. Nobody can resume such an account.
    pub inactive: bool,
    pub waiting: Option<WaitingJson>,
}

impl From<&SuspendedAccount> for AccountJson {
    fn from(one: &SuspendedAccount) -> Self {
        Self {
            handle: one.account.user.to_string(),
            display_name: one.account.display_name.as_ref().map(Label::to_string),
            admin: one.account.is_admin,
            app: one.is_app,
            reasons: one.reasons.iter().map(ReasonJson::from).collect(),
            until: one.until.map(Instant),
            inactive: one.is_inactive,
            waiting: one.waiting.as_ref().map(WaitingJson::from),
        }
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = SuspendedToken)]
pub struct TokenJson {
    /// `webhook`, `app` or `token`.
    pub kind: &'static str,
    /// The account under which it acts. For an app, also its name.
    pub user: String,
    pub id: Id,
    /// The name of an app or a token.
    pub name: Option<String>,
    /// The channel of a webhook.
    pub channel: Option<String>,
    pub reason: ReasonJson,
}

impl From<&(SuspendedToken, bool)> for TokenJson {
    fn from((SuspendedToken { token, cause }, is_of_app): &(SuspendedToken, bool)) -> Self {
        let (kind, name, channel) = match &token.kind {
            TokenKind::Webhook { channel } => ("webhook", None, Some(channel.to_string())),
            TokenKind::Program { name, .. } => (if *is_of_app { "app" } else { "token" }, Some(name.to_string()), None),
            TokenKind::Link | TokenKind::Browser | TokenKind::Assistant(_) => ("token", None, None),
        };
        let reason = match cause {
            TokenCause::Account => ReasonJson { kind: "maker", user: Some(token.user.to_string()) },
            TokenCause::Maker(user) => ReasonJson { kind: "maker", user: Some(user.to_string()) },
            TokenCause::Theft(user) => ReasonJson { kind: "theft", user: Some(user.to_string()) },
        };
        Self { kind, user: token.user.to_string(), id: Id(token.id.0), name, channel, reason }
    }
}

#[derive(Serialize, ToSchema)]
pub struct SuspensionList {
    pub accounts: Vec<AccountJson>,
    /// The suspended tokens of active accounts. Replace their secrets, or revoke them.
    pub tokens: Vec<TokenJson>,
    /// The unused accounts with private conversations that an admin can confirm in advance.
    pub unconfirmed: Vec<String>,
}

impl From<&Suspensions> for SuspensionList {
    fn from(all: &Suspensions) -> Self {
        Self {
            accounts: all.accounts.iter().map(AccountJson::from).collect(),
            tokens: all.tokens.iter().map(TokenJson::from).collect(),
            unconfirmed: all.unconfirmed.iter().map(UserName::to_string).collect(),
        }
    }
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("suspensions", Method::GET, "/v1/suspensions", Rights::Admin);
    type Body = ();
    type Answer<'a> = SuspensionList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        Reply::of(&SuspensionList::from(&context.api.service.suspensions().await?))
    }
}

#[derive(Serialize, ToSchema)]
struct AccountDecision {
    handle: String,
    /// Why nothing has changed for this account.
    error: Option<String>,
    /// A password link for a resumed person who has no other way to sign in.
    link: Option<String>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct AccountDecisions {
    /// In the order of the request.
    accounts: Vec<AccountDecision>,
}

/// `decide` may return a link. It is shown only once, so a later failure must not fail the request.
async fn decide_each(
    context: &Context<'_>,
    handles: &[String],
    password: Option<String>,
    decide: impl AsyncFn(&UserName) -> Result<Option<String>, ApiError>,
) -> Result<AccountDecisions, ApiError> {
    if handles.len() > HANDLES_MAX {
        return Err(
            Invalid::new("handles", format!("has at most {HANDLES_MAX} usernames; send several requests")).into()
        );
    }
    let users: Vec<UserName> = handles.iter().map(|handle| UserName::new(handle)).collect::<Result<_, _>>()?;
    context.require_admin().await?;
    confirm_admin(context, password).await?;

    let mut accounts = Vec::new();
    for user in &users {
        let (link, error) = match decide(user).await {
            Ok(link) => (link, None),
            Err(error) => (None, Some(error.detail())),
        };
        accounts.push(AccountDecision { handle: user.to_string(), error, link });
    }
    Ok(AccountDecisions { accounts })
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Resumption {
    /// At most 200 usernames.
    handles: Vec<String>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for Resumption {
    const EXAMPLE: &str = r#"{"handles": ["bob"]}"#;
}

async fn resume(context: &Context<'_>, user: &UserName) -> Result<Option<String>, ApiError> {
    if context.api.service.prepare_return_in_version_13(user).await? {
        context.write_with_fresh_key(BringBack { user: user.clone() }).await?;
    }
    if !context.api.service.needs_link(user).await? {
        return Ok(None);
    }

    let store = async |link: TokenHash| {
        context.write_with_fresh_key(CreatePasswordLink { user: user.clone(), link: link.into() }).await.map(drop)
    };
    Ok(invite_by(context, (user, Mailing { is_wanted: false, address: None }), store).await?.link)
}

impl Endpoint for Resume {
    const SPEC: Spec = Spec::new("resume_accounts", Method::POST, "/v1/suspensions/resume", Rights::Admin).confirmed();
    type Body = Resumption;
    type Answer<'a> = AccountDecisions;

    async fn handle(self, context: &Context<'_>, body: Resumption) -> Answered<Self> {
        Reply::of(&decide_each(context, &body.handles, body.password, async |user| resume(context, user).await).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct IdentityDecision {
    /// At most 200 usernames.
    handles: Vec<String>,
    /// True gives each person the account with its conversations. False keeps it closed, and the person gets a new one.
    same_person: bool,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for IdentityDecision {
    const EXAMPLE: &str = r#"{"handles": ["bob"], "same_person": true}"#;
}

impl Endpoint for Confirm {
    const SPEC: Spec = Spec::new("confirm_people", Method::POST, "/v1/suspensions/confirm", Rights::Admin).confirmed();
    type Body = IdentityDecision;
    type Answer<'a> = AccountDecisions;

    async fn handle(self, context: &Context<'_>, body: IdentityDecision) -> Answered<Self> {
        let confirm = async |user: &UserName| {
            let decision = ConfirmPerson { user: user.clone(), is_same_person: body.same_person };
            context.write_with_fresh_key(decision).await.map(|_| None)
        };
        Reply::of(&decide_each(context, &body.handles, body.password.clone(), confirm).await?)
    }
}
