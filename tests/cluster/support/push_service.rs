//! A push service on loopback. It decrypts and records each push, and answers as a test wants for each device.

use super::accounts::Person;
use super::gate::eventually;
use super::mock_server::{self, Received};
use base64::prelude::{BASE64_URL_SAFE_NO_PAD as BASE64, Engine as _};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::net::SocketAddr;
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
        let state = Arc::<Mutex<State>>::default();
        let shared = state.clone();
        Self { address: mock_server::start(Arc::new(move |request: Received| serve(request, &shared))), state }
    }

    /// For `Plan::settings`.
    pub fn settings(&self) -> &'static str {
        mock_server::allowing(&[self.address])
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

fn serve(request: Received, state: &Mutex<State>) -> Option<String> {
    let at = Instant::now();
    let device = request.line.split([' ', '/']).nth(2)?.to_owned();
    let topic = request.header("topic")?.to_owned();
    let payload: Value = serde_json::from_slice(&web_push_native::decrypt(request.body, &key(), &SECRET).ok()?).ok()?;

    let mut state = state.lock().ok()?;
    let status = state.statuses.get(&device).copied().unwrap_or(201);
    state.pushes.push(Push { device, at, status, topic, notification: payload["notification"].clone() });
    Some(if status == SILENCE { String::new() } else { mock_server::response(status, "") })
}
