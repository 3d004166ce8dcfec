//! Serves the web app from the folder that `LOCKSTEP_PAGE_FOLDER` names, so that an edit needs no compiler.

use crate::folder;
use crate::site::{Site, Sources};
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock, Mutex, PoisonError};
use std::time::SystemTime;

pub static FOLDER: LazyLock<Option<PathBuf>> =
    LazyLock::new(|| std::env::var_os("LOCKSTEP_PAGE_FOLDER").filter(|name| !name.is_empty()).map(PathBuf::from));

/// The time of each file's last change.
type Stamps = Vec<(PathBuf, Option<SystemTime>)>;

/// The site of the files that are in the folder now.
pub fn site(root: &Path) -> Result<Arc<Site>, String> {
    static LAST: Mutex<Option<(Stamps, Arc<Site>)>> = Mutex::new(None);
    let unreadable =
        |error| format!("{}: {error}. LOCKSTEP_PAGE_FOLDER must name the folder crates/web/app.", root.display());
    let files = folder::files(root).map_err(unreadable)?;
    let changed = |path: &Path| path.metadata().and_then(|about| about.modified()).ok();
    let stamps: Stamps = files.iter().map(|(_, path)| (path.clone(), changed(path))).collect();
    let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, site)) = last.as_ref().filter(|(known, _)| *known == stamps) {
        return Ok(Arc::clone(site));
    }
    let read = |(name, path)| std::fs::read(path).map(|content| (name, content.into()));
    let sources: Sources = files.into_iter().map(read).collect::<Result<_, _>>().map_err(unreadable)?;
    let site = Arc::new(Site::new(&sources)?);
    *last = Some((stamps, Arc::clone(&site)));
    Ok(site)
}
