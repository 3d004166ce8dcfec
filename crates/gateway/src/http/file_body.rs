//! Reads a body that carries a file, and takes off the wrappers that the request declares: `Content-Encoding: gzip`,
//! and `multipart/form-data` as `curl -F` sends it. Every endpoint that stores bytes reads them here.
//!
//! The file is passed on while it arrives. The size limit applies to the file itself, and the wrappers may add little.
//! Only the headers decide, because a file may well be a gzip archive.

use crate::error::ApiError;
use crate::http::body::{Parts, media_type};
use crate::http::form_file::{FormFile, OVERHEAD_BYTES_MAX, OtherFields};
use crate::http::gzip::{self, Step, Unpacker};
use crate::http::{caller, metered};
use crate::limits::request::announced_bytes;
use crate::state::ClientApi;
use actix_web::{HttpRequest, web};
use bytes::{Bytes, BytesMut};
use lockstep_chat::PART_BYTES_MAX;
use lockstep_parse::media_type::MediaType;

const PART_BYTES: usize = PART_BYTES_MAX as usize;
/// The most bytes that one step of unpacking or parsing takes.
pub(super) const CHUNK_BYTES: usize = 64 << 10;

/// The largest size of a file, and the error for a larger one.
#[derive(Clone)]
pub struct SizeLimit {
    pub bytes_max: usize,
    pub error: ApiError,
}

impl SizeLimit {
    /// gzip makes random bytes slightly longer.
    fn with_wrappers(&self) -> Self {
        let bytes_max = self.bytes_max.saturating_add(self.bytes_max / 100 + OVERHEAD_BYTES_MAX);
        Self { bytes_max, error: self.error.clone() }
    }

    fn check(&self, bytes: usize) -> Result<(), ApiError> {
        if bytes > self.bytes_max { Err(self.error.clone()) } else { Ok(()) }
    }
}

/// A body without its `Content-Encoding`.
pub(super) struct Decoded {
    parts: Parts,
    unread: Bytes,
    unpacker: Option<Box<Unpacker>>,
    /// Applies to the received bytes, and also to the unpacked ones.
    limit: SizeLimit,
    received_bytes: usize,
    unpacked_bytes: usize,
}

impl Decoded {
    /// Up to `CHUNK_BYTES`, or `None` at the end.
    pub(super) async fn next(&mut self) -> Result<Option<Bytes>, ApiError> {
        let mut unpacked = Vec::new();
        while let Some(unpacker) = &mut self.unpacker {
            let step = unpacker.step(&mut unpacked, CHUNK_BYTES)?;
            self.unpacked_bytes += unpacked.len();
            self.limit.check(self.unpacked_bytes)?;
            tokio::task::yield_now().await;

            if !unpacked.is_empty() {
                return Ok(Some(unpacked.into()));
            }
            match step {
                Step::More => {}
                Step::End => return Ok(None),
                Step::NeedsInput => {
                    let part = self.parts.next().await?;
                    self.received_bytes += part.as_ref().map_or(0, Bytes::len);
                    self.limit.check(self.received_bytes)?;
                    unpacker.add(part);
                }
            }
        }

        if self.unread.is_empty() {
            let Some(part) = self.parts.next().await? else { return Ok(None) };
            self.received_bytes += part.len();
            self.limit.check(self.received_bytes)?;
            self.unread = part;
        }
        Ok(Some(self.unread.split_to(CHUNK_BYTES.min(self.unread.len()))))
    }
}

/// The file in the body of a request.
pub struct FileBody {
    body: Decoded,
    form: Option<Box<FormFile>>,
    kind: String,
    size: Option<usize>,
    limit: SizeLimit,
    /// The beginning of the next part.
    ahead: BytesMut,
    file_bytes: usize,
}

impl FileBody {
    /// Reads up to the first byte of the file.
    pub async fn open(
        api: &ClientApi,
        (request, payload): (&HttpRequest, web::Payload),
        limit: SizeLimit,
        other_fields: OtherFields,
    ) -> Result<Self, ApiError> {
        let is_packed = gzip::is_declared(request.headers())?;
        let boundary = multer::parse_boundary(media_type(request).0).ok();
        let is_wrapped = is_packed || boundary.is_some();
        let body_limit = if is_wrapped { limit.with_wrappers() } else { limit.clone() };
        let announced = usize::try_from(announced_bytes(request)).unwrap_or(usize::MAX);
        body_limit.check(announced)?;
        if is_packed {
            // The budget of the client has counted only the packed bytes.
            caller::confirm_token(api, request).await;
            metered::hold(api, request, limit.bytes_max.min(2 * PART_BYTES))?;
        }

        let mut body = Decoded {
            parts: Parts::new(payload, PART_BYTES, &api.limits),
            unread: Bytes::new(),
            unpacker: is_packed.then(Box::default),
            limit: body_limit,
            received_bytes: 0,
            unpacked_bytes: 0,
        };
        let form = match boundary {
            Some(boundary) => Some(Box::new(Box::pin(FormFile::open(&mut body, boundary, other_fields)).await?)),
            None => None,
        };

        let kind = form.as_ref().map_or(media_type(request).0, |form| form.kind.as_str()).to_owned();
        let size = Some(announced).filter(|bytes| *bytes > 0 && !is_wrapped);
        Ok(Self { body, form, kind, size, limit, ahead: BytesMut::new(), file_bytes: 0 })
    }

    /// Reads a small file into memory.
    pub async fn read_whole(
        api: &ClientApi,
        source: (&HttpRequest, web::Payload),
        bytes_max: usize,
    ) -> Result<Vec<u8>, ApiError> {
        let limit = SizeLimit { bytes_max, error: ApiError::BodyTooLarge { bytes_max } };
        let mut file = Self::open(api, source, limit, OtherFields::Refused).await?;
        let mut content = Vec::new();
        while let Some(part) = file.next().await? {
            content.extend_from_slice(&part);
        }
        Ok(content)
    }

    /// The type that the sender has declared for the file itself.
    pub fn media_type(&self) -> MediaType<'_> {
        MediaType(&self.kind)
    }

    /// The size of the file, if `Content-Length` gives it or its end was read.
    pub fn size(&self) -> Option<usize> {
        self.size
    }

    /// The next `PART_BYTES_MAX` bytes, or `None` at the end. The last part may be shorter, and comes only if the body
    /// is valid to its end.
    pub async fn next(&mut self) -> Result<Option<Bytes>, ApiError> {
        // Without a size, only a further byte shows that a part is not the last one.
        let wanted_bytes = PART_BYTES + usize::from(self.size.is_none());
        while self.ahead.len() < wanted_bytes {
            let chunk = match &mut self.form {
                Some(form) => form.next(&mut self.body).await?,
                None => self.body.next().await?,
            };
            let Some(chunk) = chunk else {
                self.size = Some(self.file_bytes);
                break;
            };

            self.file_bytes += chunk.len();
            self.limit.check(self.file_bytes)?;
            self.ahead.extend_from_slice(&chunk);
        }

        let part = self.ahead.split_to(PART_BYTES.min(self.ahead.len()));
        Ok((!part.is_empty()).then(|| part.freeze()))
    }
}
