//! The start of the page: a return after changes, and the wait at a busy gateway.

use crate::support::accounts::{Person, closed, operator};
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::css;
use crate::support::harness::{Cluster, SMALL};
use crate::support::page::{LIVE, accept, picture, say, url, wait_for_membership, wait_for_messages};
use serde_json::json;

const CONNECTION: &str = "[data-testid=connection]";
const MESSAGE: &str = "[data-testid=message]";

/// Counts the sockets, and notes the paths that they ask for and the first answer about changes.
const RECORD: &str = r#"Object.assign(window, { sockets: 0, paths: [] });
    window.WebSocket = class extends WebSocket {
      constructor(address) {
        super(address);
        sockets += 1;
        this.addEventListener("message", ({ data }) => {
          const { body } = JSON.parse(data);
          if (body?.since) window.changes ??= body;
        });
      }
      send(text) {
        paths.push(JSON.parse(text).path?.split("?")[0]);
        super.send(text);
      }
    };"#;

/// Answers as a busy gateway does, while `isBusy` is set. A real line would be over before the test could look.
const BUSY: &str = r#"Object.assign(window, { isBusy: true, arrivals: [], realFetch: fetch });
    window.fetch = async (path, options) => {
      if (!isBusy || !String(path).startsWith("/v1/")) return realFetch(path, options);
      arrivals.push(options.headers?.["Lockstep-Arrival"] ?? path);
      return Response.json({ code: "wait_your_turn" }, { status: 429, headers: { "Retry-After": "1" } });
    };"#;

/// Bob reads Ada's welcome in #general, and leaves the page.
fn after_a_visit(cluster: &Cluster, ada: &Person<'_>) -> Browser {
    ada.does("PATCH", "/v1/me", &json!({ "display_name": "Ada Byron" }));
    ada.posts("general", &json!({ "text": "welcome" }));

    let mut bob = Browser::start(LAPTOP);
    accept(&mut bob, &operator(cluster, &["user", "reset", "bob"]), "bob");
    wait_for_membership(&mut bob, "general");

    // This start brings the membership into the mirror.
    bob.devtools("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": RECORD }));
    bob.open(&format!("{}/c/general", url(cluster.client_ports[0])));
    bob.until("the changes", "return window.changes");
    bob.wait_for(css(MESSAGE).showing("Ada Byron"));
    bob.open("about:blank");
    bob
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_returning_page_reads_only_the_difference_and_shows_all_that_has_changed() {
    let (cluster, tokens) = closed(SMALL);
    let ada = Person(&cluster, &tokens["admin"]);
    let bob = &mut after_a_visit(&cluster, &ada);

    ada.does("PATCH", "/v1/me", &json!({ "display_name": "Ada King" }));
    ada.posts("general", &json!({ "text": "news" }));
    ada.posts("unjoined", &json!({ "text": "@bob look here" }));
    let draft = json!({ "text": "from the phone", "revision": null });
    Person(&cluster, &tokens["member"]).does("PUT", "/v1/channels/general/draft", &draft);

    bob.open(&format!("{}/c/general", url(cluster.client_ports[0])));
    wait_for_messages(bob, &["welcome", "news"]);
    bob.wait_for(css(MESSAGE).showing("Ada King"));
    bob.wait_for(css("[data-testid=sidebar] a[href='/inbox']").showing("1"));
    bob.until("the draft", r#"return document.querySelector("[data-testid=composer]").value === "from the phone""#);

    assert_eq!(bob.run("return changes.whole"), false);
    let paths = bob.run("return paths");
    for path in ["/v1/me", "/v1/inbox/summary", "/v1/groups", "/v1/me/sidebar", "/v1/drafts", "/v1/calls"] {
        assert!(!paths.as_array().expect("a list").contains(&json!(path)), "{path} is among {paths}");
    }

    // The page has named Ada on its socket.
    ada.does("PATCH", "/v1/me", &json!({ "display_name": "Ada Lovelace" }));
    bob.wait_for(css(MESSAGE).showing("Ada Lovelace"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn a_page_that_waits_for_its_turn_says_so_and_sends_nothing_else() {
    let (cluster, tokens) = closed(SMALL);
    let bob = &mut after_a_visit(&cluster, &Person(&cluster, &tokens["admin"]));

    bob.devtools("Page.addScriptToEvaluateOnNewDocument", &json!({ "source": BUSY }));
    bob.open(&format!("{}/c/general", url(cluster.client_ports[0])));
    bob.wait_for(css(CONNECTION).showing("Many people are arriving"));
    wait_for_messages(bob, &["welcome"]);
    say(bob, "good morning");
    picture(bob, "waiting-line");

    // Six requests take longer than the page waits for a silent gateway.
    bob.until("six requests", "return arrivals.length >= 6");
    assert_eq!(bob.run("return [sockets, ...new Set(arrivals)]"), json!([0, "first", "again"]));

    bob.run("isBusy = false");
    bob.until("live events", LIVE);
    bob.wait_for_no(css(CONNECTION).showing("Many people are arriving"));
    wait_for_messages(bob, &["welcome", "good morning"]);
}
