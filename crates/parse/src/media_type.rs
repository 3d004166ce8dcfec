//! Parses the header `Content-Type`: the type of a body and its character encoding.

/// The header's text; empty without one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct MediaType<'a>(pub &'a str);

impl<'a> MediaType<'a> {
    /// The type without its parameters, as the client wrote it.
    pub fn essence(self) -> &'a str {
        self.0.split(';').next().unwrap_or_default().trim()
    }

    pub fn is(self, essence: &str) -> bool {
        self.essence().eq_ignore_ascii_case(essence)
    }

    /// Whether the body is announced as JSON: `application/json`, `text/json`, `application/vnd.api+json` and the like.
    pub fn is_json(self) -> bool {
        let subtype = self.essence().rsplit(['/', '+']).next().unwrap_or_default();
        subtype.eq_ignore_ascii_case("json")
    }

    pub fn charset(self) -> Option<&'a str> {
        let mut parameters = self.0.split(';').skip(1).filter_map(|parameter| parameter.split_once('='));
        let (_, value) = parameters.find(|(name, _)| name.trim().eq_ignore_ascii_case("charset"))?;
        Some(value.trim().trim_matches(['"', '\'']))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_media_type_is_read_as_people_write_it() {
        for (text, is_json, charset) in [
            ("application/json", true, None),
            ("Application/JSON; charset=\"utf8\"", true, Some("utf8")),
            ("text/json ;q=1;charset = latin1", true, Some("latin1")),
            ("application/problem+json", true, None),
            ("application/jsonp", false, None),
            ("text/plain;charset", false, None),
            ("", false, None),
        ] {
            assert_eq!((MediaType(text).is_json(), MediaType(text).charset()), (is_json, charset), "{text}");
        }
        assert!(MediaType("TEXT/Plain; x=y").is("text/plain"));
    }
}
