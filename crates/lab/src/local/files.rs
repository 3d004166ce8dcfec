//! Writes and deletes the files of a demo. `layout.rs` defines their paths and the settings.

use super::layout::{Layout, Member, member_of};
use std::io;
use std::path::Path;

impl Layout {
    pub fn write_configs(&self) -> io::Result<()> {
        self.members.iter().try_for_each(|member| self.write_config(member))
    }

    /// Refuses to overwrite a file that no demo wrote.
    pub fn write_config(&self, member: &Member) -> io::Result<()> {
        if std::fs::metadata(&member.config).is_ok_and(|file| file.len() > 0) && !is_of_a_demo(&member.config) {
            let reason = format!("{} was not written by a demo; take another --dir", member.config.display());
            return Err(io::Error::other(reason));
        }
        member.config.parent().map_or(Ok(()), std::fs::create_dir_all)?;
        std::fs::write(&member.config, self.config_text(member))
    }

    /// Deletes the files of an earlier demo of any size, and nothing else.
    pub fn clear(&self) -> io::Result<()> {
        let folders = names_in(&self.dir)?;
        for name in folders.iter().filter(|name| member_of(name).is_some()) {
            let data = self.data_dir(name);
            if data.exists() {
                std::fs::remove_dir_all(data)?;
            }
            remove_if_there(&self.log(name))?;
            remove_if_there(&self.pid(name))?;
            let _ = std::fs::remove_dir(self.dir.join(name)); // It stays if other files are in it.
        }
        let config = self.dir.join("config");
        for name in if config.is_dir() { names_in(&config)? } else { Vec::new() } {
            let path = config.join(&name);
            if name.strip_suffix(".toml").is_some_and(|name| member_of(name).is_some()) && is_of_a_demo(&path) {
                std::fs::remove_file(path)?;
            }
        }
        let _ = std::fs::remove_dir(config);
        remove_if_there(&self.secret())
    }
}

fn names_in(folder: &Path) -> io::Result<Vec<String>> {
    let names = std::fs::read_dir(folder)?.map(|entry| Ok(entry?.file_name().into_string().ok()));
    names.filter_map(Result::transpose).collect()
}

fn remove_if_there(file: &Path) -> io::Result<()> {
    match std::fs::remove_file(file) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        _ => Ok(()),
    }
}

/// Whether these settings begin with the line that a demo writes.
fn is_of_a_demo(config: &Path) -> bool {
    let text = std::fs::read_to_string(config).unwrap_or_default();
    text.lines().next().is_some_and(|line| line.starts_with("# ") && line.contains(" of the demo"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fresh_deletes_what_is_ours_and_nothing_else() {
        let dir = tempfile::tempdir().expect("a directory");
        for ours in ["node-1/data", "gateway-12", "config", "node-x", "nodes"] {
            std::fs::create_dir_all(dir.path().join(ours)).expect("made");
        }
        for file in ["secret", "notes", "config/node-2.toml", "node-1/log", "node-1/notes"] {
            std::fs::write(dir.path().join(file), "x").expect("written");
        }
        let layout = Layout::new(dir.path(), 1, 1, 0);
        layout.write_configs().expect("written");
        layout.clear().expect("cleared");
        let left = |folder: &str| {
            let mut names = names_in(&dir.path().join(folder)).expect("read");
            names.sort();
            names
        };
        assert_eq!(left("."), ["config", "node-1", "node-x", "nodes", "notes"]);
        assert_eq!((left("config"), left("node-1")), (vec!["node-2.toml".to_owned()], vec!["notes".to_owned()]));
        let refused = Layout::new(dir.path(), 2, 1, 0).write_configs().expect_err("these settings are not its own");
        assert!(refused.to_string().contains("node-2.toml was not written by a demo"), "{refused}");
    }
}
