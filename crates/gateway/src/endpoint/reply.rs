//! The response of an endpoint. A handler can build a reply only from the type that its endpoint declares.

use super::Endpoint;
use super::bodies::JSON;
use super::document::Schemas;
use crate::error::ApiError;
use crate::json::plain_json;
use crate::service::pages::Reading;
use actix_web::HttpResponse;
use actix_web::http::StatusCode;
use bytes::Bytes;
use lockstep_chat::TypedRead;
use serde::Serialize;
use std::marker::PhantomData;
use utoipa::ToSchema;
use utoipa::openapi::Content;

/// Most answers fit into a buffer of this size.
pub const ANSWER_BYTES: usize = 1_024;

/// The type of an endpoint's answer: any JSON with a schema, or a [`RawAnswer`].
pub trait Answer {
    const NEEDS_HTTP: bool = true;

    /// The media types, each with its schema.
    fn describe(schemas: &mut Schemas) -> Vec<(&'static str, Content)>;
}

impl<T: Serialize + ToSchema> Answer for T {
    const NEEDS_HTTP: bool = false;

    fn describe(schemas: &mut Schemas) -> Vec<(&'static str, Content)> {
        vec![(JSON, Content::new(Some(schemas.add::<T>())))]
    }
}

/// Bytes or a stream. The handler builds the response itself.
pub trait RawAnswer: Answer {}

/// A reply without the type of its endpoint.
pub enum Output {
    Json { status: StatusCode, json: Bytes, cookies: Vec<String> },
    Raw(HttpResponse),
}

pub struct Reply<E>(pub(super) Output, PhantomData<E>);

pub type Answered<E> = Result<Reply<E>, ApiError>;

impl<E: Endpoint> Reply<E> {
    /// The response, with the endpoint's usual status.
    pub fn of<'a>(answer: &E::Answer<'a>) -> Answered<E>
    where
        E::Answer<'a>: Serialize,
    {
        Self::sized(answer, ANSWER_BYTES)
    }

    /// Like `of`, for JSON of about `bytes`. Without this estimate, a long page would be copied twice.
    pub fn sized<'a>(answer: &E::Answer<'a>, bytes: usize) -> Answered<E>
    where
        E::Answer<'a>: Serialize,
    {
        let json = plain_json::write(answer, bytes).map_err(|_| NO_JSON)?;
        Ok(Self::of_json(json.into()))
    }

    /// All requests that share `reading` also share this JSON. So `reply` may depend only on the read and its response.
    pub fn shared<R: TypedRead>(reading: Reading<R>, reply: impl FnOnce(&R::Answer) -> Answered<E>) -> Answered<E> {
        reading.json(|answer| reply(answer)?.into_json()).map(Self::of_json)
    }

    pub fn raw(response: HttpResponse) -> Self
    where
        E::Answer<'static>: RawAnswer,
    {
        Self(Output::Raw(response), PhantomData)
    }

    pub(super) fn of_json(json: Bytes) -> Self {
        let status = E::SPEC.statuses.first().copied().unwrap_or_default();
        Self(Output::Json { status, json, cookies: Vec::new() }, PhantomData)
    }

    pub(super) fn into_json(self) -> Result<Bytes, ApiError> {
        if let Output::Json { json, .. } = self.0 { Ok(json) } else { Err(NO_JSON) }
    }

    /// Answers 200 instead of 201 if the thing existed already.
    #[must_use]
    pub fn created_if(mut self, is_new: bool) -> Self {
        if let (Output::Json { status, .. }, false) = (&mut self.0, is_new) {
            *status = StatusCode::OK;
        }
        self
    }

    /// The endpoint's body must be an `Http`, because a WebSocket sets no cookies.
    #[must_use]
    pub fn with_cookies(mut self, set: Vec<String>) -> Self {
        const { assert!(<E::Body as super::Body>::NEEDS_HTTP) };
        if let Output::Json { cookies, .. } = &mut self.0 {
            *cookies = set;
        }
        self
    }
}

const NO_JSON: ApiError = ApiError::Internal("cannot serialize the response as JSON");
