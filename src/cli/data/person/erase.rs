//! Finds every message that names a person, and removes the person from it. A repeat goes on after an interruption.
//! It also deletes the own bot's messages to the person, because reminders and notices repeat the person's words.
//!
//! Not here: what goes and what stays (`lockstep_chat::erasure`).

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::progress::Phase;
use crate::cli::data::backup::Source;
use lockstep_chat::erasure::excerpt::UNRELATED;
use lockstep_chat::erasure::{forward_in, traces_in};
use lockstep_chat::{
    Account, Act, ChannelName, DeleteMessage, DisableUser, EraseProfile, EraseTraces, TRACES_MAX, Traces, UserName,
};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::own_bot;
use lockstep_protocol::backup::Record;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::storage::StorageError;
use lockstep_protocol::storage::kv::TableError;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// The messages that an erasure changes.
pub struct Found {
    user: UserName,
    /// The person's conversation with the own bot.
    with_bot: ChannelName,
    traces: BTreeMap<ChannelName, BTreeSet<Timestamp>>,
    /// The own bot's messages to the person, also the deleted ones.
    pub from_bot: BTreeSet<Timestamp>,
    /// The messages that carry a copy of a text of the person.
    pub forwards: BTreeSet<Timestamp>,
}

impl Found {
    pub fn new(user: &UserName) -> Self {
        let with_bot = own_bot::conversation_with(user);
        Self {
            user: user.clone(),
            with_bot,
            traces: BTreeMap::new(),
            from_bot: BTreeSet::new(),
            forwards: BTreeSet::new(),
        }
    }

    /// Takes a pair of the store, but keeps only ids. So no private text reaches this machine's disk.
    pub fn add(&mut self, key: &[u8], value: &[u8]) -> Result<(), TableError> {
        for (channel, id) in traces_in(key, value, &self.user)? {
            self.traces.entry(channel).or_default().insert(id);
        }

        self.forwards.extend(forward_in(key, value, &self.user)?);
        let of_bot = traces_in(key, value, &UserName::own_bot())?;
        self.from_bot.extend(of_bot.into_iter().filter(|(channel, _)| *channel == self.with_bot).map(|(_, id)| id));
        Ok(())
    }

    /// The number of the messages that name the person.
    pub fn count(&self) -> usize {
        self.traces.values().map(BTreeSet::len).sum()
    }

    pub fn steps(&self) -> Vec<EraseTraces> {
        let mut steps = Vec::new();
        for (channel, ids) in &self.traces {
            for ids in Vec::from_iter(ids.iter().copied()).chunks(TRACES_MAX) {
                let traces = Traces { user: self.user.clone(), ids: ids.to_vec() }.into();
                steps.push(EraseTraces { channel: channel.clone(), traces });
            }
        }
        steps
    }
}

/// The number of the messages that an erasure would change. This leaves no entry in the audit log.
pub async fn count(config: &Path, user: &UserName) -> Result<usize, CommandError> {
    Ok(find(&Source::freeze(config, None, false).await?, user).await?.count())
}

pub async fn run(operator: &Operator, config: &Path, account: &Account) -> Result<Found, CommandError> {
    let user = &account.user;
    if !account.is_disabled {
        operator.write(DisableUser { user: user.clone() }).await?;
    }
    let found = find(&Source::freeze(config, Act::PersonErase { user: user.clone() }, false).await?, user).await?;
    let phase = Phase::of("erasing messages", found.count() + found.from_bot.len());
    for step in found.steps() {
        let count = step.traces.ids.len();
        operator.write(step).await?;
        phase.advance(count);
    }

    let service = operator.service();
    for &id in &found.from_bot {
        match service.write_by(&own_bot::caller(), DeleteMessage { id }).await {
            // The message may have expired since it was found.
            Ok(_) | Err(ServiceError::Operation(OperationError::MessageNotFound { .. })) => phase.advance(1),
            Err(failure) => return Err(failure.into()),
        }
    }

    operator.write(EraseProfile { user: user.clone() }).await?;
    Ok(found)
}

async fn find(source: &Source, user: &UserName) -> Result<Found, CommandError> {
    let mut found = Found::new(user);
    let look = async |record| {
        let Record::Pairs(pairs) = record else { return Ok(()) };
        Ok(pairs.iter().try_for_each(|(key, value)| found.add(key, value)).map_err(StorageError::from)?)
    };
    source.during(source.pairs_without(UNRELATED, look)).await?;
    Ok(found)
}
