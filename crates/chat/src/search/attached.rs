//! The texts that a search finds beside a message's own: the names and contents of its files, and the options of its poll.

use crate::files;
use crate::table::kv::Result;
use crate::table::notes;
use crate::table::overlay::Overlay;
use crate::types::names::FILE_TEXT_BYTES_MAX;
use crate::types::notes::Note;

/// For the files of one message together. A search and the index check their budgets only between messages.
const CONTENT_BYTES_MAX: usize = 2 * FILE_TEXT_BYTES_MAX;

pub(super) fn is_any(own: &[Note]) -> bool {
    !notes::files(own).is_empty() || notes::poll(own).is_some()
}

/// Appends each text behind `separator`. They have no markup.
pub(super) fn append(store: &Overlay<'_>, own: &[Note], separator: &str, to: &mut String) -> Result<()> {
    let mut left = CONTENT_BYTES_MAX;
    for file in notes::files(own) {
        to.extend([separator, file.info.name.as_str()]);
        if left > 0
            && let Some(content) = files::text::of(store, file.id)?
        {
            let content = content.as_str();
            to.extend([separator, &content[..content.floor_char_boundary(left)]]);
            left = left.saturating_sub(content.len());
        }
    }

    let options = notes::poll(own).into_iter().flat_map(|poll| &poll.terms.options);
    to.extend(options.flat_map(|option| [separator, option.as_str()]));
    Ok(())
}
