//! The stored state of the certificate, and the rule for the time of the next order. Times are seconds since 1970.
//!
//! An order is recorded before it begins. So neither crashes nor restarts nor several gateways exceed the limits.

use crate::service::vault::Vaulted;
use lockstep_outgoing::acme::{RETRY_AFTER_MAX_S, Wanted};
use lockstep_protocol::operation::VaultName;
use serde::{Deserialize, Serialize};

const HOUR_S: u64 = 3_600;
const DAY_S: u64 = 24 * HOUR_S;
/// Let's Encrypt allows five failed proofs an hour for one host.
const ORDERS_PER_HOUR_MAX: usize = 4;
/// The pause after each failure in a row. The last one repeats.
const PAUSES_S: [u64; 7] = [60, 300, 900, 2_700, HOUR_S, 2 * HOUR_S, 4 * HOUR_S];
/// `lockstep status` and the alert `CertificateEnds` warn at 30 days.
const MARGIN_S: u64 = 31 * DAY_S;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Issued {
    pub chain: String,
    pub key: String,
    /// The certificate stays until an order for another host succeeds, because that name may be mistyped.
    pub host: String,
    pub directory: String,
    /// By the gateway's clock, so that a wrong clock does not cause one order after the other.
    pub received_at: u64,
    pub lifetime_s: u64,
}

impl Issued {
    fn renews_after_s(&self) -> u64 {
        self.lifetime_s.saturating_sub(MARGIN_S).clamp(self.lifetime_s * 3 / 10, self.lifetime_s * 2 / 3)
    }
}

#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct State {
    host: String,
    directory: String,
    pub(super) account: Option<String>,
    pub(super) challenge: Option<String>,
    pub(super) issued: Option<Issued>,
    /// The beginnings of the latest orders.
    orders: Vec<u64>,
    /// The orders since the last success.
    pub(super) failures: usize,
    /// The authority has asked to wait until then.
    pub(super) not_before: u64,
    /// Why the last order failed, and when.
    pub(super) fault: Option<(String, u64)>,
}

impl Vaulted for State {
    const NAME: VaultName = VaultName::Certificate;
}

impl State {
    pub(super) fn issued_for(&self, host: &str) -> Option<&Issued> {
        self.issued.as_ref().filter(|issued| issued.host == host)
    }

    /// Whether a gateway that started at `started_at` has a certificate, or why not. `None` while it still orders one.
    pub fn verdict(&self, wanted: &Wanted, started_at: u64) -> Option<Result<(), String>> {
        if self.issued_for(&wanted.host).is_some() {
            return Some(Ok(()));
        }
        let is_ours = self.host == wanted.host && self.directory == wanted.directory;
        let (cause, at) = self.fault.as_ref().filter(|_| is_ours)?;
        (*at >= started_at || !self.is_within_limits(started_at)).then(|| Err(cause.clone()))
    }

    /// Records the beginning of an order, if one is due. A restart skips the back-off, but no limit.
    pub(super) fn begin_order(&mut self, wanted: &Wanted, now: u64, is_restart: bool) -> bool {
        self.adopt(wanted);
        let is_fresh = |issued: &Issued| {
            let is_plausible = issued.received_at <= now + DAY_S; // Otherwise the clock was ahead.
            is_plausible
                && issued.directory == wanted.directory
                && now.abs_diff(issued.received_at) < issued.renews_after_s()
        };
        let pause_s = PAUSES_S.iter().take(self.failures).next_back().copied().unwrap_or(0);
        let backs_off = !is_restart && self.orders.last().is_some_and(|at| now.abs_diff(*at) < pause_s);
        if self.issued_for(&wanted.host).is_some_and(is_fresh) || backs_off || !self.is_within_limits(now) {
            return false;
        }
        self.orders.retain(|at| now.abs_diff(*at) < HOUR_S);
        self.orders.push(now);
        (self.failures, self.fault) = (self.failures + 1, None);
        true
    }

    /// A time far in the future comes from a wrong clock, and does not count.
    fn is_within_limits(&self, now: u64) -> bool {
        let recent = self.orders.iter().filter(|at| now.abs_diff(**at) < HOUR_S).count();
        recent < ORDERS_PER_HOUR_MAX && !(1..=RETRY_AFTER_MAX_S + DAY_S).contains(&self.not_before.saturating_sub(now))
    }

    /// Limits hold for one host at one authority.
    fn adopt(&mut self, Wanted { host, directory, .. }: &Wanted) {
        if self.host != *host || self.directory != *directory {
            let account = self.account.take().filter(|_| self.directory == *directory);
            let issued = self.issued.take();
            *self = Self { host: host.clone(), directory: directory.clone(), account, issued, ..Self::default() };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wanted(host: &str, directory: &str) -> Wanted {
        Wanted { host: host.into(), directory: directory.into(), email: String::new() }
    }

    fn state(lifetime_days: u64) -> State {
        let (chain, key, lifetime_s) = (String::new(), String::new(), lifetime_days * DAY_S);
        let issued = Some(Issued { chain, key, host: "h".into(), directory: "d".into(), received_at: 0, lifetime_s });
        State { host: "h".into(), directory: "d".into(), account: Some("a".into()), issued, ..State::default() }
    }

    /// The minutes of the first six orders, which all fail.
    fn orders(mut state: State, is_restart: bool) -> Vec<u64> {
        let wanted = wanted("h", "d");
        (0..).filter(|minute| state.begin_order(&wanted, minute * 60, is_restart)).take(6).collect()
    }

    #[test]
    fn failed_orders_back_off_and_restarts_stay_within_the_limits() {
        assert_eq!(orders(State::default(), false), [0, 1, 6, 21, 66, 126]);
        assert_eq!(orders(State::default(), true), [0, 1, 2, 3, 60, 61]);
        assert_eq!(orders(State { not_before: 2 * HOUR_S, ..state(0) }, true)[0], 120);
        assert_eq!(orders(State { not_before: 400 * DAY_S, ..state(0) }, true)[0], 0, "a wrong clock wrote it");
    }

    #[test]
    fn a_certificate_is_renewed_before_the_warning_about_its_end() {
        assert_eq!([360, 90, 45, 10].map(|days| orders(state(days), true)[0] / (24 * 60)), [240, 59, 14, 3]);
    }

    #[test]
    fn a_clock_that_was_ahead_does_not_postpone_the_renewal() {
        let issued = state(90).issued.map(|issued| Issued { received_at: 40 * DAY_S, ..issued });
        assert_eq!(orders(State { issued, ..state(90) }, true)[0], 0);
    }

    #[test]
    fn another_host_keeps_the_account_and_another_authority_the_certificate() {
        for (host, directory, kept) in [("new", "d", (true, false)), ("h", "new", (false, true))] {
            let mut state = state(90);
            assert!(state.begin_order(&wanted(host, directory), 1, false));
            assert_eq!((state.account.is_some(), state.issued_for(host).is_some()), kept);
            assert!(!state.begin_order(&wanted("h", "d"), 2, true), "the way back needs no order");
        }
    }
}
