//! The credentials with which a process or a command calls the peer ports.

use super::CommandError;
use crate::settings::Settings;
use lockstep_net::tls::TlsFiles;
use lockstep_peer::key::PeerKey;
use lockstep_protocol::ids::Address;

/// The credentials for the peer ports of others.
pub fn peer_key(settings: &Settings) -> Result<PeerKey, CommandError> {
    peer_key_at(settings, None)
}

/// The credentials of a process whose own peer port others reach at `address`.
pub fn peer_key_at(settings: &Settings, address: Option<Address>) -> Result<PeerKey, CommandError> {
    let host = address.and_then(|address| Some(address.as_str().rsplit_once(':')?.0.to_owned()));
    let secrets = settings.secrets().map_err(CommandError::new)?;
    let files = settings.cluster_tls().map(|files| TlsFiles { host, ..files });
    let key = PeerKey::new(secrets, files.as_ref(), settings.cluster.tls_required);
    let mut key = key.map_err(CommandError::new)?;
    key.allows_remote_without_tls = settings.cluster.allow_remote_without_tls;
    Ok(key)
}
