//! Encodes and decodes the JSON in which a data node reports its state.
//!
//! This code is large, and runs a few times a second at most. In a crate of its own, the profile `release` does not
//! optimise it with `lockstep_peer`.

use lockstep_actors::gateway::{NodeReport, Upkeep};

pub trait Report: Sized {
    fn to_json(&self) -> serde_json::Result<Vec<u8>>;

    fn from_json(json: &[u8]) -> serde_json::Result<Self>;
}

macro_rules! report {
    ($($type:ty),*) => {$(
        impl Report for $type {
            fn to_json(&self) -> serde_json::Result<Vec<u8>> {
                serde_json::to_vec(self)
            }

            fn from_json(json: &[u8]) -> serde_json::Result<Self> {
                serde_json::from_slice(json)
            }
        }
    )*};
}

report!(NodeReport, Upkeep);
