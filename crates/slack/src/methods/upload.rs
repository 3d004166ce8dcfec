//! `POST /api/upload/CODE`: the bytes of a file, between the two methods of `files.rs`.
//!
//! Clients send no token here. The signed code names the caller and the file, so any gateway accepts it. The stored
//! file shows whether the URL was used. An upload that broke off can be repeated.
//!
//! An upload fails with 404 `invalid_url`, `used_url`, `expired_url` or `invalid_auth`, or with 400 `invalid_arguments`
//! for a wrong `length`. Without `initial_comment`, the titles become the message's text, and mention nobody.

use super::refused::SlackError;
use actix_web::http::StatusCode;
use actix_web::{HttpRequest, HttpResponse, web};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{By, Caller, FileId, Invalid, PART_BYTES_MAX, Packed, Proof, ReadFile};
use lockstep_gateway::auth::mail_keys::MailKeys;
use lockstep_gateway::error::{ApiError, ServiceError};
use lockstep_gateway::http::caller::admit;
use lockstep_gateway::http::file_body::{FileBody, SizeLimit};
use lockstep_gateway::http::form_file::OtherFields;
use lockstep_gateway::service::Caller as Sender;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;

const PURPOSE: &str = "upload address";
/// The store removes an incomplete file after the same time.
const LIFE_US: u64 = 30 * 60 * 1_000_000;

pub fn code(keys: &MailKeys, caller: &Caller, id: FileId, now: Timestamp) -> String {
    keys.encrypt(PURPOSE, (caller, id, now))
}

fn refused(code: &'static str, cause: &str) -> SlackError {
    SlackError::because(code, format!("{cause}; call files.getUploadURLExternal again"))
}

fn redeem(keys: &MailKeys, code: &str, now: Timestamp) -> Result<(Caller, FileId), SlackError> {
    let (caller, id, Timestamp(issued_at)) =
        keys.open(PURPOSE, code).ok_or_else(|| refused("invalid_url", "this is no upload address"))?;
    if now.0.saturating_sub(issued_at) > LIFE_US {
        return Err(refused("expired_url", "an upload address lasts 30 minutes"));
    }
    Ok((caller, id))
}

fn wrong_length() -> ApiError {
    Invalid::new("length", "the file must have as many bytes as `length` said; call files.getUploadURLExternal again")
        .into()
}

/// The next part of the `missing` bytes. The last one comes only if the file ends with it.
async fn next_part(body: &mut FileBody, missing: u32) -> Result<Packed, ApiError> {
    let part = body.next().await?.filter(|part| part.len() == missing.min(PART_BYTES_MAX) as usize);
    Ok(Packed(part.ok_or_else(wrong_length)?.to_vec()))
}

/// Returns the size of the file.
pub async fn store(
    api: &ClientApi,
    code: &str,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<u32, SlackError> {
    let (Caller { user, proof }, id) = redeem(&api.outgoing.mail_keys, code, now())?;
    let sender = Sender { user: Some(user.as_str().into()), proof, needs_origin_check: false };
    api.service.may_enter(&sender).await?;
    admit(api, request, sender.client_key())?;
    // The token may lack the right to read.
    let stored = api.service.read(By::trusted(&user, ReadFile { id })).await?;
    let bytes = stored.file.info.bytes;
    let used = || refused("used_url", "an upload address takes one file");
    if stored.received == bytes {
        return Err(used());
    }
    let limit = SizeLimit { bytes_max: bytes as usize, error: wrong_length() };
    let mut body = Box::pin(FileBody::open(api, (request, payload), limit, OtherFields::Ignored)).await?;
    let file = api.service.file(Some(Caller { user: user.clone(), proof: Proof::Gateway }), id);
    let mut upload = file.upload().await?.ok_or_else(used)?;
    for offset in (0..bytes).step_by(PART_BYTES_MAX as usize) {
        upload.add(&next_part(&mut body, bytes - offset).await?.0).await?;
    }

    match upload.seal(&Caller { user, proof }).await {
        Err(ServiceError::Operation(OperationError::KeyReused)) => Err(used()),
        sealed => Ok(sealed.map(|_| bytes)?),
    }
}

/// Clients look only at the status here.
pub fn refusal(refused: &SlackError) -> HttpResponse {
    let mut response = refused.response();
    *response.status_mut() = match refused.code {
        "invalid_url" | "used_url" | "expired_url" | "file_not_found" | "invalid_auth" => StatusCode::NOT_FOUND,
        "ratelimited" => StatusCode::TOO_MANY_REQUESTS,
        "service_unavailable" | "too_few_replicas" | "fatal_error" | "internal_error" => {
            StatusCode::SERVICE_UNAVAILABLE
        }
        _ => StatusCode::BAD_REQUEST,
    };
    response
}
