//! The calls about private conversations, and about a channel's members, title, topic and archiving.
//!
//! Not here: who may see what (`lockstep_chat::channels`).

use crate::call::routes::Call;
use crate::error::ApiError;
use crate::http::caller;
use crate::jobs::retention;
use crate::json::messages::instant;
use crate::parse::names::{self, KEY_HEADER, single};
use crate::parse::query;
use crate::v1::accounts::{UserRequest, body};
use actix_web::http::StatusCode;
use actix_web::{HttpResponse, web};
use lockstep_protocol::operation::{
    AddMember, ChangeChannel, Channel, ChannelChange, ChannelName, Conversation, DIRECT_MEMBERS_MAX, Found, Invalid,
    Label, OpenConversation, Opening, Operation, OperationError, Outcome, Query, ReadJoined, Refusal, RemoveMember,
    Topic, UserName,
};
use serde::Deserialize;
use serde_json::{Value, json};

/// The most members that a new private channel may have, including its creator. More can be added later.
const MEMBERS_MAX: usize = 100;

#[derive(Deserialize)]
struct NewConversation {
    #[serde(default)]
    members: Vec<String>,
    /// A conversation with a title is a private channel.
    #[serde(default)]
    title: Option<String>,
}

#[derive(Deserialize)]
struct NewMember {
    handle: String,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Change {
    Title(Option<String>),
    Topic(Option<String>),
    Archived(bool),
}

impl UserRequest<'_> {
    pub(crate) async fn conversation(&self, call: Call, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        match call {
            Call::OwnConversations => self.list().await,
            Call::OpenConversation => self.open(payload).await,
            Call::Members => self.members().await,
            Call::AddMember => self.add_member(payload).await,
            Call::RemoveMember => self.remove_member().await,
            Call::ChangeChannel => self.change(payload).await,
            _ => Err(ApiError::Internal("the call reached the wrong handler")),
        }
    }

    async fn list(&self) -> Result<HttpResponse, ApiError> {
        let reading = self
            .api
            .service
            .read(self.caller.asks_as(&self.me, Query::Joined(ReadJoined { user: self.me.clone() })))
            .await?;
        let Found::Conversations(all) = &reading.found else { return Err(UNEXPECTED_ANSWER) };
        let all: Vec<_> = all.iter().map(conversation_json).collect();
        Ok(HttpResponse::Ok().json(json!({ "user": self.me.as_str(), "conversations": all })))
    }

    async fn open(&self, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let asked: NewConversation = body(self.api, self.request, payload, r#"{"members": ["ada"]}"#).await?;
        let members = asked.members.iter().map(|member| names::handle(member)).collect::<Result<Vec<_>, _>>()?;
        let title = names::line("title", asked.title.as_deref(), Label::new)?;
        if title.is_none() && asked.title.is_some() {
            return Err(Invalid::new("title", "is empty; leave it out for a direct conversation").into());
        }
        let opening = Opening { title, members: [members, vec![self.me.clone()]].concat() };
        let open = open_operation(opening)?;
        let owner = names::scoped_key(Some(self.me.as_str()), single(self.request.headers(), KEY_HEADER)?)?;
        let key = owner.key.clone();
        let written = self.api.service.write(Operation::new(owner, open).with_proof(self.caller.proof)).await;
        let (outcome, _) = written.map_err(|failure| ApiError::of_write(failure, key))?;
        let Outcome::Channel { channel, created } = outcome else { return Err(UNEXPECTED_ANSWER) };
        let status = if created { StatusCode::CREATED } else { StatusCode::OK };
        let mut json = channel_json(&channel);
        json["title"] = json!(asked.title.as_deref().map(str::trim));
        Ok(HttpResponse::build(status).json(json!({ "channel": json })))
    }

    fn channel(&self) -> Result<ChannelName, ApiError> {
        names::channel(self.subject)
    }

    async fn members(&self) -> Result<HttpResponse, ApiError> {
        let query = query::members(self.request.query_string(), self.channel()?)?;
        let reading = self.api.service.read(self.caller.attach_if_authenticated(query)?).await?;
        let Found::Members { members, has_more } = &reading.found else { return Err(UNEXPECTED_ANSWER) };
        let names: Vec<_> = members.iter().map(UserName::as_str).collect();
        let next = names.last().filter(|_| *has_more);
        Ok(HttpResponse::Ok().json(json!({ "members": names, "next": next, "has_more": has_more })))
    }

    async fn add_member(&self, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let channel = self.channel()?;
        let asked: NewMember = body(self.api, self.request, payload, r#"{"handle": "ada"}"#).await?;
        let member = names::handle(&asked.handle)?;
        let added = self.write(AddMember { channel: channel.clone(), member: member.clone() }).await;
        added.map_err(|error| match error {
            ApiError::Operation { error: OperationError::Refused(Refusal::UserNotFound(_)), .. }
                if !channel.is_private() =>
            {
                ApiError::JoinForOther
            }
            error => error,
        })?;
        Ok(HttpResponse::Created().json(json!({ "channel": channel.as_str(), "member": member.as_str() })))
    }

    async fn remove_member(&self) -> Result<HttpResponse, ApiError> {
        let (channel, member) = (self.channel()?, query::member(self.request.query_string())?);
        self.write(RemoveMember { channel: channel.clone(), member: member.clone() }).await?;
        Ok(HttpResponse::Ok().json(json!({ "channel": channel.as_str(), "member": member.as_str() })))
    }

    async fn change(&self, payload: web::Payload) -> Result<HttpResponse, ApiError> {
        let channel = self.channel()?;
        let change =
            match body(self.api, self.request, payload, r#"{"topic": "releases"}, one field at a time"#).await? {
                Change::Title(title) => ChannelChange::Title(names::line("title", title.as_deref(), Label::new)?),
                Change::Topic(topic) => ChannelChange::Topic(names::line("topic", topic.as_deref(), Topic::new)?),
                Change::Archived(is_archived) => ChannelChange::Archived(is_archived),
            };
        self.write(ChangeChannel { channel: channel.clone(), change: change.into() }).await?;
        Ok(HttpResponse::Ok().json(json!({ "channel": channel.as_str() })))
    }
}

const UNEXPECTED_ANSWER: ApiError = ApiError::Internal("unexpected answer type for a request");

/// Names a conversation. A direct conversation of the same users always gets the same name.
pub(crate) fn open_operation(mut opening: Opening) -> Result<OpenConversation, ApiError> {
    opening.members.sort_unstable();
    opening.members.dedup();
    let is_direct = opening.title.is_none();
    let members_max = if is_direct { DIRECT_MEMBERS_MAX } else { MEMBERS_MAX };
    if opening.members.len() > members_max {
        let reason = format!("has {members_max} names at most, with your own. A private channel needs a title");
        return Err(Invalid::new("members", reason).into());
    }
    let channel = if is_direct { direct_name(&opening.members) } else { ChannelName::of_private(caller::random()?) };
    Ok(OpenConversation { channel, opening: opening.into() })
}

/// The name of a direct conversation. `members` must be sorted, without duplicates.
pub fn direct_name(members: &[UserName]) -> ChannelName {
    let names: Vec<_> = members.iter().map(UserName::as_str).collect();
    let hash = blake3::hash(names.join("\0").as_bytes());
    ChannelName::of_direct(std::array::from_fn(|place| hash.as_bytes()[place]))
}

fn channel_json(channel: &Channel) -> Value {
    json!({
        "name": channel.name.as_str(),
        "created_at": instant(channel.created_at),
        "created_by": channel.created_by.as_str(),
        "private": channel.name.is_private(),
        "direct": channel.name.is_direct(),
    })
}

fn conversation_json(conversation: &Conversation) -> Value {
    let Conversation { channel, details, members, newest, read, mentions } = conversation;
    let mut json = channel_json(channel);
    json["title"] = json!(details.title.as_ref().map(Label::as_str));
    json["topic"] = json!(details.topic.as_ref().map(Topic::as_str));
    json["archived"] = json!(details.is_archived);
    json["retention_days"] = json!(retention::days(details));
    json["members"] = json!(members.iter().map(UserName::as_str).collect::<Vec<_>>());
    json["newest"] = json!(newest.map(|newest| newest.to_string()));
    json["read"] = json!(read.map(|read| read.to_string()));
    json["mentions"] = json!(mentions);
    json
}
