//! The team's settings. `GET /v1/session` also has the name.

use super::calls;
use actix_web::http::Method;
use lockstep_chat::{
    AssistantPolicy, ChangeTeam, DEFAULT_CHANNELS_MAX, Invalid, Label, ReadAssistantPolicy, ReadCalls, ReadHasOnCall,
    ReadHasPreviews, ReadMailTextHidden, ReadTeam, TeamChange,
};
use lockstep_gateway::endpoint::bodies::{only_one, present};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use url::Url;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
#[schema(as = Team)]
pub(super) struct TeamJson {
    name: Option<String>,
    /// The public channels that a new account joins. Archived channels are skipped, and imports do not use this list.
    default_channels: Vec<String>,
    /// Whether pushes show the author, the conversation and the text.
    push_text: bool,
    /// Whether the emails about missed messages show the author, the conversation and the text.
    mail_text: bool,
    /// Whether the server fetches a preview for links.
    link_previews: bool,
    /// `off`, `built_in`, or the URL of another service.
    calls: String,
    /// The assistants that people may connect: `off`, `all`, or hosts, separated by commas.
    assistants: String,
    /// Whether members may create webhooks for their channels.
    member_webhooks: bool,
    /// Whether an on-call team exists.
    #[serde(skip_serializing_if = "Not::not")]
    on_call: bool,
}

async fn read(context: &Context<'_>) -> Result<TeamJson, ApiError> {
    let team = context.read(ReadTeam).await?;
    let mail_text = !context.read(ReadMailTextHidden).await?;
    let default_channels = team.default_channels.iter().map(ToString::to_string).collect();
    Ok(TeamJson {
        name: team.name.map(|name| name.to_string()),
        default_channels,
        push_text: !team.hides_push_text,
        mail_text,
        link_previews: context.read(ReadHasPreviews).await?,
        calls: calls::service_text(&context.read(ReadCalls).await?.service).to_owned(),
        assistants: match context.read(ReadAssistantPolicy).await? {
            AssistantPolicy::Off => "off".to_owned(),
            AssistantPolicy::All => "all".to_owned(),
            AssistantPolicy::Only(hosts) => hosts.join(", "),
        },
        member_webhooks: context.api.service.allows_member_webhooks().await?,
        on_call: context.read(ReadHasOnCall).await?,
    })
}

parameters! {
    /// Reads the team's settings.
    pub(super) struct GetTeam {}

    /// Changes one setting of the team.
    pub(super) struct Change {}
}

impl Endpoint for GetTeam {
    const SPEC: Spec = Spec::new("team", Method::GET, "/v1/team", Rights::Read);
    type Body = ();
    type Answer<'a> = TeamJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&read(context).await?)
    }
}

/// Send exactly one field.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct TeamPatch {
    /// Anybody who reaches a gateway can read it. Null or an empty text removes it.
    #[serde(default, deserialize_with = "present")]
    #[schema(value_type = Option<String>, max_length = 80)]
    name: Option<Option<String>>,
    /// Up to 20 public channels. Existing accounts keep their channels.
    default_channels: Option<Vec<String>>,
    /// With false, a push says only that a message came.
    push_text: Option<bool>,
    /// With false, an email says only that messages came.
    mail_text: Option<bool>,
    /// With true, the server requests the pages that people link to.
    link_previews: Option<bool>,
    /// `off`, `built_in`, or an HTTPS URL in which `{room}` stands for a random name.
    calls: Option<String>,
    /// `off`, `all`, or up to 50 hosts, separated by commas. `localhost` stands for programs on a person's computer.
    assistants: Option<String>,
    /// With true, members may create webhooks for their channels. With false, their existing ones keep posting.
    member_webhooks: Option<bool>,
}

impl JsonBody for TeamPatch {
    const EXAMPLE: &str = r#"{"name": "Acme"}"#;
}

fn default_channels(all: &[String]) -> Result<TeamChange, ApiError> {
    names::check_channel_count("default_channels", all, DEFAULT_CHANNELS_MAX)?;
    Ok(TeamChange::DefaultChannels(all.iter().map(|name| names::channel(name)).collect::<Result<_, _>>()?))
}

fn assistants(text: &str) -> Result<AssistantPolicy, Invalid> {
    const HOSTS_MAX: usize = 50;
    // People paste whole URLs, too.
    let host = |word: &str| {
        let url = Url::parse(&if word.contains("://") { word.to_owned() } else { format!("https://{word}") }).ok()?;
        let is_name =
            |host: &&str| host.len() <= 253 && !host.contains('*') && (host.contains('.') || *host == "localhost");
        url.host_str().filter(is_name).map(str::to_owned)
    };
    let words = text.split(|sign: char| sign == ',' || sign.is_whitespace()).filter(|word| !word.is_empty());
    let hosts: Option<Vec<_>> = words.take(HOSTS_MAX + 1).map(host).collect();
    let rule = "must be off, all, or up to 50 whole hosts with commas between them, such as claude.ai, localhost";
    match (text.trim(), hosts) {
        ("off", _) => Ok(AssistantPolicy::Off),
        ("all", _) => Ok(AssistantPolicy::All),
        (_, Some(hosts)) if (1..=HOSTS_MAX).contains(&hosts.len()) => Ok(AssistantPolicy::Only(hosts)),
        _ => Err(Invalid::new("assistants", rule)),
    }
}

impl Endpoint for Change {
    const SPEC: Spec =
        Spec::new("change_team", Method::PATCH, "/v1/team", Rights::Admin).errors(&[Code::ChannelNotFound]);
    type Body = TeamPatch;
    type Answer<'a> = TeamJson;

    async fn handle(self, context: &Context<'_>, patch: TeamPatch) -> Answered<Self> {
        let name = patch.name.map(|name| names::line("name", name.as_deref(), Label::new)).transpose()?;
        let change = only_one::<TeamPatch, _>([
            name.map(TeamChange::Name),
            patch.default_channels.as_deref().map(default_channels).transpose()?,
            patch.push_text.map(|has_text| TeamChange::HidesPushText(!has_text)),
            patch.mail_text.map(|has_text| TeamChange::HidesMailText(!has_text)),
            patch.link_previews.map(TeamChange::LinkPreviews),
            patch.calls.as_deref().map(calls::service).transpose()?.map(TeamChange::Calls),
            patch.assistants.as_deref().map(assistants).transpose()?.map(TeamChange::Assistants),
            patch.member_webhooks.map(TeamChange::MemberWebhooks),
        ])?;
        context.write(ChangeTeam { change: change.into() }).await?;
        Reply::of(&read(context).await?)
    }
}
