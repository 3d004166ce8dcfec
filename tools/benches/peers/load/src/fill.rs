//! Fills a channel with messages for the read benchmarks.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::Result;

use crate::args::{Target, Work};
use crate::work::Client as _;
use crate::{etcd, lockstep, postgres};

/// The number of concurrent clients that fill Lockstep with ordinary posts.
const FILLERS: usize = 256;

pub async fn fill(target: Target, count: u64, at: &[String]) -> Result<()> {
    match target {
        Target::Lockstep | Target::Sockets => fill_lockstep(at, count).await,
        Target::Etcd => etcd::fill(at, count).await,
        Target::Postgres => postgres::fill(at, count).await,
    }
}

async fn fill_lockstep(at: &[String], count: u64) -> Result<()> {
    let taken = Arc::new(AtomicU64::new(0));
    let mut tasks = Vec::new();
    for mut client in lockstep::connect_fillers(at, FILLERS).await? {
        let taken = taken.clone();
        tasks.push(tokio::spawn(async move {
            while taken.fetch_add(1, Ordering::Relaxed) < count {
                client.call(Work::Post).await?;
            }
            anyhow::Ok(())
        }));
    }
    for task in tasks {
        task.await??;
    }
    Ok(())
}
