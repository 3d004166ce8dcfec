//! `lockstep user export` and `lockstep user erase`: all data of one person, as laws on privacy demand.

pub mod erase;
pub mod export;
mod on_call;
