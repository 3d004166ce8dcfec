//! Remembers the channel to which a name has led a program. Other users control names and titles, so the name must
//! lead there from then on, or nowhere.

use crate::channels::conversations;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// The names of one user. A binding is never dropped for a new one, because its name could then lead elsewhere.
const BINDINGS_MAX: u32 = 10_000;

/// A name or a title, without regard to case. The record outlasts the title, so it holds only a hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct TypedName([u8; 16]);

impl TypedName {
    pub fn new(text: &str) -> Self {
        let hash = blake3::hash(text.to_lowercase().as_bytes());
        Self(std::array::from_fn(|at| hash.as_bytes()[at]))
    }
}

fn count_key(user: &UserName) -> Vec<u8> {
    compose(Family::NameBinding, &[user.as_str()], None)
}

fn key(user: &UserName, name: TypedName) -> Vec<u8> {
    [&count_key(user)[..], &name.0].concat()
}

fn count(store: &Overlay<'_>, user: &UserName) -> Result<u32> {
    Ok(store.read(&count_key(user))?.unwrap_or_default())
}

/// Binds a name to a channel for the caller. A name that is bound already stays as it is.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BindName {
    pub name: TypedName,
    pub channel: ChannelName,
}

impl Operation for BindName {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"BindName", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.channel)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        conversations::require_writable(store, &self.channel, user)?;
        require(count(store, user)? < BINDINGS_MAX, Refusal::TooManyNames)?;
        Ok(self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let key = key(context.user, self.name);
        if !context.store.has(&key)? {
            let count = count(context.store, context.user)? + 1;
            context.store.put(count_key(context.user), encode(&count));
            context.store.put(key, encode(&self.channel));
        }
        Ok(context.done())
    }
}

/// The channel to which the caller has bound a name. The caller may have lost access to it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadBinding {
    pub name: TypedName,
}

impl Read for ReadBinding {
    type Output = Option<ChannelName>;

    const COST: Cost = Cost::Record;

    fn answer(&self, store: &Overlay<'_>, reader: Reader<'_>) -> Result<Option<ChannelName>, Failure> {
        let Reader::User(Some(user)) = reader else { return Ok(None) };
        Ok(store.read(&key(user, self.name))?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::prelude::*;

    fn bind(name: &str, to: &str) -> BindName {
        BindName { name: TypedName::new(name), channel: channel(to) }
    }

    fn bound(cluster: &Cluster, by: &str, name: &str) -> Option<ChannelName> {
        cluster.read(by, ReadBinding { name: TypedName::new(name) }).expect("an answer")
    }

    #[test]
    fn the_first_binding_of_a_name_stays_and_is_the_callers_own() {
        let mut cluster = Cluster::team(11);
        cluster.by("bob", CreateChannel { channel: channel("other") }).expect("created");
        for to in ["general", "other"] {
            cluster.by("bob", bind("Alerts", to)).expect("accepted");
        }
        assert_eq!(bound(&cluster, "bob", "alerts"), Some(channel("general")));
        assert_eq!(bound(&cluster, "eve", "alerts"), None);
        assert!(cluster.by("eve", bind("alerts", "missing")).is_err());
    }

    #[test]
    fn a_user_binds_a_limited_number_of_names() {
        let mut cluster = Cluster::team(11);
        let requests = (0..BINDINGS_MAX).map(|n| Request::claimed("bob", bind(&n.to_string(), "general")));
        cluster.run(cluster.at + 1, requests.collect());
        cluster.at += u64::from(BINDINGS_MAX);
        assert_eq!(cluster.by("bob", bind("one more", "general")), Err(Refusal::TooManyNames));
        assert_eq!(bound(&cluster, "bob", "0"), Some(channel("general")));
        cluster.by("eve", bind("one more", "general")).expect("another user has room");
    }
}
