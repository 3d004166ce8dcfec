//! Fuzzes Slack's export archive. The input is a zip, or else files: each begins with `==`, its name and a line break.
//!
//! Each record is counted once. An author comes before its messages, a thread's first message before its replies, and a
//! message before its files. The nodes can decode each write. An archive that was packed again gives the same import.

#![no_main]

use libfuzzer_sys::fuzz_target;
use lockstep_import::export::Export;
use lockstep_import::report::{Mode, Report};
use lockstep_import::slack::walk::Walk;
use lockstep_import::state::people::Directory;
use lockstep_import::steps::Step;
use lockstep_chat::{ChannelName, IMPORT_ITEMS_MAX, Import, ImportedDetail};
use std::collections::{BTreeMap, HashSet};
use std::io::{Cursor, Write};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

/// A zip with the files of the input, each below `folder`.
fn packed(text: &str, folder: &str) -> Option<Vec<u8>> {
    let files: BTreeMap<_, _> = text.split("==").filter_map(|file| file.split_once('\n')).collect();
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in files {
        let options = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
        zip.start_file(format!("{folder}{name}"), options).ok()?;
        zip.write_all(content.as_bytes()).ok()?;
    }
    Some(zip.finish().ok()?.into_inner())
}

fn walk(zip: &[u8]) -> Option<(Report, Vec<Step>)> {
    let mut file = tempfile::NamedTempFile::new().expect("a file");
    file.write_all(zip).expect("written");
    let mut walk = Walk::open(file.path()).ok()?;
    let people = walk.people();
    walk.state.find_accounts(&people, Directory::default());
    let mut channels = Vec::new();
    for (number, source) in walk.conversations().into_iter().enumerate() {
        let channel = ChannelName::new(&format!("channel-{number}")).expect("a name");
        walk.state.ids.channels.insert(source.id, channel.clone());
        channels.push((source.name, Some(channel)));
    }
    let mut steps = vec![Step::People(std::mem::take(&mut walk.state.people.new))];
    let report = Box::new(walk).run(&channels, &mut |step| {
        steps.push(step);
        Some(())
    });
    Some((report.expect("no step stops the walk"), steps))
}

/// Checks the import of an archive, and returns its writes. None if the archive is refused.
fn import(zip: &[u8]) -> Option<Vec<Import>> {
    let (mut report, steps) = walk(zip)?;
    let (mut people, mut messages, mut writes) = (HashSet::new(), HashSet::new(), Vec::new());
    for step in steps {
        match step {
            Step::People(new) => people.extend(new.into_iter().map(|person| person.user)),
            Step::Messages(write) => {
                let sent = postcard::to_stdvec(&write).expect("a write encodes");
                assert_eq!(postcard::from_bytes(&sent).as_ref(), Ok(&write));
                for message in &write.messages {
                    assert!(people.contains(&message.user), "the author of {message:?} has no account");
                    for detail in &message.with {
                        if let ImportedDetail::Reply { first, .. } = detail {
                            assert!(messages.contains(&(write.channel.clone(), *first)), "{message:?} has no thread");
                        }
                    }
                    messages.insert((write.channel.clone(), message.posted_at));
                    report.new += 1;
                }
                writes.push(write);
            }
            Step::Bare(channel, all) => assert!(all.len() <= IMPORT_ITEMS_MAX, "{channel}"),
            Step::File(channel, upload, _) => assert!(messages.contains(&(channel, upload.posted_at)), "{upload:?}"),
            Step::Marks(_) | Step::Attribute(_) | Step::Picture(..) | Step::Emoji(..) => panic!("Slack exports none"),
        }
    }
    assert!(report.adds_up(), "{report:?}");
    assert!(!report.lines(Mode::Import).concat().contains(char::is_control), "an archive cannot control the terminal");
    Some(writes)
}

fuzz_target!(|data: &[u8]| {
    if data.starts_with(b"PK") {
        import(data);
    } else if let [Some(plain), Some(nested)] =
        ["", "Export/"].map(|folder| packed(&String::from_utf8_lossy(data), folder))
    {
        assert_eq!(import(&plain), import(&nested));
    }
});
