//! The list of all screens of a signed-in admin, for the tests that walk them, and a team with data for each.

use crate::support::accounts::{Person, closed, create_channel, operator};
use crate::support::browser::{Browser, LAPTOP};
use crate::support::element::POINT_AT_MESSAGES;
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};
use crate::support::on_call::add_team;
use crate::support::page::{LIVE, accept, url};
use serde_json::{Value, json};

pub struct Screen {
    pub path: &'static str,
    /// A selector of its loaded content, in any language.
    pub ready: &'static str,
}

/// A walk ends in the channel.
pub const SCREENS: &[Screen] = &[
    Screen { path: "/c/nowhere", ready: "[data-testid=missing]" },
    Screen { path: "/search?q=Hallo", ready: "[data-testid=search] [data-testid=result]" },
    Screen { path: "/stars", ready: "[data-testid=stars] [data-testid=result]" },
    Screen { path: "/inbox", ready: "[data-testid=inbox] [data-testid=item] .message" },
    Screen { path: "/threads", ready: "[data-testid=threads] [data-testid=item] .message" },
    Screen { path: "/unread", ready: "main[data-testid=unread] :is(.empty, .message)" },
    Screen { path: "/later", ready: "main:has([aria-current][href='/later']) .empty" },
    Screen { path: "/later/reminders", ready: "main:has([aria-current][href$=reminders]) .empty" },
    Screen { path: "/later/scheduled", ready: "main:has([aria-current][href$=scheduled]) .empty" },
    Screen { path: "/later/drafts", ready: "main:has([aria-current][href$=drafts]) :is(.empty, .entries)" },
    Screen { path: "/alerts/history", ready: "main[data-testid=alerts] .empty" },
    Screen { path: "/alerts/teams", ready: "main[data-testid=alerts] [data-testid=team-row]" },
    Screen { path: "/files/general", ready: "[data-testid=shared-files] .empty" },
    Screen { path: "/emoji", ready: "main[data-testid=emoji] .empty" },
    Screen { path: "/people", ready: "[data-testid=person]" },
    Screen { path: "/channels", ready: "main[data-testid=channels] [data-testid=result]" },
    Screen { path: "/settings", ready: "[data-testid=display-name]" },
    Screen { path: "/settings/notifications", ready: "[name=quiet]" },
    Screen { path: "/settings/rings", ready: ".on-call-reach" },
    Screen { path: "/settings/assistants", ready: "[data-testid=settings] .connect" },
    Screen { path: "/cluster", ready: "[data-testid=machine]" },
    Screen { path: "/setup", ready: "[name=start]" },
    Screen { path: "/admin/people", ready: "[data-testid=user]" },
    Screen { path: "/admin/groups", ready: "[data-testid=group]" },
    Screen { path: "/admin/channels", ready: "[data-testid=channel]" },
    Screen { path: "/admin/apps", ready: "main:has([aria-current][href$=apps]) .empty" },
    Screen { path: "/admin/webhooks", ready: "[data-testid=webhook]" },
    Screen { path: "/admin/on-call", ready: "[data-testid=admin] [data-testid=team-row]" },
    Screen { path: "/admin/team", ready: "[data-testid=default-channels]" },
    Screen { path: "/admin/sign-in", ready: "[data-testid=factor-rule]" },
    Screen { path: "/admin/storage", ready: "main:has([aria-current][href$=storage]) section" },
    Screen { path: "/admin/cluster", ready: "[data-testid=machine]" },
    Screen { path: "/admin/data", ready: "main:has([aria-current][href$=data]) .secret" },
    Screen { path: "/admin/audit", ready: "[data-testid=audit-entry]" },
    Screen { path: "/c/general", ready: "[data-testid=conversation] [data-testid=message]" },
];

/// The scripts that open a dialog over the conversation, and a selector of its content.
pub const DIALOGS: &[(&[&str], &str)] = &[
    (&[POINT_AT_MESSAGES, "press('More actions')"], "[data-testid=actions]"),
    (&["press('Channel actions')", "press('Details')"], "[data-testid=details]"),
    (&["press('Channel actions')", "press('Details')", "press('Members')"], "[data-testid=member]"),
    (&["press('New message')"], "[data-testid=new-message]"),
    (&["press('Your menu')"], "dialog [role=menuitem]"),
    (&["press('Your menu')", "press('Keyboard shortcuts')"], "[data-testid=keys]"),
    (&["press('New poll')"], "[data-testid=new-poll]"),
    (&["press('Channel actions')", "press('Add a bookmark')"], "[data-testid=bookmark]"),
];

/// Gives ada a thread, a star, a reaction, and a mention that no walk reads. The test of languages knows these texts.
fn talk(ada: &Person<'_>, bob: &Person<'_>) {
    bob.posts("general", &json!({ "text": "Hallo" }));
    for handle in ["ada", "bob"] {
        ada.does("POST", "/v1/channels/general/members", &json!({ "handle": handle }));
    }

    let id = ada.posts("general", &json!({ "text": "Hallo" }));
    bob.posts("general", &json!({ "text": "Danke", "thread": id }));
    for mark in ["star", "reactions?name=tada"] {
        ada.does("PUT", &format!("/v1/messages/{id}/{mark}"), &Value::Null);
    }
    bob.posts("news", &json!({ "text": "Hallo @ada" }));
}

/// Makes the group `leads` an on-call team, with a channel of its own.
pub fn add_leads(ada: &Person<'_>) {
    ada.posts("leads", &json!({ "text": "Hallo" }));
    add_team(ada, "leads", "leads", &["ada"]);
}

/// Gives an admin, signed in at /c/general of a cluster with accounts, with the data that each `ready` needs.
pub fn with_team(test: impl FnOnce(&mut Browser)) {
    with_cluster(|browser, _| test(browser));
}

/// Like `with_team`, for a test that stops a process.
pub fn with_cluster(test: impl FnOnce(&mut Browser, &mut Cluster)) {
    with_cluster_in(|| Browser::start(LAPTOP), test);
}

/// Like `with_cluster`, in any browser.
pub fn with_cluster_in(start: impl FnOnce() -> Browser, test: impl FnOnce(&mut Browser, &mut Cluster)) {
    let (mut cluster, tokens) = closed(SMALL_WITH_EDITS);
    let ada = Person(&cluster, &tokens["admin"]);
    talk(&ada, &Person(&cluster, &tokens["member"]));
    add_leads(&ada);
    create_channel(&cluster, "general");
    operator(&cluster, &["webhook", "create", "general"]);

    let mut browser = start();
    accept(&mut browser, &operator(&cluster, &["user", "reset", "ada"]), "ada");
    browser.open(&format!("{}/c/general", url(cluster.client_ports[0])));
    browser.until("live events", LIVE);
    browser.wait_for("[data-testid=message]");
    test(&mut browser, &mut cluster);
}

/// Goes there inside the page, without a reload, and does not wait.
pub fn go(browser: &mut Browser, screen: &Screen) {
    browser.run(&format!(
        r#"const link = document.body.appendChild(Object.assign(document.createElement("a"), {{ href: {:?} }}));
        link.click();
        link.remove()"#,
        screen.path
    ));
}

/// The text of a view from `start` up to the end of that statement.
fn table(view: &str, start: &str) -> String {
    let path = format!("{}/crates/web/app/views/{view}", env!("CARGO_MANIFEST_DIR"));
    let source = std::fs::read_to_string(path).expect("a view");
    let (_, rest) = source.split_once(start).expect("the start of the table");
    rest.split_once(";\n\n").expect("the end of the table").0.to_owned()
}

#[test]
fn the_list_has_every_screen_and_tab() {
    // Invitations are for people who are not signed in, and `users` is an old name of `admin`.
    let others = ["invite", "join", "users"];
    let routes = table("shell/routes.js", "const SCREENS = {");
    let names = routes.lines().filter_map(|line| Some(line.strip_prefix("  ")?.split_once(": ")?.0));
    let names = Vec::from_iter(names.filter(|name| !name.contains(' ') && !others.contains(name)));
    assert!(names.contains(&"inbox"), "{names:?}");
    for name in names {
        let is_listed = SCREENS.iter().any(|screen| screen.path.split(['/', '?']).nth(1) == Some(name));
        assert!(is_listed, "SCREENS lacks /{name}");
    }

    for (view, start, field, prefix) in [
        ("admin/index.js", "const TABS = [", "name: \"", "/admin/"),
        ("settings/settings.js", "const TABS = [", "href: \"", ""),
        ("later/later.js", "const tabs = ", "name: \"", "/later/"),
    ] {
        let tabs = table(view, start);
        assert!(tabs.contains(field), "{view} has no tabs");
        for (name, _) in tabs.split(field).skip(1).filter_map(|rest| rest.split_once('"')) {
            let path = format!("{prefix}{name}");
            assert!(SCREENS.iter().any(|screen| screen.path == path.trim_end_matches('/')), "SCREENS lacks {path}");
        }
    }
}
