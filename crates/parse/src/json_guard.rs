//! Checks the JSON of a user or of another server before it becomes a `serde_json::Value`. There are two dangers:
//!
//! - The tree of `[{"":0},...]` is a hundred times as large as its text.
//! - serde_json reserves some keys. It parses the string under such a key as JSON again, with a fresh limit of depth. So
//!   nested strings overflow the stack.

use serde_json::Value;

/// The limit for the tree of one request. It has room for 100 attachments with 20 fields each.
const TREE_BYTES_MAX: usize = 4 << 20;
/// An object allocates a whole node of a B-tree. Every other value takes a slot in its parent.
const OBJECT_BYTES: usize = 640;
const VALUE_BYTES: usize = 64;

const RESERVED: &str = "$serde_json::private::";

/// Each character with its place, and whether it follows the opening quote of a string. The closing quote does.
pub fn characters(json: &str) -> impl Iterator<Item = (usize, char, bool)> {
    let mut is_in_string = false;
    let mut follows_backslash = false;
    json.char_indices().map(move |(at, character)| {
        let was_in_string = is_in_string;
        is_in_string ^= character == '"' && !follows_backslash;
        follows_backslash = character == '\\' && !follows_backslash;
        (at, character, was_in_string)
    })
}

/// Roughly the bytes that `serde_json::Value` needs for this text, without those of its strings.
pub fn tree_bytes(json: &str) -> usize {
    let bytes = |(_, character, is_in_string): (usize, char, bool)| match character {
        _ if is_in_string => 0,
        '{' => OBJECT_BYTES,
        '[' => 2 * VALUE_BYTES,
        ',' => VALUE_BYTES,
        _ => 0,
    };
    characters(json).map(bytes).sum()
}

/// Roughly the bytes of a tree, with its strings. A string that holds JSON also counts as the tree that it may become.
pub fn bytes_of(value: &Value) -> usize {
    VALUE_BYTES
        + match value {
            Value::String(text) if text.trim_start().starts_with(['{', '[']) => 2 * text.len() + tree_bytes(text),
            Value::String(text) => text.len(),
            Value::Array(items) => items.iter().map(bytes_of).sum(),
            Value::Object(fields) => {
                OBJECT_BYTES + fields.iter().map(|(name, value)| name.len() + bytes_of(value)).sum::<usize>()
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => 0,
        }
}

/// Also finds a key that is spelt with escapes.
pub fn has_reserved_key(json: &str) -> bool {
    if !json.contains('$') && !json.contains("\\u0024") {
        return false;
    }
    let mut last_string = 0..0;
    characters(json).any(|(at, character, is_in_string)| {
        match (character, is_in_string) {
            ('"', false) => last_string = at..at,
            ('"', true) => last_string.end = at + 1,
            (':', false) => {
                let key = &json[std::mem::take(&mut last_string)];
                return serde_json::from_str(key).is_ok_and(|key: String| key.starts_with(RESERVED));
            }
            _ => {}
        }
        false
    })
}

/// Fails with the reason if a request may not hold this JSON.
pub fn check(json: &str) -> Result<(), &'static str> {
    if json.len() > TREE_BYTES_MAX / OBJECT_BYTES && tree_bytes(json) > TREE_BYTES_MAX {
        return Err("the JSON has too many values; send at most 5,000 objects");
    }
    if has_reserved_key(json) {
        return Err("a key of the JSON begins with `$serde_json::private::`, which is reserved; rename the key");
    }
    Ok(())
}

/// None if the text is no JSON, or if `check` refuses it.
pub fn tree(json: &str) -> Option<Value> {
    check(json).ok().and_then(|()| serde_json::from_str(json).ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_count_and_the_signs_in_strings_do_not() {
        let fits = |json: &str| check(json).is_ok();
        let objects = |count| format!("[{}0]", r#"{"":0},"#.repeat(count));
        assert!(fits(&objects(5_000)) && !fits(&objects(10_000)));
        assert!(fits(&serde_json::json!({ "text": objects(10_000) }).to_string()));
    }

    #[test]
    fn a_reserved_key_is_found_in_any_spelling_and_only_as_a_key() {
        for json in [
            r#"[{"$serde_json::private::RawValue" : "1"}]"#,
            r#"{"a\"":{"\u0024serde_json:\u003aprivate::RawValue":"1"}}"#,
        ] {
            assert!(has_reserved_key(json), "{json}");
        }
        for json in [
            r#"{"$ref": "$serde_json::private::RawValue"}"#,
            r#"{"a": "{\"$serde_json::private::RawValue\":1}"}"#,
            ":$",
        ] {
            assert!(!has_reserved_key(json), "{json}");
        }
    }
}
