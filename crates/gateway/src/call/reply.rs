//! The answer of a call. A handler can build a reply only from the type that its call declares.

use super::Call;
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

/// The type of a call's answer: any JSON with a schema, or a [`RawAnswer`].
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

/// A reply without the type of its call.
pub enum Output {
    Json { status: StatusCode, json: Bytes, cookies: Vec<String> },
    Raw(HttpResponse),
}

pub struct Reply<C>(pub(super) Output, PhantomData<C>);

pub type Answered<C> = Result<Reply<C>, ApiError>;

impl<C: Call> Reply<C> {
    /// The answer, with the call's usual status.
    pub fn of<'a>(answer: &C::Answer<'a>) -> Answered<C>
    where
        C::Answer<'a>: Serialize,
    {
        Self::sized(answer, ANSWER_BYTES)
    }

    /// Like `of`, for JSON of about `bytes`. Without this estimate, a long page would be copied twice.
    pub fn sized<'a>(answer: &C::Answer<'a>, bytes: usize) -> Answered<C>
    where
        C::Answer<'a>: Serialize,
    {
        let json = plain_json::write(answer, bytes).map_err(|_| NO_JSON)?;
        Ok(Self::of_json(json.into()))
    }

    /// All requests that share `reading` also share this JSON. So `reply` may depend only on the read and its answer.
    pub fn shared<R: TypedRead>(reading: Reading<R>, reply: impl FnOnce(&R::Answer) -> Answered<C>) -> Answered<C> {
        reading.json(|answer| reply(answer)?.into_json()).map(Self::of_json)
    }

    pub fn raw(response: HttpResponse) -> Self
    where
        C::Answer<'static>: RawAnswer,
    {
        Self(Output::Raw(response), PhantomData)
    }

    fn of_json(json: Bytes) -> Self {
        let status = C::SPEC.statuses.first().copied().unwrap_or_default();
        Self(Output::Json { status, json, cookies: Vec::new() }, PhantomData)
    }

    fn into_json(self) -> Result<Bytes, ApiError> {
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

    /// The call's body must be an `Http`, because a web socket sets no cookies.
    #[must_use]
    pub fn with_cookies(mut self, set: Vec<String>) -> Self {
        const { assert!(<C::Body as super::Body>::NEEDS_HTTP) };
        if let Output::Json { cookies, .. } = &mut self.0 {
            *cookies = set;
        }
        self
    }
}

const NO_JSON: ApiError = ApiError::Internal("cannot serialize the answer as JSON");
