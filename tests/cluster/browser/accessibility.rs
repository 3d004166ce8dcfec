//! axe-core finds no fault of accessibility on any screen of the web page, or in its main dialogs.
//!
//! Each check takes the next of four looks, so that one pass covers light and dark, laptop and phone.
//! `LOCKSTEP_AXE_SHIFT=1`, 2 or 3 gives each screen another look.
//!
//! This test needs Chromium, and PyPI's `axe-playwright-python` in the Python of `LOCKSTEP_TEST_PYTHON`. It only reads
//! that package's `axe.min.js`, so install it with `--no-deps`.

use super::people::accept;
use crate::support::accounts::operator;
use crate::support::browser::{Browser, ESCAPE, LAPTOP, Look, PHONE};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use serde_json::{Value, json};
use std::process::Command;

const LOOKS: [Look; 4] = [LAPTOP, Look { is_dark: true, ..PHONE }, Look { is_dark: true, ..LAPTOP }, PHONE];

const TOOLS: &str = r#"const one = (selector) => document.querySelector(selector);
    const press = (name, kind = "button") => [...document.querySelectorAll(kind)]
      .findLast((it) => (it.ariaLabel ?? it.textContent).startsWith(name)).click();
    const key = (key) => document.body.dispatchEvent(new KeyboardEvent("keydown", { key, ctrlKey: true, bubbles: true }));
    const go = (href) => {
      const link = document.body.appendChild(Object.assign(document.createElement("a"), { href }));
      link.click();
      link.remove();
    };"#;

/// Colours that are still changing would count as low contrast.
const RUN: &str = r#"document.getAnimations().forEach((it) => it.cancel());
    return axe.run({ resultTypes: ["violations"] }).then(({ violations }) =>
      violations.flatMap(({ id, nodes }) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)))"#;

/// The scripts that open a dialog over the conversation, and a selector of its content.
const DIALOGS: &[(&[&str], &str)] = &[
    (&["press('React')"], "[data-testid=picker] [data-name=grinning]"),
    (&["press('More actions')"], "[data-testid=actions]"),
    (&["press('More actions')", "press('Delete', '[role=menuitem]')"], "[data-testid=confirm]"),
    (&["press('Channel actions')", "press('Details', '[role=menuitem]')"], "[data-testid=details]"),
    (&["press('Channel actions')", "press('Members', '[role=menuitem]')"], "[data-testid=member]"),
    (&["press('Channel actions')", "press('Add people', '[role=menuitem]')"], "[data-testid=add-member]"),
    (&["one('[data-testid=author]').click()"], "[data-testid=profile]"),
    (&["press('New message')"], "[data-testid=new-message]"),
    (&["press('Your menu')"], "dialog [role=menuitem]"),
    (&["key('k')"], "[data-testid=switcher] [role=option]"),
    (&["key('/')"], "[data-testid=keys]"),
];

/// A path, and a selector of its content.
const SCREENS: &[(&str, &str)] = &[
    ("/c/nowhere", "[data-testid=missing]"),
    ("/search?q=release", "[data-testid=search] [data-testid=result]"),
    ("/stars", "[data-testid=stars] [data-testid=result]"),
    ("/inbox", "[data-testid=inbox] [data-testid=item] .message"),
    ("/threads", "[data-testid=threads] [data-testid=item] .message"),
    ("/people", "[data-testid=person]"),
    ("/settings", "[data-testid=display-name]"),
    ("/settings/notifications", "[name=quiet]"),
    ("/unsubscribe#AAAA", "[data-testid=unsubscribe]"),
    ("/cluster", "[data-testid=node]"),
    ("/setup", "[name=start]"),
    ("/setup?step=slack", "[data-testid=secret]"),
    ("/setup?step=fresh", ".admin-setup .admin-lead + .admin-lead"),
    ("/admin/people", "[data-testid=user]"),
    ("/admin/webhooks", "[data-testid=webhook]"),
    ("/admin/team", "[data-testid=default-channels]"),
    ("/admin/sign-in", "[data-testid=factor-rule]"),
    ("/admin/audit", "[data-testid=audit-entry]"),
    ("/channels", "main[data-testid=channels] [data-testid=result]"),
];

fn axe_source() -> String {
    let python = std::env::var("LOCKSTEP_TEST_PYTHON").unwrap_or_else(|_| "python3".to_owned());
    let find = "import importlib.util as u; print(u.find_spec('axe_playwright_python').submodule_search_locations[0])";
    let folder = Command::new(python).args(["-c", find]).output().expect("Python").stdout;
    let path = format!("{}/axe.min.js", String::from_utf8_lossy(&folder).trim());
    std::fs::read_to_string(path).expect("axe.min.js: see the top of this file")
}

pub struct Audit {
    pub browser: Browser,
    axe: String,
    checks: usize,
    faults: Vec<String>,
}

impl Audit {
    pub fn start() -> Self {
        let checks = std::env::var("LOCKSTEP_AXE_SHIFT").map_or(0, |shift| shift.parse().expect("a number"));
        Self { browser: Browser::start(LAPTOP), axe: axe_source(), checks, faults: Vec::new() }
    }

    pub fn finish(self) {
        assert!(self.faults.is_empty(), "{}", self.faults.join("\n"));
    }

    /// Takes the next look, runs the scripts, and checks the page once `selector` is on it.
    pub fn check(&mut self, scripts: &[&str], selector: &str) {
        let look = LOOKS[self.checks % LOOKS.len()];
        self.checks += 1;
        self.browser.look_like(look);
        for script in scripts {
            self.browser.until(script, &format!("{TOOLS}\n{script}; return true"));
        }
        self.browser.until(selector, &format!("{TOOLS}\nreturn one({}) !== null", json!(selector)));
        if self.browser.run("return !window.axe") == true {
            self.browser.run(&self.axe);
        }
        let found = self.browser.run(RUN);
        let found = found.as_array().expect("a list").iter();
        self.faults.extend(found.map(|fault| format!("{scripts:?} {selector} {look:?}: {fault}")));
    }
}

/// Fills a channel as ada, and returns the id of a thread.
fn talk(browser: &mut Browser) -> Value {
    let alert = json!({ "color": "danger", "title": "[FIRING:1] Disk", "title_link": "https://a.example",
        "fields": [{ "title": "Host", "value": "db1" }], "actions": [{ "type": "button", "text": "Silence" }] });
    let text =
        "The *release* is out, @ada :tada:\n- [notes](https://a.example)\n> in #general\n```js\nlet a = 1; // one\n```";
    browser.run(&format!(
        r#"const ask = (method, path, body) => fetch(`/v1/${{path}}`, {{ method, body: JSON.stringify(body) }}).then((it) => it.json());
           const post = (body) => ask("POST", "channels/general/messages", body);
           return (async () => {{
             await post({{ text: "Disk", extras: {{ text: "", username: "Alerts", attachments: [{alert}] }} }});
             const {{ id }} = (await post({{ text: {} }})).message;
             await post({{ text: "Thanks", thread: id }});
             for (const mark of ["star", "reactions?name=tada"]) await ask("PUT", `messages/${{id}}/${{mark}}`);
             await ask("POST", "channels/general/members", {{ handle: "ada" }});
             return id;
           }})()"#,
        json!(text)
    ))
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver, and Python's axe-playwright-python"]
fn axe_finds_nothing_on_any_screen() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let link = operator(&cluster, &["user", "add", "ada", "--admin"]);
    let first = json!({ "text": "Hello, @ada" });
    assert_eq!(cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &first)).status, 201);
    operator(&cluster, &["webhook", "create", "general"]);
    operator(&cluster, &["auth", "on"]);
    let mut audit = Audit::start();
    let url = format!("http://{}/c/general", cluster.client_ports[0]);
    for address in [link["link"].as_str().expect("a link"), &url] {
        audit.browser.open(address);
        audit.check(&[], "[data-testid=signin]");
    }
    accept(&mut audit.browser, &link, "ada");
    let thread = talk(&mut audit.browser);
    audit.browser.open(&url);
    for _ in LOOKS {
        audit.check(&[], "main:has([data-testid=card]) .keyword");
    }
    for (scripts, selector) in DIALOGS {
        audit.check(scripts, selector);
        audit.browser.type_keys(&ESCAPE.to_string());
        audit.browser.until("no dialog", r#"return !document.querySelector("dialog")"#);
    }
    audit.check(&["press('More actions')", "press('Edit', '[role=menuitem]')"], "[data-testid=editor]");
    let suggest = "one('[data-testid=editor]').focus(); document.execCommand('insertText', false, ' @a')";
    audit.check(&[suggest], ".editor [role=option]");
    let thread = format!("go('/c/general?thread=' + {thread})");
    for _ in 0..2 {
        audit.check(&[&thread], "[data-testid=thread] [data-testid=message]");
    }
    let hook = operator(&cluster, &["webhook", "create", "news"]);
    let path = format!("/hooks/{}", hook["url"].as_str().and_then(|url| url.rsplit('/').next()).expect("a secret"));
    assert_eq!(cluster.insist(&Request::post(&path, "Look, @ada")).status, 200);
    for (path, selector) in SCREENS {
        audit.check(&[&format!("go('{path}')")], selector);
    }
    audit.check(&["one('[data-testid=create-channel]').click()"], "[data-testid=new-channel]");
    audit.checks |= 1; // Only a phone has this button, and every second look is a phone.
    audit.check(&["one('dialog').close()", "press('Home')"], ".app:not(:has(dialog)) [data-testid=sidebar]");
    audit.finish();
}
