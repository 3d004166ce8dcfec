//! The header `Lockstep-Ignored` lists the query parameters and fields that had no effect. It helps to notice misspelt
//! names.

use super::Spec;
use super::route::Erased;
use actix_web::http::header::{HeaderName, HeaderValue};
use lockstep_chat::Invalid;
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use std::collections::BTreeSet;
use url::form_urlencoded;

pub const IGNORED: HeaderName = HeaderName::from_static("lockstep-ignored");

/// The length limit of the header's value, without the final `, ...`.
const BYTES_MAX: usize = 1_024;

/// The characters that are escaped in a name: control and non-ASCII characters, the list's separators, and `%` itself.
const SPECIAL: &AsciiSet = &CONTROLS.add(b' ').add(b',').add(b'%');

/// The query parameters that the route does not read, plus `body` for an unexpected body. Fails instead,
/// unless the route is lenient.
pub fn unused_parameters(
    spec: &Spec,
    endpoint: &Erased,
    query: &str,
    has_body: bool,
) -> Result<BTreeSet<String>, Invalid> {
    let mut ignored = BTreeSet::new();
    if !query.is_empty() {
        let names = form_urlencoded::parse(query.as_bytes()).map(|(name, _)| name.into_owned());
        ignored.extend(
            names.filter(|name| spec.has_variable(name) || !endpoint.parameters.iter().any(|known| known.name == name)),
        );
    }
    if has_body && !endpoint.takes_body {
        ignored.insert("body".to_owned());
    }
    if !spec.is_lenient
        && let Some(name) = ignored.first()
    {
        return Err(Invalid::new(name, "is unknown to this call; leave it out"));
    }
    Ok(shortened(ignored))
}

/// The names that fill the header, and no more. They stay in memory while their request waits.
pub fn shortened(names: BTreeSet<String>) -> BTreeSet<String> {
    let mut bytes = 0;
    let kept = names.iter().map_while(|name| {
        let kept = (bytes <= BYTES_MAX + ", ".len()).then(|| name.chars().take(BYTES_MAX + 1).collect());
        bytes += name.len() + ", ".len();
        kept
    });
    kept.collect()
}

/// The header's value. None when nothing was ignored. A list that is too long ends with `...`.
pub fn header(names: &BTreeSet<String>) -> Option<HeaderValue> {
    if names.is_empty() {
        return None;
    }

    let mut list = String::new();
    for name in names {
        if !list.is_empty() {
            list.push_str(", ");
        }
        let length = list.len();
        list.extend(utf8_percent_encode(name, SPECIAL));
        if list.len() > BYTES_MAX {
            list.replace_range(length.., "...");
            break;
        }
    }
    HeaderValue::from_str(&list).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(names: &[&str]) -> Option<String> {
        let names = names.iter().map(|name| (*name).to_owned()).collect();
        header(&names).map(|value| value.to_str().expect("ASCII").to_owned())
    }

    #[test]
    fn any_name_fits_into_the_header() {
        assert_eq!(listed(&[]), None);
        assert_eq!(listed(&["user", "a, b\r\n", "user", "\u{fc}"]).as_deref(), Some("a%2C%20b%0D%0A, user, %C3%BC"));
        let long = "x".repeat(BYTES_MAX + 1);
        assert_eq!(listed(&["user", &long, "z"]).as_deref(), Some("user, ..."));
    }

    #[test]
    fn a_shortened_list_gives_the_same_header() {
        let many: BTreeSet<_> = (0..5_000).map(|number| number.to_string()).collect();
        for names in [many, BTreeSet::from(["x".repeat(1 << 20)])] {
            let short = shortened(names.clone());
            assert!(short.iter().map(String::len).sum::<usize>() < 2 * BYTES_MAX);
            assert_eq!(header(&short), header(&names));
        }
    }
}
