//! The outside services that may ring the team's people, and the monthly test. No answer repeats a stored secret.

use crate::proposals::{new_secret, secret_text, team_now};
use actix_web::http::Method;
use lockstep_chat::{
    ChangeOnCallSettings, Invalid, NTFY_SERVERS_MAX, OnCallSetting, OnCallSetup, Packed, ReadOnCallSetup, Timestamp,
};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::instants::DAY_US;
use serde::{Deserialize, Serialize};
use url::Url;
use utoipa::ToSchema;

const MONTH_US: u64 = 30 * DAY_US;

parameters! {
    /// Reads the settings of rings.
    pub(super) struct Get {}

    /// Changes the settings of rings. An empty text removes its setting.
    pub(super) struct Change {}
}

#[derive(Serialize, ToSchema)]
pub(super) struct RingSettings {
    /// Whether Pushover has a token.
    pushover: bool,
    /// Only the host, because the path may be a secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    webhook: Option<String>,
    /// The bearer token of the webhook's requests. Only the response to the request that sets the URL has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    webhook_secret: Option<String>,
    ntfy_servers: Vec<String>,
    monthly_test: bool,
    /// Whether the webhook counts as a device of each person.
    webhook_counts: bool,
}

async fn current(api: &ClientApi, shows_secret: bool) -> Result<RingSettings, ApiError> {
    let OnCallSetup { settings, monthly_test_at, .. } = api.service.read_as_operator(ReadOnCallSetup).await?;
    let webhook = settings.webhook_url.and_then(|address| Url::parse(&secret_text(&address)).ok());

    Ok(RingSettings {
        pushover: settings.pushover_token.is_some(),
        webhook: webhook.as_ref().and_then(Url::host_str).map(str::to_owned),
        webhook_secret: if shows_secret { settings.webhook_secret.as_ref().map(secret_text) } else { None },
        ntfy_servers: settings.ntfy_servers,
        monthly_test: monthly_test_at.is_some(),
        webhook_counts: settings.webhook_counts,
    })
}

impl Endpoint for Get {
    const SPEC: Spec = Spec::new("ring_settings", Method::GET, "/v1/on-call/settings", Rights::Admin);
    type Body = ();
    type Answer<'a> = RingSettings;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        Reply::of(&current(context.api, false).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RingSettingsChange {
    /// The API token of the team's application at Pushover.
    pushover_token: Option<String>,
    /// Replaces `https://api.pushover.net`. A change removes the former token.
    pushover_url: Option<String>,
    /// It gets each ring and stop, for a gateway to SMS or voice calls. Setting it makes a new secret. A new URL is
    /// used from the next escalation step on. Its requests name the user even if texts are hidden.
    webhook_url: Option<String>,
    /// The other ntfy servers at which people may name a topic.
    ntfy_servers: Option<Vec<String>>,
    /// Whether everybody in an on-call team gets a test each 30 days, at this time of day.
    monthly_test: Option<bool>,
    /// Whether a step waits for a person whom only the webhook reaches. Turn it on if the webhook wakes people.
    webhook_counts: Option<bool>,
}

impl JsonBody for RingSettingsChange {
    const EXAMPLE: &str = r#"{"monthly_test": false}"#;
}

/// Pushover's tokens and user keys have the same form. Their length is 30 today.
pub(super) fn pushover_key(field: &str, sent: &str) -> Result<Packed, Invalid> {
    let key = sent.trim().as_bytes();
    if !(16..=64).contains(&key.len()) || !key.iter().all(u8::is_ascii_alphanumeric) {
        return Err(Invalid::new(field, "must have 16 to 64 letters and digits; copy it from Pushover's dashboard"));
    }

    Ok(Packed(key.to_vec()))
}

/// `None` for an empty text. An admin is no operator, so the rules for outgoing connections apply.
async fn address(api: &ClientApi, field: &str, sent: &str) -> Result<Option<Url>, Invalid> {
    let sent = sent.trim();
    if sent.is_empty() {
        return Ok(None);
    }

    api.outgoing.policy.check(sent).await.map_err(|fault| Invalid::new(field, fault.to_string()))?;
    Ok(Url::parse(sent).ok())
}

/// Like `address`, for one that paths are appended to.
async fn server(api: &ClientApi, field: &str, sent: &str) -> Result<Option<String>, Invalid> {
    let Some(url) = address(api, field, sent).await? else { return Ok(None) };
    if url.query().is_some() || url.fragment().is_some() {
        return Err(Invalid::new(field, "must be the URL of a server, without ? and #"));
    }

    Ok(Some(url.as_str().trim_end_matches('/').to_owned()))
}

async fn ntfy_servers(api: &ClientApi, sent: &[String]) -> Result<Vec<String>, Invalid> {
    // The store checks this only after the lookups of the names.
    if sent.len() > NTFY_SERVERS_MAX {
        return Err(Invalid::new("ntfy_servers", format!("must have at most {NTFY_SERVERS_MAX} URLs")));
    }

    let mut servers = Vec::new();
    for one in sent {
        if let Some(server) = server(api, "ntfy_servers", one).await?
            && !servers.contains(&server)
        {
            servers.push(server);
        }
    }
    Ok(servers)
}

/// Checks all fields before the first write. Pushover's URL comes first, because it removes the token.
async fn changes(api: &ClientApi, wanted: &RingSettingsChange) -> Result<Vec<OnCallSetting>, ApiError> {
    let mut all = Vec::new();
    if let Some(sent) = &wanted.pushover_url {
        all.push(OnCallSetting::PushoverUrl(server(api, "pushover_url", sent).await?));
    }
    if let Some(sent) = &wanted.pushover_token {
        let token = if sent.trim().is_empty() { None } else { Some(pushover_key("pushover_token", sent)?) };
        all.push(OnCallSetting::Pushover(token));
    }

    if let Some(sent) = &wanted.webhook_url {
        let url = address(api, "webhook_url", sent).await?;
        let secret = new_secret()?;
        all.push(OnCallSetting::Webhook(url.map(|url| (Packed(String::from(url).into_bytes()), secret))));
    }
    all.extend(wanted.webhook_counts.map(OnCallSetting::WebhookCounts));
    if let Some(sent) = &wanted.ntfy_servers {
        all.push(OnCallSetting::NtfyServers(ntfy_servers(api, sent).await?));
    }

    if let Some(is_on) = wanted.monthly_test {
        let planned_at = api.service.read_as_operator(ReadOnCallSetup).await?.monthly_test_at;
        let due_at = planned_at.unwrap_or_else(|| Timestamp(team_now(api).0.saturating_add(MONTH_US)));
        all.push(OnCallSetting::MonthlyTest(is_on.then_some(due_at)));
    }
    Ok(all)
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_ring_settings", Method::PATCH, "/v1/on-call/settings", Rights::Admin)
        .errors(&[Code::ClusterOpen, Code::InvalidOnCall]);
    type Body = RingSettingsChange;
    type Answer<'a> = RingSettings;

    async fn handle(self, context: &Context<'_>, wanted: RingSettingsChange) -> Answered<Self> {
        context.require_admin().await?;
        for change in changes(context.api, &wanted).await? {
            context.write_with_fresh_key(ChangeOnCallSettings { change: Box::new(change) }).await?;
        }

        Reply::of(&current(context.api, wanted.webhook_url.is_some()).await?)
    }
}
