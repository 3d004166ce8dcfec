//! Work that a gateway does without a request.

pub mod retention;
