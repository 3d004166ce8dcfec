//! Finds every message that names a person, and removes the person from it. A repeat goes on after an interruption.
//! It also deletes the own bot's messages to the person, because reminders and notices repeat the person's words.
//!
//! Not here: what goes and what stays (`lockstep_chat::erasure`).

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::data::backup::Source;
use crate::cli::data::import::progress::Phase;
use lockstep_chat::erasure::traces_in;
use lockstep_chat::{
    Account, Act, ChannelName, DeleteMessage, DisableUser, EraseProfile, EraseTraces, TRACES_MAX, Traces, UserName,
};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::own_bot;
use lockstep_protocol::backup::Record;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::storage::StorageError;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

#[derive(Default)]
struct Found {
    traces: BTreeMap<ChannelName, BTreeSet<Timestamp>>,
    /// The own bot's messages to the person, also the deleted ones.
    from_bot: BTreeSet<Timestamp>,
}

/// Returns the number of the messages that named the person.
pub async fn run(operator: &Operator, config: &Path, account: &Account) -> Result<usize, CommandError> {
    let user = &account.user;
    operator.require_version(EraseTraces::SINCE).await?;
    if !account.is_disabled {
        operator.write(DisableUser { user: user.clone() }).await?;
    }
    let found = find(&Source::freeze(config, Act::PersonErase { user: user.clone() }, false).await?, user).await?;
    let count: usize = found.traces.values().map(BTreeSet::len).sum();
    let phase = Phase::of("erasing messages", count + found.from_bot.len());
    for (channel, ids) in found.traces {
        for ids in Vec::from_iter(ids).chunks(TRACES_MAX) {
            let traces = Traces { user: user.clone(), ids: ids.to_vec() }.into();
            operator.write(EraseTraces { channel: channel.clone(), traces }).await?;
            phase.advance(ids.len());
        }
    }

    let service = operator.service();
    for id in found.from_bot {
        match service.write_by(&own_bot::caller(), DeleteMessage { id }).await {
            // The message may have expired since it was found.
            Ok(_) | Err(ServiceError::Operation(OperationError::MessageNotFound { .. })) => phase.advance(1),
            Err(failure) => return Err(failure.into()),
        }
    }

    operator.write(EraseProfile { user: user.clone() }).await?;
    Ok(count)
}

/// Reads the whole store, but keeps only ids. So no private text reaches this machine's disk.
async fn find(source: &Source, user: &UserName) -> Result<Found, CommandError> {
    let bot = UserName::own_bot();
    let with_bot = own_bot::conversation_with(user);

    let mut found = Found::default();
    let look = async |record| {
        let Record::Pairs(pairs) = record else { return Ok(()) };
        for (key, value) in pairs.iter() {
            for (channel, id) in traces_in(key, value, user).map_err(StorageError::from)? {
                found.traces.entry(channel).or_default().insert(id);
            }

            let of_bot = traces_in(key, value, &bot).map_err(StorageError::from)?;
            found.from_bot.extend(of_bot.into_iter().filter(|(channel, _)| *channel == with_bot).map(|(_, id)| id));
        }
        Ok(())
    };
    source.during(source.pairs(look)).await?;
    Ok(found)
}
