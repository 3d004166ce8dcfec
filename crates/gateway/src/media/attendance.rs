//! Asks which gateways can carry calls. Time counts only while signals flow, so a failover makes no gateway look dead.

use crate::error::ApiError;
use crate::signals::calls::{Presence, Reply, Request};
use crate::state::ClientApi;
use lockstep_chat::{CallRefusal, Label};
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout, timeout_at};

/// A round lasts this long after the gateway's own answer.
const ROUND: Duration = Duration::from_millis(200);
/// A round without the gateway's own answer ends after this time, and does not count.
const ECHO_TIMEOUT: Duration = Duration::from_millis(600);
const TIMEOUT: Duration = Duration::from_secs(6);

pub(super) fn unavailable(cause: &str) -> ApiError {
    CallRefusal::Unavailable(cause.to_owned()).into()
}

pub(super) fn ask_all(api: &ClientApi, request: &Request) -> mpsc::Receiver<Vec<u8>> {
    api.signals.ask_all(postcard::to_vec(request).unwrap_or_default())
}

pub(super) async fn next_reply(answers: &mut mpsc::Receiver<Vec<u8>>) -> Option<Reply> {
    postcard::from_bytes(&answers.recv().await?).ok()
}

pub(super) async fn own_presence(api: &ClientApi, call: Option<Timestamp>) -> Result<Presence, ApiError> {
    match timeout(TIMEOUT, api.media.ask(Request::Attendance(call))).await {
        Ok(Some(Reply::Presence(presence))) => Ok(presence),
        Ok(_) | Err(_) => Err(unavailable("this gateway is too busy")),
    }
}

pub(super) struct Attendance<'a> {
    pub(super) api: &'a ClientApi,
    pub(super) own: &'a Label,
    pub(super) call: Option<Timestamp>,
}

pub(super) type Roll = BTreeMap<Label, Presence>;

impl Attendance<'_> {
    /// Collects answers until they are enough, or for this many rounds.
    pub(super) async fn run(&self, rounds: u32, is_enough: impl Fn(&Roll) -> bool) -> Result<Roll, ApiError> {
        let gives_up_at = Instant::now() + TIMEOUT;
        let mut roll = Roll::new();
        let mut counted = 0;
        // A slow gateway's answer to an earlier round counts, too.
        let mut earlier = Vec::<mpsc::Receiver<Vec<u8>>>::new();
        while counted < rounds && !is_enough(&roll) {
            if Instant::now() > gives_up_at {
                return Err(unavailable("the gateways cannot reach each other"));
            }
            let mut answers = ask_all(self.api, &Request::Attendance(self.call));
            let mut ends_at = Instant::now() + ECHO_TIMEOUT;
            while !is_enough(&roll)
                && let Ok(Some(Reply::Presence(presence))) = timeout_at(ends_at, next_reply(&mut answers)).await
            {
                if presence.server == *self.own {
                    counted += 1;
                    ends_at = Instant::now() + ROUND;
                }
                roll.insert(presence.server.clone(), presence);
            }
            earlier.push(answers);
            for bytes in earlier.iter_mut().flat_map(|answers| std::iter::from_fn(|| answers.try_recv().ok())) {
                if let Ok(Reply::Presence(late)) = postcard::from_bytes(&bytes) {
                    roll.entry(late.server.clone()).or_insert(late);
                }
            }
        }
        Ok(roll)
    }
}

/// The gateways that answer, by name. Each of them opens its port for this.
pub async fn servers(api: &ClientApi) -> Result<Vec<Presence>, ApiError> {
    let own = own_presence(api, None).await?.server;
    Ok(Attendance { api, own: &own, call: None }.run(3, |_| false).await?.into_values().collect())
}
