//! `lockstep abort-write`: the last resort if the apply of one operation halts every replica.
//!
//! The operator carries the statements between the stopped nodes. `crates/protocol/src/storage/abort.rs` has the rules.
//!
//! The refusal of a repeated write does not compare secrets. After an aborted sign-in or password change, every further
//! one of that user is therefore refused until another release runs. The same write can halt the nodes again if the new
//! release has the bug too, or if a node that joined later becomes the primary. The next backup with `--since` is a
//! full one.

use super::recover::{become_owner, open_engine};
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::settings_file::{self, Wanted};
use crate::cli::common::{CommandError, block_on};
use crate::settings::{Role, Settings};
use clap::Args;
use data_encoding::BASE32_NOPAD;
use lockstep_console::output::{complain, say};
use lockstep_console::typed_path;
use lockstep_protocol::log::{seal, unseal};
use lockstep_protocol::operation::Operation;
use lockstep_protocol::storage::abort::{self, AbortError, Statement};
use std::path::PathBuf;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Arguments {
    /// The statements of all data nodes, including this one. Without them, the command prints this node's statement
    #[arg(value_name = "STATEMENT")]
    statements: Vec<String>,
    /// The settings of the stopped data node [default: LOCKSTEP_CONFIG, else the only data node in /var/lib/lockstep]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    config: Option<PathBuf>,
    #[command(flatten)]
    confirmation: Confirmation,
}

impl From<AbortError> for CommandError {
    fn from(error: AbortError) -> Self {
        Self::new(error.to_string())
    }
}

pub fn run(arguments: &Arguments) -> Result<ExitCode, CommandError> {
    let given = arguments.statements.iter().zip(1..).map(|(word, number)| parse(word, number));
    let given = given.collect::<Result<Vec<_>, _>>()?;
    let config = settings_file::find(arguments.config.as_deref(), Wanted::DataNode)?;
    let settings = Settings::load(Some(&config), Role::Node)?;
    become_owner(&settings.node.data_dir)?;
    let mut engine = open_engine(&settings.node.data_dir)?;

    crate::panics::unwind_on_this_thread();
    let (own, culprits) = abort::inspect(&engine)?;
    if given.is_empty() {
        explain(&culprits);
        say(BASE32_NOPAD.encode(&seal(&own)));
    } else {
        let effect = format!("node {} then drops the write that halts the cluster, for good", settings.node.id);
        block_on(arguments.confirmation.require(&[effect]))?;
        let index = abort::mark(&mut engine, &own, &given)?;
        say(format_args!("Done: this node aborts the write that halts it in entry {index}."));
        say("When every data node has said so, start them all, and run `lockstep verify`.");
    }
    Ok(ExitCode::SUCCESS)
}

fn parse(word: &str, number: usize) -> Result<Statement, CommandError> {
    let statement = BASE32_NOPAD.decode(word.as_bytes()).ok().and_then(|bytes| unseal(&bytes).ok());
    statement.ok_or_else(|| CommandError::usage(format!("statement {number} is damaged. Copy it again, as one word")))
}

/// Names no content, which may be private. The standard output is left to the statement.
fn explain(culprits: &[Operation]) {
    if culprits.is_empty() {
        complain("No write in this node's log halts it.");
    }
    for Operation { owner, action, .. } in culprits {
        let kind = action.untimed().0.kind();
        complain(format_args!("This write halts the node: {kind:?}, by the user {}.", owner.user.as_str()));
    }
    complain("Nothing was changed. Run this again on each data node, with the statements of all. This node's is:");
}
