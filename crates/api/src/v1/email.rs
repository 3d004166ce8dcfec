//! The caller's email address, the email for a lost password, and unsubscribing from emails about missed messages.

use super::sign_in::gate::require_passwords;
use actix_web::HttpResponse;
use actix_web::http::{Method, StatusCode, header};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{AccountAttribute, ChangeEmail, EmailChange, Invalid, LinkKind, RequestReset, SetAccountAttribute};
use lockstep_gateway::actions::passwords::{check, confirm, stored};
use lockstep_gateway::auth::{mail_keys, secrets};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::reply::{Answer, RawAnswer};
use lockstep_gateway::endpoint::{
    Answered, Body, Context, Endpoint, JsonBody, Reply, Rights, Spec, bodies, parameters, values,
};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::limits::key::subscriber;
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa::openapi::Content;
use utoipa::openapi::request_body::RequestBody;
use utoipa::openapi::schema::ObjectBuilder;

parameters! {
    /// Sends a code to a new email address of the caller. The old address stays in use until the code is confirmed.
    pub(super) struct Request {}

    /// Confirms the caller's new email address.
    pub(super) struct Confirm {}

    /// Removes the caller's email address.
    pub(super) struct Remove {}

    /// Sends a password link, if an account with a password has this email address. The response does not reveal
    /// whether one has.
    pub(super) struct Forgotten {}

    /// Unsubscribes a user from emails about missed messages. Email clients send this request for the header
    /// `List-Unsubscribe`.
    pub(super) struct Unsubscribe {
        /// The code from the email.
        code: MailCode,
    }

    /// Redirects a browser to the page on which a user unsubscribes. It changes nothing.
    pub(super) struct OfferUnsubscribe {
        /// The code from the email.
        code: MailCode,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct Accepted {
    accepted: bool,
}

const ACCEPTED: Accepted = Accepted { accepted: true };

pub(super) fn require_mail(context: &Context<'_>) -> Result<(), ApiError> {
    context.api.outgoing.has_mail().then_some(()).ok_or(ApiError::MailOff)
}

async fn change(context: &Context<'_>, change: EmailChange) -> Result<(), ApiError> {
    context.write(ChangeEmail { user: context.me()?, change: change.into() }).await.map(drop)
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewEmail {
    email: String,
    /// The caller's own password. It is needed if the account has one, because the address can replace it.
    password: Option<String>,
}

impl JsonBody for NewEmail {
    const EXAMPLE: &str = r#"{"email": "ada@example.org"}"#;
}

impl Endpoint for Request {
    const SPEC: Spec = Spec::new("request_email", Method::PUT, "/v1/me/email", Rights::All)
        .statuses(&[StatusCode::ACCEPTED])
        .errors(&[Code::MailOff, Code::TooManyMails])
        .confirmed()
        .answer_bytes(0);
    type Body = NewEmail;
    type Answer<'a> = Accepted;

    async fn handle(self, context: &Context<'_>, new: NewEmail) -> Answered<Self> {
        context.check_writer(None).await?;
        require_mail(context)?;
        let address = names::email(&new.email)?;
        if stored(context, &context.me()?).await?.is_some() {
            check(context, &context.me()?, new.password.ok_or(ApiError::PasswordNeeded)?).await?;
        } else {
            confirm(context, None).await?;
        }
        change(context, EmailChange::Request(address, mail_keys::nonce()?)).await?;
        Reply::of(&ACCEPTED)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct EmailCode {
    /// The part of the email's link after `#`.
    code: String,
}

impl JsonBody for EmailCode {
    const EXAMPLE: &str = r#"{"code": "..."}"#;
}

impl Endpoint for Confirm {
    const SPEC: Spec = Spec::new("confirm_email", Method::POST, "/v1/me/email/confirm", Rights::All)
        .errors(&[Code::EmailTaken, Code::DeadLink])
        .answer_bytes(0);
    type Body = EmailCode;
    type Answer<'a> = Accepted;

    async fn handle(self, context: &Context<'_>, EmailCode { code }: EmailCode) -> Answered<Self> {
        context.check_writer(None).await?;
        let reason = "this link is older than a day, or belongs to another account; ask for a new email";
        let address = context.api.outgoing.mail_keys.confirmed(&context.me()?, &code, now());
        change(context, EmailChange::Confirm(address.ok_or_else(|| Invalid::new("code", reason))?)).await?;
        Reply::of(&ACCEPTED)
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_email", Method::DELETE, "/v1/me/email", Rights::All).answer_bytes(0);
    type Body = ();
    type Answer<'a> = Accepted;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        change(context, EmailChange::Remove).await?;
        Reply::of(&ACCEPTED)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct LostPassword {
    email: String,
}

impl JsonBody for LostPassword {
    const EXAMPLE: &str = r#"{"email": "ada@example.org"}"#;
}

impl Endpoint for Forgotten {
    const SPEC: Spec = Spec::new("forgotten_password", Method::POST, "/v1/password/forgotten", Rights::Everybody)
        .statuses(&[StatusCode::ACCEPTED])
        .errors(&[Code::MailOff, Code::PasswordsOff])
        .answer_bytes(0);
    type Body = LostPassword;
    type Answer<'a> = Accepted;

    async fn handle(self, context: &Context<'_>, LostPassword { email }: LostPassword) -> Answered<Self> {
        require_mail(context)?;
        let api = context.api;
        let address = names::email(&email)?;
        let nonce = mail_keys::nonce()?;
        api.reset_quotas.admit(context.address.map(subscriber))?;
        api.service.ready().await?;
        require_passwords(context).await?;
        let link = (secrets::hash(&api.outgoing.mail_keys.link_secret(LinkKind::Reset, &nonce)), nonce).into();
        // The response does not wait, because its duration would tell whether the address is known.
        let service = api.service.clone();
        actix_rt::spawn(async move { service.write_as_operator(RequestReset { address, link }).await });
        Reply::of(&ACCEPTED)
    }
}

/// Base64 for URLs, so it needs no escaping.
struct MailCode(String);

impl Value for MailCode {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let is_valid = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
        if is_valid { Ok(Self(text.to_owned())) } else { Err(wrong_code(name)) }
    }

    fn schema() -> ObjectBuilder {
        values::text("AAAA").pattern(Some("^[A-Za-z0-9_-]+$"))
    }
}

fn wrong_code(name: &str) -> ApiError {
    Invalid::new(name, "is not a code from an email; open the whole link, or turn the emails off in your settings")
        .into()
}

/// The form `List-Unsubscribe=One-Click` in any encoding, or nothing.
pub(super) struct AnyBody;

impl Body for AnyBody {
    async fn read(context: &Context<'_>, source: bodies::Source<'_>) -> Result<Self, ApiError> {
        source.bytes(context).await.map(|_| Self)
    }

    fn describe(_: &mut Schemas) -> Option<RequestBody> {
        None
    }
}

impl Endpoint for Unsubscribe {
    const SPEC: Spec = Spec::new("unsubscribe", Method::POST, "/v1/mail/unsubscribe/{code}", Rights::Everybody)
        .for_any_site()
        .answer_bytes(0);
    type Body = AnyBody;
    type Answer<'a> = Accepted;

    async fn handle(self, context: &Context<'_>, _: AnyBody) -> Answered<Self> {
        let user = context.api.outgoing.mail_keys.unsubscriber(&self.code.0).ok_or_else(|| wrong_code("code"))?;
        context.api.unsubscribe_quotas.admit(user.clone())?;
        let attribute = AccountAttribute::MissedMail(Some(false)).into();
        context.api.service.write_as_operator(SetAccountAttribute { user, attribute }).await?;
        Reply::of(&ACCEPTED)
    }
}

pub(super) struct Redirect;

impl RawAnswer for Redirect {}

impl Answer for Redirect {
    fn describe(_: &mut Schemas) -> Vec<(&'static str, Content)> {
        Vec::new()
    }
}

impl Endpoint for OfferUnsubscribe {
    const SPEC: Spec = Spec::new("offer_unsubscribe", Method::GET, "/v1/mail/unsubscribe/{code}", Rights::Everybody)
        .statuses(&[StatusCode::SEE_OTHER]);
    type Body = ();
    type Answer<'a> = Redirect;

    async fn handle(self, _: &Context<'_>, (): ()) -> Answered<Self> {
        let page = format!("/unsubscribe#{}", self.code.0);
        Ok(Reply::raw(HttpResponse::SeeOther().insert_header((header::LOCATION, page)).finish()))
    }
}
