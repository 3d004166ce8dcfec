//! The operator's reads and writes at the peer ports. They cost far less than a command, which is a process.

use super::gate::WIDE;
use super::harness::{Cluster, SECRET};
use lockstep_actors::gateway::{Gateway, GatewayActor, GatewayConfig};
use lockstep_gateway::error::Failure;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::service::tokens::SessionLimits;
use lockstep_peer::calls::CallClient;
use lockstep_protocol::ids::Address;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

pub fn as_operator<T: Send>(
    cluster: &Cluster,
    work: impl AsyncFnOnce(&ClientService) -> Result<T, Failure> + Send,
) -> T {
    let config = GatewayConfig {
        data_nodes: cluster.seeds.iter().map(|seed| Address::new(&seed.to_string())).collect(),
        cluster: None,
        request_timeout: WIDE,
        refresh: Duration::from_secs(1),
        requests_max: 1_024,
        machine: None,
    };
    let actor = || GatewayActor::new(config, Box::new(CallClient::new(SECRET, "operator", None)), 0, Arc::default());

    let run = async || {
        let gateway = Gateway::default();
        gateway.start_here(actor);
        let service = ClientService::new(Arc::new(gateway), SessionLimits { idle_hours: 0, lifetime_hours: 0 });
        work(&service).await.expect("the primary accepts it")
    };

    // An async test has a runtime already, and runtimes do not nest.
    thread::scope(|scope| scope.spawn(|| actix_rt::System::new().block_on(run())).join()).expect("no panic")
}
