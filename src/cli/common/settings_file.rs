//! Finds the settings file of an operator's command: `--config`, else `LOCKSTEP_CONFIG`, else the default places.
//!
//! A command never guesses between two clusters or two processes. It names a file that `--config` did not name on the
//! standard error, before it acts: `sudo` drops the variable, and a forgotten variable may name another cluster.

use super::CommandError;
use crate::settings::{Role, Settings};
use clap::Args;
use lockstep_console::demo::{self, runs};
use lockstep_console::output::complain;
use lockstep_console::{expand_path, typed_path};
use lockstep_setup::folder::{Folder, INSTALLED};
use nix::unistd::geteuid;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Once;

pub use lockstep_setup::folder::SETTINGS_FILE;

const VARIABLE: &str = "LOCKSTEP_CONFIG";
/// The default folders of `lockstep demo`.
pub const DEMOS: [&str; 2] = [demo::DIR, demo::SAMPLE_DIR];

// The flag of a command that works with the settings of any process. A doc comment would become the command's help.
#[derive(Debug, Args)]
pub struct SettingsFile {
    /// The settings file of any data node or gateway of the cluster [default: LOCKSTEP_CONFIG, else a process in
    /// /var/lib/lockstep, or a demo in this folder]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: Option<PathBuf>,
}

impl SettingsFile {
    pub fn find(&self) -> Result<PathBuf, CommandError> {
        find(self.config.as_deref(), Wanted::Cluster)
    }

    /// Whether nothing suggests a cluster: no flag, no variable, and no settings or unreadable folder in the usual places.
    pub fn is_absent(&self) -> bool {
        if self.config.is_some() || is_variable_set() {
            return false;
        }
        let (found, is_denied) = with_usual_places(|places| places.candidates(Wanted::Cluster));
        found.is_empty() && !is_denied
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
    super::input::variable(VARIABLE).map(PathBuf::from)
}

pub fn find(flag: Option<&Path>, wanted: Wanted) -> Result<PathBuf, CommandError> {
    let (file, origin) = match (flag, variable()) {
        (Some(file), _) => return Ok(file.to_owned()),
        (None, Some(file)) => (named_by_variable(file)?, format!(", from {VARIABLE}")),
        (None, None) => (in_usual_places(wanted)?, String::new()),
    };
    report_choice(&file, &origin);
    Ok(file)
}

fn report_choice(file: &Path, origin: &str) {
    /// Some commands connect twice.
    static SAID: Once = Once::new();
    SAID.call_once(|| complain(format_args!("lockstep: using the settings {}{origin}", file.display())));
}

fn in_usual_places(wanted: Wanted) -> Result<PathBuf, CommandError> {
    with_usual_places(|places| places.find(wanted))
}

fn with_usual_places<T>(search: impl FnOnce(&SearchPaths<'_>) -> T) -> T {
    search(&SearchPaths { server: Folder::usual(), installed: INSTALLED.as_ref(), demos: &DEMOS.map(PathBuf::from) })
}

/// The settings for `status` and `why` without a flag, or `None` if they should ask a gateway. They take the variable,
/// else the demo that runs in this folder, else this user's server if there is no other cluster in the usual places.
///
/// `gateways` is the value of `LOCKSTEP_GATEWAY`. It goes first, unless it names the demo of these settings.
pub fn for_inspection(gateways: Option<&str>) -> Result<Option<PathBuf>, CommandError> {
    let fits = |file: &PathBuf| gateways.is_none_or(|gateways| is_of_demo_at(file, gateways));
    if let Some(file) = variable() {
        return fits(&file).then(|| find(None, Wanted::Cluster)).transpose();
    }

    let running = Vec::from_iter(DEMOS.map(PathBuf::from).into_iter().filter(|folder| runs(folder)));
    let server = in_usual_places(Wanted::Cluster).ok().filter(|file| *file == Folder::usual().settings());
    let found = Vec::from_iter(demo_settings(&running).into_iter().chain(server).filter(fits));
    let [file] = &found[..] else { return Ok(None) };
    report_choice(file, "");
    Ok(Some(file.clone()))
}

/// A demo keeps the settings of all its processes in one folder.
fn is_of_demo_at(file: &Path, gateways: &str) -> bool {
    let first = file.canonicalize().ok().map(|file| file.with_file_name("gateway-1.toml"));
    let settings = first.and_then(|first| Settings::load_silently(Some(&first), Role::Gateway).ok());
    settings.is_some_and(|settings| gateways.split(',').any(|url| url == format!("http://{}", settings.gateway.listen)))
}

/// The settings of the demos that run, or else of all of them.
///
/// A folder must belong to this user. Settings from a stranger could send any readable file to the stranger's server, as
/// the secret.
fn demo_settings(folders: &[PathBuf]) -> Vec<PathBuf> {
    let is_own = |folder: &&PathBuf| folder.symlink_metadata().is_ok_and(|about| about.uid() == geteuid().as_raw());
    let own = folders.iter().filter(is_own).filter(|folder| folder.join(SETTINGS_FILE).exists());
    let (running, stopped): (Vec<_>, Vec<_>) = own.partition(|folder| runs(folder));
    let chosen = if running.is_empty() { stopped } else { running };
    chosen.into_iter().map(|folder| folder.join(SETTINGS_FILE)).collect()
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
    demos: &'a [PathBuf],
}

impl SearchPaths<'_> {
    /// Also returns whether a folder could not be read.
    fn candidates(&self, wanted: Wanted) -> (Vec<PathBuf>, bool) {
        let (mut found, is_denied) = self.installed();
        match wanted {
            Wanted::Cluster => found = found.into_iter().take(1).chain(demo_settings(self.demos)).collect(),
            Wanted::Process => {}
            Wanted::DataNode => found.retain(|file| is_of_data_node(file)),
            Wanted::Gateway => found.retain(|file| !is_of_data_node(file)),
        }
        found.extend(self.server.has_server().then(|| self.server.settings()));
        (found, is_denied)
    }

    fn find(&self, wanted: Wanted) -> Result<PathBuf, CommandError> {
        let (found, is_denied) = self.candidates(wanted);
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
        let installed = self.installed.display();
        let demo = Vec::from_iter(self.demos.iter().map(|folder| folder.display().to_string())).join(" or ");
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
            demos: &[root.path().join("demo")],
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
