//! Looks the team's name up, and says which machines people can reach. A cluster that survives the loss of a machine
//! helps nobody if the name points only to that one.
//!
//! A machine's public address may differ from the one that the cluster knows. So this compares numbers, and tries each
//! address of the name.

use crate::settings::Settings;
use futures_util::future::join_all;
use lockstep_actors::gateway::ClusterReport;
use lockstep_net::forms::public_name;
use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::time::Duration;
use tokio::net::TcpStream;
use tokio::sync::oneshot;
use tokio::time::timeout;
use url::Url;

const TIMEOUT: Duration = Duration::from_secs(2);

/// The name of this machine's gateway.
#[derive(Clone, Debug)]
pub struct TeamName {
    url: String,
    host: String,
    port: u16,
}

impl TeamName {
    /// `None` without a name in the DNS, and behind a proxy, which finds the machines by itself.
    pub fn of(settings: &Settings) -> Option<Self> {
        let url = settings.gateway_url();
        let host = public_name(&url).filter(|_| settings.gateway.forwarding_proxies.is_empty())?;
        Some(Self { port: Url::parse(&url).ok()?.port_or_known_default()?, host, url })
    }

    /// A sentence for operators, if something is missing. A server that has always been alone is not checked.
    pub async fn problem(&self, report: &ClusterReport) -> Option<String> {
        let contacts = report.reports().flat_map(|report| &report.upkeep).flat_map(|upkeep| &upkeep.gateways);
        let contacts = contacts.filter(|gateway| gateway.url.as_ref() == Some(&self.url));
        let names =
            |all: bool| BTreeSet::from_iter(contacts.clone().filter(|it| all || !it.is_overdue).map(|it| &it.name));
        if names(true).len() < 2 {
            return None;
        }
        let tries = self.look_up().await.into_iter().map(|address| async move {
            (address.ip(), matches!(timeout(TIMEOUT, TcpStream::connect(address)).await, Ok(Ok(_))))
        });
        judge(&self.host, &join_all(tries).await, names(false).len())
    }

    /// Only the addresses of IPv4 if there are any, because a machine may have one of each kind.
    async fn look_up(&self) -> BTreeSet<SocketAddr> {
        let ((found, finding), name) = (oneshot::channel(), (self.host.clone(), self.port));
        // A thread of the runtime would keep the command from ending while the resolver hangs.
        std::thread::spawn(move || found.send(name.to_socket_addrs().map(BTreeSet::from_iter)));
        let all = timeout(TIMEOUT, finding).await.ok().and_then(|found| found.ok()?.ok()).unwrap_or_default();
        let has_ipv4 = all.iter().any(SocketAddr::is_ipv4);
        all.into_iter().filter(|address| address.is_ipv4() || !has_ipv4).collect()
    }
}

/// `tries` has each address of the name, and whether it answered.
fn judge(host: &str, tries: &[(IpAddr, bool)], gateways: usize) -> Option<String> {
    let listed =
        |is_up: bool| Vec::from_iter(tries.iter().filter(|(_, up)| *up == is_up).map(|(ip, _)| ip.to_string()));
    let (up, down) = (listed(true).join(", "), listed(false).join(", "));
    if tries.is_empty() {
        return Some(format!("this machine finds no address for {host}. Give the name an A record for each machine"));
    }
    if !down.is_empty() {
        return Some(format!(
            "{host} points to {down}, which does not answer from here. Start that machine, or delete its A record"
        ));
    }
    (tries.len() < gateways).then(|| {
        format!(
            "people reach only {up}, but {gateways} machines serve {host}. Add an A record for each machine, unless the \
             name points to a floating address or a load balancer"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_machine_needs_a_record_and_each_record_a_machine() {
        let said = |ups: &[bool], gateways| {
            let tries = Vec::from_iter((1..).zip(ups).map(|(last, up)| (IpAddr::from([10, 0, 0, last]), *up)));
            judge("chat.example.com", &tries, gateways).unwrap_or_default()
        };
        assert_eq!(said(&[true, true, true], 3), "");
        assert!(said(&[true], 3).starts_with("people reach only 10.0.0.1, but 3 machines"));
        assert!(said(&[true, false, true], 2).contains("points to 10.0.0.2, which does not answer"));
        assert!(said(&[], 2).contains("finds no address"));
    }
}
