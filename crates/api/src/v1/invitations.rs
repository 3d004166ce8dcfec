//! Makes the link at which a user sets a password, and emails it if the admin wishes.

use super::email::require_mail;
use lockstep_chat::{
    ChangeEmail, EmailAddress, EmailChange, LinkKind, MailInvitation, Nonce, TokenHash, TypedWrite, UserName,
};
use lockstep_gateway::actions::tokens::is_stored;
use lockstep_gateway::auth::{mail_keys, secrets};
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::ApiError;
use serde::Serialize;
use std::ops::Not;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
pub(super) struct Invitation {
    handle: String,
    /// Null in the response to a repeated request, because only the first response has the secret.
    pub(super) link: Option<String>,
    /// Whether an email with the link is on its way.
    #[serde(skip_serializing_if = "Not::not")]
    mailed: bool,
    /// Why the email address was not set, or the link was not sent. The link still works.
    #[serde(skip_serializing_if = "Option::is_none")]
    mail_error: Option<String>,
}

/// The admin's choices about the invitation email.
pub(super) struct Mailing {
    pub(super) address: Option<EmailAddress>,
    pub(super) is_wanted: bool,
}

pub(super) async fn invite<W: TypedWrite>(
    context: &Context<'_>,
    invited: (&UserName, Mailing),
    write: impl FnOnce(TokenHash) -> W,
) -> Result<Invitation, ApiError> {
    invite_by(context, invited, async |link| context.write(write(link)).await.map(drop)).await
}

/// For a request with several invitations. They cannot share its idempotency key.
pub(super) async fn invite_by(
    context: &Context<'_>,
    (user, mailing): (&UserName, Mailing),
    store: impl AsyncFnOnce(TokenHash) -> Result<(), ApiError>,
) -> Result<Invitation, ApiError> {
    let nonce = mail_keys::nonce()?;
    let is_wanted = mailing.is_wanted;
    let secret = context.api.outgoing.mail_keys.link_secret(LinkKind::Invitation, &nonce);
    store(secrets::hash(&secret)).await?;
    let link = is_stored(context, secrets::hash(&secret)).await.then(|| secrets::link(&context.api.url, user, &secret));
    // The link is shown only once, so a failure from here on must not fail the request.
    let mail_error = if link.is_some() { mail(context, user, mailing, nonce).await.err() } else { None };
    let mailed = is_wanted && link.is_some() && mail_error.is_none();
    Ok(Invitation { handle: user.to_string(), link, mailed, mail_error: mail_error.map(|error| error.detail()) })
}

async fn mail(context: &Context<'_>, user: &UserName, mailing: Mailing, nonce: Nonce) -> Result<(), ApiError> {
    if let Some(address) = mailing.address {
        let propose = ChangeEmail { user: user.clone(), change: EmailChange::Propose(address).into() };
        context.write_with_fresh_key(propose).await?;
    }
    if mailing.is_wanted {
        require_mail(context)?;
        context.write_with_fresh_key(MailInvitation { user: user.clone(), nonce: nonce.into() }).await?;
    }
    Ok(())
}
