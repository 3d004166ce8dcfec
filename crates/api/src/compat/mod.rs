//! The answers of this API for a cluster whose upgrade is unfinished. `lockstep_gateway::compat` has the rules.

pub(crate) mod v11;
pub(crate) mod v9;
