//! The pauses after wrong passwords, at one gateway.
//!
//! A wrong password counts three times: for the user at this address, for the address, and for the user. The first
//! count has the lowest limit, so a stranger's guesses pause the stranger and not the user. The other two counts stop
//! guesses at many users, and guesses from many addresses. They do not apply where the user has signed in before.
//!
//! Each count drains with time. A right password never raises a count or renews a pause.

use ipnet::IpNet;
use std::collections::HashMap;
use std::time::{Duration, Instant};

/// The first pause is 2 s. It doubles with each further wrong password, up to `PAUSE_MAX`.
const DOUBLINGS_MAX: u32 = 6;
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// How long the gateway remembers that a user has signed in from an address.
const FAMILIAR: Duration = Duration::from_secs(30 * 24 * 3_600);
/// The most pairs of user and address that are remembered as familiar.
const FAMILIAR_MAX: usize = 50_000;
/// How often drained counts are forgotten. Each new count costs a hash, which bounds their number.
const SWEEP_INTERVAL: Duration = Duration::from_secs(60);

/// A handle in lower case, and the address of the client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LoginKey {
    pub user: String,
    pub address: Option<IpNet>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Counted {
    Pair(LoginKey),
    Address(Option<IpNet>),
    User(String),
}

impl Counted {
    /// How many wrong passwords cause no pause, and the time in which the count falls by one.
    fn limit(&self) -> (u32, Duration) {
        match self {
            Self::Pair(_) => (5, Duration::from_secs(300)),
            Self::Address(_) => (100, Duration::from_secs(30)),
            Self::User(_) => (200, Duration::from_secs(15)),
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct Count {
    /// When the count reaches zero.
    drained_at: Instant,
    paused_until: Instant,
}

#[derive(Debug, Default)]
pub struct LoginThrottle {
    counts: HashMap<Counted, Count>,
    /// The time of the last right password of each pair.
    familiar: HashMap<LoginKey, Instant>,
    swept_at: Option<Instant>,
}

impl LoginThrottle {
    /// How long the next try must wait.
    pub fn pause(&self, login: &LoginKey, now: Instant) -> Duration {
        let is_familiar = self.familiar.get(login).is_some_and(|at| now.duration_since(*at) < FAMILIAR);
        let applying = counted(login).into_iter().filter(|key| !is_familiar || matches!(key, Counted::Pair(_)));
        let ends = applying.filter_map(|key| Some(self.counts.get(&key)?.paused_until));
        ends.max().map_or(Duration::ZERO, |end| end.duration_since(now))
    }

    /// Counts a wrong password. Returns whether it is the first one that causes a pause, for any of its counts.
    pub fn wrong(&mut self, login: &LoginKey, now: Instant) -> bool {
        self.sweep(now);
        let mut begins_pauses = false;
        for key in counted(login) {
            let (free, drain) = key.limit();
            let count = self.counts.entry(key).or_insert(Count { drained_at: now, paused_until: now });
            let level = (count.drained_at.duration_since(now) + drain).min(drain * (free + DOUBLINGS_MAX));
            count.drained_at = now + level;
            let doublings = level.as_millis().div_ceil(drain.as_millis()).saturating_sub(free.into());
            if doublings > 0 {
                count.paused_until = now + Duration::from_secs(1 << doublings).min(PAUSE_MAX);
            }
            begins_pauses |= doublings == 1;
        }
        begins_pauses
    }

    pub fn right(&mut self, login: &LoginKey, now: Instant) {
        self.sweep(now);
        self.counts.remove(&Counted::Pair(login.clone()));
        if self.familiar.len() < FAMILIAR_MAX || self.familiar.contains_key(login) {
            self.familiar.insert(login.clone(), now);
        }
    }

    fn sweep(&mut self, now: Instant) {
        if self.swept_at.is_none_or(|at| now.duration_since(at) >= SWEEP_INTERVAL) {
            self.swept_at = Some(now);
            self.counts.retain(|_, count| count.drained_at > now);
            self.familiar.retain(|_, at| now.duration_since(*at) < FAMILIAR);
        }
    }
}

fn counted(login: &LoginKey) -> [Counted; 3] {
    [Counted::Pair(login.clone()), Counted::Address(login.address), Counted::User(login.user.clone())]
}
