//! No message harms another one, misleads about a link, or breaks the layout.

use crate::support::browser::PHONE;
use crate::support::element::button;
use crate::support::team::Team;
use serde_json::{Value, json};

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn messages_are_drawn_safely() {
    let mut team = Team::start();
    no_message_hides_the_others(&mut team);
    links_show_their_real_host_and_names_are_only_names(&mut team);
    reactions_wrap_and_keep_their_shape(&mut team);
}

fn no_message_hides_the_others(team: &mut Team) {
    team.say("general", "first");
    team.post(
        "general",
        &json!({ "text": "x", "extras": { "username": "x", "icons": { "emoji": { "toString": 0 } } } }),
    );
    for text in ["*a* ".repeat(9_999), "*a ".repeat(13_000), format!("https://a.example/{}a", ".".repeat(39_000))] {
        team.say("general", &text);
    }
    team.say("general", "*_both_* snake_case 2*3*4 *a*~b~ **c** * d*");
    team.open("/c/general");
    let texts = team.until("all messages", "return texts().length === 6 && texts()");
    assert_eq!([&texts[0], &texts[1], &texts[5]], ["first", "x", "both snake_case 2*3*4 ab c * d*"]);
    let words: Vec<_> = texts[2].as_str().expect("a text").split_whitespace().collect();
    assert!(words.len() > 100 && words.iter().all(|word| *word == "a"), "the signs are read");

    // These two faults stand for any bug in drawing a text, and in drawing the rest of a message.
    team.ada.run(
        r#"const create = document.createElement.bind(document);
        document.createElement = (name) => { if (name === "s") throw new Error("a fault"); return create(name); };
        const parse = JSON.parse;
        JSON.parse = (text) => parse(text, (_, value) => (value?.text === "odd" ? { ...value, files: [null] } : value));"#,
    );
    for text in ["~plain~", "odd", "last"] {
        team.say("general", text);
    }
    team.until("the texts as they are stored", r#"return texts().slice(6).join() === "~plain~,odd,last""#);
    team.until("the focus", r#"message("odd").focus(); return true"#);
    team.pictures("fallback");
    team.until(
        "the menu",
        r#"[...message("odd").querySelectorAll("button")].find((it) => it.innerText === "More actions").click(); return true"#,
    );
    team.ada.click(button("Delete"));
    team.until("the question", r#"return one("confirm") !== undefined"#);
    team.ada.click(button("Delete"));
    team.until("the deletion", r#"return texts().slice(6).join() === "~plain~,last""#);
}

fn links_show_their_real_host_and_names_are_only_names(team: &mut Team) {
    let cases = [
        ("<https://bank.example@other.example/|bank.example>", "bank.example (other.example)"),
        ("https://bank.example@other.example/", "https://bank.example@other.example/ (other.example)"),
        ("<https://other.example|b\u{430}nk.example>", "b\u{430}nk.example (other.example)"),
        ("<https://[::1]/|bank.example>", "bank.example ([::1])"),
        ("<https://Bank.example:8443/x|bank.example> https://bücher.example", "bank.example https://bücher.example"),
        ("<https://[|bank.example>", "bank.example"),
        (":constructor:", ":constructor:"),
        (":smiley: :simple_smile: :grin: :star-struck: :large_green_circle:", "😃 🙂 😁 🤩 🟢"),
    ];
    let ids = cases.map(|(sent, _)| team.say("constructor", sent));
    team.ask("PUT", &format!("/v1/messages/{}/reactions?name=constructor", ids[6]), &Value::Null);
    team.join("constructor");
    team.until("the table of emoji, which loads on demand", r#"return texts().some((text) => text.includes("🟢"))"#);
    let texts = team.until("all messages", &format!("return texts().length === {} && texts()", cases.len()));
    assert_eq!(texts, json!(cases.map(|(_, shown)| shown)));
    assert_eq!(team.until("the reaction", r#"return one("reaction").textContent"#), ":constructor: 1");
    team.pictures("links");

    team.leave();
    team.say("constructor", "@ada");
    team.until(
        "the count of a channel with this name",
        r#"const { unread, mentions } = one("sidebar").querySelector("a[href='/c/constructor']").dataset;
        return unread === "true" && mentions === "1""#,
    );
}

fn reactions_wrap_and_keep_their_shape(team: &mut Team) {
    let id = team.say("launch", "We have shipped");
    team.post("launch", &json!({ "text": "well done", "thread": id }));
    let long = "long_".repeat(12);
    for name in "tada heart joy eyes clap fire rocket star our_own_logo smiley".split(' ').chain([long.as_str()]) {
        team.ask("PUT", &format!("/v1/messages/{id}/reactions?name={name}"), &Value::Null);
    }
    team.open("/c/launch");
    team.ada.look_like(PHONE);
    let layout = team.until(
        "the reactions",
        r#"const boxes = [...all("reaction"), one("replies")].map((it) => it.getBoundingClientRect());
        return boxes.length === 12 && {
          scrollsSideways: one("messages").scrollWidth > one("messages").clientWidth,
          outside: boxes.filter((box) => box.right > 390).length,
          folded: boxes.filter((box) => box.height > 34).length,
        }"#,
    );
    assert_eq!(layout, json!({ "scrollsSideways": false, "outside": 0, "folded": 0 }));
    team.pictures("reactions");
}
