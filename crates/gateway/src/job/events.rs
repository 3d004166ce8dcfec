//! Finds the event of an item that was set aside, after its job has moved on.

use crate::service::job_failures::Item;
use crate::state::ClientApi;
use lockstep_protocol::feed::{Consumer, Feed, FeedEvent, Position};
use lockstep_protocol::ids::Index;
use std::time::Duration;

/// Like `Ledger::take_due`. An item whose event cannot be read is set aside again.
pub async fn due_event(api: &ClientApi, pick: impl Fn(&Item) -> Option<Position>) -> Option<FeedEvent> {
    let (id, item) = api.service.job_failures.take_due(|item| Some((pick(item)?, item.clone())))?;

    // The entry before may be of another view. Then only a search from the oldest event helps.
    let before = Position::after_entry(id.view, Index(id.index.0.saturating_sub(1)));
    for after in [Some(before), None] {
        if let Some(event) = find(api, after, id).await {
            return Some(event);
        }
    }

    api.service.job_failures.set_aside(item);
    None
}

async fn find(api: &ClientApi, mut after: Option<Position>, id: Position) -> Option<FeedEvent> {
    loop {
        let Feed::Page(page) = api.gateway.feed(Consumer::App, after, Duration::ZERO).await? else { return None };
        let found = page.events.iter().find(|event| event.id == id);
        if found.is_some() || page.through.index > id.index || after == Some(page.through) {
            return found.cloned();
        }
        after = Some(page.through);
    }
}
