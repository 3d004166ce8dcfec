//! Record in the audit log what happened outside of the log.

use crate::accounts;
use crate::accounts::{audit, join_link};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::audit::{AccountChange, Act};
use crate::types::names::{ChannelName, UserName};
use serde::{Deserialize, Serialize};

/// Adds an entry to the audit log. Commands and gateways send it, never users.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct RecordAct {
    /// Boxed to keep `Action` small.
    pub act: Box<Act>,
}

impl Operation for RecordAct {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        [&b"Y"[..], &encode(&self.act)].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let mut act = (*self.act).clone();
        match &mut act {
            Act::Restore => {
                accounts::sign_out_everybody(context.store)?;
                join_link::end(context)?;
            }
            // People type passwords into the field for the handle, so an unknown name is not stored.
            Act::SignInPause { user, .. } => {
                if user.as_ref().map(|user| accounts::find(context.store, user)).transpose()?.flatten().is_none() {
                    *user = None;
                }
            }
            Act::Erase => context.store.put(keys::ERASE_REQUEST.to_vec(), encode(&context.at)),
            Act::Backup | Act::Export { .. } | Act::Import | Act::ImportUndo | Act::RiskAcceptance { .. } => {}
            Act::SettingChange { .. } | Act::PersonExport { .. } | Act::PersonErase { .. } => {}
            Act::JoinCode | Act::JoinCodeUse { .. } | Act::JoinCodesEnd | Act::Removal { .. } => {}
            // `CreateToken` has added the entry, without the address.
            &mut Act::SignIn { id, .. } => {
                audit::amend(context.store, id, AccountChange::Reported(act))?;
                return Ok(context.done());
            }
        }
        audit::add(context, AccountChange::Reported(act))?;
        Ok(context.done())
    }
}
