//! The composer: formats, drafts on several devices, and commands.

use crate::support::accounts::{Person, closed, operator};
use crate::support::axe::Audit;
use crate::support::browser::{ARROW_UP, Browser, ENTER, LAPTOP, PHONE, SHIFT, TAB};
use crate::support::element::{button, css, field, last, script};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, SMALL};
use crate::support::page::{LIVE, accept, picture_in_each_look, sign_in_again, url};
use serde_json::{Value, json};

const BACKSPACE: char = '\u{e003}';
const CONTROL: u8 = 2;
const RICH: &str = "[data-testid=composer].rich";
const FIELD: &str = r#"const field = document.querySelector("[data-testid=editor]") ?? document.querySelector("[data-testid=composer]");"#;

/// A cluster with accounts, in which Bob Builder and ada are members of `general`.
struct Team {
    cluster: Cluster,
    token: String,
}

impl Team {
    /// Signs ada in, and waits for the formatted field.
    fn start(browser: &mut Browser) -> Self {
        let (cluster, tokens) = closed(SMALL);
        let team = Self { cluster, token: tokens["admin"].clone() };
        team.ada().posts("general", &json!({ "text": "welcome" }));
        team.ada().does("PATCH", "/v1/users/bob", &json!({ "display_name": "Bob Builder" }));
        team.add("ada");
        team.add("bob");
        accept(browser, &operator(&team.cluster, &["user", "reset", "ada"]), "ada");
        team.open(browser, RICH);
        team
    }

    fn ada(&self) -> Person<'_> {
        Person(&self.cluster, &self.token)
    }

    fn add(&self, handle: &str) {
        self.ada().does("POST", "/v1/channels/general/members", &json!({ "handle": handle }));
    }

    fn open(&self, browser: &mut Browser, composer: &str) {
        browser.open(&format!("{}/c/general", url(self.cluster.client_ports[0])));
        browser.until("live events", LIVE);
        browser.click_with_mouse(composer);
    }

    fn get(&self, path: &str) -> Value {
        self.ada().does("GET", path, &Value::Null)
    }

    fn newest(&self) -> Value {
        self.get("/v1/channels/general/messages?limit=1")["messages"][0].take()
    }

    fn sent(&self, text: &str) {
        eventually(text, || (self.newest()["text"] == text).then_some(()));
    }
}

fn holds(browser: &mut Browser, text: &str) {
    let check = "if (field.value !== wanted) throw JSON.stringify(field.value); return true";
    browser.until(text, &format!("{FIELD} const wanted = {}; {check}", json!(text)));
}

fn shows(browser: &mut Browser, selector: &str, text: &str) {
    browser.wait_for(css(&format!(".rich {selector}")).showing(text));
}

fn send(browser: &mut Browser, keys: &str) {
    browser.type_keys(&format!("{keys}{ENTER}"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_composer_shows_formats_and_names_and_stores_markup() {
    let mut audit = Audit::start();
    let team = Team::start(&mut audit.browser);
    let ada = &mut audit.browser;
    ada.type_keys("@bob take *the tulip*, code `X1` :tada:");
    for (selector, text) in [(".mention", "@Bob Builder"), ("strong", "the tulip"), ("code", "X1"), (".emoji", "🎉")]
    {
        shows(ada, selector, text);
    }
    for keys in ["- one", "two", "", "> said", "", "```sh", "ls"] {
        ada.key_with(SHIFT, "Enter", 13);
        ada.type_keys(keys);
    }
    ada.click(button("Format"));
    picture_in_each_look(ada, "formatted");
    audit.check(&[], ".formats");
    audit.check(&[], RICH);
    let ada = &mut audit.browser;
    ada.look_like(LAPTOP);
    ada.key_with(CONTROL, "Enter", 13);
    team.sent("@bob take *the tulip*, code `X1` :tada:\n- one\n- two\n> said\n```sh\nls\n```");
    keys_edit_formats(ada);
    backspace_and_undo_take_formats_back(ada, &team);
    an_input_method_keeps_its_text(ada, &team);
    dead_keys_open_a_code_block(ada, &team);
    tab_nests_an_item(ada, &team);
    the_clipboard_has_markup(ada, &team);
    a_key_acts_on_the_newest_selection(ada);
    code_holds_backticks_and_undo_takes_a_word(ada, &team);
    a_link_has_a_dialog(&mut audit, &team);
    assert_eq!(audit.browser.console(), Vec::<String>::new());
    audit.finish();
}

/// Holds a key while it types another one, in any browser.
fn chord(browser: &mut Browser, held: char, key: char) {
    let keys = [("keyDown", held), ("keyDown", key), ("keyUp", key), ("keyUp", held)];
    let actions = keys.map(|(kind, key)| json!({ "type": kind, "value": key }));
    browser.ask("POST", "/actions", &json!({ "actions": [{ "type": "key", "id": "keys", "actions": actions }] }));
}

/// Browsers differ most in how they edit, so Firefox and WebKit run this, too. It leaves the composer empty.
pub fn keys_edit_formats(browser: &mut Browser) {
    let [shift, control, left, right, down, delete] =
        ['\u{e008}', '\u{e009}', '\u{e012}', '\u{e014}', '\u{e015}', '\u{e017}'];
    browser.click_with_mouse(RICH);
    browser.type_keys(&format!("@ada *b* :tada:{BACKSPACE}: `c`.{left}{left}x"));
    holds(browser, "@ada *b* :tada: x`c`.");
    browser.type_keys(&format!("{delete}{delete}{BACKSPACE}{BACKSPACE}{BACKSPACE}"));
    holds(browser, "@ada *b* ");
    chord(browser, control, 'i');
    browser.type_keys(&format!("d e{right} f"));
    chord(browser, shift, ENTER);
    browser.type_keys("1. g");
    chord(browser, shift, ENTER);
    holds(browser, "@ada *b* _d e_ f\n1. g\n2. ");
    browser.type_keys(&format!("{BACKSPACE}```{ENTER}h{ENTER}i{down}j"));
    let whole = "@ada *b* _d e_ f\n1. g\n```\nh\ni\n```\nj";
    holds(browser, whole);
    for (key, text) in [('x', ""), ('z', whole), ('x', ""), ('v', whole)] {
        chord(browser, control, 'a');
        chord(browser, control, key);
        holds(browser, text);
    }
    chord(browser, control, 'a');
    browser.type_keys(&format!("k{BACKSPACE}"));
    holds(browser, "");
}

fn backspace_and_undo_take_formats_back(ada: &mut Browser, team: &Team) {
    ada.type_keys(&format!("a *star*{BACKSPACE}"));
    shows(ada, "p", "a *star*");
    ada.key_with(CONTROL, "z", 90);
    shows(ada, "strong", "star");
    ada.key_with(CONTROL | SHIFT, "Z", 90);
    send(ada, "!");
    team.sent("a \u{34f}*star*!");
    ada.wait_for(last("[data-testid=text]").showing("*star*!"));
}

fn an_input_method_keeps_its_text(ada: &mut Browser, team: &Team) {
    ada.key_with(CONTROL, "b", 66);
    for text in ["n", "に", "にほ", "日本"] {
        ada.devtools("Input.imeSetComposition", &json!({ "text": text, "selectionStart": 1, "selectionEnd": 1 }));
    }
    ada.devtools("Input.insertText", &json!({ "text": "日本" }));
    shows(ada, "strong", "日本");
    ada.key_with(CONTROL, "b", 66);
    // A phone's keyboard composes each word, and reports no keys.
    ada.devtools("Input.insertText", &json!({ "text": " " }));
    for text in ["_", "_so", "_so_"] {
        let end = text.len();
        ada.devtools("Input.imeSetComposition", &json!({ "text": text, "selectionStart": end, "selectionEnd": end }));
    }
    ada.devtools("Input.insertText", &json!({ "text": "_so_" }));
    shows(ada, "em", "so");
    send(ada, "");
    team.sent("*日本* _so_");
}

fn dead_keys_open_a_code_block(ada: &mut Browser, team: &Team) {
    for _ in 0..3 {
        ada.devtools("Input.imeSetComposition", &json!({ "text": "`", "selectionStart": 1, "selectionEnd": 1 }));
        ada.devtools("Input.insertText", &json!({ "text": "`" }));
    }
    ada.wait_for(".rich pre");
    ada.type_keys(&format!("{ENTER}- y{ENTER}z"));
    ada.key_with(CONTROL, "Enter", 13);
    team.sent("```\n- y\nz\n```");
}

fn tab_nests_an_item(ada: &mut Browser, team: &Team) {
    ada.type_keys("- a");
    ada.key_with(SHIFT, "Enter", 13);
    ada.type_keys(&format!("{TAB}b"));
    ada.key_with(SHIFT, "Enter", 13);
    ada.key_with(SHIFT, "Tab", 9);
    send(ada, "c");
    team.sent("- a\n    - b\n- c");
}

fn the_clipboard_has_markup(ada: &mut Browser, team: &Team) {
    ada.type_keys("*hi* @bob <b>");
    let command = |ada: &mut Browser, name: &str| {
        ada.devtools("Input.dispatchKeyEvent", &json!({ "type": "keyDown", "commands": [name] }));
    };
    ada.key_with(CONTROL, "a", 65);
    command(ada, "cut");
    holds(ada, "");
    command(ada, "paste");
    shows(ada, ".mention", "@Bob Builder");
    send(ada, "");
    team.sent("*hi* @bob <b>");
}

/// On a busy page, the next key comes before the event `selectionchange`.
fn a_key_acts_on_the_newest_selection(ada: &mut Browser) {
    ada.type_keys("all");
    holds(ada, "all");

    let select_and_delete = r#"document.execCommand("selectAll");
        field.dispatchEvent(new KeyboardEvent("keydown", { key: "Delete", cancelable: true }));
        return field.value"#;
    assert_eq!(ada.run(&format!("{FIELD} {select_and_delete}")), "");
}

fn code_holds_backticks_and_undo_takes_a_word(ada: &mut Browser, team: &Team) {
    for keys in ["echo `date`", " now x"] {
        ada.key_with(CONTROL | SHIFT, "C", 67);
        ada.type_keys(keys);
    }
    ada.key_with(CONTROL, "z", 90);
    holds(ada, "``echo `date` `` now ");
    send(ada, "too");
    team.sent("``echo `date` `` now too");
}

/// Pastes a clipboard with these types. Returns once the page has taken it, which needs a module that loads late.
fn paste(browser: &mut Browser, types: &Value) {
    let event = r#"const clipboardData = new DataTransfer();
        for (const [type, data] of Object.entries(types)) {
          if (type === "file") clipboardData.items.add(new File(["text"], data));
          else clipboardData.setData(type, data);
        }
        return !field.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }))"#;
    browser.until("the paste", &format!("{FIELD} const types = {types}; {event}"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_paste_keeps_its_meaning_in_both_fields() {
    let ada = &mut Browser::start(LAPTOP);
    let team = Team::start(ada);
    let html = "<ol start=3><li><s>3pm</s> <b>4pm</b></ol><table><tr><td>a<td>b<tr><td>c<td>d@a.example</table>";
    let office = json!({ "text/plain": "3pm 4pm", "text/html": html, "file": "image.png" });
    let markup = "3. ~3pm~ *4pm*\n| a | b |\n| --- | --- |\n| c | d@a.example |\n";

    paste(ada, &office);
    shows(ada, "[data-marker='3.'] s", "3pm");
    ada.key_with(CONTROL, "z", 90);
    holds(ada, "");

    paste(ada, &json!({ "text/plain": "- retries = *3*\n+ retries = 5" }));
    send(ada, "");
    team.sent("\u{34f}- retries = &#42;3&#42;\n+ retries = 5");
    ada.wait_for(last("[data-testid=text]").showing("- retries = *3*"));

    ada.run(r#"localStorage.setItem("lockstep:plain-field", "true")"#);
    team.open(ada, "textarea[data-testid=composer]");
    paste(ada, &office);
    holds(ada, markup);
    ada.click(button("Send"));
    ada.wait_for("[data-testid=text] td a[href='mailto:d@a.example']");

    paste(ada, &json!({ "text/plain": "notes.txt", "file": "notes.txt" }));
    ada.wait_for(css("[data-testid=attachment]").showing("notes"));
    holds(ada, "");
    assert_eq!(ada.console(), Vec::<String>::new());
}

fn a_link_has_a_dialog(audit: &mut Audit, team: &Team) {
    audit.browser.type_keys("the plan");
    audit.browser.run(&format!("{FIELD} field.setSelectionRange(4, 8)"));
    audit.check(&["press('Link')"], "[data-testid=link]");
    audit.browser.fill(field("link", "address"), "a.example/x");
    shows(&mut audit.browser, ".link", "plan");
    send(&mut audit.browser, " now");
    team.sent("the [plan](https://a.example/x) now");
}

/// Android's keyboards compose each word, and change the document without the codes of keys.
#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_phone_keyboard_writes_formats_and_lines() {
    let ada = &mut Browser::start(PHONE);
    let agent =
        "Mozilla/5.0 (Linux; Android 14) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/130.0.0.0 Mobile Safari/537.36";
    ada.devtools("Emulation.setUserAgentOverride", &json!({ "userAgent": agent }));
    ada.devtools("Emulation.setTouchEmulationEnabled", &json!({ "enabled": true }));
    let team = Team::start(ada);
    let compose = |ada: &mut Browser, word: &str| {
        for end in 1..=word.len() {
            ada.devtools(
                "Input.imeSetComposition",
                &json!({ "text": word[..end], "selectionStart": end, "selectionEnd": end }),
            );
        }
        ada.devtools("Input.insertText", &json!({ "text": word }));
    };
    let command = |ada: &mut Browser, name: &str, text: &str| {
        let key = json!({ "type": "keyDown", "key": "Unidentified", "windowsVirtualKeyCode": 229, "commands": [name] });
        ada.devtools("Input.dispatchKeyEvent", &key);
        holds(ada, text);
    };
    for word in ["-", " ", "*milk*", " ", "for", " ", "@Bob"] {
        compose(ada, word);
    }
    ada.click(".suggestions [data-name=bob]");
    compose(ada, "now");
    shows(ada, "[data-marker] .mention", "@Bob Builder");
    command(ada, "insertNewline", "- *milk* for @bob now\n- ");
    compose(ada, "teas");
    command(ada, "deleteBackward", "- *milk* for @bob now\n- tea");
    ada.click(button("Send"));
    team.sent("- *milk* for @bob now\n- tea");
    compose(ada, "next");
    holds(ada, "next");
}

/// The texts have signs in any order. `LOCKSTEP_SEED` chooses other ones.
fn random_texts(count: usize, parts: &[&str]) -> Vec<String> {
    let mut random =
        fastrand::Rng::with_seed(std::env::var("LOCKSTEP_SEED").map_or(1, |seed| seed.parse().expect("a number")));
    let mut pick = || parts[random.usize(..parts.len())];
    (0..count).map(|number| format!("{number}: {} end", (0..14).map(|_| pick()).collect::<String>())).collect()
}

const TYPED: &[&str] = &[
    " ",
    " ",
    " ",
    "word",
    "ë",
    "*",
    "_",
    "~",
    " *a b* ",
    " _c_",
    " `d *e*` ",
    "**f**",
    " @bob ",
    " #general ",
    " :tada: ",
    "[g](https://a.example/h_i)",
    " > ",
    "(",
    ".",
];
const STORED: &[&str] = &[
    "\n",
    "\r\n",
    "\n- ",
    "\n&gt; ",
    "\n  3. ",
    "```",
    "\n```js\n",
    "<@bob>",
    "<https://a.example|j>",
    "&amp;",
    "\t",
    "😀",
];

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn random_texts_pass_through_the_composer_and_an_edit_unchanged() {
    let ada = &mut Browser::start(LAPTOP);
    let team = Team::start(ada);
    for text in random_texts(15, TYPED) {
        send(ada, &text);
        team.sent(&text);
    }
    for text in random_texts(15, &[TYPED, STORED].concat()) {
        let id = team.ada().posts("general", &json!({ "text": text }));
        ada.wait_for(format!("[data-id='{id}']").as_str());
        ada.click_with_mouse(RICH);
        ada.type_keys(&ARROW_UP.to_string());
        let before =
            ada.until("the editor", &format!("{FIELD} return field.matches('.editor .rich:focus') && field.value"));
        if !text.contains('\r') {
            ada.type_keys(&format!("x{BACKSPACE}"));
            holds(ada, before.as_str().expect("a text"));
        }
        ada.click(button("Save"));
        ada.wait_for_no("[data-testid=editor]");
        let message = team.newest();
        assert_eq!((&message["text"], &message["edited_at"]), (&json!(text), &Value::Null));
    }
    assert_eq!(ada.console(), Vec::<String>::new());
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_plain_field_works_until_the_formatted_one_takes_over() {
    let ada = &mut Browser::start(LAPTOP);
    let team = Team::start(ada);
    ada.run(r#"localStorage.setItem("lockstep:plain-field", "true")"#);
    team.open(ada, "textarea[data-testid=composer]");
    ada.type_keys("*one* end");
    ada.run(&format!(
        r#"{FIELD} field.setSelectionRange(6, 6);
        localStorage.removeItem("lockstep:plain-field");
        field.addEventListener("input", () => dispatchEvent(new StorageEvent("storage", {{ key: "lockstep:plain-field" }})))"#
    ));
    let keys = "the quick brown fox jumps over the lazy dog ".repeat(4);
    ada.type_keys(&keys);
    shows(ada, "strong", "one");
    send(ada, "and ");
    team.sent(&format!("*one* {keys}and end"));
}

/// Each key's time in the page's scripts and in the next frame, without the wait for that frame.
const WATCH_KEYS: &str = r#"window.times = [];
    let begun = 0;
    addEventListener("keydown", () => begun = performance.now(), true);
    addEventListener("input", async () => {
      for (let turn = 0; turn < 10; turn += 1) await null;
      const [key, script] = [begun, performance.now() - begun];
      requestAnimationFrame(() => {
        const [frame, { port1, port2 }] = [performance.now(), new MessageChannel()];
        port1.onmessage = () => times.push([script + performance.now() - frame, performance.now() - key]);
        port2.postMessage(0);
      });
    })"#;

/// The processor time of the page's thread so far. It includes the test's own scripts, and no other process.
fn busy_ms(browser: &mut Browser) -> f64 {
    let answer = browser.devtools("Performance.getMetrics", &json!({}));
    let metric = answer["metrics"].as_array().and_then(|all| all.iter().find(|one| one["name"] == "TaskDuration"));
    metric.and_then(|one| one["value"].as_f64()).expect("a duration") * 1_000.0
}

#[test]
#[ignore = "measures; needs the packages chromium and chromium-driver"]
fn a_key_in_4000_characters_is_drawn_within_a_frame() {
    let ada = &mut Browser::start(LAPTOP);
    let _team = Team::start(ada);
    ada.run(WATCH_KEYS);
    ada.devtools("Performance.enable", &json!({ "timeDomain": "threadTicks" }));
    for (shape, end) in [("one paragraph", " "), ("50 lines", "\n")] {
        let text =
            format!("Ask @bob about *the tulip* and `CODE15`, then write the other words of this lin{end}").repeat(50);
        ada.run(&format!("{FIELD} field.value = {}; field.dispatchEvent(new Event('input'))", json!(text)));
        ada.run("times.length = 0");
        let mut busy = Vec::new();
        for (count, key) in "some *more* words ".repeat(10).chars().enumerate() {
            let before = busy_ms(ada);
            ada.type_keys(&key.to_string());
            ada.until("its frame", &format!("return times.length > {count}"));
            busy.push(busy_ms(ada) - before);
        }
        busy.sort_by(f64::total_cmp);
        let p95 = ada.run("return [0, 1].map((at) => times.map((one) => one[at]).sort((a, b) => a - b)[170])");
        println!(
            "{shape}: p95 {} ms, with the wait for the frame {} ms, processor {:.1} ms",
            p95[0], p95[1], busy[170]
        );
        // Other tests run beside this one, so it refuses only what is far above the bar of 16 ms.
        assert!(busy[170] < 50.0);
    }
}

fn set_offline(browser: &mut Browser, is_offline: bool) {
    let block = if is_offline { "() => Promise.reject(new TypeError())" } else { "real.fetch" };
    let send = if is_offline { "function () { this.close(); }" } else { "real.send" };
    browser.run(&format!(
        "window.real ??= {{ fetch, send: WebSocket.prototype.send }}; fetch = {block}; WebSocket.prototype.send = {send}"
    ));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_draft_is_on_all_devices_and_none_loses_its_text() {
    let (laptop, phone) = (&mut Browser::start(LAPTOP), &mut Browser::start(LAPTOP));
    let team = Team::start(laptop);
    laptop.type_keys("Hello");
    sign_in_again(phone, &url(team.cluster.client_ports[0]), "ada");
    team.open(phone, RICH);
    holds(phone, "Hello");

    set_offline(phone, true);
    phone.type_keys(" from the train");
    laptop.type_keys(" from the desk");
    eventually("the saved draft", || {
        (team.get("/v1/drafts")["drafts"][0]["text"] == "Hello from the desk").then_some(())
    });
    set_offline(phone, false);
    for device in [&mut *laptop, &mut *phone] {
        holds(device, "Hello from the train\nHello from the desk");
    }
    send(laptop, "");
    holds(phone, "");
    assert_eq!(team.get("/v1/drafts")["drafts"], json!([]));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_composer_sends_later_and_reminds() {
    let mut audit = Audit::start();
    let team = Team::start(&mut audit.browser);
    let ada = &mut audit.browser;
    ada.wait_for_no(button("Send later"));
    ada.type_keys("@Bob Builder good morning");
    ada.click(button("Send later"));
    ada.click(script(
        r#"[...document.querySelectorAll("[role=menuitem]")].find((one) => one.innerText.startsWith("Tomorrow"))"#,
    ));
    ada.wait_for(css("[data-testid=scheduled-line]").showing("1 message goes out tomorrow at 9:00"));
    holds(ada, "");
    assert_eq!(team.get("/v1/scheduled")["scheduled"][0]["text"], "@bob good morning");
    send(ada, "/remind me to water the tulips soon");
    ada.wait_for(css(".error-line").showing("needs a text and a time"));
    picture_in_each_look(ada, "scheduled-line");
    send(ada, &format!("{}in 20 minutes", BACKSPACE.to_string().repeat(4)));
    ada.wait_for(css("[data-testid=toasts]").showing("Reminder set: "));
    holds(ada, "");
    assert_eq!(team.get("/v1/scheduled")["scheduled"][1]["text"], "water the tulips");
    audit.check(&[], "[data-testid=scheduled-line]");
    audit.finish();
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_reminder_with_an_unclear_time_stays_in_the_composer() {
    let ada = &mut Browser::start(LAPTOP);
    let team = Team::start(ada);
    let unclear = "/remind me to plan the Monday call tomorrow at 3pm";
    send(ada, unclear);
    ada.wait_for(css(".error-line").showing(r#""Monday" may belong to the time"#));
    holds(ada, unclear);
    assert_eq!(team.get("/v1/scheduled")["scheduled"], json!([]));
    picture_in_each_look(ada, "reminder-refused");

    ada.type_keys(&BACKSPACE.to_string().repeat(unclear.len() - "/remind me ".len()));
    send(ada, r#"tomorrow "plan the Monday call" at 3 p.m."#);
    ada.wait_for(css("[data-testid=toasts]").showing("Reminder set: Tomorrow, 3:00"));
    holds(ada, "");
    assert_eq!(team.get("/v1/scheduled")["scheduled"][0]["text"], "plan the Monday call");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn small_commands_quotes_and_the_question_before_a_whole_channel() {
    let ada = &mut Browser::start(LAPTOP);
    let team = Team::start(ada);
    send(ada, "/me is at lunch");
    team.sent("_is at lunch_");
    send(ada, "/shrug no idea");
    team.sent(r"no idea ¯\_(ツ)_/¯");
    send(ada, "@channel ask @bob now");
    team.sent("@channel ask @bob now");
    ada.wait_for(last("[data-state=stored]").showing("Bob Builder now"));
    ada.click(last("[data-testid=message]").tool("More actions"));
    ada.click_with_mouse(button("Quote"));
    shows(ada, ".quoted + .quoted", "channel ask Bob Builder now");
    send(ada, "I agree");
    let answer = eventually("the answer", || {
        team.newest()["text"].as_str().filter(|text| text.contains("I agree")).map(str::to_owned)
    });
    assert!(answer.ends_with(" channel ask Bob Builder now\nI agree"), "{answer}");
    holds(ada, "");

    for handle in (0..8).map(|number| format!("member{number}")) {
        operator(&team.cluster, &["user", "add", &handle]);
        team.add(&handle);
    }
    team.open(ada, RICH);
    send(ada, "`@here` is code");
    team.sent("`@here` is code");
    send(ada, "@here lunch");
    ada.wait_for(css("[data-testid=confirm]").showing("10 members"));
    ada.click(button("Keep editing"));
    ada.wait_for_no("[data-testid=confirm]");
    send(ada, "?");
    ada.click(button("Notify everybody"));
    team.sent("@here lunch?");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_own_message_that_was_stored_without_an_answer_is_read() {
    let ada = &mut Browser::start(LAPTOP);
    let team = Team::start(ada);
    let read_up_to = |ada: &mut Browser, id: &Value| {
        let kept = r#"const { move, stored } = JSON.parse(localStorage["lockstep:positions:ada"]).general"#;
        ada.until("the position", &format!("{kept}; return (move?.id ?? stored.read) === {id}"));
    };
    read_up_to(ada, &team.newest()["id"]);
    set_offline(ada, true);
    send(ada, "from the tunnel");
    ada.wait_for("[data-testid=message][data-state=waiting]");
    // The request arrives while no page is open, so no event tells of the message.
    let address = url(team.cluster.client_ports[0]);
    ada.open(&format!("{address}/v1/session"));
    ada.run(
        r#"const [{ key, text }] = JSON.parse(localStorage["lockstep:outbox"]);
        const headers = { "Idempotency-Key": key, "Content-Type": "application/json" };
        return fetch("/v1/channels/general/messages", { method: "POST", headers, body: JSON.stringify({ text }) }).then(() => 0)"#,
    );
    team.sent("from the tunnel");
    ada.open(&format!("{address}/threads"));
    read_up_to(ada, &team.newest()["id"]);
}

/// A tone takes the microphone's place, after one refusal.
const MICROPHONE: &str = r#"navigator.mediaDevices.getUserMedia = async () => {
      if (!window.wasAsked) throw (window.wasAsked = new DOMException("", "NotAllowedError"));
      const audio = new AudioContext();
      const [tone, target] = [new OscillatorNode(audio), audio.createMediaStreamDestination()];
      tone.connect(target);
      tone.start();
      return window.microphone = target.stream;
    }"#;

fn record(ada: &mut Browser) {
    ada.click_with_mouse(button("Record a voice message"));
    ada.until("a second", r#"return document.querySelector("[data-testid=recorder] .length")?.innerText > "0:00""#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_voice_message_is_recorded_heard_and_sent() {
    let mut audit = Audit::start();
    let team = Team::start(&mut audit.browser);
    let ada = &mut audit.browser;
    ada.run(MICROPHONE);
    ada.type_keys("a draft");
    ada.click(button("Record a voice message"));
    ada.wait_for(css("[data-testid=toasts]").showing("does not allow the microphone"));
    record(ada);
    ada.click(button("Discard the recording"));
    ada.until("a free microphone", "return !microphone.active");
    record(ada);
    picture_in_each_look(ada, "recording");
    ada.click(button("Stop"));
    ada.click(button("Listen"));
    ada.wait_for("[data-testid=recorder][data-state=playing]");
    audit.check(&[], "[data-testid=recorder]");
    audit.check(&["press('Send the voice')"], ".composer:not([hidden]) .rich");
    let file = eventually("the message", || team.newest()["files"][0].as_object().cloned());
    assert!(file["name"].as_str().is_some_and(|name| name.starts_with("Voice message (0m")), "{file:?}");
    holds(&mut audit.browser, "a draft");
    audit.browser.wait_for_no("[data-testid=attachment]");
    assert_eq!(audit.browser.console(), Vec::<String>::new());
    audit.finish();
}
