//! One end of a pipe: cuts messages into paced frames, and puts the frames of the other end together. It has no I/O.
//!
//! | frame | bytes |
//! | --- | --- |
//! | a message goes on, or ends | 0 or 1, the message's number (4, little-endian), and the next bytes |
//! | acknowledgement of one frame | 2 |
//!
//! A message is a postcard value, and then the bytes of a chunk. An answer has the number of its request. The shortest
//! message is sent first, so a small file does not wait for a large one.

use super::pace::Pace;
use bytes::buf::Chain;
use bytes::{Buf, BufMut, Bytes, BytesMut};
use lockstep_chat::FILE_CHUNK_BYTES;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::collections::{HashMap, VecDeque};
use std::time::{Duration, Instant};

const GOES_ON: u8 = 0;
const ENDS: u8 = 1;
const ACKNOWLEDGEMENT: u8 = 2;
/// A chunk with its request. The largest manifest is smaller.
const MESSAGE_BYTES_MAX: usize = FILE_CHUNK_BYTES as usize + 4_096;
/// A message is interrupted only for a shorter one, so few are unfinished at once.
const UNFINISHED_MAX: usize = 64;

/// How often the client pings while it waits for an answer.
pub(super) const BEAT: Duration = Duration::from_secs(1);

/// The other end has broken the format. The pipe must be closed.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Malformed;

/// A whole message.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Received<T> {
    pub number: u32,
    pub value: T,
    pub bytes: Bytes,
}

#[derive(Debug, Default)]
pub(super) struct Pipe {
    pace: Pace,
    outgoing: Vec<(u32, Chain<Bytes, Bytes>)>,
    acknowledgements: VecDeque<Bytes>,
    unfinished: HashMap<u32, BytesMut>,
}

impl Pipe {
    pub fn send(&mut self, number: u32, value: &impl Serialize, bytes: Bytes) {
        let encoded = Bytes::from(postcard::to_vec(value).unwrap_or_default());
        self.outgoing.push((number, encoded.chain(bytes)));
    }

    /// The next frame that may be sent now.
    pub fn next_frame(&mut self, now: Instant) -> Option<Bytes> {
        if let Some(acknowledgement) = self.acknowledgements.pop_front() {
            return Some(acknowledgement);
        }
        let bytes_max = self.pace.frame_bytes()?;
        let (place, (number, rest)) =
            self.outgoing.iter_mut().enumerate().min_by_key(|(_, (_, rest))| rest.remaining())?;
        let bytes = rest.remaining().min(bytes_max);
        let is_last = bytes == rest.remaining();
        let mut frame = BytesMut::with_capacity(5 + bytes);
        frame.put_u8(if is_last { ENDS } else { GOES_ON });
        frame.put_u32_le(*number);
        frame.put(rest.take(bytes));
        if is_last {
            self.outgoing.remove(place);
        }
        self.pace.on_sent(now, bytes);
        Some(frame.freeze())
    }

    /// Returns the message that this frame completes, if any.
    pub fn on_frame<T: DeserializeOwned>(
        &mut self,
        now: Instant,
        mut frame: Bytes,
    ) -> Result<Option<Received<T>>, Malformed> {
        let kind = frame.try_get_u8().map_err(|_| Malformed)?;
        if kind == ACKNOWLEDGEMENT {
            self.pace.on_acknowledged(now);
            return Ok(None);
        }
        let number = frame.try_get_u32_le().map_err(|_| Malformed)?;
        let mut message = self.unfinished.remove(&number).unwrap_or_default();
        if kind > ENDS || message.len() + frame.len() > MESSAGE_BYTES_MAX || self.unfinished.len() >= UNFINISHED_MAX {
            return Err(Malformed);
        }
        self.acknowledgements.push_back(Bytes::from_static(&[ACKNOWLEDGEMENT]));
        if message.len() + frame.len() > MESSAGE_BYTES_MAX / 8 {
            message.reserve(MESSAGE_BYTES_MAX - message.len()); // Doubling would take twice the memory of a chunk.
        }
        message.put(frame);
        if kind == GOES_ON {
            self.unfinished.insert(number, message);
            return Ok(None);
        }
        let message = message.freeze();
        let (value, rest) = postcard::take_from_bytes(&message).map_err(|_| Malformed)?;
        Ok(Some(Received { number, value, bytes: message.slice_ref(rest) }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_message_overtakes_a_long_one_and_both_arrive_whole() {
        let (mut sender, mut receiver, now) = (Pipe::default(), Pipe::default(), Instant::now());
        let chunk = Bytes::from_iter((0..FILE_CHUNK_BYTES).map(|at| (at % 251) as u8));
        sender.send(1, &"long", chunk.clone());
        let mut frames = Vec::from_iter(std::iter::from_fn(|| sender.next_frame(now)));
        assert_eq!(frames.len(), 2, "the window is full");
        sender.send(2, &"short", Bytes::new());
        let mut received = Vec::new();
        while !frames.is_empty() {
            received
                .extend(frames.drain(..).filter_map(|frame| receiver.on_frame::<String>(now, frame).expect("a frame")));
            while let Some(acknowledgement) = receiver.next_frame(now) {
                assert_eq!(sender.on_frame::<String>(now, acknowledgement), Ok(None));
            }
            frames.extend(std::iter::from_fn(|| sender.next_frame(now)));
        }
        let expected = [(2, "short", Bytes::new()), (1, "long", chunk)];
        assert!(received == expected.map(|(number, value, bytes)| Received { number, value: value.to_owned(), bytes }));
    }

    #[test]
    fn a_malformed_or_endless_message_is_refused() {
        let now = Instant::now();
        for frame in [&[][..], &[ENDS, 0], &[9, 0, 0, 0, 0], &[ENDS, 0, 0, 0, 0, 200]] {
            assert_eq!(Pipe::default().on_frame::<String>(now, Bytes::copy_from_slice(frame)), Err(Malformed));
        }
        for number_of in [|_| 0, |count| count] {
            let mut pipe = Pipe::default();
            let frame = |count| Bytes::from([&[GOES_ON, number_of(count), 0, 0, 0][..], &[0; 60_000]].concat());
            assert!((0..100_u8).any(|count| pipe.on_frame::<String>(now, frame(count)).is_err()));
        }
    }
}
