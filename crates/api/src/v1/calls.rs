//! Calls: the running ones, joining, rings, links to another service, and the admin's test of the port.

use super::messages::WrittenJson;
use actix_web::http::Method;
use lockstep_chat::{
    CallRefusal, CallService, Caller, Calls, ChannelName, Invalid, Label, Post, ReadCallToJoin, ReadCalls, SetRing,
    Text, UserName,
};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::spec::MESSAGE_BYTES;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Id;
use lockstep_gateway::json::calls::CallJson;
use lockstep_gateway::media;
use lockstep_gateway::media::entry::{self, Entry};
use lockstep_gateway::signals::ClientId;
use lockstep_gateway::signals::calls::Applicant;
use lockstep_media::control::OFFER_BYTES_MAX;
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::time::SystemTime;
use utoipa::ToSchema;

const NAME_MARK: &str = "{room}";
const LINK_BYTES_MAX: usize = 500;

parameters! {
    /// Lists the running calls that the caller may see.
    pub(super) struct List {}

    /// Joins the conversation's call, and starts one if there is none.
    ///
    /// It needs a token or a session. If the response has `ice_servers`, pass them to `setConfiguration` before you set
    /// both descriptions, because a browser gathers its candidates at `setLocalDescription`.
    ///
    /// Each voice shares its `msid` with one of the first four cameras, so that a browser synchronises them. A camera
    /// follows its voice to another slot, so `cameras` can have gaps, or briefly name a user twice. The server sends
    /// nothing before the client's first state, and forwards only the media that the state sets to true. `paused` is
    /// set after 3 s. Without `hang_up`, a call waits 30 s for its last person.
    ///
    /// During shutdown, a gateway keeps relaying media for up to 5 s after the higher `number`. To avoid silence, send
    /// on both connections, play the old one until the new one's `people` lists everybody, and then hang up the old
    /// one.
    pub(super) struct Join {
        /// The conversation's name.
        channel: ChannelName,
    }

    /// Posts a link to a new room of the team's other service for calls.
    pub(super) struct PostLink {
        /// The conversation's name.
        channel: ChannelName,
    }

    /// Invites a member of the conversation to its call. It rings for 45 s.
    pub(super) struct Invite {
        /// The conversation's name.
        channel: ChannelName,
        /// The member's username.
        user: UserName,
    }

    /// Stops an invitation from ringing on all devices. Only the inviting and the invited person may do this.
    pub(super) struct StopInviting {
        /// The conversation's name.
        channel: ChannelName,
        /// The username of the person for whom it rings.
        user: UserName,
    }

    /// Lists the gateways that respond, and makes each of them open its port for calls.
    pub(super) struct PrepareTest {}

    /// Connects to one gateway's port for calls, without a call.
    pub(super) struct Test {}
}

/// The text of the team's setting `calls`.
pub(super) fn service_text(service: &CallService) -> &str {
    match service {
        CallService::Off => "off",
        CallService::BuiltIn => "built_in",
        CallService::Link(pattern) => pattern,
    }
}

pub(super) fn service(text: &str) -> Result<CallService, ApiError> {
    let text = text.trim();
    let is_link = |url: url::Url| url.scheme() == "https" && url.username().is_empty();
    let is_plain = text.len() <= LINK_BYTES_MAX && text.chars().all(|c| c.is_ascii_graphic() && !"<>|".contains(c));
    match text {
        "off" => Ok(CallService::Off),
        "built_in" => Ok(CallService::BuiltIn),
        _ if is_plain && text.contains(NAME_MARK) && text.replace(NAME_MARK, "room").parse().is_ok_and(is_link) => {
            Ok(CallService::Link(text.to_owned()))
        }
        _ => Err(Invalid::new(
            "calls",
            format!(
                "must be off, built_in, or an https URL with {NAME_MARK} in it, such as https://meet.example.com/{NAME_MARK}"
            ),
        )
        .into()),
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct RunningCalls<'a> {
    /// As `calls` in the team's settings.
    service: &'a str,
    calls: Vec<RunningJson<'a>>,
}

#[derive(Serialize, ToSchema)]
#[schema(as = RunningCall)]
struct RunningJson<'a> {
    channel: &'a str,
    /// The id of its message.
    id: Id,
    call: CallJson<'a>,
}

impl<'a> From<&'a Calls> for RunningCalls<'a> {
    fn from(found: &'a Calls) -> Self {
        let calls = found.running.iter().map(|one| RunningJson {
            channel: one.channel.as_str(),
            id: Id(one.id),
            call: (&one.note).into(),
        });
        Self { service: service_text(&found.service), calls: calls.collect() }
    }
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("calls", Method::GET, "/v1/calls", Rights::Read);
    type Body = ();
    type Answer<'a> = RunningCalls<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let found = context.read(ReadCalls).await?;
        Reply::of(&RunningCalls::from(&found))
    }
}

/// Offers and rings reach all gateways, or other people's devices.
fn count(context: &Context<'_>) -> Result<(), ApiError> {
    context.caller.require_proof()?;
    context.api.call_quotas.admit(context.me()?)
}

fn applicant(
    context: &Context<'_>,
    offer: String,
    client: ClientId,
    is_returning: bool,
) -> Result<Applicant, ApiError> {
    if offer.len() > OFFER_BYTES_MAX {
        return Err(
            Invalid::new("offer", format!("has {OFFER_BYTES_MAX} bytes at most; offer only Opus and VP8")).into()
        );
    }
    count(context)?;
    Ok(Applicant { caller: Caller { user: context.me()?, proof: context.caller.proof }, client, is_returning, offer })
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct CallOffer {
    /// The SDP of WebRTC.
    offer: String,
    /// Names the device: 1 to 16 hexadecimal digits.
    client: String,
    /// The id of the call to join. With it, no new call starts.
    call: Option<String>,
    /// True if the device returns by itself, after it has lost its connection.
    #[serde(default)]
    resumes: bool,
    /// The `number` of the last response, if the connection to that server failed.
    unreachable: Option<u32>,
}

impl JsonBody for CallOffer {
    const EXAMPLE: &str = r#"{"offer": "v=0", "client": "5f3a9c"}"#;
}

#[derive(Serialize, ToSchema)]
struct IceServer {
    urls: Vec<String>,
    username: String,
    /// It is valid for a day.
    credential: String,
}

/// Only for a caller who has been admitted.
fn ice_servers(context: &Context<'_>) -> Result<Vec<IceServer>, ApiError> {
    let outgoing = &context.api.outgoing;
    let Some(turn) = &outgoing.turn else { return Ok(Vec::new()) };

    let name = outgoing.mail_keys.turn_name(&context.me()?);
    let (username, credential) = turn.credentials(&name, SystemTime::now());
    Ok(vec![IceServer { urls: turn.urls.clone(), username, credential }])
}

#[derive(Serialize, ToSchema)]
pub(super) struct CallAnswer {
    /// The id of the call's message.
    id: Id,
    number: u32,
    /// The SDP of WebRTC.
    answer: String,
    /// The TURN servers for `RTCPeerConnection`. Absent if the gateway has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ice_servers: Vec<IceServer>,
}

impl Endpoint for Join {
    const SPEC: Spec = Spec::new("join_call", Method::POST, "/v1/channels/{channel}/call", Rights::All).errors(&[
        Code::ChannelNotFound,
        Code::ChannelArchived,
        Code::ChannelReadOnly,
        Code::CallsOff,
        Code::CallEnded,
        Code::CallFull,
        Code::CallElsewhere,
        Code::CallsUnavailable,
        Code::ChangedMeanwhile,
    ]);
    type Body = CallOffer;
    type Answer<'a> = CallAnswer;

    async fn handle(self, context: &Context<'_>, body: CallOffer) -> Answered<Self> {
        let call = body.call.map(|id| <Timestamp as Value>::parse("call", &id)).transpose()?;
        let applicant = applicant(context, body.offer, ClientId::parse("client", &body.client)?, body.resumes)?;
        let entry = Entry { api: context.api, channel: self.channel, applicant, call, unreachable: body.unreachable };
        let (place, welcome) = entry.enter().await?;

        let ice_servers = ice_servers(context)?;
        Reply::of(&CallAnswer { id: Id(place.id), number: place.number, answer: welcome.answer, ice_servers })
    }
}

impl Endpoint for PostLink {
    const SPEC: Spec = Spec::new("post_call_link", Method::POST, "/v1/channels/{channel}/call/link", Rights::All)
        .errors(&[Code::ChannelNotFound, Code::ChannelArchived, Code::ChannelReadOnly, Code::CallsOff])
        .answer_bytes(MESSAGE_BYTES);
    type Body = ();
    type Answer<'a> = WrittenJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let found = context.read_own(ReadCallToJoin { channel: self.channel.clone() }).await?;
        let CallService::Link(pattern) = found.service else { return Err(CallRefusal::Off.into()) };
        // The room follows from the key, so that a retry posts the same text.
        let key = context.key.map_or_else(secrets::generate_token, |key| Ok(key.to_owned()))?;
        let meeting = context.api.outgoing.mail_keys.meeting_name(&context.me()?, &key);
        let text = Text::new(&format!("{}: {}", entry::TEXT, pattern.replace(NAME_MARK, &meeting)))?;
        Reply::of(&WrittenJson::from(
            &context.write(Post { channel: self.channel, text, create_channel: false }).await?,
        ))
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = RingSet)]
pub(super) struct InvitationSet {
    user: String,
}

const RING_PATH: &str = "/v1/channels/{channel}/call/rings/{user}";

async fn set_ring(
    context: &Context<'_>,
    channel: ChannelName,
    user: UserName,
    is_on: bool,
) -> Result<InvitationSet, ApiError> {
    count(context)?;
    context.write(SetRing { channel, user: user.clone().into(), is_on }).await?;
    Ok(InvitationSet { user: user.to_string() })
}

impl Endpoint for Invite {
    const SPEC: Spec = Spec::new("ring", Method::PUT, RING_PATH, Rights::All)
        .errors(&[Code::ChannelNotFound, Code::UserNotFound, Code::CallEnded, Code::CallFull])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = InvitationSet;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&set_ring(context, self.channel, self.user, true).await?)
    }
}

impl Endpoint for StopInviting {
    const SPEC: Spec = Spec::new("stop_ring", Method::DELETE, RING_PATH, Rights::All)
        .errors(&[Code::ChannelNotFound, Code::CallEnded])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = InvitationSet;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&set_ring(context, self.channel, self.user, false).await?)
    }
}

/// A test opens ports, so calls must be on.
async fn require_tester(context: &Context<'_>) -> Result<(), ApiError> {
    context.require_admin().await?;
    let is_on = context.read(ReadCalls).await?.service == CallService::BuiltIn;
    if is_on { Ok(()) } else { Err(CallRefusal::Off.into()) }
}

#[derive(Serialize, ToSchema)]
pub(super) struct CallServers {
    servers: Vec<CallServer>,
}

#[derive(Serialize, ToSchema)]
struct CallServer {
    /// The gateway's name.
    name: String,
    /// Why it carries no calls now.
    fault: Option<String>,
}

impl Endpoint for PrepareTest {
    const SPEC: Spec = Spec::new("prepare_call_test", Method::POST, "/v1/calls/servers", Rights::Admin)
        .errors(&[Code::CallsOff, Code::CallsUnavailable]);
    type Body = ();
    type Answer<'a> = CallServers;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        require_tester(context).await?;
        let all = media::servers(context.api).await?.into_iter();
        Reply::of(&CallServers {
            servers: all.map(|one| CallServer { name: one.server.to_string(), fault: one.fault }).collect(),
        })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct TestOffer {
    /// The gateway's name.
    server: String,
    /// The SDP of WebRTC. A data channel is enough.
    offer: String,
}

impl JsonBody for TestOffer {
    const EXAMPLE: &str = r#"{"server": "gateway-1", "offer": "v=0"}"#;
}

#[derive(Serialize, ToSchema)]
pub(super) struct TestAnswer {
    answer: String,
    /// The addresses of the port for calls in the answer, each as `ip:port`.
    addresses: Vec<String>,
    /// Those of the client port, which carries calls over TCP. Absent if it carries none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    web_addresses: Vec<String>,
    in_container: bool,
    /// The TURN servers for `RTCPeerConnection`. Absent if the gateway has none.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ice_servers: Vec<IceServer>,
}

impl Endpoint for Test {
    const SPEC: Spec = Spec::new("test_calls", Method::POST, "/v1/calls/test", Rights::Admin).errors(&[
        Code::CallsOff,
        Code::CallFull,
        Code::CallsUnavailable,
    ]);
    type Body = TestOffer;
    type Answer<'a> = TestAnswer;

    async fn handle(self, context: &Context<'_>, TestOffer { server, offer }: TestOffer) -> Answered<Self> {
        require_tester(context).await?;
        let applicant = applicant(context, offer, ClientId(0), false)?;
        let welcome = entry::test(context.api, Label::new(&server)?, applicant).await?;

        Reply::of(&TestAnswer {
            addresses: welcome.addresses.iter().map(ToString::to_string).collect(),
            web_addresses: media::web_port::addresses_in(&welcome.answer).iter().map(ToString::to_string).collect(),
            answer: welcome.answer,
            in_container: welcome.is_in_container,
            ice_servers: ice_servers(context)?,
        })
    }
}
