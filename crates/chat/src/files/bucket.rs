//! Records that the bytes of a file have moved to the team's bucket. `SealFile` brings them back.

use crate::files;
use crate::metadata::{MetadataName, MetadataRecord};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::{Overlay, decode, encode};
use crate::types::ids::FileId;
use crate::types::manifest::Manifest;
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// The largest file has a manifest of 64 KiB.
const PAGE_MAX: usize = 16;

/// Frees the data nodes from a file that the bucket has.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct MoveFile {
    pub id: FileId,
    /// That of the objects in the bucket. It follows the generation of the nodes' copies.
    pub generation: u32,
    /// The `written_at` of the bucket's record in the cluster metadata. After a change, the team may no longer use that bucket.
    pub chosen_at: Timestamp,
}

impl MoveFile {
    fn check(&self, store: &Overlay<'_>) -> Result<Manifest, Failure> {
        let chosen = store.read::<MetadataRecord>(&MetadataName::Bucket.key())?;
        require(chosen.is_some_and(|record| record.written_at == self.chosen_at), Refusal::LeaseLost)?;
        let known = store.read::<Manifest>(&keys::manifest(self.id))?;
        let known = known.filter(|known| known.generation.checked_add(1) == Some(self.generation));
        Ok(Manifest { generation: self.generation, ..known.ok_or(Refusal::FileNotFound(self.id))? })
    }
}

impl Operation for MoveFile {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"MoveFile", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        self.check(store)?;
        Ok(files::require_any(store, self.id)?.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let manifest = self.check(context.store)?;
        context.store.delete(keys::manifest(self.id));
        context.store.put(keys::moved_file(self.id), encode(&manifest));
        Ok(context.done())
    }
}

/// The next few files on the data nodes, or in the bucket. Empty after the last one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadManifests {
    pub is_in_bucket: bool,
    pub after: FileId,
}

impl Read for ReadManifests {
    type Output = Vec<Manifest>;

    const COST: Cost = Cost::Page;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<Manifest>, Failure> {
        let range = match self.is_in_bucket {
            true => keys::under(keys::MOVED_FILES, Some(keys::moved_file(self.after))),
            false => keys::under(keys::MANIFESTS, Some(keys::manifest(self.after))),
        };
        store.first_pairs(&range, PAGE_MAX)?.iter().map(|(key, value)| Ok(decode(key, value)?)).collect()
    }
}
