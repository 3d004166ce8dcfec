//! The devices that ring for the caller. Their addresses are secrets, so even a read needs the right to write.

use super::settings::pushover_key;
use crate::proposals::{new_secret, secret_text, team_now};
use crate::rings::ntfy_format::allowed_topic;
use crate::shifts::is_silent;
use crate::v1::on_call::test_alert::AlertTestAnswerJson;
use actix_web::http::{Method, StatusCode};
use lockstep_chat::{
    ChangePager, DeviceAddress, DeviceHealth, Invalid, Label, OnCallRefusal, Packed, Pager, PagerBy, PagerChange,
    ReadDevices, ReadOnCallSetup, ReadPagers, ReadRings, RingDevice, RingDeviceId, Timestamp,
};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::alerts::way_name;
use lockstep_gateway::json::{Id, Instant, qr};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use std::ops::Not;
use utoipa::ToSchema;

const ERRORS: &[Code] = &[Code::ClusterOpen, Code::InvalidOnCall, Code::CannotBeRung];
const KEY_END_BYTES: usize = 4;

parameters! {
    /// Reads how the caller is rung.
    pub(super) struct Get {}

    /// Turns the caller's rings by email on or off.
    pub(super) struct Change {}

    /// Adds a device that rings for the caller. It outlives the session and a change of password, but not a reset. A
    /// person has at most 10.
    pub(super) struct Add {}

    /// Removes a device, which then no longer rings.
    pub(super) struct Remove {
        /// The device's id.
        id: RingDeviceId,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct RingSetup {
    devices: Vec<RingDeviceJson>,
    /// Whether the caller wants rings by email. They also need a confirmed email address, and a mail server.
    mail: bool,
    /// Whether an admin has set Pushover up.
    pushover: bool,
    /// Whether the team's own service for SMS or calls gets each ring, too.
    webhook: bool,
    /// The other ntfy servers that a device may use.
    ntfy_servers: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    last_test: Option<AlertTestAnswerJson>,
}

#[derive(Serialize, ToSchema)]
#[schema(as = RingDevice)]
pub(super) struct RingDeviceJson {
    id: Id,
    /// `push`, `ntfy` or `pushover`.
    kind: &'static str,
    name: String,
    /// The URL of the ntfy topic. Keep it secret.
    #[serde(skip_serializing_if = "Option::is_none")]
    url: Option<String>,
    /// The `ntfy:` URL that subscribes the app.
    #[serde(skip_serializing_if = "Option::is_none")]
    link: Option<String>,
    /// The rows of the QR code for `link`. `1` is dark.
    #[serde(skip_serializing_if = "Option::is_none")]
    qr: Option<Vec<String>>,
    /// The last characters of Pushover's user key.
    #[serde(skip_serializing_if = "Option::is_none")]
    key_end: Option<String>,
    /// Whether a step waits for this device. An ntfy topic counts once it is tested.
    counts: bool,
    /// Whether the caller has answered a ring on it.
    tested: bool,
    /// The ntfy app has not listened for two hours.
    #[serde(skip_serializing_if = "Not::not")]
    silent: bool,
    /// Its service no longer knows it.
    #[serde(skip_serializing_if = "Not::not")]
    gone: bool,
    /// The last ring has failed. The gateway's log has the cause.
    #[serde(skip_serializing_if = "Not::not")]
    failing: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    rang_at: Option<Instant>,
}

/// The app takes only a link whose path has one part.
fn app_link(topic_url: &str) -> Option<String> {
    let (scheme, host_and_path) = topic_url.split_once("://")?;
    let security = if scheme == "http" { "&secure=false" } else { "" };
    (host_and_path.matches('/').count() == 1).then(|| format!("ntfy://{host_and_path}?display=Lockstep{security}"))
}

impl RingDeviceJson {
    fn of(api: &ClientApi, device: &RingDevice) -> Self {
        let (url, key_end) = match &device.address {
            DeviceAddress::Ntfy { topic } => (Some(format!("{}/{}", api.url, secret_text(topic))), None),
            DeviceAddress::ForeignNtfy { url } => (Some(secret_text(url)), None),
            DeviceAddress::Pushover { key } => (None, key.0.rchunks(KEY_END_BYTES).next()),
            DeviceAddress::WebPush(_) => (None, None),
        };
        let link = url.as_deref().and_then(app_link);

        Self {
            id: Id(device.id.0),
            kind: way_name(device.address.way()),
            name: device.name.to_string(),
            qr: link.as_deref().and_then(|link| qr::rows(link).ok()),
            url,
            link,
            key_end: key_end.map(|end| String::from_utf8_lossy(end).into_owned()),
            counts: device.counts(),
            tested: device.tested_at.is_some(),
            silent: is_silent(DeviceHealth::of(device).heard_at, team_now(api)),
            gone: device.is_gone,
            failing: device.trouble.is_some(),
            rang_at: device.rang_at.map(Instant),
        }
    }
}

pub(crate) async fn own_pager(context: &Context<'_>) -> Result<Pager, ApiError> {
    let mut found = context.read_own(ReadPagers { by: PagerBy::User(context.me()?) }).await?;
    Ok(found.pop().map(|(_, pager)| pager).unwrap_or_default())
}

async fn own_setup(context: &Context<'_>) -> Result<RingSetup, ApiError> {
    let user = context.me()?;
    let pager = own_pager(context).await?;
    let test = context.read_own(ReadRings { user: user.clone() }).await?.test;
    let settings = context.api.service.read_as_operator(ReadOnCallSetup).await?.settings;
    let is_member = !context.is_guest().await?;

    Ok(RingSetup {
        devices: pager.devices.iter().map(|device| RingDeviceJson::of(context.api, device)).collect(),
        mail: !pager.skips_mail,
        pushover: is_member && settings.pushover_token.is_some(),
        webhook: is_member && settings.webhook_url.is_some(),
        ntfy_servers: if is_member { settings.ntfy_servers } else { Vec::new() },
        last_test: test.map(|test| AlertTestAnswerJson::of(&user, &test)),
    })
}

async fn change(context: &Context<'_>, change: PagerChange) -> Result<Timestamp, ApiError> {
    Ok(context.write_past_aborts(ChangePager { user: context.me()?, change: Box::new(change) }).await?.at)
}

impl Endpoint for Get {
    const SPEC: Spec = Spec::new("ring_setup", Method::GET, "/v1/me/ring-setup", Rights::All);
    type Body = ();
    type Answer<'a> = RingSetup;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.check_writer(None).await?;
        Reply::of(&own_setup(context).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct RingSetupChange {
    mail: Option<bool>,
}

impl JsonBody for RingSetupChange {
    const EXAMPLE: &str = r#"{"mail": true}"#;
}

impl Endpoint for Change {
    const SPEC: Spec = Spec::new("change_ring_setup", Method::PATCH, "/v1/me/ring-setup", Rights::All).errors(ERRORS);
    type Body = RingSetupChange;
    type Answer<'a> = RingSetup;

    async fn handle(self, context: &Context<'_>, wanted: RingSetupChange) -> Answered<Self> {
        context.check_writer(None).await?;
        if let Some(mail) = wanted.mail {
            change(context, PagerChange::SkipsMail(!mail)).await?;
        }

        Reply::of(&own_setup(context).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewRingDevice {
    /// `push`, `ntfy` or `pushover`.
    kind: String,
    name: Option<String>,
    /// For `push`: the id from `POST /v1/me/devices`.
    device: Option<String>,
    /// For `ntfy`: a topic at an allowed server. Without it, the gateways serve a new topic themselves.
    url: Option<String>,
    /// For `pushover`: the user key.
    key: Option<String>,
}

impl JsonBody for NewRingDevice {
    const EXAMPLE: &str = r#"{"kind": "ntfy", "name": "My phone"}"#;
}

/// The address, and the default of the name.
async fn address_of(context: &Context<'_>, new: &NewRingDevice) -> Result<(DeviceAddress, Label), ApiError> {
    let settings = context.api.service.read_as_operator(ReadOnCallSetup).await?.settings;
    match (new.kind.as_str(), new.url.as_deref().map(str::trim)) {
        ("push", _) => {
            let all = context.read_own(ReadDevices { user: context.me()? }).await?;
            let found = all.into_iter().find(|device| Some(device.id.to_string()) == new.device);
            let device = found.ok_or_else(|| Invalid::new("device", "must be an id from GET /v1/me/devices"))?;
            let name = device.subscribed.name.clone();
            Ok((DeviceAddress::WebPush(Box::new(device.subscribed)), name))
        }
        ("ntfy", None | Some("")) => Ok((DeviceAddress::Ntfy { topic: new_secret()? }, Label::new("ntfy")?)),
        ("ntfy", Some(url)) => {
            let rule =
                "must be an ntfy server that an admin has allowed, a slash, and 1 to 64 of A-Z, a-z, 0-9, _ and -";
            allowed_topic(url, &settings.ntfy_servers).ok_or_else(|| Invalid::new("url", rule))?;
            Ok((DeviceAddress::ForeignNtfy { url: Packed(url.as_bytes().to_vec()) }, Label::new("ntfy")?))
        }
        ("pushover", _) if settings.pushover_token.is_some() => {
            let key = pushover_key("key", new.key.as_deref().unwrap_or_default())?;
            Ok((DeviceAddress::Pushover { key }, Label::new("Pushover")?))
        }
        _ => Err(Invalid::new("kind", "must be push or ntfy, or pushover once an admin has set its token").into()),
    }
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_ring_device", Method::POST, "/v1/me/ring-devices", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::ClusterOpen, Code::InvalidOnCall, Code::CannotBeRung, Code::RingDeviceNotFound]);
    type Body = NewRingDevice;
    type Answer<'a> = RingDeviceJson;

    async fn handle(self, context: &Context<'_>, new: NewRingDevice) -> Answered<Self> {
        context.check_writer(None).await?;
        context.api.device_quotas.admit(context.me()?)?;
        let (address, usual_name) = address_of(context, &new).await?;
        let name = names::line("name", new.name.as_deref(), Label::new)?.unwrap_or(usual_name);

        let id = change(context, PagerChange::AddDevice { name, address }).await?;
        let pager = own_pager(context).await?;
        let device = pager.devices.iter().find(|device| device.id.0 == id).ok_or(OnCallRefusal::DeviceNotFound)?;
        Reply::of(&RingDeviceJson::of(context.api, device))
    }
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_ring_device", Method::DELETE, "/v1/me/ring-devices/{id}", Rights::All)
        .errors(&[Code::ClusterOpen]);
    type Body = ();
    type Answer<'a> = RingSetup;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        change(context, PagerChange::RemoveDevice(self.id)).await?;
        Reply::of(&own_setup(context).await?)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_link_for_the_app_keeps_the_port_and_the_scheme() {
        assert_eq!(app_link("https://a.example/t").as_deref(), Some("ntfy://a.example/t?display=Lockstep"));
        assert_eq!(app_link("http://a:81/t").as_deref(), Some("ntfy://a:81/t?display=Lockstep&secure=false"));
        assert_eq!(app_link("https://a.example/ntfy/t"), None);
    }
}
