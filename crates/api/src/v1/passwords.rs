//! Checks and sets passwords.
//!
//! Not here: their rules, hashes and pauses (`auth/passwords.rs`).

use super::founder;
use super::session::{SignedIn, begin};
use super::sign_in::gate::{Offered, Pass, require_passwords};
use actix_web::http::Method;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AccountAttributes, By, ChangeEmail, EmailChange, Invalid, Password, PeopleRefusal, Proof, ReadAccess, SetPassword,
    SetPasswordKeepingDevices, TokenId, TokenKind, UsePasswordLink, UserName,
};
use lockstep_gateway::actions::passwords::{check_for_session, stored};
use lockstep_gateway::auth::{mail_keys, secrets};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::headers;
use lockstep_gateway::http::caller;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

parameters! {
    /// Sets a password, and signs the browser in. This revokes the user's other sessions and the grants of assistants.
    /// Tokens of programs stay valid.
    pub(super) struct ChangePassword {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewPassword {
    /// 10 to 200 characters, with at least 8 besides the username and the word `lockstep`. About 2,400 common passwords
    /// are refused, and so are repetitions such as `abcabcabcabc`. Composed and decomposed accents are equivalent.
    password: String,
    /// The secret of a password link. If it is given, `old` is ignored. A link works once and for a week, and a newer
    /// link replaces it.
    secret: Option<String>,
    /// With `secret`: the username that the first person of a new team chooses. The account `admin` is then deleted.
    handle: Option<String>,
    /// The caller's current password.
    old: Option<String>,
    /// A one-time code or a recovery code, if the account uses two-factor authentication.
    one_time_code: Option<String>,
    /// After `second_factor_needed`: the new secret that `one_time_code` belongs to.
    factor_secret: Option<String>,
    /// With `old`: false removes the devices that ring the caller for alerts, and the link of their shifts. By default they stay.
    keep_ring_devices: Option<bool>,
}

impl JsonBody for NewPassword {
    const EXAMPLE: &str = r#"{"secret": "lst_...", "password": "..."}"#;
}

impl Endpoint for ChangePassword {
    const SPEC: Spec = Spec::new("set_password", Method::POST, "/v1/password", Rights::Everybody).errors(&[
        Code::DeadLink,
        Code::ManagedByDirectory,
        Code::WrongPassword,
        Code::TooManyTries,
        Code::PasswordsOff,
        Code::SsoNeeded,
        Code::CodeNeeded,
        Code::WrongCode,
        Code::SecondFactorNeeded,
    ]);
    type Body = Http<NewPassword>;
    type Answer<'a> = SignedIn<'a>;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        require_passwords(context).await?;
        let offered = Offered { code: body.one_time_code.as_deref(), secret: body.factor_secret.as_deref() };
        let (user, (password, pass)) = match (body.secret, body.old) {
            (Some(secret), _) => use_link(context, &secret, &body.password, body.handle.as_deref(), offered).await?,
            (None, Some(old)) => {
                let user = headers::user(caller::of(context.api, &request).await?.user.as_deref())?;
                let keeps_devices = body.keep_ring_devices.unwrap_or(true);
                (user.clone(), replace(context, user, (old, &body.password), offered, keeps_devices).await?)
            }
            (None, None) => {
                return Err(Invalid::new("old", "is missing: the current password, or a link's secret").into());
            }
        };
        begin(context, &request, user, Some(password), pass).await
    }
}

async fn replace(
    context: &Context<'_>,
    user: UserName,
    (old, new): (String, &str),
    offered: Offered<'_>,
    keeps_devices: bool,
) -> Result<(Password, Pass), ApiError> {
    let (_, old) = check_for_session(context, &user, old).await?;
    let old = old.ok_or_else(|| PeopleRefusal::Managed(user.clone()))?;
    let password = context.api.passwords.hash(&user, new).await?;
    let pass = Pass::check(context, &user, offered).await?;
    let set = SetPassword { old: old.clone(), password: password.clone() };
    let owner = (user.clone(), Proof::Gateway);
    let written = if keeps_devices {
        context.write_as(owner, None, SetPasswordKeepingDevices { set: set.into() }).await
    } else {
        context.write_as(owner, None, set).await
    };

    if let Err(error) = written {
        let is_replaced = may_have_lost_race(&error) && stored(context, &user).await? != Some(old);
        return Err(if is_replaced { ApiError::WrongPassword } else { error });
    }
    Ok((password, pass))
}

async fn use_link(
    context: &Context<'_>,
    secret: &str,
    new: &str,
    handle: Option<&str>,
    offered: Offered<'_>,
) -> Result<(UserName, (Password, Pass)), ApiError> {
    let link = secrets::hash(secret);
    let user = user_of_link(context, secret).await?;
    let chosen = founder::new_handle(context, &user, handle).await?;
    let password = context.api.passwords.hash(chosen.as_ref().unwrap_or(&user), new).await?;
    let pass = Pass::check(context, &user, offered).await?;
    let set = UsePasswordLink { link: link.into(), password: password.clone() };
    if let Err(error) = context.write_as((user.clone(), Proof::Token(link)), None, set).await {
        if may_have_lost_race(&error) {
            user_of_link(context, secret).await?;
        }
        return Err(error);
    }
    if let Some(chosen) = chosen {
        founder::move_to(context, user, &chosen, &password).await?;
        return Ok((chosen, (password, pass)));
    }

    let _ = offer_confirmation(context, &user).await; // The user can also ask for this mail in the settings.
    Ok((user, (password, pass)))
}

/// Mails a confirmation to the address that an admin has named for the invitation.
async fn offer_confirmation(context: &Context<'_>, user: &UserName) -> Result<(), ApiError> {
    if !context.api.outgoing.has_mail() {
        return Ok(());
    }
    let attributes = context.api.service.read(By::trusted(user, ReadAccess)).await?.profile.map(|one| one.attributes);
    if let Some(AccountAttributes { email: None, new_email: Some(address), .. }) = attributes {
        let request =
            ChangeEmail { user: user.clone(), change: EmailChange::Request(address, mail_keys::nonce()?).into() };
        context.write_as((user.clone(), Proof::Gateway), None, request).await?;
    }
    Ok(())
}

/// Whether another request may have used the link, or replaced the old password. A failed vote aborts a write too, so
/// the caller must check.
fn may_have_lost_race(error: &ApiError) -> bool {
    error.is_unauthenticated() || matches!(error, ApiError::Operation { error: OperationError::Aborted, .. })
}

pub(super) async fn user_of_link(context: &Context<'_>, secret: &str) -> Result<UserName, ApiError> {
    let mut token =
        context.api.service.token(secrets::hash(secret)).await.map_err(|failure| match ApiError::from(failure) {
            error if error.is_unauthenticated() => ApiError::DeadLink,
            error => error,
        })?;
    token.id = secrets::link_created_at(secret).map_or(token.id, TokenId);
    let is_usable = token.kind == TokenKind::Link && !token.is_expired(now());
    if is_usable { Ok(token.user) } else { Err(ApiError::DeadLink) }
}

parameters! {
    /// Shows the account that a password link belongs to, so that the web app can greet the person.
    pub(super) struct CheckLink {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct LinkSecret {
    secret: String,
}

impl JsonBody for LinkSecret {
    const EXAMPLE: &str = r#"{"secret": "lst_..."}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct LinkOwner {
    handle: String,
    display_name: Option<String>,
    /// Whether `POST /v1/password` takes another `handle`.
    may_choose_handle: bool,
}

impl Endpoint for CheckLink {
    const SPEC: Spec = Spec::new("check_link", Method::POST, "/v1/password/link", Rights::Everybody)
        .errors(&[Code::DeadLink])
        .answer_bytes(0);
    type Body = LinkSecret;
    type Answer<'a> = LinkOwner;

    async fn handle(self, context: &Context<'_>, LinkSecret { secret }: LinkSecret) -> Answered<Self> {
        let user = user_of_link(context, &secret).await?;
        let profile = context.api.service.read(By::trusted(&user, ReadAccess)).await?.profile;
        let display_name = profile.and_then(|profile| profile.account.display_name).map(|name| name.to_string());
        let may_choose_handle = founder::may_choose_handle(context, &user).await?;
        Reply::of(&LinkOwner { handle: user.to_string(), display_name, may_choose_handle })
    }
}
