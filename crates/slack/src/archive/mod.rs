//! Slack's export archive, read for an import and written for an export. An archive has lists, such as `users.json` and
//! `channels.json`, and a folder for each conversation. A folder has day files, such as `2024-01-02.json`. Lists and
//! day files are JSON arrays, whose elements are called records.
//!
//! Reading order: [`files`] (a zip or a folder), [`survey`], [`people`], [`channels`] and [`names`] (the lists),
//! [`walk`] (all day files), [`message`] and [`markup`] (one record), [`report`] (counts and losses), [`writer`]
//! (the export).
//!
//! Not here: the cluster that takes the messages (`cli/import.rs`).

pub mod channels;
pub mod content;
pub mod files;
pub mod markup;
pub mod message;
pub mod names;
pub mod people;
pub mod remote;
pub mod report;
pub mod survey;
pub mod walk;
pub mod writer;

/// The key of our own fields in a record. Other readers ignore it.
const OURS: &str = "lockstep";
/// The folder with the contents of files, as slack-advanced-exporter writes it and Mattermost reads it.
const UPLOADS: &str = "__uploads";

/// Reads a whole archive as an import into an empty, closed cluster would. Tests and fuzz targets use it.
///
/// # Errors
/// If the import would stop before its first write.
pub fn rehearse(path: &std::path::Path) -> Result<report::Report, files::Unreadable> {
    let (mut walk, mut names, mut new) = (walk::Walk::new(files::Files::open(path)?)?, names::Names::default(), 0);
    walk.read_users(people::Directory::default());
    let mut folders = Vec::new();
    for source in channels::read(&mut walk) {
        let channel = names.channel(&source.folder, &source.id).ok();
        walk.ids.channels.extend(channel.clone().map(|channel| (source.id, channel)));
        folders.push((source.folder, channel));
    }
    let report = walk.run(&folders, &mut |step| {
        if let walk::Step::Messages(import) = step {
            new += import.messages.len() as u64;
        }
        Some(())
    });
    Ok(report::Report { new, ..report.unwrap_or_default() })
}

/// A string field. Any field of an archive may be missing or null, and is empty then.
fn text<'v>(value: &'v serde_json::Value, name: &str) -> &'v str {
    value[name].as_str().unwrap_or_default()
}

/// The strings of a list.
fn strings(list: &serde_json::Value) -> impl Iterator<Item = &str> {
    list.as_array().into_iter().flatten().filter_map(serde_json::Value::as_str)
}
