//! Commands that back up, restore, import, export and erase data.

pub mod backup;
pub mod erase;
pub mod export;
pub mod import;
pub mod person;
pub mod repair;
pub mod repository;
pub mod restore;

use crate::cli::common::CommandError;
use std::path::Path;

/// `content` is what the command writes, such as "a backup".
fn refuse_standard_output(file: &Path, content: &str) -> Result<(), CommandError> {
    if file == Path::new("-") {
        return Err(CommandError::new(format!(
            "{content} cannot go to the standard output, because a failure would leave half {content} there. Name a file, \
             and copy it afterwards"
        )));
    }
    Ok(())
}
