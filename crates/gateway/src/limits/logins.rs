//! The pauses after wrong passwords, at one gateway.
//!
//! A wrong password counts three times: for the user at this address, for the address, and for the user. The first
//! count has the lowest limit, so a stranger's guesses pause the stranger and not the user. The other two counts stop
//! guesses at many users, and guesses from many addresses. They do not apply where the user has signed in before.
//!
//! Each count drains with time. A right password never raises a count or renews a pause.

use super::buckets::Buckets;
use super::table::{FAMILIAR_FOR, LOGIN_PAUSE_MAX, Quota, WRONG_OF_ADDRESS, WRONG_OF_USER, WRONG_OF_USER_AT_ADDRESS};
use ipnet::IpNet;
use std::hash::Hash;
use std::time::{Duration, Instant};

/// The first pause is 2 s. It doubles with each further wrong password, up to `LOGIN_PAUSE_MAX`.
const DOUBLINGS_MAX: u32 = 6;

/// A handle in lower case, and the address of the client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct LoginKey {
    pub user: String,
    pub address: Option<IpNet>,
}

/// One of the three counts. The state of a bucket is the end of its pause.
#[derive(Debug)]
struct Counts<K> {
    quota: Quota,
    buckets: Buckets<K, Option<Instant>>,
}

impl<K: Hash + Eq> Counts<K> {
    fn new(quota: Quota) -> Self {
        Self { quota, buckets: Buckets::default() }
    }

    fn pause(&self, key: &K, now: Instant) -> Duration {
        self.buckets.get(key).state.map_or(Duration::ZERO, |end| end.duration_since(now))
    }

    /// Returns whether this is the first wrong password that causes a pause.
    fn wrong(&mut self, key: K, now: Instant) -> bool {
        let Quota { burst, step } = self.quota;
        let bucket = self.buckets.get_mut(key, now);
        let level = (bucket.level(now) + step).min(step * (burst + DOUBLINGS_MAX));
        bucket.set_level(level, now);
        let doublings = level.as_millis().div_ceil(step.as_millis()).saturating_sub(burst.into());
        if doublings > 0 {
            bucket.state = Some(now + Duration::from_secs(1 << doublings).min(LOGIN_PAUSE_MAX));
        }
        doublings == 1
    }
}

#[derive(Debug)]
pub struct LoginThrottle {
    of_pairs: Counts<LoginKey>,
    of_addresses: Counts<Option<IpNet>>,
    of_users: Counts<String>,
    /// A right password fills the bucket of its pair. The pair is familiar until the bucket is empty.
    familiar: Buckets<LoginKey>,
}

impl Default for LoginThrottle {
    fn default() -> Self {
        Self {
            of_pairs: Counts::new(WRONG_OF_USER_AT_ADDRESS),
            of_addresses: Counts::new(WRONG_OF_ADDRESS),
            of_users: Counts::new(WRONG_OF_USER),
            familiar: Buckets::default(),
        }
    }
}

impl LoginThrottle {
    /// How long the next try must wait.
    pub fn pause(&self, login: &LoginKey, now: Instant) -> Duration {
        let of_pair = self.of_pairs.pause(login, now);
        if self.familiar.get_own(login).is_some_and(|bucket| !bucket.level(now).is_zero()) {
            return of_pair;
        }
        of_pair.max(self.of_addresses.pause(&login.address, now)).max(self.of_users.pause(&login.user, now))
    }

    /// Counts a wrong password. Returns whether it is the first one that causes a pause, for any of its counts.
    pub fn wrong(&mut self, login: &LoginKey, now: Instant) -> bool {
        let begin_pauses = [
            self.of_pairs.wrong(login.clone(), now),
            self.of_addresses.wrong(login.address, now),
            self.of_users.wrong(login.user.clone(), now),
        ];
        begin_pauses.contains(&true)
    }

    pub fn right(&mut self, login: &LoginKey, now: Instant) {
        self.of_pairs.buckets.reset(login);
        self.familiar.get_mut(login.clone(), now).set_level(FAMILIAR_FOR, now);
    }
}
