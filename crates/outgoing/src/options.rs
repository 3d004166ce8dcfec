//! The settings of pushes and mails, ready for use.

use crate::http::Policy;
use crate::mail::Mailer;
use std::sync::Arc;
use std::time::Duration;

pub struct MailOptions {
    pub mailer: Mailer,
    /// How long an item must be new before it is mailed.
    pub delay: Duration,
    /// The shortest time between two mails about a user's missed messages.
    pub interval: Duration,
}

#[derive(Default)]
pub struct OutgoingOptions {
    pub policy: Arc<Policy>,
    /// `None` turns mail off at this gateway.
    pub mail: Option<MailOptions>,
}
