//! The events that GitHub, GitLab, Gitea and Forgejo send to a webhook.
//!
//! `signatures` checks the sender. `github` and `gitlab` read a body into an `event`, and `cards` draws it.
//! The log decides about redeliveries, and about the one card of a pull request (`lockstep_chat::code_hosts`).
//!
//! The host's time, to the second, decides a card's state, so a late event does not turn it back. A missing or expired
//! card is posted again, but a deleted one stays deleted and gets no replies. Each webhook has its own cards.
//! Descriptions and comments are cut to 500 characters and eight lines, without HTML comments. A GitHub review with
//! neither a verdict nor a text posts nothing.
//!
//! An equal body counts as a redelivery, so a recorded request cannot be replayed. For GitLab, the delivery's id
//! decides if there is one. An event of more than 1 MiB gets 400.

mod cards;
mod event;
mod github;
mod gitlab;
pub(super) mod signatures;
#[cfg(test)]
mod tests;

use crate::methods::refused::SlackError;
use crate::methods::request::write;
use actix_web::http::header::HeaderMap;
use bytes::Bytes;
use event::Event;
use lockstep_chat::{
    ChannelName, Code, HostCard, HostDelivery, Post, PostFromHost, PostPart, Proof, RichPost, Timestamp, Token,
};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::slack::content::Content;
use lockstep_parse::slack::parameters::Parameters;
use serde_json::{Map, Value};
use url::form_urlencoded;

/// A message for Slack or Discord has one of these. The hosts send such messages with their own headers, too.
const MESSAGE_FIELDS: [&str; 6] = ["text", "markdown_text", "blocks", "attachments", "content", "embeds"];

fn header<'h>(headers: &'h HeaderMap, name: &str) -> Option<&'h str> {
    headers.get(name)?.to_str().ok().filter(|text| !text.is_empty())
}

fn short_hash(bytes: &[u8]) -> u64 {
    blake3::hash(bytes).as_bytes().first_chunk().copied().map_or(0, u64::from_be_bytes)
}

/// The JSON of an event that has come as a form. Any other body stays as it is.
pub(super) fn unpacked(headers: &HeaderMap, body: &Bytes) -> Bytes {
    if Host::named_in(headers).is_some()
        && body.starts_with(b"payload=")
        && let Some((_, json)) = form_urlencoded::parse(body).next()
        && json.starts_with('{')
    {
        return json.into_owned().into();
    }
    body.clone()
}

/// The sender, with the kind of event that its header names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Host<'h> {
    GitHub(&'h str),
    GitLab(&'h str),
    /// Also Forgejo.
    Gitea(&'h str),
}

impl<'h> Host<'h> {
    pub(super) fn of(headers: &'h HeaderMap, sent: &Parameters) -> Option<Self> {
        if MESSAGE_FIELDS.iter().any(|name| sent.0.contains_key(*name)) {
            return None;
        }
        Self::named_in(headers)
    }

    fn named_in(headers: &'h HeaderMap) -> Option<Self> {
        // Gitea sends GitHub's headers beside its own.
        let gitea = header(headers, "x-forgejo-event").or(header(headers, "x-gitea-event")).map(Self::Gitea);
        let github = header(headers, "x-github-event").map(Self::GitHub);
        gitea.or(github).or(header(headers, "x-gitlab-event").map(Self::GitLab))
    }

    /// `None` for an event that posts nothing.
    pub(super) fn read(self, sent: Parameters) -> Result<Option<Event>, SlackError> {
        let body = Value::Object(sent.0);
        let event = match self {
            Self::GitHub(kind) | Self::Gitea(kind) => github::read(self, kind, &body),
            Self::GitLab(kind) => gitlab::read(kind, &body),
        };

        if let Some(part) = event.as_ref().and_then(Event::missing_part) {
            let reason = format!("the event names no {part}; send the code host's body unchanged");
            return Err(SlackError::because("invalid_payload", reason));
        }
        Ok(event)
    }

    /// Equal in a redelivery, and in a replay. Only GitLab's signature covers an id, and its old releases send none.
    /// Its bodies alone are not enough: a branch that is created twice gives two equal ones.
    pub(super) fn digest(self, headers: &HeaderMap, body: &[u8]) -> u64 {
        let id = match self {
            Self::GitLab(_) => header(headers, "webhook-id").or(header(headers, "idempotency-key")),
            Self::GitHub(_) | Self::Gitea(_) => None,
        };
        short_hash(id.map_or(body, str::as_bytes))
    }
}

/// One request to a webhook.
pub(super) struct Delivery<'a> {
    pub(super) api: &'a ClientApi,
    pub(super) token: &'a Token,
    pub(super) proof: Proof,
    pub(super) channel: &'a ChannelName,
    pub(super) digest: u64,
}

impl Delivery<'_> {
    /// The card and its reply are two writes. After a failure between them, a redelivery adds the reply.
    pub(super) async fn post(self, event: &Event) -> Result<(), SlackError> {
        let id = self.send(cards::message(event), event.card(), None).await?;
        if let Some((id, reply)) = id.zip(cards::reply(event)) {
            self.send(reply, None, Some(id)).await?;
        }
        Ok(())
    }

    /// Returns the message's id, or `None` if the log has nothing to do.
    async fn send(
        &self,
        mut fields: Map<String, Value>,
        card: Option<HostCard>,
        thread: Option<Timestamp>,
    ) -> Result<Option<Timestamp>, SlackError> {
        // A name marks the message as a program's, so that bots do not answer it.
        fields.insert("username".to_owned(), self.token.user.as_str().into());
        let Content { text, extras } = Content::of(&Parameters(fields))?;
        let reply = thread.map(|to| PostPart::Reply { to, is_shown: false });
        let with = extras.map(PostPart::Extras).into_iter().chain(reply).collect();
        let post = Post { channel: self.channel.clone(), text, create_channel: !self.channel.is_generated() }.into();

        let digest = if thread.is_some() { !self.digest } else { self.digest };
        let delivery = HostDelivery { webhook: self.token.id, digest, card }.into();
        let operation = PostFromHost { message: RichPost { post, with }.into(), delivery };
        match write(&self.api.service, (&self.token.user, self.proof), None, operation).await {
            Err(refused) if refused.code == Code::NothingToChange.name() => Ok(None),
            written => written.map(|done| Some(done.at)),
        }
    }
}
