//! Writes one backup, checks the earlier ones, and deletes the objects that no backup needs.
//!
//! Two machines may write at once after a takeover, but only one can still `save`. A writer deletes only objects that it
//! listed before a successful `save`. So it never deletes what its successor has sent.

use crate::catalog::{Catalog, Made};
use crate::error::Error;
use crate::keys::PublicKey;
use crate::objects::{FORMAT, HEADS, Head, List, Object, Objects};
use crate::place::Repository;
use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

/// Each backup reads this fraction of the objects that it reuses, so that each is read once a month.
const CHECK_PERIOD_BACKUPS: u64 = 30;
/// For this many backups, a missing list stops all deletions of objects.
const LIST_GRACE_BACKUPS: u64 = 7;

/// For use on one thread. Several parts may be under way at once.
pub struct Writer<'a, S> {
    repository: &'a Repository,
    key: &'a PublicKey,
    series: String,
    number: u64,
    /// Stores the catalog in the cluster. Fails if another machine has taken over.
    save: S,
    catalog: RefCell<Catalog>,
    /// The parts of the last backup, and of an unfinished one.
    earlier: List,
    parts: RefCell<List>,
    store: RefCell<Vec<Object>>,
    sent_bytes: Cell<u64>,
    /// Whether `reuse` reads each part, and not only this backup's fraction.
    pub checks_all: bool,
}

impl<'a, S: AsyncFn(&Catalog) -> Result<(), Error>> Writer<'a, S> {
    pub async fn begin(
        repository: &'a Repository,
        key: &'a PublicKey,
        mut catalog: Catalog,
        save: S,
    ) -> Result<Self, Error> {
        repository.require_prepared().await?;
        // The cluster has gone back in time, as after `lockstep recover`. The later backups may be all that is left.
        if repository
            .backups()
            .await?
            .iter()
            .any(|name| name.series == catalog.series && name.number > catalog.last_head)
        {
            catalog = catalog.successor(fastrand::u64(..));
        }
        // A retry reuses the number of the failed try. Otherwise a node that knows only the failed try would treat
        // the later head as garbage.
        let number = catalog.last_head.saturating_add(1);
        let mut writer = Self {
            repository,
            key,
            series: catalog.series.clone(),
            number,
            save,
            catalog: catalog.into(),
            earlier: List::new(),
            parts: RefCell::default(),
            store: RefCell::default(),
            sent_bytes: Cell::new(0),
            checks_all: false,
        };
        writer.earlier = writer.collect_garbage().await?;
        Ok(writer)
    }

    fn objects(&self) -> Objects<'_> {
        Objects { repository: self.repository, series: &self.series }
    }

    /// Takes a part over from an earlier backup. Returns false if it must be sent.
    pub async fn reuse(&self, name: &str) -> Result<bool, Error> {
        let label = self.key.label(name);
        let Some(object) = self.earlier.get(&label) else { return Ok(false) };
        let [high, low, ..] = label;
        if self.checks_all
            || u64::from(u16::from_be_bytes([high, low])) % CHECK_PERIOD_BACKUPS == self.number % CHECK_PERIOD_BACKUPS
        {
            let read = async || self.objects().get(&object.name()).await.map(drop);
            // The bytes may also have changed on their way.
            match if read().await.is_ok() { Ok(()) } else { read().await } {
                // Without the object, `collect_garbage` marks the backups that had it.
                Err(error) if error.is_damage() => {
                    return self.repository.delete(&self.objects().path(&object.name())).await.map(|()| false);
                }
                checked => checked?,
            }
        }
        self.parts.borrow_mut().insert(label, *object);
        Ok(true)
    }

    /// Sends a part that later backups may take over. One name must always have the same bytes.
    pub async fn add(&self, name: &str, bytes: &[u8]) -> Result<(), Error> {
        let object = self.send(bytes).await?;
        self.parts.borrow_mut().insert(self.key.label(name), object);
        Ok(())
    }

    /// Sends the next bytes of the backup file.
    pub async fn add_to_store(&self, bytes: &[u8]) -> Result<(), Error> {
        let object = self.send(bytes).await?;
        self.store.borrow_mut().push(object);
        Ok(())
    }

    async fn send(&self, bytes: &[u8]) -> Result<Object, Error> {
        let object = self.objects().put(self.key.encrypt(bytes)?).await?;
        self.sent_bytes.update(|sent| sent + u64::from(object.bytes));
        Ok(object)
    }

    pub fn sent_bytes(&self) -> u64 {
        self.sent_bytes.get()
    }

    /// Lets another try go on from here.
    pub async fn save_progress(&self) -> Result<(), Error> {
        let mut sent = self.earlier.clone();
        sent.extend(self.parts.borrow().iter());
        let partial = self.objects().put_list(&sent).await?;
        self.catalog.borrow_mut().partial = partial;
        self.save().await
    }

    async fn save(&self) -> Result<(), Error> {
        let catalog = self.catalog.borrow().clone();
        (self.save)(&catalog).await
    }

    /// Older backups go only after this one is whole. `months` says how many months keep a backup.
    pub async fn finish(self, at_s: i64, settings: serde_json::Value, months: usize) -> Result<Made, Error> {
        let mut list = self.parts.take();
        let store = self.store.take();
        list.extend(store.iter().map(|object| (self.key.label(&object.name()), *object)));
        let names = self.objects().put_list(&list).await?;
        let store = store.iter().map(Object::name).collect();
        let ancestors = self.catalog.borrow().ancestors.clone();
        let head = Head { format: FORMAT, list: names.clone(), store, settings, ancestors };
        let bytes = list.values().map(|object| u64::from(object.bytes)).sum();
        let made =
            Made { number: self.number, at_s, bytes, sent_bytes: self.sent_bytes(), list: names, ..Made::default() };
        self.catalog.borrow_mut().last_head = self.number;
        self.save().await?;
        self.put_head(&made, &head).await?;
        self.catalog.borrow_mut().backups.push(made.clone());
        self.catalog.borrow_mut().partial.clear();
        self.collect_garbage().await?;
        if self.catalog.borrow().backups.last().is_some_and(|last| last.is_damaged) {
            return Err(Error::Missing(self.objects().folder()));
        }
        self.catalog.borrow_mut().thin_out(months);
        self.collect_garbage().await.map(|_| made)
    }

    async fn put_head(&self, made: &Made, head: &Head) -> Result<(), Error> {
        let path = format!("{HEADS}/{}", made.name(&self.series));
        let bytes = self.key.encrypt(&serde_json::to_vec(head).map_err(|_| Error::Damaged(path.clone()))?)?;
        self.repository.put(&path, bytes.clone()).await?;
        if self.repository.get(&path).await? == bytes { Ok(()) } else { Err(Error::Damaged(path)) }
    }

    /// Marks the backups that lack an object, saves the catalog, and deletes what it does not name. Returns the parts
    /// that the next backup may take over.
    async fn collect_garbage(&self) -> Result<List, Error> {
        let mut heads = self.repository.list(HEADS).await?;
        heads.retain(|name, _| name.contains(&format!("_{}_", self.series)));
        let listing = self.repository.list(&self.objects().folder()).await?;
        let mut catalog = self.catalog.borrow().clone();
        let mut wanted = BTreeSet::new();
        let mut last = List::new();
        for made in &mut catalog.backups {
            let list = self.read_list(&made.list, &mut wanted).await?;
            let has_all = list.as_ref().is_some_and(|list| list.values().all(|object| object.is_in(&listing)));
            made.is_damaged = heads.remove(&made.name(&self.series)).is_none() || !has_all;
            made.listless_since = if list.is_some() { None } else { made.listless_since.or(Some(self.number)) };
            last = list.unwrap_or(last);
        }
        last.extend(self.read_list(&catalog.partial, &mut wanted).await?.unwrap_or_default());
        last.retain(|_, object| object.is_in(&listing));
        // Without its list, nobody knows which objects a backup needs. The list may yet return.
        let waits = catalog
            .backups
            .iter()
            .filter_map(|made| made.listless_since)
            .any(|since| self.number.saturating_sub(since) < LIST_GRACE_BACKUPS);
        self.catalog.replace(catalog);
        self.save().await?;
        self.delete_all(heads, listing.into_keys().filter(|name| !waits && !wanted.contains(name))).await.map(|()| last)
    }

    /// Adds all names to `wanted`. `None` if the list is lost.
    async fn read_list(&self, names: &[String], wanted: &mut BTreeSet<String>) -> Result<Option<List>, Error> {
        wanted.extend(names.iter().cloned());
        match self.objects().get_list(names).await {
            Ok(list) => {
                wanted.extend(list.values().map(Object::name));
                Ok(Some(list))
            }
            Err(error) if error.is_damage() => Ok(None),
            Err(error) => Err(error),
        }
    }

    /// The heads go first, so that no restore finds a backup without its objects.
    async fn delete_all(
        &self,
        heads: BTreeMap<String, u64>,
        objects: impl Iterator<Item = String>,
    ) -> Result<(), Error> {
        let heads = heads.into_keys().map(|name| format!("{HEADS}/{name}"));
        for path in heads.chain(objects.map(|name| self.objects().path(&name))) {
            self.repository.delete(&path).await?;
        }
        Ok(())
    }
}
