//! Keeps guests from an app. The choice is an attribute of its bot, so a new manifest does not undo it.
//!
//! `methods/events.rs` enforces it for events, and `interactions` for clicks and views.

use lockstep_chat::{AccountAttribute, Action, SetAccountAttribute, UserName};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::ClientService;

/// A checked choice, to be stored once the app exists. Show a new app's secrets only after that.
pub struct GuestRule(Option<SetAccountAttribute>);

impl GuestRule {
    /// `None` changes nothing.
    pub async fn new(
        service: &ClientService,
        app: &UserName,
        serves_guests: Option<bool>,
    ) -> Result<Self, ServiceError> {
        let Some(serves_guests) = serves_guests else { return Ok(Self(None)) };
        let attribute = AccountAttribute::RefusesGuests((!serves_guests).then_some(true)).into();
        let rule = SetAccountAttribute { user: app.clone(), attribute };

        service.require_version(Action::from(rule.clone()).since()).await?;
        Ok(Self(Some(rule)))
    }

    /// Does not check the caller.
    pub async fn store(self, service: &ClientService) -> Result<(), ServiceError> {
        let Some(rule) = self.0 else { return Ok(()) };
        service.write_as_operator(rule).await.map(drop)
    }
}
