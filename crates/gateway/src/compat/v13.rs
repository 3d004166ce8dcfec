//! Cluster version 13, of release 0.6.0.

use super::EmptyBefore;
use lockstep_chat::{By, ReadAccessDigest, ReadLacksAccounts, ReadNamesakes};

/// Version 13 serves all clients without accounts.
impl EmptyBefore for ReadLacksAccounts {}
/// In version 13, a name always means the public channel.
impl EmptyBefore for By<ReadNamesakes> {}
/// Version 13 writes no access records.
impl EmptyBefore for By<ReadAccessDigest> {}
