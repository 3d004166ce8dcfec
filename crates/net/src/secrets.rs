//! The cluster's secret in a running process, which follows its file so that it can be replaced without a restart.
//!
//! While the secret is being replaced, the file has several. The process uses the first one, and accepts them all.

use crate::RELOAD_INTERVAL;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Instant, SystemTime};

/// Returns at least one secret, or the reason why the file is unusable.
type Read = fn(&Path) -> Result<Vec<String>, String>;

/// Clones share the state. It lacks `Debug`, so that no log shows it.
#[derive(Clone)]
pub struct Secrets(Arc<Mutex<State>>);

struct State {
    all: Arc<[Arc<str>]>,
    file: Option<File>,
}

struct File {
    path: PathBuf,
    read: Read,
    modified_at: Option<SystemTime>,
    checked_at: Instant,
}

fn modified_at(path: &Path) -> Option<SystemTime> {
    path.metadata().and_then(|file| file.modified()).ok()
}

impl File {
    fn read(&mut self) -> Result<Arc<[Arc<str>]>, String> {
        let modified_at = modified_at(&self.path);
        let all = (self.read)(&self.path)?;
        self.modified_at = modified_at;
        Ok(all.into_iter().map(Arc::from).collect())
    }

    fn has_changed(&mut self) -> bool {
        if self.checked_at.elapsed() < RELOAD_INTERVAL {
            return false;
        }
        self.checked_at = Instant::now();
        modified_at(&self.path) != self.modified_at
    }
}

impl Secrets {
    pub fn follow(path: &Path, read: Read) -> Result<Self, String> {
        let mut file = File { path: path.to_owned(), read, modified_at: None, checked_at: Instant::now() };
        Ok(Self(Arc::new(Mutex::new(State { all: file.read()?, file: Some(file) }))))
    }

    /// The secrets of the latest file that was valid, beginning with the current one.
    pub fn accepted(&self) -> Arc<[Arc<str>]> {
        let State { all, file } = &mut *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(file) = file
            && file.has_changed()
        {
            match file.read() {
                Ok(new) => *all = new,
                Err(reason) => log::warn!("cannot reload the cluster's secret; keeping the old one: {reason}"),
            }
        }
        all.clone()
    }

    /// The secret that this process sends to its peers, and with which it signs.
    pub fn current(&self) -> Arc<str> {
        self.accepted()[0].clone()
    }
}

/// One secret that never changes.
impl<T: AsRef<str> + ?Sized> From<&T> for Secrets {
    fn from(secret: &T) -> Self {
        Self(Arc::new(Mutex::new(State { all: [secret.as_ref().into()].into(), file: None })))
    }
}
