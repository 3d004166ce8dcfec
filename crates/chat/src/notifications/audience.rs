//! Lists the receivers whom a message may concern. `undelivered.rs` decides for each of them.

use crate::accounts::attributes::{AccountKind, Profile};
use crate::groups;
use crate::inbox::group_mentions;
use crate::inbox::{self, mentions};
use crate::jobs::{JobName, Receiver};
use crate::push;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::{Direction, Result};
use crate::table::overlay::Overlay;
use crate::table::{keys, scan};
use crate::types::names::{ChannelName, UserName};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

pub const GROUPS_MAX: usize = 50;
/// A read examines this many users of each group.
pub(super) const USERS_MAX: usize = 100;

/// A set of users.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename = "Circle")] // The fixtures of release 3 list it under this name.
pub enum RecipientGroup {
    /// The users whom a message mentions, also through a group.
    Named(ChannelName, Timestamp),
    Members(ChannelName),
    /// The users who follow or followed a thread.
    Followers(ChannelName, Timestamp),
    /// The users who have chosen all messages.
    Listeners(ChannelName),
    Everybody,
    User(UserName),
}

impl RecipientGroup {
    /// The next `USERS_MAX` users, by name.
    fn users(&self, store: &Overlay<'_>, after: Option<&UserName>) -> Result<Vec<UserName>> {
        let kv = store.kv();
        let page = (USERS_MAX, Direction::Forward);
        match self {
            Self::Named(channel, id) => {
                let named = mentions::named_by(store, (channel, *id))?.into_iter().flatten();
                let mut users = BTreeSet::from_iter(named.filter(|user| Some(user) > after));
                for group in group_mentions::named_by(store, *id)? {
                    users.extend(groups::members(store, &group, after, USERS_MAX)?);
                }
                Ok(users.into_iter().take(USERS_MAX).collect())
            }
            Self::Members(channel) => {
                scan::take(kv, &keys::members(channel, after), page, |key, _| keys::member_of(key))
            }
            Self::Followers(_, thread) => inbox::keys::participants(*thread).users(kv, after, USERS_MAX),
            Self::Listeners(channel) => inbox::keys::listeners(channel).users(kv, after, USERS_MAX),
            Self::User(user) => Ok(vec![user.clone()]),
            Self::Everybody => {
                scan::take(kv, &keys::accounts(after), page, |key, _| keys::name_of(key, 0, UserName::new))
            }
        }
    }
}

/// An account that nobody has used gets no such mail. So a trial import writes to nobody.
pub(super) fn wants_missed_mail(Profile { account, attributes }: &Profile) -> bool {
    // The account of webhooks is in private channels, and any admin can mark it as a person's.
    let is_person = attributes.kind != Some(AccountKind::Bot) && account.user != UserName::webhook();
    is_person && attributes.email.is_some() && attributes.missed_mail.unwrap_or(account.was_used())
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Audience {
    pub receivers: Vec<Receiver>,
    /// The group may go on after this user.
    pub next: Option<UserName>,
}

/// One page of each group, in their order. Only the first `GROUPS_MAX` count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAudience {
    pub job: JobName,
    /// Each with the `next` of its last page.
    pub groups: Vec<(RecipientGroup, Option<UserName>)>,
}

impl ReadAudience {
    fn receivers(&self, store: &Overlay<'_>, user: &UserName) -> Result<Vec<Receiver>> {
        let receiver = |device| Receiver { user: user.clone(), device };
        Ok(match self.job {
            JobName::Push => push::devices(store, user)?.iter().map(|device| receiver(Some(device.id))).collect(),
            JobName::Apps | JobName::Posts | JobName::Rings => Vec::new(),
            JobName::Mail => {
                Vec::from_iter(Profile::find(store, user)?.filter(wants_missed_mail).map(|_| receiver(None)))
            }
        })
    }
}

impl Read for ReadAudience {
    type Output = Vec<Audience>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Audience>, Failure> {
        let mut all = Vec::new();
        for (group, after) in self.groups.iter().take(GROUPS_MAX) {
            let users = group.users(store, after.as_ref())?;
            let mut receivers = Vec::new();
            for user in &users {
                receivers.extend(self.receivers(store, user)?);
            }
            all.push(Audience { receivers, next: users.get(USERS_MAX - 1).cloned() });
        }
        Ok(all)
    }
}
