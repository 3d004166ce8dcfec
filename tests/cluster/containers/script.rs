//! `docker/test.sh` on a machine that lacks its tools: it says so at once, and builds nothing.

use std::os::unix::fs::symlink;
use std::path::Path;
use std::process::Command;

/// Runs a script with these tools and no others, and returns what it says before it fails.
fn complaint(script: &str, arguments: &[&str], tools: &[&str]) -> String {
    let folder = tempfile::tempdir().expect("a directory");
    for tool in tools {
        let place = ["/usr/bin", "/bin"].iter().map(|folder| Path::new(folder).join(tool)).find(|path| path.exists());
        symlink(place.expect(tool), folder.path().join(tool)).expect("a link");
    }
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("docker").join(script);
    let mut command = Command::new("/bin/bash");
    let output = command.arg(script).args(arguments).env("PATH", folder.path()).output().expect("it ends");
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    String::from_utf8_lossy(&output.stderr).into_owned()
}

#[test]
fn missing_tools_are_named_before_anything_is_built() {
    let said = complaint("test.sh", &["dev"], &["dirname"]);
    assert!(said.starts_with("docker/test.sh: missing: docker cargo strip docker-compose-plugin. On Debian"), "{said}");
}

#[test]
fn without_a_registry_debootstrap_is_asked_for() {
    let said = complaint("base-image.sh", &["lockstep-test:none"], &["timeout"]);
    assert!(said.ends_with("Run: apt-get install debootstrap\n"), "{said}");
}
