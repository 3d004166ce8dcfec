//! A gateway over a fake cluster. Requests are raw bytes, so that a test can also send invalid HTTP.

use actix_web::web;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use lockstep::gateway::{client_api, mount, with_metrics};
use lockstep::metrics::sources::Sources;
use lockstep::settings::{Role, Settings};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_chat::{
    Action, Channel, ChannelKey, ChannelName, Found, Message, Outcome, Query, SignInState, Text, Token, UserName,
};
use lockstep_gateway::server::listener::{ClientServer, serve};
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Page, Position};
use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};
use lockstep_protocol::operation::{Answer, Operation, Receipt};
use lockstep_protocol::page::Messages;
use serde_json::Value;
use std::collections::{BTreeMap, VecDeque};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

pub const ID: Timestamp = Timestamp(1_700_000_000_000_123);
pub const RECEIPT: Receipt = Receipt { view: ViewNumber(7), index: Index(42), copies: 3 };
pub const READ_RECEIPT: Receipt = Receipt { view: ViewNumber(7), index: Index(42), copies: 0 };

/// A cluster that gives prepared answers, and remembers what it was asked.
#[derive(Default)]
pub struct Fake {
    pub answers: Mutex<VecDeque<Answer>>,
    pub calls: Mutex<Vec<ClientRequest>>,
    pub report: Mutex<ClusterReport>,
    pub is_report_asked: Mutex<bool>,
    pub ready: Mutex<bool>,
    pub changes: Mutex<Option<Vec<Change>>>,
    pub feeds: Mutex<VecDeque<Feed>>,
    /// The answer to one fetch of a client that is behind the buffer.
    pub older_feed: Mutex<Option<Feed>>,
    pub has_accounts: Mutex<bool>,
    pub refuses_access: Mutex<bool>,
    /// If this is set, every secret stands for this token, and records of its use succeed.
    pub token: Mutex<Option<Token>>,
    pub sign_in: Mutex<SignInState>,
    pub session_start: Mutex<Option<Timestamp>>,
    /// Prepared answers wait while a test holds this lock.
    pub gate: Arc<tokio::sync::Mutex<()>>,
}

impl GatewayHandle for Fake {
    /// Answers the gateway's own small reads by itself, so that tests need not prepare these answers.
    fn call(&self, call: ClientRequest) -> BoxFuture<'static, Answer> {
        if let ClientRequest::Read(query) = &call
            && let Query::Access(_) = query.split().1
        {
            if *self.refuses_access.lock().expect("a flag") {
                return async { Answer::Failed(lockstep_chat::Refusal::Unauthenticated.into()) }.boxed();
            }

            let has_accounts = *self.has_accounts.lock().expect("access");
            let found = Found::Access { has_accounts, account: None };
            let receipt = Receipt { index: Index(u64::MAX), ..READ_RECEIPT };
            return async move { Answer::Read(found, receipt) }.boxed();
        }
        let own = match &call {
            ClientRequest::Read(Query::TeamName(_)) => Some(Found::TeamName(None)),
            ClientRequest::Read(query) if matches!(query.split().1, Query::SignIn(_)) => {
                Some(Found::SignIn(self.sign_in.lock().expect("a state").clone().into()))
            }
            ClientRequest::Read(query) if matches!(query.split().1, Query::HasOnCall(_)) => Some(Found::Flag(false)),
            ClientRequest::Read(Query::SessionStart(_)) => {
                Some(Found::SessionStart(self.session_start.lock().expect("a time").expect("the test has set it")))
            }
            ClientRequest::Read(Query::ChannelKey(read)) => {
                Some(Found::ChannelKey(ChannelKey { key: read.name.clone(), since: None }))
            }
            _ => None,
        };
        if let Some(found) = own {
            return async move { Answer::Read(found, READ_RECEIPT) }.boxed();
        }
        let token = self.token.lock().expect("token").clone();
        if let (ClientRequest::Read(Query::Token(_)), Some(token)) = (&call, token.clone()) {
            return async move { Answer::Read(Found::Token(token), READ_RECEIPT) }.boxed();
        }
        let is_use = call.operation().is_some_and(|operation| matches!(operation.action, Action::RecordTokenUse(_)));
        self.calls.lock().expect("calls").push(call);
        let recorded = (is_use && token.is_some()).then_some(Answer::Written(Outcome::Done(ID), RECEIPT));
        let answer = recorded.or_else(|| self.answers.lock().expect("answers").pop_front());
        self.gate.clone().lock_owned().map(|_| answer.expect("the test expected no call")).boxed()
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        *self.is_report_asked.lock().expect("a flag") = true;
        let report = self.report.lock().expect("report").clone();
        async move { report }.boxed()
    }

    fn view_changes(&self, limit: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        let mut changes = self.changes.lock().expect("changes").clone();
        if let Some(changes) = &mut changes {
            changes.drain(..changes.len().saturating_sub(limit));
        }
        async move { changes }.boxed()
    }

    /// Takes the next prepared feed; without one, nothing happens for a while.
    fn feed(&self, _: Consumer, after: Option<Position>, wait: Duration) -> BoxFuture<'static, Option<Feed>> {
        if let Some(feed) = self.older_feed.lock().expect("feed").take_if(|_| wait.is_zero()) {
            return self.gate.clone().lock_owned().map(|_| Some(feed)).boxed();
        }
        let feed = self.feeds.lock().expect("feeds").pop_front();
        let nothing = after.map(|through| Feed::Page(Page { events: Vec::new(), views: Vec::new(), through }));
        async move {
            if feed.is_none() {
                tokio::time::sleep(wait.min(Duration::from_millis(20))).await;
            }
            feed.or(nothing)
        }
        .boxed()
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        let ready = *self.ready.lock().expect("ready");
        async move { ready }.boxed()
    }
}

/// The default settings of a gateway, with these variables.
pub fn settings(variables: &[(&str, &str)]) -> Settings {
    let mut all = vec![
        ("LOCKSTEP__GATEWAY__NAME".to_owned(), "test".to_owned()),
        ("LOCKSTEP__CLUSTER__SEEDS".to_owned(), "127.0.0.1:1".to_owned()),
        ("LOCKSTEP__CLUSTER__SECRET_FILE".to_owned(), "none".to_owned()),
    ];
    all.extend(variables.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())));
    Settings::from_layers(None, Role::Gateway, all).expect("settings")
}

/// A gateway on a port of the loopback.
pub struct Server {
    pub fake: Arc<Fake>,
    pub api: web::Data<ClientApi>,
    pub address: SocketAddr,
    pub port: ClientServer,
}

#[derive(Debug)]
pub struct Reply {
    pub status: u16,
    pub headers: BTreeMap<String, String>,
    /// The body as it came.
    pub text: String,
    /// Null if the body is not JSON.
    pub body: Value,
}

impl Server {
    pub fn start() -> Self {
        Self::with(&[])
    }

    pub fn with(variables: &[(&str, &str)]) -> Self {
        let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a free port");
        let address = listener.local_addr().expect("its address");
        let settings = settings(variables);
        let fake = Arc::new(Fake::default());
        let site = mount(client_api(fake.clone(), &settings, settings.outgoing().expect("options")));
        let api = site.api.clone();

        let (site, _) = with_metrics(site, Arc::default(), Sources::default());
        let port = serve(listener, site, None, || {}).expect("serves");
        Self { fake, api, address, port }
    }

    pub fn will_answer(&self, answer: Answer) -> &Self {
        self.fake.answers.lock().expect("answers").push_back(answer);
        self
    }

    pub fn calls(&self) -> Vec<ClientRequest> {
        self.fake.calls.lock().expect("calls").clone()
    }

    /// Sends the bytes and reads until the connection closes. The write may fail: the server may have closed already.
    pub async fn raw(&self, bytes: &[u8]) -> Reply {
        let mut stream = TcpStream::connect(self.address).await.expect("connects");
        let _ = stream.write_all(bytes).await;
        Self::reply(&mut stream).await
    }

    pub async fn reply(stream: &mut TcpStream) -> Reply {
        let mut bytes = Vec::new();
        let read = stream.read_to_end(&mut bytes);
        let _ = tokio::time::timeout(Duration::from_secs(20), read).await.expect("an answer within 20 s");
        let text = String::from_utf8_lossy(&bytes).into_owned();
        let (head, body) = text.split_once("\r\n\r\n").unwrap_or_else(|| panic!("no answer but {text:?}"));
        let mut lines = head.lines();
        let status = lines.next().and_then(|line| line.split(' ').nth(1)).expect("a status line");
        let header = |line: &str| line.split_once(": ").map(|(name, value)| (name.to_lowercase(), value.to_owned()));
        Reply {
            status: status.parse().expect("a status"),
            headers: lines.filter_map(header).collect(),
            text: body.to_owned(),
            body: serde_json::from_str(body).unwrap_or(Value::Null),
        }
    }

    pub async fn send(&self, method: &str, path: &str, headers: &[(&str, &str)], body: &[u8]) -> Reply {
        let mut request = format!("{method} {path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n");
        for (name, value) in headers {
            request += &format!("{name}: {value}\r\n");
        }
        let mut request = (request + &format!("Content-Length: {}\r\n\r\n", body.len())).into_bytes();
        request.extend_from_slice(body);
        self.raw(&request).await
    }

    pub async fn get(&self, path: &str) -> Reply {
        self.send("GET", path, &[], b"").await
    }

    pub async fn post(&self, body: &[u8]) -> Reply {
        let json = [("Content-Type", "application/json")];
        self.send("POST", "/v1/channels/general/messages", &json, body).await
    }
}

impl Reply {
    pub fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", String::as_str)
    }

    #[track_caller]
    pub fn is_problem(&self, status: u16, code: &str) -> &Self {
        assert_eq!((self.status, self.body["code"].as_str()), (status, Some(code)), "{self:?}");
        assert_eq!(self.header("content-type"), "application/problem+json");
        assert_eq!(self.body["status"], status);
        for field in ["type", "title", "detail"] {
            assert!(self.body[field].as_str().is_some_and(|text| !text.is_empty()), "{field} of {self:?}");
        }
        self
    }

    #[track_caller]
    pub fn names_field(&self, field: &str) {
        assert_eq!(self.body["field"], field, "{self:?}");
    }
}

pub fn channel_name() -> ChannelName {
    ChannelName::new("general").expect("a name")
}

pub fn stored(id: Timestamp, text: &str) -> Message {
    let user = |name| UserName::new(name).expect("a name");
    let text = Text::new(text).expect("a text");
    Message { id, channel: channel_name(), user: user("ada"), text, starred_by: vec![user("grace")] }
}

pub fn page(messages: &[Message]) -> Messages {
    Messages::of(channel_name(), messages)
}

pub fn written() -> Answer {
    Answer::Written(Outcome::Message(stored(ID, "Hello, <b>world</b> \u{1F44B}")), RECEIPT)
}

pub fn stored_channel() -> Channel {
    Channel { name: channel_name(), created_at: ID, created_by: UserName::new("ada").expect("a name") }
}

pub fn operation(call: &ClientRequest) -> &Operation {
    call.operation().unwrap_or_else(|| panic!("{call:?} is no write"))
}
