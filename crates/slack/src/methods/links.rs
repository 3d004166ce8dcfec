//! Slack's form of a link to a message: `/archives/CHANNEL/pTS`. Some programs build it themselves.

use actix_web::http::header::LOCATION;
use actix_web::{HttpResponse, ResponseError};
use lockstep_chat::{ChannelName, slack};
use lockstep_gateway::error::ApiError;
use lockstep_protocol::ids::Timestamp;

/// An id without its point, behind a letter.
pub fn compact(letter: char, id: impl Into<Timestamp>) -> String {
    format!("{letter}{}", id.into().to_string().replace('.', "").to_ascii_uppercase())
}

pub fn expand(letter: char, compact: &str) -> Option<Timestamp> {
    let digits = compact.strip_prefix(letter)?.to_ascii_lowercase();
    let (seconds, decimals) = digits.split_at_checked(digits.len().checked_sub(6)?)?;
    Timestamp::parse(&format!("{seconds}.{decimals}")).ok()
}

pub fn permalink(url: &str, channel: &ChannelName, id: Timestamp, thread: Option<Timestamp>) -> String {
    let channel = slack::channel_id(channel);
    let query = thread.map(|first| format!("?thread_ts={first}&cid={channel}")).unwrap_or_default();
    format!("{url}/archives/{channel}/{}{query}", compact('p', id))
}

fn path_on_page(channel: &str, message: Option<&str>, query: &str) -> Option<String> {
    let path = format!("/c/{}", slack::channel_of(channel)?);
    let Some(message) = message else { return Some(path) };
    let thread = query.split('&').find_map(|pair| Timestamp::parse(pair.strip_prefix("thread_ts=")?).ok());
    Some(format!(
        "{path}/{}{}",
        expand('p', message)?,
        thread.map(|first| format!("?thread={first}")).unwrap_or_default()
    ))
}

/// Reads nothing, so it tells a stranger nothing. The web app asks for the sign-in.
pub fn redirect(channel: &str, message: Option<&str>, query: &str) -> HttpResponse {
    match path_on_page(channel, message, query) {
        Some(path) => HttpResponse::Found().insert_header((LOCATION, path)).finish(),
        None => ApiError::NotFound.error_response(),
    }
}
