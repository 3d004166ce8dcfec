//! The JSON of a poll. It is the same for every reader.

use super::Instant;
use lockstep_chat::{Poll, UserName};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use utoipa::ToSchema;

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = Poll)]
pub struct PollJson<'a> {
    #[serde(borrow)]
    pub options: Vec<PollOptionJson<'a>>,
    /// How many users have voted.
    pub voters: u32,
    /// Whether a vote may name several options.
    pub multiple: bool,
    pub anonymous: bool,
    /// The planned end.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closes_at: Option<Instant>,
    /// Present once the poll takes no more votes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub closed_at: Option<Instant>,
}

#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = PollOption)]
pub struct PollOptionJson<'a> {
    /// Show it as plain text.
    pub text: &'a str,
    pub count: u32,
    /// Up to five of its voters. Empty in an anonymous poll.
    #[schema(value_type = Vec<String>)]
    pub users: Cow<'a, [UserName]>,
}

impl<'a> From<&'a Poll> for PollJson<'a> {
    fn from(Poll { terms, tallies, voters, closed_at, .. }: &'a Poll) -> Self {
        let pairs = terms.options.iter().zip(tallies);
        let options = pairs.map(|(text, tally)| PollOptionJson {
            text: text.as_str(),
            count: tally.count,
            users: (&tally.faces).into(),
        });
        Self {
            options: options.collect(),
            voters: *voters,
            multiple: terms.is_multiple,
            anonymous: terms.is_anonymous,
            closes_at: terms.closes_at.map(Instant),
            closed_at: closed_at.map(Instant),
        }
    }
}
