//! Keeps a message that is meant for a person or a private channel out of a public channel.
//!
//! A private channel has a random name, so people write its title in its place. That text may fit no public channel,
//! which `require_creatable` handles, or it may also fit one, which [`ReadNamesakes`] finds. A post is never
//! redirected, because any user can add the caller to a private channel with any title.

use super::memberships::JOINED_MAX;
use super::renames::ReadChannelKey;
use super::{conversations, find};
use crate::accounts;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::memo::{self, Fact};
use crate::table::overlay::Overlay;
use crate::table::stamps::TITLES;
use crate::table::text_rows::TextRows;
use crate::table::{keys, scan};
use crate::types::feature::Feature;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// So "Hiring 2027" is `hiring-2027`, and "Café" is `cafe`.
fn letters_of(text: &str) -> String {
    lockstep_text::fold(text).chars().filter(|letter| letter.is_alphanumeric()).collect()
}

fn has_title(store: &Overlay<'_>, private: &ChannelName, letters: &str) -> Result<bool> {
    Ok(conversations::details(store, private)?.title.is_some_and(|title| letters_of(title.as_str()) == letters))
}

/// The name of each private channel, and the letters of its title. A post waits for this list.
fn all_titles(store: &Overlay<'_>) -> Result<TextRows<2>> {
    memo::recall(store.memo(), Fact::PrivateTitles, TITLES, || {
        let mut titles = TextRows::default();
        let name_of = |key: &[u8], _: &[u8]| keys::name_of(key, 0, ChannelName::new);
        for name in scan::all(store.kv(), &keys::titled_channels(None), name_of)? {
            if let Some(title) = conversations::details(store, &name)?.title {
                titles.push([name.as_str(), &letters_of(title.as_str())]);
            }
        }
        Ok(titles)
    })
}

/// Decides whether a post or an upload may create the public channel that its user does not find.
///
/// Only validation calls it, so logged entries apply as they always did.
pub(crate) fn require_creatable(
    store: &Overlay<'_>,
    name: &ChannelName,
    user: &UserName,
    version: u16,
) -> Result<(), Failure> {
    if name.is_generated() {
        return Ok(());
    }

    let wanted = letters_of(name.as_str());
    for key in store.first_pairs(&keys::joined_by_letter(user, b'G'..=b'G'), JOINED_MAX)?.keys() {
        let private = keys::name_of(key, 2, ChannelName::new)?;
        if has_title(store, &private, &wanted)? {
            return Err(Refusal::PrivateTitle { name: name.clone(), private }.into());
        }
    }

    let needs_request = Feature::ExplicitChannels.is_in(version) && accounts::has_accounts(store)?;
    require(!needs_request, Refusal::NotCreated(name.clone()))
}

/// Finds the private channels whose titles fit the name of a public channel, and which had them before it got its name.
/// A younger one does not count, because any member could then stop the programs that post to the public channel.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadNamesakes {
    pub name: ChannelName,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Namesakes {
    /// Those that the caller may see. The operator sees all.
    pub visible: Vec<ChannelName>,
    /// Whether the public channel exists, and has no such namesake for any user. Clients must not learn this.
    pub is_unique: bool,
}

impl Read for ReadNamesakes {
    type Output = Namesakes;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Post(&self.name))
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Namesakes, Failure> {
        let reader = if reader.name() == Some(&UserName::operator()) { Reader::Unrestricted } else { reader };
        let found = ReadChannelKey { name: self.name.clone() }.answer(store, reader)?;
        let Some(public) = find(store, &found.key)? else { return Ok(Namesakes::default()) };
        if public.name.is_generated() || !reader.may_see(store, &public.name)? {
            return Ok(Namesakes::default());
        }

        let named_at = found.since.unwrap_or_default().max(public.created_at);
        let wanted = letters_of(self.name.as_str());
        let mut namesakes = Namesakes { visible: Vec::new(), is_unique: true };
        for [name, letters] in all_titles(store)?.containing(&wanted) {
            if letters == wanted
                && let Ok(name) = ChannelName::new(name)
                && let Some(private) = find(store, &name)?
                && conversations::attributes(store, &name)?.named_at.unwrap_or(private.created_at) < named_at
            {
                namesakes.is_unique = false;
                if reader.may_see(store, &name)? {
                    namesakes.visible.push(name);
                }
            }
        }
        Ok(namesakes)
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    /// Ada and bob are in a private channel with this title. Eve is not.
    fn with_title(title: &str) -> (Cluster, ChannelName) {
        let mut cluster = Cluster::of_version(13);
        for (number, name) in [(1, "ada"), (2, "bob"), (3, "eve")] {
            cluster.signed_in(name, name == "ada", number);
        }
        cluster.done("operator", Proof::Operator, CloseCluster {});

        let private = ChannelName::of_private([7; 20]);
        let opening = Opening { title: Label::new(title).ok(), members: vec![user("ada"), user("bob")] };
        cluster.by("ada", OpenConversation { channel: private.clone(), opening: opening.into() }).expect("opened");
        (cluster, private)
    }

    fn creating(name: &str) -> Post {
        Post { channel: channel(name), text: text("the offer"), create_channel: true }
    }

    #[test]
    fn a_post_to_the_title_of_an_own_private_channel_creates_no_public_one() {
        for (title, name) in [("hiring", "hiring"), ("Hiring 2027", "hiring-2027"), ("#Café 🔒", "cafe")] {
            let (mut cluster, private) = with_title(title);
            let refusal = refused(Refusal::PrivateTitle { name: channel(name), private });

            assert_eq!(cluster.by("bob", creating(name)), refusal);
            assert_eq!(cluster.by("bob", RichPost { post: creating(name).into(), with: Vec::new() }), refusal);
            assert!(cluster.by("bob", creating("other")).is_ok());
        }
    }

    #[test]
    fn a_title_tells_other_users_nothing_and_blocks_no_public_channel() {
        let (mut cluster, _) = with_title("hiring");

        assert!(cluster.by("eve", creating("hiring")).is_ok());
        assert!(cluster.by("bob", creating("hiring")).is_ok());
    }

    #[test]
    fn with_accounts_a_post_creates_its_channel_only_before_version_14() {
        for (version, outcome) in [(13, Ok(())), (14, Err(Refusal::NotCreated(channel("hirng"))))] {
            let mut cluster = Cluster::team(version);
            assert_eq!(cluster.by("bob", creating("hirng")).map(drop), outcome);
        }
    }

    #[test]
    fn only_an_older_private_channel_of_the_caller_is_a_namesake() {
        let (mut cluster, private) = with_title("Hiring");
        cluster.by("eve", create("hiring")).expect("created");
        cluster.by("eve", create("plans")).expect("created");
        let younger = ChannelName::of_private([8; 20]);
        let opening = Opening { title: Label::new("plans").ok(), members: vec![user("bob")] };
        cluster.by("bob", OpenConversation { channel: younger, opening: opening.into() }).expect("opened");

        let read = |by, name| {
            let found = cluster.read(by, ReadNamesakes { name: channel(name) }).expect("an answer");
            (found.visible, found.is_unique)
        };
        assert_eq!(read("bob", "hiring"), (vec![private], false));
        assert_eq!(read("eve", "hiring"), (vec![], false));
        assert_eq!(read("bob", "plans"), (vec![], true));
        assert_eq!(read("bob", "missing"), (vec![], false));
    }
}
