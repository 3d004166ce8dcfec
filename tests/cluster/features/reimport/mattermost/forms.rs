//! The forms of an export: packed or not, of old and new releases, sound or damaged.

use super::Team;
use super::export::{FILES, MESSAGES, and, counts, harbour, jsonl, line, lists, on_deck, user};
use serde_json::{Value, json};
use std::io::Write as _;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

fn packed(team: &Team, jsonl: &str) -> String {
    let path = team.cluster.path("export.zip");
    let mut zip = ZipWriter::new(std::fs::File::create(&path).expect("a file"));
    let files = FILES.map(|(name, content)| (format!("data/{name}"), content));

    for (name, content) in files.into_iter().chain([("import.jsonl".to_owned(), jsonl)]) {
        zip.start_file(name, SimpleFileOptions::default()).expect("an entry");
        zip.write_all(content.as_bytes()).expect("written");
    }
    zip.finish().expect("a zip");
    path.display().to_string()
}

/// Older releases list bots as users, and only the names of a direct conversation's members.
fn of_old_release(new: Value) -> Value {
    if let Some(all) = new["direct_channel"]["participants"].as_array() {
        let members = Vec::from_iter(all.iter().map(|one| &one["username"]));
        return line("direct_channel", json!({ "members": members, "favorited_by": null }));
    }
    if new["type"] == "bot" {
        return line("user", json!({ "username": "crane", "first_name": "Crane", "teams": null }));
    }
    new
}

#[test]
fn a_zip_a_folder_a_bare_file_and_an_old_release_give_the_same_messages() {
    let mut team = Team::new();
    let lines = jsonl(&harbour());
    let folder = team.unpacked("export", &lines);
    let of_windows = team.unpacked("windows", &format!("\u{feff}{}", lines.replace('\n', "\r\n")));

    let expected = team.move_in(&folder, &["--dry-run"], 0);
    assert_eq!(expected["files"], 1);
    for path in [packed(&team, &lines), format!("{folder}/import.jsonl"), of_windows] {
        assert_eq!(team.move_in(&path, &["--dry-run"], 0), expected, "{path}");
    }

    let old = jsonl(&Vec::from_iter(harbour().into_iter().map(of_old_release)));
    assert_eq!(counts(&team.move_in(&packed(&team, &old), &[], 0)), [MESSAGES, 0]);
    assert_eq!(counts(&team.move_in(&folder, &[], 0)), [0, MESSAGES]);
    assert_eq!(team.finds("gus", "cargo"), ["cargo group", "cargo office"]);
}

#[test]
fn unknown_lines_are_counted_and_damaged_ones_are_named() {
    let mut team = Team::new();
    let mut lines = lists();
    lines.extend([line("board", json!({})), on_deck("ann", 1, "before"), line("board", json!([1]))]);
    let sound = jsonl(&lines);
    let report = team.move_in(&team.unpacked("sound", &sound), &[], 0);
    assert_eq!(report["unknown_lines"], json!({ "board": 2 }));

    std::fs::write(team.cluster.path("outside.txt"), "not of the export").expect("written");
    let files = json!({ "attachments": [{ "path": "f2/gone.txt" }, { "path": "../../outside.txt" }] });
    let behind = and(on_deck("ann", 3, "behind"), &files).to_string();
    let damaged = format!("{sound}{}\n{behind}\n", &behind[..40]);
    let report = team.move_in(&team.unpacked("damaged", &damaged), &[], 1);

    let place = format!("line {}:", sound.lines().count() + 1);
    assert!(report["losses"]["damaged line"].to_string().contains(&place), "{report:#}");
    assert_eq!(counts(&report), [1, 1]);
    assert_eq!(report["files"], 0);
    assert!(team.hit("behind").to_string().contains("gone.txt"));
}

#[test]
fn a_mended_export_replaces_the_stand_in_of_a_file_and_names_that_of_a_person() {
    let mut team = Team::new();
    let mut lines = lists();
    lines.push(and(on_deck("zoe", 1, "mended"), &json!({ "attachments": [{ "path": "late.txt" }] })));
    team.move_in(&team.unpacked("damaged", &jsonl(&lines)), &[], 1);
    let has_card = |message: Value| message.to_string().contains(r#""title":"late.txt""#);
    assert!(has_card(team.hit("mended")));

    lines.push(user("zoe", "harbour", &["deck"]));
    let folder = team.unpacked("mended", &jsonl(&lines));
    std::fs::write(format!("{folder}/data/late.txt"), "here").expect("written");

    for edits in [1, 0] {
        let report = team.move_in(&folder, &[], 0);
        assert_eq!(report["edits"], edits);
        assert!(report["notes"].to_string().contains("lockstep user bring-back zoe"), "{report:#}");
        assert!(!has_card(team.hit("mended")));
    }
}
