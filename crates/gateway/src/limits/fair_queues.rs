//! Fair queuing among users for the queues between a gateway and the data nodes.
//!
//! Each queue serves in the order of arrival. A user has only a few slots in it, and further work waits here.
//! The jobs serve all users, so their work never waits behind one user's. The parent module has the rules.

use super::semaphore::KeyedSemaphore;
use super::table::{CHUNKS_OF_USER, FETCHES_OF_USER, REQUESTS_OF_USER, TURN_WAIT_MAX};
use crate::error::ServiceError;
use futures_util::FutureExt;
use lockstep_chat::{Caller, Proof, UserName};
use lockstep_protocol::feed::Consumer;
use lockstep_protocol::operation::OperationError;
use std::time::Duration;
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::timeout;

/// Keep the result of each method until the work is done.
#[derive(Default)]
pub(crate) struct FairQueues {
    requests: KeyedSemaphore<UserName, REQUESTS_OF_USER>,
    chunks: KeyedSemaphore<UserName, CHUNKS_OF_USER>,
    fetches: KeyedSemaphore<UserName, FETCHES_OF_USER>,
    copies: KeyedSemaphore<UserName, 1>,
}

impl FairQueues {
    /// For a read or a write. Each token has a request rate of its own, so the rate does not bound a user.
    pub(crate) async fn of_request(
        &self,
        user: &UserName,
        proof: Proof,
    ) -> Result<Option<OwnedSemaphorePermit>, ServiceError> {
        if !matches!(proof, Proof::Token(_) | Proof::Signed(_)) {
            return Ok(None);
        }
        if let Some(turn) = self.requests.take(user.clone(), 1).now_or_never() {
            return Ok(turn);
        }

        // Boxed to keep the usual future small.
        Box::pin(self.wait_for_request(user, TURN_WAIT_MAX)).await
    }

    /// Without a primary, each request ahead keeps its slot for the whole `gateway.request_timeout_ms`.
    async fn wait_for_request(
        &self,
        user: &UserName,
        time_max: Duration,
    ) -> Result<Option<OwnedSemaphorePermit>, ServiceError> {
        let turn = timeout(time_max, self.requests.take(user.clone(), 1)).await;
        turn.map_err(|_| ServiceError::Operation(OperationError::Overloaded))
    }

    /// For a chunk of a file, to or from the data nodes.
    pub(crate) async fn of_chunk(&self, caller: Option<&Caller>) -> Option<OwnedSemaphorePermit> {
        let Caller { user, proof } = caller?;
        match proof {
            Proof::Token(_) | Proof::Signed(_) | Proof::Gateway => self.chunks.take(user.clone(), 1).await,
            Proof::Claimed | Proof::Operator => None,
        }
    }

    /// For the copy of a file. It holds several chunks in memory, and its caller sends only a few bytes.
    pub(crate) async fn of_copy(&self, caller: Option<&Caller>) -> Option<OwnedSemaphorePermit> {
        self.copies.take(caller.map_or_else(UserName::anonymous, |caller| caller.user.clone()), 1).await
    }

    /// For events that the gateway's buffer no longer has.
    pub(crate) async fn of_fetch(&self, consumer: &Consumer) -> Option<OwnedSemaphorePermit> {
        match consumer {
            Consumer::Client(Some(user)) | Consumer::Joined(user, _) => self.fetches.take(user.clone(), 1).await,
            Consumer::Client(None) | Consumer::Unknown | Consumer::Gateway | Consumer::App => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::auth::secrets::hash;

    /// Each call has another token.
    fn only_the_busy_user_waits(places: usize, take: impl AsyncFn(Caller) -> Option<OwnedSemaphorePermit>) {
        let try_once = |name: &str, token: usize| {
            let proof = Proof::Token(hash(&token.to_string()));
            take(Caller { user: UserName::new(name).expect("a name"), proof }).now_or_never()
        };

        let mut held = Vec::from_iter((0..places).map(|token| try_once("eve", token).expect("a free place")));
        assert!(try_once("eve", places).is_none());
        assert!(try_once("ada", places).is_some());

        held.clear();
        assert!(try_once("eve", places).is_some());
    }

    #[test]
    fn a_user_copies_one_file_at_a_time() {
        let fair_queues = FairQueues::default();
        only_the_busy_user_waits(1, async |caller| fair_queues.of_copy(Some(&caller)).await);
    }

    #[test]
    fn a_request_that_gets_no_turn_in_time_is_refused() {
        actix_rt::System::new().block_on(async {
            let fair_queues = FairQueues::default();
            let user = UserName::anonymous();
            let _held = fair_queues.requests.take(user.clone(), REQUESTS_OF_USER as u32).await;

            let turn = fair_queues.wait_for_request(&user, Duration::ZERO).await;
            assert!(matches!(turn, Err(ServiceError::Operation(OperationError::Overloaded))));
        });
    }

    #[test]
    fn a_user_has_few_places_in_each_queue_with_all_tokens_together() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        let _timers = runtime.enter();
        let fair_queues = FairQueues::default();
        only_the_busy_user_waits(REQUESTS_OF_USER, async |by| {
            fair_queues.of_request(&by.user, by.proof).await.expect("a turn")
        });
        only_the_busy_user_waits(CHUNKS_OF_USER, async |by| fair_queues.of_chunk(Some(&by)).await);
        only_the_busy_user_waits(FETCHES_OF_USER, async |by| {
            fair_queues.of_fetch(&Consumer::Client(Some(by.user))).await
        });
    }
}
