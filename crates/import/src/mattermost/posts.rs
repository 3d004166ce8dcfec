//! The second pass: converts the posts of one conversation into messages, files and marks.

use super::input::locate;
use super::order::Entry;
use super::records::{Post, instant, parse};
use super::survey::Address;
use super::{BulkExport, Known, WORKSPACE, emoji, text};
use crate::steps::{Batch, Step, Steps, Upload};
use lockstep_chat::{
    ChannelName, Emoji, FILES_MAX, FileName, IMPORT_ITEMS_MAX, Import, ImportMarks, ImportedDetail, ImportedMark,
    ImportedMessage, LISTED_FILES_MAX, ListedFile, MimeType, Text, Timestamp, UserName,
};
use lockstep_parse::file_type::{BYTES, or_by_name};
use lockstep_parse::json_guard::{has_reserved_key, tree_bytes};
use lockstep_parse::markdown::escaped;
use lockstep_parse::slack::content::Content;
use lockstep_parse::slack::parameters::Parameters;
use serde_json::{Map, Value, json};
use std::collections::{BTreeMap, BTreeSet};
use std::mem::take;
use std::sync::atomic::Ordering;

/// Far more than the cards and the text of a message can have here.
const PROPS_BYTES_MAX: usize = 512 << 10;
const PROPS_TREE_BYTES_MAX: usize = 8 << 20;
/// The most files and marks that wait for the end of their conversation.
const WAITING_MAX: usize = 20_000;
const TITLE_CHARS_MAX: usize = 1_000;
/// The id of the account whose stars are the pins. No user's id has this form.
const PINS: &str = "pins";
const UNLISTED: &str = "post of a conversation that is left out or not listed";
const UNREAD: &str = "post that the temporary file has lost: check the disk of TMPDIR, and import again";
const FILE_MISSING: &str = "file that the export lacks: its message names it, and a later import can add it";
const FILE_UNFIT: &str = "file that is empty, too large, badly named or one too many: its message names it";
const CARDS_UNFIT: &str = "message whose cards are too large or malformed: it came as text only";

impl BulkExport {
    pub(super) fn send_posts(&mut self, index: usize, send: Steps<'_>) -> Option<()> {
        let conversation = &self.survey.conversations[index];
        let channel = self.state.ids.channels.get(&conversation.id).cloned().ok_or(UNLISTED);
        let found = channel.and_then(|channel| Ok((channel, self.survey.ordered(index).map_err(|_| UNREAD)?)));
        let team = match &conversation.address {
            Address::Channel { team, .. } => Some(team.clone()),
            Address::Direct(_) if self.has_several_teams => None,
            Address::Direct(_) => self.survey.teams.keys().next().cloned(),
        };

        match found {
            Ok((channel, entries)) => {
                let reader = Reader { export: self, team, uploads: Vec::new(), pins: Vec::new(), saved: Vec::new() };
                reader.run(&channel, &entries, send)
            }
            Err(reason) => {
                let count = conversation.posts as u64;
                self.state.report.left_out += count;
                self.state.report.lose_many(reason, &conversation.id, count);
                self.state.done.fetch_add(count, Ordering::Relaxed);
                Some(())
            }
        }
    }
}

struct Reader<'a> {
    export: &'a mut BulkExport,
    team: Option<String>,
    uploads: Vec<Upload>,
    pins: Vec<(Timestamp, UserName)>,
    saved: Vec<(Timestamp, UserName)>,
}

impl Reader<'_> {
    fn run(mut self, channel: &ChannelName, entries: &[Entry], send: Steps<'_>) -> Option<()> {
        let mut batch = Batch::default();
        for entry in entries {
            let location = format!("line {}", entry.head.line);
            let message = self.message(entry, &location);
            let state = &mut self.export.state;
            state.done.fetch_add(1, Ordering::Relaxed);
            if !state.people.new.is_empty() {
                send(Step::People(take(&mut state.people.new)))?;
            }

            match message {
                Ok(message) => {
                    state.report.cover(entry.posted_at);
                    if let Some(messages) = batch.add(message) {
                        send(Step::Messages(Import { channel: channel.clone(), messages }))?;
                    }
                }
                Err(reason) => state.report.leave_out(reason, &location),
            }

            if self.uploads.len() + self.saved.len() >= WAITING_MAX {
                self.flush(channel, take(&mut batch), send)?;
            }
        }
        self.flush(channel, batch, send)
    }

    /// Sends the waiting messages, and then their files and marks.
    fn flush(&mut self, channel: &ChannelName, batch: Batch, send: Steps<'_>) -> Option<()> {
        if let Some(messages) = batch.finish() {
            send(Step::Messages(Import { channel: channel.clone(), messages }))?;
        }

        for upload in take(&mut self.uploads) {
            if let Some(step) = upload.step(channel, &mut self.export.files, &mut self.export.state.report) {
                send(step)?;
            }
        }
        for (kind, all) in [(ImportedMark::Star, take(&mut self.pins)), (ImportedMark::Saved, take(&mut self.saved))] {
            for marks in all.chunks(IMPORT_ITEMS_MAX) {
                send(Step::Marks(ImportMarks { channel: channel.clone(), kind, marks: marks.into() }))?;
            }
        }
        Some(())
    }

    fn lose(&mut self, reason: &str, location: &str) {
        self.export.state.report.lose(reason, location);
    }

    /// An error is the reason why the post is left out.
    fn message(&mut self, entry: &Entry, location: &str) -> Result<ImportedMessage, &'static str> {
        let json = self.export.survey.spool.read(&entry.range).map_err(|_| UNREAD)?;
        let post: Post = parse(std::str::from_utf8(&json).map_err(|_| UNREAD)?).map_err(|_| UNREAD)?;
        let posted_at = entry.posted_at;
        let user = self.export.account_or_stand_in(entry.head.author, location).ok_or("message without an author")?;

        let earlier_uploads = self.uploads.len();
        let (file_cards, files) = self.files(&post, posted_at, location);
        let uploads = self.uploads.len() - earlier_uploads;
        let Some(Content { text, extras }) = self.content(&post, file_cards, location) else {
            let start = if post.replies.is_empty() { None } else { self.export.state.deleted(posted_at) };
            let start = start.ok_or("message without a text")?;
            self.lose("thread whose first message has no text: the replies follow a deleted one", location);
            return Ok(start);
        };

        let mut with = Vec::new();
        with.extend(entry.head.is_reply.then_some(ImportedDetail::Reply { first: entry.first, is_shown: false }));
        with.extend(instant(post.edit_at).map(ImportedDetail::EditedAt));
        with.extend(self.reactions(&post, location));
        with.extend(self.marks(&post, posted_at, location));
        with.extend(extras.map(ImportedDetail::Extras));
        with.extend((!files.is_empty()).then_some(ImportedDetail::Files(files)));
        with.extend((uploads > 0).then_some(ImportedDetail::Uploads(uploads)));
        Ok(ImportedMessage { posted_at, user, text, with })
    }

    fn props(&mut self, post: &Post, location: &str) -> Map<String, Value> {
        let Some(props) = &post.props else { return Map::new() };
        let json = props.get();
        if json.len() > PROPS_BYTES_MAX || tree_bytes(json) > PROPS_TREE_BYTES_MAX || has_reserved_key(json) {
            self.lose(CARDS_UNFIT, location);
            return Map::new();
        }
        parse(json).unwrap_or_default()
    }

    /// The text and the extras, as a webhook would make them.
    fn content(&mut self, post: &Post, file_cards: Vec<Value>, location: &str) -> Option<Content> {
        let mut props = self.props(post, location);
        let known = Known { export: &*self.export, team: self.team.as_deref() };
        let mut cards = if let Some(Value::Array(all)) = props.remove("attachments") { all } else { Vec::new() };
        cards.retain(Value::is_object);
        for card in &mut cards {
            // A button calls a program of the old server, and may hold its secret.
            if let Some(fields) = card.as_object_mut() {
                fields.retain(|name, value| name != "actions" && !value.is_null() && value.as_str() != Some(""));
            }
            text::convert_card(card, &known);
        }
        cards.extend(file_cards);

        let said = text::converted(&post.message, &known);
        let said = self.export.state.cut(said, location);
        let plain = if said.trim().is_empty() {
            None
        } else {
            Text::new(&said).ok().map(|text| Content { text, extras: None })
        };
        let is_set =
            |flag: &str| props.get(flag).is_some_and(|value| *value == "true" || value.as_bool() == Some(true));
        let name = props.get("override_username").and_then(Value::as_str);
        let name = name.filter(|name| !name.is_empty() && (is_set("from_webhook") || is_set("from_bot")));
        if cards.is_empty() && name.is_none() {
            return plain;
        }

        let has_cards = !cards.is_empty();
        let mut fields = Map::new();
        fields.insert("text".to_owned(), said.into());
        fields.insert("attachments".to_owned(), cards.into());
        fields.extend(name.map(|name| ("username".to_owned(), name.into())));
        let content = Content::of(&Parameters(fields)).ok();
        let extras = content.as_ref().and_then(|content| content.extras.as_ref());
        if has_cards && extras.is_none_or(|extras| !extras.as_str().contains("\"attachments\":[")) {
            self.lose(CARDS_UNFIT, location);
        }
        content.or(plain)
    }

    /// Adds the files with contents to `uploads`. Returns cards that name the others, and the list of all files.
    fn files(&mut self, post: &Post, posted_at: Timestamp, location: &str) -> (Vec<Value>, Vec<ListedFile>) {
        let mut cards = Vec::new();
        let mut listed = Vec::new();
        let mut position = 0;
        let siblings = post.attachments.len();
        let sizes = 1..=self.export.state.content_bytes_max();
        self.export.state.report.lose_many(FILE_UNFIT, location, siblings.saturating_sub(LISTED_FILES_MAX) as u64);

        for file in post.attachments.iter().take(LISTED_FILES_MAX) {
            let title = file.path.rsplit(['/', '\\']).next().unwrap_or_default();
            let title = title.char_indices().nth(TITLE_CHARS_MAX).map_or(title, |(end, _)| &title[..end]);
            let name = FileName::without_direction_marks(title);
            let found = locate(&self.export.files, &file.path);
            let reason = if found.is_some() { FILE_UNFIT } else { FILE_MISSING };
            listed.push(ListedFile::named(
                name.as_ref().map_or(title, FileName::as_str),
                found.as_ref().map(|one| one.1),
            ));

            let fitting = found.filter(|(_, bytes)| sizes.contains(bytes) && position < FILES_MAX);
            let Some(((path, _), name)) = fitting.zip(name.ok()) else {
                self.lose(reason, location);
                cards.push(json!({ "title": escaped(title) }));
                continue;
            };

            // A message needs a text.
            if post.message.trim().is_empty() {
                cards.push(json!({ "fallback": escaped(title) }));
            }
            let media_type =
                MimeType::new(BYTES).map(|kind| or_by_name(kind, title).as_str().to_owned()).unwrap_or_default();
            self.uploads.push(Upload { posted_at, position, siblings, name, media_type, path });
            position += 1;
        }
        (cards, listed)
    }

    fn reactions(&mut self, post: &Post, location: &str) -> Vec<ImportedDetail> {
        let mut all = BTreeMap::<Emoji, BTreeSet<UserName>>::new();
        for reaction in &post.reactions {
            match (emoji::reaction(&reaction.emoji_name), self.export.account(&reaction.user).cloned()) {
                (Some(name), Some(user)) => {
                    all.entry(name).or_default().insert(user);
                }
                (None, _) => self.lose("reaction with a name that is not allowed", location),
                (_, None) => self.lose("reaction whose user is unknown", location),
            }
        }
        all.into_iter().map(|(name, users)| ImportedDetail::Reaction(name, Vec::from_iter(users))).collect()
    }

    /// Records a post's saves and its pin. Returns the star that stands for the pin, to be sent with a new message.
    /// A message from an earlier import gets the star from `pins`.
    fn marks(&mut self, post: &Post, posted_at: Timestamp, location: &str) -> Option<ImportedDetail> {
        for name in &post.flagged_by {
            match self.export.account(name).cloned() {
                Some(user) => self.saved.push((posted_at, user)),
                None => self.lose("saved message whose user is unknown", location),
            }
        }
        if !post.is_pinned {
            return None;
        }

        let state = &mut self.export.state;
        let known = state.ids.users.get(PINS).cloned();
        let user = known.or_else(|| state.add_stand_in(PINS, PINS, (WORKSPACE, "Pinned in Mattermost")))?;
        self.pins.push((posted_at, user.clone()));
        Some(ImportedDetail::Stars(vec![user]))
    }
}
