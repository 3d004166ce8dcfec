//! The messages of code hosts such as GitHub: each is posted once, and a pull request or an issue has one card.
//!
//! An idempotency key cannot do this. It lasts a day, and different events compete for one card.
//!
//! Not here: the hosts' formats and signatures (`lockstep_slack::methods`).

pub mod secrets;

use crate::inbox::arrivals;
use crate::messages::ops::{EditMessage, ExtrasEdit, PostPart, RichPost};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::table::{blocks, keys, notes};
use crate::types::ids::TokenId;
use crate::types::names::UserName;
use crate::types::notes::Note;
use crate::types::refusal::Refusal;
use crate::types::tagged::tagged;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// A webhook's digests are spread over this many records, so that each stays short.
const BUCKETS: u64 = 256;
/// An event has up to two digests. So all buckets together hold the last 10,000 events, with a wide margin.
const BUCKET_LENGTH_MAX: usize = 128;

/// Orders the states of a card. The order of the fields matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct CardRevision {
    pub is_merged: bool,
    /// By the host's clock.
    pub updated_at: Timestamp,
    /// Hosts count whole seconds. Within one, the higher rank wins, and then the later arrival.
    pub rank: u8,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct HostCard {
    /// A hash of the pull request's or the identity.
    pub subject: u64,
    pub revision: CardRevision,
    /// A comment describes its subject only in part. So it creates a missing card, but changes none.
    pub is_partial: bool,
}

tagged! {
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    pub struct HostDelivery;
    /// The id of the caller's token.
    Webhook(webhook: TokenId),
    /// Equal in a redelivery.
    Digest(digest: u64),
    Card(card: Option<HostCard>) = None,
}

tagged! {
    #[derive(Clone, Copy)]
    pub struct StoredCard;
    Id(id: Timestamp),
    Revision(revision: CardRevision),
}

/// Posts a message that mentions nobody, or updates the card of its subject. Returns the id of the message or the card.
///
/// It is refused with `NothingToChange` if the card was deleted, or if it is a redelivery that has no card.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PostFromHost {
    /// Its parts may be only `Extras` and `Reply`.
    pub message: Box<RichPost>,
    pub delivery: Box<HostDelivery>,
}

/// The records about a delivery.
struct Known {
    /// The delivery's bucket, newest first.
    digests: Vec<u64>,
    card: Option<StoredCard>,
}

impl PostFromHost {
    fn bucket_key(&self) -> Vec<u8> {
        keys::webhook_digests(self.delivery.webhook, self.delivery.digest % BUCKETS)
    }

    fn card_key(&self, card: HostCard) -> Vec<u8> {
        keys::host_card(&self.message.post.channel, self.delivery.webhook, card.subject)
    }

    fn check(&self, store: &Overlay<'_>, user: &UserName) -> Result<Known, Failure> {
        let HostDelivery { webhook, digest, card } = *self.delivery;
        let is_allowed = |part: &PostPart| matches!(part, PostPart::Extras(_) | PostPart::Reply { .. });
        require(self.message.with.iter().all(is_allowed), Refusal::TokenTooWeak)?;
        secrets::require_webhook(store, user, webhook)?;
        let channel = self.message.validate(store, user)?;

        let digests: Vec<u64> = store.read(&self.bucket_key())?.unwrap_or_default();
        let card: Option<StoredCard> = card.map_or(Ok(None), |card| store.read(&self.card_key(card)))?;
        let is_over = match card {
            Some(stored) => notes::is_deleted(&notes::of(store, &channel, stored.id)?),
            None => digests.contains(&digest),
        };
        require(!is_over, Refusal::NothingToChange(webhook.0))?;
        Ok(Known { digests, card })
    }

    fn post<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<(), Failure> {
        let channel = &self.message.post.channel;
        let id = context.at;
        self.message.apply(context)?;
        arrivals::posted(context, channel, None)?;

        if context.wall != id {
            let mut all = notes::of(context.store, channel, id)?;
            all.push(Note::PostedAt(context.wall));
            notes::put(context.store, channel, id, all);
        }

        if let Some(card) = self.delivery.card {
            context.store.put(self.card_key(card), encode(&StoredCard { id, revision: card.revision }));
            context.store.put(keys::host_card_of(id), self.card_key(card));
        }
        Ok(())
    }

    fn update(&self, context: &mut Context<'_, '_, '_>, stored: StoredCard, card: HostCard) -> Result<(), Failure> {
        if card.is_partial || card.revision < stored.revision {
            return Ok(());
        }

        // A card from this same entry has no block yet. The operation aborts, and the gateway's next try finds it.
        let id = stored.id;
        let block = blocks::find_block(context.store, id)?.ok_or(Refusal::MessageNotFound(id))?;
        let text = &self.message.post.text;
        if blocks::read_at(context.store, &block, id)?.text != *text {
            let extras = self.message.extras().cloned().map_or(ExtrasEdit::Remove, ExtrasEdit::Set);
            let edit = EditMessage { extras: extras.into(), ..EditMessage::new(id, text.clone()) };
            edit.rewrite(context)?;
        }

        context.store.put(self.card_key(card), encode(&StoredCard { id, revision: card.revision }));
        Ok(())
    }
}

impl Operation for PostFromHost {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::AsText;
    const CHANNEL: NamedChannel<Self> = NamedChannel::Always(|own| &mut own.message.post.channel);
    const NEW_CHANNEL: NewChannel = NewChannel::Possible;

    fn text_bytes(&self) -> usize {
        self.message.text_bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"PostFromHost", self)
    }

    fn right(&self) -> Right<'_> {
        Right::Post(&self.message.post.channel)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.check(store, user).map(|_| self.message.post.channel.clone())
    }

    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
        self.check(store, user)?;
        self.message.post.validate_in(store, user, version)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let Known { mut digests, card } = self.check(context.store, context.user)?;
        let done = Done { at: card.map_or(context.at, |stored| stored.id) };
        // The gateway needs the card's id again, because the first delivery may have failed before its reply.
        if digests.contains(&self.delivery.digest) {
            return Ok(done);
        }

        match card.zip(self.delivery.card) {
            Some((stored, new)) => self.update(context, stored, new)?,
            None => self.post(context)?,
        }

        digests.insert(0, self.delivery.digest);
        digests.truncate(BUCKET_LENGTH_MAX);
        context.store.put(self.bucket_key(), encode(&digests));
        Ok(done)
    }
}

#[cfg(test)]
mod tests;
