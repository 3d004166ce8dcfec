//! Revokes a person's access. Removal by an admin, a guest's last day and an expired suspension all use `end_access`.
//!
//! Messages, files and memberships of conversations stay. An admin can bring the account back, without its role. A
//! password link is revoked when the admin who created it is disabled or loses the role.
//!
//! The browser of a removed person drops its cached messages as soon as it is online, and its drafts when the tab
//! closes. Unsent messages stay until somebody signs out there.

pub mod first_account;
pub mod loose_tokens;
pub mod reads;
pub mod stolen;
pub mod suspend;

use crate::accounts::attributes;
use crate::accounts::{self, audit, links, suspension};
use crate::groups::{self, roles};
use crate::mail::addresses;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::audit::AccountChange;
use crate::types::caller::TokenKind;
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::people::Source;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use crate::{push, sign_in};
use serde::{Deserialize, Serialize};

/// Ends the password, all tokens, the role, devices, mails, and the links that the user has made or may know.
pub(crate) fn end_access(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<Done, Failure> {
    let mut account = accounts::require_known(context.store, user)?;
    let was_suspended = suspend::forget(context.store, user)?;
    account.is_disabled = true;
    account.password = None;
    if !context.replays(OldRule::RemovalKeepsRole) {
        account.is_admin = false;
    }
    accounts::put(context.store, user, &account);
    accounts::revoke_all(context.store, user, |_| true)?;
    // Neither a guest nor a suspended person has an open link, or has ever had the present join link.
    if !was_suspended && !reach::is_guest(context.store, user)? {
        links::revoke_made_by(context, user)?;
    }
    let done = audit::add_and_emit(context, AccountChange::Disabled { user: user.clone() })?;
    if !context.replays(OldRule::NoAccountRecovery) {
        end_recovery(context, user)?;
    }
    if !context.replays(OldRule::RemovalKeepsRole) {
        push::put(context.store, user, &[]);
        roles::forget_admin(context.store, user);
        groups::leave(context, user, |group| matches!(group.origin.source, Source::Admin | Source::Provider))?;
    }
    if context.has(Feature::Suspensions) {
        sign_in::waiting::forget(context.store, user)?;
        suspend::settle_tokens(context, user)?;
    }
    Ok(done)
}

/// A thief may have set the address, the second factor or the identity at the provider.
fn end_recovery(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    sign_in::disable(context, user)?;
    addresses::set(context, user, None)
}

/// Runs after an app got new secrets, or was removed. Its former token may have opened other ways into the bot's account.
pub(crate) fn revoke_other_bot_access(context: &mut Context<'_, '_, '_>, bot: &UserName) -> Result<(), Failure> {
    let mut account = accounts::require_known(context.store, bot)?;
    account.password = None;
    accounts::put(context.store, bot, &account);
    accounts::revoke_all(context.store, bot, |kind| !matches!(kind, TokenKind::Program { .. }))?;
    push::put(context.store, bot, &[]);
    sign_in::identity::disconnect(context.store, bot)?;
    Ok(addresses::set(context, bot, None)?)
}

/// Ends the access of a user. It also blocks a person whom the company's directory still lists.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DisableUser {
    pub user: UserName,
}

impl Operation for DisableUser {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;
    const MAY_REVOKE_OWN_TOKEN: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        [b"d", self.user.as_str().as_bytes()].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let account = accounts::require_known(store, &self.user)?;
        let is_last = account.is_admin
            && !suspension::exists(store, &self.user)?
            && !accounts::has_other_admin(store, &self.user)?;
        if is_last { Err(Refusal::LastAdmin(self.user.clone()).into()) } else { Ok(ChannelName::accounts()) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        // An operation before this one may have disabled the other admins.
        self.validate(context.store, context.user)?;
        end_access(context, &self.user)
    }
}

/// Runs when a guest's timer fires.
pub(crate) fn end_guest(context: &mut Context<'_, '_, '_>, user: &UserName, due_at: Timestamp) -> Result<(), Failure> {
    let is_due = attributes::of(context.store, user)?.ends_at == Some(due_at);
    let has_access = accounts::find_active(context.store, user)?.is_some();
    if is_due && (has_access || suspension::exists(context.store, user)?) {
        end_access(context, user)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests;
