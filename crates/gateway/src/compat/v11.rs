//! Cluster version 11, of release 0.4.0.

use super::{EmptyBefore, if_supported};
use crate::error::Failure;
use crate::service::ClientService;
use crate::service::files::bucket::{BucketCheck, FileKey};
use crate::service::setbacks::Setbacks;
use lockstep_chat::Feature;
use lockstep_protocol::ids::Timestamp;

/// A gateway of version 11 ignores the pause of the moves.
pub const REPLACE_BUCKET_SINCE: u16 = 12;

impl EmptyBefore for FileKey {}
impl EmptyBefore for Setbacks {}

impl ClientService {
    /// `None` in version 11, whose gateways read only plain objects.
    pub(crate) async fn key_of_new_objects(&self) -> Result<Option<FileKey>, Failure> {
        if_supported(self.read_or_draw_file_key().await)
    }

    /// Version 11 has no index of shared ids, so a lookup would miss such a person.
    pub async fn can_share_ids(&self) -> Result<bool, Failure> {
        Ok(if_supported(self.require_version(Feature::SharedIds.since()).await)?.is_some())
    }

    /// With the time of its writing. `None` in version 11, which has no check in the background.
    pub async fn bucket_check(&self) -> Result<Option<(BucketCheck, Option<Timestamp>)>, Failure> {
        if_supported(self.read_with_time().await)
    }

    pub(crate) async fn set_bucket_check(&self, new: &BucketCheck) -> Result<(), Failure> {
        if_supported(self.change_vault(|check: &mut BucketCheck| check.clone_from(new)).await).map(drop)
    }
}
