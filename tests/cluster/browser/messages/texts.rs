//! The page draws the parts of a text, and unfolds the longest texts piece by piece.

use crate::support::team::Team;
use serde_json::json;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn texts_are_drawn_from_their_parts() {
    let mut team = Team::start();
    names_lists_and_code_have_their_elements(&mut team);
    each_line_has_its_direction(&mut team);
    a_long_text_unfolds_piece_by_piece(&mut team);
}

fn names_lists_and_code_have_their_elements(team: &mut Team) {
    team.say("general", "@ada #general @nobody `@bob`\n- a\n  3. b\n```python\nprint(1)\n```");
    team.open("/c/general");
    let found = r#"const found = (selector) => [...one("text").querySelectorAll(selector)].map((it) => it.innerText);
        return found(".mention").length === 2 &&
          [".mention.you", "a[href='/c/general']", "ul ol li[value='3']", "pre"].flatMap(found)"#;
    assert_eq!(team.until("the pills", found), json!(["@ada", "#general", "b", "print(1)"]));
}

fn each_line_has_its_direction(team: &mut Team) {
    team.say("general", "@ada הרץ `./run.sh --fast` עכשיו\nDone.\nשלום");
    let places = r#"const text = all("text")[1];
        const left = (word) => {
          const walker = document.createTreeWalker(text, NodeFilter.SHOW_TEXT);
          while (!walker.nextNode().data.includes(word));
          const [range, at] = [new Range(), walker.currentNode.data.indexOf(word)];
          range.setStart(walker.currentNode, at);
          range.setEnd(walker.currentNode, at + 1);
          return range.getBoundingClientRect().left;
        };
        return text && [left("הרץ") < left("@ada"), left("./") < left("--fast"), left("Done") < left("עכשיו")]"#;
    assert_eq!(team.until("the places of the words", places), json!([true, true, true]));
}

fn a_long_text_unfolds_piece_by_piece(team: &mut Team) {
    team.say("general", &"*a* ".repeat(9_999));
    let most_per_frame = r#"const text = all("text")[2];
        const count = () => text.querySelectorAll("strong").length;
        if (!text) return false;
        return (async () => {
          let most = count();
          text.parentElement.querySelector(".unfold").click();
          for (let before = most; before < 9999; before = count()) {
            await new Promise(requestAnimationFrame);
            most = Math.max(most, count() - before);
          }
          return most;
        })()"#;
    assert_eq!(team.until("the whole text", most_per_frame), 150);
}
