//! The gateway process: the client port, the actor that follows the cluster, and an optional witness.
//!
//! Not here: parsing the command line and the settings file.

use crate::jobs;
use crate::metrics::server as metrics_server;
use crate::metrics::sources::{GatewaySource, NodeSource, Sources};
use crate::node::{self, NodePlan, Running, Signals, Stopped};
use crate::settings::Settings;
use crate::system::unix_seconds;
use lockstep_actors::gateway::{Gateway, GatewayActor, GatewayConfig, GatewayHandle, GatewayMetrics};
use lockstep_chat::Label;
use lockstep_gateway::auth::origins::Origins;
use lockstep_gateway::auth::proxies::Proxies;
use lockstep_gateway::endpoint::site::Page;
use lockstep_gateway::endpoint::{Route, Site};
use lockstep_gateway::headers::fresh_key;
use lockstep_gateway::languages::Languages;
use lockstep_gateway::limits::request::ClientLimits;
use lockstep_gateway::maintenance::chores;
use lockstep_gateway::maintenance::dns::TeamName;
use lockstep_gateway::maintenance::file_limits::OwnFileLimits;
use lockstep_gateway::media::{self, addresses::CallPort};
use lockstep_gateway::server::listener as client_server;
use lockstep_gateway::server::listener::ClientServer;
use lockstep_gateway::server::waiting;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::exposure::{Exposure, turn_accounts_on};
use lockstep_gateway::service::tokens::SessionLimits;
use lockstep_gateway::state::{ChannelPolicy, ClientApi, Options};
use lockstep_jobs::certificate;
use lockstep_net::acceptor::Server;
use lockstep_net::acceptor::tls::{Plain, Tls};
use lockstep_net::forms::public_name;
use lockstep_net::tls::TlsFiles;
use lockstep_outgoing::acme::Wanted;
use lockstep_outgoing::options::OutgoingOptions;
use lockstep_peer::certificates::Certificates;
use lockstep_peer::key::PeerKey;
use lockstep_peer::requests::RequestClient;
use lockstep_protocol::ids::ViewNumber;
use lockstep_setup::folder::Folder;
use std::net::{SocketAddr, TcpListener};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

/// The validated settings of a gateway.
#[derive(Clone, Debug)]
pub struct GatewayPlan {
    pub config: GatewayConfig,
    /// The name by which the data nodes know this gateway.
    pub name: String,
    /// The URL for browsers.
    pub url: String,
    /// The URL that leads to this machine alone.
    pub machine_url: Option<String>,
    /// The client port.
    pub listen: SocketAddr,
    pub key: PeerKey,
    pub witness: Option<NodePlan>,
    /// The certificate and the key of the client port. None: it speaks plain HTTP.
    pub tls: Option<TlsFiles>,
    /// A port for metrics, in addition to the client port.
    pub metrics: Option<SocketAddr>,
    /// Whether the client port lacks `/metrics`.
    pub hides_metrics: bool,
    /// The certificate to order instead of `tls`, and the port for its challenges.
    pub acme: Option<(Wanted, SocketAddr)>,
    pub former_hosts: Vec<String>,
    pub team_name: Option<TeamName>,
    /// The folder of `lockstep serve`, which keeps copies of the ordered certificate and of the admins' addresses.
    pub folder: Option<Folder>,
    pub calls: CallPort,
    /// Each nightly backup reads it again.
    pub settings_file: PathBuf,
}

impl GatewayPlan {
    /// Whether other machines may reach the client port.
    pub(crate) fn is_exposed(&self) -> bool {
        !self.listen.ip().is_loopback() || public_name(&self.url).is_some()
    }
}

/// Runs a gateway until a signal arrives or its witness is removed. Needs an actix system. `site` builds the client port
/// from the gateway's handle. An error tells the operator why the start failed.
pub async fn run(plan: GatewayPlan, site: impl FnOnce(Arc<dyn GatewayHandle>) -> Site) -> Result<Stopped, String> {
    let mut signals = Signals::new()?;
    let ports = Ports::bind(&plan)?;
    let mut witness = match plan.witness.clone() {
        Some(plan) => Some(node::start(plan).await?),
        None => None,
    };
    let server = start(plan, ports, witness.as_ref().map(|witness| witness.source.clone()), site)?;
    let stopped = tokio::select! {
        why = signals.next() => {
            log::info!("{why}: stopping");
            Stopped::Signal
        }
        () = wait_until_removed(witness.as_mut()) => Stopped::Removed,
    };
    // Requests in flight are answered first, so that clients see no error when a gateway is replaced.
    let stop = async {
        server.stop().await;
        if let Some(witness) = witness {
            witness.stop().await;
        }
    };
    tokio::select! {
        () = stop => {}
        why = signals.next() => log::warn!("{why} again: stopping at once"),
    }
    Ok(stopped)
}

/// The ports for clients, before they are served.
pub(crate) struct Ports {
    tls: Option<Arc<Tls>>,
    listener: TcpListener,
    challenges: Option<TcpListener>,
}

impl Ports {
    pub(crate) fn bind(plan: &GatewayPlan) -> Result<Self, String> {
        let given = plan.tls.as_ref().map(|files| Tls::read(files, Plain::LocalOnly)).transpose()?;
        Ok(Self {
            tls: given.or_else(|| plan.acme.as_ref().map(|_| Tls::supplied(Plain::LocalOnly))).map(Arc::new),
            listener: node::listen_on(plan.listen)?,
            challenges: plan.acme.as_ref().map(|(_, listen)| node::listen_on(*listen)).transpose()?,
        })
    }
}

/// Tells people that the cluster has no quorum, until the result is stopped.
pub(crate) fn serve_waiting_page(plan: &GatewayPlan) -> Result<Server, String> {
    let Ports { tls, listener, .. } = Ports::bind(plan)?;
    if let Some((tls, kept)) = tls.as_ref().zip(plan.folder.as_ref().and_then(Folder::kept_certificate)) {
        tls.supply(kept);
    }
    waiting::serve(listener, tls).map_err(|error| format!("{}: {error}", plan.listen))
}

/// Serves the ports, and starts the jobs. `voter` is the witness or the data node of this process.
pub(crate) fn start(
    plan: GatewayPlan,
    Ports { tls, listener, challenges }: Ports,
    voter: Option<NodeSource>,
    site: impl FnOnce(Arc<dyn GatewayHandle>) -> Site,
) -> Result<ClientServer, String> {
    let GatewayPlan { mut config, name, url, machine_url, listen, key, metrics, hides_metrics, .. } = plan.clone();
    // The voter's disk may already know the cluster id. `leading` returns it for any view number.
    config.cluster = voter.as_ref().and_then(|voter| voter.node.leading(ViewNumber(0)).cluster);
    let seed = getrandom::u64().map_err(|error| format!("cannot get random numbers: {error}"))?;
    let gateway = Gateway::default();
    let gateway_metrics = Arc::<GatewayMetrics>::default();
    let counts = gateway_metrics.clone();
    let certificates = Certificates::new(tls.clone(), &key);
    let reported_certificates = certificates.clone();
    let handle: Arc<dyn GatewayHandle> = Arc::new(gateway.clone());
    let holder = Label::new(&name).map_err(|invalid| invalid.to_string())?;

    let site = site(handle);
    let is_exposed = plan.is_exposed() || !site.api.proxies.is_empty();
    let exposure = site.api.exposure;
    site.api.watched.is_exposed.store(is_exposed, Ordering::Relaxed);
    let people = site.api.watched.people.clone();
    let on_thread = move || {
        let port = RequestClient::new(&key, &name, Some(&url)).with_people(people);
        let port = port.needing_accounts(is_exposed && exposure == Exposure::Loopback);
        let port = Box::new(port.with_certificates(reported_certificates).with_machine_url(machine_url));
        gateway.start_here(|| GatewayActor::new(config, port, seed, counts));
    };

    let others = Sources { node: voter, gateway: None, certificates, started_at: unix_seconds() };
    let (mut site, sources) = with_metrics(site, gateway_metrics, others);
    site.metrics.take_if(|_| hides_metrics);
    node::serve_metrics(metrics, sources)?;

    let api = site.api.clone();
    let service = site.api.service.clone();
    site.api.proxies.log();
    let server =
        client_server::serve(listener, site, tls.clone(), on_thread).map_err(|error| format!("{listen}: {error}"))?;

    if let Some(((_, listen), challenges)) = plan.acme.as_ref().zip(challenges) {
        certificate::port::serve(challenges, api.clone()).map_err(|error| format!("{listen}: {error}"))?;
    } else {
        actix_rt::spawn(report_no_certificate(service.clone(), holder.clone()));
    }

    api.watched.findings().gateway = plan.name.clone();
    actix_rt::spawn(media::host::run(api.clone().into_inner(), holder.clone(), plan.calls.clone()));
    actix_rt::spawn(api.signals.clone().run(api.gateway.clone()));
    jobs::start(jobs::Host { api, name: holder, plan, tls });
    actix_rt::spawn(check_accounts(service, exposure, is_exposed));
    log::info!("the client port is {listen}");
    Ok(server)
}

async fn report_no_certificate(service: ClientService, gateway: Label) {
    service.learn_access().await; // Waits for a primary.
    let _ = chores::report(&service, chores::CERTIFICATE, gateway.as_str(), None).await; // The next start tries again.
}

pub fn call_port(settings: &Settings) -> CallPort {
    let urls = settings.machine_url().into_iter().chain([settings.gateway_url()]);
    let hosts = urls.filter_map(|url| Some(url::Url::parse(&url).ok()?.host_str()?.to_owned()));
    let url_port = url::Url::parse(&settings.gateway_url()).ok().and_then(|url| url.port_or_known_default());

    CallPort {
        listen: settings.calls_listen(),
        given: settings.calls.addresses.clone(),
        hosts: hosts.collect(),
        web_given: settings.calls.web_addresses.clone(),
        web_port: if settings.gateway.forwarding_proxies.is_empty() { url_port } else { None },
    }
}

pub fn team_name(settings: &Settings) -> Option<TeamName> {
    TeamName::of(settings.gateway_url(), !settings.gateway.forwarding_proxies.is_empty())
}

/// The routes of all client protocols. The first one that fits a request serves it.
pub fn routes() -> Vec<Route> {
    let all = [lockstep_api::v1::routes(), lockstep_slack::routes(), lockstep_mcp::routes(), lockstep_alerts::routes()];
    all.into_iter().flatten().collect()
}

/// Mounts the APIs and the web page, without mail.
pub fn site(handle: Arc<dyn GatewayHandle>, settings: &Settings) -> Site {
    mount(client_api(handle, settings, OutgoingOptions::default()))
}

pub fn mount(mut api: ClientApi) -> Site {
    api.outgoing.languages = Languages::new(lockstep_web::translations());
    Site::new(api, routes(), Page { version: lockstep_web::version(), answer: lockstep_web::answer })
}

pub fn client_api(handle: Arc<dyn GatewayHandle>, settings: &Settings, outgoing: OutgoingOptions) -> ClientApi {
    let gateway = &settings.gateway;
    let sessions = settings.sessions;
    let limits = ClientLimits {
        header_timeout_ms: gateway.header_timeout_ms,
        body_timeout_ms: gateway.body_timeout_ms,
        header_bytes_max: gateway.header_bytes_max,
        body_bytes_max: gateway.body_bytes_max,
        connections_max: gateway.connections_max,
        connections_per_address_max: match gateway.connections_per_address_max {
            0 => usize::MAX,
            max => max,
        },
    };
    let options = Options {
        limits,
        stop_delay: Duration::from_millis(gateway.stop_delay_ms),
        sessions: SessionLimits { idle_hours: sessions.idle_hours, lifetime_hours: sessions.lifetime_hours },
        requests_per_second_max: gateway.requests_per_second_max,
        // A gateway cannot start without a secret, so the random fallback is for tests.
        secrets: settings.secrets().unwrap_or_else(|_| fresh_key().as_str().into()),
        proxies: Proxies::new(&gateway.sign_in_proxies, &gateway.forwarding_proxies),
        origins: Origins::new(&gateway.url, &gateway.allowed_origins),
        url: settings.gateway_url(),
        machine_url: settings.machine_url(),
        file_limits: file_limits(settings),
        rules: ChannelPolicy { creates: settings.channels.create_on_post, edits: settings.channels.edit },
        exposure: exposure(settings),
        outgoing,
    };
    ClientApi::new(handle, options)
}

fn exposure(settings: &Settings) -> Exposure {
    if settings.gateway.require_accounts {
        Exposure::Nobody
    } else if settings.gateway.allow_remote_without_accounts {
        Exposure::Everybody
    } else {
        Exposure::Loopback
    }
}

pub fn file_limits(settings: &Settings) -> OwnFileLimits {
    let files = &settings.files;
    OwnFileLimits {
        max_bytes: files.has_own_max_bytes.then_some(files.max_bytes),
        max_file_bytes: files.has_own_max_file_bytes.then_some(files.max_file_bytes),
    }
}

/// Makes the client port show `metrics`, `others` and its own counts at `/metrics`. Also returns all these sources.
pub fn with_metrics(mut site: Site, metrics: Arc<GatewayMetrics>, others: Sources) -> (Site, Sources) {
    let api = &site.api;
    let endpoints = site.endpoints.clone();
    let clients = site.api.clients.clone();
    let events = api.events.clone();
    let deliveries = api.outgoing.counts.clone();
    let watched = api.watched.clone();
    let arrivals = api.arrivals.clone();
    let gateway = GatewaySource {
        handle: api.gateway.clone(),
        metrics,
        endpoints,
        clients,
        events,
        deliveries,
        watched,
        arrivals,
        calls: api.media.figures.clone(),
        web_port: api.media.web_port.clone(),
    };
    let sources = Sources { gateway: Some(gateway), ..others };
    let shown = sources.clone();
    site.metrics = Some(Box::new(move || {
        let sources = shown.clone();
        Box::pin(async move { metrics_server::answer(&sources).await })
    }));
    (site, sources)
}

/// Learns whether the cluster has accounts. If it has none, turns them on, or warns if other machines may reach it.
async fn check_accounts(service: ClientService, exposure: Exposure, is_exposed: bool) {
    const RETRY: Duration = Duration::from_secs(1);
    while exposure == Exposure::Nobody && turn_accounts_on(&service).await.is_err() {
        tokio::time::sleep(RETRY).await;
    }
    service.learn_access().await;
    if is_exposed && !service.has_accounts() {
        log::warn!(
            "sign-in is not required: every client of this gateway can read, and post under any name. Add an admin \
             with `lockstep user add`, and require sign-in with `lockstep auth on`"
        );
    }
}

pub(crate) async fn wait_until_removed(voter: Option<&mut Running>) {
    match voter {
        Some(voter) => voter.wait_until_removed().await,
        None => std::future::pending().await,
    }
}
