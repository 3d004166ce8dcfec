//! Passwords: their argon2id hashes, and the back-off after wrong ones.
//!
//! A hash takes 19 MiB and about 30 ms of a core, so that stolen hashes are slow to crack. Only a few are computed at a
//! time, on separate threads. Otherwise sign-ins would starve all other requests.

use crate::api::error::ApiError;
use argon2::Argon2;
use argon2::password_hash::{PasswordHash, PasswordHasher, PasswordVerifier, SaltString};
use lockstep_protocol::operation::{Invalid, Password};
use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};
use tokio::sync::Semaphore;

const CHARS_MIN: usize = 10;
const CHARS_MAX: usize = 200;

/// How many hashes are computed at a time.
const AT_ONCE: usize = 2;

/// The number of wrong passwords that cause no pause for a user. The pause then starts at 2 s, and doubles.
const FREE_TRIES: u32 = 5;
/// The limit for an address is higher, because a whole company may share one.
const FREE_TRIES_OF_ADDRESS: u32 = 100;
const PAUSE_MAX: Duration = Duration::from_secs(60);
/// The count of a name or an address is reset after this time without a checked password, right or wrong.
const FORGET: Duration = Duration::from_secs(900);
/// At this many names and addresses, those without a try within `PAUSE_MAX` are forgotten.
const KNOWN_MAX: usize = 10_000;

#[derive(Clone, Copy, Debug)]
struct FailedAttempts {
    count: u32,
    last: Instant,
}

impl FailedAttempts {
    fn pause(self, free: u32) -> Duration {
        let doublings = self.count.saturating_sub(free);
        if doublings == 0 { Duration::ZERO } else { Duration::from_secs(1 << doublings.min(6)).min(PAUSE_MAX) }
    }
}

/// Hashes and checks passwords for one gateway. Clones share the state.
#[derive(Clone, Debug)]
pub struct Passwords {
    threads: Arc<Semaphore>,
    wrong: Arc<Mutex<HashMap<String, FailedAttempts>>>,
}

impl Default for Passwords {
    fn default() -> Self {
        Self { threads: Arc::new(Semaphore::new(AT_ONCE)), wrong: Arc::default() }
    }
}

impl Passwords {
    pub async fn hash(&self, password: String) -> Result<Password, ApiError> {
        if !(CHARS_MIN..=CHARS_MAX).contains(&password.chars().count()) {
            let reason =
                format!("a password has {CHARS_MIN} to {CHARS_MAX} characters; several words are easy to remember");
            return Err(Invalid::new("password", reason).into());
        }
        const FAILED: ApiError = ApiError::Internal("the password cannot be hashed");
        let mut salt = [0; 16];
        getrandom::fill(&mut salt).map_err(|_| FAILED)?;
        let hashed = self.compute(move || {
            let salt = SaltString::encode_b64(&salt).ok()?;
            Argon2::default().hash_password(password.as_bytes(), &salt).ok().map(|hash| hash.to_string())
        });
        let hashed = hashed.await.flatten().ok_or(FAILED)?;
        Password::new(&hashed).map_err(|_| FAILED)
    }

    /// Checks a password, unless the user or the address must still pause. An unknown user takes as long as a known
    /// one.
    pub async fn check(
        &self,
        (user, address): (&str, &str),
        password: String,
        stored: Option<Password>,
    ) -> Result<(), ApiError> {
        // At most `AT_ONCE` tries run together, so a burst cannot outrun the count of wrong tries.
        let _permit = self.threads.acquire().await.map_err(|_| ApiError::Internal("no thread for passwords"))?;
        // A name and an address cannot be mixed up: a name has no space.
        let keys = [(user.to_owned(), FREE_TRIES), (format!("from {address}"), FREE_TRIES_OF_ADDRESS)];
        let pause = self.pause(&keys);
        if !pause.is_zero() {
            return Err(ApiError::TooManyTries { seconds: pause.as_secs() + 1 });
        }
        self.count(&keys);
        let is_right = tokio::task::spawn_blocking(move || {
            let Some(stored) = stored else {
                let _ = Argon2::default().hash_password(password.as_bytes(), &SaltString::encode_b64(&[0; 16]).ok()?);
                return Some(false);
            };
            let stored = PasswordHash::new(stored.as_str()).ok()?;
            Some(Argon2::default().verify_password(password.as_bytes(), &stored).is_ok())
        });
        if !matches!(is_right.await, Ok(Some(true))) {
            return Err(ApiError::WrongPassword);
        }
        let mut wrong = self.wrong.lock().unwrap_or_else(PoisonError::into_inner);
        wrong.remove(user);
        if let Some(address) = wrong.get_mut(&keys[1].0) {
            address.count = address.count.saturating_sub(1);
        }
        Ok(())
    }

    /// Counts a try as wrong in advance. After a right password, `check` undoes this and resets the user's count.
    fn count(&self, keys: &[(String, u32)]) {
        let mut wrong = self.wrong.lock().unwrap_or_else(PoisonError::into_inner);
        if wrong.len() >= KNOWN_MAX {
            wrong.retain(|_, wrong| wrong.last.elapsed() < PAUSE_MAX);
        }
        for (key, _) in keys {
            let known = wrong.entry(key.clone()).or_insert(FailedAttempts { count: 0, last: Instant::now() });
            *known = FailedAttempts { count: known.count + 1, last: Instant::now() };
        }
    }

    /// How long the next try must wait.
    fn pause(&self, keys: &[(String, u32)]) -> Duration {
        let mut wrong = self.wrong.lock().unwrap_or_else(PoisonError::into_inner);
        let left = |(key, free): &(String, u32)| {
            let known = *wrong.get(key)?;
            if known.last.elapsed() > FORGET {
                wrong.remove(key);
            }
            Some(known.pause(*free).saturating_sub(known.last.elapsed()))
        };
        keys.iter().filter_map(left).max().unwrap_or_default()
    }

    async fn compute<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Option<T> {
        let _permit = self.threads.acquire().await.ok()?;
        tokio::task::spawn_blocking(work).await.ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_password_is_checked_and_wrong_ones_are_slowed_down() {
        let passwords = Passwords::default();
        assert!(passwords.hash("too short".to_owned()).await.is_err());
        let stored = passwords.hash("correct horse".to_owned()).await.expect("a hash");
        let check = |user: &'static str, address: &'static str, password: &str, stored: &Password| {
            let (passwords, password, stored) = (passwords.clone(), password.to_owned(), Some(stored.clone()));
            async move { passwords.check((user, address), password, stored).await }
        };
        assert_eq!(check("ada", "10.0.0.1", "correct horse", &stored).await, Ok(()));
        for _ in 0..=FREE_TRIES {
            assert_eq!(check("ada", "10.0.0.2", "wrong", &stored).await, Err(ApiError::WrongPassword));
        }
        let refused = check("ada", "10.0.0.1", "correct horse", &stored).await;
        assert!(matches!(refused, Err(ApiError::TooManyTries { .. })), "{refused:?}");
        assert_eq!(check("eve", "10.0.0.2", "correct horse", &stored).await, Ok(()), "others are not held up");
    }

    #[tokio::test]
    async fn tries_that_come_together_are_counted_one_by_one() {
        let passwords = Passwords::default();
        let stored = passwords.hash("correct horse".to_owned()).await.expect("a hash");
        let tries = (0..20).map(|_| passwords.check(("ada", "10.0.0.1"), "wrong".to_owned(), Some(stored.clone())));
        let answers = futures_util::future::join_all(tries).await;
        let tested = answers.iter().filter(|answer| **answer == Err(ApiError::WrongPassword)).count();
        assert!(tested <= FREE_TRIES as usize + AT_ONCE, "{tested} of 20 were tested");
    }
}
