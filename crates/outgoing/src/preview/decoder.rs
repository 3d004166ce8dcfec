//! Decodes the picture of another site in a child process, with caps on its memory and its time.
//!
//! A decoder can panic at a damaged picture, or ignore its limits. Then only the child ends, and the picture is left out.
//! The child reads the picture from its input. It writes the width, the height and the JPEG, or nothing.

use super::{PICTURE_BYTES_MAX, Thumbnail};
use crate::own_program;
use nix::sys::resource::{Resource, getrlimit, setrlimit};
use std::io::{self, Read, Write};
use std::process::{Output, Stdio};
use std::time::Duration;
use tokio::io::AsyncWriteExt;
use tokio::time::timeout;

const TIME_MAX: Duration = Duration::from_secs(10);
/// The largest picture takes 128 MiB, and a decoder may hold it twice. The rest is for the allocator.
const MEMORY_BYTES_MAX: u64 = 384 << 20;

async fn ask_child(picture: &[u8]) -> io::Result<Output> {
    let mut child = own_program::command("thumbnail")?.stderr(Stdio::null()).spawn()?;

    // The child writes only after the end of its input, so the two pipes cannot block each other.
    if let Some(mut input) = child.stdin.take() {
        input.write_all(picture).await?;
    }
    child.wait_with_output().await
}

fn parse(answer: &[u8]) -> Option<Thumbnail> {
    let (width, rest) = answer.split_first_chunk()?;
    let (height, jpeg) = rest.split_first_chunk()?;
    Some(Thumbnail { jpeg: jpeg.to_vec(), pixels: (u32::from_be_bytes(*width), u32::from_be_bytes(*height)) })
}

/// The gateway's side.
pub(super) async fn thumbnail(picture: &[u8]) -> Option<Thumbnail> {
    let cause = match timeout(TIME_MAX, ask_child(picture)).await {
        Ok(Ok(ended)) if ended.status.success() => return parse(&ended.stdout),
        Ok(Ok(ended)) => format!("has ended with {}", ended.status),
        Ok(Err(error)) => format!("does not run: {error}"),
        Err(_) => format!("needs over {} s", TIME_MAX.as_secs()),
    };
    log::warn!("a link preview gets no picture, because the decoder {cause}");
    None
}

/// Keeps a lower limit of the operator.
fn lower(resource: Resource, wanted: u64) -> io::Result<()> {
    let (present, _) = getrlimit(resource)?;
    let limit = wanted.min(present);
    Ok(setrlimit(resource, limit, limit)?)
}

/// The child's side: `lockstep thumbnail`.
pub fn run() -> io::Result<()> {
    lower(Resource::RLIMIT_CORE, 0)?;
    lower(Resource::RLIMIT_DATA, MEMORY_BYTES_MAX)?;
    // A gateway that was killed cannot end its child.
    lower(Resource::RLIMIT_CPU, TIME_MAX.as_secs())?;

    let mut picture = Vec::new();
    io::stdin().take(PICTURE_BYTES_MAX as u64).read_to_end(&mut picture)?;
    let Some(Thumbnail { jpeg, pixels: (width, height) }) = Thumbnail::of(&picture) else { return Ok(()) };

    let mut output = io::stdout();
    output.write_all(&[&width.to_be_bytes()[..], &height.to_be_bytes(), &jpeg].concat())?;
    output.flush()
}
