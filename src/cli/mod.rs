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
    /// Do not ask before a change that cannot be undone
    #[arg(long, global = true, display_order = 900)]
    yes: bool,
}

// Each command also needs its place in `help::GROUPS`.
#[derive(Debug, Subcommand)]
enum Command {
    /// Try Lockstep: start a whole cluster on this machine
    Demo(demo::Arguments),
    /// Run a whole server, with HTTPS and accounts
    ///
    /// One process runs a data node and a gateway. With HOST, it orders a certificate, and renews it. The flags are saved
    /// as settings, so later starts need none
    Serve(Box<serve::Arguments>),
    /// Run a server as a systemd service, which starts at boot
    Service(serve::service::Arguments),
    /// Print a code with which one more machine joins this server
    JoinCode(serve::JoinCode),
    /// Add this machine to a cluster, copy the data, and serve
    Join(lockstep_setup::flags::Join),
    /// Break a test cluster under load, and check every promise
    Drill(drill::Arguments),
    /// Write the settings, certificates and units of a new cluster
    Init(init::Arguments),
    /// Forward the media of calls. A gateway starts this process
    #[command(hide = true)]
    Media { listen: std::net::SocketAddr },
    /// Decode the page or the picture of a link preview. A gateway starts this process
    #[command(hide = true)]
    Decode { page_type: Option<String> },
    /// Run a data node
    Node(process::Arguments),
    /// Run a gateway, and its witness if the settings define one
    Gateway(process::Arguments),
    /// Check one process: exit code 0 healthy, 1 not
    ///
    /// A data node is healthy even while its cluster has no quorum. A gateway is healthy if it can serve requests
    Health(health::Arguments),
    /// Remove a running or dead machine or node for good
    Remove(members::Remove),
    /// Take a data node out of the view, before maintenance
    Drain(members::Drain),
    /// Prepare a stop of all machines, so that a majority can start
    PrepareStop(shutdown::Arguments),
    /// Finish an upgrade, and refuse older programs from then on
    Upgrade(members::Upgrade),
    /// Close the cluster, and set the rules for the sign-in
    Auth(auth::Auth),
    /// Manage users: add, list, disable, reset, export, erase
    User(user::User),
    /// Manage groups of people: add, list, change, remove
    Group(group::Arguments),
    /// Manage the tokens of a user: create, list, revoke
    Token(token::Token),
    /// Create a URL to which programs post, such as build servers
    Webhook(webhook::Webhook),
    /// Manage apps: bots with commands, buttons and stored events
    App(app::App),
    /// Manage custom emoji: add a folder or a zip, alias, list, remove
    Emoji(emoji::Arguments),
    /// Order a new certificate now, for example after a revocation
    Renew(renew::Arguments),
    /// Show or change the team's mail, backups, bucket and ping
    ///
    /// These settings live in the cluster, and need no restart. Each change is tested first, and is told to all admins
    Set(set::Arguments),
    /// Test the settings for mail
    Mail(mail::Arguments),
    /// Try again what jobs have set aside
    Retry(retry::Arguments),
    /// Show sign-ins, and changes to users and tokens
    Audit(audit::Audit),
    /// Set for how many days a channel keeps its messages
    Retain(retain::Retain),
    /// Remove deleted texts and files from all disks now
    ///
    /// Each data node does this once a day by itself. People can chat meanwhile. The exit code is 1 if a data node is
    /// absent, or has failed
    Erase(erase::Arguments),
    /// Compare all replicas: exit code 0 equal, 1 different or unread
    Verify(verify::Arguments),
    /// Bring the messages of another program into the cluster
    Import(import::Import),
    /// Write messages into a file that other programs can read
    Export(export::Export),
    /// Copy the whole cluster into a file, while it serves
    Backup(Box<backup::Backup>),
    /// Create a new cluster from a backup
    Restore(Box<restore::Restore>),
    /// Repair the files in the bucket from the nightly backups
    ///
    /// Reads all files in the bucket, while people chat. The exit code is 1 if no backup has a damaged file
    Repair(Box<repair::Arguments>),
    /// Last resort: make one stopped data node a cluster of its own
    Recover(recover::Arguments),
    /// Last resort: abort a write that halts every data node
    ///
    /// Stop all data nodes. Run this on each of them: it prints a statement, and changes nothing. Run it on each again,
    /// with the statements of all. It refuses if any has applied the write. Then start them, and run `lockstep verify`
    AbortWrite(abort::Arguments),
    /// Measure a cluster under load, and check its promises
    Bench(Box<bench::Arguments>),
    /// Post a message
    Post(post::Arguments),
    /// Show the messages of a channel
    History(history::Arguments),
    /// Show the replies to a message
    Replies(replies::Arguments),
    /// Find messages by their words, in all that you may read
    Search(search::Arguments),
    /// Follow channels: messages, edits, reactions and stars
    ///
    /// The command continues through failovers. With --json, it prints one event a line
    Tail(tail::Arguments),
    /// Change the text of one of your messages
    Edit(edit::Edit),
    /// Delete a message, and leave a placeholder
    Delete(edit::Delete),
    /// Move a message with its replies to another channel
    Move(move_thread::Arguments),
    /// React to a message, or take the reaction back
    React(react::Arguments),
    /// Star a message, or take the star back
    Star(star::Arguments),
    /// Show what is new for you: mentions, direct messages and replies
    Inbox(inbox::Arguments),
    /// Show the starred messages of a channel, or all your stars
    Stars(stars::Arguments),
    /// List the channels, create one, or change one
    Channels(channels::Arguments),
    /// List your conversations, begin one, or change its members
    Conversations(conversations::Arguments),
    /// List, open and answer alerts, and show who is on call
    Alert(alert::Arguments),
    /// Show the cluster: exit code 1 degraded, 2 not serving
    ///
    /// Shows all nodes and gateways, and which failures the cluster survives. The exit code is 0 if it is healthy
    Status(status::Arguments),
    /// Explain view changes: cause, nodes, and the pause of writes
    ///
    /// Names the failed node, the nodes that noticed it, and how long writes waited. Without a quorum, names the
    /// missing voters
    Why(why::Arguments),
    /// Print the script with which a shell completes commands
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
