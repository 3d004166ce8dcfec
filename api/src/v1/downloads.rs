//! Downloads, which the gateway reads part by part.

use crate::call::document::Schemas;
use crate::call::reply::{Answer, RawAnswer};
use crate::call::{Answered, Call, Context, Http, Reply, Rights, Spec, parameters};
use crate::error::{ApiError, Code};
use crate::service::{Caller, ClientService};
use actix_web::body::SizedStream;
use actix_web::http::header::{
    CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG, EntityTag, Header, IfNoneMatch,
};
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder};
use bytes::Bytes;
use futures_util::Stream;
use futures_util::stream::try_unfold;
use lockstep_net::acceptor;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{FileInfo, OperationError, ReadFile, ReadFilePart, Refusal};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use std::io;
use utoipa::openapi::Content;
use utoipa::openapi::schema::ObjectBuilder;
use utoipa::openapi::schema::{KnownFormat, SchemaFormat, Type};

/// The types that browsers may show inline. Other files are only downloaded, so that no file runs with the page's
/// origin.
const SHOWN: [&str; 4] = ["image/png", "image/jpeg", "image/gif", "image/webp"];
/// Sandboxes a file that a browser opens directly.
const POLICY: &str = "default-src 'none'; img-src 'self'; sandbox";

pub(super) const BYTES: &str = "application/octet-stream";

pub(super) fn bytes_content() -> Content {
    let format = SchemaFormat::KnownFormat(KnownFormat::Binary);
    Content::new(Some(ObjectBuilder::new().schema_type(Type::String).format(Some(format))))
}

parameters! {
    /// Reads the content of a file. The answer has an `ETag`, for `If-None-Match`.
    pub(super) struct Download {
        /// The file's id.
        id: Timestamp,
    }
}

/// The content of a file.
pub(super) struct FileBytes;

impl RawAnswer for FileBytes {}

impl Answer for FileBytes {
    fn describe(_: &mut Schemas) -> Vec<(&'static str, Content)> {
        [BYTES].into_iter().chain(SHOWN).map(|kind| (kind, bytes_content())).collect()
    }
}

impl Call for Download {
    const SPEC: Spec = Spec::new("file", Method::GET, "/v1/files/{id}", Rights::Read)
        .statuses(&[StatusCode::OK, StatusCode::NOT_MODIFIED])
        .errors(&[Code::FileNotFound, Code::FileIncomplete]);
    type Body = Http<()>;
    type Answer<'a> = FileBytes;

    async fn handle(self, context: &Context<'_>, Http { request, .. }: Self::Body) -> Answered<Self> {
        let (id, state) = (self.id, context.read(ReadFile { id: self.id }).await?);
        let (info, tag) = (state.file.info, EntityTag::new_strong(id.to_string()));
        if state.received < info.bytes {
            return Err(ApiError::Operation { error: OperationError::Refused(Refusal::FileIncomplete(id)), key: None });
        }
        if is_cached(&request, &tag) {
            return Ok(Reply::raw(head(StatusCode::NOT_MODIFIED, tag, &info).finish()));
        }
        let parts = parts(context.api.service.clone(), context.caller.clone().into_owned(), id, info.bytes);
        let body = acceptor::keep_alive(SizedStream::new(info.bytes.into(), Box::pin(parts)));
        Ok(Reply::raw(head(StatusCode::OK, tag, &info).body(body)))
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
        .insert_header((CONTENT_TYPE, if is_shown { info.kind.as_str() } else { BYTES }));
    response
}

/// Reads each part with the caller's rights.
fn parts(
    service: ClientService,
    caller: Caller<'static>,
    id: Timestamp,
    bytes: u32,
) -> impl Stream<Item = io::Result<Bytes>> {
    try_unfold((service, caller, 0), move |(service, caller, offset)| async move {
        if offset >= bytes {
            return Ok(None);
        }
        let read = async {
            Ok::<_, ApiError>(service.read(caller.attach_if_authenticated(ReadFilePart { id, offset })?).await?)
        };
        let part = read.await.map_err(|error| io::Error::other(error.to_string()))?.0;
        let length = u32::try_from(part.len()).ok().filter(|length| *length > 0).ok_or(io::ErrorKind::UnexpectedEof)?;
        Ok(Some((part.into(), (service, caller, offset.saturating_add(length)))))
    })
}
