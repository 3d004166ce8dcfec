//! Profile pictures: sets, removes and serves them.

use super::downloads::{POLICY, bytes_content};
use super::uploads::bytes_body;
use actix_web::HttpResponse;
use actix_web::http::Method;
use actix_web::http::header::{CACHE_CONTROL, CONTENT_SECURITY_POLICY};
use lockstep_chat::{Invalid, PICTURE_BYTES_MAX, Picture, PictureId, ReadPicture, SetPicture, UserName};
use lockstep_gateway::endpoint::bodies::{Source, http_only};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::reply::{Answer, RawAnswer};
use lockstep_gateway::endpoint::{Answered, Body, Context, Endpoint, Reply, Rights, Spec, parameters, values};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::http::file_body::FileBody;
use lockstep_gateway::json::accounts::picture_path;
use lockstep_parse::file_type::{BYTES, IMAGES, kind_of};
use lockstep_parse::media_type::MediaType;
use lockstep_protocol::packed::Packed;
use serde::Serialize;
use utoipa::ToSchema;
use utoipa::openapi::Content;
use utoipa::openapi::request_body::RequestBody;
use utoipa::openapi::schema::ObjectBuilder;

/// A page shows many pictures at once, and a browser needs 4 bytes for each pixel.
const SIDE_MAX: u32 = 1_024;

/// Checks the content of a profile picture or an emoji.
pub fn small_picture(content: Vec<u8>) -> Result<Picture, ApiError> {
    if content.len() > PICTURE_BYTES_MAX {
        return Err(ApiError::BodyTooLarge { bytes_max: PICTURE_BYTES_MAX });
    }
    let (kind, pixels) = kind_of(&content, MediaType(BYTES))?;
    if pixels.is_none_or(|(width, height)| width.max(height) > SIDE_MAX) {
        let reason = "must be a PNG, JPEG, WebP or GIF of at most 1,024 pixels a side; convert or shrink the picture";
        return Err(Invalid::new("body", reason).into());
    }
    Ok(Picture { kind, content: Packed(content) })
}

/// Browsers keep the response, so another picture needs another path.
pub(super) fn response(Picture { kind, content }: Picture) -> HttpResponse {
    HttpResponse::Ok()
        .insert_header((CACHE_CONTROL, "private, max-age=31536000, immutable"))
        .insert_header((CONTENT_SECURITY_POLICY, POLICY))
        .content_type(kind.as_str())
        .body(content.0)
}

/// The part of a picture's URL that changes with the picture. The server ignores it.
pub(super) struct Version;

impl Value for Version {
    fn parse(_: &str, _: &str) -> Result<Self, ApiError> {
        Ok(Self)
    }

    fn schema() -> ObjectBuilder {
        values::text("1")
    }
}

pub(super) struct SmallPicture(pub Picture);

impl Body for SmallPicture {
    const NEEDS_HTTP: bool = true;
    /// `read` applies the limit, to the picture without its wrappers.
    const BYTES_MAX: Option<usize> = Some(usize::MAX);

    async fn read(context: &Context<'_>, source: Source<'_>) -> Result<Self, ApiError> {
        let Source::Http(request, payload) = source else { return Err(http_only()) };
        small_picture(FileBody::read_whole(context.api, (request, payload), PICTURE_BYTES_MAX).await?).map(Self)
    }

    fn describe(_: &mut Schemas) -> Option<RequestBody> {
        Some(bytes_body())
    }
}

parameters! {
    /// Sets the caller's profile picture: a PNG, JPEG, WebP or GIF of up to 128 KiB and 1,024 pixels a side.
    ///
    /// The picture is stored unchanged. It does not count towards `files.max_bytes`, and retention does not remove it.
    /// Backups include it, and exports do not.
    pub(super) struct Set {}

    /// Removes a profile picture. Only an admin removes that of another user.
    pub(super) struct Remove {
        /// The username.
        handle: UserName,
    }

    /// Reads a profile picture. Its content never changes, so clients may keep it.
    pub(super) struct GetPicture {
        /// The picture's id.
        id: PictureId,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ChangedPicture<'a> {
    handle: &'a str,
    /// The path of the picture.
    picture: Option<String>,
}

impl Endpoint for Set {
    const SPEC: Spec = Spec::new("set_picture", Method::PUT, "/v1/me/picture", Rights::All)
        .errors(&[Code::UserNotFound, Code::FilesFull])
        .answer_bytes(0);
    type Body = SmallPicture;
    type Answer<'a> = ChangedPicture<'a>;

    async fn handle(self, context: &Context<'_>, SmallPicture(picture): SmallPicture) -> Answered<Self> {
        let user = context.me()?;
        let done = context.write(SetPicture { user: user.clone(), picture: Some(picture.into()) }).await?;
        Reply::of(&ChangedPicture { handle: user.as_str(), picture: Some(picture_path(PictureId(done.at))) })
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_picture", Method::DELETE, "/v1/users/{handle}/picture", Rights::All)
        .errors(&[Code::UserNotFound, Code::AdminNeeded])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = ChangedPicture<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(SetPicture { user: self.handle.clone(), picture: None }).await?;
        Reply::of(&ChangedPicture { handle: self.handle.as_str(), picture: None })
    }
}

/// The content of a picture.
pub(super) struct PictureBytes;

impl RawAnswer for PictureBytes {}

impl Answer for PictureBytes {
    fn describe(_: &mut Schemas) -> Vec<(&'static str, Content)> {
        IMAGES.map(|kind| (kind, bytes_content())).into()
    }
}

impl Endpoint for GetPicture {
    const SPEC: Spec =
        Spec::new("picture", Method::GET, "/v1/pictures/{id}", Rights::Read).errors(&[Code::PictureNotFound]);
    type Body = ();
    type Answer<'a> = PictureBytes;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Ok(Reply::raw(response(context.read(ReadPicture { id: self.id }).await?)))
    }
}
