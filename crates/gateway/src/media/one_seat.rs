//! Keeps a person on one device, also if two gateways carry their calls.
//!
//! A server notifies all others of each admission. After a click, they dismiss the person's other device. After a
//! return, a server that still reaches another device objects, and the returning one is dismissed. Nothing is repeated,
//! because a late signal would displace a newer click.
//!
//! A lost signal leaves both devices connected, and two clicks at the same moment may disconnect both.

use super::attendance::{ask_all, next_reply};
use crate::signals::calls::{REQUESTS_MAX, Reply, Request, Seated};
use crate::state::ClientApi;
use futures_util::stream::{self, StreamExt};
use lockstep_chat::CallRefusal;
use lockstep_media::control::SessionId;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::timeout;

const OBJECTION_TIMEOUT: Duration = Duration::from_secs(2);

/// The session of a device that has returned, and the answers of the other servers.
pub(super) type Return = (SessionId, mpsc::Receiver<Vec<u8>>);

pub(super) fn announce(api: &ClientApi, session: SessionId, seated: Seated, returns: &mpsc::Sender<Return>) {
    let is_returning = seated.is_returning;
    let answers = ask_all(api, &Request::Seated(seated));

    if is_returning {
        let _ = returns.try_send((session, answers)); // Under overload, both devices stay.
    }
}

pub(super) async fn hear_objections(mut returns: mpsc::Receiver<Return>, displace: impl Fn(SessionId)) {
    let displace = &displace;
    let hear = |(session, mut answers): Return| async move {
        let reply = timeout(OBJECTION_TIMEOUT, next_reply(&mut answers)).await;
        if matches!(reply, Ok(Some(Reply::Refused(CallRefusal::Elsewhere)))) {
            displace(session);
        }
    };

    stream::poll_fn(|context| returns.poll_recv(context)).for_each_concurrent(REQUESTS_MAX, hear).await;
}
