//! A command that cannot be undone shows its effects, and needs a yes. Any other command just acts.

use crate::support::accounts::{Person, closed, operator};
use crate::support::harness::{Cluster, SMALL};
use crate::support::process::Release;
use crate::support::site::Ended;
use crate::support::terminal::Terminal;
use lockstep_actors::wall_clock::now_s;
use serde_json::json;
use std::process::Command;

fn operators_command(cluster: &Cluster, arguments: &str) -> Command {
    let mut command = Command::new(Release::Today.binary());
    command.current_dir(cluster.path("")).env("LOCKSTEP_CONFIG", "node-1.toml").args(arguments.split(' '));
    command
}

/// Runs the command as a script does, without a terminal.
fn operate(cluster: &Cluster, arguments: &str) -> Ended {
    Ended::of(&mut operators_command(cluster, arguments))
}

fn on_terminal(cluster: &Cluster, arguments: &str) -> Terminal {
    Terminal::run(operators_command(cluster, arguments))
}

#[test]
fn retain_counts_the_messages_that_it_deletes_and_goes_on_only_after_a_yes() {
    let (cluster, roles) = closed(SMALL);
    let old =
        json!([1, 2].map(
            |day| json!({ "type": "message", "user": "U1", "text": "old", "ts": format!("160{day}000000.000001") })
        ));
    let files = [
        ("users.json", json!([{ "id": "U1", "name": "olga" }])),
        ("channels.json", json!([{ "id": "C1", "name": "history" }])),
        ("history/2020-01-01.json", old),
    ];
    std::fs::create_dir_all(cluster.path("export/history")).expect("a folder");
    for (name, content) in files {
        std::fs::write(cluster.path(&format!("export/{name}")), content.to_string()).expect("written");
    }
    operate(&cluster, "import slack export").is(0, &[]);

    operate(&cluster, "import undo").is(2, &["removes up to 2 messages", "Add --yes"]);

    let admin = Person(&cluster, &roles["admin"]);
    admin.posts("history", &json!({ "text": "young" }));
    let changes = || admin.does("GET", "/v1/audit", &json!(null)).to_string().matches("retention_set").count();

    let shown = on_terminal(&cluster, "retain history 3").interrupt();
    assert!(shown.contains("this deletes 2 messages with 0 files in history for good"), "{shown}");
    operate(&cluster, "retain history 3").is(2, &["this deletes 2 messages", "Add --yes"]);
    std::fs::write(cluster.path("piped"), "yes\n").expect("written");
    let piped = std::fs::File::open(cluster.path("piped")).expect("a file");
    Ended::of(operators_command(&cluster, "retain history 3").stdin(piped)).is(2, &["Add --yes"]);
    for answer in ["", "n", "yes?", "\u{4}"] {
        assert!(!on_terminal(&cluster, "retain history 3").answer(answer), "{answer:?}");
    }
    assert_eq!(changes(), 0);

    assert!(on_terminal(&cluster, "retain history 36500").ends_at_once(), "it deletes nothing");
    assert!(on_terminal(&cluster, "retain history 3").answer("Y"));
    assert!(on_terminal(&cluster, "retain history 2 --yes").ends_at_once());
    assert_eq!(changes(), 3);

    admin.does("POST", "/v1/conversations", &json!({ "title": "hiring", "members": ["bob"] }));
    operate(&cluster, "retain hiring 3").is(0, &["keeps its messages for 3 days"]);
}

#[test]
fn a_repeated_set_up_of_single_sign_on_names_what_it_drops_and_a_new_secret_drops_nothing() {
    let (cluster, _) = closed(SMALL);
    std::fs::write(cluster.path("secret.txt"), "hush").expect("written");
    let set_up = "auth sso https://id.example.org --client-id chat --client-secret-file secret.txt --unchecked";
    operate(&cluster, "auth sso-secret secret.txt").is(1, &["single sign-on is off"]);
    assert!(on_terminal(&cluster, &format!("{set_up} --domain example.org")).ends_at_once());

    assert!(on_terminal(&cluster, "auth sso-secret secret.txt").ends_at_once());
    operate(&cluster, "auth show").is(0, &["@example.org", "passwords:        on"]);

    operate(&cluster, set_up).is(0, &["this drops --domain example.org"]);
    operate(&cluster, "auth passwords off --yes").is(0, &["can no longer use their passwords: ada"]);
}

#[test]
fn anyone_is_refused_at_a_public_issuer() {
    let (cluster, _) = closed(SMALL);
    std::fs::write(cluster.path("secret.txt"), "hush").expect("written");
    let set_up = |issuer: &str, flags: &str| {
        operate(
            &cluster,
            &format!("auth sso {issuer} --client-id chat --client-secret-file secret.txt --unchecked {flags}"),
        )
    };

    for issuer in
        ["https://accounts.google.com", "https://GitLab.com:443/", "https://login.microsoftonline.com/common/v2.0"]
    {
        set_up(issuer, "--anyone --yes").is(2, &["--anyone would let strangers in", "--domain"]);
    }
    operate(&cluster, "auth show").is(0, &["single sign-on:   off"]);

    set_up("https://accounts.google.com", "--domain example.org").is(0, &["@example.org"]);
    for issuer in ["https://gitlab.company.example", "https://login.microsoftonline.com/1234/v2.0"] {
        set_up(issuer, "--anyone").is(0, &["anyone"]);
    }
}

#[test]
fn each_other_step_that_cannot_be_undone_names_its_loss_and_changes_nothing_without_a_yes() {
    let (cluster, roles) = closed(SMALL);
    let admin = Person(&cluster, &roles["admin"]);
    admin.does("PUT", "/v1/channels/general", &json!(null));
    let id = Person(&cluster, &roles["member"]).posts("general", &json!({ "text": "first" }));
    for command in ["group add team --add bob", "app add deploy", "set scim", "set backups vault"] {
        operate(&cluster, command).is(0, &[]);
    }
    let trail = || admin.does("GET", "/v1/audit", &json!(null));
    let before = trail();

    for (command, effect) in [
        ("user erase bob", "erases bob from 1 message."),
        ("erase --delete-earlier-backups", "nightly backups of this cluster for good: 1 backup at"),
        ("group remove team", "its list of 1 member"),
        ("set scim", "this revokes the token"),
        ("set backups vault --months 0", "deletes the older backups"),
        ("app remove deploy", "the secrets of deploy"),
        ("remove 1", "still runs"),
        (&format!("delete {id} --gateway http://{}", cluster.client_ports[0]), &id),
    ] {
        operate(&cluster, command).is(2, &[effect, "Add --yes"]);
        assert!(!on_terminal(&cluster, command).answer(""), "{command}");
    }
    assert_eq!(trail(), before);

    operate(&cluster, "set backups --off").is(0, &[]);
    operate(&cluster, "set backups vault --months 0").is(2, &["deletes the older backups", "Add --yes"]);
}

#[test]
fn a_step_that_can_be_undone_or_only_ends_access_just_acts_and_still_takes_the_flag() {
    let (cluster, roles) = closed(SMALL);
    let admin = Person(&cluster, &roles["admin"]);
    admin.does("PUT", "/v1/channels/general", &json!(null));
    admin.does("POST", "/v1/conversations", &json!({ "title": "hiring", "members": ["bob"] }));
    for command in ["user add kim --guest", "user add lea", "user add max --admin", "group add team --add lea --yes"] {
        operate(&cluster, command).is(0, &[]);
    }
    operate(&cluster, "set backups vault").is(0, &[]);

    for (command, effect) in [
        ("user guest bob --channels general", "bob leaves at least 1 private channel"),
        ("user disable bob", "bob loses for good: 3 tokens"),
        ("user guest max", "max loses the admin's role"),
        (
            "group change team --role guest",
            "become guests, and leave the public channels that no group gives them: lea",
        ),
        ("set backups vault --new-key", "only the present recovery key"),
        ("auth second-factor required", "this signs out all people"),
    ] {
        let mut terminal = on_terminal(&cluster, command);
        assert!(terminal.shows(effect), "{command}: {}", terminal.shown);
        assert!(terminal.ends_at_once(), "{command}");
    }

    for command in ["user disable kim", "user reset lea --stolen", "user guest bob", "auth on", "app list", "upgrade"] {
        operate(&cluster, &format!("{command} --yes")).is(0, &[]);
    }
}

#[test]
fn new_secrets_of_an_app_need_a_yes_only_if_it_has_scheduled_messages() {
    let (cluster, roles) = closed(SMALL);
    Person(&cluster, &roles["admin"]).does("PUT", "/v1/channels/general", &json!(null));
    operate(&cluster, "app add deploy --reach team").is(0, &[]);
    assert!(on_terminal(&cluster, "app renew deploy").ends_at_once());

    let secrets = operator(&cluster, &["app", "renew", "deploy"]);
    let token = format!("Bearer {}", secrets["bot_token"].as_str().expect("a token"));
    let app = Person(&cluster, &token);
    let tomorrow = now_s() + 86_400;
    let message = json!({ "channel": "general", "text": "Ship it", "post_at": tomorrow });
    assert_eq!(app.does("POST", "/api/chat.scheduleMessage", &message)["ok"], true);

    assert!(on_terminal(&cluster, "app renew deploy").interrupt().contains("deletes 1 scheduled message of deploy"));
    let scheduled = app.does("POST", "/api/chat.scheduledMessages.list", &json!({}));
    assert_eq!(scheduled["scheduled_messages"][0]["text"], "Ship it");
}

#[test]
fn an_import_names_what_an_existing_channel_loses_and_archives_one_with_a_webhook() {
    let (cluster, roles) = closed(SMALL);
    let admin = Person(&cluster, &roles["admin"]);
    admin.does("PUT", "/v1/channels/hr", &json!(null));
    admin.posts("hr", &json!({ "text": "salaries" }));
    operate(&cluster, "retain hr 30").is(0, &[]);
    for (export, list, time) in [("first", "channels.json", 1), ("second", "groups.json", 2)] {
        let files = [
            ("users.json", json!([{ "id": "U1", "name": "gus", "is_restricted": true }])),
            ("channels.json", json!([])),
            (list, json!([{ "id": "C1", "name": "deals", "members": ["U1"] }])),
            (
                "deals/2020-01-01.json",
                json!([{ "type": "message", "user": "U1", "text": "old", "ts": format!("160{time}000000.000001") }]),
            ),
        ];
        std::fs::create_dir_all(cluster.path(&format!("{export}/deals"))).expect("a folder");
        for (name, content) in files {
            std::fs::write(cluster.path(&format!("{export}/{name}")), content.to_string()).expect("written");
        }
    }

    let shown = on_terminal(&cluster, "import slack first --channel deals=hr").interrupt();
    assert!(shown.contains("older than 30 days") && shown.contains("present messages of #hr: @gus"), "{shown}");

    for command in ["import slack first", "webhook create deals", "import slack second"] {
        operate(&cluster, command).is(0, &[]);
    }
    assert_eq!(admin.does("GET", "/v1/channels/deals", &json!(null))["channel"]["archived"], true);
}
