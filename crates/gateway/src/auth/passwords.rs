//! Passwords: which ones are accepted, their argon2id hashes, and the log line for a wrong one.
//!
//! A hash takes 19 MiB and about 30 ms of a core, so that stolen hashes are slow to crack. Only a few are computed at a
//! time, on separate threads. Otherwise sign-ins would starve all other requests.
//!
//! Not here: the pauses after wrong passwords (`limits/logins.rs`).

use crate::error::ApiError;
use crate::limits::key::subscriber;
use crate::limits::logins::{LoginKey, LoginThrottle};
use crate::limits::table::PASSWORD_HASHES_MAX;
use argon2::{Argon2, PasswordHash, PasswordHasher, PasswordVerifier};
use icu_normalizer::{ComposingNormalizerBorrowed, DecomposingNormalizerBorrowed};
use lockstep_chat::{Invalid, Password, UserName};
use lockstep_protocol::panic_boundaries::{PanicBoundary, lock};
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::net::IpAddr;
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Instant;
use tokio::sync::{Semaphore, oneshot};

const CHARS_MIN: usize = 10;
const CHARS_MAX: usize = 200;
/// No spelling of a password is longer. A longer text is not normalised.
const TYPED_BYTES_MAX: usize = 16 * CHARS_MAX;
/// A password that contains the handle or the program's name needs this many other characters.
const OTHER_CHARS_MIN: usize = 8;
/// A shorter handle appears in many passwords by chance.
const HANDLE_CHARS_MIN: usize = 3;

/// Frequent passwords in lower case, one a line. `passwords/NOTICE` has their sources and licences.
const COMMON: &str = include_str!("passwords/common.txt");

/// Addresses and users share this many queues.
const QUEUES: usize = 256;

const FAILED: ApiError = ApiError::Internal("the password cannot be hashed");

/// Hashes and checks passwords for one gateway. Clones share the state.
#[derive(Clone, Debug)]
pub struct Passwords {
    threads: Arc<Semaphore>,
    /// The checks of one address wait for each other, and so do the new passwords of one user. So they hold up the others
    /// by one hash at most.
    queues: Arc<[Semaphore; QUEUES]>,
    /// A silent LDAP server must not hold up the admins' own passwords.
    remote_queues: Arc<[Semaphore; QUEUES]>,
    throttle: Arc<Mutex<LoginThrottle>>,
}

/// A password that a client has typed.
#[derive(Clone, Debug)]
pub struct Attempt {
    pub user: UserName,
    pub address: Option<IpAddr>,
    pub typed: String,
    /// None if the user is unknown, or has no password.
    pub stored: Option<Password>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    Right,
    /// `begins_pauses` marks the first wrong password that causes a pause.
    Wrong {
        begins_pauses: bool,
    },
}

impl Default for Passwords {
    fn default() -> Self {
        let queues = || Arc::new(std::array::from_fn(|_| Semaphore::new(1)));
        let threads = Arc::new(Semaphore::new(PASSWORD_HASHES_MAX));
        Self { threads, queues: queues(), remote_queues: queues(), throttle: Arc::default() }
    }
}

fn login_key(user: &UserName, address: Option<IpAddr>) -> LoginKey {
    LoginKey { user: user.as_str().to_ascii_lowercase(), address: address.map(subscriber) }
}

fn queue_of(owner: impl Hash) -> usize {
    (BuildHasherDefault::<DefaultHasher>::default().hash_one(owner) % QUEUES as u64) as usize
}

impl Passwords {
    /// Hashes a new password in its composed form (NFC), as RFC 8265 recommends.
    pub async fn hash(&self, user: &UserName, typed: &str) -> Result<Password, ApiError> {
        let password = if typed.len() > TYPED_BYTES_MAX { typed.into() } else { composed(typed) }.into_owned();
        if let Some(reason) = weakness(user, &password) {
            return Err(Invalid::new("password", format!("{reason}; several words are easy to remember")).into());
        }
        let mut salt = [0; 16];
        getrandom::fill(&mut salt).map_err(|_| FAILED)?;
        let hashed = self.compute(queue_of(user), move || hashed(&password, &salt)).await?.ok_or(FAILED)?;
        Password::new(&hashed).map_err(|_| FAILED)
    }

    /// Checks a password, unless the client must still pause. An unknown user takes as long as a known one.
    pub async fn check(&self, attempt: Attempt) -> Result<Verdict, ApiError> {
        let login = login_key(&attempt.user, attempt.address);
        self.refuse_during_pause(&login)?;
        let passwords = self.clone();
        // The thread counts the try, so neither a burst nor a client that disconnects can outrun the count.
        self.compute(queue_of(login.address), move || passwords.verify(&login, &attempt)).await?
    }

    /// Like `check`, for a password that another server knows. `ask` gives `None` for a wrong one. Needs an actix thread.
    pub async fn check_remote<T: 'static>(
        &self,
        user: &UserName,
        address: Option<IpAddr>,
        ask: impl Future<Output = Result<Option<T>, ApiError>> + 'static,
    ) -> Result<(Verdict, Option<T>), ApiError> {
        let login = login_key(user, address);
        self.refuse_during_pause(&login)?;
        let passwords = self.clone();
        // A task counts the try, so neither a burst nor a client that disconnects can outrun the count.
        let task = actix_rt::spawn(async move {
            let _turn = passwords.remote_queues[queue_of(login.address)].acquire().await;
            passwords.refuse_during_pause(&login)?;
            let found = PanicBoundary::Request.around(pin!(ask)).await??;
            Ok((passwords.count(&login, found.is_some(), "an unknown user", address), found))
        });
        task.await.map_err(|_| FAILED)?
    }

    fn verify(&self, login: &LoginKey, attempt: &Attempt) -> Result<Verdict, ApiError> {
        self.refuse_during_pause(login)?;
        let is_right = spellings(&attempt.typed).iter().any(|password| is_right(password, attempt.stored.as_ref()));
        // An unknown handle is left out of the log, because it may be a password.
        let user = if attempt.stored.is_some() { attempt.user.as_str() } else { "an unknown user" };
        Ok(self.count(login, is_right, user, attempt.address))
    }

    fn count(&self, login: &LoginKey, is_right: bool, user: &str, address: Option<IpAddr>) -> Verdict {
        if is_right {
            self.throttle().right(login, Instant::now());
            return Verdict::Right;
        }
        // `docs/operate/reverse-proxy.md` has a filter for this line.
        let address = address.map_or_else(|| "an unknown address".to_owned(), |address| address.to_string());
        log::warn!("wrong password from {address} for {user}");
        Verdict::Wrong { begins_pauses: self.throttle().wrong(login, Instant::now()) }
    }

    fn refuse_during_pause(&self, login: &LoginKey) -> Result<(), ApiError> {
        let pause = self.throttle().pause(login, Instant::now());
        if pause.is_zero() { Ok(()) } else { Err(ApiError::TooManyTries { seconds: pause.as_secs() + 1 }) }
    }

    fn throttle(&self) -> MutexGuard<'_, LoginThrottle> {
        lock(&self.throttle)
    }

    /// A task of its own waits for the permits, because `limits/cpu.rs` may pause the request. The thread keeps its
    /// permit until the work is done, even if the request is cancelled.
    async fn compute<T: Send + 'static>(
        &self,
        queue: usize,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, ApiError> {
        let Self { threads, queues, .. } = self.clone();
        let (mut sender, result) = oneshot::channel();
        tokio::spawn(async move {
            let computed = async {
                let _permit = queues[queue].acquire().await;
                let permit = threads.acquire_owned().await.ok()?;
                tokio::task::spawn_blocking(move || (PanicBoundary::Request.catch(work), permit).0).await.ok()?.ok()
            };
            tokio::select! {
                () = sender.closed() => {}
                computed = computed => drop(sender.send(computed)),
            }
        });
        result.await.ok().flatten().ok_or(FAILED)
    }
}

fn composed(text: &str) -> Cow<'_, str> {
    ComposingNormalizerBorrowed::new_nfc().normalize(text)
}

/// The forms in which this password may have been hashed. Version 0.2.0 hashed passwords as they were typed.
fn spellings(typed: &str) -> BTreeSet<Cow<'_, str>> {
    if typed.len() > TYPED_BYTES_MAX {
        return BTreeSet::from([typed.into()]);
    }
    BTreeSet::from([typed.into(), composed(typed), DecomposingNormalizerBorrowed::new_nfd().normalize(typed)])
}

fn hashed(password: &str, salt: &[u8]) -> Option<String> {
    Argon2::default().hash_password_with_salt(password.as_bytes(), salt).ok().map(|hash| hash.to_string())
}

fn is_right(password: &str, stored: Option<&Password>) -> bool {
    let Some(stored) = stored.and_then(|stored| PasswordHash::new(stored.as_str()).ok()) else {
        std::hint::black_box(hashed(password, &[0; 16]));
        return false;
    };
    Argon2::default().verify_password(password.as_bytes(), &stored).is_ok()
}

/// The rule that a new password breaks.
fn weakness(user: &UserName, password: &str) -> Option<String> {
    if !(CHARS_MIN..=CHARS_MAX).contains(&password.chars().count()) {
        return Some(format!("a password has {CHARS_MIN} to {CHARS_MAX} characters"));
    }
    let password = password.to_lowercase();
    let handle = user.as_str().to_lowercase();
    if COMMON.lines().any(|common| common == password) {
        return Some("this password is one of the most common ones, so choose another".to_owned());
    }
    let chars: Vec<char> = password.chars().collect();
    if (1..CHARS_MIN.min(chars.len() / 2 + 1)).any(|period| chars[period..] == chars[..chars.len() - period]) {
        return Some("this password only repeats a few characters, so choose another".to_owned());
    }
    let rest = if handle.len() < HANDLE_CHARS_MIN { password } else { password.replace(&handle, "") };
    let is_obvious = rest.replace("lockstep", "").chars().count() < OTHER_CHARS_MIN;
    is_obvious.then(|| format!("a password needs {OTHER_CHARS_MIN} characters besides your username and \"lockstep\""))
}
