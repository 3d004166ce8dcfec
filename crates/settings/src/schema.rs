//! The known keys and their forms, derived from the defaults. Any other key counts as misspelt.

use super::SettingsError;
use super::forms::{Form, unquote};
use super::toml_file::RawValue;
use config::ValueKind;
use std::collections::{BTreeMap, BTreeSet};

/// The prefix of environment variables that hold settings.
pub(super) const PREFIX: &str = "LOCKSTEP__";

/// The keys that earlier releases had, each with its replacement.
const DELETED: &[(&str, &str)] = &[(
    "gateway.trusted_proxies",
    // In other servers, a setting of this name is only about `X-Forwarded-For`.
    "Rename it to `gateway.sign_in_proxies` if these proxies may sign in as any user, or to \
     `gateway.forwarding_proxies` if they only send X-Forwarded-For",
)];

/// `lockstep serve` has written this key into the file of every server, and backups have it. It has no effect.
pub(super) const WRITTEN_BY_EARLIER_RELEASES: &str = "channels.invite_apps";

pub(super) struct Schema {
    forms: BTreeMap<String, Form>,
    /// Keys whose default is an empty text. They accept an empty text, whatever their form.
    optional: BTreeSet<String>,
}

impl Schema {
    pub(super) fn new(defaults: &BTreeMap<String, RawValue>) -> Self {
        let empty = defaults.iter().filter(|(_, default)| **default == RawValue::Text(String::new()));
        Self {
            forms: defaults.iter().map(|(key, default)| (key.clone(), Form::of(key, default))).collect(),
            optional: empty.map(|(key, _)| key.clone()).collect(),
        }
    }

    pub(super) fn form(&self, key: &str) -> Form {
        self.forms.get(key).copied().unwrap_or(Form::Text)
    }

    /// Parses the value of a key. None if it is invalid or ambiguous.
    pub(super) fn read(&self, key: &str, written: &RawValue) -> Option<ValueKind> {
        match written {
            RawValue::Text(text) if unquote(text).is_empty() && self.optional.contains(key) => {
                Some(ValueKind::String(String::new()))
            }
            written => self.form(key).read(written),
        }
    }

    /// Whether the key is a table's name.
    fn is_table(&self, key: &str) -> bool {
        self.forms.keys().any(|known| known.strip_prefix(key).is_some_and(|rest| rest.starts_with('.')))
    }

    /// Refuses a key of a file that is unknown, and a value in the place of a table.
    pub(super) fn check(&self, key: &str, written: &RawValue, origin: &str) -> Result<(), SettingsError> {
        let (key, origin) = (key.to_owned(), origin.to_owned());
        match (self.is_table(&key), written) {
            (true, RawValue::Table) => Ok(()),
            (true, written) => {
                let allowed = format!("a table: a line [{key}], and its keys below it");
                Err(SettingsError::Invalid { key, origin, allowed, found: written.shown() })
            }
            (false, _) if self.forms.contains_key(&key) => Ok(()),
            (false, _) => Err(unknown(&key, origin, self.nearest(&key).to_owned())),
        }
    }

    /// The key that a variable sets; none if the variable is not a setting.
    pub(super) fn key_of(&self, name: &str) -> Result<Option<String>, SettingsError> {
        let upper = name.to_uppercase();
        if !upper.starts_with("LOCKSTEP_") || !upper.contains("__") {
            return Ok(None);
        }
        let Some(rest) = name.strip_prefix(PREFIX) else {
            let key = upper["LOCKSTEP_".len()..].trim_start_matches('_').to_lowercase().replace("__", ".");
            return Err(SettingsError::MisspeltVariable { name: name.to_owned(), hint: self.nearest_variable(&key) });
        };
        let key = rest.to_lowercase().replace("__", ".");
        if self.forms.contains_key(&key) {
            return Ok(Some(key));
        }
        Err(unknown(&key, format!("variable {name}"), self.nearest_variable(&key)))
    }

    /// The intended variable, if `name` differs only by having single underscores. Such a variable sets nothing, and
    /// may belong to another program.
    pub(super) fn intended_variable(&self, name: &str) -> Option<String> {
        let is_meant = |key: &&String| variable(key).replace("__", "_") == name;
        self.forms.keys().find(is_meant).map(|key| variable(key))
    }

    /// The most similar key or table, for a file.
    fn nearest(&self, key: &str) -> &str {
        let tables = self.forms.keys().filter_map(|known| known.split('.').next());
        let known = self.forms.keys().map(String::as_str).chain(tables);
        known.min_by_key(|known| distance(key, known)).unwrap_or_default()
    }

    /// The most similar variable. The usual mistake is one underscore instead of two.
    fn nearest_variable(&self, key: &str) -> String {
        let key = key.trim_matches(['.', '_']);
        let nearest = self.forms.keys().min_by_key(|known| match known.replace('.', "_") == key.replace('.', "_") {
            true => 0,
            false => 1 + distance(key, known),
        });
        nearest.map(|key| variable(key)).unwrap_or_default()
    }
}

fn unknown(key: &str, origin: String, hint: String) -> SettingsError {
    let key = key.to_owned();
    match DELETED.iter().find(|(deleted, _)| *deleted == key) {
        Some((_, remedy)) => SettingsError::DeletedKey { key, origin, remedy },
        None => SettingsError::UnknownKey { key, origin, hint },
    }
}

/// The variable that sets a key.
pub(super) fn variable(key: &str) -> String {
    format!("{PREFIX}{}", key.to_uppercase().replace('.', "__"))
}

/// How far apart two keys are. An edit in the name counts twice as much as an edit in the table.
fn distance(wrong: &str, known: &str) -> usize {
    let (wrong_table, wrong_name) = wrong.rsplit_once('.').unwrap_or(("", wrong));
    let (table, name) = known.rsplit_once('.').unwrap_or(("", known));
    // People call the key `listen` a port. Without this, they would be sent to `mail.port`.
    let wrong_name = if (wrong_name, name) == ("port", "listen") { name } else { wrong_name };
    let apart = strsim::damerau_levenshtein(wrong_name, name);
    let named = if name.starts_with(wrong_name) { apart.min(1) } else { apart };
    2 * named + strsim::damerau_levenshtein(wrong_table, table)
}
