//! The message in which the program's own bot tells a person of a lost device.

use super::bot_words::language_of;
use crate::error::ServiceError;
use crate::state::ClientApi;
use lockstep_chat::{DeviceLoss, PagerBy, ReadPagers, Text, Timestamp, UserName};
use lockstep_parse::literal::literal;
use lockstep_protocol::operation::OperationError;

/// Each gateway may do this, so each loss has one key. For the last device that rings, it is the minute.
pub async fn tell(api: &ClientApi, user: &UserName, loss: &DeviceLoss, now: Timestamp) -> Result<(), ServiceError> {
    let language = language_of(api, user).await;
    let (occasion, text) = match loss {
        DeviceLoss::Rings => {
            let pagers = api.service.read_as_operator(ReadPagers { by: PagerBy::User(user.clone()) }).await?;
            if pagers.iter().any(|(_, pager)| pager.has_counting_device()) {
                return Ok(());
            }

            let words =
                language.text("No device rings for you any more, so an alert will not wake you. Add one here:", &[]);
            (format!("lost-device-{}", now.0 / 60_000_000), format!("{words} {}/settings/rings", api.url))
        }
        DeviceLoss::Pushes(id, name) => {
            let name = literal(name.as_str());
            let words = language.text(
                "“{device}” no longer gets notifications about messages. To get them again, open Lockstep there.",
                &[("device", name.as_str())],
            );
            (format!("lost-pushes-{}", id.0), words)
        }
    };

    let text = Text::cut(&text).map_err(|_| ServiceError::Internal("the notice of a lost device is no text"))?;
    match api.service.tell_once(user, &occasion, text).await {
        // The person has left, or another gateway has told them in another language.
        Err(ServiceError::Operation(OperationError::Refused(_) | OperationError::KeyReused)) => Ok(()),
        told => told,
    }
}
