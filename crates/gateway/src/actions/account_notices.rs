//! The messages in which the program's own bot tells a person of a lost device, or of a password link.

use super::bot_words::{language_of, link_made, link_used};
use crate::error::ServiceError;
use crate::state::ClientApi;
use lockstep_chat::{AccountNotice, PagerBy, ReadPagers, Text, Timestamp, UserName};
use lockstep_parse::literal::literal;
use lockstep_protocol::operation::OperationError;

/// Each gateway may do this, so each notice has one key. For the last device that rings, it is the minute.
pub async fn tell(
    api: &ClientApi,
    user: &UserName,
    notice: &AccountNotice,
    now: Timestamp,
) -> Result<(), ServiceError> {
    let language = language_of(api, user).await;
    let (occasion, text) = match notice {
        AccountNotice::RingsLost => {
            let pagers = api.service.read_as_operator(ReadPagers { by: PagerBy::User(user.clone()) }).await?;
            if pagers.iter().any(|(_, pager)| pager.has_counting_device()) {
                return Ok(());
            }

            let words =
                language.text("No device rings for you any more, so an alert will not wake you. Add one here:", &[]);
            (format!("lost-device-{}", now.0 / 60_000_000), format!("{words} {}/settings/rings", api.url))
        }
        AccountNotice::PushesLost(id, name) => {
            let name = literal(name.as_str());
            let words = language.text(
                "“{device}” no longer gets notifications about messages. To get them again, open Lockstep there.",
                &[("device", name.as_str())],
            );
            (format!("lost-pushes-{}", id.0), words)
        }
        AccountNotice::LinkMade(link, maker) => {
            let admin = (*maker != UserName::operator()).then(|| format!("<@{maker}>"));
            (format!("link-made-{link}"), link_made(language, admin.as_deref()))
        }
        AccountNotice::LinkUsed(link) => (format!("link-used-{link}"), link_used(language)),
    };

    let text = Text::cut(&text).map_err(|_| ServiceError::Internal("a notice is no text"))?;
    match api.service.tell_once(user, &occasion, text).await {
        // The person has left, or another gateway has told them in another language.
        Err(ServiceError::Operation(OperationError::Refused(_) | OperationError::KeyReused)) => Ok(()),
        told => told,
    }
}
