//! Two real gateways and their primary. They share one thread without the pages, because allocations count by thread.
//!
//! No job runs, no signal is relayed, and a feed without news waits for ever. So idle servers read nothing.

use super::figures::Counts;
use super::primary::Primary;
use crate::api::fake::settings;
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use lockstep::gateway::{client_api, mount};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_client::Gateway;
use lockstep_gateway::server::listener::serve_on_this_thread;
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::Index;
use lockstep_protocol::operation::Answer;
use std::future::ready;
use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::timeout;

const GATEWAYS: usize = 2;
const TIMEOUT: Duration = Duration::from_secs(30);

/// The cluster, as one gateway sees it.
struct Link {
    primary: Primary,
    /// The gateway has the events up to this entry.
    heard: watch::Sender<Index>,
}

impl GatewayHandle for Link {
    fn call(&self, request: ClientRequest) -> BoxFuture<'static, Answer> {
        ready(self.primary.call(request)).boxed()
    }

    fn feed(&self, consumer: Consumer, after: Option<Position>, wait: Duration) -> BoxFuture<'static, Option<Feed>> {
        let primary = self.primary.clone();
        let heard = self.heard.clone();
        Box::pin(async move {
            if let Some(Position { index, event: None, .. }) = after
                && !wait.is_zero()
            {
                heard.send_replace(index);
                reach(primary.applied(), index.next()).await;
            }
            Some(primary.feed(&consumer, after))
        })
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        ready(ClusterReport::default()).boxed()
    }

    fn view_changes(&self, _: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        ready(None).boxed()
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        ready(true).boxed()
    }
}

async fn reach(mut progress: watch::Receiver<Index>, entry: Index) {
    progress.wait_for(|index| *index >= entry).await.expect("the servers run");
}

/// Serves until `marks` closes. Each mark gets the counts since the one before it.
fn run(
    primary: &Primary,
    ports: Vec<(TcpListener, Link)>,
    mut marks: mpsc::UnboundedReceiver<oneshot::Sender<Counts>>,
) {
    let system = actix_rt::System::new();
    system.block_on(async {
        let settings = settings(&[]);
        for (listener, link) in ports {
            let api = client_api(Arc::new(link), &settings, settings.outgoing().expect("options"));
            serve_on_this_thread(listener, mount(api)).expect("serves");
        }
    });

    loop {
        let mut mark = None;
        let allocations = allocation_counter::measure(|| mark = system.block_on(marks.recv())).count_total;
        let Some(mark) = mark else { return };
        mark.send(Counts { allocations, ..primary.take_counts() }).expect("the test waits");
    }
}

/// Dropping this ends the thread.
pub struct Servers {
    pub primary: Primary,
    pub gateways: Vec<Gateway>,
    heard: Vec<watch::Receiver<Index>>,
    marks: mpsc::UnboundedSender<oneshot::Sender<Counts>>,
}

impl Servers {
    pub fn start() -> Self {
        let primary = Primary::start();
        let (marks, receiver) = mpsc::unbounded_channel();
        let mut servers = Self { primary: primary.clone(), gateways: Vec::new(), heard: Vec::new(), marks };

        let mut ports = Vec::new();
        for _ in 0..GATEWAYS {
            let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
            let address = listener.local_addr().expect("its address");
            servers.gateways.push(Gateway::parse(&format!("http://{address}")).expect("an address"));

            let link = Link { primary: primary.clone(), heard: watch::Sender::default() };
            servers.heard.push(link.heard.subscribe());
            ports.push((listener, link));
        }

        std::thread::spawn(move || run(&primary, ports, receiver));
        servers
    }

    /// Each gateway must have had a stream before, or it follows no feed.
    pub async fn count(&self, work: impl Future<Output = ()>) -> Counts {
        self.mark().await;
        work.await;
        self.mark().await
    }

    /// For work that causes one write, perhaps after its own end. Returns when the gateways have heard of that write.
    pub async fn with_write(&self, work: impl Future<Output = ()>) {
        let entry = self.applied().next();
        work.await;
        self.until_heard(entry).await;
    }

    fn applied(&self) -> Index {
        *self.primary.applied().borrow()
    }

    async fn until_heard(&self, entry: Index) {
        for heard in &self.heard {
            timeout(TIMEOUT, reach(heard.clone(), entry)).await.expect("each gateway hears of the expected write");
        }
    }

    async fn mark(&self) -> Counts {
        self.until_heard(self.applied()).await;

        let (mark, counts) = oneshot::channel();
        self.marks.send(mark).expect("the servers run");
        counts.await.expect("the servers run")
    }
}
