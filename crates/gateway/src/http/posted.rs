//! Finds the text of a post in a body: JSON, a form, or plain text, as people's scripts send them.
//!
//! A body that begins with `{` is JSON, regardless of its type. Unknown fields are listed, so that the endpoint can
//! refuse them by name. A duplicate top-level key is refused, because parsers disagree on which value counts.
//!
//! Not here: the encoding of the body (`plain_bytes.rs`), and cross-site requests (`origins.rs`).

use crate::error::ApiError;
use bytes::Bytes;
use futures_util::stream::once;
use lockstep_chat::{Invalid, Text};
use lockstep_parse::encodings::{declared, decode};
use lockstep_parse::json_guard;
use lockstep_parse::media_type::MediaType;
use lockstep_parse::post_options::{EXTRAS, PostOptions};
use multer::Multipart;
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use serde::de::{Error as _, IgnoredAny, MapAccess, Visitor};
use serde_json::Value;
use serde_json::error::Category;
use serde_json::value::RawValue;
use std::borrow::Cow;
use std::collections::BTreeSet;
use std::fmt;
use std::future::ready;

const TEXT: &str = "text";

/// A parsed body.
#[derive(Debug, PartialEq, Eq)]
pub struct Posted {
    pub text: Text,
    pub options: PostOptions,
    /// The names of the unknown fields.
    pub ignored: BTreeSet<String>,
}

impl Posted {
    /// Keeps these optional fields. The others count as unknown.
    pub fn keep(&mut self, fields: &[&str]) {
        let others = self.options.0.extract_if(.., |field, _| !fields.contains(field));
        self.ignored.extend(others.map(|(field, _)| field.to_owned()));
    }
}

/// Parses the body of a post. It must not be compressed.
pub async fn parse(body: Bytes, kind: MediaType<'_>) -> Result<Posted, ApiError> {
    if kind.is("multipart/form-data") && !is_object(&body) {
        return Box::pin(parts(body, kind)).await; // Boxed: this future is large and rarely needed.
    }
    let text = decode(&body, declared(kind.charset())).strict()?;
    if is_object(text.as_bytes()) || kind.is_json() {
        return object(&text);
    }
    match kind.essence().to_ascii_lowercase().as_str() {
        "" | FORM if text.is_empty() => Err(ApiError::Malformed(format!("the body is empty: {EXPECTED}"))),
        "" | FORM => form(&text),
        "text/plain" => {
            Ok(Posted { text: Text::new(&text)?, options: PostOptions::default(), ignored: BTreeSet::new() })
        }
        _ => Err(ApiError::UnsupportedMediaType(EXPECTED)),
    }
}

const FORM: &str = "application/x-www-form-urlencoded";
const EXPECTED: &str =
    "send JSON such as {\"text\": \"hello\"}, a form with the field `text`, or plain text as text/plain";

fn is_object(body: &[u8]) -> bool {
    body.trim_ascii_start().first() == Some(&b'{')
}

fn missing() -> Invalid {
    Invalid::new(TEXT, "is missing: 1 to 40000 characters")
}

fn object(json: &str) -> Result<Posted, ApiError> {
    json_guard::check(json).map_err(|reason| ApiError::Malformed(reason.to_owned()))?;
    let Object { text, options, ignored } = serde_json::from_str(json).map_err(|error| not_an_object(&error))?;
    match text {
        Some(Value::String(text)) => Ok(Posted { text: Text::new(&text)?, options, ignored }),
        Some(_) => Err(Invalid::new(TEXT, "must be a string: 1 to 40000 characters").into()),
        None => Err(missing().into()),
    }
}

/// Describes the error without quoting the caller's text.
fn not_an_object(error: &serde_json::Error) -> ApiError {
    let reason = match error.classify() {
        Category::Eof => "the body ends too early".to_owned(),
        Category::Syntax | Category::Io => format!("the body is not valid JSON: {error}"),
        Category::Data => "the body must be one JSON object in which no key is given twice".to_owned(),
    };
    ApiError::Malformed(reason)
}

/// Parses `text=hello&other=1`. An encoded form has no spaces. A form with a space was written by hand, as in
/// `curl -d 'text=see /?a=1&b=2 now'`. The same holds for line breaks and non-ASCII characters. Then `+`, `%` and `&`
/// in the text are literal, and the text runs to the end of the body.
fn form(body: &str) -> Result<Posted, ApiError> {
    let mut fields = Fields::default();
    let is_encoded = body.bytes().all(|byte| byte.is_ascii_graphic());
    let by_hand = if is_encoded { None } else { field_to_the_end(body) };
    let (before, text) = by_hand.map_or((body, None), |(before, text)| (before, Some(text)));
    for pair in before.split('&').filter(|pair| !pair.is_empty()) {
        let (name, value) = pair.split_once('=').ok_or_else(not_a_form)?;
        fields.add(decoded(name)?, || decoded(value))?;
    }
    if let Some(text) = text {
        fields.add(TEXT.to_owned(), || Ok(text.to_owned()))?;
    }
    fields.posted()
}

/// Splits the body at `text=`.
fn field_to_the_end(body: &str) -> Option<(&str, &str)> {
    match body.strip_prefix("text=") {
        Some(text) => Some(("", text)),
        None => body.split_once("&text="),
    }
}

/// The error for a field without `=`. Without this error, a text with `&` in it would lose its end.
fn not_a_form() -> ApiError {
    let reason =
        "the body is neither a JSON object nor a form. In a form, `&` must be encoded: with curl, use --data-urlencode";
    ApiError::Malformed(reason.to_owned())
}

fn decoded(part: &str) -> Result<String, ApiError> {
    let part = part.replace('+', " ");
    let decoded = percent_decode_str(&part).decode_utf8();
    decoded.map(Cow::into_owned).map_err(|_| ApiError::Malformed("the form is not encoded as UTF-8".to_owned()))
}

/// Parses `multipart/form-data`, as `curl -F` sends it.
async fn parts(body: Bytes, kind: MediaType<'_>) -> Result<Posted, ApiError> {
    let boundary = multer::parse_boundary(kind.0).map_err(|error| not_parts(&error))?;
    let mut parts = Multipart::new(once(ready(Ok::<_, multer::Error>(body))), boundary);
    let mut fields = Fields::default();
    while let Some(part) = parts.next_field().await.map_err(|error| not_parts(&error))? {
        let name = part.name().unwrap_or_default().to_owned();
        let charset = part.content_type().and_then(|kind| kind.get_param("charset")).map(|name| name.to_string());
        let value = part.bytes().await.map_err(|error| not_parts(&error))?;
        fields.add(name, || Ok(decode(&value, declared(charset.as_deref())).strict()?.into_owned()))?;
    }
    fields.posted()
}

pub(super) fn not_parts(error: &multer::Error) -> ApiError {
    ApiError::Malformed(format!("the body is not valid multipart/form-data: {error}"))
}

#[derive(Default)]
struct Fields {
    text: Option<String>,
    options: PostOptions,
    ignored: BTreeSet<String>,
}

impl Fields {
    fn add(&mut self, name: String, value: impl FnOnce() -> Result<String, ApiError>) -> Result<(), ApiError> {
        let known = PostOptions::field(&name);
        let is_twice = match known {
            Some(known) => self.options.0.insert(known, Value::String(value()?)).is_some(),
            None if name == TEXT => self.text.replace(value()?).is_some(),
            None => {
                self.ignored.insert(name);
                false
            }
        };
        if is_twice { Err(Invalid::new(known.unwrap_or(TEXT), "is given twice").into()) } else { Ok(()) }
    }

    fn posted(self) -> Result<Posted, ApiError> {
        let text = self.text.ok_or_else(missing)?;
        Ok(Posted { text: Text::new(&text)?, options: self.options, ignored: self.ignored })
    }
}

/// The `text` of a JSON object, the other fields that some endpoint reads, and the keys that no endpoint reads.
struct Object {
    text: Option<Value>,
    options: PostOptions,
    ignored: BTreeSet<String>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord, Deserialize)]
struct Key<'a>(#[serde(borrow)] Cow<'a, str>);

impl<'de> Deserialize<'de> for Object {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_map(ObjectVisitor)
    }
}

struct ObjectVisitor;

impl<'de> Visitor<'de> for ObjectVisitor {
    type Value = Object;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Object, A::Error> {
        let mut text = None;
        let mut options = PostOptions::default();
        let mut keys = BTreeSet::new();
        while let Some(key) = map.next_key::<Key<'de>>()? {
            if key.0 == TEXT && text.is_none() {
                text = Some(map.next_value()?);
                continue; // The usual body has no other key, and `keys` then allocates nothing.
            }
            if let Some(known) = PostOptions::field(&key.0) {
                let value = match known {
                    EXTRAS => Value::String(map.next_value::<Box<RawValue>>()?.get().to_owned()),
                    _ => map.next_value()?,
                };
                options.0.insert(known, value);
            } else {
                map.next_value::<IgnoredAny>()?;
            }
            if key.0 == TEXT || !keys.insert(key) {
                return Err(A::Error::custom("a key is given twice"));
            }
        }
        let ignored = keys.into_iter().filter(|key| PostOptions::field(&key.0).is_none());
        Ok(Object { text, options, ignored: ignored.map(|key| key.0.into_owned()).collect() })
    }
}
