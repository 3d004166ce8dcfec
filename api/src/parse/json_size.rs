//! Estimates the memory of JSON before it is parsed. The tree of `[{"":0},...]` is a hundred times as large as its text.

/// The limit for the tree of one request. It has room for 100 attachments with 20 fields each.
const TREE_BYTES_MAX: usize = 4 << 20;
/// An object allocates a whole node of a B-tree. Every other value takes a slot in its parent.
const OBJECT_BYTES: usize = 640;
const VALUE_BYTES: usize = 64;

/// The reason for a refusal by [`fits`].
pub const TOO_MANY_VALUES: &str = "the JSON has too many values; send at most 5,000 objects";

/// Roughly the bytes that `serde_json::Value` needs for this text, without those of its strings.
pub fn tree_bytes(json: &str) -> usize {
    let (mut bytes, mut is_in_string, mut follows_backslash) = (0, false, false);
    for byte in json.bytes() {
        bytes += match byte {
            b'{' if !is_in_string => OBJECT_BYTES,
            b'[' if !is_in_string => 2 * VALUE_BYTES,
            b',' if !is_in_string => VALUE_BYTES,
            _ => 0,
        };
        is_in_string ^= byte == b'"' && !follows_backslash;
        follows_backslash = byte == b'\\' && !follows_backslash;
    }
    bytes
}

/// Whether a request may hold this JSON.
pub fn fits(json: &str) -> bool {
    json.len() <= TREE_BYTES_MAX / OBJECT_BYTES || tree_bytes(json) <= TREE_BYTES_MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn values_count_and_the_signs_in_strings_do_not() {
        let objects = |count| format!("[{}0]", r#"{"":0},"#.repeat(count));
        assert!(fits(&objects(5_000)) && !fits(&objects(10_000)));
        assert!(fits(&serde_json::json!({ "text": objects(10_000) }).to_string()));
    }
}
