//! Cluster version 10, of release 0.3.0.

use crate::channels::conversations;
use crate::ops::Action;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;

impl Action {
    /// A topic needs the same right as every other change of a channel.
    pub(crate) fn check_rules_of_version_10(&self, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
        if let Self::ChangeChannel(change) = self
            && change.is_topic()
        {
            conversations::require_changeable(store, &change.channel, user)?;
        }
        Ok(())
    }
}
