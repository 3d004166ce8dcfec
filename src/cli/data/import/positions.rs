//! Moves the read positions of members over the imported messages that they have read at the source.

use super::cluster::{Cluster, at_once, stopped};
use super::plan::Target;
use crate::cli::common::CommandError;
use lockstep_chat::{IMPORT_ITEMS_MAX, ImportReading, MarkImportRead, Refusal, UserName};
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeMap;

/// For each conversation.
const WRITES_AT_ONCE: usize = 4;

/// The stretches of consecutive imported messages, as `ImportReading` takes them.
fn stretches(messages: &[(Timestamp, Option<Timestamp>)]) -> Vec<(Timestamp, Timestamp)> {
    let mut stretches = Vec::new();
    let mut before = Timestamp(0);
    for group in messages.chunk_by(|one, next| one.1.is_some() == next.1.is_some()) {
        let Some(&(last, posted_at)) = group.last() else { continue };
        stretches.extend(posted_at.map(|_| (before, last)));
        before = last;
    }
    stretches.split_off(stretches.len().saturating_sub(IMPORT_ITEMS_MAX))
}

/// Members with the same last read message share a write.
fn readings(
    messages: &[(Timestamp, Option<Timestamp>)],
    members: Vec<UserName>,
    read_until: &BTreeMap<UserName, Timestamp>,
) -> Vec<ImportReading> {
    // A later import can bring older messages, so their own times are not sorted.
    let mut newest: Option<Timestamp> = None;
    let mut newest_so_far = Vec::new();
    for (_, posted_at) in messages {
        newest = newest.max(*posted_at);
        newest_so_far.push(newest);
    }

    let mut by_last_read = BTreeMap::<Timestamp, Vec<UserName>>::new();
    for member in members {
        let until = read_until.get(&member).copied().or(newest);
        let count = newest_so_far.partition_point(|at| *at <= until);
        if let Some((id, _)) = messages[..count].last() {
            by_last_read.entry(*id).or_default().push(member);
        }
    }

    let all = stretches(messages);
    let mut readings = Vec::new();
    for (last, members) in by_last_read {
        for members in members.chunks(IMPORT_ITEMS_MAX) {
            let read = all.iter().filter(|(from, _)| *from < last).map(|&(from, end)| (from, end.min(last)));
            readings.push(ImportReading { members: members.to_vec(), stretches: read.collect() });
        }
    }
    readings
}

/// A position never passes an unread message that was written here.
pub async fn mark_read(cluster: &Cluster, Target { channel, read_until, .. }: &Target) -> Result<(), CommandError> {
    let messages = cluster.messages(channel).await?;
    if messages.iter().all(|(_, posted_at)| posted_at.is_none()) {
        return Ok(());
    }

    let members = cluster.members(channel, false).await?;
    let readings = readings(&messages, members, read_until);
    drop(messages);

    at_once(WRITES_AT_ONCE, readings, async |reading: ImportReading| {
        match cluster.try_write(MarkImportRead { channel: channel.clone(), reading: reading.into() }).await? {
            Ok(_) | Err(Refusal::NothingToChange(_)) => Ok(()),
            Err(refusal) => Err(stopped(refusal)),
        }
    })
    .await
    .map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_member_has_read_as_far_as_at_the_source() {
        let [ada, bob, eve] = ["ada", "bob", "eve"].map(|name| UserName::new(name).expect("a name"));
        let messages = [(1, Some(10)), (2, Some(20)), (3, None), (4, Some(5))];
        let messages = messages.map(|(id, at)| (Timestamp(id), at.map(Timestamp)));
        let read_until = BTreeMap::from([(bob.clone(), Timestamp(10)), (eve.clone(), Timestamp(0))]);
        let stretch = |from, end| (Timestamp(from), Timestamp(end));

        let found = readings(&messages, vec![ada.clone(), bob.clone(), eve], &read_until);

        let partly = ImportReading { members: vec![bob], stretches: vec![stretch(0, 1)] };
        let wholly = ImportReading { members: vec![ada], stretches: vec![stretch(0, 2), stretch(3, 4)] };
        assert_eq!(found, [partly, wholly]);
    }
}
