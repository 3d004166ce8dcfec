//! The report of an import: the counts, and every loss with its reason.

mod program;

pub use program::Program;

use lockstep_chat::{Difference, ImportedDetail, ImportedMessage, Timestamp, UserName};
use lockstep_parse::instants::instant;
use serde::{Serialize, Serializer};
use std::collections::BTreeMap;

/// The most lines of one kind on the screen.
const SHOWN_MAX: usize = 20;
/// The most locations that are kept for one reason.
const PLACES_MAX: usize = 1_000;
/// A location can quote the archive.
const PLACE_CHARS_MAX: usize = 2_000;

/// Things that were left out or changed for one reason.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Loss {
    pub count: u64,
    pub places: Vec<String>,
}

/// The confirmed address of an account, and the address of the person who would get it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Addresses {
    pub here: String,
    #[serde(rename = "slack")]
    pub there: String,
}

impl Addresses {
    pub fn are_equal(&self) -> bool {
        self.here.eq_ignore_ascii_case(&self.there)
    }

    fn describe(&self, program: Program) -> String {
        let [here, there] = [&self.here, &self.there].map(|one| if one.is_empty() { "no valid address" } else { one });
        if self.are_equal() {
            format!(" (both have {here})")
        } else {
            format!(" ({here} here, but {there} at {program})")
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    #[serde(skip)]
    pub program: Program,
    pub workspace: String,
    #[serde(serialize_with = "as_instant")]
    pub oldest: Option<Timestamp>,
    #[serde(serialize_with = "as_instant")]
    pub newest: Option<Timestamp>,
    /// Records of messages, without those in `events`. `read + made = new + known + left_out`.
    pub read: u64,
    /// Placeholders for missing first messages of threads.
    pub made: u64,
    pub new: u64,
    /// Messages whose channel and `ts` were already imported.
    pub known: u64,
    pub left_out: u64,
    /// This count and the next four cover only what the import writes, in new and in known messages.
    pub replies: u64,
    pub edits: u64,
    /// Known messages that the archive shows as deleted.
    pub deletions: u64,
    pub reactions: u64,
    pub stars: u64,
    /// Files with their contents.
    pub files: u64,
    /// Files of earlier imports that are removed, because the source has deleted them.
    pub deleted_files: u64,
    /// This count and the next two cover what the import writes. A preview also counts known marks and emoji.
    #[serde(skip_serializing_if = "is_zero")]
    pub saved: u64,
    #[serde(skip_serializing_if = "is_zero")]
    pub pictures: u64,
    #[serde(skip_serializing_if = "is_zero")]
    pub emoji: u64,
    /// The number of skipped lines of each unknown kind.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub unknown_lines: BTreeMap<String, u64>,
    /// Records that are no messages, such as joins. In a conversation that is left out, they count as `left_out`.
    pub events: u64,
    pub users: u64,
    /// Handles that had an account before. These accounts get the messages and memberships of the archive's users.
    pub known_users: Vec<String>,
    /// Those of `known_users` that this import gives to a person for the first time, as the operator has confirmed.
    pub matched_users: Vec<String>,
    /// Handles of accounts that may belong to somebody else. The import stops until the operator decides.
    pub taken_handles: Vec<String>,
    /// Like `taken_handles`, for accounts that look as if an earlier release had imported them.
    pub earlier_handles: Vec<String>,
    /// For the accounts in the last three lists, where both sides have an address.
    pub addresses: BTreeMap<String, Addresses>,
    /// Existing accounts that the import disables.
    pub disabled_users: Vec<String>,
    pub guests: Vec<String>,
    /// Whether the cluster can have guests. Otherwise their accounts are disabled.
    #[serde(skip)]
    pub has_guests: bool,
    /// The admins and owners at the source.
    pub admins: Vec<String>,
    pub channels: u64,
    /// Private channels and direct conversations among `channels`.
    pub private: u64,
    pub losses: BTreeMap<String, Loss>,
    /// Channels and users that have another name here.
    pub renamed: BTreeMap<String, String>,
    /// Channels whose names are in use here, with the names that they get instead.
    pub taken_channels: BTreeMap<String, String>,
    /// Changes of the readers of conversations that were imported before.
    pub changes: Vec<String>,
    /// Things that the operator should check.
    pub notes: Vec<String>,
}

/// The kind of run that a report describes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    Import,
    Preview,
    PreviewWithoutCluster,
}

fn is_zero(count: &u64) -> bool {
    *count == 0
}

fn as_instant<S: Serializer>(at: &Option<Timestamp>, serializer: S) -> Result<S::Ok, S::Error> {
    at.map(instant).serialize(serializer)
}

impl Report {
    /// Notes a loss at this location in the archive.
    pub fn lose(&mut self, reason: &str, place: &str) {
        self.lose_many(reason, place, 1);
    }

    pub fn lose_many(&mut self, reason: &str, place: &str, count: u64) {
        if count > 0 {
            let loss = self.losses.entry(reason.to_owned()).or_default();
            loss.count = loss.count.saturating_add(count); // The archive can claim any number.
            loss.places.extend((loss.places.len() < PLACES_MAX).then(|| format!("{place:.PLACE_CHARS_MAX$}")));
        }
    }

    /// Notes the loss of a whole message.
    pub fn leave_out(&mut self, reason: &str, place: &str) {
        self.left_out += 1;
        self.lose(reason, place);
    }

    /// Widens the archive's span of time to this message.
    pub fn cover(&mut self, posted_at: Timestamp) {
        self.oldest = Some(self.oldest.map_or(posted_at, |oldest| oldest.min(posted_at)));
        self.newest = self.newest.max(Some(posted_at));
    }

    /// Counts a message, and those of its parts that are written.
    pub fn count(&mut self, ImportedMessage { with, .. }: &ImportedMessage, difference: Difference) {
        match difference {
            Difference::New | Difference::Emptied => self.count_new(with),
            Difference::Same => self.known += 1,
            Difference::Changed { has_new_text, reactions, deleted_files } => {
                let is_deleted = with.iter().any(|part| matches!(part, ImportedDetail::DeletedAt(_)));
                *(if is_deleted { &mut self.deletions } else { &mut self.edits }) += u64::from(has_new_text);
                self.reactions += u64::from(reactions);
                self.deleted_files += u64::from(deleted_files);
                self.known += 1;
            }
        }
    }

    fn count_new(&mut self, with: &[ImportedDetail]) {
        self.new += 1;
        for with in with {
            match with {
                ImportedDetail::Reply { .. } => self.replies += 1,
                ImportedDetail::EditedAt(_) => self.edits += 1,
                ImportedDetail::Reaction(_, users) => self.reactions += users.len() as u64,
                ImportedDetail::Stars(users) => self.stars += users.len() as u64,
                ImportedDetail::DeletedAt(_) | ImportedDetail::Extras(_) => {}
                ImportedDetail::ChangedHere(_) | ImportedDetail::Gone | ImportedDetail::Uploads(_) => {}
                ImportedDetail::Files(_) | ImportedDetail::RemainingFiles(_) => {}
            }
        }
    }

    /// Whether each message was counted once.
    pub fn adds_up(&self) -> bool {
        self.read + self.made == self.new + self.known + self.left_out
    }

    pub fn is_complete(&self) -> bool {
        self.losses.is_empty()
    }

    /// Stops the import until `--user` says whether this account belongs to the person who would get it.
    pub(crate) fn ask_about(&mut self, account: &UserName, addresses: Addresses) {
        self.addresses.insert(account.to_string(), addresses);
        self.taken_handles.push(account.to_string());
    }

    /// Whether the operator must decide about some handles before the import writes.
    pub fn needs_confirmation(&self) -> bool {
        !self.taken_handles.is_empty() || !self.earlier_handles.is_empty()
    }

    pub fn taken_channel_lines(&self) -> impl ExactSizeIterator<Item = String> {
        self.taken_channels.iter().map(|(theirs, ours)| {
            format!(
                "#{theirs} is in use here, so its import goes to #{ours}; --channel {theirs}=NAME chooses the channel"
            )
        })
    }

    fn collisions(&self) -> Vec<String> {
        let taken = self.taken_handles.iter().map(|user| {
            let theirs = self.renamed.iter().find(|(_, ours)| ours.strip_prefix('@') == Some(user));
            let theirs = theirs.map_or(user.as_str(), |(theirs, _)| theirs.trim_start_matches('@'));
            let addresses = self.addresses.get(user).map(|pair| pair.describe(self.program)).unwrap_or_default();
            format!("@{user}{addresses}: --user {theirs}={user} if it is the same person, and else --user {theirs}=NEW-HANDLE")
        });
        let title = "These usernames have accounts here, which would get the messages and the private conversations:";
        let mut lines = section(title, taken);
        let title = "An earlier release seems to have imported these accounts. Confirm that once with --match-handles:";
        lines.extend(handles(title, &self.earlier_handles));
        lines.extend(section("Channel names that are taken:", self.taken_channel_lines()));
        lines
    }

    /// The report for people.
    pub fn lines(&self, mode: Mode) -> Vec<String> {
        let first = match (mode, self.is_complete()) {
            (Mode::Import, _) if self.needs_confirmation() => {
                return [vec!["The import stopped, and nothing was written.".to_owned()], self.collisions()].concat();
            }
            (Mode::Import, true) => "The import is complete.",
            (Mode::Import, false) => "The import is complete, with losses.",
            (Mode::Preview, _) => "Nothing was written. This is a preview of an import into this cluster.",
            (Mode::PreviewWithoutCluster, _) => {
                "Nothing was written. This is a preview for an empty cluster with accounts; --config compares with yours."
            }
        };
        let mut losses: Vec<_> = self.losses.iter().collect();
        losses.sort_by_key(|(_, loss)| std::cmp::Reverse(loss.count));
        let losses = losses.iter().map(|(reason, loss)| {
            format!("{} × {reason} (first: {})", loss.count, loss.places.first().map_or("", String::as_str))
        });
        let renamed = self.renamed.iter().map(|(theirs, ours)| format!("{theirs} is {ours}"));
        let mut lines = section(first, self.counts().into_iter());
        lines.extend(self.collisions());
        lines.extend(section("Changes of readers:", self.changes.iter().cloned()));
        lines.extend(section("Left out or changed:", losses));
        let unknown = self.unknown_lines.iter().map(|(kind, count)| format!("{count} × {kind}"));
        lines.extend(section("Lines of unknown kinds, which were skipped:", unknown));
        lines.extend(section("Other names here:", renamed));
        lines.extend(handles("These accounts existed, and get the messages of their people:", &self.matched_users));
        lines.extend(handles("Accounts of former members and guests that are disabled now:", &self.disabled_users));
        let rule = match self.has_guests {
            true => "As guests here, they see only their conversations",
            false => "Guests need a cluster with accounts. If you enable them, they can read every public channel",
        };
        lines.extend(handles(&format!("Guests at {}. {rule}:", self.program), &self.guests));
        let title = format!("Admins and owners at {}. The import makes nobody an admin:", self.program);
        lines.extend(handles(&title, &self.admins));
        lines.extend(section("Please check:", self.notes.iter().cloned()));
        if self.workspace != lockstep_chat::slack::TEAM {
            lines.extend(self.program.last_lines().map(str::to_owned));
        }
        lines
    }

    fn counts(&self) -> Vec<String> {
        let Self { workspace, read, made, new, known, left_out, replies, edits, reactions, stars, files, .. } = self;
        let span = self.oldest.zip(self.newest);
        let span = span.map(|(oldest, newest)| format!(", {:.10} to {:.10}", instant(oldest), instant(newest)));
        let made = if *made > 0 { format!(" and {made} placeholders") } else { String::new() };
        let deletions = if self.deletions > 0 { format!(", {} deletions", self.deletions) } else { String::new() };
        let gone =
            if self.deleted_files > 0 { format!(", {} deleted files", self.deleted_files) } else { String::new() };
        let mut lines = vec![
            format!("workspace {workspace}{}", span.unwrap_or_default()),
            format!("{} users, {} conversations ({} private)", self.users, self.channels, self.private),
            format!("{read} messages{made}: {new} new, {known} known from an earlier import, {left_out} left out"),
            format!(
                "{replies} replies, {edits} edits{deletions}, {reactions} reactions, {stars} stars, {files} files{gone}"
            ),
            format!("{} notices, such as joins, were skipped", self.events),
        ];

        let Self { saved, pictures, emoji, .. } = self;
        if saved + pictures + emoji > 0 {
            lines.push(format!("{saved} saved messages, {pictures} profile pictures, {emoji} emoji"));
        }
        lines
    }
}

fn handles(title: &str, users: &[String]) -> Vec<String> {
    section(title, users.chunks(8).map(|users| users.join(", ")))
}

/// A title with its indented rows. Empty without rows.
fn section(title: &str, rows: impl ExactSizeIterator<Item = String>) -> Vec<String> {
    let title = (rows.len() > 0).then(|| title.to_owned());
    let more = (rows.len() > SHOWN_MAX).then(|| "and more; --json prints all".to_owned());
    // Names come from the archive, and must not control the terminal.
    let rows = rows.take(SHOWN_MAX).chain(more).map(|row| format!("  {}", row.replace(char::is_control, " ")));
    title.into_iter().chain(rows).collect()
}
