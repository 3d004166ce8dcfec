//! The JSON of a call.

use super::Instant;
use lockstep_chat::{CallNote, UserName};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use utoipa::ToSchema;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = CallState)]
pub struct CallJson<'a> {
    /// Grows when the call moves to another server. A client with a lower one joins again.
    pub number: u32,
    /// The people who are in the call. After its end, the first 50 who took part.
    #[schema(value_type = Vec<String>)]
    pub people: Cow<'a, [UserName]>,
    #[serde(borrow)]
    pub ringing: Vec<InvitationJson<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ended_at: Option<Instant>,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Ring)]
pub struct InvitationJson<'a> {
    pub user: &'a str,
    pub by: &'a str,
}

impl<'a> From<&'a CallNote> for CallJson<'a> {
    fn from(CallNote { number, present, joined, rings, ended_at, .. }: &'a CallNote) -> Self {
        Self {
            number: *number,
            people: if ended_at.is_some() { joined.into() } else { present.into() },
            ringing: rings
                .iter()
                .map(|ring| InvitationJson { user: ring.user.as_str(), by: ring.by.as_str() })
                .collect(),
            ended_at: ended_at.map(Instant),
        }
    }
}
