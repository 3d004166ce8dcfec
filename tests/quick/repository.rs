//! The files of the repository, as a fresh clone has them. The outputs of builds and the installed tools are not among them.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::sync::LazyLock;

pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

pub fn read(path: &str) -> String {
    std::fs::read_to_string(root().join(path)).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// Relative to the root. A new file counts before its commit, unless git ignores it.
pub fn files() -> &'static BTreeSet<String> {
    static FILES: LazyLock<BTreeSet<String>> = LazyLock::new(|| list(root()));
    &FILES
}

/// Whether the path is a file, or a folder with files.
pub fn has(path: &str) -> bool {
    files().contains(path) || has_folder(path)
}

pub fn has_folder(path: &str) -> bool {
    below(path).next().is_some()
}

/// The files in a folder and its subfolders, in order.
pub fn below(folder: &str) -> impl Iterator<Item = &'static String> {
    let prefix = format!("{}/", folder.trim_end_matches('/'));
    files().range(prefix.clone()..).take_while(move |path| path.starts_with(&prefix))
}

/// An empty repository asks the files `.gitignore` alone. So an unpacked archive gives the same list as a clone.
fn list(folder: &Path) -> BTreeSet<String> {
    let empty = tempfile::tempdir().expect("a folder");
    let git = |arguments: &[&str]| {
        let mut command = Command::new("git");
        command
            .current_dir(folder)
            .env("GIT_DIR", empty.path())
            .env("GIT_WORK_TREE", folder)
            .env_remove("GIT_INDEX_FILE");
        let output = command.args(arguments).output().expect("git starts; these tests need it");
        assert!(output.status.success(), "git {arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8_lossy(&output.stdout).into_owned()
    };

    git(&["init", "--quiet"]);
    let listed = git(&["ls-files", "-z", "--others", "--exclude-per-directory=.gitignore"]);
    listed.split_terminator('\0').map(str::to_owned).collect()
}

#[test]
fn ignored_files_are_no_part_of_the_repository() {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::create_dir_all(folder.path().join("target/tools/bin")).expect("made");
    for (path, text) in [(".gitignore", "/target\n"), ("new.md", ""), ("target/tools/bin/deno", "")] {
        std::fs::write(folder.path().join(path), text).expect("written");
    }

    assert_eq!(Vec::from_iter(list(folder.path())), [".gitignore", "new.md"]);
    assert!(has("README.md") && has("tests/quick") && has("tests/quick/") && !has("tests/qui") && !has("target"));
}
