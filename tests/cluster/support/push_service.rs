//! A push service on loopback. It decrypts and records each push, and answers as a test wants for each device.

use super::accounts::Person;
use super::gate::{self, eventually};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::Instant;
use web_push_native::p256::SecretKey;

const SECRET: [u8; 16] = [9; 16];
/// With this status, the service never answers.
pub const SILENCE: u16 = 0;

fn key() -> SecretKey {
    SecretKey::from_slice(&[7; 32]).expect("a key")
}

#[derive(Clone, Debug)]
pub struct Push {
    pub device: String,
    pub at: Instant,
    pub status: u16,
    pub topic: String,
    pub notification: Value,
}

#[derive(Default)]
struct State {
    pushes: Vec<Push>,
    statuses: BTreeMap<String, u16>,
}

pub struct PushService {
    pub address: SocketAddr,
    state: Arc<Mutex<State>>,
}

impl PushService {
    pub fn start() -> Self {
        let (address, state) = (gate::free_address(), Arc::<Mutex<State>>::default());
        let (listener, shared) = (TcpListener::bind(address).expect("a free port"), state.clone());
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (state, mut stream) = (shared.clone(), BufReader::new(stream));
                std::thread::spawn(move || while serve(&mut stream, &state).is_some() {});
            }
        });
        Self { address, state }
    }

    /// For `Plan::settings`.
    pub fn settings(&self) -> &'static str {
        format!("[outgoing]\nallowed_hosts = [\"{}\"]\n", self.address).leak()
    }

    pub fn endpoint(&self, device: &str) -> String {
        format!("http://{}/{device}", self.address)
    }

    pub fn subscription(endpoint: &str) -> Value {
        let keys =
            json!({ "p256dh": BASE64.encode(key().public_key().to_sec1_bytes()), "auth": BASE64.encode(SECRET) });
        json!({ "endpoint": endpoint, "keys": keys })
    }

    /// Returns the device's id.
    pub fn subscribe(&self, person: &Person<'_>, device: &str) -> String {
        let added = person.does("POST", "/v1/me/devices", &Self::subscription(&self.endpoint(device)));
        added["id"].as_str().expect("an id").to_owned()
    }

    pub fn answer(&self, device: &str, status: u16) {
        self.state.lock().expect("no panic").statuses.insert(device.to_owned(), status);
    }

    pub fn pushes(&self) -> Vec<Push> {
        self.state.lock().expect("no panic").pushes.clone()
    }

    /// The bodies that a device has got, without repeats.
    pub fn bodies(&self, device: &str) -> Vec<String> {
        let taken = self.pushes().into_iter().filter(|push| push.device == device && push.status == 201);
        let mut all = Vec::from_iter(taken.map(|push| push.notification["body"].as_str().expect("a body").to_owned()));
        all.dedup();
        all
    }

    /// Waits for a push with this body and this answer.
    pub fn wait_for(&self, device: &str, body: &str, status: u16) -> Push {
        let is_it = |push: &Push| push.device == device && push.notification["body"] == body && push.status == status;
        eventually(&format!("{body:?} at {device}"), || self.pushes().into_iter().find(is_it))
    }
}

/// Serves one request. `None` ends the connection.
fn serve(stream: &mut BufReader<TcpStream>, state: &Mutex<State>) -> Option<()> {
    let head = Vec::from_iter(stream.lines().map_while(Result::ok).take_while(|line| !line.is_empty()));
    let header = |name: &str| head.iter().find_map(|line| line.strip_prefix(name)?.strip_prefix(": "));
    let (device, at) = (head.first()?.split([' ', '/']).nth(2)?.to_owned(), Instant::now());
    let mut body = vec![0; header("content-length")?.parse().ok()?];
    stream.read_exact(&mut body).ok()?;
    let payload: Value = serde_json::from_slice(&web_push_native::decrypt(body, &key(), &SECRET.into()).ok()?).ok()?;
    let mut state = state.lock().ok()?;
    let (status, topic) = (state.statuses.get(&device).copied().unwrap_or(201), header("topic")?.to_owned());
    state.pushes.push(Push { device, at, status, topic, notification: payload["notification"].clone() });
    let answer = format!("HTTP/1.1 {status} X\r\nContent-Length: 0\r\n\r\n");
    if status == SILENCE { Some(()) } else { stream.get_mut().write_all(answer.as_bytes()).ok() }
}
