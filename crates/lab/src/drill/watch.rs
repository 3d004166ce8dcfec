//! Polls the gateways for the state of the cluster, and records each new view. The checker does not rely on this data.

use lockstep_client::{Change, Client, Cluster, Gateway};
use std::cell::RefCell;
use std::rc::Rc;
use std::time::{Duration, Instant};

/// How long a gateway may take to answer.
const TIMEOUT: Duration = Duration::from_secs(3);
/// The polling interval.
const LOOK: Duration = Duration::from_millis(100);

/// The state of the cluster at one moment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Seen {
    pub view: u64,
    pub primary: u32,
    /// Its data nodes, by id.
    pub replicas: Vec<u32>,
    pub witnesses: usize,
    /// Whether its primary serves.
    pub serves: bool,
    /// The applied index of each data node that answered.
    pub applied: Vec<u64>,
}

impl Seen {
    /// Reads `GET /v1/cluster`.
    fn read(cluster: Cluster) -> Option<Self> {
        let Cluster { view, nodes } = cluster;
        let view = view?;
        let mut replicas = view.replicas;
        replicas.sort_unstable();
        Some(Self {
            view: view.number,
            primary: view.primary,
            replicas,
            witnesses: view.witnesses.len(),
            serves: nodes.iter().any(|node| node.state == "primary" && node.id == view.primary),
            applied: nodes.iter().filter_map(|node| node.applied).collect(),
        })
    }
}

pub struct Watch {
    /// One for each gateway.
    clients: Vec<Client>,
    /// Views, and when each was seen first.
    views: RefCell<Vec<(Instant, Seen)>>,
}

impl Watch {
    /// Asks these gateways in turn.
    pub fn new(gateways: Vec<Gateway>) -> Self {
        Self::through(gateways.into_iter().map(|gateway| Client::of(vec![gateway])).collect())
    }

    /// Asks through these clients in turn, each of one gateway.
    pub fn through(clients: Vec<Client>) -> Self {
        let clients = clients.into_iter().map(|client| client.asking_once(TIMEOUT)).collect();
        Self { clients, views: RefCell::default() }
    }

    /// The state from the first gateway that answers.
    pub async fn look(&self) -> Option<Seen> {
        for client in &self.clients {
            if let Some(seen) = client.cluster().await.ok().and_then(Seen::read) {
                self.keep(&seen);
                return Some(seen);
            }
        }
        None
    }

    fn keep(&self, seen: &Seen) {
        let mut views = self.views.borrow_mut();
        if views.last().is_none_or(|(_, last)| last.view < seen.view) {
            views.push((Instant::now(), seen.clone()));
        }
    }

    pub fn views(&self) -> Vec<(Instant, Seen)> {
        self.views.borrow().clone()
    }

    /// Polls until `is_so` holds. Returns the time taken, or `None` on timeout.
    pub async fn wait_until(&self, limit: Duration, is_so: impl Fn(&Seen) -> bool) -> Option<Duration> {
        let begun = Instant::now();
        loop {
            if self.look().await.is_some_and(|seen| is_so(&seen)) {
                return Some(begun.elapsed());
            }
            if begun.elapsed() > limit {
                return None;
            }
            tokio::time::sleep(LOOK).await;
        }
    }

    /// Polls forever, so that no view is missed.
    pub async fn run(self: Rc<Self>) {
        loop {
            self.look().await;
            tokio::time::sleep(LOOK * 2).await;
        }
    }

    /// Why views changed, as the cluster tells it.
    pub async fn changes(&self) -> Vec<Change> {
        for client in &self.clients {
            if let Ok(told) = client.changes(1_000).await {
                return told.changes;
            }
        }
        Vec::new()
    }

    /// Returns whether the channel exists now.
    pub async fn create_channel(&self, name: &str) -> bool {
        for client in &self.clients {
            if client.create_channel(name).await.is_ok() {
                return true;
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_state_is_read_and_serves_once_its_primary_says_so() {
        let read = |cluster: &serde_json::Value| {
            Seen::read(serde_json::from_value(cluster.clone()).expect("the state of a cluster"))
        };
        let mut cluster = serde_json::json!({
            "view": {"number": 7, "primary": 3, "replicas": [3, 1], "witnesses": ["gateway-1"]},
            "nodes": [{"id": 3, "state": "primary", "applied": 12}, {"id": 1, "state": "replica", "applied": 11},
                {"id": 2, "state": "offline", "applied": null}]});
        let expected =
            Seen { view: 7, primary: 3, replicas: vec![1, 3], witnesses: 1, serves: true, applied: vec![12, 11] };
        assert_eq!(read(&cluster), Some(expected));
        cluster["nodes"][0]["state"] = "replica".into();
        assert_eq!(read(&cluster).map(|seen| seen.serves), Some(false));
        assert_eq!(read(&serde_json::json!({"view": null, "nodes": []})), None);
    }
}
