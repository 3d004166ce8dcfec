//! Limits how many bytes of events the writes of one user cause.
//!
//! An event carries its whole message, so a small request for a star can cause a large event. All events reach a gateway
//! through one feed. Without this limit, one user could delay the events of everybody.

use super::key::ClientKey;
use super::semaphore::KeyedSemaphore;
use super::table::{LARGE_WRITE_BYTES, LARGE_WRITE_HELD_PER_BYTE, LARGE_WRITES_MAX};
use lockstep_chat::{Note, Outcome, Proof, UserName};
use lockstep_protocol::operation::Operation;
use std::sync::Arc;
use tokio::sync::OwnedSemaphorePermit;

/// The writes that a job makes for a user count apart. Otherwise a scheduled message would wait behind all requests of
/// its author, and the timers of the others would wait for it.
#[derive(Clone, Debug, Default)]
pub(crate) struct EventBytesLimit(Arc<KeyedSemaphore<(ClientKey, bool), LARGE_WRITES_MAX>>);

impl EventBytesLimit {
    /// Waits until the operation may be sent. Unauthenticated callers never wait, because they look alike.
    pub(crate) async fn acquire(&self, operation: &Operation) -> Option<OwnedSemaphorePermit> {
        if operation.proof == Proof::Claimed || operation.action.weight() < LARGE_WRITE_BYTES {
            return None;
        }

        let user = &operation.owner.user;
        let client = match operation.proof {
            Proof::Token(hash) | Proof::Signed(hash) if *user == UserName::webhook() => ClientKey::Webhook(hash),
            Proof::Token(_) | Proof::Signed(_) | Proof::Claimed | Proof::Gateway | Proof::Operator => {
                ClientKey::User(user.clone())
            }
        };
        self.0.take((client, operation.proof == Proof::Operator), 1).await
    }
}

fn bytes_of(outcome: &Outcome) -> usize {
    let notes = if let Outcome::WithNotes(_, notes) = outcome { notes.iter().map(Note::bytes).sum() } else { 0 };
    let stars = |stars: &[UserName]| stars.iter().map(|user| user.as_str().len()).sum::<usize>();
    notes + outcome.message().map_or(0, |message| message.text.as_str().len() + stars(&message.starred_by))
}

/// Gives the permit back, later for a large message. The response does not wait for that.
pub(crate) fn release(permit: OwnedSemaphorePermit, outcome: &Outcome) {
    let bytes = bytes_of(outcome);
    if bytes >= LARGE_WRITE_BYTES {
        tokio::spawn(async move {
            tokio::time::sleep(LARGE_WRITE_HELD_PER_BYTE.saturating_mul(u32::try_from(bytes).unwrap_or(u32::MAX)))
                .await;
            drop(permit);
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures_util::FutureExt;
    use lockstep_chat::{ChannelName, Message, Star, Text, TokenHash};
    use lockstep_protocol::ids::Timestamp;
    use lockstep_protocol::operation::ScopedKey;

    #[test]
    fn a_jobs_write_does_not_wait_behind_the_requests_of_its_user() {
        let limit = EventBytesLimit::default();
        let star = Operation::new(ScopedKey::new("eve", "key").expect("a key"), Star { id: Timestamp(1) });
        let permit = |proof| limit.acquire(&star.clone().with_proof(proof)).now_or_never();

        let _held = [Proof::Gateway; LARGE_WRITES_MAX].map(permit);
        assert!(permit(Proof::Gateway).is_none() && permit(Proof::Operator).is_some());
    }

    #[test]
    fn each_webhook_has_places_of_its_own_and_the_tokens_of_a_person_share_theirs() {
        for (name, is_free) in [("webhook", true), ("eve", false)] {
            let limit = EventBytesLimit::default();
            let star = Operation::new(ScopedKey::new(name, "key").expect("a key"), Star { id: Timestamp(1) });
            let permit = |token: u8| {
                limit.acquire(&star.clone().with_proof(Proof::Token(TokenHash([token; 32])))).now_or_never()
            };

            let _held = [1; LARGE_WRITES_MAX].map(permit);
            assert_eq!([permit(1).is_some(), permit(2).is_some()], [false, is_free]);
        }
    }

    #[test]
    fn stars_of_large_messages_wait_for_each_other_and_not_for_another_user() {
        actix_rt::System::new().block_on(async {
            let limit = EventBytesLimit::default();
            let id = Timestamp(1);
            let star = |name| {
                Operation::new(ScopedKey::new(name, "key").expect("a key"), Star { id }).with_proof(Proof::Gateway)
            };
            let permit = |name| limit.acquire(&star(name)).now_or_never().flatten();
            let channel = ChannelName::new("general").expect("a name");
            let user = UserName::anonymous();
            for (length, is_free) in [(1, true), (40_000, false)] {
                let text = Text::new(&"x".repeat(length)).expect("a text");
                let message =
                    Message { id, channel: channel.clone(), user: user.clone(), text, starred_by: Vec::new() };
                (0..LARGE_WRITES_MAX)
                    .for_each(|_| release(permit("eve").expect("a permit"), &Outcome::Message(message.clone())));
                assert_eq!([permit("eve").is_some(), permit("ada").is_some()], [is_free, true]);
            }
            assert!(limit.acquire(&star("eve")).await.is_some(), "the permits come back");
        });
    }
}
