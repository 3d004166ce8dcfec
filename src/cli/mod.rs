//! The command line, with one folder for each group of commands.
//!
//! Most commands print through `lockstep_console::output`, so that a closed pipe or terminal does not end them halfway.
//!
//! Exit codes:
//!
//! - 0: success.
//! - 1: failure. For `status`: degraded. For `verify`: not equal. For `import`: complete, with losses.
//! - 2: a wrong command line, or a missing `--yes`. For `status`: not serving. For `import`: stopped. For `drill`: could not run.
//! - 70 and 71: `node` or `gateway` has halted, or was removed (`node.rs`).

#![cfg_attr(not(test), warn(clippy::print_stdout, clippy::print_stderr))]

mod accounts;
mod chat;
mod cluster;
mod common;
mod data;
pub mod help;
mod lab;
mod server;
mod shell;

pub use common::operator::Operator;
pub(crate) use data::backup::nightly::make as make_backup;

use accounts::{app, audit, auth, emoji, group, retain, token, user, webhook};
use chat::{
    alert, channels, conversations, edit, history, inbox, move_thread, post, react, replies, search, star, stars, tail,
};
use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use cluster::{abort, health, init, mail, members, process, recover, renew, retry, set, shutdown, status, verify, why};
use common::{CommandError, block_on};
use data::{backup, erase, export, import, repair, restore};
use lab::{company, demo};
use lockstep_console::output::{self, complain};
use lockstep_lab::{bench, drill};
use server::serve;
use shell::{completions, manual};
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

#[derive(Debug, Parser)]
#[command(
    name = "lockstep",
    version,
    max_term_width = help::COLUMNS_MAX,
    about = "Replicated team messaging that does not lose, double or reorder a message"
)]
struct CommandLine {
    #[command(subcommand)]
    command: Command,
    /// Do not ask for confirmation before a change that cannot be undone
    #[arg(long, global = true, display_order = 900)]
    yes: bool,
}

// Each command also needs its place in `help::GROUPS`.
#[derive(Debug, Subcommand)]
enum Command {
    /// Try Lockstep: start a whole cluster on this machine
    Demo(demo::Arguments),
    /// Run a complete server, with HTTPS and accounts
    ///
    /// One process runs a data node and a gateway. With HOST, it orders a certificate and renews it automatically. The
    /// flags are saved as settings, so you need not repeat them at later starts.
    Serve(Box<serve::Arguments>),
    /// Run a server as a systemd service, which starts at boot
    Service(serve::service::Arguments),
    /// Print a code that lets another machine join this server
    JoinCode(serve::JoinCode),
    /// Add this machine to a cluster, copy the data, and serve
    Join(lockstep_setup::flags::Join),
    /// Inject faults into a test cluster, and check its guarantees
    Drill(drill::Arguments),
    /// Write the settings, certificates and units of a new cluster
    Init(init::Arguments),
    /// Forward the audio and video of calls. A gateway starts this process
    #[command(hide = true)]
    Media { listen: std::net::SocketAddr },
    /// Decode the page or the picture of a link preview. A gateway starts this process
    #[command(hide = true)]
    Decode { page_type: Option<String> },
    /// Run a data node
    Node(process::Arguments),
    /// Run a gateway, and its witness if the settings define one
    Gateway(process::Arguments),
    /// Check one process: exit code 0 if healthy, 1 if not
    ///
    /// A data node is healthy even while its cluster has no quorum. A gateway is healthy if it can serve requests.
    Health(health::Arguments),
    /// Permanently remove a running or dead machine or node
    ///
    /// A primary first hands over to another node. The removed process exits with code 71, and does so again if it is
    /// started with its old directory. The command refuses to remove the last copy of the data, or to leave fewer than
    /// `replication.min_replicas` copies.
    Remove(members::Remove),
    /// Take a data node out of service for maintenance
    Drain(members::Drain),
    /// Prepare to stop all machines, so that a majority can restart
    ///
    /// The preparation lasts for 15 minutes, and a machine forgets it when it restarts. While it lasts, no missing
    /// machine can rejoin, and any failure can stop the chat.
    PrepareStop(shutdown::Arguments),
    /// Finish an upgrade, and refuse older releases from then on
    Upgrade(members::Upgrade),
    /// Require sign-in, and configure how people sign in
    Auth(auth::Auth),
    /// Manage users: add, list, disable, reset, export, erase
    User(user::User),
    /// Manage groups of people: add, list, change, remove
    Group(group::Arguments),
    /// Manage a user's API tokens: create, list, revoke
    Token(token::Token),
    /// Create an incoming webhook, for example for a build server
    Webhook(webhook::Webhook),
    /// Manage apps: bots with commands, buttons and stored events
    App(app::App),
    /// Manage custom emoji: add a folder or a zip, alias, list, remove
    Emoji(emoji::Arguments),
    /// Order a new certificate now, for example after a revocation
    Renew(renew::Arguments),
    /// Show or change team settings, such as email and backups
    ///
    /// These settings are stored in the cluster, and take effect without a restart. Each change is tested first, and
    /// all admins are notified of it.
    Set(set::Arguments),
    /// Test the email settings
    Mail(mail::Arguments),
    /// Retry the failed items that background jobs have set aside
    Retry(retry::Arguments),
    /// Show the audit log: sign-ins, and changes to users and tokens
    Audit(audit::Audit),
    /// Set how many days a channel keeps its messages
    Retain(retain::Retain),
    /// Erase deleted texts and files from all disks now
    ///
    /// Each data node does this automatically once a day. People can keep chatting while it runs. The exit code is 1 if
    /// a data node is offline or fails.
    Erase(erase::Arguments),
    /// Compare all replicas: exit code 0 if equal, 1 if not or unread
    ///
    /// The command takes as long as one machine needs to read all its data. The machines delete no files in the
    /// meantime.
    Verify(verify::Arguments),
    /// Import messages from Slack or Mattermost
    ///
    /// The report goes to standard output, and progress to standard error. After Ctrl-C (exit code 130), run the
    /// command again to continue.
    Import(import::Import),
    /// Export messages to a file that other programs can read
    Export(export::Export),
    /// Back up the whole cluster to a file while it runs
    ///
    /// The file is readable only by its owner, and contains a checksum that reveals damage. It gets its name only when
    /// it is complete. A killed backup leaves a file `lockstep-unfinished-…`, which the next backup or export into that
    /// folder removes.
    Backup(Box<backup::Backup>),
    /// Create a new cluster from a backup
    Restore(Box<restore::Restore>),
    /// Repair the files in the bucket from the nightly backups
    ///
    /// The command reads all files in the bucket while people keep chatting. It cannot use backups in single files. The
    /// exit code is 1 if a damaged file is in no backup.
    Repair(Box<repair::Arguments>),
    /// Last resort: make one stopped data node a cluster of its own
    Recover(recover::Arguments),
    /// Last resort: abort a write that halts every data node
    ///
    /// Stop all data nodes, and run this command on each of them. It prints a statement and changes nothing. Then run
    /// it on each node again, with the statements of all nodes. It refuses if any node has applied the write. Finally,
    /// start the nodes and run `lockstep verify`.
    AbortWrite(abort::Arguments),
    /// Measure a cluster under load, and check its guarantees
    Bench(Box<bench::Arguments>),
    /// Post a message
    Post(post::Arguments),
    /// Show the messages of a channel
    History(history::Arguments),
    /// Show the replies to a message
    Replies(replies::Arguments),
    /// Search all messages that you can read
    Search(search::Arguments),
    /// Follow channels: messages, edits, reactions and stars
    ///
    /// The command continues through failovers. With --json, it prints one event per line.
    Tail(tail::Arguments),
    /// Change the text of one of your messages
    Edit(edit::Edit),
    /// Delete a message, and leave a placeholder
    Delete(edit::Delete),
    /// Move a message with its replies to another channel
    Move(move_thread::Arguments),
    /// Add a reaction to a message, or remove it
    React(react::Arguments),
    /// Star (pin) a message, or remove the star
    Star(star::Arguments),
    /// Show what is new for you: mentions, direct messages and replies
    Inbox(inbox::Arguments),
    /// Show the starred messages of a channel, or all your stars
    Stars(stars::Arguments),
    /// List the channels, create one, or change one
    Channels(channels::Arguments),
    /// List your conversations, start one, or change its members
    Conversations(conversations::Arguments),
    /// List, open and acknowledge alerts, and show who is on call
    Alert(alert::Arguments),
    /// Show the cluster: exit code 1 degraded, 2 not serving
    ///
    /// Shows all nodes and gateways, and which failures the cluster survives. The exit code is 0 if it is healthy
    Status(status::Arguments),
    /// Explain failovers and other changes of the cluster's members
    ///
    /// For each view change, the command names the failed node, the nodes that noticed it, and how long writes waited.
    /// Without a quorum, it names the missing voters.
    Why(why::Arguments),
    /// Print a shell completion script
    Completions(completions::Arguments),
    /// Print a manual page, or write all pages into a folder
    Manual(manual::Arguments),
}

/// The definition of all commands. The help, the completions, the manual pages and the reference come from it.
pub fn command() -> clap::Command {
    CommandLine::command()
}

/// Parses the command line and runs what it names.
pub fn main() -> ExitCode {
    crate::huge_pages::forbid();

    let typed: Vec<_> = std::env::args_os().collect();
    let command = parse(&typed).unwrap_or_else(|error| help::end(&typed, &error));
    crate::settings::ignore_variables_of(&keys_of_flags(&command));
    let is_server = matches!(command, Command::Node(_) | Command::Gateway(_) | Command::Serve(_) | Command::Join(_));
    crate::allocator::set_options(is_server, settings_of_server(&command));
    if !is_server {
        crate::panics::abort_on_panic();
    }
    let code = run(command).unwrap_or_else(|failure| {
        complain(format_args!("lockstep: {failure}"));
        ExitCode::from(failure.exit_code())
    });
    match output::finish() {
        Ok(()) => code,
        Err(error) => {
            complain(format_args!("lockstep: the output cannot be written: {error}"));
            ExitCode::FAILURE
        }
    }
}

/// The settings that the command's flags decide.
fn keys_of_flags(command: &Command) -> Vec<&'static str> {
    match command {
        Command::Serve(arguments) => arguments.flags.keys(),
        Command::Service(arguments) => arguments.keys(),
        Command::Join(flags) => flags.keys(),
        Command::Restore(arguments) => arguments.keys(),
        _ => Vec::new(),
    }
}

fn settings_of_server(command: &Command) -> Option<PathBuf> {
    match command {
        Command::Node(arguments) | Command::Gateway(arguments) => Some(arguments.config.clone()),
        Command::Serve(arguments) => Some(arguments.flags.machine.folder().settings()),
        _ => None,
    }
}

fn run(command: Command) -> Result<ExitCode, CommandError> {
    match command {
        Command::Demo(arguments) => demo::run(&arguments),
        Command::Serve(arguments) => serve::run(&arguments),
        Command::Service(arguments) => serve::service::run(&arguments),
        Command::JoinCode(arguments) => serve::join_code(&arguments),
        Command::Join(flags) => serve::join(&flags),
        Command::Drill(arguments) => Ok(drill::run(&arguments)),
        Command::Init(arguments) => init::run(&arguments),
        Command::Media { listen } => process::media(listen),
        Command::Decode { page_type } => process::decode(page_type.as_deref()),
        Command::Node(arguments) => process::node(&arguments),
        Command::Gateway(arguments) => process::gateway(&arguments),
        Command::Health(arguments) => health::run(&arguments),
        Command::Remove(arguments) => members::remove(&arguments),
        Command::Drain(arguments) => members::drain(&arguments),
        Command::PrepareStop(arguments) => shutdown::run(&arguments),
        Command::Upgrade(arguments) => members::upgrade(&arguments),
        Command::Auth(arguments) => auth::auth(&arguments),
        Command::User(arguments) => user::user(&arguments),
        Command::Group(arguments) => group::run(&arguments),
        Command::Token(arguments) => token::token(&arguments),
        Command::Webhook(arguments) => webhook::run(&arguments),
        Command::App(arguments) => app::run(&arguments),
        Command::Emoji(arguments) => emoji::run(&arguments),
        Command::Audit(arguments) => audit::audit(&arguments),
        Command::Retain(arguments) => retain::retain(&arguments),
        Command::Erase(arguments) => block_on(erase::run(arguments)),
        Command::Verify(arguments) => block_on(verify::run(arguments)),
        Command::Import(arguments) => import::run(&arguments),
        Command::Export(arguments) => export::run(&arguments),
        Command::Backup(arguments) => backup::run(&arguments),
        Command::Restore(arguments) => restore::run(&arguments),
        Command::Repair(arguments) => block_on(repair::run(&arguments)),
        Command::Recover(arguments) => recover::run(&arguments),
        Command::AbortWrite(arguments) => abort::run(&arguments),
        Command::Bench(arguments) => match arguments.company() {
            Some(plan) => company::run(&plan),
            None => block_on(bench::run(*arguments)).map_err(CommandError::from),
        },
        Command::Post(arguments) => block_on(post::run(arguments)),
        Command::History(arguments) => block_on(history::run(arguments)),
        Command::Replies(arguments) => block_on(replies::run(arguments)),
        Command::Search(arguments) => block_on(search::run(arguments)),
        Command::Tail(arguments) => block_on(tail::run(arguments)),
        Command::Edit(arguments) => block_on(edit::edit(arguments)),
        Command::Delete(arguments) => block_on(edit::delete(arguments)),
        Command::Move(arguments) => block_on(move_thread::run(arguments)),
        Command::React(arguments) => block_on(react::run(arguments)),
        Command::Star(arguments) => block_on(star::run(arguments)),
        Command::Renew(arguments) => block_on(renew::run(arguments)),
        Command::Mail(arguments) => block_on(mail::run(arguments)),
        Command::Retry(arguments) => block_on(retry::run(arguments)),
        Command::Set(arguments) => block_on(set::run(arguments)),
        Command::Inbox(arguments) => block_on(inbox::run(arguments)),
        Command::Stars(arguments) => block_on(stars::run(arguments)),
        Command::Channels(arguments) => block_on(channels::run(arguments)),
        Command::Conversations(arguments) => block_on(conversations::run(arguments)),
        Command::Alert(arguments) => block_on(alert::run(arguments)),
        Command::Status(arguments) => block_on(status::run(arguments)),
        Command::Why(arguments) => block_on(why::run(arguments)),
        Command::Completions(arguments) => Ok(completions::run(&arguments)),
        Command::Manual(arguments) => manual::run(&arguments),
    }
}

fn parse(typed: &[OsString]) -> Result<Command, clap::Error> {
    let matches = help::grouped(command(), typed).try_get_matches_from(typed);
    matches.and_then(|matches| CommandLine::from_arg_matches(&matches)).map(|line| line.command).or_else(|error| {
        if typed.get(1).is_none_or(|command| command != "post") {
            return Err(error);
        }
        post::read_again(typed).map(Command::Post).ok_or_else(|| post::refusal(typed, error))
    })
}
