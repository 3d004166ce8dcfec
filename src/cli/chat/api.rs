//! The arguments that all client commands share: the gateways, the user, and how long to retry.

use super::message_lines;
use crate::cli::common::responses::decode;
use crate::cli::common::terminal::{self, safe};
use crate::cli::common::{CommandError, input};
use clap::Args;
use lockstep_api::v1::messages::WrittenJson;
use lockstep_client::call::Call;
use lockstep_client::{Client, Error, Gateway, OneMessage};
use lockstep_console::output::complain;
use std::process::ExitCode;
use std::time::Duration;

/// How long a request is retried by default.
const TIMEOUT_S: u64 = 30;
/// How long a read is retried by default while no gateway accepts a connection.
const UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(1);

/// The end of the help of each command that takes a [`Target`].
const VARIABLES: &str = "If the cluster requires sign-in, put a token from `lockstep token create` in \
     LOCKSTEP_TOKEN. If the gateway uses a private certificate authority, set SSL_CERT_FILE to its certificate.";

#[derive(Clone, Debug, Args)]
#[command(after_help = VARIABLES)]
pub struct Target {
    /// The gateways to connect to, separated by commas [default: LOCKSTEP_GATEWAY, else http://127.0.0.1:8080]
    #[arg(long, value_name = "URL,...", value_parser = addresses)]
    gateway: Option<String>,
    /// The username [default: LOCKSTEP_USER, else anonymous]
    #[arg(long, value_name = "NAME", allow_hyphen_values = true)]
    user: Option<String>,
    /// Seconds to retry while the cluster is unavailable [default: 30, but a read gives up after 1 if no gateway is reachable]
    #[arg(long = "patience", value_name = "SECONDS")]
    pub timeout: Option<u64>,
    /// Print the result as JSON
    #[arg(long)]
    pub json: bool,
}

impl Target {
    /// Whether a flag shows that the user means a gateway.
    pub fn names_gateway(&self) -> bool {
        self.gateway.is_some() || self.user.is_some()
    }

    /// Changes a message, and prints the result.
    pub async fn change(&self, call: Call<OneMessage>, key: Option<String>) -> Result<ExitCode, CommandError> {
        let response = self.writer()?.ask(&call.with_key(key).as_json()).await?;
        let written: WrittenJson<'_> = decode(&response)?;
        terminal::print(self.json, &response, written.message.as_ref().map(message_lines::plain));
        Ok(ExitCode::SUCCESS)
    }

    /// A client for writes. It waits for a gateway that is still starting.
    pub fn writer(&self) -> Result<Client, CommandError> {
        let timeout_s = self.timeout.unwrap_or(TIMEOUT_S);
        let client = Client::of(Gateway::named_or_default(
            self.gateway.clone().or_else(|| input::variable("LOCKSTEP_GATEWAY")).as_deref(),
        )?);
        let client = client.with_timeout(Duration::from_secs(timeout_s)).on_retry(move |error| {
            complain(format_args!("lockstep: {}; retrying for {timeout_s} s", explain(error)));
        });
        let client = if self.timeout.is_some() { client.ending_on_time() } else { client };
        let user = self.user.clone().or_else(|| input::variable("LOCKSTEP_USER"));
        let client = match user.filter(|user| !user.is_empty()) {
            Some(user) => client.as_user(&user)?,
            None => client,
        };
        // The token is not an argument, because other users of the machine can read arguments.
        match input::variable("LOCKSTEP_TOKEN") {
            Some(token) => Ok(client.with_token(&token)?),
            None => Ok(client),
        }
    }

    /// A client for reads. It fails quickly if no gateway runs, unless `--patience` is given.
    pub fn reader(&self) -> Result<Client, CommandError> {
        let client = self.writer()?;
        if self.timeout.is_some() {
            return Ok(client);
        }
        Ok(client.with_unreachable_timeout(UNREACHABLE_TIMEOUT).on_retry(|error| {
            if !matches!(error, Error::Unreachable(_)) {
                complain(format_args!("lockstep: {}; retrying for {TIMEOUT_S} s", explain(error)));
            }
        }))
    }
}

/// Checks a list of gateways, so that a wrong one is an error of the command line.
fn addresses(typed: &str) -> Result<String, Error> {
    Gateway::named_or_default(Some(typed))?;
    Ok(typed.to_owned())
}

impl From<Error> for CommandError {
    fn from(error: Error) -> Self {
        let key = match &error {
            Error::Unavailable { in_doubt: Some(key), .. } => key.as_str(),
            _ => return Self::new(explain(&error)),
        };
        Self::new(format!("{}; it may have taken effect: repeat it with --key {key}", explain(&error)))
    }
}

/// The error and the next step. The text is escaped, because it may quote an untrusted server.
fn explain(error: &Error) -> String {
    let next = match error {
        Error::Unreachable(_) => {
            ". Check that the server is running, name another one with --gateway, or start `lockstep demo`"
        }
        Error::Refused(problem) if problem.status == 401 => {
            ". Put a valid token into LOCKSTEP_TOKEN: `lockstep token create USER NAME --config FILE` makes one"
        }
        Error::Invalid(_) | Error::Refused(_) | Error::Unusable(_) | Error::Unavailable { .. } => "",
    };
    format!("{}{next}", safe(&error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_gateway_is_an_error_of_the_command_line() {
        for typed in [" ,", "127.0.0.1:", "http//127.0.0.1:1"] {
            assert!(addresses(typed).is_err(), "{typed:?}");
        }
    }
}
