//! The answers of Slack's API for a cluster whose upgrade is unfinished. `lockstep_gateway::compat` has the rules.

pub(crate) mod v10;
