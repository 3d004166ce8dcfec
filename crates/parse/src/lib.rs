//! Turns texts and bytes into values, for requests and for imports. It does no I/O, reads no clock, and knows no HTTP.
//!
//! Not here: the markup of a stored text (`lockstep_text`), and the bodies and headers of requests (`lockstep_gateway::http`).

pub mod days;
pub mod encodings;
pub mod file_type;
pub mod images;
pub mod instants;
pub mod json_guard;
pub mod literal;
pub mod markdown;
pub mod media_type;
pub mod names;
pub mod people_list;
pub mod polls;
pub mod post_options;
pub mod search_terms;
pub mod slack;
pub mod surrogates;
