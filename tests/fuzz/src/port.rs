//! The client port of a new [`Team`], in this process: HTTP requests and web sockets.

use crate::team::Team;
use actix_http::ws::{OpCode, Parser};
use actix_http::{BoxedPayloadStream, Payload, Request};
use actix_rt::SystemRunner;
use actix_web::App;
use actix_web::body::{BoxBody, MessageBody, to_bytes};
use actix_web::dev::{Service, ServiceResponse};
use actix_web::test::{TestRequest, init_service};
use actix_web::web::{Bytes, BytesMut, Data};
use futures_util::FutureExt;
use futures_util::future::{LocalBoxFuture, poll_fn};
use futures_util::stream::poll_fn as stream_of;
use lockstep::gateway::{client_api, routes};
use lockstep::settings::{Role, Settings};
use lockstep_gateway::auth::secrets::hash;
use lockstep_gateway::endpoint::site::{Page, Site};
use lockstep_gateway::server::dispatch::configure;
use lockstep_gateway::maintenance::directory::{Directory, Scim};
use serde_json::Value;
use std::pin::Pin;
use std::rc::Rc;
use std::sync::{Arc, LazyLock};
use tokio::sync::mpsc::{UnboundedSender, unbounded_channel};

static SETTINGS: LazyLock<Settings> = LazyLock::new(|| {
    let variables = [("GATEWAY__NAME", "test"), ("CLUSTER__SEEDS", "127.0.0.1:1"), ("CLUSTER__SECRET_FILE", "none")];
    let variables = variables.map(|(name, value)| (format!("LOCKSTEP__{name}"), value.to_owned()));
    Settings::from_layers(None, Role::Gateway, variables).expect("settings")
});

/// A gateway. Dropping it ends its tasks, so no input affects the next one.
pub struct Port {
    /// The cluster behind the gateway.
    pub team: Arc<Team>,
    site: Data<Site>,
    serve: Box<dyn Fn(Request) -> LocalBoxFuture<'static, ServiceResponse>>,
    system: SystemRunner,
}

impl Default for Port {
    fn default() -> Self {
        let (team, system) = (Arc::<Team>::default(), actix_rt::System::new());
        // Without the page: its translations would take longer to load than an input to run.
        let api = client_api(team.clone(), &SETTINGS, Default::default());
        let site = Data::new(Site::new(api, routes(), Page { version: "", answer: |_, _| None }));
        let app = App::new().app_data(site.clone()).configure(configure);
        let service = Rc::new(system.block_on(init_service(app)));
        let serve = move |request| {
            let service = service.clone();
            async move { service.call(request).await.expect("every error is an answer") }.boxed_local()
        };
        Self { team, site, serve: Box::new(serve), system }
    }
}

/// Parses an answer. A client must be able to read it with the usual limits of a JSON parser.
pub fn json(bytes: &[u8]) -> Value {
    serde_json::from_slice(bytes).unwrap_or_else(|error| panic!("{error}: {}", String::from_utf8_lossy(bytes)))
}

pub fn with_token(request: TestRequest, token: &str) -> TestRequest {
    request.insert_header(("Authorization", format!("Bearer {token}")))
}

impl Port {
    /// Like `lockstep set scim`.
    pub fn allow_scim(&self, token: &str) {
        let allow = |directory: &mut Directory| directory.scim = Some(Scim { token: hash(token), changed_at: None });
        assert!(self.system.block_on(self.site.api.service.change_metadata(allow)).is_ok(), "the vault takes the token");
    }

    /// Returns the status and the body. Panics at a status of 500 or more, because the cluster is healthy.
    pub fn send(&self, request: TestRequest) -> (u16, Bytes) {
        let response = self.system.block_on((self.serve)(request.to_request()));
        let status = response.status().as_u16();
        let body = self.system.block_on(to_bytes(response.into_body())).expect("a whole body");
        assert!(status < 500, "{status} {body:?}");
        (status, body)
    }

    /// Like `send`, with a token and for an answer in JSON.
    pub fn call(&self, token: &str, request: TestRequest) -> (u16, Value) {
        let (status, body) = self.send(with_token(request, token));
        (status, json(&body))
    }

    /// Calls a method of Slack's Web API. Panics if the answer blames the server.
    pub fn slack(&self, token: &str, method: &str, parameters: &Value) -> Value {
        let (status, answer) =
            self.call(token, TestRequest::post().uri(&format!("/api/{method}")).set_json(parameters));
        let is_ours =
            ["internal_error", "fatal_error", "service_unavailable"].iter().any(|code| answer["error"] == *code);
        assert!(status == 200 && !is_ours && answer["ok"] == !answer["error"].is_string(), "{status} {answer}");
        answer
    }

    /// Opens a web socket, and reads its greeting.
    pub fn socket(&self, token: &str, path: &str) -> Socket<'_> {
        let mut request = with_token(TestRequest::get().uri(path), token);
        for header in [
            ("Connection", "upgrade"),
            ("Upgrade", "websocket"),
            ("Sec-WebSocket-Version", "13"),
            ("Sec-WebSocket-Key", "AAAAAAAAAAAAAAAAAAAAAA=="),
        ] {
            request = request.insert_header(header);
        }
        let (sender, mut sent) = unbounded_channel();
        let payload: BoxedPayloadStream =
            Box::pin(stream_of(move |task| sent.poll_recv(task).map(|part| part.map(Ok))));
        let (request, _) = request.to_request().replace_payload(Payload::from(payload));
        let response = self.system.block_on((self.serve)(request));
        assert_eq!(response.status(), 101, "{response:?}");
        let mut socket = Socket { port: self, sender: Some(sender), body: response.into_body(), read: BytesMut::new() };
        let (_, hello) = socket.next_frame().expect("a greeting");
        assert_eq!(json(&hello)["type"], "hello");
        socket
    }
}

/// The client's side of a web socket.
pub struct Socket<'a> {
    port: &'a Port,
    sender: Option<UnboundedSender<Bytes>>,
    body: BoxBody,
    read: BytesMut,
}

impl Socket<'_> {
    /// Sends bytes, which need not be whole frames.
    pub fn send_bytes(&self, bytes: &[u8]) {
        let sender = self.sender.as_ref().expect("the client has not hung up");
        let _ = sender.send(Bytes::copy_from_slice(bytes)); // The gateway may have closed the socket.
    }

    /// Sends one masked frame.
    pub fn send_frame(&self, kind: OpCode, payload: &[u8], is_last: bool) {
        let mut frame = BytesMut::new();
        Parser::write_message(&mut frame, payload, kind, is_last, true);
        self.send_bytes(&frame);
    }

    /// Ends the client's half of the connection.
    pub fn hang_up(&mut self) {
        self.sender = None;
    }

    /// Waits for a frame that is no ping. None if the connection has ended. The fuzzer's timeout ends an endless wait.
    pub fn next_frame(&mut self) -> Option<(OpCode, BytesMut)> {
        loop {
            match Parser::parse(&mut self.read, false, usize::MAX).expect("the gateway sends valid frames") {
                Some((_, OpCode::Ping, _)) => {}
                Some((is_whole, kind, payload)) => {
                    assert!(is_whole, "some clients cannot join fragments");
                    return Some((kind, payload.unwrap_or_default()));
                }
                None => {
                    let more = self.port.system.block_on(poll_fn(|task| Pin::new(&mut self.body).poll_next(task)))?;
                    self.read.extend_from_slice(&more.expect("the gateway can encode its frames"));
                }
            }
        }
    }
}
