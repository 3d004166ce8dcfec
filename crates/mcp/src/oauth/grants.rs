//! The endpoints with which people list their assistants, and change what these may do. Revoking its token disconnects one.

use actix_web::http::Method;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    Activity, Assistant, ChangeGrant, ChannelName, GRANTED_MAX, GrantTerms, Granted, Invalid, ReadAssistants, TokenId,
};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::{Id, Instant};
use lockstep_parse::{instants, names};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

const LIFE_US_MAX: u64 = 367 * 24 * 3_600 * 1_000_000;

parameters! {
    /// Lists the caller's assistants, the newest first. `DELETE /v1/tokens/{id}` disconnects one.
    pub(super) struct List {}

    /// Changes the rights of one of the caller's assistants. The change applies from its next request on.
    pub(super) struct Change {
        /// The assistant's id.
        id: TokenId,
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = AssistantActivity)]
struct ActivityJson<'a> {
    at: Instant,
    /// The tool's name, such as `read_channel`.
    tool: &'a str,
    channel: Option<&'a str>,
    message: Option<Id>,
    /// How many messages, conversations or people it has read or marked.
    count: u32,
    /// The beginning of a search, a username, or the name of a file.
    words: Option<&'a str>,
}

impl<'a> From<&'a Activity> for ActivityJson<'a> {
    fn from(one: &'a Activity) -> Self {
        Self {
            at: Instant(one.at),
            tool: one.tool.as_str(),
            channel: one.channel.as_ref().map(ChannelName::as_str),
            message: one.message.map(Id),
            count: one.count,
            words: one.words.as_ref().map(|words| words.as_str()),
        }
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = Assistant)]
struct AssistantJson<'a> {
    /// Also the id of its token.
    id: Id,
    /// The name that the assistant gave itself.
    name: &'a str,
    /// Where it comes from. `localhost` stands for a program on the person's computer.
    host: &'a str,
    write: bool,
    /// Null for all conversations. Empty with `public_only`.
    channels: Option<Vec<&'a str>>,
    /// It may use all public channels, and nothing private.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    public_only: bool,
    ends_at: Instant,
    ended: bool,
    /// Its last 50 reads and its last 50 writes, the newest first.
    activity: Vec<ActivityJson<'a>>,
}

impl<'a> From<&'a Assistant> for AssistantJson<'a> {
    fn from(Assistant { id, name, grant, activity }: &'a Assistant) -> Self {
        let granted = &grant.terms.channels;
        Self {
            id: Id(id.0),
            name: name.as_str(),
            host: &grant.host,
            write: grant.terms.may_write,
            channels: (*granted != Granted::All).then(|| granted.named().iter().map(ChannelName::as_str).collect()),
            public_only: *granted == Granted::Public,
            ends_at: Instant(grant.terms.ends_at),
            ended: grant.has_ended,
            activity: activity.iter().map(ActivityJson::from).collect(),
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct AssistantList<'a> {
    assistants: Vec<AssistantJson<'a>>,
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("assistants", Method::GET, "/v1/assistants", Rights::All);
    type Body = ();
    type Answer<'a> = AssistantList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let all = context.read(ReadAssistants).await?;
        Reply::of(&AssistantList { assistants: all.iter().map(AssistantJson::from).collect() })
    }
}

/// The rights of an assistant.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(as = AssistantTerms)]
pub struct Terms {
    /// With false, it may only read.
    write: bool,
    /// 1 to 50 conversations. Null stands for all that the caller may read.
    #[serde(deserialize_with = "Option::deserialize")]
    #[schema(required)]
    channels: Option<Vec<String>>,
    /// Allows all public channels, also later ones, and nothing private. `channels` must then be empty or null.
    #[serde(default)]
    public_only: bool,
    /// At most a year ahead.
    #[schema(format = DateTime)]
    ends_at: String,
}

impl JsonBody for Terms {
    const EXAMPLE: &str = r#"{"write": false, "channels": ["general"], "ends_at": "2027-04-08T00:00:00Z"}"#;
}

impl Terms {
    fn granted(&self) -> Result<Granted, ApiError> {
        let rule = match (self.channels.as_deref(), self.public_only) {
            (None | Some([]), true) => return Ok(Granted::Public),
            (None, false) => return Ok(Granted::All),
            (Some(all), false) if (1..=GRANTED_MAX).contains(&all.len()) => {
                return Ok(Granted::Only(all.iter().map(|name| names::channel(name)).collect::<Result<_, _>>()?));
            }
            (Some(_), false) => format!("has 1 to {GRANTED_MAX} conversations, or is null for all"),
            (Some(_), true) => "must be empty or null with public_only".to_owned(),
        };
        Err(Invalid::new("channels", rule).into())
    }

    pub fn checked(&self) -> Result<GrantTerms, ApiError> {
        let channels = self.granted()?;
        let ends_at = instants::of_field("ends_at", &self.ends_at)?;
        if ends_at <= now() || ends_at.0 - now().0.min(ends_at.0) > LIFE_US_MAX {
            return Err(Invalid::new("ends_at", "must lie in the future, and at most a year ahead").into());
        }
        Ok(GrantTerms { may_write: self.write, channels, ends_at })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ChangedAssistant {
    id: Id,
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_assistant", Method::PUT, "/v1/assistants/{id}", Rights::All)
        .errors(&[Code::TokenNotFound, Code::ChannelNotFound])
        .answer_bytes(0);
    type Body = Terms;
    type Answer<'a> = ChangedAssistant;

    async fn handle(self, context: &Context<'_>, terms: Terms) -> Answered<Self> {
        context.check_writer(None).await?;
        context.write(ChangeGrant { id: self.id, terms: terms.checked()?.into() }).await?;
        Reply::of(&ChangedAssistant { id: Id(self.id.0) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn public_only_never_becomes_all_conversations() {
        let granted = |channels, public_only| {
            Terms { write: false, channels, public_only, ends_at: String::new() }.granted().ok()
        };
        assert_eq!(granted(None, true), Some(Granted::Public));
        assert_eq!(granted(Some(Vec::new()), true), Some(Granted::Public));
        assert_eq!(granted(Some(vec!["general".to_owned()]), true), None);
        assert_eq!(granted(Some(Vec::new()), false), None, "an old client sends back what it has read");
    }
}
