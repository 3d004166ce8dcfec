//! Looks the team's name up, and says which machines people can reach. A cluster that survives the loss of a machine
//! helps nobody if the name points only to that one.
//!
//! A machine's public address may differ from the one that the cluster knows. So this compares numbers, and tries each
//! address of the name.

use futures_util::future::{OptionFuture, join_all};
use lockstep_actors::gateway::{ClusterReport, GatewayContact};
use lockstep_net::forms::public_name;
use lockstep_protocol::view::machine_of;
use std::collections::{BTreeMap, BTreeSet};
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
    pub fn of(url: String, has_proxy: bool) -> Option<Self> {
        if has_proxy {
            return None;
        }
        let host = public_name(&url)?;
        Some(Self { port: Url::parse(&url).ok()?.port_or_known_default()?, host, url })
    }

    /// A sentence for operators, if something is missing. A server that has always been alone is not checked.
    pub async fn problem(&self, report: &ClusterReport) -> Option<String> {
        let contacts = Vec::from_iter(report.gateway_contacts().filter(|it| it.url.as_ref() == Some(&self.url)));
        let members = report.members()?;
        // The members include removed machines, whose records may still be in the DNS.
        let machines = BTreeSet::from_iter(members.iter().map(|member| machine_of(&member.peer.address)));
        let gateways = BTreeSet::from_iter(contacts.iter().map(|gateway| &gateway.name));
        if gateways.is_empty() || gateways.len().max(machines.len()) < 2 {
            return None;
        }
        let live = contacts.iter().filter(|gateway| !gateway.is_overdue && !report.is_removed(&gateway.name));
        let machine_host = |gateway: &GatewayContact| gateway.machine_url.as_deref().and_then(public_name);
        let hosts = BTreeMap::from_iter(live.map(|gateway| (gateway.name.as_str(), machine_host(gateway))));
        let machines = join_all(hosts.iter().map(|(gateway, host)| async move {
            let tries = OptionFuture::from(host.as_deref().map(|host| self.try_addresses(host))).await;
            Machine { gateway, host: host.as_deref(), tries: tries.unwrap_or_default() }
        }));
        let (tries, machines) = tokio::join!(self.try_addresses(&self.host), machines);
        let problems = Vec::from_iter(
            team_name_problem(&self.host, &tries, hosts.len()).into_iter().chain(machine_name_problems(&machines)),
        );
        (!problems.is_empty()).then(|| problems.join(". Also, "))
    }

    async fn try_addresses(&self, host: &str) -> Vec<(IpAddr, bool)> {
        let tries = look_up(host, self.port).await.into_iter().map(|address| async move {
            (address.ip(), matches!(timeout(TIMEOUT, TcpStream::connect(address)).await, Ok(Ok(_))))
        });
        join_all(tries).await
    }
}

/// Only the addresses of IPv4 if there are any, because a machine may have one of each kind.
async fn look_up(host: &str, port: u16) -> BTreeSet<SocketAddr> {
    let (found, finding) = oneshot::channel();
    let name = (host.to_owned(), port);
    // A thread of the runtime would keep the command from ending while the resolver hangs.
    std::thread::spawn(move || found.send(name.to_socket_addrs().map(BTreeSet::from_iter)));
    let all = timeout(TIMEOUT, finding).await.ok().and_then(|found| found.ok()?.ok()).unwrap_or_default();
    let has_ipv4 = all.iter().any(SocketAddr::is_ipv4);
    all.into_iter().filter(|address| address.is_ipv4() || !has_ipv4).collect()
}

/// A running gateway, and the name of its machine.
struct Machine<'a> {
    gateway: &'a str,
    host: Option<&'a str>,
    tries: Vec<(IpAddr, bool)>,
}

/// If any machine has a DNS name of its own, every machine needs one, and each name must have a different address.
fn machine_name_problems(machines: &[Machine<'_>]) -> Vec<String> {
    if machines.iter().all(|machine| machine.host.is_none()) {
        return Vec::new();
    }
    let problem = |(place, Machine { gateway, host, tries }): (usize, &Machine<'_>)| {
        let Some(host) = host else {
            return Some(format!(
                "{gateway} has no name of its own, so its web apps cannot fail over to another machine. Run `sudo \
                 lockstep service install --subdomain NAME` there"
            ));
        };
        let [(address, true)] = tries[..] else {
            return Some(format!("{host} does not lead to {gateway} alone. Give the name one A record"));
        };
        let twin = machines[place + 1..].iter().find(|other| other.tries == *tries)?;
        Some(format!(
            "{host} of {gateway} and {} of {} both lead to {address}. Give each machine a name with its own address",
            twin.host?, twin.gateway
        ))
    };
    machines.iter().enumerate().filter_map(problem).collect()
}

/// `tries` has each address of the name, and whether it answered.
fn team_name_problem(host: &str, tries: &[(IpAddr, bool)], gateways: usize) -> Option<String> {
    let listed =
        |is_up: bool| Vec::from_iter(tries.iter().filter(|(_, up)| *up == is_up).map(|(ip, _)| ip.to_string()));
    let (up, down) = (listed(true).join(", "), listed(false).join(", "));
    if tries.is_empty() {
        return Some(format!("this machine finds no address for {host}. Give the name an A record for each machine"));
    }
    if !down.is_empty() {
        return Some(format!(
            "{host} points to {down}, which does not respond from here. Start that machine, or delete its A record"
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
            team_name_problem("chat.example.com", &tries, gateways).unwrap_or_default()
        };
        assert_eq!(said(&[true, true, true], 3), "");
        assert!(said(&[true], 3).starts_with("people reach only 10.0.0.1, but 3 machines"));
        assert!(said(&[true, false, true], 2).contains("points to 10.0.0.2, which does not respond"));
        assert!(said(&[], 2).contains("finds no address"));
    }

    #[test]
    fn each_machine_needs_a_name_with_an_address_of_its_own_once_one_has_a_name() {
        let machine = |host: Option<&'static str>, lasts: &[u8]| {
            let tries = Vec::from_iter(lasts.iter().map(|last| (IpAddr::from([10, 0, 0, *last]), *last < 9)));
            Machine { gateway: host.unwrap_or("g"), host, tries }
        };
        let beside_a_good_one = |other| machine_name_problems(&[other, machine(Some("1.chat"), &[1])]).join(". ");
        assert_eq!(machine_name_problems(&[machine(None, &[]), machine(None, &[])]), [""; 0]);
        assert_eq!(
            machine_name_problems(&[machine(None, &[]), machine(Some("2.chat"), &[9])]).len(),
            2,
            "none hides another"
        );
        assert_eq!(beside_a_good_one(machine(Some("2.chat"), &[2])), "");
        assert!(beside_a_good_one(machine(None, &[])).contains("has no name of its own"));
        assert!(
            beside_a_good_one(machine(Some("2.chat"), &[1])).contains("and 1.chat of 1.chat both lead to 10.0.0.1")
        );
        for lasts in [&[][..], &[9], &[2, 3]] {
            assert!(beside_a_good_one(machine(Some("2.chat"), lasts)).starts_with("2.chat does not lead"), "{lasts:?}");
        }
    }
}
