//! `lockstep token`: the tokens of programs.

use super::lookup::active;
use super::target::Target;
use crate::cli::common::terminal::{join_non_empty, moment, print, safe_or_empty};
use crate::cli::common::{CommandError, block_on};
use clap::{Args, Subcommand, ValueEnum};
use lockstep_api::v1::tokens::{TokenJson, TokenList};
use lockstep_chat::{CreateToken, Label, ReadTokens, RevokeToken, Scope, TokenId, TokenKind};
use lockstep_gateway::auth::secrets;
use lockstep_protocol::ids::Timestamp;
use serde_json::json;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct Token {
    #[command(subcommand)]
    what: TokenCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ScopeName {
    /// All permissions of the user
    All,
    /// Read only
    Read,
    /// Post only
    Post,
}

#[derive(Debug, Subcommand)]
enum TokenCommand {
    /// Create an API token, and print it. It is shown only once
    Create {
        /// The user that the token acts as
        handle: String,
        /// A name for the token, such as that of the program that uses it
        name: String,
        /// The permissions of the token
        #[arg(long, value_enum, default_value = "all")]
        scope: ScopeName,
    },
    /// List the tokens of a user
    List {
        /// The username
        handle: String,
    },
    /// Revoke a token. Every gateway refuses it immediately
    Revoke {
        /// The username
        handle: String,
        /// The token's id, as `list` shows it
        id: String,
    },
}

pub fn token(arguments: &Token) -> Result<ExitCode, CommandError> {
    let Token { what, target } = arguments;
    match what {
        TokenCommand::Create { handle, name, scope } => {
            let scope = match scope {
                ScopeName::All => Scope::All,
                ScopeName::Read => Scope::Read,
                ScopeName::Post => Scope::Post,
            };
            let secret = secrets::generate_token()?;
            let kind = TokenKind::Program { name: Label::new(name)?, scope };
            let id = target.write(CreateToken {
                user: block_on(async { active(&target.operator()?, handle).await })?,
                token: secrets::hash(&secret).into(),
                kind: kind.into(),
            })?;
            print(target.json, &json!({ "id": id.to_string(), "token": secret }), [secret.clone()]);
        }
        TokenCommand::List { handle } => {
            let tokens = target.read(ReadTokens { user: target.user(handle)? })?;
            let list = TokenList::from_iter(&tokens);
            print(target.json, &json!(list), list.tokens.iter().map(token_line));
        }
        TokenCommand::Revoke { handle, id } => {
            let token =
                Timestamp::parse(id).map(TokenId).map_err(|reason| CommandError::new(format!("{id}: {reason}")))?;
            target.write(RevokeToken { user: target.user(handle)?, id: token })?;
            print(target.json, &json!({ "id": id, "revoked": true }), [format!("token {id} is revoked")]);
        }
    }
    Ok(ExitCode::SUCCESS)
}

fn token_line(token: &TokenJson<'_>) -> String {
    let mut parts = vec![moment(token.created_at), token.id.to_string()];
    parts.extend([Some(token.kind), token.scope, token.name].map(safe_or_empty));
    parts.extend(token.used_at.map(|at| format!("(last used {})", moment(at))));
    join_non_empty(parts, "  ")
}
