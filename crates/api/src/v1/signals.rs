//! Presence and "is typing". Nothing here is stored.
//!
//! Both need a proof. In a cluster without accounts, invented names could fill the memory of all gateways.

use actix_web::http::{Method, StatusCode};
use lockstep_chat::{ChannelName, Invalid, ReadKnownPeople, UserName};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::signals::{ClientId, Interest};
use lockstep_parse::names;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use utoipa::ToSchema;

const PEOPLE_MAX: usize = 200;

parameters! {
    /// Reports whether the user is active at a client, and which signals the client shows. Repeat it every 30 s. The
    /// user counts as active for 75 s, or until the client's stream closes.
    pub(super) struct SetClient {
        /// An id that the client has chosen. Its stream has the same one in `signals`.
        client: ClientId,
    }

    /// Tells those who have the conversation open that the caller is typing. Repeat it every 3 s.
    pub(super) struct Type {
        /// The conversation's name.
        channel: ChannelName,
        /// The first message of the thread.
        thread: Option<Timestamp>,
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ClientState {
    /// While a user is active, pushes wait for a minute.
    active: bool,
    /// `true` asks that the state holds for 6 minutes instead of 75 s. It needs the client's stream at this gateway.
    #[serde(default)]
    lasting: bool,
    /// The key of the conversation for whose typing the stream gets signals.
    channel: Option<String>,
    /// Up to 200 usernames, for whose presence the stream gets signals.
    #[serde(default)]
    pub(super) people: Vec<String>,
}

impl JsonBody for ClientState {
    const EXAMPLE: &str = r#"{"active": true, "channel": "general", "people": ["grace"]}"#;
}

impl ClientState {
    pub(super) fn interest(&self) -> Result<Interest, ApiError> {
        if self.people.len() > PEOPLE_MAX {
            return Err(Invalid::new(
                "people",
                format!("must have at most {PEOPLE_MAX} usernames; name only those on the screen"),
            )
            .into());
        }
        let people = self.people.iter().map(|name| names::handle(name)).collect::<Result<_, _>>()?;
        Ok(Interest {
            is_active: self.active,
            is_lasting: self.lasting,
            channel: self.channel.as_deref().map(names::channel).transpose()?,
            people,
        })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct Presence {
    /// Those of `people` who are active now.
    active: Vec<String>,
    /// Whether the state holds for 6 minutes. If so, repeat it only every 4 minutes.
    #[serde(skip_serializing_if = "Not::not")]
    lasting: bool,
}

impl Endpoint for SetClient {
    const SPEC: Spec = Spec::new("set_client", Method::PUT, "/v1/me/clients/{client}", Rights::All).answer_bytes(0);
    type Body = ClientState;
    type Answer<'a> = Presence;

    async fn handle(self, context: &Context<'_>, state: ClientState) -> Answered<Self> {
        let interest = state.interest()?;
        let signals = &context.api.signals;
        context.caller.require_proof()?;
        context.api.service.batcher.wait(&context.me()?).await;
        let known = context.read_own(ReadKnownPeople).await?;
        let lasting = signals.update(&context.me()?, self.client, &interest);
        let people = interest.people.iter().filter(|user| known.as_ref().is_none_or(|known| known.contains(user)));
        Reply::of(&Presence {
            active: people.filter(|user| signals.is_active(user)).map(UserName::to_string).collect(),
            lasting,
        })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct Typing {
    /// The conversation's key.
    channel: String,
}

impl Endpoint for Type {
    const SPEC: Spec = Spec::new("typing", Method::POST, "/v1/channels/{channel}/typing", Rights::All)
        .statuses(&[StatusCode::ACCEPTED])
        .errors(&[Code::ChannelNotFound, Code::ChannelArchived])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = Typing;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.caller.require_proof()?;
        context.api.service.batcher.wait(&context.me()?).await;
        let key = context.check_writer(Some(self.channel)).await?;
        context.api.signals.types(context.me()?, key.clone(), self.thread);
        Reply::of(&Typing { channel: key.to_string() })
    }
}
