//! The web page meets WCAG 2.2 AA. Here axe-core checks each screen and the main dialogs. The modules check what it cannot.

mod announcements;
mod focus;
mod forced_colors;
mod zoom;

use super::screens::{DIALOGS, SCREENS, Screen, add_leads};
use crate::support::accounts::{Person, create_channel, operator};
use crate::support::axe::{Audit, LOOKS};
use crate::support::browser::{Browser, ESCAPE};
use crate::support::element::POINT_AT_MESSAGES;
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::http::Request;
use crate::support::page::accept;
use serde_json::{Value, json};

/// Further dialogs, in the form of `DIALOGS`.
const MORE_DIALOGS: &[(&[&str], &str)] = &[
    (&[POINT_AT_MESSAGES, "press('React')"], "[data-testid=picker] [data-name=grinning]"),
    (&[POINT_AT_MESSAGES, "press('More actions')", "press('Delete', '[role=menuitem]')"], "[data-testid=confirm]"),
    (
        &[
            "press('Channel actions')",
            "press('Details')",
            "press('Members')",
            "press('Add people'); one('dialog').close()",
        ],
        "[data-testid=add-member]",
    ),
    (&["one('[data-testid=author]').click()"], "[data-testid=profile]"),
    (&["press('Actions for general')"], "[data-testid=row-menu]"),
    (&["key('k')"], "[data-testid=switcher] [role=option]"),
];

/// Further states of screens.
const MORE_SCREENS: &[Screen] = &[
    Screen { path: "/unsubscribe#AAAA", ready: "[data-testid=unsubscribe]" },
    Screen { path: "/cluster?details", ready: "[data-testid=node]" },
    Screen { path: "/setup?step=slack", ready: "[data-testid=secret]" },
    Screen { path: "/setup?step=fresh", ready: ".admin-setup .admin-lead + .admin-lead" },
    Screen { path: "/admin/storage", ready: "[aria-label=Disks]" },
    Screen { path: "/channels", ready: "main[data-testid=channels] [data-testid=result]" },
];

/// Fills a channel as ada, and returns the id of a thread.
fn talk(browser: &mut Browser) -> Value {
    let alert = json!({ "color": "danger", "title": "[FIRING:1] Disk", "title_link": "https://a.example",
        "fields": [{ "title": "Host", "value": "db1" }], "actions": [{ "type": "button", "text": "Silence" }] });
    let text =
        "The *release* is out, @ada :tada:\n- [notes](https://a.example)\n> in #general\n```js\nlet a = 1; // one\n```";
    browser.run(&format!(
        r#"const headers = {{ "Content-Type": "application/json" }};
           const ask = (method, path, body) => fetch(`/v1/${{path}}`, {{ method, headers, body: JSON.stringify(body) }}).then((it) => it.json());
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
    let first = json!({ "text": "Hallo, @ada" });
    assert_eq!(cluster.insist(&Request::with_body("POST", "/v1/channels/general/messages", &first)).status, 201);
    create_channel(&cluster, "general");
    operator(&cluster, &["webhook", "create", "general"]);
    operator(&cluster, &["auth", "on"]);
    operator(&cluster, &["user", "add", "nora", "--guest", "--channels", "general"]);
    let token = operator(&cluster, &["token", "create", "ada", "tests"]);
    add_leads(&Person(&cluster, &format!("Bearer {}", token["token"].as_str().expect("a token"))));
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
    for (scripts, selector) in DIALOGS.iter().chain(MORE_DIALOGS) {
        audit.check(scripts, selector);
        audit.browser.type_keys(&ESCAPE.to_string());
        audit.browser.wait_for_no("dialog");
    }
    audit.check(
        &[POINT_AT_MESSAGES, "press('More actions')", "press('Edit', '[role=menuitem]')"],
        "[data-testid=editor]",
    );
    let suggest = "one('[data-testid=editor]').focus(); document.execCommand('insertText', false, ' @a')";
    audit.check(&[suggest], ".editor [role=option]");
    let thread = format!("go('/c/general?thread=' + {thread})");
    for _ in 0..2 {
        audit.check(&[&thread], "[data-testid=thread] [data-testid=message]");
    }
    create_channel(&cluster, "news");
    let hook = operator(&cluster, &["webhook", "create", "news"]);
    let path = format!("/hooks/{}", hook["url"].as_str().and_then(|url| url.rsplit('/').next()).expect("a secret"));
    assert_eq!(cluster.insist(&Request::post(&path, "Look, @ada")).status, 200);
    for Screen { path, ready } in SCREENS.iter().chain(MORE_SCREENS) {
        audit.check(&[&format!("go('{path}')")], ready);
    }
    audit.check(&["one('[data-testid=create-channel]').click()"], "[data-testid=new-channel]");
    audit.checks |= 1; // Only a phone has this button, and every second look is a phone.
    audit.check(&["one('dialog').close()", "press('Home')"], ".app:not(:has(dialog)) [data-testid=sidebar]");
    audit.finish();
}
