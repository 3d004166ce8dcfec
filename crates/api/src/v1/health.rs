//! The endpoints for load balancers and monitoring. They need no token.

use actix_web::http::Method;
use lockstep_gateway::endpoint::bodies::Unread;
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::reply::{Answer, RawAnswer};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::ApiError;
use serde::Serialize;
use utoipa::PartialSchema;
use utoipa::ToSchema;
use utoipa::openapi::Content;

#[derive(Serialize, ToSchema)]
pub(super) struct Health {
    /// `ok` or `ready`.
    status: &'static str,
}

parameters! {
    /// Shows that the gateway is running.
    pub(super) struct Healthz {}
}

impl Endpoint for Healthz {
    const SPEC: Spec = Spec::new("healthz", Method::GET, "/healthz", Rights::Everybody)
        .answer_bytes(0)
        .probe()
        .for_any_host()
        .without_limits();
    type Body = Unread;
    type Answer<'a> = Health;

    async fn handle(self, _: &Context<'_>, _: Unread) -> Answered<Self> {
        Reply::of(&Health { status: "ok" })
    }
}

parameters! {
    /// Shows that the gateway can serve requests. It answers 503 without a primary, and while it stops.
    pub(super) struct Readyz {
        /// `true` also returns 503 while this machine is excluded for being slow, or has not heard from the primary for
        /// 3 s.
        strict: Option<bool>,
    }
}

impl Endpoint for Readyz {
    const SPEC: Spec = Spec::new("readyz", Method::GET, "/readyz", Rights::Everybody)
        .answer_bytes(0)
        .probe()
        .for_any_host()
        .without_limits();
    type Body = Unread;
    type Answer<'a> = Health;

    async fn handle(self, context: &Context<'_>, _: Unread) -> Answered<Self> {
        let service = &context.api.service;
        if self.strict == Some(true) && !service.is_fit().await {
            return Err(ApiError::Unfit);
        }
        service.ready().await?;
        Reply::of(&Health { status: "ready" })
    }
}

parameters! {
    /// Shows the gateway's metrics, for Prometheus.
    pub(super) struct Metrics {}
}

/// Prometheus's text format.
pub(super) struct MetricsText;

impl RawAnswer for MetricsText {}

impl Answer for MetricsText {
    fn describe(_: &mut Schemas) -> Vec<(&'static str, Content)> {
        vec![("text/plain", Content::new(Some(String::schema())))]
    }
}

impl Endpoint for Metrics {
    const SPEC: Spec = Spec::new("metrics", Method::GET, "/metrics", Rights::Everybody).probe().without_limits();
    type Body = Unread;
    type Answer<'a> = MetricsText;

    async fn handle(self, context: &Context<'_>, _: Unread) -> Answered<Self> {
        Ok(Reply::raw(context.site.metrics.as_ref().ok_or(ApiError::NotFound)?().await))
    }
}
