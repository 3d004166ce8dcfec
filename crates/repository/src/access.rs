//! The access records beside the backups, which tell a restore on a fresh machine who has lost access since a backup.
//!
//! Each series keeps only its newest record. Not here: their content (`lockstep_chat::restoring`).

use crate::catalog::{Catalog, time_in_name};
use crate::error::Error;
use crate::keys::{PublicKey, RecoveryKey};
use crate::place::Repository;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::io::Read;

const FOLDER: &str = "access";
const STORED_BYTES_MAX: usize = 256 << 20;
const PLAIN_BYTES_MAX: u64 = 2 << 30;

/// The name of an access record. Names sort as their times do.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AccessName {
    /// As in the name of a backup.
    pub time: String,
    pub series: String,
}

impl AccessName {
    fn parse(name: &str) -> Option<Self> {
        let (time, series) = name.strip_suffix(".age")?.split_once('_')?;
        let is_plain = |text: &str| text.bytes().all(|sign| sign.is_ascii_alphanumeric() || sign == b'-');
        (is_plain(time) && is_plain(series)).then(|| Self { time: time.to_owned(), series: series.to_owned() })
    }

    fn path(&self) -> String {
        format!("{FOLDER}/{}_{}.age", self.time, self.series)
    }
}

impl Repository {
    /// The oldest first.
    pub(crate) async fn access_names(&self) -> Result<Vec<AccessName>, Error> {
        Ok(self.list(FOLDER).await?.keys().filter_map(|name| AccessName::parse(name)).collect())
    }

    /// Stores the record of the catalog's series, and deletes the earlier ones. `at_s` counts seconds since 1970.
    pub async fn put_access<T>(&self, catalog: &Catalog, key: &PublicKey, at_s: i64, record: T) -> Result<(), Error>
    where
        T: Serialize + Send + 'static,
    {
        let name = AccessName { time: time_in_name(at_s), series: catalog.series.clone() };
        let key = key.clone();
        let seal = move || {
            let packed = zstd::encode_all(postcard::to_vec(&record).ok()?.as_slice(), 0).ok()?;
            key.encrypt(&packed).ok()
        };
        let sealed = tokio::task::spawn_blocking(seal).await.ok().flatten();
        self.put(&name.path(), sealed.ok_or_else(|| Error::Damaged(name.path()))?).await?;

        for earlier in self.access_names().await? {
            if earlier.series == name.series && earlier.time < name.time {
                self.delete(&earlier.path()).await?;
            }
        }
        Ok(())
    }

    pub(crate) async fn get_access<T: DeserializeOwned>(
        &self,
        name: &AccessName,
        key: &RecoveryKey,
    ) -> Result<T, Error> {
        let path = name.path();
        let packed = key.decrypt(&path, &self.get_up_to(&path, STORED_BYTES_MAX).await?)?;

        let mut plain = Vec::new();
        let unpacked =
            zstd::Decoder::new(packed.as_slice()).and_then(|all| all.take(PLAIN_BYTES_MAX).read_to_end(&mut plain));
        unpacked.ok().and_then(|_| postcard::from_bytes(&plain).ok()).ok_or(Error::Damaged(path))
    }
}
