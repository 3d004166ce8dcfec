//! Applies the operations of one log entry. The result depends only on the table and the operations, so all replicas
//! agree.

use crate::accounts::UserChange;
use crate::groups::roles;
use crate::inbox::arrivals;
use crate::mail::addresses;
use crate::ops::outcome::Outcome;
use crate::ops::{Action, AppChange, PostPart, rules};
use crate::request::context::Context;
use crate::table::blocks::{NewMessages, Segment};
use crate::table::failure::Failure;
use crate::table::hints::Hints;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::events::Event;
use crate::types::feature::Feature;
use crate::types::names::UserName;
use crate::types::time::Timestamp;
use crate::{access, leavers, provisioning, team};

/// Applies the operations of one log entry in order.
pub struct Applier<'e> {
    version: u16,
    /// The highest timestamp so far, including this entry's operations.
    last: Timestamp,
    messages: NewMessages<'e>,
    events: Vec<Event>,
}

impl<'e> Applier<'e> {
    /// Begins an entry. `last` is the highest timestamp of all earlier entries, and `version` is the cluster version.
    pub fn new(last: Timestamp, version: u16) -> Self {
        Self { version, last, messages: NewMessages::default(), events: Vec::new() }
    }

    pub fn apply(
        &mut self,
        store: &mut Overlay<'_>,
        hints: &mut Hints,
        (user, at): (&'e UserName, Timestamp),
        action: &'e Action,
    ) -> Result<Outcome> {
        let (action, wall) = action.untimed();
        let wall = wall.unwrap_or(at);
        // An import uses several consecutive ids, which end at `at`. Even the first one must be new.
        let first = Timestamp(at.0.saturating_sub(action.id_count() - 1));
        let (version, is_newest) = (self.version, first > self.last);
        self.last = self.last.max(at);
        let (messages, events) = (&mut self.messages, &mut self.events);
        let applied = access::check_role(store, user, action.right())
            .and_then(|()| rules::check(action, store, user, version))
            .and_then(|()| action.check_limits(store, user, version))
            .and_then(|()| {
                apply(action, &mut Context { store, messages, hints, events, user, at, wall, version, is_newest })
            });
        Ok(Failure::separate_fatal(applied)?.unwrap_or(Outcome::Aborted))
    }

    /// Writes the messages of the entry. Returns the segment for the next messages, and the events of the entry.
    pub fn finish(self, store: &mut Overlay<'_>, segment: Segment, hints: &mut Hints) -> (Segment, Vec<Event>) {
        (self.messages.finish(store, segment, hints), self.events)
    }
}

/// Also runs the steps that one feature adds to the operations of another.
fn apply<'e>(action: &'e Action, context: &mut Context<'_, '_, 'e>) -> Result<Outcome, Failure> {
    let outcome = action.apply(context)?;
    match action {
        Action::UseJoinLink(_) => team::welcome(context, context.user)?,
        Action::AddUser(added) => team::welcome(context, &added.user)?,
        Action::DisableUser(disabled) => provisioning::block(context.store, &disabled.user)?,
        Action::SetReach(set) => roles::settle_admin(context, &set.user)?,
        Action::CreatePasswordLink(link) if context.has(Feature::AccountRecovery) => {
            addresses::end_proposal(context, &link.user)?;
            provisioning::after_link(context, &link.user)?;
        }
        Action::ChangeUser(changed)
            if context.has(Feature::People) && matches!(*changed.change, UserChange::Admin(_)) =>
        {
            roles::forget_admin(context.store, &changed.user);
        }
        Action::ChangeApp(app)
            if context.has(Feature::People) && matches!(*app.change, AppChange::Renew(_) | AppChange::Remove) =>
        {
            leavers::close_bot(context, &app.name)?;
        }
        Action::Post(post) if context.has(Feature::Inbox) && post.channel.is_direct() => {
            arrivals::posted(context, &post.channel, None)?;
        }
        Action::RichPost(rich) if context.has(Feature::Inbox) => {
            let is_for_active = rich.with.contains(&PostPart::ForActive);
            let call = rich.with.contains(&PostPart::Everyone).then_some(is_for_active);
            arrivals::posted(context, &rich.post.channel, call)?;
        }
        _ => {}
    }
    Ok(outcome)
}
