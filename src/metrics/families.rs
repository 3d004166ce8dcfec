//! Defines all metrics: name, type, labels and meaning.
//!
//! `docs/reference/metrics.md` is generated from [`SECTIONS`]. Tests compare the dashboard and the alerts with [`ALL`].
//!
//! Names begin with `lockstep_`, or with `process_` if every program has the metric. Times and sizes end with the base
//! unit (seconds, bytes). Counters end with `_total`.
//!
//! Not here: where the numbers come from (`sources.rs`), and their format (`page.rs`).

use lockstep_actors::{gateway, metrics};
use lockstep_gateway::maintenance::problems::Kind;
use lockstep_peer::lanes::LANES;
use lockstep_protocol::change::KINDS;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::panic_boundaries::PanicBoundary;
use lockstep_protocol::status::SyncPhase;
use lockstep_protocol::tally;
use prometheus::proto::MetricType;

/// The definition of one metric.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Family {
    /// For a histogram, the name without `_bucket`, `_sum` and `_count`.
    pub name: &'static str,
    pub kind: MetricType,
    pub help: &'static str,
    pub labels: &'static [Label],
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Label {
    pub name: &'static str,
    pub meaning: &'static str,
    /// Empty if the values are not a fixed list.
    pub values: &'static [&'static str],
}

/// The metrics of one kind of process.
#[derive(Debug)]
pub struct Section {
    pub title: &'static str,
    /// A fact about several metrics of the section.
    pub note: &'static str,
    pub families: &'static [Family],
}

impl Family {
    /// Whether a sample has the defined labels, with defined values.
    pub(super) fn allows(&self, labels: &[(&str, &str)]) -> bool {
        let fits = |(label, (name, value)): (&Label, &(&str, &str))| {
            label.name == *name && (label.values.is_empty() || label.values.contains(value))
        };
        self.labels.len() == labels.len() && self.labels.iter().zip(labels).all(fits)
    }
}

const fn label(name: &'static str, meaning: &'static str, values: &'static [&'static str]) -> Label {
    Label { name, meaning, values }
}

const JOBS: &[&str] = &["push", "mail", "apps", "rings"];
const PORTS: &[&str] = &["clients", "peers"];
pub(super) const ROLES: [&str; 6] = ["waiting", "primary", "replica", "syncing", "drained", "witness"];
pub(super) const ACCOUNTS: [&str; 4] = ["disk", "pauses", "link", "writes"];

/// Defines a constant for each family, and the lists of all of them.
macro_rules! families {
    ($($title:literal, $note:literal {
        $($constant:ident = $kind:ident($name:literal, $help:literal) $(by [$($label:expr,)+])?;)+
    })+) => {
        $($(
            #[doc = $help]
            pub const $constant: Family =
                Family { name: $name, kind: MetricType::$kind, help: $help, labels: &[$($($label),+)?] };
        )+)+

        /// Every metric that a process of Lockstep may show.
        pub const ALL: &[Family] = &[$($($constant,)+)+];

        /// The same metrics, by the kind of process that reports them.
        pub const SECTIONS: &[Section] = &[$(Section { title: $title, note: $note, families: &[$($constant),+] }),+];
    };
}

families! {
    "Every process", "Data nodes and gateways report these metrics." {
        BUILD = GAUGE("lockstep_build_info", "1; the labels say which version runs, and which peer protocol it speaks") by [
            label("version", "the program's version", &[]),
            label("protocol", "the version of the peer protocol", &[]),
        ];
        RESIDENT = GAUGE("process_resident_memory_bytes", "Resident memory of the process");
        CPU = COUNTER("process_cpu_seconds_total", "User and system CPU time of the process");
        FILES = GAUGE("process_open_fds", "Open files and sockets of the process");
        STARTED = GAUGE("process_start_time_seconds", "When the process began, in seconds since 1970");
        PANICS = COUNTER("lockstep_panics_total", "Pieces of work that a bug has ended, while the process went on") by [
            label("wall", "the kind of work", &PanicBoundary::NAMES),
        ];
        CERTIFICATE_END = GAUGE("lockstep_certificate_end_seconds", "When the certificate of a port ends, or its authority's if that is earlier, in seconds since 1970. Missing without TLS") by [
            label("port", "the port that shows the certificate", PORTS),
        ];
        CONNECTIONS = GAUGE("lockstep_connections", "Open connections") by [
            label("port", "the port to which they lead", PORTS),
        ];
    }

    "Data nodes and witnesses", "A gateway reports these metrics for its witness. A witness has no replicas and no last backup." {
        SERVING = GAUGE("lockstep_serving", "1 when this data node serves as primary, else 0");
        ROLE = GAUGE("lockstep_role", "1 for the node's current role, 0 for the other roles") by [
            label("role", "the role", &ROLES),
        ];
        VIEW = GAUGE("lockstep_view_number", "The last decided view that the node knows; 0 when none");
        VIEW_PRIMARY = GAUGE("lockstep_view_primary_node", "The id of the primary of the node's last view; 0 when the node knows no view");
        VIEW_REPLICAS = GAUGE("lockstep_view_replicas", "Data nodes that are replicas in the node's last view");
        VIEW_WITNESSES = GAUGE("lockstep_view_witnesses", "Witnesses that vote in the node's last view");
        VIEW_CHANGES = COUNTER("lockstep_view_changes_total", "Views that came into force at this node") by [
            label("cause", "the first cause, which is `kind` in the API's list of view changes, or `election` if there is none", &KINDS),
        ];
        LOG_END = GAUGE("lockstep_log_end_index", "The last entry in the node's log");
        COMMITTED = GAUGE("lockstep_commit_index", "The last entry that the node knows to be committed");
        APPLIED = GAUGE("lockstep_applied_index", "The last entry that the node has applied to its store");
        LAG = GAUGE("lockstep_replica_lag_entries", "Reported by the primary: committed entries that a replica lacked at its last heartbeat") by [
            label("node", "the replica's id", &[]),
        ];
        DELAY = GAUGE("lockstep_replica_delay_seconds", "Reported by the primary: the delay of a data node in about the last minute") by [
            label("node", "the data node's id", &[]),
            label("account", "late flushes, late timers, late pings, or writes that waited for this node alone", &ACCOUNTS),
        ];
        SLOW = GAUGE("lockstep_replica_slow", "Reported by the primary: 1 while a data node is slow, also while it is set aside") by [
            label("node", "the data node's id", &[]),
        ];
        ROUND_TRIP = GAUGE("lockstep_replica_round_trip_seconds", "Reported by the primary: the usual round trip to a data node") by [
            label("node", "the data node's id", &[]),
        ];
        SILENCE = GAUGE("lockstep_replica_silence_seconds", "Reported by the primary: time since the last heartbeat of a replica") by [
            label("node", "the replica's id", &[]),
        ];
        SYNC_PHASE = GAUGE("lockstep_sync_phase", "1 for the phase of the transfer to a joining node, as source or joiner; all 0 when there is none") by [
            label("phase", "the phase", &SyncPhase::NAMES),
        ];
        SYNC_BYTES = GAUGE("lockstep_sync_bytes", "Bytes of the snapshot that the transfer to a joining node has moved, as source or joiner");
        SYNC_EXPECTED = GAUGE("lockstep_sync_expected_bytes", "Estimated size of the snapshot for a joining node; 0 if unknown");
        SYNC_INDEX = GAUGE("lockstep_sync_index", "The last entry that the transfer to a joining node has moved, as source or joiner");
        WRITES_WAITING = GAUGE("lockstep_writes_waiting", "Writes that wait or are in flight at the primary");
        READS_WAITING = GAUGE("lockstep_reads_waiting", "Reads that wait or are in flight at the primary");
        LOCKS_HELD = GAUGE("lockstep_locks_held", "Locks that are held at this node");
        LOCKS_WAITING = GAUGE("lockstep_locks_waiting", "Requests for locks that wait at this node");
        BATCHES = COUNTER("lockstep_batches_total", "Batches of writes that the primary has finished") by [
            label("outcome", "the outcome", &["committed", "aborted"]),
        ];
        BATCH_OPERATIONS = HISTOGRAM("lockstep_batch_operations", "Writes in each batch that the primary has committed");
        BATCH_BYTES = HISTOGRAM("lockstep_batch_bytes", "Bytes of text in each batch that the primary has committed");
        ENTRY_SECONDS = HISTOGRAM("lockstep_entry_seconds", "At the primary: time from an entry's first sending until all replicas acknowledged its commit, to the millisecond");
        ATTEMPTS = COUNTER("lockstep_voting_attempts_total", "Times that the primary sent an entry for votes under a new attempt");
        STALLS = COUNTER("lockstep_stalls_total", "Batches that took more than a second at the primary");
        VOTES = COUNTER("lockstep_votes_total", "Votes that the primary has counted") by [
            label("vote", "yes, or the reason for a no", &tally::VOTES),
        ];
        FLUSHES = HISTOGRAM("lockstep_flush_seconds", "How long each flush of the disk took") by [
            label("requests", "how many requests shared the flush", &metrics::GROUPS),
        ];
        GROUPS = HISTOGRAM("lockstep_storage_group_requests", "Requests that the storage served together");
        INDEX_BEHIND = GAUGE("lockstep_search_index_behind", "1 while the search index of this data node is being built or catches up. Searches are then slower");
        INDEX_BYTES = GAUGE("lockstep_search_index_bytes", "The dictionaries and columns of this data node's search index") by [
            label("place", "those beyond `search.memory_bytes` are only on the disk, and make searches slower", &["memory", "disk"]),
        ];
        DISK_SIZE = GAUGE("lockstep_disk_size_bytes", "The size of the disk on which the data directory lies");
        DISK_FREE = GAUGE("lockstep_disk_free_bytes", "Free space on the disk of the data directory");
        DISK_LEVEL = GAUGE("lockstep_disk_room", "1 for the level of this node's disk") by [
            label("room", "`low` is a warning. The later levels stop uploads, and then messages", &DiskLevel::NAMES),
        ];
        MISSING_FILES = GAUGE("lockstep_missing_files", "Files whose copy at this data node is missing or damaged") by [
            label("state", "the node is fetching them, or no replica has them intact", &["lacking", "lost"]),
        ];
        ERASE_FAILS = GAUGE("lockstep_erase_fails", "1 if the last try of this data node to erase deleted data has failed");
        LAST_BACKUP = GAUGE("lockstep_last_backup_seconds", "When the last backup that this data node heard of was made, in seconds since 1970; 0 if none");
        LETTERS = COUNTER("lockstep_letters_total", "Peer messages to other nodes") by [
            label("lane", "the lane", &LANES),
            label("outcome", "a message has failed if the receiver did not take it, or if too many messages were waiting", &["sent", "failed"]),
        ];
    }

    "Gateways", "If several clients without a token request the same page at once, `lockstep_answers_total` and the four metrics with \"call\" in their names count one read. They also count the requests of the gateway's own jobs." {
        JOB_RUNS = COUNTER("lockstep_job_runs_total", "The runs of a job that this gateway has begun. A job that follows the events runs once for each lease") by [
            label("name", "the job, as in `lockstep status --jobs`", &[]),
        ];
        JOB_FAILURES = COUNTER("lockstep_job_failures_total", "The runs of a job that failed at this gateway, also for lack of a primary or of an upgrade") by [
            label("name", "the job, as in `lockstep status --jobs`", &[]),
        ];
        RETENTION_FAILURES = COUNTER("lockstep_retention_failures_total", "Checks for expired messages that failed at this gateway");
        DELIVERIES = COUNTER("lockstep_deliveries_total", "Tries of this gateway to send a push, a mail, an app's event or a ring") by [
            label("medium", "the kind of delivery", JOBS),
            label("outcome", "a delivery that is given up also counts as failed", &["sent", "failed", "given_up"]),
        ];
        RETRYING = GAUGE("lockstep_deliveries_retrying", "Receivers whose push, mail, event or ring has failed, and waits for a retry at this gateway") by [
            label("medium", "the kind of delivery", JOBS),
        ];
        PROBLEMS = GAUGE("lockstep_problems", "The problems that this gateway found in its last look, up to 10 s ago. `lockstep status` names them") by [
            label("kind", "the kind of problem", Kind::NAMES),
        ];
        STREAMS = GAUGE("lockstep_event_streams", "Clients that follow events at this gateway. At most 3 in 4 connections may do this");
        READY = GAUGE("lockstep_ready", "1 when this gateway knows a primary that serves, else 0");
        REQUESTS = HISTOGRAM("lockstep_request_seconds", "The number and the duration of clients' requests") by [
            label("call", "the name of the endpoint, or `other` for a request without a route", &[]),
            label("class", "the class of the answer's status", &["2xx", "3xx", "4xx", "5xx"]),
        ];
        ARRIVALS_WAITING = GAUGE("lockstep_arrivals_waiting", "Opening pages that the gateway holds until their turn");
        ARRIVALS_DEFERRED = COUNTER("lockstep_arrivals_deferred_total", "Requests of opening pages that got `wait_your_turn`");
        UNDER_WAY = GAUGE("lockstep_calls_under_way", "Clients' reads and writes that wait for the cluster");
        ON_HOLD = GAUGE("lockstep_calls_on_hold", "Reads and writes that wait because no primary is known");
        HELD = COUNTER("lockstep_calls_held_total", "Reads and writes that had to wait for a primary");
        RETRIES = COUNTER("lockstep_call_retries_total", "Tries of reads and writes after the first of each");
        ANSWERS = COUNTER("lockstep_answers_total", "Reads and writes, by what the cluster answered") by [
            label("kind", "the kind of request", &["write", "read"]),
            label("answer", "the answer", &gateway::metrics::ANSWERS),
        ];
        MEDIA_CALLS = GAUGE("lockstep_media_calls", "Calls whose sound and video this gateway forwards");
        MEDIA_PEOPLE = GAUGE("lockstep_media_people", "People in the calls of this gateway");
        MEDIA_ADMISSIONS = COUNTER("lockstep_media_admissions_total", "Devices that this gateway admitted to a call, also after a lost connection");
        MEDIA_MOVES = COUNTER("lockstep_media_moves_total", "Moves of a call between gateways that this one decided") by [
            label("cause", "why the call left its gateway", &["stop", "fault"]),
        ];
        MEDIA_FAILURES = COUNTER("lockstep_media_process_failures_total", "Times that the media process crashed, fell silent or did not start");
        MEDIA_BYTES = COUNTER("lockstep_media_bytes_total", "The size of the packets of the media process") by [
            label("direction", "as the process sees it", &["in", "out"]),
            label("transport", "the client port counts as TCP, and a TURN server as UDP", &["udp", "tcp"]),
        ];
        MEDIA_DROPS = COUNTER("lockstep_media_dropped_packets_total", "Packets of calls that a full or failing socket did not take");
        MEDIA_WEB_PORT = COUNTER("lockstep_media_web_port_connections_total", "Connections that reached a call or a test through the client port. A browser may try one, and use another way");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_unique_and_of_one_form() {
        let mut names: Vec<_> = ALL.iter().map(|family| family.name).collect();
        names.sort_unstable();
        names.dedup();
        assert_eq!(names.len(), ALL.len());
        for family in ALL {
            let is_ours = ["lockstep_", "process_"].iter().any(|prefix| family.name.starts_with(prefix));
            assert!(is_ours && family.name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_'), "{}", family.name);
            assert_eq!(family.name.ends_with("_total"), family.kind == MetricType::COUNTER, "{}", family.name);
        }
    }

    #[test]
    fn a_sample_has_exactly_the_defined_labels() {
        assert!(LETTERS.allows(&[("lane", "bulk"), ("outcome", "sent")]) && LAG.allows(&[("node", "7")]));
        for labels in
            [&[("lane", "bulk")][..], &[("lane", "bulk"), ("result", "sent")], &[("lane", "x"), ("outcome", "sent")]]
        {
            assert!(!LETTERS.allows(labels), "{labels:?}");
        }
    }
}
