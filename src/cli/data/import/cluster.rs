//! The import's client of the cluster. A dry run reads but never writes. Without settings, the cluster counts as empty
//! and closed.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_actors::gateway::ClientRequest;
use lockstep_chat::{
    Act, Action, ChannelName, EMPTIED, EmailAddress, File, FoundGroup, IMPORT_ITEMS_MAX, ImportAnswer, ImportLink,
    ImportQuery, ImportedArchive, ImportedDetail, ImportedMessage, ImportedPerson, ListedFile, Outcome, PAGE_MAX,
    Profile, ReadAccess, ReadAddresses, ReadChannelKey, ReadGroups, ReadImports, ReadWebhooks, Refusal, Restrictions,
    TokenId, TokenKind, TypedRead, UserName,
};
use lockstep_gateway::maintenance::file_limits::FileLimits;
use lockstep_gateway::service::admins::all_profiles;
use lockstep_gateway::service::{ClientService, operator as as_operator};
use lockstep_import::report::Mode;
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_protocol::operation::{Answer, OperationError};
use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::OnceCell;

/// How often a request is tried while it is aborted, or while the cluster is overloaded.
const TRIES_MAX: u32 = 5;
/// The first pause after `overloaded`. It doubles with each try.
const PAUSE: Duration = Duration::from_millis(500);
const TIMEOUT: Duration = Duration::from_secs(60);

/// How many small requests are under way together. More would delay the posts of users.
pub const REQUESTS_AT_ONCE: usize = 128;

pub struct Cluster {
    operator: Option<Operator>,
    is_dry_run: bool,
    file_limits: OnceCell<FileLimits>,
}

/// An imported message that a conversation holds.
#[derive(Clone, Copy)]
pub struct Held {
    pub id: Timestamp,
    /// Its id at the source.
    pub posted_at: Timestamp,
    /// The time of its import.
    pub brought_at: Timestamp,
}

pub fn stopped(reason: impl Display) -> CommandError {
    CommandError::new(format!("the command stopped: {reason}. Run it again: it continues where it was"))
}

/// Works on several items at a time, so that their requests share round trips and flushes. Keeps the order of the results.
pub async fn at_once<I, T>(
    count: usize,
    items: impl IntoIterator<Item = I>,
    work: impl AsyncFn(I) -> Result<T, CommandError>,
) -> Result<Vec<T>, CommandError> {
    stream::iter(items).map(|item| work(item)).buffered(count).try_collect().await
}

pub fn unexpected() -> CommandError {
    stopped("the cluster sent a response of the wrong kind")
}

/// Repeats a request that the cluster had no time for, as during a view change. Such a request has had no effect.
async fn retry_overloaded(
    pause: Duration,
    call: impl AsyncFn() -> Result<Answer, CommandError>,
) -> Result<Answer, CommandError> {
    for tries in 1..TRIES_MAX {
        match call().await? {
            Answer::Failed(OperationError::Overloaded) => tokio::time::sleep(pause * (1 << (tries - 1))).await,
            answer => return Ok(answer),
        }
    }
    call().await
}

/// All items of a paged `ImportQuery`, whose answer is this variant of `ImportAnswer`.
macro_rules! all {
    ($cluster:expr, $variant:ident, $query:expr) => {
        $cluster
            .pages(|answer| if let ImportAnswer::$variant(items) = answer { Some(items) } else { None }, $query)
            .await
    };
}

impl Cluster {
    pub fn mode(&self) -> Mode {
        match (self.is_dry_run, &self.operator) {
            (false, _) => Mode::Import,
            (true, Some(_)) => Mode::Preview,
            (true, None) => Mode::PreviewWithoutCluster,
        }
    }

    pub fn new(config: Option<&Path>, is_dry_run: bool) -> Result<Self, CommandError> {
        Ok(Self {
            operator: config.map(|config| Operator::new(config, TIMEOUT)).transpose()?,
            is_dry_run,
            file_limits: OnceCell::new(),
        })
    }

    /// Adds an entry to the audit log, unless this is a dry run.
    pub async fn record(&self, act: Act) {
        if !self.is_dry_run
            && let Some(operator) = &self.operator
        {
            operator.record(act).await;
        }
    }

    pub fn service(&self) -> Option<ClientService> {
        self.operator.as_ref().map(Operator::service)
    }

    /// False in a dry run, and without a cluster.
    pub fn writes(&self) -> bool {
        self.operator.is_some() && !self.is_dry_run
    }

    /// Asks the cluster only once.
    pub async fn file_limits(&self) -> Result<FileLimits, CommandError> {
        let Some(operator) = &self.operator else { return Ok(FileLimits::default()) };
        self.file_limits.get_or_try_init(|| operator.file_limits()).await.copied()
    }

    /// Like `try_write`, for a write that must not be refused.
    pub async fn write(&self, action: impl Into<Action>) -> Result<Option<Outcome>, CommandError> {
        self.try_write(action).await?.map_err(stopped)
    }

    /// The outcome is None in a dry run.
    pub async fn try_write(&self, action: impl Into<Action>) -> Result<Result<Option<Outcome>, Refusal>, CommandError> {
        match self.send(action.into()).await? {
            Ok(outcome) => Ok(Ok(outcome)),
            Err(OperationError::Refused(refusal)) => Ok(Err(refusal)),
            Err(error) => Err(stopped(error)),
        }
    }

    /// Like `try_write`, but returns each failure.
    pub async fn send(&self, action: Action) -> Result<Result<Option<Outcome>, OperationError>, CommandError> {
        if self.is_dry_run {
            return Ok(Ok(None));
        }

        let Some(operator) = &self.operator else { return Ok(Ok(None)) };
        for _ in 0..TRIES_MAX {
            // The same key would get the stored outcome `Aborted` again.
            let call = ClientRequest::write(as_operator::operation(action.clone()));
            match retry_overloaded(PAUSE, async || operator.call(call.clone()).await).await.map_err(stopped)? {
                Answer::Written(Outcome::Aborted, _) | Answer::Failed(OperationError::Aborted) => {}
                Answer::Written(outcome, _) => return Ok(Ok(Some(outcome))),
                Answer::Failed(error) => return Ok(Err(error)),
                Answer::Read(..) | Answer::Operator(_) => return Err(unexpected()),
            }
        }
        Err(stopped(OperationError::Aborted))
    }

    /// None without a cluster.
    async fn read<R: TypedRead>(&self, read: R) -> Result<Option<R::Answer>, CommandError> {
        self.try_read(read).await?.map_err(stopped)
    }

    pub async fn try_read<R: TypedRead>(
        &self,
        read: R,
    ) -> Result<Result<Option<R::Answer>, OperationError>, CommandError> {
        let Some(operator) = &self.operator else { return Ok(Ok(None)) };
        let query = read.into().by(as_operator::caller());
        match retry_overloaded(PAUSE, async || operator.call(ClientRequest::Read(query.clone())).await).await? {
            Answer::Read(found, _) => Ok(Ok(Some(R::decode(found).ok_or_else(unexpected)?))),
            Answer::Failed(error) => Ok(Err(error)),
            Answer::Written(..) | Answer::Operator(_) => Err(unexpected()),
        }
    }

    /// None without a cluster.
    pub async fn ask(&self, query: ImportQuery) -> Result<Option<ImportAnswer>, CommandError> {
        self.read(ReadImports { query: query.into() }).await
    }

    /// `query` gets the last item so far.
    async fn pages<T>(
        &self,
        items: impl Fn(ImportAnswer) -> Option<Vec<T>>,
        query: impl Fn(Option<&T>) -> ImportQuery,
    ) -> Result<Vec<T>, CommandError> {
        let mut all = Vec::new();
        while let Some(answer) = self.ask(query(all.last())).await? {
            let page = items(answer).ok_or_else(unexpected)?;
            let is_last = page.len() < PAGE_MAX as usize;
            all.extend(page);
            if is_last {
                break;
            }
        }
        Ok(all)
    }

    pub async fn is_further_name(&self, name: &ChannelName) -> Result<bool, CommandError> {
        Ok(self.read(ReadChannelKey { name: name.clone() }).await?.is_some_and(|found| found.key != *name))
    }

    pub async fn restrictions(&self) -> Result<Arc<Restrictions>, CommandError> {
        let Some(operator) = &self.operator else { return Ok(Arc::default()) };
        Ok(operator.service().read_restrictions(Index::default()).await?)
    }

    pub async fn has_accounts(&self) -> Result<bool, CommandError> {
        Ok(self.read(ReadAccess).await?.is_none_or(|access| access.has_accounts))
    }

    pub async fn profiles(&self) -> Result<Vec<Profile>, CommandError> {
        all_profiles(async |read| Ok(self.read(read).await?.unwrap_or_default())).await
    }

    pub async fn addresses(&self, users: &[UserName]) -> Result<BTreeMap<UserName, EmailAddress>, CommandError> {
        let mut all = BTreeMap::new();
        for users in users.chunks(PAGE_MAX as usize) {
            all.extend(self.read(ReadAddresses { users: users.to_vec() }).await?.unwrap_or_default());
        }
        Ok(all)
    }

    pub async fn groups(&self) -> Result<Vec<FoundGroup>, CommandError> {
        Ok(self.read(ReadGroups::All).await?.unwrap_or_default())
    }

    /// The ids of the webhooks that post to a channel.
    pub async fn webhooks(&self, channel: &ChannelName) -> Result<Vec<TokenId>, CommandError> {
        let kind = TokenKind::Webhook { channel: channel.clone() };
        let mut ids = Vec::new();
        let mut before = None;
        loop {
            let page = self.read(ReadWebhooks { limit: PAGE_MAX, before }).await?.unwrap_or_default();
            ids.extend(page.iter().filter(|token| token.kind == kind).map(|token| token.id));
            before = page.last().map(|last| last.id);
            if page.len() < PAGE_MAX as usize {
                return Ok(ids);
            }
        }
    }

    /// All imports since cluster version 10, oldest first, each with its start.
    pub async fn archives(&self) -> Result<Vec<(Timestamp, ImportedArchive)>, CommandError> {
        all!(self, Archives, |last| ImportQuery::Archives { after: last.map(|(at, _)| *at) })
    }

    pub async fn people(&self) -> Result<Vec<ImportedPerson>, CommandError> {
        all!(self, People, |last| ImportQuery::People { after: last.map(|person| person.source.clone()) })
    }

    pub async fn links(&self) -> Result<Vec<ImportLink>, CommandError> {
        all!(self, Links, |last| ImportQuery::Links { after: last.map(|link| link.channel.clone()) })
    }

    /// The members of a conversation, sorted. With `is_listed`, those that its source has listed.
    pub async fn members(&self, channel: &ChannelName, is_listed: bool) -> Result<Vec<UserName>, CommandError> {
        all!(self, Members, |last| ImportQuery::Members { channel: channel.clone(), is_listed, after: last.cloned() })
    }

    /// The first of these imported messages with their files, at least one. `None` stands for one that is gone.
    pub async fn copies(
        &self,
        channel: &ChannelName,
        posted_at: impl Iterator<Item = Timestamp>,
    ) -> Result<Vec<Option<(ImportedMessage, Vec<File>)>>, CommandError> {
        let posted_at = posted_at.take(IMPORT_ITEMS_MAX).collect();
        match self.ask(ImportQuery::Copies { channel: channel.clone(), posted_at }).await? {
            Some(ImportAnswer::Copies(copies)) if !copies.is_empty() => Ok(copies),
            Some(_) => Err(unexpected()),
            None => Ok(vec![None]),
        }
    }

    /// The stored files of an imported message. If the source has deleted one, also the files that it still has.
    pub async fn files(
        &self,
        channel: &ChannelName,
        posted_at: Timestamp,
    ) -> Result<(Vec<File>, Option<Vec<ListedFile>>), CommandError> {
        let Some((message, files)) = self.copies(channel, [posted_at].into_iter()).await?.pop().flatten() else {
            return Ok((Vec::new(), None));
        };
        let remaining = |part| if let ImportedDetail::RemainingFiles(all) = part { Some(all) } else { None };
        Ok((files, message.with.into_iter().find_map(remaining)))
    }

    pub async fn has_messages(&self, channel: &ChannelName) -> Result<bool, CommandError> {
        let answer = self.ask(ImportQuery::Ids { channel: channel.clone(), after: None }).await?;
        Ok(matches!(answer, Some(ImportAnswer::Ids(ids)) if !ids.is_empty()))
    }

    async fn ids(&self, channel: &ChannelName) -> Result<Vec<Timestamp>, CommandError> {
        all!(self, Ids, |last| ImportQuery::Ids { channel: channel.clone(), after: last.copied() })
    }

    /// Each imported message's time at the source, with its id here.
    pub async fn imported(&self, channel: &ChannelName) -> Result<Vec<(Timestamp, Timestamp)>, CommandError> {
        all!(self, Pairs, |last| ImportQuery::Imported { channel: channel.clone(), after: last.map(|one| one.0) })
    }

    /// The ids of all messages of a conversation, oldest first. An imported one comes with its time at the source.
    pub async fn messages(&self, channel: &ChannelName) -> Result<Vec<(Timestamp, Option<Timestamp>)>, CommandError> {
        let ids = self.ids(channel).await?;
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let mut pairs = self.imported(channel).await?;
        pairs.sort_unstable_by_key(|(_, id)| *id);
        let posted_at = |id| pairs.binary_search_by_key(&id, |(_, id)| *id).ok().map(|index| pairs[index].0);
        Ok(ids.into_iter().map(|id| (id, posted_at(id))).collect())
    }

    /// The times at the source of the imported messages that must not come back: they were deleted or have expired here.
    pub async fn gone(&self, channel: &ChannelName) -> Result<Vec<Timestamp>, CommandError> {
        let pairs = self.imported(channel).await?;
        let ids = self.ids(channel).await?;
        Ok(pairs.into_iter().filter(|(_, id)| ids.binary_search(id).is_err()).map(|(posted_at, _)| posted_at).collect())
    }

    /// The imported messages of a conversation, oldest first, without the placeholders of an undo.
    pub async fn held(&self, channel: &ChannelName) -> Result<Vec<Held>, CommandError> {
        let name = || channel.clone();
        let undone = all!(self, Pairs, |last| ImportQuery::Undone { channel: name(), after: last.map(|one| one.0) })?;
        let undone = BTreeMap::from_iter(undone);
        let held = self.messages(channel).await?.into_iter().filter_map(|(id, posted_at)| {
            Some(Held { id, posted_at: posted_at?, brought_at: undone.get(&id).copied().unwrap_or(id) })
        });
        Ok(held.filter(|held| held.brought_at != EMPTIED).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    #[actix_rt::test]
    async fn an_overloaded_call_is_tried_five_times() {
        for (overloads, last, tries) in
            [(0, OperationError::Aborted, 1), (4, OperationError::Aborted, 5), (5, OperationError::Overloaded, 5)]
        {
            let calls = Cell::new(0);
            let call = async || {
                let is_overloaded = calls.replace(calls.get() + 1) < overloads;
                Ok(Answer::Failed(if is_overloaded { OperationError::Overloaded } else { OperationError::Aborted }))
            };
            assert_eq!(
                (retry_overloaded(Duration::ZERO, call).await.ok(), calls.get()),
                (Some(Answer::Failed(last)), tries)
            );
        }
    }
}
