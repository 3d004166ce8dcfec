//! Fires a timer of any feature.

use crate::later;
use crate::leavers::suspend;
use crate::messages::streams;
use crate::polls;
use crate::provisioning::withheld;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::sign_in::waiting;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::threads::deleted;
use crate::timers::{Task, Timer};
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use crate::{assistants, leavers, passkeys};
use serde::{Deserialize, Serialize};

/// Carries out a timer's task, once. The gateway decides that the timer is due.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FireTimer {
    /// Boxed to keep `Action` small.
    pub timer: Box<Timer>,
}

impl Operation for FireTimer {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"FireTimer", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let is_own = !matches!(self.timer.task, Task::Send(..));
        require(is_own && self.timer.is_waiting(store)?, Refusal::LeaseLost).map(|()| ChannelName::accounts())
    }

    /// A task must not refuse, because its timer would then fire for ever.
    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        self.timer.cancel(context.store);
        match &self.timer.task {
            Task::EndAccess(user) => leavers::end_guest(context, user, self.timer.due_at)?,
            Task::Remind(user, id) => later::remind(context, user, *id, self.timer.due_at)?,
            Task::CheckStream(id) => streams::check(context, *id)?,
            Task::ClosePoll(id) => polls::fire(context, *id)?,
            Task::EndGrant(user, id) => assistants::end(context, user, *id, self.timer.due_at)?,
            Task::EndSession(user, id) => passkeys::session::end(context, user, *id)?,
            Task::DestroyWithheld(user) => withheld::destroy(context.store, user)?,
            Task::CountDeletedReplies(channel, first) => deleted::count_from(context, (channel.clone(), *first))?,
            Task::EndSuspension(user) => suspend::expire(context, user, self.timer.due_at)?,
            Task::EndWait(user) => waiting::end_wait(context.store, user).map(drop)?,
            Task::Send(..) | Task::Tell(..) => {}
        }
        Ok(context.done())
    }
}
