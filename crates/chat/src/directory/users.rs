//! Finds accounts.

use super::{Best, LOOKUP_NAMES_MAX, Matches, Window, Words};
use crate::accounts::attributes::{AccountKind, Profile};
use crate::accounts::reads::ReadAccounts;
use crate::accounts::{self, Token};
use crate::channels;
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::stamps::PEOPLE;
use crate::table::text_rows::TextRows;
use crate::table::{keys, scan};
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::people::Reach;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use lockstep_text::fold;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// Sent between processes: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum UserFilter {
    All,
    Active,
    Admins,
    Bots,
    Disabled,
    /// People who have not set a password yet.
    WithoutPassword,
    /// Disabled accounts count, too.
    Guests,
    NoGuests,
}

impl UserFilter {
    fn admits(self, Profile { account, attributes }: &Profile) -> bool {
        let is_bot = attributes.kind == Some(AccountKind::Bot);
        match self {
            Self::All => true,
            Self::Active => !account.is_disabled,
            Self::Admins => account.is_admin && !account.is_disabled,
            Self::Bots => is_bot,
            Self::Disabled => account.is_disabled,
            Self::WithoutPassword => !(account.has_password || account.is_disabled || is_bot),
            Self::Guests => attributes.reach == Some(Reach::Guest),
            Self::NoGuests => attributes.reach != Some(Reach::Guest),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundUser {
    /// With the public attributes.
    pub profile: Profile,
    /// Whether the user is in the channel of the read.
    pub is_member: bool,
    /// The end of the user's unused password link. Only admins get it.
    pub link_expires_at: Option<Timestamp>,
}

/// The accounts that match, by rank and then by their shown names.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FindUsers {
    pub words: Option<Label>,
    /// Only these accounts. Only the first `LOOKUP_NAMES_MAX` count.
    pub names: Option<Vec<UserName>>,
    pub filter: UserFilter,
    /// The members of this channel come first.
    pub channel: Option<ChannelName>,
    pub window: Window,
}

/// The handle, and the folded shown name and handle.
type Names = TextRows<3>;

impl FindUsers {
    fn add_names(&self, names: &mut Names, profile: &Profile) {
        let handle = profile.account.user.as_str();
        let shown = profile.account.display_name.as_ref().map_or(handle, Label::as_str);
        if self.filter.admits(profile) {
            names.push([handle, &fold(shown), &fold(handle)]);
        }
    }

    fn names_of_everybody(&self, store: &Overlay<'_>) -> Result<Names, Failure> {
        let name = format!("{PEOPLE}\0{:?}", self.filter);
        memo::recall(store.memo(), (Fact::PeopleNames, name.as_str()), || {
            let (mut names, mut next) = (Names::default(), Some(None));
            while let Some(after) = next {
                let page = ReadAccounts { limit: PAGE_MAX, after }.answer(store, Reader::Unrestricted)?;
                next =
                    if page.has_more { page.profiles.last().map(|last| Some(last.account.user.clone())) } else { None };
                page.profiles.iter().for_each(|profile| self.add_names(&mut names, profile));
            }
            Ok(names)
        })
    }

    fn named_profiles(&self, store: &Overlay<'_>) -> Result<BTreeMap<UserName, Profile>> {
        let mut profiles = BTreeMap::new();
        for user in self.names.iter().flatten().take(LOOKUP_NAMES_MAX) {
            profiles.extend(Profile::find(store, user)?.map(|profile| (user.clone(), profile.public())));
        }
        Ok(profiles)
    }

    /// `Some` for each of these sorted users who is in the channel of the read. Empty if the read has no channel.
    fn memberships<'u>(
        &self,
        store: &Overlay<'_>,
        users: impl Iterator<Item = &'u UserName>,
    ) -> Result<Vec<Option<()>>> {
        let Some(channel) = &self.channel else { return Ok(Vec::new()) };
        scan::each_with(store.kv(), &Vec::from_iter(users.map(|user| keys::member(channel, user))), |_, _| Ok(()))
    }

    /// The people whom the reader may find. `None` for everybody.
    fn known(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Option<BTreeSet<UserName>>> {
        // One name needs no list of all the people whom a guest knows.
        match self.names.as_deref() {
            Some([name]) => Ok(Some(BTreeSet::from_iter(reader.knows(store, name)?.then(|| name.clone())))),
            _ => reader.known_people(store),
        }
    }
}

impl Read for FindUsers {
    type Output = Matches<FoundUser>;

    const COST: Cost = Cost::Search;

    fn cost(&self) -> Cost {
        if self.names.is_some() { Cost::Scan } else { Self::COST }
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Matches<FoundUser>, Failure> {
        if let Some(channel) = &self.channel {
            channels::require_visible(store, reader, channel)?;
        }
        let words = Words::of(self.words.as_ref());
        let known = self.known(store, reader)?;
        let mut named = self.named_profiles(store)?;
        let mut rows = if self.names.is_some() { Names::default() } else { self.names_of_everybody(store)? };
        named.values().for_each(|profile| self.add_names(&mut rows, profile));

        let matches = Vec::from_iter(rows.containing(words.longest()).filter_map(|[handle, names @ ..]| {
            let (rank, user) = (words.rank(&names)?, UserName::new(handle).ok()?);
            known.as_ref().is_none_or(|known| known.contains(&user)).then_some(((rank, names, handle), user))
        }));
        let mut memberships = self.memberships(store, matches.iter().map(|(_, user)| user))?.into_iter();
        let mut best = Best::of(self.window);
        for (order, user) in matches {
            let is_member = memberships.next().flatten().is_some();
            best.add((!is_member, order), (user, is_member));
        }

        let is_admin = if let Reader::User(Some(user)) = reader { accounts::is_admin(store, user)? } else { false };
        best.finish(|(user, is_member)| {
            let profile = match named.remove(&user) {
                Some(profile) => profile,
                None => Profile::find(store, &user)?.ok_or(Refusal::UserNotFound(user))?.public(),
            };
            let is_awaited = is_admin && !profile.account.has_password;
            let tokens = if is_awaited { accounts::tokens(store, &profile.account.user)? } else { Vec::new() };
            Ok(FoundUser { link_expires_at: tokens.iter().find_map(Token::expires_at), profile, is_member })
        })
    }
}
