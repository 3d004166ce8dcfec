//! The model of timers. A task has at most one timer, which stays until it fires once, moves or is cancelled.

use super::{Team, need};
use lockstep_chat::{
    Action, ChangeScheduled, Destination, GrantTerms, ScheduleMessage, ScheduledChange, ScheduledId, SetReminder, Task,
    Ticket, Timer, Timestamp, TokenId, UserName,
};

/// The model has no devices and no threads, so it cannot tell whether their timers are set.
pub(crate) fn is_unknown_timer(action: &Action) -> bool {
    matches!(action, Action::FireTimer(fired) if matches!(fired.timer.task, Task::Tell(..) | Task::CountDeletedReplies(..)))
}

#[derive(Clone, Debug)]
pub(super) struct Scheduled {
    pub(super) user: UserName,
    revision: Timestamp,
    due_at: Timestamp,
    gets_notice: bool,
    has_channel: bool,
    repeats: bool,
    is_returned: bool,
}

impl Team {
    pub(super) fn all_timers(&self) -> Vec<Timer> {
        let mut all = self.timers.clone();
        for (id, waiting) in self.scheduled.iter().filter(|(_, scheduled)| !scheduled.is_returned) {
            all.push(Timer { due_at: waiting.due_at, task: Task::Send(waiting.user.clone(), *id) });
        }
        all
    }

    pub(super) fn due_at(&self, task: &Task) -> Option<Timestamp> {
        self.timers.iter().find(|timer| timer.task == *task).map(|timer| timer.due_at)
    }

    pub(super) fn set_timer(&mut self, task: Task, due_at: Option<Timestamp>) {
        self.timers.retain(|timer| timer.task != task);
        self.timers.extend(due_at.map(|due_at| Timer { due_at, task }));
    }

    pub(super) fn fire(&mut self, timer: &Timer) -> Option<()> {
        need(self.timers.contains(timer))?;
        self.set_timer(timer.task.clone(), None);

        if let Task::EndAccess(user) = &timer.task {
            self.people.get_mut(user)?.has_ended = true;
            if self.is_active(user) || self.is_suspended(user) {
                self.end_access(user)?;
            }
        } else if let Task::EndSuspension(user) = &timer.task {
            self.end_access(user)?;
        } else if let Task::EndGrant(user, id) = &timer.task
            && let Some(token) = self.token(user, *id)
        {
            token.has_ended = true;
        }
        Some(())
    }

    pub(super) fn set_terms(&mut self, by: &UserName, id: TokenId, terms: &GrantTerms) -> Option<()> {
        self.token(by, id)?;
        self.set_timer(Task::EndGrant(by.clone(), id), Some(terms.ends_at));
        need(terms.channels.named().iter().all(|channel| self.sees(by, channel)))
    }

    /// A user who no longer sees the message can still cancel its reminder.
    pub(super) fn set_reminder(&mut self, by: &UserName, set: &SetReminder) -> Option<()> {
        let task = Task::Remind(by.clone(), set.id);
        let cancels = set.due_at.is_none() && self.due_at(&task).is_some();
        self.set_timer(task, set.due_at);
        need(cancels || self.sees(by, &self.messages.get(&set.id)?.0))
    }

    pub(super) fn schedule(&mut self, by: &UserName, at: Timestamp, new: &ScheduleMessage) -> Option<()> {
        let channel = new.destination.channel();
        need(channel.map_or(self.has_accounts, |channel| self.sees(by, channel)))?;
        need(self.people.get(by).is_none_or(|person| !person.is_disabled))?;

        let gets_notice = matches!(*new.destination, Destination::Conversation(..) | Destination::Planned(_));
        let repeats = new.destination.repeat().is_some();
        let scheduled = Scheduled {
            user: by.clone(),
            revision: at,
            due_at: new.due_at,
            gets_notice,
            has_channel: channel.is_some(),
            repeats,
            is_returned: false,
        };
        self.scheduled.insert(ScheduledId(at), scheduled);
        Some(())
    }

    pub(super) fn change_scheduled(&mut self, by: &UserName, at: Timestamp, changed: &ChangeScheduled) -> Option<()> {
        let old = self.scheduled.remove(&changed.id).filter(|old| old.user == *by)?;
        if let ScheduledChange::Edit { due_at, .. } = *changed.change {
            let is_returned = old.is_returned && due_at.is_none();
            let due_at = due_at.unwrap_or(old.due_at);
            self.scheduled.insert(changed.id, Scheduled { revision: at, due_at, is_returned, ..old });
        }
        Some(())
    }

    /// A repeating reminder waits for its next occurrence.
    pub(super) fn send_scheduled(&mut self, at: Timestamp, ticket: &Ticket, next: Option<Timestamp>) -> Option<()> {
        let old = self.redeem(ticket)?;
        need(old.repeats == next.is_some() && !(old.has_channel && self.is_suspended(&old.user)))?;

        if let Some(due_at) = next {
            need(due_at > old.due_at)?;
            self.scheduled.insert(ticket.id, Scheduled { revision: at, due_at, ..old });
        }
        Some(())
    }

    fn redeem(&mut self, ticket: &Ticket) -> Option<Scheduled> {
        self.scheduled.remove(&ticket.id).filter(|old| old.user == ticket.user && old.revision == ticket.revision)
    }

    /// The message stays without a timer. A notice to its author gets one.
    pub(super) fn return_scheduled(&mut self, at: Timestamp, ticket: &Ticket) -> Option<()> {
        let old = Scheduled { revision: at, ..self.redeem(ticket)? };
        if old.gets_notice && self.has_accounts {
            let due_at = old.due_at.min(at);
            self.scheduled.insert(
                ScheduledId(at),
                Scheduled {
                    due_at,
                    gets_notice: false,
                    has_channel: false,
                    repeats: false,
                    is_returned: false,
                    ..old.clone()
                },
            );
        }
        self.scheduled.insert(ticket.id, Scheduled { is_returned: true, ..old });
        Some(())
    }
}
