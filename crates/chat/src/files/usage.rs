//! Sums up the files by channel and by person, for admins. The answer names no private conversation, and no file.

use crate::channels::conversations;
use crate::files::Record;
use crate::request::read::{Cost, Read, Reader};
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::{Direction, Result, Table};
use crate::table::overlay::{Overlay, decode};
use crate::types::events::ACCOUNTS;
use crate::types::names::{ChannelName, Label, UserName};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::ops::ControlFlow;

/// How many channels, and how many people, the answer lists.
const LARGEST_MAX: usize = 10;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileSum {
    pub files: u64,
    /// Without thumbnails.
    pub bytes: u64,
}

impl FileSum {
    fn add(&mut self, file: &Record) {
        self.files += 1;
        self.bytes += u64::from(file.received);
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileUsage {
    pub all: FileSum,
    /// All private channels and direct conversations together, and uploads that have no channel yet.
    pub private: FileSum,
    /// Public channels with their titles, the largest first.
    pub channels: Vec<(ChannelName, Option<Label>, FileSum)>,
    /// The largest first.
    pub users: Vec<(UserName, FileSum)>,
}

/// The total that counts against the team's limit. Unlike `ReadFileUsage`, it reads one record.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadFileBytes;

impl Read for ReadFileBytes {
    type Output = u64;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<u64, Failure> {
        Ok(super::used(store)?)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadFileUsage;

impl Read for ReadFileUsage {
    type Output = Box<FileUsage>;

    const COST: Cost = Cost::Search;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Admin)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Box<FileUsage>, Failure> {
        let mut usage = FileUsage::default();
        let mut channels = BTreeMap::<ChannelName, FileSum>::new();
        let mut users = BTreeMap::<UserName, FileSum>::new();
        store.kv().scan(Table::Store, &keys::all_files(), Direction::Forward, &mut |key, value| {
            let file: Record = decode(key, value)?;
            let is_private = file.channel.is_generated() || file.channel == *ACCOUNTS;
            let place = if is_private { &mut usage.private } else { channels.entry(file.channel.clone()).or_default() };
            place.add(&file);
            users.entry(file.user.clone()).or_default().add(&file);
            usage.all.add(&file);
            Ok(ControlFlow::Continue(()))
        })?;
        for (channel, restriction) in restrictions::all(store)?.by_channel {
            if !restriction.is_open()
                && let Some(sum) = channels.remove(&channel)
            {
                usage.private.files += sum.files;
                usage.private.bytes += sum.bytes;
            }
        }
        for (channel, sum) in largest(channels) {
            let title = conversations::details(store, &channel)?.title;
            usage.channels.push((channel, title, sum));
        }
        usage.users = largest(users);
        Ok(usage.into())
    }
}

fn largest<K>(sums: BTreeMap<K, FileSum>) -> Vec<(K, FileSum)> {
    let mut sums = Vec::from_iter(sums);
    sums.sort_by_key(|(_, sum)| Reverse(sum.bytes));
    sums.truncate(LARGEST_MAX);
    sums
}
