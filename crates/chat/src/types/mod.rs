//! The types that several features share. This folder imports nothing else of the crate.

pub mod agents;
pub mod alerts;
pub(crate) mod attributes;
pub mod audit;
pub mod caller;
pub mod calls;
pub mod codes;
pub mod events;
pub mod feature;
pub mod index;
pub mod manifest;
pub mod model;
pub mod names;
pub(crate) mod nesting;
pub mod notes;
pub mod on_call;
pub mod packed;
pub mod page;
pub mod passkeys;
pub mod people;
pub mod polls;
pub mod refusal;
pub mod sign_in;
pub mod slack;
pub(crate) mod tagged;
pub mod time;
