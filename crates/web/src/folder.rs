//! Lists the files of the web app's folder. The build script shares this file, so a build and a served folder agree.

use std::io;
use std::path::{Path, PathBuf};

/// Each file that browsers may get: its name below `root`, with slashes, and its path. Sorted by name.
pub fn files(root: &Path) -> io::Result<Vec<(String, PathBuf)>> {
    let mut found = Vec::new();
    let mut folders = vec![(String::new(), root.to_owned())];
    while let Some((prefix, folder)) = folders.pop() {
        for entry in std::fs::read_dir(folder)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            if entry.file_type()?.is_dir() {
                folders.push((format!("{prefix}{name}/"), entry.path()));
            } else if !name.starts_with('.') && ![".test.js", ".d.ts", ".md"].iter().any(|end| name.ends_with(end)) {
                found.push((format!("{prefix}{name}"), entry.path()));
            }
        }
    }
    found.sort();
    Ok(found)
}
