//! The texts of pushes and emails in each language. They are in the web app's translation files.
//!
//! The English text is the key. `deno task texts` finds each call of `text` and `plural` on a variable named `language`.

use intl_pluralrules::{PluralCategory, PluralRuleType, PluralRules};
use lockstep_chat::{Invalid, Label};
use serde::Deserialize;
use std::collections::{BTreeMap, HashMap};
use std::sync::OnceLock;
use unic_langid::LanguageIdentifier;

pub static ENGLISH: Language = Language::new("en", b"{}");

#[derive(Default)]
pub struct Languages(BTreeMap<&'static str, Language>);

pub struct Language {
    pub tag: &'static str,
    file: &'static [u8],
    /// Most teams need one language, so a file is parsed at its first use.
    entries: OnceLock<HashMap<String, Entry>>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum Entry {
    Text(String),
    /// By the plural categories of CLDR.
    Forms(HashMap<String, String>),
}

/// The name and the value of each placeholder.
type Values<'a> = &'a [(&'a str, &'a str)];

impl Languages {
    /// Takes the tag and the JSON of each translation.
    pub fn new(files: impl Iterator<Item = (&'static str, &'static [u8])>) -> Self {
        let translations = files.filter(|(tag, _)| *tag != ENGLISH.tag);
        Self(translations.map(|(tag, file)| (tag, Language::new(tag, file))).collect())
    }

    /// English for an unknown tag.
    pub fn get(&self, tag: Option<&Label>) -> &Language {
        tag.and_then(|tag| self.0.get(tag.as_str())).unwrap_or(&ENGLISH)
    }

    /// Checks the tag that a caller has sent in `field`.
    pub fn tag(&self, field: &str, sent: &str) -> Result<Label, Invalid> {
        let all = Vec::from_iter([ENGLISH.tag].into_iter().chain(self.0.keys().copied()));
        let known = all.iter().find(|tag| tag.eq_ignore_ascii_case(sent));
        Label::new(known.ok_or_else(|| Invalid::new(field, format!("must be null, or one of {}", all.join(", "))))?)
    }
}

impl Language {
    const fn new(tag: &'static str, file: &'static [u8]) -> Self {
        Self { tag, file, entries: OnceLock::new() }
    }

    fn entry(&self, key: &str) -> Option<&Entry> {
        self.entries.get_or_init(|| serde_json::from_slice(self.file).unwrap_or_default()).get(key)
    }

    pub fn text(&self, english: &str, values: Values<'_>) -> String {
        match self.entry(english) {
            Some(Entry::Text(text)) if !text.is_empty() => filled(text, values),
            _ => filled(english, values),
        }
    }

    /// Like `text`, and also fills `{count}`. The key is the text for many.
    pub fn plural(&self, count: usize, one: &str, many: &str, values: Values<'_>) -> String {
        let translated = match self.entry(many) {
            Some(Entry::Forms(forms)) => forms.get(self.category(count)).or_else(|| forms.get("other")),
            Some(Entry::Text(text)) => Some(text),
            None => None,
        };
        let english = if count == 1 { one } else { many };
        let text = translated.filter(|text| !text.is_empty()).map_or(english, String::as_str);
        filled(text, &[values, &[("count", &count.to_string())]].concat())
    }

    fn category(&self, count: usize) -> &'static str {
        let language = self.tag.parse::<LanguageIdentifier>().unwrap_or_default().language;
        let rules =
            PluralRules::create(LanguageIdentifier::from_parts(language, None, None, &[]), PluralRuleType::CARDINAL);
        match rules.and_then(|rules| rules.select(count)) {
            Ok(PluralCategory::ZERO) => "zero",
            Ok(PluralCategory::ONE) => "one",
            Ok(PluralCategory::TWO) => "two",
            Ok(PluralCategory::FEW) => "few",
            Ok(PluralCategory::MANY) => "many",
            Ok(PluralCategory::OTHER) | Err(_) => "other",
        }
    }
}

/// Replaces the placeholders in one pass, so that a name such as `{team}` stays as it is.
fn filled(text: &str, values: Values<'_>) -> String {
    let mut parts = text.split('{');
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let known = |(name, rest)| Some([values.iter().find(|(known, _)| *known == name)?.1, rest]);
        result.extend(part.split_once('}').and_then(known).unwrap_or(["{", part]));
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    static FRENCH: Language =
        Language::new("fr", br#"{"{a} in {b}": "{b} : {a}", "Empty": "", "{count} cats": {"one": "{count} chat", "other": "{count} chats"}}"#);

    #[test]
    fn a_value_stays_text_and_a_missing_text_is_english() {
        assert_eq!(FRENCH.text("{a} in {b}", &[("a", "{b}"), ("b", "{a} {")]), "{a} { : {b}");
        assert_eq!([FRENCH.text("Empty", &[]), FRENCH.text("New {x}", &[])], ["Empty", "New {x}"]);
    }

    #[test]
    fn each_language_has_its_own_plurals() {
        let cats = |spoken: &Language| [0, 1, 2].map(|count| spoken.plural(count, "{count} cat", "{count} cats", &[]));
        assert_eq!(cats(&FRENCH), ["0 chat", "1 chat", "2 chats"]);
        assert_eq!(cats(&ENGLISH), ["0 cats", "1 cat", "2 cats"]);
    }
}
