//! Encodes the bodies of the peer port.
//!
//! Postcard's encoder is compiled again for each kind of buffer, with all operations and reads. So all bodies use this one.

use serde::Serialize;

pub(crate) fn append(buffer: &mut Vec<u8>, value: &impl Serialize) -> postcard::Result<()> {
    postcard::to_io(value, buffer).map(drop)
}
