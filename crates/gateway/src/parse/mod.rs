//! Turns the texts and bytes of a request into values. No module here needs the state of a gateway.

pub mod byte_range;
pub mod days;
pub mod file_type;
pub mod images;
pub mod instants;
pub mod literal;
pub mod markdown;
pub mod media_type;
pub mod names;
pub mod people_list;
pub mod plain_bytes;
pub mod polls;
pub mod post_options;
pub mod posted;
pub mod search_terms;
pub mod surrogates;

pub use lockstep_net::json_guard;
