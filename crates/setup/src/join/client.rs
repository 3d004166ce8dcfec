//! The side of the new machine.

use super::code::Code;
use super::{Grant, PATH, RELEASE, Request, pinned};
use crate::SetupError;
use crate::flags::Join;
use crate::network::{self, JOIN_OFFSET, address, host_of};
use crate::plan::Plan;
use actix_tls::connect::{ConnectError, ConnectInfo, Connection};
use actix_web::dev::fn_service;
use awc::http::Uri;
use lockstep_net::tls::ClientStream;
use lockstep_settings::Changes;
use std::cell::Cell;
use std::fmt::Display;
use std::io::ErrorKind;
use std::net::{IpAddr, SocketAddr};
use std::rc::Rc;
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::time::timeout;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// Longer than the server waits for a primary.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(60);
const GRANT_BYTES_MAX: usize = 4 << 20;

/// Uses the code, and writes the folder of the new server. The checks of this machine come first, and spare the code.
pub async fn join(flags: &Join) -> Result<Plan, SetupError> {
    let (code, machine, folder) = (Code::parse(&flags.code)?, &flags.machine, flags.machine.folder());
    folder.require_empty()?;
    let (stream, own) = connect(&code).await?;
    let host = machine.address.clone().unwrap_or_else(|| own.to_string());
    let (ip, port) =
        (network::listen_ip(&host), machine.peer_port.unwrap_or(Changes::default().preview(None)?.node.listen.port()));
    for port in port..=port.saturating_add(JOIN_OFFSET) {
        network::listen(SocketAddr::new(ip, port), "choose other ports with --peer-port")?;
    }
    let (is_new, _lock) = (!folder.0.exists(), folder.lock()?);
    folder.require_empty()?;
    let request = Request { secret: code.secret, release: RELEASE.to_owned(), address: address(&host, port) };
    let grant = ask(stream, &code.address, &request).await;
    if grant.is_err() && is_new {
        let _ = std::fs::remove_dir(&folder.0); // An empty folder does no harm.
    }
    let Grant { number, keys, portable } = grant?;
    let mut plan = Plan::fresh(folder, &keys, number, flags.only);
    plan.adopt(portable)?;
    plan.place(&host, machine)?;
    plan.write()?;
    Ok(plan)
}

/// Also returns the address from which this machine reaches the cluster.
async fn connect(Code { address, authority, .. }: &Code) -> Result<(ClientStream, IpAddr), SetupError> {
    let connected = timeout(CONNECT_TIMEOUT, async {
        let stream = TcpStream::connect(address).await?;
        let own = stream.local_addr()?.ip();
        Ok((pinned::secure(stream, host_of(address), *authority).await?, own))
    });
    connected.await.unwrap_or_else(|_| Err(ErrorKind::TimedOut.into())).map_err(|error: std::io::Error| {
        SetupError(if pinned::is_other_authority(&error) {
            format!("the code belongs to another cluster than the server at {address}, or was created before a \
                 machine was removed. Run `lockstep join-code` in the cluster that you mean")
        } else {
            format!("cannot reach the server at {address}: {error}. Check that it runs, and that the firewalls allow this port and the two before it")
        })
    })
}

async fn ask(stream: ClientStream, address: &str, request: &Request) -> Result<Grant, SetupError> {
    let stream = Rc::new(Cell::new(Some(stream)));
    let only_connection = fn_service(move |info: ConnectInfo<Uri>| {
        let connection = stream.take().map(|stream| Connection::new(info.request().clone(), stream));
        std::future::ready(connection.ok_or(ConnectError::Unresolved))
    });
    let client = awc::Client::builder().connector(awc::Connector::new().connector(only_connection));
    let client = client.disable_redirects().timeout(ANSWER_TIMEOUT).finish();
    let broken = |error: &dyn Display| {
        SetupError(format!("the server at {address} sent an invalid response: {error}. Try again"))
    };
    let response = client.post(format!("http://{address}{PATH}")).send_json(request).await;
    let mut response = response.map_err(|error| broken(&error))?.timeout(ANSWER_TIMEOUT);
    let body = response.body().limit(GRANT_BYTES_MAX).await.map_err(|error| broken(&error))?;
    if !response.status().is_success() {
        return Err(SetupError(String::from_utf8_lossy(&body).replace(char::is_control, " ")));
    }
    serde_json::from_slice(&body).map_err(|error| broken(&error))
}
