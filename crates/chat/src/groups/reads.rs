//! Read the groups, their members, and all that decides which events a user gets. A guest sees no group.

use super::{Group, all, find, find_by_origin, members, of_user};
use crate::channels::reads::MemberPage;
use crate::request::reach;
use crate::request::read::{Cost, Read, Reader};
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, UserName};
use crate::types::people::{PeopleRefusal, Reach, Source};
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundGroup {
    pub group: Group,
    /// Whether the reader is a member.
    pub is_joined: bool,
}

/// Groups, by key. Sent between processes: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ReadGroups {
    All,
    /// By any of its handles.
    Named(UserName),
    /// By its id at a source.
    FromSource(Source, String),
}

impl Read for ReadGroups {
    type Output = Vec<FoundGroup>;

    const COST: Cost = Cost::Scan;

    fn cost(&self) -> Cost {
        if *self == Self::All { Self::COST } else { Cost::Record }
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        let groups = match self {
            _ if reader.reach(store)? == Reach::Guest => Vec::new(),
            Self::All => all(store)?,
            Self::Named(handle) => Vec::from_iter(find(store, handle)?),
            Self::FromSource(source, id) => Vec::from_iter(find_by_origin(store, *source, id)?),
        };
        let own = reader.limited_to(store)?;
        let joined = if let Reader::User(Some(user)) = reader { of_user(store, user)? } else { Vec::new() };

        let complete = |mut group: Group| {
            group.channels.retain(|channel| own.as_ref().is_none_or(|own| own.contains(channel)));
            let is_joined = joined.binary_search_by(|(key, _)| key.cmp(&group.key)).is_ok();
            FoundGroup { group, is_joined }
        };
        Ok(groups.into_iter().map(complete).collect())
    }
}

/// The members of a group, by name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadGroupMembers {
    pub group: UserName,
    pub limit: u32,
    pub after: Option<UserName>,
}

impl Read for ReadGroupMembers {
    type Output = MemberPage;

    const COST: Cost = Cost::Page;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<MemberPage, Failure> {
        let found = ReadGroups::Named(self.group.clone()).answer(store, reader)?.pop();
        let group = found.ok_or_else(|| PeopleRefusal::GroupNotFound(self.group.clone()))?.group;
        let limit = self.limit.clamp(1, PAGE_MAX) as usize;
        let mut members = members(store, &group.key, self.after.as_ref(), limit + 1)?;
        let has_more = members.len() > limit;
        members.truncate(limit);
        Ok(MemberPage { members, has_more })
    }
}

/// All that a gateway needs to filter a user's events.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Visibility {
    pub reach: Reach,
    /// The keys of the user's conversations, and of the user's groups.
    pub channels: Vec<ChannelName>,
    pub groups: Vec<UserName>,
    /// `None` if the user knows everybody.
    pub people: Option<BTreeSet<UserName>>,
    /// Tells a gateway whether its `Restrictions` are current. It is no part of the released encoding, so it travels beside it.
    #[serde(skip)]
    pub restrictions_changed_at: Option<Timestamp>,
}

/// The caller's own `Visibility`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadVisibility;

impl Read for ReadVisibility {
    type Output = Box<Visibility>;

    const COST: Cost = Cost::Scan;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        let Reader::User(Some(user)) = reader else { return Ok(Box::default()) };
        Ok(Box::new(Visibility {
            reach: reader.reach(store)?,
            channels: reach::conversations(store, user)?,
            groups: of_user(store, user)?.into_iter().map(|(group, _)| group).collect(),
            people: reader.known_people(store)?,
            restrictions_changed_at: restrictions::changed_at(store)?,
        }))
    }
}

/// The people whom the caller knows, or `None` for all. It also checks that the caller may write, for a signal.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadKnownPeople;

impl Read for ReadKnownPeople {
    type Output = Option<BTreeSet<UserName>>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Write)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        Ok(reader.known_people(store)?)
    }
}
