//! S6: clients that follow channels while servers die. Each of them gets every message once, and in the order of the channel.

use super::gate::{WIDE, eventually};
use super::harness::{Cluster, DEMO, SOME};
use super::http::{Client as Http, Reply};
use super::load::Load;
use futures_util::future::join_all;
use lockstep_client::{Client, Events};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{JoinHandle, spawn};
use std::time::{Duration, Instant};

const CHANNELS: [&str; 3] = ["one", "two", "three"];
const FOLLOWERS: usize = 10;

/// Ids of messages, by channel.
type Seen = BTreeMap<String, Vec<String>>;

/// The end of the log, as the headers of a read say it.
fn position(reply: &Reply) -> Option<String> {
    Some(format!("{}-{}", reply.header("lockstep-view")?, reply.header("lockstep-index")?))
}

/// All messages of the channels, as they are stored.
fn stored(gateway: SocketAddr) -> Seen {
    let read = |channel: &str| {
        let (mut ids, mut cursor) = (Vec::new(), String::new());
        loop {
            let path = format!("/v1/channels/{channel}/messages?order=asc&limit=1000{cursor}");
            let page = Http::new(gateway).get(&path).expect("an answer").json;
            let messages = page["messages"].as_array().expect("messages");
            ids.extend(messages.iter().filter_map(|message| message["id"].as_str()).map(str::to_owned));
            match page["next"].as_str() {
                Some(next) if page["has_more"] == true => cursor = format!("&cursor={next}"),
                _ => return ids,
            }
        }
    };
    CHANNELS.map(|channel| (channel.to_owned(), read(channel))).into()
}

/// Follows until everything was written, and nothing more has come for a while.
async fn follow(mut events: Events, is_over: Arc<AtomicBool>) -> Seen {
    const QUIET: Duration = Duration::from_secs(5);
    let (mut seen, mut last) = (Seen::new(), Instant::now());
    while !is_over.load(Ordering::Relaxed) || last.elapsed() < QUIET {
        let Ok(event) = tokio::time::timeout(Duration::from_millis(200), events.next()).await else { continue };
        let event = event.expect("a gateway answers in time");
        last = Instant::now();
        match event.message {
            Some(message) if event.r#type == "message_posted" => {
                seen.entry(message.channel).or_default().push(message.id);
            }
            _ => panic!("no message was posted, but {}", event.json),
        }
    }
    seen
}

fn start_followers(gateways: &[SocketAddr], after: &str, is_over: &Arc<AtomicBool>) -> JoinHandle<Vec<Seen>> {
    let urls: Vec<_> = gateways.iter().map(|gateway| format!("http://{gateway}")).collect();
    let client = Client::new(&urls.join(",")).expect("gateways").patient_for(WIDE).with_unreachable_timeout(WIDE);
    let followers: Vec<_> = (0..FOLLOWERS)
        .map(|number| client.follow(&CHANNELS, Some(after)).beginning_at(number))
        .map(|events| follow(events, is_over.clone()))
        .collect();
    spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime");
        runtime.block_on(join_all(followers))
    })
}

#[test]
fn s6_followers_miss_and_double_nothing_while_servers_die() {
    let mut cluster = Cluster::ready(DEMO);
    // Followers begin at a position before all messages.
    let after = eventually("a read", || position(&cluster.client(0).get("/v1/channels").ok()?));
    let is_over = Arc::new(AtomicBool::new(false));
    let followers = start_followers(&cluster.client_ports, &after, &is_over);
    let loads = CHANNELS.map(|channel| Load::start(&cluster.client_ports, channel, 1));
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
    let expected = stored(cluster.client_ports[0]);
    is_over.store(true, Ordering::Relaxed);
    for seen in followers.join().expect("no follower fails") {
        for (channel, ids) in &expected {
            let seen = seen.get(channel).map_or(&[][..], Vec::as_slice);
            let place = ids.iter().zip(seen).take_while(|(stored, seen)| stored == seen).count();
            let (next, came) = (ids.get(place), seen.get(place));
            assert!(seen == ids, "channel {channel}: message {place} is {next:?}, and a follower got {came:?}");
        }
    }
}
