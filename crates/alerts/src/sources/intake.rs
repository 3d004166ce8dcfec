//! Finds the source of a request, and stores its notice or its error.

use super::notice::{self, Notice};
use crate::proposals::{duty_of, is_stale, team_now, write_past_changes};
use actix_web::{HttpRequest, web};
use lockstep_chat::{
    ALERT_KEY_BYTES_MAX, AlertId, AlertSource, NoteOnCall, OnCallNote, OnCallRefusal, OnCallTeam, Packed,
    ReadAlertSource, Refusal, ReportAlertFrom, SourceBy, SourceFormat, SourceReport,
};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::http::{body, caller, metered};
use lockstep_gateway::json::alerts::format_name;
use lockstep_gateway::limits::key::ClientKey;
use lockstep_gateway::service::own_bot;
use lockstep_gateway::state::ClientApi;
use lockstep_parse::json_guard;
use lockstep_protocol::ids::Timestamp;
use serde_json::Value;

const SECRET_BYTES_MAX: usize = 64;
/// A sender that keeps failing causes one write in this time.
const ERROR_PAUSE_US: u64 = 10_000_000;
/// A start that lies further ahead counts as unknown. It would hide each later start, and outlast each end.
const AHEAD_US_MAX: u64 = 3_600_000_000;

pub(super) async fn read_json(
    api: &ClientApi,
    request: &HttpRequest,
    payload: web::Payload,
) -> Result<Value, ApiError> {
    let json = notice::parse(&body::read_plain(api, request, payload).await?)?;
    // The tree may stay in memory while the cluster works, and be far larger than its text.
    metered::hold(api, request, json_guard::bytes_of(&json))?;
    Ok(json)
}

fn unknown_source() -> ApiError {
    Refusal::OnCall(OnCallRefusal::SourceNotFound).into()
}

/// A long key is hashed, because cutting it would merge different alerts.
pub(super) fn short_key(key: &str) -> String {
    if key.len() > ALERT_KEY_BYTES_MAX { blake3::hash(key.as_bytes()).to_string() } else { key.to_owned() }
}

pub(crate) struct Intake<'a> {
    pub api: &'a ClientApi,
    pub source: AlertSource,
    pub team: OnCallTeam,
}

impl<'a> Intake<'a> {
    async fn read(api: &'a ClientApi, by: SourceBy) -> Result<Self, ApiError> {
        let found = api.service.read_as_operator(ReadAlertSource { by }).await?.pop();
        found.map(|(source, team)| Self { api, source, team }).ok_or_else(unknown_source)
    }

    /// The source with this secret. The request's further memory counts for it.
    pub(super) async fn admit(
        api: &'a ClientApi,
        request: &HttpRequest,
        secret: &str,
        formats: &[SourceFormat],
    ) -> Result<Self, ApiError> {
        let secret = secret.trim();
        if secret.is_empty() || secret.len() > SECRET_BYTES_MAX {
            return Err(unknown_source());
        }

        let intake = Self::read(api, SourceBy::Secret(Packed(secret.into()))).await?;
        caller::admit(api, request, Some(ClientKey::Webhook(secrets::hash(secret))))?;
        if formats.contains(&intake.source.format) {
            return Ok(intake);
        }

        let kind = format_name(intake.source.format);
        let reason = format!("this source is of the kind `{kind}`; send to its own URL, or add another source");
        Err(intake.noted(ApiError::Malformed(reason)).await)
    }

    /// Like `report`. The source's row shows an error of the sender.
    pub(super) async fn take(&self, notice: Result<Notice, ApiError>) -> Result<Option<AlertId>, ApiError> {
        let reported = match notice {
            Ok(notice) => self.report(notice).await,
            Err(error) => Err(error),
        };

        match reported {
            Ok(alert) => Ok(alert),
            Err(error) => Err(self.noted(error).await),
        }
    }

    /// Returns the alert that the notice concerns. It retries, because Grafana does not.
    pub(crate) async fn report(&self, notice: Notice) -> Result<Option<AlertId>, ApiError> {
        let read = async || Self::read(self.api, SourceBy::Id(self.source.id)).await;
        write_past_changes(self, read, async |intake: &Self| intake.write(&notice).await).await
    }

    async fn write(&self, notice: &Notice) -> Result<Option<AlertId>, ApiError> {
        let duty = duty_of(self.api, &self.team).await;
        let mut roster = Box::new(notice.roster.clone());
        for member in
            roster.firing.iter_mut().filter(|member| member.starts_at > Some(Timestamp(duty.now.0 + AHEAD_US_MAX)))
        {
            member.starts_at = None;
        }

        let report = SourceReport {
            source: self.source.id,
            key: short_key(&notice.key),
            duty,
            ended: notice.ended.clone(),
            signal: notice.signal.clone(),
        };
        Ok(self.api.service.write_by(&own_bot::caller(), ReportAlertFrom { report: report.into(), roster }).await?)
    }

    /// Stores an error for the source's row, unless the cause is an outage or overload.
    pub(super) async fn noted(&self, error: ApiError) -> ApiError {
        let is_of_sender =
            error.status().is_client_error() && error.code() != Code::TooManyRequests && !is_stale(&error);
        let now = team_now(self.api);
        let is_due = self.source.error.as_ref().is_none_or(|(at, _)| now.0.abs_diff(at.0) >= ERROR_PAUSE_US);

        if is_of_sender && is_due {
            let note = OnCallNote::SourceError { source: self.source.id, error: error.detail() };
            // The sender must get its own error, also if this write fails.
            let _ = self.api.service.write_as_operator(NoteOnCall { note: note.into() }).await;
        }
        error
    }
}
