//! Downloads, which the gateway reads chunk by chunk.

use actix_web::body::SizedStream;
use actix_web::http::header::{
    ACCEPT_RANGES, CACHE_CONTROL, CONTENT_DISPOSITION, CONTENT_RANGE, CONTENT_SECURITY_POLICY, CONTENT_TYPE, COOKIE,
    ETAG, EntityTag, Header, HeaderValue, IfNoneMatch,
};
use actix_web::http::{Method, StatusCode};
use actix_web::{HttpRequest, HttpResponse, HttpResponseBuilder};
use bytes::Bytes;
use futures_util::Stream;
use futures_util::stream::try_unfold;
use lockstep_chat::{FILE_CHUNK_BYTES, FileId, FileInfo, Invalid, PART_BYTES_MAX, ReadFile, Refusal};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::reply::{Answer, RawAnswer};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::http::byte_range;
use lockstep_gateway::service::files::StoredFile;
use lockstep_net::acceptor;
use lockstep_parse::encodings::{self, Encoding, UTF_8};
use lockstep_parse::file_type::{BYTES, IMAGES, served_type, served_types};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use std::io;
use std::ops::Range;
use utoipa::openapi::Content;
use utoipa::openapi::schema::{KnownFormat, ObjectBuilder, SchemaFormat, Type};

/// Sandboxes a file that a browser opens directly.
pub(super) const POLICY: &str = "default-src 'none'; img-src 'self'; sandbox";
/// WebKit's viewer stays empty in a sandbox, and needs its own styles. The type keeps the file from running as a page.
const PDF_POLICY: &str = "default-src 'none'; object-src 'self'; frame-src 'self'; style-src 'unsafe-inline'";
const PDF: &str = "application/pdf";
const STATUSES: &[StatusCode] = &[StatusCode::OK, StatusCode::PARTIAL_CONTENT, StatusCode::NOT_MODIFIED];
const ERRORS: &[Code] = &[Code::FileNotFound, Code::FileIncomplete, Code::RangeNotSatisfiable, Code::TooFewReplicas];

pub(super) fn bytes_content() -> Content {
    let format = SchemaFormat::KnownFormat(KnownFormat::Binary);
    Content::new(Some(ObjectBuilder::new().schema_type(Type::String).format(Some(format))))
}

parameters! {
    /// Reads the content of a file. The response has an `ETag`, for `If-None-Match` and `If-Range`. `Range` selects one
    /// range of bytes.
    ///
    /// Several ranges, or an `If-Range` that differs from the `ETag`, return the whole file. Readers of the channel can
    /// read a file once it is posted. Browsers display PNG, JPEG, GIF and WebP of up to 64 million pixels (a GIF counts
    /// with its largest frame), and save other files.
    pub(super) struct Download {
        /// The file's id.
        id: FileId,
    }
}

/// The content of a file.
pub(super) struct FileBytes;

impl RawAnswer for FileBytes {}

impl Answer for FileBytes {
    fn describe(_: &mut Schemas) -> Vec<(&'static str, Content)> {
        served_types().map(|kind| (kind, bytes_content())).collect()
    }
}

impl Endpoint for Download {
    const SPEC: Spec = Spec::new("file", Method::GET, "/v1/files/{id}", Rights::Read).statuses(STATUSES).errors(ERRORS);
    type Body = Http<()>;
    type Answer<'a> = FileBytes;

    async fn handle(self, context: &Context<'_>, Http { request, .. }: Self::Body) -> Answered<Self> {
        let info = complete_file(context, self.id).await?;
        content(context, &request, self.id, &info).await.map(Reply::raw)
    }
}

parameters! {
    /// Reads a PDF file for the browser's own viewer. It differs from the download only in its headers.
    pub(super) struct ShowPdf {
        /// The file's id. Its type is `application/pdf`, or its name ends with `.pdf`.
        id: FileId,
    }
}

/// The content of a PDF file.
pub(super) struct PdfBytes;

impl RawAnswer for PdfBytes {}

impl Answer for PdfBytes {
    fn describe(_: &mut Schemas) -> Vec<(&'static str, Content)> {
        vec![(PDF, bytes_content())]
    }
}

fn shown_as_pdf(mut response: HttpResponse, info: &FileInfo) -> HttpResponse {
    let value = disposition("inline", info.name.as_str());
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(PDF));
    headers.insert(CONTENT_SECURITY_POLICY, HeaderValue::from_static(PDF_POLICY));
    headers.insert(CONTENT_DISPOSITION, value.parse().unwrap_or(HeaderValue::from_static("inline")));
    response
}

impl Endpoint for ShowPdf {
    const SPEC: Spec =
        Spec::new("pdf", Method::GET, "/v1/files/{id}/pdf", Rights::Read).statuses(STATUSES).errors(ERRORS);
    type Body = Http<()>;
    type Answer<'a> = PdfBytes;

    async fn handle(self, context: &Context<'_>, Http { request, .. }: Self::Body) -> Answered<Self> {
        let info = complete_file(context, self.id).await?;
        if info.kind.as_str() != PDF && !info.name.as_str().to_ascii_lowercase().ends_with(".pdf") {
            return Err(Invalid::new("id", "names a file that is no PDF; download it instead").into());
        }
        Ok(Reply::raw(shown_as_pdf(content(context, &request, self.id, &info).await?, &info)))
    }
}

/// The properties of a file that the caller may read.
pub(super) async fn complete_file(context: &Context<'_>, id: FileId) -> Result<FileInfo, ApiError> {
    let state = context.read(ReadFile { id }).await?;
    if state.received < state.file.info.bytes {
        return Err(Refusal::FileIncomplete(id).into());
    }
    Ok(state.file.info)
}

/// Answers with a file, or with the requested range of it.
pub(super) async fn content(
    context: &Context<'_>,
    request: &HttpRequest,
    id: FileId,
    info: &FileInfo,
) -> Result<HttpResponse, ApiError> {
    let tag = EntityTag::new_strong(id.to_string());
    if is_cached(request, &tag) {
        return Ok(head(request, StatusCode::NOT_MODIFIED, tag, info).finish());
    }
    let range = byte_range::requested(request, info.bytes, &tag)?;
    let file = context.api.service.file(context.caller.if_authenticated()?, id);
    let mut response = head(request, range.as_ref().map_or(StatusCode::OK, |_| StatusCode::PARTIAL_CONTENT), tag, info);
    response.insert_header((ACCEPT_RANGES, "bytes"));
    let beginning = if let Some(range) = &range { describe(&mut response, range, &file, info).await } else { None };
    let range = range.unwrap_or(0..info.bytes);
    let parts = parts(file, range.clone(), beginning).await?;
    Ok(response.body(acceptor::keep_alive(SizedStream::new(range.len() as u64, Box::pin(parts)))))
}

/// Adds the headers of a range. Returns the beginning of the file, if they have needed it.
async fn describe(
    response: &mut HttpResponseBuilder,
    range: &Range<u32>,
    file: &StoredFile,
    info: &FileInfo,
) -> Option<Bytes> {
    response.insert_header((CONTENT_RANGE, format!("bytes {}-{}/{}", range.start, range.end - 1, info.bytes)));
    if served_type(info.kind.as_str()) != BYTES {
        return None;
    }

    let beginning = file.read_at(0).await.ok()?;
    if let Some(encoding) = encoding_of_text(&beginning) {
        response.insert_header((CONTENT_TYPE, format!("{BYTES}; charset={}", encoding.name())));
    }
    Some(beginning)
}

/// The encoding of a text file that begins with these bytes, unless it is UTF-8. The web app's viewer asks for ranges, and
/// cannot tell the encoding from the end of a file.
fn encoding_of_text(beginning: &[u8]) -> Option<&'static Encoding> {
    let marked = Encoding::for_bom(beginning).map(|(encoding, _)| encoding);
    marked
        .or_else(|| (!beginning.contains(&0)).then(|| encodings::guess(beginning)))
        .filter(|encoding| *encoding != UTF_8)
}

/// Proxies that compress a response make its tag weak, so a weak tag counts, too.
pub(super) fn is_cached(request: &HttpRequest, tag: &EntityTag) -> bool {
    match IfNoneMatch::parse(request) {
        Ok(IfNoneMatch::Items(known)) => known.iter().any(|known| known.weak_eq(tag)),
        Ok(IfNoneMatch::Any) => true,
        Err(_) => false,
    }
}

/// Some clients, such as `curl -OJ`, read only the plain `filename`, which cannot hold every character.
fn disposition(kind: &str, name: &str) -> String {
    let plain = name.replace(|sign: char| !sign.is_ascii_alphanumeric() && !" .,-_+()".contains(sign), "_");
    format!("{kind}; filename=\"{plain}\"; filename*=UTF-8''{}", utf8_percent_encode(name, NON_ALPHANUMERIC))
}

/// The headers of a download, or of a 304 response.
pub(super) fn head(request: &HttpRequest, status: StatusCode, tag: EntityTag, info: &FileInfo) -> HttpResponseBuilder {
    let kind = served_type(info.kind.as_str());
    // Players ignore `attachment`. So a browser opens nothing but images as a document of this origin.
    let mode = if IMAGES.contains(&kind) { "inline" } else { "attachment" };
    // A cache must revalidate, so that it shows no deleted file, and no file to a former member. A browser's cache
    // outlasts its session, and the web app cannot empty it.
    let caching = if request.headers().contains_key(COOKIE) { "private, no-store" } else { "private, no-cache" };

    let mut response = HttpResponse::build(status);
    response
        .insert_header((CACHE_CONTROL, caching))
        .insert_header((ETAG, tag))
        .insert_header((CONTENT_SECURITY_POLICY, POLICY))
        .insert_header((CONTENT_DISPOSITION, disposition(mode, info.name.as_str())))
        .insert_header((CONTENT_TYPE, kind));
    response
}

/// Reads the first part before the head is sent, so that an unreadable file gets an error, and not a broken connection.
/// `beginning` is the part at offset 0, if it has been read already.
async fn parts(
    file: StoredFile,
    range: Range<u32>,
    beginning: Option<Bytes>,
) -> Result<impl Stream<Item = io::Result<Bytes>> + use<>, ApiError> {
    let Range { start, end } = range;
    let offset = start - start % PART_BYTES_MAX;
    let first = match beginning {
        _ if offset >= end => None,
        Some(part) if offset == 0 => Some(part),
        _ => Some(file.read_at(offset).await?),
    };
    Ok(try_unfold((file, offset, first), move |(file, offset, read)| async move {
        let part = match read {
            _ if offset >= end => return Ok(None),
            Some(part) => part,
            None => {
                file.read_at(offset).await.map_err(|failure| io::Error::other(ApiError::from(failure).to_string()))?
            }
        };
        let next = offset.saturating_add(u32::try_from(part.len()).unwrap_or(u32::MAX)).min(end);
        let first = Some(offset.max(start)).filter(|first| *first < next).ok_or(io::ErrorKind::UnexpectedEof)?;
        let wanted = (first - offset) as usize..(next - offset) as usize;
        // A slice would keep the whole part in memory, and the budget would count only the slice.
        let sent = if wanted.len() == FILE_CHUNK_BYTES as usize { part } else { Bytes::copy_from_slice(&part[wanted]) };
        Ok(Some((sent, (file, next, None))))
    }))
}
