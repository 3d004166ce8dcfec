//! `lockstep import slack`: brings the archive of Slack's export into a running cluster.
//!
//! Each message is known for good by its channel and instant at Slack. So the command can be run again after a crash, or with a newer archive, and
//! adds only what is new. One thread reads the archive while the cluster takes what was read before.
//!
//! Not here: what a record of the archive becomes (`crate::archive`).

use super::operator::Operator;
use super::people::print;
use super::{Failure, block_on};
use crate::api::caller;
use crate::api::conversations::direct_name;
use crate::api::names::fresh_key;
use crate::archive::channels::{self, Kind, LISTS, Source};
use crate::archive::files::Files;
use crate::archive::markup::Ids;
use crate::archive::message::Reader;
use crate::archive::names::Names;
use crate::archive::people::{People, Person};
use crate::archive::report::Report;
use clap::{Args, Subcommand};
use lockstep_actors::gateway::{ClientCall, GatewayHandle};
use lockstep_lab::output::complain;
use lockstep_lab::typed_path;
use lockstep_protocol::operation::{
    Action, AddUser, Answer, BeginImport, ChangeUser, ChannelName, Import as Batch, Imported, KeyOwner, Operation,
    OperationError, Outcome, Proof, Refusal, UserChange, UserName, fold,
};
use serde_json::Value;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

/// How many messages go together, and how long their texts are together at most. Bytes.
const BATCH_MESSAGES: usize = 500;
const BATCH_BYTES: usize = 256 << 10;
/// How many batches may wait for the cluster.
const BATCHES_MAX: usize = 4;
/// How often an operation is tried that was aborted.
const TRIES_MAX: u32 = 5;
/// The pause between two words about the progress.
const PROGRESS: Duration = Duration::from_secs(5);

const OPERATOR: &str = "operator";

/// What `import` takes.
#[derive(Debug, Args)]
pub struct Import {
    #[command(subcommand)]
    what: ImportCommand,
}

#[derive(Debug, Subcommand)]
enum ImportCommand {
    /// An export of Slack, as JSON: the zip, or the folder where it was unpacked
    Slack {
        /// The archive
        #[arg(value_parser = typed_path())]
        archive: PathBuf,
        /// The settings of any process of the cluster: its seeds and its secret are needed
        #[arg(long, value_name = "FILE", value_parser = typed_path())]
        config: PathBuf,
        /// Only say what would come, and write nothing
        #[arg(long)]
        dry_run: bool,
        /// Print the report as JSON
        #[arg(long)]
        json: bool,
    },
}

/// Imports an archive. Exit code 0 if everything came, 1 with losses, 2 if it was stopped.
pub fn run(arguments: &Import) -> Result<ExitCode, Failure> {
    let Import { what: ImportCommand::Slack { archive, config, dry_run, json } } = arguments;
    let done = block_on(async {
        let cluster = if *dry_run { None } else { Some(Cluster(Operator::new(config, Duration::from_secs(60))?)) };
        Run::open(archive, cluster)?.finish().await
    });
    let report = match done {
        Ok(report) => report,
        Err(failure) => {
            complain(format_args!("lockstep: {failure}"));
            return Ok(ExitCode::from(2));
        }
    };
    print(*json, &serde_json::to_value(&report).unwrap_or_default(), report.lines(*dry_run));
    Ok(if report.is_complete() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// The cluster that takes the messages.
struct Cluster(Operator);

impl Cluster {
    async fn write(&self, action: impl Into<Action>) -> Result<Outcome, OperationError> {
        let action = action.into();
        for _ in 0..TRIES_MAX {
            let owner = KeyOwner::new(OPERATOR, &fresh_key()).map_err(|_| OperationError::Aborted)?;
            let operation = Operation::new(owner, action.clone()).with_proof(Proof::Operator);
            match self.0.gateway.call(ClientCall::write(operation)).await {
                Answer::Written(Outcome::Aborted, _) | Answer::Failed(OperationError::Aborted) => {}
                Answer::Written(outcome, _) => return Ok(outcome),
                Answer::Failed(error) => return Err(error),
                Answer::Read(..) | Answer::Operator(_) => break,
            }
        }
        Err(OperationError::Aborted)
    }

    /// Adds accounts. Nobody can sign in with them until an admin makes a link.
    async fn add(&self, people: Vec<Person>) -> Result<(), Failure> {
        for Person { user, name } in people {
            let link = caller::draw_token().map_err(|error| Failure::new(error.to_string()))?;
            let add = AddUser { user: user.clone(), is_admin: false, link: caller::hash(&link).into() };
            match self.write(add).await {
                Ok(_) => {}
                Err(OperationError::Refused(Refusal::UserExists(_))) => continue,
                Err(error) => return Err(stopped(&error)),
            }
            if name.is_some() {
                let change = UserChange::DisplayName(name).into();
                self.write(ChangeUser { user, change }).await.map_err(|error| stopped(&error))?;
            }
        }
        Ok(())
    }
}

fn stopped(error: &OperationError) -> Failure {
    Failure::new(format!("the import was stopped: {error}. Run it again: it goes on where it was"))
}

/// A list in the archive; empty without one.
fn list(files: &mut Files, path: &str, report: &mut Report) -> Vec<Value> {
    let Some(text) = files.read(path) else { return Vec::new() };
    let list = serde_json::from_str(&text);
    list.unwrap_or_else(|_| {
        report.lose("list that cannot be read", path);
        Vec::new()
    })
}

/// One import.
struct Run {
    files: Files,
    cluster: Option<Cluster>,
    ids: Ids,
    people: People,
    names: Names,
    sources: Vec<(Kind, Source)>,
    report: Report,
}

/// What the thread has read.
enum Read {
    People(Vec<Person>),
    Messages(ChannelName, Vec<Imported>),
}

impl Run {
    fn open(archive: &Path, cluster: Option<Cluster>) -> Result<Self, Failure> {
        let files = Files::open(archive);
        let mut files = files.map_err(|error| Failure::new(format!("{} {error}", archive.display())))?;
        let (mut ids, mut people, mut names, mut report) =
            (Ids::default(), People::default(), Names::default(), Report::default());
        let users = list(&mut files, "users.json", &mut report);
        people.read(&mut ids, &mut report, &users);
        let workspace = users.iter().find_map(|user| user["team_id"].as_str()).unwrap_or("slack").to_owned();
        let creator = UserName::new(OPERATOR)?;
        let mut sources = Vec::new();
        for (path, kind) in LISTS {
            let listed = list(&mut files, path, &mut report);
            let read = channels::read((kind, &listed, &workspace), (&mut names, &ids, &creator), &mut report);
            sources.extend(read.into_iter().map(|source| (kind, source)));
        }
        report.lose_many(
            "file that another one hides, or that is outside of the export",
            "the archive",
            files.passed_over as u64,
        );
        Ok(Self { files, cluster, ids, people, names, sources, report })
    }

    async fn finish(mut self) -> Result<Report, Failure> {
        if let Some(cluster) = &self.cluster {
            cluster.add(std::mem::take(&mut self.people.new)).await?;
        }
        let mut channels = Vec::new();
        for (kind, source) in std::mem::take(&mut self.sources) {
            if let Some(channel) = self.begin(kind, &source).await? {
                self.ids.channels.insert(source.id.clone(), channel.clone());
                self.report.channels += 1;
                channels.push((source.folder, channel));
            }
        }
        let Self { files, cluster, ids, people, report, .. } = self;
        let (give, mut take) = mpsc::channel(BATCHES_MAX);
        let reading = std::thread::spawn(move || read_all(files, &channels, (ids, people), &give));
        let (mut written, mut told_at) = (Report::default(), Instant::now());
        while let Some(read) = take.recv().await {
            match (read, &cluster) {
                (Read::People(people), Some(cluster)) => cluster.add(people).await?,
                (Read::People(_), None) => {}
                (Read::Messages(_, messages), None) => written.new += messages.len() as u64,
                (Read::Messages(channel, messages), Some(cluster)) => {
                    let count = messages.len() as u64;
                    let outcome = cluster.write(Batch { channel, messages }).await.map_err(|error| stopped(&error))?;
                    let Outcome::Imported(new) = outcome else { return Err(Failure::new("another answer came")) };
                    written.new += u64::from(new);
                    written.known += count - u64::from(new);
                }
            }
            if told_at.elapsed() > PROGRESS && std::io::stderr().is_terminal() {
                complain(format_args!("{} messages so far", written.new + written.known));
                told_at = Instant::now();
            }
        }
        let read = reading.join().map_err(|_| Failure::new("the archive could not be read to its end"))?;
        let mut report = report;
        report.add(read);
        report.add(written);
        debug_assert!(report.adds_up(), "{report:?}");
        Ok(report)
    }

    /// The channel here for one of the archive. None when it cannot come.
    async fn begin(&mut self, kind: Kind, source: &Source) -> Result<Option<ChannelName>, Failure> {
        let mut channel = match (kind, &source.channel) {
            (Kind::Public, Some(channel)) => channel.clone(),
            (Kind::Public, None) => return Ok(None),
            _ if source.is_direct => direct_name(&source.origin.members),
            _ => ChannelName::of_private(caller::random().map_err(|error| Failure::new(error.to_string()))?),
        };
        let Some(cluster) = &self.cluster else { return Ok(Some(channel)) };
        loop {
            let begin = BeginImport { channel: channel.clone(), origin: source.origin.clone().into() };
            let reason = match cluster.write(begin).await {
                Ok(Outcome::Channel { channel, .. }) => return Ok(Some(channel.name)),
                Err(OperationError::Refused(Refusal::ChannelTaken(taken))) if kind == Kind::Public => {
                    let Some(other) = self.names.other_channel(&taken, &source.id) else { return Ok(None) };
                    self.report.renamed.insert(source.shown.clone(), format!("#{other}"));
                    channel = other;
                    continue;
                }
                Err(OperationError::Refused(Refusal::ChannelTaken(_))) => {
                    "direct conversation that has messages here already: left out"
                }
                Err(OperationError::Refused(Refusal::ClusterOpen)) => {
                    "private conversation: left out, because everybody could read it in an open cluster"
                }
                Ok(_) => return Err(Failure::new("another answer came")),
                Err(error) => return Err(stopped(&error)),
            };
            self.report.lose(reason, &source.shown);
            return Ok(None);
        }
    }
}

/// Reads the messages of all channels, one channel after the other, and each day by itself. So memory does not depend on the size of the archive.
fn read_all(
    mut files: Files,
    channels: &[(String, ChannelName)],
    (mut ids, mut people): (Ids, People),
    give: &mpsc::Sender<Read>,
) -> Report {
    let mut report = Report::default();
    for (folder, channel) in channels {
        let folder = folder_of(&files, folder);
        let is_of_it = |path: &&str| path.rsplit_once('/').is_some_and(|(place, name)| place == folder && is_day(name));
        let days: Vec<_> = files.paths().filter(is_of_it).map(str::to_owned).collect();
        let mut reader = Reader::new(&mut ids, &mut people, &mut report);
        let mut batch = Batched::default();
        for day in days {
            let Some(content) = files.read(&day) else {
                reader.report.lose("file that cannot be read", &day);
                continue;
            };
            let messages = if content.trim().is_empty() { Vec::new() } else { reader.read(&day, &content) };
            let people = std::mem::take(&mut reader.people.new);
            let people = (!people.is_empty()).then_some(Read::People(people));
            let full = messages.into_iter().filter_map(|message| batch.add(message));
            for read in people.into_iter().chain(full.map(|full| Read::Messages(channel.clone(), full))) {
                if give.blocking_send(read).is_err() {
                    return report; // The import was stopped.
                }
            }
        }
        if !batch.messages.is_empty() && give.blocking_send(Read::Messages(channel.clone(), batch.messages)).is_err() {
            return report;
        }
    }
    report
}

/// The folder of a channel. Some systems write its letters in another form.
fn folder_of(files: &Files, name: &str) -> String {
    let folders = || files.paths().filter_map(|path| path.rsplit_once('/')).map(|(folder, _)| folder);
    let is_there = folders().any(|folder| folder == name);
    let like = || folders().find(|folder| !folder.is_ascii() && fold(folder) == fold(name));
    if is_there { name.to_owned() } else { like().unwrap_or(name).to_owned() }
}

/// `2024-01-02.json`. Other files beside them are no messages.
fn is_day(name: &str) -> bool {
    name.strip_suffix(".json")
        .is_some_and(|day| day.len() == 10 && day.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-'))
}

/// Messages that go together. Most days have only some, and each write waits for all replicas.
#[derive(Default)]
struct Batched {
    messages: Vec<Imported>,
    bytes: usize,
}

impl Batched {
    /// Adds a message. Gives the earlier ones when they are enough.
    fn add(&mut self, message: Imported) -> Option<Vec<Imported>> {
        let length = message.text.as_str().len();
        let is_full = self.messages.len() >= BATCH_MESSAGES || self.bytes + length > BATCH_BYTES;
        let full = (is_full && !self.messages.is_empty()).then(|| std::mem::take(&mut self.messages));
        self.bytes = if full.is_some() { length } else { self.bytes + length };
        self.messages.push(message);
        full
    }
}
