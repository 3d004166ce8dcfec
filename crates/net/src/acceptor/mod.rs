//! Accepts the connections of a port, and closes idle ones. Every port of a process uses the acceptor.
//!
//! The acceptor limits the time for a request's header, the time without a request, and the number of connections. The
//! port's handlers limit bodies, because only they know how long a body may take.
//!
//! A graceful stop first closes the port, and still serves all connected clients. From then on, each answer of the
//! client port closes its connection. In the opposite order, a client could reconnect just before the port closes, and
//! lose its request. The web framework's own server also drops clients that are connected but not yet served.
//!
//! Not here: the answers (`gateway`, `peer/server.rs`, `metrics/server.rs`).

mod connection;
mod pipelining;
pub mod tls;
mod upgraded;
mod web_port;

pub use connection::{Serving, count_activity, keep_alive, trust, until_gone};
pub use upgraded::Shortcut;
pub use web_port::WebPort;

use crate::Connections;
use actix_http::body::BoxBody;
use actix_http::{HttpService, Request, Response};
use actix_rt::Arbiter;
use actix_rt::net::{TcpListener, TcpStream};
use actix_service::{IntoServiceFactory, Service, ServiceFactory, fn_service};
use actix_web::App;
use actix_web::dev::{AppConfig, Extensions};
use actix_web::web::ServiceConfig;
use connection::{Connection, Open, begin_request};
use futures_util::FutureExt;
use pipelining::GatedStream;
use std::cell::Cell;
use std::future::poll_fn;
use std::io;
use std::net::SocketAddr;
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use tls::{Io, Tls};
use tokio::sync::oneshot;
use tokio_util::either::Either;
use web_port::Copies;

/// How long a graceful stop waits for connections to close. After this time it waits only for `Serving` guards.
const STOP_TIMEOUT: Duration = Duration::from_secs(5);

/// How long closing a connection may take.
const DISCONNECT_TIMEOUT: Duration = Duration::from_secs(1);

/// The pause after `accept` fails for lack of file descriptors or memory.
const ACCEPT_PAUSE: Duration = Duration::from_millis(500);

/// After this many new connections, the open ones get their turn. A small port takes the lower number, or it would
/// fill up and close connections before their first turn.
const ACCEPTS_PER_TURN_MIN: usize = 16;
const ACCEPTS_PER_TURN_MAX: usize = 64;
/// A full port closes 1 % of its connections. With a lower limit than this, it would close those that it has just accepted.
pub(crate) const SHEDS_FROM: usize = 10;

const FULL_LOG_INTERVAL: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PortLimits {
    pub header_timeout: Duration,
    /// How long a connection may be idle between two requests.
    pub idle_timeout: Duration,
    /// A connection is closed after one to two times this duration without a request or a part of a stream. `trust`
    /// exempts an authenticated peer.
    pub silence_max: Duration,
    /// How many connections may be open at once. A full port closes a hundredth of them, and more clients wait.
    /// Authenticated peers do not count, so that they never keep each other out.
    pub connections_max: usize,
    /// A connection beyond this limit is closed at once.
    pub connections_per_address_max: usize,
}

pub struct Port {
    pub listener: std::net::TcpListener,
    pub limits: PortLimits,
    pub connections: Connections,
    /// None: the port speaks plain HTTP.
    pub tls: Option<Arc<Tls>>,
    /// None: the port carries no calls.
    pub web_port: Option<Arc<WebPort>>,
    /// Set when a graceful stop has closed the port: each answer must then end its connection.
    pub is_closed: Arc<AtomicBool>,
}

/// A port that is being served. If this is dropped, the port is served until the process ends.
#[derive(Debug)]
pub struct Server {
    stop: oneshot::Sender<Stop>,
    stopped: oneshot::Receiver<()>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stop {
    Gracefully,
    AtOnce,
}

impl Server {
    /// Closes the port and answers requests on open connections. Returns when all connections are closed. After 5 s, it
    /// waits only for requests with a `Serving` guard.
    pub async fn stop(self) {
        self.end(Stop::Gracefully).await;
    }

    /// Closes the port and all connections, and ends the port's thread.
    pub async fn stop_at_once(self) {
        self.end(Stop::AtOnce).await;
    }

    async fn end(self, how: Stop) {
        let Self { stop, stopped } = self;
        let _ = stop.send(how); // If its thread has ended, the port is closed.
        let _ = stopped.await;
    }
}

/// Serves an app at a port, on a new thread. Needs an actix system. The caller handles signals.
///
/// The thread calls `on_thread` first, so that the actor behind the app can run there too. A wake-up across threads
/// costs more than a request.
pub fn serve(
    port: Port,
    on_thread: impl FnOnce() + Send + 'static,
    configure: impl FnOnce(&mut ServiceConfig) + Send + 'static,
) -> io::Result<Server> {
    start(port, Box::new(on_thread), Box::new(configure))
}

pub type Configure = Box<dyn FnOnce(&mut ServiceConfig) + Send>;

/// Like `serve`, for a test that measures its own actix thread. The port closes with that thread.
pub fn serve_on_this_thread(port: Port, configure: Configure) -> io::Result<()> {
    port.listener.set_nonblocking(true)?;
    let (_, never) = oneshot::channel();
    actix_rt::spawn(serve_here(port, configure, never));
    Ok(())
}

/// Must not be generic. Each caller would compile its own HTTP server, and the program's crate would not optimise it.
fn start(port: Port, on_thread: Box<dyn FnOnce() + Send>, configure: Configure) -> io::Result<Server> {
    port.listener.set_nonblocking(true)?;
    // After the death of a gateway, all its clients come at once. The kernel lowers this to `net.core.somaxconn`.
    socket2::SockRef::from(&port.listener).listen(i32::from(u16::MAX))?;
    let (stop, stop_requested) = oneshot::channel();
    let (report_stop, stopped) = oneshot::channel();
    Arbiter::new().spawn_fn(move || {
        on_thread();
        actix_rt::spawn(async move {
            if let Err(error) = serve_here(port, configure, stop_requested).await {
                log::error!("a port closed after an error: {error}");
            }
            let _ = report_stop.send(()); // The handle may have been dropped.
            Arbiter::current().stop();
        });
    });
    Ok(Server { stop, stopped })
}

async fn serve_here(port: Port, configure: Configure, stop_requested: oneshot::Receiver<Stop>) -> io::Result<()> {
    let Port { listener, limits, connections, tls, web_port, is_closed } = port;
    let failed = || io::Error::other("cannot create the HTTP service");
    let factory = App::new().configure(configure).into_factory();
    let app = Rc::new(factory.new_service(AppConfig::default()).await.map_err(|_| failed())?);
    let call = move |mut request: Request| {
        begin_request(&mut request);
        app.call(request)
    };
    let answer = call.clone();
    let upgrade = move |(request, framed)| {
        let answer = answer.clone();
        let respond = async move |request| answer(request).await.map_or_else(Response::<BoxBody>::from, Response::from);
        // An error concerns only the client.
        upgraded::serve(request, framed, respond).map(|_| Ok::<(), !>(()))
    };
    let service = HttpService::build()
        .keep_alive(limits.idle_timeout)
        .on_connect_ext(move |_: &GatedStream<Io>, data: &mut Extensions| connections.count(data))
        .client_request_timeout(limits.header_timeout)
        .client_disconnect_timeout(DISCONNECT_TIMEOUT)
        .upgrade(fn_service(upgrade))
        .h1(fn_service(call));
    let service = service.new_service(()).await.map_err(|()| failed())?;
    let copies = web_port.map(Copies::new);
    let acceptor = Acceptor { service: Rc::new(service), open: Rc::default(), limits, tls, copies };
    acceptor.serve(TcpListener::from_std(listener)?, stop_requested, &is_closed).await
}

struct Acceptor<S> {
    service: Rc<S>,
    open: Rc<Open>,
    limits: PortLimits,
    tls: Option<Arc<Tls>>,
    copies: Option<Rc<Copies>>,
}

impl<S: Service<(GatedStream<Io>, Option<SocketAddr>)> + 'static> Acceptor<S> {
    async fn serve(
        &self,
        listener: TcpListener,
        stop_requested: oneshot::Receiver<Stop>,
        is_closed: &AtomicBool,
    ) -> io::Result<()> {
        let stop = tokio::select! {
            biased;
            Ok(stop) = stop_requested => stop,
            never = self.accept_all(&listener) => match never {},
        };
        if stop == Stop::AtOnce {
            return Ok(()); // The connections end with the thread.
        }
        let port = listener.into_std()?;
        while let Ok((stream, _)) = port.accept() {
            stream.set_nonblocking(true)?;
            self.take(TcpStream::from_std(stream)?).await;
        }
        drop(port);
        is_closed.store(true, Ordering::Relaxed);
        if let Some(copies) = &self.copies {
            copies.stop();
        }

        // A connection that is open after this time is idle, carries a stream, or waits for its last answer.
        let _ = tokio::time::timeout(STOP_TIMEOUT, self.until_none(|open| &open.count)).await;
        self.until_none(|open| &open.requests_in_progress).await;
        Ok(())
    }

    async fn until_none(&self, of: impl Fn(&Open) -> &Cell<usize>) {
        while of(&self.open).get() > 0 {
            self.open.released.notified().await;
        }
    }

    async fn accept_all(&self, listener: &TcpListener) -> ! {
        let connections_max = self.limits.connections_max;
        let shed_count = if connections_max < SHEDS_FROM { 0 } else { connections_max.div_ceil(100) };
        let accepts_per_turn = shed_count.clamp(ACCEPTS_PER_TURN_MIN, ACCEPTS_PER_TURN_MAX);
        let mut logged_at = None::<Instant>;
        let mut accepted = 0;
        loop {
            if self.open.untrusted() >= connections_max {
                // Otherwise one client could keep all others out.
                if let Some(address) = self.open.shed(shed_count)
                    && logged_at.is_none_or(|at| at.elapsed() > FULL_LOG_INTERVAL)
                {
                    log::warn!("a port has its limit of {connections_max} connections; closing some of {address}");
                    logged_at = Some(Instant::now());
                }
                self.open.released.notified().await;
                continue;
            }
            match listener.accept().await {
                Ok((stream, _)) => {
                    self.take(stream).await;
                    accepted = (accepted + 1) % accepts_per_turn;
                    if accepted == 0 {
                        tokio::task::yield_now().await;
                    }
                }
                Err(error) if is_client_disconnect(&error) => {}
                Err(error) => {
                    log::warn!("cannot accept connections; retrying in {ACCEPT_PAUSE:?}: {error}");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }

    /// Serves a connection in a new task, or closes it if its address has too many. `header_timeout` also limits the
    /// TLS handshake.
    async fn take(&self, mut stream: TcpStream) {
        let address = stream.peer_addr().ok();
        let ip = address.map(|address| address.ip());
        if self.open.of(ip) >= self.limits.connections_per_address_max {
            return;
        }
        let connection = Connection::begins(&self.open, ip);
        if poll_fn(|context| self.service.poll_ready(context)).await.is_err() {
            return;
        }
        let service = self.service.clone();
        let tls = self.tls.clone();
        let copies = self.copies.clone().filter(|copies| copies.target().is_some());
        let mut timeout = self.limits.header_timeout;
        let gate = connection.gate.clone();
        let serve_connection = async move {
            let _ = stream.set_nodelay(true); // A client that has gone is noticed by the first read.
            if let Some(copies) = copies {
                timeout = Box::pin(copies.divert(&mut stream, timeout)).await?;
            }

            let io = match tls {
                // Boxed, because the handshake needs more memory than all that follows.
                Some(tls) => Box::pin(tls.accept(stream, timeout)).await.ok()?,
                None => Either::Left(stream),
            };
            Some(service.call((GatedStream::new(io, gate), address)).await)
        };
        connection.spawn(serve_connection, self.limits.silence_max);
    }
}

fn is_client_disconnect(error: &io::Error) -> bool {
    matches!(error.kind(), io::ErrorKind::ConnectionAborted | io::ErrorKind::ConnectionReset)
}
