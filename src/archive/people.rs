//! The users of an archive, and the authors that only its messages name.

use super::names::Names;
use super::text;
use super::walk::Walk;
use crate::api::slack::TEAM;
use lockstep_protocol::operation::{LABEL_CHARS_MAX, Label, UserName};
use serde_json::Value;
use std::collections::{BTreeMap, HashMap};

/// A user who needs an account here.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Person {
    pub user: UserName,
    pub name: Option<Label>,
    /// Whether the account is disabled from the start.
    pub has_left: bool,
}

#[derive(Debug, Default)]
pub struct People {
    names: Names,
    /// Bots of `users.json` by their `bot_id`, and other bots by their names. `author` looks up an id only if the
    /// message gives no name.
    bots: HashMap<String, UserName>,
    /// Users that this run has not sent to the cluster yet.
    pub new: Vec<Person>,
}

/// Shortens a text to one line that fits a title or a display name.
pub fn label(text: &str) -> Option<Label> {
    Label::new(&text.trim().replace(char::is_control, " ").chars().take(LABEL_CHARS_MAX).collect::<String>()).ok()
}

/// The first text that is not blank.
fn first<'v>(texts: &[&'v str]) -> &'v str {
    texts.iter().copied().find(|text| !text.trim().is_empty()).unwrap_or_default()
}

/// The team of most users. The list may also have guests from other workspaces, in any order.
fn workspace(users: &[Value]) -> &str {
    let mut teams: BTreeMap<&str, usize> = BTreeMap::new();
    users.iter().filter_map(|user| user["team_id"].as_str()).for_each(|team| *teams.entry(team).or_default() += 1);
    teams.into_iter().max_by_key(|(_, users)| *users).map_or("slack", |(team, _)| team)
}

/// The name of the bot that wrote a message. Empty if the message names none.
pub(super) fn bot_name(message: &Value) -> &str {
    first(&[text(message, "username"), text(&message["bot_profile"], "name"), text(message, "bot_id")])
}

impl Walk {
    fn add_user(&mut self, id: &str, (handle, name): (&str, &str), has_left: bool) -> Option<UserName> {
        // The workspace `TEAM` marks an export of Lockstep, whose user names are kept unchanged.
        // Names from an open cluster need not be handles, and stay valid.
        let ours = UserName::new(handle).ok().filter(|_| self.report.workspace == TEAM);
        let user = ours.or_else(|| self.people.names.handle(first(&[handle, name]), id).ok())?;
        if !handle.is_empty() && user.as_str() != handle {
            self.report.renamed.insert(format!("@{handle}"), format!("@{user}"));
        }
        self.ids.users.insert(id.to_owned(), user.clone());
        self.report.users += 1;
        let name = label(name).filter(|name| name.as_str() != user.as_str());
        self.people.new.push(Person { user: user.clone(), name, has_left });
        Some(user)
    }

    pub(super) fn read_users(&mut self) {
        let users = self.list("users.json");
        self.report.workspace = workspace(&users).to_owned();
        for user in &users {
            let (id, profile) = (text(user, "id"), &user["profile"]);
            if id.is_empty() || self.ids.users.contains_key(id) {
                continue;
            }
            let name = first(&[text(profile, "display_name"), text(profile, "real_name"), text(user, "real_name")]);
            let added = self.add_user(id, (text(user, "name"), name), user["deleted"] == true);
            self.people.bots.extend(profile["bot_id"].as_str().map(str::to_owned).zip(added));
        }
    }

    /// The user with this id. A user that `users.json` lacks gets a placeholder, named by `profile` or by the id.
    pub(super) fn user(&mut self, id: &str, profile: &Value, place: &str) -> Option<UserName> {
        if let Some(known) = self.ids.users.get(id) {
            return Some(known.clone());
        }
        let name = first(&[text(profile, "display_name"), text(profile, "real_name")]);
        let user = self.add_user(id, (text(profile, "name"), name), true)?;
        self.report.lose("user that users.json lacks: a disabled account stands in", &format!("@{user} in {place}"));
        Some(user)
    }

    pub(super) fn author(&mut self, message: &Value, place: &str) -> Option<UserName> {
        if let Some(id) = message["user"].as_str().filter(|id| !id.is_empty()) {
            return self.user(id, &message["user_profile"], place);
        }
        let bot = first(&[text(message, "bot_id"), "unknown"]);
        let name = first(&[bot_name(message), bot]);
        if let Some(known) = self.people.bots.get(name) {
            return Some(known.clone());
        }
        let user = self.add_user(bot, (name, name), true)?;
        self.people.bots.insert(name.to_owned(), user.clone());
        Some(user)
    }

    /// The disabled user `deleted-message`, who is the author of Slack's deleted messages and of placeholders.
    pub(super) fn nobody(&mut self) -> Option<UserName> {
        const ID: &str = "deleted";
        self.ids.users.get(ID).cloned().or_else(|| self.add_user(ID, ("deleted-message", ""), true))
    }
}
