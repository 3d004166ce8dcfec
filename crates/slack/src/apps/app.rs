//! One app as a gateway uses it: its record, its secrets, and a request that a person waits for.

use super::request_url::RequestUrl;
use super::settings::Settings;
use crate::methods::json::app_id;
use data_encoding::HEXLOWER;
use lockstep_chat::{AppRecord, AppSecrets, By, Concealed, ReadApps, Refusal, TypedRead, UserName};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::error::{ApiError, Code, ServiceError};
use lockstep_gateway::signals::{Serial, SocketReply, SocketRequest, Step};
use lockstep_gateway::state::ClientApi;
use serde::Serialize;
use serde_json::Value;
use std::time::Duration;
use tokio::time::timeout;
use url::form_urlencoded::Serializer;
use utoipa::ToSchema;

/// Slack's limit for an acknowledgement.
pub(super) const ACK_TIMEOUT: Duration = Duration::from_secs(3);
pub(super) const ANSWER_BYTES_MAX: usize = 256 << 10;
pub(super) const NO_SOCKET: &str = "the app has no open socket; start it with its app token";
pub const NO_TOKEN: &str = "it has no valid token, so it gets nothing; make new secrets for the app, or remove it";

/// Slack's older proof, which some libraries still check.
fn verification_token(signing_secret: &str) -> String {
    HEXLOWER.encode(&blake3::derive_key("lockstep 2026-12 verification token", signing_secret.as_bytes())[..12])
}

/// The values that a program needs. They are shown once.
#[derive(Serialize, ToSchema)]
#[schema(as = AppCredentials)]
pub struct Credentials {
    pub bot_token: String,
    /// The same token, with the prefix that Socket Mode expects.
    pub app_token: String,
    pub signing_secret: String,
    pub verification_token: String,
    pub api_url: String,
}

impl Credentials {
    pub fn generate(gateway_url: &str) -> Result<(Self, AppSecrets), ApiError> {
        let token = secrets::generate_token()?;
        let signing_secret = HEXLOWER.encode(&secrets::random::<16>()?);
        let stored = AppSecrets { token: secrets::hash(&token), signing_secret: Concealed(signing_secret.clone()) };
        let shown = Self {
            bot_token: format!("xoxb-{token}"),
            app_token: format!("xapp-{token}"),
            verification_token: verification_token(&signing_secret),
            signing_secret,
            api_url: format!("{}/api/", gateway_url.trim_end_matches('/')),
        };
        Ok((shown, stored))
    }
}

/// Reads with the rights of a user who is not the caller.
pub(super) async fn read_as<R: TypedRead>(api: &ClientApi, user: &UserName, read: R) -> Result<R::Answer, ApiError> {
    Ok(api.service.read(By::trusted(user, read)).await?)
}

pub struct App {
    pub record: AppRecord,
    pub settings: Settings,
}

impl From<AppRecord> for App {
    fn from(record: AppRecord) -> Self {
        Self { settings: serde_json::from_str(&record.settings.json).unwrap_or_default(), record }
    }
}

impl App {
    /// Only those with a valid token.
    pub(crate) async fn find(api: &ClientApi, which: ReadApps) -> Result<Vec<Self>, ApiError> {
        let found = api.service.read_as_operator(which).await?;
        Ok(found.into_iter().filter(|app| app.is_active).map(|app| app.record.into()).collect())
    }

    pub(super) async fn named(api: &ClientApi, name: &UserName) -> Result<Self, ApiError> {
        Self::find(api, ReadApps::Named(name.clone())).await?.pop().ok_or_else(|| not_found(name))
    }

    pub(super) fn name(&self) -> &UserName {
        &self.record.name
    }

    /// Adds the fields that name the app in each payload.
    pub(super) fn address(&self, payload: &mut Value) {
        payload["api_app_id"] = app_id(self.name()).into();
        payload["token"] = verification_token(&self.record.signing_secret.0).into();
    }

    /// `None` in Socket Mode. `special` replaces the app's usual URL.
    pub(super) fn endpoint<'a>(&'a self, api: &ClientApi, special: Option<&'a String>) -> Option<RequestUrl<'a>> {
        Some(RequestUrl::new(api, self, special.or(self.settings.url.as_ref())?))
    }

    /// The newest socket is the most likely to be alive.
    pub(super) fn socket(&self, api: &ClientApi) -> Option<Serial> {
        api.signals.sockets_of(self.name()).pop()
    }

    /// Whether events can reach the app now. The error is the cause, for admins.
    pub(super) async fn check(&self, api: &ClientApi) -> Result<(), String> {
        match self.endpoint(api, self.settings.events_url.as_ref()) {
            Some(endpoint) => endpoint.check().await.map_err(|failure| failure.cause),
            None => self.socket(api).map(drop).ok_or_else(|| NO_SOCKET.to_owned()),
        }
    }

    pub(super) fn error(&self, code: Code, predicate: impl std::fmt::Display) -> ApiError {
        ApiError::Interaction(code, format!("{} {predicate}", self.settings.title))
    }

    fn not_connected(&self) -> ApiError {
        self.error(Code::AppNotConnected, "is not connected. Try again later, or tell an admin")
    }

    /// Sends a command or an interaction once, and returns the text of the acknowledgement.
    pub(super) async fn ask(
        &self,
        api: &ClientApi,
        url: Option<&String>,
        mut payload: Value,
    ) -> Result<String, ApiError> {
        self.address(&mut payload);
        let answer = match self.endpoint(api, url) {
            Some(endpoint) => timeout(ACK_TIMEOUT, self.ask_endpoint(&endpoint, payload)).await.ok().transpose()?,
            None => self.ask_socket(api, payload).await?,
        };
        let late = || self.error(Code::AppTimeout, "did not answer within 3 seconds. It may still act on your request");
        match answer.ok_or_else(late)? {
            answer if answer.len() < ANSWER_BYTES_MAX => Ok(answer),
            _ => Err(self.error(Code::AppFailed, "sent a response of more than 256 KiB. Tell its developer")),
        }
    }

    async fn ask_socket(&self, api: &ClientApi, payload: Value) -> Result<Option<String>, ApiError> {
        if self.socket(api).is_none() {
            // The app may just have connected to another gateway.
            api.signals.agree(Step::CatchUp, None).await?;
        }
        let kind = if payload["command"].is_string() { "slash_commands" } else { "interactive" }.to_owned();
        let request = SocketRequest::Interaction { kind, payload: payload.to_string() };
        let socket = self.socket(api).ok_or_else(|| self.not_connected())?;
        match api.signals.ask_socket(socket, request, ACK_TIMEOUT).await {
            Some(SocketReply::Acknowledged(answer)) => Ok(Some(answer)),
            Some(SocketReply::Closed | SocketReply::Events { .. }) => Err(self.not_connected()),
            None => Ok(None),
        }
    }

    /// The person does not learn the app's URL, or the body of its error.
    async fn ask_endpoint(&self, endpoint: &RequestUrl<'_>, payload: Value) -> Result<String, ApiError> {
        let mut form = Serializer::new(String::new());
        match payload.as_object().filter(|fields| fields.contains_key("command")) {
            Some(fields) => form.extend_pairs(fields.iter().filter_map(|(name, value)| Some((name, value.as_str()?)))),
            None => form.append_pair("payload", &payload.to_string()),
        };
        match endpoint.post("application/x-www-form-urlencoded", &form.finish(), &[]).await {
            Ok(response) if response.status / 100 == 2 => Ok(response.text),
            Ok(response) => {
                Err(self.error(Code::AppFailed, format!("failed with status {}. Tell an admin", response.status)))
            }
            Err(_) => Err(self.not_connected()),
        }
    }
}

pub(super) fn not_found(name: &UserName) -> ApiError {
    ServiceError::Operation(Refusal::AppNotFound(name.clone()).into()).into()
}
