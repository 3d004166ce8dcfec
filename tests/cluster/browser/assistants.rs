//! Assistants and agents on the page: the consent, the settings, streamed answers, tables and statuses.

use crate::support::accounts::{Person, closed, operator};
use crate::support::axe::Audit;
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::{button, css, field};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::page::{LIVE, PASSWORD, accept, picture_in_each_look};
use serde_json::{Value, json};

/// The example of PKCE in RFC 7636.
const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

/// The assistant's side. Its address is a screen of the page, so the test needs no further server.
const ASSISTANT: &str = r#"const redirect_uri = location.origin + "/people";
    const post = (path, body, headers = {}) => fetch(path, { method: "POST", credentials: "omit", body, headers });
    const asJson = { "Content-Type": "application/json" };"#;

/// A cluster with accounts with the admin ada, who uses the API. bob has the browser in #general.
struct Team {
    cluster: Cluster,
    admin: String,
}

impl Team {
    fn start() -> (Self, Audit) {
        let (cluster, tokens) = closed(SMALL_WITH_EDITS);
        let team = Self { cluster, admin: tokens["admin"].clone() };
        Person(&team.cluster, &tokens["member"]).posts("general", &json!({ "text": "welcome" }));
        for handle in ["ada", "bob"] {
            team.ada().does("POST", "/v1/channels/general/members", &json!({ "handle": handle }));
        }
        let mut audit = Audit::start();
        accept(&mut audit.browser, &operator(&team.cluster, &["user", "reset", "bob"]), "bob");
        team.open(&mut audit.browser, "/c/general");
        (team, audit)
    }

    fn ada(&self) -> Person<'_> {
        Person(&self.cluster, &self.admin)
    }

    fn open(&self, browser: &mut Browser, path: &str) {
        browser.open(&format!("http://{}{path}", self.cluster.client_ports[0]));
        browser.until("live events", LIVE);
    }
}

/// Checks the screen with axe on a laptop and on a phone, and saves its pictures.
fn inspect(audit: &mut Audit, name: &str, scripts: &[&str], selector: &str) {
    for _ in 0..2 {
        audit.check(scripts, selector);
    }
    picture_in_each_look(&mut audit.browser, name);
    audit.browser.look_like(LAPTOP);
}

/// Registers the assistant Quill, and returns the address of its consent screen.
fn register(browser: &mut Browser) -> String {
    let url = browser.run(&format!(
        r#"{ASSISTANT}
        const client = JSON.stringify({{ client_name: "Quill", redirect_uris: [redirect_uri] }});
        return post("/oauth/register", client, asJson).then((answer) => answer.json()).then(({{ client_id }}) => {{
          sessionStorage.client = client_id;
          const proof = {{ code_challenge: "{CHALLENGE}", code_challenge_method: "S256" }};
          const query = new URLSearchParams({{ response_type: "code", client_id, redirect_uri, ...proof }});
          return location.origin + "/oauth/authorize?" + query;
        }})"#
    ));
    url.as_str().expect("an address").to_owned()
}

/// Waits for the code, and returns the token that it buys.
fn redeem(browser: &mut Browser) -> Value {
    let code = browser.until("the code", r#"return new URLSearchParams(location.search).get("code")"#);
    browser.run(&format!(
        r#"{ASSISTANT}
        const client = {{ client_id: sessionStorage.client, redirect_uri, code_verifier: "{VERIFIER}" }};
        const form = new URLSearchParams({{ grant_type: "authorization_code", code: {code}, ...client }});
        return post("/oauth/token", form).then((answer) => answer.json()).then((json) => json.access_token)"#
    ))
}

/// Posts in #general as the assistant, and returns the status of the answer.
fn send_as_assistant(browser: &mut Browser, token: &Value, text: &str) -> Value {
    let params = json!({ "name": "send_message", "arguments": { "channel": "general", "text": text } });
    let call = json!({ "jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params });
    browser.run(&format!(
        r#"{ASSISTANT}
        const headers = {{ ...asJson, Authorization: "Bearer " + {token} }};
        return post("/mcp", JSON.stringify({call}), headers).then((answer) => answer.status)"#
    ))
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn a_person_connects_changes_and_disconnects_an_assistant() {
    let (team, mut audit) = Team::start();
    team.ada().does("PATCH", "/v1/team", &json!({ "assistants": "off" }));
    let url = register(&mut audit.browser);
    audit.browser.open(&url);
    audit.browser.wait_for("[data-testid=consent-refusal]");
    team.ada().does("PATCH", "/v1/team", &json!({ "assistants": "all" }));

    // The sign-in comes back to the request.
    audit.browser.click(button("Not you?"));
    audit.browser.click(button("Sign out"));
    audit.browser.fill(field("signin", "handle"), "bob");
    audit.browser.fill(field("signin", "password"), PASSWORD);
    audit.browser.wait_for(css("[data-testid=terms-summary]").showing("No conversation is chosen yet"));
    audit.browser.click("[name=may][value=write]");
    audit.browser.fill(field("consent", "channel"), "general");
    audit.browser.wait_for(button("Remove #general"));
    inspect(&mut audit, "assistant-consent", &[], "[data-testid=consent]");
    audit.browser.click("[data-testid=consent] [type=submit]:enabled");
    let token = redeem(&mut audit.browser);

    assert_eq!(send_as_assistant(&mut audit.browser, &token, "the notes are ready"), 200);
    team.open(&mut audit.browser, "/c/general");
    audit.browser.wait_for(css("[data-testid=via][title=Quill]").showing("via Assistant"));

    team.open(&mut audit.browser, "/settings/assistants");
    audit.browser.wait_for(css("[data-testid=assistant]").showing("Read and write"));
    inspect(&mut audit, "assistant-settings", &[], "[data-testid=assistant]");
    audit.browser.click(button("Change Quill"));
    audit.browser.click("[name=may][value=read]");
    audit.browser.click("[name=where][value=public]");
    audit.browser.click(button("Allow"));
    audit.browser.wait_for(css("[data-testid=assistant]").showing("Public channels only"));
    audit.browser.wait_for(css("[data-testid=assistant]").showing("Only read"));
    audit.browser.click(button("Disconnect Quill"));
    audit.browser.click("[data-testid=confirm] .danger");
    audit.browser.wait_for_no("[data-testid=assistant]");
    assert_eq!(send_as_assistant(&mut audit.browser, &token, "too late"), 401);
    audit.finish();
}

/// An agent's status and its prompt show in the thread, and so do the replies that come while bob writes.
fn follow_a_thread(team: &Team, scout: &Person<'_>, audit: &mut Audit) {
    let thread = team.ada().posts("general", &json!({ "text": "Who tells the customers?" }));
    team.open(&mut audit.browser, &format!("/c/general?thread={thread}"));
    let prompts = json!([{ "title": "Summarise", "message": "Summarise this thread" }]);
    let suggested = json!({ "channel_id": "general", "thread_ts": thread, "prompts": prompts });
    scout.does("POST", "/api/assistant.threads.setSuggestedPrompts", &suggested);
    audit.browser.click(button("Summarise"));
    audit.browser.wait_for("aside [aria-label=Send]:enabled");
    let status = json!({ "channel_id": "general", "thread_ts": thread, "status": "is thinking…" });
    scout.does("POST", "/api/assistant.threads.setStatus", &status);
    for pane in ["main", "aside"] {
        audit.browser.wait_for(css(&format!("{pane} [data-testid=agent-status]")).showing("scout is thinking…"));
    }
    team.ada().posts("general", &json!({ "text": "I will.", "thread": thread }));
    audit.browser.wait_for(css("[data-testid=meanwhile]").showing("1 new reply came while you wrote"));
    inspect(audit, "agent-thread", &[], "[data-testid=meanwhile]");
    scout.posts("general", &json!({ "text": "ada will.", "thread": thread }));
    audit.browser.wait_for_no("[data-testid=agent-status]");
    audit.browser.click(css("[data-testid=meanwhile]").showing("2 new replies came while you wrote"));
    audit.browser.wait_for_no("[data-testid=meanwhile]");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn an_agent_streams_a_table_is_stopped_and_shows_its_status() {
    let (team, mut audit) = Team::start();
    operator(&team.cluster, &["user", "add", "scout", "--bot"]);
    let made = operator(&team.cluster, &["token", "create", "scout", "agent"]);
    let bearer = format!("Bearer {}", made["token"].as_str().expect("a token"));
    let scout = Person(&team.cluster, &bearer);
    team.ada().does("POST", "/v1/channels/general/members", &json!({ "handle": "scout" }));

    let id = scout.posts("general", &json!({ "text": "…", "streaming": true, "streaming_status": "Reading" }));
    audit.browser.wait_for(css("[data-testid=working]").showing("Reading"));
    audit.browser.wait_for(css("[data-testid=bot]").showing("Agent"));
    for text in ["| Release | Errors |\n|---|--:|\n", "| 4.11 | 0.1% |\n", "&#42;so far&#42;"] {
        scout.does("POST", &format!("/v1/messages/{id}/pieces"), &json!({ "text": text }));
    }
    audit.browser.wait_for(css("[data-stream=growing] td[data-align=end]").showing("0.1%"));
    audit.browser.wait_for(css("[data-stream=growing]").showing("*so far*"));
    // Only the current message of a list has tab stops, and axe wants one on a table that scrolls.
    inspect(&mut audit, "agent-stream", &[r#"one("[data-stream]").focus()"#], "[data-testid=working]");
    audit.browser.click(button("Stop"));
    audit.browser.wait_for(css("[data-testid=stream-end]").showing("Stopped by bob"));
    audit.browser.wait_for_no("[data-testid=working], [data-testid=edited]");

    team.ada().does("DELETE", &format!("/v1/messages/{id}"), &Value::Null);
    follow_a_thread(&team, &scout, &mut audit);
    audit.finish();
}
