//! A backup or an export removes the drafts of killed commands, and never that of a running one.

use crate::support::harness::{Cluster, SMALL};
use crate::support::process::Release;
use crate::support::site::Ended;
use lockstep::drafts::{self, WorkFolder};
use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::Command;

#[test]
fn the_next_backup_or_export_removes_only_the_drafts_of_killed_ones() {
    let cluster = Cluster::ready(SMALL);
    cluster.post("general", "hello");
    let place = cluster.path("place");
    fs::create_dir(&place).expect("a folder");

    let mut running_backup = drafts::file_beside(&place.join("running.backup")).expect("a draft");
    running_backup.write_all(b"LOCKSTEP BACKUP 2\n").expect("written");
    let running_export = WorkFolder::beside(&place.join("running.zip")).expect("a draft");
    let [starting, notes, own_folder] =
        ["lockstep-unfinished-Start1", "lockstep-unfinished-notes.txt", "lockstep-export-2030"]
            .map(|name| place.join(name));
    fs::write(&starting, "").and_then(|()| fs::write(&notes, "mine")).expect("written");
    fs::create_dir_all(own_folder.join("store")).expect("a folder");
    let others = [running_backup.path(), running_export.path(), &starting, &notes, &own_folder];

    for command in [&["backup", "next.backup"][..], &["export", "jsonl", "next.jsonl"]] {
        let killed = [place.join("lockstep-unfinished-a1B2c3"), place.join("lockstep-export-a1B2c3")];
        fs::write(&killed[0], "LOCKSTEP BACKUP 2\n").expect("written");
        fs::create_dir_all(killed[1].join("store")).expect("a folder");
        fs::write(killed[1].join("unfinished.lock"), "").expect("written");

        let mut next = Command::new(Release::Today.binary());
        next.args(command).arg("--config").arg(cluster.path("node-1.toml")).current_dir(&place);
        Ended::of(&mut next).is(0, &["removed"]);

        assert_eq!(killed.map(|draft| draft.exists()), [false; 2], "{command:?}");
        assert_eq!(others.map(Path::exists), [true; 5], "{command:?}");
    }
}
