//! Accounts: lists, adds, changes and disables them.
//!
//! Not here: permissions. The primary checks them.

use super::invitations::{Invitation, Mailing, invite};
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    Account, AccountAttribute, AccountPage, AddUser, ChangeUser, CreatePasswordLink, DisableUser, Invalid, Label,
    Profile, ReadAccounts, SetAccountAttribute, TokenHash, UserChange, UserName,
};
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::bodies::{only_one, present};
use lockstep_gateway::endpoint::values::{Cursor, Limit};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use lockstep_gateway::json::accounts::{AttributesJson, KindJson};
use lockstep_gateway::service::webhook_account::refuse_handle;
use lockstep_parse::{instants, names};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
#[schema(as = User)]
pub struct UserJson<'a> {
    pub handle: &'a str,
    pub display_name: Option<&'a str>,
    pub added_at: Instant,
    pub admin: bool,
    pub disabled: bool,
    pub has_password: bool,
    /// The last use of a token, to about an hour.
    pub seen_at: Option<Instant>,
    #[serde(flatten)]
    pub attributes: AttributesJson,
}

impl<'a> From<&'a Profile> for UserJson<'a> {
    fn from(profile: &'a Profile) -> Self {
        let Account { user, added_at, is_admin, is_disabled, has_password, display_name, seen_at } = &profile.account;
        Self {
            handle: user.as_str(),
            display_name: display_name.as_ref().map(Label::as_str),
            added_at: Instant(*added_at),
            admin: *is_admin,
            disabled: *is_disabled,
            has_password: *has_password,
            seen_at: seen_at.map(Instant),
            attributes: (&profile.attributes).into(),
        }
    }
}

#[derive(Serialize, ToSchema)]
pub struct UserList<'a> {
    pub users: Vec<UserJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    pub next: Option<&'a str>,
    pub has_more: bool,
}

impl<'a> From<&'a AccountPage> for UserList<'a> {
    fn from(page: &'a AccountPage) -> Self {
        let users: Vec<_> = page.profiles.iter().map(UserJson::from).collect();
        let next = if page.has_more { users.last().map(|last| last.handle) } else { None };
        Self { users, next, has_more: page.has_more }
    }
}

parameters! {
    /// Lists the accounts by username.
    pub(super) struct ListUsers {
        /// The maximum number of accounts on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

impl Endpoint for ListUsers {
    const SPEC: Spec = Spec::new("users", Method::GET, "/v1/users", Rights::Read);
    type Body = ();
    type Answer<'a> = UserList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let after = self.cursor.decode(|text| UserName::new(text).ok())?;
        Reply::of(&UserList::from(&context.read(ReadAccounts { limit: self.limit.0, after }).await?))
    }
}

parameters! {
    /// Adds an account. The response has the link at which the user sets a password.
    pub(super) struct Add {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewUser {
    /// 1 to 40 of a-z, 0-9, dot, _ and -.
    handle: String,
    #[serde(default)]
    admin: bool,
    /// Accepts 1 to 80 visible ASCII characters as the username, for a user who posted before the cluster had accounts.
    #[serde(default)]
    earlier: bool,
    /// The link is sent to this email address. The user confirms it after setting a password.
    email: Option<String>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for NewUser {
    const EXAMPLE: &str = r#"{"handle": "alan"}"#;
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_user", Method::POST, "/v1/users", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::UserExists, Code::HandleReserved])
        .confirmed()
        .answer_bytes(0);
    type Body = NewUser;
    type Answer<'a> = Invitation;

    async fn handle(self, context: &Context<'_>, new: NewUser) -> Answered<Self> {
        let handle = new.handle.trim().trim_start_matches('@');
        let user = if new.earlier { UserName::new(handle) } else { UserName::handle(handle) }?;
        refuse_handle(&user)?;
        let address = new.email.as_deref().map(names::email).transpose()?;
        confirm_admin(context, new.password).await?;
        let add = |link: TokenHash| AddUser { user: user.clone(), is_admin: new.admin, link: link.into() };
        Reply::of(&invite(context, (&user, Mailing { is_wanted: address.is_some(), address }), add).await?)
    }
}

parameters! {
    /// Creates a new link at which a user sets a password. A suspended or removed user must be reactivated first.
    pub(super) struct Link {
        /// The username.
        handle: UserName,
    }
}

#[derive(Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Confirmation {
    /// Whether the link is also sent to the account's email address.
    #[serde(default)]
    mail: bool,
    /// Sends the link to this email address instead. Only for an account that nobody has used.
    email: Option<String>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for Confirmation {
    const EXAMPLE: &str = r#"{"password": "your own"}"#;
}

impl Endpoint for Link {
    const SPEC: Spec = Spec::new("link_user", Method::POST, "/v1/users/{handle}/link", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::UserNotFound, Code::AccountState, Code::ManagedByDirectory])
        .confirmed()
        .answer_bytes(0);
    type Body = Option<Confirmation>;
    type Answer<'a> = Invitation;

    async fn handle(self, context: &Context<'_>, sent: Option<Confirmation>) -> Answered<Self> {
        let Confirmation { mail, email, password } = sent.unwrap_or_default();
        let user = self.handle;
        let address = email.as_deref().map(names::email).transpose()?;
        confirm_admin(context, password).await?;
        let create = |link: TokenHash| CreatePasswordLink { user: user.clone(), link: link.into() };
        Reply::of(&invite(context, (&user, Mailing { is_wanted: mail || address.is_some(), address }), create).await?)
    }
}

parameters! {
    /// Revokes a user's access and admin role. It blocks a person whom the company's directory manages.
    pub(super) struct Disable {
        /// The username.
        handle: UserName,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct DisabledUser<'a> {
    handle: &'a str,
    disabled: bool,
}

impl Endpoint for Disable {
    const SPEC: Spec = Spec::new("disable_user", Method::DELETE, "/v1/users/{handle}", Rights::Admin)
        .errors(&[Code::UserNotFound, Code::LastAdmin])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = DisabledUser<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(DisableUser { user: self.handle.clone() }).await?;
        Reply::of(&DisabledUser { handle: self.handle.as_str(), disabled: true })
    }
}

/// Send exactly one field, beside `password` and `status_until`.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct UserPatch {
    /// Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 80)]
    display_name: Option<Option<String>>,
    /// A short text beside the name. Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 80)]
    status: Option<Option<String>>,
    /// Only with `status`: the time at which it expires.
    #[schema(format = DateTime)]
    status_until: Option<String>,
    /// A job title. Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 80)]
    title: Option<Option<String>>,
    /// Such as `Europe/Berlin`. Null removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>)]
    time_zone: Option<Option<String>>,
    /// Only an admin may change this.
    admin: Option<bool>,
    /// Only an admin may change this. Null removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<KindJson>)]
    kind: Option<Option<KindJson>>,
    /// The caller's own password. A browser session needs it to make an admin.
    password: Option<String>,
}

impl JsonBody for UserPatch {
    const EXAMPLE: &str = r#"{"display_name": "Ada Lovelace"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct ChangedUser {
    handle: String,
}

enum Property {
    OfAccount(UserChange),
    Attribute(AccountAttribute),
}

impl UserPatch {
    fn property(&self) -> Result<Property, ApiError> {
        let line = |field, sent: &Option<Option<String>>| {
            sent.as_ref().map(|text| names::line(field, text.as_deref(), Label::new)).transpose()
        };
        let zone = self.time_zone.as_ref().map(|zone| zone.as_deref().map(names::time_zone).transpose()).transpose()?;
        only_one::<Self, _>([
            line("display_name", &self.display_name)?.map(UserChange::DisplayName).map(Property::OfAccount),
            self.admin.map(UserChange::Admin).map(Property::OfAccount),
            line("status", &self.status)?.map(AccountAttribute::Status).map(Property::Attribute),
            line("title", &self.title)?.map(AccountAttribute::Title).map(Property::Attribute),
            zone.map(AccountAttribute::TimeZone).map(Property::Attribute),
            self.kind.map(|kind| Property::Attribute(AccountAttribute::Kind(kind.map(Into::into)))),
        ])
    }

    fn status_end(&self) -> Result<Option<AccountAttribute>, Invalid> {
        let Some(until) = &self.status_until else { return Ok(None) };
        self.status.as_ref().ok_or_else(|| Invalid::new("status_until", "works only together with `status`"))?;
        Ok(Some(AccountAttribute::StatusUntil(Some(instants::of_field("status_until", until)?))))
    }
}

async fn change(context: &Context<'_>, user: UserName, patch: UserPatch) -> Result<ChangedUser, ApiError> {
    let set = |attribute: AccountAttribute| SetAccountAttribute { user: user.clone(), attribute: attribute.into() };
    let status_end = patch.status_end()?;
    match patch.property()? {
        Property::Attribute(attribute) => context.write(set(attribute)).await?,
        Property::OfAccount(change) => {
            // A session needs its password to create password links. It must not bypass that through a new admin.
            if change == UserChange::Admin(true) {
                confirm_admin(context, patch.password).await?;
            }
            context.write(ChangeUser { user: user.clone(), change: change.into() }).await?
        }
    };
    if let Some(end) = status_end {
        // The request's key belongs to the first write. This one is idempotent.
        context.write_with_fresh_key(set(end)).await?;
    }
    Ok(ChangedUser { handle: user.as_str().to_owned() })
}

parameters! {
    /// Changes one property of an account.
    pub(super) struct Change {
        /// The username.
        handle: UserName,
    }
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_user", Method::PATCH, "/v1/users/{handle}", Rights::Admin)
        .errors(&[Code::UserNotFound, Code::LastAdmin, Code::AccountState, Code::ManagedByDirectory])
        .confirmed()
        .answer_bytes(0);
    type Body = UserPatch;
    type Answer<'a> = ChangedUser;

    async fn handle(self, context: &Context<'_>, patch: UserPatch) -> Answered<Self> {
        Reply::of(&change(context, self.handle, patch).await?)
    }
}

parameters! {
    /// Changes one property of the caller's account.
    pub(super) struct ChangeMe {}
}

impl Endpoint for ChangeMe {
    const SPEC: Spec = Spec::new("change_me", Method::PATCH, "/v1/me", Rights::All)
        .errors(&[Code::UserNotFound, Code::AdminNeeded, Code::LastAdmin, Code::AccountState, Code::ManagedByDirectory])
        .confirmed()
        .answer_bytes(0);
    type Body = UserPatch;
    type Answer<'a> = ChangedUser;

    async fn handle(self, context: &Context<'_>, patch: UserPatch) -> Answered<Self> {
        Reply::of(&change(context, context.me()?, patch).await?)
    }
}
