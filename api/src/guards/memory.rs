//! Limits the memory that one client holds in a gateway, over all its connections.
//!
//! A client holds memory with a body that it sends slowly, and with answers and events that it does not read. Limits
//! for one connection do not bound that, because a client opens many. Strangers also share one total, so that many
//! addresses cannot fill the memory either. They never use a user's budget.
//!
//! Not here: where the bytes are counted (`http/metered.rs`, `http/websocket.rs`, `events/subscription.rs`).

use crate::error::ApiError;
use ipnet::IpNet;
use lockstep_protocol::operation::TokenHash;
use std::collections::HashMap;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, PoisonError, Weak};

/// Room for about ten of the largest pages.
const USER_BYTES_MAX: usize = 64 << 20;
/// Room for the largest body, also when it is parsed.
const STRANGER_BYTES_MAX: usize = 8 << 20;
/// The total of all addresses, as a multiple of what one of them may hold.
const ADDRESSES_MAX: usize = 8;
/// A body or an answer of this size is never refused. So people sign in while strangers have used up their total.
pub const FREE_BYTES: usize = 16 << 10;
/// At this many tracked clients, those that hold nothing are forgotten.
const FORGET_AT_MIN: usize = 1_024;

/// The client that memory counts for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Holder {
    User(String),
    /// Webhooks share one account, so each has a budget of its own.
    Webhook(TokenHash),
    /// A client of a closed cluster without a known token.
    Stranger(Option<IpNet>),
    /// A client of an open cluster. It needs no token, so it gets as much as a user.
    Unproven(Option<IpNet>),
}

/// The budgets of one gateway. Clones share the state.
#[derive(Clone, Default)]
pub struct Memory {
    accounts: Arc<Mutex<Accounts>>,
    of_addresses: Arc<AtomicUsize>,
}

#[derive(Default)]
struct Accounts {
    by_holder: HashMap<Holder, Weak<Account>>,
    forget_at: usize,
}

struct Account {
    held: AtomicUsize,
    bytes_max: usize,
    /// The total that an address also counts in.
    total: Option<Arc<AtomicUsize>>,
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
    pub fn budget(&self, holder: Holder) -> Budget {
        let mut accounts = self.accounts.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(account) = accounts.by_holder.get(&holder).and_then(Weak::upgrade) {
            return Budget(account);
        }
        if accounts.by_holder.len() >= accounts.forget_at {
            accounts.by_holder.retain(|_, account| account.strong_count() > 0);
            accounts.forget_at = FORGET_AT_MIN.max(2 * accounts.by_holder.len());
        }
        let (bytes_max, total) = match holder {
            Holder::User(_) | Holder::Webhook(_) => (USER_BYTES_MAX, None),
            Holder::Stranger(_) => (STRANGER_BYTES_MAX, Some(self.of_addresses.clone())),
            Holder::Unproven(_) => (USER_BYTES_MAX, Some(self.of_addresses.clone())),
        };
        let account = Arc::new(Account { held: AtomicUsize::new(0), bytes_max, total });
        accounts.by_holder.insert(holder, Arc::downgrade(&account));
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
        self.0.held.load(Relaxed) > self.0.bytes_max / 8 * 7 || self.is_total_exceeded(0)
    }

    /// Refuses a client that holds more than its own limit.
    pub fn check(&self) -> Result<(), ApiError> {
        if self.0.held.load(Relaxed) > self.0.bytes_max { Err(self.refusal()) } else { Ok(()) }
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

    /// Like `set`, but refuses bytes that the budget has no room for. A client's only claim may exceed its limit,
    /// because an operator may allow larger bodies.
    pub fn try_set(&mut self, bytes: usize) -> Result<(), ApiError> {
        let (account, more) = (&self.budget.0, bytes.saturating_sub(self.bytes));
        let others = account.held.load(Relaxed).saturating_sub(self.bytes);
        let is_over =
            (others > FREE_BYTES && others + bytes > account.bytes_max) || self.budget.is_total_exceeded(more);
        if is_over && more > 0 && bytes > FREE_BYTES {
            return Err(self.budget.refusal());
        }
        self.set(bytes);
        Ok(())
    }

    pub fn set(&mut self, bytes: usize) {
        // The difference wraps around if it is negative, and so does the addition.
        let difference = bytes.wrapping_sub(std::mem::replace(&mut self.bytes, bytes));
        let account = &self.budget.0;
        for counter in std::iter::once(&account.held).chain(account.total.as_deref()).filter(|_| difference != 0) {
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

    const MIB: usize = 1 << 20;

    fn take(memory: &Memory, holder: &Holder, bytes: usize) -> Option<Claim> {
        let mut claim = memory.budget(holder.clone()).claim(0);
        claim.try_set(bytes).ok().map(|()| claim)
    }

    fn all_of(memory: &Memory, holder: &Holder) -> Vec<Claim> {
        std::iter::from_fn(|| take(memory, holder, MIB)).take(1_000).collect()
    }

    fn stranger(number: u8) -> Holder {
        Holder::Stranger(format!("192.0.2.{number}/32").parse().ok())
    }

    #[test]
    fn a_user_who_holds_too_much_harms_no_other_and_gets_the_room_back() {
        let (memory, eve) = (Memory::default(), Holder::User("eve".into()));
        let held = all_of(&memory, &eve);
        assert_eq!([held.len(), all_of(&memory, &Holder::User("ada".into())).len()], [64, 64]);
        drop(held);
        assert!(take(&memory, &eve, 100 * MIB).is_some(), "a single claim may be larger");
    }

    #[test]
    fn strangers_share_a_total_and_small_requests_still_pass() {
        let memory = Memory::default();
        let held: Vec<_> = (0..20).map(|number| all_of(&memory, &stranger(number))).collect();
        assert_eq!((held[0].len(), held.iter().map(Vec::len).sum()), (8, 64));
        assert!(take(&memory, &stranger(99), FREE_BYTES).is_some());
        assert_eq!(memory.budget(stranger(99)).check(), Ok(()));
        assert_eq!(all_of(&memory, &Holder::User("ada".into())).len(), 64);
    }
}
