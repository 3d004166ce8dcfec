//! Formats stored data for a terminal. Control characters in the texts of users are escaped: a message must not move
//! the cursor, clear the screen or forge a line.

use lockstep_console::output::say;
use lockstep_text::is_unsafe;
use serde_json::Value;
use std::fmt::Display;

/// The text with its control characters made visible; tabs become spaces.
pub fn safe(text: &str) -> String {
    text.chars().map(|c| if c == '\t' { ' '.to_string() } else { visible(c) }).collect()
}

fn visible(c: char) -> String {
    if is_unsafe(c) { c.escape_unicode().to_string() } else { c.to_string() }
}

/// The same JSON, with escapes for the unsafe characters that JSON allows in strings.
pub fn safe_json(json: &str) -> String {
    let mut safe = String::with_capacity(json.len());
    for c in json.chars() {
        // The serializer has escaped all characters below a space, except its own line breaks.
        if c > ' ' && is_unsafe(c) {
            safe.push_str(&format!("\\u{:04x}", u32::from(c)));
        } else {
            safe.push(c);
        }
    }
    safe
}

/// Like [`safe`], and empty if there is no text.
pub fn safe_or_empty(text: Option<impl AsRef<str>>) -> String {
    text.map(|text| safe(text.as_ref())).unwrap_or_default()
}

pub fn join_non_empty(parts: impl IntoIterator<Item = String>, separator: &str) -> String {
    Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join(separator)
}

/// `2023-11-14T22:13:20.000123Z` as `2023-11-14 22:13:20`.
pub fn moment(rfc_3339: impl Display) -> String {
    safe(&format!("{:.19}", rfc_3339.to_string())).replace('T', " ")
}

/// Formats a size with about three digits.
pub fn bytes(count: u64) -> String {
    const UNITS: [&str; 5] = ["B", "KiB", "MiB", "GiB", "TiB"];
    let unit = UNITS.len().min(1 + count.checked_ilog2().map_or(0, |power| power as usize / 10)) - 1;
    let amount = count as f64 / 1_024_f64.powi(i32::try_from(unit).unwrap_or_default());
    let digits = usize::from(unit > 0 && amount < 99.95);
    format!("{amount:.digits$} {}", UNITS[unit])
}

/// A number with its noun, such as "1 message" or "3 messages".
pub fn counted(count: usize, thing: &str) -> String {
    format!("{count} {thing}{}", if count == 1 { "" } else { "s" })
}

/// Prints the response as JSON, or else these lines.
pub fn print(json: bool, response: &Value, lines: impl IntoIterator<Item = String>) {
    if json {
        say(safe_json(&format!("{response:#}")));
        return;
    }
    lines.into_iter().for_each(say);
}

/// Formats a time in its largest unit that gives at least 2.
pub fn span(seconds: u64) -> String {
    let units = [(86_400, "days"), (3_600, "hours"), (60, "minutes")];
    let (length, unit) = units.into_iter().find(|(length, _)| seconds >= 2 * length).unwrap_or((1, "s"));
    format!("{} {unit}", seconds / length)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_text_cannot_control_the_terminal() {
        assert_eq!(safe("a\x1b[2Jb\r\u{202E}c\td"), "a\\u{1b}[2Jb\\u{d}\\u{202e}c d");
    }

    #[test]
    fn a_size_has_about_three_digits() {
        let texts = [0, 1_023, 1_024, 5 << 20, (100 << 30) + 1, u64::MAX].map(bytes);
        assert_eq!(texts, ["0 B", "1023 B", "1.0 KiB", "5.0 MiB", "100 GiB", "16777216 TiB"]);
    }
}
