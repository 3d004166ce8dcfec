//! The metrics port of a process serves only `GET /metrics`. Data nodes need it most, because their only other port
//! requires the cluster's secret.
//!
//! The port has no authentication. It shows numbers and ids, but no user text and no address.
//!
//! Not here: the values (`sources.rs`). A gateway also serves them at its client port.

use crate::metrics::page::TEXT_FORMAT;
use crate::metrics::sources::Sources;
use actix_web::http::Method;
use actix_web::{HttpRequest, HttpResponse, web};
use lockstep_gateway::endpoint::path::Variables;
use lockstep_net::Connections;
use lockstep_net::acceptor::{self, Port, PortLimits, Server, Serving};
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

/// Few programs read metrics, and each of them seldom.
const LIMITS: PortLimits = PortLimits {
    header_timeout: Duration::from_secs(5),
    idle_timeout: Duration::from_secs(5),
    silence_max: Duration::from_secs(5),
    connections_max: 32,
    connections_per_address_max: usize::MAX,
};

/// Serves the port until the process ends. Needs an actix system.
pub fn serve(listener: TcpListener, sources: Sources) -> std::io::Result<Server> {
    serve_within(LIMITS, listener, sources)
}

fn serve_within(limits: PortLimits, listener: TcpListener, sources: Sources) -> std::io::Result<Server> {
    let port = Port {
        listener,
        limits,
        connections: Connections::default(),
        tls: None,
        web_port: None,
        is_closed: Arc::default(),
    };
    let app = |config: &mut web::ServiceConfig| {
        config.app_data(web::Data::new(sources)).default_service(web::to(metrics));
    };
    acceptor::serve(port, || {}, app)
}

async fn metrics(sources: web::Data<Sources>, request: HttpRequest) -> HttpResponse {
    let _serving = Serving::begins();
    if matches!(*request.method(), Method::GET | Method::HEAD) && Variables::of("/metrics", request.path()).is_some() {
        return answer(&sources).await;
    }
    HttpResponse::NotFound().body("only GET /metrics is answered at this port")
}

pub(crate) async fn answer(sources: &Sources) -> HttpResponse {
    match sources.page().await.text() {
        Ok(text) => HttpResponse::Ok().content_type(TEXT_FORMAT).body(text),
        Err(error) => {
            log::error!("the metrics cannot be written: {error}");
            HttpResponse::InternalServerError().body("the metrics cannot be written")
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpStream;

    const REQUEST: &[u8] = b"GET /metrics HTTP/1.1\r\nHost: test\r\n\r\n";

    /// Each client asks once, and then sends half a request.
    #[actix_rt::test]
    async fn clients_that_never_finish_a_request_do_not_block_the_port() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("bound");
        let short = Duration::from_millis(300);
        let limits = PortLimits { header_timeout: short, idle_timeout: short, silence_max: short, ..LIMITS };
        let server = serve_within(limits, listener, Sources::default()).expect("serves");
        let mut held = Vec::new();
        for _ in 0..LIMITS.connections_max {
            let mut stream = TcpStream::connect(address).await.expect("connects");
            stream.write_all(REQUEST).await.expect("sent");
            assert!(stream.read(&mut [0; 64]).await.expect("an answer") > 0);
            stream.write_all(b"GET /metr").await.expect("sent");
            held.push(stream);
        }
        let mut stream = TcpStream::connect(address).await.expect("connects");
        stream.write_all(REQUEST).await.expect("sent");
        let mut start = [0; 12];
        let answered = tokio::time::timeout(Duration::from_secs(60), stream.read_exact(&mut start));
        answered.await.expect("the port is free again").expect("an answer");
        assert_eq!(&start, b"HTTP/1.1 200");
        server.stop_at_once().await;
    }
}
