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
        "0 added, 2 there already, 3 refused",
    ];
    operate(&cluster, "emoji add set.zip").is(1, &reasons);
    operate(&cluster, "emoji add set/notes.txt").is(1, &["no picture, no folder"]);
    operate(&cluster, "emoji alias :polly: party_parrot").is(0, &["added"]);

    let bob = Person(&cluster, &tokens["member"]);
    let listed = slack::call(&cluster, bob.1, "emoji.list", json!({}))["emoji"].clone();
    assert_eq!(listed["polly"], "alias:party_parrot");
    let path = bob.does("GET", "/v1/emoji", &Value::Null)["emoji"][0]["picture"].as_str().expect("a path").to_owned();
    assert!(listed["c++"].as_str().is_some_and(|address| address.ends_with(&path)));
    assert_eq!(bob.asks("GET", &path, &Value::Null).header("content-type"), Some("image/gif"));
    assert_eq!(bob.asks("DELETE", "/v1/emoji/polly", &Value::Null).code(), "admin_needed");
    operate(&cluster, "emoji remove party_parrot").is(0, &["removed"]);
    assert_eq!(operate(&cluster, "emoji list").is(0, &[]).trim(), ":c++:");
}
