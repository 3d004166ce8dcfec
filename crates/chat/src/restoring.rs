//! Compares a restored store with a newer one of its history, and lists the changes that a restore must keep.
//!
//! An account gets no access back that it has lost, and keeps each protection that it has gained. The settings of the
//! sign-in, of apps and of privacy keep their newer values. All other data return to the backup, because people restore
//! to undo deletions. Of several newer stores, the newest decides about each `Subject`.
//!
//! It compares states, because the audit trail lacks passwords, addresses and memberships. It uses only operations that
//! old backups know.

mod protections;
mod settings;

use crate::accounts::attributes::Profile;
use crate::accounts::audit::AuditEntry;
use crate::accounts::{self, Account, UserChange};
use crate::export::{self, ExportedConversation};
use crate::mail::addresses::EmailChange;
use crate::ops::{
    Action, AddUser, ChangeEmail, ChangePasskeys, ChangePeople, ChangeUser, CreatePasswordLink, DisableUser,
    GuestAccess, PasskeyChange, PersonChange, ReachChange, RemoveMember, ResetStolen, RevokeToken, SetJoinLink,
    SetPassword, SetPasswordKeepingDevices, SetReach, UnblockUser,
};
use crate::passkeys::Keyring;
use crate::request::reach;
use crate::table::keys;
use crate::table::kv::{ReadKv, Result};
use crate::table::overlay::Overlay;
use crate::table::scan;
use crate::types::audit::{AccountChange, Act};
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::names::{Password, UserName};
use crate::types::sign_in::SignInAct;
use crate::{on_call, provisioning};
use std::collections::BTreeSet;

/// One end of access, with the operation that repeats it.
#[derive(Clone, Debug)]
pub struct AccessEnd {
    /// The person whose access it is.
    pub user: UserName,
    /// Words for the operator, such as "is disabled".
    pub what: String,
    /// The caller of the operation.
    pub by: UserName,
    pub action: Action,
    subject: Subject,
}

/// The part of a person's access that an end decides.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Subject {
    Everything,
    Password,
    Address,
    SecondFactor,
    Reach,
    WebhookSecret(TokenId),
    /// The operation names it, and can only end it: a token, a passkey, a role or a membership.
    InAction,
}

impl AccessEnd {
    fn about(self, subject: Subject) -> Self {
        Self { subject, ..self }
    }

    /// Whether this end makes the `older` one needless, which comes from earlier data.
    pub fn covers(&self, older: &Self) -> bool {
        let is_same =
            if self.subject == Subject::InAction { self.action == older.action } else { self.subject == older.subject };
        self.user == older.user && (is_same || self.subject == Subject::Everything)
    }
}

/// Secrets that nobody knows. They take the place of secrets that must stop working.
pub struct Unknown {
    pub password: Password,
    pub link: TokenHash,
}

pub struct Comparison<'a> {
    restored: Overlay<'a>,
    newer: Overlay<'a>,
}

fn end(user: &UserName, what: impl Into<String>, action: impl Into<Action>) -> AccessEnd {
    let by = UserName::operator();
    AccessEnd { user: user.clone(), what: what.into(), by, action: action.into(), subject: Subject::InAction }
}

fn all_profiles(store: &Overlay<'_>) -> Result<Vec<Profile>> {
    let users = scan::all(store.kv(), &keys::accounts(None), |key, _| keys::name_of(key, 0, UserName::new))?;
    users.iter().filter_map(|user| Profile::find(store, user).transpose()).collect()
}

/// All conversations whose members can change.
fn channels(store: &Overlay<'_>) -> Result<Vec<ExportedConversation>> {
    let mut all = export::list(store.kv(), false)?;
    all.extend(export::list(store.kv(), true)?);
    all.retain(|listed| !listed.channel.name.is_direct());
    Ok(all)
}

fn title(listed: &ExportedConversation) -> String {
    listed.details.title.as_ref().map_or_else(|| listed.channel.name.to_string(), |title| format!("\"{title}\""))
}

fn token_name(kind: &TokenKind) -> String {
    match kind {
        TokenKind::Link => "a password link".to_owned(),
        TokenKind::Browser => "a session".to_owned(),
        TokenKind::Program { name, .. } => format!("the token \"{name}\""),
        TokenKind::Webhook { channel } => format!("a webhook of {channel}"),
        TokenKind::Assistant(name) => format!("the assistant \"{name}\""),
    }
}

impl<'a> Comparison<'a> {
    pub fn new(restored: &'a dyn ReadKv, newer: &'a dyn ReadKv) -> Self {
        Self { restored: Overlay::new(restored), newer: Overlay::new(newer) }
    }

    fn last_audit_number(store: &Overlay<'_>) -> Result<u64> {
        Ok(store.read(keys::LAST_AUDIT_NUMBER)?.unwrap_or_default())
    }

    /// Whether the newer audit trail continues the restored one. Unlike the log, it is kept for at least a year.
    pub fn shares_audit_trail(&self) -> Result<bool> {
        let key = keys::audit(Self::last_audit_number(&self.restored)?);
        let time_in = |store: &Overlay<'_>| store.read::<AuditEntry>(&key).map(|found| found.map(|entry| entry.at));
        Ok(time_in(&self.restored)? == time_in(&self.newer)?)
    }

    /// The entries of the audit trail after the backup.
    pub fn later_entries(&self) -> Result<Vec<AuditEntry>> {
        let numbers = Self::last_audit_number(&self.restored)? + 1..=Self::last_audit_number(&self.newer)?;
        numbers.filter_map(|number| self.newer.read(&keys::audit(number)).transpose()).collect()
    }

    /// The restored accounts that `pick` finds in those entries.
    fn audited(&self, pick: impl Fn(AccountChange) -> Option<UserName>) -> Result<BTreeSet<UserName>> {
        let mut users = BTreeSet::new();
        for user in self.later_entries()?.into_iter().filter_map(|entry| pick(entry.change)) {
            if accounts::find(&self.restored, &user)?.is_some() {
                users.insert(user);
            }
        }
        Ok(users)
    }

    /// The people who were erased after the backup.
    pub fn erased(&self) -> Result<BTreeSet<UserName>> {
        self.audited(|change| match change {
            AccountChange::Reported(Act::PersonErase { user }) => Some(user),
            _ => None,
        })
    }

    fn stolen(&self) -> Result<BTreeSet<UserName>> {
        self.audited(|change| match change {
            AccountChange::SignIn { user, act: SignInAct::StolenReset } => user,
            _ => None,
        })
    }

    /// In the order in which to repeat them.
    pub fn access_ends(&self, unknown: &Unknown) -> Result<Vec<AccessEnd>> {
        let mut ends = Vec::from_iter(self.successor(unknown)?);
        ends.extend(self.join_link()?);

        let later_channels = channels(&self.newer)?;
        let stolen = self.stolen()?;
        for old in all_profiles(&self.restored)? {
            let user = &old.account.user;
            let Some(new) = Profile::find(&self.newer, user)? else {
                // Only this account can be deleted, and it was disabled before.
                if *user == UserName::first_account() {
                    ends.extend(self.leaving(&old.account)?);
                }
                continue;
            };
            if new.account.is_disabled {
                ends.extend(self.leaving(&old.account)?);
            }
            if old.account.is_disabled || new.account.is_disabled {
                continue;
            }

            if old.account.is_admin && !new.account.is_admin {
                let change = UserChange::Admin(false).into();
                ends.push(end(user, "loses the admin's role", ChangeUser { user: user.clone(), change }));
            }
            ends.extend(self.guest_access((&old, &new), &later_channels)?);
            ends.extend(self.tokens(user)?);
            ends.extend(self.passkeys(user)?);
            ends.extend(self.password(user, unknown)?);
            ends.extend(self.protections(&old, &new)?);
            if old.attributes.email.is_some() && old.attributes.email != new.attributes.email {
                let change = new.attributes.email.map_or(EmailChange::Remove, EmailChange::Assign).into();
                let change = ChangeEmail { user: user.clone(), change };
                ends.push(end(user, "loses the former e-mail address", change).about(Subject::Address));
            }
            // The backup may have the thief's second factor, identity or devices.
            if stolen.contains(user) {
                let link = TokenHash(*blake3::keyed_hash(&unknown.link.0, user.as_str().as_bytes()).as_bytes()).into();
                let reset = ResetStolen(CreatePasswordLink { user: user.clone(), link });
                ends.push(end(user, "was stolen, and needs `lockstep user reset`", reset));
            }
        }

        ends.extend(self.memberships(&later_channels)?);
        Ok(ends)
    }

    /// A block comes first, so that the directory withholds no token that was revoked since.
    fn leaving(&self, old: &Account) -> Result<Vec<AccessEnd>> {
        let user = &old.user;
        let listed = provisioning::find(&self.restored, user)?;
        let later = provisioning::find(&self.newer, user)?;
        let is_blocked = later.as_ref().is_none_or(|later| later.is_blocked);

        let mut ends = Vec::new();
        let needs_block = is_blocked && listed.as_ref().is_some_and(|listed| !listed.is_blocked);
        if !old.is_disabled || needs_block {
            ends.push(end(user, "is disabled", DisableUser { user: user.clone() }).about(Subject::Everything));
        }

        let Some(listed) = listed else { return Ok(ends) };
        let is_blocked_here = listed.is_blocked || !ends.is_empty();
        let in_directory =
            |what, change| end(user, what, ChangePeople { source: listed.source, changes: vec![change] });
        match later {
            None => ends.push(in_directory("is no longer in the directory", PersonChange::Delete(user.clone()))),
            Some(later) if !later.person.is_active => {
                if listed.person.is_active {
                    let (person, replaces) = (later.person, listed.person.data.clone());
                    let change = PersonChange::Update { person, user: user.clone(), is_guest: false, replaces };
                    ends.push(in_directory("is inactive in the directory", change));
                }
                if is_blocked_here && !is_blocked {
                    ends.push(end(user, "may return through the directory", UnblockUser { user: user.clone() }));
                }
            }
            Some(_) => {}
        }
        Ok(ends)
    }

    /// The last admin cannot leave. So if all admins have left, one of their successors gets the role first.
    fn successor(&self, unknown: &Unknown) -> Result<Option<AccessEnd>> {
        let is_admin = |account: &Account| account.is_admin && !account.is_disabled;
        let admins_in = |store: &Overlay<'_>| -> Result<Vec<UserName>> {
            let all = all_profiles(store)?.into_iter().map(|profile| profile.account);
            Ok(all.filter(is_admin).map(|account| account.user).collect())
        };
        let (former, present) = (admins_in(&self.restored)?, admins_in(&self.newer)?);
        if former.is_empty() || former.iter().any(|admin| present.contains(admin)) {
            return Ok(None);
        }

        for user in &present {
            if accounts::find_active(&self.restored, user)?.is_some() && !reach::is_guest(&self.restored, user)? {
                let change = UserChange::Admin(true).into();
                return Ok(Some(end(user, "becomes an admin", ChangeUser { user: user.clone(), change })));
            }
        }
        Ok(present.first().map(|user| {
            let add = AddUser { user: user.clone(), is_admin: true, link: unknown.link.into() };
            end(user, "is added as an admin, and needs `lockstep user reset`", add)
        }))
    }

    fn join_link(&self) -> Result<Option<AccessEnd>> {
        let former = self.restored.get(keys::JOIN_LINK)?;
        let has_ended = former.is_some() && former != self.newer.get(keys::JOIN_LINK)?;
        Ok(has_ended.then(|| end(&UserName::operator(), "ends the team's join link", SetJoinLink { link: None })))
    }

    fn guest_access(
        &self,
        (old, new): (&Profile, &Profile),
        later_channels: &[ExportedConversation],
    ) -> Result<Option<AccessEnd>> {
        let user = &new.account.user;
        let ends_at = new.attributes.ends_at;
        let limit = |what, channels| {
            let change = ReachChange::Guest(GuestAccess { ends_at, channels }).into();
            end(user, what, SetReach { user: user.clone(), change }).about(Subject::Reach)
        };
        if !reach::is_guest(&self.newer, user)? {
            return Ok(None);
        }
        if reach::is_guest(&self.restored, user)? {
            let ends_earlier = ends_at.is_some_and(|at| old.attributes.ends_at.is_none_or(|former| at < former));
            return Ok(ends_earlier.then(|| limit("keeps the earlier end of access", None)));
        }

        let mut kept = Vec::new();
        for listed in later_channels.iter().filter(|listed| listed.members.contains(user)) {
            if self.restored.has(&keys::channel(&listed.channel.name))? {
                kept.push(listed.channel.name.clone());
            }
        }
        Ok(Some(limit("becomes a guest", Some(kept))))
    }

    fn tokens(&self, user: &UserName) -> Result<Vec<AccessEnd>> {
        let mut ends = Vec::new();
        for token in accounts::tokens(&self.restored, user)? {
            if self.newer.has(&keys::token_of(user, token.id))? {
                ends.extend(self.webhook_secret(user, token.id)?);
            } else {
                let what = format!("loses {}", token_name(&token.kind));
                ends.push(end(user, what, RevokeToken { user: user.clone(), id: token.id }));
            }
        }
        Ok(ends)
    }

    fn passkeys(&self, user: &UserName) -> Result<Vec<AccessEnd>> {
        let kept = Keyring::of(&self.newer, user)?.passkeys;
        let mut removed = Keyring::of(&self.restored, user)?.passkeys;
        removed.retain(|passkey| kept.iter().all(|other| other.id != passkey.id));

        let ends = removed.iter().map(|passkey| {
            let change = PasskeyChange::Remove(passkey.id).into();
            end(user, format!("loses the passkey \"{}\"", passkey.name), ChangePasskeys { user: user.clone(), change })
        });
        Ok(ends.collect())
    }

    fn password(&self, user: &UserName, unknown: &Unknown) -> Result<Option<AccessEnd>> {
        let Some(old) = accounts::find(&self.restored, user)?.and_then(|account| account.password) else {
            return Ok(None);
        };

        let (what, password) = match accounts::find(&self.newer, user)?.and_then(|account| account.password) {
            Some(new) if new == old => return Ok(None),
            Some(new) => ("keeps the newer password, and is signed out", new),
            None => ("loses the password", unknown.password.clone()),
        };
        let set = SetPassword { old, password };

        let devices = on_call::pager(&self.restored, user)?.devices;
        let later = on_call::pager(&self.newer, user)?.devices;
        let are_kept = devices.iter().all(|device| later.iter().any(|other| other.id == device.id));
        let ended = if devices.is_empty() {
            end(user, what, set)
        } else if are_kept {
            end(user, what, SetPasswordKeepingDevices { set: set.into() })
        } else {
            end(user, format!("{what}, and must connect the devices for on call again"), set)
        };
        Ok(Some(AccessEnd { by: user.clone(), ..ended.about(Subject::Password) }))
    }

    /// A public channel is open to all but guests.
    fn memberships(&self, later_channels: &[ExportedConversation]) -> Result<Vec<AccessEnd>> {
        let mut ends = Vec::new();
        for old in channels(&self.restored)? {
            let title = title(&old);
            let channel = old.channel.name;
            let Some(later) = later_channels.iter().find(|listed| listed.channel.name == channel) else { continue };
            for member in old.members {
                let was_guest = reach::is_guest(&self.restored, &member)?;
                // A new guest has left these channels already.
                if !was_guest && reach::is_guest(&self.newer, &member)? {
                    continue;
                }

                if later.members.binary_search(&member).is_err()
                    && accounts::find_active(&self.newer, &member)?.is_some()
                    && (channel.is_private() || was_guest)
                {
                    let leave = RemoveMember { channel: channel.clone(), member: member.clone() };
                    ends.push(AccessEnd { by: member.clone(), ..end(&member, format!("leaves {title}"), leave) });
                }
            }
        }
        Ok(ends)
    }
}

#[cfg(test)]
mod tests;
