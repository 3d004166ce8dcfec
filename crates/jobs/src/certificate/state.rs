//! The stored state of the certificates, and the rule for the time of the next order. Times are seconds since 1970.
//!
//! A 90-day certificate is renewed after 59 days, or earlier if the certificate authority advises it (ARI), which is
//! checked at least every 6 hours. A failed order is retried after 1, 5, 15 and 45 minutes, and eventually every 4
//! hours. There are at most four orders in an hour, and none during a pause that the certificate authority has
//! requested. An order is recorded before it begins, so these limits also hold across crashes, restarts and several
//! gateways.
//!
//! No user or admin can read the private key through the API.

use super::given::Originals;
use lockstep_chat::MetadataName;
use lockstep_gateway::service::metadata::ClusterMetadata;
use lockstep_outgoing::acme::{RETRY_AFTER_MAX_S, Wanted};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

const HOUR_S: u64 = 3_600;
pub(super) const DAY_S: u64 = 24 * HOUR_S;
/// Let's Encrypt allows five failed proofs an hour for one host.
const ORDERS_PER_HOUR_MAX: usize = 4;
/// More than the limit, so that gateways with different clocks do not erase each other's orders.
const ORDERS_KEPT: usize = 4 * ORDERS_PER_HOUR_MAX;
/// After this time, a gateway with an unfinished order counts as dead.
const ORDER_S: u64 = 300;
/// The pause after each failure in a row. The last one repeats.
const PAUSES_S: [u64; 7] = [60, 300, 900, 2_700, HOUR_S, 2 * HOUR_S, 4 * HOUR_S];
/// Many monitors warn 30 days before the end.
const MARGIN_S: u64 = 31 * DAY_S;

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Issued {
    pub chain: String,
    pub key: String,
    /// By the gateway's clock, so that a wrong clock does not cause one order after the other.
    pub received_at: u64,
    pub lifetime_s: u64,
}

impl Issued {
    fn renews_after_s(&self) -> u64 {
        self.lifetime_s.saturating_sub(MARGIN_S).clamp(self.lifetime_s * 3 / 10, self.lifetime_s * 2 / 3)
    }
}

/// Limits hold for one host at one authority.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct State {
    host: String,
    directory: String,
    pub(super) account: Option<String>,
    pub(super) challenge: Option<String>,
    pub(super) issued: Option<Issued>,
    /// An operator has asked for a new certificate before its time.
    pub(super) is_renewal_wanted: bool,
    /// The age at which the authority wants `issued` renewed.
    pub(super) advised_age_s: Option<u64>,
    /// The gateway whose order is unfinished.
    pub(super) ordering: Option<String>,
    /// The beginnings of the latest orders, the newest first.
    orders: Vec<u64>,
    /// The orders since the last success.
    pub(super) failures: usize,
    /// The authority has asked to wait until then.
    pub(super) not_before: u64,
    /// Why the last order failed, and when.
    pub(super) fault: Option<(String, u64)>,
}

/// Gateways may differ in host and authority, because an operator changes one machine after the other.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Certificates {
    states: Vec<State>,
    #[serde(skip_serializing_if = "Originals::is_empty")]
    pub given: Originals,
}

impl ClusterMetadata for Certificates {
    const NAME: MetadataName = MetadataName::Certificate;
}

impl Certificates {
    /// Adds the state if it is new. All hosts share the account at a certificate authority.
    pub(super) fn state(&mut self, wanted: &Wanted) -> &mut State {
        let place = self.states.iter().position(|state| state.is_for(wanted)).unwrap_or_else(|| {
            let Wanted { host, directory, .. } = wanted.clone();
            let account =
                self.states.iter().filter(|one| one.directory == directory).find_map(|one| one.account.clone());
            self.states.push(State { host, directory, account, ..State::default() });
            self.states.len() - 1
        });
        &mut self.states[place]
    }

    /// Why the last order failed, and when.
    pub(super) fn fault_of(&self, wanted: &Wanted) -> Option<(String, u64)> {
        self.states.iter().find(|state| state.is_for(wanted))?.fault.clone()
    }

    /// The certificate of another authority serves until the wanted one has issued its own.
    pub(super) fn issued_for(&self, wanted: &Wanted) -> Option<&Issued> {
        let of_host = self.states.iter().filter(|state| state.host == wanted.host);
        let issued = of_host.filter_map(|state| Some((state.is_for(wanted), state.issued.as_ref()?)));
        Some(issued.max_by_key(|(is_wanted, issued)| (*is_wanted, issued.received_at))?.1)
    }

    /// The certificate of each host. `wanted` names the preferred authority.
    pub(super) fn issued_by_host(&self, wanted: &Wanted) -> BTreeMap<String, Issued> {
        let issued = |state: &State| self.issued_for(&Wanted { host: state.host.clone(), ..wanted.clone() }).cloned();
        self.states.iter().filter_map(|state| Some((state.host.clone(), issued(state)?))).collect()
    }

    /// Like `begin_order`, but only for a host whose certificate is still valid. So a name that was mistyped, or that
    /// leads elsewhere now, causes no orders for ever.
    pub(super) fn begin_renewal(&mut self, wanted: &Wanted, gateway: &str, now: u64) -> bool {
        let is_valid = |issued: &Issued| now < issued.received_at.saturating_add(issued.lifetime_s);
        self.issued_for(wanted).is_some_and(is_valid) && self.begin_order(wanted, gateway, now, false)
    }

    /// The account and the certificate that this authority has issued.
    pub(super) fn ordered_for(&self, wanted: &Wanted) -> Option<(String, Issued)> {
        let state = self.states.iter().find(|state| state.is_for(wanted))?;
        state.account.clone().zip(state.issued.clone())
    }

    /// Does nothing if the certificate was replaced meanwhile.
    pub(super) fn advise(&mut self, issued: &Issued, age_s: u64) {
        for state in self.states.iter_mut().filter(|state| state.issued.as_ref() == Some(issued)) {
            state.advised_age_s = Some(age_s);
        }
    }

    /// Makes all certificates due, within the limits on orders. Returns their hosts.
    pub fn ask_for_renewal(&mut self) -> Vec<String> {
        let mut hosts = Vec::new();
        for state in self.states.iter_mut().filter(|state| state.issued.is_some()) {
            state.is_renewal_wanted = true;
            state.failures = 0;
            hosts.push(state.host.clone());
        }
        hosts
    }

    pub(super) fn answer_to(self, token: &str) -> Option<String> {
        self.states
            .into_iter()
            .filter_map(|state| state.challenge)
            .find(|answer| answer.split('.').next() == Some(token))
    }

    /// Whether a gateway that started at `started_at` has a certificate, or why not. `None` while it still orders one.
    pub fn verdict(&self, wanted: &Wanted, started_at: u64) -> Option<Result<(), String>> {
        if self.issued_for(wanted).is_some() {
            return Some(Ok(()));
        }
        let state = self.states.iter().find(|state| state.is_for(wanted) && state.ordering.is_none())?;
        let (cause, at) = state.fault.as_ref()?;
        (*at >= started_at || !state.is_within_limits(started_at)).then(|| Err(cause.clone()))
    }

    /// Records the beginning of an order, if one is due. A restart skips the back-off, but no limit.
    pub(super) fn begin_order(&mut self, wanted: &Wanted, gateway: &str, now: u64, is_restart: bool) -> bool {
        let state = self.state(wanted);
        if !state.is_due(gateway, now, is_restart) {
            return false;
        }
        state.orders.insert(0, now);
        state.orders.truncate(ORDERS_KEPT);
        state.failures += 1;
        state.ordering = Some(gateway.to_owned());
        // Forgets the hosts that no gateway has any more.
        self.states
            .retain(|one| one.has_ordered(now, MARGIN_S + one.issued.as_ref().map_or(0, |issued| issued.lifetime_s)));
        true
    }
}

impl State {
    fn is_for(&self, wanted: &Wanted) -> bool {
        self.host == wanted.host && self.directory == wanted.directory
    }

    fn has_ordered(&self, now: u64, within_s: u64) -> bool {
        self.orders.iter().any(|at| now.abs_diff(*at) < within_s)
    }

    fn is_due(&self, gateway: &str, now: u64, is_restart: bool) -> bool {
        let is_fresh = self.issued.as_ref().is_some_and(|issued| {
            let is_plausible = issued.received_at <= now + DAY_S; // Otherwise the clock was ahead.
            let age_s_max = issued.renews_after_s().min(self.advised_age_s.unwrap_or(u64::MAX));
            is_plausible && !self.is_renewal_wanted && now.abs_diff(issued.received_at) < age_s_max
        });
        let is_taken = self.ordering.as_ref().is_some_and(|other| other != gateway) && self.has_ordered(now, ORDER_S);
        let pause_s = PAUSES_S.iter().take(self.failures).next_back().copied().unwrap_or(0);
        let backs_off = !is_restart && self.has_ordered(now, pause_s);
        !is_fresh && !is_taken && !backs_off && self.is_within_limits(now)
    }

    /// A time far in the future comes from a wrong clock, and does not count.
    fn is_within_limits(&self, now: u64) -> bool {
        let recent = self.orders.iter().filter(|at| now.abs_diff(**at) < HOUR_S).count();
        recent < ORDERS_PER_HOUR_MAX && !(1..=RETRY_AFTER_MAX_S + DAY_S).contains(&self.not_before.saturating_sub(now))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn wanted(host: &str, directory: &str) -> Wanted {
        Wanted { host: host.into(), directory: directory.into(), email: String::new() }
    }

    fn state(lifetime_days: u64) -> State {
        let chain = String::new();
        let key = String::new();
        let lifetime_s = lifetime_days * DAY_S;
        let issued = Some(Issued { chain, key, received_at: 0, lifetime_s });
        State { host: "h".into(), directory: "d".into(), account: Some("a".into()), issued, ..State::default() }
    }

    fn only(state: State) -> Certificates {
        Certificates { states: vec![state], ..Certificates::default() }
    }

    /// The minutes of the first six orders, which all fail.
    fn orders(state: State, is_restart: bool) -> Vec<u64> {
        let host = "h".into();
        let directory = "d".into();
        let mut all = only(State { host, directory, ..state });
        (0..).filter(|minute| all.begin_order(&wanted("h", "d"), "g", minute * 60, is_restart)).take(6).collect()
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
    fn the_authority_can_advance_the_renewal_of_the_present_certificate() {
        let first_day = |lifetime_days, advised_day| {
            let mut all = only(state(90));
            all.advise(&state(lifetime_days).issued.expect("a certificate"), advised_day * DAY_S);
            orders(all.states.remove(0), true)[0] / (24 * 60)
        };
        assert_eq!([first_day(90, 0), first_day(90, 20), first_day(90, 80), first_day(45, 0)], [0, 20, 59, 59]);
    }

    #[test]
    fn a_clock_that_was_ahead_does_not_postpone_the_renewal() {
        let issued = state(90).issued.map(|issued| Issued { received_at: 40 * DAY_S, ..issued });
        assert_eq!(orders(State { issued, ..state(90) }, true)[0], 0);
    }

    #[test]
    fn another_host_keeps_the_account_and_another_authority_the_certificate() {
        for (host, directory, kept) in [("new", "d", (true, false)), ("h", "new", (false, true))] {
            let mut all = only(State { orders: vec![0], ..state(90) });
            let new = wanted(host, directory);
            assert!(all.begin_order(&new, "g", 1, false));
            assert_eq!((all.state(&new).account.is_some(), all.issued_for(&new).is_some()), kept);
            assert!(!all.begin_order(&wanted("h", "d"), "g", 2, true), "the way back needs no order");
        }
    }

    #[test]
    fn a_former_name_is_renewed_only_while_its_certificate_is_valid() {
        let is_begun = |host, day| {
            let mut all = only(state(90));
            all.begin_renewal(&wanted(host, "d"), "g", day * DAY_S)
        };
        assert_eq!([10, 60, 89, 91].map(|day| is_begun("h", day)), [false, true, true, false]);
        assert!(!is_begun("mistyped", 60));
    }

    #[test]
    fn one_gateway_orders_at_a_time() {
        let mut all = Certificates::default();
        let tries = [("a", 0), ("b", 1), ("b", ORDER_S - 1), ("b", ORDER_S)];
        assert_eq!(
            tries.map(|(gateway, now)| all.begin_order(&wanted("h", "d"), gateway, now, true)),
            [true, false, false, true]
        );
    }
}
