//! Encodes and decodes the bodies that carry operations and their answers between processes.
//!
//! A generic encoder is compiled again in each crate that calls it, with all operations. These functions are not generic,
//! so they share their code with the log.

use crate::client_request::{BatchReplies, RequestBatch};
use crate::message::Envelope;

pub trait Wire: Sized {
    /// After an error, the buffer may end with a part of the value.
    fn append_to(&self, buffer: &mut Vec<u8>) -> postcard::Result<()>;

    /// Refuses trailing bytes, because this version does not understand them.
    fn decode(bytes: &[u8]) -> postcard::Result<Self>;
}

macro_rules! wire {
    ($($type:ty),*) => {$(
        impl Wire for $type {
            fn append_to(&self, buffer: &mut Vec<u8>) -> postcard::Result<()> {
                postcard::to_io(self, buffer).map(drop)
            }

            fn decode(bytes: &[u8]) -> postcard::Result<Self> {
                let (value, rest) = postcard::take_from_bytes(bytes)?;
                if rest.is_empty() { Ok(value) } else { Err(postcard::Error::DeserializeBadEncoding) }
            }
        }
    )*};
}

wire!(RequestBatch, BatchReplies, Envelope, Vec<Envelope>);
