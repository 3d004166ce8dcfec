//! Limits the memory that one client holds in a gateway, over all its connections.
//!
//! A client holds memory with a body that it sends slowly, and with answers and events that it does not read. Limits
//! for one connection do not bound that, because a client opens many. Strangers also share one total, so that many
//! addresses cannot fill the memory either. They never use a user's budget.
//!
//! One token holds at most half of what its user may hold. So a revoked token that reads nothing cannot lock its owner
//! out while its connections last.
//!
//! Not here: where the bytes are counted (`http/metered.rs`, `http/websocket.rs`, `events/subscription.rs`).

use super::key::ClientKey;
use super::map::ClientMap;
use super::table::{ADDRESSES_MAX, FREE_BYTES, STRANGER_BYTES_MAX, TOKEN_BYTES_MAX, USER_BYTES_MAX};
use crate::error::ApiError;
use lockstep_protocol::panic_boundaries::lock_cache;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, Weak};

/// The budgets of one gateway. Clones share the state.
#[derive(Clone, Default)]
pub struct Memory {
    accounts: Arc<Mutex<ClientMap<ClientKey, Weak<Account>>>>,
    of_addresses: Arc<AtomicUsize>,
}

struct Account {
    held: AtomicUsize,
    bytes_max: usize,
    /// The total that an address also counts in.
    total: Option<Arc<AtomicUsize>>,
    /// The budget that a token also counts in.
    user: Option<Budget>,
}

/// The budget of one client.
#[derive(Clone)]
pub struct Budget(Arc<Account>);

/// Bytes that count in a budget until this is dropped.
pub struct Claim {
    budget: Budget,
    bytes: usize,
}

impl Memory {
    pub fn budget(&self, client: ClientKey) -> Budget {
        let user = matches!(client, ClientKey::Token(..)).then(|| self.budget(client.clone().whole()));
        let mut accounts = lock_cache(&self.accounts);
        let known = accounts.entry(client.clone(), |account| account.strong_count() == 0).or_default();
        if let Some(account) = known.upgrade() {
            return Budget(account);
        }
        let (bytes_max, total) = match client {
            ClientKey::User(_) => (USER_BYTES_MAX, None),
            ClientKey::Token(..) | ClientKey::Webhook(_) => (TOKEN_BYTES_MAX, None),
            ClientKey::Address { is_cluster_closed: true, .. } => (STRANGER_BYTES_MAX, Some(self.of_addresses.clone())),
            ClientKey::Address { is_cluster_closed: false, .. } => (TOKEN_BYTES_MAX, Some(self.of_addresses.clone())),
        };
        let account = Arc::new(Account { held: AtomicUsize::new(0), bytes_max, total, user });
        *known = Arc::downgrade(&account);
        Budget(account)
    }
}

impl Budget {
    /// Counts bytes that exist already, also beyond the limit.
    pub fn claim(&self, bytes: usize) -> Claim {
        let mut claim = Claim { budget: self.clone(), bytes: 0 };
        claim.set(bytes);
        claim
    }

    /// Whether the client must read or finish something before it gets more. This comes before `check` refuses it.
    pub fn is_full(&self) -> bool {
        let is_nearly_full = self.0.held.load(Relaxed) > self.0.bytes_max / 8 * 7;
        is_nearly_full || self.is_total_exceeded(0) || self.0.user.as_ref().is_some_and(Self::is_full)
    }

    /// Refuses a client that holds more than its own limit.
    pub fn check(&self) -> Result<(), ApiError> {
        if self.0.held.load(Relaxed) > self.0.bytes_max {
            return Err(self.refusal());
        }
        self.0.user.as_ref().map_or(Ok(()), Self::check)
    }

    fn is_total_exceeded(&self, more: usize) -> bool {
        self.0.total.as_ref().is_some_and(|total| total.load(Relaxed) + more > ADDRESSES_MAX * self.0.bytes_max)
    }

    fn refusal(&self) -> ApiError {
        ApiError::TooMuchMemory { bytes_max: self.0.bytes_max }
    }
}

impl Claim {
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub fn budget(&self) -> &Budget {
        &self.budget
    }

    /// Like `set`, but refuses bytes that would exceed the budget. A client's only claim may exceed its limit, because
    /// an operator may allow larger bodies.
    pub fn try_set(&mut self, bytes: usize) -> Result<(), ApiError> {
        let more = bytes.saturating_sub(self.bytes);
        let is_over = |budget: &&Budget| {
            let others = budget.0.held.load(Relaxed).saturating_sub(self.bytes);
            (others > FREE_BYTES && others + bytes > budget.0.bytes_max) || budget.is_total_exceeded(more)
        };
        let over = std::iter::once(&self.budget).chain(&self.budget.0.user).find(is_over);
        if more > 0
            && bytes > FREE_BYTES
            && let Some(budget) = over
        {
            return Err(budget.refusal());
        }
        self.set(bytes);
        Ok(())
    }

    pub fn set(&mut self, bytes: usize) {
        // The difference wraps around if it is negative, and so does the addition.
        let difference = bytes.wrapping_sub(std::mem::replace(&mut self.bytes, bytes));
        if difference == 0 {
            return;
        }

        let account = &self.budget.0;
        let of_user = account.user.as_ref().map(|user| &user.0.held);
        let counters = [Some(&account.held), account.total.as_deref(), of_user];
        for counter in counters.into_iter().flatten() {
            counter.fetch_add(difference, Relaxed);
        }
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        self.set(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{TokenHash, UserName};

    const MIB: usize = 1 << 20;

    fn take(memory: &Memory, client: &ClientKey, bytes: usize) -> Option<Claim> {
        let mut claim = memory.budget(client.clone()).claim(0);
        claim.try_set(bytes).ok().map(|()| claim)
    }

    fn all_of(memory: &Memory, client: &ClientKey) -> Vec<Claim> {
        std::iter::from_fn(|| take(memory, client, MIB)).take(1_000).collect()
    }

    fn token(user: &str, number: u8) -> ClientKey {
        ClientKey::Token(UserName::new(user).expect("a name"), TokenHash([number; 32]))
    }

    fn stranger(number: u8) -> ClientKey {
        ClientKey::Address { network: format!("192.0.2.{number}/32").parse().ok(), is_cluster_closed: true }
    }

    #[test]
    fn a_user_who_holds_too_much_harms_no_other_and_gets_the_space_back() {
        let memory = Memory::default();
        let held = [("eve", 1), ("eve", 2), ("eve", 3), ("ada", 4)].map(|(user, n)| all_of(&memory, &token(user, n)));
        assert_eq!(held.each_ref().map(Vec::len), [64, 64, 0, 64], "one token leaves room for another one");
        drop(held);
        assert!(take(&memory, &token("eve", 1), 100 * MIB).is_some(), "a single claim may be larger");
    }

    #[test]
    fn strangers_share_a_total_and_small_requests_still_pass() {
        let memory = Memory::default();
        let held: Vec<_> = (0..20).map(|number| all_of(&memory, &stranger(number))).collect();
        assert_eq!((held[0].len(), held.iter().map(Vec::len).sum()), (8, 64));
        assert!(take(&memory, &stranger(99), FREE_BYTES).is_some());
        assert_eq!(memory.budget(stranger(99)).check(), Ok(()));
        assert_eq!(all_of(&memory, &token("ada", 1)).len(), 64);
    }
}
