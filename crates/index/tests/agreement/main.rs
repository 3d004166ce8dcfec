//! A search with the index must find exactly what the plain scan finds, whatever state the index is in.

mod draw;
#[path = "../../src/files.rs"]
mod files;
mod store;

use fastrand::Rng;
use lockstep_chat::Timestamp;
use lockstep_chat::search::revisions;
use lockstep_chat::table::kv::WriteBatch;
use lockstep_chat::*;
use store::{Store, ask};

/// Scans in the order of the ids, and sorts afterwards. An excluded phrase is a scan of its own.
fn expected(store: &Store, user: &UserName, read: &FindMessages) -> Option<Vec<Timestamp>> {
    let page = Page { limit: PAGE_MAX, before: read.ids.before, after: read.ids.after, ascending: false };
    let scan = |terms| ask(&&store.tables, user, ReadSearch { terms, page }).inspect(|found| assert!(!found.has_more));
    let found =
        scan(read.terms.iter().filter(|term| !matches!(term, Term::Without(_) | Term::HasFile)).cloned().collect())?;
    let time = |note: &Note| if let Note::PostedAt(at) = note { Some(*at) } else { None };
    let ids = found.messages.iter().map(|message| message.id);
    let mut hits = Vec::from_iter(ids.map(|id| (found.notes_of(id).iter().find_map(time).unwrap_or(id).min(id), id)));
    for term in &read.terms {
        if let Term::Without(words) = term {
            let excluded = scan(vec![Term::Words(words.clone())])?.messages;
            hits.retain(|(_, id)| excluded.iter().all(|message| message.id != *id));
        } else if *term == Term::HasFile {
            hits.retain(|(_, id)| found.notes_of(*id).iter().any(|note| matches!(note, Note::Files(_))));
        }
    }
    hits.sort_unstable();
    Some(hits.into_iter().rev().filter(|(at, _)| read.period.has(*at)).map(|(_, id)| id).collect())
}

/// Writes, and compares ten searches. Returns how many of them have hits.
fn round(store: &mut Store, random: &mut Rng) -> usize {
    store.apply((0..random.usize(1..8)).map(|_| draw::write(random, store.last)).collect());
    let has_hits = |number: &usize| {
        let (user, read) = (draw::user(random), draw::search(random, store.last));
        let found = store.find(&user, &read, true);
        assert_eq!(found, expected(store, &user, &read), "{user} at {}: {read:?}", store.last);
        assert!(*number > 0 || found == store.find(&user, &read, false), "without the index: {read:?}");
        found.is_some_and(|ids| !ids.is_empty())
    };
    (0..10).filter(has_hits).count()
}

#[test]
fn index_and_scan_agree_on_10_000_searches() {
    let mut with_hits = 0;
    for seed in 0..10 {
        let (mut store, mut random) = (draw::team(), Rng::with_seed(seed));
        store.memory_bytes = [u64::MAX, 3_000, 0][seed as usize % 3];
        store.restart("ours");
        for _ in 0..100 {
            with_hits += round(&mut store, &mut random);
            if random.u8(..40) == 0 {
                store.restart("ours");
            }
            assert!(random.u8(..4) > 0 || store.index_after(1), "an intact index is never built anew");
        }
    }
    assert!(with_hits > 3_000, "{with_hits}");
}

#[test]
fn a_damaged_index_hides_nothing_and_returns() {
    let (mut store, mut random) = (draw::team(), Rng::with_seed(1));
    for _ in 0..100 {
        store.catch_up();
        let mut files = Vec::from_iter(store.folder().read_dir().expect("a folder").flatten().map(|file| file.path()));
        files.sort_by_key(|file| file.extension().map(ToOwned::to_owned));
        let file = &files[random.usize(..files.len())];
        let mut bytes = std::fs::read(file).expect("a file");
        let place = random.usize(..=bytes.len());
        bytes.iter_mut().skip(place).take(1).for_each(|byte| *byte ^= 1 << random.u8(..8));
        let damaged = match random.u8(..10) {
            0 => std::fs::remove_dir_all(store.folder()),
            1 => std::fs::remove_file(file),
            2 => std::fs::write(file, &bytes[..place]),
            _ => std::fs::write(file, bytes),
        };
        damaged.expect("it can be damaged");
        if random.bool() {
            store.restart("ours");
            store.index_after(1);
        }
        round(&mut store, &mut random);
    }
}

/// Imports into two channels, so that ids and times have different orders.
fn import(store: &mut Store, times: std::ops::Range<u64>, text: impl Fn(u64) -> String) {
    for channel in [0, 2] {
        for part in Vec::from_iter(times.clone().map(|at| draw::imported(at, &text(at)))).chunks(IMPORT_ITEMS_MAX) {
            store.apply(vec![(
                UserName::operator(),
                Import { channel: draw::channel(channel), messages: part.to_vec() }.into(),
            )]);
        }
    }
}

#[test]
fn a_long_scan_keeps_the_order_and_the_index_saves_it() {
    let (mut store, ada) = (draw::team(), UserName::new("ada").expect("a name"));
    import(&mut store, 1..30_001, |at| if at % 250 == 0 { format!("needle {at}") } else { "hay".into() });
    let (first, read) = (store.last.0 - 60_000, draw::search_for(vec![Term::Words("need".into())], 70));
    let ids = (1..=120).rev().flat_map(|hit| [30_000, 0].map(|channel| Timestamp(first + channel + 250 * hit)));
    let all = Some(ids.collect());
    assert_eq!(store.find(&ada, &read, false), all);
    store.catch_up();
    assert_eq!(store.find(&ada, &read, true), all);
    store.tables.lookups.set(0);
    assert_eq!(
        store.find(&ada, &draw::search_for(vec![Term::Words("250".into())], 9), true).map(|ids| ids.len()),
        Some(6)
    );
    assert!(store.tables.lookups.get() < 50, "{:?} lookups", store.tables.lookups);
}

#[test]
fn a_prefix_of_many_words_still_uses_the_index() {
    let (mut store, ada) = (draw::team(), UserName::new("ada").expect("a name"));
    let many = String::from_iter((0..2_500).map(|number| format!("invoice{number} ")));
    import(&mut store, 1..300, |at| if at % 97 == 0 { many.clone() } else { "hay".into() });
    store.catch_up();
    store.tables.lookups.set(0);
    let found = store.find(&ada, &draw::search_for(vec![Term::Words("invoice".into())], 9), true);
    assert_eq!((found.map(|ids| ids.len()), store.tables.lookups.get() < 50), (Some(6), true));
}

#[test]
fn loose_words_links_and_addressees_use_the_index_among_hashes() {
    let (mut store, ada) = (draw::team(), UserName::new("ada").expect("a name"));
    let text = Text::new("@ada Müller, Schroeder: Frühjahrskampagne, Arbeitsunfähigkeitsbescheinigung www.example.org")
        .expect("a text");
    let post = Post { channel: draw::channel(0), text, create_channel: false };
    store.apply(vec![(UserName::new("bob").expect("a name"), post.into())]);
    let id = store.last;
    import(&mut store, 1..300, |at| format!("commit f{at:039x}"));
    store.catch_up();

    let words = ["muel", "schröder", "kampagne", "bescheinigung"].map(|word| Term::Loose(word.into()));
    for term in words.into_iter().chain([Term::ToMe, Term::HasLink]) {
        let read = draw::search_for(vec![term], 9);
        store.tables.lookups.set(0);
        assert_eq!(store.find(&ada, &read, true), Some(vec![id]), "{read:?}");
        assert!(store.tables.lookups.get() < 50, "{read:?}");
    }
}

#[test]
fn beyond_its_budget_the_index_stays_on_the_disk_and_still_saves_the_scan() {
    let (mut store, ada) = (draw::team(), UserName::new("ada").expect("a name"));
    store.memory_bytes = 300_000;
    store.restart("ours");
    let hash = |at: u64, word: u64| format!("h{:x} ", Rng::with_seed(at * 1_000 + word).u64(..));
    for step in 0..14 {
        import(&mut store, step * 20 + 1..step * 20 + 21, |at| (0..300).map(|word| hash(at, word)).collect());
        store.catch_up();
        assert!(store.published.size().memory_bytes <= store.memory_bytes, "step {step}");
    }
    let size = store.published.size();
    assert!(size.memory_bytes > 0 && size.disk_bytes > 3 * store.memory_bytes, "{size:?}");
    for at in [1, 150, 280] {
        store.tables.lookups.set(0);
        let found = store.find(&ada, &draw::search_for(vec![Term::Words(hash(at, 7).trim().into())], 9), true);
        assert_eq!((found.map(|ids| ids.len()), store.tables.lookups.get() < 50), (Some(2), true), "message {at}");
    }
}

#[test]
fn the_files_of_merged_segments_are_deleted_although_they_were_not_in_memory() {
    let dictionaries = |memory_bytes| {
        let mut store = draw::team();
        store.memory_bytes = memory_bytes;
        store.restart("ours");
        let count = |at| {
            import(&mut store, at..at + 1, |_| "hay".into());
            store.catch_up();
            store.catch_up();
            let files = store.folder().read_dir().expect("a folder").flatten();
            files.filter(|file| file.path().extension().is_some_and(|end| end == "term")).count()
        };
        Vec::from_iter((1..8).map(count))
    };
    assert_eq!(dictionaries(0), dictionaries(u64::MAX));
}

#[test]
fn the_index_waits_during_a_burst_but_not_for_ever() {
    let mut store = draw::team();
    store.catch_up();
    import(&mut store, 1..1_101, |_| "hay".into());
    assert!(!store.index_after(1));
    assert!(!store.index_lags(), "a search scans the rest at once");
    import(&mut store, 2_000..12_001, |_| "hay".into());
    assert!(store.index_lags());
    assert!(store.index_after(121));
    assert!(!store.index_lags());
}

#[test]
fn the_index_of_another_directory_or_of_a_replaced_store_is_not_used() {
    let (mut store, mut batch) = (draw::team(), WriteBatch::default());
    store.catch_up();
    store.restart("theirs");
    assert!(!store.index_after(1));
    store.catch_up();
    revisions::lose_all(&&store.tables, &mut batch).expect("reads");
    store.write(batch);
    assert!(!store.index_after(1));
    store.catch_up();
}

#[test]
fn r35_after_erasing_no_segment_on_the_disk_has_a_deleted_word() {
    let (mut store, ada) = (draw::team(), UserName::new("ada").expect("a name"));
    import(&mut store, 1..300, |_| "hay".into());
    let post = Post { channel: draw::channel(0), text: Text::new("needle").expect("a text"), create_channel: false };
    store.apply(vec![(ada.clone(), post.into())]);
    store.catch_up();
    // A dictionary is compressed, so only the library can read it.
    let has_words = |store: &Store| {
        let searcher = tantivy::Index::open(files::Files(store.folder()))
            .and_then(|index| index.reader())
            .expect("opens")
            .searcher();
        let files = store.folder().read_dir().expect("a folder").flatten();
        let dictionaries = files.filter(|file| file.path().extension().is_some_and(|kind| kind == "term"));
        assert_eq!(dictionaries.count(), searcher.segment_readers().len());
        let field = searcher.schema().get_field("terms").expect("a field");
        ["hay", "needle"].map(|word| searcher.doc_freq(&tantivy::Term::from_field_text(field, word)).expect("read") > 0)
    };
    store.apply(vec![(ada, DeleteMessage { id: store.last }.into())]);
    assert_eq!(has_words(&store), [true, true]);
    store.erase();
    assert_eq!(has_words(&store), [true, false]);
}
