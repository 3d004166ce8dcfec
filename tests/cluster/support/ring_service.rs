//! A mock of Pushover, or of the webhook for rings. It records each request, and answers as Pushover does.

use super::gate::eventually;
use super::mock_server::{self, Received};
use serde_json::{Value, json};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard};

#[derive(Default)]
pub struct State {
    /// The fields of each request's JSON or form, with its `request` line, its `authorization`, and the answer's `status`.
    pub requests: Vec<Value>,
    pub is_down: bool,
    /// Pushover has disabled the person's phone.
    pub has_no_phone: bool,
    /// The person has pressed the button of Pushover's app.
    pub is_acknowledged: bool,
}

pub struct RingService {
    pub address: SocketAddr,
    state: Arc<Mutex<State>>,
}

impl RingService {
    pub fn start() -> Self {
        let state = Arc::<Mutex<State>>::default();
        let shared = state.clone();
        Self { address: mock_server::start(Arc::new(move |request: Received| serve(&request, &shared))), state }
    }

    pub fn url(&self) -> String {
        format!("http://{}", self.address)
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }

    /// The first request with these fields.
    pub fn wait_for(&self, fields: Value) -> Value {
        let wanted = fields.as_object().expect("fields");
        let fits = |request: &&Value| wanted.iter().all(|(name, value)| request[name] == *value);
        eventually(&fields.to_string(), || self.state().requests.iter().find(fits).cloned())
    }
}

fn serve(request: &Received, state: &Mutex<State>) -> Option<String> {
    let mut state = state.lock().ok()?;
    let status: u16 = if state.is_down { 503 } else { 200 };

    let form = url::form_urlencoded::parse(&request.body).into_owned();
    let mut fields = serde_json::from_slice::<Value>(&request.body).unwrap_or_else(|_| form.collect());
    fields["request"] = json!(request.line.trim_end_matches(" HTTP/1.1"));
    fields["authorization"] = json!(request.header("authorization"));
    fields["status"] = json!(status);
    state.requests.push(fields);

    let answer = if state.has_no_phone {
        json!({ "status": 1, "info": "no active devices to send to" })
    } else {
        json!({ "status": 1, "receipt": "r1", "acknowledged": u8::from(state.is_acknowledged) })
    };
    Some(mock_server::response(status, &answer.to_string()))
}
