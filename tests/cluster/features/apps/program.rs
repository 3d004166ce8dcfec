//! An app on loopback, over HTTP or a socket. It records each payload, and answers as a test wants.

use super::{MANIFEST, text};
use crate::support::accounts::operator;
use crate::support::gate::{self, eventually};
use crate::support::harness::Cluster;
use crate::support::http::{Client, Request};
use awc::ws::{Frame, Message};
use futures_util::{SinkExt, StreamExt};
use ring::hmac;
use serde_json::{Value, json};
use std::io::{BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

#[derive(Default)]
pub struct State {
    pub heard: Vec<Value>,
    /// For the next command or interaction.
    pub answer: Value,
    /// The program drops each connection that brings it something.
    pub is_down: bool,
    /// The program neither reads from its socket nor closes it.
    pub is_frozen: bool,
    pub hellos: usize,
    /// The program reads from its socket, but answers no ping.
    pub skips_pongs: bool,
    pub skipped_pongs: usize,
    /// The program holds back its acknowledgements.
    pub is_slow: bool,
    /// The program acknowledges no event, but reads on.
    pub is_silent: bool,
    /// After the text "hangs", the program answers no request until then.
    busy_until: Option<Instant>,
    /// While the program works on the text "alone", it answers another such event with 503.
    is_working: bool,
}

#[derive(Clone)]
pub struct Program {
    pub bearer: String,
    secret: String,
    state: Arc<Mutex<State>>,
}

impl Program {
    /// Its command is its name. It serves guests, and hears all public channels unless `flags` name a reach.
    pub fn add(cluster: &Cluster, name: &str, flags: &[&str]) -> Self {
        let path = cluster.path("manifest.yml");
        std::fs::write(&path, MANIFEST.replace("/Deploy", name)).expect("written");
        let mut arguments = vec!["app", "add", name, "--manifest", path.to_str().expect("a path"), "--guests", "allow"];
        if !flags.contains(&"--reach") {
            arguments.extend(["--reach", "team"]);
        }
        let made = operator(cluster, &[&arguments, flags].concat());
        let (bearer, secret) =
            (format!("Bearer {}", text(&made["bot_token"])), text(&made["signing_secret"]).to_owned());
        Self { bearer, secret, state: Arc::default() }
    }

    pub fn over_http(cluster: &Cluster, name: &str) -> Self {
        let address = gate::free_address();
        let program = Self::add(cluster, name, &["--url", &format!("http://{address}/")]);
        let (listener, shared) = (TcpListener::bind(address).expect("a free port"), program.clone());
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (program, mut stream) = (shared.clone(), BufReader::new(stream));
                std::thread::spawn(move || while program.serve_request(&mut stream).is_some() {});
            }
        });
        program
    }

    /// Starts a replica with a state of its own. It takes the first gateway that works, until the test drops it.
    pub fn connect(&self, gateways: &[SocketAddr]) -> Self {
        let replica = Self { state: Arc::default(), ..self.clone() };
        let (shared, gateways) = (replica.clone(), gateways.to_vec());
        std::thread::spawn(move || {
            while Arc::strong_count(&shared.state) > 1 {
                if let Some(url) = gateways.iter().find_map(|gateway| shared.socket_url(*gateway)) {
                    actix_rt::System::new().block_on(shared.serve_socket(url));
                }
                std::thread::sleep(Duration::from_millis(100));
            }
        });
        eventually("hello", || (replica.state().hellos > 0).then_some(()));
        replica
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no panic")
    }

    /// The texts of all events up to `last`, with repeats.
    pub fn texts_through(&self, last: &str) -> Vec<String> {
        eventually(last, || {
            let all = Vec::from_iter(
                self.state().heard.iter().filter_map(|one| Some(one["event"]["text"].as_str()?.to_owned())),
            );
            Some(all[..=all.iter().position(|text| text == last)?].to_vec())
        })
    }

    /// The last command or interaction.
    pub fn last(&self) -> Value {
        self.state().heard.iter().rfind(|one| one["event"].is_null()).cloned().unwrap_or_default()
    }

    /// `None` for the text "fails", and while the program is silent.
    fn hear(&self, payload: Value) -> Option<Value> {
        let (mut state, event) = (self.state(), &payload["event"]);
        let answer = if event.is_null() { state.answer.take() } else { Value::Null };
        let fails = event["text"] == "fails" || payload["text"] == "fails" || state.is_silent;
        state.heard.push(payload);
        drop(state);
        eventually("the end of the delay", || (!self.state().is_slow).then_some(()));
        (!fails).then_some(answer)
    }

    pub fn socket_url(&self, gateway: SocketAddr) -> Option<String> {
        let request = Request::new("POST", "/api/apps.connections.open").with("Authorization", &self.bearer);
        (!self.state().is_down).then_some(())?;
        Some(Client::new(gateway).send(&request).ok()?.json["url"].as_str()?.to_owned())
    }

    async fn serve_socket(&self, url: String) -> Option<()> {
        let mut socket = awc::Client::new().ws(url).connect().await.ok()?.1;
        loop {
            let frame = socket.next().await?.ok()?;
            if self.state().is_down {
                return None;
            }
            while self.state().is_frozen {
                tokio::time::sleep(Duration::from_millis(100)).await;
            }
            if let Frame::Ping(bytes) = frame {
                if self.state().skips_pongs {
                    self.state().skipped_pongs += 1;
                    continue;
                }
                socket.send(Message::Pong(bytes)).await.ok()?;
            } else if let Frame::Text(json) = frame {
                let mut envelope: Value = serde_json::from_slice(&json).ok()?;
                self.state().hellos += usize::from(envelope["type"] == "hello");
                if envelope["payload"]["event"]["text"] == "kills" {
                    return None;
                }
                if let Some(answer) = envelope.get_mut("payload").and_then(|payload| self.hear(payload.take())) {
                    let answer = json!({ "envelope_id": envelope["envelope_id"], "payload": answer });
                    socket.send(Message::Text(answer.to_string().into())).await.ok()?;
                }
            }
        }
    }

    /// The text "hangs" occupies the only worker for longer than a request and a check may take.
    fn await_worker(&self, payload: &Value) {
        let mut state = self.state();
        if payload["event"]["text"] == "hangs" {
            state.busy_until = Some(Instant::now() + Duration::from_secs(22));
        }
        let time = state.busy_until.map(|until| until.saturating_duration_since(Instant::now()));
        drop(state);
        std::thread::sleep(time.unwrap_or_default());
    }

    fn works_alone(&self) -> bool {
        let was_free = !std::mem::replace(&mut self.state().is_working, true);
        if was_free {
            std::thread::sleep(Duration::from_millis(300));
            self.state().is_working = false;
        }
        was_free
    }

    fn serve_request(&self, stream: &mut BufReader<TcpStream>) -> Option<()> {
        let head = Vec::from_iter(stream.lines().map_while(Result::ok).take_while(|line| !line.is_empty()));
        let header = |name: &str| head.iter().find_map(|line| line.strip_prefix(name));
        let body = std::io::read_to_string(stream.take(header("content-length: ")?.parse().ok()?)).ok()?;
        let signed = format!("v0:{}:{body}", header("x-slack-request-timestamp: ")?);
        let signature = data_encoding::HEXLOWER.decode(header("x-slack-signature: v0=")?.as_bytes()).ok()?;
        let key = hmac::Key::new(hmac::HMAC_SHA256, self.secret.as_bytes());
        let form = Value::from_iter(url::form_urlencoded::parse(body.as_bytes()));
        let payload = serde_json::from_str(form["payload"].as_str().unwrap_or(&body)).unwrap_or(form);
        self.await_worker(&payload);
        let (status, answer) = match payload.get("challenge") {
            _ if self.state().is_down => return None,
            _ if hmac::verify(&key, signed.as_bytes(), &signature).is_err() => (401, Value::Null),
            Some(challenge) => (200, json!({ "challenge": challenge })),
            None if payload["event"]["text"] == "alone" && !self.works_alone() => (503, Value::Null),
            None if payload["event"]["text"] == "unhandled" => (404, json!({ "error": "unhandled request" })),
            None => self.hear(payload).map_or((500, Value::Null), |answer| (200, answer)),
        };
        let answer = if answer.is_null() { String::new() } else { answer.to_string() };
        stream
            .get_mut()
            .write_all(format!("HTTP/1.1 {status} X\r\nContent-Length: {}\r\n\r\n{answer}", answer.len()).as_bytes())
            .ok()
    }
}
