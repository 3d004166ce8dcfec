//! Waits until all replicas serve, and finds the primary. `run.sh` uses this to await a cluster and to choose the
//! process to kill.

use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::Value;

use crate::args::{Cluster, Target};
use crate::{http, lockstep};

/// The timeout for the whole cluster to serve. Lockstep's highest node asks to take over only every 30 s, and one
/// request may fail.
const LIMIT: Duration = Duration::from_secs(100);
/// The pause between two probes.
const PAUSE: Duration = Duration::from_millis(100);
/// The timeout of one probe.
const ANSWER: Duration = Duration::from_secs(2);

/// Prints the primary's position in `at`, counted from 1. For Lockstep, `at` lists gateways, and the node id is
/// printed.
pub async fn print(target: Target, cluster: &Cluster) -> Result<()> {
    let limit = Instant::now() + LIMIT;
    loop {
        let found = tokio::time::timeout(ANSWER, find(target, cluster)).await.context("no answer in time").flatten();
        match found {
            Ok(position) => {
                println!("{position}");
                return Ok(());
            }
            Err(error) if Instant::now() > limit => bail!("{target:?} does not serve: {error:#}"),
            Err(_) => tokio::time::sleep(PAUSE).await,
        }
    }
}

async fn find(target: Target, cluster: &Cluster) -> Result<u64> {
    match target {
        Target::Lockstep | Target::Unkept | Target::Sockets => find_lockstep(cluster).await,
        Target::Etcd => find_etcd(&cluster.at).await,
        Target::Postgres => bail!("{target:?} has a fixed primary"),
    }
}

/// Succeeds if every gateway sees three replicas, and the highest is the primary.
async fn find_lockstep(Cluster { at, team }: &Cluster) -> Result<u64> {
    let token = lockstep::tokens(team)?.pop().unwrap_or_default();
    let mut primary = 0;
    for at in at {
        let cluster = http::ask(at, &http::request("GET", "/v1/cluster", &token, "")).await?;
        let replicas = cluster["view"]["replicas"].as_array().context("no replicas")?;
        ensure!(replicas.len() == 3, "{} replicas", replicas.len());
        primary = cluster["view"]["primary"].as_u64().context("no primary")?;
        let highest = replicas.iter().filter_map(Value::as_u64).max();
        ensure!(highest == Some(primary), "the highest node has not taken over yet: {}", cluster["view"]);
    }
    Ok(primary)
}

/// Succeeds if all members agree on the primary and on the applied index.
async fn find_etcd(at: &[String]) -> Result<u64> {
    let mut states: Vec<Value> = Vec::new();
    for at in at {
        states.push(http::ask(at, &http::request("POST", "/v3/maintenance/status", "", "{}")).await?);
    }
    let same = |key: &str| states.iter().all(|state| state[key].is_string() && state[key] == states[0][key]);
    ensure!(same("leader") && same("raftAppliedIndex"), "they do not agree yet");
    let position = states.iter().position(|state| state["header"]["member_id"] == state["leader"]);
    Ok(position.context("it is none of them")? as u64 + 1)
}
