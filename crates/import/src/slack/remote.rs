//! Lists the files that an export only links to, and adds their downloads to the archive.
//!
//! Users can put any address into an export. So only the path of a link to Slack's file host leaves this file.

use super::message::{files_of, parse};
use super::survey::days_by_folder;
use super::walk::Walk;
use super::{UPLOADS, text};
use serde_json::Value;
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use std::path::PathBuf;

pub const FILE_HOST: &str = "https://files.slack.com";
const ID_BYTES_MAX: usize = 64;

pub struct RemoteFile {
    /// Only letters and digits.
    pub id: String,
    /// The path below `FILE_HOST`, with the export's secret token.
    pub path: String,
    /// As the export says. The download may differ.
    pub bytes: u64,
    /// Its day file and its id, for the report.
    pub place: String,
}

fn remote(file: &Value, day: &str) -> Option<RemoteFile> {
    let id = text(file, "id");
    let is_id = (1..=ID_BYTES_MAX).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let below_host = |field| text(file, field).strip_prefix(FILE_HOST).filter(|path| path.starts_with('/'));
    let path = below_host("url_private_download").or(below_host("url_private"))?;
    (is_id && file["is_external"] != true).then(|| RemoteFile {
        id: id.to_owned(),
        path: path.to_owned(),
        bytes: file["size"].as_u64().unwrap_or_default(),
        place: format!("{day}, {id}"),
    })
}

impl Walk {
    /// Each file once, unless the archive has its content or it is too large. `run` reports damaged day files.
    pub fn remote_files(&mut self) -> Vec<RemoteFile> {
        let mut all = BTreeMap::new();
        for day in days_by_folder(&self.files).into_values().flatten() {
            let content = self.files.read(&day).unwrap_or_default();
            let lists = serde_json::Deserializer::from_str(&content).into_iter::<Vec<&RawValue>>();
            for record in lists.map_while(Result::ok).flatten().map(parse) {
                let missing = files_of(&record).filter(|file| self.content_of(file, &day).is_none());
                all.extend(missing.filter_map(|file| remote(file, &day)).map(|file| (file.id.clone(), file)));
            }
        }
        all.into_values().filter(|file| file.bytes <= self.state.content_bytes_max()).collect()
    }

    pub fn add_download(&mut self, id: &str, path: PathBuf) {
        self.files.add(format!("{UPLOADS}/{id}/"), path);
    }

    /// The path of a file's content, unless it is empty or too large. Slack's own archives have none. slackdump keeps
    /// it in the folder of the channel. `place` begins with the path of the day file, and so names that folder.
    pub(super) fn content_of(&self, file: &Value, place: &str) -> Option<String> {
        let files = &self.files;
        let id = file["id"].as_str()?;
        let (folder, _) = place.rsplit_once('/')?;
        let path = files.find(&format!("{UPLOADS}/{id}/")).or(files.find(&format!("{folder}/attachments/{id}-")))?;
        (1..=self.state.content_bytes_max()).contains(&files.size(path)?).then(|| path.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_a_plain_id_at_slacks_file_host_is_fetched() {
        let path = |id: &str, url: String| remote(&json!({ "id": id, "url_private": url }), "").map(|file| file.path);
        assert_eq!(path("F1", format!("{FILE_HOST}/a?t=1")).as_deref(), Some("/a?t=1"));
        assert_eq!(path("../F1", format!("{FILE_HOST}/a")), None);
        for rest in [".example.org/a", "@example.org/a", ":81/a"] {
            assert_eq!(path("F1", format!("{FILE_HOST}{rest}")), None);
        }
    }
}
