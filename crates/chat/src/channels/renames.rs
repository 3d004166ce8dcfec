//! The further names of public channels.
//!
//! - A channel keeps its first name as its *key*. Messages, events and Slack's id have only the key.
//! - A rename adds a name, and earlier ones stay. So no other channel can catch the posts of a program that uses one.
//! - The store refuses a further name with `Refusal::OtherName`. The gateway then repeats the request with the key.

use crate::request::read::{Cost, Read, Reader};
use crate::request::restrictions;
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

fn is_taken(store: &Overlay<'_>, key: &ChannelName) -> Result<bool> {
    Ok(super::find(store, key)?.is_some() || restrictions::of(store, key)?.require_free(key).is_err())
}

/// The key for which a further name stands. The names of a removed channel are free.
fn other_key(store: &Overlay<'_>, name: &ChannelName) -> Result<Option<ChannelName>> {
    let Some(key) = store.read::<ChannelName>(&keys::further_name(name))? else { return Ok(None) };
    Ok((!is_taken(store, name)? && is_taken(store, &key)?).then_some(key))
}

/// The key for any name. Does not check that the channel exists.
pub(crate) fn key_of(store: &Overlay<'_>, name: &ChannelName) -> Result<ChannelName> {
    Ok(other_key(store, name)?.unwrap_or_else(|| name.clone()))
}

/// Refuses a further name. Every operation that can create a public channel must call this.
pub(crate) fn require_key(store: &Overlay<'_>, name: &ChannelName) -> Result<(), Failure> {
    other_key(store, name)?.map_or(Ok(()), |key| Err(Refusal::OtherName { name: name.clone(), key }.into()))
}

/// Refuses a name that `channel` cannot get. A private conversation has a title instead.
pub(crate) fn require_free(store: &Overlay<'_>, name: &ChannelName, channel: &ChannelName) -> Result<(), Failure> {
    let key = key_of(store, name)?;
    let is_free = key == *channel || !is_taken(store, &key)?;
    require(is_free && !name.is_generated() && !channel.is_generated(), Refusal::NameTaken(name.clone()))
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelKey {
    pub key: ChannelName,
    /// Since when the name leads to this channel. `None` if it has done so since the channel's creation.
    pub since: Option<Timestamp>,
}

/// The key for any name of a channel. For gateways.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadChannelKey {
    pub name: ChannelName,
}

impl Read for ReadChannelKey {
    type Output = ChannelKey;

    const COST: Cost = Cost::Record;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        None
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<ChannelKey, Failure> {
        let key = key_of(store, &self.name)?;
        let taken_at = |name: &ChannelName| store.read::<Timestamp>(&keys::name_taken(name));
        Ok(ChannelKey { since: taken_at(&self.name)?.max(taken_at(&key)?), key })
    }
}
