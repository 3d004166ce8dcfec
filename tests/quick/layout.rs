//! The top level shows the design, and the ordinary commands do not depend on the test laboratory.

use crate::repository;
use std::collections::BTreeSet;

#[test]
fn the_top_level_has_eight_folders() {
    let folders = repository::files().iter().filter_map(|path| Some(path.split_once('/')?.0));
    let names = Vec::from_iter(BTreeSet::from_iter(folders.filter(|name| !name.starts_with('.'))));
    assert_eq!(names, ["actors", "config", "crates", "docker", "docs", "src", "tests", "tools"]);
}

#[test]
fn only_the_demo_the_company_and_the_list_of_commands_use_the_lab() {
    let users = repository::below("src").filter(|path| repository::read(path).contains("lockstep_lab"));
    let users = users.filter_map(|path| path.strip_prefix("src/"));
    let users = Vec::from_iter(users.filter(|path| !path.starts_with("cli/lab/")));
    // `mod.rs` hands `bench` and `drill` to the lab, and `error.rs` takes its errors.
    assert_eq!(users, ["cli/common/error.rs", "cli/mod.rs"], "use `lockstep_console`");
}
