//! Measures the CPU time of the media process beside that of Janus, for 25 people, 3 voices and one screen.
//!
//! `cargo bench -p lockstep-media --features client` needs Linux, and Debian's packages `janus` and `iproute2`.
//! Janus ignores loopback, so the benchmark runs in a network namespace of its own.

#[path = "janus/load.rs"]
mod load;
#[path = "janus/ours.rs"]
mod ours;
#[path = "janus/theirs.rs"]
mod theirs;

use load::{IP, Load, PEOPLE, SPEAKERS};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

const ROUNDS: usize = 3;
const ROUND: Duration = Duration::from_secs(5);
/// The unit of the times in `/proc`.
const TICKS_A_SECOND: f64 = 100.0;

/// A server's process, which ends with this value.
struct Process(Child);

impl Process {
    /// Of all threads, in the program and in the kernel.
    fn cpu_seconds(&self) -> f64 {
        let stat = std::fs::read_to_string(format!("/proc/{}/stat", self.0.id())).expect("the server runs");
        let (_, fields) = stat.rsplit_once(") ").expect("the program's name");
        let ticks = fields.split(' ').skip(11).take(2).map(|field| field.parse::<f64>().expect("a number"));
        ticks.sum::<f64>() / TICKS_A_SECOND
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

struct Cost {
    cores: f64,
    packet_us: f64,
}

fn measure(name: &str, (server, mut load): (Process, Load)) -> Cost {
    load.warm_up();
    let (began_at, used_before) = (Instant::now(), server.cpu_seconds());
    let arrived = load.run(ROUND);
    let (seconds, used) = (began_at.elapsed().as_secs_f64(), server.cpu_seconds() - used_before);
    let cost = Cost { cores: used / seconds, packet_us: 1e6 * used / (arrived.sounds + arrived.fragments) as f64 };
    let [sounds, fragments, datagrams] =
        [arrived.sounds, arrived.fragments, arrived.datagrams].map(|count| count as f64 / seconds);
    println!("{name:8} {:6.3} {:10.1} {sounds:9.0} {fragments:9.0} {datagrams:12.0}", cost.cores, cost.packet_us);
    cost
}

fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values = Vec::from_iter(values);
    values.sort_by(f64::total_cmp);
    values[values.len() / 2]
}

fn compare() {
    println!("{PEOPLE} people, {SPEAKERS} voices, one screen");
    println!("server    cores  µs/packet   sound/s  screen/s  datagrams/s");
    let round = |_| [measure("Lockstep", ours::start()), measure("Janus", theirs::start())];
    let rounds = Vec::from_iter((0..ROUNDS).map(round));
    for (index, name) in ["Lockstep", "Janus"].into_iter().enumerate() {
        let cores = median(rounds.iter().map(|round| round[index].cores));
        let packet_us = median(rounds.iter().map(|round| round[index].packet_us));
        println!("median of {name}: {cores:.3} cores, {packet_us:.1} µs for a packet");
    }
    let ratio = median(rounds.iter().map(|[ours, theirs]| ours.packet_us / theirs.packet_us));
    println!("median ratio of Lockstep to Janus: {ratio:.2} x");
}

/// Both ends of the link lie in the namespace, so no packet can leave it.
fn enter_namespace() -> std::io::Error {
    let script = format!(
        "ip link set lo up && ip link add near type veth peer name far && ip address add {IP}/32 dev near \
         && ip link set far up && ip link set near up && exec \"$0\" compare"
    );
    let program = std::env::current_exe().expect("the benchmark's path");
    Command::new("unshare").args(["--net", "--map-root-user", "sh", "-c", &script]).arg(program).exec()
}

fn main() {
    match std::env::args().nth(1).as_deref() {
        Some("media") => lockstep_media::process::run((IP, 0).into()).expect("the media process works"),
        Some("compare") => compare(),
        _ => panic!("cannot run unshare: {}", enter_namespace()),
    }
}
