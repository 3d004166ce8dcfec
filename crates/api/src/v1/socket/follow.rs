//! The message with which a client changes the channels that its socket names. It acts before any later request.

use crate::v1::events::require_few;
use lockstep_chat::Invalid;
use lockstep_gateway::error::ApiError;
use lockstep_gateway::events::Subscription;
use lockstep_gateway::parse::names;
use serde::Deserialize;

/// Room for more than the allowed number of keys.
const BYTES_MAX: usize = 16 << 10;

/// Any other field makes it a request.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Follow {
    follow: Vec<String>,
}

pub fn parse(text: &str) -> Option<Follow> {
    serde_json::from_str(Some(text).filter(|text| text.len() <= BYTES_MAX && text.contains("\"follow\""))?).ok()
}

impl Follow {
    pub fn apply(self, events: Option<&mut Subscription>) -> Result<(), ApiError> {
        require_few(self.follow.len())?;
        let channels = self.follow.iter().map(|key| names::channel(key)).collect::<Result<_, _>>()?;
        match events.is_some_and(|events| events.name_channels(channels)) {
            true => Ok(()),
            false => Err(Invalid::new("follow", "needs a socket with events; open one with joined=true").into()),
        }
    }
}
