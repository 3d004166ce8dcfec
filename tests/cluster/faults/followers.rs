//! S6: clients that follow channels while servers die. Each of them gets every message once, and in the order of the channel.

use crate::support::gate::{WIDE, eventually};
use crate::support::harness::{Cluster, DEMO, SOME};
use crate::support::http::{Reply, Request};
use crate::support::load::Load;
use lockstep_client::{Client, Events};
use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::{Duration, Instant};
use tokio::task::JoinSet;

const CHANNELS: [&str; 10] = ["one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];

/// Ids of messages, by channel.
type Seen = BTreeMap<String, Vec<String>>;

/// The end of the log, as the headers of a read say it.
fn position(reply: &Reply) -> Option<String> {
    Some(format!("{}-{}", reply.header("lockstep-view")?, reply.header("lockstep-index")?))
}

/// All messages of the channels, as they are stored.
fn stored(cluster: &Cluster, channels: &[&str]) -> Seen {
    let read = |channel: &str| {
        let (mut ids, mut cursor) = (Vec::new(), String::new());
        loop {
            let path = format!("/v1/channels/{channel}/messages?order=asc&limit=1000{cursor}");
            let page = cluster.insist(&Request::new("GET", &path)).json;
            let messages = page["messages"].as_array().expect("messages");
            ids.extend(messages.iter().filter_map(|message| message["id"].as_str()).map(str::to_owned));
            match page["next"].as_str() {
                Some(next) if page["has_more"] == true => cursor = format!("&cursor={next}"),
                _ => return ids,
            }
        }
    };
    channels.iter().map(|channel| (channel.to_string(), read(channel))).collect()
}

fn message_count(seen: &Seen) -> usize {
    seen.values().map(Vec::len).sum()
}

/// Follows until `total` is known, and nothing more has come for a while. A follower that is behind waits longer.
async fn follow(mut events: Events, total: Arc<OnceLock<usize>>, received: Arc<AtomicU64>) -> Seen {
    const QUIET: Duration = Duration::from_secs(5);
    let (mut seen, mut last, mut position) = (Seen::new(), Instant::now(), String::new());
    let timeout = |seen: &Seen, total: usize| if message_count(seen) < total { WIDE } else { QUIET };
    while total.get().is_none_or(|total| last.elapsed() < timeout(&seen, *total)) {
        let Ok(event) = tokio::time::timeout(Duration::from_millis(200), events.next()).await else { continue };
        let event = event.expect("a gateway answers in time");
        last = Instant::now();
        match event.message {
            Some(message) if event.r#type == "message_posted" => {
                seen.entry(message.channel).or_default().push(message.id);
                position = event.id;
                received.fetch_add(1, Ordering::Relaxed);
            }
            _ => panic!("after {} messages and the event {position} came {}", message_count(&seen), event.json),
        }
    }
    seen
}

/// Clients that follow the same channels, spread over the gateways.
struct Followers {
    channels: &'static [&'static str],
    total: Arc<OnceLock<usize>>,
    /// The number of messages that each follower has.
    received: Vec<Arc<AtomicU64>>,
    thread: JoinHandle<Vec<Seen>>,
}

impl Followers {
    /// The followers begin at the present end of the log.
    fn start(cluster: &Cluster, channels: &'static [&'static str], count: usize) -> Self {
        let after = eventually("a read", || position(&cluster.client(0).get("/v1/channels").ok()?));
        let urls: Vec<_> = cluster.client_ports.iter().map(|gateway| format!("http://{gateway}")).collect();
        let client = Client::new(&urls.join(",")).expect("gateways").with_timeout(WIDE).with_unreachable_timeout(WIDE);
        let total = Arc::new(OnceLock::new());
        let received: Vec<_> = (0..count).map(|_| Arc::new(AtomicU64::new(0))).collect();
        let followers = received.iter().enumerate().map(|(number, received)| {
            follow(client.follow(channels, Some(&after)).beginning_at(number), total.clone(), received.clone())
        });
        let followers: Vec<_> = followers.collect();
        let thread = spawn(move || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
            runtime.block_on(async { JoinSet::from_iter(followers).join_all().await })
        });
        Self { channels, total, received, thread }
    }

    /// The number of posts in each channel that keeps the slowest follower near the end of the log.
    ///
    /// Optimised servers can outrun these followers, and a follower that falls 10,000 entries behind rightly gets `reset`.
    fn post_limit(&self) -> impl Fn() -> u64 + Clone + use<> {
        const LEAD_MAX: u64 = 1_000;
        let (received, channels) = (self.received.clone(), self.channels.len() as u64);
        move || (received.iter().map(|count| count.load(Ordering::Relaxed)).min().unwrap_or(0) + LEAD_MAX) / channels
    }

    /// Asserts that each follower got exactly the stored messages, and returns them. The writes must have ended.
    fn assert_complete(self, cluster: &Cluster) -> Seen {
        let expected = stored(cluster, self.channels);
        self.total.set(message_count(&expected)).expect("set once");
        for seen in self.thread.join().expect("no follower fails") {
            for (channel, ids) in &expected {
                let seen = seen.get(channel).map_or(&[][..], Vec::as_slice);
                let place = ids.iter().zip(seen).take_while(|(stored, seen)| stored == seen).count();
                let (next, came) = (ids.get(place), seen.get(place));
                assert!(seen == ids, "channel {channel}: message {place} is {next:?}, and a follower got {came:?}");
            }
        }
        expected
    }
}

#[test]
#[ignore = "half a minute or more"]
fn s6_followers_miss_and_double_nothing_while_servers_die() {
    let (mut cluster, channels) = (Cluster::ready(DEMO), &CHANNELS[..3]);
    let followers = Followers::start(&cluster, channels, 10);
    let loads: Vec<_> = channels.iter().map(|channel| Load::start(&cluster.client_ports, channel, 1)).collect();
    for round in 0..4 {
        loads.iter().for_each(|load| load.wait_for_more(SOME));
        let (_, primary) = cluster.primary();
        let gateway = round % 2;
        cluster.node(primary).kill();
        loads.iter().for_each(|load| load.wait_for_more(SOME));
        cluster.gateways[gateway].kill();
        loads.iter().for_each(|load| load.wait_for_more(SOME));
        cluster.node(primary).start();
        cluster.gateways[gateway].start();
        cluster.wait_for_members();
    }
    loads.into_iter().for_each(|load| drop(load.finish()));
    followers.assert_complete(&cluster);
}

#[test]
#[ignore = "takes five minutes; run by name"]
fn s6_followers_outlast_five_minutes_of_kills() {
    const KILLS: u32 = 60;
    const INTERVAL: Duration = Duration::from_secs(5);
    const FOLLOWERS: usize = 50;
    /// Ten writers post up to 200 messages a second.
    const POST_INTERVAL: Duration = Duration::from_millis(50);
    let mut cluster = Cluster::ready(DEMO);
    let followers = Followers::start(&cluster, &CHANNELS, FOLLOWERS);
    let loads =
        CHANNELS.map(|channel| Load::up_to(&cluster.client_ports, channel, 1, POST_INTERVAL, followers.post_limit()));
    let begun = Instant::now();
    for kill in 1..=KILLS {
        sleep((begun + kill * INTERVAL).saturating_duration_since(Instant::now()));
        let (_, primary) = cluster.primary();
        let victim = if kill % 2 == 1 { cluster.node(primary) } else { &mut cluster.gateways[kill as usize / 2 % 2] };
        victim.kill();
        loads[0].wait_for_more(SOME);
        victim.start();
        cluster.wait_for_members();
    }
    let seconds = begun.elapsed().as_secs();
    let ids = loads.map(|load| load.finish().acked.into_iter().map(|(_, id)| id).collect());
    let confirmed: Seen = CHANNELS.map(str::to_owned).into_iter().zip(ids).collect();
    assert!(followers.assert_complete(&cluster) == confirmed, "exactly the confirmed posts are stored");
    let posts = message_count(&confirmed);
    println!("{KILLS} kills in {seconds} s: each of {FOLLOWERS} followers got all {posts} posts once and in order");
}
