//! The program stays small, and its ordinary commands do not depend on the test laboratory.

use std::path::{Path, PathBuf};

/// More code belongs into a crate of its own.
const SRC_LINES_MAX: usize = 12_000;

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
fn the_program_is_a_small_layer_over_the_crates() {
    let lines: usize = sources(&src()).iter().map(|(_, text)| text.lines().count()).sum();
    assert!((1..=SRC_LINES_MAX).contains(&lines), "src has {lines} lines; move a whole job into a crate");
}

#[test]
fn only_the_demo_the_company_and_the_list_of_commands_use_the_lab() {
    let users = sources(&src()).into_iter().filter(|(_, text)| text.contains("lockstep_lab"));
    let mut users: Vec<_> = users.map(|(path, _)| path.strip_prefix(src()).expect("in src").to_owned()).collect();
    users.sort();
    // `mod.rs` hands `bench`, `drill` and `sim` to the lab.
    assert_eq!(
        users,
        ["cli/company.rs", "cli/demo/earlier.rs", "cli/demo.rs", "cli/mod.rs"].map(PathBuf::from),
        "use `lockstep_console`"
    );
}
