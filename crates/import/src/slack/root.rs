//! Finds Slack's export among the files of an archive.

use crate::files::Files;
use crate::unreadable::Unreadable;
use std::path::Path;

/// The file that every export has.
pub(super) const CHANNELS: &str = "channels.json";

/// The files below the folder of `channels.json`.
pub(super) fn open(path: &Path) -> Result<Files, Unreadable> {
    let files = Files::open(path)?;
    let root = root_of(&files)?;
    Ok(files.below(&root))
}

/// The folder of the one `channels.json`, with a slash at its end. Empty for the top folder.
fn root_of(files: &Files) -> Result<String, Unreadable> {
    let is_there = |wanted: &str| files.paths().any(|name| name.rsplit('/').next() == Some(wanted));
    let roots: Vec<_> = files.paths().filter_map(|name| name.strip_suffix(CHANNELS)).collect();
    let mut roots = roots.into_iter().filter(|root| root.is_empty() || root.ends_with('/'));
    match (roots.next(), roots.next()) {
        _ if is_there("org_users.json") => Err(Unreadable::Organisation),
        (Some(root), None) => Ok(root.to_owned()),
        (Some(one), Some(other)) => Err(Unreadable::Several(one.to_owned(), other.to_owned())),
        (None, _) if is_there("import.jsonl") => Err(Unreadable::OfMattermost),
        (None, _) if files.paths().any(|name| name.to_ascii_lowercase().ends_with(".zip")) => Err(Unreadable::InnerZip),
        (None, _) if files.paths().any(|name| name.ends_with(".txt")) => Err(Unreadable::Other(
            "It looks like the text export of one user: ask Slack for the export of the workspace, as JSON",
        )),
        (None, _) => {
            Err(Unreadable::Other("In Slack, an owner exports the workspace under Settings, Import/Export Data"))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::tests::packed;
    use std::fs;

    fn names(files: &Files) -> Vec<&str> {
        files.paths().collect()
    }

    #[test]
    fn an_archive_that_was_packed_again_is_the_same() {
        let folder = tempfile::tempdir().expect("a folder");
        let path = packed(
            folder.path(),
            &[
                ("Acme export/channels.json", b"\xef\xbb\xbf[]"),
                ("Acme export/general\\2024-01-02.json", b"[]"),
                ("Acme export/.DS_Store", b"x"),
                ("__MACOSX/Acme export/._channels.json", b"x"),
            ],
        );
        let mut files = open(&path).expect("an archive");
        assert_eq!((names(&files), files.passed_over), (vec!["channels.json", "general/2024-01-02.json"], 0));
        assert_eq!(files.read("channels.json").as_deref(), Some("[]"));
    }

    #[test]
    fn a_name_is_the_same_with_and_without_the_flag_for_utf_8() {
        let folder = tempfile::tempdir().expect("a folder");
        let day = "\u{6280}\u{8853}/2024-01-02.json";
        let path = packed(folder.path(), &[("channels.json", b"[]"), (day, b"[]")]);
        let flagged = fs::read(&path).expect("bytes");
        let mut bare = flagged.clone();
        for (header, flags_at) in [(b"PK\x03\x04", 6), (b"PK\x01\x02", 8)] {
            let found: Vec<_> =
                bare.windows(4).enumerate().filter(|(_, bytes)| bytes == header).map(|(at, _)| at).collect();
            found.into_iter().for_each(|at| bare[at + flags_at + 1] &= !0x08);
        }
        assert_ne!(bare, flagged);
        for bytes in [flagged, bare] {
            fs::write(&path, bytes).expect("written");
            let files = open(&path).expect("an archive");
            assert_eq!(names(&files), ["channels.json", day]);
        }
    }

    #[test]
    fn another_kind_of_file_is_refused_with_the_next_step() {
        let folder = tempfile::tempdir().expect("a folder");
        let refused = |files: &[(&str, &[u8])]| open(&packed(folder.path(), files)).err().expect("refused").to_string();
        assert!(refused(&[("general/a.txt", b"x")]).contains("text export of one user"));
        assert!(
            refused(&[("org_users.json", b"[]"), ("channels.json", b"[]"), ("teams/a/channels.json", b"[]")])
                .contains("organisation")
        );
        assert!(refused(&[("a/channels.json", b"[]"), ("b/channels.json", b"[]")]).contains("in a/ and in b/"));
        let whole = fs::read(packed(folder.path(), &[("channels.json", &b"[]".repeat(1_000))])).expect("bytes");
        let cut = folder.path().join("cut.zip");
        fs::write(&cut, &whole[..whole.len() - 100]).expect("written");
        assert!(matches!(open(&cut), Err(Unreadable::Zip)));
        fs::write(&cut, "<html>Sign in</html>").expect("written");
        assert!(matches!(open(&cut), Err(Unreadable::Zip)));
    }
}
