//! Writes the steps of an import to the cluster, and counts its answers. A dry run only counts.

use crate::api::caller;
use crate::api::files::kind_of;
use crate::api::media_type::MediaType;
use crate::api::names::fresh_key;
use crate::archive::message::Upload;
use crate::archive::people::Person;
use crate::archive::report::Report;
use crate::archive::walk::Step;
use crate::cli::Failure;
use crate::cli::operator::Operator;
use lockstep_actors::gateway::{ClientCall, GatewayHandle};
use lockstep_protocol::operation::{
    Action, AddUser, Answer, ChangeUser, ChannelName, DisableUser, FileInfo, ImportFile, ImportedPart, Operation,
    OperationError, Outcome, PART_BYTES_MAX, Proof, Refusal, ScopedKey, UserChange,
};
use lockstep_protocol::packed::Packed;
use std::fmt::Display;
use std::path::Path;
use std::time::Duration;

/// How often an aborted operation is tried.
const TRIES_MAX: u32 = 5;
const TIMEOUT: Duration = Duration::from_secs(60);

pub struct Cluster {
    /// None in a dry run.
    operator: Option<Operator>,
    answers: Report,
}

fn stopped(reason: impl Display) -> Failure {
    Failure::new(format!("the import stopped: {reason}. Run it again: it continues where it was"))
}

impl Cluster {
    pub fn new(config: Option<&Path>) -> Result<Self, Failure> {
        let operator = config.map(|config| Operator::new(config, TIMEOUT)).transpose()?;
        Ok(Self { operator, answers: Report::default() })
    }

    /// The outcome is None in a dry run.
    pub async fn write(&self, action: impl Into<Action>) -> Result<Result<Option<Outcome>, Refusal>, Failure> {
        let (Some(operator), action) = (&self.operator, action.into()) else { return Ok(Ok(None)) };
        for _ in 0..TRIES_MAX {
            let operation = Operation::new(ScopedKey::new("operator", &fresh_key())?, action.clone());
            match operator.gateway.call(ClientCall::write(operation.with_proof(Proof::Operator))).await {
                Answer::Written(Outcome::Aborted, _) | Answer::Failed(OperationError::Aborted) => {}
                Answer::Written(outcome, _) => return Ok(Ok(Some(outcome))),
                Answer::Failed(OperationError::Refused(refusal)) => return Ok(Err(refusal)),
                Answer::Failed(error) => return Err(stopped(error)),
                Answer::Read(..) | Answer::Operator(_) => break,
            }
        }
        Err(stopped(OperationError::Aborted))
    }

    pub async fn take(&mut self, step: Step) -> Result<(), Failure> {
        match step {
            Step::People(people) => {
                for person in people {
                    self.add(person).await?;
                }
            }
            Step::Messages(import) => {
                let count = import.messages.len() as u64;
                let outcome = self.write(import).await?.map_err(stopped)?;
                let new = if let Some(Outcome::Imported(new)) = outcome { new.into() } else { count };
                self.answers.new += new;
                self.answers.known += count.saturating_sub(new);
            }
            Step::File(channel, upload, content) => self.upload(&channel, upload, &content).await?,
        }
        Ok(())
    }

    /// Adds an account. Its link is thrown away, so nobody can sign in until an admin makes a new one.
    async fn add(&mut self, Person { user, name, has_left }: Person) -> Result<(), Failure> {
        let link = caller::hash(&caller::generate_token().map_err(stopped)?).into();
        let added = self.write(AddUser { user: user.clone(), is_admin: false, link }).await?;
        if let Err(Refusal::UserExists(_)) = added {
            self.answers.known_users.push(user.to_string());
            return Ok(());
        }
        added.map_err(stopped)?;
        if name.is_some() {
            let change = UserChange::DisplayName(name).into();
            self.write(ChangeUser { user: user.clone(), change }).await?.map_err(stopped)?;
        }
        if has_left {
            self.write(DisableUser { user }).await?.map_err(stopped)?;
        }
        Ok(())
    }

    async fn upload(&mut self, channel: &ChannelName, upload: Upload, content: &[u8]) -> Result<(), Failure> {
        let Upload { posted_at, position, name, media_type, path } = upload;
        let (kind, pixels) = kind_of(content, MediaType(&media_type)).map_err(stopped)?;
        let info = FileInfo { name, kind, bytes: u32::try_from(content.len()).map_err(stopped)?, pixels };
        let bytes_max = self.operator.as_ref().map_or(0, |operator| operator.files_bytes_max);
        for (number, content) in (0..).zip(content.chunks(PART_BYTES_MAX as usize)) {
            let (offset, content) = (number * PART_BYTES_MAX, Packed(content.to_vec()));
            let part = ImportedPart { posted_at, position, info: info.clone(), offset, content, bytes_max }.into();
            let reason = match self.write(ImportFile { channel: channel.clone(), part }).await? {
                Ok(_) | Err(Refusal::NothingToChange(_)) => continue,
                Err(Refusal::FilesFull) => "file without room: raise files.max_bytes, and import again",
                Err(_) => "file that differs from the one of an earlier import",
            };
            self.answers.lose(reason, &path);
            return Ok(());
        }
        self.answers.files += 1;
        Ok(())
    }

    pub fn messages(&self) -> u64 {
        self.answers.new + self.answers.known
    }

    /// Adds the cluster's answers to the report of the reader.
    pub fn complete(self, mut report: Report) -> Report {
        let Report { new, known, files, known_users, losses, .. } = self.answers;
        report.losses.extend(losses);
        Report { new, known, files, known_users, ..report }
    }
}
