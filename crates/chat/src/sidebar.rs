//! The sections of a user's sidebar, for all of the user's devices. They give no access, so their channels are not checked.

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
use crate::types::events::PersonalList;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Section {
    /// The client chooses it.
    pub id: Label,
    /// `None` for a section that the client names itself.
    pub name: Option<Label>,
    pub channels: Vec<ChannelName>,
    pub is_folded: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Sidebar {
    /// The gateway limits them.
    pub sections: Vec<Section>,
    /// The timestamp of the last write.
    pub revision: Option<Timestamp>,
}

fn key(user: &UserName) -> Vec<u8> {
    compose(Family::Sidebar, &[user.as_str()], None)
}

fn of(store: &Overlay<'_>, user: &UserName) -> Result<Sidebar> {
    Ok(store.read(&key(user))?.unwrap_or_default())
}

pub(crate) fn remove(store: &mut Overlay<'_>, user: &UserName) {
    store.delete(key(user));
}

/// Replaces the caller's sidebar, if the stored one still has this revision.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct SaveSidebar(pub Sidebar);

impl Operation for SaveSidebar {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        encode(&self.0).len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"SaveSidebar", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        require(of(store, user)?.revision == self.0.revision, Refusal::ChangedMeanwhile)
            .map(|()| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        context.store.put(key(context.user), encode(&Sidebar { revision: Some(context.at), ..self.0.clone() }));
        context.emit_list(context.user, PersonalList::Sidebar);
        Ok(context.done())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadSidebar {
    pub user: UserName,
}

impl Read for ReadSidebar {
    type Output = Sidebar;

    const COST: Cost = Cost::Page;

    fn right(&self, caller: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::owner_or_operator(caller, &self.user))
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Sidebar, Failure> {
        Ok(of(store, &self.user)?)
    }
}
