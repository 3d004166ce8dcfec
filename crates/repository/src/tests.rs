//! Tests of whole backups, in a folder.

use super::*;
use std::cell::{Cell, RefCell};
use std::fs;
use std::path::PathBuf;

struct Team {
    folder: tempfile::TempDir,
    key: RecoveryKey,
    catalog: RefCell<Catalog>,
    day: Cell<i64>,
}

impl Team {
    async fn new() -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let team = Self { folder, key: RecoveryKey::generate(), catalog: Catalog::new(1).into(), day: Cell::new(0) };
        team.repository().prepare().await.expect("prepared");
        team
    }

    fn repository(&self) -> Repository {
        Repository::new(&BackupLocation::Folder(self.folder.path().into()), &Default::default()).expect("a repository")
    }

    fn objects(&self) -> Vec<PathBuf> {
        let series = fs::read_dir(self.folder.path().join("objects")).expect("a folder").flatten();
        series.flat_map(|one| fs::read_dir(one.path()).expect("a folder").flatten()).map(|file| file.path()).collect()
    }

    /// The only object with about this size.
    fn object_of(&self, bytes: u64) -> PathBuf {
        let fits = |path: &PathBuf| (bytes..bytes + 1_000).contains(&path.metadata().expect("a file").len());
        let [found] = Vec::from_iter(self.objects().into_iter().filter(fits)).try_into().expect("one object");
        found
    }

    /// Each file is named after its size. Returns the files that were sent.
    async fn back_up(&self, files: &[usize], finishes: bool) -> Result<Vec<usize>, Error> {
        let (repository, key) = (self.repository(), self.key.public());
        let save = async |catalog: &Catalog| {
            self.catalog.replace(catalog.clone());
            Ok(())
        };
        let catalog = self.catalog.borrow().clone();
        let writer = Writer::begin(&repository, &key, catalog, save).await?;
        writer.add_to_store(b"the store").await?;
        let mut sent = Vec::new();
        for &bytes in files {
            if !writer.reuse(&bytes.to_string()).await? {
                writer.add(&bytes.to_string(), &vec![7; bytes]).await?;
                sent.push(bytes);
            }
        }
        writer.save_progress().await?;
        if finishes {
            self.day.update(|day| day + 1);
            writer.finish(self.day.get() * 86_400, "settings".into(), 0).await?;
        }
        Ok(sent)
    }

    /// The numbers of the backups of which a restore of the newest one warns.
    async fn other_histories(&self) -> Vec<u64> {
        let all = self.repository().backups().await.expect("listed");
        let key = RecoveryKey::find_in(&self.key.text()).expect("a key");
        let reader = Reader::open(self.repository(), all.last().expect("a backup"), key).await.expect("opened");
        reader.other_histories(&all).await.expect("listed").iter().map(|name| name.number).collect()
    }

    async fn read_newest(&self, key: &RecoveryKey, file: usize) -> Result<Option<usize>, Error> {
        let name = self.repository().backups().await?.pop().expect("a backup");
        let key = RecoveryKey::find_in(&format!("Your key: {}.", key.text().to_lowercase())).expect("a key");
        let reader = Reader::open(self.repository(), &name, key).await?;
        reader.require_all().await?;
        assert_eq!(reader.store_part(0).await?.as_deref(), Some(&b"the store"[..]));
        Ok(reader.part(&file.to_string()).await?.map(|bytes| bytes.len()))
    }
}

#[actix_rt::test]
async fn a_file_is_sent_once_and_leaves_with_its_last_backup() {
    let team = Team::new().await;
    assert_eq!(team.back_up(&[10_000], false).await.expect("begun"), [10_000]);
    assert_eq!(team.back_up(&[10_000, 20_000], true).await.expect("made"), [20_000], "it goes on where it stopped");
    for _ in 0..6 {
        assert!(team.back_up(&[20_000], true).await.expect("made").is_empty());
    }
    let deleted = team.object_of(10_000);
    team.back_up(&[20_000], true).await.expect("made");
    assert!(!deleted.exists());
    assert_eq!(team.objects().len(), 1 + 2 * 7, "the file, and the store and the list of each night");
    assert_eq!(team.read_newest(&team.key, 20_000).await.expect("whole"), Some(20_000));
    assert_eq!(team.read_newest(&team.key, 10_000).await.expect("whole"), None);
}

#[actix_rt::test]
async fn a_wrong_key_and_damage_are_named_and_a_later_backup_is_whole_again() {
    let team = Team::new().await;
    team.back_up(&[10_000, 20_000], true).await.expect("made");
    assert!(matches!(team.read_newest(&RecoveryKey::generate(), 0).await, Err(Error::WrongKey(_))));

    let changed = team.object_of(10_000);
    let mut bytes = fs::read(&changed).expect("bytes");
    bytes[5_000] ^= 1;
    fs::write(&changed, bytes).expect("written");
    assert!(matches!(team.read_newest(&team.key, 10_000).await, Err(Error::Damaged(_))));
    fs::remove_file(team.object_of(20_000)).expect("removed");
    assert!(matches!(team.read_newest(&team.key, 0).await, Err(Error::Missing(_))));

    let mut sent = Vec::new();
    for _ in 0..30 {
        sent.extend(team.back_up(&[10_000, 20_000], true).await.expect("made"));
    }
    sent.sort_unstable();
    assert_eq!(sent, [10_000, 20_000], "each is read within a month, and sent again");
    assert_eq!(team.read_newest(&team.key, 10_000).await.expect("whole"), Some(10_000));
}

#[actix_rt::test]
async fn another_series_an_absent_share_and_a_replaced_writer_delete_nothing() {
    let team = Team::new().await;
    team.back_up(&[10_000], true).await.expect("made");
    let first = team.objects();
    let (repository, key) = (team.repository(), team.key.public());
    let replaced = Writer::begin(&repository, &key, Catalog::new(1), async |_: &Catalog| Err(Error::TakenOver)).await;
    assert!(matches!(replaced, Err(Error::TakenOver)));

    team.catalog.replace(Catalog::new(2));
    team.back_up(&[20_000], true).await.expect("made");
    assert!(first.iter().all(|path| path.exists()));
    assert_eq!(repository.backups().await.expect("listed").len(), 2);

    fs::remove_file(team.folder.path().join("lockstep-backups.txt")).expect("removed");
    assert!(matches!(team.back_up(&[], true).await, Err(Error::Unmounted(_))));
}

#[actix_rt::test]
async fn neither_a_cluster_that_went_back_in_time_nor_an_absent_list_costs_a_backup() {
    let team = Team::new().await;
    team.back_up(&[10_000], true).await.expect("made");
    let earlier = team.catalog.borrow().clone();
    team.back_up(&[20_000], true).await.expect("made");
    let newer = team.object_of(20_000);
    team.catalog.replace(earlier);
    team.back_up(&[30_000], true).await.expect("made");
    assert!(newer.exists());

    let part = team.object_of(30_000);
    fs::remove_file(part.with_file_name(&team.catalog.borrow().backups[0].list[0])).expect("removed");
    team.back_up(&[], true).await.expect("made");
    assert!(part.exists());
}

#[actix_rt::test]
async fn only_an_abandoned_history_is_named_and_it_never_expires() {
    let team = Team::new().await;
    team.back_up(&[], true).await.expect("made");
    team.catalog.replace_with(|catalog| catalog.successor(2));
    team.back_up(&[], true).await.expect("made");
    assert!(team.other_histories().await.is_empty());

    // The stale node has last seen a try that failed to store its head.
    team.catalog.borrow_mut().last_head += 1;
    let stale = team.catalog.borrow().clone();
    team.back_up(&[20_000], true).await.expect("made");
    let all = team.repository().backups().await.expect("listed");
    let behind = |catalog: &Catalog, at_s| Vec::from_iter(all.iter().map(|name| catalog.is_behind(name, at_s)));
    assert_eq!(behind(&stale, 0), [false, false, true]);
    assert_eq!(behind(&Catalog::default(), 100_000), [false, true, true]);

    team.catalog.replace(stale);
    for _ in 0..10 {
        team.back_up(&[], true).await.expect("made");
    }
    assert_eq!(team.other_histories().await, [3]);
    assert!(team.object_of(20_000).exists());
}

#[actix_rt::test]
async fn a_history_that_has_changed_its_access_after_a_trial_restore_is_a_rival() {
    let team = Team::new().await;
    team.back_up(&[], true).await.expect("made");
    let real = team.catalog.replace_with(|catalog| catalog.successor(2));
    let record_access = async |at_s| team.repository().put_access(&real, &team.key.public(), at_s, ()).await;
    team.back_up(&[], true).await.expect("made");

    record_access(86_400 + 60).await.expect("stored");
    assert!(team.other_histories().await.is_empty());
    record_access(2 * 86_400 + 60).await.expect("stored");
    assert_eq!(team.other_histories().await, [1]);
}

#[actix_rt::test]
async fn earlier_backups_are_dropped_only_for_a_whole_one_and_shared_parts_stay() {
    let team = Team::new().await;
    team.back_up(&[10_000, 20_000], true).await.expect("made");
    team.back_up(&[20_000], true).await.expect("made");
    let erased = team.object_of(10_000);
    let kept = team.catalog.borrow().backups[1].clone();

    let mut damaged = team.catalog.borrow().clone();
    damaged.backups[1].is_damaged = true;
    assert!(!damaged.drop_before(&kept));
    assert_eq!(damaged.backups.len(), 2);

    assert!(team.catalog.borrow_mut().drop_before(&kept));
    assert!(team.back_up(&[20_000], true).await.expect("made").is_empty());
    assert!(!erased.exists());
}
