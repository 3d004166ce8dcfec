//! Whole exports, read as the command reads them.

mod odd_lines;

use super::*;
use crate::export::{Histories, Kind};
use crate::files::tests::packed;
use crate::state::people::Directory;
use crate::steps::Step;
use lockstep_chat::{ImportLink, ImportedDetail, ImportedMessage, ImportedPerson, Label};
use serde_json::{Value, json};
use std::io::Write;

#[derive(Default)]
struct Run {
    sources: Vec<Source>,
    links: Vec<ImportLink>,
    people: Vec<ImportedPerson>,
    /// With those of the earlier runs.
    histories: Histories,
    messages: Vec<ImportedMessage>,
    /// The other steps, in words.
    others: Vec<String>,
    report: Report,
}

impl Run {
    fn of(path: &Path, open_team: Option<&str>, earlier: &Self) -> Result<Self, String> {
        let choices = Choices { open_teams: Vec::from_iter(open_team.map(str::to_owned)), ..Choices::default() };
        let mut export = BulkExport::open(path, choices, &AtomicU64::new(0)).map_err(|error| error.to_string())?;
        let known = Earlier {
            links: earlier.links.clone(),
            people: earlier.people.clone(),
            histories: earlier.histories.clone(),
            ..Earlier::default()
        };
        export.recognize(&known)?;
        let people = export.people();
        let imported = earlier.people.iter().map(|person| (person.source.clone(), person.clone())).collect();
        export.state.find_accounts(&people, Directory { imported, ..Directory::default() });

        let mut run = Self { sources: export.conversations(), histories: known.histories, ..Self::default() };
        for (number, source) in run.sources.iter().enumerate() {
            let channel = ChannelName::new(&format!("c{number}")).expect("a name");
            export.state.ids.channels.insert(source.id.clone(), channel.clone());
            let source = source.origin.source.clone();
            run.histories.entry(source.clone()).or_default();
            run.links.push(ImportLink {
                channel,
                source,
                is_current: true,
                is_removed: false,
                progress: None,
                newest: None,
                retention_us: None,
            });
        }

        let report = Box::new(export).run(&[], &mut |step| {
            run.add(step);
            Some(())
        });
        run.report = report.expect("no step stops it");
        assert_eq!(run.report.read, run.messages.len() as u64 + run.report.left_out);
        Ok(run)
    }

    fn add(&mut self, step: Step) {
        match step {
            Step::People(people) => self.people.extend(people),
            Step::Messages(import) => {
                let link = self.links.iter().find(|link| link.channel == import.channel).expect("a link");
                let history = self.histories.entry(link.source.clone()).or_default();
                history.extend(import.messages.iter().map(|message| message.posted_at));
                history.sort_unstable();
                history.dedup();
                self.messages.extend(import.messages);
            }
            Step::Bare(..) => panic!("only Slack has bare messages"),
            Step::File(_, upload, content) => self.others.push(format!("{} {content:?}", upload.name.as_str())),
            Step::Marks(write) => self.others.push(format!("{:?} {}", write.kind, write.marks[0].1)),
            Step::Attribute(set) => self.others.push(format!("{} {:?}", set.user, set.attribute)),
            Step::Picture(user, content) => self.others.push(format!("@{user} {content:?}")),
            Step::Emoji(name, content) => self.others.push(format!(":{name}: {content:?}")),
        }
    }

    fn texts(&self) -> Vec<&str> {
        self.messages.iter().map(|message| message.text.as_str()).collect()
    }

    fn readers(&self) -> Vec<String> {
        let members = |source: &Source| Vec::from_iter(source.origin.members.iter().map(UserName::as_str)).join(" ");
        self.sources.iter().map(|source| format!("{} {:?}: {}", source.name, source.kind, members(source))).collect()
    }
}

fn read_after(earlier: &Run, open_team: Option<&str>, content: &[u8]) -> Result<Run, String> {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join("export");
    std::fs::write(&path, content).expect("written");
    Run::of(&path, open_team, earlier)
}

fn read(content: &[u8]) -> Run {
    read_after(&Run::default(), None, content).expect("an export")
}

fn line(kind: &str, record: Value) -> String {
    format!("{{\"type\":\"{kind}\",\"{kind}\":{record}}}\n")
}

fn channel(team: &str, name: &str, kind: &str) -> String {
    line("channel", json!({ "team": team, "name": name, "type": kind, "header": null }))
}

fn user(name: &str, roles: &str, team: &str, channel: &str) -> String {
    let teams = json!([{ "name": team, "channels": [{ "name": channel, "last_viewed_at": 5 }] }]);
    line("user", json!({ "username": name, "email": format!("{name}@example.org"), "roles": roles, "teams": teams }))
}

fn post(author: &str, at_ms: u64, message: &str, mut more: Value) -> String {
    more["team"] = json!("red");
    more["channel"] = json!("town");
    more["user"] = json!(author);
    more["create_at"] = json!(at_ms);
    more["message"] = json!(message);
    line("post", more)
}

/// Four lines of one team, and then these.
fn red(more: &[String]) -> String {
    let people = [user("ada", "", "red", "town"), user("bob", "", "red", "plans")];
    [channel("red", "town", "O"), channel("red", "plans", "P"), people.concat(), more.concat()].concat()
}

fn blue() -> String {
    [channel("blue", "town", "O"), user("eve", "", "blue", "town")].concat()
}

#[test]
fn teams_are_boundaries_until_the_operator_opens_them() {
    let both = red(&[blue(), user("gus", "system_guest", "red", "plans")]);
    let opened = read_after(&Run::default(), Some("red"), both.as_bytes()).expect("an export");
    let with_outsider = red(&[line("user", json!({ "username": "eve" }))]);

    assert_eq!(
        read(both.as_bytes()).readers(),
        ["blue/town Private: eve", "red/plans Private: bob gus", "red/town Private: ada bob"]
    );
    assert_eq!(opened.readers(), ["blue/town Private: eve", "red/plans Private: bob gus", "town Public: ada"]);
    assert_eq!(read(red(&[]).as_bytes()).sources[1].kind, Kind::Public);
    assert_eq!(read(with_outsider.as_bytes()).sources[1].kind, Kind::Private);
}

#[test]
fn a_user_at_localhost_is_a_bot_only_in_an_export_without_bots() {
    let old = red(&[line("user", json!({ "username": "eve", "email": "eve@localhost" }))]);
    let new = old.clone() + &line("bot", json!({ "username": "ci" }));

    assert_eq!([old, new].map(|export| read(export.as_bytes()).sources[1].kind), [Kind::Public, Kind::Private]);
}

#[test]
fn a_name_that_gains_or_loses_its_address_needs_a_confirmation() {
    let usual = red(&[post("bob", 7, "hi", json!({}))]);
    let refused = usual.replace("ada@", "jürgen@");

    for (first, second) in [(&usual, &refused), (&refused, &usual)] {
        let again = read_after(&read(first.as_bytes()), None, second.as_bytes()).expect("an export");
        assert_eq!(again.report.taken_handles, ["ada"]);
    }
}

#[test]
fn a_team_in_an_export_of_its_own_is_a_boundary_too() {
    let first = read(red(&[]).as_bytes());
    let second = |open_team| read_after(&first, open_team, blue().as_bytes());

    assert!(second(None).err().expect("refused").contains("--open-team red"));
    assert!(second(Some("green")).err().expect("refused").contains("no such team"));
    assert_eq!(second(Some("red")).expect("allowed").readers(), ["blue/town Private: eve"]);
}

#[test]
fn direct_posts_of_people_who_are_no_members_get_one_warning() {
    let by = |user: &str| json!({ "channel_members": ["ada", "ada"], "user": user, "create_at": 9, "message": "hi" });
    let notes = |users: [&str; 2]| read(red(&users.map(|user| line("direct_post", by(user)))).as_bytes()).report.notes;

    assert_eq!([notes(["ada"; 2]).len(), notes(["bob"; 2]).len()], [0, 1]);
}

#[test]
fn an_export_of_strangers_does_not_continue_a_team_of_its_name() {
    let own = red(&[post("bob", 7, "hi", json!({}))]);
    let first = read(own.as_bytes());
    let other = red(&[post("bob", 6, "hi", json!({}))]).replace("ada", "eve").replace("bob", "tom");

    assert!(read_after(&first, None, other.as_bytes()).err().expect("refused").contains("--server"));
}

#[test]
fn a_tie_loses_no_post_and_an_edit_moves_none() {
    let early_reply = json!({ "replies": [{ "user": "bob", "create_at": 8, "message": "reply" }] });
    let own =
        red(&[post("ada", 9, "root", early_reply), post("ada", 7, "one", json!({})), post("ada", 7, "two", json!({}))]);
    let first = read(own.as_bytes());
    let mut second = read([post("bob", 7, "other", json!({})), own.replace("one", "zero")].concat().as_bytes());
    let times = |run: &Run| Vec::from_iter(run.messages.iter().map(|message| message.posted_at));

    assert_eq!(first.texts(), ["one", "two", "root", "reply"]);
    assert_eq!(times(&first)[0].0 + 1, times(&first)[1].0);
    assert_eq!(first.messages[3].with, [ImportedDetail::Reply { first: times(&first)[2], is_shown: false }]);

    assert_eq!(second.messages.len(), 5);
    second.messages.retain(|message| message.text.as_str() != "other");
    assert_eq!(second.texts(), ["zero", "two", "root", "reply"]);
    assert_eq!(times(&second), times(&first));
}

#[test]
fn a_rename_doubles_nothing_and_a_namesake_inherits_nothing() {
    let old = red(&[post("ada", 7, "hi", json!({}))]);
    let first = read(old.as_bytes());
    let renamed = [old.replace("town", "square").replace("\"ada\"", "\"ada.l\""), channel("red", "town", "O")].concat();
    let second = read_after(&first, None, renamed.as_bytes()).expect("an export");
    let namesake = read_after(&first, None, old.replace("ada@", "adam@").as_bytes()).expect("an export");

    assert_eq!(second.messages, first.messages);
    assert_eq!(second.links[1].source, first.links[1].source);
    assert_ne!(second.links[2].source, first.links[1].source);
    assert_eq!(namesake.report.taken_handles, ["ada"]);
}

#[test]
fn an_author_is_known_by_their_posts_under_any_name() {
    let bot = line("bot", json!({ "username": "ci" }));
    let posts = [("ada", 7), ("bob", 8), ("ci", 9)].map(|(author, at_ms)| post(author, at_ms, "hi", json!({})));
    let old = red(&[bot, posts.concat()]);
    let first = read(old.as_bytes());
    let again = |export: &str| read_after(&first, None, export.as_bytes()).expect("an export");

    let swapped = old.replace("\"ada\"", "\"x\"").replace("\"bob\"", "\"ada\"").replace("\"x\"", "\"bob\"");
    for export in [swapped, old.replace("\"ci\"", "\"builds\"")] {
        let run = again(&export);
        assert_eq!(run.messages, first.messages);
        assert_eq!(run.readers(), first.readers());
        assert!(!run.report.needs_confirmation());
    }

    let succeeded = again(&[old.replace("bob", "bob-left"), user("bob", "", "red", "town")].concat());
    assert_eq!(succeeded.messages, first.messages);
    assert_eq!(succeeded.report.taken_handles, ["bob"], "the leaver's new address needs a confirmation");
    assert_eq!(succeeded.report.renamed["@bob-left"], "@bob");
    assert_ne!(succeeded.report.renamed["@bob"], "@bob");
}

/// Imports private channels, given by their sorted names and the times of their posts. Returns their keys.
fn keys<const N: usize>(run: &mut Run, channels: [(&str, &[u64]); N]) -> [Label; N] {
    let mut export = line("user", json!({ "username": "ada" }));
    for (name, times) in channels {
        export += &channel("red", name, "P");
        export.extend(times.iter().map(|at_ms| post("ada", *at_ms, "hi", json!({})).replace("town", name)));
    }

    *run = read_after(run, None, export.as_bytes()).expect("an export");
    std::array::from_fn(|index| run.links[index].source.clone())
}

#[test]
fn a_channel_is_known_by_its_posts_under_any_name() {
    let run = &mut Run::default();
    let [one, two] = keys(run, [("a", &[1, 2, 3]), ("b", &[4, 5])]);

    assert_eq!(keys(run, [("a", &[4, 5]), ("b", &[1, 2, 3])]), [two, one.clone()], "the names are swapped");
    assert_eq!(keys(run, [("c", &[2, 7, 8, 9])])[0], one, "the oldest and the newest post are deleted");
    assert_eq!(keys(run, [("a", &[1, 2])])[0], one, "an older export");
    assert_ne!(keys(run, [("d", &[3, 4, 6])])[0], one, "one post at the same time is chance");
}

#[test]
fn a_name_counts_only_where_the_posts_cannot_decide() {
    let run = &mut Run::default();
    let twins = keys(run, [("a", &[1]), ("b", &[1])]);
    assert_eq!(keys(run, [("a", &[1]), ("b", &[1])]), twins);
    assert!(!twins.contains(&keys(run, [("c", &[1])])[0]), "it could be either");

    let [second, _] = keys(run, [("a", &[]), ("b", &[1])]);
    assert!(!twins.contains(&second), "it was created again");
    assert_eq!(keys(run, [("a", &[5])])[0], second);
    assert_eq!(keys(run, [("a", &[5, 6])])[0], second);

    let [third] = keys(run, [("a", &[9])]);
    assert!(third != second && !twins.contains(&third));
}

#[test]
fn an_odd_line_costs_itself_alone() {
    let export = red(&[
        "{\"type\":\"post\",\"po\n".to_owned(),
        line("board", json!({})),
        post("ada", u64::MAX, "never", json!({})),
        format!("{{\"post\":{}\n", "x".repeat(input::LINE_BYTES_MAX as usize)),
        post("ada", 7, "stays", json!({ "replies": [7], "props": [] })),
        post("ada", 8, "joined", json!({ "type": "system_join_channel" })),
        post("ada", 9, "lost", json!({})).replace("town", "unlisted"),
    ]);

    let run = read(export.as_bytes());

    let damaged = run.report.losses[damage::DAMAGED].places.iter().map(|place| &place[..7]);
    assert_eq!(Vec::from_iter(damaged), ["line 5:", "line 7:", "line 9:"]);
    assert_eq!(run.report.losses["line longer than 32 MiB"].places, ["line 8"]);
    assert_eq!((run.report.unknown_lines["board"], run.report.events, run.report.left_out), (1, 1, 5));
    assert_eq!(run.texts(), ["stays"]);
}

#[test]
fn each_form_of_the_file_gives_the_same_or_names_its_cause() {
    let export = red(&[post("ada", 7, "Grüße 🎉", json!({}))]);
    let windows = format!("\u{feff}{}", export.replace('\n', "\r\n\r\n"));
    let mut gzip = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    gzip.write_all(export.as_bytes()).expect("written");
    let gzip = gzip.finish().expect("written");
    let little = Vec::from_iter(windows.encode_utf16().flat_map(u16::to_le_bytes));
    let big = Vec::from_iter(windows.encode_utf16().flat_map(u16::to_be_bytes));

    for form in [windows.as_bytes(), export.trim_end().as_bytes(), &gzip[..], &little[..], &big[..]] {
        let run = read(form);
        assert_eq!(run.texts(), ["Grüße 🎉"]);
        assert!(run.report.is_complete(), "{:?}", run.report.losses);
    }

    let refusal = |content: &[u8]| read_after(&Run::default(), None, content).err().expect("refused");
    assert!(refusal(&gzip[..gzip.len() - 20]).contains("cut short"));
    assert!(refusal(&little[2..]).contains("UTF-16 without a byte order mark"));
    assert!(refusal(b"BZh91AY").contains("bzip2"));
    assert!(refusal(b"<html>").contains("line 1"));
    assert!(refusal(line("version", json!(2)).as_bytes()).contains("version 1"));
}

#[test]
fn a_repacked_zip_brings_files_pictures_marks_and_cards() {
    let files = json!([{ "path": "a/import.jsonl" }, { "path": "../<!here>" }]);
    let card = json!({ "title": "Deployed", "ts": null, "actions": [{ "integration": { "url": "secret" } }] });
    let props = json!({ "from_webhook": "true", "override_username": "Jenkins", "attachments": [card] });
    let export = red(&[
        line("bot", json!({ "username": "ci", "profile_image": "ci.png" })),
        line("emoji", json!({ "name": "ship-it", "image": "data/image" })),
        post("ada", 7, "", json!({ "attachments": files, "is_pinned": true, "flagged_by": ["bob"] })),
        post("ci", 8, "", json!({ "props": props })),
        line("direct_channel", json!({ "members": ["ada", "bob"] })),
        line(
            "direct_post",
            json!({ "channel_members": ["bob", "ada"], "user": "bob", "create_at": 9, "message": "hi" }),
        ),
    ]);
    let folder = tempfile::tempdir().expect("a folder");
    let content: [(&str, &[u8]); 5] = [
        ("Export/import.jsonl", export.as_bytes()),
        ("__MACOSX/._import.jsonl", &[0]),
        ("Export/data/ci.png", &[1]),
        ("Export/data/image", &[2]),
        ("Export/data/a/import.jsonl", &[3]),
    ];

    let run = Run::of(&packed(folder.path(), &content), None, &Run::default()).expect("an export");

    assert_eq!(
        run.others,
        ["ci Kind(Some(Bot))", "@ci [1]", ":ship-it: [2]", "import.jsonl [3]", "Star mattermost", "Saved bob"]
    );
    assert_eq!(run.texts(), ["import.jsonl\n*&lt;!here&gt;*", "*Deployed*", "hi"]);
    let [ImportedDetail::Extras(extras)] = &run.messages[1].with[..] else { panic!("the card is missing") };
    assert!(extras.as_str().contains("Jenkins") && !extras.as_str().contains("secret"));
    assert_eq!(run.report.losses.len(), 1);
    assert_eq!(run.readers()[0], "@ada/@bob Direct: ada bob");
    assert_eq!(Vec::from_iter(run.sources[2].read_until.values().copied()), [Timestamp(5_999)]);
}

#[test]
fn a_bare_file_brings_the_pictures_of_both_folders_beside_it() {
    let folder = tempfile::tempdir().expect("a folder");
    let emoji = |name: &str, image: &str| line("emoji", json!({ "name": name, "image": image }));
    let export = red(&[emoji("a", "exported_emoji/image"), emoji("b", "image"), emoji("c", "data/image")]);
    std::fs::write(folder.path().join("export.json"), export).expect("written");
    for (name, content) in [("exported_emoji", 1), ("data", 2)] {
        std::fs::create_dir(folder.path().join(name)).expect("made");
        std::fs::write(folder.path().join(name).join("image"), [content]).expect("written");
    }

    let run = Run::of(&folder.path().join("export.json"), None, &Run::default()).expect("an export");

    assert_eq!(run.others, [":a: [1]", ":b: [2]", ":c: [2]"]);
}

#[test]
fn a_script_may_change_numbers_line_ends_and_the_name() {
    let export = red(&[line("version", json!("1")), post("ada", 70, "hi", json!({}))]);
    let expected = read(export.as_bytes()).messages;
    assert_eq!(expected.len(), 1);

    for (usual, other) in [(":70", ":\"70\""), (":70", ":70.0"), (":70", ":7e1"), (":5", ":\"5\""), ("\n", "\r")] {
        let run = read(export.replace(usual, other).as_bytes());
        assert!(run.report.is_complete(), "{:?}", run.report.losses);
        assert_eq!(run.messages, expected);
    }

    let folder = tempfile::tempdir().expect("a folder");
    let content: [(&str, &[u8]); 2] = [("export.json", export.as_bytes()), ("data/a/log.jsonl", &[0])];
    let run = Run::of(&packed(folder.path(), &content), None, &Run::default()).expect("an export");
    assert_eq!(run.messages, expected);
}

#[test]
fn a_time_in_seconds_is_named() {
    let export = red(&[post("ada", 70, "hi", json!({}))]);
    for seconds in [":1793200877", ":1793200877.022"] {
        let run = read(export.replace(":70", seconds).as_bytes());
        assert!(run.messages.is_empty());
        assert!(run.report.losses[damage::DAMAGED].places[0].contains("in seconds"));
    }
}

#[test]
fn damage_that_may_hide_a_list_refuses_the_export() {
    let with = |last: &[u8]| read_after(&Run::default(), None, &[red(&[]).as_bytes(), last].concat());
    let mistyped = line("user", json!({ "username": "eve", "teams": 7 }));
    let lists: [&[u8]; 5] =
        [mistyped.as_bytes(), b"{\"type\": \"user\", \"\xff", b"{\"channel\":{", b"{\"type\":\"us", b"\0\0"];

    for last in lists {
        assert!(with(last).err().expect("refused").contains("damaged line (line 5:"));
    }
    assert_eq!(with(b"{\"type\":\"board\",").expect("an export").report.losses.len(), 1);
}

#[test]
fn missing_posts_double_no_channel() {
    let hello = post("ada", 7, "hi", json!({}));
    let cut = &hello[..30];
    let lists = red(&[]);
    let first = read(format!("{lists}{hello}").as_bytes());
    let again = |rest: &str| read_after(&first, None, format!("{lists}{rest}").as_bytes());

    assert!(again("").err().expect("refused").contains("cut short, so red/town"));
    assert!(again(cut).err().expect("refused").contains("line 5:"));

    let grown = again(&format!("{}{hello}{cut}", channel("red", "yard", "O"))).expect("each earlier one is found");
    assert_eq!(grown.sources.len(), 3);
}
