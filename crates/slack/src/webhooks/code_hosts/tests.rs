//! Tests of the hosts' formats and signatures.

use super::event::{Event, time};
use super::signatures::is_proven;
use super::{Content, Host, Parameters, cards};
use actix_web::http::header::{HeaderMap, HeaderName, HeaderValue};
use lockstep_chat::Timestamp;
use serde_json::{Value, json};

fn headers(all: &[(&'static str, &str)]) -> HeaderMap {
    let mut map = HeaderMap::new();
    for (name, value) in all {
        map.append(HeaderName::from_static(name), HeaderValue::from_str(value).expect("a value"));
    }
    map
}

fn parameters(body: &Value) -> Parameters {
    Parameters::of_json(&body.to_string()).expect("an object")
}

/// An event that `bob` has caused in `acme/shop`.
fn read(host: Host<'_>, mut body: Value) -> Option<Event> {
    if matches!(host, Host::GitLab(_)) {
        body["project"] = json!({ "path_with_namespace": "acme/shop" });
        body["user"] = json!({ "username": "bob" });
    } else {
        body["repository"] = json!({ "id": 1, "full_name": "acme/shop" });
        body["sender"] = json!({ "login": "bob" });
    }
    host.read(parameters(&body)).expect("a sound event")
}

/// The stored text of the message and of its reply. It is empty for an ignored event.
fn shown(host: Host<'_>, body: Value) -> String {
    let Some(event) = read(host, body) else { return String::new() };
    let both = [Some(cards::message(&event)), cards::reply(&event)].into_iter().flatten();
    Vec::from_iter(both.map(|fields| Content::of(&Parameters(fields)).expect("a text").text.to_string())).join("\n")
}

fn pull(action: &str) -> Value {
    let pull = json!({
        "number": 7, "title": "Fix", "body": null, "user": { "login": "ada" }, "html_url": "https://git.example/7",
        "head": { "ref": "fix" }, "base": { "ref": "main" }, "updated_at": "2027-01-04T09:00:00Z",
    });
    json!({ "action": action, "pull_request": pull })
}

#[test]
fn reviews_comments_and_the_merge_belong_to_the_card_of_their_pull_request() {
    let mut merge = pull("closed");
    merge["pull_request"]["merged"] = json!(true);
    assert_eq!(
        shown(Host::GitHub("pull_request"), merge),
        "*<https://git.example/7|#7> Fix*\n*Merged* pull request by ada from fix into main\nacme/shop\nbob merged this pull request"
    );

    let card = |host, body| read(host, body).and_then(|event| event.card()).expect("a card");
    let opened = card(Host::GitHub("pull_request"), pull("opened"));
    assert!(opened.revision < card(Host::GitHub("pull_request"), pull("closed")).revision, "within one second");

    let review =
        |action: &str, review: Value| json!({ "action": action, "pull_request": { "number": 7 }, "review": review });
    let comment = json!({ "action": "created", "issue": { "number": 7, "pull_request": {} }, "comment": { "body": "a\r\n\r\nb" } });
    for (host, body, reply) in [
        (Host::GitHub("issue_comment"), comment, "bob commented\n> a\n> b"),
        (Host::GitHub("pull_request_review"), review("submitted", json!({ "state": "approved" })), "bob approved"),
        (
            Host::Gitea("pull_request_rejected"),
            review("reviewed", json!({ "content": "No" })),
            "bob requested changes\n> No",
        ),
    ] {
        let remark = card(host, body.clone());
        assert!(remark.subject == opened.subject && remark.is_partial, "{host:?}");
        assert!(shown(host, body).ends_with(reply), "{host:?}");
    }
}

#[test]
fn pushes_releases_and_failed_runs_are_shown_and_other_events_are_not() {
    let commits = json!([{ "id": "0123456789", "message": "Add a cart\n\nBecause" }]);
    let push = json!({ "object_kind": "push", "ref": "refs/heads/a/b", "commits": commits, "total_commits_count": 30 });
    let run = |end: &str| json!({ "action": "completed", "workflow_run": { "name": "CI", "head_branch": "main", "conclusion": end } });
    let pipeline = |end: &str| json!({ "object_kind": "pipeline", "object_attributes": { "id": 3, "ref": "main", "status": end } });
    let release = |action: &str| json!({ "action": action, "release": { "name": null, "tag_name": "v1" } });

    for (host, body, text) in [
        (Host::GitLab("Push Hook"), push, "*bob pushed 30 commits to a/b*\n0123456 Add a cart\nand 29 more"),
        (Host::GitHub("push"), json!({ "ref": "refs/heads/a", "after": "0000" }), "*bob deleted the branch a*"),
        (Host::GitHub("push"), json!({ "ref": "refs/heads/a", "forced": true }), "*bob force-pushed the branch a*"),
        (Host::Gitea("push"), json!({ "ref": "refs/tags/v1", "before": "0000" }), "*bob created the tag v1*"),
        (
            Host::GitHub("push"),
            json!({ "ref": "refs/heads/a", "before": "0000", "commits": commits }),
            "*bob pushed 1 commit to the new branch a*\n0123456 Add a cart",
        ),
        (Host::GitHub("workflow_run"), run("failure"), "*Run CI failed on main*"),
        (Host::GitHub("workflow_run"), run("success"), ""),
        (Host::GitLab("Pipeline Hook"), pipeline("failed"), "*Run 3 failed on main*"),
        (Host::GitLab("Pipeline Hook"), pipeline("running"), ""),
        (Host::GitHub("release"), release("published"), "*Released v1*"),
        (Host::GitHub("release"), release("created"), ""),
        (
            Host::GitLab("Release Hook"),
            json!({ "object_kind": "release", "action": "create", "tag": "v2" }),
            "*Released v2*",
        ),
        (Host::GitHub("pull_request"), pull("labeled"), ""),
    ] {
        assert_eq!(shown(host, body).trim_end_matches("\nacme/shop"), text);
    }
    assert!(Host::GitHub("push").read(Parameters::default()).is_err_and(|refused| refused.code == "invalid_payload"));
}

#[test]
fn a_deletion_is_shown_once_and_forgejo_has_its_own_failed_runs() {
    let deleted = |host, kind: &str| shown(host, json!({ "ref": "fix", "ref_type": kind }));
    assert_eq!(deleted(Host::Gitea("delete"), "branch"), "*bob deleted the branch fix*\nacme/shop");
    assert_eq!([deleted(Host::Gitea("delete"), "tag"), deleted(Host::GitHub("delete"), "branch")], ["", ""]);

    let repository = json!({ "full_name": "acme/site" });
    let run = json!({ "workflow_id": "ci.yml", "prettyref": "main", "title": "Fix", "repository": repository });
    let text = shown(Host::Gitea("action_run_failure"), json!({ "action": "failure", "run": run }));
    assert_eq!(text, "*Run ci.yml failed on main*\nFix\nacme/site");
}

#[test]
fn a_push_shows_its_newest_commits_in_one_order() {
    for (host, order) in [(Host::GitHub("push"), "12345678"), (Host::Gitea("push"), "87654321")] {
        let commits = Vec::from_iter(order.chars().map(|id| json!({ "id": id, "message": "a" })));
        let text = shown(host, json!({ "ref": "refs/heads/main", "after": "8", "commits": commits }));
        assert!(text.contains("main*\n4 a\n5 a\n6 a\n7 a\n8 a\nand 3 more"), "{text}");
    }
}

#[test]
fn gitlab_has_its_own_numbers_and_times_and_keeps_its_confidences() {
    let item = json!({ "id": 99, "iid": 7, "title": "Fix", "state": "merged", "action": "merge" });
    let merge = json!({ "object_kind": "merge_request", "object_attributes": item });
    let text = "*!7 Fix*\n*Merged* merge request\nacme/shop\nbob merged this merge request";
    assert_eq!(shown(Host::GitLab("Merge Request Hook"), merge), text);
    for text in ["1970-01-01T00:00:01Z", "1970-01-01 00:00:01 UTC", "1970-01-01 02:00:01 +0200"] {
        assert_eq!(time(&json!(text)), Timestamp(1_000_000), "{text}");
    }

    let note = json!({ "object_kind": "note", "object_attributes": { "noteable_type": "Issue", "note": "Hi" }, "issue": { "iid": 7 } });
    assert!(shown(Host::GitLab("Note Hook"), note.clone()).ends_with("bob commented\n> Hi"));
    assert_eq!(shown(Host::GitLab("Confidential Note Hook"), note.clone()), "");
    for (part, mark) in
        [("issue", "confidential"), ("object_attributes", "confidential"), ("object_attributes", "internal")]
    {
        let mut note = note.clone();
        note[part][mark] = json!(true);
        assert_eq!(shown(Host::GitLab("Note Hook"), note), "", "{part} {mark}");
    }
}

#[test]
fn an_incident_of_gitlab_shares_its_card_with_its_comments() {
    let item = json!({ "id": 99, "iid": 7, "title": "Down", "state": "closed", "action": "close" });
    let mut closing = json!({ "object_kind": "work_item", "object_attributes": item });
    let note = json!({ "object_kind": "note", "object_attributes": { "noteable_type": "Issue" }, "issue": item });
    let host = Host::GitLab("Issue Hook");
    let subject = |body: &Value| read(host, body.clone()).and_then(|event| event.card()).expect("a card").subject;

    assert_eq!(subject(&closing), subject(&note));
    assert_eq!(shown(host, closing.clone()), "*#7 Down*\n*Closed* issue\nacme/shop\nbob closed this issue");
    assert!(host.read(parameters(&closing)).is_ok_and(|event| event.is_none()), "it has no project");

    closing["object_attributes"]["confidential"] = json!(true);
    assert_eq!(shown(host, closing), "");
}

#[test]
fn the_texts_of_strangers_are_short_and_mention_nobody() {
    let odd = "a> <!channel> @ada *b* | c";
    for url in ["javascript:alert(1)", "https://git.example/|> <!channel>"] {
        let mut body = pull("opened");
        body["pull_request"]["title"] = json!(odd);
        body["pull_request"]["html_url"] = json!(url);
        body["pull_request"]["body"] = json!(format!("<!-- template -->{odd} {}", "é".repeat(50_000)));

        let text = shown(Host::GitHub("pull_request"), body);
        let parts = lockstep_text::parse(&text);
        assert!(parts.mentions().is_empty() && !parts.calls_everyone(), "{text:.300}");
        assert_eq!(parts.plain().matches(odd).count(), 1, "only the title keeps its stars: {text}");
        assert!(parts.plain().contains("a> <!channel> @ada b | c"), "{text}");
        assert!(text.len() < 2_000 && !text.contains("template") && !text.contains("javascript"), "{text}");
    }
}

#[test]
fn markdown_keeps_its_look_but_calls_nobody_and_hides_no_address() {
    for (theirs, ours) in [
        ("<!-- a\nb -->\n## Plan\n\n- [x] **one**", "*Plan*\n> - ☑ *one*"),
        ("**Ask** @ada and @here `@bob`", "*Ask* &#64;ada and &#64;here `@bob`"),
        ("[docs](https://x.example/a)", "docs (<https://x.example/a>)"),
        ("```\n@ada", "```\n> @ada\n> ```"),
    ] {
        let body = json!({ "action": "created", "issue": { "number": 7 }, "comment": { "body": theirs } });
        let event = read(Host::GitHub("issue_comment"), body).expect("an event");
        assert_eq!(cards::reply(&event).expect("a reply")["text"], format!("bob commented\n> {ours}"));
    }
}

#[test]
fn a_host_is_known_by_header_and_body_and_a_redelivery_in_its_own_way() {
    let gitea = headers(&[("x-github-event", "push"), ("x-gitea-event", "push")]);
    assert_eq!(Host::of(&gitea, &parameters(&json!({ "ref": "a" }))), Some(Host::Gitea("push")));
    for message in [json!({ "text": "pushed" }), json!({ "attachments": [] }), json!({ "embeds": [] })] {
        assert_eq!(Host::of(&gitea, &parameters(&message)), None);
    }

    for (host, name, keeps_id) in [
        (Host::GitHub("push"), "x-github-delivery", false),
        (Host::GitLab("Push Hook"), "idempotency-key", true),
        (Host::GitLab("Push Hook"), "x-gitlab-event-uuid", false),
        (Host::Gitea("push"), "x-github-delivery", false),
    ] {
        let digest = |id: &str, body: &str| host.digest(&headers(&[(name, id)]), body.as_bytes());
        assert_eq!(digest("1", "a") == digest("1", "b"), keeps_id, "{host:?} {name}");
        assert_eq!(digest("1", "a") != digest("2", "a"), keeps_id, "{host:?} {name}");
    }
}

#[test]
fn each_proof_needs_the_secret_and_a_signature_covers_the_body() {
    // The example of GitHub's documentation.
    let secret = "It's a Secret to Everybody";
    let hex = "757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17";
    let standard = "v1,b2xk v1,CyZJMGbdHM7x+D8JeDixLDF+U9aKwN4qYLgJbbgtAwY=";

    for (secret, sent) in [
        (secret, headers(&[("x-hub-signature-256", format!("sha256={hex}").as_str())])),
        (secret, headers(&[("x-gitea-signature", hex)])),
        (secret, headers(&[("x-gitlab-token", secret)])),
        (
            "whsec_c2VzYW1l",
            headers(&[("webhook-id", "one"), ("webhook-timestamp", "5"), ("webhook-signature", standard)]),
        ),
    ] {
        assert!(is_proven(secret, &sent, b"Hello, World!"), "{sent:?}");
        assert!(!is_proven("whsec_b2xk", &sent, b"Hello, World!"), "{sent:?}");
        assert_eq!(is_proven(secret, &sent, b"Hello"), sent.contains_key("x-gitlab-token"));
    }
    for odd in ["", "sha256=", "sha256=zz", &hex[..8]] {
        assert!(!is_proven(secret, &headers(&[("x-hub-signature-256", odd)]), b"Hello, World!"), "{odd}");
    }
}
