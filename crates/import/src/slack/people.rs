//! The users of `users.json`, and the authors that only messages name.

use super::walk::Walk;
use super::{OURS, text};
use crate::names::first;
use crate::state::people::Person;
use lockstep_chat::UserName;
use serde_json::Value;

/// The name of the bot that wrote a message. Empty if the message names none.
pub(super) fn bot_name(message: &Value) -> &str {
    first(&[text(message, "username"), text(&message["bot_profile"], "name"), text(message, "bot_id")])
}

pub(super) fn person(record: &Value) -> Person {
    let profile = &record["profile"];
    Person {
        id: text(record, "id").to_owned(),
        key: format!("{}{}", text(record, "id"), text(&record[OURS], "added_at")),
        handle: text(record, "name").to_owned(),
        name: first(&[text(profile, "display_name"), text(profile, "real_name"), text(record, "real_name")]).to_owned(),
        email: text(profile, "email").to_owned(),
        // A stranger comes from another company, through Slack Connect.
        is_guest: ["is_restricted", "is_ultra_restricted", "is_stranger"].iter().any(|mark| record[mark] == true),
        is_admin: ["is_admin", "is_owner", "is_primary_owner"].iter().any(|role| record[role] == true),
        has_left: record["deleted"] == true,
    }
}

impl Walk {
    /// Runs when the listed users have their accounts.
    pub(super) fn note_bots(&mut self) {
        for record in std::mem::take(&mut self.users) {
            let user = self.state.ids.users.get(text(&record, "id")).cloned();
            self.bots.extend(record["profile"]["bot_id"].as_str().map(str::to_owned).zip(user));
        }
    }

    pub(super) fn author(&mut self, message: &Value, place: &str) -> Option<UserName> {
        if let Some(id) = message["user"].as_str().filter(|id| !id.is_empty()) {
            let profile = &message["user_profile"];
            let name = first(&[text(profile, "display_name"), text(profile, "real_name")]);
            return self.state.user(id, (text(profile, "name"), name), place);
        }

        let bot = first(&[text(message, "bot_id"), "unknown"]);
        let name = first(&[bot_name(message), bot]);
        if let Some(known) = self.bots.get(name) {
            return Some(known.clone());
        }

        // One bot can post under several names.
        let user = self.state.add_stand_in(bot, &format!("bot {name}"), (name, name))?;
        self.bots.insert(name.to_owned(), user.clone());
        Some(user)
    }
}
