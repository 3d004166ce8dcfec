//! Notifies the admins that a webhook has lost its channel. Most senders hide the refusal in a log.
//!
//! This is no problem of the cluster: any member can cause it, and must not ring the on-call team with that.

use super::bot_words::language_of;
use crate::error::ServiceError;
use crate::state::ClientApi;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{ChannelName, Text, Token, UserName, slack};
use lockstep_parse::instants::DAY_US;
use lockstep_parse::literal::literal;

#[derive(Clone, Copy, Debug)]
pub enum Cause {
    Archived,
    /// The webhook's account was removed from its private channel.
    NoMember,
    /// The public channel was removed while it was empty.
    Removed,
}

/// Each admin gets one message a day for a webhook, from all gateways together. After a failure, the next hour tries again.
pub async fn notify_admins(api: &ClientApi, webhook: &Token, channel: &ChannelName, cause: Cause) {
    if !api.service.has_accounts() || api.webhook_notice_quotas.admit(webhook.id).is_err() {
        return;
    }

    for admin in api.service.admins().await.unwrap_or_default() {
        if let Err(failure) = notify(api, &admin, webhook, channel, cause).await {
            log::debug!("webhook {}: {admin} was not notified of its refusal: {failure:?}", webhook.id);
        }
    }
}

async fn notify(
    api: &ClientApi,
    admin: &UserName,
    webhook: &Token,
    channel: &ChannelName,
    cause: Cause,
) -> Result<(), ServiceError> {
    // With only the id, an admin sees the title of a private channel only as its member.
    let link = format!("<#{}>", slack::channel_id(channel));
    let name = literal(webhook.user.as_str());
    let language = language_of(api, admin).await;
    let values = [("name", name.as_str()), ("channel", link.as_str())];
    let words = match cause {
        Cause::Archived => language.text(
            "The webhook “{name}” could not post, because {channel} is archived. Unarchive the channel, or revoke the webhook:",
            &values,
        ),
        Cause::Removed => language.text(
            "The webhook “{name}” could not post, because {channel} no longer exists. Create the channel again, or revoke the webhook:",
            &[("name", name.as_str()), ("channel", &literal(&format!("#{channel}")))],
        ),
        Cause::NoMember => language.text(
            "The webhook “{name}” could not post, because it is no longer in {channel}. Have it added again, or revoke the webhook:",
            &values,
        ),
    };

    let text = Text::cut(&format!("{words} {}/admin/webhooks", api.url));
    let text =
        text.map_err(|_| ServiceError::Internal("the notice of a refused webhook is not a valid message text"))?;
    api.service.notify_once(admin, &format!("refused-{}-{}", webhook.id, now().0 / DAY_US), text).await
}
