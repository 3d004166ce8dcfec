//! Reads the events of GitLab. Confidential issues and internal notes stay out, because a channel has other readers.
//!
//! Source: GitLab's example payloads.

use super::event::{Act, Event, Link, Push, State, Subject, Update, first_text, text, time};
use serde_json::Value;

const MERGE_REQUEST: (&str, char) = ("merge request", '!');
const ISSUE: (&str, char) = ("issue", '#');

pub fn read(kind: &str, body: &Value) -> Option<Event> {
    let item = &body["object_attributes"];
    let marks = [&item["confidential"], &item["internal"], &body["issue"]["confidential"]];
    if kind.starts_with("Confidential") || marks.contains(&&Value::Bool(true)) {
        return None;
    }

    let repository = Link::of(&body["project"]["path_with_namespace"], &body["project"]["web_url"]);
    let update = match body["object_kind"].as_str()? {
        "push" | "tag_push" => push(body, &repository.url),
        "merge_request" => Update::Subject(subject(MERGE_REQUEST, item, &item["url"]), change(item, &body["changes"])?),
        // An epic belongs to a group. A refusal would count towards switching the webhook off.
        "work_item" | "note" if !body["project"].is_object() => return None,
        "issue" | "work_item" => Update::Subject(subject(ISSUE, item, &item["url"]), change(item, &body["changes"])?),
        "note" => note(body, item)?,
        "release" if body["action"] == "create" => Update::Release {
            name: Link { label: first_text(&[&body["name"], &body["tag"]]), url: text(&body["url"]) },
            notes: text(&body["description"]),
        },
        "pipeline" if item["status"] == "failed" => Update::FailedRun {
            name: Link {
                label: first_text(&[&item["name"], &item["id"]]),
                url: format!("{}/-/pipelines/{}", repository.url, text(&item["id"])),
            },
            branch: text(&item["ref"]),
            commit: text(&body["commit"]["message"]),
        },
        _ => return None,
    };

    let actor = first_text(&[&body["user"]["username"], &body["user_username"], &body["user_name"]]);
    Some(Event { repository, actor, update })
}

fn push(body: &Value, project_url: &str) -> Update {
    let mut push = Push::of(body, String::new());
    if !push.is_new {
        push.compare_url = format!("{project_url}/-/compare/{}...{}", text(&body["before"]), text(&body["after"]));
    }
    Update::Push(push)
}

fn change(item: &Value, changes: &Value) -> Option<Act> {
    let verdict = |verb| Act::Remark { verb, url: String::new(), text: String::new() };
    let is_edit = ["title", "description", "target_branch"].iter().any(|name| changes[*name].is_object());

    // The button "Test" sends no action.
    Some(match item["action"].as_str().unwrap_or("open") {
        "open" => Act::Opened,
        "close" | "merge" => Act::Closed,
        "reopen" => Act::Reopened,
        "approved" | "approval" => verdict("approved"),
        "unapproved" | "unapproval" => verdict("withdrew an approval"),
        "update" if changes["draft"]["current"] == true => Act::Drafted,
        "update" if changes["draft"]["current"] == false => Act::Ready,
        "update" if item["oldrev"].is_string() => Act::Pushed,
        "update" if is_edit => Act::Edited,
        _ => return None,
    })
}

fn note(body: &Value, note: &Value) -> Option<Update> {
    if note["system"] == true || note["action"] == "update" {
        return None;
    }

    let subject = match note["noteable_type"].as_str()? {
        "MergeRequest" => subject(MERGE_REQUEST, &body["merge_request"], &note["url"]),
        "Issue" => subject(ISSUE, &body["issue"], &note["url"]),
        _ => return None,
    };
    Some(Update::Subject(
        subject,
        Act::Remark { verb: "commented", url: text(&note["url"]), text: text(&note["note"]) },
    ))
}

/// `url` may be that of a note on the subject.
fn subject((noun, sign): (&'static str, char), item: &Value, url: &Value) -> Box<Subject> {
    let state = match item["state"].as_str() {
        Some("merged") => State::Merged,
        Some("closed") => State::Closed,
        _ if item["draft"] == true || item["work_in_progress"] == true => State::Draft,
        _ => State::Open,
    };
    let url = text(url).split('#').next().unwrap_or_default().to_owned();

    Box::new(Subject {
        id: text(&item["id"]),
        noun,
        sign,
        number: text(&item["iid"]),
        title: Link { label: text(&item["title"]), url },
        description: text(&item["description"]),
        // GitLab sends only the author's number.
        author: String::new(),
        source_branch: text(&item["source_branch"]),
        target_branch: text(&item["target_branch"]),
        state,
        updated_at: time(&item["updated_at"]),
    })
}
