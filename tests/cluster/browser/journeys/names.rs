//! A name that is typed as the page shows it mentions its person. The writer learns of a name of nobody, or of several.

use crate::support::accounts::operator;
use crate::support::browser::{ARROW_UP, ENTER};
use crate::support::element::{button, css};
use crate::support::page::say;
use crate::support::team::Team;
use serde_json::json;

const PEOPLE: [(&str, &str); 4] =
    [("priya", "Priya Raman"), ("pshah", "Priya Shah"), ("ines", "Inês Carvalho"), ("cexole", "Bacese Mirafe")];

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn typed_names_mention_the_right_people() {
    let mut team = Team::start();
    let first = team.say("general", "Who can help?");
    team.join("general");
    for (handle, name) in PEOPLE {
        operator(&team.cluster, &["user", "add", handle, "--display-name", name]);
    }
    say(&mut team.ada, "@Priya Shah can you take the refund?");
    team.wait_until_stored("general", "@pshah can you take the refund?");

    team.ada.wait_for_no("[data-testid=message]:not([data-id])");
    team.ada.type_keys(&ARROW_UP.to_string());
    team.ada.fill("[data-testid=editor]", "@Ines Carvalho can you take it?");
    team.wait_until_stored("general", "@ines can you take it?");

    team.open(&format!("/c/general?thread={first}"));
    team.ada.fill("[data-testid=thread] [data-testid=composer]", "@Inês and @backend, look.");
    team.wait_until_stored("general", "@ines and @backend, look.");
    team.ada.wait_for(css("[data-testid=toasts]").showing("@backend was not notified"));
    team.pictures("unknown-name");

    a_name_of_two_people_is_held_back(&mut team);
    an_answer_in_the_inbox_has_names_too(&mut team);
}

fn a_name_of_two_people_is_held_back(team: &mut Team) {
    team.open("/c/general");
    say(&mut team.ada, "@Priya please call.");
    team.ada.wait_for(css("[data-state=failed]").showing("Several people are called Priya: @priya, @pshah."));
    team.pictures("ambiguous-name");
    team.ada.click(button("Edit"));
    team.until("the text", r#"return one("composer").value.trim() === "@Priya please call.""#);
    team.ada.fill("[data-testid=composer]", "@priya please call.");
    team.wait_until_stored("general", "@priya please call.");
}

/// The text arrives at once, as from a phone's keyboard, so no suggestion has loaded this person.
fn an_answer_in_the_inbox_has_names_too(team: &mut Team) {
    team.go("/inbox");
    team.say("general", "@ada who knows the old shop?");
    team.ada.click(button("Reply"));
    team.ada.wait_for("[data-testid=composer]:focus");
    team.ada.devtools("Input.insertText", &json!({ "text": "@Bacese Mirafe does." }));
    team.ada.type_keys(&ENTER.to_string());
    team.wait_until_stored("general", "@cexole does.");
    team.ada.wait_for(css("[data-testid=item] .context").showing("@Bacese Mirafe does."));
}
