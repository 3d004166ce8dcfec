//! The client port of a server that has started without a quorum. It tells people why there is no chat.
//!
//! It has no access to the cluster, so it can reveal nothing before the server knows who may read.

use crate::error::ApiError;
use crate::http::hosts::wants_html;
use crate::service::no_primary;
use actix_web::http::ConnectionType;
use actix_web::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY, ContentType, HeaderValue};
use actix_web::{HttpRequest, HttpResponse, ResponseError, web};
use lockstep_net::Connections;
use lockstep_net::acceptor::tls::Tls;
use lockstep_net::acceptor::{self, Port, PortLimits, Server};
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

const PAGE: &str = include_str!("waiting.html");
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

/// A whole office may come from one address.
const LIMITS: PortLimits = PortLimits {
    header_timeout: Duration::from_secs(5),
    idle_timeout: Duration::from_secs(5),
    silence_max: Duration::from_secs(5),
    connections_max: 256,
    connections_per_address_max: usize::MAX,
};

/// Needs an actix system.
pub fn serve(listener: TcpListener, tls: Option<Arc<Tls>>) -> std::io::Result<Server> {
    let port = Port {
        listener,
        limits: LIMITS,
        connections: Connections::default(),
        tls,
        web_port: None,
        is_closed: Arc::default(),
    };
    let app = |config: &mut web::ServiceConfig| {
        config.default_service(web::to(answer));
    };
    acceptor::serve(port, || {}, app)
}

async fn answer(request: HttpRequest) -> HttpResponse {
    let mut response = if wants_html(request.headers()) {
        let mut page = HttpResponse::ServiceUnavailable();
        page.content_type(ContentType::html()).insert_header((CONTENT_SECURITY_POLICY, POLICY)).body(PAGE)
    } else {
        ApiError::from(no_primary()).error_response()
    };
    response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
    // The next try may then reach another machine.
    response.head_mut().set_connection_type(ConnectionType::Close);
    response
}
