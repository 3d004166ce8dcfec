//! Records that only the processes of the cluster may read, such as private keys. No admin can read them.
//!
//! The store does not know their content. It only lets one of two concurrent changes win.

use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::family::Family;
use crate::table::keys::compose;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::types::names::{ChannelName, UserName};
use crate::types::packed::Packed;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Stored: add new variants at the end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename = "VaultName")] // The fixtures of the releases know it by this name.
pub enum MetadataName {
    /// The gateways' certificate, and the state of its renewal.
    Certificate,
    /// The codes with which machines join.
    JoinCodes,
    /// The results of the work that each process does for itself, such as nightly backups.
    Chores,
    /// The settings of the whole team, such as its mail server.
    Settings,
    /// The backups that have left the machines.
    Backups,
    /// The problems that the admins knew of before `Findings`.
    #[serde(rename = "Alerts")] // The fixtures of the releases know it by this name.
    AdminNotifications,
    /// The bucket for files.
    Bucket,
    /// The settings and the state of SCIM, LDAP, and the provider's groups.
    Directory,
    /// The key of the objects in the bucket for files. It is written once.
    FileKey,
    /// The progress of the check of those objects.
    BucketCheck,
    /// The items that jobs have set aside, and the jobs and services that fail.
    #[serde(rename = "Setbacks")]
    JobFailures,
    /// The facts on which risks depend, and the risks that the admins knew of before `Findings`.
    Risks,
    /// The key of the encrypted tokens that must outlast a restore. It is written once.
    SealKey,
    /// The devices that were warned of the end of their session.
    WarnedDevices,
    /// The progress of the replacement of the cluster's secret and certificate authority.
    Rotation,
    /// The problems and risks that the admins know of, or have accepted.
    Findings,
}

impl MetadataName {
    /// Whether a restore keeps the newer record.
    pub(crate) fn is_access(self) -> bool {
        match self {
            Self::Certificate | Self::JoinCodes | Self::Settings | Self::Directory | Self::SealKey => true,
            // It is about the machines of the former cluster.
            Self::Rotation => false,
            // These describe the backup's own files.
            Self::Bucket | Self::FileKey | Self::BucketCheck => false,
            Self::Chores | Self::Backups | Self::JobFailures | Self::WarnedDevices => false,
            Self::AdminNotifications | Self::Risks | Self::Findings => false,
        }
    }

    /// The first cluster version with this record, or 0 if every served version has it.
    fn since(self) -> u16 {
        if matches!(self, Self::Rotation | Self::Findings) { 14 } else { 0 }
    }

    /// The key in the store, whose value is a `MetadataRecord`.
    pub fn key(self) -> Vec<u8> {
        compose(Family::Vault, &[], Some(self as u64))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MetadataRecord {
    pub written_at: Timestamp,
    pub content: Packed,
}

/// Replaces a record. It is refused with `LeaseLost`, unless `replaces` is the `written_at` of the current one.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct WriteMetadata {
    pub name: MetadataName,
    pub replaces: Option<Timestamp>,
    pub content: Packed,
}

impl Operation for WriteMetadata {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn content_since(&self) -> u16 {
        self.name.since()
    }

    fn text_bytes(&self) -> usize {
        self.content.0.len()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"WriteVault", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let current = store.read::<MetadataRecord>(&self.name.key())?;
        require(current.map(|record| record.written_at) == self.replaces, Refusal::LeaseLost)?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let record = MetadataRecord { written_at: context.at, content: self.content.clone() };
        context.store.put(self.name.key(), encode(&record));
        Ok(context.done())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadMetadata {
    pub name: MetadataName,
}

impl Read for ReadMetadata {
    type Output = Option<MetadataRecord>;

    const COST: Cost = Cost::Record;

    fn content_since(&self) -> u16 {
        self.name.since()
    }

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Self::Output, Failure> {
        Ok(store.read(&self.name.key())?)
    }
}

#[cfg(test)]
mod tests;
