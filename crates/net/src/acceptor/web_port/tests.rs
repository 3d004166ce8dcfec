//! A real port, with a listener in the place of the media process.

use super::{UNANSWERED_MAX, WebPort};
use crate::Connections;
use crate::acceptor::{Port, PortLimits, Server, Serving, serve};
use actix_rt::System;
use actix_web::{HttpResponse, web};
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, mpsc};
use std::time::Duration;

const FRAME: [u8; 4] = [0, 2, 7, 7];
const TIMEOUT: Duration = Duration::from_secs(30);
const NEVER: Duration = Duration::from_secs(3_600);

/// The port has its own thread, so a test may block.
struct Fixture {
    server: Server,
    address: SocketAddr,
    web_port: Arc<WebPort>,
    copies: mpsc::Receiver<TcpStream>,
    /// Tells that a request for `/held` runs. It never ends.
    held: mpsc::Receiver<()>,
}

impl Fixture {
    fn start(header_timeout: Duration) -> Self {
        let process = TcpListener::bind("127.0.0.1:0").expect("a port");
        let web_port = Arc::<WebPort>::default();
        web_port.open(process.local_addr().expect("an address"));
        let (accepted, copies) = mpsc::channel();
        std::thread::spawn(move || process.incoming().map_while(Result::ok).all(|copy| accepted.send(copy).is_ok()));

        let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
        let address = listener.local_addr().expect("an address");
        let limits = PortLimits {
            header_timeout,
            idle_timeout: NEVER,
            silence_max: NEVER,
            connections_max: 100,
            connections_per_address_max: 100,
        };
        let port = Port {
            listener,
            limits,
            connections: Connections::default(),
            tls: None,
            web_port: Some(web_port.clone()),
            is_closed: Arc::default(),
        };

        let (holds, held) = mpsc::channel();
        let configure = move |config: &mut web::ServiceConfig| {
            config.route("/held", web::get().to(move || hold(holds.clone())));
        };
        Self { server: serve(port, || {}, configure).expect("it serves"), address, web_port, copies, held }
    }

    fn send(&self, bytes: &[u8]) -> TcpStream {
        let mut client = TcpStream::connect(self.address).expect("a connection");
        client.write_all(bytes).expect("sent");
        client
    }

    /// Returns the ends of the browser and of the process.
    fn call(&self) -> (TcpStream, TcpStream) {
        let browser = self.send(&FRAME);
        let process = self.copies.recv_timeout(TIMEOUT).expect("a copy");
        assert_eq!(read(&process, 4), FRAME);
        (browser, process)
    }
}

async fn hold(holds: mpsc::Sender<()>) -> HttpResponse {
    let _serving = Serving::begins();
    holds.send(()).expect("the test waits");
    std::future::pending().await
}

/// Returns fewer bytes only at the end of the stream.
fn read(stream: &TcpStream, count: u64) -> Vec<u8> {
    let mut bytes = Vec::new();
    stream.set_read_timeout(Some(TIMEOUT)).expect("a timeout");
    stream.take(count).read_to_end(&mut bytes).expect("bytes, or the end");
    bytes
}

fn passes(mut from: &TcpStream, to: &TcpStream) {
    from.write_all(b"sound").expect("sent");
    assert_eq!(read(to, 5), b"sound");
}

#[test]
fn ice_is_copied_beside_http_while_a_process_runs() {
    System::new().block_on(async {
        let port = Fixture::start(NEVER);
        let (browser, process) = port.call();
        passes(&process, &browser);
        passes(&browser, &process);
        passes(&process, &browser);
        assert_eq!(read(&port.send(b"GET / HTTP/1.1\r\nHost: test\r\n\r\n"), 12), b"HTTP/1.1 404");

        drop(process);
        assert!(read(&browser, 1).is_empty());
        let (browser, process) = port.call();
        drop(browser);
        assert!(read(&process, 1).is_empty());
        assert_eq!(port.web_port.answered(), 1);

        port.web_port.close();
        assert_eq!(read(&port.send(b"\x00\x04\r\n\r\n"), 12), b"HTTP/1.1 400");
    });
}

#[test]
fn one_copy_too_many_closes_the_oldest_without_an_answer() {
    System::new().block_on(async {
        let port = Fixture::start(NEVER);
        let (browser, process) = port.call();
        passes(&process, &browser);

        let waiting = Vec::from_iter((0..=UNANSWERED_MAX).map(|_| port.call()));

        assert!(read(&waiting[0].0, 1).is_empty());
        passes(&waiting[1].1, &waiting[1].0);
        passes(&process, &browser);
    });
}

#[test]
fn a_connection_without_a_first_byte_is_closed() {
    System::new().block_on(async {
        let port = Fixture::start(Duration::from_millis(20));
        assert!(read(&port.send(b""), 1).is_empty());
    });
}

#[test]
fn a_graceful_stop_ends_the_copies_before_the_requests() {
    System::new().block_on(async {
        let port = Fixture::start(NEVER);
        let (browser, process) = port.call();
        passes(&process, &browser);
        let _request = port.send(b"GET /held HTTP/1.1\r\nHost: test\r\n\r\n");
        port.held.recv_timeout(TIMEOUT).expect("the request runs");

        assert!(futures_util::FutureExt::now_or_never(port.server.stop()).is_none());

        assert!(read(&browser, 1).is_empty());
    });
}
