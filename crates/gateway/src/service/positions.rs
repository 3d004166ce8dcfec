//! Read positions: how far users have read their conversations. One task writes those of all readers, one batch at a time.
//!
//! A queued position is written even if its caller has gone. It is lost if the gateway dies or stops, or if its write fails.
//!
//! Not here: the choice of the next batch (`queue.rs`).

mod queue;

pub use queue::QUEUED_MAX;

use crate::error::ServiceError;
use crate::service::{BROKEN_PEER, ClientService};
use lockstep_chat::{
    By, Caller, ChannelName, CheckWriter, MoveResult, PositionMove, Refusal, RefusedMove, StorePositions,
    StoredPosition,
};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::panic_boundaries::lock;
use queue::{Next, Queue};
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;
use tokio::sync::{Notify, oneshot};
use tokio::time::{Instant, sleep_until, timeout, timeout_at};

/// Without a primary, each batch ahead takes the whole `gateway.request_timeout_ms`.
const WAIT_MAX: Duration = Duration::from_secs(60);

/// The result of one move.
type Moved = Result<StoredPosition, ServiceError>;

/// The results of one reader's write, sorted by the conversation.
#[derive(Clone)]
pub struct Results(Arc<[(ChannelName, Moved)]>);

impl Results {
    pub fn of(&self, channel: &ChannelName) -> Result<StoredPosition, ServiceError> {
        let place = self.0.binary_search_by(|(known, _)| known.cmp(channel)).map_err(|_| BROKEN_PEER)?;
        self.0[place].1.clone()
    }
}

/// Clones share the state.
#[derive(Clone, Default)]
pub struct Positions {
    queue: Arc<Mutex<Queue>>,
    bell: Arc<Notify>,
}

impl ClientService {
    /// Answers after the write, which may wait for the end of the reader's pause. Needs an actix thread.
    pub async fn store_positions(
        &self,
        reader: Caller,
        moves: BTreeMap<ChannelName, Timestamp>,
    ) -> Result<Results, ServiceError> {
        await_write(self.queue_positions(reader, moves)?).await
    }

    /// Like `store_positions`, but does not wait during a pause. Such a position is refused only for its caller, not for
    /// its channel.
    pub async fn mark_read(&self, reader: Caller, channel: ChannelName, id: Timestamp) -> Result<(), ServiceError> {
        let moves = BTreeMap::from([(channel.clone(), id)]);
        let must_wait = lock(&self.positions.queue).has(&reader);
        if !must_wait {
            return self.store_positions(reader, moves).await?.of(&channel).map(drop);
        }

        // The caller's token may have been revoked since the last write.
        self.batcher.wait(&reader.user).await;
        self.read(By { caller: reader.clone(), read: CheckWriter { channel: ChannelName::accounts() } }).await?;
        self.queue_positions(reader, moves).map(drop)
    }

    fn queue_positions(
        &self,
        reader: Caller,
        moves: BTreeMap<ChannelName, Timestamp>,
    ) -> Result<oneshot::Receiver<Results>, ServiceError> {
        let mut queue = lock(&self.positions.queue);
        let results = queue.add(reader, moves).ok_or(ServiceError::Operation(OperationError::Overloaded))?;

        if queue.claim_writer() {
            actix_rt::spawn(self.clone().write_queued_positions());
        } else {
            self.positions.bell.notify_one();
        }
        Ok(results)
    }

    async fn write_queued_positions(self) {
        loop {
            let next = lock(&self.positions.queue).next_step(Instant::now());
            match next {
                Next::Write(batch) => {
                    let results = self.write_moves(&batch.moves).await;
                    let rests_until = batch.rests_until;
                    lock(&self.positions.queue).finish(batch, results, Instant::now());
                    sleep_until(rests_until).await;
                }
                Next::WaitUntil(end) => {
                    let _ = timeout_at(end, self.positions.bell.notified()).await;
                }
                Next::Stop => return,
            }
        }
    }

    /// One result for each move. After a refusal of some moves, the others are sent again.
    async fn write_moves(&self, moves: &[PositionMove]) -> Vec<Moved> {
        let mut results: Vec<Moved> = vec![Err(BROKEN_PEER); moves.len()];
        let mut open = Vec::from_iter(0..moves.len());
        while !open.is_empty() {
            let sent = Vec::from_iter(open.iter().map(|place| &moves[*place]));
            let tried = match self.write_moves_together(&sent).await {
                Ok(written) => written.into_iter().map(Some).collect(),
                Err(failure) => results_of_failure(&failure, sent.len()),
            };

            for (place, result) in std::mem::take(&mut open).into_iter().zip(tried) {
                match result {
                    Some(result) => results[place] = result,
                    None => open.push(place),
                }
            }
        }

        if results.iter().any(|result| result.as_ref().is_err_and(ServiceError::is_unauthenticated)) {
            self.learn_of_accounts().await; // The cluster may just have been closed.
        }
        results
    }

    async fn write_moves_together(&self, moves: &[&PositionMove]) -> Result<Vec<Moved>, ServiceError> {
        let stored = self.write_as_operator(StorePositions { moves: moves.iter().copied().cloned().collect() }).await?;
        let results = moves.iter().enumerate().map(|(place, one)| match stored.result_of(place, one.id) {
            MoveResult::Stored(position) => Ok(position),
            MoveResult::ChannelNotFound => {
                Err(ServiceError::Operation(Refusal::ChannelNotFound(one.channel.clone()).into()))
            }
        });
        Ok(results.collect())
    }
}

async fn await_write(results: oneshot::Receiver<Results>) -> Result<Results, ServiceError> {
    let answered = timeout(WAIT_MAX, results).await.ok().and_then(Result::ok);
    answered.ok_or(ServiceError::Operation(OperationError::OutcomeUnknown))
}

/// `None` for a move that can be sent again. At least one gets a result, also from a faulty peer.
fn results_of_failure(failure: &ServiceError, count: usize) -> Vec<Option<Moved>> {
    let ServiceError::Operation(OperationError::Refused(Refusal::Moves(refused))) = failure else {
        return vec![Some(Err(failure.clone())); count];
    };
    if refused.is_empty() || refused.iter().any(|one| one.place >= count) {
        return vec![Some(Err(BROKEN_PEER)); count];
    }

    let mut results = vec![None; count];
    for RefusedMove { place, refusal } in refused {
        results[*place] = Some(Err(ServiceError::Operation(Refusal::clone(refusal).into())));
    }
    results
}
