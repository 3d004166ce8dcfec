//! The checks that hold for the export of each program.
//!
//! Each record is counted once. An author comes before its messages, a thread's first message before its replies, and a
//! message before its files and marks. The nodes can decode each write.

use lockstep_chat::{ChannelName, IMPORT_ITEMS_MAX, Import, ImportedDetail};
use lockstep_import::export::{Earlier, Export};
use lockstep_import::report::{Mode, Report};
use lockstep_import::state::people::Directory;
use lockstep_import::steps::Step;
use std::collections::HashSet;

fn walk(mut export: Box<dyn Export>) -> (Report, Vec<Step>) {
    export.recognize(&Earlier::default()).expect("a first import contradicts no earlier one");
    let people = export.people();
    export.state().find_accounts(&people, Directory::default());

    let mut channels = Vec::new();
    for (number, source) in export.conversations().into_iter().enumerate() {
        let channel = ChannelName::new(&format!("channel-{number}")).expect("a name");
        export.state().ids.channels.insert(source.id, channel.clone());
        channels.push((source.name, Some(channel)));
    }

    let mut steps = vec![Step::People(std::mem::take(&mut export.state().people.new))];
    let report = export.run(&channels, &mut |step| {
        steps.push(step);
        Some(())
    });
    (report.expect("no step stops the walk"), steps)
}

/// Checks the import into an empty cluster, and returns its writes of messages.
pub fn checked_writes(export: Box<dyn Export>) -> Vec<Import> {
    let (mut report, steps) = walk(export);
    let mut people = HashSet::new();
    let mut messages = HashSet::new();
    let mut writes = Vec::new();

    for step in steps {
        match step {
            Step::People(new) => people.extend(new.into_iter().map(|person| person.user)),
            Step::Messages(write) => {
                let sent = postcard::to_vec(&write).expect("a write encodes");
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
            Step::Marks(write) => {
                assert!(write.marks.iter().all(|mark| messages.contains(&(write.channel.clone(), mark.0))))
            }
            Step::Attribute(_) | Step::Picture(..) | Step::Emoji(..) => {}
        }
    }
    assert!(report.adds_up(), "{report:?}");
    assert!(!report.lines(Mode::Import).concat().contains(char::is_control), "an archive cannot control the terminal");
    writes
}
