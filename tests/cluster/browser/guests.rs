//! Guests, groups and people who leave, in real browsers.

use crate::support::accounts::{Person, closed, lockstep, operate, operator};
use crate::support::browser::{Browser, ENTER, LAPTOP};
use crate::support::element::{button, css, field, last, named, script};
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::page::{
    LIVE, PASSWORD, accept, picture_in_each_look, say, text, url, wait_for_messages, wait_for_sidebar, wait_for_title,
};
use crate::support::samples::archive;
use lockstep_actors::wall_clock::now;
use lockstep_gateway::json::instant;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

const COMPOSER: &str = "[data-testid=composer]";
const OWN_PASSWORD: &str = "[data-testid=own-password] [name=password]";
const REMOVAL: &str = "[data-testid=removal]";

fn open(browser: &mut Browser, cluster: &Cluster, path: &str) {
    browser.open(&format!("{}{path}", url(cluster.client_ports[0])));
    browser.until("live events", LIVE);
}

fn signed_in(cluster: &Cluster, user: &str) -> Browser {
    let mut browser = Browser::start(LAPTOP);
    accept(&mut browser, &operator(cluster, &["user", "reset", user]), user);
    browser
}

/// Waits until the local storage has this text, or lacks it.
fn stores(browser: &mut Browser, text: &str, is_wanted: bool) {
    let script = format!("return JSON.stringify(localStorage).includes({text:?}) === {is_wanted}");
    browser.until(&format!("{text:?} in the storage: {is_wanted}"), &script);
}

fn draft(browser: &mut Browser, text: &str) {
    browser.click_with_mouse(COMPOSER);
    browser.type_keys(text);
    stores(browser, text, true);
}

fn kill_primary(cluster: &mut Cluster) -> u32 {
    let (_, primary) = cluster.primary();
    cluster.node(primary).kill();
    primary
}

/// A slow machine may miss a near date, so each try takes a later one.
fn end_soon(admin: &Person<'_>, guest: &str) {
    let mut seconds = 1;
    eventually("the date is set", || {
        seconds *= 2;
        let access = json!({ "reach": "guest", "ends_at": instant(Timestamp(now().0 + seconds * 1_000_000)) });
        (admin.asks("PUT", &format!("/v1/users/{guest}/access"), &access).status == 200).then_some(())
    });
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_open_page_follows_a_new_guest_and_the_end_date_while_the_primary_dies() {
    let (mut cluster, tokens) = closed(Plan { nodes: 3, ..SMALL });
    cluster.authorization = Some(tokens["admin"].clone());
    let admin = Person(&cluster, &tokens["admin"]);
    for (channel, text) in [("shared", "welcome"), ("inside", "the budget")] {
        admin.posts(channel, &json!({ "text": text }));
        let members = format!("/v1/channels/{channel}/members");
        Person(&cluster, &tokens["member"]).does("POST", &members, &json!({ "handle": "bob" }));
    }
    let bob = &mut signed_in(&cluster, "bob");
    open(bob, &cluster, "/c/inside");
    draft(bob, "about the money");
    stores(bob, "the budget", true);

    admin.does("PUT", "/v1/users/bob/access", &json!({ "reach": "guest", "channels": ["shared"] }));
    let first = kill_primary(&mut cluster);
    bob.wait_for("[data-testid=missing]");
    wait_for_sidebar(bob, &["shared"]);
    bob.wait_for_no("a[href='/channels']");
    stores(bob, "the budget", false);
    stores(bob, "about the money", false);
    bob.click("[data-testid=sidebar] a[href='/c/shared']");
    wait_for_messages(bob, &["welcome"]);
    say(bob, "still here");
    wait_for_messages(bob, &["welcome", "still here"]);
    bob.wait_for("[data-testid=message] [data-testid=guest]");
    picture_in_each_look(bob, "guest");
    draft(bob, "one more thing");

    cluster.node(first).start();
    cluster.wait_for_view_of(&[1, 2, 3].into());
    end_soon(&Person(&cluster, &tokens["admin"]), "bob");
    kill_primary(&mut cluster);
    bob.wait_for("[data-testid=signin]");
    stores(bob, "welcome", false);
    stores(bob, "one more thing", false);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_invites_a_guest_mentions_a_group_and_removes_a_person() {
    let (cluster, tokens) = closed(SMALL);
    let admin = Person(&cluster, &tokens["admin"]);
    for channel in ["design", "general"] {
        admin.posts(channel, &json!({ "text": "welcome" }));
    }
    let ada = &mut signed_in(&cluster, "ada");
    open(ada, &cluster, "/admin/people");
    let link = invite_a_guest(ada);
    // The password is not asked again.
    ada.click(button("Invite people"));
    for label in ["Join link", "Create join link", "Create link"] {
        ada.click(button(label));
    }
    text(ada, "join-link");
    ada.click(button("Done"));
    make_a_group(ada);
    stores(ada, PASSWORD, false);

    let other = &mut Browser::start(LAPTOP);
    accept(other, &json!({ "link": link }), "nora");
    wait_for_title(other, "design");
    wait_for_sidebar(other, &["design"]);
    say(other, "hello");

    open(ada, &cluster, "/c/design");
    ada.wait_for("[data-testid=message] [data-testid=guest]");
    assert_eq!(text(ada, "guest-line"), "nora, a guest, reads this channel");
    ada.click_with_mouse(COMPOSER);
    ada.type_keys("@back");
    ada.wait_for(css(".suggestions [role=option]").showing("backend"));
    ada.type_keys(&format!("{ENTER}please look{ENTER}"));
    ada.wait_for(last("[data-state=stored] .mention").showing("@backend"));
    assert_eq!(Person(&cluster, &tokens["member"]).inbox(""), ["mention @backend please look"]);
    picture_in_each_look(ada, "guest-line");

    open(ada, &cluster, "/admin/people");
    remove_bob(ada);
    assert_eq!(Person(&cluster, &tokens["member"]).asks("GET", "/v1/channels", &Value::Null).status, 401);
    // A new page has forgotten the password.
    ada.click(button("Actions for nora"));
    ada.click(button("Make member"));
    ada.click("[data-testid=confirm] .primary");
    ada.fill(OWN_PASSWORD, PASSWORD);
    other.wait_for(button("Add a channel"));
    let faults: Vec<_> = ada.console().into_iter().filter(|entry| !entry.contains("Failed to load resource")).collect();
    assert!(faults.is_empty(), "{faults:?}");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_brings_back_a_guest_whose_date_has_passed() {
    let (cluster, tokens) = closed(SMALL);
    let admin = Person(&cluster, &tokens["admin"]);
    admin.posts("design", &json!({ "text": "welcome" }));
    admin.does("PUT", "/v1/users/bob/access", &json!({ "reach": "guest", "channels": ["design"] }));
    end_soon(&admin, "bob");
    let trail = || admin.does("GET", "/v1/audit?types=user_disabled", &Value::Null);
    eventually("the removal", || trail()["entries"].to_string().contains("bob").then_some(()));

    let ada = &mut signed_in(&cluster, "ada");
    open(ada, &cluster, "/admin/people");
    ada.wait_for(css("[data-handle=bob]").showing("Removed"));
    ada.wait_for(button("Extend"));
    ada.click(button("Actions for bob"));
    ada.click(button("Extend access"));
    ada.click("[data-testid=extend-guest] [type=submit]");
    ada.fill(OWN_PASSWORD, PASSWORD);
    ada.click(button("Bring back"));
    let link = text(ada, "secret");
    let bob = &mut Browser::start(LAPTOP);
    accept(bob, &json!({ "link": link }), "bob");
    wait_for_messages(bob, &["welcome"]);
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_admin_who_becomes_a_guest_loses_the_ticked_secrets() {
    let (cluster, tokens) = closed(SMALL);
    operate(&cluster, "user change bob --admin true").is(0, &[]);
    let [admin, bob] = ["admin", "member"].map(|role| Person(&cluster, &tokens[role]));
    for channel in ["design", "alerts"] {
        admin.posts(channel, &json!({ "text": "welcome" }));
        bob.does("POST", "/v1/webhooks", &json!({ "channel": channel }));
    }
    let ada = &mut signed_in(&cluster, "ada");
    open(ada, &cluster, "/admin/people");
    ada.click(button("Actions for bob"));
    ada.click(button("Make guest"));
    ada.wait_for(css(".admin-secrets").showing("2 secrets that bob knows"));
    ada.fill(field("guest-access", "channel"), "des");
    ada.wait_for(css("[data-testid=guest-access] .pick").showing("design"));
    ada.click(script(r#"[...document.querySelectorAll(".check")].find((one) => one.innerText.includes("design"))"#));
    picture_in_each_look(ada, "admin-make-guest");
    ada.click("[data-testid=guest-access] [type=submit]");
    ada.fill(OWN_PASSWORD, PASSWORD);
    ada.wait_for("[aria-label=Guests] [data-handle=bob]");
    let left = || admin.does("GET", "/v1/webhooks", &Value::Null).to_string();
    eventually("the ticked webhook ends", || (!left().contains("alerts")).then_some(()));
    assert!(left().contains("design"), "{}", left());
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_reset_of_a_stolen_admin_ends_the_thiefs_secrets_and_suspends_the_thiefs_accounts() {
    let (cluster, tokens) = closed(SMALL);
    operate(&cluster, "user change bob --admin true").is(0, &[]);
    let thief = Person(&cluster, &tokens["member"]);
    thief.posts("general", &json!({ "text": "first" }));
    thief.does("POST", "/v1/webhooks", &json!({ "channel": "general" }));
    thief.does("POST", "/v1/users", &json!({ "handle": "helper", "admin": true }));
    thief.does("POST", "/v1/users", &json!({ "handle": "kim" }));

    let ada = &mut signed_in(&cluster, "ada");
    open(ada, &cluster, "/admin/people");
    ada.click(button("Actions for bob"));
    ada.click(button("Reset stolen account"));
    ada.wait_for(css(".admin-secrets").showing("1 secret that bob knows"));
    picture_in_each_look(ada, "admin-stolen");
    ada.click("[data-testid=stolen] [type=submit]");
    ada.fill(OWN_PASSWORD, PASSWORD);

    let opened = text(ada, "opened-accounts");
    assert!(opened.contains("@helper") && opened.contains("@kim") && !opened.contains("· Admin"), "{opened}");
    picture_in_each_look(ada, "admin-stolen-link");
    let webhooks = Person(&cluster, &tokens["admin"]).does("GET", "/v1/webhooks", &Value::Null).to_string();
    assert!(!webhooks.contains("general"), "{webhooks}");

    ada.click(button("Done"));
    let token = crate::features::people::scim_token(&cluster);
    let scim = Person(&cluster, &token);
    let user = |name: &str, active| json!({ "userName": "jsmith", "displayName": name, "active": active });
    scim.does("POST", "/scim/v2/Users", &user("John Smith", true));
    for (name, active) in [("John Smith", false), ("Jane Smith", true)] {
        scim.does("PUT", "/scim/v2/Users/jsmith", &user(name, active));
    }

    open(ada, &cluster, "/admin/people");
    ada.wait_for(css("[data-testid=waiting]").showing("Jane Smith wants to use this account"));
    ada.wait_for(css("[data-handle=kim]").showing("Suspended"));
    picture_in_each_look(ada, "admin-suspensions");
    ada.click(named("[data-testid=suspended] label", "Select all"));
    ada.click(button("Bring back"));
    ada.fill(OWN_PASSWORD, PASSWORD);
    ada.wait_for(css("[data-testid=decisions]").showing("/invite#kim/"));
    ada.click(button("Done"));
    ada.wait_for_no("[data-testid=suspended]");

    ada.click("[data-testid=waiting] [name=jsmith]");
    ada.click(button("Same person"));
    ada.wait_for_no("[data-testid=waiting]");
}

/// Returns the guest's link.
fn invite_a_guest(ada: &mut Browser) -> String {
    ada.click(button("Invite people"));
    ada.click(button("Invite a guest"));
    ada.fill(field("new-guest", "channel"), "des");
    ada.wait_for(css("[data-testid=new-guest] .pick").showing("design"));
    picture_in_each_look(ada, "admin-new-guest");
    ada.fill(field("new-guest", "handle"), "nora");
    ada.fill(OWN_PASSWORD, PASSWORD);
    let link = text(ada, "secret");
    ada.click(button("Done"));
    ada.wait_for(css("[aria-label=Guests] [data-handle=nora]").showing("#design"));
    link
}

fn make_a_group(ada: &mut Browser) {
    ada.click("main a[href='/admin/groups']");
    ada.click(button("New group"));
    ada.fill(field("group-form", "person"), "bob");
    ada.wait_for(css("[data-testid=group-form] .pick").showing("bob"));
    picture_in_each_look(ada, "admin-new-group");
    ada.fill(field("group-form", "handle"), "backend");
    ada.wait_for("[data-testid=group][data-handle=backend] .avatar");
}

fn remove_bob(ada: &mut Browser) {
    ada.click(button("Actions for bob"));
    ada.click(button("Remove"));
    let endings = ada.wait_for(REMOVAL);
    assert!(endings.contains("3 tokens") && endings.contains("join link"), "{endings}");
    picture_in_each_look(ada, "admin-removal");
    ada.click(button("Remove person"));
    ada.wait_for(css("[data-testid=user][data-handle=bob]").showing("Removed"));
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn an_imported_person_is_awaited_greeted_and_removed() {
    let (cluster, _) = closed(SMALL);
    let ada = &mut signed_in(&cluster, "ada");
    open(ada, &cluster, "/setup?step=slack");
    ada.wait_for(css("[data-testid=imported]").showing("Nothing is imported yet"));
    import_ann(&cluster);
    ada.wait_for(css("[data-testid=imported]").showing("1 public channel"));

    a_newcomer_begins_at_the_end(&cluster);
    open(ada, &cluster, "/admin/team");
    ada.wait_for("[data-testid=default-channels] [placeholder^=None]");
    ada.wait_for_no("[data-testid=default-channels] [role=option]");
    ada.click(button("New message"));
    ada.wait_for(css("[role=option][data-value=ann]").showing("Has not joined yet"));
    ada.click("[role=option][data-value=ann]");
    ada.click("[data-testid=direct] [type=submit]");
    ada.wait_for(css("main .bar").showing("Has not joined yet"));
    say(ada, "are you there?");

    let ann = &mut Browser::start(LAPTOP);
    ann.open(operator(&cluster, &["user", "reset", "ann"])["link"].as_str().expect("a link"));
    ann.wait_for(css("main").showing("Hello, Ann Archer."));
    assert_eq!(ann.run(r#"return document.querySelector("[name=display_name]").value"#), "Ann Archer");
    ann.fill(field("signin", "password"), PASSWORD);
    ann.click(named("[data-testid=sidebar] a", "ada"));
    wait_for_messages(ann, &["are you there?"]);
    say(ann, "yes");
    ada.wait_for_no(css("main .bar").showing("Has not joined yet"));

    operate(&cluster, "user disable ann").is(0, &[]);
    say(ada, "and now?");
    ada.wait_for(css("main .bar").showing("Was removed"));
    ada.wait_for(css(&format!("{COMPOSER}[aria-readonly=true]")));
    picture_in_each_look(ada, "removed-partner");
}

fn a_newcomer_begins_at_the_end(cluster: &Cluster) {
    let mut bob = signed_in(cluster, "bob");
    bob.click(button("Keep them"));
    bob.wait_for(last("[data-testid=message]").showing("old 79"));
    let is_read = r#"return fetch("/v1/me").then((answer) => answer.json())
        .then(({ conversations: [general] }) => general.read === general.newest)"#;
    bob.until("a read history", is_read);
}

fn import_ann(cluster: &Cluster) {
    let old = |at| json!({ "user": "U00000001", "text": format!("old {at}"), "ts": format!("17000000{at:02}.000100") });
    let files = [
        ("users.json", json!([{ "id": "U00000001", "name": "ann", "profile": { "real_name": "Ann Archer" } }])),
        ("channels.json", json!([{ "id": "C00000001", "name": "general" }])),
        ("general/2023-11-14.json", (0..80).map(old).collect()),
    ];
    let (code, report) = lockstep(cluster, &["import", "slack", &archive(&cluster.path("archive"), &files)]);
    assert_eq!(code, Some(0), "{report}");
}

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn drafts_end_with_the_membership_and_wait_for_a_sign_in_by_address() {
    let (cluster, tokens) = closed(SMALL);
    operate(&cluster, "user change bob --email bob@example.org").is(0, &[]);
    let admin = Person(&cluster, &tokens["admin"]);
    admin.posts("general", &json!({ "text": "welcome" }));
    let opened = admin.does("POST", "/v1/conversations", &json!({ "title": "hiring", "members": ["bob"] }));
    let private = opened["channel"]["name"].as_str().expect("a name");
    let bob = &mut signed_in(&cluster, "bob");
    open(bob, &cluster, &format!("/c/{private}"));
    draft(bob, "the salary");
    bob.open("about:blank");
    admin.does("DELETE", &format!("/v1/channels/{private}/members?user=bob"), &Value::Null);
    open(bob, &cluster, "/c/general");
    stores(bob, "the salary", false);

    draft(bob, "half a thought");
    admin.does("DELETE", "/v1/users/bob/sessions", &Value::Null);
    bob.fill(field("signin", "handle"), "bob@example.org");
    stores(bob, "half a thought", false);
    bob.fill(field("signin", "password"), PASSWORD);
    bob.until("the draft", &format!(r#"return {}?.value === "half a thought""#, css(COMPOSER)));
    stores(bob, "half a thought", true);
}
