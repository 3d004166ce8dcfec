//! Looks up the accounts, channels and threads that some messages refer to. Slack's API needs them to render a message.

use crate::accounts::attributes::{self, AccountKind, Profile};
use crate::channels::{self, renames};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::blocks;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::threads::reads::ReadReplies;
use crate::types::model::{PAGE_BYTES_MAX, PAGE_MAX, Page};
use crate::types::names::{ChannelName, EmailAddress, UserName};
use crate::types::time::Timestamp;
use crate::{accounts, mail};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The most entries of each list in `Referred`. Any beyond these are ignored.
pub const REFERENCES_MAX: usize = 5_000;
/// The authors of only this many replies of a thread are listed. All threads of a read share `PAGE_MAX` replies.
const REPLIES_MAX: u32 = 100;
/// A read of more names runs on another thread, because on the storage thread it would delay commits.
const FEW: usize = 8;

/// The request. Its response is `References`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Referred {
    pub users: BTreeSet<UserName>,
    /// Adds the account with this confirmed address, if the reader may see addresses.
    pub address: Option<EmailAddress>,
    pub channels: BTreeSet<ChannelName>,
    /// The first messages of threads.
    pub roots: BTreeSet<Timestamp>,
    /// The threads whose repliers are wanted.
    pub repliers: BTreeSet<Timestamp>,
}

/// Leaves out all that does not exist, or that the reader may not see.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct References {
    /// With the public attributes. A bot that reads them also gets confirmed email addresses, if the cluster has accounts.
    pub users: BTreeMap<UserName, Profile>,
    /// For each current or former name of a public channel, its permanent first name.
    pub channels: BTreeMap<ChannelName, ChannelName>,
    /// Author and text. The texts beyond `PAGE_BYTES_MAX` are empty.
    pub roots: BTreeMap<Timestamp, (UserName, String)>,
    pub repliers: BTreeMap<Timestamp, BTreeSet<UserName>>,
}

/// For gateways, which check the caller's token with another request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadReferences(pub Box<Referred>);

impl Referred {
    fn add_users(&self, store: &Overlay<'_>, reader: Reader<'_>, found: &mut References) -> Result<(), Failure> {
        let sees_addresses = matches!(reader, Reader::User(Some(user))
            if attributes::of(store, user)?.kind == Some(AccountKind::Bot) && accounts::has_accounts(store)?);
        let address = if sees_addresses { self.address.as_ref() } else { None };
        let owner = address.map_or(Ok(None), |address| mail::addresses::owner(store, address))?;
        let known = reader.known_people(store)?;
        let is_known = |user: &&UserName| known.as_ref().is_none_or(|known| known.contains(*user));
        for user in self.users.iter().take(REFERENCES_MAX).chain(&owner).filter(is_known) {
            let Some(mut profile) = Profile::find(store, user)? else { continue };
            let email = profile.attributes.email.take();
            let email = if sees_addresses { email } else { None };
            found.users.entry(user.clone()).or_insert(profile.public()).attributes.email = email;
        }
        Ok(())
    }

    fn add_threads(&self, store: &Overlay<'_>, reader: Reader<'_>, found: &mut References) -> Result<(), Failure> {
        let mut bytes = 0;
        for &id in self.roots.iter().take(REFERENCES_MAX) {
            let Ok(block) = Failure::separate_fatal(reader.require_message(store, id))? else { continue };
            let root = blocks::read_at(store, &block, id)?;
            bytes += root.text.as_str().len();
            found
                .roots
                .insert(id, (root.user, if bytes > PAGE_BYTES_MAX { "" } else { root.text.as_str() }.to_owned()));
        }
        let per_thread = PAGE_MAX / u32::try_from(self.repliers.len()).unwrap_or(u32::MAX).max(1);
        let page = Page { limit: per_thread.clamp(1, REPLIES_MAX), before: None, after: None, ascending: true };
        for &id in self.repliers.iter().take(REFERENCES_MAX) {
            let Ok(replies) = Failure::separate_fatal(ReadReplies { id, page }.answer(store, reader))? else {
                continue;
            };
            let users = found.repliers.entry(id).or_default();
            for (reply, channel) in replies.messages {
                let reply = blocks::read(store, &channel, reply)?;
                users.extend((!reply.text.as_str().is_empty()).then_some(reply.user));
            }
        }
        Ok(())
    }
}

impl Read for ReadReferences {
    type Output = Box<References>;

    const COST: Cost = Cost::Scan;

    fn cost(&self) -> Cost {
        let Referred { users, channels, roots, repliers, .. } = &*self.0;
        if users.len() + channels.len() <= FEW && roots.len() <= 1 && repliers.is_empty() {
            Cost::Record
        } else {
            Self::COST
        }
    }

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Box<References>, Failure> {
        let mut found = Box::<References>::default();
        self.0.add_users(store, reader, &mut found)?;
        self.0.add_threads(store, reader, &mut found)?;
        for name in self.0.channels.iter().take(REFERENCES_MAX).filter(|name| !name.is_generated()) {
            let key = renames::key_of(store, name)?;
            if channels::find(store, &key)?.is_some() && reader.may_see(store, &key)? {
                found.channels.insert(name.clone(), key);
            }
        }
        Ok(found)
    }
}
