//! Keeps guests from an app. The choice is an attribute of its bot, so a new manifest does not undo it.
//!
//! `methods/events.rs` enforces it for events, and `interactions` for clicks and views.

use lockstep_chat::{AccountAttribute, SetAccountAttribute, UserName};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::ClientService;

/// Stores the choice of an app that exists. `None` changes nothing. It does not check the caller.
///
/// Show a new app's secrets only after this.
pub async fn store(service: &ClientService, app: &UserName, serves_guests: Option<bool>) -> Result<(), ServiceError> {
    let Some(serves_guests) = serves_guests else { return Ok(()) };
    let attribute = AccountAttribute::RefusesGuests((!serves_guests).then_some(true)).into();
    service.write_as_operator(SetAccountAttribute { user: app.clone(), attribute }).await.map(drop)
}
