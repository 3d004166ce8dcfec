//! Finds the file in a body of the type `multipart/form-data`, while the body arrives.
//!
//! The file is the first field that has a file name or is long, or else the first field.

use crate::error::ApiError;
use crate::http::file_body::{CHUNK_BYTES, Decoded};
use crate::http::posted::not_parts;
use bytes::{Bytes, BytesMut};
use futures_util::{FutureExt, stream};
use lockstep_chat::Invalid;
use lockstep_protocol::panic_boundaries::lock;
use multer::{Field, Multipart};
use std::pin::pin;
use std::sync::{Arc, Mutex};
use std::task::Poll;

/// The limit for all of a form but its file. It also limits the buffer of the parser.
pub(super) const OVERHEAD_BYTES_MAX: usize = 4 * CHUNK_BYTES;

/// The treatment of the fields beside the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OtherFields {
    /// A second file must not be lost unnoticed.
    Refused,
    /// Slack's clients send some.
    Ignored,
}

/// Hands the body to the parser chunk by chunk. The parser cannot own the body, which must stay on its thread.
struct Feeder {
    next: Arc<Mutex<Poll<Option<Bytes>>>>,
    /// The bytes that the parser has got, and that have not come back as bytes of the file.
    overhead_bytes: usize,
}

impl Feeder {
    /// Runs one call of the parser, and gives it input whenever it waits.
    async fn run<T>(
        &mut self,
        body: &mut Decoded,
        call: impl Future<Output = multer::Result<T>>,
    ) -> Result<T, ApiError> {
        let mut call = pin!(call);
        let mut has_ended = false;
        loop {
            if let Some(result) = call.as_mut().now_or_never() {
                return result.map_err(|error| not_parts(&error));
            }
            if has_ended {
                return Err(not_parts(&multer::Error::IncompleteStream));
            }
            if self.overhead_bytes > OVERHEAD_BYTES_MAX {
                let reason =
                    format!("is a form with over {OVERHEAD_BYTES_MAX} bytes beside its file; send only the file");
                return Err(Invalid::new("body", reason).into());
            }

            let chunk = body.next().await?;
            has_ended = chunk.is_none();
            self.overhead_bytes += chunk.as_ref().map_or(0, Bytes::len);
            *lock(&self.next) = Poll::Ready(chunk);
        }
    }
}

pub(super) struct FormFile {
    feeder: Feeder,
    form: Multipart<'static>,
    other_fields: OtherFields,
    /// The name of the file's field, and its `Content-Type`.
    name: String,
    pub(super) kind: String,
    /// The bytes of the file that were read to choose its field.
    first: Bytes,
    /// `None` after the last byte of the file.
    field: Option<Field<'static>>,
    has_ended: bool,
}

impl FormFile {
    pub(super) async fn open(
        body: &mut Decoded,
        boundary: String,
        other_fields: OtherFields,
    ) -> Result<Self, ApiError> {
        let next = Arc::new(Mutex::new(Poll::Pending));
        let feeder = Feeder { next: next.clone(), overhead_bytes: 0 };
        let take = move || std::mem::replace(&mut *lock(&next), Poll::Pending);
        let chunks = stream::poll_fn(move |_| take().map(|chunk: Option<Bytes>| chunk.map(Ok::<_, !>)));
        let mut file = Self {
            feeder,
            form: Multipart::new(chunks, boundary),
            other_fields,
            name: String::new(),
            kind: String::new(),
            first: Bytes::new(),
            field: None,
            has_ended: false,
        };

        let no_field =
            || Invalid::new("body", "is a form without a field; send the file, as in curl -F file=@plan.pdf");
        let first = file.feeder.run(body, file.form.next_field()).await?.ok_or_else(no_field)?;
        file.choose(body, first).await?;
        while file.field.is_none()
            && let Some(later) = file.next_field(body).await?
        {
            if has_file_name(&later) {
                file.choose(body, later).await?;
            }
        }
        Ok(file)
    }

    /// Takes this field for the file. A short field without a file name is read to its end, and may yet be replaced.
    async fn choose(&mut self, body: &mut Decoded, mut field: Field<'static>) -> Result<(), ApiError> {
        require_unencoded(&field)?;
        self.name = field.name().unwrap_or_default().to_owned();
        self.kind = field.content_type().map(ToString::to_string).unwrap_or_default();

        let mut first = BytesMut::new();
        while !has_file_name(&field) && first.len() < CHUNK_BYTES {
            let Some(chunk) = self.feeder.run(body, field.chunk()).await? else {
                self.first = first.freeze();
                return Ok(());
            };
            first.extend_from_slice(&chunk);
        }

        self.feeder.overhead_bytes = self.feeder.overhead_bytes.saturating_sub(first.len());
        (self.first, self.field) = (first.freeze(), Some(field));
        Ok(())
    }

    /// A field after the first one. At the end of the form, the rest of the body is read, because gzip ends with its
    /// checksum.
    async fn next_field(&mut self, body: &mut Decoded) -> Result<Option<Field<'static>>, ApiError> {
        if self.has_ended {
            return Ok(None);
        }

        let Some(field) = self.feeder.run(body, self.form.next_field()).await? else {
            self.has_ended = true;
            while body.next().await?.is_some() {}
            return Ok(None);
        };
        if self.other_fields == OtherFields::Refused {
            let (one, other) = (&self.name, field.name().unwrap_or_default());
            let reason =
                format!("is a form with the fields `{one:.40}` and `{other:.40}`; send one file as its only field");
            return Err(Invalid::new("body", reason).into());
        }
        Ok(Some(field))
    }

    /// The next bytes of the file, or `None` at the end of the body.
    pub(super) async fn next(&mut self, body: &mut Decoded) -> Result<Option<Bytes>, ApiError> {
        if !self.first.is_empty() {
            return Ok(Some(std::mem::take(&mut self.first)));
        }
        if let Some(field) = &mut self.field
            && let Some(chunk) = self.feeder.run(body, field.chunk()).await?
        {
            self.feeder.overhead_bytes = self.feeder.overhead_bytes.saturating_sub(chunk.len());
            return Ok(Some(chunk));
        }

        self.field = None;
        while self.next_field(body).await?.is_some() {}
        Ok(None)
    }
}

/// The parser knows only the usual spelling, and no `filename*`.
fn has_file_name(field: &Field<'_>) -> bool {
    let header = field.headers().get("content-disposition").map(|value| value.as_bytes().to_ascii_lowercase());
    header.unwrap_or_default().split(|byte| *byte == b';').any(|part| part.trim_ascii_start().starts_with(b"filename"))
}

/// A field can declare a wrapper of its own, such as base64.
fn require_unencoded(field: &Field<'_>) -> Result<(), ApiError> {
    let is_plain = |value: &[u8]| {
        ["binary", "8bit", "7bit", "identity"].iter().any(|it| value.eq_ignore_ascii_case(it.as_bytes()))
    };
    let mut declared =
        ["content-transfer-encoding", "content-encoding"].into_iter().filter_map(|name| field.headers().get(name));
    if declared.all(|value| is_plain(value.as_bytes())) {
        return Ok(());
    }
    Err(ApiError::UnsupportedMediaType("the file in a form must not be encoded; send its bytes as they are"))
}
