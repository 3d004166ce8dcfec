//! `lockstep auth`: closes the cluster, and sets the rules for the sign-in.

use super::invitations::Link;
use super::lookup::is_known;
use super::sign_in;
use super::target::Target;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::print;
use crate::cli::common::{CommandError, block_on};
use clap::{Args, Subcommand};
use lockstep_chat::{AddUser, CloseCluster, UserName};
use serde_json::json;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Auth {
    #[command(subcommand)]
    what: AuthCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum AuthCommand {
    /// Require sign-in for all clients. This cannot be undone
    On,
    #[command(flatten)]
    Rules(sign_in::Command),
}

/// Closes the cluster, so that callers must authenticate, or changes how they do.
pub fn auth(arguments: &Auth) -> Result<ExitCode, CommandError> {
    let Auth { what, target, .. } = arguments;
    if let AuthCommand::Rules(command) = what {
        let (answer, lines) = block_on(sign_in::run(command, target))?;
        print(target.json, &answer, lines);
        return Ok(ExitCode::SUCCESS);
    }
    target.write(CloseCluster {})?;
    let said = "sign-in is now required. Add users with `lockstep user add`";
    print(target.json, &json!({ "cluster": "closed" }), [said.to_owned()]);
    Ok(ExitCode::SUCCESS)
}

/// Adds the first admin, and then closes the cluster. Returns the admin's password link, or None if the user exists.
pub async fn close_with_first_admin(operator: &Operator, admin: &str) -> Result<Option<String>, CommandError> {
    let user = UserName::handle(admin)?;
    let add = |link| AddUser { user: user.clone(), is_admin: true, link };
    let link =
        if is_known(operator, &user).await? { None } else { Some(Link::create(operator, &user, add).await?.address) };
    operator.write(CloseCluster {}).await?;
    Ok(link)
}
