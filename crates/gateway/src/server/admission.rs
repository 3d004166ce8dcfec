//! Admission control for many simultaneous arrivals: looks up their tokens, and queues the web apps that are starting.
//!
//! A request is authenticated first, then waits, and only then reads. This keeps unauthenticated clients out of the
//! queue, and the response is not stale. Only a request with the header `Lockstep-Arrival` waits in the queue. At a
//! busy gateway, these requests take each step in groups, so that all later reads of a group share their round trips.
//!
//! Not here: the order and the rate of the queue (`limits/arrivals.rs`).

use crate::endpoint::Spec;
use crate::error::ApiError;
use crate::headers;
use crate::http::caller;
use crate::limits::arrivals::{Arrivals, Joined, QueueSlot};
use crate::service::{Caller, ClientService};
use crate::state::ClientApi;
use actix_web::HttpRequest;
use lockstep_chat::{Proof, TokenHash};
use lockstep_net::acceptor::until_gone;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::{sleep, sleep_until};

const ARRIVAL_HEADER: &str = "lockstep-arrival";

/// Short, so that the web app can distinguish a queue from a silent machine.
const FIRST_HELD: Duration = Duration::from_millis(500);
const AGAIN_HELD: Duration = Duration::from_secs(10);

const NO_TURN_YET: ApiError = ApiError::WaitYourTurn { seconds: 1 };
const SENT_AWAY: ApiError = ApiError::WaitYourTurn { seconds: 5 };

#[derive(Clone, Copy, PartialEq, Eq)]
enum Arrival {
    First,
    /// The client has had `wait_your_turn`.
    Again,
}

impl Arrival {
    fn of(request: &HttpRequest, spec: &Spec) -> Option<Self> {
        if !spec.is_arrival {
            return None;
        }

        let value = request.headers().get(ARRIVAL_HEADER)?;
        Some(if value == "again" { Self::Again } else { Self::First })
    }
}

/// Counts a request with an unseen token: for the token if it is valid, and otherwise for its address. The lookup comes
/// before all other work, so the people of an office do not share the time and the memory of their address.
pub(super) async fn count_unseen(
    api: &ClientApi,
    request: &HttpRequest,
    spec: &Spec,
    token: TokenHash,
) -> Result<(), ApiError> {
    let _turn = api.rates.count_lookup(caller::client_key(api, request)).await?;
    if Arrival::of(request, spec).is_some() {
        api.arrival_batcher.wait(&token).await;
    }

    if caller::look_up(api, token).await {
        api.count_request(caller::client_key(api, request), Instant::now())?;
    }
    Ok(())
}

/// Returns at the caller's turn. Fails with `WaitYourTurn` if the client must come back. Needs an actix thread.
pub(super) async fn wait_for_turn(
    api: &ClientApi,
    request: &HttpRequest,
    spec: &Spec,
    caller: &Caller<'_>,
) -> Result<(), ApiError> {
    let Some(arrival) = Arrival::of(request, spec) else { return Ok(()) };
    Box::pin(wait_in_line(api, request, caller, arrival)).await // Boxed to keep the usual future small.
}

async fn wait_in_line(
    api: &ClientApi,
    request: &HttpRequest,
    caller: &Caller<'_>,
    arrival: Arrival,
) -> Result<(), ApiError> {
    let Some(name) = caller.proven() else { return Ok(()) };
    let user = headers::user(Some(name))?;
    if arrival == Arrival::First {
        api.arrival_batcher.wait(&user).await;
    }

    // Otherwise a revoked token that is still cached could take all queue slots of its owner.
    if let Proof::Token(token) = caller.proof
        && api.arrivals.holds(&user)
    {
        caller::confirm_token(api, request).await;
        if !api.service.has_seen(&token) {
            return Ok(());
        }
    }

    match api.arrivals.join(&user, api.service.read_permits().backlog(), Instant::now()) {
        Joined::Passed => Ok(()),
        Joined::Held(place) => hold(api, place, arrival).await,
        Joined::SentAway => defer(api, SENT_AWAY),
    }
}

async fn hold(api: &ClientApi, mut place: QueueSlot<'_>, arrival: Arrival) -> Result<(), ApiError> {
    if api.arrivals.claim_ticks() {
        actix_rt::spawn(tick_until_empty(api.arrivals.clone(), api.service.clone()));
    }

    let held_max = if arrival == Arrival::First { FIRST_HELD } else { AGAIN_HELD };
    tokio::select! {
        biased;
        has_turn = place.turn() => if has_turn { Ok(()) } else { defer(api, SENT_AWAY) },
        () = until_gone() => Err(NO_TURN_YET),
        () = sleep(held_max) => defer(api, NO_TURN_YET),
    }
}

fn defer(api: &ClientApi, answer: ApiError) -> Result<(), ApiError> {
    api.arrivals.deferred.add(1);
    Err(answer)
}

async fn tick_until_empty(arrivals: Arc<Arrivals>, service: ClientService) {
    loop {
        // A waiting page tries no other machine, so only a gateway that can serve it may hold it.
        let can_serve = !service.is_leaving() && service.is_fit().await;
        let backlog = can_serve.then(|| service.read_permits().backlog());

        let Some(next) = arrivals.tick(backlog, Instant::now()) else { return };
        sleep_until(next.into()).await;
    }
}
