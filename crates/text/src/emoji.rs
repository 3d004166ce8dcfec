//! The pictures of the standard emoji. The table is the page's, and `crates/web/app/emoji/table.js` describes its rows.

use std::collections::HashMap;
use std::sync::LazyLock;

const TONE_2: char = '\u{1f3fb}';
const TONE_3: char = '\u{1f3fc}';

#[derive(Clone, Copy)]
struct Pictures {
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
        let pictures = Pictures { plain, toned: cells.nth(1), mixed: cells.next() };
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
    let Pictures { plain, toned, mixed } = *BY_NAME.get(base)?;
    let Some((toned, (first, second))) = toned.zip(modifiers(suffix)) else { return Some(plain.to_owned()) };
    let model = mixed.filter(|_| first != second).unwrap_or(toned);
    let tint = |letter| match letter {
        TONE_2 => first,
        TONE_3 => second,
        other => other,
    };
    Some(model.chars().map(tint).collect())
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
    fn people_see_pictures_but_not_in_code_or_for_unknown_names() {
        let shown = crate::parse("done :tada: :+1::skin-tone-3: :nope: `:tada:`").for_people(|_| None);
        assert_eq!(shown, "done 🎉 👍🏼 :nope: :tada:");
    }
}
