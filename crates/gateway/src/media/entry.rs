//! Passes a page's offer to the server of a call. It begins the call if there is none, and moves it if its server is gone.

use super::attendance::{Attendance, Roll, ask_all, next_reply, own_presence, unavailable};
use crate::error::{ApiError, ServiceError};
use crate::headers;
use crate::signals::calls::{Applicant, Presence, Reply, Request, Welcome};
use crate::state::ClientApi;
use lockstep_chat::{
    By, CallLocation, CallRefusal, CallService, ChannelName, Invalid, Label, Post, PostPart, ReadCallToJoin, Refusal,
    RichPost, RunningCall, SteerCall, Steering, Text,
};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use std::time::Duration;
use tokio::time::timeout;

/// The text of a call's message, for pushes and for programs that know no calls.
pub const TEXT: &str = "Started a call";
/// The rounds for which a server may be silent if the person has lost it, too.
const ROUNDS_AFTER_LOSS: u32 = 3;
/// The same for a newcomer. The others may hear each other well, and a move would interrupt them.
const ROUNDS: u32 = 10;
/// Each further attempt follows the write of a rival.
const ATTEMPTS_MAX: usize = 5;
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);

pub struct Entry<'a> {
    pub api: &'a ClientApi,
    pub channel: ChannelName,
    pub applicant: Applicant,
    /// The only call that the person wants. Without it, a new one may begin.
    pub call: Option<Timestamp>,
    /// The number under which the web app has got an answer, but no connection.
    pub unreachable: Option<u32>,
}

/// A gateway that works, other than `old`. The asking one comes first.
fn substitute(own: &Presence, roll: &Roll, old: Option<&Label>) -> Option<Label> {
    let fit = [own].into_iter().chain(roll.values()).find(|one| one.fault.is_none() && Some(&one.server) != old);
    fit.map(|one| one.server.clone())
}

/// A rival's write has come first.
fn lost_race(written: Result<impl Sized, ServiceError>) -> Result<(), ApiError> {
    match written {
        Err(ServiceError::Operation(
            OperationError::Aborted | OperationError::Refused(Refusal::Call(CallRefusal::Changed)),
        )) => Ok(()),
        written => Ok(written.map(drop)?),
    }
}

impl Entry<'_> {
    pub async fn enter(&self) -> Result<(CallLocation, Welcome), ApiError> {
        let mut has_chosen = false;
        for _ in 0..ATTEMPTS_MAX {
            let read = ReadCallToJoin { channel: self.channel.clone() };
            let mut calls = self.api.service.read(By { caller: self.applicant.caller.clone(), read }).await?;
            let running = calls.running.pop().filter(|call| self.call.is_none_or(|id| id == call.id));
            if running.is_none() && self.call.is_some() {
                return Err(CallRefusal::Ended.into());
            }
            if calls.service != CallService::BuiltIn {
                return Err(CallRefusal::Off.into());
            }
            let own = own_presence(self.api, self.call).await?;
            let Some(call) = running else {
                self.begin(&own).await?;
                has_chosen = true;
                continue;
            };
            let server = if has_chosen { call.note.server.clone() } else { self.choose(&own, &call).await? };
            if server == call.note.server {
                let welcome = admit(self.api, &own, server, Some(call.place()), self.applicant.clone()).await?;
                return Ok((call.place(), welcome));
            }

            let moved = self.api.service.write_as_operator(SteerCall::new(&call, Steering::MoveTo(server))).await;
            if moved.is_ok() {
                self.api.media.figures.count_move(false);
            }
            lost_race(moved)?;
            has_chosen = true;
        }
        Err(CallRefusal::Changed.into())
    }

    async fn begin(&self, own: &Presence) -> Result<(), ApiError> {
        let attendance = Attendance { api: self.api, own: &own.server, call: None };
        let roll = attendance.run(ROUNDS_AFTER_LOSS, |roll| substitute(own, roll, None).is_some()).await?;
        let server =
            substitute(own, &roll, None).ok_or_else(|| unavailable(own.fault.as_deref().unwrap_or_default()))?;
        let post = Post { channel: self.channel.clone(), text: Text::new(TEXT)?, create_channel: false };
        let post = RichPost { post: post.into(), with: vec![PostPart::Call(server)] };
        let caller = &self.applicant.caller;
        lost_race(self.api.service.write(headers::scoped_key(caller.user.clone(), None)?, caller.proof, post).await)
    }

    /// The server that the call should have.
    async fn choose(&self, own: &Presence, call: &RunningCall) -> Result<Label, ApiError> {
        let old = &call.note.server;
        let of_old = |roll: &Roll| if own.server == *old { Some(own.clone()) } else { roll.get(old).cloned() };
        let is_doubted = self.unreachable == Some(call.note.number);
        let may_stay = |old: &Presence| old.fault.is_none() && (old.is_reached || !is_doubted);
        let is_enough = |roll: &Roll| {
            of_old(roll).is_some_and(|of_old| may_stay(&of_old) || substitute(own, roll, Some(old)).is_some())
        };
        let rounds = if self.applicant.is_returning { ROUNDS_AFTER_LOSS } else { ROUNDS };
        let roll = Attendance { api: self.api, own: &own.server, call: Some(call.id) }.run(rounds, is_enough).await?;
        match (of_old(&roll), substitute(own, &roll, Some(old))) {
            (Some(of_old), _) if may_stay(&of_old) => Ok(of_old.server),
            (_, Some(other)) => Ok(other),
            (Some(Presence { fault: None, server, .. }), None) => Ok(server),
            (_, None) => Err(unavailable(own.fault.as_deref().unwrap_or_default())),
        }
    }
}

/// A connection without a call, which only tests the server's port.
pub async fn test(api: &ClientApi, server: Label, applicant: Applicant) -> Result<Welcome, ApiError> {
    admit(api, &own_presence(api, None).await?, server, None, applicant).await
}

async fn admit(
    api: &ClientApi,
    own: &Presence,
    server: Label,
    call: Option<CallLocation>,
    applicant: Applicant,
) -> Result<Welcome, ApiError> {
    let is_own = own.server == server;
    let request = Request::Admit { server, call, applicant: applicant.into() };
    let ask =
        async { if is_own { api.media.ask(request).await } else { next_reply(&mut ask_all(api, &request)).await } };
    match timeout(ANSWER_TIMEOUT, ask).await.ok().flatten() {
        Some(Reply::Admitted(welcome)) => Ok(welcome),
        Some(Reply::Refused(refusal)) => Err(refusal.into()),
        Some(Reply::FaultyOffer(fault)) => Err(Invalid::new(
            "offer",
            format!("is refused: {fault}; send the SDP that docs/integrate/events.md describes"),
        )
        .into()),
        Some(Reply::Presence(_)) | None => Err(unavailable("the call's server does not respond")),
    }
}
