//! The join port of a server. The peer port cannot do this job, because it admits only clients with a certificate.

use super::codes::{JoinCodes, Refused};
use super::{Grant, PATH, RELEASE, Request};
use crate::folder::Folder;
use crate::portable::Portable;
use crate::{SetupError, network};
use actix_web::{HttpResponse, web};
use lockstep_actors::gateway::GatewayHandle;
use lockstep_actors::wall_clock::now_s;
use lockstep_chat::{Act, Label};
use lockstep_gateway::maintenance::rotation::Rotation;
use lockstep_gateway::service::ClientService;
use lockstep_net::Connections;
use lockstep_net::acceptor::tls::{Plain, Tls};
use lockstep_net::acceptor::{self, Port, PortLimits};
use lockstep_net::tls::Certified;
use lockstep_settings::Settings;
use std::sync::Arc;
use std::time::Duration;

const REQUEST_BYTES_MAX: usize = 1_024;

const LIMITS: PortLimits = PortLimits {
    header_timeout: Duration::from_secs(10),
    idle_timeout: Duration::from_secs(1),
    silence_max: Duration::from_secs(60),
    connections_max: 32,
    connections_per_address_max: 8,
};

struct Source {
    folder: Folder,
    service: ClientService,
    cluster: Arc<dyn GatewayHandle>,
}

/// The port is served until the process ends.
pub struct JoinPort(Arc<Tls>);

impl JoinPort {
    /// Shows a certificate of the folder's present authority, which is the one that new codes pin.
    pub(crate) fn renew(&self, folder: &Folder, settings: &Settings) -> Result<(), SetupError> {
        let signer = folder.keys()?.signer;
        let (own, key) = signer.issue(network::host_of(settings.node_address().as_str()))?;
        self.0.supply(Certified::from_pem(&(own + &signer.certificate), &key).map_err(SetupError)?);
        Ok(())
    }
}

/// Needs an actix system.
pub fn serve(
    folder: Folder,
    settings: &Settings,
    service: ClientService,
    cluster: Arc<dyn GatewayHandle>,
) -> Result<JoinPort, SetupError> {
    let join_port = JoinPort(Arc::new(Tls::supplied(Plain::Never)));
    join_port.renew(&folder, settings)?;
    let listener = network::listen(super::listen(settings), "choose other ports with --peer-port")?;
    let port = Port {
        listener,
        limits: LIMITS,
        connections: Connections::default(),
        tls: Some(join_port.0.clone()),
        web_port: None,
        is_closed: Arc::default(),
    };
    let source = web::Data::new(Source { folder, service, cluster });
    let app = |config: &mut web::ServiceConfig| {
        config
            .app_data(source)
            .app_data(web::JsonConfig::default().limit(REQUEST_BYTES_MAX))
            .route(PATH, web::post().to(answer));
    };
    acceptor::serve(port, || {}, app).map_err(|error| SetupError(format!("the join port: {error}")))?;
    Ok(join_port)
}

async fn answer(source: web::Data<Source>, request: web::Json<Request>) -> HttpResponse {
    match source.admit(&request).await {
        Ok(grant) => HttpResponse::Ok().json(grant),
        Err(failure) => HttpResponse::Forbidden().body(failure.0),
    }
}

impl From<Refused> for SetupError {
    fn from(refused: Refused) -> Self {
        Self(format!("{refused}. Nothing was changed. Make a new code with `lockstep join-code`"))
    }
}

impl Source {
    /// The code is tried first, so that a stranger causes one read at most. It is used up last.
    async fn admit(&self, Request { secret, release, address }: &Request) -> Result<Grant, SetupError> {
        let unavailable =
            || SetupError::new("the cluster is unavailable at the moment. Check it with `lockstep status`");
        let mut codes = self.service.read_metadata::<JoinCodes>().await.map_err(|_| unavailable())?;
        codes.redeem(secret, address, now_s(), 0)?;
        if release != RELEASE {
            return Err(SetupError(format!(
                "the cluster runs Lockstep {RELEASE}, and this is {release}. Install the same release"
            )));
        }
        let report = self.cluster.cluster().await;
        if !codes.is_of(report.view.as_ref().ok_or_else(unavailable)?.cluster) {
            return Err(Refused::Restored.into());
        }
        let members = &report.primary().ok_or_else(unavailable)?.status.members;
        if let Some(member) = members.iter().find(|member| !member.removed && member.peer.address.as_str() == address) {
            let name = member.peer.voter.process_name();
            return Err(SetupError(format!(
                "{name} has the address {address}. If it is gone for good, first run `lockstep remove {name}` in the cluster"
            )));
        }
        let id_max = members.iter().filter_map(|member| member.peer.voter.node()).max().map_or(1, |id| id.0);
        let mut portable = Portable::of(&self.folder.settings())?;
        portable.settings.set("cluster.seeds", Vec::from_iter(members.data_addresses().map(|seed| seed.to_string())));
        let number = self
            .service
            .change_metadata(|codes: &mut JoinCodes| codes.redeem(secret, address, now_s(), id_max))
            .await??;
        log::info!("machine {number} at {address:?} has used a join code");
        let address = Label::new(address).or_else(|_| Label::new("an invalid address"));
        let recorded = self.service.record(Act::JoinCodeUse { address: address.map_err(|_| unavailable())? });
        recorded.await.map_err(|_| unavailable())?;
        self.hold_rotation(number).await?;
        Ok(Grant { number, keys: self.folder.keys()?, portable })
    }

    /// A running rotation must wait for the new machine, or it could retire the keys that this one is about to get.
    async fn hold_rotation(&self, number: u32) -> Result<(), SetupError> {
        if self.service.read_rotation().await?.is_some() {
            let processes = [format!("node-{number}"), format!("gateway-{number}")];
            self.service
                .change_metadata(|rotation: &mut Rotation| rotation.check_in(&processes, None, now_s()))
                .await?;
        }
        Ok(())
    }
}
