//! Sends one ring or stop through an outside service, once.

use super::ntfy_format;
use super::pacer::Move;
use super::pushover::{self, Pushover};
use super::quota::Quota;
use super::situation::Situation;
use super::token::Target;
use super::words::Words;
use crate::proposals::{secret_text, team_now};
use lockstep_chat::{AlertRing, DeviceAddress, Packed, RingDeviceId, RingWay, Subscribed};
use lockstep_gateway::job::lease::Lease;
use lockstep_gateway::languages::Language;
use lockstep_gateway::limits::semaphore::KeyedSemaphore;
use lockstep_gateway::outgoing::mail::{self, Part};
use lockstep_gateway::outgoing::push::Notification;
use lockstep_outgoing::http::{Client, Method, Response};
use lockstep_outgoing::push::Pusher;
use lockstep_outgoing::{Next, OutgoingError, Step};
use serde_json::json;
use std::cell::{Cell, RefCell};
use tokio::sync::{OnceCell, OwnedSemaphorePermit};

const JSON: (&str, &str) = ("content-type", "application/json");
const SERVICE_PERMITS: usize = 8;
const QUOTA: &str = "the quota of Pushover";

/// The connections that all people share.
pub(super) struct Ways<'a> {
    pub lease: &'a Lease<'a>,
    client: Client,
    pusher: OnceCell<Pusher>,
    services: KeyedSemaphore<RingWay, SERVICE_PERMITS>,
    /// Tests and receipts leave half of a service to the alerts.
    background: KeyedSemaphore<RingWay, { SERVICE_PERMITS / 2 }>,
    quota: RefCell<Quota>,
    allowance: Cell<Option<(u64, u64)>>,
}

struct Delivery<'a> {
    situation: &'a Situation,
    language: &'a Language,
    ring: &'a AlertRing,
    /// For a stop: the steps that were shown.
    stopped: Option<&'a [u32]>,
    words: Words,
}

impl<'a> Ways<'a> {
    pub(super) fn new(lease: &'a Lease<'a>) -> Self {
        Self {
            lease,
            client: Client::new(lease.api.outgoing.policy.clone()),
            pusher: OnceCell::new(),
            services: KeyedSemaphore::default(),
            background: KeyedSemaphore::default(),
            quota: RefCell::default(),
            allowance: Cell::default(),
        }
    }

    pub(super) fn targets(&self, situation: &Situation) -> Vec<Target> {
        let devices = situation.pager.devices.iter();
        let outside = devices.filter(|device| !device.is_gone && !matches!(device.address, DeviceAddress::Ntfy { .. }));
        let mut all =
            Vec::from_iter(outside.map(|device| Target { way: device.address.way(), device: Some(device.id) }));

        if situation.email.is_some() && !situation.pager.skips_mail && self.lease.api.outgoing.has_mail() {
            all.push(Target { way: RingWay::Mail, device: None });
        }
        if situation.setup.settings.webhook_url.is_some() {
            all.push(Target { way: RingWay::Webhook, device: None });
        }
        all
    }

    /// Waits for one of Pushover's 2 connections, the mail server's 4, or the webhook's 8.
    pub(super) async fn permits(&self, way: RingWay, is_background: bool) -> [Option<OwnedSemaphorePermit>; 2] {
        let weight = match way {
            RingWay::Pushover => 4,
            RingWay::Mail => 2,
            RingWay::Webhook => 1,
            // A person chooses these hosts, and a dead one must not hold up the others.
            RingWay::WebPush | RingWay::Ntfy | RingWay::Page | RingWay::Api => return [None, None],
        };

        let background = if is_background { self.background.take(way, weight).await } else { None };
        [background, self.services.take(way, weight).await]
    }

    pub(super) fn pushover<'s>(&'s self, situation: &'s Situation) -> Pushover<'s> {
        Pushover { client: &self.client, settings: &situation.setup.settings, allowance: &self.allowance }
    }

    /// Returns Pushover's receipt. `target` must be one of `targets`, except for a stop at Pushover.
    pub(super) async fn send(
        &self,
        situation: &Situation,
        target: Target,
        next: &Move,
    ) -> Result<Option<String>, OutgoingError> {
        if let (Move::Stop(ring, _), RingWay::Pushover, Some(device)) = (next, target.way, target.device) {
            return self.pushover(situation).stop(&pushover::tag(device, ring.alert)).await.map(|()| None);
        }

        let api = self.lease.api;
        let language = api.outgoing.languages.get(situation.language.as_ref());
        let (ring, stopped, words) = match next {
            Move::Ring(ring) => (ring, None, Words::of_ring(language, situation, ring, target)),
            Move::Stop(ring, turns) => (ring, Some(turns.as_slice()), Words::of_stop(language, situation)),
        };
        let delivery = Delivery { situation, language, ring, stopped, words };

        let Some(device) = target.device.and_then(|id| situation.device(id)) else {
            let sent =
                if target.way == RingWay::Mail { self.mail(delivery).await } else { self.webhook(delivery).await };
            return sent.map(|()| None);
        };
        match &device.address {
            DeviceAddress::WebPush(subscribed) => self.push(subscribed, delivery).await?,
            DeviceAddress::ForeignNtfy { url } => self.ntfy(&secret_text(url), delivery).await?,
            DeviceAddress::Pushover { key } => return self.ring_pushover(device.id, key, delivery).await.map(Some),
            DeviceAddress::Ntfy { .. } => {}
        }
        Ok(None)
    }

    async fn ring_pushover(
        &self,
        device: RingDeviceId,
        key: &Packed,
        delivery: Delivery<'_>,
    ) -> Result<String, OutgoingError> {
        let Delivery { situation, ring, words, .. } = delivery;
        let api = self.lease.api;
        if ring.is_test {
            let admitted = self.quota.borrow_mut().admit_test(&situation.user, team_now(api));
            admitted.map_err(|cause| OutgoingError::new("Pushover", Step::Address, cause).then(Next::GiveUp))?;
        }

        let tag = pushover::tag(device, ring.alert);
        let receipt = self.pushover(situation).ring(&secret_text(key), &tag, &api.url, &words).await;
        if let Some((remaining, limit)) = self.allowance.take() {
            match self.quota.borrow_mut().follow(remaining, limit, team_now(api)) {
                Some(warning) => api.service.job_failures.fails_finally(QUOTA, warning),
                None => api.service.job_failures.clear(QUOTA),
            }
        }
        receipt
    }

    /// Browsers punish a push that shows nothing. So a stop is a silent notification in the place of the ring.
    async fn push(
        &self,
        to: &Subscribed,
        Delivery { ring, stopped, words, .. }: Delivery<'_>,
    ) -> Result<(), OutgoingError> {
        let api = self.lease.api;
        let pusher = self.pusher.get_or_try_init(|| api.outgoing.pusher(&api.service, &api.url)).await;
        let pusher =
            pusher.map_err(|_| OutgoingError::new("the gateway", Step::SignIn, "cannot read the key for pushes"))?;

        let (path, data) = if stopped.is_some() {
            (&words.path, json!({ "stopped": true }))
        } else {
            let button =
                json!({ "acknowledge": words.button().path, "label": words.button().label, "count": words.count });
            (&words.ring_path, json!({ "ring": button }))
        };
        let tag = format!("alert-{}", ring.alert);
        let notification = Notification { title: &words.title, body: &words.text, tag: &tag, path, data };
        notification.send(pusher, to, &api.url).await
    }

    async fn ntfy(&self, address: &str, delivery: Delivery<'_>) -> Result<(), OutgoingError> {
        let Delivery { situation, ring, stopped, words, .. } = delivery;
        let Some((server, topic)) = ntfy_format::allowed_topic(address, &situation.setup.settings.ntfy_servers) else {
            let cause = "this server is no longer allowed; add another device";
            return Err(OutgoingError::new("ntfy", Step::Address, cause).then(Next::Forget));
        };

        let Some(turns) = stopped else {
            let body = ntfy_format::message(&self.lease.api.url, topic, ring, &words).to_string();
            return judge(self.client.post(&format!("{server}/"), &[JSON], body.into_bytes()).await?);
        };
        for turn in turns.iter().rev() {
            let clear = format!("{address}/{}/clear", ntfy_format::sequence(ring.alert, *turn));
            judge(self.client.send((Method::PUT, clear.as_str()), &[], Vec::new(), 0).await?)?;
        }
        Ok(())
    }

    /// The link opens a page first, because scanners of emails follow links.
    async fn mail(&self, Delivery { situation, language, ring, words, .. }: Delivery<'_>) -> Result<(), OutgoingError> {
        let api = self.lease.api;
        let mailer = api.outgoing.mailer.borrow().clone();
        let Some((mailer, to)) = mailer.zip(situation.email.as_ref()) else { return Ok(()) };

        let url = &api.url;
        let settings = (language.text("Alert devices", &[]), format!("{url}/settings/rings"));
        let label = words.button().label.clone();
        let parts = [
            Part::Message { author: words.title.clone(), text: words.text, link: format!("{url}{}", words.path) },
            Part::Button { label, link: format!("{url}{}", words.ring_path) },
            Part::Footer(language.text("Replies to this mail reach nobody.", &[]), Some(settings)),
        ];
        let subject = format!("[{}] {}", language.text("On call", &[]), words.title);
        let identity = format!("ring {} {}", ring.alert, ring.id);
        mailer.send(mail::mail(to.as_str(), language, subject, &parts, identity.as_bytes())).await
    }

    async fn webhook(
        &self,
        Delivery { situation, ring, stopped, words, .. }: Delivery<'_>,
    ) -> Result<(), OutgoingError> {
        let settings = &situation.setup.settings;
        let (Some(address), Some(secret)) = (&settings.webhook_url, &settings.webhook_secret) else { return Ok(()) };

        let url = &self.lease.api.url;
        let body = json!({
            "type": if stopped.is_some() { "stop" } else { "ring" },
            "user": situation.user.as_str(),
            "alert": ring.alert.to_string(),
            "title": words.title,
            "text": words.text,
            "count": words.count,
            "test": ring.is_test,
            "url": format!("{url}{}", words.path),
            "acknowledge_url": stopped.is_none().then(|| format!("{url}{}", words.one.path)),
            "acknowledge_all_url": stopped.is_none().then(|| format!("{url}{}", words.button().path)),
        });
        let bearer = format!("Bearer {}", secret_text(secret));
        let headers = [JSON, ("authorization", bearer.as_str())];
        judge(self.client.post(&secret_text(address), &headers, body.to_string().into_bytes()).await?)
    }
}

/// The fault leaves the answer's text out, which may repeat a secret path.
fn judge(Response { host, status, retry_after, .. }: Response) -> Result<(), OutgoingError> {
    let (meaning, next) = match status {
        200..300 => return Ok(()),
        408 | 429 | 500.. => ("is busy or down", Next::Retry(retry_after)),
        _ => ("refuses the request; check its address", Next::GiveUp),
    };

    Err(OutgoingError::new(&host, Step::Answer, format!("the server {meaning} ({status})")).then(next))
}
