//! The top level shows the design, and the ordinary commands do not depend on the test laboratory.

use std::path::{Path, PathBuf};

/// The Rust files below a folder, with their texts.
fn sources(folder: &Path) -> Vec<(PathBuf, String)> {
    let read = |path: PathBuf| match path.extension() {
        _ if path.is_dir() => sources(&path),
        Some(ending) if ending == "rs" => vec![(path.clone(), std::fs::read_to_string(path).expect("a text"))],
        Some(_) | None => Vec::new(),
    };
    std::fs::read_dir(folder).expect("a folder").flat_map(|entry| read(entry.expect("an entry").path())).collect()
}

fn src() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

#[test]
fn the_top_level_has_eight_folders() {
    let entries = std::fs::read_dir(env!("CARGO_MANIFEST_DIR")).expect("the root");
    let folders = entries.map(|entry| entry.expect("an entry")).filter(|entry| entry.path().is_dir());
    let mut names: Vec<_> = folders.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
    // Builds and the demo write the last two kinds.
    names.retain(|name| !name.starts_with('.') && name != "target" && !name.starts_with("lockstep-"));
    names.sort();
    assert_eq!(names, ["actors", "config", "crates", "docker", "docs", "src", "tests", "tools"]);
}

#[test]
fn only_the_demo_the_company_and_the_list_of_commands_use_the_lab() {
    let users = sources(&src()).into_iter().filter(|(_, text)| text.contains("lockstep_lab"));
    let mut users: Vec<_> = users.map(|(path, _)| path.strip_prefix(src()).expect("in src").to_owned()).collect();
    users.sort();
    // `mod.rs` hands `bench`, `drill` and `sim` to the lab, and `failure.rs` takes its errors.
    assert_eq!(
        users,
        ["cli/common/failure.rs", "cli/lab/company.rs", "cli/lab/demo/earlier.rs", "cli/lab/demo.rs", "cli/mod.rs"]
            .map(PathBuf::from),
        "use `lockstep_console`"
    );
}
