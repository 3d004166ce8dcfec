//! The endpoints below `/v1`. Each of these modules is a tag of the OpenAPI document.

mod alerts;
pub(crate) mod on_call;
pub(crate) mod rings;

pub use alerts::{AlertExport, AlertListJson, AnsweredAlerts, OpenAlertsJson};
pub use on_call::OnCallJson;

use lockstep_gateway::endpoint::Route;

pub(crate) fn routes() -> Vec<Route> {
    [alerts::routes(), on_call::routes(), rings::routes()].into_iter().flatten().collect()
}
