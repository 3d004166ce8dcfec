//! Tracks which admins have got each admin notification of an outbox, and repeats a failed mail for a day.
//!
//! This state is in memory. A successor repeats the outbox with the same idempotency keys and `Message-ID`s.

use crate::retries::RETRIED_FOR;
use lockstep_gateway::maintenance::findings::{AdminNotification, ROUND, Severity};
use lockstep_outgoing::{Next, OutgoingError};
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

const PAUSE_MAX: Duration = Duration::from_secs(60);

pub(super) struct Delivery {
    pub(super) notification: AdminNotification,
    pub(super) is_posted: bool,
    /// Whether any admin has got the mail.
    pub(super) is_mailed: bool,
    /// The addresses that have got the mail, or that the server does not know.
    settled: BTreeSet<String>,
    begun_at: Instant,
}

impl Delivery {
    fn is_owed_to(&self, address: &str, now: Instant) -> bool {
        self.notification.severity == Severity::Problem
            && !self.settled.contains(address)
            && now - self.begun_at < RETRIED_FOR
    }
}

#[derive(Default)]
pub(super) struct Deliveries {
    /// The oldest first.
    pub(super) all: Vec<Delivery>,
    /// By address, so that one full mailbox holds up no other admin.
    retry_at: BTreeMap<String, Instant>,
}

impl Deliveries {
    pub(super) fn follow(&mut self, outbox: &[AdminNotification], now: Instant) {
        self.all.retain(|delivery| outbox.contains(&delivery.notification));

        for notification in outbox {
            if self.all.iter().all(|delivery| delivery.notification != *notification) {
                self.all.push(Delivery {
                    notification: notification.clone(),
                    is_posted: false,
                    is_mailed: false,
                    settled: BTreeSet::new(),
                    begun_at: now,
                });
            }
        }
    }

    /// The deliveries that owe these addresses no mail.
    pub(super) fn finished(&self, addresses: &[String], now: Instant) -> Vec<&Delivery> {
        self.all.iter().filter(|delivery| !addresses.iter().any(|address| delivery.is_owed_to(address, now))).collect()
    }

    pub(super) async fn mail(
        &mut self,
        addresses: &[String],
        now: Instant,
        send: impl AsyncFn(&Delivery, &str) -> Result<(), OutgoingError>,
    ) {
        self.retry_at.retain(|_, at| now < *at);

        for address in addresses {
            if self.retry_at.contains_key(address) {
                continue;
            }
            let Some(pause) = self.mail_to(address, now, &send).await else { continue };
            self.retry_at.insert(address.clone(), now + pause);

            // A server that hangs for each admin in turn would stop the search for problems.
            if now.elapsed() > ROUND {
                self.retry_at.extend(addresses.iter().map(|other| (other.clone(), Instant::now() + PAUSE_MAX)));
            }
        }
    }

    /// Returns the pause after a failure. Later mails wait, so that a problem's end never comes before the problem.
    async fn mail_to(
        &mut self,
        address: &str,
        now: Instant,
        send: &impl AsyncFn(&Delivery, &str) -> Result<(), OutgoingError>,
    ) -> Option<Duration> {
        for delivery in self.all.iter_mut().filter(|delivery| delivery.is_owed_to(address, now)) {
            let sent = send(delivery, address).await;
            if let Err(fault) = &sent {
                log::warn!("an email to the admins has failed: {fault}");
                if let Next::Retry(wanted) = fault.next {
                    return Some((now - delivery.begun_at).clamp(ROUND, PAUSE_MAX).max(wanted));
                }
            }

            delivery.is_mailed |= sent.is_ok();
            delivery.settled.insert(address.to_owned());
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use lockstep_outgoing::Step;
    use std::cell::RefCell;

    const BUSY: Option<Next> = Some(Next::Retry(Duration::ZERO));

    /// Each round has its second, and the fault for ada. Returns its tries, and the number of finished deliveries.
    fn tries(rounds: &[(u64, Option<Next>)]) -> Vec<String> {
        let start = Instant::now() + RETRIED_FOR; // No pause of the test looks like a server that hangs.
        let addresses = ["ada", "bob"].map(str::to_owned);
        let outbox = ["1", "2"].map(|id| AdminNotification { id: id.to_owned(), ..AdminNotification::default() });
        let mut deliveries = Deliveries::default();

        let mut all = Vec::new();
        for &(second, next) in rounds {
            let now = start + Duration::from_secs(second);
            let tried = RefCell::new(String::new());
            let send = async |delivery: &Delivery, address: &str| {
                tried.borrow_mut().push_str(&format!("{address}{} ", delivery.notification.id));
                match next {
                    Some(next) if address == "ada" => Err(OutgoingError::new("a", Step::Answer, "no").then(next)),
                    _ => Ok(()),
                }
            };

            deliveries.follow(&outbox, now);
            deliveries.mail(&addresses, now, send).now_or_never().expect("nothing waits");
            all.push(format!("{}{}", tried.take(), deliveries.finished(&addresses, now).len()));
        }
        all
    }

    #[test]
    fn a_failed_mail_is_repeated_in_order_and_only_for_its_admin() {
        assert_eq!(tries(&[(0, BUSY), (1, None), (10, None)]), ["ada1 bob1 bob2 0", "0", "ada1 ada2 2"]);
    }

    #[test]
    fn a_risk_owes_no_mail() {
        let mut deliveries = Deliveries::default();
        deliveries
            .follow(&[AdminNotification { severity: Severity::Risk, ..AdminNotification::default() }], Instant::now());
        assert_eq!(deliveries.finished(&["ada".to_owned()], Instant::now()).len(), 1);
    }

    #[test]
    fn a_mail_is_given_up_after_a_day_or_for_an_unknown_receiver() {
        assert_eq!(tries(&[(0, BUSY), (86_000, BUSY), (86_400, BUSY)]), ["ada1 bob1 bob2 0", "ada1 0", "2"]);
        assert_eq!(tries(&[(0, Some(Next::GiveUp))]), ["ada1 ada2 bob1 bob2 2"]);
    }
}
