//! The JSON of a poll. It is the same for every reader.

use super::Instant;
use lockstep_chat::{Poll, UserName};
use serde::Serialize;
use utoipa::ToSchema;

#[derive(Debug, Serialize, ToSchema)]
#[schema(as = Poll)]
pub struct PollJson<'a> {
    options: Vec<PollOptionJson<'a>>,
    /// How many users have voted.
    voters: u32,
    /// Whether a vote may name several options.
    multiple: bool,
    anonymous: bool,
    /// The planned end.
    #[serde(skip_serializing_if = "Option::is_none")]
    closes_at: Option<Instant>,
    /// Present once the poll takes no more votes.
    #[serde(skip_serializing_if = "Option::is_none")]
    closed_at: Option<Instant>,
}

#[derive(Debug, Serialize, ToSchema)]
#[schema(as = PollOption)]
struct PollOptionJson<'a> {
    /// Show it as plain text.
    text: &'a str,
    count: u32,
    /// Up to five of its voters. Empty in an anonymous poll.
    #[schema(value_type = Vec<String>)]
    users: &'a [UserName],
}

impl<'a> From<&'a Poll> for PollJson<'a> {
    fn from(Poll { terms, tallies, voters, closed_at, .. }: &'a Poll) -> Self {
        let pairs = terms.options.iter().zip(tallies);
        let options =
            pairs.map(|(text, tally)| PollOptionJson { text: text.as_str(), count: tally.count, users: &tally.faces });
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
