//! The people of an export with their profiles, and its emoji. Nothing replaces a choice that somebody has made here.

use super::BulkExport;
use super::input::locate;
use super::records::has_role;
use super::survey::Named;
use crate::names::{first, label};
use crate::state::people::Person;
use crate::steps::{Step, Steps};
use lockstep_chat::{AccountAttribute, AccountKind, SetAccountAttribute, UserName};
use lockstep_parse::names::custom_emoji;

/// Mattermost shrinks its pictures to far less.
const PICTURE_BYTES_MAX: u64 = 16 << 20;

pub(super) fn person(named: &Named) -> Option<Person> {
    let record = named.record.as_ref()?;
    let full_name = lockstep_parse::names::full_name(&record.first_name, &record.last_name);
    Some(Person {
        id: named.id.clone(),
        key: named.id.clone(),
        handle: named.name.clone(),
        name: first(&[&full_name, &record.nickname, &record.display_name]).trim().to_owned(),
        email: if named.is_bot { String::new() } else { record.email.clone() },
        is_guest: named.is_guest,
        is_admin: has_role(&record.roles, "system_admin"),
        has_left: record.delete_at > 0,
    })
}

/// The parts of a profile that an account lacks.
struct Missing {
    user: UserName,
    attributes: Vec<AccountAttribute>,
    picture: Option<String>,
}

impl BulkExport {
    fn missing(&self, named: &Named) -> Option<Missing> {
        let record = named.record.as_ref()?;
        let user = self.state.ids.users.get(&named.id)?;
        let directory = &self.state.people.directory;
        let is_untouched =
            directory.accounts.get(user).is_none_or(|account| !account.was_used() && !account.is_disabled);
        // Its owner or an erasure may have removed what an earlier import brought.
        if !is_untouched && directory.imported.contains_key(&self.state.source_of(&named.id)?) {
            return None;
        }

        let here = directory.attributes.get(user).cloned().unwrap_or_default();
        let mut attributes = Vec::new();
        if named.is_bot && is_untouched && here.kind.is_none() {
            attributes.push(AccountAttribute::Kind(Some(AccountKind::Bot)));
        }
        if here.title.is_none()
            && let Some(title) = label(&record.position)
        {
            attributes.push(AccountAttribute::Title(Some(title)));
        }

        let picture =
            (here.picture.is_none() && !record.profile_image.is_empty()).then(|| record.profile_image.clone());
        Some(Missing { user: user.clone(), attributes, picture })
    }

    fn picture(&mut self, path: &str, location: &str) -> Option<Vec<u8>> {
        let found = locate(&self.files, path).filter(|(_, bytes)| *bytes <= PICTURE_BYTES_MAX);
        let content = found.and_then(|(path, _)| self.files.bytes(&path));
        if content.is_none() {
            self.state.report.lose("picture that the export lacks, or that is larger than 16 MiB", location);
        }
        content
    }

    pub(super) fn send_profiles(&mut self, send: Steps<'_>) -> Option<()> {
        let all = Vec::from_iter(self.survey.people.iter().filter_map(|named| self.missing(named)));
        for Missing { user, attributes, picture } in all {
            for attribute in attributes {
                send(Step::Attribute(SetAccountAttribute { user: user.clone(), attribute: attribute.into() }))?;
            }
            if let Some(content) = picture.and_then(|path| self.picture(&path, &format!("@{user}"))) {
                send(Step::Picture(user, content))?;
            }
        }
        Some(())
    }

    pub(super) fn send_emoji(&mut self, send: Steps<'_>) -> Option<()> {
        for record in std::mem::take(&mut self.survey.emoji) {
            let location = format!(":{:.80}:", record.name);
            let Ok(name) = custom_emoji(&record.name) else {
                self.state.report.lose("emoji with a name that is not allowed", &location);
                continue;
            };
            if let Some(content) = self.picture(&record.image, &location) {
                send(Step::Emoji(name, content))?;
            }
        }
        Some(())
    }
}
