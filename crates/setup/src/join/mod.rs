//! Adds a machine: it trades a code for the cluster's secret, authority and settings, at the join port of a server.
//!
//! The code pins the certificate authority, so the new machine sends the code only to a server of the cluster. The
//! replication protocol then copies the data, as for any new node.

mod client;
mod code;
mod codes;
mod pinned;
mod port;

pub use client::join;
pub use port::serve;

use crate::SetupError;
use crate::authority::Signer;
use crate::folder::{AUTHORITY, AUTHORITY_KEY, Folder};
use crate::network::{JOIN_OFFSET, address, host_of};
use crate::portable::Portable;
use code::{Code, Secret};
use codes::JoinCodes;
use lockstep_actors::wall_clock::now_s;
use lockstep_chat::Act;
use lockstep_gateway::service::ClientService;
use lockstep_settings::Settings;
use serde::{Deserialize, Serialize};
use std::net::SocketAddr;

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
    secret: String,
    /// Every machine has the key, so that any of them can replace a lost one.
    signer: Signer,
    #[serde(flatten)]
    portable: Portable,
}

/// A server opens this port last.
pub fn listen(settings: &Settings) -> SocketAddr {
    SocketAddr::new(settings.node.listen.ip(), settings.node.listen.port().saturating_add(JOIN_OFFSET))
}

/// A code that leads to the server in `folder`.
pub async fn make_code(folder: &Folder, settings: &Settings, service: &ClientService) -> Result<String, SetupError> {
    let authority = lockstep_net::tls::certificates(&folder.0.join(AUTHORITY)).unwrap_or_default();
    let authority = if folder.0.join(AUTHORITY_KEY).exists() { authority.first() } else { None };
    let Some(authority) = authority else {
        let next = "Add a node to another cluster as docs/run/nodes.md says";
        return Err(SetupError(format!("{} is no folder of `lockstep serve`. {next}", folder.0.display())));
    };
    let address = address(host_of(settings.node_address().as_str()), listen(settings).port());
    let code = Code { secret: crate::random()?, authority: code::digest(authority), address };
    let view = service
        .cluster()
        .await
        .view
        .ok_or_else(|| SetupError::new("no data node answers. Check them with `lockstep status`"))?;
    service.record(Act::JoinCode).await?;
    service.change_vault(|codes: &mut JoinCodes| codes.add(&code.secret, now_s(), view.cluster)).await?;
    Ok(code.text())
}

/// Ends all codes that are not used yet. Returns how many of them still worked.
pub async fn end_codes(service: &ClientService) -> Result<usize, SetupError> {
    let ended = service.change_vault(|codes: &mut JoinCodes| codes.end_all(now_s())).await?;
    service.record(Act::JoinCodesEnd).await?;
    Ok(ended)
}
