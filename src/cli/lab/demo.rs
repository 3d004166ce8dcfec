//! `lockstep demo`: a whole cluster on this machine, with one process for each data node and gateway.
//!
//! The demo starts the processes, waits until they serve, and prints how to try them. At Ctrl-C it stops the data
//! nodes, the lowest id first, so that the primary changes at most once. The gateways stop last, because their
//! witnesses vote until the end. The data stays in the directory for the next start.
//!
//! A process that dies is not restarted, so that users can watch the effect of the failure.
//!
//! The demo also stops when its output is closed. It stops with its terminal, unless it was started with `nohup`.
//!
//! Not here: the files of the cluster, and starting and stopping processes (`lockstep_lab::local`).

mod earlier;
mod history;
mod sample;

use crate::cli::accounts::auth::close_with_first_admin;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::{DEMOS, SETTINGS_FILE};
use crate::cli::common::{CommandError, block_on};
use clap::Args;
use lockstep_actors::gateway::GatewayHandle;
use lockstep_client::Client;
use lockstep_console::demo::{DIR, SAMPLE_DIR};
use lockstep_console::output::{complain, say, until_gone};
use lockstep_console::{Stops, typed_path};
use lockstep_lab::local::children::Children;
use lockstep_lab::local::layout::{GATEWAYS_MAX, Layout, Member, NODES_MAX, PORT_OFFSET_MAX};
use lockstep_lab::local::{lock, make_dir, refuse_survivors, write_secret};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

/// How long the cluster may take until it serves.
const START: Duration = Duration::from_secs(60);
/// How long the demo then waits for all data nodes to be in the view. After that, it continues with fewer.
const JOIN: Duration = Duration::from_secs(30);
/// How long a gateway may take to answer.
const ANSWER: Duration = Duration::from_secs(3);
/// The username of the first admin.
const ADMIN: &str = "admin";
const POLL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug, Args)]
pub struct Arguments {
    /// The directory for all files of the demo [default: lockstep-data, or lockstep-sample with --sample]
    #[arg(long, value_parser = typed_path())]
    dir: Option<PathBuf>,
    /// The number of data nodes
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=i64::from(NODES_MAX)))]
    data_nodes: u32,
    /// The number of gateways
    #[arg(long, default_value_t = 2, value_parser = clap::value_parser!(u32).range(1..=i64::from(GATEWAYS_MAX)))]
    gateways: u32,
    /// Add this number to every port, to avoid ports in use. Use 150 or more next to another demo
    #[arg(long, default_value_t = 0, value_parser = clap::value_parser!(u32).range(0..=i64::from(PORT_OFFSET_MAX)))]
    port_offset: u32,
    /// Delete the data of an earlier demo in the directory first
    #[arg(long)]
    fresh: bool,
    /// Require sign-in with a password, and print the first admin's invitation link
    #[arg(long)]
    accounts: bool,
    /// Start with a sample team: people, threads, a poll and an alert. Prints two sign-in links
    #[arg(long)]
    sample: bool,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Runs the demo until it is told to stop.
pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let Arguments { dir, data_nodes, gateways, port_offset, .. } = arguments;
    let usual = Path::new(if arguments.sample { SAMPLE_DIR } else { DIR });
    let layout = Layout::new(dir.as_deref().unwrap_or(usual), *data_nodes, *gateways, *port_offset);
    make_dir(&layout.dir)?;
    let _lock = lock(&layout)?;
    refuse_survivors(&layout)?;
    if arguments.fresh {
        let loss = format!("this deletes all messages and accounts of the demo in {} for good", layout.dir.display());
        block_on(arguments.confirmation.require(earlier::has_data(&layout).then_some(loss).as_slice()))?;
        layout.clear().map_err(|e| CommandError::new(format!("{} cannot be cleared: {e}", layout.dir.display())))?;
    }
    if arguments.sample {
        sample::refuse_other_data(&layout)?;
    }
    refuse_ports_in_use(&layout)?;
    write_secret(&layout.secret())?;
    layout.write_configs().map_err(|e| CommandError::new(format!("the settings cannot be written: {e}")))?;
    link_settings(&layout);
    earlier::refuse_without_quorum(&layout, *port_offset)?;
    block_on(supervise(&layout, arguments))
}

/// Lets the commands of operators find this demo (`settings_file.rs`). Never replaces a file that is not a link.
fn link_settings(layout: &Layout) {
    let link = layout.dir.join(SETTINGS_FILE);
    let linked = || {
        match link.symlink_metadata() {
            Ok(found) if found.is_symlink() => std::fs::remove_file(&link)?,
            Ok(_) => return Ok(()),
            Err(_) => {}
        }
        std::os::unix::fs::symlink(std::path::absolute(&layout.members[0].config)?, &link)
    };
    // Some file systems have no links, and the demo works without this one.
    if let Err(error) = linked() {
        complain(format_args!("lockstep: warning: {}: {error}. Commands for operators need --config", link.display()));
    }
}

fn refuse_ports_in_use(layout: &Layout) -> Result<(), CommandError> {
    for member in &layout.members {
        for (what, port) in member.ports() {
            let name = &member.name;
            let taken = |e| {
                CommandError::new(format!(
                    "{name} needs port {port} of 127.0.0.1 for its {what}: {e}. Use --port-offset 200 or another \
                     number to move all ports of the demo"
                ))
            };
            std::net::TcpListener::bind(("127.0.0.1", port)).map_err(taken)?;
        }
    }
    Ok(())
}

async fn supervise(layout: &Layout, arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let mut stops = Stops::new()?;
    let mut children = Children::default();
    let started = start(layout, &mut children);
    let served = tokio::select! {
        served = async { started?; serve(layout, &mut children, arguments).await } => served,
        () = stops.next() => Ok(()),
        () = until_gone() => Ok(()),
    };
    say("\nStopping. Press Ctrl-C again to stop immediately.");
    tokio::select! {
        () = children.stop(layout) => say(format_args!("All stopped. What was posted is kept in {}.", layout.dir.display())),
        () = stops.next() => {
            children.kill();
            say(format_args!("Ended. What was acknowledged is kept in {}.", layout.dir.display()));
        }
    }
    served.map(|()| ExitCode::SUCCESS)
}

fn start(layout: &Layout, children: &mut Children) -> Result<(), CommandError> {
    say(format_args!("Starting in {}:", layout.dir.display()));
    layout.members.iter().try_for_each(|member| Ok(children.start(layout, member)?))
}

/// Waits until the cluster serves, says so, and then watches; ends only with a failure.
async fn serve(layout: &Layout, children: &mut Children, arguments: &Arguments) -> Result<(), CommandError> {
    say("Waiting until it serves ...");
    wait_until_ready(layout, children).await?;
    let operator = Operator::new(&layout.members[0].config, START)?;
    let joined = wait_until_joined(layout, &operator).await;
    let links = add_accounts(layout, &operator, arguments).await?;
    welcome(layout, joined, operator.has_accounts().await.unwrap_or_default(), &links);
    loop {
        for (name, how) in children.reap() {
            say_lost(layout, &name, &how);
        }
        for name in children.adopt(layout) {
            say(format_args!("\n{name} runs again."));
        }
        if children.is_empty() {
            return Err(CommandError::new("every process has ended"));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns the usernames of the new accounts, with their links.
async fn add_accounts(
    layout: &Layout,
    operator: &Operator,
    arguments: &Arguments,
) -> Result<Vec<(&'static str, String)>, CommandError> {
    if sample::is_in(layout) {
        Ok(Vec::new())
    } else if arguments.sample {
        sample::fill(layout, operator).await
    } else if arguments.accounts {
        Ok(Vec::from_iter(close_with_first_admin(operator, ADMIN).await?.map(|link| (ADMIN, link))))
    } else {
        Ok(Vec::new())
    }
}

async fn wait_until_ready(layout: &Layout, children: &mut Children) -> Result<(), CommandError> {
    let begun = Instant::now();
    let mut waited_for: Vec<&Member> = layout.gateways().collect();
    while let Some(gateway) = waited_for.last() {
        if let Some((name, how)) = children.reap().first() {
            let log = layout.log(name);
            let removed = rejoin_advice(layout, name);
            return Err(CommandError::new(format!(
                "{name} {how} before the cluster served; its last lines:\n{}{}",
                tail(&log),
                removed.map(|way| format!("\n{way}")).unwrap_or_default()
            )));
        }
        if begun.elapsed() > START {
            let logs = layout.dir.join("*/log");
            return Err(CommandError::new(format!(
                "the cluster does not serve after {} s; see {}",
                START.as_secs(),
                logs.display()
            )));
        }
        if client(gateway)?.is_ready().await {
            waited_for.pop();
        } else {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
    Ok(())
}

/// A client for one gateway, without retries.
fn client(gateway: &Member) -> Result<Client, CommandError> {
    Ok(Client::new(&gateway.url())?.asking_once(ANSWER))
}

/// Waits up to `JOIN` until all data nodes are in the view. Returns how many are.
async fn wait_until_joined(layout: &Layout, operator: &Operator) -> usize {
    let begun = Instant::now();
    loop {
        let report = operator.gateway.cluster().await;
        let joined = report.view.map_or(0, |view| view.replicas.len());
        if joined >= layout.node_count() || begun.elapsed() > JOIN {
            return joined;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

fn welcome(layout: &Layout, joined: usize, has_accounts: bool, links: &[(&str, String)]) {
    say(format_args!("\nLockstep serves, with {joined} of {} data nodes in its view.", layout.node_count()));
    say("Open the web app at any gateway:\n");
    for gateway in layout.gateways() {
        say(format_args!("    {}    {}", gateway.url(), gateway.name));
    }
    let urls: Vec<_> = layout.gateways().map(Member::url).collect();
    say(format_args!("\nCommands such as `lockstep post` find it with:  export LOCKSTEP_GATEWAY={}", urls.join(",")));
    let config = layout.members[0].config.display();
    if DEMOS.iter().any(|usual| layout.dir == Path::new(usual)) {
        // An exported variable would outlive this demo, and hide the next one.
        say(format_args!("In this folder, `lockstep status` and `lockstep why` find it. Its settings are {config}."));
    } else {
        say(format_args!("Commands for operators, such as `lockstep why`:  export LOCKSTEP_CONFIG={config}"));
    }
    if has_accounts {
        invite(layout, links);
    } else {
        say("\nPaste these:\n");
        layout.curl_lines().iter().for_each(|line| say(format_args!("  {line}")));
    }
    if layout.node_count() > 1 {
        say("\nKill the primary, and keep writing. `lockstep why` then explains the failover:");
        say(format_args!("\n    {}", layout.kill_line()));
    }
    say(format_args!(
        "\nEach process has its files `pid` and `log` in {}/<name>. Ctrl-C stops everything.",
        layout.dir.display()
    ));
}

/// Prints how to sign in to a cluster with accounts.
fn invite(layout: &Layout, links: &[(&str, String)]) {
    for (handle, link) in links {
        let link = at_own_gateway(layout, link).unwrap_or_else(|| link.clone());
        say(format_args!("\nSign in as {handle}. Choose your password here:\n\n    {link}"));
    }

    if links.is_empty() {
        let config = layout.members[0].config.display();
        let admin = if sample::is_in(layout) { sample::ADMIN } else { ADMIN };
        say(format_args!(
            "\nSign-in is required. If you lose the password:  lockstep user reset {admin} --config {config}"
        ));
    }
}

/// The link at the demo's first gateway. Just after the start, the data nodes may not report a gateway's URL yet.
fn at_own_gateway(layout: &Layout, link: &str) -> Option<String> {
    let link = url::Url::parse(link).ok()?;
    Some(format!("{}{}", layout.gateways().next()?.url(), &link[url::Position::BeforePath..]))
}

/// Advice for a node that an operator removed. With its old directory, the node would only exit again.
fn rejoin_advice(layout: &Layout, name: &str) -> Option<String> {
    let was_removed = tail(&layout.log(name)).contains("was removed from cluster");
    let data = layout.data_dir(name);
    was_removed.then(|| format!("To let {name} join as a new node, delete {} first.", data.display()))
}

fn say_lost(layout: &Layout, name: &str, how: &str) {
    say(format_args!("\n{name} {how}; its log: {}", layout.log(name).display()));
    if let Some(way) = rejoin_advice(layout, name) {
        say(way);
    }
    if let Some(member) = layout.members.iter().find(|member| member.name == name) {
        say(format_args!("Start it again: {}", layout.command_line(member)));
    }
}

/// The last lines of a process's log.
fn tail(log: &Path) -> String {
    let text = std::fs::read_to_string(log).unwrap_or_default();
    let lines: Vec<_> = text.lines().rev().take(5).collect();
    lines.into_iter().rev().map(|line| format!("  {line}")).collect::<Vec<_>>().join("\n")
}
