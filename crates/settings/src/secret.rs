//! The cluster's secret, with which peers authenticate. It is read from a file and never printed.
//!
//! While the secret is being replaced, the file has several, one on each line.

use super::{SettingsError, text};
use lockstep_net::Secrets;
use std::fmt;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

pub const SECRET_BYTES_MIN: usize = 16;
/// The length is limited because the secret goes into a header of each peer request.
pub const SECRET_BYTES_MAX: usize = 1_024;

/// The permission bits of users who are neither the owner nor in the group of a file.
const OTHERS: u32 = 0o007;

#[derive(Clone, PartialEq, Eq)]
pub struct Secret(Vec<String>);

impl Secret {
    /// Reads the file, without the white space around the secret.
    ///
    /// # Errors
    /// When the file cannot be read, or holds no secret of 16 to 1024 visible ASCII characters.
    pub fn read(path: &Path) -> Result<Self, SettingsError> {
        let text = text::read_text(path, "`cluster.secret_file`")?;
        let lines = Vec::from_iter(text.trim().lines().map(str::to_owned));
        let is_valid = |secret: &String| {
            (SECRET_BYTES_MIN..=SECRET_BYTES_MAX).contains(&secret.len())
                && secret.bytes().all(|b| b.is_ascii_graphic())
        };
        if !lines.is_empty() && lines.iter().all(is_valid) {
            return Ok(Self(lines));
        }
        let reason = format!(
            "this is not a valid secret for `cluster.secret_file`. \
             Put {SECRET_BYTES_MIN} to {SECRET_BYTES_MAX} visible ASCII characters without spaces into the file"
        );
        Err(SettingsError::File { path: path.display().to_string(), reason })
    }

    /// Like `read`, for a process that must notice when the file changes.
    pub fn follow(path: &Path) -> Result<Secrets, String> {
        Secrets::follow(path, |path| Self::read(path).map(Self::into_lines).map_err(|error| error.to_string()))
    }

    /// The current secret.
    pub fn as_str(&self) -> &str {
        &self.0[0]
    }

    /// All accepted secrets, beginning with the current one.
    pub fn into_lines(self) -> Vec<String> {
        self.0
    }
}

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(..)")
    }
}

/// A warning if a secret's file has one of the permission bits `OTHERS`. A missing file is an error later.
pub(super) fn permission_warning(path: &Path, content: &str) -> Option<String> {
    let mode = std::fs::metadata(path).ok()?.permissions().mode() & 0o777;
    let shown = path.display();
    (mode & OTHERS != 0).then(|| {
        format!("{shown}: every user of this machine can open {content} (mode {mode:o}). Run: chmod 600 {shown:?}")
    })
}
