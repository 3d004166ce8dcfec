//! The way to the admins while nothing can be posted.

use lockstep_outgoing::mail::Server;
use serde::{Deserialize, Serialize};

/// All that a machine needs for a mail about an outage. It includes the password of the mail server.
#[derive(Default, Serialize, Deserialize)]
pub struct Contacts {
    pub mail: Option<Server>,
    pub addresses: Vec<String>,
}
