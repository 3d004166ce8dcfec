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
        self.next_within(session, QUIET_MAX).await
    }

    async fn next_within(&mut self, session: &mut Session, quiet_max: Duration) -> Option<Message> {
        let mut quiet = Duration::ZERO;
        while quiet < quiet_max {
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

#[cfg(test)]
mod tests {
    use super::*;
    use actix_web::test::TestRequest;
    use bytes::Bytes;
    use futures_util::stream;

    /// The pauses and the beats share one thread, so a busy machine adds no silent beat.
    #[actix_rt::test]
    async fn only_an_unbroken_silence_closes_the_stream() {
        let headers = [
            ("upgrade", "websocket"),
            ("connection", "upgrade"),
            ("sec-websocket-version", "13"),
            ("sec-websocket-key", "dGhlIHNhbXBsZSBub25jZQ=="),
        ];
        let request = headers.into_iter().fold(TestRequest::get(), TestRequest::insert_header).to_http_request();
        // A binary frame of two bytes, masked with zeros.
        let parts: [&[u8]; 4] = [&[0x82, 0x82], &[0; 4], b"o", b"k"];
        let slowly = stream::iter(parts).then(|part| async move {
            actix_rt::time::sleep(PROGRESS_BEAT * 9 / 4).await;
            Ok(Bytes::from_static(part))
        });
        let mut payload = Payload::Stream { payload: slowly.chain(stream::pending()).boxed_local() };
        let body = web::Payload::from_request(&request, &mut payload).await.expect("a body");
        let (_response, mut session, mut frames) = Frames::accept(&request, body).await.expect("a stream");
        let quiet_max = PROGRESS_BEAT * 4;
        assert_eq!(frames.next_within(&mut session, quiet_max).await, Some(Message::Binary("ok".into())));
        assert_eq!(frames.next_within(&mut session, quiet_max).await, None);
    }
}
