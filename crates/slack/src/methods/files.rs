//! `files.*`. A client asks for a URL, sends the bytes there (`upload.rs`), and then names the channel.

use super::chat::posted;
use super::links::{compact, expand};
use super::refused::SlackError;
use super::request::{SlackRequest, key_of};
use super::table::Answer;
use super::upload;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    BeginFile, Caller, ChannelName, FILES_MAX, FileId, FileInfo, FileLocation, FileName, Mentions, MimeType, PlaceFile,
    PostPart, Proof, ReadFileLocation, slack,
};
use lockstep_parse::file_type::{BYTES, kind_of, or_by_name};
use lockstep_parse::media_type::MediaType;
use lockstep_parse::slack::content::Content;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_protocol::ids::Timestamp;
use serde_json::{Value, json};

/// These clients declare no type. The content tells an image, and `or_by_name` knows audio and video.
const TYPES: [(&str, &str); 7] = [
    ("txt", "text/plain"),
    ("log", "text/plain"),
    ("md", "text/markdown"),
    ("csv", "text/csv"),
    ("json", "application/json"),
    ("pdf", "application/pdf"),
    ("zip", "application/zip"),
];

fn unknown() -> SlackError {
    SlackError::because("file_not_found", "use the `file_id` of files.getUploadURLExternal, after the upload")
}

/// Titles are plain text, and often come from users. A name in code mentions nobody.
fn without_alerts(titles: String) -> String {
    if Mentions::default().includes(&Mentions::of(&titles)) {
        return titles;
    }
    format!("`{}`", titles.replace('`', "'").replace(char::is_control, " ").trim())
}

impl SlackRequest<'_> {
    pub async fn upload_address(&self) -> Answer {
        let name = self.parameters.needed("filename")?.rsplit(['/', '\\']).next().unwrap_or_default();
        let length = self.parameters.needed("length")?.parse::<u64>().ok().filter(|length| *length > 0);
        let length =
            length.ok_or_else(|| SlackError::because("invalid_arguments", "length: must be 1 or more bytes"))?;
        let most = self.api.file_limits.get().max_file_bytes;
        let bytes = u32::try_from(length).ok().filter(|bytes| *bytes <= most).ok_or_else(|| {
            SlackError::because(
                "file_upload_size_restricted",
                format!("a file has at most {most} bytes; see `files.max_file_bytes`"),
            )
        })?;
        let known = TYPES
            .iter()
            .find(|(known, _)| name.rsplit_once('.').is_some_and(|(_, end)| end.eq_ignore_ascii_case(known)));
        let kind = or_by_name(MimeType::new(known.map_or(BYTES, |known| known.1))?, name);
        let info = FileInfo { name: FileName::without_direction_marks(name)?, kind, bytes, pixels: None }.into();
        let begun = self
            .write(BeginFile {
                channel: ChannelName::accounts(),
                info,
                bytes_max: self.api.file_limits.get().max_bytes,
            })
            .await;
        let id = FileId(begun.map_err(|refused| refused.replace_code("files_full", "storage_limit_reached"))?.at);
        let code = upload::code(&self.api.outgoing.mail_keys, &self.query_caller(), id, now());
        Ok(json!({ "file_id": compact('F', id), "upload_url": format!("{}/api/upload/{code}", self.asked_url()) }))
    }

    fn file_json(&self, FileLocation { file, user, message, .. }: &FileLocation) -> Value {
        let mut json = self.renderer().file(file, user.as_str(), message.as_ref().map(|(channel, _)| channel));
        json["channels"] = json!([]);
        json["groups"] = json!([]);
        json["ims"] = json!([]);
        json["shares"] = json!({});
        if let Some((channel, ts)) = message {
            let (list, kind) = match (channel.is_generated(), channel.is_direct()) {
                (false, _) => ("channels", "public"),
                (true, is_direct) => (if is_direct { "ims" } else { "groups" }, "private"),
            };
            json[list] = json!([slack::channel_id(channel)]);
            json["shares"][kind][slack::channel_id(channel)] = json!([{ "ts": ts.to_string() }]);
        }
        json
    }

    pub async fn file(&self) -> Answer {
        let id = expand('F', self.parameters.needed("file")?).map(FileId).ok_or_else(unknown)?;
        Ok(json!({ "file": self.file_json(&*self.read(ReadFileLocation { id }).await?), "comments": [] }))
    }

    /// The caller's complete files that the request names, each once, with their titles.
    async fn uploaded(&self) -> Result<Vec<(FileLocation, String)>, SlackError> {
        self.api.service.may_enter(&self.caller).await?;
        let listed = self.parameters.json("files").flatten();
        let listed = listed.as_deref().and_then(Value::as_array).filter(|all| (1..=FILES_MAX).contains(&all.len()));
        let wrong = || {
            SlackError::because("invalid_arguments", format!("files: must list 1 to {FILES_MAX} objects with an `id`"))
        };
        let mut all = Vec::<(FileLocation, String)>::new();
        for one in listed.ok_or_else(wrong)? {
            let id = expand('F', one["id"].as_str().ok_or_else(wrong)?).map(FileId).ok_or_else(unknown)?;
            let found = *self.read_with(Proof::Gateway, ReadFileLocation { id }).await?;
            if found.user != self.me || found.received < found.file.info.bytes {
                return Err(unknown());
            }
            let title = one["title"].as_str().filter(|title| !title.trim().is_empty());
            let title = title.unwrap_or(found.file.info.name.as_str()).to_owned();
            if all.iter().all(|(known, _)| known.file.id != id) {
                all.push((found, title));
            }
        }
        Ok(all)
    }

    /// Posts one message with the files. A repeated request posts no second one.
    async fn share(
        &self,
        channel: &ChannelName,
        files: &mut [(FileLocation, String)],
    ) -> Result<Timestamp, SlackError> {
        let titles = without_alerts(Vec::from_iter(files.iter().map(|(_, title)| title.as_str())).join(", "));
        let comment = self.parameters.text("initial_comment").filter(|comment| !comment.trim().is_empty());
        let mut sent = Parameters(self.parameters.0.clone());
        sent.0.insert("text".to_owned(), comment.unwrap_or(&titles).into());
        let post = posted(channel.clone(), sent.text("thread_ts"), false, Content::of(&sent)?)?;
        for (FileLocation { file, .. }, _) in files.iter_mut().filter(|(one, _)| one.message.is_none()) {
            let first = self
                .api
                .service
                .file(Some(Caller { user: self.me.clone(), proof: Proof::Gateway }), file.id)
                .read_at(0)
                .await?;
            let content = kind_of(&first, MediaType(file.info.kind.as_str()))?;
            file.info.kind = content.0.clone();
            self.write_with_key(None, PlaceFile { id: file.id, channel: channel.clone(), content: content.into() })
                .await?;
        }
        let ids = Vec::from_iter(files.iter().map(|(one, _)| one.file.id));
        let key = key_of(channel, &String::from_iter(ids.iter().map(|id| compact('F', *id))));
        let written = self.write_with_key(Some(&key), post.with(PostPart::Files(ids))).await.map_err(|refused| {
            refused
                .replace_code("message_not_found", "thread_not_found")
                .replace_code("duplicate_message_not_found", "file_not_found")
        });
        Ok(written?.id)
    }

    pub async fn complete_upload(&self) -> Answer {
        let mut files = self.uploaded().await?;
        if let Some(to) = self.parameters.text("channel_id").or(self.parameters.text("channels")) {
            if to.contains(',') {
                return Err(SlackError::because(
                    "invalid_arguments",
                    "channels: a file has one channel; upload it once for each",
                ));
            }
            let channel = self.api.service.key_of(&self.conversation_for(to).await?).await?.key;
            let id = self.share(&channel, &mut files).await?;
            files.iter_mut().for_each(|(file, _)| file.message = Some((channel.clone(), id)));
        }
        let titled = |(file, title): &(FileLocation, String)| {
            let mut json = self.file_json(file);
            json["title"] = json!(title);
            json
        };
        Ok(json!({ "files": Vec::from_iter(files.iter().map(titled)) }))
    }
}
