//! Decodes the page or the picture of another site in a child process, with caps on its memory and its time.
//!
//! A decoder can panic at damaged bytes, or ignore its limits. Then only the child ends, and its result is left out.
//! The child reads the bytes from its input. It writes the tags as JSON, or the width, the height and the JPEG.

use super::tags::Tags;
use super::{PAGE_BYTES_MAX, PICTURE_BYTES_MAX, Thumbnail, inflate};
use crate::own_program;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use std::io::{self, Read, Write};
use std::process::{Output, Stdio};
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio::sync::Semaphore;
use tokio::time::timeout;

/// Leaves time for the download, so that a link is refused within 10 s.
const TIME_MAX: Duration = Duration::from_secs(8);
/// The largest picture takes 128 MiB, and a decoder may hold it twice. The rest is for the allocator.
const MEMORY_BYTES_MAX: u64 = 384 << 20;

/// The child has panicked, or does not start. The log has the cause.
#[derive(Debug)]
pub struct DecoderEnded;

/// The gateway's side.
pub(super) struct Decoder {
    /// One child at a time, because a picture can take 128 MiB.
    turn: Semaphore,
    on_panic: fn(),
}

async fn ask_child(bytes: &[u8], page_type: Option<&str>) -> io::Result<Output> {
    let mut command = own_program::command("decode")?;
    let mut child = command.arg("--").args(page_type).stderr(Stdio::piped()).spawn()?;

    // The child writes only after the end of its input, so the pipes cannot block each other.
    if let Some(mut input) = child.stdin.take() {
        input.write_all(bytes).await?;
    }
    child.wait_with_output().await
}

fn parse(answer: &[u8]) -> Option<Thumbnail> {
    let (width, rest) = answer.split_first_chunk()?;
    let (height, jpeg) = rest.split_first_chunk()?;
    Some(Thumbnail { jpeg: jpeg.to_vec(), pixels: (u32::from_be_bytes(*width), u32::from_be_bytes(*height)) })
}

impl Decoder {
    pub(super) fn new(on_panic: fn()) -> Self {
        Self { turn: Semaphore::new(1), on_panic }
    }

    pub(super) async fn thumbnail(&self, picture: &[u8]) -> Result<Option<Thumbnail>, DecoderEnded> {
        Ok(parse(&self.decode(picture, None).await?))
    }

    pub(super) async fn tags(&self, page: &[u8], media_type: &str) -> Result<Tags, DecoderEnded> {
        Ok(serde_json::from_slice(&self.decode(page, Some(media_type)).await?).unwrap_or_default())
    }

    /// The answer is empty if the child has met a cap. Any user can link such a file, so that is no error.
    async fn decode(&self, bytes: &[u8], page_type: Option<&str>) -> Result<Vec<u8>, DecoderEnded> {
        let _turn = self.turn.acquire().await;
        let (cause, answer) = match timeout(TIME_MAX, ask_child(bytes, page_type)).await {
            Ok(Ok(ended)) if ended.status.success() => return Ok(ended.stdout),
            Ok(Ok(ended)) => self.report_end(&ended),
            Ok(Err(error)) => (format!("does not run: {error}"), Err(DecoderEnded)),
            Err(_) => (format!("needs over {} s", TIME_MAX.as_secs()), Ok(Vec::new())),
        };

        let part = if page_type.is_some() { "text" } else { "picture" };
        log::warn!("a link preview gets no {part}, because the decoder {cause}");
        answer
    }

    /// A cap that ends the child is no bug. The message of a panic may quote the page, so only its location is logged.
    fn report_end(&self, ended: &Output) -> (String, Result<Vec<u8>, DecoderEnded>) {
        let log = String::from_utf8_lossy(&ended.stderr);
        let Some((_, place)) = log.lines().find_map(|line| line.split_once(" panicked at ")) else {
            return (format!("has exited with {}", ended.status), Ok(Vec::new()));
        };

        (self.on_panic)();
        (format!("has panicked at {}", place.trim_end_matches(':')), Err(DecoderEnded))
    }
}

/// Keeps a lower limit of the operator.
fn lower(resource: Resource, wanted: u64) -> io::Result<()> {
    let (present, _) = getrlimit(resource)?;
    let limit = wanted.min(present);
    Ok(setrlimit(resource, limit, limit)?)
}

/// The child's side: `lockstep decode`. Bytes without the media type of a page are a picture.
pub fn run(page_type: Option<&str>) -> io::Result<()> {
    lower(Resource::RLIMIT_CORE, 0)?;
    lower(Resource::RLIMIT_DATA, MEMORY_BYTES_MAX)?;
    // A gateway that was killed cannot end its child.
    lower(Resource::RLIMIT_CPU, TIME_MAX.as_secs())?;

    let mut bytes = Vec::new();
    io::stdin().take(PICTURE_BYTES_MAX as u64).read_to_end(&mut bytes)?;
    let bytes = inflate::plain(bytes, if page_type.is_some() { PAGE_BYTES_MAX } else { PICTURE_BYTES_MAX });

    let mut output = io::stdout();
    if let Some(media_type) = page_type {
        serde_json::to_writer(&mut output, &Tags::of(&bytes, media_type))?;
    } else if let Some(Thumbnail { jpeg, pixels: (width, height) }) = Thumbnail::of(&bytes) {
        output.write_all(&[&width.to_be_bytes()[..], &height.to_be_bytes(), &jpeg].concat())?;
    }
    output.flush()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::process::ExitStatus;

    #[test]
    fn a_panic_is_an_error_and_a_cap_is_none() {
        let is_error = |log: &str| {
            let ended = Output { status: ExitStatus::default(), stdout: Vec::new(), stderr: log.into() };
            Decoder::new(|| {}).report_end(&ended).1.is_err()
        };
        let logs = ["thread 'main' panicked at a.rs:1:1:", "memory allocation of 9 bytes failed"];
        assert_eq!(logs.map(is_error), [true, false]);
    }
}
