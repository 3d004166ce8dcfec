//! The folder of the installed service. Its unit is the only record of it.

use crate::SetupError;
use crate::flags::Machine;
use crate::folder::Folder;
use std::path::{Path, PathBuf};

pub const UNIT_FILE: &str = "/etc/systemd/system/lockstep.service";

pub(crate) fn folder() -> Option<Folder> {
    folder_in(&std::fs::read_to_string(UNIT_FILE).ok()?).map(Folder)
}

/// Undoes the quoting that `lockstep service` writes.
fn folder_in(unit: &str) -> Option<PathBuf> {
    let start = unit.lines().find_map(|line| line.strip_prefix("ExecStart="))?;
    let (mut signs, mut path) = (start.split_once(" --dir \"")?.1.chars(), String::new());
    loop {
        path.push(match signs.next()? {
            '"' => break,
            '\\' => signs.next().filter(char::is_ascii_punctuation)?,
            doubled @ ('%' | '$') => signs.next().filter(|next| *next == doubled)?,
            sign => sign,
        });
    }
    Some(path.into())
}

/// A machine has one service, so another folder would take the team's server off the network.
pub fn refuse_other_folder(flags: &Machine) -> Result<(), SetupError> {
    match folder() {
        Some(old) if old.has_server() && old.0.canonicalize().ok() != flags.folder().0.canonicalize().ok() => {
            Err(SetupError(format!(
                "the service has its server in {}. Nothing was changed. Leave --dir out. \
                 To replace that server, first run `systemctl disable --now lockstep`, and delete {UNIT_FILE}",
                old.0.display()
            )))
        }
        None if flags.dir.is_none() && Path::new(UNIT_FILE).exists() => {
            Err(SetupError(format!("the server's folder cannot be read from {UNIT_FILE}. Name it with --dir")))
        }
        Some(_) | None => Ok(()),
    }
}

/// An upgrade must not found an empty team because a disk is not mounted.
pub fn refuse_lost_folder(flags: &Machine) -> Result<(), SetupError> {
    folder().filter(|old| flags.dir.is_none() && !old.has_server()).map_or(Ok(()), |old| {
        Err(SetupError(format!(
            "the service's folder {} has no server. Mount its disk. For a new or moved server, name the folder with --dir",
            old.0.display()
        )))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_folder_is_read_exactly_or_not_at_all() {
        let read =
            |dir: &str| folder_in(&format!("[Service]\nExecStart=\"/bin/lockstep\" serve --dir {dir} --existing"));
        assert_eq!(read(r#""/a \"b\" \\ 5%% $$c""#), Some(PathBuf::from(r#"/a "b" \ 5% $c"#)));
        for unclear in ["/a", "\"/a", "\"%h/a\"", r#""/a\x20b""#] {
            assert_eq!(read(unclear), None, "{unclear}");
        }
    }
}
