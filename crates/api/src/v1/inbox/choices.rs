//! Stores the caller's notification level for a conversation. `summary.rs` shows the choices.

use actix_web::http::Method;
use lockstep_chat::{ChannelName, Level, SetLevel};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::Code;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

/// `mentions` also has direct messages, followed threads and `@channel`. `mute` has only mentions by name.
/// `all_with_replies` is like `all`, and also follows each thread from its next reply on.
#[derive(Clone, Copy, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "snake_case")]
#[schema(as = Level)]
pub(super) enum LevelJson {
    All,
    AllWithReplies,
    Mentions,
    Mute,
}

impl From<Level> for LevelJson {
    fn from(level: Level) -> Self {
        match level {
            Level::All => Self::All,
            Level::AllWithReplies => Self::AllWithReplies,
            Level::Mentions => Self::Mentions,
            Level::Mute => Self::Mute,
        }
    }
}

impl From<LevelJson> for Level {
    fn from(level: LevelJson) -> Self {
        match level {
            LevelJson::All => Self::All,
            LevelJson::AllWithReplies => Self::AllWithReplies,
            LevelJson::Mentions => Self::Mentions,
            LevelJson::Mute => Self::Mute,
        }
    }
}

parameters! {
    /// Chooses which messages of a conversation reach the caller's inbox, from now on.
    ///
    /// The default is `mentions`. At most 200 members of a channel can have `all_with_replies`, which does not follow
    /// threads that the user has unfollowed.
    pub(super) struct Choose {
        /// The conversation's name.
        channel: ChannelName,
    }
}

#[derive(Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Choice {
    level: LevelJson,
}

impl JsonBody for Choice {
    const EXAMPLE: &str = r#"{"level": "mute"}"#;
}

impl Endpoint for Choose {
    const SPEC: Spec = Spec::new("set_level", Method::PUT, "/v1/channels/{channel}/notifications", Rights::All)
        .errors(&[Code::ChannelNotFound, Code::TooManyKept])
        .answer_bytes(0);
    type Body = Choice;
    type Answer<'a> = Choice;

    async fn handle(self, context: &Context<'_>, choice: Choice) -> Answered<Self> {
        context.write(SetLevel { channel: self.channel, level: choice.level.into() }).await?;
        Reply::of(&choice)
    }
}
