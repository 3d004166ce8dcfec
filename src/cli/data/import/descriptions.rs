//! Writes the purposes and the bookmarks of an import's conversations.

use super::cluster::{Cluster, REQUESTS_AT_ONCE, at_once, stopped};
use super::plan::Target;
use crate::cli::common::CommandError;
use lockstep_chat::{ImportDescription, ImportedDescription, Outcome, Refusal};
use lockstep_import::report::Report;
use lockstep_import::state::description::LINK_LOST;
use lockstep_protocol::operation::OperationError;

pub async fn write(cluster: &Cluster, targets: &[Target], report: &mut Report) -> Result<(), CommandError> {
    let described = Vec::from_iter(targets.iter().filter(|one| one.description != ImportedDescription::default()));
    let send = async |Target { channel, description, .. }: &Target| {
        let write = ImportDescription { channel: channel.clone(), description: description.clone().into() };
        cluster.send(write.into()).await
    };

    let answers = at_once(REQUESTS_AT_ONCE, described.iter().copied(), send).await?;
    for (Target { channel, origin, .. }, answer) in described.into_iter().zip(answers) {
        let place = origin.details.title.as_ref().map_or(channel.as_str(), |title| title.as_str());
        match answer {
            Ok(Some(Outcome::Imported(unplaced))) => report.lose_many(LINK_LOST, place, unplaced.into()),
            // An earlier import has brought it, or somebody has removed the conversation.
            Ok(_)
            | Err(OperationError::Refused(Refusal::NothingToChange(_)) | OperationError::ChannelNotFound { .. }) => {}
            Err(error) => return Err(stopped(error)),
        }
    }
    Ok(())
}
