//! The rule for the names of emoji, and the pictures of the standard ones.
//!
//! The table is the page's, and `crates/web/app/emoji/table.js` describes its rows.

use crate::letters::is_letter;
use icu_normalizer::ComposingNormalizerBorrowed;
use icu_properties::CodePointSetData;
use icu_properties::props::DefaultIgnorableCodePoint;
use std::collections::HashMap;
use std::sync::LazyLock;

const TONE_2: char = '\u{1f3fb}';
const TONE_3: char = '\u{1f3fc}';
const TONE_6: char = '\u{1f3ff}';
/// The variation selector for the coloured form of an emoji. Writers often leave it out, or add it.
const SELECTOR: char = '\u{fe0f}';
/// A text above this length is no emoji, and normalization cannot shorten it to a valid name.
const TYPED_BYTES_MAX: usize = 512;

#[derive(Clone, Copy)]
struct Pictures {
    /// The name that reactions use.
    first_name: &'static str,
    plain: &'static str,
    toned: Option<&'static str>,
    mixed: Option<&'static str>,
}

/// Each row is one line of texts without escapes in its pictures and names, so this crate needs no parser of JSON.
static BY_NAME: LazyLock<HashMap<&str, Pictures>> = LazyLock::new(|| {
    let row = |line: &'static str| {
        let mut cells = line.strip_prefix("[\"")?.rsplit_once("\"]")?.0.split("\",\"");
        let plain = cells.next()?;
        let names = cells.next()?;
        let first_name = names.split(' ').next()?;
        let pictures = Pictures { first_name, plain, toned: cells.nth(1), mixed: cells.next() };
        Some(names.split(' ').map(move |name| (name, pictures)))
    };
    include_str!("emoji.json").lines().filter_map(row).flatten().collect()
});

fn modifier(tone: &str) -> Option<char> {
    let tone = tone.parse::<u32>().ok().filter(|tone| (2..=6).contains(tone))?;
    char::from_u32(u32::from(TONE_2) + tone - 2)
}

fn modifiers(suffix: &str) -> Option<(char, char)> {
    let tones = suffix.strip_prefix("skin-tone-")?;
    let (first, second) = tones.split_once('-').unwrap_or((tones, tones));
    modifier(first).zip(modifier(second))
}

/// The picture for a name such as `tada` or `+1::skin-tone-3`. An emoji that has no skin ignores the tone.
pub fn emoji_of(name: &str) -> Option<String> {
    let (base, suffix) = name.split_once("::").unwrap_or((name, ""));
    let Pictures { plain, toned, mixed, .. } = *BY_NAME.get(base)?;
    let Some((toned, (first, second))) = toned.zip(modifiers(suffix)) else { return Some(plain.to_owned()) };
    let model = if first == second { toned } else { mixed.unwrap_or(toned) };
    let tint = |letter| match letter {
        TONE_2 => first,
        TONE_3 => second,
        other => other,
    };
    Some(model.chars().map(tint).collect())
}

/// The name that reactions use for a standard emoji: `+1` for `thumbsup`.
pub fn first_emoji_name(name: &str) -> Option<&'static str> {
    BY_NAME.get(name).map(|pictures| pictures.first_name)
}

/// The name of the standard emoji with this picture, with its skin tones.
pub fn name_of_emoji(picture: &str) -> Option<String> {
    if picture.is_ascii() || picture.len() > TYPED_BYTES_MAX {
        return None;
    }

    let modifiers = picture.chars().filter(|sign| (TONE_2..=TONE_6).contains(sign));
    let mut tones = Vec::from_iter(modifiers.map(|sign| (u32::from(sign) - u32::from(TONE_2) + 2).to_string()));
    tones.dedup();
    let suffix = if tones.is_empty() { String::new() } else { format!("::skin-tone-{}", tones.join("-")) };

    let wanted = picture.replace(SELECTOR, "");
    BY_NAME
        .values()
        .map(|one| [one.first_name, if one.toned.is_some() { suffix.as_str() } else { "" }].concat())
        .find(|name| emoji_of(name).is_some_and(|found| found.replace(SELECTOR, "") == wanted))
}

/// A letter, a mark or a digit beyond ASCII. An invisible one does not count, or two names could look the same.
pub fn is_wide_letter(letter: char) -> bool {
    !letter.is_ascii() && is_letter(letter) && !CodePointSetData::new::<DefaultIgnorableCodePoint>().contains(letter)
}

/// The one spelling of a name: lower case, and NFC. `None` if it has a sign beyond ASCII. The caller checks its ASCII.
pub fn normal_emoji_name(typed: &str) -> Option<String> {
    if typed.len() > TYPED_BYTES_MAX {
        return None;
    }

    let name: String = ComposingNormalizerBorrowed::new_nfc().normalize_iter(typed.to_lowercase().chars()).collect();
    name.chars().all(|letter| letter.is_ascii() || is_wide_letter(letter)).then_some(name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_of_the_table_is_read() {
        let table: HashMap<String, Vec<Vec<String>>> = serde_json::from_str(include_str!("emoji.json")).expect("JSON");
        for row in table.values().flatten() {
            assert!(row[1].split(' ').all(|name| emoji_of(name).as_ref() == Some(&row[0])), "{row:?}");
        }
    }

    #[test]
    fn a_picture_leads_back_to_its_first_name() {
        let toned = ["+1::skin-tone-6", "handshake::skin-tone-5-2", "people_holding_hands::skin-tone-3"];
        for name in ["+1", "heart", "one", "information_source", "skin-tone-2"].into_iter().chain(toned) {
            assert_eq!(name_of_emoji(&emoji_of(name).expect("a picture")).as_deref(), Some(name));
        }

        assert_eq!(name_of_emoji("\u{2764}").as_deref(), Some("heart"));
        assert_eq!(name_of_emoji("👍\u{fe0f}").as_deref(), Some("+1"));
        for text in ["", "1", "了解", "👍👍", "🎉🏽", "\u{fe0f}"] {
            assert_eq!(name_of_emoji(text), None, "{text}");
        }
    }

    #[test]
    fn people_see_pictures_but_not_in_code_or_for_unknown_names() {
        let shown = crate::parse("done :tada: :+1::skin-tone-3: :nope: `:tada:`").for_people(|_| None);
        assert_eq!(shown, "done 🎉 👍🏼 :nope: :tada:");
    }
}
