//! The gateways' job in a run of `Workload::Alerts`: each gateway proposes every timer that is due.
//!
//! The proposals are ordinary calls, so they race, get lost and come twice. A run ends only when no timer is near.

use super::promise;
use crate::draw;
use crate::followers::GATEWAYS;
use crate::node::WALL_AT_START;
use crate::plan::{SECOND, Workload};
use crate::world::{Event, World};
use lockstep_chat::{AlertTimer, Timestamp};

/// A heartbeat timeout lasts this many seconds of a policy, so that a failover spans several steps.
const SECONDS_PER_TIMEOUT: u64 = 4;

/// A run does not wait for a later timer, such as the end of a long snooze.
const NEAR_US: u64 = 15 * SECOND;

/// The calls of each gateway's last round.
pub(crate) type Proposers = [Vec<usize>; GATEWAYS];

impl World {
    /// The time that gateways put into their operations.
    pub(crate) fn gateway_time(&self) -> Timestamp {
        if self.plan.workload == Workload::Alerts {
            return Timestamp(WALL_AT_START + self.now * SECONDS_PER_TIMEOUT * SECOND / self.plan.timeout_us());
        }
        Timestamp(WALL_AT_START + self.now)
    }

    /// A gateway begins a round only after the end of its last one.
    pub(crate) fn propose_steps(&mut self) {
        self.after(self.plan.timeout_us() / SECONDS_PER_TIMEOUT, Event::ProposeSteps);
        let Some(primary) = self.primary() else { return };

        for gateway in 0..GATEWAYS {
            self.proposers[gateway].retain(|call| self.clients.is_open(*call));
            if self.proposers[gateway].is_empty() {
                self.propose_due(gateway, primary);
            }
        }
    }

    fn propose_due(&mut self, gateway: usize, primary: usize) {
        let now = self.gateway_time();
        let Some(reference) = &self.checker.reference else { return };
        let mut due = promise::timers(reference);
        due.retain(|timer| timer.due_at <= now && !(self.recovery.awaits_idle() && self.is_endless(timer)));

        let mut proposals = Vec::new();
        for timer in due {
            let key = format!("t{gateway}-{}-{}", self.now, proposals.len());
            proposals.extend(draw::proposal(&mut self.rng, reference, timer, &key, now));
        }

        for operation in proposals {
            let call = self.write_at(primary, operation);
            self.proposers[gateway].push(call);
        }
    }

    /// The steps of a policy that repeats until somebody answers would keep the cluster busy for ever.
    fn is_endless(&self, timer: &AlertTimer) -> bool {
        let model = self.checker.reference.as_ref().and_then(|reference| reference.alerts.as_ref());
        let incident = timer.task.alert().and_then(|id| model?.incidents.get(&id));
        incident.is_some_and(|incident| incident.is_endless())
    }

    /// S9: after the faults, each alert is acknowledged, is resolved, or reaches the end of its policy.
    pub(crate) fn unfinished_alert(&self) -> Option<String> {
        let model = self.checker.reference.as_ref()?.alerts.as_ref()?;
        let is_near = |timer: &AlertTimer| timer.due_at.0 < self.gateway_time().0 + NEAR_US;
        let timer = model.timers().into_iter().find(|timer| is_near(timer) && !self.is_endless(timer))?;
        Some(format!("{timer:?} has not fired"))
    }
}
