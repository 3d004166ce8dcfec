//! Settings that a command writes into a file. The file keeps its other keys, and its comments.

use super::forms::Form;
use super::layers::Layers;
use super::toml_file::RawValue;
use super::{Settings, SettingsError, environment, schema, text};
use config::ValueKind;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;
use toml::de::{DeTable, DeValue};

/// Values by their dotted keys. The JSON of a text, a number, a flag or a list is also its TOML.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Changes(pub BTreeMap<String, Value>);

impl Changes {
    /// All values that the file or the environment sets.
    pub fn of(file: &Path) -> Result<Self, SettingsError> {
        let layers = Layers::read(Some(file), environment::variables())?;
        Ok(Self(layers.changed().map(|(key, value)| (key.clone(), json(value))).collect()))
    }

    /// A warning for each value of the file that a variable replaces with another one. It shows no value, which may be
    /// a secret.
    pub fn overridden_in(file: &Path) -> Result<Vec<String>, SettingsError> {
        let in_force = Self::of(file)?;
        let own = Layers::read(Some(file), environment::variables().filter(|(name, _)| name == "HOME"))?;
        let overridden = own.changed().filter(|(key, value)| in_force.0.get(*key) != Some(&json(value)));
        let warning = |key: &str| {
            let (variable, file) = (schema::variable(key), file.display());
            format!("variable {variable} overrides `{key}` of {file}. Unset it to use the value of the file")
        };
        Ok(overridden.map(|(key, _)| warning(key)).collect())
    }

    pub fn is_path(key: &str) -> bool {
        Form::of(key, &RawValue::Table) == Form::Path
    }

    pub fn set(&mut self, key: &str, value: impl Into<Value>) {
        self.0.insert(key.to_owned(), value.into());
    }

    /// The settings as they will be. Only the form of each value is checked.
    pub fn preview(&self, file: Option<&Path>) -> Result<Settings, SettingsError> {
        let plain = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        let own = self.0.iter().map(|(key, value)| (schema::variable(key), plain(value)));
        Layers::read(file, own.chain(environment::variables()))?.into_settings()
    }

    /// The new text of a file. A missing file begins with `head`.
    pub fn applied_to(&self, file: &Path, head: &str) -> Result<String, SettingsError> {
        let old = if file.exists() { text::read(file, "the settings file")?.text } else { head.to_owned() };
        self.0.iter().try_fold(old, |text, (key, value)| {
            with_value(&text, key, value).ok_or_else(|| SettingsError::File {
                path: file.display().to_string(),
                reason: format!("`{key}` cannot be set to {value}. Put all texts of the file in quotes, and each key below its [table]"),
            })
        })
    }
}

fn json(value: &ValueKind) -> Value {
    match value {
        ValueKind::Boolean(flag) => (*flag).into(),
        ValueKind::I64(number) => (*number).into(),
        ValueKind::Array(parts) => parts.iter().map(|part| json(&part.kind)).collect(),
        text => text.to_string().into(),
    }
}

/// `None` unless the old text and the new one are TOML.
fn with_value(text: &str, key: &str, value: &Value) -> Option<String> {
    let ((table, name), mut new) = (key.split_once('.')?, format!("{}\n", text.trim_end()));
    match DeTable::parse(text).ok()?.get_ref().iter().find(|(known, _)| known.get_ref() == table) {
        None => new += &format!("\n[{table}]\n{name} = {value}\n"),
        Some((header, found)) => {
            let DeValue::Table(keys) = found.get_ref() else { return None };
            if let Some((_, old)) = keys.iter().find(|(known, _)| known.get_ref() == name) {
                new.replace_range(old.span(), &value.to_string());
            } else {
                text.get(..header.span().start)?.trim_end_matches(' ').strip_suffix('[')?;
                let last = keys.iter().map(|(_, value)| value.span().end).max().unwrap_or(header.span().end);
                new.insert_str(last + new.get(last..)?.find('\n')? + 1, &format!("{name} = {value}\n"));
            }
        }
    }
    let is_toml = DeTable::parse(&new).is_ok();
    is_toml.then_some(new)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_change_keeps_the_rest_of_the_file() {
        for (old, new) in [
            ("# é", Some("# é\n\n[a]\nb = 1\n")),
            ("[a] # x", Some("[a] # x\nb = 1\n")),
            ("[a]\nb = [\n 2,\n] # x\nc = 2\n", Some("[a]\nb = 1 # x\nc = 2\n")),
            ("[a]\nc = 2 # x\n[d]\nb = 3\n", Some("[a]\nc = 2 # x\nb = 1\n[d]\nb = 3\n")),
            ("a.b = 2", Some("a.b = 1\n")),
            ("a.c = 2", None),
            ("[a", None),
        ] {
            assert_eq!(with_value(old, "a.b", &1.into()).as_deref(), new, "{old}");
        }
    }
}
