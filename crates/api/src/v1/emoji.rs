//! Lists, adds and removes the team's custom emoji, and serves their pictures.

use super::pictures::{self, PictureBytes, SmallPicture, Version};
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{ChangeEmoji, CustomEmoji, Emoji, EmojiChange, ReadEmoji, ReadEmojiPicture, Refusal, UserName};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::{
    Answered, Context, Endpoint, JsonBody, Reply, Rights, Route, Spec, parameters, values,
};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::emoji::picture_path;
use lockstep_parse::names;
use lockstep_text::emoji_of;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa::openapi::schema::ObjectBuilder;

const PATH: &str = "/v1/emoji/{name}";
pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::of::<GetPicture>(),
        Route::of::<List>(),
        Route::of::<Add>(),
        Route::of::<AddAlias>(),
        Route::of::<Remove>(),
    ]
}

struct Name(Emoji);

impl Value for Name {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self(names::custom_emoji(text)?))
    }

    fn schema() -> ObjectBuilder {
        values::text("party-parrot")
    }
}

parameters! {
    /// Lists all custom emoji, by name.
    struct List {}

    /// Adds a custom emoji: a PNG, JPEG, WebP or GIF of up to 128 KiB and 1,024 pixels a side.
    ///
    /// A name has at most 80 bytes: letters and digits of any script, `_`, `-`, `+` and `'`. Capitals are lowercased.
    /// Aliases count towards the team's limit of 5,000.
    struct Add {
        /// The emoji's name.
        name: Name,
    }

    /// Adds another name for a custom or a standard emoji.
    struct AddAlias {
        /// The new name.
        name: Name,
    }

    /// Removes a custom emoji with its aliases, or one alias. Only the user who has added it, and admins, may do this.
    struct Remove {
        /// The emoji's name.
        name: Name,
    }

    /// Reads the picture of a custom emoji.
    struct GetPicture {
        /// The emoji's name.
        name: Name,
        /// It changes with the picture, so that clients may keep the response.
        v: Option<Version>,
    }
}

/// The operation that adds an emoji. It refuses the name of a standard one.
pub fn addition(name: Emoji, change: EmojiChange) -> Result<ChangeEmoji, ApiError> {
    match emoji_of(name.as_str()) {
        Some(_) => Err(Refusal::EmojiTaken(name).into()),
        None => Ok(ChangeEmoji { name, change: change.into() }),
    }
}

pub fn alias_of(name: Emoji) -> EmojiChange {
    if emoji_of(name.as_str()).is_some() {
        EmojiChange::AliasOfStandard(name)
    } else {
        EmojiChange::AliasOfCustom(name)
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = CustomEmoji)]
struct EmojiJson<'a> {
    name: &'a str,
    /// The path of the picture. An alias has none.
    #[serde(skip_serializing_if = "Option::is_none")]
    picture: Option<String>,
    /// A standard emoji, or a custom one with a picture.
    #[serde(skip_serializing_if = "Option::is_none")]
    alias_of: Option<&'a str>,
    /// Null if the caller is a guest who does not know that user.
    added_by: Option<&'a str>,
}

#[derive(Serialize, ToSchema)]
pub struct EmojiList<'a> {
    emoji: Vec<EmojiJson<'a>>,
}

impl<'a> EmojiList<'a> {
    pub fn of(all: &'a [CustomEmoji]) -> Self {
        let json = |one: &'a CustomEmoji| EmojiJson {
            name: one.name.as_str(),
            picture: picture_path(one),
            alias_of: one.alias_of.as_ref().map(Emoji::as_str),
            added_by: one.added_by.as_ref().map(UserName::as_str),
        };
        Self { emoji: all.iter().map(json).collect() }
    }
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("emoji", Method::GET, "/v1/emoji", Rights::Read);
    type Body = ();
    type Answer<'a> = EmojiList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&EmojiList::of(&context.read(ReadEmoji).await?))
    }
}

#[derive(Serialize, ToSchema)]
struct ChangedEmoji {
    name: String,
}

async fn write(context: &Context<'_>, change: ChangeEmoji) -> Result<ChangedEmoji, ApiError> {
    let name = change.name.to_string();
    context.write(change).await.map(|_| ChangedEmoji { name })
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_emoji", Method::PUT, PATH, Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::EmojiTaken, Code::TooManyKept, Code::Restricted, Code::FilesFull])
        .answer_bytes(0);
    type Body = SmallPicture;
    type Answer<'a> = ChangedEmoji;

    async fn handle(self, context: &Context<'_>, SmallPicture(picture): SmallPicture) -> Answered<Self> {
        Reply::of(&write(context, addition(self.name.0, EmojiChange::Add(picture))?).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewAlias {
    /// The name of the existing emoji.
    of: String,
}

impl JsonBody for NewAlias {
    const EXAMPLE: &str = r#"{"of": "tada"}"#;
}

impl Endpoint for AddAlias {
    const SPEC: Spec = Spec::new("add_emoji_alias", Method::PUT, "/v1/emoji/{name}/alias", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::EmojiTaken, Code::EmojiNotFound, Code::TooManyKept, Code::Restricted])
        .answer_bytes(0);
    type Body = NewAlias;
    type Answer<'a> = ChangedEmoji;

    async fn handle(self, context: &Context<'_>, NewAlias { of }: NewAlias) -> Answered<Self> {
        Reply::of(&write(context, addition(self.name.0, alias_of(names::custom_emoji(&of)?))?).await?)
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_emoji", Method::DELETE, PATH, Rights::All)
        .errors(&[Code::EmojiNotFound, Code::AdminNeeded, Code::Restricted])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = ChangedEmoji;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&write(context, ChangeEmoji { name: self.name.0, change: EmojiChange::Remove.into() }).await?)
    }
}

impl Endpoint for GetPicture {
    const SPEC: Spec = Spec::new("emoji_picture", Method::GET, "/v1/emoji/{name}/picture", Rights::Read)
        .errors(&[Code::EmojiNotFound]);
    type Body = ();
    type Answer<'a> = PictureBytes;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let Self { name: Name(name), v: _version } = self;
        Ok(Reply::raw(pictures::response(context.read(ReadEmojiPicture { name }).await?)))
    }
}
