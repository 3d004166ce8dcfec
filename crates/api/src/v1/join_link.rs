//! The team's join link: admins create it, and people create their own accounts with it.

use super::founder::typed_handle;
use super::session::{SignedIn, begin};
use super::sign_in::gate::{Offered, Pass};
use actix_web::http::Method;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{Invalid, JoinLink, PeopleRefusal, Proof, ReadJoinLink, Refusal, SetJoinLink, UseJoinLink};
use lockstep_gateway::actions::passwords::confirm_unless_founder;
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const DAYS_MAX: u16 = 365;
const USES_MAX: u32 = 100_000;

parameters! {
    /// Reads the team's join link.
    pub(super) struct Get {}

    /// Creates a join link, and revokes the earlier one. Just after signing in, the only user of a new team needs no
    /// password for this.
    ///
    /// A restore with `--sign-out` revokes the link, and replacing the cluster's secret changes its URL. If two-factor
    /// authentication is required, people set it up when they join.
    pub(super) struct Create {}

    /// Revokes the join link.
    pub(super) struct End {}

    /// Fails if a join link cannot be used.
    pub(super) struct Check {}

    /// Creates an account with a join link, and signs the browser in.
    pub(super) struct Join {}
}

fn expires_at(link: &JoinLink) -> Timestamp {
    Timestamp(link.created_at.0.saturating_add(u64::from(link.days) * DAY_US))
}

fn is_usable(link: &JoinLink, now: Timestamp) -> bool {
    link.uses < link.uses_max && now < expires_at(link)
}

#[derive(Serialize, ToSchema)]
#[schema(as = JoinLink)]
struct LinkJson {
    url: String,
    expires_at: Instant,
    uses: u32,
    max_uses: u32,
    /// False once the link has expired or is used up.
    usable: bool,
}

#[derive(Serialize, ToSchema)]
pub(super) struct CurrentJoinLink {
    link: Option<LinkJson>,
}

async fn current(context: &Context<'_>) -> Result<CurrentJoinLink, ApiError> {
    let link = context.read(ReadJoinLink).await?.map(|link| LinkJson {
        url: format!("{}/join#{}", context.api.url, context.api.outgoing.mail_keys.join_link_code(&link.nonce)),
        expires_at: Instant(expires_at(&link)),
        uses: link.uses,
        max_uses: link.uses_max,
        usable: is_usable(&link, now()),
    });
    Ok(CurrentJoinLink { link })
}

impl Endpoint for Get {
    const SPEC: Spec = Spec::new("join_link", Method::GET, "/v1/team/join-link", Rights::Admin);
    type Body = ();
    type Answer<'a> = CurrentJoinLink;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&current(context).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewJoinLink {
    /// For how many days the link works.
    #[schema(minimum = 1, maximum = 365)]
    days: u16,
    /// The maximum number of accounts that the link creates.
    #[schema(minimum = 1, maximum = 100000)]
    max_uses: u32,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for NewJoinLink {
    const EXAMPLE: &str = r#"{"days": 7, "max_uses": 50}"#;
}

impl Endpoint for Create {
    const SPEC: Spec = Spec::new("create_join_link", Method::POST, "/v1/team/join-link", Rights::Admin).confirmed();
    type Body = NewJoinLink;
    type Answer<'a> = CurrentJoinLink;

    async fn handle(
        self,
        context: &Context<'_>,
        NewJoinLink { days, max_uses, password }: NewJoinLink,
    ) -> Answered<Self> {
        for (field, value, max) in [("days", days.into(), DAYS_MAX.into()), ("max_uses", max_uses, USES_MAX)] {
            if !(1..=max).contains(&value) {
                return Err(Invalid::new(field, format!("must be a number from 1 to {max}")).into());
            }
        }
        confirm_unless_founder(context, password).await?;
        let link = JoinLink { nonce: secrets::random()?, created_at: now(), days, uses: 0, uses_max: max_uses };
        context.write(SetJoinLink { link: Some(link.into()) }).await?;
        Reply::of(&current(context).await?)
    }
}

impl Endpoint for End {
    const SPEC: Spec = Spec::new("end_join_link", Method::DELETE, "/v1/team/join-link", Rights::Admin);
    type Body = ();
    type Answer<'a> = CurrentJoinLink;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(SetJoinLink { link: None }).await?;
        Reply::of(&CurrentJoinLink { link: None })
    }
}

async fn link_of(context: &Context<'_>, code: &str) -> Result<JoinLink, ApiError> {
    // The hashes are compared, so that the time tells nothing about the code.
    let is_meant = |link: &JoinLink| {
        secrets::hash(&context.api.outgoing.mail_keys.join_link_code(&link.nonce)) == secrets::hash(code)
    };
    let link = context.api.service.read_as_operator(ReadJoinLink).await?;
    let link = link.filter(|link| is_meant(link) && is_usable(link, now()));
    Ok(link.ok_or(Refusal::JoinLinkEnded)?)
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct JoinLinkCode {
    /// The part of the link after `#`.
    code: String,
}

impl JsonBody for JoinLinkCode {
    const EXAMPLE: &str = r#"{"code": "..."}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct UsableJoinLink {
    expires_at: Instant,
}

impl Endpoint for Check {
    const SPEC: Spec = Spec::new("check_join_link", Method::POST, "/v1/team/join-link/check", Rights::Everybody)
        .errors(&[Code::DeadLink]);
    type Body = JoinLinkCode;
    type Answer<'a> = UsableJoinLink;

    async fn handle(self, context: &Context<'_>, JoinLinkCode { code }: JoinLinkCode) -> Answered<Self> {
        Reply::of(&UsableJoinLink { expires_at: Instant(expires_at(&link_of(context, &code).await?)) })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Newcomer {
    /// The part of the link after `#`.
    code: String,
    /// 1 to 40 of a-z, 0-9, dot, _ and -.
    handle: String,
    /// 10 to 200 characters.
    password: String,
    /// After `second_factor_needed`: a new secret.
    factor_secret: Option<String>,
    /// A code that belongs to `factor_secret`.
    one_time_code: Option<String>,
    /// The newcomer's full name. The request is refused if a person with this name has not joined yet.
    unless_unused: Option<String>,
}

impl JsonBody for Newcomer {
    const EXAMPLE: &str = r#"{"code": "...", "handle": "maria", "password": "..."}"#;
}

async fn refuse_namesake(context: &Context<'_>, full_name: Option<&str>) -> Result<(), ApiError> {
    if let Some(name) = full_name
        && context.api.service.has_unused_account(name).await?
    {
        return Err(PeopleRefusal::UnusedAccount.into());
    }
    Ok(())
}

impl Endpoint for Join {
    const SPEC: Spec = Spec::new("join_team", Method::POST, "/v1/team/join", Rights::Everybody).errors(&[
        Code::DeadLink,
        Code::UserExists,
        Code::UnusedAccount,
        Code::PasswordsOff,
        Code::WrongCode,
        Code::SecondFactorNeeded,
        Code::TooManyTries,
    ]);
    type Body = Http<Newcomer>;
    type Answer<'a> = SignedIn<'a>;

    async fn handle(self, context: &Context<'_>, Http { request, body }: Self::Body) -> Answered<Self> {
        let nonce = link_of(context, &body.code).await?.nonce;
        let user = typed_handle(&body.handle)?;
        let password = context.api.passwords.hash(&user, &body.password).await?;
        refuse_namesake(context, body.unless_unused.as_deref()).await?;

        let offered = Offered { code: body.one_time_code.as_deref(), secret: body.factor_secret.as_deref() };
        let pass = Pass::of_newcomer(context, offered).await?;
        let join = UseJoinLink { nonce, password: password.clone() };
        if let Err(error) = context.write_as((user.clone(), Proof::Operator), None, join).await {
            link_of(context, &body.code).await?; // A write that loses the race for the last use is only aborted.
            return Err(error);
        }
        begin(context, &request, user, Some(password), pass).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_join_link_ends_after_its_days() {
        let link = JoinLink { nonce: [0; 16], created_at: Timestamp(5), days: 2, uses: 0, uses_max: 1 };
        assert_eq!([4, 5].map(|us| is_usable(&link, Timestamp(2 * DAY_US + us))), [true, false]);
    }
}
