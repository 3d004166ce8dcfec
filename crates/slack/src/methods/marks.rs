//! `stars.*`, `pins.*` and `reactions.*`. Everybody in a conversation sees its stars, so a pin is a star.
//!
//! Slack reports whether a star or a reaction changed anything. So these methods use operations that are refused if
//! they would change nothing.

use super::SECOND_US;
use super::history::{paged, rendered_bytes};
use super::refused::SlackError;
use super::request::{SlackRequest, channel};
use super::table::Answer;
use super::view;
use lockstep_chat::{ChangeStar, ChannelName, Message, PAGE_MAX, Page, React, ReadStars, ReadStarsOf, slack};
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::page::MessageRef;
use serde_json::{Value, json};

/// The highest `page` number. Cursors reach the later pages.
const PAGES_MAX: u32 = 1_000;

impl SlackRequest<'_> {
    /// The message that the star or the reaction is for.
    async fn item(&self) -> Result<Message, SlackError> {
        if self.parameters.text("channel").or(self.parameters.text("timestamp")).is_none() {
            return Err(SlackError::because("no_item_specified", "name the message with `channel` and `timestamp`"));
        }
        Ok(self.message("timestamp").await?.message)
    }

    pub async fn star(&self, on: bool) -> Answer {
        let starred = self.write(ChangeStar { id: self.item().await?.id, on }).await;
        let code = if on { "already_starred" } else { "not_starred" };
        starred.map_err(|refused| refused.replace_code("nothing_to_change", code))?;
        Ok(json!({}))
    }

    pub async fn pin(&self, on: bool) -> Answer {
        let Message { id, starred_by, .. } = self.item().await?;
        let code = if on { "already_pinned" } else { "no_pin" };
        if starred_by.is_empty() != on {
            return Err(SlackError::new(code));
        }
        if !on && !starred_by.contains(&self.me) {
            return Err(SlackError::because(
                "restricted_action",
                "this pin is another user's star; ask them to remove it",
            ));
        }
        self.write(ChangeStar { id, on }).await.map_err(|refused| refused.replace_code("nothing_to_change", code))?;
        Ok(json!({}))
    }

    /// The time of a star is not stored, so `created` is that of the message.
    pub async fn pins(&self) -> Answer {
        let page = Page { limit: PAGE_MAX, before: self.cursor()?, after: None, ascending: false };
        let found = self.read(ReadStars { channel: self.channel()?, user: None, page }).await?;
        let view = self.view_of(&found).await?;
        self.budget.claim(0).try_set(found.notes.values().flatten().map(rendered_bytes).sum())?;
        let item = |message: MessageRef<'_>| {
            Some(json!({
                "type": "message",
                "channel": slack::channel_id(message.channel),
                "created": message.id.0 / SECOND_US,
                "created_by": slack::user_id(message.starred_by.first()?.as_str()),
                "message": view.linked_message(message, found.notes_of(message.id))?,
            }))
        };
        let items = Vec::from_iter(found.messages.iter().filter_map(item));
        Ok(paged(json!({ "items": items }), found.next().map(|next| next.to_string())))
    }

    pub async fn react(&self, on: bool) -> Answer {
        let name = self.parameters.needed("name")?;
        let name = names::emoji(name).map_err(|invalid| SlackError::because("invalid_name", invalid.reason))?;
        let reacted = self.write(React { id: self.item().await?.id, name, on, refuse_if_unchanged: true }).await;
        let code = if on { "already_reacted" } else { "no_reaction" };
        reacted.map_err(|refused| refused.replace_code("nothing_to_change", code))?;
        Ok(json!({}))
    }

    pub async fn reactions(&self) -> Answer {
        let noted = &self.message("timestamp").await?;
        let message = &noted.message;
        let json = view::message(self.api, &self.me, noted).await?;
        Ok(json!({ "type": "message", "channel": slack::channel_id(&message.channel), "message": json }))
    }

    /// A page of the caller's stars, and the last message of it if there are more.
    async fn starred(
        &self,
        channel: Option<&ChannelName>,
        page: Page,
    ) -> Result<(Vec<Value>, Option<Timestamp>), SlackError> {
        let user = self.me.clone();
        let found = match channel {
            Some(channel) => self.read(ReadStars { channel: channel.clone(), user: Some(user), page }).await?,
            None => self.read(ReadStarsOf { user, page }).await?,
        };
        let view = self.view_of(&found).await?;
        let item = |message: MessageRef<'_>| {
            let json = view.message(message, found.notes_of(message.id))?;
            let channel = slack::channel_id(message.channel);
            let date = message.id.0 / SECOND_US;
            Some(json!({ "type": "message", "channel": channel, "message": json, "date_create": date }))
        };
        Ok((found.messages.iter().filter_map(item).collect(), found.next()))
    }

    /// Older clients count pages, and newer ones follow cursors.
    pub async fn stars(&self) -> Answer {
        let limit = self.parameters.limit()?;
        let number = self.parameters.text("page").and_then(|page| page.parse().ok()).unwrap_or(1).clamp(1, PAGES_MAX);
        let channel = self.parameters.text("channel").map(channel).transpose()?;
        let mut page = Page { limit, before: self.cursor()?, after: None, ascending: false };
        let (mut items, mut next) = self.starred(channel.as_ref(), page).await?;
        for _ in 1..number {
            let Some(last) = next else {
                items.clear();
                break;
            };
            page = page.beyond(last);
            (items, next) = self.starred(channel.as_ref(), page).await?;
        }
        // The total is unknown, but a next page means at least one more item.
        let more = u32::from(next.is_some());
        let total = (number - 1) * limit + u32::try_from(items.len()).unwrap_or(limit) + more;
        let paging = json!({ "per_page": limit, "page": number, "pages": number + more, "total": total, "spill": 0 });
        Ok(paged(json!({ "items": items, "paging": paging }), next.map(|next| next.to_string())))
    }
}
