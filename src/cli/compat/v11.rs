//! Cluster version 11, of release 0.4.0. The names of its emoji are ASCII.

use crate::cli::common::CommandError;
use crate::cli::data::import::cluster::Cluster;
use lockstep_chat::{Feature, Import, ImportQuery, ImportedDetail, ImportedMessage, ReadImports};
use lockstep_gateway::compat::Unsupported;
use lockstep_import::report::Report;
use lockstep_protocol::operation::OperationError;

const WIDE: u16 = Feature::WideEmoji.since();
const LOST: &str = "reaction with a name beyond a-z: finish the upgrade with `lockstep upgrade`, and import again";

/// Whether a new emoji has failed only for the letters of its name.
pub fn is_name_too_new(failure: &impl Unsupported) -> bool {
    failure.is_upgrade_unfinished()
}

impl Cluster {
    /// Leaves out the reactions that the cluster cannot store yet. It asks only if the messages have any.
    pub async fn fit_reactions(&self, import: &mut Import, report: &mut Report) -> Result<(), CommandError> {
        let has_wide = |message: &&ImportedMessage| message.with.iter().any(is_wide_reaction);
        let Some(sample) = import.messages.iter().find(has_wide) else { return Ok(()) };
        let query = ImportQuery::Differences { channel: import.channel.clone(), messages: vec![sample.clone()] };

        if let Err(OperationError::UpgradeUnfinished) = self.try_read(ReadImports { query: query.into() }).await? {
            drop_wide_reactions(import, report);
        }
        Ok(())
    }
}

fn is_wide_reaction(part: &ImportedDetail) -> bool {
    matches!(part, ImportedDetail::Reaction(..)) && part.since() >= WIDE
}

fn drop_wide_reactions(Import { channel, messages }: &mut Import, report: &mut Report) {
    for message in messages {
        let before = message.with.len();
        message.with.retain(|part| !is_wide_reaction(part));
        report.lose_many(LOST, &format!("{channel} {}", message.posted_at), (before - message.with.len()) as u64);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{ChannelName, Emoji, Text, UserName};
    use lockstep_protocol::ids::Timestamp;

    #[test]
    fn an_import_loses_only_the_reactions_that_are_too_new_and_says_so() {
        let reaction = |name| ImportedDetail::Reaction(Emoji::new(name).expect("a name"), Vec::new());
        let with = vec![reaction("了解"), reaction("tada"), ImportedDetail::Gone];
        let user = UserName::anonymous();
        let messages = vec![ImportedMessage { posted_at: Timestamp(1), user, text: Text::deleted(), with }];
        let mut import = Import { channel: ChannelName::new("general").expect("a name"), messages };
        let mut report = Report::default();

        drop_wide_reactions(&mut import, &mut report);

        assert_eq!(import.messages[0].with, [reaction("tada"), ImportedDetail::Gone]);
        assert_eq!(report.losses[LOST].count, 1);
    }
}
