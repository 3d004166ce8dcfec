//! Lines that are well-formed, but empty or huge.

use super::*;

#[test]
fn a_direct_conversation_without_members_costs_only_its_posts() {
    let reply = json!({ "user": "bob", "create_at": 9, "message": "lost" });
    let orphan = json!({ "channel_members": [], "user": "ada", "create_at": 8, "message": "lost", "replies": [reply] });
    let empty = [json!({ "members": [], "header": "" }), json!({ "members": null }), json!({ "participants": [] })];
    let empty = empty.map(|record| line("direct_channel", record)).concat() + &line("direct_post", orphan);
    let export = red(&[empty, post("ada", 7, "stays", json!({}))]);

    let run = read(export.as_bytes());

    assert_eq!(run.texts(), ["stays"]);
    assert_eq!((run.report.read, run.report.left_out), (3, 2));
    let losses = run.report.losses.iter().map(|(reason, loss)| (reason.contains("lists no members"), loss.count));
    assert_eq!(Vec::from_iter(losses), [(true, 3), (true, 2)]);

    let other = export.replace("town", "yard").replace(":7", ":6");
    assert!(read_after(&run, None, other.as_bytes()).is_ok(), "such lines are no damage that could hide a channel");
}

#[test]
fn the_replies_of_a_damaged_post_count_as_left_out() {
    let replies = json!({ "replies": [{ "user": "bob", "create_at": 9, "message": "lost" }] });

    assert_eq!(read(red(&[post("ada", 0, "never", replies)]).as_bytes()).report.left_out, 2);
}

fn list(item: &str, count: usize) -> String {
    format!("[{}]", vec![item; count].join(","))
}

#[test]
fn a_post_with_an_endless_list_is_left_out_with_its_cause() {
    for (name, item) in [("reactions", "{}"), ("flagged_by", "\"\""), ("replies", "0"), ("attachments", "{}")] {
        let huge = post("ada", 8, "lost", json!({ name: "LIST" }));
        let huge = huge.replace("\"LIST\"", &list(item, records::ITEMS_MAX + 1));

        let run = read(red(&[huge, post("ada", 7, "stays", json!({}))]).as_bytes());

        assert_eq!(run.texts(), ["stays"], "{name}");
        assert_eq!(run.report.losses[damage::DAMAGED].places, [format!("line 5: {}", records::TOO_MANY)]);
    }
}

#[test]
fn endless_memberships_refuse_the_export_with_their_cause() {
    let team = format!(r#"{{"name":"red","channels":{}}}"#, list(r#"{"name":"a"}"#, 25_000));
    let eve = line("user", json!({ "username": "eve", "teams": "LIST" })).replace("\"LIST\"", &list(&team, 2));
    let crowd = line("direct_channel", json!({ "members": vec!["ada"; 1_001] }));

    for (huge, cause) in [(eve, "50,000 teams and channels"), (crowd, "1,000 members")] {
        let refusal = read_after(&Run::default(), None, red(&[huge]).as_bytes()).err().expect("refused");
        assert!(refusal.contains(cause), "{refusal}");
    }
}

#[test]
fn a_thread_ends_at_its_limit_of_unknown_authors() {
    let replies = (0..50_003).map(|number| format!(r#"{{"user":"u{number}","create_at":8}}"#));
    let thread = post("ada", 7, "hi", json!({ "replies": ["LIST"] }));
    let thread = thread.replace("\"LIST\"", &Vec::from_iter(replies).join(","));
    let mut survey = Survey::new().expect("a file");
    let mut report = Report::default();

    survey.take(1, &thread, &mut report).expect("no refusal");

    assert_eq!((report.read, report.left_out), (50_004, 2));
    assert!(report.losses[damage::DAMAGED].places[0].contains("unknown authors"));
}

#[test]
fn a_huge_text_and_huge_cards_are_reported() {
    let huge = "é".repeat(1 << 20);
    let props = json!({ "props": { "attachments": [{ "text": huge }] } });

    let run = read(red(&[post("ada", 7, &format!("a{huge}"), props)]).as_bytes());

    assert!(run.texts()[0].ends_with("é […]"));
    assert_eq!(run.report.losses.len(), 2, "{:?}", run.report.losses);
}

#[test]
fn many_marks_do_not_wait_for_the_end_of_their_conversation() {
    let saved = |at_ms, name: &str| post("ada", at_ms, "hi", json!({ "flagged_by": vec![name; 20_000] }));
    let pinned = post("ada", 8, "hi", json!({ "is_pinned": true }));

    let run = read(red(&[saved(7, "bob"), pinned]).as_bytes());

    assert_eq!(run.messages.len(), 2);
    assert_eq!([&run.others[0], &run.others[run.others.len() - 1]], ["Saved bob", "Star mattermost"]);
}
