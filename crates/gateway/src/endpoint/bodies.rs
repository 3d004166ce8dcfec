//! The types of an endpoint's body. The type also decides whether a WebSocket can reach the endpoint.

use super::document::Schemas;
use super::{Context, unknown};
use crate::error::ApiError;
use crate::http::body;
use crate::limits::request::announced_bytes;
use actix_web::http::header::TRANSFER_ENCODING;
use actix_web::{HttpRequest, web};
use bytes::Bytes;
use lockstep_parse::media_type::MediaType;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer};
use utoipa::ToSchema;
use utoipa::openapi::request_body::{RequestBody, RequestBodyBuilder};
use utoipa::openapi::{ContentBuilder, Required};

pub const JSON: &str = "application/json";

/// A body that is not read yet.
pub enum Source<'a> {
    Http(&'a HttpRequest, web::Payload),
    /// JSON, or nothing.
    Socket(&'a str),
}

impl Source<'_> {
    fn is_known_empty(&self) -> bool {
        match self {
            Self::Http(request, _) => {
                announced_bytes(request) == 0 && !request.headers().contains_key(TRANSFER_ENCODING)
            }
            Self::Socket(json) => json.is_empty(),
        }
    }

    pub async fn bytes(self, context: &Context<'_>) -> Result<Bytes, ApiError> {
        match self {
            Self::Http(request, payload) => body::read_plain(context.api, request, payload).await,
            Self::Socket(json) => Ok(Bytes::copy_from_slice(json.as_bytes())),
        }
    }
}

impl<'a> Source<'a> {
    pub fn media_type(&self) -> MediaType<'a> {
        match self {
            Self::Http(request, _) => body::media_type(request),
            Self::Socket(_) => MediaType(JSON),
        }
    }
}

pub trait Body: Sized {
    /// False if the endpoint expects no body.
    const IS_READ: bool = true;
    const NEEDS_HTTP: bool = false;
    /// Replaces `gateway.body_bytes_max`.
    const BYTES_MAX: Option<usize> = None;

    fn read(context: &Context<'_>, source: Source<'_>) -> impl Future<Output = Result<Self, ApiError>>;
    fn describe(schemas: &mut Schemas) -> Option<RequestBody>;
}

impl Body for () {
    const IS_READ: bool = false;

    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        if source.is_known_empty() {
            return Ok(());
        }
        let bytes = Box::pin(source.bytes(context)).await?; // Boxed to keep the usual future small.
        Ok(unknown::check_no_body(&bytes)?)
    }

    fn describe(_: &mut Schemas) -> Option<RequestBody> {
        None
    }
}

/// The body of a probe, which is ignored.
pub struct Unread;

impl Body for Unread {
    const IS_READ: bool = false;

    async fn read(_: &Context<'_>, _: Source<'_>) -> Result<Self, ApiError> {
        Ok(Self)
    }

    fn describe(_: &mut Schemas) -> Option<RequestBody> {
        None
    }
}

/// A body that is one JSON object. Its type, and each struct within it, needs `#[serde(deny_unknown_fields)]`.
pub trait JsonBody: DeserializeOwned + ToSchema {
    /// A valid body. Errors and OpenAPI show it, and the tests of rights send it.
    const EXAMPLE: &'static str;
}

impl<T: JsonBody> Body for T {
    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        if !source.media_type().is_json() {
            return Err(ApiError::UnsupportedMediaType("send JSON, as application/json"));
        }
        parse(&source.bytes(context).await?)
    }

    fn describe(schemas: &mut Schemas) -> Option<RequestBody> {
        Some(json_body::<T>(schemas, T::EXAMPLE).required(Some(Required::True)).build())
    }
}

impl<T: JsonBody> Body for Option<T> {
    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        let bytes = source.bytes(context).await?;
        (!bytes.is_empty()).then(|| parse(&bytes)).transpose()
    }

    fn describe(schemas: &mut Schemas) -> Option<RequestBody> {
        Some(json_body::<T>(schemas, T::EXAMPLE).build())
    }
}

fn parse<T: JsonBody>(bytes: &[u8]) -> Result<T, ApiError> {
    serde_json::from_slice(bytes).map_err(|error| malformed::<T>(error))
}

pub fn malformed<T: JsonBody>(reason: impl std::fmt::Display) -> ApiError {
    ApiError::Malformed(format!("send JSON such as {}: {reason}", T::EXAMPLE))
}

pub fn json_body<T: ToSchema>(schemas: &mut Schemas, example: &str) -> RequestBodyBuilder {
    let content = ContentBuilder::new().schema(Some(schemas.add::<T>())).example(serde_json::from_str(example).ok());
    RequestBodyBuilder::new().content(JSON, content.build())
}

/// For `deserialize_with`: distinguishes a field that is null from one that is absent.
pub fn present<'de, T: Deserialize<'de>, D: Deserializer<'de>>(deserializer: D) -> Result<Option<T>, D::Error> {
    T::deserialize(deserializer).map(Some)
}

/// A body with its request, for an endpoint that needs headers or cookies. A WebSocket cannot reach such an endpoint.
pub struct Http<B> {
    pub request: HttpRequest,
    pub body: B,
}

pub fn http_only() -> ApiError {
    ApiError::Malformed("this endpoint works over HTTP only".to_owned())
}

impl<B: Body> Body for Http<B> {
    const IS_READ: bool = B::IS_READ;
    const NEEDS_HTTP: bool = true;
    const BYTES_MAX: Option<usize> = B::BYTES_MAX;

    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        let Source::Http(request, _) = &source else { return Err(http_only()) };
        Ok(Self { request: (*request).clone(), body: B::read(context, source).await? })
    }

    fn describe(schemas: &mut Schemas) -> Option<RequestBody> {
        B::describe(schemas)
    }
}

/// The frames of a WebSocket, which follow its handshake.
impl Body for web::Payload {
    const IS_READ: bool = false;
    const NEEDS_HTTP: bool = true;

    async fn read(_: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        if let Source::Http(_, payload) = source { Ok(payload) } else { Err(http_only()) }
    }

    fn describe(_: &mut Schemas) -> Option<RequestBody> {
        None
    }
}

/// The one change of a patch that allows only one at a time.
pub fn only_one<B: JsonBody, T>(changes: impl IntoIterator<Item = Option<T>>) -> Result<T, ApiError> {
    let mut sent = changes.into_iter().flatten();
    if let Some(change) = sent.next()
        && sent.next().is_none()
    {
        Ok(change)
    } else {
        Err(malformed::<B>("one field at a time"))
    }
}
