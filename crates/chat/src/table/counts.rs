//! The lengths of lists that have a limit. A scan would read all their texts for each new item.

use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::refusal::{Kept, Refusal};

pub(crate) struct Count(Vec<u8>);

impl Count {
    pub(crate) fn of(list: &str, owner: &str) -> Self {
        Self(compose(Family::Count, &[list, owner], None))
    }

    pub(crate) fn get(&self, store: &Overlay<'_>) -> Result<u32> {
        Ok(store.read(&self.0)?.unwrap_or_default())
    }

    pub(crate) fn require_below(&self, store: &Overlay<'_>, limit: u32, list: Kept) -> Result<(), Failure> {
        require(self.get(store)? < limit, Refusal::TooManyKept(list))
    }

    pub(crate) fn add(self, store: &mut Overlay<'_>, change: i32) -> Result<()> {
        let count = self.get(store)?.saturating_add_signed(change);
        store.set(self.0, (count > 0).then(|| encode(&count)));
        Ok(())
    }
}
