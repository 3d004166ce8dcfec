//! The copies of the files that settings name, on a joined or restored machine, and the renewal of its certificate.

use crate::SetupError;
use crate::folder::{self, Folder};
use lockstep_net::tls::TlsFiles;
use std::fs;
use std::path::Path;

const KEYS: [&str; 2] = ["gateway.tls_certificate", "gateway.tls_key"];
/// Holds both new texts while the copies change. After a crash between the two, the key would not fit.
const RENEWAL: &str = "renewal.json";

/// The name of the copy for a setting.
pub(crate) fn name(key: &str) -> String {
    format!("copy-of-{}", key.replace(|sign: char| !sign.is_ascii_alphanumeric(), "-"))
}

impl Folder {
    /// Whether the client port reads copies. An operator may have replaced them by links to their own files.
    pub fn has_copies(&self, files: &TlsFiles) -> bool {
        let Ok(folder) = self.0.canonicalize() else { return false };
        let is_copy = |file: &Path, key| file.canonicalize().is_ok_and(|file| file == folder.join(name(key)));

        is_copy(&files.certificate, KEYS[0]) && is_copy(&files.key, KEYS[1])
    }

    pub fn renew_copies(&self, chain: &str, key: &str) -> Result<(), SetupError> {
        self.write(RENEWAL, &serde_json::json!([chain, key]).to_string())?;
        self.finish_renewal()
    }

    /// Does nothing unless a renewal has begun.
    pub fn finish_renewal(&self) -> Result<(), SetupError> {
        let file = self.0.join(RENEWAL);
        if !file.exists() {
            return Ok(());
        }

        // The cluster gives a damaged renewal again.
        if let Ok(texts) = serde_json::from_str::<[String; 2]>(&folder::read(&file)?) {
            for (key, text) in KEYS.into_iter().zip(texts) {
                self.write(&name(key), &text)?;
            }
        }
        fs::remove_file(&file).map_err(|error| SetupError(format!("{} cannot be deleted: {error}", file.display())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_interrupted_renewal_is_finished() {
        let dir = tempfile::tempdir().expect("a folder");
        let folder = Folder(dir.path().to_owned());
        let copies = KEYS.map(|key| dir.path().join(name(key)));

        fs::create_dir(&copies[1]).expect("an obstacle");
        assert!(folder.renew_copies("chain", "key").is_err());
        fs::remove_dir(&copies[1]).expect("removed");

        assert_eq!(folder.finish_renewal(), Ok(()));
        assert_eq!(copies.map(|file| fs::read_to_string(file).expect("a copy")), ["chain", "key"]);
        assert!(!dir.path().join(RENEWAL).exists());
    }
}
