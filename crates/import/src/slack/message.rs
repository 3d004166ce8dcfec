//! Converts one record of an archive into one message. A malformed record does not affect the others.

use super::markup::without_tokens;
use super::people::bot_name;
use super::walk::Walk;
use super::{OURS, strings, text};
use crate::steps::Upload;
use lockstep_chat::{
    Extras, FILES_MAX, FileName, ImportedDetail, ImportedMessage, LISTED_FILES_MAX, ListedFile, Text, Timestamp,
    UserName, slack,
};
use lockstep_parse::json_guard::{has_reserved_key, tree_bytes};
use lockstep_parse::slack::blocks::has_known_type;
use lockstep_parse::slack::content::Content;
use lockstep_parse::slack::parameters::Parameters;
use lockstep_parse::{names, post_options, surrogates};
use serde_json::value::RawValue;
use serde_json::{Map, Value, json};
use std::collections::HashSet;

/// The tree of a record can be a hundred times as large as its text.
const TREE_BYTES_MAX: usize = 32 << 20;
const TOO_MANY: &str = "record with too many values: more than about 40,000 objects, or 500,000 others";
const FILE_HIDDEN: &str = "file that Slack hides, for example by the limit of a free plan: an imported copy stays";
const FILE_LINKED: &str = "file that came as a link: its content is missing, or larger than files.max_file_bytes";
const FILES_UNCLEAR: &str = "message with a deleted and a hidden file, which both lack a name: if an earlier import \
                             brought files, check that only the hidden one stays";

enum Subtype {
    Message,
    /// A system record, such as a join.
    Notice,
    Deleted,
    Unknown,
}

fn subtype(name: &str) -> Subtype {
    let event = name.strip_prefix("channel_").or(name.strip_prefix("group_")).unwrap_or_default();
    match name {
        "" | "file_share" | "thread_broadcast" | "bot_message" | "slackbot_response" | "me_message"
        | "file_comment" => Subtype::Message,
        "tombstone" | "message_deleted" => Subtype::Deleted,
        "bot_add" | "bot_remove" | "bot_enable" | "bot_disable" | "pinned_item" | "unpinned_item" | "reminder_add"
        | "huddle_thread" | "sh_room_created" | "file_mention" | "message_changed" | "message_replied" => {
            Subtype::Notice
        }
        _ if matches!(
            event,
            "join" | "leave" | "topic" | "purpose" | "name" | "archive" | "unarchive" | "convert_to_private"
        ) =>
        {
            Subtype::Notice
        }
        _ => Subtype::Unknown,
    }
}

/// Reads the messages of one channel, file by file.
pub struct Reader<'a> {
    pub walk: &'a mut Walk,
    pub uploads: Vec<Upload>,
    /// The `ts` of the records that have neither a text nor a file.
    bare: Vec<Timestamp>,
    /// The `ts` of all messages so far.
    seen: HashSet<u64>,
    /// The `ts` of the placeholders from `missing_start`.
    placeholders: HashSet<u64>,
}

pub(super) fn files_of(record: &Value) -> impl Iterator<Item = &Value> {
    record["files"].as_array().into_iter().flatten().chain([&record["file"]]).filter(|file| file.is_object())
}

fn is_deleted(file: &Value) -> bool {
    file["mode"] == "tombstone"
}

/// Parses a record. The result is null if that fails.
pub(super) fn parse(record: &RawValue) -> Value {
    if has_reserved_key(record.get()) {
        return Value::Null;
    }
    serde_json::from_str(record.get())
        .or_else(|_| serde_json::from_str(&surrogates::mended(record.get())))
        .unwrap_or_default()
}

/// Parses a time such as `ts`, which may be a JSON string or a number.
pub(super) fn instant(value: &Value) -> Option<Timestamp> {
    let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let (seconds, decimals) = text.trim().split_once('.').unwrap_or((text.trim(), ""));
    Timestamp::parse(&format!("{seconds}.{decimals:0<6}")).ok()
}

/// The exact text and extras of a message from our own export.
fn own_content(record: &Value) -> Option<(Text, Option<Extras>)> {
    let ours = record.get(OURS)?;
    if instant(&ours["deleted_at"]).is_some() {
        return Some((Text::deleted(), None));
    }
    let text = Text::new(ours["text"].as_str().or(record["text"].as_str())?).ok()?;
    Some((text, ours["extras"].as_str().and_then(|extras| post_options::extras(extras).ok())))
}

impl<'a> Reader<'a> {
    pub fn new(walk: &'a mut Walk) -> Self {
        Self { walk, uploads: Vec::new(), bare: Vec::new(), seen: HashSet::new(), placeholders: HashSet::new() }
    }

    /// The `ts` of the messages that were left out as empty. An earlier import may have brought them with a file.
    pub fn bare(&self) -> Vec<Timestamp> {
        self.bare.iter().copied().filter(|at| !self.seen.contains(&at.0) || self.placeholders.contains(&at.0)).collect()
    }

    /// The messages of a day file, oldest first. A placeholder from `missing_start` comes right before its first reply.
    pub fn read(&mut self, path: &str) -> Vec<ImportedMessage> {
        let content = self.walk.content(path);
        let mut messages = Vec::new();
        for (number, record) in (1..).zip(self.walk.records(path, &content)) {
            let location = format!("{path}, record {number}");
            if tree_bytes(record.get()) > TREE_BYTES_MAX {
                self.walk.state.report.read += 1;
                self.walk.state.report.leave_out(TOO_MANY, &location);
                continue;
            }
            messages.extend(self.message(&parse(record), &location));
        }
        messages.sort_by_key(|message| message.posted_at);
        let mut complete = Vec::with_capacity(messages.len());
        for message in messages {
            if self.placeholders.contains(&message.posted_at.0) {
                self.walk.state.report.leave_out("first message of a thread, in a later day file than its reply", path);
                continue;
            }
            // A copy of a day file repeats its messages.
            if !self.seen.insert(message.posted_at.0) {
                self.walk.state.report.known += 1;
                continue;
            }
            complete.extend(self.missing_start(&message, path));
            self.walk.state.report.cover(message.posted_at);
            complete.push(message);
        }
        complete
    }

    /// A thread must have a first message. If none was read so far, a deleted one takes its place.
    fn missing_start(&mut self, message: &ImportedMessage, path: &str) -> Option<ImportedMessage> {
        let first = message.with.iter().find_map(|with| match with {
            ImportedDetail::Reply { first, .. } => Some(*first),
            _ => None,
        })?;
        if !self.seen.insert(first.0) {
            return None;
        }
        self.walk.state.report.lose("thread without its first message: the replies follow a deleted one", path);
        let start = self.walk.state.deleted(first)?;
        self.placeholders.insert(first.0);
        self.walk.state.report.made += 1;
        Some(start)
    }

    fn message(&mut self, record: &Value, location: &str) -> Option<ImportedMessage> {
        let kind = text(record, "subtype");
        let subtype = subtype(kind);
        if matches!(subtype, Subtype::Notice) {
            self.walk.state.report.events += 1;
            return None;
        }
        self.walk.state.report.read += 1;
        let Some(at) = instant(&record["ts"]) else {
            self.walk.state.report.leave_out("record without a valid `ts`", location);
            return None;
        };
        if matches!(subtype, Subtype::Unknown) {
            self.walk
                .state
                .report
                .lose(&format!("message of the unknown kind {kind:.40}: taken as an ordinary one"), location);
        }
        if matches!(subtype, Subtype::Deleted) && record[OURS].is_null() {
            return self.walk.state.deleted(at);
        }
        // The author and the text of a comment are in a nested object.
        let comment = &record["comment"];
        let record = if comment.is_object() && record["user"].is_null() {
            &json!({ "user": comment["user"], "text": comment["comment"], "thread_ts": record["thread_ts"] })
        } else {
            record
        };
        let (links, files) = self.files(record, at, location);
        let Some(content) = own_content(record).or_else(|| self.content(record, links, location)) else {
            self.bare.extend(files.is_empty().then_some(at));
            self.walk.state.report.leave_out("message without a text", location);
            return None;
        };
        let Some(user) = self.walk.author(record, location) else {
            self.walk.state.report.leave_out("message without an author", location);
            return None;
        };
        let mut with = self.details(record, at, kind, location);
        with.extend(content.1.map(ImportedDetail::Extras));
        with.extend((!files.is_empty()).then_some(ImportedDetail::Files(files)));
        Some(ImportedMessage { posted_at: at, user, text: content.0, with })
    }

    /// The text and the extras, as our Slack API would make them. `files` are attachments that name files.
    fn content(&mut self, record: &Value, files: Vec<Value>, location: &str) -> Option<(Text, Option<Extras>)> {
        let said = text(record, "text");
        let said = if record["subtype"] == "me_message" { format!("_{said}_") } else { said.to_owned() };
        let list = |name: &str| record[name].as_array().map_or(&[][..], Vec::as_slice);
        let mut fields = Map::new();
        fields.insert("text".to_owned(), self.walk.state.cut(said, location).into());
        let kept = list("blocks").iter().filter(|block| has_known_type(block) || !block["type"].is_string());
        fields.insert("blocks".to_owned(), kept.cloned().collect());
        fields.insert("attachments".to_owned(), list("attachments").iter().cloned().chain(files).collect());
        // In the message of a person, `username` only repeats the author. Otherwise it marks the message of a bot.
        if record["user"].is_null() {
            let name = Some(bot_name(record)).filter(|name| !name.is_empty());
            fields.extend(name.map(|name| ("username".to_owned(), name.into())));
        }
        if list("blocks").iter().any(|block| block["type"].is_string() && !has_known_type(block)) {
            self.walk.state.report.lose("block of an unknown type", location);
        }
        let mut parameters = Parameters(fields);
        let mut content = Content::of(&parameters);
        for part in ["blocks", "attachments"] {
            if content.as_ref().is_err_and(|refused| refused.code != "no_text") {
                if parameters.0.remove(part) != Some(json!([])) {
                    self.walk.state.report.lose(&format!("list of {part} that is too long or malformed"), location);
                }
                content = Content::of(&parameters);
            }
        }
        let Content { text, extras } = content.ok()?;
        let text = self.walk.state.ids.translate_ids(&without_tokens(text.as_str()));
        let text = self.walk.state.cut(text, location);
        // Slack adds `rich_text` blocks to every typed message. They only repeat its text.
        // `is_rich` means that the message has more than these blocks. Only then are its extras kept.
        let is_rich = list("blocks").iter().any(|block| block["type"] != "rich_text" && has_known_type(block))
            || parameters.0.get("attachments").is_some_and(|all| !all[0].is_null())
            || parameters.0.contains_key("username");
        let mut extras: Option<Value> =
            if is_rich { extras.and_then(|extras| extras.as_str().parse().ok()) } else { None };
        extras.iter_mut().for_each(|extras| self.walk.state.ids.rewrite(extras));
        let is_kept = |part| {
            parameters.0.get(part).is_none_or(|sent| sent[0].is_null())
                || extras.as_ref().is_some_and(|extras| extras[part].is_array())
        };
        let is_whole = is_kept("blocks") && is_kept("attachments");
        let extras = extras.and_then(|extras| post_options::extras(&extras.to_string()).ok());
        if is_rich && !(is_whole && extras.is_some()) {
            self.walk
                .state
                .report
                .lose("message whose blocks and attachments came as text only, of 40,000 characters at most", location);
        }
        Some((Text::new(&text).ok()?, extras))
    }

    /// Adds the files whose contents can be imported to `uploads`. Returns attachments with links to the others, and the
    /// list of all files. If the message has no text, the attachments also name the uploads and the deleted files.
    fn files(&mut self, record: &Value, posted_at: Timestamp, location: &str) -> (Vec<Value>, Vec<ListedFile>) {
        let mut links = Vec::new();
        let mut listed = Vec::new();
        let mut position = 0;
        let files: Vec<_> = files_of(record).collect();
        let siblings = files.iter().filter(|file| !is_deleted(file)).count();
        // A message needs a text.
        let fallback = |title: &str| text(record, "text").trim().is_empty().then(|| json!({ "fallback": title }));
        for file in files {
            if is_deleted(file) {
                listed.push(ListedFile::Deleted);
                links.extend(fallback("This file was deleted."));
                continue;
            }
            let Some(title) = [text(file, "name"), text(file, "title")].into_iter().find(|name| !name.is_empty())
            else {
                listed.push(ListedFile::Hidden);
                self.walk.state.report.lose(FILE_HIDDEN, location);
                continue;
            };
            let path = self.walk.content_of(file, location);
            let name = FileName::without_direction_marks(&title.replace(['/', '\\'], "-"));
            let bytes = path.as_ref().and_then(|path| self.walk.files.size(path)).or(file["size"].as_u64());
            listed.push(ListedFile::named(name.as_ref().map_or(title, FileName::as_str), bytes));
            match (path, name) {
                (Some(path), Ok(name)) if position < FILES_MAX => {
                    let media_type = text(file, "mimetype").to_owned();
                    self.uploads.push(Upload { posted_at, position, siblings, name, media_type, path });
                    position += 1;
                    links.extend(fallback(title));
                }
                _ => {
                    self.walk.state.report.lose(FILE_LINKED, location);
                    links.push(json!({ "title": title, "title_link": without_tokens(text(file, "url_private")) }));
                }
            }
        }
        if listed.contains(&ListedFile::Deleted) && listed.contains(&ListedFile::Hidden) {
            self.walk.state.report.lose(FILES_UNCLEAR, location);
        }
        listed.truncate(LISTED_FILES_MAX + 1); // A list above the limit is ignored, and removes no file.
        (links, listed)
    }

    /// Thread, edit, reactions, deletion and stars.
    fn details(&mut self, record: &Value, at: Timestamp, kind: &str, location: &str) -> Vec<ImportedDetail> {
        let mut with = Vec::new();
        if let Some(first) = instant(&record["thread_ts"]).filter(|first| *first != at) {
            with.push(ImportedDetail::Reply { first, is_shown: kind == "thread_broadcast" });
        }
        with.extend(instant(&record["edited"]["ts"]).map(ImportedDetail::EditedAt));
        for reaction in record["reactions"].as_array().into_iter().flatten() {
            let users: Vec<_> =
                strings(&reaction["users"]).filter_map(|id| self.walk.state.ids.users.get(id).cloned()).collect();
            let count = reaction["count"].as_u64().unwrap_or(0);
            let unknown = count.saturating_sub(users.len() as u64);
            self.walk.state.report.lose_many("reaction whose user is unknown", location, unknown);
            match names::emoji(text(reaction, "name")) {
                Ok(name) if !users.is_empty() => with.push(ImportedDetail::Reaction(name, users)),
                Ok(_) => {}
                Err(_) => self.walk.state.report.lose("reaction with a name that is not allowed", location),
            }
        }
        with.extend(instant(&record[OURS]["deleted_at"]).map(ImportedDetail::DeletedAt));
        let ours =
            |user| self.walk.state.ids.users.get(&slack::user_id(user)).cloned().or_else(|| UserName::new(user).ok());
        let mut stars: Vec<_> = strings(&record[OURS]["starred_by"]).filter_map(ours).collect();
        if record["is_starred"] == true && record[OURS].is_null() {
            match &self.walk.stars_of {
                Some(user) => stars.push(user.clone()),
                None => self
                    .walk
                    .state
                    .report
                    .lose("star without a user: name the maker of the export with --stars-of", location),
            }
        }
        if !stars.is_empty() {
            with.push(ImportedDetail::Stars(stars));
        }
        if record["pinned_to"].as_array().is_some_and(|pins| !pins.is_empty()) {
            self.walk.state.report.lose("pinned message that came without its pin", location);
        }
        with
    }
}

#[cfg(test)]
mod tests;
