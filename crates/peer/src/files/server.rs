//! A data node's end of a pipe. Each request runs as a task of its own, so a slow one holds up no other.

use super::keeper::Keeper;
use super::pipe::{BEAT, Pipe, Received};
use actix_rt::time::timeout;
use actix_ws::{Message, MessageStream, Session};
use bytes::Bytes;
use futures_util::StreamExt;
use lockstep_actors::files::{FileAnswer, FileRequest};
use std::time::Instant;
use tokio::sync::mpsc;

/// A client closes an idle pipe earlier, and pings a busy one.
const SILENT_BEATS_MAX: u32 = 60;

pub(crate) async fn serve(keeper: Keeper, mut session: Session, frames: MessageStream) {
    exchange(&keeper, &mut session, frames).await;
    let _ = session.close(None).await; // The other end may have gone.
}

async fn exchange(keeper: &Keeper, session: &mut Session, mut frames: MessageStream) -> Option<()> {
    let mut pipe = Pipe::default();
    let (answers, mut answered) = mpsc::unbounded_channel::<(u32, FileAnswer)>();
    loop {
        while let Some(frame) = pipe.next_frame(Instant::now()) {
            timeout(SILENT_BEATS_MAX * BEAT, session.binary(frame)).await.ok()?.ok()?;
        }
        let frame = tokio::select! {
            frame = timeout(SILENT_BEATS_MAX * BEAT, frames.next()) => frame.ok()??.ok()?,
            Some((number, answer)) = answered.recv() => {
                let bytes = if let FileAnswer::Piece(bytes) = &answer { bytes.clone() } else { Bytes::new() };
                pipe.send(number, &answer, bytes);
                continue;
            }
        };
        match frame {
            Message::Binary(frame) => {
                let Some(Received { number, mut value, bytes }) = pipe.on_frame(Instant::now(), frame).ok()? else {
                    continue;
                };
                if let FileRequest::Put { bytes: chunk, .. } = &mut value {
                    *chunk = bytes;
                }
                let (keeper, answers) = (keeper.clone(), answers.clone());
                // The task is never cancelled, because its lock must outlast its work on the disk.
                actix_rt::spawn(async move { answers.send((number, keeper.answer(value).await)) });
            }
            Message::Ping(asked) => session.pong(&asked).await.ok()?,
            Message::Pong(_) | Message::Nop => {}
            Message::Text(_) | Message::Continuation(_) | Message::Close(_) => return None,
        }
    }
}
