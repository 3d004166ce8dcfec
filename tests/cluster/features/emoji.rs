//! Custom emoji through the command, the API and Slack's method.

use crate::support::accounts::{Person, closed, lockstep, operate};
use crate::support::harness::SMALL;
use crate::support::samples::GIF;
use crate::support::slack;
use serde_json::{Value, json};
use std::io::Write as _;
use zip::write::SimpleFileOptions;

#[test]
fn a_folder_or_a_zip_is_added_at_once_and_each_refused_file_is_named() {
    let (cluster, tokens) = closed(SMALL);
    let large = GIF.to_owned() + &" ".repeat(200_000);
    let files = [
        ("set/Party Parrot.GIF", GIF),
        ("set/deep/c++.gif", GIF),
        ("set/other/c++.gif", GIF),
        ("set/tada.gif", GIF),
        ("set/large.gif", &large),
        ("set/fake.png", "<svg/>"),
        ("set/notes.txt", ""),
        ("set/__MACOSX/._c++.gif", ""),
    ];
    let mut zip = zip::ZipWriter::new(std::fs::File::create(cluster.path("set.zip")).expect("a file"));
    for (name, content) in files {
        std::fs::create_dir_all(cluster.path(name).parent().expect("a folder")).expect("made");
        std::fs::write(cluster.path(name), content).expect("written");
        zip.start_file(name.replace('/', "\\"), SimpleFileOptions::default()).expect("begun");
        zip.write_all(content.as_bytes()).expect("written");
    }
    zip.finish().expect("a zip");
    let (code, report) = lockstep(&cluster, &["emoji", "add", &cluster.path("set").to_string_lossy()]);
    assert_eq!((code, &report["added"]), (Some(1), &json!(["party_parrot", "c++"])));
    let reasons = [
        "tada.gif: a standard emoji",
        "large.gif: it is larger",
        "fake.png: it must be a PNG",
        "another file has the name :c++:",
        "0 added, 2 there already, 4 refused",
    ];
    operate(&cluster, "emoji add set.zip").is(1, &reasons);
    operate(&cluster, "emoji add set/notes.txt").is(1, &["not a picture, a folder"]);
    operate(&cluster, "emoji alias :polly: party_parrot").is(0, &["added"]);

    let bob = Person(&cluster, &tokens["member"]);
    let listed = slack::call(&cluster, bob.1, "emoji.list", json!({}))["emoji"].clone();
    assert_eq!(listed["polly"], "alias:party_parrot");
    let path = bob.does("GET", "/v1/emoji", &Value::Null)["emoji"][0]["picture"].as_str().expect("a path").to_owned();
    assert!(listed["c++"].as_str().is_some_and(|address| address.ends_with(&path)));
    assert_eq!(bob.asks("GET", &path, &Value::Null).header("content-type"), Some("image/gif"));
    assert_eq!(bob.asks("DELETE", "/v1/emoji/polly", &Value::Null).code(), "admin_needed");
    operate(&cluster, "emoji remove party_parrot").is(2, &["the picture of :party_parrot:", "Add --yes"]);
    operate(&cluster, "emoji remove party_parrot --yes").is(0, &["removed"]);
    let left = operate(&cluster, "emoji list").is(0, &[]).to_owned();
    assert_eq!(Vec::from_iter(left.lines().filter(|line| line.starts_with(':'))), [":c++:"]);
}

#[test]
fn a_name_in_another_script_is_the_same_for_the_command_and_both_apis() {
    let (cluster, tokens) = closed(SMALL);
    let folder = cluster.path("set");
    std::fs::create_dir_all(&folder).expect("made");
    // A Mac writes an umlaut as two characters.
    for name in ["Gro\u{308}ße", "ok_確認中", "привет", "了解"] {
        std::fs::write(folder.join(format!("{name}.gif")), GIF).expect("written");
    }

    let (code, report) = lockstep(&cluster, &["emoji", "add", &folder.to_string_lossy()]);
    assert_eq!((code, &report["added"]), (Some(0), &json!(["größe", "ok_確認中", "привет", "了解"])));

    let bob = Person(&cluster, &tokens["member"]);
    let listed = bob.does("GET", "/v1/emoji", &Value::Null);
    let path = listed["emoji"][3]["picture"].as_str().expect("a path");
    assert_eq!(bob.asks("GET", path, &Value::Null).header("content-type"), Some("image/gif"));

    let id = bob.posts("general", &json!({ "text": "hello" }));
    bob.does("PUT", &format!("/v1/messages/{id}/reactions?name=gro%CC%88%C3%9Fe"), &Value::Null);
    let same = json!({ "channel": "CGENERALZ9", "timestamp": id, "name": "GRÖßE" });
    slack::call(&cluster, &tokens["admin"], "reactions.add", same);

    let read = bob.does("GET", &format!("/v1/messages/{id}"), &Value::Null);
    let reaction = &read["message"]["reactions"][0];
    assert_eq!((&reaction["name"], &reaction["count"]), (&json!("größe"), &json!(2)));
}
