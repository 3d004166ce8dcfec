//! Groups the posts by conversation, in one temporary file without a name.
//!
//! Posts wait in memory up to a limit, and are then written as one extent for each conversation. So the memory grows only
//! with the number of posts in the largest conversation, and not with their texts.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, ErrorKind, Write};
use std::ops::Range;
use std::os::unix::fs::FileExt;

/// A `Head`, and the length of the post.
const HEAD_BYTES: usize = 5 * 8;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Head {
    pub created_ms: u64,
    /// An index into `Survey::people`.
    pub author: usize,
    pub line: u64,
    /// A reply follows the first message of its thread, or another reply.
    pub is_reply: bool,
}

pub(super) struct Spool {
    file: File,
    written_bytes: u64,
    extents: BTreeMap<usize, Vec<Range<u64>>>,
    waiting: BTreeMap<usize, Vec<u8>>,
    waiting_bytes: usize,
    waiting_bytes_max: usize,
}

impl Spool {
    pub fn new(waiting_bytes_max: usize) -> io::Result<Self> {
        Ok(Self {
            file: tempfile::tempfile()?,
            written_bytes: 0,
            extents: BTreeMap::new(),
            waiting: BTreeMap::new(),
            waiting_bytes: 0,
            waiting_bytes_max,
        })
    }

    pub fn add(&mut self, conversation: usize, head: Head, post: &str) -> io::Result<()> {
        let numbers = [head.created_ms, head.author as u64, head.line, u64::from(head.is_reply), post.len() as u64];
        let waiting = self.waiting.entry(conversation).or_default();
        waiting.extend_from_slice(numbers.map(u64::to_le_bytes).as_flattened());
        waiting.extend_from_slice(post.as_bytes());

        self.waiting_bytes += HEAD_BYTES + post.len();
        if self.waiting_bytes < self.waiting_bytes_max { Ok(()) } else { self.flush() }
    }

    pub fn flush(&mut self) -> io::Result<()> {
        for (conversation, bytes) in std::mem::take(&mut self.waiting) {
            let start = self.written_bytes;
            self.file.write_all(&bytes)?;
            self.written_bytes += bytes.len() as u64;
            self.extents.entry(conversation).or_default().push(start..self.written_bytes);
        }
        self.waiting_bytes = 0;
        Ok(())
    }

    pub fn read(&self, range: &Range<u64>) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; (range.end - range.start) as usize];
        self.file.read_exact_at(&mut bytes, range.start)?;
        Ok(bytes)
    }

    /// Visits the flushed posts of a conversation in the order of the export, each with its range for `read`.
    pub fn visit(&self, conversation: usize, mut take: impl FnMut(Head, Range<u64>)) -> io::Result<()> {
        for extent in self.extents.get(&conversation).into_iter().flatten() {
            let bytes = self.read(extent)?;
            let mut rest = bytes.as_slice();
            while let Some((head, behind)) = rest.split_first_chunk::<HEAD_BYTES>() {
                let number = |index: usize| u64::from_le_bytes(head.as_chunks::<8>().0[index]);
                let [created_ms, author, line, is_reply, length] = [0, 1, 2, 3, 4].map(number);
                let start = extent.end - behind.len() as u64;

                rest = behind.get(length as usize..).ok_or(ErrorKind::InvalidData)?;
                take(
                    Head { created_ms, author: author as usize, line, is_reply: is_reply == 1 },
                    start..start + length,
                );
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn few_posts_wait_in_memory_and_each_returns_to_its_conversation() {
        let head = |line: u64| Head { created_ms: 7, author: 3, line, is_reply: line > 50 };
        let mut spool = Spool::new(500).expect("a file");
        for line in 0..100_u64 {
            spool.add(line as usize % 3, head(line), &line.to_string()).expect("added");
            assert!(spool.waiting.values().map(Vec::len).sum::<usize>() < 500);
        }
        spool.flush().expect("written");

        let mut found = Vec::new();
        spool.visit(1, |head, range| found.push((head, spool.read(&range).expect("a post")))).expect("read");

        let expected = (1..100_u64).step_by(3).map(|line| (head(line), line.to_string().into_bytes()));
        assert_eq!(found, Vec::from_iter(expected));
    }
}
