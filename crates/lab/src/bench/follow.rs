//! Clients that follow the channels of a run. They measure how long a post takes to reach the last of them.
//!
//! A thousand followers may share the machine with the cluster. So they parse no JSON, and only search for the name at
//! the start of each text.

use super::callers::Callers;
use super::tally::{Done, Tally};
use super::text::PostName;
use super::work::Kind;
use crate::LabError;
use crate::http::stream::Stream;
use bytes::{Buf, BytesMut};
use lockstep_client::Gateway;
use std::cell::{Cell, RefCell};
use std::collections::HashMap;
use std::ops::Range;
use std::rc::Rc;
use std::time::{Duration, Instant};

/// How long a gateway may take to begin a stream.
const TIMEOUT: Duration = Duration::from_secs(20);
const READ_BYTES: usize = 16 << 10;

#[derive(Default)]
pub struct Followers(Rc<Seen>);

#[derive(Default)]
struct Seen {
    followers: Cell<usize>,
    /// Posts that some followers still lack: when each was due, and how many followers have it.
    posts: RefCell<HashMap<(u32, u32), (Instant, usize)>>,
    /// None until the measurement begins.
    tally: RefCell<Option<Tally>>,
}

impl Followers {
    /// Starts `count` more followers, through the gateways in turn. Waits until all streams are open.
    pub async fn begin(
        &self,
        gateways: &[Gateway],
        callers: &Callers,
        count: usize,
        channels: &[String],
        run: &str,
    ) -> Result<(), LabError> {
        let query: String = channels.iter().map(|channel| format!("channel={channel}&")).collect();
        for number in 0..count {
            let gateway = &gateways[number % gateways.len()];
            let wrong = |why: String| LabError::new(format!("{gateway} gives no events: {why}"));
            let stream = tokio::time::timeout(TIMEOUT, open(gateway, callers, &query)).await;
            let stream =
                stream.map_err(|_| wrong("no answer in time".to_owned()))?.map_err(|e| wrong(e.to_string()))?;
            let is_here = !channels.iter().any(|channel| channel.ends_with("elsewhere"));
            self.0.followers.set(self.0.followers.get() + usize::from(is_here));
            actix_rt::spawn(follow(stream, format!("\"text\":\"{run}."), self.0.clone()));
        }
        Ok(())
    }

    /// Only the posts of this window count, as in the other lines of the report.
    pub fn measure(&self, window: Range<Instant>) {
        self.0.tally.replace(Some(Tally::new(window)));
    }

    /// Call this before the post is sent.
    pub fn sent(&self, post: PostName, due: Instant) {
        if self.0.followers.get() > 0 {
            self.0.posts.borrow_mut().insert((post.writer, post.number), (due, 0));
        }
    }

    /// How long posts took until the last follower had them.
    pub fn finish(self) -> Done {
        self.0.tally.take().map_or_else(Done::new, |tally| tally.all())
    }
}

async fn open(gateway: &Gateway, callers: &Callers, query: &str) -> std::io::Result<Stream> {
    let mut stream = Stream::connect(gateway).await?;
    stream.write_all(callers.encoder().get(gateway, format_args!("/v1/events?{query}"))).await?;
    let mut head = BytesMut::with_capacity(1_024);
    stream.read_buf(&mut head).await?;
    let refusal = || std::io::Error::other(String::from_utf8_lossy(&head).into_owned());
    if head.starts_with(b"HTTP/1.1 200") { Ok(stream) } else { Err(refusal()) }
}

async fn follow(mut stream: Stream, mark: String, seen: Rc<Seen>) {
    let mut kept = BytesMut::new();
    loop {
        kept.reserve(READ_BYTES);
        let Ok(1..) = stream.read_buf(&mut kept).await else { return };
        let (now, mut rest) = (Instant::now(), 0);
        while let Some(post) = next_name(&kept[rest..], mark.as_bytes()) {
            let Some((post, end)) = post else { break };
            seen.hear(post, now);
            rest += end;
        }
        // A name may be cut in the middle.
        kept.advance(rest.max(kept.len().saturating_sub(mark.len() + 32)));
    }
}

/// Finds the first post name and its end. Returns `Some(None)` if the name is still incomplete.
fn next_name(bytes: &[u8], mark: &[u8]) -> Option<Option<((u32, u32), usize)>> {
    let at = bytes.windows(mark.len()).position(|window| window == mark)? + mark.len();
    let Some(length) = bytes[at..].iter().position(|byte| *byte == b' ') else { return Some(None) };
    let name = std::str::from_utf8(&bytes[at..at + length]).ok()?;
    let (writer, number) = name.split_once('.')?;
    Some(Some(((writer.parse().ok()?, number.parse().ok()?), at + length)))
}

impl Seen {
    fn hear(&self, post: (u32, u32), now: Instant) {
        let mut posts = self.posts.borrow_mut();
        let Some((due, count)) = posts.get_mut(&post) else { return };
        *count += 1;
        if *count == self.followers.get() {
            if let Some(tally) = self.tally.borrow_mut().as_mut() {
                tally.done(Kind::Post, *due, now);
            }
            posts.remove(&post);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn posts_of_the_warm_up_do_not_count() {
        let (followers, begin) = (Followers::default(), Instant::now());
        let at = |seconds: u32| begin + Duration::from_secs(seconds.into());
        followers.0.followers.set(1);
        followers.measure(at(10)..at(20));
        for (number, heard) in [(5, 6), (15, 16)] {
            followers.sent(PostName { writer: 0, number }, at(number));
            followers.0.hear((0, number), at(heard));
        }
        let done = followers.finish();
        assert_eq!((done.latencies.len(), done.in_window), (1, 1));
    }

    #[test]
    fn names_are_found_in_events_and_not_before_they_are_whole() {
        let mark = b"\"text\":\"run.";
        let text = b"data: {\"text\":\"run.3.17 xxxx\"}\n\n";
        assert_eq!(next_name(text, mark), Some(Some(((3, 17), 23))));
        assert_eq!(next_name(&text[..21], mark), Some(None));
        assert_eq!(next_name(b"data: {}", mark), None);
    }
}
