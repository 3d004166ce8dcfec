//! A team's first day in a real browser: the set-up, the join link, and invitations from a list.

use super::admin::{PASSWORD, fill, one, pictures, press, shows};
use super::people::{accept, text, wait_for_title};
use crate::support::accounts::operator;
use crate::support::browser::{Browser, LAPTOP};
use crate::support::harness::{Cluster, SMALL_WITH_EDITS};

const OWN_PASSWORD: &str = "[data-testid=own-password] [name=password]";

#[test]
#[ignore = "needs the packages chromium and chromium-driver"]
fn the_first_admin_sets_the_team_up_and_a_person_joins_by_the_link() {
    let cluster = Cluster::ready(SMALL_WITH_EDITS);
    let invitation = operator(&cluster, &["user", "add", "ada", "--admin"]);
    operator(&cluster, &["auth", "on"]);
    let (page, home) = (&mut Browser::start(LAPTOP), format!("http://{}", cluster.client_ports[0]));
    accept(page, &invitation, "ada");
    shows(page, "main", "Set up your team");
    pictures(page, "first-setup");
    fill(page, "[data-testid=setup] [name=name]", "Larkfield");
    press(page, "Create join link");
    press(page, "Create link");
    fill(page, OWN_PASSWORD, PASSWORD);
    let link = text(page, "join-link");
    pictures(page, "first-invite");

    page.open(&format!("{home}/setup?step=slack"));
    shows(page, "main", "--fetch-files");
    pictures(page, "first-slack");
    press(page, "Invite from a list");
    fill(page, "[name=list]", "Maria Roe <maria@example.org>, kim@example.org, ada@example.net");
    pictures(page, "first-list");
    press(page, "Continue");
    shows(page, "[data-testid=invite-list]", "@ada is taken");
    press(page, "Create 2 invitations");
    fill(page, OWN_PASSWORD, PASSWORD);
    shows(page, "[data-testid=invite-list]", "Copy all links");
    pictures(page, "first-links");

    let page = &mut Browser::start(LAPTOP);
    page.open(&format!("{link}0"));
    shows(page, "main", "This link does not work");
    page.open(&format!("{link}."));
    fill(page, "[name=display_name]", "María Sol");
    fill(page, "[name=password]", PASSWORD);
    shows(page, "main", "This username is taken");
    pictures(page, "first-join");
    page.run(&format!("{}.select()", one("[name=handle]")));
    fill(page, "[name=handle]", "sol");
    wait_for_title(page, "general");
    shows(page, "button.me", "María Sol");
}
