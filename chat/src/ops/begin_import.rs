//! Begin the import of a channel.

use super::{Examined, Operation, channel_request};
use crate::changes::encode;
use crate::{
    Change, Changes, ChannelName, Context, Details, Failure, Label, Outcome, Refusal, Result, Right, UserName,
    accounts, channels, conversations, keys, messages, require,
};
use serde::{Deserialize, Serialize};

/// A channel of another program.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Origin {
    /// Its name there, which no other channel has: of Slack's, the ids of workspace and channel.
    pub source: Label,
    pub created_by: UserName,
    /// Its title and topic, and whether it is archived.
    pub details: Details,
    /// Of a private one, its members.
    pub members: Vec<UserName>,
}

/// Makes a channel for the messages of a channel elsewhere. One that was begun before is given back, whatever its name is.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct BeginImport {
    /// The new channel.
    pub channel: ChannelName,
    /// Boxed to keep `Action` small.
    pub origin: Box<Origin>,
}

impl Operation for BeginImport {
    const NAME: &'static str = "begin_import";
    const SINCE: u16 = 9;

    fn request(&self) -> Vec<u8> {
        channel_request(b"q", &self.channel, self.origin.source.as_str())
    }

    fn right(&self) -> Right<'_> {
        Right::Secret
    }

    fn channel(&self) -> Option<&ChannelName> {
        Some(&self.channel)
    }

    fn examine(&self, store: &Changes<'_>, _: &UserName) -> Examined {
        if let Some(known) = store.read(&keys::import_of(&self.origin.source))? {
            return Ok(known);
        }
        let channel = self.channel.clone();
        require(!channel.is_private() || accounts::is_closed(store)?, Refusal::ClusterOpen)?;
        for member in &self.origin.members {
            accounts::require_known(store, member)?;
        }
        let is_used = channels::find(store, &channel)?.is_some() && messages::has_any(store.kv(), &channel)?;
        let is_taken = is_used || store.has(&keys::origin(&channel))?;
        if is_taken { Err(Refusal::ChannelTaken(channel).into()) } else { Ok(channel) }
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        let Self { channel, origin } = self;
        let found = self.examine(context.store, context.user)?;
        if context.store.has(&keys::import_of(&origin.source))? {
            let (channel, _) = channels::find_or_create(context.store, &found, context.user, context.at)?;
            return Ok(Outcome::Channel { channel, created: false });
        }
        if context.messages.has(channel) {
            return Ok(Outcome::Aborted); // Somebody posts to it in the same entry.
        }
        let (made, _) = channels::find_or_create(context.store, channel, &origin.created_by, context.at)?;
        context.store.put(keys::import_of(&origin.source), encode(channel));
        context.store.put(keys::origin(channel), encode(&origin.source));
        conversations::put_details(context.store, channel, &origin.details);
        origin.members.iter().for_each(|member| conversations::add_member(context.store, channel, member));
        let channel = channel.clone();
        context.emit(match channel.is_private() {
            true => Change::ConversationOpened { channel, members: origin.members.clone() },
            false => Change::ChannelCreated { channel },
        });
        Ok(Outcome::Channel { channel: made, created: true })
    }
}
