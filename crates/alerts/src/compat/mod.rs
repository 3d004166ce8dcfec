//! On call in a cluster whose upgrade is unfinished. A file is named for the last cluster version that needs it.

pub(crate) mod v12;
