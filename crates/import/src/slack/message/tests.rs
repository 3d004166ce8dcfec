//! Records as real exports have them.

use super::*;
use crate::export::Export;
use crate::files::tests::packed;
use crate::report::Report;

const T: [&str; 3] = ["1700000000.000100", "1700000001.000200", "1700000002.000300"];

fn open(path: &std::path::Path) -> Walk {
    let mut walk = Walk::open(path).expect("an archive");
    let people = walk.people();
    walk.state.find_accounts(&people, Default::default());
    walk.note_bots();
    walk
}

/// Reads one day file. U1 is ann, and U2 is bob.
fn read(records: &str) -> (Vec<ImportedMessage>, Report) {
    let folder = tempfile::tempdir().expect("a folder");
    let day = "general/2024-01-02.json";
    let users = br#"[{"id":"U1","name":"ann"},{"id":"U2","name":"bob","real_name":"half \ud83d"}]"#;
    let records = records.replace("T1", T[0]).replace("T2", T[1]).replace("T3", T[2]);
    let path = packed(folder.path(), &[("users.json", users), ("channels.json", b"[]"), (day, records.as_bytes())]);
    let mut walk = open(&path);
    (Reader::new(&mut walk).read(day), walk.state.report)
}

fn losses(report: &Report) -> Vec<(&str, u64)> {
    report.losses.iter().map(|(reason, loss)| (reason.as_str(), loss.count)).collect()
}

#[test]
fn an_odd_record_costs_itself_alone() {
    let (messages, report) = read(r#"[{"ts":"T1","text":"a","user":"U1"},{"text":"b"},{"ts":"NaN","text":"c"},null]"#);
    assert_eq!((messages.len(), report.read, report.left_out), (1, 4, 3));
    let places = [2, 3, 4].map(|number| format!("general/2024-01-02.json, record {number}"));
    assert_eq!(report.losses["record without a valid `ts`"].places, places);
    assert_eq!(read("").0, []);
    let (messages, _) = read(r#"[{"ts":"T1","user":"U1","text":"half \ud83d and whole \ud83d\ude00"}]"#);
    assert_eq!(messages[0].text.as_str(), "half \u{fffd} and whole \u{1f600}");
}

#[test]
fn a_record_with_too_many_values_is_left_out_with_its_cause() {
    let huge = format!(r#"{{"ts":"T1","text":"a","user":"U1","reactions":[{}{{}}]}}"#, "{},".repeat(60_000));
    let (messages, report) = read(&format!(r#"[{huge},{{"ts":"T2","text":"b","user":"U1"}}]"#));

    assert_eq!((messages.len(), report.read, report.left_out), (1, 2, 1));
    assert_eq!(losses(&report), [(TOO_MANY, 1)]);
}

#[test]
fn a_thread_is_tied_by_its_instants_and_never_lost() {
    let broadcast = r#"[{"ts":"T1","text":"start","user":"U1","thread_ts":"T1"},{"ts":"T2","text":"r","user":"U2","thread_ts":"T1"},
        {"ts":"T3","text":"b","user":"U2","thread_ts":"T1","subtype":"thread_broadcast","root":{"text":"start"}}]"#;
    let (messages, report) = read(broadcast);
    let first = Timestamp::parse(T[0]).expect("an instant");
    let with: Vec<_> = messages.iter().map(|message| message.with.clone()).collect();
    let reply = |is_shown| vec![ImportedDetail::Reply { first, is_shown }];
    assert_eq!((with, report.is_complete()), (vec![vec![], reply(false), reply(true)], true));

    let (messages, report) = read(r#"[{"ts":"T2","text":"r","user":"U2","thread_ts":"T1"}]"#);
    assert_eq!((messages.len(), messages[0].text.as_str(), messages[0].posted_at), (2, "", first));
    assert_eq!(losses(&report), [("thread without its first message: the replies follow a deleted one", 1)]);

    let tombstone =
        r#"[{"ts":"T1","thread_ts":"T1","subtype":"tombstone","user":"USLACKBOT","text":"This message was deleted."}]"#;
    let (messages, _) = read(tombstone);
    assert_eq!((messages[0].text.as_str(), messages[0].user.as_str()), ("", "deleted-message"));
}

#[test]
fn every_author_is_somebody() {
    let (messages, report) = read(
        r#"[{"ts":"T1","text":"a","user":"U9","user_profile":{"name":"eve"}},{"ts":"T2","text":"b","user":"U8"},
        {"ts":"T3","subtype":"bot_message","bot_id":"B1","username":"Deploy","text":null,"attachments":[{"fallback":"Build 7 failed"}]}]"#,
    );
    let authors: Vec<_> = messages.iter().map(|message| message.user.as_str()).collect();
    assert_eq!(authors, ["eve", "u-u8", "deploy"]);
    assert_eq!(messages[2].text.as_str(), "Build 7 failed");
    assert_eq!(report.losses.values().map(|loss| loss.count).sum::<u64>(), 2);
}

#[test]
fn events_are_passed_over_and_unknown_kinds_are_messages() {
    let (messages, report) = read(
        r#"[{"ts":"T1","subtype":"channel_join","user":"U1","text":"joined"},{"ts":"T2","subtype":"me_message","user":"U1","text":"waves"},
        {"ts":"T3","subtype":"brand_new","user":"U1","text":"hi"}]"#,
    );
    let texts: Vec<_> = messages.iter().map(|message| message.text.as_str()).collect();
    assert_eq!((texts, report.events, report.read), (vec!["_waves_", "hi"], 1, 2));
    assert!(losses(&report)[0].0.contains("brand_new"));
}

#[test]
fn edits_reactions_and_links_to_files_come_too() {
    let (messages, report) = read(
        r#"[{"ts":"T1","user":"U1","text":"new","edited":{"user":"U1","ts":"1700000009.000000"},
        "reactions":[{"name":"clap::skin-tone-3","users":["U1","U2"],"count":5}]},
        {"ts":"T2","user":"U1","text":"see plan","files":[{"id":"F1","name":"plan.pdf","url_private":"https://files.slack.com/x/plan.pdf?t=xoxe-1"},
        {"id":"F2","mode":"tombstone"}]}]"#,
    );
    let [ImportedDetail::EditedAt(at), ImportedDetail::Reaction(name, users)] = &messages[0].with[..] else {
        panic!("{:?}", messages[0])
    };
    assert_eq!((at.0, name.as_str(), users.len()), (1_700_000_009_000_000, "clap::skin-tone-3", 2));
    assert_eq!(messages[1].text.as_str(), "see plan\n*<https://files.slack.com/x/plan.pdf|plan.pdf>*");
    assert!(!format!("{messages:?}").contains("xoxe"));
    let counts: Vec<_> = losses(&report).iter().map(|(_, count)| *count).collect();
    assert_eq!(counts, [1, 3], "a deleted file is no loss: {report:?}");
    let files = ImportedDetail::Files(vec![ListedFile::named("plan.pdf", None), ListedFile::Deleted]);
    assert!(messages[1].with.contains(&files), "{:?}", messages[1]);
}

#[test]
fn markup_across_two_strings_leaves_the_extras_whole() {
    let (messages, _) = read(r#"[{"ts":"T1","user":"U1","attachments":[{"text":"a <@U1|"},{"text":"b > <@U2>"}]}]"#);
    let [ImportedDetail::Extras(extras)] = &messages[0].with[..] else { panic!("{messages:?}") };
    let extras: Value = extras.as_str().parse().expect("JSON");
    assert_eq!(extras["attachments"], json!([{ "text": "a <@U1|" }, { "text": "b > <@UBOBZ9Z9Z9>" }]));
}

#[test]
fn a_bot_with_the_name_of_a_user_keeps_its_messages() {
    let (messages, _) = read(r#"[{"ts":"T1","bot_id":"B0007","username":"ann","text":"a"}]"#);
    assert_eq!(messages[0].user.as_str(), "ann-0007");
}

#[test]
fn attachments_that_are_too_long_are_reported() {
    let long = "x".repeat(35_000);
    let (messages, report) =
        read(&json!([{ "ts": "T1", "username": "ci", "attachments": [{ "text": long }] }]).to_string());
    assert!(messages[0].text.as_str() == long && losses(&report)[0].0.contains("as text only"));
}

#[test]
fn a_bot_without_a_username_is_still_marked() {
    let (messages, _) = read(r#"[{"ts":"T1","bot_id":"B0007","bot_profile":{"name":"Deploy"},"text":"a"}]"#);
    let extras = Extras::new(r#"{"username":"Deploy"}"#).expect("extras");
    assert_eq!(messages[0].with, [ImportedDetail::Extras(extras)]);
}

#[test]
fn a_first_message_in_a_later_file_than_its_reply_is_reported() {
    let folder = tempfile::tempdir().expect("a folder");
    let reply = json!([{ "ts": T[1], "thread_ts": T[0], "username": "ci", "text": "reply" }]).to_string();
    let start = json!([{ "ts": T[0], "username": "ci", "text": "start" }]).to_string();
    let days = [("general/2024-01-02.json", reply.as_bytes()), ("general/2024-01-05.json", start.as_bytes())];
    let path = packed(folder.path(), &[&[("users.json", &b"[]"[..]), ("channels.json", b"[]")], &days[..]].concat());
    let mut walk = open(&path);
    let mut reader = Reader::new(&mut walk);
    assert_eq!(days.map(|(day, _)| reader.read(day).len()), [2, 0]);
    assert_eq!(walk.state.report.left_out, 1);
}

#[test]
fn a_reaction_keeps_its_name_in_another_script() {
    let (messages, _) = read(
        r#"[{"ts":"T1","user":"U1","text":"hi","reactions":[{"name":"と\u3099うも","users":["U1"],"count":1},
        {"name":"🎉","users":["U1"],"count":1}]}]"#,
    );

    let [ImportedDetail::Reaction(name, _)] = &messages[0].with[..] else { panic!("{:?}", messages[0]) };
    assert_eq!(name.as_str(), "どうも");
}
