//! etcd: gRPC, keys that sort the newest first, linearizable reads (its default).
//!
//! Message keys count down, because any order other than by key makes etcd read the whole range. etcd also counts all
//! keys of a range for every answer, so an open range gets slower with every message. The range therefore ends at the
//! 100th message that the client already knows. Newer messages sort first, so the limit still gives the newest 100.

use std::time::UNIX_EPOCH;

use anyhow::{Result, bail, ensure};
use etcd_client::{Compare, CompareOp, GetOptions, KvClient, Txn, TxnOp};

use crate::args::{Cluster, Work};
use crate::work::{Client, PAGE, Team, Texts};

/// All clients share these connections. Fewer are slower, and more are not faster.
pub const CONNECTIONS_MAX: usize = 16;
/// Writes of one transaction while filling; etcd takes up to 128.
const FILL_BATCH: u64 = 100;

pub struct EtcdClient {
    kv: KvClient,
    person: usize,
    team: Team,
    texts: Texts,
}

async fn open(at: &str) -> Result<KvClient> {
    Ok(etcd_client::Client::connect([format!("http://{at}")], None).await?.kv_client())
}

pub async fn connect(Cluster { at, team }: &Cluster, count: usize, connections: usize) -> Result<Vec<EtcdClient>> {
    let mut shared = Vec::new();
    for at in at.iter().cycle().take(connections) {
        shared.push(open(at).await?);
    }
    let client = |(person, kv)| EtcdClient { kv, person, team: team.clone(), texts: Texts::new() };
    Ok(shared.into_iter().cycle().take(count).enumerate().map(client).collect())
}

fn key(channel: u64, number: u64) -> String {
    format!("c{channel}/{:020}", u64::MAX - number)
}

/// Stores no stars, because etcd cannot join them with their messages.
pub async fn fill(Cluster { at, team }: &Cluster) -> Result<()> {
    let mut kv = open(&at[0]).await?;
    let mut texts = Texts::new();
    for first in (0..team.messages()).step_by(FILL_BATCH as usize) {
        let numbers = first..(first + FILL_BATCH).min(team.messages());
        let put = |number| TxnOp::put(key(team.channel_of(number), number), texts.take(), None);
        let stored = kv.txn(Txn::new().and_then(Vec::from_iter(numbers.map(put)))).await?;
        ensure!(stored.succeeded(), "a transaction without a condition failed");
    }
    Ok(())
}

impl Client for EtcdClient {
    async fn call(&mut self, work: Work) -> Result<()> {
        let message = self.team.any_message();
        let channel = self.team.channel_of(message);
        match work {
            Work::Post => {
                let number = u64::try_from(UNIX_EPOCH.elapsed()?.as_nanos())?;
                self.kv.put(key(channel, number), self.texts.take(), None).await?;
            }
            Work::Star => {
                let key = key(channel, message);
                let star = TxnOp::put(format!("stars/{key}/p{}", self.person), "", None);
                let exists = Compare::version(&*key, CompareOp::Greater, 0);
                let starred = self.kv.txn(Txn::new().when([exists]).and_then([star, TxnOp::get(key, None)])).await?;
                ensure!(starred.succeeded(), "a message is missing");
            }
            Work::Newest => {
                let before_page = self.team.messages() - self.team.channels * PAGE as u64 - 1;
                let newest = GetOptions::new().with_range(key(channel, before_page)).with_limit(PAGE as i64);
                let found = self.kv.get(format!("c{channel}/"), Some(newest)).await?.kvs().len();
                ensure!(found == PAGE, "a page of {found}");
            }
            Work::Starred => bail!("etcd has no request for a starred list"),
            Work::One => {
                let found = self.kv.get(key(channel, message), None).await?.kvs().len();
                ensure!(found == 1, "{found} of one message");
            }
        }
        Ok(())
    }
}
