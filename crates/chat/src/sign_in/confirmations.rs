//! Stores when the provider has last confirmed each person, with the refresh token by which to ask it again.

use super::Concealed;
use crate::request::context::Context;
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

pub type RefreshToken = Concealed<String>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Confirmation {
    pub at: Timestamp,
    pub refresh_token: Option<RefreshToken>,
}

fn key(user: &UserName) -> Vec<u8> {
    compose(Family::ProviderConfirmation, &[user.as_str()], None)
}

pub(crate) fn find(store: &Overlay<'_>, user: &UserName) -> Result<Option<Confirmation>> {
    store.read(&key(user))
}

/// Keeps the stored refresh token if there is no new one, because some providers issue it only once.
pub(crate) fn renew(context: &mut Context<'_, '_, '_>, user: &UserName, new: Option<&RefreshToken>) -> Result<()> {
    let old = find(context.store, user)?.and_then(|old| old.refresh_token);
    context.store.put(key(user), encode(&Confirmation { at: context.wall, refresh_token: new.cloned().or(old) }));
    Ok(())
}

/// Also runs when the account loses or replaces its identity, to which the refresh token belongs.
pub(crate) fn forget(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    store.delete_if_present(key(user)).map(drop)
}
