//! The table: its interface, its keys, and the records that several features share. This folder imports only `types`.

pub mod blocks;
pub(crate) mod counts;
pub mod failure;
pub mod family;
pub mod hints;
pub mod hot;
pub mod keys;
pub mod kv;
pub mod memo;
pub(crate) mod memory;
pub(crate) mod notes;
pub mod overlay;
pub mod scan;
pub mod stamps;
pub(crate) mod text_rows;
pub mod user_list;
