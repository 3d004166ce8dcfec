//! The state of a team's review, which looks at its open alerts after each handover and each change of the team.
//!
//! Not here: what a review does to an alert (`alerts::review`).

use crate::on_call::{AlertTask, id_key};
use crate::request::context::Context;
use crate::table::family::Family;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::ids::{AlertId, TeamId};
use crate::types::names::UserName;
use crate::types::old_rule::OldRule;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;

tagged! {
    #[derive(Clone, Debug, Default)]
    pub struct Review;
    /// The person on call at the last look.
    Holder(holder: Option<UserName>) = None,
    /// The time of its timer.
    DueAt(due_at: Option<Timestamp>) = None,
    /// The running review rings `holder`.
    IsHandover(is_handover: bool) = false,
    /// The running review goes on with the alerts that are older than this one.
    After(after: Option<AlertId>) = None,
    /// The change that the running review follows.
    RequestedAt(requested_at: Option<Timestamp>) = None,
}

pub(crate) fn review(store: &Overlay<'_>, team: TeamId) -> Result<Option<Review>> {
    store.read(&id_key(Family::Review, team))
}

/// Also moves its timer.
pub(crate) fn put_review(store: &mut Overlay<'_>, team: TeamId, review: Review, due_at: Option<Timestamp>) {
    AlertTask::Review { team }.reschedule(store, review.due_at, due_at);
    store.put(id_key(Family::Review, team), encode(&Review { due_at, ..review }));
}

/// Begins a review at once.
pub(crate) fn request_review(context: &mut Context<'_, '_, '_>, team: TeamId) -> Result<()> {
    if context.replays(OldRule::AlertsRingOnce) {
        return Ok(());
    }

    let former = review(context.store, team)?.unwrap_or_default();
    let requested = Review { after: None, requested_at: Some(context.at), ..former };
    put_review(context.store, team, requested, Some(Timestamp(0)));
    Ok(())
}

/// A team from before cluster version 13 gets its first review with the first operation that names its person on call.
pub(crate) fn ensure_review(context: &mut Context<'_, '_, '_>, team: TeamId, holder: Option<&UserName>) -> Result<()> {
    if !context.replays(OldRule::AlertsRingOnce) && review(context.store, team)?.is_none() {
        let first = Review { holder: holder.cloned(), ..Review::default() };
        put_review(context.store, team, first, Some(Timestamp(0)));
    }
    Ok(())
}

pub(super) fn remove_review(store: &mut Overlay<'_>, team: TeamId) -> Result<()> {
    if let Some(review) = review(store, team)? {
        AlertTask::Review { team }.reschedule(store, review.due_at, None);
        store.delete(id_key(Family::Review, team));
    }
    Ok(())
}
