//! Accounts on the web page, in real browsers: invitation, password, removal.
//!
//! These tests need Chromium: `cargo test --test cluster page:: -- --ignored`.

use super::accounts::operator;
use super::browser::{Browser, ENTER, LAPTOP};
use super::harness::{Cluster, DEMO, Plan};
use super::page::{LIVE, enter, pictures, say, wait_for};
use serde_json::{Value, json};

const PASSWORD: &str = "correct horse battery";

/// Types into a field of a form, and sends the form.
fn fill(browser: &mut Browser, form: &str, field: &str, text: &str) {
    let script = format!(
        r#"const field = document.querySelector("[data-testid={form}] [name={field}]"); field?.focus();
           return Boolean(field) && document.activeElement === field"#
    );
    browser.until(&format!("the field {field}"), &script);
    browser.type_keys(&format!("{text}{ENTER}"));
}

/// Clicks the element that the expression finds.
pub fn click(browser: &mut Browser, what: &str, element: &str) {
    browser.until(what, &format!("const one = {element}; one?.click(); return Boolean(one)"));
}

/// A button of the topmost dialog, else of the page.
pub fn button(label: &str) -> String {
    format!(
        r#"[...([...document.querySelectorAll("dialog")].at(-1) ?? document).querySelectorAll("button")].find((one) => one.innerText === "{label}")"#
    )
}

fn text(browser: &mut Browser, testid: &str) -> String {
    let script = format!(r#"return document.querySelector("[data-testid={testid}]")?.innerText"#);
    browser.until(testid, &script).as_str().expect("a text").to_owned()
}

fn picture(browser: &mut Browser, name: &str) {
    browser.picture(&pictures().join(format!("{name}.png")));
}

/// A private channel, which bob sees once he is a member; and a direct conversation.
fn talk_in_private(ada: &mut Browser, bob: &mut Browser, first: &str, second: &str) {
    ada.open(&format!("{first}/channels"));
    click(ada, "the form", r#"document.querySelector("[name=private]")"#);
    fill(ada, "new-channel", "name", "Größere Pläne");
    let title = ada.until("its name", r#"return document.querySelector("[data-testid=conversation] h1")?.innerText"#);
    assert_eq!(title, "# Größere Pläne private");
    let secret = ada.run("return location.pathname").as_str().expect("a path").to_owned();
    bob.open(&format!("{second}{secret}"));
    bob.until("nothing", r#"return document.querySelector("[data-testid=missing]")?.innerText"#);
    say(ada, "hush");
    wait_for(ada, &["hush"]);
    click(ada, "the details", &button("Details"));
    fill(ada, "add-member", "handle", "bob");
    ada.until("bob", r#"return document.querySelector("[data-testid=member][data-handle=bob]")?.innerText"#);
    picture(ada, "members");
    let link = format!(r#"document.querySelector("[data-testid=sidebar] a[href='{secret}']")"#);
    click(bob, "the new channel", &link);
    wait_for(bob, &["hush"]);
    // Their events do not say that bob did it.
    bob.run(
        r#"const message = `/v1/messages/${document.querySelector("[data-testid=message]").dataset.id}`;
           for (const path of ["star", "reactions?name=tada"]) fetch(`${message}/${path}`, { method: "PUT" })"#,
    );
    for mark in [".stars", "[data-testid=reaction]"] {
        ada.until(mark, &format!(r#"return Boolean(document.querySelector("{mark}"))"#));
    }
    bob.open(&format!("{second}/channels"));
    fill(bob, "direct", "handle", "ada");
    bob.until("ada", r#"return document.querySelector("[data-testid=conversation] h1")?.innerText === "@ ada""#);
    say(bob, "psst");
    wait_for(bob, &["psst"]);
    picture(bob, "direct");
}

/// Opens the link for a first password, and signs in.
pub fn accept(browser: &mut Browser, link: &Value, user: &str) {
    browser.open(link["link"].as_str().expect("a link"));
    fill(browser, "signin", "password", PASSWORD);
    assert_eq!(text(browser, "me"), user);
}

/// Signs in with the password.
pub fn sign_in_again(browser: &mut Browser, url: &str, user: &str) {
    browser.open(url);
    fill(browser, "signin", "handle", user);
    fill(browser, "signin", "password", PASSWORD);
    assert_eq!(text(browser, "me"), user);
}

/// Waits until the sidebar lists these conversations, and no others.
fn wait_for_sidebar(browser: &mut Browser, names: &[&str]) {
    let script = format!(
        r#"const names = [...document.querySelectorAll("[data-testid=sidebar] a[href^='/c/']")].map((one) => one.innerText.trim());
           return JSON.stringify(names) === {:?}"#,
        json!(names).to_string()
    );
    browser.until(&format!("a sidebar with {names:?}"), &script);
}

const COMPOSER: &str = r#"const one = document.querySelector("[data-testid=composer]"); return JSON.stringify([one?.readOnly, one?.value])"#;

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_channel_is_described_and_archived_while_others_watch() {
    let cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let links = [&["ada", "--admin"][..], &["bob"]].map(|user| operator(&cluster, &[&["user", "add"], user].concat()));
    assert_eq!([cluster.post("general", "welcome").status, cluster.post("random", "hello").status], [201, 201]);
    operator(&cluster, &["auth", "on"]);
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    accept(&mut ada, &links[0], "ada");
    accept(&mut bob, &links[1], "bob");
    for browser in [&mut ada, &mut bob] {
        browser.open(&url("/c/general"));
        browser.until("live events", LIVE);
        wait_for_sidebar(browser, &["# general"]);
    }

    // Another tab of this browser has a draft.
    bob.run(r#"localStorage.setItem("lockstep:draft:bob:general", '"from a tab"')"#);
    click(&mut ada, "the details", &button("Details"));
    fill(&mut ada, "describe", "title", "Für alle");
    click(&mut ada, "the details", &button("Details"));
    fill(&mut ada, "describe", "topic", "<b>Releases</b> and lunch");
    let topic = r#"return document.querySelector("[data-testid=topic]")?.innerText === "<b>Releases</b> and lunch""#;
    bob.until("the topic", topic);
    wait_for_sidebar(&mut bob, &["# Für alle"]);
    let heading = bob.run(r#"return document.querySelector("[data-testid=conversation] h1").innerText"#);
    assert_eq!(heading, "# Für alle general");

    click(&mut bob, "another screen", r#"document.querySelector(".sidebar a[href='/stars']")"#);
    bob.until("the stars", r#"return document.querySelector("main h1")?.innerText === "Stars""#);
    assert_eq!(bob.run(r#"return localStorage.getItem("lockstep:draft:bob:general")"#), r#""from a tab""#);
    bob.run(r#"localStorage.removeItem("lockstep:draft:bob:general")"#);
    bob.open(&url("/c/general"));
    bob.until("live events", LIVE);

    bob.run(r#"document.querySelector("[data-testid=composer]").focus()"#);
    bob.type_keys("half a tho");
    click(&mut ada, "the details", &button("Details"));
    picture(&mut ada, "details");
    click(&mut ada, "the archive", &button("Archive"));
    click(&mut ada, "a question", r#"document.querySelector("[data-testid=confirm] .primary")"#);
    let is = |state: &str| format!("{COMPOSER} === {:?}", state);
    bob.until("a composer that takes no text", &is(r#"[true,"half a tho"]"#));
    wait_for_sidebar(&mut bob, &[]);
    picture(&mut bob, "archived");
    assert_eq!(text(&mut bob, "archived"), "This channel is archived. Nobody can write here.");
    bob.open(&url("/channels"));
    let archive = r##"return document.querySelector("[data-testid=archive]")?.innerText === "# Für alle general\n<b>Releases</b> and lunch""##;
    bob.until("the archive", archive);
    picture(&mut bob, "channels");
    bob.open(&url("/c/general"));
    bob.until("the draft", &is(r#"[true,"half a tho"]"#));
    click(&mut ada, "the way back", &button("Bring it back"));
    bob.until("a composer", &is(r#"[false,"half a tho"]"#));
    wait_for_sidebar(&mut bob, &["# Für alle"]);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn people_are_shown_by_the_names_that_they_chose() {
    let cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let links = ["ada", "bob"].map(|user| operator(&cluster, &["user", "add", user]));
    assert_eq!(cluster.post("general", "welcome").status, 201);
    operator(&cluster, &["auth", "on"]);
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    accept(&mut ada, &links[0], "ada");
    accept(&mut bob, &links[1], "bob");
    ada.open(&url("/c/general"));
    ada.until("live events", LIVE);
    say(&mut ada, "hello");
    bob.open(&url("/c/general"));
    bob.until("live events", LIVE);
    wait_for(&mut bob, &["welcome", "hello"]);

    ada.open(&url("/settings"));
    fill(&mut ada, "display-name", "display_name", "Ада Лавлейс");
    ada.until("the name", r#"return document.querySelector(".me").innerText === "Ада Лавлейс ada""#);
    assert_eq!(text(&mut ada, "me"), "ada");
    let author = r#"return [...document.querySelectorAll("[data-testid=author]")].at(-1).innerText === "Ада Лавлейс""#;
    bob.until("the new name", author);
    picture(&mut bob, "names");
    for typed in ["лавл", "ada"] {
        click(&mut bob, "the switcher", r#"document.querySelector(".find")"#);
        bob.until("the field", r#"return document.activeElement?.ariaLabel === "Go to""#);
        bob.type_keys(typed);
        bob.until("ada", r#"return document.querySelector("[role=option]")?.innerText === "@ Ада Лавлейс ada""#);
        bob.type_keys(&ENTER.to_string());
        let heading =
            r#"return document.querySelector("[data-testid=conversation] h1")?.innerText === "@ Ада Лавлейс ada""#;
        bob.until("their conversation", heading);
        bob.open(&url("/c/general"));
        wait_for_sidebar(&mut bob, &["@ Ада Лавлейс", "# general"]);
    }
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_second_browser_shows_the_channels_that_the_first_one_joined() {
    let cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let link = operator(&cluster, &["user", "add", "ada"]);
    for channel in ["general", "plans", "random"] {
        assert_eq!(cluster.post(channel, channel).status, 201);
    }
    let url = |path: &str| format!("http://{}{path}", cluster.client_ports[0]);
    let (mut first, mut second) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    // The cluster is still open, so this browser keeps the list.
    enter(&mut first, cluster.client_ports[0], "ada", "random");
    operator(&cluster, &["auth", "on"]);
    // The page reloads itself now, which would cancel the next navigation.
    text(&mut first, "signin");
    accept(&mut first, &link, "ada");
    first.open(&url("/c/general"));
    wait_for_sidebar(&mut first, &["# general", "# random"]);

    sign_in_again(&mut second, &url("/"), "ada");
    wait_for_sidebar(&mut second, &["# general", "# random"]);
    second.until("live events", LIVE);
    second.open(&url("/c/plans"));
    wait_for_sidebar(&mut first, &["# general", "# plans", "# random"]);
    click(&mut first, "the details", &button("Details"));
    click(&mut first, "the way out", &button("Leave"));
    wait_for_sidebar(&mut second, &["# plans", "# random"]);

    // The second browser joins a channel while an older list of its channels is on the way.
    second.run(
        r#"const [real, gate] = [fetch, new Promise((open) => (window.release = open))];
        window.fetch = async (path, options) => {
          const answer = await real(path, options);
          if (path === "/v1/me") { window.isHeld = true; await gate; }
          return answer;
        }"#,
    );
    second.run(r#"fetch("/v1/channels/random/members?user=ada", { method: "DELETE" })"#);
    second.until("the older list", "return window.isHeld === true");
    second.run(r#"history.pushState(null, "", "/c/general"); dispatchEvent(new Event("popstate"))"#);
    wait_for_sidebar(&mut first, &["# general", "# plans"]);
    // Events come in order, so this message shows that the event of the join has arrived.
    first.open(&url("/c/general"));
    say(&mut first, "joined");
    wait_for(&mut second, &["general", "joined"]);
    second.run("release()");
    wait_for_sidebar(&mut second, &["# general", "# plans"]);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn people_are_invited_talk_and_are_removed() {
    let cluster = Cluster::ready(Plan { nodes: 1, witnesses: 0, ..DEMO });
    let added = operator(&cluster, &["user", "add", "ada", "--admin"]);
    operator(&cluster, &["auth", "on"]);
    let (mut ada, mut bob) = (Browser::start(LAPTOP), Browser::start(LAPTOP));
    let [first, second] = [cluster.client_ports[0], cluster.client_ports[1]].map(|port| format!("http://{port}"));

    ada.open(added["link"].as_str().expect("a link"));
    fill(&mut ada, "signin", "password", "short");
    let refusal = ada.until("an error", r#"return document.querySelector("[role=alert]:not([hidden])")?.innerText"#);
    assert!(refusal.as_str().is_some_and(|text| text.contains("10 to 200 characters")), "{refusal}");
    picture(&mut ada, "invitation");
    ada.run(r#"document.querySelector("[name=password]").value = """#);
    fill(&mut ada, "signin", "password", PASSWORD);
    assert_eq!(text(&mut ada, "me"), "ada");

    ada.open(&format!("{first}/users"));
    fill(&mut ada, "invite", "handle", "bob");
    fill(&mut ada, "own-password", "password", PASSWORD);
    let link = text(&mut ada, "secret");
    ada.until("bob", r#"return document.querySelector("[data-testid=user][data-handle=bob]")?.innerText"#);
    picture(&mut ada, "users");
    bob.open(&link);
    fill(&mut bob, "signin", "password", PASSWORD);
    assert_eq!(text(&mut bob, "me"), "bob");
    bob.open(&format!("{second}/c/general"));
    bob.until("no channel", r#"return document.querySelector("[data-testid=missing]")?.innerText"#);

    ada.open(&format!("{first}/channels"));
    fill(&mut ada, "new-channel", "name", "general");
    ada.until("live events", LIVE);
    say(&mut ada, "hello bob");
    wait_for(&mut ada, &["hello bob"]);
    // The second gateway has another port, and browsers keep cookies by host alone.
    bob.open(&format!("{second}/c/general"));
    bob.until("live events", LIVE);
    say(&mut bob, "hello ada");
    for browser in [&mut ada, &mut bob] {
        wait_for(browser, &["hello bob", "hello ada"]);
    }
    talk_in_private(&mut ada, &mut bob, &first, &second);

    bob.open(&format!("{second}/settings"));
    let tokens = bob.until("tokens", r#"return document.querySelectorAll(".people li").length || null"#);
    assert_eq!(tokens, Value::from(1));
    picture(&mut bob, "settings");

    ada.open(&format!("{first}/users"));
    let row = r#"document.querySelector("[data-testid=user][data-handle=bob]")"#;
    let of_bob =
        |label: &str| format!(r#"[...{row}.querySelectorAll("button")].find((one) => one.innerText === "{label}")"#);
    ada.until("bob", &format!("return {row}?.innerText"));
    click(&mut ada, "the role", &of_bob("Make admin"));
    fill(&mut ada, "own-password", "password", PASSWORD);
    click(&mut ada, "the end of the role", &of_bob("End admin role"));
    ada.until("the first role", &format!("return Boolean({})", of_bob("Make admin")));
    click(&mut ada, "the button", &of_bob("Remove"));
    click(&mut ada, "a question", r#"document.querySelector("[data-testid=confirm] .primary")"#);
    fill(&mut bob, "signin", "handle", "bob");
    picture(&mut bob, "signed-out");
    let faults: Vec<_> = ada.console().into_iter().filter(|entry| !entry.contains("Failed to load resource")).collect();
    assert!(faults.is_empty(), "{faults:?}");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_token_needs_the_password_and_a_new_password_offers_to_revoke_it() {
    let cluster = Cluster::ready(Plan { nodes: 1, gateways: 1, witnesses: 0, ..DEMO });
    let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
    operator(&cluster, &["auth", "on"]);
    let mut ada = Browser::start(LAPTOP);
    accept(&mut ada, &link, "ada");
    ada.open(&format!("http://{}/settings", cluster.client_ports[0]));
    fill(&mut ada, "token", "name", "backup");
    fill(&mut ada, "own-password", "password", "wrong");
    ada.until("a refusal", r#"return document.querySelector("dialog [role=alert]:not([hidden])")?.innerText"#);
    picture(&mut ada, "own-password");
    ada.run(r#"document.querySelector("dialog [name=password]").value = """#);
    fill(&mut ada, "own-password", "password", PASSWORD);
    assert!(text(&mut ada, "secret").contains("Bearer lst_"));

    let programs = || operator(&cluster, &["token", "list", "ada"]).to_string().matches(r#""program""#).count();
    ada.run(&format!(r#"document.querySelector("[name=old]").value = "{PASSWORD}""#));
    fill(&mut ada, "password", "password", "another horse battery");
    assert!(text(&mut ada, "lasting-tokens").contains("backup"));
    picture(&mut ada, "lasting-tokens");
    click(&mut ada, "the way to keep them", &button("Keep them"));
    assert_eq!(programs(), 1);

    accept(&mut ada, &operator(&cluster, &["user", "reset", "ada"]), "ada");
    click(&mut ada, "the offer", &button("Revoke all"));
    ada.until("no dialog", r#"return !document.querySelector("dialog")"#);
    assert_eq!(programs(), 0);
}
