//! Cluster version 12, of release 0.5.0.

use lockstep_chat::{ReportAlert, ReportAlertFrom, Timestamp};
use lockstep_gateway::compat::if_supported;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::service::{ClientService, own_bot};

/// Returns the alert's id. Version 12 knows no senders, and takes each firing of an ended instance for a late copy.
pub(crate) async fn report(service: &ClientService, sent: ReportAlertFrom) -> Result<Timestamp, ApiError> {
    let caller = own_bot::caller();
    if let Some(done) = if_supported(service.write_by(&caller, sent.clone()).await)? {
        return Ok(done.at);
    }

    Ok(service.write_by(&caller, ReportAlert { report: sent.report }).await?.at)
}
