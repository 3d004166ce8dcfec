//! The folder with all files of a server: settings, secret, certificates and data. Only its owner can read it.

use crate::SetupError;
use crate::known_nodes::KnownNodes;
use lockstep_actors::storage::guard::RESERVE;
use lockstep_gateway::maintenance::contacts::Contacts;
use lockstep_net::tls::Certified;
use lockstep_settings::{Changes, Edit, Settings};
use nix::unistd::geteuid;
use std::fmt::Display;
use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, fchown};
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

pub const INSTALLED: &str = "/var/lib/lockstep";
/// The name of the settings in the folder of a server or a process.
pub const SETTINGS_FILE: &str = "lockstep.toml";
pub(crate) const AUTHORITY: &str = "authority.pem";
pub(crate) const AUTHORITY_KEY: &str = "authority-key.pem";
/// Marks a server that has had data. The file lies beside the data directory, so it survives that directory's loss.
const FOUNDED: &str = "founded";
/// A copy of the ordered certificate and its key. The cluster has the original, but gives it out only with a quorum.
const ORDERED: &str = "ordered.pem";
/// The mail server and the addresses of the admins, for the same reason.
const CONTACTS: &str = "contacts.json";

const HEAD: &str = "# The settings of this server. Every other key has its default. Restart the server after a change.
# `lockstep serve` saves its flags here.";

/// An absolute path.
#[derive(Clone, Debug)]
pub struct Folder(pub PathBuf);

impl Folder {
    /// The default of this user. For root, it is the folder of the installed service.
    pub fn usual() -> Self {
        let installed = crate::service::folder().unwrap_or_else(|| Self(INSTALLED.into()));
        if geteuid().is_root() || installed.has_server() {
            return installed;
        }
        std::env::home_dir().map_or(installed, |home| Self(home.join(".local/share/lockstep")))
    }

    /// The folder of a settings file, if `serve` or `join` has made it.
    pub fn of(settings: &Path) -> Option<Self> {
        let folder = Self(std::path::absolute(settings).ok()?.parent()?.to_owned());
        (settings.ends_with(SETTINGS_FILE) && folder.0.join(AUTHORITY_KEY).exists()).then_some(folder)
    }

    pub fn mark_founded(&self) -> Result<(), SetupError> {
        self.write(FOUNDED, "This server has had data. While this file exists, it founds no empty cluster.\n")
    }

    pub fn is_founded(&self) -> bool {
        self.0.join(FOUNDED).exists()
    }

    pub fn keep_certificate(&self, pem: &str) -> Result<(), SetupError> {
        self.write(ORDERED, pem)
    }

    pub fn kept_certificate(&self) -> Option<Certified> {
        let pem = read(&self.0.join(ORDERED)).ok()?;
        Certified::from_pem(&pem, &pem).ok()
    }

    pub fn keep_contacts(&self, contacts: &Contacts) -> Result<(), SetupError> {
        if contacts.mail.is_none() && !self.0.join(CONTACTS).exists() {
            return Ok(());
        }
        self.write(CONTACTS, &serde_json::to_string(contacts).unwrap_or_default())
    }

    pub fn kept_contacts(&self) -> Option<Contacts> {
        serde_json::from_str(&read(&self.0.join(CONTACTS)).ok()?).ok()
    }

    /// Whether the server knows of no other data node. The seeds count only until it has met its cluster.
    pub fn is_single(&self, settings: &Settings) -> bool {
        let known = KnownNodes::of_settings(&self.settings(), settings);
        let nodes = if known.is_empty() { settings.seeds() } else { Vec::from_iter(known) };
        nodes.iter().all(|node| *node == settings.node_address())
    }

    /// Fails if the data are gone, and no other data node can have a copy.
    pub fn require_data(&self, settings: &Settings) -> Result<(), SetupError> {
        let data = &settings.node.data_dir;
        if self.is_founded() && self.is_single(settings) && !data.join("engine").exists() {
            let data = data.display();
            let mark = self.path(FOUNDED);
            return Err(SetupError(format!(
                "this server has had data, but {data} has none. Put them back, or run `lockstep restore BACKUP`. \
                 To begin with an empty team, delete {mark} and the folder `witness` beside it"
            )));
        }
        Ok(())
    }

    /// Moves directories into a new folder, and returns it. `None` if they are all empty.
    pub fn set_aside(&self, directories: &[&Path]) -> Result<Option<PathBuf>, SetupError> {
        let used = Vec::from_iter(directories.iter().filter(|dir| Self(dir.to_path_buf()).require_empty().is_err()));
        if used.is_empty() {
            return Ok(None);
        }
        let aside =
            tempfile::TempDir::with_prefix_in("before-", &self.0).map_err(|error| self.unusable(&error))?.keep();
        for dir in used {
            let _ = fs::remove_file(dir.join(RESERVE)); // It holds no data, and a start makes it again.
            fs::rename(dir, aside.join(dir.file_name().unwrap_or_default())).map_err(|error| {
                SetupError(format!(
                    "{} cannot be moved: {error}. Move its files away, and repeat the command",
                    dir.display()
                ))
            })?;
        }
        Ok(Some(aside))
    }

    /// After a restore or a recovery, the other machines have another history, which this one must not follow.
    pub fn forget_other_nodes(&self, settings: &Settings) -> Result<(), SetupError> {
        KnownNodes::at(&self.settings(), &settings.node.data_dir).write(&[settings.node_address()].into())?;
        let mut changes = Changes::default();
        changes.set("cluster.seeds", vec![settings.node_address().to_string()]);
        self.change_settings(&changes)
    }

    pub fn settings(&self) -> PathBuf {
        self.0.join(SETTINGS_FILE)
    }

    pub fn has_server(&self) -> bool {
        self.settings().exists()
    }

    /// The path of a file, for a setting.
    pub(crate) fn path(&self, name: &str) -> String {
        self.0.join(name).display().to_string()
    }

    pub(crate) fn require_empty(&self) -> Result<(), SetupError> {
        let is_empty = match fs::read_dir(&self.0) {
            Ok(entries) => entries.flatten().all(|entry| entry.file_name() == "lost+found"),
            Err(error) if error.kind() == ErrorKind::NotFound => true,
            Err(error) => return Err(self.unusable(&error)),
        };
        let has = |name: &str| self.0.join(name).exists();
        let problem = match self.has_server() {
            _ if is_empty => return Ok(()),
            false if has(AUTHORITY_KEY) && ![FOUNDED, "data", "witness"].into_iter().any(has) => {
                "has the secrets of an interrupted set-up, and no data. Delete its files, and try again; a join needs a new code"
            }
            true => "has a server already, which `lockstep serve` or `lockstep service install` starts",
            false => "is not empty",
        };
        Err(SetupError(format!(
            "{} {problem}. Nothing was changed. For a new server, name an empty folder with --dir",
            self.0.display()
        )))
    }

    /// The server's own user could not open the files that root writes.
    pub fn require_own(&self) -> Result<(), SetupError> {
        if self.settings().metadata().is_ok_and(|file| file.uid() != geteuid().as_raw()) {
            let next = "Run the command as that user, or use `sudo lockstep service install`";
            return Err(SetupError(format!("the server in {} belongs to another user. {next}", self.0.display())));
        }
        Ok(())
    }

    /// Creates the folder, and keeps other servers out until the result is dropped.
    pub fn lock(&self) -> Result<File, SetupError> {
        let made = DirBuilder::new().recursive(true).mode(0o700).create(&self.0);
        let is_writable = made.and_then(|()| tempfile::tempfile_in(&self.0));
        let folder = is_writable.and_then(|_| File::open(&self.0)).map_err(|error| self.unusable(&error))?;
        match folder.try_lock() {
            Ok(()) => Ok(folder),
            Err(TryLockError::WouldBlock) => Err(SetupError(format!(
                "the server in {} runs already, or is being restored; stop it first",
                self.0.display()
            ))),
            Err(TryLockError::Error(error)) => Err(self.unusable(&error)),
        }
    }

    /// Leaves the file alone if no value changes, because it may be read-only, or belong to a tool such as Ansible.
    pub fn change_settings(&self, changes: &Changes) -> Result<(), SetupError> {
        let file = self.settings();
        let Some(Edit { text, summary }) = changes.applied_to(&file, HEAD)? else { return Ok(()) };
        let unchangeable = |cause: &dyn Display| {
            SetupError(format!(
                "{} cannot be changed: {cause}. Give it these values yourself: {summary}",
                file.display()
            ))
        };

        if file.is_symlink() {
            return Err(unchangeable(&"it is a symbolic link"));
        }
        self.replace(&file, &text).map_err(|error| unchangeable(&error))
    }

    pub(crate) fn write(&self, name: &str, text: &str) -> Result<(), SetupError> {
        let path = self.0.join(name);
        if fs::read(&path).is_ok_and(|old| old == text.as_bytes()) {
            return Ok(());
        }
        self.replace(&path, text).map_err(|error| self.unusable(&error))
    }

    /// Replaces a file durably, in one step. It follows no link, because root writes into the service's folder.
    fn replace(&self, path: &Path, text: &str) -> io::Result<()> {
        let mut file = NamedTempFile::new_in(&self.0)?;
        file.write_all(text.as_bytes())?;
        if geteuid().is_root()
            && let Ok(owner) = self.settings().metadata()
        {
            fchown(file.as_file(), Some(owner.uid()), Some(owner.gid()))?;
        }

        file.as_file().sync_all()?;
        file.persist(path)?;
        File::open(&self.0)?.sync_all()
    }

    fn unusable(&self, error: &io::Error) -> SetupError {
        SetupError(format!("{}: {error}. Use sudo, or name a folder that you can write with --dir", self.0.display()))
    }
}

pub(crate) fn read(path: &Path) -> Result<String, SetupError> {
    Ok(lockstep_settings::read_text(path, "the file")?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_linked_settings_file_stays_a_link_and_a_needed_change_is_named() {
        let dir = tempfile::tempdir().expect("a folder");
        let (folder, managed) = (Folder(dir.path().to_owned()), dir.path().join("managed.toml"));
        fs::write(&managed, "[gateway]\r\nlisten = '127.0.0.1:80'\r\n\r\n").expect("written");
        std::os::unix::fs::symlink(&managed, folder.settings()).expect("linked");
        let listen_at =
            |address: &str| folder.change_settings(&Changes([("gateway.listen".into(), address.into())].into()));

        listen_at("127.0.0.1:80").expect("nothing changes");
        let SetupError(error) = listen_at("127.0.0.1:81").expect_err("refused");
        assert!(error.ends_with(r#"gateway.listen = "127.0.0.1:81""#), "{error}");
        assert!(folder.settings().is_symlink());
    }
}
