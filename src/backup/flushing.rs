//! A file that is flushed in small steps while it is written. One large flush would stall a data node on the same disk.

use std::fs::File;
use std::io::{self, Write};
use std::thread::{Builder, JoinHandle};

/// A flush begins after this many bytes. Writing continues meanwhile, until the next flush is due.
const STEP_BYTES: usize = 2 << 20;

pub(super) struct FlushingFile {
    file: File,
    unflushed_bytes: usize,
    flushing: Option<JoinHandle<io::Result<()>>>,
}

impl FlushingFile {
    pub(super) fn new(file: File) -> Self {
        Self { file, unflushed_bytes: 0, flushing: None }
    }

    /// Makes the whole file durable.
    pub(super) fn finish(mut self) -> io::Result<()> {
        self.await_flush()?;
        self.file.sync_all()
    }

    /// The kernel reports a write error to only one flush, so no result may be dropped.
    fn await_flush(&mut self) -> io::Result<()> {
        let Some(flushing) = self.flushing.take() else { return Ok(()) };
        flushing.join().map_err(|_| io::Error::other("the thread that flushes the file has failed"))?
    }
}

impl Write for FlushingFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.unflushed_bytes >= STEP_BYTES {
            self.await_flush()?;
            let file = self.file.try_clone()?;
            self.flushing = Some(Builder::new().spawn(move || file.sync_data())?);
            self.unflushed_bytes = 0;
        }
        let written = self.file.write(bytes)?;
        self.unflushed_bytes += written;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
