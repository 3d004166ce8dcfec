//! Serves one person while anything rings for them: starts their lanes, settles their rings, and follows their receipts.

use super::lane::{Lane, Latest};
use super::pacer::done_through;
use super::pushover::Receipt;
use super::situation::{Asker, Situation, note, read_rings};
use super::token::{RingToken, Target};
use super::ways::Ways;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use lockstep_chat::{AlertId, DeviceUpdate, RingDevice, RingWay, SettleRings, Settled, UserName};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::job::JobError;
use lockstep_gateway::job::lease::Lost;
use lockstep_outgoing::{Next, OutgoingError};
use lockstep_protocol::ids::Index;
use std::pin::pin;
use std::rc::Rc;
use std::time::{Duration, Instant};
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

/// Without an owed ring, the person is read again after this time: while a lane has work, and otherwise.
const BUSY_POLL: Duration = Duration::from_secs(1);
const IDLE_POLL: Duration = Duration::from_secs(60);
/// While the rings stay the same, devices and settings are read again after this time.
const FRESH_FOR: Duration = Duration::from_secs(4);
/// Pushover allows no shorter pause.
const RECEIPT_POLL: Duration = Duration::from_secs(5);

type Running<'a> = FuturesUnordered<LocalBoxFuture<'a, ()>>;

struct Person<'a> {
    ways: &'a Ways<'a>,
    latest: &'a Latest,
    read_at: Instant,
    lanes: Vec<Rc<Lane>>,
}

/// `is_owed` wakes the task as long as the store owes the person a ring or a stop.
pub(super) async fn serve(ways: &Ways<'_>, user: &UserName, is_owed: &Notify) -> Result<(), JobError> {
    let (rings, _) = read_rings(ways.lease.api, user, Index::default(), Asker::Job).await?;
    let situation = Rc::new(Situation::read(ways.lease.api, user, rings).await?);
    let latest = Latest { situation: situation.into(), is_outdated: false.into() };
    let mut person = Person { ways, latest: &latest, read_at: Instant::now(), lanes: Vec::new() };
    let mut running = Running::new();
    running.push(follow_receipts(ways, &latest).boxed_local());

    loop {
        person.start_lanes(&running);
        let situation = latest.get();
        if !person.is_busy() && situation.rings.ringing.is_empty() && situation.rings.owed.is_empty() {
            return Ok(());
        }

        // The deliveries go on while a read or a write waits for a primary.
        let mut round = pin!(person.settle_and_wait(is_owed));
        loop {
            tokio::select! {
                result = &mut round => break result?,
                Some(()) = running.next() => {}
            }
        }
    }
}

impl<'a> Person<'a> {
    fn start_lanes(&mut self, running: &Running<'a>) {
        let situation = self.latest.get();
        let targets = self.ways.targets(&situation);
        let owes_stops = |lane: &Lane| lane.is_winding_down(&situation) && lane.next_move(&situation).is_some();
        self.lanes.retain(|lane| targets.contains(&lane.target) || owes_stops(lane.as_ref()));
        for target in targets {
            for is_for_tests in [false, true] {
                if !self.lanes.iter().any(|lane| lane.target == target && lane.is_for_tests == is_for_tests) {
                    self.lanes.push(Rc::new(Lane::new(target, is_for_tests, &situation.rings)));
                }
            }
        }

        for lane in &self.lanes {
            if !lane.is_running.get() && lane.next_move(&situation).is_some() {
                lane.is_running.set(true);
                running.push(lane.clone().run(self.ways, self.latest).boxed_local());
            }
        }
    }

    fn is_busy(&self) -> bool {
        let has_work = |lane: &Rc<Lane>| lane.is_running.get() || lane.pacer.borrow().due_at(Instant::now()).is_some();
        let has_receipts = self.latest.get().pager.devices.iter().any(|device| !device.receipts.is_empty());

        has_receipts || self.latest.is_outdated.get() || self.lanes.iter().any(has_work)
    }

    async fn settle_and_wait(&mut self, is_owed: &Notify) -> Result<(), Lost> {
        let lease = self.ways.lease;
        let situation = self.latest.get();
        let through =
            done_through(&situation.rings.owed, |owed| self.lanes.iter().any(|lane| lane.pacer.borrow().lacks(owed)));
        if let Some(through) = through {
            let settled = Box::new(Settled { lease: lease.number, user: situation.user.clone(), through });
            lease.write(SettleRings { settled }).await?;
        }

        sleep(situation.read_pause()).await;
        let poll = if through.is_some() || self.is_busy() { BUSY_POLL } else { IDLE_POLL };
        let _ = timeout(poll, is_owed.notified()).await; // Both ends lead to a read.

        while self.refresh().await.is_err() {
            self.latest.is_outdated.set(true);
            sleep(BUSY_POLL).await;
        }
        Ok(())
    }

    async fn refresh(&mut self) -> Result<(), ServiceError> {
        let is_wanted = self.latest.is_outdated.take() || self.read_at.elapsed() > FRESH_FOR;
        if self.latest.renew(self.ways.lease.api, is_wanted).await? {
            self.read_at = Instant::now();
        }
        Ok(())
    }
}

/// Pushover's app has a button of its own, and only a receipt tells of its use.
async fn follow_receipts(ways: &Ways<'_>, latest: &Latest) {
    loop {
        sleep(RECEIPT_POLL).await;

        let situation = latest.get();
        for device in &situation.pager.devices {
            for (alert, receipt) in &device.receipts {
                if follow_receipt(ways, latest, device, *alert, receipt).await {
                    note(ways.lease.api, &situation.user, device.id, DeviceUpdate::ReceiptEnded(receipt.clone())).await;
                    latest.is_outdated.set(true);
                }
            }
        }
    }
}

/// Returns whether the receipt has ended.
async fn follow_receipt(ways: &Ways<'_>, latest: &Latest, device: &RingDevice, alert: AlertId, receipt: &str) -> bool {
    let _permits = ways.permits(RingWay::Pushover, true).await;
    let situation = latest.get();
    let pushover = ways.pushover(&situation);
    let is_final = |fault: OutgoingError| {
        ways.lease.record_fault(&fault);
        !matches!(fault.next, Next::Retry(_))
    };

    let Some(ring) = situation.rings.ringing.iter().find(|ring| ring.alert == alert) else {
        // After a takeover, the lanes know only the newest rings. They also give a stop up after a minute.
        return pushover.cancel(receipt).await.err().is_none_or(is_final);
    };

    match pushover.look_up(receipt).await {
        Ok(Receipt::Ringing) => false,
        Ok(Receipt::Expired) => true,
        Ok(Receipt::Acknowledged) => {
            let mut token =
                RingToken::new(&situation.user, ring, Target { way: RingWay::Pushover, device: Some(device.id) });
            if let Some((seen, _)) = device.shown.iter().find(|(_, known)| known == receipt) {
                token = RingToken { ring: *seen, is_for_all: !ring.is_test, ..token };
            }
            token.acknowledge(ways.lease.api).await.err().is_none_or(|error| error.refusal().is_some())
        }
        Err(fault) => is_final(fault),
    }
}
