//! Finds the settings file of an operator's command: `--config`, else `LOCKSTEP_CONFIG`, else the default places.
//!
//! A command never guesses between two clusters or two processes. It names a file that `--config` did not name on the
//! standard error, before it acts: `sudo` drops the variable, and a forgotten variable may name another cluster.

use super::CommandError;
use clap::Args;
use lockstep_console::output::complain;
use lockstep_console::{expand_path, typed_path};
use lockstep_setup::folder::{Folder, INSTALLED};
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Once;

pub use lockstep_setup::folder::SETTINGS_FILE;

const VARIABLE: &str = "LOCKSTEP_CONFIG";
/// The default folder of `lockstep demo`.
const DEMO: &str = "lockstep-data";

// The flag of a command that works with the settings of any process. A doc comment would become the command's help.
#[derive(Debug, Args)]
pub struct SettingsFile {
    /// The settings of any node or gateway, for the seeds and the secret [default: LOCKSTEP_CONFIG, else a process in
    /// /var/lib/lockstep, or the demo in ./lockstep-data]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: Option<PathBuf>,
}

impl SettingsFile {
    pub fn find(&self) -> Result<PathBuf, CommandError> {
        find(self.config.as_deref(), Wanted::Cluster)
    }

    /// Whether the flag or the variable names a file.
    pub fn is_named(&self) -> bool {
        self.config.is_some() || is_variable_set()
    }
}

/// The settings that a command needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wanted {
    /// Those of any process of the cluster.
    Cluster,
    /// Those of the only process of this machine.
    Process,
    /// Those of the only data node of this machine.
    DataNode,
    /// Those of the only gateway of this machine.
    Gateway,
}

pub fn is_variable_set() -> bool {
    variable().is_some()
}

fn variable() -> Option<PathBuf> {
    std::env::var_os(VARIABLE).filter(|path| !path.is_empty()).map(PathBuf::from)
}

pub fn find(flag: Option<&Path>, wanted: Wanted) -> Result<PathBuf, CommandError> {
    /// Some commands connect twice.
    static SAID: Once = Once::new();
    let (file, origin) = match (flag, variable()) {
        (Some(file), _) => return Ok(file.to_owned()),
        (None, Some(file)) => (named_by_variable(file)?, format!(", from {VARIABLE}")),
        (None, None) => (in_usual_places(wanted)?, String::new()),
    };
    SAID.call_once(|| complain(format_args!("lockstep: using the settings {}{origin}", file.display())));
    Ok(file)
}

fn in_usual_places(wanted: Wanted) -> Result<PathBuf, CommandError> {
    SearchPaths { server: Folder::usual(), installed: INSTALLED.as_ref(), demo: DEMO.as_ref() }.find(wanted)
}

/// Whether this user has a folder of `lockstep serve`, and no other cluster in the usual places.
pub fn finds_only_a_server() -> bool {
    in_usual_places(Wanted::Cluster).is_ok_and(|file| file == Folder::usual().settings())
}

fn named_by_variable(file: PathBuf) -> Result<PathBuf, CommandError> {
    let file = expand_path(file).map_err(|reason| CommandError::usage(format!("variable {VARIABLE}: {reason}")))?;
    let problem = match file.metadata() {
        Ok(found) if found.is_dir() => "is a folder",
        Err(error) if error.kind() == ErrorKind::NotFound => "does not exist",
        Ok(_) | Err(_) => return Ok(file),
    };
    let next = "Set it to the settings file of a node or gateway, or unset it";
    Err(CommandError::usage(format!("variable {VARIABLE} names {}, which {problem}. {next}", file.display())))
}

struct SearchPaths<'a> {
    server: Folder,
    /// It has a folder for each process of `lockstep init`.
    installed: &'a Path,
    demo: &'a Path,
}

impl SearchPaths<'_> {
    fn find(&self, wanted: Wanted) -> Result<PathBuf, CommandError> {
        let (mut found, is_denied) = self.installed();
        match wanted {
            Wanted::Cluster => found = found.into_iter().take(1).chain(self.demo()).collect(),
            Wanted::Process => {}
            Wanted::DataNode => found.retain(|file| is_of_data_node(file)),
            Wanted::Gateway => found.retain(|file| !is_of_data_node(file)),
        }
        found.extend(self.server.has_server().then(|| self.server.settings()));
        let next = format!("Name the file with --config FILE, or in {VARIABLE}");
        match &found[..] {
            [file] => Ok(file.clone()),
            [] => {
                let rights = if is_denied { "Some folders there cannot be read: use sudo. " } else { "" };
                let tried = self.tried(wanted);
                Err(CommandError::usage(format!(
                    "found no settings: {VARIABLE} is not set, and {tried}. {rights}{next}"
                )))
            }
            several => {
                let files: Vec<_> = several.iter().map(|file| file.display().to_string()).collect();
                Err(CommandError::usage(format!("found several settings: {}. {next}", files.join(" and "))))
            }
        }
    }

    fn tried(&self, wanted: Wanted) -> String {
        let (installed, demo) = (self.installed.display(), self.demo.display());
        match wanted {
            Wanted::Cluster => format!("there is no {installed}/*/{SETTINGS_FILE}, and no demo of yours in {demo}"),
            Wanted::Process => format!("there is no {installed}/*/{SETTINGS_FILE}"),
            Wanted::DataNode => format!("there is no {installed}/node-*/{SETTINGS_FILE}"),
            Wanted::Gateway => format!("there is no {installed}/gateway-*/{SETTINGS_FILE}"),
        }
    }

    /// The settings of the installed processes, data nodes first, and whether rights were missing to see all of them.
    fn installed(&self) -> (Vec<PathBuf>, bool) {
        let mut is_denied = false;
        let mut note = |error: std::io::Error| is_denied |= error.kind() == ErrorKind::PermissionDenied;
        let folders = std::fs::read_dir(self.installed).map_err(&mut note).into_iter().flatten().flatten();
        let files = folders.map(|folder| folder.path().join(SETTINGS_FILE));
        let mut files: Vec<_> = files.filter(|file| file.metadata().map_err(&mut note).is_ok()).collect();
        files.sort_by_key(|file| (!is_of_data_node(file), file.clone()));
        (files, is_denied)
    }

    /// The folder must belong to this user. Settings from a stranger could send any readable file to the stranger's
    /// server, as the secret.
    fn demo(&self) -> Option<PathBuf> {
        let owner = self.demo.symlink_metadata().ok()?.uid();
        let me = std::fs::metadata("/proc/self").ok()?.uid();
        Some(self.demo.join(SETTINGS_FILE)).filter(|file| owner == me && file.exists())
    }
}

/// `lockstep init` names the folder of a data node `node-ID`.
fn is_of_data_node(file: &Path) -> bool {
    file.parent().and_then(Path::file_name).is_some_and(|name| name.as_encoded_bytes().starts_with(b"node-"))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Searches a machine with settings in these folders. Paths in the result are relative to the machine's root.
    fn search(folders: &[&str], wanted: Wanted) -> Result<String, String> {
        let root = tempfile::tempdir().expect("a folder");
        std::fs::create_dir_all(root.path().join("lib/authority")).expect("made");
        for folder in folders {
            std::fs::create_dir(root.path().join(folder)).expect("made");
            std::fs::write(root.path().join(folder).join(SETTINGS_FILE), "").expect("written");
        }
        let relative = |text: String| text.replace(&format!("{}/", root.path().display()), "");
        let found = SearchPaths {
            server: Folder(root.path().join("server")),
            installed: &root.path().join("lib"),
            demo: &root.path().join("demo"),
        }
        .find(wanted);
        found.map(|file| relative(file.display().to_string())).map_err(|failure| relative(failure.to_string()))
    }

    #[test]
    fn a_command_takes_the_only_settings_that_fit() {
        for (folders, wanted, taken) in [
            (&["lib/gateway-1", "lib/node-2", "lib/node-1"][..], Wanted::Cluster, "lib/node-1"),
            (&["lib/gateway-1"], Wanted::Cluster, "lib/gateway-1"),
            (&["demo"], Wanted::Cluster, "demo"),
            (&["server"], Wanted::Cluster, "server"),
            (&["server", "demo"], Wanted::DataNode, "server"),
            (&["lib/gateway-1", "demo"], Wanted::Process, "lib/gateway-1"),
            (&["lib/gateway-1", "lib/node-2", "demo"], Wanted::DataNode, "lib/node-2"),
        ] {
            assert_eq!(search(folders, wanted), Ok(format!("{taken}/lockstep.toml")), "{folders:?}");
        }
    }

    #[test]
    fn a_command_never_chooses_between_clusters_or_processes() {
        for (folders, wanted) in [
            (["lib/node-1", "demo"], Wanted::Cluster),
            (["demo", "server"], Wanted::Cluster),
            (["lib/node-1", "lib/gateway-1"], Wanted::Process),
            (["lib/node-1", "lib/node-2"], Wanted::DataNode),
        ] {
            let error = search(&folders, wanted).expect_err("it is ambiguous");
            assert!(
                error.contains(&format!("{}/lockstep.toml and {}/lockstep.toml", folders[0], folders[1])),
                "{error}"
            );
        }
    }

    #[test]
    fn missing_settings_name_the_places_and_the_next_step() {
        let expected = "found no settings: LOCKSTEP_CONFIG is not set, and there is no lib/*/lockstep.toml, and no demo \
                        of yours in demo. Name the file with --config FILE, or in LOCKSTEP_CONFIG";
        assert_eq!(search(&[], Wanted::Cluster), Err(expected.to_owned()));
        let error = search(&["lib/gateway-1", "demo"], Wanted::DataNode).expect_err("there is no data node");
        assert!(error.contains("no lib/node-*/lockstep.toml"), "{error}");
    }
}
