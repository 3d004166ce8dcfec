//! The first pass over an export. The lines may come in any order, and a damaged one does not affect the others.

use super::input::DAMAGED;
use super::records::{self, Channel, CustomEmoji, DirectChannel, Info, Post, User, cause, has_role, instant, parse};
use super::spool::{Head, Spool};
use crate::report::Report;
use crate::state::as_of_max;
use crate::unreadable::Unreadable;
use lockstep_chat::Label;
use serde_json::value::RawValue;
use std::collections::{BTreeMap, BTreeSet, HashMap};

const WAITING_BYTES_MAX: usize = 16 << 20;
/// Further unknown kinds of lines are counted together.
const KINDS_MAX: usize = 100;

/// A user name that occurs in the export.
pub(super) struct Named {
    pub name: String,
    /// The `digest` of the name at the first import.
    pub id: String,
    /// None if no line lists the person.
    pub record: Option<User>,
    pub is_guest: bool,
    pub is_bot: bool,
}

#[derive(Default)]
pub(super) struct Team {
    pub title: String,
    /// Whether every user of the server may join.
    pub is_open: bool,
    pub members: BTreeSet<usize>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) enum Address {
    Channel { team: String, name: String },
    Direct(BTreeSet<usize>),
}

pub(super) struct Conversation {
    pub address: Address,
    /// For a channel, `TEAM/NAME`. Otherwise the sorted user names.
    pub id: String,
    /// Identifies it across imports, after `recognize_conversations`.
    pub key: Option<Label>,
    /// None for a direct conversation, and for a channel that no line lists.
    pub record: Option<Channel>,
    pub header: String,
    /// The listed members, each with the time up to which they have read.
    pub viewed_ms: BTreeMap<usize, u64>,
    pub posts: usize,
    pub newest_ms: u64,
}

/// A person is named by the place in `people`, and a conversation by its place in `conversations`.
pub(super) struct Survey {
    pub people: Vec<Named>,
    pub teams: BTreeMap<String, Team>,
    pub conversations: Vec<Conversation>,
    pub emoji: Vec<CustomEmoji>,
    pub spool: Spool,
    by_name: HashMap<String, usize>,
    by_address: HashMap<Address, usize>,
    /// The newest time that the export mentions. New releases mention the time of the export.
    as_of_ms: u64,
    as_of_ms_max: u64,
}

enum Problem {
    Damaged(String),
    Fatal(Unreadable),
}

impl From<String> for Problem {
    fn from(cause: String) -> Self {
        Self::Damaged(cause)
    }
}

/// Stands for a name of any length. The cluster stores it, so it must never change.
pub(super) fn digest(name: &str) -> String {
    format!("{:.20}", blake3::hash(name.as_bytes()).to_hex().as_str())
}

/// Mattermost ignores the case of names.
fn required(name: &str, field: &str) -> Result<String, String> {
    if name.is_empty() || name.contains('/') || name.starts_with('@') {
        return Err(format!("`{field}` is missing, or no name"));
    }
    Ok(name.to_lowercase())
}

fn count_unknown(kind: &str, report: &mut Report) {
    let mut kind = format!("{kind:.40}");
    if report.unknown_lines.len() >= KINDS_MAX && !report.unknown_lines.contains_key(&kind) {
        kind = "other kinds".to_owned();
    }
    *report.unknown_lines.entry(kind).or_default() += 1;
}

/// Reports a damaged record, which stops nothing.
fn settle(result: Result<(), Problem>, line: u64, report: &mut Report) -> Result<(), Unreadable> {
    match result {
        Ok(()) => {}
        Err(Problem::Damaged(cause)) => report.lose(DAMAGED, &format!("line {line}: {cause}")),
        Err(Problem::Fatal(error)) => return Err(error),
    }
    Ok(())
}

impl Survey {
    pub fn new() -> Result<Self, Unreadable> {
        Ok(Self {
            people: Vec::new(),
            teams: BTreeMap::new(),
            conversations: Vec::new(),
            emoji: Vec::new(),
            spool: Spool::new(WAITING_BYTES_MAX).map_err(Unreadable::Spool)?,
            by_name: HashMap::new(),
            by_address: HashMap::new(),
            as_of_ms: 0,
            as_of_ms_max: as_of_max().0 / 1_000,
        })
    }

    pub fn take(&mut self, number: u64, line: &str, report: &mut Report) -> Result<(), Unreadable> {
        let result = self.line(number, line, report);
        settle(result, number, report)
    }

    /// Returns the time of the export, in milliseconds.
    pub fn finish(&mut self, report: &Report) -> Result<u64, Unreadable> {
        if self.people.is_empty() && self.conversations.is_empty() && self.emoji.is_empty() {
            let first =
                report.losses.iter().find_map(|(reason, loss)| Some(format!(" ({reason}, {})", loss.places.first()?)));
            return Err(Unreadable::NoRecords(first.unwrap_or_default()));
        }

        self.spool.flush().map_err(Unreadable::Spool)?;
        Ok(self.as_of_ms)
    }

    pub fn listed(&self, name: &str) -> Option<&Named> {
        self.people.get(*self.by_name.get(&name.to_lowercase())?).filter(|named| named.record.is_some())
    }

    fn line(&mut self, number: u64, line: &str, report: &mut Report) -> Result<(), Problem> {
        let fields: BTreeMap<String, &RawValue> = serde_json::from_str(line).map_err(|error| cause(&error))?;
        let field =
            |name: &str| fields.get(name).copied().map(RawValue::get).ok_or_else(|| format!("`{name}` is missing"));
        let kind: String = parse(field("type")?)?;
        let record = field(&kind);

        match kind.as_str() {
            "version" => self.version(record?, field("info").ok())?,
            "team" => self.team(parse(record?)?)?,
            "channel" => self.channel(parse(record?)?)?,
            "user" | "bot" => self.user(parse(record?)?, kind == "bot")?,
            "direct_channel" => self.direct_channel(parse(record?)?)?,
            "post" | "direct_post" => self.thread((number, record?), kind == "direct_post", report)?,
            "emoji" => self.emoji.push(parse(record?)?),
            "role" | "scheme" => {}
            unknown => count_unknown(unknown, report),
        }
        Ok(())
    }

    fn cover(&mut self, at_ms: u64) {
        if at_ms <= self.as_of_ms_max {
            self.as_of_ms = self.as_of_ms.max(at_ms);
        }
    }

    fn version(&mut self, version: &str, info: Option<&str>) -> Result<(), Problem> {
        if parse::<u64>(version)? != 1 {
            return Err(Problem::Fatal(Unreadable::Version));
        }

        let created = info.and_then(|info| parse::<Info>(info).ok()?.created.parse::<jiff::Timestamp>().ok());
        self.cover(created.and_then(|at| u64::try_from(at.as_millisecond()).ok()).unwrap_or_default());
        Ok(())
    }

    fn person(&mut self, name: &str, field: &str) -> Result<usize, String> {
        Ok(*self.by_name.entry(required(name, field)?).or_insert_with_key(|name| {
            self.people.push(Named {
                name: name.clone(),
                id: digest(name),
                record: None,
                is_guest: false,
                is_bot: false,
            });
            self.people.len() - 1
        }))
    }

    fn conversation(&mut self, address: Address) -> usize {
        *self.by_address.entry(address).or_insert_with_key(|address| {
            let id = match address {
                Address::Channel { team, name } => format!("{team}/{name}"),
                Address::Direct(members) => {
                    let mut names = Vec::from_iter(members.iter().map(|member| self.people[*member].name.as_str()));
                    names.sort_unstable();
                    format!("@{}", names.join("/@"))
                }
            };
            self.conversations.push(Conversation {
                address: address.clone(),
                id,
                key: None,
                record: None,
                header: String::new(),
                viewed_ms: BTreeMap::new(),
                posts: 0,
                newest_ms: 0,
            });
            self.conversations.len() - 1
        })
    }

    fn in_team(&mut self, team: &str, name: &str) -> Result<usize, String> {
        Ok(self.conversation(Address::Channel { team: required(team, "team")?, name: required(name, "channel")? }))
    }

    fn among(&mut self, names: &[String]) -> Result<usize, String> {
        if names.is_empty() {
            return Err("the members are missing".to_owned());
        }

        let members = names.iter().map(|name| self.person(name, "username")).collect::<Result<_, _>>()?;
        Ok(self.conversation(Address::Direct(members)))
    }

    fn team(&mut self, record: records::Team) -> Result<(), String> {
        let team = self.teams.entry(required(&record.name, "name")?).or_default();
        team.title = record.display_name;
        team.is_open = record.allow_open_invite;
        Ok(())
    }

    /// Of two records for one channel, a private one counts.
    fn channel(&mut self, record: Channel) -> Result<(), String> {
        let index = self.in_team(&record.team, &record.name)?;
        self.teams.entry(record.team.to_lowercase()).or_default();
        self.cover(record.deleted_at);

        let conversation = &mut self.conversations[index];
        if conversation.record.as_ref().is_none_or(Channel::is_open) {
            conversation.header.clone_from(if record.header.trim().is_empty() {
                &record.purpose
            } else {
                &record.header
            });
            conversation.record = Some(record);
        }
        Ok(())
    }

    fn user(&mut self, mut record: User, is_bot: bool) -> Result<(), String> {
        let person = self.person(&record.username, "username")?;
        let teams = std::mem::take(&mut record.teams);
        self.cover(record.delete_at);

        let named = &mut self.people[person];
        named.is_bot |= is_bot;
        named.is_guest |=
            has_role(&record.roles, "system_guest") || teams.iter().any(|team| has_role(&team.roles, "team_guest"));
        named.record = Some(record);

        for team in &teams {
            self.teams.entry(required(&team.name, "team")?).or_default().members.insert(person);
            for channel in &team.channels {
                let index = self.in_team(&team.name, &channel.name)?;
                self.conversations[index].viewed_ms.insert(person, channel.last_viewed_at.unwrap_or(u64::MAX));
            }
        }
        Ok(())
    }

    fn direct_channel(&mut self, mut record: DirectChannel) -> Result<(), String> {
        record.members.extend(record.participants.iter().map(|one| one.username.clone()));
        let index = self.among(&record.members)?;
        self.conversations[index].header = record.header;

        for participant in record.participants {
            let person = self.person(&participant.username, "username")?;
            self.conversations[index].viewed_ms.insert(person, participant.last_viewed_at);
        }
        Ok(())
    }

    fn thread(&mut self, (line, json): (u64, &str), is_direct: bool, report: &mut Report) -> Result<(), Problem> {
        let first: Post = parse(json)?;
        let index =
            if is_direct { self.among(&first.channel_members)? } else { self.in_team(&first.team, &first.channel)? };
        self.post((index, line), (&first, json), false, report)?;

        for json in first.replies.iter().map(|reply| reply.get()) {
            let reply = parse::<Post>(json).map_err(|cause| Problem::Damaged(format!("a reply: {cause}")));
            let result = reply.and_then(|reply| self.post((index, line), (&reply, json), true, report));
            settle(result, line, report).map_err(Problem::Fatal)?;
        }
        Ok(())
    }

    fn post(
        &mut self,
        (index, line): (usize, u64),
        (post, json): (&Post, &str),
        is_reply: bool,
        report: &mut Report,
    ) -> Result<(), Problem> {
        self.cover(post.create_at.max(post.edit_at));
        if post.is_notice() {
            report.events += 1;
            return Ok(());
        }
        if instant(post.create_at).is_none() {
            return Err(Problem::Damaged("`create_at` is missing, or no time in milliseconds".to_owned()));
        }

        let head = Head { created_ms: post.create_at, author: self.person(&post.user, "user")?, line, is_reply };
        let conversation = &mut self.conversations[index];
        conversation.posts += 1;
        conversation.newest_ms = conversation.newest_ms.max(post.create_at);
        report.read += 1;
        self.spool.add(index, head, json).map_err(|error| Problem::Fatal(Unreadable::Spool(error)))
    }
}
