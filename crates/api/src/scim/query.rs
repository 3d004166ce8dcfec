//! The filter, the page and the attributes that a request asks for.

use super::Error;
use super::filter::Filter;
use super::schema::{field, without_urn};
use serde_json::{Map, Value, json};

pub(super) const COUNT_MAX: usize = 200;
const ALWAYS: [&str; 2] = ["id", "schemas"];

pub(super) struct Query {
    pub(super) filter: Option<Filter>,
    /// Counted from 1.
    pub(super) start: usize,
    pub(super) count: usize,
    /// Paths in lower case.
    included: Vec<String>,
    excluded: Vec<String>,
}

pub(super) fn list(resources: Vec<Value>, total: usize, start: usize) -> Value {
    json!({
        "schemas": ["urn:ietf:params:scim:api:messages:2.0:ListResponse"],
        "totalResults": total, "startIndex": start, "itemsPerPage": resources.len(), "Resources": resources,
    })
}

impl Query {
    pub(super) fn of_url(query: &str) -> Result<Self, Error> {
        let pairs = url::form_urlencoded::parse(query.as_bytes()).map(|(name, value)| (name.into(), value.into()));
        Self::of_body(&Map::from_iter(pairs).into())
    }

    pub(super) fn of_body(body: &Value) -> Result<Self, Error> {
        let number = |name| {
            let value = field(body, name);
            value
                .as_i64()
                .or_else(|| value.as_str()?.trim().parse().ok())
                .map(|number| usize::try_from(number).unwrap_or(0))
        };
        let paths = |name| {
            let value = field(body, name);
            let texts = value.as_array().into_iter().flatten().chain([value]).filter_map(Value::as_str);
            let paths =
                texts.flat_map(|text| text.split(',')).map(|path| without_urn(path.trim()).to_ascii_lowercase());
            paths.filter(|path| !path.is_empty()).collect()
        };
        Ok(Self {
            filter: field(body, "filter")
                .as_str()
                .filter(|text| !text.trim().is_empty())
                .map(Filter::parse)
                .transpose()?,
            start: number("startIndex").unwrap_or(1).max(1),
            count: number("count").unwrap_or(COUNT_MAX).min(COUNT_MAX),
            included: paths("attributes"),
            excluded: paths("excludedAttributes"),
        })
    }

    /// The text that the filter requires at this path.
    pub(super) fn requires(&self, path: &str) -> Option<String> {
        Some(self.filter.as_ref()?.requires(path)?.as_str()?.to_owned())
    }

    pub(super) fn page(&self, all: Vec<Value>) -> impl Iterator<Item = Value> {
        all.into_iter().skip(self.start - 1).take(self.count)
    }

    /// `path` is in lower case.
    pub(super) fn wants(&self, path: &str) -> bool {
        let covers = |outer: &str, inner: &str| {
            inner.strip_prefix(outer).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        let is_included =
            self.included.is_empty() || self.included.iter().any(|one| covers(one, path) || covers(path, one));
        ALWAYS.contains(&path) || (is_included && !self.excluded.iter().any(|one| covers(one, path)))
    }

    pub(super) fn select(&self, mut resource: Value) -> Value {
        self.trim(&mut resource, "");
        resource
    }

    fn trim(&self, value: &mut Value, prefix: &str) {
        match value {
            Value::Array(items) => items.iter_mut().for_each(|item| self.trim(item, prefix)),
            Value::Object(object) => object.retain(|name, part| {
                let path = format!("{prefix}{}", name.to_ascii_lowercase());
                self.trim(part, &format!("{path}."));
                self.wants(&path)
            }),
            _ => {}
        }
    }
}
