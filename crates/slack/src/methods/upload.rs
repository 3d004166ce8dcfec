//! `POST /api/upload/CODE`: the bytes of a file, between the two methods of `files.rs`.
//!
//! Clients send no token here. The signed code names the caller and the file, so any gateway accepts it. The stored
//! file tells whether the address was used. An upload that broke off can be repeated.

use super::refused::SlackError;
use super::request::write;
use actix_web::http::StatusCode;
use actix_web::{HttpRequest, HttpResponse, web};
use bytes::{Buf, BytesMut};
use lockstep_actors::wall_clock::now;
use lockstep_chat::{AddPart, By, Caller, FileId, PART_BYTES_MAX, Packed, Proof, ReadFile, ReadFilePart};
use lockstep_gateway::auth::mail_keys::MailKeys;
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::http::body::{Parts, media_type};
use lockstep_gateway::http::caller::admit;
use lockstep_gateway::service::Caller as Sender;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;

const PURPOSE: &str = "upload address";
/// The store removes an incomplete file after the same time.
const LIFE_US: u64 = 30 * 60 * 1_000_000;
/// The headers of a form's file must end within this many bytes and fields.
const HEAD_BYTES_MAX: usize = 64 << 10;
const FIELDS_MAX: usize = 32;

pub fn code(keys: &MailKeys, caller: &Caller, id: FileId, now: Timestamp) -> String {
    keys.seal(PURPOSE, (caller, id, now))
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

fn has_file_name(head: &[u8]) -> bool {
    let head = String::from_utf8_lossy(head).to_ascii_lowercase();
    head.split(';').any(|parameter| parameter.trim_start().starts_with("filename"))
}

/// A body that is the file, or a form with it. The file's length is known, so no search for its end is needed.
/// `multer` cannot read this body in parts, because the body must stay on its thread.
struct Body {
    parts: Parts,
    ahead: BytesMut,
    /// The bytes that follow the file in a form.
    delimiter: Option<String>,
}

impl Body {
    async fn fill(&mut self, bytes: usize) -> Result<(), SlackError> {
        while self.ahead.len() < bytes
            && let Some(more) = self.parts.next().await?
        {
            self.ahead.extend_from_slice(&more);
        }
        Ok(())
    }

    /// Skips to the first field with a file name, or else to the first field.
    async fn enter_form(&mut self, boundary: &str) -> Result<(), SlackError> {
        self.fill(HEAD_BYTES_MAX).await?;
        let find = |from: usize, wanted: &[u8]| {
            Some(from + self.ahead[from..].windows(wanted.len()).position(|found| found == wanted)? + wanted.len())
        };
        // Only the head of a field counts. The content may be a mail, which names files, too.
        let opening = format!("--{boundary}");
        let heads = std::iter::successors(find(0, opening.as_bytes()), |last| find(*last, opening.as_bytes()))
            .take(FIELDS_MAX)
            .filter_map(|head| Some((head, find(head, b"\r\n\r\n")?)));
        let named = heads.clone().find(|(head, end)| has_file_name(&self.ahead[*head..*end]));
        let start = named.or_else(|| heads.clone().next()).map(|(_, end)| end);
        self.ahead.advance(
            start.ok_or_else(|| SlackError::because("invalid_form_data", "send the file as the form's first field"))?,
        );
        self.delimiter = Some(format!("\r\n--{boundary}"));
        Ok(())
    }

    /// The next part of the `missing` bytes. The last one comes only if the file ends with it.
    async fn next(&mut self, missing: u32) -> Result<Packed, SlackError> {
        let bytes = missing.min(PART_BYTES_MAX) as usize;
        self.fill(bytes + self.delimiter.as_ref().map_or(1, String::len)).await?;
        let is_end =
            |rest: &[u8]| self.delimiter.as_ref().map_or(rest.is_empty(), |end| rest.starts_with(end.as_bytes()));
        if !self.ahead.get(bytes..).is_some_and(|rest| missing > PART_BYTES_MAX || is_end(rest)) {
            return Err(refused("invalid_arguments", "the file must have as many bytes as `length` said"));
        }
        Ok(Packed(self.ahead.split_to(bytes).to_vec()))
    }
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
    let mut body =
        Body { parts: Parts::new(payload, HEAD_BYTES_MAX, &api.limits), ahead: BytesMut::new(), delimiter: None };
    if let Ok(boundary) = multer::parse_boundary(media_type(request).0) {
        body.enter_form(&boundary).await?;
    }
    let offsets = (0..bytes).step_by(PART_BYTES_MAX as usize);
    if let Some(mut upload) =
        api.service.file(Some(Caller { user: user.clone(), proof: Proof::Gateway }), id).upload().await?
    {
        for offset in offsets {
            upload.add(&body.next(bytes - offset).await?.0).await?;
        }
        return match upload.seal(&Caller { user, proof }).await {
            Err(ServiceError::Operation(OperationError::KeyReused)) => Err(used()),
            sealed => Ok(sealed.map(|_| bytes)?),
        };
    }
    // Before cluster version 11, the parts go into the log.
    for offset in offsets {
        let part = body.next(bytes - offset).await?;
        if offset >= stored.received {
            write(&api.service, (&user, proof), None, AddPart { id, offset, part: part.clone().into() }).await?;
        }
        // The store keeps the first part that arrives. That may be from another upload to this address.
        if api.service.read(By::trusted(&user, ReadFilePart { id, offset })).await? != part {
            return Err(used());
        }
    }
    Ok(bytes)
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
