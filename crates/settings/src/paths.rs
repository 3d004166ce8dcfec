//! Paths in the settings: a leading `~` or `$HOME` is the home directory, as in a shell.
//!
//! Earlier releases took such a path literally. A folder that really has this name and holds data stays in use.

use super::forms::unquote;
use std::path::{Path, PathBuf};

/// A path, and a warning if it is not the one that was probably meant.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Resolved {
    pub(super) path: String,
    pub(super) warning: Option<String>,
}

/// Expands a path. The error says how to write it instead.
pub(super) fn resolve(text: &str, home: Option<&str>) -> Result<Resolved, String> {
    let meant = expand(unquote(text), home);
    if meant.as_deref() != Ok(text) && holds_data(Path::new(text)) {
        let instead = meant.map(|path| format!(", or move it to {path:?}")).unwrap_or_default();
        let kept = Path::new(".").join(text);
        let warning = format!("{text:?} is used as it is, since there is data. Write {kept:?} to keep it{instead}.");
        return Ok(Resolved { path: text.to_owned(), warning: Some(warning) });
    }
    meant.map(|path| Resolved { path, warning: None })
}

fn expand(text: &str, home: Option<&str>) -> Result<String, String> {
    let (first, rest) = text.split_once('/').unwrap_or((text, ""));
    match first {
        "~" | "$HOME" | "${HOME}" => {
            let home = home.filter(|home| !home.is_empty());
            let home = home.ok_or("the whole path: the variable HOME is not set")?;
            let path = if rest.is_empty() { PathBuf::from(home) } else { Path::new(home).join(rest) };
            Ok(path.to_string_lossy().into_owned())
        }
        _ if first.starts_with('~') || is_variable(first) => {
            Err(format!("the whole path: only a leading ~ and $HOME are expanded, not {first}"))
        }
        _ => match rest.split('/').find(|part| is_variable(part)) {
            Some(part) => Err(format!("the whole path: only a leading ~ and $HOME are expanded, not {part}")),
            None => Ok(text.to_owned()),
        },
    }
}

/// `$NAME` or `${NAME}`.
fn is_variable(text: &str) -> bool {
    let Some(name) = text.strip_prefix('$') else { return false };
    let name = name.strip_prefix('{').and_then(|name| name.strip_suffix('}')).unwrap_or(name);
    name.starts_with(|c: char| c.is_ascii_alphabetic() || c == '_')
        && name.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'_')
}

/// Whether this is a file or a folder with something in it.
fn holds_data(path: &Path) -> bool {
    match std::fs::read_dir(path) {
        Ok(mut entries) => entries.next().is_some(),
        Err(_) => std::fs::metadata(path).is_ok_and(|file| file.is_file() && file.len() > 0),
    }
}
