//! Makes a public channel private. There is no way back, because its members have written with that in mind since.

use crate::accounts;
use crate::channels::ops::admit;
use crate::channels::{conversations, memberships};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::restrictions::{self, Restriction};
use crate::request::right::Right;
use crate::table::counts::Count;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::audit::ChannelAct;
use crate::types::events::Change;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::{ChannelUse, Kept, Refusal};
use serde::{Deserialize, Serialize};

/// For one member. Each gateway keeps a list of all such channels in memory.
const MADE_PRIVATE_MAX: u32 = 1_000;

fn count_of(user: &UserName) -> Count {
    Count::of("made private", user.as_str())
}

/// Needs the creator or an admin. The members stay, and the caller becomes one. Nothing changes if it is private already.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MakePrivate {
    pub channel: ChannelName,
}

impl MakePrivate {
    /// The accounts that become members. `None` if the channel is private already.
    fn newcomers(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<Option<Vec<UserName>>, Failure> {
        let channel = &self.channel;
        self.validate(store, user)?;
        if restrictions::is_private(store, channel)? {
            return Ok(None);
        }

        super::require_unused(store, channel)?;
        let mut newcomers = Vec::new();
        if *user != UserName::operator() {
            memberships::require_space(store, channel, user, user, version)?;
            newcomers.push(user.clone());
        }
        if !accounts::may_manage(store, user)? {
            count_of(user).require_below(store, MADE_PRIVATE_MAX, Kept::MadePrivate)?;
        }

        // Only members post. Nobody can read through the shared account of webhooks, but any other account could.
        for poster in accounts::webhooks_of(store, channel)?.into_iter().map(|webhook| webhook.user) {
            if poster == UserName::webhook() {
                newcomers.push(poster);
            } else {
                let is_inside = poster == *user || conversations::is_member(store, channel, &poster)?;
                require(is_inside, Refusal::ChannelInUse(ChannelUse::WebhookOfOutsider(poster)))?;
            }
        }
        Ok(Some(newcomers))
    }
}

impl Operation for MakePrivate {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"MakePrivate", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        accounts::require_accounts(store)?;
        conversations::require_changeable(store, &self.channel, user)?;
        Ok(self.channel.clone())
    }

    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
        self.newcomers(store, user, version).map(|_| self.channel.clone())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let channel = &self.channel;
        let Some(newcomers) = self.newcomers(context.store, context.user, context.version)? else {
            return Ok(context.done());
        };
        for member in &newcomers {
            admit(context, channel, member)?;
        }

        let restriction = Restriction { is_private: true, ..restrictions::of(context.store, channel)? };
        restrictions::put(context.store, channel, &restriction, context.at);
        count_of(context.user).add(context.store, 1)?;
        super::record(context, channel, ChannelAct::MadePrivate)?;

        context.emit(Change::ChannelHidden { channel: channel.clone() });
        context.emit(Change::ChannelChanged { channel: channel.clone() });
        Ok(context.done())
    }
}
