//! Stores how far the caller has read. `GET /v1/me` shows these positions (`conversations.rs`).

use actix_web::http::{Method, StatusCode};
use lockstep_chat::{Caller, ChannelName, Invalid, StoredPosition};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code, ServiceError};
use lockstep_gateway::json::Id;
use lockstep_gateway::service::positions::{QUEUED_MAX, Results};
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::OperationError;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use utoipa::ToSchema;

parameters! {
    /// Records that the caller has read a channel up to a message. The gateway may store the position up to 10 s later,
    /// and it is lost if the gateway dies before that.
    pub(super) struct SetRead {
        /// The channel's name.
        channel: ChannelName,
        /// The last message that the caller has read. It may be older than the stored one.
        id: Timestamp,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ReadPosition<'a> {
    channel: &'a str,
    read: Id,
}

impl Endpoint for SetRead {
    const SPEC: Spec = Spec::new("mark_read", Method::PUT, "/v1/channels/{channel}/read", Rights::All)
        .statuses(&[StatusCode::ACCEPTED])
        .errors(&[Code::ChannelNotFound, Code::MessageNotFound, Code::TooManyConversations])
        .answer_bytes(0)
        .for_any_site();
    type Body = ();
    type Answer<'a> = ReadPosition<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.api.service.mark_read(reader(context)?, self.channel.clone(), self.id).await?;
        Reply::of(&ReadPosition { channel: self.channel.as_str(), read: Id(self.id) })
    }
}

fn reader(context: &Context<'_>) -> Result<Caller, ApiError> {
    Ok(Caller { user: context.me()?, proof: context.caller.proof })
}

parameters! {
    /// Stores how far the caller has read several channels. The response comes after the write, which may wait 10 s.
    pub(super) struct SetPositions {}
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewPositions {
    /// Up to 1,000 positions, with each channel at most once.
    #[schema(min_items = 1, max_items = 1000)]
    positions: Vec<NewPosition>,
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct NewPosition {
    channel: String,
    /// The last message that the caller has read. It may be older than the stored one.
    read: String,
}

impl JsonBody for NewPositions {
    const EXAMPLE: &str = r#"{"positions": [{"channel": "launch-plans", "read": "1700000000.000002"}]}"#;
}

/// Each channel of the request is in one of the two lists, spelled as it was sent.
#[derive(Serialize, ToSchema)]
pub(super) struct StoredPositions {
    positions: Vec<RevisedPosition>,
    refused: Vec<RefusedPosition>,
}

#[derive(Serialize, ToSchema)]
struct RevisedPosition {
    channel: String,
    /// The stored position. It differs from the request if that lay in the future, or if a later request has replaced it.
    read: Id,
    /// Of two positions, the one with the higher revision is the newer. Null for an unchanged one from before cluster
    /// version 12. A restore can lower it.
    read_revision: Option<Id>,
}

#[derive(Serialize, ToSchema)]
struct RefusedPosition {
    channel: String,
    /// `channel_not_found`. A refusal is final.
    code: &'static str,
}

impl NewPositions {
    fn moves(&self) -> Result<BTreeMap<ChannelName, Timestamp>, ApiError> {
        if !(1..=QUEUED_MAX).contains(&self.positions.len()) {
            return Err(Invalid::new(
                "positions",
                format!("has 1 to {QUEUED_MAX} entries; send more in further requests"),
            )
            .into());
        }

        let mut moves = BTreeMap::new();
        for NewPosition { channel, read } in &self.positions {
            let id = Timestamp::parse(read).map_err(|reason| Invalid::new("read", reason))?;
            if moves.insert(names::channel(channel)?, id).is_some() {
                return Err(Invalid::new("positions", "names a channel twice; send only its last position").into());
            }
        }
        Ok(moves)
    }

    fn answer(self, results: &Results) -> Result<StoredPositions, ApiError> {
        let mut positions = Vec::new();
        let mut refused = Vec::new();
        for NewPosition { channel, .. } in self.positions {
            match results.of(&names::channel(&channel)?) {
                Ok(StoredPosition { id, revision }) => {
                    positions.push(RevisedPosition { channel, read: Id(id), read_revision: revision.map(Id) });
                }
                Err(ServiceError::Operation(OperationError::ChannelNotFound { .. })) => {
                    refused.push(RefusedPosition { channel, code: Code::ChannelNotFound.name() });
                }
                Err(failure) => return Err(failure.into()),
            }
        }
        Ok(StoredPositions { positions, refused })
    }
}

impl Endpoint for SetPositions {
    const SPEC: Spec = Spec::new("mark_many_read", Method::PUT, "/v1/me/read", Rights::All).answer_bytes(64 << 10);
    type Body = NewPositions;
    type Answer<'a> = StoredPositions;

    async fn handle(self, context: &Context<'_>, body: NewPositions) -> Answered<Self> {
        let results = context.api.service.store_positions(reader(context)?, body.moves()?).await?;
        Reply::of(&body.answer(&results)?)
    }
}
