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
    OperationError, Outcome, PART_BYTES_MAX, Proof, Query, Refusal, ScopedKey, TokenHash, UserChange, UserName,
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
        self.write_with_key(&fresh_key(), action.into()).await
    }

    async fn write_with_key(&self, key: &str, action: Action) -> Result<Result<Option<Outcome>, Refusal>, Failure> {
        let Some(operator) = &self.operator else { return Ok(Ok(None)) };
        for attempt in 0..TRIES_MAX {
            // The same key would get the stored outcome `Aborted` again.
            let operation = Operation::new(
                ScopedKey::new(UserName::operator().as_str(), &format!("{key}-{attempt}"))?,
                action.clone(),
            );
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

    /// Adds an account. Its password link is thrown away, so nobody can sign in until an admin makes a new one.
    ///
    /// Each run uses the same idempotency keys for the same person. Until these keys expire, the next run completes the
    /// account after a crash. It leaves all other accounts unchanged.
    async fn add(&mut self, Person { user, name, has_left }: Person) -> Result<(), Failure> {
        let key = blake3::hash(format!("{user} {name:?} {has_left}").as_bytes());
        let link = caller::hash(&caller::generate_token().map_err(stopped)?);
        let add = AddUser { user: user.clone(), is_admin: false, link: link.into() };
        let added = self.write_with_key(&format!("add-{key}"), add.into()).await?;
        if self.lacks_link(link).await {
            self.answers.known_users.push(user.to_string());
        }
        if let Err(Refusal::UserExists(_)) = added {
            return Ok(());
        }
        added.map_err(stopped)?;
        // These writes are refused only if an admin has changed the account since a crash. That change stays.
        if name.is_some() {
            let change = ChangeUser { user: user.clone(), change: UserChange::DisplayName(name).into() };
            let _ = self.write_with_key(&format!("name-{key}"), change.into()).await?;
        }
        if has_left {
            let _ = self.write_with_key(&format!("disable-{key}"), DisableUser { user }.into()).await?;
        }
        Ok(())
    }

    /// True if the account existed before this run, because the cluster then ignores the new link.
    async fn lacks_link(&self, link: TokenHash) -> bool {
        let Some(operator) = &self.operator else { return false };
        let answer = operator.gateway.call(ClientCall::Read(Query::Token(link))).await;
        matches!(answer, Answer::Failed(OperationError::Refused(_)))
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
