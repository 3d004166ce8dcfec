//! Deletes the folders `before-…`, in which restores have left a server's earlier data. They never expire.

use crate::cli::common::CommandError;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::terminal::moment;
use crate::settings::Settings;
use lockstep_actors::old_data::{self, OldData, OldKind};
use lockstep_parse::instants::instant;
use lockstep_setup::folder::Folder;
use std::path::Path;

/// Returns the deleted folders. The data directory of a separate process may lie among other people's folders, so this
/// deletes only in the folder of a server.
pub(super) async fn offer_to_delete(config: &Path, confirmation: &Confirmation) -> Result<Vec<String>, CommandError> {
    if Folder::of(config).is_none() {
        return Ok(Vec::new());
    }

    let mut folders = old_data::list(&Settings::load_any(config)?.0.node.data_dir);
    folders.retain(|old| old.kind == OldKind::Replaced);
    let effect = |OldData { path, since, .. }: &OldData| {
        format!("this deletes {path}, which has all data from before the restore of {} UTC", moment(instant(*since)))
    };
    if !confirmation.offer(&Vec::from_iter(folders.iter().map(effect))).await {
        return Ok(Vec::new());
    }

    for OldData { path, .. } in &folders {
        std::fs::remove_dir_all(path).map_err(|error| CommandError::new(format!("{path}: {error}")))?;
    }
    Ok(folders.into_iter().map(|old| old.path).collect())
}
