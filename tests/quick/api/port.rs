//! The client port: its connections, and its stop.

use actix_web::rt::net::TcpStream;
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use lockstep::gateway::{client_api, mount, with_metrics};
use lockstep::metrics::sources::Sources;
use lockstep::settings::{Role, Settings};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_gateway::server::listener::serve;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::operation::{Answer, OperationError};
use std::net::{SocketAddr, TcpListener};
use std::sync::Arc;
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::sync::Notify;

/// A gateway that answers `Overloaded` after a pause.
struct Nobody {
    pause: Duration,
    asked: Arc<Notify>,
}

impl GatewayHandle for Nobody {
    fn call(&self, _: ClientRequest) -> BoxFuture<'static, Answer> {
        self.asked.notify_one();
        tokio::time::sleep(self.pause).map(|()| Answer::Failed(OperationError::Overloaded)).boxed()
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        ready(ClusterReport::default()).boxed()
    }

    fn view_changes(&self, _: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        ready(None).boxed()
    }

    fn feed(&self, _: Consumer, _: Option<Position>, _: Duration) -> BoxFuture<'static, Option<Feed>> {
        ready(None).boxed()
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        ready(true).boxed()
    }
}

pub fn api() -> ClientApi {
    answering_after(Duration::ZERO, Arc::default())
}

fn answering_after(pause: Duration, asked: Arc<Notify>) -> ClientApi {
    let variables = [("GATEWAY__NAME", "test"), ("CLUSTER__SEEDS", "127.0.0.1:1"), ("CLUSTER__SECRET_FILE", "none")];
    let variables = variables.map(|(name, value)| (format!("LOCKSTEP__{name}"), value.to_owned()));
    client_api(
        Arc::new(Nobody { pause, asked }),
        &Settings::from_layers(None, Role::Gateway, variables).expect("settings"),
        Default::default(),
    )
}

async fn ask(stream: &mut TcpStream, path: &str) -> String {
    let request = format!("GET {path} HTTP/1.1\r\nHost: test\r\n\r\n");
    stream.write_all(request.as_bytes()).await.expect("it takes a request");
    let mut bytes = vec![0; 4_096];
    let length = stream.read(&mut bytes).await.expect("it answers");
    String::from_utf8_lossy(&bytes[..length]).to_ascii_lowercase()
}

/// The whole answer.
async fn ask_once(address: SocketAddr, path: &str) -> String {
    let mut stream = TcpStream::connect(address).await.expect("taken");
    let request = format!("GET {path} HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n");
    stream.write_all(request.as_bytes()).await.expect("it takes a request");
    let mut bytes = Vec::new();
    stream.read_to_end(&mut bytes).await.expect("it answers");
    String::from_utf8_lossy(&bytes).into_owned()
}

#[actix_rt::test]
async fn requests_and_connections_appear_in_the_metrics() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let (site, _) = with_metrics(mount(api()), Arc::default(), Sources::default());
    let clients = site.api.clients.clone();
    let server = serve(listener, site, None, || {}).expect("serves");
    let mut kept = TcpStream::connect(address).await.expect("taken");
    assert!(ask(&mut kept, "/healthz").await.starts_with("http/1.1 200"));
    for path in ["/nowhere", "/v1/channels/general/messages", "/healthz"] {
        ask_once(address, path).await;
    }
    let response = ask_once(address, "/metrics").await;
    assert!(response.contains("content-type: text/plain; version=0.0.4"), "{response}");
    for sample in [
        "lockstep_request_seconds_count{call=\"healthz\",class=\"2xx\"} 2",
        "lockstep_request_seconds_count{call=\"history\",class=\"5xx\"} 1",
        "lockstep_request_seconds_count{call=\"other\",class=\"4xx\"} 1",
        "lockstep_ready 1",
    ] {
        assert!(response.contains(&format!("\n{sample}\n")), "{sample} is missing: {response}");
    }
    drop(kept);
    // The server's thread counts closed connections a little later.
    for _ in 0..500 {
        if clients.count_now() == 0 {
            break;
        }
        actix_rt::time::sleep(Duration::from_millis(10)).await;
    }
    assert_eq!(clients.count_now(), 0, "all have gone");
    server.stop().await;
}

#[actix_rt::test]
async fn a_stopping_server_answers_on_open_connections_and_takes_no_new_ones() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let server = serve(listener, mount(api()), None, || {}).expect("serves");
    let mut one = TcpStream::connect(address).await.expect("taken");
    let mut other = TcpStream::connect(address).await.expect("taken");
    for stream in [&mut one, &mut other] {
        assert!(!ask(stream, "/readyz").await.contains("connection: close"), "it stays open");
    }

    let stopped = actix_rt::spawn(server.stop());
    while TcpStream::connect(address).await.is_ok() {
        // Connections that are accepted until then are served, too.
        actix_rt::time::sleep(Duration::from_millis(1)).await;
    }
    for (stream, path, status) in [(&mut one, "/readyz", "503"), (&mut other, "/healthz", "200")] {
        let answer = ask(stream, path).await;
        assert!(answer.starts_with(&format!("http/1.1 {status}")), "{answer}");
        assert!(answer.contains("connection: close"), "{answer}");
        assert_eq!(stream.read(&mut [0]).await.expect("no reset"), 0, "and then it ends");
    }
    stopped.await.expect("it stops once all have gone");
}

#[actix_rt::test]
async fn a_stopping_server_takes_new_clients_until_load_balancers_know() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let mut api = api();
    api.stop_delay = Duration::from_secs(3_600);
    let server = serve(listener, mount(api), None, || {}).expect("serves");
    assert!(ask_once(address, "/readyz").await.starts_with("HTTP/1.1 200"));
    let mut stopped = Box::pin(server.stop());
    assert!(stopped.as_mut().now_or_never().is_none(), "it waits");
    assert!(ask_once(address, "/readyz").await.starts_with("HTTP/1.1 503"));
    let mut kept = TcpStream::connect(address).await.expect("taken");
    for _ in 0..2 {
        let answer = ask(&mut kept, "/healthz").await;
        assert!(answer.starts_with("http/1.1 200") && !answer.contains("connection: close"), "{answer}");
    }
}

/// The kernel accepts connections before the server knows of them.
#[actix_rt::test]
async fn a_client_that_was_connected_when_the_server_stopped_is_answered() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let server = serve(listener, mount(api()), None, || {}).expect("serves");
    let mut connected = Vec::new();
    for _ in 0..100 {
        connected.push(TcpStream::connect(address).await.expect("taken"));
    }
    let stopped = actix_rt::spawn(server.stop());
    for mut stream in connected {
        let answer = ask(&mut stream, "/healthz").await;
        assert!(answer.starts_with("http/1.1 200"), "{answer}");
    }
    stopped.await.expect("it stops once all have gone");
}

/// The client sends nothing while it waits.
#[actix_rt::test]
async fn a_request_that_is_held_when_the_server_stops_is_answered() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let asked = Arc::new(Notify::new());
    let mut api = answering_after(Duration::from_secs(6), asked.clone());
    (api.limits.header_timeout_ms, api.limits.body_timeout_ms) = (300, 300);
    let server = serve(listener, mount(api), None, || {}).expect("serves");
    let held = actix_rt::spawn(async move { ask_once(address, "/v1/channels").await });
    asked.notified().await;
    server.stop().await;
    let answer = held.await.expect("answered");
    assert!(answer.starts_with("HTTP/1.1 503") && answer.contains("overloaded"), "{answer}");
}

#[actix_rt::test]
async fn a_connection_with_an_incomplete_request_is_closed() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let mut api = api();
    (api.limits.header_timeout_ms, api.limits.body_timeout_ms) = (300, 300);
    let server = serve(listener, mount(api), None, || {}).expect("serves");
    let endless = "POST /v1/channels/BAD!/messages HTTP/1.1\r\nHost: test\r\nContent-Type: application/json\r\n\
        Transfer-Encoding: chunked\r\n\r\n1\r\n{\r\n";
    for (begins, goes_on) in [("GET /healthz HTTP/1.1\r\nHost: test\r\n\r\n", "G"), (endless, "")] {
        let mut stream = TcpStream::connect(address).await.expect("taken");
        stream.write_all(begins.as_bytes()).await.expect("it takes a request");
        assert!(stream.read(&mut [0; 4_096]).await.expect("it answers") > 0);
        stream.write_all(goes_on.as_bytes()).await.expect("it takes more");
        let mut rest = Vec::new();
        let ended = tokio::time::timeout(Duration::from_secs(60), stream.read_to_end(&mut rest));
        assert!(ended.await.is_ok(), "{begins}: it may stay");
    }
    server.stop().await;
}

/// Closing an idle connection after 5 s would race with the next post of a proxy.
#[actix_rt::test]
async fn an_idle_connection_stays_as_long_as_is_promised() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let server = serve(listener, mount(api()), None, || {}).expect("serves");
    let mut stream = TcpStream::connect(address).await.expect("taken");
    for idle in [Duration::from_secs(8), Duration::ZERO] {
        assert!(ask(&mut stream, "/healthz").await.starts_with("http/1.1 200"));
        actix_rt::time::sleep(idle).await;
    }
    server.stop().await;
}

#[actix_rt::test]
async fn clients_beyond_the_connection_limit_wait() {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address: SocketAddr = listener.local_addr().expect("bound");
    let mut api = api();
    api.limits.connections_max = 1;
    let server = serve(listener, mount(api), None, || {}).expect("serves");
    let mut first = TcpStream::connect(address).await.expect("taken");
    assert!(ask(&mut first, "/healthz").await.starts_with("http/1.1 200"));
    let waiting = actix_rt::spawn(async move { ask_once(address, "/healthz").await });
    actix_rt::time::sleep(Duration::from_millis(50)).await;
    assert!(!waiting.is_finished(), "it waits for its turn");
    drop(first);
    assert!(waiting.await.expect("answered").starts_with("HTTP/1.1 200"));
    server.stop().await;
}

#[actix_rt::test]
async fn a_full_port_closes_its_oldest_idle_connection() {
    for connections_max in [40, 100] {
        closes_the_oldest_beyond(connections_max).await;
    }
}

async fn closes_the_oldest_beyond(connections_max: usize) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("bound");
    let mut api = api();
    let mut held = Vec::new();
    api.limits.connections_max = connections_max;
    let server = serve(listener, mount(api), None, || {}).expect("serves");
    for _ in 0..connections_max + 50 {
        let mut client = TcpStream::connect(address).await.expect("taken");
        assert!(ask(&mut client, "/healthz").await.starts_with("http/1.1 200"));
        held.push(client);
    }
    // If the last clients had waited for a timeout, it would have closed these, too.
    for client in &mut held[51..] {
        assert!(ask(client, "/healthz").await.starts_with("http/1.1 200"));
    }
    assert_eq!(held[50].try_read(&mut [0]).ok(), Some(0));
    drop(held);
    server.stop().await;
}
