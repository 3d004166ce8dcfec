//! Ordinary mistakes of an operator or a directory, which must lose and leak nothing.

use super::people::scim_token;
use crate::support::accounts::{Person, add_user, closed, operate, operator, operators_command, recover};
use crate::support::files::Uploader;
use crate::support::gate::eventually;
use crate::support::harness::{Cluster, Plan, SMALL};
use crate::support::http::Request;
use crate::support::peer_port::as_operator;
use crate::support::risks::{ids, run_job};
use crate::support::times::in_seconds;
use lockstep_chat::{Caller, ChannelName, Destination, Proof, ScheduleMessage, Text, Timestamp, UserName};
use serde_json::{Value, json};
use std::fs;

const NONE: &Value = &Value::Null;

pub(super) fn works(cluster: &Cluster, token: &str) -> bool {
    Person(cluster, token).asks("GET", "/v1/channels", NONE).status == 200
}

pub(super) fn use_link(cluster: &Cluster, printed: &Value, password: &str) {
    let (_, secret) = printed["link"].as_str().and_then(|link| link.rsplit_once('/')).expect("a link");
    let body = json!({ "secret": secret, "password": password });
    assert_eq!(cluster.insist(&Request::with_body("POST", "/v1/password", &body)).status, 200);
}

pub fn set_password(cluster: &Cluster, user: &str, password: &str) {
    use_link(cluster, &operator(cluster, &["user", "reset", user]), password);
}

pub(super) fn signs_in(cluster: &Cluster, user: &str, password: &str) -> bool {
    let body = json!({ "handle": user, "password": password });
    cluster.insist(&Request::with_body("POST", "/v1/session", &body)).status == 200
}

/// Restores `monday.backup`. The present data move to the folder `aside`.
fn restore(cluster: &mut Cluster, aside: &str, flags: &str) -> String {
    cluster.kill_all();
    fs::rename(cluster.data_dir(1), cluster.data_dir(1).with_file_name(aside)).expect("moved");
    let printed = operate(cluster, &format!("restore monday.backup{flags}")).is(0, &[]).to_owned();

    cluster.node(1).start();
    run_job(cluster);
    printed
}

#[test]
fn a_restore_lets_no_leaver_back_in_and_still_undoes_deletions() {
    let (mut cluster, tokens) = closed(SMALL);
    let [kim, lea, max] = ["kim", "lea", "max"].map(|name| format!("Bearer {}", add_user(&cluster, name)));
    set_password(&cluster, "bob", "the password of Monday");
    let bob = Person(&cluster, &tokens["member"]);
    let deleted = bob.posts("general", &json!({ "text": "deleted by mistake" }));
    Person(&cluster, &lea).posts("general", &json!({ "text": "words of lea" }));
    let private = bob.does("POST", "/v1/conversations", &json!({ "title": "hiring", "members": ["max"] }));
    let private = format!("/v1/channels/{}", private["channel"]["name"].as_str().expect("a name"));
    let later = json!({ "text": "cancelled later", "at": in_seconds(86_400) });
    let scheduled = bob.does("POST", "/v1/channels/general/scheduled", &later)["id"].take();
    operate(&cluster, "backup monday.backup").is(0, &[]);

    bob.does("DELETE", &format!("/v1/messages/{deleted}"), NONE);
    bob.does("DELETE", &format!("/v1/scheduled/{}", scheduled.as_str().expect("an id")), NONE);
    bob.does("DELETE", &format!("{private}/members?user=max"), NONE);
    let own = bob.does("GET", "/v1/tokens", NONE);
    let reader = own["tokens"].as_array().into_iter().flatten().find(|token| token["name"] == "read").expect("a token");
    bob.does("DELETE", &format!("/v1/tokens/{}", reader["id"].as_str().expect("an id")), NONE);
    set_password(&cluster, "bob", "the password of Tuesday");
    for command in ["user change kim --admin true", "user disable ada", "user erase lea --yes"] {
        operate(&cluster, command).is(0, &[]);
    }

    let printed = restore(&mut cluster, "before-tuesday", "");
    for line in ["removed or suspended: ada, lea", "erased: lea", "became an admin: kim", "\"hiring\"", "as drafts: 1."]
    {
        assert!(printed.contains(line) && !printed.contains("NOT "), "{line}: {printed}");
    }

    let working =
        [&tokens["admin"], &lea, &tokens["read"], &kim, &tokens["member"]].map(|token| works(&cluster, token));
    assert_eq!(working, [false, false, false, true, true]);
    assert!(
        !signs_in(&cluster, "bob", "the password of Monday") && signs_in(&cluster, "bob", "the password of Tuesday")
    );
    assert_eq!(Person(&cluster, &max).asks("GET", &format!("{private}/messages"), NONE).status, 404);

    let bob = Person(&cluster, &tokens["member"]);
    let history = bob.does("GET", "/v1/channels/general/messages", NONE).to_string();
    assert!(history.contains("deleted by mistake") && !history.contains("words of lea"), "{history}");
    std::thread::sleep(std::time::Duration::from_secs(4));
    eventually("the notice", || bob.is_told("was not sent: the server was restored").then_some(()));

    let has_risks = |ids: String| ids.contains("old_data-") && ids.contains("restored");
    eventually("the risks", || has_risks(ids(&cluster, &kim)).then_some(()));

    // The flag skips the ends. The next restore still finds them in the earlier folder.
    assert!(
        restore(&mut cluster, "before-wednesday", " --keep-access --yes")
            .contains("undone:\n  removed or suspended: ada, lea")
    );
    assert!(works(&cluster, &tokens["admin"]));
    restore(&mut cluster, "before-thursday", " --yes");
    assert!(!works(&cluster, &tokens["admin"]));
}

#[test]
fn a_second_restore_of_a_later_backup_keeps_the_removals_since_the_first_one() {
    let (mut cluster, tokens) = closed(SMALL);
    let lea = format!("Bearer {}", add_user(&cluster, "lea"));
    for command in ["backup monday.backup", "user add kim", "backup tuesday.backup", "user disable lea"] {
        operate(&cluster, command).is(0, &[]);
    }
    restore(&mut cluster, "before-wednesday", "");
    operate(&cluster, "user disable bob").is(0, &[]);

    fs::rename(cluster.path("tuesday.backup"), cluster.path("monday.backup")).expect("moved");
    assert!(restore(&mut cluster, "before-thursday", "").contains("removed or suspended: bob, lea"));
    assert_eq!([&tokens["admin"], &tokens["member"], &lea].map(|token| works(&cluster, token)), [true, false, false]);
}

#[test]
fn a_restore_reads_the_last_write_before_a_crash_also_under_another_node_id() {
    let (mut cluster, _) = closed(SMALL);
    for command in ["backup monday.backup", "user disable bob"] {
        operate(&cluster, command).is(0, &[]);
    }
    cluster.kill_all();
    fs::rename(cluster.data_dir(1), cluster.data_dir(1).with_file_name("before-tuesday")).expect("moved");

    let mut restore = operators_command(&cluster, "restore monday.backup");
    let output = restore.env("LOCKSTEP__NODE__ID", "9").output().expect("the program");
    assert!(String::from_utf8_lossy(&output.stdout).contains("removed or suspended: bob"), "{output:?}");
}

#[test]
fn a_restore_takes_no_setting_back_but_a_shorter_retention() {
    let (mut cluster, tokens) = closed(SMALL);
    let bob = Person(&cluster, &tokens["member"]);
    for channel in ["legal", "chatter"] {
        bob.posts(channel, &json!({ "text": "first" }));
        operate(&cluster, &format!("retain {channel} 30")).is(0, &[]);
    }
    bob.does("POST", "/v1/conversations", &json!({ "title": "hiring", "members": ["ada"] }));
    operate(&cluster, "user add nora --guest --channels legal --until 2099-12-20").is(0, &[]);
    operate(&cluster, "set backups vault").is(0, &[]);
    operate(&cluster, "app add deploy --reach team --guests allow").is(0, &[]);
    let old_token = scim_token(&cluster);
    operate(&cluster, "backup monday.backup").is(0, &[]);

    let new_token = scim_token(&cluster);
    let new_key = operate(&cluster, "set backups vault --new-key").is(0, &[]).to_owned();
    fs::write(cluster.path("key"), new_key).expect("written");
    let later =
        ["retain legal 0", "retain chatter 3", "auth second-factor required", "user guest bob --channels legal"];
    let limits = ["user guest nora --until 2099-01-20", "app change deploy --reach invited --guests deny"];
    for command in later.into_iter().chain(limits) {
        operate(&cluster, command).is(0, &[]);
    }

    restore(&mut cluster, "before-tuesday", "");
    let shown = |command| operate(&cluster, command).is(0, &[]).to_owned();
    let users = shown("user list");
    let line_of = |name| users.lines().find(|line| line.contains(name)).unwrap_or_default();
    assert!(line_of("nora").contains("2099-01-2") && line_of("bob").contains("guest"), "{users}");
    assert!(shown("auth show").contains("required") && shown("app list").contains("invited"));

    let status = |token: &str| Person(&cluster, token).asks("GET", "/scim/v2/Users", NONE).status;
    assert_eq!([status(&old_token), status(&new_token)], [401, 200]);
    let days = |name: &str| {
        Person(&cluster, &tokens["admin"]).does("GET", &format!("/v1/channels/{name}"), NONE)["channel"]["retention_days"].take()
    };
    assert_eq!([days("legal"), days("chatter")], [Value::Null, json!(30)]);
    operate(&cluster, "backup --now").is(0, &[]);
    operate(&cluster, "backup check vault --key-file key").is(0, &[]);
}

#[test]
fn a_restore_without_newer_data_sends_no_overdue_message_and_is_a_risk() {
    let (mut cluster, tokens) = closed(SMALL);
    let bob = Person(&cluster, &tokens["member"]);
    bob.posts("general", &json!({ "text": "first" }));
    bob.does("POST", "/v1/channels/general/scheduled", &json!({ "text": "far", "at": in_seconds(86_400) }));

    // No gateway runs, so nothing sends the message before the backup.
    cluster.gateways[0].stop();
    as_operator(&cluster, async |service| {
        let caller = Caller { user: UserName::new("bob").expect("a name"), proof: Proof::Operator };
        let destination = Destination::Conversation(ChannelName::new("general").expect("a name"), Vec::new()).into();
        let text = Text::new("overdue").expect("a text");
        service.write_by(&caller, ScheduleMessage { due_at: Timestamp(1), text, destination }).await
    });
    operate(&cluster, "backup monday.backup").is(0, &[]);

    let printed = restore(&mut cluster, "lost", " --yes");
    assert!(printed.contains("no data newer than the backup") && printed.contains("as drafts: 1."), "{printed}");

    let bob = Person(&cluster, &tokens["member"]);
    eventually("the notice", || bob.is_told("overdue").then_some(()));
    assert!(!bob.does("GET", "/v1/channels/general/messages", NONE).to_string().contains("overdue"));
    eventually("the risk", || ids(&cluster, &tokens["admin"]).contains("restored").then_some(()));
}

#[test]
fn a_reset_says_what_stays_tells_the_owner_and_can_throw_a_thief_out() {
    let (cluster, tokens) = closed(SMALL);
    set_password(&cluster, "bob", "a stolen password");
    operate(&cluster, "user reset bob").is(0, &["Tokens that keep working afterwards: 3", "--stolen"]);
    let admin = Person(&cluster, &tokens["admin"]);
    use_link(&cluster, &admin.does("POST", "/v1/users/bob/link", &json!({})), "the thief's password");

    let bob = Person(&cluster, &tokens["member"]);
    let words = ["operator has made a password link", "The admin <@ada> has made", "link for your account was used"];
    eventually("three notices", || words.iter().all(|words| bob.is_told(words)).then_some(()));

    let link = operator(&cluster, &["user", "reset", "bob", "--stolen"]);
    assert!(!works(&cluster, &tokens["member"]) && !signs_in(&cluster, "bob", "the thief's password"));
    use_link(&cluster, &link, "a fresh password");

    let link = admin.does("POST", "/v1/users/ada/stolen", &json!({}));
    assert!(!works(&cluster, &tokens["admin"]));
    use_link(&cluster, &link, "an admin's own reset");
}

#[test]
fn a_leavers_secret_is_a_risk_until_it_is_replaced() {
    let (mut cluster, tokens) = closed(SMALL);
    run_job(&mut cluster);
    let ada = Person(&cluster, &tokens["admin"]);
    ada.posts("general", &json!({ "text": "first" }));
    ada.does("POST", "/v1/webhooks", &json!({ "channel": "general" }));
    operate(&cluster, "user change bob --admin true").is(0, &[]);
    operate(&cluster, "user disable ada").is(0, &[]);

    let status = || operate(&cluster, "status").text;
    let risk =
        eventually("the risk", || Some(status()).filter(|text| text.contains("ada has left, and knows secrets")));
    let remedy = risk.split('`').find_map(|part| part.strip_prefix("lockstep token revoke ")).expect("a command");

    operate(&cluster, &format!("token revoke {remedy}")).is(0, &[]);
    assert!(!status().contains("has left"));
}

#[test]
fn r18_a_node_with_writes_that_a_rolled_back_cluster_lacks_keeps_them_and_says_so() {
    let mut cluster = Cluster::ready(Plan { nodes: 3, ..SMALL });
    let copy = |cluster: &Cluster, id| cluster.path(&format!("snapshot-{id}"));
    for id in [1, 2, 3] {
        cluster.wait_for_all();
        cluster.node(id).stop();
        assert_eq!(cluster.post("general", &format!("while-{id}-is-away")).status, 201);
        cluster.node(id).start();
    }
    cluster.wait_for_all();
    assert!(!operate(&cluster, "status").text.contains("the cluster lacks"), "an ordinary rejoin");

    cluster.kill_all_nodes();
    for id in [1, 2] {
        let copied =
            std::process::Command::new("cp").arg("-a").arg(cluster.data_dir(id)).arg(copy(&cluster, id)).status();
        assert!(copied.expect("cp runs").success());
    }
    for id in [1, 2, 3] {
        cluster.node(id).start();
    }
    cluster.wait_for_all();
    let file = Uploader::of(&cluster).post(1_000);
    cluster.post("general", "only-on-the-third-machine");
    cluster.post("general", "the-post-before-is-now-known-as-committed");
    cluster.wait_for_all();
    let (last_view, _) = cluster.primary();

    cluster.kill_all();
    for id in [1, 2] {
        cluster.wipe(id);
        fs::rename(copy(&cluster, id), cluster.data_dir(id)).expect("moved");
        cluster.node(id).start();
    }
    cluster.gateways[0].start();
    // The third node takes only a later view than its own.
    while let (view, primary) = cluster.primary()
        && view <= last_view
    {
        cluster.node(primary).kill();
        cluster.node(primary).start();
        eventually("a later view", || (cluster.primary().0 > view).then_some(()));
    }
    cluster.node(3).start();
    cluster.wait_for_all();

    let status = operate(&cluster, "status").text;
    assert!(status.contains("had confirmed writes that the cluster lacks"), "{status}");
    let salvage =
        status.split_whitespace().find(|word| word.contains("/salvage-")).expect("a file").trim_end_matches('.');
    operate(&cluster, "erase").is(0, &[&format!("NOT CLEANED: {salvage}")]);

    fs::rename(salvage, cluster.path("monday.backup")).expect("moved");
    restore(&mut cluster, "rolled-back", "");
    let history = cluster.insist(&Request::new("GET", "/v1/channels/general/messages"));
    assert!(history.json.to_string().contains("only-on-the-third-machine"), "{history:?}");
    Uploader::of(&cluster).downloads(&[file]);
}

#[test]
fn a_recovery_is_refused_while_the_others_serve_and_is_a_risk_afterwards() {
    let (mut cluster, tokens) = closed(Plan { nodes: 3, ..SMALL });
    cluster.node(1).stop();
    Person(&cluster, &tokens["member"]).posts("general", &json!({ "text": "without node 1" }));
    let refused = operate(&cluster, "recover");
    assert!(refused.is(1, &["the cluster still serves"]).contains("Nothing was changed"));

    cluster.kill_all();
    recover(&cluster);
    cluster.node(1).start();
    run_job(&mut cluster);
    eventually("the risk", || ids(&cluster, &tokens["admin"]).contains("restored").then_some(()));
}
