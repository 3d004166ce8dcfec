//! Backups and exports hold the files that lie beside the store.

use crate::support::accounts::operator;
use crate::support::files::{Uploader, wait_until_disks_have_only};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use std::io::Read;

#[test]
fn a_chain_of_backups_restores_exactly_the_files_of_its_end() {
    let mut cluster = Cluster::ready(SMALL_WITH_EDITS);
    let uploader = Uploader::of(&cluster);
    let [whole, changes] = ["whole", "changes"].map(|name| cluster.path(name).to_string_lossy().into_owned());
    let [kept, deleted] = [uploader.post(2_500_000), uploader.post(10)];
    operator(&cluster, &["backup", &whole]);
    let [later, passing] = [uploader.post(1 << 20), uploader.post(20)];
    uploader.delete(&deleted.message);
    uploader.delete(&passing.message);
    operator(&cluster, &["backup", &changes, "--since", &whole]);
    assert!(std::fs::metadata(&changes).expect("a file").len() < 1_200_000, "it has only the new file");

    cluster.kill_all();
    cluster.wipe(1);
    operator(&cluster, &["restore", &whole, &changes]);
    cluster.node(1).start();
    cluster.gateways[0].start();
    let files = [kept, later];
    uploader.downloads(&files);
    wait_until_disks_have_only(&mut cluster, &files);
}

#[test]
fn an_export_has_the_bytes_of_a_file() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let file = Uploader::of(&cluster).post(2_500_000);
    let path = cluster.path("export.zip");
    operator(&cluster, &["export", "slack", &path.to_string_lossy()]);
    let mut archive = zip::ZipArchive::new(std::fs::File::open(path).expect("a file")).expect("an archive");
    let mut contents = (0..archive.len()).map(|number| {
        let mut content = String::new();
        archive.by_index(number).expect("an entry").read_to_string(&mut content).expect("a text");
        content
    });
    assert!(contents.any(|content| content == file.content));
}
