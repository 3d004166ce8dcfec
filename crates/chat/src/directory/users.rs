//! Finds accounts.

use super::{Best, LOOKUP_NAMES_MAX, Matches, Window, Words};
use crate::accounts::attributes::{AccountKind, Profile};
use crate::accounts::{self, Token};
use crate::channels::{self, memberships};
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::stamps::PEOPLE;
use crate::table::text_rows::TextRows;
use crate::table::{keys, scan};
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::people::Reach;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use lockstep_text::fold;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use xxhash_rust::xxh3::xxh3_64;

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

/// The memo keeps the names of about this many neighbouring accounts together.
const CHUNK_USERS: u64 = 64;

impl FindUsers {
    fn add_names(&self, names: &mut Names, profile: &Profile) {
        let handle = profile.account.user.as_str();
        let shown = profile.account.display_name.as_ref().map_or(handle, Label::as_str);
        if self.filter.admits(profile) {
            names.push([handle, &fold(shown), &fold(handle)]);
        }
    }

    /// After a change, only one chunk is read again. Hashes choose its bounds, so a new account shifts no other chunk.
    fn names_of_everybody(&self, store: &Overlay<'_>) -> Result<Names> {
        let name = format!("{PEOPLE}\0{:?}", self.filter);
        memo::recall(store.memo(), Fact::PeopleNames, name.as_str(), || {
            let users = scan::all(store.kv(), &keys::accounts(None), |key, _| keys::name_of(key, 0, UserName::new))?;
            let mut names = Names::default();
            for chunk in users.chunk_by(|_, next| !xxh3_64(next.as_str().as_bytes()).is_multiple_of(CHUNK_USERS)) {
                names.append(&self.names_of_chunk(store, chunk)?);
            }
            Ok(names)
        })
    }

    /// The stamps of the handles show a changed or new account, and the count in the name shows a deleted one.
    fn names_of_chunk(&self, store: &Overlay<'_>, users: &[UserName]) -> Result<Names> {
        let handles = Vec::from_iter(users.iter().map(UserName::as_str));
        let name = format!("{}\0{:?} {}", handles.first().unwrap_or(&""), self.filter, handles.len());
        memo::recall_with(store.memo(), Fact::ChunkOfPeopleNames, &name, &handles, || {
            let mut names = Names::default();
            for user in users {
                if let Some(profile) = Profile::find(store, user)? {
                    self.add_names(&mut names, &profile.public());
                }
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

    /// The handles of the members of the read's channel. Empty if the read has no channel.
    fn members(&self, store: &Overlay<'_>) -> Result<String> {
        let Some(channel) = &self.channel else { return Ok(String::new()) };
        memo::recall(store.memo(), Fact::MemberHandles, channel, || {
            let members = memberships::all_members(store, channel)?;
            Ok(Vec::from_iter(members.iter().map(UserName::as_str)).join(" "))
        })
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

        // Both lists are sorted by handle.
        let members = self.members(store)?;
        let mut members = members.split(' ').peekable();
        let mut best = Best::of(self.window);
        for [handle, names @ ..] in rows.containing(words.longest()) {
            if let Some(rank) = words.rank(&names)
                && let Ok(user) = UserName::new(handle)
                && known.as_ref().is_none_or(|known| known.contains(&user))
            {
                while members.next_if(|member| *member < handle).is_some() {}
                let is_member = members.peek() == Some(&handle);
                best.add((!is_member, rank, names, handle), (user, is_member));
            }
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
