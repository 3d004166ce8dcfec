//! The amounts of all limits, and the table that shows them.
//!
//! `docs/integrate/limits.md` has the same table, and a test keeps the two equal. A new limit needs a row in [`markdown`].

use super::request::ClientLimits;
use lockstep_chat::PART_BYTES_MAX;
use std::fmt;
use std::time::Duration;

const KIB: usize = 1 << 10;
const MIB: usize = 1 << 20;

/// A client may do something `burst` times at once, and then once in each `step`.
#[derive(Clone, Copy, Debug)]
pub struct Quota {
    pub burst: u32,
    pub step: Duration,
}

/// The most clients that one limit tells apart at a time (`buckets.rs`).
pub const CLIENTS_MAX: usize = 100_000;

/// The default of `gateway.requests_per_second_max`, in a cluster with accounts.
pub const REQUESTS_PER_SECOND: u32 = 1_000;
/// A client may send a burst of this many seconds' worth of requests.
pub const REQUEST_BURST_S: u32 = 2;
/// The lookups of unseen tokens that one address has under way. A lower request rate lowers it.
pub const LOOKUPS_OF_ADDRESS: usize = 1_000;
/// A client may be this far ahead of its half of the thread's time.
pub const CPU_BURST: Duration = Duration::from_millis(100);

/// Room for about ten of the largest pages.
pub const TOKEN_BYTES_MAX: usize = 64 * MIB;
pub const USER_BYTES_MAX: usize = 2 * TOKEN_BYTES_MAX;
/// For an address in a cluster with accounts: room for the largest body, also when it is parsed.
pub const STRANGER_BYTES_MAX: usize = 8 * MIB;
/// The total of all addresses, as a multiple of what one of them may hold.
pub const ADDRESSES_MAX: usize = 8;
/// A claim of this size is never refused. So people sign in while strangers have used up their total.
pub const FREE_BYTES: usize = 16 * KIB;

pub const PAGES_MAX: usize = 8;
pub const PAGES_PER_LONG_QUERY: u32 = 4;
/// A read fills its user's bucket with this multiple of its time.
pub const READ_DEBT_PER_TIME: u32 = 5;
/// A user with less debt does not wait. This allows more than a second of reading without a pause.
pub const READ_DEBT_FREE: Duration = Duration::from_secs(5);
/// A longer read has mostly waited, as for a failover.
pub const READ_COUNTED_MAX: Duration = Duration::from_millis(250);

pub const ARRIVAL_TICK: Duration = Duration::from_millis(100);
/// In users.
pub const ARRIVALS_PER_TICK: usize = 40;
/// With this many pages under way, only one user arrives in a tick.
pub const BACKLOG_MAX: usize = 64;
/// The held requests of one user, such as the tabs of a browser that starts.
pub const ARRIVALS_OF_USER: usize = 8;
/// A user keeps a place in the line this long after a request.
pub const PLACE_KEPT: Duration = Duration::from_secs(60);

pub const LARGE_WRITES_MAX: usize = 8;
/// A lighter write never waits. Every change of a stored message has at least this weight.
pub const LARGE_WRITE_BYTES: usize = 4 * KIB;
/// A write keeps its permit this long for each byte of its message.
pub const LARGE_WRITE_HELD_PER_BYTE: Duration = Duration::from_micros(2);

/// Two full web sockets. Four gateways then leave a part of the default `queue.max_ops` to the others.
pub const REQUESTS_OF_USER: usize = 2 * SOCKET_REQUESTS_MAX;
/// A further request waits this long for its turn. A failover is shorter.
pub const TURN_WAIT_MAX: Duration = Duration::from_secs(10);
/// Half of the places of a link to a data node.
pub const CHUNKS_OF_USER: usize = 4;
/// Half of the places of a gateway.
pub const FETCHES_OF_USER: usize = 2;

/// Enough for all tabs and devices of a person.
pub const STREAMS_OF_USER: usize = 100;
pub const SOCKET_REQUESTS_MAX: usize = 1_000;
pub const SOCKET_REQUESTS_BYTES_MAX: usize = 2 * MIB;
/// The room for the answers that the cluster prepares for one socket.
pub const SOCKET_ANSWERS_BYTES_MAX: usize = 8 * MIB;

pub const PASSWORD_HASHES_MAX: usize = 2;
pub const WRONG_OF_USER_AT_ADDRESS: Quota = Quota { burst: 5, step: Duration::from_secs(300) };
pub const WRONG_OF_ADDRESS: Quota = Quota { burst: 100, step: Duration::from_secs(30) };
pub const WRONG_OF_USER: Quota = Quota { burst: 200, step: Duration::from_secs(15) };
pub const LOGIN_PAUSE_MAX: Duration = Duration::from_secs(60);
/// How long the gateway remembers that a user has signed in from an address.
pub const FAMILIAR_FOR: Duration = Duration::from_secs(30 * 24 * 3_600);

pub const DEVICES: Quota = Quota { burst: 30, step: Duration::from_secs(10) };
/// A whole office may share one address.
pub const SIGN_ONS: Quota = Quota { burst: 600, step: Duration::from_secs(1) };
pub const PASSWORD_MAILS: Quota = Quota { burst: 10, step: Duration::from_secs(60) };
/// A sender may repeat a refused post each second, and each try to tell the admins costs writes.
pub const WEBHOOK_NOTICES: Quota = Quota { burst: 1, step: Duration::from_secs(3_600) };
pub const UNSUBSCRIBES: Quota = Quota { burst: 10, step: Duration::from_secs(60) };
pub const CALLS: Quota = Quota { burst: 60, step: Duration::from_secs(1) };
pub const REGISTRATIONS: Quota = Quota { burst: 100, step: Duration::from_secs(10) };
pub const CONSENTS: Quota = Quota { burst: 30, step: Duration::from_secs(10) };
pub const APP_SIGNALS: Quota = Quota { burst: 300, step: Duration::from_millis(100) };

/// Streams and sockets leave a quarter of the connections to other requests, above all to health checks.
pub fn streams_max(limits: &ClientLimits) -> usize {
    (limits.connections_max / 4 * 3).max(1)
}

/// Held arrivals take at most half of the connections that the streams leave.
pub fn arrivals_max(limits: &ClientLimits) -> usize {
    (limits.connections_max / 8).clamp(1, 2_000)
}

/// The table of all limits. The arguments are those that come from settings.
pub fn markdown(limits: &ClientLimits, file_bytes_max: u32) -> String {
    format!(
        "\
| Limit | Per | Amount | When exceeded | Setting |
| --- | --- | --- | --- | --- |
| header | request | {header}, within {header_timeout} | error and disconnect | `gateway.header_bytes_max`, `gateway.header_timeout_ms` |
| body | request | {body}, also after decompression, within {body_timeout} | error and disconnect | `gateway.body_bytes_max`, `gateway.body_timeout_ms` |
| file | upload | {file}; each {part} within {body_timeout} | error and disconnect | `files.max_file_bytes`, `gateway.body_timeout_ms` |
| connections | gateway | {connections} | other connections are closed | `gateway.connections_max` |
| connections | IP address | no limit | the connection closes | `gateway.connections_per_address_max` |
| requests | client | {REQUESTS_PER_SECOND} per second, and {REQUEST_BURST_S} seconds' worth in a burst | 429 `too_many_requests` | `gateway.requests_per_second_max`; without accounts, 0 means no limit |
| gateway CPU time | user or IP address | half, after a burst of {cpu_burst} | the work waits | without accounts, only if `gateway.requests_per_second_max` is above 0 |
| time spent reading lists | signed-in user | 1/{READ_DEBT_PER_TIME}, after about {read_burst} of reading | the read waits | a `gateway.requests_per_second_max` above {REQUESTS_PER_SECOND} lifts this limit |
| concurrent list reads | signed-in user | {PAGES_MAX}; a search counts as {PAGES_PER_LONG_QUERY} | the read waits | |
| message changes, and posts of at least {large} | signed-in user, or team webhook | {LARGE_WRITES_MAX} concurrent, and about {large_mb} MB per second | the write waits | |
| concurrent reads and writes | user | {REQUESTS_OF_USER} | the request waits, then 503 `overloaded` after {turn_wait} | |
| concurrent file chunks | signed-in user | {CHUNKS_OF_USER} | the transfer waits | |
| concurrent event replays | user | {FETCHES_OF_USER} | the stream waits | |
| concurrent lookups of new tokens | IP address | {LOOKUPS_OF_ADDRESS} | the request waits, then 503 `overloaded` after {turn_wait} | at most `gateway.requests_per_second_max` |
| arrivals | gateway | {ARRIVALS_PER_TICK} users in {arrival_tick}; one while {BACKLOG_MAX} list reads are running | the request waits, then 429 `wait_your_turn` | |
| waiting arrivals | gateway | {arrivals}; {ARRIVALS_OF_USER} of one user | 429 `wait_your_turn` | at most an eighth of `gateway.connections_max` |
| memory | token or webhook | {token} | 429 `too_many_requests`; 503 for a webhook | |
| memory | user | {user} | 429 `too_many_requests` | |
| memory | IP address | {stranger}; without accounts {token} | 429 `too_many_requests` | |
| memory | all IP addresses | {ADDRESSES_MAX} times the limit of one; a body up to {free} always passes | 429 `too_many_requests` | |
| streams and WebSockets | gateway | {streams} | 503 `too_many_streams` | three quarters of `gateway.connections_max` |
| streams and WebSockets | signed-in user | {STREAMS_OF_USER}, once half of the gateway's are taken | 503 `too_many_streams` | |
| concurrent requests | WebSocket | {SOCKET_REQUESTS_MAX}, or {socket_requests}; {socket_answers} of responses | the request waits | |
| concurrent password checks | gateway | {PASSWORD_HASHES_MAX}; one per IP address | the check waits | |
| wrong passwords | user and IP address | {WRONG_OF_USER_AT_ADDRESS} | 429 `too_many_tries`, for up to {login_pause} | |
| wrong passwords | IP address | {WRONG_OF_ADDRESS} | the same, unless the user signed in there within {familiar_days} days | |
| wrong passwords | user | {WRONG_OF_USER} | the same, with the same exception | |
| adding and testing devices | user | {DEVICES} | 429 `too_many_requests` | |
| single sign-on requests | IP address | {SIGN_ONS} | 429 `too_many_requests` | |
| password reset emails | IP address | {PASSWORD_MAILS} | 429 `too_many_requests` | |
| unsubscribe requests | user | {UNSUBSCRIBES} | 429 `too_many_requests` | |
| joining calls and ringing people | user | {CALLS} | 429 `too_many_requests` | |
| assistant registrations | IP address | {REGISTRATIONS} | 429 | |
| requests to connect an assistant | user | {CONSENTS} | 429 `too_many_requests` | |
| interactions, views, statuses and ephemeral messages | sender and recipient | {APP_SIGNALS}; a large one counts several times | 429 | |
| tracked clients | rate limit | {CLIENTS_MAX} | further clients count as one | |
",
        header = size(limits.header_bytes_max),
        header_timeout = time(Duration::from_millis(limits.header_timeout_ms)),
        body = size(limits.body_bytes_max),
        body_timeout = time(Duration::from_millis(limits.body_timeout_ms)),
        file = size(file_bytes_max as usize),
        part = size(PART_BYTES_MAX as usize),
        connections = limits.connections_max,
        cpu_burst = time(CPU_BURST),
        read_burst = time(READ_DEBT_FREE / READ_DEBT_PER_TIME),
        large = size(LARGE_WRITE_BYTES),
        large_mb = LARGE_WRITES_MAX as u128 / LARGE_WRITE_HELD_PER_BYTE.as_micros(),
        turn_wait = time(TURN_WAIT_MAX),
        arrival_tick = time(ARRIVAL_TICK),
        arrivals = arrivals_max(limits),
        token = size(TOKEN_BYTES_MAX),
        user = size(USER_BYTES_MAX),
        stranger = size(STRANGER_BYTES_MAX),
        free = size(FREE_BYTES / 2), // A body counts twice, because its parsed form is a copy.
        streams = streams_max(limits),
        socket_requests = size(SOCKET_REQUESTS_BYTES_MAX),
        socket_answers = size(SOCKET_ANSWERS_BYTES_MAX),
        login_pause = time(LOGIN_PAUSE_MAX),
        familiar_days = FAMILIAR_FOR.as_secs() / (24 * 3_600),
    )
}

impl fmt::Display for Quota {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "burst of {}, then one per {}", self.burst, time(self.step))
    }
}

fn size(bytes: usize) -> String {
    if bytes < MIB { format!("{} KiB", bytes / KIB) } else { format!("{} MiB", bytes / MIB) }
}

fn time(time: Duration) -> String {
    if time.subsec_millis() == 0 { format!("{} s", time.as_secs()) } else { format!("{} ms", time.as_millis()) }
}
