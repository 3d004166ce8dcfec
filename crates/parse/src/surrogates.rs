//! Mends the JSON of programs that cut a text in the middle of a UTF-16 pair.

/// Replaces each lone surrogate with U+FFFD, because `serde_json` refuses them.
pub fn mended(json: &str) -> String {
    let mut mended = String::with_capacity(json.len());
    let mut rest = json;
    let unit = |text: &str| u16::from_str_radix(text.strip_prefix("\\u")?.get(..4)?, 16).ok();
    while let Some(at) = rest.find('\\') {
        mended.push_str(&rest[..at]);
        rest = &rest[at..];
        let first = unit(rest);
        let second = first.and_then(|_| unit(&rest[6..]));
        let is_high = first.is_some_and(|unit| unit >> 10 == 0x36);
        let is_low = first.is_some_and(|unit| unit >> 10 == 0x37);
        let length = match (is_high && second.is_some_and(|unit| unit >> 10 == 0x37), first) {
            (true, _) => 12,
            (false, Some(_)) => 6,
            (false, None) => 1 + rest[1..].chars().next().map_or(0, char::len_utf8),
        };
        mended.push_str(if length == 6 && (is_high || is_low) { "\\ufffd" } else { &rest[..length] });
        rest = &rest[length..];
    }
    mended + rest
}
