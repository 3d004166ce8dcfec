//! A proxy between a client and a gateway, which can drop answers, refuse posts and block web sockets.

use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex};
use std::thread::spawn;

const TOO_LARGE: &[u8] = b"HTTP/1.1 413 Too Large\r\nContent-Length: 12\r\nConnection: close\r\n\r\n<h1>413</h1>";

/// How the relay treats a new web socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sockets {
    Pass,
    /// Held until `let_sockets_pass`.
    Wait,
    /// Answered with an error.
    Refused,
}

struct State {
    sockets: Sockets,
    loses_answers: bool,
    refuses_posts: bool,
    connections: Vec<TcpStream>,
}

pub struct Relay {
    pub address: SocketAddr,
    shared: Arc<(Mutex<State>, Condvar)>,
}

impl Relay {
    pub fn to(gateway: SocketAddr, sockets: Sockets) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("its address");
        let state = State { sockets, loses_answers: false, refuses_posts: false, connections: Vec::new() };
        let relay = Self { address, shared: Arc::new((Mutex::new(state), Condvar::new())) };
        let shared = relay.shared.clone();
        spawn(move || {
            for client in listener.incoming().map_while(Result::ok) {
                let shared = shared.clone();
                spawn(move || serve(client, gateway, &shared));
            }
        });
        relay
    }

    /// From now on requests arrive, and answers do not.
    pub fn lose_answers(&self) {
        self.shared.0.lock().expect("nobody panicked").loses_answers = true;
    }

    /// From now on a POST to a channel gets 413, as from a proxy with a small limit on bodies.
    pub fn refuse_posts(&self) {
        self.shared.0.lock().expect("nobody panicked").refuses_posts = true;
    }

    /// Lets web sockets through, those that wait too.
    pub fn let_sockets_pass(&self) {
        self.shared.0.lock().expect("nobody panicked").sockets = Sockets::Pass;
        self.shared.1.notify_all();
    }

    /// Ends all connections. The next ones lose nothing.
    pub fn break_off(&self) {
        let mut state = self.shared.0.lock().expect("nobody panicked");
        for connection in state.connections.drain(..) {
            let _ = connection.shutdown(Shutdown::Both); // It may have ended already.
        }
        state.loses_answers = false;
    }
}

fn copy(stream: &TcpStream) -> TcpStream {
    stream.try_clone().expect("a handle")
}

fn serve(mut client: TcpStream, gateway: SocketAddr, shared: &Arc<(Mutex<State>, Condvar)>) {
    let mut begin = [0; 16 * 1024];
    let Ok(count @ 1..) = client.read(&mut begin) else { return };
    if begin.starts_with(b"GET /v1/socket") {
        let state = shared.0.lock().expect("nobody panicked");
        let state = shared.1.wait_while(state, |state| state.sockets == Sockets::Wait).expect("nobody panicked");
        if state.sockets == Sockets::Refused {
            let _ = client.write_all(b"HTTP/1.1 400 Bad Request\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
            return;
        }
    }
    let mut to_client = copy(&client);
    // A browser sends a request only after the last answer, so each request begins a read.
    let mut refuse = |read: &[u8]| {
        let is_refused =
            read.starts_with(b"POST /v1/channels/") && shared.0.lock().expect("nobody panicked").refuses_posts;
        is_refused && to_client.write_all(TOO_LARGE).is_ok()
    };
    if refuse(&begin[..count]) {
        let _ = std::io::copy(&mut client, &mut std::io::sink()); // Closing with an unread body would lose the answer.
        return;
    }
    let Ok(mut server) = TcpStream::connect(gateway) else { return };
    if server.write_all(&begin[..count]).is_err() {
        return;
    }
    shared.0.lock().expect("nobody panicked").connections.extend([copy(&client), copy(&server)]);
    let (from_server, answers, state) = (copy(&server), copy(&client), shared.clone());
    spawn(move || pass(from_server, answers, |_| state.0.lock().expect("nobody panicked").loses_answers));
    let mut is_refused = false;
    pass(client, server, |read| {
        is_refused = is_refused || refuse(read);
        is_refused
    });
}

fn pass(mut from: TcpStream, mut to: TcpStream, mut is_lost: impl FnMut(&[u8]) -> bool) {
    let mut buffer = [0; 64 * 1024];
    while let Ok(count @ 1..) = from.read(&mut buffer) {
        if !is_lost(&buffer[..count]) && to.write_all(&buffer[..count]).is_err() {
            break;
        }
    }
    let _ = to.shutdown(Shutdown::Both); // It may have ended already.
}
