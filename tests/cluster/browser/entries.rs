//! The ways to a setting: short menus, the tabs of Admin, and the words that Ctrl+K knows.

use super::screens::{Screen, go, with_cluster, with_team};
use crate::support::browser::{Browser, ENTER, ESCAPE, Look, PHONE};
use crate::support::element::{button, css};
use crate::support::page::{picture_in_each_look, pictures_of_phone};
use serde_json::{Value, json};

/// The smallest common phone.
const SMALL_PHONE: Look = Look { width: 360, height: 640, ..PHONE };

/// A word, and the path and the focused heading that it leads to.
const WORDS: &[(&str, &str, &str)] = &[
    ("import", "/admin/data", "Import"),
    ("backup", "/admin/data", "Backup"),
    ("password", "/settings", "Password"),
    ("change password", "/settings", "Password"),
    ("2fa", "/settings", "Two-factor authentication"),
    ("language", "/settings", "Appearance"),
    ("photo", "/settings", "Profile"),
    ("do not disturb", "/settings/notifications", "Quiet hours"),
    ("install", "/settings/notifications", "Install the app"),
    ("previews", "/admin/team", "Privacy"),
    ("sso", "/admin/sign-in", ""),
    ("cluster", "/admin/cluster", ""),
    ("pin", "/stars", ""),
];

fn texts(browser: &mut Browser, selector: &str) -> Value {
    browser.wait_for(selector);
    browser.run(&format!("return [...document.querySelectorAll({selector:?})].map((one) => one.innerText.trim())"))
}

fn items_of(browser: &mut Browser, opener: &str) -> Value {
    browser.click(opener);
    let items = texts(browser, "dialog [role=menuitem]");
    browser.type_keys(&ESCAPE.to_string());
    browser.wait_for_no("dialog");
    items
}

fn the_menu_of_a_channel_fits_a_phone(ada: &mut Browser) {
    ada.click(button("Channel actions"));
    ada.wait_for(button("Leave channel"));
    picture_in_each_look(ada, "channel-menu");
    ada.type_keys(&ESCAPE.to_string());

    ada.look_like(SMALL_PHONE);
    ada.click(button("Channel actions"));
    // "Mark as read" is there only until the page has stored the position.
    let items = texts(ada, "dialog [role=menuitem]");
    assert_eq!(items.as_array().expect("a list").iter().filter(|item| *item != "Mark as read").count(), 8, "{items}");
    ada.until(
        "a menu without scrolling",
        r#"return [...document.querySelectorAll("dialog [role=menuitem]")]
            .map((one) => one.getBoundingClientRect()).every(({ top, bottom }) => top >= 0 && bottom <= innerHeight)"#,
    );
    pictures_of_phone(ada, "channel-sheet");

    ada.click(button("Notifications"));
    ada.click(button("Notify of all messages"));
    ada.click(button("Channel actions"));
    ada.wait_for("[data-note='Notify of all messages']");
    ada.type_keys(&ESCAPE.to_string());
}

fn admin_has_six_tabs_and_keeps_old_addresses(ada: &mut Browser) {
    for (path, tab, page) in [
        ("/users", "People", "Accounts"),
        ("/admin/webhooks", "Integrations", "Webhooks"),
        ("/admin/audit", "Security", "Audit log"),
        ("/admin/data", "Server", "Backup and import"),
        ("/cluster", "Server", "Cluster"),
    ] {
        go(ada, &Screen { path, ready: "" });
        ada.wait_for(css(".admin-pages [aria-current]").showing(page));
        ada.wait_for(css(".tabs [aria-current]").showing(tab));
        ada.wait_for_no("main [aria-busy=true]");
        picture_in_each_look(ada, &format!("tab{}", path.replace('/', "-")));
    }
    ada.wait_for("[data-testid=machine]");

    ada.look_like(PHONE);
    let tabs = r#"const tabs = document.querySelector(".tabs"); return [tabs.children.length, tabs.scrollWidth - tabs.clientWidth]"#;
    assert_eq!(ada.run(tabs), json!([6, 0]), "all tabs fit a phone");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn menus_and_admin_have_few_entries() {
    with_cluster(|ada, cluster| {
        let own = ["Set a status", "Pause notifications", "Settings", "Keyboard shortcuts"];
        let items = items_of(ada, ".sidebar button.me");
        assert_eq!(
            (&items.as_array().expect("a list")[..4], &items[5]),
            (&own.map(Value::from)[..], &json!("Sign out"))
        );
        let filter = "Show only unread conversations";
        let team = [filter, "Pinned", "People", "Browse channels", "Custom emoji", "Invite people", "Admin"];
        assert_eq!(items_of(ada, ".sidebar .switch"), json!(team));

        the_menu_of_a_channel_fits_a_phone(ada);
        admin_has_six_tabs_and_keeps_old_addresses(ada);

        // Without a primary, the tab shows what the gateway knows.
        cluster.kill_all_nodes();
        ada.wait_for("[data-testid=admin] [data-testid=cluster] [data-level=bad]");
        picture_in_each_look(ada, "tab-outage");
    });
}

fn find(ada: &mut Browser, words: &str) {
    ada.click(".find");
    ada.wait_for("[data-testid=switcher] input:focus");
    ada.type_keys(&format!("{words}{ENTER}"));
    ada.wait_for_no("[data-testid=switcher]");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_switcher_finds_each_setting_by_its_everyday_word() {
    with_team(|ada| {
        for (words, path, heading) in WORDS {
            find(ada, words);
            let script = format!(
                r#"const {{ top, bottom }} = document.activeElement.getBoundingClientRect();
                const isShown = document.activeElement.innerText === {heading:?} && top >= 0 && bottom <= innerHeight;
                return location.pathname === {path:?} && ({heading:?} === "" || isShown)"#
            );
            ada.until(words, &script);
        }

        find(ada, "dark");
        ada.wait_for("html[data-theme=dark]");
    });
}
