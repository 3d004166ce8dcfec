//! Complete runs of `bench` against an in-memory cluster that can lie about its messages.
//!
//! The HTTP layer is that of the real gateway. An honest cluster must pass, and each lie must fail the run.

use futures_util::FutureExt;
use futures_util::future::{BoxFuture, ready};
use lockstep::gateway::site;
use lockstep::settings::{Role, Settings};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_chat::{
    Action, Channel, ChannelName, CreateChannel, Found, Message, Outcome, Page, Post, Query, ReadChannel, ReadHistory,
    ReadMessage, Star, Text, Unstar, UserName,
};
use lockstep_client::Gateway;
use lockstep_gateway::server::listener::serve;
use lockstep_lab::bench::{Mix, Plan, Report, Work, measure};
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Index, Timestamp, ViewNumber};
use lockstep_protocol::operation::{Answer, Operation, OperationError, Receipt};
use lockstep_protocol::page::Messages;
use std::net::TcpListener;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

/// A fault of the fake cluster. Faults of posts hit every tenth message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lie {
    None,
    Lose,
    Double,
    /// The message swaps its place and id with the previous one.
    Swap,
    /// The last character changes.
    Change,
    /// The post gets a 503, but is stored.
    Refuse,
    /// A removed star stays.
    Star,
    /// Reads of the newest messages omit the latest one.
    Stale,
}

const RECEIPT: Receipt = Receipt { view: ViewNumber(1), index: Index(1), copies: 1 };

#[derive(Default)]
struct Held {
    posted: u64,
    messages: Vec<Message>,
}

#[derive(Clone)]
struct Liar {
    lie: Lie,
    /// How long each answer takes.
    delay: Duration,
    held: Arc<Mutex<Held>>,
}

impl Liar {
    fn write(&self, Operation { owner, action, .. }: Operation) -> Answer {
        let mut held = self.held.lock().unwrap_or_else(PoisonError::into_inner);
        let Held { posted, messages } = &mut *held;
        let outcome = match action {
            Action::Post(Post { channel, text, .. }) => {
                *posted += 1;
                let id = Timestamp(*posted * 2);
                let message = Message { id, channel, user: owner.user, text, starred_by: Vec::new() };
                messages.push(message.clone());
                let is_lied_about = posted.is_multiple_of(10);
                if is_lied_about && self.lie == Lie::Refuse {
                    return Answer::Failed(OperationError::Overloaded);
                }
                if is_lied_about {
                    lie(self.lie, messages);
                }
                Outcome::Message(message)
            }
            Action::Star(Star { id }) => Outcome::Message(star(messages, id, &owner.user, true)),
            Action::Unstar(Unstar { id }) => Outcome::Message(star(messages, id, &owner.user, self.lie == Lie::Star)),
            Action::CreateChannel(CreateChannel { channel }) => {
                Outcome::Channel { channel: created(channel), created: true }
            }
            other => panic!("the load has no {:?}", other),
        };
        Answer::Written(outcome, RECEIPT)
    }

    fn read(&self, query: Query) -> Answer {
        if let Query::PageUnlessKnown(read) = query {
            return self.read((*read.query).into());
        }

        let messages = &self.held.lock().unwrap_or_else(PoisonError::into_inner).messages;
        let found = match query {
            Query::History(ReadHistory { channel, page }) => history(messages, &channel, page, self.lie == Lie::Stale),
            Query::Message(ReadMessage { id }) => match messages.iter().find(|message| message.id == id) {
                Some(message) => Found::Message(message.clone()),
                None => return Answer::Failed(OperationError::MessageNotFound { id }),
            },
            Query::Channel(ReadChannel { channel }) => Found::Channel(created(channel)),
            Query::StarsOf(_) => Found::MessagesAcrossChannels { messages: Vec::new(), has_more: false },
            Query::Stars(_) | Query::Channels(_) => Found::Channels { channels: Vec::new(), has_more: false },
            other => panic!("the load has no {other:?}"),
        };
        Answer::Read(found, RECEIPT)
    }
}

fn created(name: ChannelName) -> Channel {
    Channel { name, created_at: Timestamp(1), created_by: UserName::new("x").expect("a name") }
}

fn lie(lie: Lie, messages: &mut Vec<Message>) {
    let last = messages.len() - 1;
    match lie {
        Lie::Lose => drop(messages.pop()),
        Lie::Double => {
            let mut again = messages[last].clone();
            again.id = Timestamp(again.id.0 + 1);
            messages.push(again);
        }
        Lie::Swap => {
            messages.swap(last - 1, last);
            let (one, other) = (messages[last - 1].id, messages[last].id);
            (messages[last - 1].id, messages[last].id) = (other, one);
        }
        Lie::Change => {
            let mut text = messages[last].text.as_str().to_owned();
            let end = text.pop();
            text.push(if end == Some('x') { 'y' } else { 'x' });
            messages[last].text = Text::new(&text).expect("a text");
        }
        Lie::None | Lie::Refuse | Lie::Star | Lie::Stale => {}
    }
}

/// Adds or removes the star, and returns the message.
fn star(messages: &mut [Message], id: Timestamp, user: &UserName, star: bool) -> Message {
    let message = messages.iter_mut().find(|message| message.id == id).expect("only what is there is starred here");
    message.starred_by.retain(|by| by != user);
    message.starred_by.extend(star.then(|| user.clone()));
    message.clone()
}

fn history(messages: &[Message], channel: &ChannelName, page: Page, is_stale: bool) -> Found {
    let shown = |message: &&Message| {
        message.channel == *channel
            && page.after.is_none_or(|after| message.id > after)
            && page.before.is_none_or(|before| message.id < before)
    };
    let mut found: Vec<_> = messages.iter().filter(shown).cloned().collect();
    if !page.ascending {
        found.reverse();
        found.drain(..usize::from(is_stale && !found.is_empty()));
    }
    let has_more = found.len() > page.limit as usize;
    found.truncate(page.limit as usize);
    Found::Messages { messages: Messages::of(channel.clone(), &found), has_more }
}

impl GatewayHandle for Liar {
    fn call(&self, call: ClientRequest) -> BoxFuture<'static, Answer> {
        let answer = match call {
            ClientRequest::Write(operation) | ClientRequest::ProvenWrite(_, operation) => self.write(operation),
            ClientRequest::Read(query) => self.read(query),
            ClientRequest::Operator(_) => unreachable!("no bench asks for that"),
        };
        let delay = self.delay;
        async move {
            tokio::time::sleep(delay).await;
            answer
        }
        .boxed()
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        ready(ClusterReport::default()).boxed()
    }

    fn view_changes(&self, _: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        ready(None).boxed()
    }

    fn feed(&self, _: Consumer, _: Option<Position>, _: Duration) -> BoxFuture<'static, Option<Feed>> {
        ready(None).boxed()
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        ready(true).boxed()
    }
}

fn gateway(liar: Liar) -> Gateway {
    let variables = [("GATEWAY__NAME", "test"), ("CLUSTER__SEEDS", "127.0.0.1:1"), ("CLUSTER__SECRET_FILE", "none")];
    let variables = variables.map(|(name, value)| (format!("LOCKSTEP__{name}"), value.to_owned()));
    let settings = Settings::from_layers(None, Role::Gateway, variables).expect("settings");
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("its address");
    drop(serve(listener, site(Arc::new(liar), &settings), None, || {}).expect("it serves"));
    Gateway::parse(&address.to_string()).expect("an address")
}

/// A load on two gateways over one liar: 300 operations are due, however fast it is.
fn plan(liar: Liar, mix: &str) -> Plan {
    Plan {
        follow: 0,
        follow_elsewhere: 0,
        sockets: 0,
        work: Work::Mixed,
        mix: Mix::parse(mix).expect("a mix"),
        clients: 3,
        rate: Some(1_000.0),
        lasts: Duration::from_millis(300),
        warm_up: Duration::ZERO,
        size: 64,
        channels: 2,
        preload: 9,
        gateways: vec![gateway(liar.clone()), gateway(liar)],
        user: "bench".to_owned(),
        tokens: Vec::new(),
        processes: Vec::new(),
    }
}

async fn run(lie: Lie, mix: &str) -> Report {
    let liar = Liar { lie, delay: Duration::ZERO, held: Arc::default() };
    measure(&plan(liar, mix)).await.expect("it runs to its end")
}

const EVERYTHING: &str = "post=3,history=1,message=1,star=1";

#[actix_rt::test]
async fn an_honest_cluster_is_let_pass_and_all_is_counted() {
    let report = run(Lie::None, EVERYTHING).await;
    assert_eq!((report.verified.failure(), report.verified.violations), (None, 0), "{report}");
    assert_eq!((report.errors.len(), report.reconnects), (0, 0), "{report}");
    let line = |kind: &str| report.lines.iter().find(|line| line.kind == kind).expect("a line").operations;
    let unsent = report.schedule.as_ref().map_or(0, |schedule| schedule.unsent);
    assert_eq!(line("all") + unsent, 300, "{report}");
    assert_eq!(line("post") + line("history") + line("message") + line("star"), line("all"));
    let posts = line("post") + 9;
    assert_eq!(report.verified.posts.acknowledged, posts);
    for read in &report.verified.read_back {
        assert_eq!(read.messages as u64, posts, "{report}");
    }
}

/// Asserts that the run fails, and that its report contains each text in `said`.
async fn is_found(lie: Lie, mix: &str, said: &[&str]) {
    let report = run(lie, mix).await;
    let told = report.verified.told.join("\n");
    assert!(report.verified.failure().is_some(), "{lie:?} was let pass: {report}");
    for text in said {
        assert!(told.contains(text), "{lie:?}: {text:?} is not in\n{told}");
    }
}

#[actix_rt::test]
async fn s1_a_cluster_that_loses_posts_fails_the_run() {
    is_found(Lie::Lose, "post=1", &["and is not there"]).await;
}

#[actix_rt::test]
async fn s3_a_cluster_that_doubles_posts_fails_the_run() {
    is_found(Lie::Double, "post=1", &["is there twice"]).await;
}

#[actix_rt::test]
async fn s2_a_cluster_that_reorders_posts_fails_the_run() {
    is_found(Lie::Swap, "post=1", &["and is there as"]).await;
}

#[actix_rt::test]
async fn a_cluster_that_changes_texts_fails_the_run() {
    is_found(Lie::Change, "post=1", &["has not the text of"]).await;
}

#[actix_rt::test]
async fn s4_a_cluster_that_does_what_it_refused_fails_the_run() {
    is_found(Lie::Refuse, "post=1", &["was refused and is there"]).await;
}

#[actix_rt::test]
async fn a_cluster_that_keeps_stars_that_were_taken_back_fails_the_run() {
    is_found(Lie::Star, "star=1", &["who gave none or took it back"]).await;
}

#[actix_rt::test]
async fn s2_a_cluster_that_hides_its_newest_message_fails_the_run() {
    is_found(Lie::Stale, "history=1", &["were acknowledged"]).await;
}

#[actix_rt::test]
async fn the_wait_for_a_slow_cluster_counts_as_latency() {
    let liar = Liar { lie: Lie::None, delay: Duration::from_millis(20), held: Arc::default() };
    let open = Plan { clients: 1, rate: Some(200.0), ..plan(liar.clone(), "message=1") };
    let report = measure(&open).await.expect("it runs to its end");
    // 60 are due in 0.3 s, and take 1.2 s one after the other: the last one waited for most of that.
    assert!(report.lines[0].max_us > 600_000, "{report}");
    let closed = Plan { rate: None, ..open };
    let report = measure(&closed).await.expect("it runs to its end");
    assert!(report.lines[0].p50_us >= 20_000 && report.schedule.is_none(), "{report}");
}
