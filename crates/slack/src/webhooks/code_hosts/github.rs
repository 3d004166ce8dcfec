//! Reads the events of GitHub, and those of Gitea and Forgejo, which differ mainly in their reviews.
//!
//! Source: GitHub's example payloads, the requests of Gitea 1.25, and Forgejo's type `ActionRun`.

use super::Host;
use super::event::{Act, Event, Link, Push, State, Subject, Update, first_text, text, time};
use serde_json::Value;

pub fn read(host: Host<'_>, kind: &str, body: &Value) -> Option<Event> {
    let update = match (kind, body["action"].as_str().unwrap_or_default()) {
        ("push", _) => Update::Push(Push::of(body, first_text(&[&body["compare"], &body["compare_url"]]))),
        // GitHub also sends a push for a deleted branch, and all hosts do so for a tag.
        ("delete", _) if matches!(host, Host::Gitea(_)) && body["ref_type"] == "branch" => {
            Update::Push(Push { is_deleted: true, ..Push::of(body, String::new()) })
        }
        ("action_run_failure", _) => return Some(failed_run_of_forgejo(&body["run"])),
        ("release", "published") => release(&body["release"])?,
        ("workflow_run", "completed") => failed_run(&body["workflow_run"])?,
        ("pull_request" | "issues", action) => about(body, change(action)?),
        ("issue_comment" | "pull_request_review_comment", "created") => {
            about(body, remark("commented", &body["comment"]))
        }
        ("pull_request_review", "submitted") => about(body, review(&body["review"])?),
        ("pull_request_approved", _) => about(body, remark("approved", &body["review"])),
        ("pull_request_rejected", _) => about(body, remark("requested changes", &body["review"])),
        ("pull_request_comment", "reviewed") => about(body, remark("reviewed", &body["review"])),
        _ => return None,
    };

    let actor = first_text(&[&body["sender"]["login"], &body["pusher"]["name"]]);
    Some(Event { repository: repository(body), actor, update })
}

fn repository(holder: &Value) -> Link {
    Link::of(&holder["repository"]["full_name"], &holder["repository"]["html_url"])
}

fn change(action: &str) -> Option<Act> {
    Some(match action {
        "opened" => Act::Opened,
        "edited" => Act::Edited,
        "synchronize" | "synchronized" => Act::Pushed,
        "ready_for_review" => Act::Ready,
        "converted_to_draft" => Act::Drafted,
        "closed" => Act::Closed,
        "reopened" => Act::Reopened,
        _ => return None,
    })
}

fn remark(verb: &'static str, sent: &Value) -> Act {
    Act::Remark { verb, url: text(&sent["html_url"]), text: first_text(&[&sent["body"], &sent["content"]]) }
}

fn review(sent: &Value) -> Option<Act> {
    let verb = match text(&sent["state"]).to_ascii_lowercase().as_str() {
        "approved" => "approved",
        "changes_requested" => "requested changes",
        // Each comment on a line comes with an empty review.
        _ if text(&sent["body"]).is_empty() => return None,
        _ => "reviewed",
    };
    Some(remark(verb, sent))
}

fn about(body: &Value, act: Act) -> Update {
    // A comment describes its pull request as an issue.
    let item = if body["pull_request"].is_object() { &body["pull_request"] } else { &body["issue"] };
    let pull = if body["pull_request"].is_object() { item } else { &item["pull_request"] };
    let state = if pull["merged"] == true || pull["merged_at"].is_string() {
        State::Merged
    } else if item["state"] == "closed" {
        State::Closed
    } else if item["draft"] == true {
        State::Draft
    } else {
        State::Open
    };

    let subject = Subject {
        id: format!("{} {}", body["repository"]["id"], item["number"]),
        noun: if item.is_object() && !pull.is_object() { "issue" } else { "pull request" },
        sign: '#',
        number: text(&item["number"]),
        title: Link::of(&item["title"], &item["html_url"]),
        description: text(&item["body"]),
        author: text(&item["user"]["login"]),
        source_branch: text(&item["head"]["ref"]),
        target_branch: text(&item["base"]["ref"]),
        state,
        updated_at: time(&item["updated_at"]),
    };
    Update::Subject(subject.into(), act)
}

fn release(sent: &Value) -> Option<Update> {
    if sent["draft"] == true {
        return None;
    }

    let name = Link { label: first_text(&[&sent["name"], &sent["tag_name"]]), url: text(&sent["html_url"]) };
    Some(Update::Release { name, notes: text(&sent["body"]) })
}

fn failed_run(run: &Value) -> Option<Update> {
    if !matches!(run["conclusion"].as_str(), Some("failure" | "timed_out" | "startup_failure")) {
        return None;
    }

    Some(Update::FailedRun {
        name: Link { label: first_text(&[&run["name"], &run["path"], &run["id"]]), url: text(&run["html_url"]) },
        branch: text(&run["head_branch"]),
        commit: first_text(&[&run["display_title"], &run["head_commit"]["message"]]),
    })
}

fn failed_run_of_forgejo(run: &Value) -> Event {
    let name = Link { label: first_text(&[&run["workflow_id"], &run["id"]]), url: text(&run["html_url"]) };
    let update = Update::FailedRun { name, branch: text(&run["prettyref"]), commit: text(&run["title"]) };
    Event { repository: repository(run), actor: text(&run["trigger_user"]["login"]), update }
}
