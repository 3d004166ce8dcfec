//! Text that is typed after a click with the mouse goes to a composer. Letters are commands only after Tab has led to a message.

use crate::support::browser::{ARROW_UP, ENTER, ESCAPE, SHIFT};
use crate::support::element::{Element, css};
use crate::support::gate::eventually;
use crate::support::team::Team;
use serde_json::{Value, json};

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn typing_after_a_click_writes_a_message() {
    let mut team = Team::start();
    let first = team.say("general", "Can you look?");
    team.join("general");
    a_click_on_a_message_or_its_buttons(&mut team, &first);
    the_keyboard_still_gives_commands(&mut team, &first);
    each_pane_and_the_editor_get_their_own_text(&mut team, &first);
    a_click_on_a_card_of_the_inbox(&mut team);
    a_click_that_opens_the_inbox(&mut team);
}

fn part(id: &str, selector: &str) -> Element {
    css(&format!("main [data-id='{id}'] {selector}"))
}

/// Clicks, types a line, and waits until the cluster has it as the channel's newest message. Returns that message.
fn write_after_click(team: &mut Team, element: impl Into<Element>, text: &str) -> Value {
    team.ada.click_with_mouse(element);
    team.ada.type_keys(&format!("{text}{ENTER}"));
    team.wait_until_stored("general", text)
}

/// The stars and the names of the reactions, as the cluster stores them.
fn marks(team: &Team, id: &str) -> Value {
    let message = &team.ask("GET", &format!("/v1/messages/{id}"), &Value::Null)["message"];
    let names = Vec::from_iter(message["reactions"].as_array().into_iter().flatten().map(|one| &one["name"]));
    json!([message["starred_by"], names])
}

fn a_click_on_a_message_or_its_buttons(team: &mut Team, id: &str) {
    for text in ["sure thing", "thanks, will do"] {
        let stored = write_after_click(team, part(id, "[data-testid=text]"), text);
        assert_eq!(stored["thread"], Value::Null);
    }
    assert_eq!(marks(team, id), json!([[], []]));

    team.ada.click_with_mouse(part(id, "[data-testid=text]"));
    write_after_click(team, part(id, "[aria-label='React with +1']"), "super, well done");

    // The picker gives the focus back to the clicked button.
    team.ada.click_with_mouse(part(id, "[data-testid=text]"));
    team.ada.click_with_mouse(part(id, ".to-react"));
    team.ada.wait_for("[data-testid=picker]:has([data-name=grinning]) input:focus");
    team.ada.type_keys(&format!("ry to hear{ENTER}"));
    team.ada.wait_for("[data-testid=picker] [data-name=ry_to_hear][aria-selected=false]");
    team.pictures("picker-without-a-match");
    team.ada.type_keys(&format!("{ESCAPE}never mind{ENTER}"));
    team.wait_until_stored("general", "never mind");

    write_after_click(team, "[data-testid=sidebar] a[href='/c/general']", "from the sidebar");
    assert_eq!(marks(team, id), json!([[], ["+1"]]));
}

fn the_keyboard_still_gives_commands(team: &mut Team, id: &str) {
    team.ada.click_with_mouse(css(&format!("main [data-id='{id}'] ~ article [data-testid=text]")));
    team.ada.type_keys(&format!("{ARROW_UP}sorry, typo{ENTER}"));
    team.wait_until_stored("general", "sorry, typo");
    assert_eq!(marks(team, id), json!([[], ["+1"]]));

    team.ada.wait_for_no("[data-testid=message]:not([data-id])");
    eventually("the focus on a message", || {
        team.ada.key_with(SHIFT, "Tab", 9);
        (team.ada.run(r#"return document.activeElement.matches("article")"#) == true).then_some(())
    });
    team.ada.type_keys(&format!("{}p", ARROW_UP.to_string().repeat(10)));
    team.ada.wait_for(part(id, ".stars"));
    team.ada.type_keys("t");
    team.ada.wait_for("[data-testid=thread] [data-testid=composer]:focus");
}

fn each_pane_and_the_editor_get_their_own_text(team: &mut Team, id: &str) {
    assert_eq!(write_after_click(team, part(id, "[data-testid=text]"), "see the channel")["thread"], Value::Null);
    assert_eq!(write_after_click(team, "[data-testid=thread] [data-testid=text]", "see the thread")["thread"], id);
    assert_eq!(write_after_click(team, "[data-testid=thread] h2", "still here")["thread"], id);

    team.ada.wait_for_no("[data-testid=message]:not([data-id])");
    team.ada.type_keys(&ARROW_UP.to_string());
    team.ada.click_with_mouse(".editor [aria-label=Format]");
    team.ada.type_keys(&format!(" too{ENTER}"));
    team.wait_until_stored("general", "still here too");
}

fn a_click_on_a_card_of_the_inbox(team: &mut Team) {
    team.go("/inbox");
    let question = team.say("general", "@ada is it ready?");
    let answer = write_after_click(team, part(&question, ".avatar"), "sure, except the docs");
    assert_eq!(answer["thread"], question);
    team.ada.wait_for(css("[data-testid=item]").showing("sure, except the docs"));
    assert_eq!(team.inbox(), [question]);
}

fn a_click_that_opens_the_inbox(team: &mut Team) {
    let waiting = team.inbox();
    let open_inbox = |team: &mut Team| {
        team.go("/threads");
        team.ada.click_with_mouse("[data-testid=sidebar] a[href='/inbox']");
        team.ada.wait_for("[data-testid=item]:focus");
    };
    open_inbox(team);
    team.ada.type_keys(&format!("yes please{ENTER}"));
    team.wait_until_stored("general", "yes please");
    assert_eq!(team.inbox(), waiting);

    open_inbox(team);
    team.ada.read_cards();
    team.ada.type_keys(&format!("{ARROW_UP}d"));
    eventually("an empty inbox", || team.inbox().is_empty().then_some(()));
}
