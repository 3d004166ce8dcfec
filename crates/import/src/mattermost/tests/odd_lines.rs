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
