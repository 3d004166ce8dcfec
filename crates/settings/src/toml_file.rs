//! Parses a TOML document into raw values by their dotted keys, and explains syntax errors.

use super::SettingsError;
use std::borrow::Cow;
use std::collections::BTreeMap;
use toml::de::{DeTable, DeValue, Error};

/// A value as somebody wrote it. Its meaning depends on the key (`forms.rs`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum RawValue {
    /// A number, `true`, `false` or a date.
    Bare(String),
    Text(String),
    List(Vec<RawValue>),
    Table,
}

impl RawValue {
    /// Whether a part of the text is U+FFFD, which replaces bytes that are invalid in the file's encoding.
    pub(super) fn is_broken(&self) -> bool {
        match self {
            Self::Bare(text) | Self::Text(text) => text.contains(char::REPLACEMENT_CHARACTER),
            Self::List(parts) => parts.iter().any(Self::is_broken),
            Self::Table => false,
        }
    }

    /// The value, for an error.
    pub(super) fn shown(&self) -> String {
        match self {
            Self::Bare(text) => text.clone(),
            Self::Text(text) => format!("{:?}", without_password(text)),
            Self::List(parts) => format!("[{}]", parts.iter().map(Self::shown).collect::<Vec<_>>().join(", ")),
            Self::Table => "a table".to_owned(),
        }
    }

    pub(super) fn new(value: &DeValue<'_>) -> Self {
        match value {
            DeValue::String(text) => Self::Text(text.to_string()),
            DeValue::Integer(number) => {
                let decimal = i64::from_str_radix(number.as_str(), number.radix());
                Self::Bare(decimal.map_or_else(|_| number.to_string(), |number| number.to_string()))
            }
            DeValue::Float(number) => Self::Bare(number.to_string()),
            DeValue::Boolean(flag) => Self::Bare(flag.to_string()),
            DeValue::Datetime(date) => Self::Bare(date.to_string()),
            DeValue::Array(parts) => Self::List(parts.iter().map(|part| Self::new(part.get_ref())).collect()),
            DeValue::Table(_) => Self::Table,
        }
    }
}

/// The document's values by their dotted keys. An empty table is kept, so that a misspelt one is noticed.
pub(super) fn parse(text: &str, path: &str) -> Result<BTreeMap<String, RawValue>, SettingsError> {
    let mut lines: Vec<Cow<'_, str>> = text.lines().map(Cow::from).collect();
    loop {
        let text = lines.join("\n");
        let error = match DeTable::parse(&text) {
            Ok(table) => return Ok(flat(table.get_ref())),
            Err(error) => error,
        };
        let number = line_of(&text, &error);
        let line = lines.get(number).map_or("", |line| line);
        let Some(mended) = mended(line) else {
            let reason = format!("line {} {}", number + 1, explain(line, &error));
            return Err(SettingsError::File { path: path.to_owned(), reason });
        };
        lines[number] = mended.into(); // A line is never repaired twice, so the loop ends.
    }
}

/// Repairs an unambiguous mistake: quotes the value in `level = INFO`, or removes a Markdown code fence.
fn mended(line: &str) -> Option<String> {
    if line.starts_with("```") {
        return Some(String::new());
    }
    let (key, value) = line.split('#').next()?.split_once('=')?;
    let value = value.trim();
    let is_toml = DeValue::parse(value).is_ok(); // Then something else is wrong with the line.
    let is_word =
        !is_toml && !value.is_empty() && !value.contains(|c: char| c.is_whitespace() || "\"'[]{},=".contains(c));
    (is_word && !line.chars().any(|sign| look_alike(sign).is_some())).then(|| format!("{key}= '{value}'"))
}

fn flat(table: &DeTable<'_>) -> BTreeMap<String, RawValue> {
    let mut values = BTreeMap::new();
    flatten(table, "", &mut values);
    values
}

fn flatten(table: &DeTable<'_>, prefix: &str, values: &mut BTreeMap<String, RawValue>) {
    for (name, value) in table {
        let key = format!("{prefix}{}", name.get_ref());
        match value.get_ref() {
            DeValue::Table(inner) if !inner.is_empty() => flatten(inner, &format!("{key}."), values),
            value => {
                values.insert(key, RawValue::new(value));
            }
        }
    }
}

/// The zero-based line number of the error.
fn line_of(text: &str, error: &Error) -> usize {
    let at = error.span().map_or(0, |span| span.start);
    text.bytes().take(at).filter(|byte| *byte == b'\n').count()
}

/// Why a line is not TOML, and the next step.
fn explain(line: &str, error: &Error) -> String {
    if let Some((sign, instead)) = line.chars().find_map(|sign| Some((sign, look_alike(sign)?))) {
        return format!("has the sign {sign:?} (U+{:04X}). Write {instead} in its place", u32::from(sign));
    }
    let message = error.message().replace('\n', ", ");
    format!("is not TOML: {message}. It is: {}. Write it as in config/default.toml", without_password(line.trim()))
}

/// Hides all between the first colon and the last `@`. Errors reach logs, and a mistyped URL cannot be parsed.
fn without_password(text: &str) -> Cow<'_, str> {
    let ends = text.split_once(':').and_then(|(start, rest)| Some((start, rest.rsplit_once('@')?.1)));
    ends.map_or(text.into(), |(start, host)| format!("{start}:***@{host}").into())
}

/// The right replacement for a character that word processors and web pages substitute for TOML syntax.
fn look_alike(sign: char) -> Option<&'static str> {
    match sign {
        '“' | '”' | '„' | '‟' | '«' | '»' | '″' | '＂' => Some("a straight quote (\")"),
        '‘' | '’' | '‚' | '‛' | '‹' | '›' | '′' | '`' | '´' => Some("a straight quote (\")"),
        '＝' => Some("="),
        '–' | '—' | '−' => Some("-"),
        '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}' => Some("nothing"),
        sign if sign.is_whitespace() && !sign.is_ascii() => Some("a normal space"),
        _ => None,
    }
}
