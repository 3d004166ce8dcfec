//! The state that all requests of a client port share, and the options that it is built from.

use crate::auth::origins::Origins;
use crate::auth::passwords::Passwords;
use crate::auth::proxies::Proxies;
use crate::auth::tickets::Tickets;
use crate::auth::token_cipher::{EncryptedToken, TokenCipher};
use crate::error::ApiError;
use crate::events::Events;
use crate::limits::arrivals::Arrivals;
use crate::limits::cpu::{CpuBudget, CpuQuota};
use crate::limits::key::ClientKey;
use crate::limits::memory::Memory;
use crate::limits::quotas::Quotas;
use crate::limits::rate::RequestRate;
use crate::limits::request::ClientLimits;
use crate::limits::table;
use crate::maintenance::Watched;
use crate::maintenance::file_limits::{GatewayFileLimits, OwnFileLimits};
use crate::outgoing::Outgoing;
use crate::service::ClientService;
use crate::service::batcher::Batcher;
use crate::service::exposure::Exposure;
use crate::service::tokens::SessionLimits;
use crate::signals::Signals;
use crate::signals::calls::Media;
use ipnet::IpNet;
use lockstep_actors::gateway::GatewayHandle;
use lockstep_chat::{TokenId, UserName};
use lockstep_net::{Connections, Secrets};
use lockstep_outgoing::openid::Traffic;
use lockstep_outgoing::options::OutgoingOptions;
use lockstep_protocol::panic_boundaries::PanicBoundary;
use std::pin::pin;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

pub struct ClientApi {
    pub service: ClientService,
    pub limits: ClientLimits,
    pub stop_delay: Duration,
    /// Whether the client port has closed for a stop. This is unrelated to a cluster with accounts.
    pub is_port_closed: Arc<AtomicBool>,
    pub clients: Connections,
    pub gateway: Arc<dyn GatewayHandle>,
    pub rules: ChannelPolicy,
    pub exposure: Exposure,
    pub file_limits: GatewayFileLimits,
    pub origins: Origins,
    pub events: Events,
    pub passwords: Passwords,
    pub rates: RequestRate,
    pub arrivals: Arc<Arrivals>,
    /// Apart from the service's, so that only many arrivals delay an arrival.
    pub(crate) arrival_batcher: Batcher,
    pub memory: Memory,
    cpu: CpuBudget,
    pub proxies: Proxies,
    pub tickets: Tickets,
    pub token_cipher: TokenCipher,
    /// The URL at which browsers reach this gateway. Links begin with it. With `https`, cookies are `Secure`.
    pub url: Arc<str>,
    /// The URL that leads to this machine alone.
    pub machine_url: Option<String>,
    /// The hosts from which browsers are sent to `url`. Set when `url` has a certificate, which proves its DNS.
    pub former_hosts: OnceLock<Vec<String>>,
    pub signals: Signals,
    pub media: Media,
    pub outgoing: Outgoing,
    pub watched: Watched,
    /// For joining calls, and for rings.
    pub call_quotas: Quotas<UserName>,
    /// For the registrations of assistants, by the client's address.
    pub registration_quotas: Quotas<Option<IpNet>>,
    /// For the requests of assistants, each of which may fetch a document.
    pub consent_quotas: Quotas<UserName>,
    /// For adding and testing devices.
    pub device_quotas: Quotas<UserName>,
    /// For the steps of single sign-on, by the client's address.
    pub sign_on_quotas: Quotas<Option<IpNet>>,
    pub provider_traffic: Traffic,
    /// For the mails of lost passwords, by the client's address.
    pub reset_quotas: Quotas<Option<IpNet>>,
    /// The code of a mail needs no sign-in, and outlasts its account.
    pub unsubscribe_quotas: Quotas<UserName>,
    /// For notifying the admins that a webhook posts to an archived channel.
    pub(crate) webhook_notice_quotas: Quotas<TokenId>,
    /// For interactions, views and ephemeral messages, which reach all gateways. By sender and person.
    pub signal_quotas: Quotas<(UserName, UserName)>,
}

/// The settings of a client port.
pub struct Options {
    pub limits: ClientLimits,
    pub stop_delay: Duration,
    pub sessions: SessionLimits,
    /// 0 selects the default.
    pub requests_per_second_max: u32,
    /// Signs tickets and the links in mails. All gateways of a cluster need the same one.
    pub secrets: Secrets,
    pub proxies: Proxies,
    pub origins: Origins,
    pub url: String,
    pub machine_url: Option<String>,
    pub file_limits: OwnFileLimits,
    pub rules: ChannelPolicy,
    pub exposure: Exposure,
    pub outgoing: OutgoingOptions,
}

impl ClientApi {
    pub fn new(gateway: Arc<dyn GatewayHandle>, options: Options) -> Self {
        let outgoing = Outgoing::new(options.outgoing, options.secrets.clone());
        let service = ClientService::new(gateway.clone(), options.sessions).with_policy(outgoing.policy.clone());
        let rates = RequestRate::new(options.requests_per_second_max);
        let service = if rates.throttles_reads() { service.with_read_throttle() } else { service };
        Self {
            limits: options.limits,
            stop_delay: options.stop_delay,
            is_port_closed: Arc::default(),
            clients: Connections::default(),
            events: Events::new(gateway.clone(), service.clone(), table::streams_max(&options.limits)),
            service,
            passwords: Passwords::default(),
            rates,
            arrivals: Arc::new(Arrivals::new(table::arrivals_max(&options.limits))),
            arrival_batcher: Batcher::default(),
            memory: Memory::default(),
            cpu: CpuBudget::default(),
            tickets: Tickets::new(options.secrets.clone()),
            token_cipher: TokenCipher::new(options.secrets.clone()),
            signals: Signals::default(),
            media: Media::default(),
            outgoing,
            call_quotas: Quotas::new(table::CALLS),
            registration_quotas: Quotas::new(table::REGISTRATIONS),
            consent_quotas: Quotas::new(table::CONSENTS),
            device_quotas: Quotas::new(table::DEVICES),
            watched: Watched::default(),
            sign_on_quotas: Quotas::new(table::SIGN_ONS),
            provider_traffic: Traffic::default(),
            reset_quotas: Quotas::new(table::PASSWORD_MAILS),
            unsubscribe_quotas: Quotas::new(table::UNSUBSCRIBES),
            webhook_notice_quotas: Quotas::new(table::WEBHOOK_NOTICES),
            signal_quotas: Quotas::new(table::APP_SIGNALS),
            proxies: options.proxies,
            url: options.url.trim_end_matches('/').into(),
            machine_url: options.machine_url,
            former_hosts: OnceLock::new(),
            gateway,
            file_limits: GatewayFileLimits::new(options.file_limits),
            rules: options.rules,
            exposure: options.exposure,
            origins: options.origins,
        }
    }

    /// Counts a request, over HTTP or on a WebSocket. Fails if the client is over its rate.
    pub fn count_request(&self, client: ClientKey, now: Instant) -> Result<(), ApiError> {
        if self.rates.is_on(self.service.has_accounts()) { self.rates.count(client, now) } else { Ok(()) }
    }

    /// `None` if clients have no limit on their rate. They then have none on their time either.
    pub fn cpu(&self) -> Option<&CpuBudget> {
        self.rates.is_on(self.service.has_accounts()).then_some(&self.cpu)
    }

    /// Runs the task of a socket within its client's CPU quota. Needs an actix thread.
    pub fn spawn_for(&self, client: ClientKey, task: impl Future<Output = ()> + 'static) {
        let share = self.share_of(client);
        // Pinned within the block, the task would take its memory twice.
        let mut task = Box::pin(task);
        actix_rt::spawn(async move { PanicBoundary::Stream.around(pin!(share.run(task.as_mut()))).await });
    }

    pub fn share_of(&self, client: ClientKey) -> CpuQuota {
        CpuQuota { budget: self.cpu().cloned(), client: client.whole() }
    }

    /// Whether browsers reach this gateway with TLS, its own or a proxy's.
    pub fn is_https(&self) -> bool {
        self.url.starts_with("https:")
    }

    /// Also opens the encrypted tokens that clients got before cluster version 13, which have the key of the cluster's secret.
    pub async fn open_lasting<T: EncryptedToken>(&self, seal: &str) -> Result<Option<T>, ApiError> {
        if let Some(value) = self.token_cipher.open(seal) {
            return Ok(Some(value));
        }
        Ok(self.service.open_lasting(seal).await?)
    }
}

/// The settings `[channels]` of a gateway.
#[derive(Clone, Copy, Debug, Default)]
pub struct ChannelPolicy {
    /// Whether a post or an upload creates an unknown public channel, without accounts. Slack's API and webhooks ignore this.
    pub creates: bool,
    /// Whether authors may edit and delete messages even if their names are not verified.
    pub edits: bool,
}
