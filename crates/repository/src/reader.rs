//! Finds the backups in a repository, and opens one with the recovery key. It needs no cluster, and writes nothing.

use crate::access::AccessName;
use crate::catalog::{Catalog, Made};
use crate::error::Error;
use crate::keys::{PublicKey, RecoveryKey};
use crate::objects::{FORMAT, HEADS, Head, List, Objects};
use crate::place::Repository;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::fmt;

/// The name of a head.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BackupName {
    pub series: String,
    pub(crate) number: u64,
    /// Such as `2030-01-02T03-00-00Z`.
    pub time: String,
}

impl BackupName {
    fn parse(name: &str) -> Option<Self> {
        let is_plain = name.bytes().all(|sign| sign.is_ascii_alphanumeric() || b"._-".contains(&sign));
        let [time, series, number] = Vec::from_iter(name.strip_suffix(".age")?.split('_')).try_into().ok()?;
        let is_series = series.bytes().all(|sign| sign.is_ascii_hexdigit());
        if !is_plain || !is_series {
            return None;
        }
        let number = number.parse().ok()?;
        Some(Self { series: series.to_owned(), number, time: time.to_owned() })
    }

    fn path(&self) -> String {
        format!("{HEADS}/{self}.age")
    }
}

impl fmt::Display for BackupName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}_{}_{}", self.time, self.series, self.number)
    }
}

impl Repository {
    /// `None` if the destination no longer has it.
    pub async fn head_of(&self, catalog: &Catalog, made: &Made) -> Result<Option<BackupName>, Error> {
        Ok(self.backups().await?.into_iter().find(|name| catalog.owns(name) && name.number == made.number))
    }

    /// Compares each object of a backup with its hash. That needs no key.
    pub async fn check_objects(&self, catalog: &Catalog, made: &Made) -> Result<(), Error> {
        let objects = Objects { repository: self, series: &catalog.series };
        for object in objects.get_list(&made.list).await?.values() {
            objects.get(&object.name()).await?;
        }
        Ok(())
    }

    /// The oldest first. Within a series the numbers decide, because a clock may have been wrong.
    pub async fn backups(&self) -> Result<Vec<BackupName>, Error> {
        let mut all = Vec::from_iter(self.list(HEADS).await?.keys().filter_map(|name| BackupName::parse(name)));
        all.sort();
        let ends = BTreeMap::from_iter(all.iter().map(|name| (name.series.clone(), name.time.clone())));
        all.sort_by_key(|name| ends.get(&name.series));
        Ok(all)
    }
}

pub struct Reader {
    repository: Repository,
    key: RecoveryKey,
    public: PublicKey,
    name: BackupName,
    head: Head,
    list: List,
}

impl Reader {
    pub async fn open(repository: Repository, name: &BackupName, key: RecoveryKey) -> Result<Self, Error> {
        let path = name.path();
        let json = key.decrypt(&path, &repository.get(&path).await?)?;
        let json: serde_json::Value = serde_json::from_slice(&json).map_err(|_| Error::Damaged(path.clone()))?;
        if json["format"] != FORMAT {
            return Err(Error::Later(path));
        }
        let head: Head = serde_json::from_value(json).map_err(|_| Error::Damaged(path))?;
        let objects = Objects { repository: &repository, series: &name.series };
        let list = objects.get_list(&head.list).await?;
        Ok(Self { repository, public: key.public(), key, name: name.clone(), head, list })
    }

    fn objects(&self) -> Objects<'_> {
        Objects { repository: &self.repository, series: &self.name.series }
    }

    /// The last backup of each other series that may know more than this one: this one does not descend from that
    /// backup, or that series has changed its access after this one began. `all` is from `Repository::backups`.
    pub async fn other_histories<'a>(&self, all: &'a [BackupName]) -> Result<Vec<&'a BackupName>, Error> {
        let begin = &all.iter().find(|name| name.series == self.name.series).unwrap_or(&self.name).time;
        let records = self.repository.access_names().await?;
        let went_on = |end: &BackupName| records.iter().any(|name| name.series == end.series && name.time > *begin);
        let is_ancestor = |end: &BackupName| self.head.ancestors.get(&end.series) >= Some(&end.number);

        let ends = all.chunk_by(|one, next| one.series == next.series).filter_map(|series| series.last());
        Ok(ends.filter(|end| end.series != self.name.series && (!is_ancestor(end) || went_on(end))).collect())
    }

    /// The access records of this backup's history, the oldest first: those of its own series, and of each series that
    /// began after the one before it had ended. A series that ran at the same time is a rival, such as a trial restore.
    pub async fn access_names(&self) -> Result<Vec<AccessName>, Error> {
        let backups = self.repository.backups().await?;
        let times_of = |series: &str| {
            Vec::from_iter(backups.iter().filter(|name| name.series == series).map(|name| name.time.as_str()))
        };

        let all = self.repository.access_names().await?;
        let (mut chosen, others): (Vec<_>, Vec<_>) = all.into_iter().partition(|name| name.series == self.name.series);
        let own_end = times_of(&self.name.series).into_iter().max().unwrap_or(&self.name.time);
        for other in others {
            let end = chosen.last().map_or(own_end, |last| own_end.max(&last.time));
            if times_of(&other.series).into_iter().min().is_some_and(|begin| begin >= end) {
                chosen.push(other);
            }
        }
        Ok(chosen)
    }

    pub async fn access_record<T: DeserializeOwned>(&self, name: &AccessName) -> Result<T, Error> {
        self.repository.get_access(name, &self.key).await
    }

    /// This backup as an item of its catalog.
    pub fn made(&self, at_s: i64) -> Made {
        let bytes = self.list.values().map(|object| u64::from(object.bytes)).sum();
        Made { number: self.name.number, at_s, bytes, list: self.head.list.clone(), ..Made::default() }
    }

    /// Finds a missing object before the long download.
    pub async fn require_all(&self) -> Result<(), Error> {
        let objects = self.objects();
        let listing = self.repository.list(&objects.folder()).await?;
        let Some(object) = self.list.values().find(|object| !object.is_in(&listing)) else { return Ok(()) };
        let error = if listing.contains_key(&object.name()) { Error::Damaged } else { Error::Missing };
        Err(error(objects.path(&object.name())))
    }

    pub fn settings(&self) -> &serde_json::Value {
        &self.head.settings
    }

    /// The part of the backup file with this number. `None` after the last one.
    pub async fn store_part(&self, number: usize) -> Result<Option<Vec<u8>>, Error> {
        self.read(self.head.store.get(number).cloned()).await
    }

    /// `None` if the backup was made without this part.
    pub async fn part(&self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        self.read(self.list.get(&self.public.label(name)).map(|object| object.name())).await
    }

    async fn read(&self, name: Option<String>) -> Result<Option<Vec<u8>>, Error> {
        let Some(name) = name else { return Ok(None) };
        let objects = self.objects();
        self.key.decrypt(&objects.path(&name), &objects.get(&name).await?).map(Some)
    }
}
