//! Settings that a command writes into a file. The file keeps its other keys, and its comments.

use super::forms::Form;
use super::layers::Layers;
use super::toml_file::{self, RawValue};
use super::{Settings, SettingsError, environment, schema, text};
use config::ValueKind;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::Path;
use toml_edit::{DocumentMut, Item};

/// Values by their dotted keys. The JSON of a text, a number, a flag or a list is also its TOML.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Changes(pub BTreeMap<String, Value>);

/// The new text of a settings file.
pub struct Edit {
    pub text: String,
    /// The keys that differ, with their new values. It shows no password.
    pub summary: String,
}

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

    /// `None` if the file has all these values already. A missing file begins with `head`.
    pub fn applied_to(&self, file: &Path, head: &str) -> Result<Option<Edit>, SettingsError> {
        if !file.exists() {
            return Ok(self.edited("", file)?.map(|edit| Edit { text: format!("{head}\n\n{}", edit.text), ..edit }));
        }
        self.edited(&text::read(file, "the settings file")?.text, file)
    }

    fn edited(&self, text: &str, file: &Path) -> Result<Option<Edit>, SettingsError> {
        let path = file.display().to_string();
        let known = toml_file::parse(text, &path)?;
        let changed = Vec::from_iter(self.0.iter().filter(|(key, value)| known.get(*key) != Some(&raw(value))));
        let Some((first, _)) = changed.first() else { return Ok(None) };

        let unchangeable = |key: &str| {
            let reason = format!("`{key}` cannot be changed. Put all texts of the file in quotes");
            SettingsError::File { path: path.clone(), reason }
        };
        let mut document: DocumentMut = text.parse().map_err(|_| unchangeable(first))?;
        for (key, value) in &changed {
            set(&mut document, key, value).ok_or_else(|| unchangeable(key))?;
        }
        let summary =
            Vec::from_iter(changed.iter().map(|(key, value)| format!("{key} = {}", raw(value).shown()))).join(", ");
        Ok(Some(Edit { text: document.to_string(), summary }))
    }
}

fn raw(value: &Value) -> RawValue {
    match value {
        Value::String(text) => RawValue::Text(text.clone()),
        Value::Array(parts) => RawValue::List(parts.iter().map(raw).collect()),
        bare => RawValue::Bare(bare.to_string()),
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

/// `None` if the first part of the key does not name a table.
fn set(document: &mut DocumentMut, key: &str, value: &Value) -> Option<()> {
    let (table, name) = key.split_once('.')?;
    let mut new: toml_edit::Value = value.to_string().parse().ok()?;
    let table = document.entry(table).or_insert_with(toml_edit::table).as_table_like_mut()?;

    let item = table.entry(name).or_insert(Item::None);
    if let Some(old) = item.as_value() {
        *new.decor_mut() = old.decor().clone(); // It holds the comment at the end of the line.
    } else {
        new.decor_mut().clear();
    }
    *item = new.into();
    Some(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn edited(text: &str, value: impl Into<Value>) -> Result<Option<String>, SettingsError> {
        Ok(Changes([("a.b".to_owned(), value.into())].into()).edited(text, Path::new("x.toml"))?.map(|edit| edit.text))
    }

    #[test]
    fn a_change_keeps_the_rest_of_the_file() {
        for (old, new) in [
            ("# é\n[d]\nb = 3\n", "# é\n[d]\nb = 3\n\n[a]\nb = 1\n"),
            ("[a] # x", "[a] # x\nb = 1\n"),
            ("[a]\nb = [\n 2,\n] # x\nc = 2\n", "[a]\nb = 1 # x\nc = 2\n"),
            ("[a]\nc = 2 # x\n[d]\nb = 3\n", "[a]\nc = 2 # x\nb = 1\n[d]\nb = 3\n"),
            ("a.b = 2\n", "a.b = 1\n"),
            ("a.c = 2\n", "a.c = 2\na.b = 1\n"),
        ] {
            assert_eq!(edited(old, 1).expect(old).as_deref(), Some(new), "{old}");
        }
    }

    #[test]
    fn a_file_that_has_the_values_is_not_rewritten() {
        for (old, value) in [
            ("[a]\nb=1_000\n\n\n", Value::from(1_000)),
            ("a = { b = 'x' }", "x".into()),
            ("[a]\nb = info", "info".into()),
            ("[a]\nb = [\n 'x',\n]", vec!["x"].into()),
        ] {
            assert_eq!(edited(old, value).expect(old), None, "{old}");
        }
    }

    #[test]
    fn the_summary_has_only_the_changed_keys_and_no_password() {
        let changes = Changes([("a.b".into(), 1.into()), ("a.proxy".into(), "http://ada:secret@proxy".into())].into());
        let edit = changes.edited("a.b = 1", Path::new("x.toml")).expect("TOML").expect("a change");
        assert_eq!(edit.summary, r#"a.proxy = "http:***@proxy""#);
    }

    #[test]
    fn a_file_that_cannot_be_edited_names_the_cause() {
        for (broken, cause) in [("[a]\nc = info", "`a.b` cannot be changed"), ("[a", "line 1 is not TOML")] {
            let error = edited(broken, 1).expect_err("it is not TOML").to_string();
            assert!(error.contains(cause), "{error}");
        }
    }

    #[test]
    fn a_file_with_only_a_comment_keeps_it() {
        let text = edited("# é", 1).expect("TOML").expect("a change");
        assert!(text.lines().any(|line| line == "# é") && text.contains("[a]\nb = 1\n"), "{text:?}");
    }
}
