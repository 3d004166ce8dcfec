//! `lockstep bench --company`: lends the rights of an operator to the laboratory, which has only the client API.

use crate::cli::common::{CommandError, block_on};
use crate::cli::data::import::cluster::Cluster;
use crate::system::raise_open_files_max;
use lockstep_chat::{Action, TokenHash};
use lockstep_gateway::auth::secrets;
use lockstep_lab::company::{self, Operator, Plan};
use std::path::Path;
use std::process::ExitCode;

fn for_lab(failure: CommandError) -> lockstep_lab::LabError {
    lockstep_lab::LabError::new(failure.to_string())
}

impl Operator for Cluster {
    fn connect(config: &Path) -> Result<Self, lockstep_lab::LabError> {
        Self::new(Some(config), false).map_err(for_lab)
    }

    fn hash(token: &str) -> TokenHash {
        secrets::hash(token)
    }

    async fn apply(&self, action: Action) -> Result<(), lockstep_lab::LabError> {
        self.write(action).await.map(drop).map_err(for_lab)
    }
}

pub fn run(plan: &Plan) -> Result<ExitCode, CommandError> {
    // In the end, one gateway has all people, and gives streams three quarters of its connections.
    let needed = plan.people as u64 * 4 / 3 + 600;
    if let Some(files) = raise_open_files_max().filter(|files| *files < needed) {
        return Err(CommandError::new(format!(
            "this company needs {needed} open files, and the limit is {files}: raise `ulimit -Hn`"
        )));
    }
    Ok(block_on(company::run::<Cluster>(plan))?)
}
