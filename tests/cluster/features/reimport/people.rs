//! An import brings guests, matches people by their addresses, and resolves mentions of groups.

use super::{Team, channel, person, said, text, users, with};
use crate::support::accounts::operator;
use crate::support::http::Request;
use serde_json::{Value, json};

fn at(handle: &str, address: &str) -> Value {
    with(person(handle), "profile", json!({ "email": address }))
}

#[test]
fn a_guest_at_slack_is_a_guest_here_until_an_admin_decides() {
    let mut team = Team::new();
    let guest = |handle| with(person(handle), "is_restricted", json!(true));
    let files = [
        (
            "users.json",
            json!([person("ann"), guest("gus"), guest("bob"), with(person("sam"), "is_stranger", json!(true))]),
        ),
        ("channels.json", json!([channel("shared", &["ann", "gus"]), channel("inside", &["ann"])])),
        ("shared/2023-11-14.json", json!([said("ann", 1, "word shared")])),
        ("inside/2023-11-14.json", json!([said("ann", 2, "word inside")])),
    ];
    let path = team.export("export", &files);
    operator(&team.cluster, &["user", "change", "bob", "--admin", "true"]);
    let report = team.import(&path, &["--user", "bob=bob"], 0);
    assert!(report["notes"].to_string().contains("`lockstep user guest bob`"), "{report}");
    assert_eq!(team.finds("gus", "word"), ["word shared"]);
    assert_eq!(team.finds("sam", "word"), [""; 0]);
    assert_eq!(team.finds("bob", "word").len(), 2);
    operator(&team.cluster, &["user", "member", "gus"]);
    team.import(&path, &[], 0);
    assert_eq!(team.finds("gus", "word").len(), 2);
}

#[test]
fn an_address_proposes_an_account_and_another_address_refuses_an_equal_handle() {
    let mut team = Team::new();
    for (handle, address) in [("anna", "anna@example.org"), ("kim", "kim@example.org")] {
        operator(&team.cluster, &["user", "add", handle]);
        operator(&team.cluster, &["user", "change", handle, "--email", address]);
    }
    let people =
        [at("anna", "anna.schmidt@example.org"), at("aberg", "Anna@example.org"), at("kim", "kim.lee@example.org")];
    let files = [
        ("users.json", json!(people)),
        ("channels.json", json!([])),
        ("groups.json", json!([channel("hers", &["aberg"]), channel("others", &["anna"])])),
        ("hers/2023-11-14.json", json!([said("aberg", 1, "word of aberg")])),
        ("others/2023-11-14.json", json!([said("anna", 2, "word of schmidt")])),
    ];
    let path = team.export("export", &files);
    assert_eq!(team.import(&path, &[], 2)["taken_handles"], json!(["anna", "kim"]));
    assert_eq!(team.import(&path, &["--match-handles"], 2)["taken_handles"], json!(["kim"]));
    let shown = String::from_utf8_lossy(&team.run(&["import", "slack", &path]).stdout).into_owned();
    for part in
        ["(both have anna@example.org): --user aberg=anna", "kim@example.org here, but kim.lee@example.org at Slack"]
    {
        assert!(shown.contains(part), "{shown}");
    }
    let report = team.import(&path, &["--match-handles", "--user", "kim=kim.lee"], 0);
    assert_eq!(report["renamed"]["@anna"], "@anna-anna");
    assert_eq!(team.finds("anna", "word"), ["word of aberg"]);
}

#[test]
fn a_mention_of_a_group_names_the_group_with_that_handle() {
    let mut team = Team::new();
    operator(&team.cluster, &["group", "add", "ops"]);
    let files = [
        users(&["ops"]),
        ("channels.json", json!([channel("general", &[])])),
        ("general/2023-11-14.json", json!([said("ops", 1, "<!subteam^S0123|@ops>")])),
    ];
    assert_eq!(team.import(&team.export("export", &files), &[], 0)["renamed"]["@ops"], "@ops-uops");
    assert_eq!(team.texts("bob", "general"), ["<!subteam^SOPSZ9Z9Z9|@ops>"]);
}

#[test]
fn the_webhook_of_a_channel_that_has_become_private_posts_no_more() {
    let mut team = Team::new();
    let [first, second] = super::two_exports(&team);
    team.import(&first, &[], 0);
    let hook = team.send("ada", Request::with_body("POST", "/v1/webhooks", &json!({ "channel": "board" }))).json;
    let report = team.import(&second, &[], 0);
    assert!(report["notes"].to_string().contains(&text(&hook, "id")), "{report}");
    let url = text(&hook, "url");
    let path = format!("/{}", url.splitn(4, '/').last().expect("a path"));
    let posted = team.cluster.client(0).send(&Request::with_body("POST", &path, &json!({ "text": "secret" })));
    assert_eq!(posted.expect("an answer").status, 410);
    super::assert_readers_of_the_second_export(&mut team);
}
