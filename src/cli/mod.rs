//! The command line, with one file for each command or group of related commands.
//!
//! Most commands print through `lockstep_console::output`, so that a closed pipe or terminal does not end them halfway.
//!
//! Exit codes:
//!
//! - 0: success.
//! - 1: failure. For `status`: degraded. For `verify`: not equal. For `import`: complete, with losses.
//! - 2: a wrong command line. For `status`: not serving. For `import`: stopped. For `drill`: could not run.
//! - 70 and 71: `node` or `gateway` has halted, or was removed (`node.rs`).

#![cfg_attr(not(test), warn(clippy::print_stdout, clippy::print_stderr))]

mod accounts;
mod api;
mod backup;
mod channels;
mod conversations;
mod demo;
mod edit;
mod export;
mod health;
mod history;
mod import;
mod init;
mod inspector;
mod install;
mod operator;
mod post;
mod private_channels;
mod process;
mod react;
mod recover;
mod replies;
mod restore;
mod search;
mod star;
mod stars;
mod status;
mod tail;
mod terminal;
mod unit;
mod verify;
mod webhook;
mod why;

use clap::error::ErrorKind;
use clap::{CommandFactory, Parser, Subcommand};
use lockstep_console::output::{self, complain};
use lockstep_lab::{bench, drill, sim};
use std::ffi::OsString;
use std::process::ExitCode;
use terminal_size::{Width, terminal_size};

/// Below this width clap's help overflows the terminal: clap does not wrap usage lines, and long flags leave no room.
const NARROW: usize = 64;

/// The error of a command, as a sentence for people.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Failure(String);

impl Failure {
    fn new(text: impl Into<String>) -> Self {
        Self(text.into())
    }
}

impl From<crate::settings::SettingsError> for Failure {
    fn from(error: crate::settings::SettingsError) -> Self {
        Self(error.to_string())
    }
}

impl From<lockstep_lab::Failure> for Failure {
    fn from(failure: lockstep_lab::Failure) -> Self {
        Self(failure.to_string())
    }
}

impl From<lockstep_console::NoSignals> for Failure {
    fn from(error: lockstep_console::NoSignals) -> Self {
        Self(error.to_string())
    }
}

#[derive(Debug, Parser)]
#[command(
    name = "lockstep",
    version,
    max_term_width = 100,
    about = "Replicated team messaging that does not lose, double or reorder a message"
)]
struct CommandLine {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Start a cluster on this machine, to try things out: 3 data nodes and 2 gateways
    Demo(demo::Arguments),
    /// Start a cluster, break it again and again under load, and check that every promise was kept
    Drill(drill::Arguments),
    /// Write all that a new cluster needs: settings, certificates, the secret, systemd units
    Init(init::Arguments),
    /// Run folders that `init` wrote as services of this machine
    Install(install::Arguments),
    /// Run a data node
    Node(process::Arguments),
    /// Run a gateway, with a witness when its settings name a directory for one
    Gateway(process::Arguments),
    /// Check the health of one process: exit code 0 healthy, 1 not
    Health(health::Arguments),
    /// Remove a running or dead node from the cluster permanently
    Remove(operator::Remove),
    /// Take a data node out of the view for a while, before maintenance
    Drain(operator::Drain),
    /// Finish an upgrade, once every process runs the new program: older programs are refused from then on
    Upgrade(operator::Upgrade),
    /// Close the cluster: from then on, callers must prove who they are
    Auth(accounts::Auth),
    /// Manage users: add, list, disable, reset
    User(accounts::User),
    /// Manage the tokens of a user: create, list, revoke
    Token(accounts::Token),
    /// Create a URL to which programs post, such as alert senders and build servers
    Webhook(webhook::Webhook),
    /// Show sign-ins, and changes to users and tokens
    Audit(accounts::Audit),
    /// Set for how many days a channel keeps its messages
    Retain(accounts::Retain),
    /// Compare the data of all replicas, byte by byte: exit code 0 all equal, 1 one differs or was not read
    Verify(verify::Arguments),
    /// Bring the messages of another program into a running cluster
    Import(import::Import),
    /// Write messages into a file that other programs can read
    Export(export::Export),
    /// Copy the whole cluster into a file, while it serves
    Backup(backup::Backup),
    /// Create a new cluster from a backup
    Restore(restore::Restore),
    /// Last resort: make one stopped data node a cluster of its own
    Recover(recover::Arguments),
    /// Run the protocol in the simulator: one seed, one run
    Sim(sim::SimArgs),
    /// Put a load on a cluster: latencies, cost, and whether it kept its promises
    Bench(Box<bench::Arguments>),
    /// Post a message
    Post(post::Arguments),
    /// Show the messages of a channel
    History(history::Arguments),
    /// Show the replies to a message
    Replies(replies::Arguments),
    /// Find messages by their words, in all that you may read
    Search(search::Arguments),
    /// Follow channels: show messages, edits, reactions and stars as they come
    Tail(tail::Arguments),
    /// Change the text of one of your messages
    Edit(edit::Edit),
    /// Delete a message, and leave a placeholder
    Delete(edit::Delete),
    /// React to a message, or take the reaction back
    React(react::Arguments),
    /// Star a message, or take the star back
    Star(star::Arguments),
    /// Show the starred messages of a channel, or what you starred in all channels
    Stars(stars::Arguments),
    /// List the channels, create one, or change one
    Channels(channels::Arguments),
    /// List your conversations, begin a private one, or change its members
    Conversations(conversations::Arguments),
    /// Show the state of the cluster: exit code 0 healthy, 1 degraded, 2 not serving
    Status(status::Arguments),
    /// Explain view changes: the cause, the nodes involved, and how long writes paused
    Why(why::Arguments),
}

/// Parses the command line and runs what it names.
pub fn main() -> ExitCode {
    let typed: Vec<_> = std::env::args_os().collect();
    let command = parse(&typed).unwrap_or_else(|error| end(&typed, &error));
    if !matches!(command, Command::Node(_) | Command::Gateway(_)) {
        crate::panics::abort_on_panic();
    }
    let done = match command {
        Command::Demo(arguments) => demo::run(&arguments),
        Command::Drill(arguments) => Ok(drill::run(&arguments)),
        Command::Init(arguments) => init::run(&arguments),
        Command::Install(arguments) => install::run(&arguments),
        Command::Node(arguments) => process::node(&arguments),
        Command::Gateway(arguments) => process::gateway(&arguments),
        Command::Health(arguments) => health::run(&arguments),
        Command::Remove(arguments) => operator::remove(&arguments),
        Command::Drain(arguments) => operator::drain(&arguments),
        Command::Upgrade(arguments) => operator::upgrade(&arguments),
        Command::Auth(arguments) => accounts::auth(&arguments),
        Command::User(arguments) => accounts::user(&arguments),
        Command::Token(arguments) => accounts::token(&arguments),
        Command::Webhook(arguments) => webhook::run(&arguments),
        Command::Audit(arguments) => accounts::audit(&arguments),
        Command::Retain(arguments) => accounts::retain(&arguments),
        Command::Verify(arguments) => block_on(verify::run(arguments)),
        Command::Import(arguments) => import::run(&arguments),
        Command::Export(arguments) => export::run(&arguments),
        Command::Backup(arguments) => backup::run(&arguments),
        Command::Restore(arguments) => restore::run(&arguments),
        Command::Recover(arguments) => recover::run(&arguments),
        Command::Sim(arguments) => Ok(sim::run(&arguments)),
        Command::Bench(arguments) => block_on(bench::run(*arguments)).map_err(Failure::from),
        Command::Post(arguments) => block_on(post::run(arguments)),
        Command::History(arguments) => block_on(history::run(arguments)),
        Command::Replies(arguments) => block_on(replies::run(arguments)),
        Command::Search(arguments) => block_on(search::run(arguments)),
        Command::Tail(arguments) => block_on(tail::run(arguments)),
        Command::Edit(arguments) => block_on(edit::edit(arguments)),
        Command::Delete(arguments) => block_on(edit::delete(arguments)),
        Command::React(arguments) => block_on(react::run(arguments)),
        Command::Star(arguments) => block_on(star::run(arguments)),
        Command::Stars(arguments) => block_on(stars::run(arguments)),
        Command::Channels(arguments) => block_on(channels::run(arguments)),
        Command::Conversations(arguments) => block_on(conversations::run(arguments)),
        Command::Status(arguments) => block_on(status::run(arguments)),
        Command::Why(arguments) => block_on(why::run(arguments)),
    };
    let code = done.unwrap_or_else(|failure| {
        complain(format_args!("lockstep: {failure}"));
        ExitCode::FAILURE
    });
    match output::finish() {
        Ok(()) => code,
        Err(error) => {
            complain(format_args!("lockstep: the output cannot be written: {error}"));
            ExitCode::FAILURE
        }
    }
}

fn parse(typed: &[OsString]) -> Result<Command, clap::Error> {
    CommandLine::try_parse_from(typed).map(|line| line.command).or_else(|error| {
        if typed.get(1).is_none_or(|command| command != "post") {
            return Err(error);
        }
        post::read_again(typed).map(Command::Post).ok_or_else(|| post::refusal(typed, error))
    })
}

/// Prints the requested help or the usage error, and exits.
fn end(typed: &[OsString], error: &clap::Error) -> ! {
    let variable = || std::env::var("COLUMNS").ok()?.parse().ok();
    let columns = terminal_size().map(|(Width(columns), _)| usize::from(columns)).or_else(variable).unwrap_or(NARROW);
    if error.kind() == ErrorKind::DisplayHelp && (1..NARROW).contains(&columns) {
        let unbroken = CommandLine::command().term_width(0).next_line_help(true).try_get_matches_from(typed);
        if let Err(help) = unbroken {
            output::write(fit(&help.to_string(), columns));
            std::process::exit(help.exit_code());
        }
    }
    error.exit()
}

/// Wraps the text to `columns`, and halves its indentation.
fn fit(text: &str, columns: usize) -> String {
    let fit = |line: &str| {
        let words = line.trim_start();
        let indentation = &line[..(line.len() - words.len()) / 2];
        let options = textwrap::Options::new(columns).word_splitter(textwrap::WordSplitter::NoHyphenation);
        textwrap::fill(words, options.initial_indent(indentation).subsequent_indent(indentation)) + "\n"
    };
    text.lines().map(fit).collect()
}

/// Bytes from the system's secure generator.
fn random<const BYTES: usize>() -> Result<[u8; BYTES], Failure> {
    let mut bytes = [0; BYTES];
    getrandom::fill(&mut bytes).map_err(|error| Failure::new(format!("cannot get random numbers: {error}")))?;
    Ok(bytes)
}

/// Runs one asynchronous command on this thread.
fn block_on<T>(future: impl Future<Output = T>) -> T {
    actix_rt::System::new().block_on(future)
}
