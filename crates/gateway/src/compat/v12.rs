//! Cluster version 12, of release 0.5.0.

use super::{EmptyBefore, if_supported};
use crate::auth::seals::Sealed;
use crate::error::{ApiError, ServiceError};
use crate::service::ClientService;
use crate::state::ClientApi;
use crate::upkeep::risks::RiskRecord;
use lockstep_chat::{
    ChangePeople, DisableUser, PersonChange, ReadAllDevices, ReadRecoveryGap, ReadWithheld, Source, UserName,
};

impl EmptyBefore for ReadAllDevices {}
impl EmptyBefore for RiskRecord {}
impl EmptyBefore for ReadRecoveryGap {}
impl EmptyBefore for ReadWithheld {}

/// Version 12 has no record for them.
pub async fn has_risks(service: &ClientService) -> Result<bool, ServiceError> {
    Ok(if_supported(service.read_vault::<RiskRecord>().await)?.is_some())
}

impl ClientService {
    /// Blocks a person of SCIM, and withholds their access. Version 12 withholds nothing, so an admin's block does the same.
    pub async fn hold_listing(&self, user: &UserName) -> Result<(), ServiceError> {
        let hold = ChangePeople { source: Source::Scim, changes: vec![PersonChange::Hold(user.clone())] };
        if if_supported(self.write_as_operator(hold).await)?.is_none() {
            self.write_as_operator(DisableUser { user: user.clone() }).await?;
        }
        Ok(())
    }
}

impl ClientApi {
    /// Makes a seal that outlasts a restore. Version 12 has only the key of the cluster's secret.
    pub async fn seal_lasting<T: Sealed>(&self, value: &T) -> Result<String, ApiError> {
        let lasting = if_supported(self.service.lasting_seals().await)?;
        lasting.as_ref().unwrap_or(&self.seals).seal(value)
    }

    /// Makes a seal that outlasts a restore, and is equal for equal values. `None` in version 12.
    pub async fn seal_stable<T: Sealed>(&self, value: &T) -> Result<Option<String>, ApiError> {
        if_supported(self.service.lasting_seals().await)?.map(|lasting| lasting.seal_stable(value)).transpose()
    }

    /// Also opens the seals that version 12 has made.
    pub async fn open_lasting<T: Sealed>(&self, seal: &str) -> Result<Option<T>, ApiError> {
        if let Some(value) = self.seals.open(seal) {
            return Ok(Some(value));
        }
        Ok(if_supported(self.service.lasting_seals().await)?.and_then(|lasting| lasting.open(seal)))
    }
}
