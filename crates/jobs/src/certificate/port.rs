//! Port 80 of a gateway: answers the authority's challenge from the cluster metadata, and sends all other clients to HTTPS.

use super::Certificates;
use actix_web::http::header::LOCATION;
use actix_web::{HttpRequest, HttpResponse, web};
use lockstep_gateway::http::hosts::own_address;
use lockstep_gateway::state::ClientApi;
use lockstep_net::Connections;
use lockstep_net::acceptor::{self, Port, PortLimits, Server};
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

const CHALLENGES: &str = "/.well-known/acme-challenge/";

/// The connections also limit the reads that strangers can cause at a time.
const LIMITS: PortLimits = PortLimits {
    header_timeout: Duration::from_secs(5),
    idle_timeout: Duration::from_secs(5),
    silence_max: Duration::from_secs(20),
    connections_max: 128,
    connections_per_address_max: 32,
};

/// Needs an actix system.
pub fn serve(listener: TcpListener, api: web::Data<ClientApi>) -> std::io::Result<Server> {
    let port = Port {
        listener,
        limits: LIMITS,
        connections: Connections::default(),
        tls: None,
        web_port: None,
        is_closed: Arc::default(),
    };
    let app = |config: &mut web::ServiceConfig| {
        config.app_data(api).default_service(web::to(answer));
    };
    acceptor::serve(port, || {}, app)
}

async fn answer(api: web::Data<ClientApi>, request: HttpRequest) -> HttpResponse {
    let Some(token) = request.path().strip_prefix(CHALLENGES) else {
        return HttpResponse::PermanentRedirect().insert_header((LOCATION, own_address(&api, &request))).finish();
    };
    match api.service.read_metadata::<Certificates>().await.map(|all| all.answer_to(token)) {
        Ok(Some(answer)) => HttpResponse::Ok().content_type("text/plain").body(answer),
        Ok(None) => HttpResponse::NotFound().body("Lockstep has no such challenge"),
        Err(_) => HttpResponse::ServiceUnavailable().body("Lockstep has no primary at the moment"),
    }
}
