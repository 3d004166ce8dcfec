//! The actor for the locks on the store and on channels. The rules are in `lockstep_protocol`.

use crate::shell::hosted;
use lockstep_protocol::lock::LockTable;

hosted! {
    LockManager as LockManager {
        locks: LockTable, hears Locks;
    }
}
