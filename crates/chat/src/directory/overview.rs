//! The further columns of an admin's lists of people and channels. They name no private conversation of other people.

use super::LOOKUP_NAMES_MAX;
use crate::groups;
use crate::provisioning;
use crate::request::reach;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::sign_in::identity;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::{blocks, notes};
use crate::types::names::{ChannelName, UserName};
use crate::types::people::Source;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PersonFacts {
    pub user: UserName,
    pub source: Source,
    /// An admin has ended the access, whatever the directory says.
    pub is_blocked: bool,
    /// The provider's allowed domains and groups do not apply to this person.
    pub is_exempt: bool,
    /// Their handles.
    pub groups: Vec<UserName>,
    /// For a limited account: its channels that the reader may see, and the number of the others.
    pub channels: Vec<ChannelName>,
    pub hidden_channels: u32,
}

/// Only the first `LOOKUP_NAMES_MAX` users count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadPersonFacts {
    pub users: Vec<UserName>,
}

fn of_person(store: &Overlay<'_>, reader: Reader<'_>, user: &UserName) -> Result<PersonFacts> {
    let listing = provisioning::find(store, user)?;
    let mut facts = PersonFacts {
        user: user.clone(),
        source: listing.as_ref().map_or(Source::Admin, |listing| listing.source),
        is_blocked: listing.is_some_and(|listing| listing.is_blocked),
        is_exempt: identity::is_exempt(store, user)?,
        groups: groups::records_of(store, user)?.into_iter().map(|group| group.handle).collect(),
        channels: Vec::new(),
        hidden_channels: 0,
    };
    let own = Reader::user(user).limited_to(store)?.unwrap_or_default();
    for channel in own.into_iter().filter(|channel| !channel.is_direct()) {
        if reader.may_see(store, &channel)? {
            facts.channels.push(channel);
        } else {
            facts.hidden_channels += 1;
        }
    }
    Ok(facts)
}

impl Read for ReadPersonFacts {
    type Output = Vec<PersonFacts>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        self.users.iter().take(LOOKUP_NAMES_MAX).map(|user| Ok(of_person(store, reader, user)?)).collect()
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelFacts {
    pub channel: ChannelName,
    /// The members who are guests, and not disabled.
    pub guests: Vec<UserName>,
    pub last_post_at: Option<Timestamp>,
}

/// Leaves out the conversations that the reader may not see. Only the first `LOOKUP_NAMES_MAX` count.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadChannelFacts {
    pub channels: Vec<ChannelName>,
}

impl ReadChannelFacts {
    /// Guests are few, and have few conversations. So this costs less than a look at all members.
    fn add_guests(store: &Overlay<'_>, all: &mut [ChannelFacts]) -> Result<()> {
        for guest in reach::guests(store)? {
            let own = reach::conversations(store, &guest)?;
            for one in all.iter_mut().filter(|one| own.contains(&one.channel)) {
                if crate::accounts::find_active(store, &guest)?.is_some() {
                    one.guests.push(guest.clone());
                }
            }
        }
        Ok(())
    }
}

fn last_post_at(store: &Overlay<'_>, channel: &ChannelName) -> Result<Option<Timestamp>> {
    memo::recall(store.memo(), Fact::LastPostTime, channel, || {
        let Some(id) = blocks::newest(store.kv(), channel, None)? else { return Ok(None) };
        Ok(Some(notes::posted_at(id, &notes::of(store, channel, id)?)))
    })
}

impl Read for ReadChannelFacts {
    type Output = Vec<ChannelFacts>;

    const COST: Cost = Cost::Scan;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        let mut all = Vec::new();
        for channel in self.channels.iter().take(LOOKUP_NAMES_MAX) {
            if reader.may_see(store, channel)? {
                let last_post_at = last_post_at(store, channel)?;
                all.push(ChannelFacts { channel: channel.clone(), guests: Vec::new(), last_post_at });
            }
        }
        Self::add_guests(store, &mut all)?;
        Ok(all)
    }
}
