//! A mention stays in the inbox until its text was on the screen (S7). A row at the edge of the list does not count.

use crate::support::browser::{LAPTOP, Look, PHONE};
use crate::support::gate::eventually;
use crate::support::team::Team;
use serde_json::json;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_mention_stays_until_its_text_was_on_the_screen() {
    let mut team = Team::start();
    let first = team.say("general", "hello");
    team.join("general");
    team.leave();
    let in_channel = mention_often(&team, None);
    let in_thread = mention_often(&team, Some(&first));

    team.open("/c/general");
    rows_at_the_edges_stay(&mut team, &in_channel);
    // The last line stands at the height of the floating buttons, but beside them.
    scroll(&mut team, &in_channel[36], "row.bottom + 10 - list.bottom");
    assert!(wait_until_seen(&mut team, &in_channel[36]).contains(&in_channel[37]));

    team.ada.look_like(PHONE);
    team.open(&format!("/c/general?thread={first}"));
    rows_at_the_edges_stay(&mut team, &in_thread);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_mention_at_the_end_of_a_long_text_stays_until_it_was_on_the_screen() {
    let mut team = Team::start();
    team.say("general", "hello");
    team.join("general");
    team.leave();
    let ids = [19, 60].map(|lines| {
        let before = team.say("general", "@ada the log follows");
        (before, team.say("general", &format!("{}@ada please look", "a line of the log\n".repeat(lines))))
    });
    team.ada.look_like(Look { height: 420, ..LAPTOP });
    team.open("/c/general");
    for (before, long) in &ids {
        // The long text fills the screen, so it would have its half second together with its neighbour.
        scroll(&mut team, long, "row.top - 90 - list.top");
        assert!(wait_until_seen(&mut team, before).contains(long));
    }
    let [(_, unfolded), (_, folded)] = &ids;
    scroll(&mut team, unfolded, "row.bottom + 60 - list.bottom");
    assert!(wait_until_seen(&mut team, unfolded).contains(folded));
    team.ada.wait_for(".hides-you");
    team.ada.run(r#"document.querySelector(".hides-you").scrollIntoView()"#);
    team.pictures("mention-in-a-folded-text");
    team.ada.click(".unfold");
    team.until(
        "the mention",
        &format!(r#"document.querySelector("[data-id='{folded}'] .you").scrollIntoView(); return true"#),
    );
    wait_until_seen(&mut team, folded);
}

/// Posts several screens of mentions. Returns their ids.
fn mention_often(team: &Team, thread: Option<&str>) -> Vec<String> {
    let post = |number| json!({ "text": format!("Note {number}\n\n\n@ada the customer is waiting"), "thread": thread });
    (0..40).map(|number| team.post("general", &post(number))).collect()
}

/// The rows of one screen have their half second together. So once a neighbour has left the inbox, the page has decided.
fn rows_at_the_edges_stay(team: &mut Team, ids: &[String]) {
    wait_until_seen(team, &ids[1]);
    scroll(team, &ids[20], "row.top + 30 - list.bottom");
    assert!(wait_until_seen(team, &ids[18]).contains(&ids[20]), "only its first line is above the composer");
    scroll(team, &ids[25], "row.bottom - 30 - list.top");
    assert!(wait_until_seen(team, &ids[27]).contains(&ids[25]), "only its last line is below the header");
    scroll(team, &ids[20], "row.top - 100 - list.top");
    wait_until_seen(team, &ids[20]);
}

/// `distance` is an expression of the boxes `row` and `list`.
fn scroll(team: &mut Team, id: &str, distance: &str) {
    let script = format!(
        r#"const article = document.querySelector("[data-id='{id}']");
        const scroller = article.closest("[data-testid=messages]");
        const [row, list] = [article, scroller].map((it) => it.getBoundingClientRect());
        // A key tells the page that the reader has taken over from the opening.
        scroller.dispatchEvent(new Event("keydown"));
        scroller.scrollTop += {distance};
        return Math.abs({distance}) < 1"#
    );
    team.until(distance, &script);
}

/// Returns the rest of the inbox.
fn wait_until_seen(team: &mut Team, id: &String) -> Vec<String> {
    eventually("a seen message", || Some(team.inbox()).filter(|inbox| !inbox.contains(id)))
}
