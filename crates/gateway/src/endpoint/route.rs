//! The trait of an endpoint, and its route: the same endpoint without its types, so that one table can hold all endpoints.

use super::bodies::{Body, Source};
use super::document::Schemas;
use super::parameters::{Described, Parameters, Sent};
use super::path::Variables;
use super::reply::{Answer, Output};
use super::{Answered, Context, Spec};
use crate::error::ApiError;
use crate::state::ClientApi;
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::future::LocalBoxFuture;
use utoipa::openapi::Content;
use utoipa::openapi::request_body::RequestBody;

/// One endpoint of the API. `parameters!` declares the type.
pub trait Endpoint: Parameters + 'static {
    const SPEC: Spec;
    /// `()` for none.
    type Body: Body;
    type Answer<'a>: Answer;

    fn handle(self, context: &Context<'_>, body: Self::Body) -> impl Future<Output = Answered<Self>>;
}

pub struct Route {
    pub spec: Spec,
    pub handler: Handler,
}

pub enum Handler {
    Endpoint(Erased),
    Foreign(Foreign),
}

type Run = for<'a> fn(&'a Context<'a>, Sent<'a>, Source<'a>) -> LocalBoxFuture<'a, Result<Output, ApiError>>;

/// All that the types of an [`Endpoint`] say.
pub struct Erased {
    pub run: Run,
    pub doc: &'static str,
    pub module: &'static str,
    pub parameters: Vec<Described>,
    pub takes_body: bool,
    pub body_bytes_max: Option<usize>,
    /// Whether the endpoint carries bytes, a stream or cookies.
    pub needs_http: bool,
    pub describe_body: fn(&mut Schemas) -> Option<RequestBody>,
    pub describe_answer: fn(&mut Schemas) -> Vec<(&'static str, Content)>,
}

/// A route of another protocol, such as Slack's. It identifies its caller, and has its own parameters and errors. It
/// works over HTTP only, and the OpenAPI document leaves it out.
pub struct Foreign {
    pub serve: for<'a> fn(ForeignRequest<'a>) -> LocalBoxFuture<'a, HttpResponse>,
    /// Formats an error of the gateway's own checks.
    pub refuse: fn(ApiError) -> HttpResponse,
}

pub struct ForeignRequest<'a> {
    pub api: &'a web::Data<ClientApi>,
    pub variables: Variables<'a>,
    pub request: &'a HttpRequest,
    pub payload: web::Payload,
}

impl Route {
    pub fn of<E: Endpoint>() -> Self {
        let erased = Erased {
            run: run::<E>,
            doc: E::DOC,
            module: E::MODULE,
            parameters: E::describe(),
            takes_body: E::Body::IS_READ,
            body_bytes_max: E::Body::BYTES_MAX,
            needs_http: E::Body::NEEDS_HTTP || E::Answer::NEEDS_HTTP,
            describe_body: E::Body::describe,
            describe_answer: <E::Answer<'static>>::describe,
        };
        Self { spec: E::SPEC, handler: Handler::Endpoint(erased) }
    }

    pub fn endpoint(&self) -> Option<&Erased> {
        if let Handler::Endpoint(endpoint) = &self.handler { Some(endpoint) } else { None }
    }
}

fn run<'a, E: Endpoint>(
    context: &'a Context<'a>,
    sent: Sent<'a>,
    source: Source<'a>,
) -> LocalBoxFuture<'a, Result<Output, ApiError>> {
    Box::pin(async move {
        let endpoint = E::parse(&sent)?;
        let body = E::Body::read(context, source).await?;
        Ok(endpoint.handle(context, body).await?.0)
    })
}
