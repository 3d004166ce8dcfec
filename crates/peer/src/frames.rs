//! The receiver's end of a stream of peer messages. It reports its progress while a large frame arrives.
//!
//! Not here: the sender's end (`line.rs`).

use crate::server::BODY_BYTES_MAX;
use actix_rt::time::timeout;
use actix_web::dev::Payload;
use actix_web::{FromRequest, HttpRequest, HttpResponse, web};
use actix_ws::{Message, MessageStream, Session};
use futures_util::StreamExt;
use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

/// The payload of the pong that reports progress. The sender's own pings wait behind the large frame.
pub(crate) const PROGRESS: &[u8] = b"reading";
const PROGRESS_BEAT: Duration = Duration::from_millis(500);

/// A stream is closed after this time without a byte.
const QUIET_MAX: Duration = Duration::from_secs(60);

pub(crate) struct Frames {
    stream: MessageStream,
    /// Set by each part of a frame.
    has_bytes: Rc<Cell<bool>>,
}

impl Frames {
    pub async fn accept(request: &HttpRequest, body: web::Payload) -> actix_web::Result<(HttpResponse, Session, Self)> {
        let has_bytes = Rc::new(Cell::new(false));
        let mark = has_bytes.clone();
        let mut body = Payload::Stream { payload: body.inspect(move |_| mark.set(true)).boxed_local() };
        let body = web::Payload::from_request(request, &mut body).await?;
        let (response, session, stream) = actix_ws::handle(request, body)?;
        Ok((response, session, Self { stream: stream.max_frame_size(BODY_BYTES_MAX), has_bytes }))
    }

    /// `None` when the stream closes or fails, and after `QUIET_MAX`.
    pub async fn next(&mut self, session: &mut Session) -> Option<Message> {
        let mut quiet = Duration::ZERO;
        while quiet < QUIET_MAX {
            self.has_bytes.set(false);
            match timeout(PROGRESS_BEAT, self.stream.next()).await {
                Ok(frame) => return frame?.ok(),
                Err(_) if self.has_bytes.get() => {
                    quiet = Duration::ZERO;
                    session.pong(PROGRESS).await.ok()?;
                }
                Err(_) => quiet += PROGRESS_BEAT,
            }
        }
        None
    }
}
