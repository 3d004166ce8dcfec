//! Cluster version 12, of release 0.5.0.

use super::{EmptyBefore, if_supported};
use crate::error::ServiceError;
use crate::service::ClientService;
use crate::upkeep::risks::RiskRecord;

impl EmptyBefore for RiskRecord {}

/// Version 12 has no record for them.
pub async fn has_risks(service: &ClientService) -> Result<bool, ServiceError> {
    Ok(if_supported(service.read_vault::<RiskRecord>().await)?.is_some())
}
