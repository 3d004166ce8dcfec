//! Merges the layers of the settings: the defaults, the file, and the environment variables.
//!
//! The last layer that has a key decides. Only that value is parsed, so a wrong value in an earlier layer does no harm.

use super::forms::Form;
use super::schema::{Schema, WRITTEN_BY_EARLIER_RELEASES};
use super::tables::FileSettings;
use super::toml_file::{self, RawValue};
use super::{DEFAULT_TOML, Settings, SettingsError, paths, text};
use config::{Config, ConfigError, ValueKind};
use std::collections::BTreeMap;
use std::path::Path;

/// A value, how it was written, and where: in a file, a variable, or the defaults.
#[derive(Clone, Debug)]
struct SourcedValue {
    value: ValueKind,
    written: RawValue,
    /// None: the defaults.
    origin: Option<String>,
}

/// All settings by their dotted keys.
#[derive(Debug)]
pub(super) struct Layers {
    values: BTreeMap<String, SourcedValue>,
    /// The name of the settings file in errors, or "the settings" without a file.
    file: String,
    pub(super) warnings: Vec<String>,
}

impl Layers {
    pub(super) fn read(
        file: Option<&Path>,
        variables: impl IntoIterator<Item = (String, String)>,
    ) -> Result<Self, SettingsError> {
        let defaults = toml_file::parse(DEFAULT_TOML, "config/default.toml")?;
        let schema = Schema::new(&defaults);
        let mut written: BTreeMap<_, _> = defaults.into_iter().map(|(key, value)| (key, (value, None))).collect();
        let name = file.map_or_else(|| "the settings".to_owned(), |path| path.display().to_string());
        if let Some(path) = file {
            let mut values = read_file(path, &name)?;
            values.remove(WRITTEN_BY_EARLIER_RELEASES);
            values.iter().try_for_each(|(key, value)| schema.check(key, value, &name))?;
            let values = values.into_iter().filter(|(_, value)| *value != RawValue::Table);
            written.extend(values.map(|(key, value)| (key, (value, Some(name.clone())))));
        }
        let (mut home, mut warnings) = (None, Vec::new());
        for (variable, text) in variables {
            if variable == "HOME" {
                home = Some(text);
            } else if let Some(key) = schema.key_of(&variable)? {
                written.insert(key, (RawValue::Text(text), Some(format!("variable {variable}"))));
            } else if let Some(meant) = schema.intended_variable(&variable) {
                warnings.push(format!("variable {variable} sets nothing. Did you mean {meant}?"));
            }
        }
        let mut layers = Self { values: BTreeMap::new(), file: name, warnings };
        for (key, (value, origin)) in written {
            layers.parse_and_insert(&schema, key, value, origin, home.as_deref())?;
        }
        Ok(layers)
    }

    /// Parses and stores the value of a key.
    fn parse_and_insert(
        &mut self,
        schema: &Schema,
        key: String,
        written: RawValue,
        origin: Option<String>,
        home: Option<&str>,
    ) -> Result<(), SettingsError> {
        let (form, location) = (schema.form(&key), origin.clone().unwrap_or_default());
        let invalid = |allowed: String| {
            let (key, origin, found) = (key.clone(), location.clone(), written.shown());
            SettingsError::Invalid { key, origin, allowed, found }
        };
        let mut value = schema.read(&key, &written).ok_or_else(|| invalid(form.allowed(&key, &written)))?;
        if let (Form::Path, ValueKind::String(text)) = (form, &value)
            && !text.is_empty()
        {
            let resolved = paths::resolve(text, home).map_err(&invalid)?;
            self.warnings.extend(resolved.warning.map(|warning| format!("{location}: `{key}`: {warning}")));
            value = ValueKind::String(resolved.path);
        }
        self.values.insert(key, SourcedValue { value, written, origin });
        Ok(())
    }

    pub(super) fn number(&self, key: &str) -> i64 {
        match self.values.get(key).map(|placed| &placed.value) {
            Some(ValueKind::I64(number)) => *number,
            Some(_) | None => 0,
        }
    }

    pub(super) fn is_true(&self, key: &str) -> bool {
        self.values.get(key).is_some_and(|placed| placed.value == ValueKind::Boolean(true))
    }

    pub(super) fn text(&self, key: &str) -> &str {
        match self.values.get(key).map(|placed| &placed.value) {
            Some(ValueKind::String(text)) => text,
            Some(_) | None => "",
        }
    }

    /// The length of a list.
    pub(super) fn count(&self, key: &str) -> usize {
        match self.values.get(key).map(|placed| &placed.value) {
            Some(ValueKind::Array(parts)) => parts.len(),
            Some(_) | None => 0,
        }
    }

    /// Whether a text or a list is empty.
    pub(super) fn is_empty(&self, key: &str) -> bool {
        self.count(key) == 0 && self.text(key).is_empty()
    }

    /// The values that the file or a variable sets.
    pub(super) fn changed(&self) -> impl Iterator<Item = (&String, &ValueKind)> {
        self.values.iter().filter(|(_, placed)| placed.origin.is_some()).map(|(key, placed)| (key, &placed.value))
    }

    /// Whether neither the file nor a variable sets the key.
    pub(super) fn is_default(&self, key: &str) -> bool {
        self.values.get(key).is_some_and(|placed| placed.origin.is_none())
    }

    /// The error for an invalid or missing value of `key`. It names the file or variable that set `blamed`.
    pub(super) fn refused(&self, key: &str, blamed: &str, allowed: &str) -> SettingsError {
        let origin = self.values.get(blamed).and_then(|placed| placed.origin.clone());
        let (key, allowed) = (key.to_owned(), allowed.to_owned());
        match (self.values.get(&key), origin) {
            (Some(placed), Some(origin)) => {
                SettingsError::Invalid { key, origin, allowed, found: placed.written.shown() }
            }
            (Some(_) | None, _) => SettingsError::Missing { key, origin: self.file.clone(), allowed },
        }
    }

    pub(super) fn into_settings(self) -> Result<Settings, SettingsError> {
        let has_own_max_bytes = !self.is_default("files.max_bytes");
        let has_own_max_file_bytes = !self.is_default("files.max_file_bytes");

        let mut builder = Config::builder();
        for (key, placed) in self.values {
            builder = builder.set_override(&key, placed.value).map_err(|error| unexpected(&self.file, &error))?;
        }
        let settings = builder.build().and_then(Config::try_deserialize::<Settings>);
        let settings = settings.map_err(|error| unexpected(&self.file, &error))?;

        let files = FileSettings { has_own_max_bytes, has_own_max_file_bytes, ..settings.files };
        Ok(Settings { files, warnings: self.warnings, ..settings })
    }
}

/// The values of a settings file. Characters in an unknown encoding are tolerated in comments.
fn read_file(path: &Path, name: &str) -> Result<BTreeMap<String, RawValue>, SettingsError> {
    let file = text::read(path, "the settings file")?;
    match (toml_file::parse(&file.text, name), file.broken) {
        (Err(_), Some(error)) => Err(error),
        (Ok(values), Some(error)) if values.values().any(RawValue::is_broken) => Err(error),
        (values, _) => values,
    }
}

/// An error that the earlier checks should have caught. The error of `config` names the key.
fn unexpected(path: &str, error: &ConfigError) -> SettingsError {
    SettingsError::File { path: path.to_owned(), reason: error.to_string() }
}
