//! The client API in this process, over a mock cluster. The mock answers every call, and its message and channel lists
//! never end.

use actix_rt::SystemRunner;
use actix_web::body::to_bytes;
use actix_web::dev::{Service, ServiceResponse};
use actix_web::http::header::CONTENT_TYPE;
use actix_web::test::{TestRequest, init_service};
use actix_web::{App, web};
use futures_util::FutureExt;
use futures_util::future::{BoxFuture, LocalBoxFuture, ready};
use lockstep::gateway::site;
use lockstep::settings::{Role, Settings};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_chat::{
    Action, Channel, ChannelName, CreateChannel, File, FileInfo, FileName, Found, Message, MimeType, OpenConversation,
    Outcome, ChunkLocation, Query, ReadFile, ReadHistory, ReadMessage, ReadReplies, ReadSearch, ReadStars, ReadStarsOf,
    ReadWithoutHiddenReplies, RemoveChannel, Text, Token, TokenId, TokenKind, UserName,
};
use lockstep_gateway::error::PROBLEM_JSON;
use lockstep_gateway::server::dispatch::configure;
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};
use lockstep_protocol::operation::{Answer, OperationError, Receipt};
use lockstep_protocol::packed::Packed;
use lockstep_protocol::page::Messages;
use lockstep_protocol::store::query_empty;
use serde_json::Value;
use std::mem::ManuallyDrop;
use std::rc::Rc;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// The newest message of every page.
pub const NEWEST: Timestamp = Timestamp(1_700_000_000_000_000);
/// The oldest message of every page.
pub const OLDEST: Timestamp = Timestamp(1_600_000_000_000_000);

/// The error codes of `docs/reference/endpoints.md` that are possible with this mock.
const CODES: [&str; 6] =
    ["malformed", "invalid_argument", "not_found", "method_not_allowed", "too_large", "unsupported_media_type"];

#[derive(Default)]
struct Cluster(Mutex<Vec<ClientRequest>>);

fn message(id: Timestamp) -> Message {
    let (channel, user) = (ChannelName::new("general").expect("a name"), UserName::new("ada").expect("a name"));
    Message { id, channel, user, text: Text::new("a text").expect("a text"), starred_by: Vec::new() }
}

fn info() -> FileInfo {
    let (name, kind) = (FileName::new("a.txt").expect("a name"), MimeType::new("text/plain").expect("a type"));
    FileInfo { name, kind, bytes: 3, pixels: None }
}

/// Reads that are not named here get the answer of an empty store.
fn found(query: &Query) -> Result<Found, OperationError> {
    let name = ChannelName::new("zebra").expect("a name");
    let channel = Channel { name, created_at: OLDEST, created_by: UserName::new("ada").expect("a name") };
    Ok(match query {
        Query::History(ReadHistory { page, .. })
        | Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { page, .. })
        | Query::Replies(ReadReplies { page, .. })
        | Query::Stars(ReadStars { page, .. }) => {
            let mut messages = vec![message(NEWEST), message(OLDEST)];
            if page.ascending {
                messages.reverse();
            }
            Found::Messages { messages: Messages::of(message(NEWEST).channel, &messages), has_more: true }
        }
        Query::StarsOf(ReadStarsOf { page, .. }) | Query::Search(ReadSearch { page, .. }) => {
            let mut messages = vec![message(NEWEST), message(OLDEST)];
            if page.ascending {
                messages.reverse();
            }
            Found::MessagesAcrossChannels { messages, has_more: true }
        }
        Query::Channels(_) => Found::Channels { channels: vec![channel], has_more: true },
        Query::Message(ReadMessage { id }) => Found::Message(message(*id)),
        Query::Channel(_) => Found::Channel(channel),
        Query::By(_, query) | Query::During(_, query) => found(query)?,
        Query::Members(_) => Found::Members { members: Vec::new(), has_more: false },
        Query::File(ReadFile { id }) => Found::File { file: File { id: *id, info: info() }, received: 3 },
        Query::FilePart(_) => Found::FilePart(Packed(b"abc".to_vec())),
        Query::Piece(_) => Found::Piece(ChunkLocation::Store),
        Query::Token(_) => {
            let user = UserName::new("ada").expect("a name");
            Found::Token(Token::new(user, TokenId(OLDEST), TokenKind::Browser))
        }
        other => query_empty(other)?,
    })
}

fn outcome(user: &UserName, action: &Action) -> Outcome {
    let channel = |name: &ChannelName, created| {
        let channel = Channel { name: name.clone(), created_at: OLDEST, created_by: user.clone() };
        Outcome::Channel { channel, created }
    };
    match action {
        Action::OpenConversation(OpenConversation { channel: name, .. })
        | Action::CreateChannel(CreateChannel { channel: name }) => channel(name, true),
        Action::RemoveChannel(RemoveChannel { channel: name }) => channel(name, false),
        _ => {
            let message = message(NEWEST);
            let all = [
                channel(&message.channel, true),
                Outcome::Message(message),
                Outcome::Done(NEWEST),
                Outcome::Imported(1),
                Outcome::Moves(Default::default()),
            ];
            all.into_iter().find(|outcome| action.accepts(outcome)).expect("every operation has one of these outcomes")
        }
    }
}

fn done(call: &ClientRequest) -> Answer {
    let receipt = Receipt { view: ViewNumber(1), index: Index(1), copies: 3 };
    match call {
        ClientRequest::Read(query) => found(query).map_or_else(Answer::Failed, |found| Answer::Read(found, receipt)),
        ClientRequest::Write(operation) | ClientRequest::ProvenWrite(_, operation) => {
            Answer::Written(outcome(&operation.owner.user, &operation.action), receipt)
        }
        ClientRequest::Operator(_) => panic!("the client API asks for nothing of an operator's"),
    }
}

impl GatewayHandle for Cluster {
    fn call(&self, call: ClientRequest) -> BoxFuture<'static, Answer> {
        let answer = done(&call);
        self.0.lock().expect("no panic").push(call);
        ready(answer).boxed()
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        ready(ClusterReport::default()).boxed()
    }

    fn view_changes(&self, _: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        ready(Some(Vec::new())).boxed()
    }

    /// The mock has no events, because a stream would never end.
    fn feed(&self, _: Consumer, _: Option<Position>, _: Duration) -> BoxFuture<'static, Option<Feed>> {
        ready(Some(Feed::NoEvents)).boxed()
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        ready(true).boxed()
    }
}

type Serve = Box<dyn Fn(actix_http::Request) -> LocalBoxFuture<'static, ServiceResponse>>;

struct Api {
    system: SystemRunner,
    serve: Serve,
    cluster: Arc<Cluster>,
}

impl Api {
    fn new() -> Self {
        let variables =
            [("GATEWAY__NAME", "test"), ("CLUSTER__SEEDS", "127.0.0.1:1"), ("CLUSTER__SECRET_FILE", "none")];
        let variables = variables.map(|(name, value)| (format!("LOCKSTEP__{name}"), value.to_owned()));
        let settings = Settings::from_layers(None, Role::Gateway, variables).expect("settings");
        let cluster = Arc::<Cluster>::default();
        let api = site(cluster.clone(), &settings);
        let system = actix_rt::System::new();
        let app = App::new().app_data(web::Data::new(api)).configure(configure);
        let service = Rc::new(system.block_on(init_service(app)));
        let serve = move |request| {
            let service = service.clone();
            async move { service.call(request).await.expect("every error is an answer") }.boxed_local()
        };
        Self { system, serve: Box::new(serve), cluster }
    }
}

/// The API's response to one request.
#[derive(Debug)]
pub struct Reply {
    /// The HTTP status.
    pub status: u16,
    /// The body.
    pub body: Value,
    /// The calls that reached the cluster.
    pub calls: Vec<ClientRequest>,
}

/// Sends a request.
///
/// # Panics
/// If a refusal is not a 4xx with a known error code, or if a refused request reached the cluster.
pub fn call(request: TestRequest) -> Reply {
    thread_local! {
        // Never dropped: the framework keeps thread-local values too, which may be gone by then.
        static API: ManuallyDrop<Api> = ManuallyDrop::new(Api::new());
    }
    API.with(|api| {
        api.cluster.0.lock().expect("no panic").clear();
        let answered = (api.serve)(request.to_request());
        let (status, kind, bytes) = api.system.block_on(async move {
            let response = answered.await;
            let kind = response.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).map(str::to_owned);
            let status = response.status().as_u16();
            let bytes = to_bytes(response.into_body()).await;
            (status, kind.unwrap_or_default(), bytes.ok().unwrap_or_default())
        });
        let body = serde_json::from_slice(&bytes).unwrap_or_else(|error| panic!("{status} {bytes:?}: {error}"));
        let reply = Reply { status, body, calls: api.cluster.0.lock().expect("no panic").clone() };
        if status >= 300 {
            assert!((400..500).contains(&status) && kind == PROBLEM_JSON, "{kind} {reply:?}");
            assert!(CODES.iter().any(|code| reply.body["code"] == *code), "{reply:?}");
            assert!(reply.calls.is_empty(), "{reply:?}");
        }
        reply
    })
}

/// Encodes every byte for a query string.
pub fn percent_encoded(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("%{byte:02x}")).collect()
}
