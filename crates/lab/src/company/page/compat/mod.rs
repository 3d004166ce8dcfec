//! The pages of old releases, for `--program`.

pub mod v11;
