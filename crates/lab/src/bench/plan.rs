//! The command line of `lockstep bench`, and its validation.

use super::process::{self, Process};
use super::stage::PRELOAD_CLIENTS;
use super::text::SIZE_MIN;
use super::work::{Mix, Work};
use crate::{LabError, company};
use clap::builder::RangedU64ValueParser;
use clap::{Args, ValueEnum};
use lockstep_client::Gateway;
use lockstep_console::typed_path;
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

/// The default of `--preload` if the work needs messages.
const PRELOAD: u64 = 1_000;
/// The most operations a second.
const RATE_MAX: f64 = 1e6;
/// Holds the clients' tokens, separated by commas. Other users of the machine could read them in an argument.
const TOKEN_VARIABLE: &str = "LOCKSTEP_TOKEN";
/// The longest value of `--user`.
const USER_BYTES_MAX: usize = 60;

const EXAMPLES: &str = "\
Examples, beside `lockstep demo`:
  lockstep bench --dir lockstep-data                      posts, 64 clients, each asks again once it is answered
  lockstep bench --work mixed --rate 500 --seconds 60     500 operations a second, whatever the cluster does
  lockstep bench --work history --preload 100000 --channels 10 --gateway http://127.0.0.1:8080,http://127.0.0.1:8081

Without a demo:
  lockstep bench --company 10000 --seconds 60             people arrive, talk, and lose a gateway and the primary
  lockstep bench --company 1000 --parts pages             only the servers' CPU time for an opened page

Closed loop (without --rate): --clients ask again at once, so the load falls when the cluster is slow; it shows how much the
cluster carries. Open loop (--rate): operations are due at even distances, and a late one's wait counts as latency; it
shows what users would feel. --clients is then how many may be under way at once: take enough of them.

In a closed cluster, set the variable LOCKSTEP_TOKEN to a token, or to several with commas between them, which clients take in turn. A
gateway takes 1,000 requests a second with each, unless its setting gateway.requests_per_second_max is higher. For gateways with TLS, write https://, and name
the file of an authority of your own in the variable SSL_CERT_FILE.

Everything that was posted is read back through every gateway in the end. The exit code is 1 when an acknowledged post is
missing, doubled, out of order or changed, when a refused one is there, or when a read did not show what it must.
Messages go to new channels `bench-...`, and stay there.";

/// The options of the load generator.
#[derive(Debug, Args)]
#[command(after_long_help = EXAMPLES)]
pub struct Arguments {
    /// Start a cluster with accounts, and simulate N people who use the web app. Also accepts --seconds, --rate and
    /// --dir
    #[arg(
        long, value_name = "N", value_parser = RangedU64ValueParser::<usize>::new().range(32..=200_000),
        conflicts_with_all = ["work", "mix", "clients", "warm_up", "size", "follow", "follow_elsewhere", "sockets", "channels", "preload", "gateway", "user", "pids"]
    )]
    company: Option<usize>,
    /// The number of gateways in the simulated company's cluster [default: 2]
    #[arg(long, value_name = "N", requires = "company", value_parser = clap::value_parser!(u32).range(2..=16))]
    gateways: Option<u32>,
    /// The number of conversations per simulated person [default: 60]
    #[arg(long, value_name = "N", requires = "company", value_parser = RangedU64ValueParser::<usize>::new().range(60..=600))]
    conversations: Option<usize>,
    /// The parts of the company's day to measure [default: all]
    #[arg(long, value_name = "PART,...", requires = "company", value_enum, value_delimiter = ',')]
    parts: Vec<company::Part>,
    /// The binary that the company's servers run: Lockstep 0.6.0 or later [default: this one]
    #[arg(long, value_name = "PATH", requires = "company", value_parser = typed_path())]
    program: Option<PathBuf>,
    /// The workload
    #[arg(long, value_enum, default_value_t = Work::Post)]
    work: Work,
    /// The proportion of each kind of operation in a mixed workload
    #[arg(long, value_name = "KIND=WEIGHT,...", value_parser = Mix::parse, default_value = "post=20,history=30,message=40,star=10")]
    mix: Mix,
    /// The number of clients, each with its own connection
    #[arg(long, default_value_t = 64, value_parser = RangedU64ValueParser::<usize>::new().range(1..=10_000))]
    clients: usize,
    /// Send this many operations per second, even if responses are late (open loop)
    #[arg(long, value_name = "N", value_parser = rate)]
    rate: Option<f64>,
    /// Seconds to measure
    #[arg(long, default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=86_400))]
    seconds: u64,
    /// Seconds of warm-up before the measurement
    #[arg(long, value_name = "SECONDS", default_value_t = 2, value_parser = clap::value_parser!(u64).range(0..=3_600))]
    warm_up: u64,
    /// The length of each message, in bytes
    #[arg(long, value_name = "BYTES", default_value_t = 256, value_parser = RangedU64ValueParser::<usize>::new().range(SIZE_MIN as u64..=40_000))]
    size: usize,
    /// The number of clients that follow these channels. The report then shows when the last of them received each post
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = RangedU64ValueParser::<usize>::new().range(0..=10_000))]
    follow: usize,
    /// The number of clients that follow another, idle channel
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = RangedU64ValueParser::<usize>::new().range(0..=10_000))]
    follow_elsewhere: usize,
    /// The number of WebSockets that the clients share [default: one connection per client]
    #[arg(long, value_name = "N", default_value_t = 0, value_parser = RangedU64ValueParser::<usize>::new().range(0..=1_000))]
    sockets: usize,
    /// The number of channels that receive messages
    #[arg(long, default_value_t = 1, value_parser = RangedU64ValueParser::<usize>::new().range(1..=10_000))]
    channels: usize,
    /// The number of messages to post in advance, for reads to find [default: 1000 unless only posts are measured]
    #[arg(long, value_name = "MESSAGES", value_parser = clap::value_parser!(u64).range(0..=100_000_000))]
    preload: Option<u64>,
    /// The gateways, separated by commas. Clients are spread across them [default: LOCKSTEP_GATEWAY, else
    /// http://127.0.0.1:8080]
    #[arg(long, value_name = "URL,...")]
    gateway: Option<String>,
    /// The prefix of the clients' usernames. With a token, the token's user is used instead
    #[arg(long, value_name = "NAME", default_value = "bench", value_parser = user)]
    user: String,
    /// Report the resource use of the demo in this directory. With --company: the cluster's directory
    /// [default: lockstep-company]
    #[arg(long, value_name = "DIRECTORY", value_parser = typed_path(), conflicts_with = "pids")]
    dir: Option<PathBuf>,
    /// Report the resource use of these processes: ids or pid files, separated by commas
    #[arg(long, value_name = "PID|FILE,...")]
    pids: Option<String>,
    /// Print the report as JSON
    #[arg(long)]
    pub json: bool,
}

impl Arguments {
    /// `None` without `--company`.
    pub fn company(&self) -> Option<company::Plan> {
        self.company.map(|people| company::Plan {
            people,
            conversations: self.conversations.unwrap_or(60),
            parts: self.parts.clone(),
            program: self.program.clone(),
            gateways: self.gateways.unwrap_or(2),
            rate: self.rate.unwrap_or(people as f64 / 50.0),
            talk: Duration::from_secs(self.seconds),
            dir: self.dir.clone().unwrap_or_else(|| "lockstep-company".into()),
            json: self.json,
        })
    }
}

/// The validated options of a run. `Arguments` describes them.
pub struct Plan {
    pub work: Work,
    pub mix: Mix,
    pub clients: usize,
    pub rate: Option<f64>,
    /// The measured time, after the warm-up.
    pub lasts: Duration,
    pub warm_up: Duration,
    pub size: usize,
    pub channels: usize,
    pub follow: usize,
    pub follow_elsewhere: usize,
    /// With 0, each client has its own HTTP connection.
    pub sockets: usize,
    pub preload: u64,
    pub gateways: Vec<Gateway>,
    pub user: String,
    pub tokens: Vec<String>,
    /// The processes whose cost is reported.
    pub processes: Vec<Process>,
}

impl Plan {
    /// Checks the command line, and finds gateways and processes.
    pub fn new(arguments: Arguments) -> Result<Self, LabError> {
        let Arguments { work, clients, rate, size, channels, follow, follow_elsewhere, sockets, user, .. } = arguments;
        let mix = Mix::of(work, arguments.mix);
        let preload = arguments.preload.unwrap_or(if mix.needs_messages() { PRELOAD } else { 0 });
        if preload == 0 && mix.needs_messages() {
            return Err(LabError::new("reads and stars need messages: --preload must not be 0"));
        }
        let processes = match (&arguments.dir, &arguments.pids) {
            (Some(dir), _) => process::in_dir(dir)?,
            (None, Some(list)) => process::listed(list)?,
            (None, None) => Vec::new(),
        };
        let gateways = Gateway::named_or_default(arguments.gateway.as_deref())?;
        if sockets > 0 && gateways.iter().any(Gateway::is_tls) {
            return Err(LabError::new("--sockets works without TLS only: name gateways with http://"));
        }
        let (lasts, warm_up) = (Duration::from_secs(arguments.seconds), Duration::from_secs(arguments.warm_up));
        Ok(Self {
            work,
            mix,
            clients,
            rate,
            lasts,
            warm_up,
            size,
            channels,
            follow,
            follow_elsewhere,
            sockets,
            preload,
            gateways,
            user,
            tokens: tokens()?,
            processes,
        })
    }

    /// How many writers there are in all stages.
    pub fn writers(&self) -> usize {
        if self.preload > 0 { self.clients.max(PRELOAD_CLIENTS) } else { self.clients }
    }
}

impl fmt::Display for Plan {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { clients, size, channels, preload, .. } = self;
        let way = self.rate.map_or("closed loop".to_owned(), |rate| format!("open loop of {rate} a second"));
        let (seconds, warm_up) = (self.lasts.as_secs(), self.warm_up.as_secs());
        let work = self.work.to_possible_value();
        let work = work.as_ref().map_or("", |work| work.get_name());
        write!(
            f,
            "work: {work}, {way}; {seconds} s after {warm_up} s of warm-up; clients: {clients}; gateways: {}; channels: {channels}; \
             bytes of a text: {size}; messages before: {preload}",
            self.gateways.len()
        )?;
        let Self { follow, follow_elsewhere, sockets, .. } = self;
        let tokens = &self.tokens.len();
        if self.gateways.iter().all(Gateway::is_tls) {
            f.write_str("; with TLS")?;
        }
        let more = [
            ("tokens", tokens),
            ("followers", follow),
            ("followers of another channel", follow_elsewhere),
            ("web sockets", sockets),
        ];
        more.into_iter().filter(|(_, count)| **count > 0).try_for_each(|(name, count)| write!(f, "; {name}: {count}"))
    }
}

fn rate(text: &str) -> Result<f64, String> {
    let rate = text.parse().ok().filter(|rate: &f64| (0.01..=RATE_MAX).contains(rate));
    rate.ok_or_else(|| format!("a rate is a number from 0.01 to {RATE_MAX}"))
}

fn tokens() -> Result<Vec<String>, LabError> {
    let text = std::env::var(TOKEN_VARIABLE).unwrap_or_default();
    if !text.trim().bytes().all(|b| b == b' ' || b.is_ascii_graphic()) {
        return Err(LabError::new(format!(
            "{TOKEN_VARIABLE} holds no token: a token has visible ASCII characters only"
        )));
    }
    Ok(text.split(',').map(str::trim).filter(|token| !token.is_empty()).map(str::to_owned).collect())
}

fn user(text: &str) -> Result<String, String> {
    let fits = (1..=USER_BYTES_MAX).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_graphic());
    fits.then(|| text.to_owned()).ok_or_else(|| format!("1 to {USER_BYTES_MAX} visible ASCII characters"))
}
