//! The field `poll` of a post.

use crate::instants;
use lockstep_chat::{Invalid, Label, NewPoll, POLL_OPTIONS_MAX, PostPart, Timestamp};
use serde::Deserialize;
use serde_json::Value;
use utoipa::ToSchema;

pub const POLL: &str = "poll";

/// Unknown fields are refused, because a misspelt `anonymous` would show the voters.
#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = NewPoll)]
pub struct NewPollJson {
    /// Different texts of 1 to 80 characters.
    #[schema(min_items = 2, max_items = 10)]
    options: Vec<String>,
    /// Whether a vote may name several options.
    multiple: Option<bool>,
    /// Whether the voters stay hidden. It needs a cluster with accounts.
    anonymous: Option<bool>,
    /// A time in RFC 3339, at most 366 days ahead. Without it, the poll stays open until somebody closes it.
    closes_at: Option<String>,
}

pub fn part(value: &Value, now: Timestamp) -> Result<PostPart, Invalid> {
    let odd_options =
        || Invalid::new("poll.options", "must be 2 to 10 different texts, each one line of 1 to 80 characters");
    if value["options"].as_array().is_none_or(|options| options.len() > POLL_OPTIONS_MAX) {
        return Err(odd_options());
    }

    let reason = "takes the texts `options`, the flags `multiple` and `anonymous`, and the time `closes_at`";
    let json = NewPollJson::deserialize(value).map_err(|_| Invalid::new(POLL, reason))?;
    let options: Result<Vec<Label>, Invalid> = json.options.iter().map(|option| Label::new(option.trim())).collect();
    let closes_at = json.closes_at.as_deref().map(|text| instants::due_at(text, now)).transpose();

    let poll = NewPoll {
        options: options.map_err(|_| odd_options())?,
        is_multiple: json.multiple.unwrap_or_default(),
        is_anonymous: json.anonymous.unwrap_or_default(),
        closes_at: closes_at.map_err(|invalid| Invalid::new("poll.closes_at", invalid.reason))?,
    };
    if poll.has_valid_options() { Ok(PostPart::Poll(poll.into())) } else { Err(odd_options()) }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    #[test]
    fn a_refused_poll_names_its_field() {
        for (poll, field) in [
            (json!("a, b"), "poll.options"),
            (json!({ "options": ["a", " a "] }), "poll.options"),
            (json!({ "options": ["a", " "] }), "poll.options"),
            (json!({ "options": ["a", "b"], "anonymus": true }), "poll"),
            (json!({ "options": ["a", "b"], "closes_at": "9000-01-01T00:00:00Z" }), "poll.closes_at"),
        ] {
            assert_eq!(super::part(&poll, lockstep_chat::Timestamp(0)).expect_err("refused").field, field, "{poll}");
        }
    }
}
