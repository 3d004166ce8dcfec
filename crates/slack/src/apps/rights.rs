//! The rights of an app, which gets only what it asks for. They are attributes of its bot, so they outlast new secrets.
//!
//! The data nodes enforce the access scope and the reading of messages. `methods/events.rs` keeps the events of guests
//! from the app, and `interactions` their clicks and views.

use super::manifest::Draft;
use lockstep_chat::{AccountAttribute, Invalid, SetAccountAttribute, UserName};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::json::accounts::ReachJson;
use lockstep_gateway::service::ClientService;

/// The choices of an admin. `None` leaves a right as it is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AppRights {
    pub serves_guests: Option<bool>,
    pub reads_messages: Option<bool>,
}

/// Whether one of Slack's scopes allows a method that returns the messages or files of other people.
pub(super) fn is_reading_scope(scope: &str) -> bool {
    scope.ends_with(":history")
        || scope.starts_with("search:read")
        || ["files:read", "pins:read", "reactions:read", "stars:read"].contains(&scope)
}

/// Whether a new app sees only the conversations that it is added to. Without accounts, nobody can be limited.
pub fn is_limited(reach: Option<ReachJson>, has_accounts: bool) -> Result<bool, Invalid> {
    match reach {
        Some(ReachJson::Guest) => Err(Invalid::new("reach", "is `invited` or `team` for an app")),
        Some(reach) => Ok(reach == ReachJson::Invited),
        None => Ok(has_accounts),
    }
}

impl AppRights {
    /// Adds what the app asks for by the scopes of its manifest, and by its events.
    pub fn for_change(self, draft: &Draft) -> Result<Self, Invalid> {
        if !draft.settings.wants_messages() {
            return Ok(Self { reads_messages: self.reads_messages.or(draft.has_reading_scope), ..self });
        }
        if self.reads_messages == Some(false) {
            let rule = "the app asks for events that contain messages; name only other events, such as app_mention";
            return Err(Invalid::new("reads_messages", rule));
        }
        Ok(Self { reads_messages: Some(true), ..self })
    }

    /// A new app has no other right, also if a removed app of its name had it.
    pub fn for_new_app(self, draft: &Draft) -> Result<Self, Invalid> {
        let Self { serves_guests, reads_messages } = self.for_change(draft)?;
        Ok(Self { serves_guests: serves_guests.or(Some(false)), reads_messages: reads_messages.or(Some(false)) })
    }

    /// The app must exist, and the caller must be checked. Show the secrets of a new app only afterwards.
    pub async fn store(self, service: &ClientService, app: &UserName) -> Result<(), ServiceError> {
        let guests = self.serves_guests.map(|serves| AccountAttribute::RefusesGuests((!serves).then_some(true)));
        let reading = self.reads_messages.map(|reads| AccountAttribute::ReadsNoMessages((!reads).then_some(())));
        for attribute in guests.into_iter().chain(reading) {
            let set = SetAccountAttribute { user: app.clone(), attribute: attribute.into() };
            service.write_as_operator_if_known(set).await?;
        }
        Ok(())
    }
}
