//! Thumbnails of images. The uploader supplies them, so that no process of the cluster decodes an image.

use super::downloads::{FileBytes, complete_file, content, head, is_cached};
use super::uploads::bytes_body;
use actix_web::http::header::{CONTENT_TYPE, EntityTag};
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{AddThumbnail, FileId, FileInfo, Invalid, ReadThumbnail, THUMBNAIL_BYTES_MAX};
use lockstep_gateway::endpoint::bodies::{Source, http_only};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::{Answered, Body, Context, Endpoint, Http, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::http::file_body::FileBody;
use lockstep_gateway::json::Id;
use lockstep_parse::file_type::kind_of;
use lockstep_parse::media_type::MediaType;
use lockstep_protocol::packed::Packed;
use serde::Serialize;
use utoipa::ToSchema;
use utoipa::openapi::request_body::RequestBody;

/// The limit of the width and the height.
const SIDE_MAX: u32 = 1_024;

pub(super) struct SmallImage(Packed);

impl Body for SmallImage {
    const NEEDS_HTTP: bool = true;
    /// `read` applies the limit, to the image without its wrappers.
    const BYTES_MAX: Option<usize> = Some(usize::MAX);

    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        let Source::Http(request, payload) = source else { return Err(http_only()) };
        Ok(Self(Packed(FileBody::read_whole(context.api, (request, payload), THUMBNAIL_BYTES_MAX as usize).await?)))
    }

    fn describe(_: &mut Schemas) -> Option<RequestBody> {
        Some(bytes_body())
    }
}

parameters! {
    /// Gives an uploaded image a thumbnail, before a message has the file. The body is a PNG, JPEG, GIF or WebP of up to
    /// 256 KiB and 1,024 by 1,024 pixels. A second thumbnail, or one that is not smaller than its file, has no effect.
    pub(super) struct SetThumbnail {
        /// The file's id.
        id: FileId,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ThumbnailSet {
    /// The file's id.
    id: Id,
}

impl Endpoint for SetThumbnail {
    const SPEC: Spec = Spec::new("set_thumbnail", Method::PUT, "/v1/files/{id}/thumbnail", Rights::Post).errors(&[
        Code::FileNotFound,
        Code::FileIncomplete,
        Code::FileTaken,
        Code::FilesFull,
    ]);
    type Body = SmallImage;
    type Answer<'a> = ThumbnailSet;

    async fn handle(self, context: &Context<'_>, SmallImage(image): SmallImage) -> Answered<Self> {
        let pixels = kind_of(&image.0, MediaType::default())?.1;
        if pixels.is_none_or(|(width, height)| width.max(height) > SIDE_MAX) {
            let rule = format!("must be a PNG, JPEG, GIF or WebP of up to {SIDE_MAX} by {SIDE_MAX} pixels");
            return Err(Invalid::new("body", rule).into());
        }
        context
            .write(AddThumbnail {
                id: self.id,
                image: image.into(),
                bytes_max: context.api.file_limits.get().max_bytes,
            })
            .await?;
        Reply::of(&ThumbnailSet { id: Id(self.id.0) })
    }
}

parameters! {
    /// Reads the thumbnail of an image. For a file without one, the response is the file itself.
    pub(super) struct GetThumbnail {
        /// The file's id.
        id: FileId,
    }
}

impl Endpoint for GetThumbnail {
    const SPEC: Spec = Spec::new("thumbnail", Method::GET, "/v1/files/{id}/thumbnail", Rights::Read)
        .statuses(&[StatusCode::OK, StatusCode::PARTIAL_CONTENT, StatusCode::NOT_MODIFIED])
        .errors(&[Code::FileNotFound, Code::FileIncomplete, Code::RangeNotSatisfiable]);
    type Body = Http<()>;
    type Answer<'a> = FileBytes;

    async fn handle(self, context: &Context<'_>, Http { request, .. }: Self::Body) -> Answered<Self> {
        let id = self.id;
        let info = complete_file(context, self.id).await?;
        let tag = EntityTag::new_strong(format!("{id}-thumbnail"));
        if is_cached(&request, &tag) {
            let mut response = head(&request, StatusCode::NOT_MODIFIED, tag, &info).finish();
            // The cached type is that of the thumbnail, which may differ from that of the file.
            response.headers_mut().remove(CONTENT_TYPE);
            return Ok(Reply::raw(response));
        }
        let image = context.read(ReadThumbnail { id }).await?.0;
        if image.is_empty() {
            return content(context, &request, id, &info).await.map(Reply::raw);
        }
        let kind = kind_of(&image, MediaType::default())?.0;
        Ok(Reply::raw(head(&request, StatusCode::OK, tag, &FileInfo { kind, ..info }).body(image)))
    }
}
