//! A second import of a Slack export, and its undo. The tests of Mattermost's export share the fixture.

mod corrections;
mod deleted_files;
mod fetched_files;
mod files;
mod mattermost;
mod memory;
mod people;

use crate::support::accounts::{closed, lockstep, operator};
use crate::support::harness::{Cluster, SMALL};
use crate::support::http::{Reply, Request};
use crate::support::process::{BINARY, Release};
use crate::support::samples::archive;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::process::{Command, Output};

fn ts(n: u64) -> String {
    format!("{}.000100", 1_700_000_000 + n)
}

fn id(handle: &str) -> String {
    format!("U{}", handle.to_uppercase())
}

fn person(handle: &str) -> Value {
    json!({ "id": id(handle), "team_id": "T1", "name": handle })
}

fn users(handles: &[&str]) -> (&'static str, Value) {
    ("users.json", handles.iter().map(|handle| person(handle)).collect())
}

fn channel(name: &str, members: &[&str]) -> Value {
    let members: Vec<_> = members.iter().map(|member| id(member)).collect();
    json!({ "id": format!("C{}", name.to_uppercase()), "name": name, "members": members })
}

fn said(by: &str, n: u64, text: &str) -> Value {
    json!({ "user": id(by), "ts": ts(n), "text": text })
}

fn with(mut record: Value, name: &str, value: Value) -> Value {
    record[name] = value;
    record
}

/// A cluster with accounts with the admin ada and the member bob.
struct Team {
    cluster: Cluster,
    tokens: BTreeMap<String, String>,
}

impl Team {
    fn new() -> Self {
        Self { cluster: closed(SMALL).0, tokens: BTreeMap::new() }
    }

    fn export(&self, name: &str, files: &[(&str, Value)]) -> String {
        archive(&self.cluster.path(name), files)
    }

    #[track_caller]
    fn import(&self, path: &str, flags: &[&str], code: i32) -> Value {
        let (ended, report) = lockstep(&self.cluster, &[&["import", "slack", path], flags].concat());
        assert_eq!(ended, Some(code), "{report:#}");
        report
    }

    /// Runs a command without `--json`.
    fn run(&self, arguments: &[&str]) -> Output {
        Command::new(BINARY)
            .args(arguments)
            .arg("--config")
            .arg(self.cluster.path("node-1.toml"))
            .output()
            .expect("it runs")
    }

    fn send(&mut self, user: &str, request: Request<'_>) -> Reply {
        let token = self.tokens.entry(user.to_owned()).or_insert_with(|| {
            let made = operator(&self.cluster, &["token", "create", user, "test"]);
            format!("Bearer {}", made["token"].as_str().expect("a token"))
        });
        self.cluster.insist(&request.with("Authorization", token))
    }

    fn get(&mut self, user: &str, path: &str) -> Value {
        self.send(user, Request::new("GET", path)).json
    }

    fn post(&mut self, user: &str, channel: &str, body: &Value) -> Value {
        let path = format!("/v1/channels/{channel}/messages");
        self.send(user, Request::new("PUT", &format!("/v1/channels/{channel}"))); // Refused for a private name.
        let reply = self.send(user, Request::with_body("POST", &path, body));
        assert_eq!(reply.status, 201, "{reply:?}");
        reply.json["message"]["id"].clone()
    }

    fn messages(&mut self, user: &str, channel: &str) -> Vec<Value> {
        let page = self.get(user, &format!("/v1/channels/{channel}/messages?order=asc"));
        page["messages"].as_array().cloned().unwrap_or_default()
    }

    fn texts(&mut self, user: &str, channel: &str) -> Vec<String> {
        self.messages(user, channel).iter().map(|message| text(message, "text")).collect()
    }

    /// All texts with this word that the user can read, sorted.
    fn finds(&mut self, user: &str, word: &str) -> Vec<String> {
        let page = self.get(user, &format!("/v1/search?q={word}"));
        let mut texts: Vec<_> =
            page["messages"].as_array().expect("hits").iter().map(|hit| text(hit, "text")).collect();
        texts.sort();
        texts
    }

    fn conversations(&mut self, user: &str) -> Vec<Value> {
        self.get(user, "/v1/me")["conversations"].as_array().expect("conversations").clone()
    }

    fn accounts(&self) -> BTreeMap<String, bool> {
        let all = operator(&self.cluster, &["user", "list"]);
        all["users"]
            .as_array()
            .expect("users")
            .iter()
            .map(|one| (text(one, "handle"), one["disabled"] == true))
            .collect()
    }
}

fn text(value: &Value, name: &str) -> String {
    value[name].as_str().unwrap_or_else(|| panic!("no {name} in {value}")).to_owned()
}

/// In the second export, `board` is private, and cleo has replaced ben in `hr`. It lacks the first day of `board`.
fn two_exports(team: &Team) -> [String; 2] {
    let (people, hr) = (users(&["ann", "ben", "cleo"]), ("hr/2023-11-14.json", json!([said("ann", 3, "secret hr 1")])));
    let plan = json!([{ "id": "F1", "name": "plan.txt" }]);
    let board = [
        with(said("ann", 1, "secret board 1"), "files", plan),
        with(said("ben", 2, "an answer"), "thread_ts", json!(ts(1))),
    ];
    let first = [
        people.clone(),
        ("channels.json", json!([channel("board", &["ann", "ben"])])),
        ("groups.json", json!([channel("hr", &["ann", "ben"])])),
        ("board/2023-11-14.json", json!(board)),
        ("__uploads/F1/plan.txt", json!("the plan")),
        hr.clone(),
    ];
    let second = [
        people,
        ("channels.json", json!([])),
        ("groups.json", json!([channel("hr", &["ann", "cleo"]), channel("board", &["ann"])])),
        ("board/2023-11-15.json", json!([said("ann", 90_000, "secret board 2")])),
        hr,
        ("hr/2023-11-15.json", json!([said("ann", 90_001, "secret hr 2")])),
    ];
    [team.export("first", &first), team.export("second", &second)]
}

#[track_caller]
fn assert_readers_of_the_second_export(team: &mut Team) {
    assert_eq!(team.finds("ann", "secret"), ["secret board 1", "secret board 2", "secret hr 1", "secret hr 2"]);
    assert_eq!(team.finds("cleo", "secret"), ["secret hr 1", "secret hr 2"]);
    for user in ["ben", "bob", "ada"] {
        assert_eq!(team.finds(user, "secret"), [""; 0], "{user}");
    }
}

#[test]
fn nobody_reads_what_slack_would_not_have_shown_them() {
    let mut team = Team::new();
    let [first, second] = two_exports(&team);
    team.import(&first, &[], 0);
    assert_eq!(team.finds("ben", "secret"), ["secret board 1", "secret hr 1"]);
    let preview = team.import(&second, &["--dry-run"], 0);
    assert_eq!(team.finds("ben", "secret").len(), 2, "a preview writes nothing");
    let report = team.import(&second, &[], 0);
    assert_readers_of_the_second_export(&mut team);
    assert_eq!(preview, report);
    let changes = [
        "hr gains @cleo",
        "hr loses @ben",
        "the imported messages of #board move to the private channel \"board\"; webhooks and bots of #board still post in public",
    ];
    assert_eq!(report["changes"], json!(changes));
    assert_eq!(team.get("bob", "/v1/channels")["channels"], json!([]));
    let moved = team.get("ann", "/v1/search?q=board")["messages"][1].take();
    let file = format!("/v1/files/{}", text(&moved["files"][0], "id"));
    assert_eq!(
        (&moved["reply_count"], team.send("ann", Request::new("GET", &file)).text()),
        (&json!(1), Some("\"the plan\"".into()))
    );

    let older = team.import(&first, &[], 0);
    assert_eq!((&older["new"], &older["changes"]), (&json!(0), &json!([])), "{older}");
    assert_readers_of_the_second_export(&mut team);
}

#[test]
fn a_second_import_respects_channels_that_were_made_private_or_deleted_here() {
    let mut team = Team::new();
    let export = |name, members: &[&str], second: u64| {
        let day = |name: &str| json!([said("ann", second, &format!("secret {name} {second}"))]);
        let files = [
            users(&["ann", "ben"]),
            ("channels.json", json!([channel("closed", members), channel("gone", members)])),
            ("closed/2023-11-14.json", day("closed")),
            ("gone/2023-11-14.json", day("gone")),
        ];
        team.export(name, &files)
    };
    let [first, second] = [export("first", &["ann"], 1), export("second", &["ann", "ben"], 2)];
    team.import(&first, &[], 0);
    let to_private = json!({ "private": true });
    assert_eq!(team.send("ada", Request::with_body("PATCH", "/v1/channels/closed", &to_private)).status, 200);
    assert_eq!(team.send("ada", Request::new("POST", "/v1/channels/gone/delete")).status, 200);

    let report = team.import(&second, &[], 1);

    assert!(report["losses"].to_string().contains("its channel was deleted here"), "{report}");
    assert_eq!(team.finds("ann", "secret"), ["secret closed 1", "secret closed 2"]);
    assert_eq!(team.finds("ben", "secret"), [""; 0], "he has joined at the source, where it is public");
}

#[test]
fn an_archive_of_the_same_age_removes_members_and_adds_none() {
    let mut team = Team::new();
    let [first, second] = ["ben", "cleo"].map(|member| {
        let (hr, day) = (json!([channel("hr", &["ann", member])]), json!([said("ann", 1, "secret")]));
        let lists = [users(&["ann", "ben", "cleo"]), ("channels.json", json!([])), ("groups.json", hr)];
        team.export(member, &[&lists[..], &[("hr/2023-11-14.json", day)]].concat())
    });
    let readers = |team: &mut Team| ["ben", "cleo"].map(|user| team.finds(user, "secret").len());
    team.import(&first, &[], 0);
    assert!(team.import(&second, &[], 1)["losses"].to_string().contains("@cleo in hr"));
    assert_eq!(readers(&mut team), [0, 0]);
    team.import(&second, &["--newest"], 0);
    team.import(&first, &[], 0);
    assert_eq!(readers(&mut team), [0, 1]);
}

#[test]
fn a_folder_or_a_list_never_makes_a_private_conversation_public() {
    let mut team = Team::new();
    let flagged = with(channel("flagged", &["ann"]), "is_private", json!(true));
    let files = [
        users(&["ann"]),
        ("channels.json", json!([channel("both", &[]), flagged, channel("twin", &[])])),
        ("groups.json", json!([channel("both", &["ann"]), with(channel("twin", &["ann"]), "id", json!("G1"))])),
        ("both/2023-11-14.json", json!([said("ann", 1, "secret both")])),
        ("flagged/2023-11-14.json", json!([said("ann", 1, "secret flagged")])),
        ("twin/2023-11-14.json", json!([said("ann", 1, "secret twin")])),
    ];
    let report = team.import(&team.export("export", &files), &[], 1);
    assert_eq!(
        (team.finds("bob", "secret").len(), team.finds("ann", "secret").len(), &report["left_out"]),
        (0, 2, &json!(1))
    );
}

#[test]
fn taken_names_are_shown_before_anything_is_written() {
    let mut team = Team::new();
    team.post("bob", "general", &json!({ "text": "written here" }));
    let bot = json!({ "subtype": "bot_message", "username": "bob", "ts": ts(2), "text": "beep" });
    let files = [
        users(&["ada", "ann", "operator"]),
        ("channels.json", json!([channel("general", &["ann"])])),
        ("dms.json", json!([{ "id": "D1", "members": [id("ada"), id("ann")] }])),
        ("general/2023-11-14.json", json!([said("operator", 1, "history"), bot])),
        ("D1/2023-11-14.json", json!([said("ann", 1, "secret")])),
    ];
    let (path, before) = (team.export("export", &files), team.accounts());
    for flags in [&["--dry-run"][..], &[], &["--match-handles"]] {
        let report = team.import(&path, flags, 2);
        assert_eq!(report["taken_handles"], json!(["ada"]));
        assert_eq!(report["taken_channels"], json!({ "general": "general-eral" }));
    }
    let shown = String::from_utf8_lossy(&team.run(&["import", "slack", &path]).stdout).into_owned();
    assert!(shown.contains("nothing was written") && shown.contains("--user ada=NEW-HANDLE"), "{shown}");
    for wrong in [["--user", "ada=operator"], ["--user", "eve=eve"], ["--channel", "D1=general"]] {
        let output = team.run(&["import", "slack", &path, wrong[0], wrong[1]]);
        assert!(
            output.status.code() == Some(2) && String::from_utf8_lossy(&output.stderr).contains(wrong[1]),
            "{output:?}"
        );
    }
    assert_eq!(team.accounts(), before);

    team.import(&path, &["--user", "ada=ada.slack"], 0);
    assert_eq!((team.finds("ada", "secret").len(), team.finds("ada.slack", "secret").len()), (0, 1));
    let again = team.import(&path, &["--channel", "general=general"], 0);
    assert_eq!((&again["matched_users"], &again["new"]), (&json!([]), &json!(0)), "{again}");
    let authors: Vec<_> = team.messages("bob", "general").iter().map(|message| text(message, "user")).collect();
    assert_eq!(authors, ["bob", "operator-ator", "bob-nown"]);
    assert_eq!(team.get("bob", "/v1/channels")["channels"].as_array().map(Vec::len), Some(1));
    assert!(!team.accounts().contains_key("operator"));
}

#[test]
fn a_newer_archive_changes_people_and_messages() {
    let mut team = Team::new();
    let (guest, owner) =
        (with(person("gus"), "is_ultra_restricted", json!(true)), with(person("ann"), "is_owner", json!(true)));
    let export = |team: &Team, name, others: [Value; 2], day: Value| {
        let people = ("users.json", json!([owner, guest, others[0], others[1]]));
        team.export(
            name,
            &[people, ("channels.json", json!([channel("general", &[])])), ("general/2023-11-14.json", day)],
        )
    };
    let day = json!([said("ben", 1, "one"), said("ann", 2, "two"), said("ann", 3, "three")]);
    let first = export(&team, "first", [person("ben"), person("cleo")], day);
    let report = team.import(&first, &[], 0);
    assert!(!team.accounts()["gus"], "a guest keeps the access");
    assert_eq!((&report["guests"], &report["admins"]), (&json!(["gus"]), &json!(["ann"])));
    let two = format!("/v1/messages/{}", text(&team.messages("ann", "general")[1], "id"));
    assert_eq!(team.send("ann", Request::with_body("PATCH", &two, &json!({ "text": "edited here" }))).status, 200);

    let edited = |message| with(message, "edited", json!({ "ts": ts(9) }));
    let tada = json!([{ "name": "tada", "users": [id("ann")], "count": 1 }]);
    let day = json!([
        with(edited(said("ben", 1, "one, edited")), "reactions", tada),
        edited(said("ann", 2, "edited there")),
        { "subtype": "tombstone", "ts": ts(3) },
        said("ben", 10, "four"),
    ]);
    let others = [with(person("ben"), "name", json!("benjamin")), with(person("cleo"), "deleted", json!(true))];
    let second = export(&team, "second", others, day);
    for (path, counts) in [(&second, [1, 1, 1, 1]), (&second, [0; 4]), (&first, [0; 4])] {
        let report = team.import(path, &[], 0);
        assert_eq!(json!(["new", "edits", "deletions", "reactions"].map(|name| &report[name])), json!(counts));
        assert_eq!(report["users"], 4, "the author of deleted messages is no user");
        assert_eq!(team.texts("bob", "general"), ["one, edited", "edited here", "", "four"]);
    }
    let (messages, accounts) = (team.messages("bob", "general"), team.accounts());
    assert_eq!((&messages[0]["reactions"][0]["users"], &messages[3]["user"]), (&json!(["ann"]), &json!("ben")));
    assert!(accounts["cleo"] && !accounts.contains_key("benjamin"), "{accounts:?}");
    operator(&team.cluster, &["user", "bring-back", "cleo"]);
    team.import(&second, &[], 0);
    assert!(!team.accounts()["cleo"], "an admin has enabled the account again");
}

#[test]
fn members_join_public_channels_and_have_read_only_the_imported_history() {
    let mut team = Team::new();
    let files = [
        users(&["ann", "ben"]),
        ("channels.json", json!([channel("general", &["ann", "ben"]), channel("random", &["ann", "ben"])])),
        ("dms.json", json!([{ "id": "D1", "members": [id("ann"), id("ben")] }])),
        ("general/2023-11-14.json", json!([said("ann", 1, "old")])),
        ("random/2023-11-14.json", json!([said("ann", 1, "old")])),
        ("D1/2023-11-14.json", json!([said("ann", 1, "old")])),
    ];
    let path = team.export("export", &files);
    let progress = String::from_utf8_lossy(&team.run(&["import", "slack", &path]).stderr).into_owned();
    let is_read = |team: &mut Team, user| -> Vec<_> {
        team.conversations(user).iter().map(|one| one["newest"].is_string() && one["read"] == one["newest"]).collect()
    };
    assert_eq!(is_read(&mut team, "ben"), [true; 3]);
    for line in ["importing people: 0 of 2", "importing conversations: 0 of 3", "importing day files: 0 of 3"] {
        assert!(progress.contains(line), "{progress}");
    }

    team.post("bob", "general", &json!({ "text": "written here" }));
    let before = team.conversations("ben")[1]["read"].clone();
    assert!(team.send("ann", Request::new("DELETE", "/v1/channels/random/members?user=ann")).status < 300);
    let later = json!([said("ann", 90_000, "later")]);
    team.export("export", &[("general/2023-11-15.json", later.clone()), ("random/2023-11-15.json", later)]);
    team.import(&path, &[], 0);
    assert_eq!(is_read(&mut team, "ben"), [true, false, true]);
    assert_eq!(team.conversations("ben")[1]["read"], before);
    assert_eq!(team.conversations("ann").len(), 2, "ann has left a channel here");
}

#[test]
fn an_undo_removes_only_the_messages_of_its_import() {
    let mut team = Team::new();
    let reply = |n, text| with(said("ann", n, text), "thread_ts", json!(ts(1)));
    let day = json!([
        said("ann", 1, "start"),
        reply(2, "reply"),
        said("ann", 3, "starred"),
        said("ann", 4, "mine"),
        said("ann", 5, "gone")
    ]);
    let files = [
        users(&["ann"]),
        ("channels.json", json!([channel("general", &["ann"]), channel("random", &["ann"])])),
        ("general/2023-11-14.json", day),
        ("random/2023-11-14.json", json!([said("ann", 1, "other")])),
    ];
    let first = team.export("first", &files);
    let second =
        team.export("second", &[&files[..], &[("general/2023-11-15.json", json!([reply(90_000, "late")]))]].concat());
    team.import(&first, &[], 0);
    let ids: Vec<_> = team.messages("bob", "general").iter().map(|message| text(message, "id")).collect();
    let [star, tada] = ["star", "reactions?name=tada"].map(|end| format!("/v1/messages/{}/{end}", ids[2]));
    let [mine, gone] = [3, 4].map(|index| format!("/v1/messages/{}", ids[index]));
    let edit = Request::with_body("PATCH", &mine, &json!({ "text": "edited here" }));
    for request in [Request::new("PUT", &star), Request::new("PUT", &tada), edit, Request::new("DELETE", &gone)] {
        assert!(team.send("ann", request).status < 300);
    }
    team.post("bob", "general", &json!({ "text": "reply here", "thread": ids[0] }));
    team.import(&second, &[], 0);
    let list = operator(&team.cluster, &["import", "list"]);
    assert_eq!((&list["imports"][0]["messages"], &list["imports"][1]["messages"]), (&json!(6), &json!(1)), "{list}");

    assert_eq!(operator(&team.cluster, &["import", "undo", "--dry-run"])["removed"], 1);
    assert_eq!([(); 2].map(|()| operator(&team.cluster, &["import", "undo", "--yes"])["removed"].clone()), [1, 0]);
    assert_eq!(team.messages("bob", "general")[0]["reply_count"], 2);
    assert_eq!(team.messages("bob", "general")[0]["living_reply_count"], 2);
    let accounts = team.accounts();
    assert_eq!(
        operator(&team.cluster, &["import", "undo", "1", "--yes"]),
        json!({ "import": "1", "removed": 5, "kept": 1 })
    );
    assert_eq!(team.texts("bob", "general"), ["", "edited here", "reply here"]);
    assert_eq!((team.get("ann", "/v1/stars")["messages"].take(), team.accounts()), (json!([]), accounts));
    assert_eq!(team.get("bob", "/v1/channels")["channels"].as_array().map(Vec::len), Some(1), "random is gone");
    assert_eq!(team.run(&["import", "undo", "7"]).status.code(), Some(2));

    assert_eq!(team.import(&first, &[], 0)["new"], 4);
    assert_eq!(team.texts("bob", "general"), ["start", "edited here", "reply here", "reply", "starred"]);
    assert_eq!(
        (team.messages("bob", "general")[0]["reply_count"].take(), team.texts("bob", "random")),
        (json!(2), vec!["other".to_owned()])
    );
    assert_eq!(operator(&team.cluster, &["import", "undo", "--yes"])["removed"], 4);
    assert_eq!(team.texts("bob", "general"), ["", "edited here", "reply here"]);
}

/// It needs an old binary, so `upgrade` has the test that calls it.
pub fn an_import_of_release_2_is_confirmed_once_and_then_corrected() {
    Release::Second.is_next();
    let mut team = Team { cluster: Cluster::ready(SMALL), tokens: BTreeMap::new() };
    // Today's commands refuse the old cluster.
    let config = team.cluster.path("node-1.toml");
    let old = |arguments: &[&str]| {
        Command::new(Release::Second.binary()).args(arguments).arg("--config").arg(&config).output().expect("it runs")
    };
    for arguments in [&["user", "add", "ada", "--admin"][..], &["user", "add", "bob"], &["auth", "on"]] {
        assert!(old(arguments).status.success(), "{arguments:?}");
    }

    let [first, second] = two_exports(&team);
    let broken = team.export(
        "broken",
        &[("channels.json", json!([channel("lost", &[])])), ("lost/2023-11-14.json", json!([said("ann", 1, "x")]))],
    );
    for path in [&first, &second, &broken] {
        old(&["import", "slack", path]);
    }
    for user in ["ben", "bob"] {
        let made: Value =
            serde_json::from_slice(&old(&["token", "create", user, "old", "--json"]).stdout).expect("JSON");
        team.tokens.insert(user.to_owned(), format!("Bearer {}", text(&made, "token")));
    }

    assert_eq!(team.finds("ben", "secret").len(), 4, "release 2 shows everything");
    let extras = json!({ "text": "before the edit", "build": 7 });
    let posted = team.post("bob", "notes", &json!({ "text": "before the edit", "extras": extras }));
    let posted = format!("/v1/messages/{}", posted.as_str().expect("an id"));
    team.send("bob", Request::with_body("PATCH", &posted, &json!({ "text": "after it" })));

    for process in team.cluster.nodes.values_mut().chain(&mut team.cluster.gateways) {
        process.stop();
        process.start_as(Release::Today);
    }
    crate::support::gate::eventually("the upgrade", || team.run(&["upgrade", "--yes"]).status.success().then_some(()));

    assert_eq!(team.import(&second, &[], 2)["earlier_handles"], json!(["ann", "ben", "cleo"]));
    team.import(&second, &["--match-handles"], 0);
    team.import(&first, &[], 0);
    assert_readers_of_the_second_export(&mut team);
    assert_eq!(operator(&team.cluster, &["import", "undo", "earlier-slack", "--yes"])["removed"], 1);
    assert_eq!(team.get("bob", "/v1/channels")["channels"].as_array().map(Vec::len), Some(1), "only notes is left");

    let out = team.cluster.path("out.zip");
    operator(&team.cluster, &["export", "slack", &out.to_string_lossy(), "--channel", "notes"]);
    let mut zip = zip::ZipArchive::new(std::fs::File::open(out).expect("a file")).expect("a zip");
    let day = std::io::read_to_string(zip.by_index(0).expect("the day file")).expect("a text");
    assert!(day.contains("build") && !day.contains("before the edit"), "{day}");
}
