//! Uploads during a rolling upgrade, in which old and new processes send the bytes of files to each other.

use super::finish::finish_the_upgrade;
use super::rolling::{End, Rolling};
use crate::support::files::{Uploader, wait_until_disks_have_only};
use crate::support::process::Release::{self, Today};
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

const FILE_BYTES: usize = 1_500_000;
const UPLOAD_PAUSE: Duration = Duration::from_millis(500);

pub fn reach_every_disk_at_each_step(old: Release) {
    let mut rolling = Rolling::start(old);
    let uploader = Uploader::of(&rolling.cluster);
    let (end, ended) = mpsc::channel::<()>();
    let uploads = std::thread::spawn(move || {
        let mut files = Vec::new();
        while ended.recv_timeout(UPLOAD_PAUSE) == Err(RecvTimeoutError::Timeout) {
            files.push(uploader.post(FILE_BYTES));
            uploader.downloads(&files[files.len() - 1..]);
        }
        files
    });

    for release in [Today, old, Today] {
        rolling.replace_all(release, End::Stopped);
    }
    finish_the_upgrade(&rolling.cluster);
    drop(end);

    let files = uploads.join().expect("no upload fails");
    assert!(files.len() > 3, "the uploads ran beside the upgrade");
    wait_until_disks_have_only(&mut rolling.cluster, &files);
    Uploader::of(&rolling.cluster).downloads(&files);
    rolling.finish();
}
