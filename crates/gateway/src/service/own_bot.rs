//! The direct conversation in which the program's own bot writes to a user.

use super::ClientService;
use crate::error::ServiceError;
use lockstep_chat::{Caller, ChannelName, OpenConversation, Opening, Post, PrepareOwnBot, Proof, Text, UserName};
use lockstep_parse::names::direct_name;
use lockstep_protocol::operation::{IdempotencyKey, ScopedKey};

pub fn caller() -> Caller {
    Caller { user: UserName::own_bot(), proof: Proof::Operator }
}

fn members(user: &UserName) -> Vec<UserName> {
    let mut members = vec![user.clone(), UserName::own_bot()];
    members.sort();
    members
}

pub fn conversation_with(user: &UserName) -> ChannelName {
    direct_name(&members(user))
}

impl ClientService {
    /// Creates the bot's account and the conversation, as far as they are missing.
    pub async fn open_with_own_bot(&self, user: &UserName) -> Result<ChannelName, ServiceError> {
        self.write_as_operator(PrepareOwnBot).await?;
        let channel = conversation_with(user);
        let opening = Opening { title: None, members: members(user) }.into();
        self.write_by(&caller(), OpenConversation { channel: channel.clone(), opening }).await.map(|_| channel)
    }

    /// A direct message from the bot. A repeat with the same `occasion` posts nothing new.
    pub async fn notify_once(&self, user: &UserName, occasion: &str, text: Text) -> Result<(), ServiceError> {
        let channel = self.open_with_own_bot(user).await?;
        let key = IdempotencyKey::new(&format!("{occasion}-{channel}"));
        let key = key.map_err(|_| ServiceError::Internal("the occasion of a message does not fit into a key"))?;

        let owner = ScopedKey { user: UserName::own_bot(), key };
        self.write_past_aborts(owner, Proof::Operator, Post { channel, text, create_channel: false }).await.map(drop)
    }
}
