//! Uploads, which the gateway passes on while they arrive.
//!
//! A client retries an upload at any gateway, by sending the whole file again with the same idempotency key. The
//! gateway compares the bytes that are stored already.
//!
//! A form or gzip does not tell the size of its file. Such an upload begins with the size of its first part, and grows.

use super::downloads::bytes_content;
use actix_web::http::{Method, StatusCode};
use bytes::Bytes;
use lockstep_chat::{
    BeginFile, By, Caller, ChannelName, CreateChannel, File, FileId, FileInfo, FileName, GrowFile, Invalid, MimeType,
    Proof, ReadFile, Refusal, TypedRead, TypedWrite, UserName,
};
use lockstep_gateway::endpoint::bodies::{Source, http_only};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::{Answered, Body, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::headers;
use lockstep_gateway::headers::{KEY_HEADER, fresh_key};
use lockstep_gateway::http::file_body::{FileBody, SizeLimit};
use lockstep_gateway::http::form_file::OtherFields;
use lockstep_gateway::json::messages::FileJson;
use lockstep_gateway::service::files::StoredFile;
use lockstep_parse::file_type::{BYTES, kind_of, or_by_name};
use lockstep_protocol::operation::{IdempotencyKey, OperationError};
use serde::{Deserialize, Serialize};
use std::ops::Range;
use utoipa::ToSchema;
use utoipa::openapi::Required;
use utoipa::openapi::request_body::{RequestBody, RequestBodyBuilder};

/// The maximum number of attempts of one step while its outcome is unknown.
const TRIES_MAX: u32 = 5;
/// How often an upload begins again under one idempotency key.
const RESTARTS_MAX: u32 = 20;

/// A file whose first part has arrived.
pub(super) struct IncomingFile {
    first: Bytes,
    rest: Box<FileBody>,
    bytes: u32,
    kind: MimeType,
    pixels: Option<(u32, u32)>,
}

impl Body for IncomingFile {
    const NEEDS_HTTP: bool = true;
    /// `read` applies the setting. The gateway holds only one part at a time.
    const BYTES_MAX: Option<usize> = Some(usize::MAX);

    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        let Source::Http(request, payload) = source else { return Err(http_only()) };
        let bytes_max = context.api.file_limits.get().max_file_bytes;
        let limit = SizeLimit { bytes_max: bytes_max as usize, error: ApiError::FileTooLarge { bytes_max } };
        let mut rest = Box::new(FileBody::open(context.api, (request, payload), limit, OtherFields::Refused).await?);
        let empty = || Invalid::new("body", "is empty; send a file of at least 1 byte");
        let first = rest.next().await?.ok_or_else(empty)?;

        let bytes = u32::try_from(rest.size().unwrap_or(first.len())).unwrap_or(u32::MAX);
        let (kind, pixels) = kind_of(&first, rest.media_type())?;
        Ok(Self { first, rest, bytes, kind, pixels })
    }

    fn describe(_: &mut Schemas) -> Option<RequestBody> {
        Some(bytes_body())
    }
}

pub(super) fn bytes_body() -> RequestBody {
    RequestBodyBuilder::new().content(BYTES, bytes_content()).required(Some(Required::True)).build()
}

parameters! {
    /// Uploads a file for a later message. The body is the file, or a form with the file as its only field, and may have
    /// `Content-Encoding: gzip`. `Content-Type` gives the file's type. `GET /v1/limits` gives the largest size.
    ///
    /// Encodings other than gzip get 415. Thumbnails, profile pictures and emoji accept the same forms of body. A file
    /// has at least 1 byte, and belongs to one message, in the channel of its upload. Folders and text direction marks
    /// are removed from its name. After a failure, repeat the request with the same `Idempotency-Key` at any gateway to
    /// get the same file.
    ///
    /// Common audio and video formats keep their type, which follows from the name's extension if there is no
    /// `Content-Type`. Apart from these and images, files are served as `application/octet-stream`. The web app shows
    /// an audio file with a name such as `Voice message (0m19s).m4a` as a voice message. The uploader makes the
    /// thumbnail, so images from programs and imports have none unless one is uploaded.
    ///
    /// An incomplete upload is removed after 30 minutes, and one without a message after a day. A user keeps at most
    /// 1,000 unused uploads. Together they may have 200 MiB, or 20 times the largest if that is more, but never more
    /// than a quarter of `files.max_bytes`. A further upload removes the oldest, and the newest always stays.
    pub(super) struct Upload {
        /// The channel's name.
        channel: ChannelName,
        /// The file's name, of up to 255 characters.
        name: FileName,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
pub struct UploadedFile<'a> {
    #[serde(borrow)]
    pub file: FileJson<'a>,
}

impl Endpoint for Upload {
    const SPEC: Spec = Spec::new("upload", Method::POST, "/v1/channels/{channel}/files", Rights::Post)
        .statuses(&[StatusCode::CREATED])
        .errors(&[
            Code::ChannelNotFound,
            Code::ChannelArchived,
            Code::FilesFull,
            Code::FileNotFound,
            Code::PartMisplaced,
        ]);
    type Body = IncomingFile;
    type Answer<'a> = UploadedFile<'a>;

    async fn handle(self, context: &Context<'_>, file: IncomingFile) -> Answered<Self> {
        let IncomingFile { first, rest, bytes, kind, pixels } = file;
        let kind = or_by_name(kind, self.name.as_str());
        let info = FileInfo { name: self.name, kind, bytes, pixels };
        let file = store(context, self.channel, info, first, Rest::Body(rest)).await?;
        Reply::of(&UploadedFile { file: FileJson::from(&file) })
    }
}

/// The source of a file's further parts.
pub(super) enum Rest {
    Body(Box<FileBody>),
    /// Another file, and its bytes that are not read yet.
    Stored(Box<StoredFile>, Range<u32>),
}

impl Rest {
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>, ApiError> {
        match self {
            Self::Body(parts) => parts.next().await,
            Self::Stored(_, unread) if unread.start >= unread.end => Ok(None),
            Self::Stored(file, unread) => {
                let part = file.read_at(unread.start).await?;
                unread.start = unread.start.saturating_add(u32::try_from(part.len()).unwrap_or(u32::MAX));
                Ok((!part.is_empty()).then_some(part))
            }
        }
    }
}

pub(super) fn check_size(context: &Context<'_>, bytes: u32) -> Result<(), ApiError> {
    let bytes_max = context.api.file_limits.get().max_file_bytes;
    if bytes > bytes_max { Err(ApiError::FileTooLarge { bytes_max }) } else { Ok(()) }
}

/// Stores a new file of the caller, under the request's idempotency key. The file may turn out longer than `info` says.
pub(super) async fn store(
    context: &Context<'_>,
    channel: ChannelName,
    info: FileInfo,
    first: Bytes,
    rest: Rest,
) -> Result<File, ApiError> {
    let uploader = Uploader { context, me: context.me()? };
    let begun = BeginFile { channel, info: info.clone().into(), bytes_max: context.api.file_limits.get().max_bytes };
    let key = headers::scoped_key(context.me()?, context.key)?.key;

    let (id, known) = uploader.begin_or_resume(&begun, key.as_str()).await?;
    let added = uploader.add(id, info.bytes, known, first, rest).await;
    let bytes = added.map_err(|error| with_upload_key(error, key))?;
    Ok(File { id, info: FileInfo { bytes, ..info } })
}

struct Uploader<'a> {
    context: &'a Context<'a>,
    me: UserName,
}

impl Uploader<'_> {
    /// Returns the file of this key, and how many of its bytes are stored. If an earlier try was abandoned and removed,
    /// the upload begins again, under a key that follows from the removed file.
    async fn begin_or_resume(&self, begun: &BeginFile, key: &str) -> Result<(FileId, u32), ApiError> {
        let mut id = self.begin(begun, key).await?;
        if self.context.key.is_none() {
            return Ok((id, 0));
        }
        for _ in 0..RESTARTS_MAX {
            match self.read(ReadFile { id }).await {
                Err(ApiError::Operation { error: OperationError::Refused(Refusal::FileNotFound(_)), .. }) => {
                    id = self.begin(begun, &format!("upload-after-{id}")).await?;
                }
                found => return Ok((id, found?.received)),
            }
        }
        Err(Invalid::new(KEY_HEADER, "belongs to an upload that was abandoned too often; send a new key").into())
    }

    /// The proof for the steps that belong to an upload. The cluster has accepted the caller's token for the upload
    /// itself, and a token that may only post could not take these steps.
    fn vouched_proof(&self) -> Proof {
        if matches!(self.context.caller.proof, Proof::Token(_)) { Proof::Gateway } else { self.context.caller.proof }
    }

    fn caller(&self) -> (UserName, Proof) {
        (self.me.clone(), self.context.caller.proof)
    }

    async fn read<R: TypedRead>(&self, read: R) -> Result<R::Answer, ApiError> {
        let service = &self.context.api.service;
        Ok(match self.vouched_proof() {
            Proof::Claimed => service.read(read).await?,
            proof => service.read(By { caller: Caller { user: self.me.clone(), proof }, read }).await?,
        })
    }

    /// Begins a file, and creates its channel as a post would.
    async fn begin(&self, begun: &BeginFile, key: &str) -> Result<FileId, ApiError> {
        let reserve = || self.context.write_as(self.caller(), Some(key), begun.clone());
        match reserve().await {
            Err(ApiError::Operation { error: OperationError::ChannelNotFound { channel }, .. })
                if self.context.api.rules.creates && !channel.is_generated() =>
            {
                self.context.write_as((self.me.clone(), self.vouched_proof()), None, CreateChannel { channel }).await?;
                Ok(FileId(reserve().await?.at))
            }
            written => Ok(FileId(written?.at)),
        }
    }

    fn file(&self, id: FileId) -> StoredFile {
        let proof = Some(self.vouched_proof()).filter(|proof| *proof != Proof::Claimed);
        self.context.api.service.file(proof.map(|proof| Caller { user: self.me.clone(), proof }), id)
    }

    /// Sends the bytes of a file that began with the size `begun`, and returns its true size.
    async fn add(&self, id: FileId, begun: u32, known: u32, first: Bytes, mut parts: Rest) -> Result<u32, ApiError> {
        let Some(mut upload) = self.file(id).upload().await? else {
            return self.compare(id, first, parts).await.map(|()| begun);
        };
        let mut next = Some(first);
        let mut bytes = 0;
        while let Some(part) = next {
            upload.add(&part).await?;
            bytes += u32::try_from(part.len()).unwrap_or(u32::MAX);
            next = parts.next().await?;
        }

        if bytes > begun && known == 0 {
            self.write_step(GrowFile { id, bytes }).await?;
        }
        let (user, proof) = self.caller();
        upload.seal(&Caller { user, proof }).await?.into_iter().for_each(|receipt| self.context.keep(receipt));
        Ok(bytes)
    }

    /// The idempotency key does not cover the content. Without this check, a retry with other bytes would seem to succeed.
    async fn compare(&self, id: FileId, first: Bytes, mut parts: Rest) -> Result<(), ApiError> {
        let mut next = Some(first);
        let mut offset = 0;
        while let Some(part) = next {
            if !self.file(id).read_at(offset).await?.starts_with(&part) {
                return Err(ApiError::Operation { error: OperationError::KeyReused, key: None });
            }
            offset += u32::try_from(part.len()).unwrap_or(u32::MAX);
            next = parts.next().await?;
        }
        Ok(())
    }

    /// The client cannot repeat one step of an upload, so the gateway does.
    async fn write_step(&self, step: impl TypedWrite + Clone) -> Result<(), ApiError> {
        let key = fresh_key();
        for _ in 1..TRIES_MAX {
            match self.context.write_as(self.caller(), Some(&key), step.clone()).await {
                Err(ApiError::Operation { error: OperationError::OutcomeUnknown, .. }) => {}
                written => return written.map(drop),
            }
        }
        self.context.write_as(self.caller(), Some(&key), step).await.map(drop)
    }
}

/// A retry needs the key of the upload, not the key of one part.
fn with_upload_key(error: ApiError, key: IdempotencyKey) -> ApiError {
    match error {
        ApiError::Operation { error, key: Some(_) }
        | ApiError::Operation { error: error @ OperationError::OutcomeUnknown, .. } => {
            ApiError::Operation { error, key: Some(key) }
        }
        error => error,
    }
}
