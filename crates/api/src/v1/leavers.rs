//! Previews the removal of a person. It also revokes a person's sessions and a thief's access, and lifts an admin's
//! block.
//!
//! Not here: the removal itself (`users.rs`).

use super::invitations::{Invitation, Mailing, invite};
use super::suspensions::TokenJson;
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    Account, ChangePager, CreatePasswordLink, Invalid, KnownSecret, Label, Leaving, PagerChange, Proof, ReadHasOnCall,
    ReadLeaving, ReadTokens, ResetStolen, ResetStolenSince, RevokeToken, TokenHash, TokenKind, UnblockUser, UserName,
};
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use lockstep_gateway::json::{Id, Instant};
use lockstep_gateway::service::suspensions::start_of_theft;
use lockstep_parse::instants;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Lists what the removal of a user would revoke, and the secrets of other accounts that the user has seen.
    pub(super) struct GetRemoval {
        /// The username.
        handle: UserName,
    }

    /// Signs a user out of all browsers, and disconnects their assistants and the devices that ring for alerts. The
    /// user can sign in again.
    pub(super) struct EndSessions {
        /// The username.
        handle: UserName,
    }

    /// Revokes all credentials of a stolen account, and creates a password link. The user keeps the role, the groups
    /// and the shifts.
    ///
    /// It removes the password, two-factor authentication, passkeys, sessions, tokens, devices, the email address and
    /// the connection to single sign-on. It suspends the accounts, apps and webhooks that the account has opened. A
    /// suspended or removed user gets no link.
    pub(super) struct ResetStolenUser {
        /// The username.
        handle: UserName,
    }

    /// Unblocks a user, who has access again if the company's directory lists them as active.
    pub(super) struct Unblock {
        /// The username.
        handle: UserName,
    }
}

/// A secret that outlasts the removal. Replace it, or revoke it.
#[derive(Serialize, ToSchema)]
#[schema(as = KnownSecret)]
pub struct SecretJson<'a> {
    /// `webhook`, `app` or `token`.
    #[schema(value_type = String)]
    pub kind: SecretKind,
    /// The account under which it acts. For an app, also its name.
    pub user: &'a str,
    pub id: Id,
    /// The name of an app or a token.
    pub name: Option<&'a str>,
    /// The channel of a webhook.
    pub channel: Option<&'a str>,
    pub used_at: Option<Instant>,
    /// False for a secret from before release 0.4.0, which any admin may have made.
    pub certain: bool,
}

#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum SecretKind {
    Webhook,
    App,
    Token,
}

impl<'a> From<&'a KnownSecret> for SecretJson<'a> {
    fn from(KnownSecret { token, is_of_app, is_certain }: &'a KnownSecret) -> Self {
        let (kind, name, channel) = match &token.kind {
            TokenKind::Webhook { channel } => (SecretKind::Webhook, None, Some(channel.as_str())),
            TokenKind::Program { name, .. } => {
                (if *is_of_app { SecretKind::App } else { SecretKind::Token }, Some(name.as_str()), None)
            }
            TokenKind::Link | TokenKind::Browser | TokenKind::Assistant(_) => (SecretKind::Token, None, None),
        };
        let used_at = token.used_at.map(Instant);
        Self { kind, user: token.user.as_str(), id: Id(token.id.0), name, channel, used_at, certain: *is_certain }
    }
}

#[derive(Serialize, ToSchema)]
pub struct Removal<'a> {
    /// Whether the user loses the admin role.
    pub admin: bool,
    /// The number of browsers that are signed in.
    pub sessions: usize,
    /// The names of the user's own tokens.
    pub tokens: Vec<&'a str>,
    /// The number of the user's own webhooks.
    pub webhooks: usize,
    /// The names of the devices that get pushes.
    pub devices: Vec<&'a str>,
    /// Whether the user has an email address.
    pub mail: bool,
    /// The users whose pending invitations this user has created. These links are revoked.
    pub invitations: Vec<&'a str>,
    /// Whether the team's join link is revoked.
    pub join_link: bool,
    /// The number of the user's scheduled messages and reminders with a text. They are deleted.
    pub scheduled: u32,
    pub secrets: Vec<SecretJson<'a>>,
}

impl<'a> From<&'a Leaving> for Removal<'a> {
    fn from(leaving: &'a Leaving) -> Self {
        let kinds = || leaving.tokens.iter().map(|token| &token.kind);
        let name =
            |kind: &'a TokenKind| if let TokenKind::Program { name, .. } = kind { Some(name.as_str()) } else { None };
        Self {
            admin: leaving.is_admin,
            sessions: kinds().filter(|kind| **kind == TokenKind::Browser).count(),
            tokens: kinds().filter_map(name).collect(),
            webhooks: kinds().filter(|kind| matches!(kind, TokenKind::Webhook { .. })).count(),
            devices: leaving.devices.iter().map(Label::as_str).collect(),
            mail: leaving.gets_mail,
            invitations: leaving.invited.iter().map(UserName::as_str).collect(),
            join_link: leaving.ends_join_link,
            scheduled: leaving.scheduled,
            secrets: leaving.secrets.iter().map(SecretJson::from).collect(),
        }
    }
}

impl Endpoint for GetRemoval {
    const SPEC: Spec =
        Spec::new("removal", Method::GET, "/v1/users/{handle}/removal", Rights::Admin).errors(&[Code::UserNotFound]);
    type Body = ();
    type Answer<'a> = Removal<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&Removal::from(&*context.read(ReadLeaving { user: self.handle }).await?))
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct EndedSessions {
    ended: usize,
}

impl Endpoint for EndSessions {
    const SPEC: Spec = Spec::new("end_sessions", Method::DELETE, "/v1/users/{handle}/sessions", Rights::Admin)
        .errors(&[Code::TokenNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = EndedSessions;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        let mut sessions = context.read(ReadTokens { user: self.handle.clone() }).await?;
        sessions.retain(|token| token.kind.is_of_session());
        let has_on_call = context.read(ReadHasOnCall).await?;

        let admin = context.me()?;
        for session in &sessions {
            // The admin's own session may be among them, so the gateway vouches for the admin.
            let revoke = RevokeToken { user: self.handle.clone(), id: session.id };
            context.write_as((admin.clone(), Proof::Gateway), None, revoke).await?;
        }

        // A lost phone rings without a session. This comes last, so that no session can add a device again.
        if has_on_call {
            let remove = ChangePager { user: self.handle, change: Box::new(PagerChange::RemoveAll) };
            context.write_as((admin, Proof::Gateway), None, remove).await?;
        }
        Reply::of(&EndedSessions { ended: sessions.len() })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = Unblocking)]
pub(super) struct AdminPassword {
    /// The caller's own password. It is required only with a browser session.
    pub password: Option<String>,
}

impl JsonBody for AdminPassword {
    const EXAMPLE: &str = "{}";
}

#[derive(Serialize, ToSchema)]
#[schema(as = UnblockedUser)]
pub(super) struct Handle<'a> {
    pub handle: &'a str,
}

impl Endpoint for Unblock {
    const SPEC: Spec = Spec::new("unblock_user", Method::POST, "/v1/users/{handle}/unblock", Rights::Admin)
        .errors(&[Code::UserNotFound, Code::AccountState])
        .confirmed()
        .answer_bytes(0);
    type Body = Option<AdminPassword>;
    type Answer<'a> = Handle<'a>;

    async fn handle(self, context: &Context<'_>, body: Option<AdminPassword>) -> Answered<Self> {
        confirm_admin(context, body.and_then(|body| body.password)).await?;
        context.write(UnblockUser { user: self.handle.clone() }).await?;
        Reply::of(&Handle { handle: self.handle.as_str() })
    }
}

#[derive(Serialize, ToSchema)]
struct OpenedAccount {
    handle: String,
    admin: bool,
}

impl From<&Account> for OpenedAccount {
    fn from(account: &Account) -> Self {
        Self { handle: account.user.to_string(), admin: account.is_admin }
    }
}

#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Theft {
    /// The earliest time at which the thief may have had the account. The default is 30 days ago.
    since: Option<String>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for Theft {
    const EXAMPLE: &str = "{}";
}

#[derive(Serialize, ToSchema)]
pub(super) struct StolenReset {
    #[serde(flatten)]
    invitation: Invitation,
    /// The accounts and apps that the thief may hold. Null if the list could not be read.
    opened: Option<Vec<OpenedAccount>>,
    /// Whether those are suspended. Until `lockstep upgrade`, they stay active, so remove or reset them.
    suspended: bool,
    /// The webhooks and tokens of other accounts that are suspended because the thief may know them.
    tokens: Vec<TokenJson>,
}

impl Endpoint for ResetStolenUser {
    const SPEC: Spec = Spec::new("reset_stolen_user", Method::POST, "/v1/users/{handle}/stolen", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::UserNotFound, Code::ManagedByDirectory])
        .confirmed();
    type Body = Option<Theft>;
    type Answer<'a> = StolenReset;

    async fn handle(self, context: &Context<'_>, body: Option<Theft>) -> Answered<Self> {
        let Theft { since, password } = body.unwrap_or_default();
        let since = since.map(|text| instants::of_field("since", &text)).transpose()?;
        let since = start_of_theft(since).ok_or_else(|| Invalid::new("since", "must not be in the future"))?;
        confirm_admin(context, password).await?;

        let (user, service) = (&self.handle, &context.api.service);
        let invited = (user, Mailing { is_wanted: false, address: None });
        let link = |link: TokenHash| CreatePasswordLink { user: user.clone(), link: link.into() };
        let suspended = service.has_suspensions().await?;
        let invitation = if suspended {
            invite(context, invited, |hash| ResetStolenSince { link: link(hash).into(), since }).await?
        } else {
            invite(context, invited, |hash| ResetStolen(link(hash))).await?
        };

        // The link is shown only once, so a failure here must not fail the request.
        let held = service.held_by_thief(user, since).await.ok();
        let opened = held.as_ref().map(|all| all.accounts.iter().map(|one| (&one.account).into()).collect());
        let tokens = held.iter().flat_map(|all| &all.tokens).map(TokenJson::from).collect();
        Reply::of(&StolenReset { invitation, opened, suspended, tokens })
    }
}
