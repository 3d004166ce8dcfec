//! Fires a due timer. Every gateway may propose it, and only the first one finds it waiting (S9).

use super::group::Incident;
use super::records::Duty;
use super::report::{self, HEARTBEAT_KEY};
use super::steps::{self, Cause};
use super::{check_text, deliveries, find, index, post, review, rings, save, silences, trial};
use crate::inbox::mentions;
use crate::on_call::{self, AlertTask, AlertTimer};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertCard};
use crate::types::ids::{AlertId, SourceId, TeamId};
use crate::types::names::{ChannelName, Text, UserName};
use crate::types::on_call::OnCallRefusal;
use serde::{Deserialize, Serialize};

/// Removes the timer, also if its alert, source or team is gone.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct FireAlertTimer {
    pub due: Box<DueTimer>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DueTimer {
    pub timer: AlertTimer,
    pub duty: Duty,
    /// The message that the timer may post: an alert, or a notice about the end of a policy, a handover or leavers.
    pub text: Text,
    /// The users whom a notice mentions. They are logged, so that replicas with another parser agree.
    pub mentions: Vec<UserName>,
}

impl DueTimer {
    fn post_notice<'e>(&'e self, context: &mut Context<'_, '_, 'e>, channel: &ChannelName) -> Result<()> {
        post(context, channel, &self.text);
        mentions::put(context, channel, &self.mentions)
    }

    fn step<'e>(&'e self, context: &mut Context<'_, '_, 'e>, id: AlertId) -> Result<()> {
        let Some(mut alert) = find(context.store, id)? else { return Ok(()) };
        steps::advance(context, &mut alert, &self.duty, Cause::Timer(self.timer.due_at))?;
        if alert.is_unanswered {
            self.post_notice(context, &alert.channel)?;
        }
        save(context, alert)
    }

    fn change(
        &self,
        context: &mut Context<'_, '_, '_>,
        id: AlertId,
        change: fn(&mut Context<'_, '_, '_>, &mut Alert, &Duty) -> Result<()>,
    ) -> Result<()> {
        let Some(mut alert) = find(context.store, id)? else { return Ok(()) };
        change(context, &mut alert, &self.duty)?;
        save(context, alert)
    }

    fn release<'e>(&'e self, context: &mut Context<'_, '_, 'e>, id: SourceId, key: [u8; 32]) -> Result<()> {
        let Some(source) = on_call::source(context.store, id)? else { return Ok(()) };
        let Some(team) = on_call::team(context.store, source.team)? else { return Ok(()) };
        Incident::read(context.store, &source, team, key, &self.duty)?.release(context, &self.text)
    }

    fn review<'e>(&'e self, context: &mut Context<'_, '_, 'e>, id: TeamId) -> Result<()> {
        let Some(team) = on_call::team(context.store, id)? else { return Ok(()) };
        if team.revision != self.duty.revision {
            // The change since the validation may have put another person on call.
            self.timer.start(context.store);
        } else if review::go_on(context, &team, &self.duty)? {
            self.post_notice(context, &team.channel)?;
        }
        Ok(())
    }

    fn miss_heartbeat<'e>(&'e self, context: &mut Context<'_, '_, 'e>, id: SourceId) -> Result<()> {
        let Some(mut source) = on_call::source(context.store, id)? else { return Ok(()) };
        let Some(team) = on_call::team(context.store, source.team)? else { return Ok(()) };
        on_call::set_deadline(context.store, &mut source, None);
        on_call::put_source(context.store, &source);

        let Self { text, duty, .. } = self;
        let card = AlertCard { title: text.as_str().to_owned(), ..AlertCard::default() }.cut();
        match index::by_key(context.store, id, HEARTBEAT_KEY)? {
            Some(alert) => report::fold(context, alert, card),
            None => {
                let alert = report::new_alert(context, (&source, team), index::hash_of(HEARTBEAT_KEY), card);
                steps::open(context, alert, text, duty)
            }
        }
    }

    fn rearm(&self, store: &mut Overlay<'_>, id: SourceId) -> Result<()> {
        if let Some(mut source) = on_call::source(store, id)? {
            report::arm(store, &mut source, self.duty.now);
            on_call::put_source(store, &source);
        }
        Ok(())
    }

    fn report_left<'e>(&'e self, context: &mut Context<'_, '_, 'e>, id: TeamId) -> Result<()> {
        let Some(mut team) = on_call::team(context.store, id)? else { return Ok(()) };
        if team.revision != self.duty.revision {
            // The text may lack a person who has left since the validation.
            self.timer.start(context.store);
        } else if !team.left.is_empty() {
            team.left.clear();
            on_call::put_team(context.store, &team);
            self.post_notice(context, &team.channel)?;
        }
        Ok(())
    }
}

impl Operation for FireAlertTimer {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.due.text.as_str().len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"FireAlertTimer", &self.due.timer)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let DueTimer { timer, duty, text, .. } = &*self.due;
        require(duty.now >= timer.due_at && timer.is_waiting(store)?, OnCallRefusal::Stale.into())?;
        check_text(text.as_str())?;

        let Some(team) = timer.task.team() else { return Ok(ChannelName::accounts()) };
        duty.require_current(store, team)?;
        let channel = match timer.task.alert() {
            Some(alert) => index::channel_of(store, alert)?,
            None => on_call::team(store, team)?.map(|team| team.channel),
        };
        Ok(channel.unwrap_or_else(ChannelName::accounts))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        context.require_newest()?;
        let due = &*self.due;
        if !due.timer.is_waiting(context.store)? {
            return Ok(context.done());
        }

        due.timer.cancel(context.store);
        match &due.timer.task {
            AlertTask::Step { alert, .. } => due.step(context, *alert)?,
            AlertTask::Heartbeat { source, .. } => due.miss_heartbeat(context, *source)?,
            AlertTask::Rearm { source } => due.rearm(context.store, *source)?,
            AlertTask::TellLeft { team } => due.report_left(context, *team)?,
            AlertTask::EndTest { user, test } => rings::stop(context, user, *test, 0)?,
            AlertTask::MonthlyTest => trial::monthly(context, due.duty.now)?,
            AlertTask::Wake { alert, .. } => due.change(context, *alert, silences::wake)?,
            AlertTask::Untaken { alert, .. } => due.change(context, *alert, deliveries::judge)?,
            AlertTask::Release { source, key, .. } => due.release(context, *source, *key)?,
            AlertTask::Review { team } => due.review(context, *team)?,
        }
        Ok(context.done())
    }
}
