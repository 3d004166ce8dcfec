//! The inbox's tab with the reactions to one's own messages, in a real browser.

use crate::support::element::css;
use crate::support::team::Team;
use serde_json::{Value, json};

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_reaction_appears_in_its_tab_and_is_no_inbox_item() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");
    team.ask_as_ada("POST", "/v1/channels/general/messages", &json!({ "text": "May I deploy?" }));
    let own = team.wait_until_stored("general", "May I deploy?");
    team.open("/inbox?tab=reactions");
    team.ada.wait_for(css("main .empty").showing("No reactions yet"));

    team.ask("PUT", &format!("/v1/messages/{}/reactions?name=tada", own["id"].as_str().expect("an id")), &Value::Null);
    team.ada.wait_for(css("main .message").showing("May I deploy?"));
    team.ada.wait_for("main [data-testid=reaction]");
    team.ada.wait_for(css("main .where").showing("bob"));
    team.pictures("inbox-reactions");
    assert_eq!(team.inbox(), [""; 0]);
}
