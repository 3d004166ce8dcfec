//! Matches a request's path against the pattern of a route.
//!
//! Repeated and trailing slashes are ignored. An empty variable is never skipped: `/v1/channels//messages` must not read
//! the channel `messages`.

use percent_encoding::percent_decode_str;
use std::borrow::Cow;

/// A variable in the first segment is a secret. With a shorter value, its route would take the web app's paths, such as
/// `/c/auth`.
const FIRST_VARIABLE_BYTES_MIN: usize = 20;

/// A path that fits a pattern.
#[derive(Clone, Copy, Debug)]
pub struct Variables<'a> {
    pattern: &'static str,
    path: &'a str,
}

impl<'a> Variables<'a> {
    pub fn of(pattern: &'static str, path: &'a str) -> Option<Self> {
        walk(pattern, path, |_, _| {}).map(|()| Self { pattern, path })
    }

    /// The decoded value. None if the pattern has no such variable.
    pub fn get(&self, name: &str) -> Option<Cow<'a, str>> {
        // Most names are those of the query, and a walk for each would cost more than the search for the route.
        if !self.pattern.contains(name) {
            return None;
        }
        let mut found = None;
        walk(self.pattern, self.path, |known, value| found = found.or((known == name).then_some(value)))?;
        found.map(decoded)
    }
}

pub(super) fn variable_name(part: &str) -> Option<&str> {
    part.strip_prefix('{')?.strip_suffix('}')
}

/// Shows each variable to `visit`. None if the path does not fit.
fn walk<'a>(pattern: &str, path: &'a str, mut visit: impl FnMut(&str, &'a str)) -> Option<()> {
    // An array as the separator is faster than a `char` for such short parts.
    let mut parts = path.trim_matches('/').split(['/']);
    for (place, expected) in pattern.split(['/']).skip(1).enumerate() {
        if let Some(name) = variable_name(expected) {
            let bytes_min = if place == 0 { FIRST_VARIABLE_BYTES_MIN } else { 1 };
            visit(name, parts.next().filter(|part| part.len() >= bytes_min)?);
        } else if decoded(parts.find(|part| !part.is_empty())?) != expected {
            return None;
        }
    }
    parts.next().is_none().then_some(())
}

/// Invalid UTF-8 becomes U+FFFD, which no name or id contains.
fn decoded(part: &str) -> Cow<'_, str> {
    if part.contains('%') { percent_decode_str(part).decode_utf8_lossy() } else { Cow::Borrowed(part) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variable_in_the_first_place_leaves_short_paths_to_others() {
        let fits = |path| Variables::of("/{topics}/auth", path).is_some();
        assert_eq!(["/c/auth", "/v1/auth", "/0123456789abcdef0123/auth"].map(fits), [false, false, true]);
    }

    #[test]
    fn each_variable_has_its_own_decoded_value() {
        let found = Variables::of("/v1/channels/{channel}/pins/{id}", "//%76%31/channels/%23a%2Fb/pins/%ff/");
        let values = ["channel", "id", "other"].map(|name| found.expect("it fits").get(name));
        assert_eq!(values, [Some("#a/b".into()), Some("\u{fffd}".into()), None]);
    }
}
