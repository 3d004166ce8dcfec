//! Adds a machine: at the join port of a server, it trades a code for the cluster's secret, certificate authority and
//! settings.
//!
//! The code contains the fingerprint of the certificate authority, so the new machine sends it only to a server of the
//! cluster. `join` writes only into an empty folder. The replication protocol then copies the data, as for any new
//! node.
//!
//! Each machine receives the key of the certificate authority, so that any of them can add the next one. The audit log
//! records who created and used each code.

mod client;
mod code;
mod codes;
mod pinned;
mod port;

pub use client::join;
pub use port::{JoinPort, serve};

use crate::SetupError;
use crate::folder::{AUTHORITY_KEY, Folder};
use crate::keys::Keys;
use crate::network::{JOIN_OFFSET, address, host_of};
use crate::portable::Portable;
use code::{Code, Secret};
use codes::JoinCodes;
use lockstep_actors::wall_clock::now_s;
use lockstep_chat::Act;
use lockstep_gateway::service::ClientService;
use lockstep_protocol::ids::ClusterId;
use lockstep_settings::Settings;
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;
use tokio_rustls::rustls::pki_types::CertificateDer;
use tokio_rustls::rustls::pki_types::pem::PemObject;

const PATH: &str = "/join/v1";
const RELEASE: &str = env!("CARGO_PKG_VERSION");

#[derive(Serialize, Deserialize)]
struct Request {
    secret: Secret,
    release: String,
    /// The peer port of the new machine.
    address: String,
}

#[derive(Serialize, Deserialize)]
struct Grant {
    /// The id of the data node, and the end of the gateway's name.
    number: u32,
    keys: Keys,
    #[serde(flatten)]
    portable: Portable,
}

/// A server opens this port last.
pub fn listen(settings: &Settings) -> SocketAddr {
    SocketAddr::new(settings.node.listen.ip(), settings.node.listen.port().saturating_add(JOIN_OFFSET))
}

/// A code that leads to the server in `folder`.
pub async fn make_code(folder: &Folder, settings: &Settings, service: &ClientService) -> Result<String, SetupError> {
    if !folder.0.join(AUTHORITY_KEY).exists() {
        let next = "Add a node to another cluster as docs/operate/separate-processes.md says";
        return Err(SetupError(format!("{} was not created by `lockstep serve`. {next}", folder.0.display())));
    }
    let authority = CertificateDer::from_pem_slice(folder.keys()?.signer.certificate.as_bytes());
    let authority = authority.map_err(|error| SetupError(format!("the CA certificate is damaged: {error}")))?;
    let address = address(host_of(settings.node_address().as_str()), listen(settings).port());
    let code = Code { secret: crate::random()?, authority: code::digest(&authority), address };
    let view = service
        .cluster()
        .await
        .view
        .ok_or_else(|| SetupError::new("no data node answers. Check them with `lockstep status`"))?;
    service.record(Act::JoinCode).await?;
    service.change_metadata(|codes: &mut JoinCodes| codes.add(&code.secret, now_s(), view.cluster)).await?;
    Ok(code.text())
}

/// Ends all codes that are not used yet. Returns how many of them still worked.
pub async fn end_codes(service: &ClientService) -> Result<usize, SetupError> {
    let ended = forget_codes(service).await?;
    service.record(Act::JoinCodesEnd).await?;
    Ok(ended)
}

pub(crate) async fn forget_codes(service: &ClientService) -> Result<usize, SetupError> {
    Ok(service.change_metadata(|codes: &mut JoinCodes| codes.end_all(now_s())).await?)
}

/// The number of the last machine that has joined this cluster, or 0. The first machine has the number 1.
pub async fn last_number(service: &ClientService, cluster: ClusterId) -> Result<u32, SetupError> {
    let codes: JoinCodes = service.read_metadata().await?;
    Ok(if codes.is_of(cluster) { codes.last_number } else { 0 })
}
