//! An event of any code host. Its texts are as they were sent, and a missing one is empty.

use super::short_hash;
use lockstep_chat::{CardRevision, HostCard, Timestamp};
use lockstep_parse::instants;
use serde_json::Value;
use url::Url;

const COMMITS_SHOWN_MAX: usize = 5;

pub struct Event {
    pub repository: Link,
    pub actor: String,
    pub update: Update,
}

pub struct Link {
    pub label: String,
    pub url: String,
}

pub enum Update {
    Push(Push),
    Subject(Box<Subject>, Act),
    Release { name: Link, notes: String },
    FailedRun { name: Link, branch: String, commit: String },
}

pub struct Push {
    /// Such as `refs/heads/main`.
    pub reference: String,
    pub is_new: bool,
    pub is_deleted: bool,
    pub is_forced: bool,
    pub compare_url: String,
    /// Hosts list only some of the commits.
    pub count: usize,
    /// The newest ones, oldest first. Each has its hash as the label, and its message.
    pub commits: Vec<(Link, String)>,
}

/// A pull request or an issue.
pub struct Subject {
    /// Unique at its host. It outlasts a rename of the repository.
    pub id: String,
    /// The host's word for it.
    pub noun: &'static str,
    /// The sign before its number.
    pub sign: char,
    pub number: String,
    pub title: Link,
    pub description: String,
    pub author: String,
    pub source_branch: String,
    pub target_branch: String,
    pub state: State,
    pub updated_at: Timestamp,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum State {
    Draft,
    Open,
    Closed,
    Merged,
}

pub enum Act {
    Opened,
    Edited,
    Pushed,
    Ready,
    Drafted,
    /// Also a merge.
    Closed,
    Reopened,
    /// A review or a comment.
    Remark {
        verb: &'static str,
        url: String,
        text: String,
    },
}

/// A string or a number, as a text.
pub fn text(value: &Value) -> String {
    if value.is_number() { value.to_string() } else { value.as_str().unwrap_or_default().to_owned() }
}

/// The first value that has a text.
pub fn first_text(values: &[&Value]) -> String {
    values.iter().copied().map(text).find(|text| !text.is_empty()).unwrap_or_default()
}

/// GitLab also writes `2016-08-12 15:23:28 UTC` and `2016-08-12 17:23:28 +0200`.
pub fn time(value: &Value) -> Timestamp {
    instants::rfc_3339(&text(value).replace(" UTC", "Z").replace(" +", "+").replace(" -", "-")).unwrap_or_default()
}

impl Link {
    pub fn of(label: &Value, url: &Value) -> Self {
        Self { label: text(label), url: text(url) }
    }
}

impl Push {
    /// All hosts describe a push in nearly the same way.
    pub fn of(body: &Value, compare_url: String) -> Self {
        let is_zero = |name: &str| body[name].as_str().is_some_and(|hash| hash.bytes().all(|digit| digit == b'0'));
        let listed = body["commits"].as_array().map(Vec::as_slice).unwrap_or_default();
        let total = first_text(&[&body["total_commits"], &body["total_commits_count"]]);
        let commit = |one: &Value| (Link::of(&one["id"], &one["url"]), text(&one["message"]));

        // Gitea lists the newest commit first, and the others list it last.
        let mut ordered = Vec::from_iter(listed);
        if listed.first().is_some_and(|first| first["id"] == body["after"]) {
            ordered.reverse();
        }
        let newest = ordered.split_off(listed.len().saturating_sub(COMMITS_SHOWN_MAX));

        Self {
            reference: text(&body["ref"]),
            is_new: is_zero("before"),
            is_deleted: is_zero("after"),
            // `Parameters` has turned the booleans of the top level into texts.
            is_forced: body["forced"] == "true",
            compare_url,
            count: listed.len().max(total.parse().unwrap_or(0)),
            commits: newest.into_iter().map(commit).collect(),
        }
    }
}

impl Event {
    pub fn missing_part(&self) -> Option<&'static str> {
        if self.repository.label.trim().is_empty() {
            return Some("repository");
        }

        match &self.update {
            Update::Push(push) => push.reference.is_empty().then_some("branch or tag"),
            Update::Subject(subject, _) => subject.number.is_empty().then_some(subject.noun),
            Update::Release { name, .. } => name.label.is_empty().then_some("release"),
            Update::FailedRun { .. } => None,
        }
    }

    /// `None` for a message that never changes.
    pub fn card(&self) -> Option<HostCard> {
        let Update::Subject(subject, act) = &self.update else { return None };
        let rank = match act {
            Act::Opened | Act::Remark { .. } => 0,
            Act::Edited | Act::Pushed => 1,
            Act::Ready | Act::Drafted => 2,
            Act::Closed | Act::Reopened => 3,
        };

        // Several hosts may share a webhook.
        let url = Url::parse(&self.repository.url).ok();
        let host = url.as_ref().map_or("", Url::authority);
        Some(HostCard {
            subject: short_hash(format!("{host} {} {}", subject.noun, subject.id).as_bytes()),
            revision: CardRevision { is_merged: subject.state == State::Merged, updated_at: subject.updated_at, rank },
            is_partial: matches!(act, Act::Remark { .. }),
        })
    }
}
