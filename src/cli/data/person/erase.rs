//! Finds every message that names a person, and removes the person from it. A repeat goes on after an interruption.
//!
//! Not here: what goes and what stays (`lockstep_chat::erasure`).

use crate::cli::common::Failure;
use crate::cli::common::operator::Operator;
use crate::cli::data::backup::Source;
use crate::cli::data::import::progress::Phase;
use lockstep_chat::erasure::traces_in;
use lockstep_chat::{Account, Act, ChannelName, DisableUser, EraseProfile, EraseTraces, TRACES_MAX, Traces, UserName};
use lockstep_protocol::backup::Record;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::storage::StorageError;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// Returns the number of the changed messages.
pub async fn run(operator: &Operator, config: &Path, account: &Account) -> Result<usize, Failure> {
    let user = &account.user;
    operator.require_version(EraseTraces::SINCE).await?;
    if !account.is_disabled {
        operator.write(DisableUser { user: user.clone() }).await?;
    }
    let found = find(&Source::freeze(config, Act::PersonErase { user: user.clone() }, false).await?, user).await?;
    let count = found.values().map(BTreeSet::len).sum();
    let phase = Phase::of("erasing messages", count);
    for (channel, ids) in found {
        for ids in Vec::from_iter(ids).chunks(TRACES_MAX) {
            let traces = Traces { user: user.clone(), ids: ids.to_vec() }.into();
            operator.write(EraseTraces { channel: channel.clone(), traces }).await?;
            phase.advance(ids.len());
        }
    }
    operator.write(EraseProfile { user: user.clone() }).await?;
    Ok(count)
}

/// Reads the whole store, but keeps only ids. So no private text reaches this machine's disk.
async fn find(source: &Source, user: &UserName) -> Result<BTreeMap<ChannelName, BTreeSet<Timestamp>>, Failure> {
    let mut found = BTreeMap::<_, BTreeSet<_>>::new();
    let look = async |record| {
        let Record::Pairs(pairs) = record else { return Ok(()) };
        for (key, value) in pairs.iter() {
            for (channel, id) in traces_in(key, value, user).map_err(StorageError::from)? {
                found.entry(channel).or_default().insert(id);
            }
        }
        Ok(())
    };
    source.during(source.pairs(look)).await?;
    Ok(found)
}
