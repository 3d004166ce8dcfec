//! Writes an archive in the form of Slack's export.
//!
//! Other importers need the replies listed at each thread, a creator for each channel, and every user in `users.json`.
//! Data without a place in Slack's form stands under the key `lockstep`, for our own import. The archive omits
//! some data, such as deleted messages without replies, and the retention of channels.
//!
//! No public function is generic: it would be compiled in the program, which the profile `release` does not optimise.

use super::content::Content;
use crate::methods::json::{Renderer, user};
use crate::methods::view::{View, referred};
use lockstep_actors::files::FileFolder;
use lockstep_chat::export::{self, ExportedConversation, SourceIds};
use lockstep_chat::{
    ChannelName, File as Attached, Note, PAGE_MAX, Page, Query, ReadBookmarks, ReadHistory, ReadReferences,
    ReadReplies, Referred, TypedRead, UserName, is_deleted, slack,
};
use lockstep_gateway::json::polls::PollJson;
use lockstep_parse::instants::DAY_US;
use lockstep_parse::slack::archive::{self, LISTS, OURS, UPLOADS};
use lockstep_parse::slack::content::current;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::page::MessageRef;
use lockstep_protocol::storage::kv::{ReadKv, TableError};
use lockstep_text::{fold, people_in_angles, without_accents};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io::{self, BufWriter, Write};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

/// Importers read a day file whole. A larger day continues in the next date's file. Importers take a message's time
/// from its `ts`, not from the file name.
const DAY_BYTES_MAX: usize = 8 << 20;
/// The usual level 6 takes twice the time.
const DAY_LEVEL: i64 = 2;

/// Why an archive could not be written.
#[derive(Debug, thiserror::Error)]
pub enum ExportError {
    #[error("the file cannot be written: {0}")]
    File(#[from] io::Error),
    #[error(transparent)]
    Table(#[from] TableError),
    #[error("the export was stopped")]
    Stopped,
}

/// The caller's side of a long export.
pub trait Progress {
    fn conversation_done(&self);
    /// Asked before each message and file. An error ends the export.
    fn go_on(&self) -> Result<(), ExportError>;
}

impl From<zip::result::ZipError> for ExportError {
    fn from(error: zip::result::ZipError) -> Self {
        Self::File(error.into())
    }
}

pub struct Writer<'k> {
    kv: &'k dyn ReadKv,
    /// The bytes of the files that lie beside the store.
    files: &'k FileFolder,
    progress: &'k dyn Progress,
    zip: ZipWriter<BufWriter<File>>,
    /// The users that the archive names so far.
    users: BTreeSet<UserName>,
    /// It keeps the accounts and channels that it has read for earlier messages.
    view: View<'k>,
    pub messages: u64,
}

/// The messages of one day, and all threads of the channel so far.
struct Channel<'c> {
    folder: &'c str,
    /// The date of the current file, in days since 1970. It only grows, because file names in a zip must be unique.
    day: u64,
    /// The JSON list of this day, without its end.
    messages: Vec<u8>,
    source_ids: SourceIds<'c>,
    /// The `ts` and the author of the first message of each thread, by its id.
    threads: BTreeMap<Timestamp, (Timestamp, Option<UserName>)>,
}

/// A free folder for a private channel, in ASCII, because some importers fail on other names. None if no letter is left.
fn folder_of(title: &str, taken: &mut BTreeSet<String>) -> Option<String> {
    let folded = fold(title);
    let plain = without_accents(&folded);
    let words = plain.split(|sign: char| !sign.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    let name = Some(format!("{:.70}", Vec::from_iter(words).join("-"))).filter(|name| !name.is_empty())?;
    let numbered = (2..u32::MAX).map(|number| format!("{name}-{number}"));
    std::iter::once(name.clone()).chain(numbered).find(|name| taken.insert(name.clone()))
}

type Visitor<'v> = &'v mut dyn FnMut(MessageRef<'_>, &[Note]) -> Result<(), ExportError>;

/// Visits each message on all pages of `query`, oldest first.
pub fn walk(kv: &dyn ReadKv, query: &dyn Fn(Page) -> Query, visit: Visitor<'_>) -> Result<(), ExportError> {
    let mut page = Page { limit: PAGE_MAX, before: None, after: None, ascending: true };
    loop {
        let Ok(found) = export::query(kv, &query(page))? else { return Ok(()) };
        let Some(found) = ReadHistory::decode(found) else { return Ok(()) };
        for message in found.messages.iter() {
            let mut notes = found.notes_of(message.id).to_vec();
            if let Some(note) = notes.iter_mut().find(|note| matches!(note, Note::Reactions(_))) {
                *note = Note::Reactions(export::reactions(kv, (message.channel, message.id))?);
            }
            visit(message, &notes)?;
        }
        match found.next() {
            Some(last) => page = page.beyond(last),
            None => return Ok(()),
        }
    }
}

impl<'k> Writer<'k> {
    /// `me` is the caller for whom messages are shown, and `url` that of a gateway, for the links to files.
    pub fn new(
        kv: &'k dyn ReadKv,
        files: &'k FileFolder,
        file: File,
        (me, url): (&'k UserName, &'k str),
        progress: &'k dyn Progress,
    ) -> Self {
        Self {
            kv,
            files,
            progress,
            zip: ZipWriter::new(BufWriter::new(file)),
            users: BTreeSet::new(),
            view: View { renderer: Renderer { me, url }, known: Box::default(), is_exact: true },
            messages: 0,
        }
    }

    fn put(&mut self, path: &str, json: &impl serde::Serialize) -> Result<(), ExportError> {
        self.zip.start_file(path, SimpleFileOptions::default())?;
        serde_json::to_writer_pretty(&mut self.zip, json).map_err(io::Error::from)?;
        Ok(())
    }

    /// Writes these channels with their messages, and then the lists. Returns the number of messages.
    pub fn write(mut self, channels: &[ExportedConversation]) -> Result<u64, ExportError> {
        let exported_at = lockstep_actors::wall_clock::now().to_string();
        let mut lists = BTreeMap::from(LISTS.map(|name| (name, Vec::new())));
        lists.insert("integration_logs.json", Vec::new());
        let mut taken = channels.iter().map(|one| one.channel.name.as_str().to_lowercase()).collect();
        for ExportedConversation { channel, details, attributes, members } in channels {
            self.users.extend(members.iter().cloned().chain([channel.created_by.clone()]));
            let mut json = Renderer { url: "", ..self.view.renderer }.channel(channel, details, attributes, members);
            let ids: Vec<_> = members.iter().map(|member| slack::user_id(member.as_str())).collect();
            json["members"] = json!(ids);
            let list = match (channel.name.is_private(attributes), json["is_im"] == true, json["is_mpim"] == true) {
                (false, ..) => "channels.json",
                (_, true, _) => "dms.json",
                (.., true) => "mpims.json",
                _ => "groups.json",
            };
            let title =
                if list == "groups.json" && channel.name.is_generated() { details.title.as_ref() } else { None };
            let folder = title
                .and_then(|title| folder_of(title.as_str(), &mut taken))
                .unwrap_or_else(|| channel.name.to_string());
            json["name"] = json!(folder);
            json[OURS] = json!({ "created_at": channel.created_at.to_string(), "title": details.title, "exported_at": exported_at });
            let bookmarks =
                export::read(self.kv, &ReadBookmarks { channel: channel.name.clone() })?.unwrap_or_default();
            if !bookmarks.is_empty() {
                json[OURS]["bookmarks"] =
                    bookmarks.iter().map(|one| json!({ "title": one.title, "url": one.url })).collect();
            }
            json.as_object_mut().map(|fields| fields.remove("user")); // It depends on the caller.
            self.channel(&channel.name, &folder)?;
            lists.entry(list).or_default().push(json);
            self.progress.conversation_done();
        }
        for (path, list) in &lists {
            self.put(path, list)?;
        }
        let users = self.users.iter().map(|name| {
            let profile = export::profile(self.kv, name)?;
            let mut json = user(name, profile.as_ref());
            // The same handle has the same id in every cluster. So the time of its creation identifies an account.
            json[OURS] = json!({ "added_at": profile.map(|profile| profile.account.added_at.to_string()) });
            Ok(json)
        });
        self.put("users.json", &users.collect::<Result<Vec<_>, TableError>>()?)?;
        self.zip.finish()?.into_inner().map_err(io::IntoInnerError::into_error)?.sync_all()?;
        Ok(self.messages)
    }

    fn channel(&mut self, name: &ChannelName, folder: &str) -> Result<(), ExportError> {
        let source_ids = SourceIds::new(name);
        let mut channel = Channel { folder, day: 0, messages: Vec::new(), source_ids, threads: BTreeMap::new() };
        let kv = self.kv;
        walk(kv, &|page| Query::History(ReadHistory { channel: name.clone(), page }), &mut |message, notes| {
            self.message(&mut channel, message, notes)
        })?;
        self.end_day(&mut channel)
    }

    fn end_day(&mut self, channel: &mut Channel<'_>) -> Result<(), ExportError> {
        if channel.messages.is_empty() {
            return Ok(());
        }
        let day = lockstep_gateway::json::instant(Timestamp(channel.day * DAY_US));
        let options = SimpleFileOptions::default().compression_level(Some(DAY_LEVEL));
        self.zip.start_file(format!("{}/{day:.10}.json", channel.folder), options)?;
        channel.messages.extend(b"\n]\n");
        Ok(self.zip.write_all(&std::mem::take(&mut channel.messages))?)
    }

    /// Gives the view all that a message refers to. The archive has no `root`, so a thread needs only its author.
    fn read_references(&mut self, channel: &Channel<'_>, mut wanted: Referred) -> Result<(), ExportError> {
        let known = &mut *self.view.known;
        let author_of = |first: &Timestamp| Some((*first, (channel.threads.get(first)?.1.clone()?, String::new())));
        known.roots = wanted.roots.iter().filter_map(author_of).collect();

        wanted.repliers.clear();
        wanted.roots.retain(|first| !known.roots.contains_key(first));
        wanted.users.retain(|user| !known.users.contains_key(user));
        wanted.channels.retain(|name| !known.channels.contains_key(name));
        if wanted != Referred::default() {
            let found = export::read(self.kv, &ReadReferences(wanted.into()))?.unwrap_or_default();
            known.users.extend(found.users);
            known.channels.extend(found.channels);
            known.roots.extend(found.roots);
        }
        Ok(())
    }

    /// A message as a bot sees it. A `root` would have the wrong `ts` after an import, and stars have their own field.
    fn shown(&self, message: MessageRef<'_>, notes: &[Note]) -> Option<Value> {
        let mut json = self.view.message(message, notes);
        if let Some(Value::Object(fields)) = &mut json {
            fields.retain(|name, _| name != "root" && name != "pinned_to");
        }
        json
    }

    fn message(
        &mut self,
        channel: &mut Channel<'_>,
        message: MessageRef<'_>,
        notes: &[Note],
    ) -> Result<(), ExportError> {
        self.progress.go_on()?;
        // An imported or moved message keeps the `ts` of its source.
        let ts = channel.source_ids.of_next(self.kv, message.id, notes)?.unwrap_or(message.id);
        self.read_references(channel, referred([(message, notes)]))?;
        let Some(mut json) = self.shown(message, notes) else { return Ok(()) };

        if ts.0 / DAY_US > channel.day || channel.messages.len() > DAY_BYTES_MAX {
            self.end_day(channel)?;
            channel.day = (ts.0 / DAY_US).max(channel.day + 1);
        }
        json[OURS] = json!({ "id": message.id.to_string(), "starred_by": message.starred_by });
        if json["text"] != message.text {
            json[OURS]["text"] = json!(message.text);
        }
        let mentioned = people_in_angles(message.text)
            .chain(people_in_angles(archive::text(&json, "text")))
            .filter_map(|handle| UserName::new(&handle).ok());
        self.users.extend(message.starred_by.iter().cloned().chain(mentioned));
        json["ts"] = json!(ts.to_string());
        self.users.extend(UserName::new(message.user));
        for note in notes {
            match note {
                Note::Thread { first, is_shown } => {
                    json["thread_ts"] = json!(channel.threads.get(first).map_or(*first, |(ts, _)| *ts).to_string());
                    if *is_shown {
                        json["subtype"] = json!("thread_broadcast");
                    }
                }
                Note::Replies { .. } => {
                    channel.threads.insert(message.id, (ts, UserName::new(message.user).ok()));
                    self.list_replies(&mut json, &channel.source_ids, message.id, ts)?;
                }
                Note::Reactions(all) => self.users.extend(all.iter().flat_map(|reaction| reaction.users.clone())),
                Note::DeletedAt(at) => json[OURS]["deleted_at"] = json!(at.to_string()),
                // An edit by release 2 left the old text in the extras.
                Note::Extras(extras) if notes.iter().any(|note| matches!(note, Note::EditedAt(_))) => {
                    let kept = Some(current(extras, message.text)).filter(|kept| !kept.is_empty());
                    json[OURS]["extras"] = json!(kept.map(|kept| Value::Object(kept).to_string()));
                }
                Note::Extras(extras) => json[OURS]["extras"] = json!(extras),
                Note::Poll(poll) => json[OURS]["poll"] = json!(PollJson::from(&**poll)),
                Note::Files(files) => self.contents(files, &json["files"])?,
                Note::PostedAt(_) | Note::EditedAt(_) | Note::HasExtras | Note::HasReactions | Note::MovedFrom(_) => {}
                Note::HasForward | Note::Forward(_) | Note::Preview(_) | Note::NoPreview => {} // They are attachments.
                Note::Call(_) | Note::Alert(_) => {} // Its text says that there was one.
                Note::Via(_) | Note::Growing(_) | Note::Streamed(..) | Note::DeletedReplies { .. } => {}
            }
        }
        self.messages += 1;
        channel.messages.extend(if channel.messages.is_empty() { b"[\n" } else { b",\n" });
        Ok(serde_json::to_writer(&mut channel.messages, &json).map_err(io::Error::from)?)
    }

    /// Writes the contents of a message's files. `shown` lists them with Slack's ids.
    fn contents(&mut self, files: &[Attached], shown: &Value) -> Result<(), ExportError> {
        for (position, Attached { id, info }) in files.iter().enumerate() {
            self.progress.go_on()?;
            if let Some(content) = Content::of(self.kv, self.files, *id, info.bytes)? {
                let name = info.name.as_str().replace(|sign: char| !sign.is_ascii_alphanumeric() && sign != '.', "-");
                // File systems allow 255 bytes, and the prefix needs some. The end of a name has the file's type.
                let name = &name[name.len().saturating_sub(200)..];
                // Importers take the name from the message. The prefix keeps a `channels.json` from looking like a
                // list.
                let path = format!("{UPLOADS}/{}/file-{name}", archive::text(&shown[position], "id"));
                self.zip.start_file(path, SimpleFileOptions::default())?;
                content.write(&mut self.zip, self.progress)?;
            }
        }
        Ok(())
    }

    /// Some readers lose replies that the first message does not list.
    fn list_replies(
        &mut self,
        json: &mut Value,
        source_ids: &SourceIds<'_>,
        id: Timestamp,
        ts: Timestamp,
    ) -> Result<(), ExportError> {
        let mut replies = Vec::new();
        let mut users = BTreeSet::new();
        let mut latest = ts;
        let kv = self.kv;
        walk(kv, &|page| Query::Replies(ReadReplies { id, page }), &mut |reply, notes| {
            if is_deleted(notes) {
                return Ok(());
            }
            latest = source_ids.of(kv, reply.id, notes)?.unwrap_or(reply.id);
            let user = slack::user_id(reply.user);
            replies.push(json!({ "user": user, "ts": latest.to_string() }));
            users.insert(user);
            Ok(())
        })?;
        json["thread_ts"] = json!(ts.to_string());
        json["reply_count"] = json!(replies.len());
        json["reply_users_count"] = json!(users.len());
        json["reply_users"] = json!(users);
        json["replies"] = json!(replies);
        json["latest_reply"] = json!(latest.to_string());
        Ok(())
    }
}

/// Writes the messages of these channels as lines of JSON, each as our own API shows it.
pub fn lines(
    kv: &dyn ReadKv,
    file: File,
    channels: &[ExportedConversation],
    progress: &dyn Progress,
) -> Result<u64, ExportError> {
    let mut out = BufWriter::new(file);
    let mut count = 0;
    for ExportedConversation { channel, .. } in channels {
        let query = |page| Query::History(ReadHistory { channel: channel.name.clone(), page });
        walk(kv, &query, &mut |message, notes| {
            progress.go_on()?;
            out.write_all(&lockstep_gateway::json::messages::line(message, notes).map_err(io::Error::from)?)?;
            out.write_all(b"\n")?;
            count += 1;
            Ok(())
        })?;
        progress.conversation_done();
    }
    out.into_inner().map_err(io::IntoInnerError::into_error)?.sync_all()?;
    Ok(count)
}
