//! Finds fields in a gateway's JSON without parsing it, at any depth. That JSON has no white space.

/// The text after each field of this name.
fn values<'j>(json: &'j str, name: &'static str) -> impl Iterator<Item = &'j str> {
    let quoted = json.match_indices(name).filter(move |(at, _)| json[..*at].ends_with('"'));
    quoted.filter_map(move |(at, _)| json[at + name.len()..].strip_prefix("\":"))
}

/// The text from the first value of this field on. Empty without the field.
pub fn value<'j>(json: &'j str, name: &'static str) -> &'j str {
    values(json, name).next().unwrap_or_default()
}

/// All strings of this field. They must have no escapes.
pub fn strings<'j>(json: &'j str, name: &'static str) -> impl Iterator<Item = &'j str> {
    values(json, name).filter_map(|value| value.strip_prefix('"')?.split('"').next())
}

/// The first string of this field. Empty without one.
pub fn string<'j>(json: &'j str, name: &'static str) -> &'j str {
    strings(json, name).next().unwrap_or_default()
}

pub fn number(json: &str, name: &'static str) -> Option<u64> {
    value(json, name).split([',', '}']).next()?.parse().ok()
}

pub fn is_true(json: &str, name: &'static str) -> bool {
    value(json, name).starts_with("true")
}

/// The strings in the array of this field.
pub fn list<'j>(json: &'j str, name: &'static str) -> Vec<&'j str> {
    let array = value(json, name).strip_prefix('[').and_then(|rest| rest.split(']').next());
    array.unwrap_or_default().split('"').skip(1).step_by(2).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_whole_name_of_a_field_is_found() {
        let json =
            r#"{"text":"\"id\":\"x\"","slack_id":"y","id":"1","in":{"id":"2","n":7},"next":null,"all":["a","b"]}"#;
        assert_eq!(Vec::from_iter(strings(json, "id")), ["1", "2"]);
        assert_eq!(string(value(json, "in"), "id"), "2");
        assert_eq!(number(json, "n"), Some(7));
        assert_eq!(list(json, "all"), ["a", "b"]);
        assert!(string(json, "next").is_empty() && list(json, "next").is_empty() && !is_true(json, "absent"));
    }
}
