//! The names by which people know channels. Messages and lists name a channel by its key, which a rename does not change.

use super::operator::Operator;
use super::responses::decode;
use super::terminal::safe;
use lockstep_api::v1::channels::OneChannel;
use lockstep_chat::{ChannelName, ReadChannel};
use lockstep_client::{Client, call};
use std::collections::BTreeMap;

/// A way to the cluster that can look a channel up.
pub trait ChannelLookup {
    /// `None` if the channel was never renamed, or cannot be read at the moment.
    async fn current_name(&self, key: &ChannelName) -> Option<String>;
}

impl ChannelLookup for Client {
    async fn current_name(&self, key: &ChannelName) -> Option<String> {
        let response = self.ask(&call::channel(key.as_str()).as_json()).await.ok()?;
        decode::<OneChannel<'_>>(&response).ok()?.channel.current_name.map(str::to_owned)
    }
}

impl ChannelLookup for Operator {
    async fn current_name(&self, key: &ChannelName) -> Option<String> {
        let found = self.try_read(ReadChannel { channel: key.clone() }).await.ok()??;
        found.attributes.name.as_ref().map(ToString::to_string)
    }
}

/// The current names by key, safe to print.
#[derive(Default)]
pub struct ChannelNames(BTreeMap<String, String>);

impl ChannelNames {
    pub async fn of<'a>(lookup: &impl ChannelLookup, keys: impl IntoIterator<Item = &'a str>) -> Self {
        let mut names = Self::default();
        for key in keys {
            names.look_up(lookup, key).await;
        }
        names
    }

    /// Asks only once for each key.
    pub async fn look_up(&mut self, lookup: &impl ChannelLookup, key: &str) {
        if !self.0.contains_key(key)
            && let Ok(name) = ChannelName::new(key)
            && !name.is_generated()
        {
            let current_name = lookup.current_name(&name).await;
            self.0.insert(key.to_owned(), safe(current_name.as_deref().unwrap_or(key)));
        }
    }

    pub fn forget(&mut self, key: &str) {
        self.0.remove(key);
    }

    pub fn get(&self, key: &str) -> String {
        self.0.get(key).cloned().unwrap_or_else(|| safe(key))
    }
}

/// The current name of one channel.
pub async fn current_name(lookup: &impl ChannelLookup, key: &ChannelName) -> String {
    ChannelNames::of(lookup, [key.as_str()]).await.get(key.as_str())
}
