//! Excludes Lockstep's services from the automatic restarts of needrestart.
//!
//! Ubuntu runs needrestart after each apt transaction, and it restarts every service whose program or libraries were
//! replaced. That bypasses the coordination of `lockstep service restart`, so a bad update could stop all machines at
//! once. The Debian package creates the same file, and deletes it when it is purged.

use lockstep_console::output::complain;
use std::io;
use std::path::Path;

const FILE: &str = "/etc/needrestart/conf.d/lockstep.conf";
const RULE: &str = include_str!("needrestart.conf");

/// Also acts on a machine without needrestart, which may be installed later. A failure is only a warning, because the
/// services run without the rule.
pub fn exclude_services() {
    if let Err(error) = create_if_missing(Path::new(FILE)) {
        complain(format_args!(
            "lockstep: cannot create {FILE}: {error}. If needrestart is installed, exclude Lockstep's services from it"
        ));
    }
}

fn create_if_missing(file: &Path) -> io::Result<()> {
    if file.symlink_metadata().is_ok() {
        return Ok(());
    }

    if let Some(folder) = file.parent() {
        std::fs::create_dir_all(folder)?;
    }
    std::fs::write(file, RULE)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rule_is_created_with_its_folder_and_an_edited_one_is_kept() {
        let root = tempfile::tempdir().expect("a folder");
        let file = root.path().join("needrestart/conf.d/lockstep.conf");

        create_if_missing(&file).expect("created");
        assert_eq!(std::fs::read_to_string(&file).expect("readable"), RULE);

        std::fs::write(&file, "# edited\n").expect("written");
        create_if_missing(&file).expect("kept");
        assert_eq!(std::fs::read_to_string(&file).expect("readable"), "# edited\n");
    }
}
