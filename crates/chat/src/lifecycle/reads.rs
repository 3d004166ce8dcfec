//! Lists the deleted channels for admins, and all restrictions for gateways.

use super::deletion::is_in_charge;
use crate::channels;
use crate::channels::reads::DescribedChannel;
use crate::request::read::{Cost, Read, Reader};
use crate::request::restrictions::{self, Deletion, Restrictions};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DeletedChannel {
    pub described: DescribedChannel,
    pub deletion: Deletion,
}

/// The deleted channels that are not erased yet, and that the caller could read before. The last deletion comes first.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadDeletedChannels;

impl Read for ReadDeletedChannels {
    type Output = Vec<DeletedChannel>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Self::Output, Failure> {
        let admin = reader.name().cloned().unwrap_or_else(UserName::operator);
        let mut all = Vec::new();
        for (key, restriction) in restrictions::all(store)?.by_channel {
            if let Some(deletion) = restriction.unfinished_deletion()
                && is_in_charge(store, &key, &admin)?
                && let Some(channel) = channels::find_including_deleted(store, &key)?
            {
                all.push(DeletedChannel {
                    described: DescribedChannel::of(store, channel)?,
                    deletion: deletion.clone(),
                });
            }
        }
        all.sort_by_key(|one| std::cmp::Reverse(one.deletion.at));
        Ok(all)
    }
}

/// For gateways. The answer is `None` if the caller's copy is current.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadRestrictions {
    /// The `changed_at` of the caller's copy.
    pub known: Option<Timestamp>,
}

impl Read for ReadRestrictions {
    type Output = Option<Restrictions>;

    /// Events wait for it, so it must not queue behind scans.
    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        let is_known = self.known == restrictions::changed_at(store)?;
        Ok(if is_known { None } else { Some(restrictions::all(store)?) })
    }
}
