//! The posts that a grant allows an assistant.

use crate::channels::require_granted;
use crate::messages::ops::PostPart;
use crate::request::reach::Reader;
use crate::table::failure::{Failure, require};
use crate::table::overlay::Overlay;
use crate::types::names::ChannelName;
use crate::types::refusal::Refusal;

/// A post must carry the mark of an assistant.
pub(crate) fn check_post(
    store: &Overlay<'_>,
    reader: Reader<'_>,
    channel: &ChannelName,
    parts: &[PostPart],
) -> Result<(), Failure> {
    require_granted(store, reader, channel)?;

    for part in parts {
        match part {
            PostPart::Reply { to: id, .. } | PostPart::Answers(id) => drop(reader.require_message(store, *id)?),
            PostPart::LastSeen(_) | PostPart::Via(_) | PostPart::Once(_) => {}
            PostPart::PostedAt(..)
            | PostPart::Mentions(..)
            | PostPart::Extras(..)
            | PostPart::Files(..)
            | PostPart::Everyone
            | PostPart::ForActive
            | PostPart::Forward(..)
            | PostPart::SourceText(..)
            | PostPart::Scheduled(..)
            | PostPart::Next(..)
            | PostPart::Call(..)
            | PostPart::Poll(..)
            | PostPart::Stream(..) => return Err(Refusal::TokenTooWeak.into()),
        }
    }

    require(parts.iter().any(|part| matches!(part, PostPart::Via(_))), Refusal::TokenTooWeak)
}
