//! The filters of section 3.4.2.2 of RFC 7644.

use super::Error;
use super::schema::{field, without_urn};
use serde_json::Value;

/// This also limits the depth of the parser.
const TOKENS_MAX: usize = 200;
const OPERATORS: [&str; 9] = ["eq", "ne", "co", "sw", "ew", "gt", "ge", "lt", "le"];

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Filter {
    /// A path, an operator in lower case, and a value. `pr` has none.
    Test(String, String, Value),
    /// One item of this list fits the inner filter.
    Within(String, Box<Self>),
    And(Box<Self>, Box<Self>),
    Or(Box<Self>, Box<Self>),
    Not(Box<Self>),
}

/// Words, brackets, and texts with their quotation marks.
fn tokens(mut text: &str) -> Option<Vec<&str>> {
    let mut all = Vec::new();
    while let Some(first) = text.trim_start().chars().next() {
        if all.len() == TOKENS_MAX {
            return None;
        }
        text = text.trim_start();
        let length = match first {
            '(' | ')' | '[' | ']' => 1,
            '"' => {
                let mut texts = serde_json::Deserializer::from_str(text).into_iter::<String>();
                texts.next()?.ok().map(|_| texts.byte_offset())?
            }
            _ => text.find(|sign: char| sign.is_whitespace() || "()[]\"".contains(sign)).unwrap_or(text.len()),
        };
        all.push(&text[..length]);
        text = &text[length..];
    }
    Some(all)
}

struct Parser<'t>(std::iter::Peekable<std::vec::IntoIter<&'t str>>);

impl Parser<'_> {
    fn take(&mut self, word: &str) -> bool {
        self.0.next_if(|token| token.eq_ignore_ascii_case(word)).is_some()
    }

    fn any(&mut self) -> Option<Filter> {
        let first = self.all()?;
        Some(if self.take("or") { Filter::Or(first.into(), self.any()?.into()) } else { first })
    }

    fn all(&mut self) -> Option<Filter> {
        let first = self.one()?;
        Some(if self.take("and") { Filter::And(first.into(), self.all()?.into()) } else { first })
    }

    fn one(&mut self) -> Option<Filter> {
        if self.take("not") {
            return Some(Filter::Not(self.one()?.into()));
        }
        if self.take("(") {
            let inner = self.any()?;
            return if self.take(")") { Some(inner) } else { None };
        }
        let path = without_urn(self.0.next()?).to_owned();
        if !self.take("[") {
            return self.test(path);
        }
        let mut inner = self.any()?;
        if !self.take("]") {
            return None;
        }
        // Entra writes `emails[type eq "work"].value eq "…"`.
        if let Some(part) = self.0.next_if(|token| token.starts_with('.')) {
            inner = Filter::And(inner.into(), self.test(part[1..].to_owned())?.into());
        }
        Some(Filter::Within(path, inner.into()))
    }

    fn test(&mut self, path: String) -> Option<Filter> {
        let operator = self.0.next()?.to_ascii_lowercase();
        let value = match operator.as_str() {
            "pr" => Value::Null,
            known if OPERATORS.contains(&known) => {
                let token = self.0.next()?;
                serde_json::from_str(token).or_else(|_| serde_json::from_str(&token.to_ascii_lowercase())).ok()?
            }
            _ => return None,
        };
        Some(Filter::Test(path, operator, value))
    }
}

/// All values at a path, through lists.
fn values<'v>(resource: &'v Value, path: &str) -> Vec<&'v Value> {
    let items = |value: &'v Value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
    path.split('.').fold(vec![resource], |all, name| all.into_iter().flat_map(|one| items(field(one, name))).collect())
}

fn compare(found: &Value, operator: &str, wanted: &Value) -> bool {
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_lowercase);
    let (found, wanted) = (text(found.get("value").unwrap_or(found)), text(wanted));
    match operator {
        "co" => found.contains(&wanted),
        "sw" => found.starts_with(&wanted),
        "ew" => found.ends_with(&wanted),
        "gt" => found > wanted,
        "ge" => found >= wanted,
        "lt" => found < wanted,
        "le" => found <= wanted,
        "pr" => true,
        _ => found == wanted,
    }
}

impl Filter {
    pub(super) fn parse(text: &str) -> Result<Self, Error> {
        let parse = || {
            let mut parser = Parser(tokens(text)?.into_iter().peekable());
            let filter = parser.any()?;
            if parser.0.next().is_none() { Some(filter) } else { None }
        };
        parse()
            .ok_or_else(|| Error::bad("invalidFilter", r#"the filter is malformed; write it as in userName eq "ada""#))
    }

    pub(super) fn matches(&self, resource: &Value) -> bool {
        match self {
            Self::Test(path, operator, wanted) => {
                let mut found = values(resource, path).into_iter().filter(|value| !value.is_null());
                found.any(|value| compare(value, operator, wanted)) != (operator == "ne")
            }
            Self::Within(path, inner) => values(resource, path).into_iter().any(|item| inner.matches(item)),
            Self::And(one, other) => one.matches(resource) && other.matches(resource),
            Self::Or(one, other) => one.matches(resource) || other.matches(resource),
            Self::Not(inner) => !inner.matches(resource),
        }
    }

    /// The value that every match has at this path.
    pub(super) fn requires(&self, wanted: &str) -> Option<&Value> {
        match self {
            Self::Test(path, operator, value) => {
                (path.eq_ignore_ascii_case(wanted) && operator == "eq").then_some(value)
            }
            Self::And(one, other) => one.requires(wanted).or_else(|| other.requires(wanted)),
            Self::Within(path, inner) => {
                inner.requires(wanted.split_once('.').filter(|(list, _)| list.eq_ignore_ascii_case(path))?.1)
            }
            Self::Or(..) | Self::Not(_) => None,
        }
    }

    pub(super) fn reads(&self, name: &str) -> bool {
        match self {
            Self::Test(path, ..) | Self::Within(path, _) => {
                path.split('.').next().is_some_and(|first| first.eq_ignore_ascii_case(name))
            }
            Self::And(one, other) | Self::Or(one, other) => one.reads(name) || other.reads(name),
            Self::Not(inner) => inner.reads(name),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn filters_match_as_directories_write_them() {
        let emails = json!([{ "type": "home", "value": "a@home" }, { "type": "work", "value": "a@work" }]);
        let ada = json!({ "userName": "Ada \"L\"", "active": true, "emails": emails });
        for (text, is_match) in [
            (r#"USERNAME Eq "ada \"l\"""#, true),
            (r#"urn:ietf:params:scim:schemas:core:2.0:User:userName sw "b""#, false),
            (r#"emails[type eq "work"].value eq "a@work""#, true),
            (r#"emails[type eq "work"].value eq "a@home""#, false),
            (r#"emails co "home" and not (active eq False)"#, true),
            (r#"title pr and active eq true or userName ne "bob""#, true),
            (r#"title pr and (active eq true or userName ne "bob")"#, false),
        ] {
            assert_eq!(Filter::parse(text).expect(text).matches(&ada), is_match, "{text}");
        }
        for text in ["", "userName", "userName eq", "a eq \"open", "a is 1", "(a pr", "a pr b", &"(".repeat(100_000)] {
            assert!(Filter::parse(text).is_err(), "{text:.20}");
        }
    }
}
