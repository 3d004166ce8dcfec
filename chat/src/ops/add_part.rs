//! Add a part to a file.

use super::{Examined, Operation};
use crate::packed::Packed;
use crate::{Changes, ChannelName, Outcome, Refusal, Result, Right, Timestamp, Turn, UserName, files};
use serde::{Deserialize, Serialize};

/// Adds the next part to the file `id`. A repeated part changes nothing.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct AddPart {
    pub id: Timestamp,
    pub offset: u32,
    /// Boxed to keep `Action` small.
    pub part: Box<Packed>,
}

impl AddPart {
    fn expected(
        &self,
        store: &Changes<'_>,
        user: &UserName,
    ) -> Result<Result<(ChannelName, Option<files::Record>), Refusal>> {
        let bytes = u32::try_from(self.part.0.len()).unwrap_or(u32::MAX);
        files::expects(store, user, (self.id, self.offset, bytes))
    }
}

impl Operation for AddPart {
    const NAME: &'static str = "add_part";
    const SINCE: u16 = 9;

    fn text_bytes(&self) -> usize {
        self.part.0.len()
    }

    fn request(&self) -> Vec<u8> {
        let content = xxhash_rust::xxh3::xxh3_128(&self.part.0).to_be_bytes();
        [&b"H"[..], &self.id.0.to_be_bytes(), &self.offset.to_be_bytes(), &content].concat()
    }

    fn right(&self) -> Right<'_> {
        Right::GoOn
    }

    fn examine(&self, store: &Changes<'_>, user: &UserName) -> Examined {
        Ok(self.expected(store, user)?.map(|(channel, _)| channel))
    }

    fn apply<'e>(&'e self, turn: &mut Turn<'_, '_, 'e>) -> Result<Outcome> {
        let Ok((_, record)) = self.expected(turn.store, turn.user)? else { return Ok(Outcome::Aborted) };
        if let Some(record) = record {
            files::add(turn.store, self.id, record, &self.part)?;
        }
        Ok(Outcome::Done(turn.at))
    }
}
