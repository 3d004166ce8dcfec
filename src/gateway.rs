//! The gateway process: the client port, the actor that follows the cluster, and an optional witness.
//!
//! Not here: parsing the command line and the settings file.

use crate::acceptor::tls::{Plain, Tls};
use crate::api::listener as client_server;
use crate::api::service::ClientService;
use crate::api::v1::ClientApi;
use crate::api::{hosts, retention};
use crate::metrics::sources::Sources;
use crate::node::{self, NodePlan, Running, Signals, Stopped};
use crate::peer::calls::CallClient;
use crate::peer::certificates::Certificates;
use crate::peer::key::PeerKey;
use crate::system::unix_seconds;
use crate::tls::TlsFiles;
use lockstep_actors::gateway::{Gateway, GatewayActor, GatewayConfig, GatewayHandle, GatewayMetrics};
use lockstep_protocol::ids::ViewNumber;
use std::net::SocketAddr;
use std::sync::Arc;

/// The validated settings of a gateway.
#[derive(Clone, Debug)]
pub struct GatewayPlan {
    pub config: GatewayConfig,
    /// The name by which the data nodes know this gateway.
    pub name: String,
    /// The URL for browsers.
    pub url: String,
    /// The client port.
    pub listen: SocketAddr,
    pub key: PeerKey,
    pub witness: Option<NodePlan>,
    /// The certificate and the key of the client port. None: it speaks plain HTTP.
    pub tls: Option<TlsFiles>,
    /// A port for metrics, in addition to the client port.
    pub metrics: Option<SocketAddr>,
}

/// Runs a gateway until a signal arrives or its witness is removed. Needs an actix system. `api` builds the client API
/// from the gateway's handle. An error tells the operator why the start failed.
pub async fn run(plan: GatewayPlan, api: impl FnOnce(Arc<dyn GatewayHandle>) -> ClientApi) -> Result<Stopped, String> {
    let started_at = unix_seconds();
    let GatewayPlan { mut config, name, url, listen, key, witness, tls, metrics } = plan;
    let tls = tls.map(|files| Tls::read(&files, Plain::LocalOnly)).transpose()?.map(Arc::new);
    let mut signals = Signals::new()?;
    let listener = node::listen_on(listen)?;
    let mut witness = match witness {
        Some(plan) => Some(node::start(plan).await?),
        None => None,
    };
    // The witness's disk may already know the cluster id. `leading` returns it for any view number.
    config.cluster = witness.as_ref().and_then(|witness| witness.node.leading(ViewNumber(0)).cluster);
    let seed = getrandom::u64().map_err(|error| format!("cannot get random numbers: {error}"))?;
    let gateway = Gateway::default();
    let gateway_metrics = Arc::<GatewayMetrics>::default();
    let counts = gateway_metrics.clone();
    let certificates = Certificates::new(tls.clone(), &key);
    let reported_certificates = certificates.clone();
    let handle: Arc<dyn GatewayHandle> = Arc::new(gateway.clone());
    let is_exposed = !listen.ip().is_loopback() || hosts::public_name(&url).is_some();
    let on_thread = move || {
        let port = Box::new(CallClient::new(&key, &name, Some(&url)).with_certificates(reported_certificates));
        gateway.start_here(|| GatewayActor::new(config, port, seed, counts));
    };
    let node = witness.as_ref().map(|witness| witness.source.clone());
    let api = api(handle).with_metrics(gateway_metrics, Sources { node, gateway: None, certificates, started_at });
    node::serve_metrics(metrics, api.sources())?;
    let service = api.service();
    api.proxies().log();
    let server = client_server::serve(listener, api, tls, on_thread).map_err(|error| format!("{listen}: {error}"))?;
    actix_rt::spawn(retention::run(service.clone()));
    actix_rt::spawn(warn_if_open(service, is_exposed));
    log::info!("the client port is {listen}");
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

/// Learns whether the cluster is closed. `is_exposed` says that other machines may reach the client port.
async fn warn_if_open(service: ClientService, is_exposed: bool) {
    service.learn_access().await;
    if is_exposed && !service.is_closed() {
        log::warn!(
            "the cluster is open: everybody who reaches this gateway can read, and post under any name. \
             Add an admin with `lockstep user add`, and close the cluster with `lockstep auth on`"
        );
    }
}

async fn wait_until_removed(witness: Option<&mut Running>) {
    match witness {
        Some(witness) => witness.wait_until_removed().await,
        None => std::future::pending().await,
    }
}
