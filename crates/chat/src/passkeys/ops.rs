//! Adds, renames and removes passkeys.

use super::{Keyring, Passkey, PasskeyUse};
use crate::accounts;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::sign_in;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::caller::TokenKind;
use crate::types::ids::PasskeyId;
use crate::types::names::{ChannelName, Label, UserName};
use crate::types::passkeys::{PasskeyCredential, PasskeyRefusal};
use crate::types::sign_in::SignInAct;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stored in the log: add new variants at the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum PasskeyChange {
    /// The timestamp of the operation becomes the passkey's id.
    Add {
        name: Label,
        credential: PasskeyCredential,
        challenged_at: Timestamp,
    },
    Rename(PasskeyId, Label),
    Remove(PasskeyId),
    /// An admin removes all. This ends the user's sessions and rings, because the lost device may have both.
    Reset,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ChangePasskeys {
    pub user: UserName,
    /// Boxed to keep `Action` small.
    pub change: Box<PasskeyChange>,
}

impl ChangePasskeys {
    /// The record afterwards. `wall` is the time of the operation.
    fn changed(&self, store: &Overlay<'_>, new_id: PasskeyId, wall: Timestamp) -> Result<Keyring, Failure> {
        accounts::require_active(store, &self.user)?;
        let mut keyring = Keyring::of(store, &self.user)?;

        match (*self.change).clone() {
            PasskeyChange::Add { name, credential, challenged_at } => {
                PasskeyUse::of(store, &self.user)?.admit(keyring.passkeys.len())?;
                keyring.use_challenge(challenged_at)?;
                let is_new = keyring.passkeys.iter().all(|known| known.credential.id != credential.id);
                require(is_new, PasskeyRefusal::Duplicate.into())?;
                keyring.passkeys.push(Passkey { id: new_id, name, credential, added_at: wall, used_at: None });
            }
            PasskeyChange::Rename(id, name) => keyring.find(id, PasskeyRefusal::NotFound)?.name = name,
            PasskeyChange::Remove(id) => {
                keyring.find(id, PasskeyRefusal::NotFound)?;
                keyring.passkeys.retain(|passkey| passkey.id != id);
            }
            PasskeyChange::Reset => {
                require(!keyring.passkeys.is_empty(), PasskeyRefusal::NotFound.into())?;
                keyring.passkeys.clear();
            }
        }
        Ok(keyring)
    }
}

impl Operation for ChangePasskeys {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;
    const MAY_REVOKE_OWN_TOKEN: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ChangePasskeys", self)
    }

    fn right(&self) -> Right<'_> {
        if *self.change == PasskeyChange::Reset { Right::Admin } else { Right::OwnerOrAdmin(&self.user) }
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.changed(store, PasskeyId::default(), Timestamp::default()).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let keyring = self.changed(context.store, PasskeyId(context.at), context.wall)?;
        keyring.put(context.store);

        let act = match *self.change {
            PasskeyChange::Add { .. } => SignInAct::PasskeyAdded,
            PasskeyChange::Rename(..) => return Ok(context.done()),
            PasskeyChange::Remove(_) => SignInAct::PasskeyRemoved,
            PasskeyChange::Reset => {
                accounts::revoke_all(context.store, &self.user, TokenKind::is_of_session)?;
                SignInAct::PasskeysReset
            }
        };
        sign_in::record(context, Some(&self.user), act)
    }
}
