//! The settings of pushes, emails and TURN in a machine's own file, ready for use.

use crate::http::Policy;
use crate::mail::Mailer;
use crate::turn::TurnServer;
use std::sync::Arc;
use std::time::Duration;

#[derive(Clone, Copy, Debug, Default)]
pub struct MailTiming {
    /// How long an item must be new before it is mailed.
    pub delay: Duration,
    /// The shortest time between two mails about a user's missed messages.
    pub interval: Duration,
}

#[derive(Default)]
pub struct OutgoingOptions {
    pub policy: Arc<Policy>,
    /// Without one, the gateway uses the team's mail server.
    pub mailer: Option<Mailer>,
    pub mail_timing: MailTiming,
    /// Otherwise link previews come only from the allowed hosts.
    pub previews_any_host: bool,
    pub turn: Option<TurnServer>,
}
