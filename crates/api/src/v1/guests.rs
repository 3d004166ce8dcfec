//! Invites a guest, and sets an account's access scope.

use super::invitations::{Invitation, Mailing, invite};
use actix_web::http::{Method, StatusCode};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    AddGuest, AddUser, EmailAddress, GUEST_CHANNELS_MAX, GuestAccess, Invalid, Invitee, ReachChange, ReadInvitee,
    SetReach, TokenHash, UserName,
};
use lockstep_gateway::actions::passwords::confirm_admin;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::accounts::ReachJson;
use lockstep_gateway::service::webhook_account::refuse_handle;
use lockstep_parse::{instants, names};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// A guessed username gets a number up to this one.
const NUMBER_MAX: u32 = 20;

parameters! {
    /// Adds the account of a guest. The response has the link at which the guest sets a password.
    pub(super) struct Invite {}

    /// Makes a person a guest or a member, changes a guest's channels and expiry date, or limits an app to its
    /// conversations.
    pub(super) struct SetAccess {
        /// The username, or the app's name.
        handle: UserName,
    }
}

/// A date that has passed would end the access at once.
pub fn end_of_access(text: &str) -> Result<Timestamp, Invalid> {
    let rule = "must be an instant in the future, such as 2030-04-30T22:00:00Z; leave it out for no end";
    instants::parse(text.trim()).filter(|at| *at > now()).ok_or_else(|| Invalid::new("ends_at", rule))
}

fn access(channels: Option<&[String]>, ends_at: Option<&str>) -> Result<GuestAccess, ApiError> {
    names::check_channel_count("channels", channels.unwrap_or_default(), GUEST_CHANNELS_MAX)?;
    let channels = channels.map(|all| all.iter().map(|name| names::channel(name.trim())).collect()).transpose()?;
    Ok(GuestAccess { channels, ends_at: ends_at.map(end_of_access).transpose()? })
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewGuest {
    /// The link is sent to this email address.
    email: Option<String>,
    /// The username. The default is derived from the email address.
    handle: Option<String>,
    /// The guest reads their whole history. The caller must be in each private one.
    channels: Vec<String>,
    /// When the access expires. Without it, the access does not expire.
    ends_at: Option<String>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for NewGuest {
    const EXAMPLE: &str = r#"{"email": "nora@example.org", "channels": ["design"]}"#;
}

/// Refuses an address that has an account already, so that nobody gets two.
async fn free_handle(context: &Context<'_>, address: Option<&EmailAddress>) -> Result<UserName, ApiError> {
    let missing = || Invalid::new("handle", "is missing, and none follows from `email`; send one");
    let wish = address.and_then(|address| names::guess_handle(address.as_str())).ok_or_else(missing)?;
    let numbered = (2..=NUMBER_MAX).filter_map(|number| UserName::handle(&format!("{wish}{number}")).ok());
    for user in std::iter::once(wish.clone()).chain(numbered).filter(|user| !user.is_reserved()) {
        match context.read(ReadInvitee { user: user.clone(), is_guessed: true, address: address.cloned() }).await? {
            Invitee::New => return Ok(user),
            Invitee::Namesake => {}
            Invitee::Active(_) | Invitee::Awaited { .. } | Invitee::Removed => {
                return Err(Invalid::new("email", "belongs to an account already; change that account instead").into());
            }
        }
    }
    Err(missing().into())
}

impl Endpoint for Invite {
    const SPEC: Spec = Spec::new("add_guest", Method::POST, "/v1/guests", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::UserExists, Code::HandleReserved, Code::ChannelNotFound, Code::MembersFixed, Code::ClusterOpen])
        .confirmed()
        .answer_bytes(0);
    type Body = NewGuest;
    type Answer<'a> = Invitation;

    async fn handle(self, context: &Context<'_>, new: NewGuest) -> Answered<Self> {
        let access = access(Some(&new.channels), new.ends_at.as_deref())?.into();
        let address = new.email.as_deref().map(names::email).transpose()?;
        confirm_admin(context, new.password).await?;
        let user = match new.handle {
            Some(handle) => UserName::handle(handle.trim().trim_start_matches('@'))?,
            None => free_handle(context, address.as_ref()).await?,
        };
        refuse_handle(&user)?;
        let is_wanted = address.is_some() && context.api.outgoing.has_mail();
        let add = |link: TokenHash| AddUser { user: user.clone(), is_admin: false, link: link.into() };
        let add_guest = |link| AddGuest { add: add(link).into(), access };
        Reply::of(&invite(context, (&user, Mailing { is_wanted, address }), add_guest).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewAccess {
    reach: ReachJson,
    /// For a guest. A member who becomes a guest leaves all other channels. A guest also keeps the private channels that
    /// the caller cannot see. Without this field, all channels stay.
    channels: Option<Vec<String>>,
    /// For a guest: when the access expires. Without it, the access does not expire.
    ends_at: Option<String>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for NewAccess {
    const EXAMPLE: &str = r#"{"reach": "guest", "channels": ["design"]}"#;
}

impl NewAccess {
    fn change(&self) -> Result<ReachChange, ApiError> {
        match self.reach {
            ReachJson::Guest => access(self.channels.as_deref(), self.ends_at.as_deref()).map(ReachChange::Guest),
            _ if self.channels.is_some() || self.ends_at.is_some() => {
                Err(Invalid::new("reach", "only a guest has `channels` and `ends_at`; leave them out").into())
            }
            ReachJson::Team => Ok(ReachChange::Team),
            ReachJson::Invited => Ok(ReachChange::Invited),
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ChangedAccess<'a> {
    handle: &'a str,
    reach: ReachJson,
}

impl Endpoint for SetAccess {
    const SPEC: Spec = Spec::new("set_access", Method::PUT, "/v1/users/{handle}/access", Rights::Admin)
        .errors(&[
            Code::UserNotFound,
            Code::HandleReserved,
            Code::LastAdmin,
            Code::AccountState,
            Code::ChannelNotFound,
            Code::MembersFixed,
            Code::ClusterOpen,
        ])
        .confirmed()
        .answer_bytes(0);
    type Body = NewAccess;
    type Answer<'a> = ChangedAccess<'a>;

    async fn handle(self, context: &Context<'_>, new: NewAccess) -> Answered<Self> {
        let change = new.change()?.into();
        confirm_admin(context, new.password).await?;
        context.write(SetReach { user: self.handle.clone(), change }).await?;
        Reply::of(&ChangedAccess { handle: self.handle.as_str(), reach: new.reach })
    }
}
