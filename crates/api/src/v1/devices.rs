//! The devices that get the caller's pushes.

use actix_web::http::{Method, StatusCode};
use data_encoding::BASE64URL_NOPAD;
use lockstep_chat::{
    AddDevice, Device, Invalid, Label, Packed, PushDeviceId, PushUrl, ReadAccess, ReadDevices, ReadLanguage,
    RemoveDevice, Subscribed,
};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::{Id, Instant};
use lockstep_gateway::outgoing::push::{Notification, host_of, subscription};
use lockstep_outgoing::{Next, OutgoingError};
use lockstep_parse::names;
use serde::{Deserialize, Serialize};
use serde_json::json;
use utoipa::ToSchema;

parameters! {
    /// Reads the cluster's public key, which a browser needs for a push subscription.
    pub(super) struct GetKey {}

    /// Lists the caller's devices, the oldest first.
    pub(super) struct List {}

    /// Adds a browser's push subscription. It is removed when the caller's token expires or is revoked. A user has up
    /// to 20.
    ///
    /// The payload is encrypted as in RFC 8291, in the format of Declarative Web Push:
    /// `{"web_push": 8030, "mutable": true, "notification": {...}}`. The notification has `title`, `body`, `tag`,
    /// `navigate` and `data`, and `data` has `id`, `arrived` and `path`. `arrived` is the id of the post, or of the
    /// edit that added the mention. A push stands for all earlier items of its conversation. Pushes can be repeated or
    /// reordered, so keep the highest `arrived` for each `tag`. An `@channel` that an edit adds causes no push.
    pub(super) struct Add {}

    /// Removes a device, which then gets no more push notifications.
    pub(super) struct Remove {
        /// The device's id.
        id: PushDeviceId,
    }

    /// Sends a push to a device now, and says which step failed.
    pub(super) struct Test {
        /// The device's id.
        id: PushDeviceId,
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct PushKey {
    /// For `applicationServerKey`, in Base64 for URLs.
    key: String,
}

impl Endpoint for GetKey {
    const SPEC: Spec = Spec::new("push_key", Method::GET, "/v1/push/key", Rights::Read).answer_bytes(0);
    type Body = ();
    type Answer<'a> = PushKey;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.read_own(ReadAccess).await?;
        Reply::of(&PushKey { key: context.api.outgoing.push_key(&context.api.service).await?.public() })
    }
}

#[derive(Serialize, ToSchema)]
#[schema(as = Device)]
pub(super) struct DeviceJson {
    id: Id,
    name: String,
    /// The host of its push service.
    service: String,
    added_at: Instant,
}

impl From<&Device> for DeviceJson {
    fn from(Device { id, subscribed }: &Device) -> Self {
        Self { id: Id(id.0), name: subscribed.name.to_string(), service: host_of(subscribed), added_at: Instant(id.0) }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct DeviceList {
    devices: Vec<DeviceJson>,
}

async fn devices(context: &Context<'_>) -> Result<Vec<Device>, ApiError> {
    context.read_own(ReadDevices { user: context.me()? }).await
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("devices", Method::GET, "/v1/me/devices", Rights::All);
    type Body = ();
    type Answer<'a> = DeviceList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        Reply::of(&DeviceList { devices: devices(context).await?.iter().map(DeviceJson::from).collect() })
    }
}

/// The JSON of a browser's `PushSubscription`, with a name.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewDevice {
    /// A public HTTPS URL.
    endpoint: String,
    keys: DeviceKeys,
    /// Such as `Firefox on Linux`.
    name: Option<String>,
    /// Browsers put this into a subscription. It is not used, because the push service reports the expiry.
    #[serde(rename = "expirationTime")]
    _expiration_time: Option<f64>,
}

/// Both are in Base64.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
struct DeviceKeys {
    p256dh: String,
    auth: String,
}

impl JsonBody for NewDevice {
    const EXAMPLE: &str =
        r#"{"endpoint": "https://push.example.org/abc", "keys": {"p256dh": "BC...", "auth": "tB..."}}"#;
}

fn decoded(base64: &str) -> Packed {
    let for_urls = base64.trim().trim_end_matches('=').replace('+', "-").replace('/', "_");
    Packed(BASE64URL_NOPAD.decode(for_urls.as_bytes()).unwrap_or_default())
}

/// Limits the requests that make the gateway look up or contact a host of the caller's choice.
fn admit_outgoing_request(context: &Context<'_>) -> Result<(), ApiError> {
    context.api.device_quotas.admit(context.me()?)
}

/// The cause of a failure reveals which hosts and ports the server's own network has, so only an admin sees it.
async fn shown_cause(context: &Context<'_>, fault: &OutgoingError) -> String {
    log::info!("push: the push URL of a device fails: {fault}");
    if context.require_admin().await.is_ok() {
        return fault.to_string();
    }

    format!("{}: the server cannot send pushes there; an admin finds the cause in its log", fault.host)
}

async fn checked(context: &Context<'_>, new: NewDevice) -> Result<Subscribed, ApiError> {
    let token = context.token_id().await?;
    let name = names::line("name", new.name.as_deref(), Label::new)?.map_or_else(|| Label::new("A browser"), Ok)?;
    let public_key = decoded(&new.keys.p256dh);
    let secret = decoded(&new.keys.auth);
    let subscribed = Subscribed { endpoint: PushUrl::new(new.endpoint.trim())?, public_key, secret, name, token };
    if !subscription(&subscribed).has_valid_keys() {
        return Err(Invalid::new("keys", "must be `p256dh` and `auth` of the browser's subscription, in Base64").into());
    }
    admit_outgoing_request(context)?;
    let allowed = context.api.outgoing.policy.check(subscribed.endpoint.as_str()).await;
    if let Err(fault) = allowed {
        return Err(Invalid::new("endpoint", shown_cause(context, &fault).await).into());
    }
    Ok(subscribed)
}

impl Endpoint for Add {
    const SPEC: Spec = Spec::new("add_device", Method::POST, "/v1/me/devices", Rights::All)
        .statuses(&[StatusCode::CREATED])
        .errors(&[Code::ClusterOpen, Code::UserNotFound])
        .answer_bytes(0);
    type Body = NewDevice;
    type Answer<'a> = DeviceJson;

    async fn handle(self, context: &Context<'_>, new: NewDevice) -> Answered<Self> {
        // This read authenticates the caller. It comes first, so that a stranger cannot cause a DNS lookup.
        let known = devices(context).await?;
        let subscribed = checked(context, new).await?;
        // The same device keeps its id, and so the pushes that wait for it.
        let id = match known.iter().find(|device| device.subscribed == subscribed) {
            Some(device) => device.id,
            None => PushDeviceId(context.write(AddDevice { subscribed: subscribed.clone().into() }).await?.at),
        };
        Reply::of(&DeviceJson::from(&Device { id, subscribed }))
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct RemovedDevice {
    id: Id,
}

impl Endpoint for Remove {
    const SPEC: Spec = Spec::new("remove_device", Method::DELETE, "/v1/me/devices/{id}", Rights::All).answer_bytes(0);
    type Body = ();
    type Answer<'a> = RemovedDevice;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(RemoveDevice { user: context.me()?, id: self.id }).await?;
        Reply::of(&RemovedDevice { id: Id(self.id.0) })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct PushTest {
    /// Whether the push service has taken the push. Only the device can tell whether it is shown.
    sent: bool,
    /// The step that failed: `address`, `connection`, `tls`, `sign_in` or `answer`.
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cause: Option<String>,
}

async fn test(context: &Context<'_>, Device { id, subscribed }: &Device) -> Result<PushTest, ApiError> {
    admit_outgoing_request(context)?;
    let api = context.api;
    let tag = api.service.read_as_operator(ReadLanguage { user: context.me()? }).await?;
    let language = api.outgoing.languages.get(tag.as_ref());
    let title = &language.text("Test notification", &[]);
    let body = &language.text("Notifications reach this device.", &[]);
    let test = Notification { title, body, tag: "@test", path: "/settings/notifications", data: json!({}) };
    let fault = test.send(&api.outgoing.pusher(&api.service, &api.url).await?, subscribed, &api.url).await.err();
    if fault.as_ref().is_some_and(|fault| fault.next == Next::Forget) {
        context.write(RemoveDevice { user: context.me()?, id: *id }).await?;
    }
    let Some(fault) = fault else { return Ok(PushTest { sent: true, step: None, cause: None }) };
    Ok(PushTest { sent: false, step: Some(fault.step.name()), cause: Some(shown_cause(context, &fault).await) })
}

impl Endpoint for Test {
    const SPEC: Spec = Spec::new("test_device", Method::POST, "/v1/me/devices/{id}/test", Rights::All)
        .errors(&[Code::DeviceNotFound])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = PushTest;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let all = devices(context).await?;
        Reply::of(
            &test(context, all.iter().find(|device| device.id == self.id).ok_or(ApiError::DeviceNotFound)?).await?,
        )
    }
}
