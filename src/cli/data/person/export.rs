//! Writes a zip with all that the cluster holds about one person. It has no message or file of anybody else.
//!
//! A forward therefore contains only the person's own comment, and a delivered reminder is missing because it is the
//! bot's message. `on-call.json` has the person's devices without their URLs, their last test, and their positions in
//! schedules and policies, but not their acknowledgements. `votes.json` leaves out anonymous polls.

use super::on_call;
use crate::cli::common::progress::Phase;
use crate::cli::common::{CommandError, block_on};
use crate::cli::data::backup::Source;
use crate::cli::data::export::{ExportProgress, copy_to, into_file};
use lockstep_actors::engine::Frozen;
use lockstep_actors::files::FileFolder;
use lockstep_api::v1::audit::AuditList;
use lockstep_api::v1::later::{DraftJson, ScheduledJson};
use lockstep_api::v1::sign_in::passkeys::own_passkeys::PasskeyJson;
use lockstep_chat::export::{ExportedConversation, list, own_profile, read};
use lockstep_chat::{
    Act, File as Attached, Note, PAGE_MAX, Profile, Query, ReadDrafts, ReadHistory, ReadPasskeys, ReadScheduledPage,
    ReadVote, UserName,
};
use lockstep_gateway::json::{instant, messages};
use lockstep_gateway::service::audit::Filter;
use lockstep_protocol::storage::kv::TableError;
use lockstep_slack::archive::content::Content;
use lockstep_slack::archive::writer::{ExportError, Progress, walk};
use serde_json::{Value, json};
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

/// File systems allow 255 bytes. The end of a name has the file's type.
const NAME_CHARS_MAX: usize = 60;

struct Archive<'a> {
    kv: Frozen,
    user: &'a UserName,
    zip: ZipWriter<BufWriter<File>>,
    progress: ExportProgress<'a>,
    messages: u64,
    files: Vec<Attached>,
    /// The stars and reactions that the person gave.
    marks: Vec<Value>,
    /// Without those in anonymous polls, because the operator can read the archive.
    votes: Vec<Value>,
}

/// Returns the numbers of messages and of files.
pub fn run(config: &Path, user: &UserName, path: &Path) -> Result<(u64, usize), CommandError> {
    into_file(path, |copy, file, stop| {
        let copied = async {
            let source = Source::freeze(config, Act::PersonExport { user: user.clone() }, false).await?;
            copy_to(copy, &source, Some(user), |place| place.user == *user).await
        };
        let mut installer = block_on(stop.run_until_cancelled(copied)).ok_or(ExportError::Stopped)??;
        let kv = installer.storage.kv_mut().freeze();
        let conversations = [list(&kv, false), list(&kv, true)].into_iter().collect::<Result<Vec<_>, _>>();
        let conversations = conversations.map_err(ExportError::Table)?.concat();
        let progress = ExportProgress { phase: Phase::of("reading conversations", conversations.len()), stop };
        let zip = ZipWriter::new(BufWriter::new(file));
        let archive =
            Archive { kv, user, zip, progress, messages: 0, files: Vec::new(), marks: Vec::new(), votes: Vec::new() };
        Ok(archive.write(&conversations, &installer.storage.kv_mut().files)?)
    })
}

impl Archive<'_> {
    fn write(
        mut self,
        conversations: &[ExportedConversation],
        folder: &FileFolder,
    ) -> Result<(u64, usize), ExportError> {
        self.zip.start_file("messages.jsonl", SimpleFileOptions::default().large_file(true))?;
        conversations.iter().try_for_each(|conversation| self.messages_in(conversation))?;
        for Attached { id, info } in &self.files {
            let Some(content) = Content::of(&self.kv, folder, *id, info.bytes)? else { continue };
            let name = Vec::from_iter(info.name.as_str().replace(['/', '\\', ':'], "-").chars());
            let name = String::from_iter(&name[name.len().saturating_sub(NAME_CHARS_MAX)..]);
            self.zip.start_file(format!("files/{id}-{name}"), SimpleFileOptions::default())?;
            content.write(&mut self.zip, &self.progress)?;
        }
        let joined = conversations.iter().filter(|conversation| conversation.members.contains(self.user));
        let joined = joined.map(|one| json!({ "channel": one.channel.name, "title": one.details.title }));
        let lists = [
            ("account.json", self.account()?),
            ("conversations.json", joined.collect()),
            ("reactions.json", std::mem::take(&mut self.marks).into()),
            ("votes.json", std::mem::take(&mut self.votes).into()),
            ("drafts.json", self.drafts()?),
            ("scheduled.json", self.scheduled()?),
            ("on-call.json", on_call::of(&self.kv, self.user)?),
            ("passkeys.json", self.passkeys()?),
            ("audit.json", self.audit()?),
        ];
        for (name, json) in lists {
            self.zip.start_file(name, SimpleFileOptions::default())?;
            writeln!(self.zip, "{json:#}")?;
        }
        self.zip.finish()?.into_inner().map_err(io::IntoInnerError::into_error)?.sync_all()?;
        Ok((self.messages, self.files.len()))
    }

    fn messages_in(&mut self, conversation: &ExportedConversation) -> Result<(), ExportError> {
        let channel = &conversation.channel.name;
        let query = |page| Query::History(ReadHistory { channel: channel.clone(), page });
        walk(&self.kv, &query, &mut |message, notes| {
            self.progress.go_on()?;
            let mut reactions = Vec::new();
            let is_own = message.user == self.user.as_str();
            for note in notes {
                match note {
                    Note::Reactions(all) => {
                        reactions.extend(all.iter().filter(|one| one.users.contains(self.user)).map(|one| &one.name))
                    }
                    Note::Files(files) if is_own => self.files.extend(files.iter().cloned()),
                    Note::Poll(_) => {
                        let vote = read(&self.kv, &ReadVote { id: message.id, user: self.user.clone() })?;
                        let options = Vec::from_iter(vote.unwrap_or_default().places());
                        if !options.is_empty() {
                            let id = message.id.to_string();
                            self.votes.push(json!({ "channel": channel, "message": id, "options": options }));
                        }
                    }
                    _ => {}
                }
            }
            let is_starred = message.starred_by.contains(self.user);
            if is_starred || !reactions.is_empty() {
                let id = message.id.to_string();
                self.marks
                    .push(json!({ "channel": channel, "message": id, "reactions": reactions, "starred": is_starred }));
            }
            if is_own {
                // Even the copy of the person's own message can quote somebody else.
                let own = Vec::from_iter(notes.iter().filter(|note| !matches!(note, Note::Forward(_))).cloned());
                self.zip.write_all(&messages::line(message, &own).map_err(io::Error::from)?)?;
                self.zip.write_all(b"\n")?;
                self.messages += 1;
            }
            Ok(())
        })?;
        self.progress.conversation_done();
        Ok(())
    }

    /// Also adds the profile picture to the archive.
    fn account(&mut self) -> Result<Value, ExportError> {
        let Some(Profile { account, attributes }) = own_profile(&self.kv, self.user)? else { return Ok(Value::Null) };
        if let Some(Ok(picture)) =
            attributes.picture.map(|id| read(&self.kv, &lockstep_chat::ReadPicture { id })).transpose()?
        {
            let kind = picture.kind.as_str().rsplit('/').next().unwrap_or_default();
            self.zip.start_file(format!("picture.{kind}"), SimpleFileOptions::default())?;
            self.zip.write_all(&picture.content.0)?;
        }
        Ok(json!({
            "handle": account.user,
            "display_name": account.display_name,
            "admin": account.is_admin,
            "disabled": account.is_disabled,
            "added_at": instant(account.added_at),
            "seen_at": account.seen_at.map(instant),
            "email": attributes.email,
            "unconfirmed_email": attributes.new_email,
            "status": attributes.status,
            "quiet_hours": attributes.quiet_hours,
        }))
    }

    fn passkeys(&self) -> Result<Value, TableError> {
        let state = read(&self.kv, &ReadPasskeys::User(self.user.clone()))?.unwrap_or_default();
        Ok(state.passkeys.iter().map(|passkey| json!(PasskeyJson::from(passkey))).collect())
    }

    fn drafts(&self) -> Result<Value, TableError> {
        let mut all = Vec::new();
        let mut next = ReadDrafts { user: self.user.clone(), after: None };
        while let Ok(page) = read(&self.kv, &next)? {
            all.extend(page.drafts.iter().map(|draft| json!(DraftJson::from(draft))));
            if !page.has_more {
                break;
            }
            let Some(last) = page.drafts.last() else { break };
            next.after = Some(last.place.clone());
        }
        Ok(all.into())
    }

    fn scheduled(&self) -> Result<Value, TableError> {
        let mut all = Vec::new();
        let mut next = ReadScheduledPage { user: self.user.clone(), limit: PAGE_MAX, after: None };
        while let Ok(page) = read(&self.kv, &next)? {
            all.extend(page.all.iter().filter_map(ScheduledJson::of).map(|one| json!(one)));
            if !page.has_more {
                break;
            }
            let Some(last) = page.all.last() else { break };
            next.after = Some(last.id);
        }
        Ok(all.into())
    }

    fn audit(&self) -> Result<Value, TableError> {
        let filter = Filter { user: Some(self.user.clone()), ..Filter::default() };
        let none = || lockstep_chat::AuditPage { entries: Vec::new(), has_more: false };
        let page = async |page| Ok::<_, TableError>(read(&self.kv, &page)?.unwrap_or_else(|_| none()));
        let found = block_on(filter.find(None, usize::MAX, usize::MAX, page))?;
        Ok(json!(AuditList::from(&found).entries))
    }
}
