//! Keeps the late events of an app in the store, so that its position moves on and the next holder finds them.
//!
//! The position passes a late event only after the event is stored.

use super::INTERVAL;
use super::queue::Queue;
use super::worker::{AppWorker, POLL};
use lockstep_chat::{LateChanges, LateEvent, ReadLateEvents, SaveLateEvents};
use lockstep_protocol::feed::FeedEvent;
use lockstep_protocol::ids::Timestamp;
use std::time::Instant;
use tokio::time::sleep;

/// One write adds and removes up to this many events each, and takes no further one once it has this many bytes.
const WRITE_EVENTS: usize = 1_000;
const WRITE_BYTES: usize = 256 << 10;

/// Adds the stored events to the queue. It waits while the cluster is away.
pub(super) async fn load(worker: &AppWorker) {
    let mut stored = Vec::<LateEvent>::new();
    loop {
        let read = ReadLateEvents { app: worker.app.name().clone(), after: stored.last().map(|event| event.id) };
        match worker.api.service.read_as_operator(read).await {
            Ok(page) if page.is_empty() => break,
            Ok(page) => stored.extend(page),
            Err(_) => sleep(POLL).await,
        }
    }
    let mut queue = worker.queue.borrow_mut();
    let mut events = Vec::new();
    for LateEvent { id, change } in stored {
        match postcard::from_bytes::<FeedEvent>(&change) {
            Ok(change) => events.push((id, change)),
            Err(error) => {
                log::warn!("apps: {}: a stored event is damaged, and is dropped: {error}", worker.app.name());
                queue.obsolete().insert(id);
            }
        }
    }
    events.sort_by_key(|(_, change)| change.event.at);
    for (id, change) in events {
        queue.restore(id, change.into(), Instant::now());
    }
}

fn next_changes(queue: &mut Queue) -> LateChanges {
    let removed = queue.obsolete().iter().take(WRITE_EVENTS).copied().collect();
    let mut added = Vec::new();
    let mut bytes = 0;
    for (id, change) in queue.unsaved().take(WRITE_EVENTS) {
        let Ok(change) = postcard::to_vec(change) else { continue };
        bytes += change.len();
        added.push(LateEvent { id, change });
        if bytes >= WRITE_BYTES {
            break;
        }
    }
    LateChanges { added, removed }
}

/// It never ends.
pub(super) async fn keep_stored(worker: &AppWorker, lease: Timestamp) {
    loop {
        sleep(INTERVAL).await;
        let changes = next_changes(&mut worker.queue.borrow_mut());
        if changes == LateChanges::default() {
            continue;
        }
        let app = worker.app.name().clone();
        let save =
            SaveLateEvents { lease, app, created_at: worker.app.record.created_at, changes: changes.clone().into() };
        if worker.api.service.write_as_operator(save).await.is_err() {
            continue;
        }

        let mut queue = worker.queue.borrow_mut();
        let stored = changes.added.iter().map(|event| event.id).filter(|id| queue.note_stored(*id));
        worker.progress.borrow_mut().finished.extend(stored);
        for id in &changes.removed {
            queue.obsolete().remove(id);
        }
    }
}
