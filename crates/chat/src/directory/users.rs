//! Finds accounts.

use super::{Best, LOOKUP_NAMES_MAX, Matches, Window, Words};
use crate::accounts::attributes::{AccountKind, Profile};
use crate::accounts::reads::ReadAccounts;
use crate::accounts::{self, Token};
use crate::channels::{self, conversations};
use crate::request::read::{Cost, Read, Reader};
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::model::PAGE_MAX;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::people::Reach;
use crate::types::time::Timestamp;
use lockstep_text::fold;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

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

impl FindUsers {
    /// `None` for everybody.
    fn candidates(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Option<BTreeSet<UserName>>> {
        // One name needs no list of all the people whom a guest knows.
        if let Some([name]) = self.names.as_deref() {
            return Ok(Some(BTreeSet::from_iter(reader.knows(store, name)?.then(|| name.clone()))));
        }

        let named = self.names.as_ref().map(|names| BTreeSet::from_iter(names.iter().take(LOOKUP_NAMES_MAX).cloned()));
        Ok(match (named, reader.known_people(store)?) {
            (Some(named), Some(known)) => Some(&named & &known),
            (named, known) => named.or(known),
        })
    }

    fn visit_candidates(
        &self,
        store: &Overlay<'_>,
        reader: Reader<'_>,
        mut visit: impl FnMut(Profile) -> Result<()>,
    ) -> Result<(), Failure> {
        if let Some(names) = self.candidates(store, reader)? {
            for name in &names {
                Profile::find(store, name)?.map(Profile::public).map(&mut visit).transpose()?;
            }
            return Ok(());
        }
        let mut next = Some(None);
        while let Some(after) = next {
            let page = ReadAccounts { limit: PAGE_MAX, after }.answer(store, Reader::Unrestricted)?;
            next = if page.has_more { page.profiles.last().map(|last| Some(last.account.user.clone())) } else { None };
            page.profiles.into_iter().try_for_each(&mut visit)?;
        }
        Ok(())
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
        let mut best = Best::of(self.window);
        self.visit_candidates(store, reader, |profile| {
            let user = &profile.account.user;
            let shown = fold(profile.account.display_name.as_ref().map_or(user.as_str(), Label::as_str));
            let names = [shown, fold(user.as_str())];
            let Some(rank) = words.rank(&names) else { return Ok(()) };
            if !self.filter.admits(&profile) {
                return Ok(());
            }

            let is_member =
                self.channel.as_ref().map_or(Ok(false), |channel| conversations::is_member(store, channel, user))?;
            best.add((!is_member, rank, names, user.clone()), (profile, is_member));
            Ok(())
        })?;
        let is_admin = if let Reader::User(Some(user)) = reader { accounts::is_admin(store, user)? } else { false };
        best.finish(|(profile, is_member)| {
            let is_awaited = is_admin && !profile.account.has_password;
            let tokens = if is_awaited { accounts::tokens(store, &profile.account.user)? } else { Vec::new() };
            Ok(FoundUser { link_expires_at: tokens.iter().find_map(Token::expires_at), profile, is_member })
        })
    }
}
