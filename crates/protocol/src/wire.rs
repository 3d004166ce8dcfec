//! Encodes and decodes the bodies that carry operations and their answers between processes.
//!
//! A generic encoder is compiled again in each crate that calls it, with all operations. These functions are not generic,
//! so they share their code with the log.

use crate::client_request::{BatchReplies, RequestBatch};
use crate::message::Envelope;
use postcard::SerializerError;

pub use lockstep_chat::table::overlay::DecodeError;

pub type EncodeError = SerializerError<!, !>;

pub trait Wire: Sized {
    /// After an error, the buffer may end with a part of the value.
    fn append_to(&self, buffer: &mut Vec<u8>) -> Result<(), EncodeError>;

    /// Refuses trailing bytes, because this version does not understand them.
    fn decode(bytes: &[u8]) -> Result<Self, DecodeError>;
}

macro_rules! wire {
    ($($type:ty),*) => {$(
        impl Wire for $type {
            fn append_to(&self, buffer: &mut Vec<u8>) -> Result<(), EncodeError> {
                postcard::to_extend(self, buffer)
            }

            fn decode(bytes: &[u8]) -> Result<Self, DecodeError> {
                postcard::from_bytes_exact(bytes)
            }
        }
    )*};
}

wire!(RequestBatch, BatchReplies, Envelope, Vec<Envelope>);
