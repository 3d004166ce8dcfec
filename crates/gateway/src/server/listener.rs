//! The client port: serves the client API, and shuts down without failing a request.
//!
//! A full gateway closes 1% of its connections: those of the IP addresses with the most, idle ones first, but no
//! streams or WebSockets. Except for event streams, a connection closes after 40 to 80 s without a served request. Each
//! connection needs up to about 200 KiB, which only the connection limit bounds.
//!
//! Pipelined requests are read one at a time, and only while the client reads the responses. A gateway reads up to 128
//! KiB before it refuses a header, and closes a connection after about 2,000 body chunks that average under 8 bytes.
//!
//! Not here: accepting and closing connections (`lockstep_net::acceptor`), and the responses (`dispatch.rs`).

use crate::endpoint::Site;
use crate::limits::request::ClientLimits;
use crate::server::dispatch::configure;
use crate::state::ClientApi;
use actix_web::web;
use lockstep_net::acceptor::tls::Tls;
use lockstep_net::acceptor::{self, Port, PortLimits, Server};
use std::io;
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

/// A client port that is being served. If this is dropped, the port is served until the process ends.
pub struct ClientServer {
    server: Server,
    api: web::Data<ClientApi>,
}

impl ClientServer {
    /// Keeps serving for `gateway.stop_delay_ms` while `/readyz` says 503, so that load balancers send new clients
    /// elsewhere. Meanwhile it moves its calls to another gateway, which may take 8 s.
    /// Then closes the port, ends the event streams within 3 s, and answers requests on open connections.
    /// Returns when all connections are closed. After 5 s, it waits only for running HTTP handlers.
    pub async fn stop(self) {
        let Self { server, api } = self;
        api.service.leave();

        let delay = async {
            if !api.stop_delay.is_zero() {
                log::info!("/readyz says 503; the client port closes in {:?}", api.stop_delay);
                tokio::time::sleep(api.stop_delay).await;
            }
        };
        tokio::join!(delay, api.media.hand_over());

        api.events.stop();
        server.stop().await;
    }
}

impl From<ClientLimits> for PortLimits {
    fn from(limits: ClientLimits) -> Self {
        let header_timeout = Duration::from_millis(limits.header_timeout_ms);
        let request_timeout = header_timeout + Duration::from_millis(limits.body_timeout_ms);
        Self {
            header_timeout,
            idle_timeout: request_timeout,
            silence_max: request_timeout,
            connections_max: limits.connections_max,
            connections_per_address_max: limits.connections_per_address_max,
        }
    }
}

/// Serves the API on a new thread, which calls `on_thread` first. Needs an actix system. The caller handles signals.
pub fn serve(
    listener: TcpListener,
    site: Site,
    tls: Option<Arc<Tls>>,
    on_thread: impl FnOnce() + Send + 'static,
) -> io::Result<ClientServer> {
    let api = site.api.clone();
    let port = port(listener, &site, tls);
    Ok(ClientServer { server: acceptor::serve(port, on_thread, app(site))?, api })
}

/// Like `serve`, for a test that measures its own actix thread. The port closes with that thread.
pub fn serve_on_this_thread(listener: TcpListener, site: Site) -> io::Result<()> {
    acceptor::serve_on_this_thread(port(listener, &site, None), Box::new(app(site)))
}

fn port(listener: TcpListener, site: &Site, tls: Option<Arc<Tls>>) -> Port {
    let limits = site.api.limits.into();
    let connections = site.api.clients.clone();
    let is_closed = site.api.is_port_closed.clone();
    let web_port = Some(site.api.media.web_port.clone());
    Port { listener, limits, connections, tls, web_port, is_closed }
}

fn app(site: Site) -> impl FnOnce(&mut web::ServiceConfig) + Send + 'static {
    move |config: &mut web::ServiceConfig| configure(config.app_data(web::Data::new(site)))
}
