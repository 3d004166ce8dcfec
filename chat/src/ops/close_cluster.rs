//! Close the cluster: from then on, callers must authenticate.

use super::{Examined, Operation};
use crate::{AccountChange, Changes, ChannelName, Context, Failure, Outcome, Result, Right, UserName, accounts, keys};
use serde::{Deserialize, Serialize};

/// Cannot be undone, because an open cluster would expose its private conversations.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct CloseCluster {}

impl Operation for CloseCluster {
    fn request(&self) -> Vec<u8> {
        b"k".to_vec()
    }

    fn right(&self) -> Right<'_> {
        Right::Secret
    }

    fn examine(&self, _: &Changes<'_>, _: &UserName) -> Examined {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
        if accounts::is_closed(context.store)? {
            return Ok(Outcome::Done(context.at));
        }
        context.store.put(keys::CLOSED.to_vec(), Vec::new());
        context.audited(AccountChange::Closed)
    }
}
