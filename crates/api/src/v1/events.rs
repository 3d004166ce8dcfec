//! `GET /v1/events`: events over plain HTTP, as browsers' `EventSource` and `curl -N` read them.
//!
//! Source: the HTML standard, section "Server-sent events".

use actix_web::HttpResponse;
use actix_web::body::{self, BodyStream};
use actix_web::http::Method;
use actix_web::http::header::{CONTENT_TYPE, HeaderName};
use bytes::{Bytes, BytesMut};
use futures_util::Stream;
use futures_util::future::try_join_all;
use futures_util::stream::unfold;
use lockstep_chat::{ChannelName, Invalid};
use lockstep_gateway::endpoint::document::Schemas;
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::reply::{Answer, RawAnswer};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Http, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::events::{EventJson, NAMED_MAX, StreamItem, Subscription, Wanted};
use lockstep_gateway::http::caller;
use lockstep_gateway::limits::cpu::CpuQuota;
use lockstep_gateway::limits::memory::Budget;
use lockstep_gateway::signals::ClientId;
use lockstep_net::acceptor;
use lockstep_protocol::feed::Position;
use std::collections::BTreeSet;
use std::pin::pin;
use utoipa::openapi::Content;

/// Tells nginx to pass each event on at once.
const X_ACCEL_BUFFERING: HeaderName = HeaderName::from_static("x-accel-buffering");

/// A browser sends its last position in this header when it reconnects.
const LAST_EVENT_ID: HeaderName = HeaderName::from_static("last-event-id");

/// Further channels of a filter must be keys, because each name costs a read.
const RESOLVED_MAX: usize = 100;

const EVENT_STREAM: &str = "text/event-stream";

parameters! {
    /// The events that a client subscribes to.
    pub(super) struct Filter {
        /// Only events after this position. Without it, the events begin now. A position from another cluster gets
        /// `reset`, and so does one that is more than 10,000 log entries behind (2,000 with `joined=true`). Entries
        /// with only personal events do not count towards that limit. A position that lies ahead of the cluster gets
        /// `reset` only after a wait, because the gateway itself may be behind.
        after: Option<Position>,
        /// Only events of this channel. It may be repeated.
        channel: Vec<ChannelName>,
        /// `true`: only events of the caller's conversations and inbox, and of up to 100 channels that `channel` names.
        /// It needs a token or a session. The stream also has conversations that you join later, your personal events,
        /// `team_changed`, and the last `user_changed` of each user. To learn that a mention outside your conversations
        /// was removed, name its channel. On a gateway with more than 500 streams, `conversation_read`, `user_changed`
        /// and `team_changed` can be 4 s late.
        joined: Option<bool>,
        /// A client id, as in `PUT /v1/me/clients/{client}`. The stream then also has the signals of this client.
        signals: Option<ClientId>,
    }
}

pub(super) fn require_few(channels: usize) -> Result<(), ApiError> {
    let reason =
        || format!("may be given {NAMED_MAX} times with joined=true; leave out the caller's own conversations");
    if channels > NAMED_MAX { Err(Invalid::new("channel", reason()).into()) } else { Ok(()) }
}

impl Filter {
    async fn keys(
        &mut self,
        context: &Context<'_>,
        is_key: impl Fn(&ChannelName) -> bool,
    ) -> Result<BTreeSet<ChannelName>, ApiError> {
        let names = self.channel.iter_mut().filter(|name| !name.is_generated() && !is_key(name)).take(RESOLVED_MAX);
        try_join_all(names.map(async |name| context.api.service.key_of(name).await.map(|found| *name = found.key)))
            .await?;
        Ok(self.channel.drain(..).collect())
    }

    /// `last` overrides `after`, which keeps its old value in the URL of a browser that reconnects.
    pub(super) async fn follow(
        mut self,
        context: &Context<'_>,
        last: Option<Position>,
        budget: &Budget,
    ) -> Result<Subscription, ApiError> {
        let caller = context.named()?.clone().into_owned();
        let is_joined = self.joined == Some(true);
        if is_joined {
            caller.require_proof()?;
            require_few(self.channel.len())?;
        }
        // A stranger must not cause many reads. A joined stream is checked first anyway.
        if self.channel.len() > 1 && !is_joined {
            context.api.service.may_enter(&caller).await?;
        }
        let channels = if is_joined { BTreeSet::new() } else { self.keys(context, |_| false).await? };
        let mut subscription = context
            .api
            .events
            .follow(caller, last.or(self.after), Wanted { is_joined, channels, ..Wanted::default() }, budget)
            .await?;
        if is_joined {
            subscription.name_channels(self.keys(context, |name| subscription.has_joined(name)).await?);
        }
        if let Some(client) = self.signals {
            subscription.add_signals(context.api.signals.listen(context.me()?, client));
        }
        Ok(subscription)
    }
}

parameters! {
    /// Sends each event as it happens, as server-sent events. The header `Last-Event-ID` overrides `after`.
    pub(super) struct Follow {
        filter: Filter,
    }
}

/// It lasts until the client leaves or is signed out, or until the gateway stops.
pub(super) struct EventStream;

impl RawAnswer for EventStream {}

impl Answer for EventStream {
    fn describe(schemas: &mut Schemas) -> Vec<(&'static str, Content)> {
        vec![(EVENT_STREAM, Content::new(Some(schemas.add::<EventJson<'_>>())))]
    }
}

impl Endpoint for Follow {
    const SPEC: Spec = Spec::new("events", Method::GET, "/v1/events", Rights::Read).errors(&[Code::TooManyStreams]);
    type Body = Http<()>;
    type Answer<'a> = EventStream;

    async fn handle(self, context: &Context<'_>, Http { request, .. }: Self::Body) -> Answered<Self> {
        let last = request.headers().get(LAST_EVENT_ID).and_then(|id| id.to_str().ok()).filter(|id| !id.is_empty());
        let last = last.map(|id| Value::parse("Last-Event-ID", id)).transpose()?;
        let subscription = self.filter.follow(context, last, &caller::budget(context.api, &request)).await?;
        let share = context.api.share_of(caller::client_key(context.api, &request));
        let mut response = HttpResponse::Ok();
        response.insert_header((CONTENT_TYPE, EVENT_STREAM)).insert_header((X_ACCEL_BUFFERING, "no"));
        Ok(Reply::raw(match *request.method() {
            Method::HEAD => response.body(body::None::new()),
            _ => response.body(acceptor::keep_alive(BodyStream::new(body(subscription, share)))),
        }))
    }
}

fn body(subscription: Subscription, share: CpuQuota) -> impl Stream<Item = Result<Bytes, !>> {
    // The first item gives the client its position, and shows proxies that the response has begun.
    let hello = vec![StreamItem::Position(subscription.position())];
    unfold((Some(subscription), hello, share), |(subscription, mut items, share)| async move {
        let mut subscription = subscription?;
        if items.is_empty() {
            share.run(pin!(subscription.next(&mut items))).await;
        }
        let (bytes, count) = joined(&items);
        let is_last = matches!(items.drain(..count).next_back(), Some(StreamItem::Stopping | StreamItem::SignedOut));
        Some((Ok(bytes), ((!is_last).then_some(subscription), items, share)))
    })
}

/// The first items, up to about `PART_BYTES`, and their number.
fn joined(items: &[StreamItem]) -> (Bytes, usize) {
    const PART_BYTES: usize = 64 << 10;
    if let [item] = items {
        return (item.server_sent(), 1);
    }
    let mut all = BytesMut::new();
    let mut count = 0;
    while all.len() < PART_BYTES
        && let Some(item) = items.get(count)
    {
        all.extend_from_slice(&item.server_sent());
        count += 1;
    }
    (all.freeze(), count)
}
