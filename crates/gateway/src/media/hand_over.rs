//! Moves the calls of a gateway that stops.
//!
//! The gateway admits nobody, finds a substitute, and writes the move of each call. It goes on forwarding, and on
//! checking rights, while the pages connect to the substitute. It dismisses the rest when nobody is connected, after
//! 5 s, or at once if no call has moved.
//!
//! Each browser sends on both connections, and plays the old one until the others have moved. The hand-over takes at
//! most 8 s. The media process ignores SIGTERM and SIGINT, because systemd and a terminal signal it together with its
//! gateway.

use super::attendance::{Attendance, Roll};
use super::seats::Seats;
use crate::error::ServiceError;
use crate::signals::calls::HAND_OVER_MAX;
use crate::state::ClientApi;
use futures_util::future::join_all;
use lockstep_chat::{CallLocation, CallRefusal, Label, Refusal, SteerCall, Steering};
use lockstep_protocol::operation::OperationError;
use std::cell::RefCell;
use std::time::Duration;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep, timeout};

/// A substitute may have to start its media process before it answers.
const ROUNDS: u32 = 10;
const ATTEMPTS_MAX: usize = 3;
const OVERLAP_MAX: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// The media process needs this time to notify the web apps.
const LAST_NOTICE: Duration = Duration::from_millis(200);

pub(super) struct HandOver<'a> {
    pub(super) api: &'a ClientApi,
    pub(super) own: &'a Label,
    pub(super) seats: &'a RefCell<Seats>,
    pub(super) has_orders: &'a Notify,
}

impl HandOver<'_> {
    /// Waits for `Media::hand_over`, which returns when this does.
    pub(super) async fn at_stop(self) {
        let mut stop = self.api.media.watch_stop();
        if stop.wait_for(|is_stopping| *is_stopping).await.is_err() {
            return;
        }

        let places = self.seats.borrow_mut().begin_hand_over();
        if places.is_empty() {
            return;
        }

        if timeout(HAND_OVER_MAX - LAST_NOTICE, self.move_all(&places)).await.is_err() {
            log::warn!("calls: the move to another gateway takes too long; the web apps will reconnect");
        }

        self.seats.borrow_mut().dismiss_all();
        self.has_orders.notify_one();
        sleep(LAST_NOTICE).await;
    }

    async fn move_all(&self, places: &[CallLocation]) {
        let Some(server) = self.substitute().await else {
            log::info!("calls: no other gateway can take the calls; the web apps will wait for one");
            return;
        };

        let moved = join_all(places.iter().map(|place| self.move_one(place, &server))).await;
        if !moved.contains(&true) {
            return;
        }

        let moved_at = Instant::now();
        while self.seats.borrow().is_anybody_reached() && moved_at.elapsed() < OVERLAP_MAX {
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn substitute(&self) -> Option<Label> {
        // This gateway names its stop as a fault.
        let fit = |roll: &Roll| roll.values().find(|one| one.fault.is_none()).map(|one| one.server.clone());
        let attendance = Attendance { api: self.api, own: self.own, call: None };

        let roll = attendance.run(ROUNDS, |roll| fit(roll).is_some()).await.ok()?;
        fit(&roll)
    }

    /// Returns whether the call has left this server, also by the write of a rival.
    async fn move_one(&self, place: &CallLocation, server: &Label) -> bool {
        let write = SteerCall { place: place.clone().into(), steering: Steering::MoveTo(server.clone()).into() };

        for _ in 0..ATTEMPTS_MAX {
            match self.api.service.write_as_operator(write.clone()).await {
                Ok(_) => {
                    self.api.media.figures.count_move(true);
                    return true;
                }
                Err(ServiceError::Operation(OperationError::Refused(Refusal::Call(CallRefusal::Changed)))) => {
                    return true;
                }
                Err(_) => sleep(POLL_INTERVAL).await,
            }
        }

        log::warn!("calls: the cluster does not store the move of a call; its web apps will reconnect");
        false
    }
}
