//! Files: uploads, which the gateway stores part by part, and downloads.
//!
//! A client retries an upload at any gateway, by sending the whole file again with the same idempotency key. The
//! gateway compares the parts that are stored already, and stores only the rest.
//!
//! Not here: how files are stored (`lockstep_chat::files`).

use crate::call::routes::{Call, Match};
use crate::error::ApiError;
use crate::guards::limits::announced_bytes;
use crate::http::body::{Parts, fresh_key};
use crate::parse::images::shown_size;
use crate::parse::media_type::MediaType;
use crate::parse::names::{self, KEY_HEADER, single};
use crate::parse::query;
use crate::server::dispatch::ClientApi;
use crate::service::ClientService;
use crate::v1::accounts::{UserRequest, write};
use actix_web::body::SizedStream;
use actix_web::http::StatusCode;
use actix_web::http::header::{
    CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG, EntityTag, Header, IfNoneMatch,
};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder, web};
use bytes::Bytes;
use futures_util::stream::try_unfold;
use imagesize::ImageType;
use lockstep_net::acceptor;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    AddPart, BeginFile, Caller, CreateChannel, File, FileInfo, Found, IdempotencyKey, Invalid, MimeType, Operation,
    OperationError, PART_BYTES_MAX, Proof, Query, ReadFile, ReadFilePart, Refusal,
};
use lockstep_protocol::packed::Packed;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::json;
use std::io;

/// The most attempts to store a part while its outcome is unknown.
const TRIES_MAX: u32 = 5;
/// How often an upload begins again under one idempotency key.
const RESTARTS_MAX: u32 = 20;
/// The types that browsers may show inline. Other files are only downloaded, so that no file runs with the page's
/// origin.
const SHOWN: [&str; 4] = ["image/png", "image/jpeg", "image/gif", "image/webp"];
/// Sandboxes a file that a browser opens directly.
const POLICY: &str = "default-src 'none'; img-src 'self'; sandbox";

pub async fn answer(
    api: &ClientApi,
    found: &Match<'_>,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<HttpResponse, ApiError> {
    let asked = UserRequest::of(api, found, request).await?;
    if found.route.call == Call::Upload { asked.upload(payload).await } else { asked.download().await }
}

impl UserRequest<'_> {
    async fn upload(&self, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let (channel, name) = (names::channel(self.subject)?, query::file_name(self.request.query_string())?);
        let bytes = u32::try_from(announced_bytes(self.request)).unwrap_or(u32::MAX);
        let mut parts = Parts::new(payload, PART_BYTES_MAX as usize, &self.api.limits);
        let missing = "is missing: send the file as the body, with its length in Content-Length";
        let first = parts.next().await?.filter(|_| bytes > 0).ok_or_else(|| Invalid::new("body", missing))?;
        let said = self.request.headers().get(CONTENT_TYPE).and_then(|kind| kind.to_str().ok()).unwrap_or_default();
        let (kind, pixels) = kind_of(&first, MediaType(said))?;
        let info = FileInfo { name, kind, bytes, pixels };
        let begun = BeginFile { channel, info: info.clone().into(), bytes_max: self.api.files_bytes_max };
        let sent_key = single(self.request.headers(), KEY_HEADER)?;
        let key = names::scoped_key(Some(self.me.as_str()), sent_key)?.key;
        let (id, known) = self.begin_or_resume(&begun, key.as_str(), sent_key.is_some()).await?;
        let file = File { id, info };
        self.add(id, known, (first, parts)).await.map_err(|error| with_upload_key(error, key))?;
        Ok(HttpResponse::Created().json(json!({ "file": crate::json::messages::FileJson::from(&file) })))
    }

    /// Returns the file of this key, and how many of its bytes are stored. If an earlier try was abandoned and removed,
    /// the upload begins again, under a key that follows from the removed file.
    async fn begin_or_resume(
        &self,
        begun: &BeginFile,
        key: &str,
        may_be_retry: bool,
    ) -> Result<(Timestamp, u32), ApiError> {
        let mut id = self.begin(begun, key).await?;
        if !may_be_retry {
            return Ok((id, 0));
        }
        for _ in 0..RESTARTS_MAX {
            match self.find(self.as_uploader(Query::File(ReadFile { id }))).await {
                Err(ApiError::Operation { error: OperationError::Refused(Refusal::FileNotFound(_)), .. }) => {
                    id = self.begin(begun, &format!("upload-after-{id}")).await?;
                }
                found => return Ok((id, found?.1)),
            }
        }
        Err(Invalid::new(KEY_HEADER, "belongs to an upload that was abandoned too often; send a new key").into())
    }

    /// The proof for the steps that belong to an upload. The cluster has accepted the caller's token for the upload
    /// itself, and a token that may only post could not take these steps.
    fn uploader_proof(&self) -> Proof {
        if matches!(self.caller.proof, Proof::Token(_)) { Proof::Gateway } else { self.caller.proof }
    }

    fn as_uploader(&self, query: Query) -> Query {
        match self.uploader_proof() {
            Proof::Claimed => query,
            proof => Query::By(Caller { user: self.me.clone(), proof }, query.into()),
        }
    }

    /// Begins a file, and creates its channel as a post would.
    async fn begin(&self, begun: &BeginFile, key: &str) -> Result<Timestamp, ApiError> {
        let reserve = || write(self.api, Some(key), (self.me.clone(), self.caller.proof), begun.clone());
        match reserve().await {
            Err(ApiError::Operation { error: OperationError::ChannelNotFound { channel }, .. })
                if self.api.rules.creates && !channel.is_private() =>
            {
                let (owner, create) = (names::scoped_key(Some(self.me.as_str()), None)?, CreateChannel { channel });
                self.api.service.write(Operation::new(owner, create).with_proof(self.uploader_proof())).await?;
                reserve().await
            }
            written => written,
        }
    }

    /// Stores the parts after the first `known` bytes. Parts that are stored already are compared instead.
    async fn add(&self, id: Timestamp, known: u32, (first, mut parts): (Bytes, Parts)) -> Result<(), ApiError> {
        let (mut next, mut end) = (Some(first), 0);
        while let Some(part) = next {
            let begin = end;
            end += u32::try_from(part.len()).unwrap_or(u32::MAX);
            if end <= known {
                self.compare((id, begin), &part).await?;
            } else {
                let offset = begin.max(known);
                let part = Packed(part[(offset - begin) as usize..].to_vec());
                self.add_part(AddPart { id, offset, part: part.into() }).await?;
            }
            next = parts.next().await?;
        }
        Ok(())
    }

    /// The idempotency key does not cover the content. Without this check, a retry with other bytes would mix two
    /// files.
    async fn compare(&self, (id, offset): (Timestamp, u32), part: &[u8]) -> Result<(), ApiError> {
        match &self.api.service.read(self.as_uploader(Query::FilePart(ReadFilePart { id, offset }))).await?.found {
            Found::FilePart(stored) if stored.0 == part => Ok(()),
            _ => Err(ApiError::Operation { error: OperationError::KeyReused, key: None }),
        }
    }

    async fn add_part(&self, part: AddPart) -> Result<(), ApiError> {
        let key = fresh_key();
        for _ in 1..TRIES_MAX {
            let caller = (self.me.clone(), self.caller.proof);
            match write(self.api, Some(&key), caller, part.clone()).await {
                Err(ApiError::Operation { error: OperationError::OutcomeUnknown, .. }) => {}
                written => return written.map(drop),
            }
        }
        write(self.api, Some(&key), (self.me.clone(), self.caller.proof), part).await.map(drop)
    }

    /// Answers a `Query::File`: the file, and how many of its bytes are stored.
    async fn find(&self, query: Query) -> Result<(File, u32), ApiError> {
        match &self.api.service.read(query).await?.found {
            Found::File { file, received } => Ok((file.clone(), *received)),
            _ => Err(ApiError::Internal("unexpected answer type for a query")),
        }
    }

    async fn download(&self) -> Result<HttpResponse, ApiError> {
        let id = names::id(self.subject)?;
        let (File { info, .. }, received) =
            self.find(self.caller.attach_if_authenticated(Query::File(ReadFile { id }))?).await?;
        if received < info.bytes {
            let error = OperationError::Refused(Refusal::FileIncomplete(id));
            return Err(ApiError::Operation { error, key: None });
        }
        let tag = EntityTag::new_strong(id.to_string());
        if is_cached(self.request, &tag) {
            return Ok(head(StatusCode::NOT_MODIFIED, tag, &info).finish());
        }
        let first = self.caller.attach_if_authenticated(Query::FilePart(ReadFilePart { id, offset: 0 }))?;
        let parts = try_unfold((self.api.service.clone(), 0), move |(service, offset)| {
            next_part(service, first.clone(), (id, offset, info.bytes))
        });
        let body = SizedStream::new(received.into(), Box::pin(parts));
        Ok(head(StatusCode::OK, tag, &info).body(acceptor::keep_alive(body)))
    }
}

/// Proxies that compress an answer make its tag weak, so a weak tag counts, too.
fn is_cached(request: &HttpRequest, tag: &EntityTag) -> bool {
    match IfNoneMatch::parse(request) {
        Ok(IfNoneMatch::Items(known)) => known.iter().any(|known| known.weak_eq(tag)),
        Ok(IfNoneMatch::Any) => true,
        Err(_) => false,
    }
}

/// A retry needs the key of the upload, not the key of one part.
fn with_upload_key(error: ApiError, key: IdempotencyKey) -> ApiError {
    match error {
        ApiError::Operation { error, key: Some(_) } => ApiError::Operation { error, key: Some(key) },
        error => error,
    }
}

/// The headers of a download, or of a 304 answer.
fn head(status: StatusCode, tag: EntityTag, info: &FileInfo) -> HttpResponseBuilder {
    let is_shown = SHOWN.contains(&info.kind.as_str());
    let name = utf8_percent_encode(info.name.as_str(), NON_ALPHANUMERIC);
    let place = if is_shown { "inline" } else { "attachment" };
    let mut response = HttpResponse::build(status);
    response
        // Browsers must revalidate, so that they show no deleted file, and no file to a former member.
        .insert_header((CACHE_CONTROL, "private, no-cache"))
        .insert_header((ETAG, tag))
        .insert_header((CONTENT_SECURITY_POLICY, POLICY))
        .insert_header((CONTENT_DISPOSITION, format!("{place}; filename*=UTF-8''{name}")))
        .insert_header((CONTENT_TYPE, if is_shown { info.kind.as_str() } else { "application/octet-stream" }));
    response
}

type Rest = (ClientService, u32);

/// Reads the part that begins at `offset`, as the caller of the query `first`.
async fn next_part(
    service: ClientService,
    first: Query,
    (id, offset, bytes): (Timestamp, u32, u32),
) -> io::Result<Option<(Bytes, Rest)>> {
    if offset >= bytes {
        return Ok(None);
    }
    let query = match first {
        Query::By(caller, _) => Query::By(caller, Query::FilePart(ReadFilePart { id, offset }).into()),
        _ => Query::FilePart(ReadFilePart { id, offset }),
    };
    let reading = service.read(query).await.map_err(|failure| io::Error::other(ApiError::from(failure).to_string()))?;
    match &reading.found {
        Found::FilePart(part) if !part.0.is_empty() => {
            let end = offset + u32::try_from(part.0.len()).unwrap_or(u32::MAX);
            Ok(Some((Bytes::copy_from_slice(&part.0), (service, end))))
        }
        _ => Err(io::Error::other("unexpected answer type for a query")),
    }
}

/// The type of a file, and an image's width and height in pixels. `said` is the declared type. The web page shows
/// images, so only the content decides whether a file is one.
pub fn kind_of(first: &[u8], said: MediaType<'_>) -> Result<(MimeType, Option<(u32, u32)>), ApiError> {
    let image = match imagesize::image_type(first) {
        Ok(ImageType::Png) => Some("image/png"),
        Ok(ImageType::Jpeg) => Some("image/jpeg"),
        Ok(ImageType::Gif) => Some("image/gif"),
        Ok(ImageType::Webp) => Some("image/webp"),
        _ => None,
    };
    if let Some(image) = image
        && let Some(pixels) = shown_size(first)
    {
        return Ok((MimeType::new(image)?, Some(pixels)));
    }
    let said = said.essence();
    // curl sends the form type by default, so that type is ignored.
    let is_type = !said.starts_with("image/") && said != "application/x-www-form-urlencoded";
    let kind = MimeType::new(said).ok().filter(|_| is_type);
    Ok((kind.map_or_else(|| MimeType::new("application/octet-stream"), Ok)?, None))
}
