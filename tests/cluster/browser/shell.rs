//! The parts around the screens of the web page: the sidebar, the switcher, a phone's arrow, and the browser's storage.

use crate::support::accounts::operator;
use crate::support::browser::{Browser, ENTER, LAPTOP, Look, PHONE};
use crate::support::element::{button, css};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::page::{LIVE, accept, wait_for_messages};
use serde_json::{Value, json};

const GENERAL: &str = r#"document.querySelector("[data-testid=sidebar] a[href='/c/general']")"#;

/// A cluster with accounts. ada has a browser, and is in #general and #random. bob writes through the API.
struct Team {
    ada: Browser,
    bob: String,
    direct: String,
    cluster: Cluster,
}

impl Team {
    fn new() -> Self {
        let cluster = Cluster::ready(SMALL_WITH_EDITS);
        for channel in ["general", "random", "design-thinking"] {
            let path = format!("/v1/channels/{channel}/messages");
            assert_eq!(cluster.insist(&Request::post(&path, "welcome")).status, 201);
        }
        let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
        operator(&cluster, &["user", "add", "bob"]);
        let token = operator(&cluster, &["token", "create", "bob", "tests"]);
        operator(&cluster, &["auth", "on"]);
        let mut ada = Browser::start(LAPTOP);
        accept(&mut ada, &link, "ada");
        let bob = format!("Bearer {}", token["token"].as_str().expect("a token"));
        let mut team = Self { ada, bob, direct: String::new(), cluster };
        let opened = team.ask("/v1/conversations", &json!({ "members": ["ada"] }));
        opened["channel"]["name"].as_str().expect("a key").clone_into(&mut team.direct);
        for channel in ["general", "random"] {
            for handle in ["bob", "ada"] {
                team.ask(&format!("/v1/channels/{channel}/members"), &json!({ "handle": handle }));
            }
        }
        team.ada.open(&format!("http://{}/c/random", team.cluster.client_ports[0]));
        team.ada.until("live events", LIVE);
        wait_for_messages(&mut team.ada, &["welcome"]);
        team.until(r#"document.querySelector("[data-testid=sidebar] a[href='/c/random']").dataset.unread === "false""#);
        team
    }

    /// A POST of bob.
    fn ask(&self, path: &str, body: &Value) -> Value {
        let reply = self.cluster.arrange(&Request::with_body("POST", path, body).with("Authorization", &self.bob));
        assert!(reply.status < 300, "{reply:?}");
        reply.json
    }

    fn say(&self, channel: &str, text: &str) {
        self.ask(&format!("/v1/channels/{channel}/messages"), &json!({ "text": text }));
    }

    fn until(&mut self, condition: &str) {
        self.ada.until(condition, &format!("return {condition}"));
    }

    fn direct_row(&self) -> String {
        format!(r#"document.querySelector("[data-testid=sidebar] a[href='/c/{}']")"#, self.direct)
    }
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_sidebar_and_the_switcher_lead_to_every_conversation() {
    let mut team = Team::new();
    news_during_a_click_does_not_lose_it(&mut team);
    a_pill_leads_to_news_out_of_sight(&mut team);
    a_closed_conversation_returns_with_a_message(&mut team);
    the_switcher_finds_a_channel_by_its_words(&mut team);
    the_arrow_of_a_phone_counts_news_and_leads_home(&mut team);
}

fn news_during_a_click_does_not_lose_it(team: &mut Team) {
    let place = team
        .ada
        .until("the link", &format!("const {{ x, y }} = {GENERAL}.getBoundingClientRect(); return [x + 60, y + 9]"));
    let mouse = |kind| json!({ "type": kind, "x": place[0], "y": place[1], "button": "left", "clickCount": 1 });
    team.ada.devtools("Input.dispatchMouseEvent", &mouse("mousePressed"));
    team.say("general", "@ada look");
    team.until(&format!(r#"{GENERAL}.ariaLabel === "general, unread, 1 new for you""#));
    team.ada.devtools("Input.dispatchMouseEvent", &mouse("mouseReleased"));
    wait_for_messages(&mut team.ada, &["welcome", "@ada look"]);
    team.until(&format!(r#"{GENERAL}.ariaLabel === "general""#));
}

fn a_pill_leads_to_news_out_of_sight(team: &mut Team) {
    for number in 0..6 {
        team.say(&format!("zone-{number}"), "hello");
        for handle in ["bob", "ada"] {
            team.ask(&format!("/v1/channels/zone-{number}/members"), &json!({ "handle": handle }));
        }
    }
    team.ada.wait_for("[data-testid=sidebar] a[href='/c/zone-5']");

    // In a still lower window, the sidebar scrolls as a whole and has no pills.
    team.ada.look_like(Look { height: 440, ..LAPTOP });
    team.say(&team.direct, "hello");
    team.ada.click(button("Mentions below"));
    team.until(&format!("document.activeElement === {} && !{}", team.direct_row(), button("Mentions below")));
    team.ada.look_like(LAPTOP);
}

fn a_closed_conversation_returns_with_a_message(team: &mut Team) {
    team.ada.click(button("Actions for bob"));
    team.ada.click(button("Close conversation"));
    team.until(&format!("{} === null", team.direct_row()));
    team.until(
        r#"fetch("/v1/me").then((answer) => answer.json()).then((me) => me.conversations.some((one) => one.closed))"#,
    );
    team.say(&team.direct, "@ada again");
    team.until(&format!(r#"{}.dataset.mentions === "2""#, team.direct_row()));
}

fn the_switcher_finds_a_channel_by_its_words(team: &mut Team) {
    team.ada.click(".find");
    team.ada.wait_for(css("#places [aria-selected=true]").showing("bob"));
    team.ada.wait_for("[role=combobox]:focus:not([aria-activedescendant])");
    team.ada.type_keys("d");
    team.ada.wait_for("[role=combobox][aria-activedescendant=place-0]");
    // Only the server knows this channel, and Enter comes before its answer.
    team.ada.type_keys(&format!("esign thinking{ENTER}"));
    // Two direct messages are new, and so are the six channels to which Bob has added her.
    team.until(r#"location.pathname === "/c/design-thinking" && document.title === "(8) #design-thinking · Lockstep""#);
}

fn the_arrow_of_a_phone_counts_news_and_leads_home(team: &mut Team) {
    team.ada.look_like(PHONE);
    team.ada.click("[aria-label='Conversations, 2 new for you']");
    team.until(&format!("{GENERAL}.checkVisibility()"));
    // The switcher has left no step of its own.
    team.ada.run("history.back()");
    team.until(r#"location.pathname === "/c/general""#);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn signing_out_clears_the_browser_for_all_its_tabs() {
    let mut team = Team::new();
    team.until(r#"(document.querySelector("[data-testid=composer]").focus(), true)"#);
    team.ada.type_keys("a draft");
    team.ada.reload();
    team.until(r#"["a draft", "welcome"].every((text) => JSON.stringify(localStorage).includes(text))"#);
    // A tab writes its snapshot when it closes, also after another one has signed out.
    team.ada.run(r#"window.open("/c/general")"#);
    team.until(r#"localStorage.getItem("lockstep:last:ada") === '"general"'"#);
    team.ada.click("[data-testid=me]");
    team.ada.click(button("Sign out"));
    team.until(r#"document.querySelector("[data-testid=confirm]") !== null"#);
    team.ada.click(button("Sign out"));
    for tab in team.ada.ask("GET", "/window/handles", &Value::Null).as_array().expect("tabs") {
        team.ada.ask("POST", "/window", &json!({ "handle": tab }));
        team.until(r#"document.querySelector("[data-testid=signin]") !== null"#);
    }
    assert_eq!(team.ada.run("return Object.keys(localStorage)"), json!([]));
}
