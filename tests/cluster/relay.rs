//! A proxy between a client and a gateway, which can drop answers and block web sockets.

use std::io::{Read, Write};
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Condvar, Mutex};
use std::thread::spawn;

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
        let state = State { sockets, loses_answers: false, connections: Vec::new() };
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
    let Ok(mut server) = TcpStream::connect(gateway) else { return };
    if server.write_all(&begin[..count]).is_err() {
        return;
    }
    shared.0.lock().expect("nobody panicked").connections.extend([copy(&client), copy(&server)]);
    let (from_server, to_client, state) = (copy(&server), copy(&client), shared.clone());
    spawn(move || pass(from_server, to_client, || state.0.lock().expect("nobody panicked").loses_answers));
    pass(client, server, || false);
}

fn pass(mut from: TcpStream, mut to: TcpStream, is_lost: impl Fn() -> bool) {
    let mut buffer = [0; 64 * 1024];
    while let Ok(count @ 1..) = from.read(&mut buffer) {
        if !is_lost() && to.write_all(&buffer[..count]).is_err() {
            break;
        }
    }
    let _ = to.shutdown(Shutdown::Both); // It may have ended already.
}
