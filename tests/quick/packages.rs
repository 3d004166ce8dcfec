//! Published artifacts are complete: each crate's package has its licences, and the image is built from every crate.

use crate::repository::{read, root};
use std::path::Path;

/// The folders of the workspace's other crates.
fn members() -> Vec<String> {
    let folders = std::fs::read_dir(root().join("crates")).expect("the folder of the crates");
    let names = folders.map(|entry| format!("crates/{}", entry.expect("an entry").file_name().display()));
    let members: Vec<_> = names.chain(["actors".to_owned()]).collect();
    assert!(members.len() >= 2, "{members:?}");
    members
}

#[test]
fn each_crate_has_the_licence_files() {
    for member in members() {
        for name in ["LICENSE-MIT", "LICENSE-APACHE"] {
            let path = Path::new(&member).join(name);
            let text = std::fs::read_to_string(root().join(&path)).unwrap_or_default();
            assert!(text == read(name), "{} is missing. Run: ln -sr {name} {}", path.display(), path.display());
        }
    }
}

#[test]
fn each_crate_that_another_needs_has_a_version() {
    for line in read("Cargo.toml").lines().filter(|line| line.contains("path = ") && line.contains('{')) {
        assert!(line.contains("version = "), "`cargo package` needs a version beside the path: {line}");
    }
}

/// Without `--locked`, the program gets untested versions of its dependencies.
#[test]
fn each_documented_installation_is_locked() {
    let pages = ["README.md", "docs/start/install.md", "docs/operate/separate-processes.md"].map(read).concat();
    let commands: Vec<_> = pages.lines().filter(|line| line.contains("cargo install ")).collect();
    assert!(commands.len() >= 2 && commands.iter().all(|line| line.contains("--locked")), "{commands:#?}");
}

#[test]
fn the_image_is_built_from_each_crate() {
    let context = read(".dockerignore");
    for member in members() {
        let line = format!("!{}", member.split('/').next().unwrap_or_default());
        assert!(context.lines().any(|found| found == line), ".dockerignore leaves {member} out. Add the line {line}");
    }
}
