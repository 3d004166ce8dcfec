//! The people, teams and conversations that the first pass has found.

use super::records::{Channel, CustomEmoji, User};
use super::spool::Spool;
use crate::report::Report;
use crate::state::as_of_max;
use crate::unreadable::Unreadable;
use lockstep_chat::Label;
use std::collections::{BTreeMap, BTreeSet, HashMap};

const WAITING_BYTES_MAX: usize = 16 << 20;
/// Mattermost allows 64 bytes, and 8 members. The id of a conversation repeats these names.
const NAME_BYTES_MAX: usize = 255;
const MEMBERS_MAX: usize = 1_000;

/// A user name that occurs in the export.
pub(super) struct Named {
    pub name: String,
    /// Identifies the person across imports, after `recognize_people`.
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

/// A person is named by the index in `people`, and a conversation by its index in `conversations`.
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

/// Stands for a name of any length. The cluster stores it, so it must never change.
pub(super) fn digest(name: &str) -> String {
    format!("{:.20}", blake3::hash(name.as_bytes()).to_hex().as_str())
}

/// Mattermost ignores the case of names.
pub(super) fn required(name: &str, field: &str) -> Result<String, String> {
    if name.is_empty() || name.len() > NAME_BYTES_MAX || name.contains('/') || name.starts_with('@') {
        return Err(format!("`{field}` is missing, or is not a name"));
    }
    Ok(name.to_lowercase())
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

    pub fn cover(&mut self, at_ms: u64) {
        if at_ms <= self.as_of_ms_max {
            self.as_of_ms = self.as_of_ms.max(at_ms);
        }
    }

    pub fn person(&mut self, name: &str, field: &str) -> Result<usize, String> {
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

    pub fn in_team(&mut self, team: &str, name: &str) -> Result<usize, String> {
        Ok(self.conversation(Address::Channel { team: required(team, "team")?, name: required(name, "channel")? }))
    }

    pub fn among(&mut self, names: &[String]) -> Result<usize, String> {
        if names.len() > MEMBERS_MAX {
            return Err("a direct conversation lists more than 1,000 members".to_owned());
        }

        let members = names.iter().map(|name| self.person(name, "username")).collect::<Result<_, _>>()?;
        Ok(self.conversation(Address::Direct(members)))
    }
}
