//! Sends a scheduled message that is due, or returns it to its author. `lockstep_chat::later` has the rule.

use super::bot_words::{self, language_of};
use crate::error::ServiceError;
use crate::repeats;
use crate::service::own_bot;
use crate::state::ClientApi;
use lockstep_chat::{
    Caller, Destination, PeopleRefusal, PostPart, Proof, ReadScheduled, Refusal, ReturnScheduled, Scheduled,
    ScheduledId, Text, Unsent, UserName,
};
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;

const UNFIT: ServiceError = ServiceError::Internal("a notice does not fit into a message");

/// Why a post can never pass, in the words of the API. `None` if it may pass later, or is sent already.
fn lasting_cause(failure: &ServiceError) -> Option<Unsent> {
    let (code, detail) = match failure {
        ServiceError::Operation(OperationError::ChannelNotFound { .. }) => {
            ("channel_not_found", "you are no longer in the conversation".into())
        }
        ServiceError::Operation(OperationError::MessageNotFound { .. }) => {
            ("message_not_found", "the thread is gone".into())
        }
        ServiceError::Operation(OperationError::Panicked) => ("internal", "a bug in Lockstep has stopped it".into()),
        ServiceError::Operation(OperationError::Refused(refusal)) => match refusal {
            Refusal::ScheduledNotFound(_) | Refusal::ChangedMeanwhile | Refusal::NoRoomForTexts => return None,
            Refusal::Unauthenticated => (refusal.code().name(), "your access had ended".into()),
            Refusal::ChannelArchived(_) => (refusal.code().name(), "the channel was archived".into()),
            Refusal::People(PeopleRefusal::ReadOnly(_)) => (refusal.code().name(), "the channel is read-only".into()),
            other => (other.code().name(), other.to_string()),
        },
        _ => return None,
    };
    Some(Unsent { code: code.to_owned(), detail })
}

async fn text_of(api: &ClientApi, user: &UserName, scheduled: &Scheduled) -> Result<Text, ServiceError> {
    let text = match &scheduled.destination {
        Destination::Conversation(..) | Destination::Notice => Ok(scheduled.text.clone()),
        Destination::Reminder | Destination::Planned(_) => {
            bot_words::reminder(language_of(api, user).await, &scheduled.text)
        }
        Destination::LostReminder(channel) => bot_words::lost_reminder(language_of(api, user).await, &api.url, channel),
    };
    text.map_err(|_| UNFIT)
}

/// The bot writes only to the author, so it never carries one user's words to another.
async fn send(
    api: &ClientApi,
    user: &UserName,
    scheduled: &Scheduled,
    next: Option<Timestamp>,
) -> Result<(), ServiceError> {
    let service = &api.service;
    let chosen = scheduled.destination.channel();
    let channel = chosen.cloned().unwrap_or_else(|| own_bot::conversation_with(user));
    let mut post = scheduled.post(user, channel, text_of(api, user, scheduled).await?);
    post.with.extend(next.map(PostPart::Next));

    if chosen.is_some() {
        let author = Caller { user: user.clone(), proof: Proof::Operator };
        return service.write_by(&author, post).await.map(drop);
    }

    match service.write_by(&own_bot::caller(), post.clone()).await {
        Err(ServiceError::Operation(OperationError::ChannelNotFound { .. })) => {
            service.open_with_own_bot(user).await?;
            service.write_by(&own_bot::caller(), post).await.map(drop)
        }
        posted => posted.map(drop),
    }
}

/// Succeeds if the message no longer waits for `now`, whoever has sent, moved or returned it.
pub async fn send_if_due(
    api: &ClientApi,
    user: &UserName,
    id: ScheduledId,
    now: Timestamp,
) -> Result<(), ServiceError> {
    // Another gateway may be sending the same message. The second reading then finds it gone.
    match try_to_send(api, user, id, now).await {
        Err(ServiceError::Operation(OperationError::Aborted | OperationError::Refused(_))) => {
            try_to_send(api, user, id, now).await
        }
        sent => sent,
    }
}

async fn try_to_send(api: &ClientApi, user: &UserName, id: ScheduledId, now: Timestamp) -> Result<(), ServiceError> {
    let scheduled = match api.service.read_as_operator(ReadScheduled { user: user.clone(), id }).await {
        Ok(scheduled) if scheduled.due_at <= now && scheduled.unsent.is_none() => scheduled,
        Ok(_) | Err(ServiceError::Operation(OperationError::Refused(Refusal::ScheduledNotFound(_)))) => return Ok(()),
        Err(failure) => return Err(failure),
    };

    let repeat = scheduled.destination.repeat();
    let next = repeat.and_then(|repeat| repeats::next(repeat, now));
    let unsent = if repeat.is_some() && next.is_none() {
        Unsent { code: bot_words::NO_NEXT_OCCURRENCE.into(), detail: "its time zone is unknown".into() }
    } else {
        let Err(failure) = send(api, user, &scheduled, next).await else { return Ok(()) };
        lasting_cause(&failure).ok_or(failure)?
    };

    let notice = bot_words::returned(language_of(api, user).await, &api.url, &scheduled, &unsent).map_err(|_| UNFIT)?;
    let ticket = scheduled.ticket(user).into();
    api.service.write_as_operator(ReturnScheduled { ticket, unsent: unsent.into(), notice }).await.map(drop)
}
