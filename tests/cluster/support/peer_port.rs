//! The operator's reads and writes at the peer ports. They cost far less than a command, which is a process.

use super::gate::{WIDE, eventually};
use super::harness::Cluster;
use lockstep::cli::Operator;
use lockstep::gateway::client_api;
use lockstep_actors::gateway::{ClientRequest, NodePort};
use lockstep_gateway::error::ServiceError;
use lockstep_gateway::service::ClientService;
use lockstep_gateway::state::ClientApi;
use lockstep_outgoing::options::OutgoingOptions;
use lockstep_protocol::ids::{Address, ViewNumber};
use lockstep_protocol::operation::Answer;
use lockstep_protocol::operator::{OperatorAnswer, OperatorRequest};
use lockstep_settings::Settings;
use std::sync::Arc;
use std::thread;

pub fn as_operator<T: Send>(
    cluster: &Cluster,
    work: impl AsyncFnOnce(&ClientService) -> Result<T, ServiceError> + Send,
) -> T {
    with_operator(cluster, async |operator: &Operator| work(&operator.service()).await.expect("the primary accepts it"))
}

/// Starts one node of a stopped cluster. It votes on the next view, but its own campaigns fail until then.
/// Otherwise any replica may win the election after a common restart.
pub fn start_without_candidacy(cluster: &mut Cluster, id: u32) {
    let said_before = cluster.node(id).lines().len();
    cluster.node(id).start();
    // A view that comes into force ends the preparation.
    eventually("the node knows its view", || {
        cluster.node(id).lines().split_off(said_before).contains("election in view").then_some(())
    });

    let address = Address::new(&cluster.seeds[id as usize - 1].to_string());
    eventually("the node is prepared", || {
        let request = ClientRequest::Operator(OperatorRequest::PrepareShutdown { on: true });
        let reply = with_operator(cluster, async |operator: &Operator| {
            operator.port.call(&address, ViewNumber(u64::MAX), request).await.ok()
        })?;
        matches!(reply.answer, Answer::Operator(OperatorAnswer::Prepared { on: true })).then_some(())
    });
}

pub fn with_operator<T: Send>(cluster: &Cluster, work: impl AsyncFnOnce(&Operator) -> T + Send) -> T {
    let config = cluster.path("node-1.toml");
    let run = async || {
        let operator = Operator::new(&config, WIDE).expect("the settings are valid");
        work(&operator).await
    };

    // An async test has a runtime already, and runtimes do not nest.
    thread::scope(|scope| scope.spawn(|| actix_rt::System::new().block_on(run())).join()).expect("no panic")
}

/// Does a job's work in this process, so that a test can choose the time.
pub fn as_gateway<T: Send>(
    cluster: &Cluster,
    settings: &Settings,
    work: impl AsyncFnOnce(&ClientApi) -> T + Send,
) -> T {
    with_operator(cluster, async |operator| {
        let policy = settings.outgoing_policy().expect("a policy").into();
        let outgoing = OutgoingOptions { policy, ..OutgoingOptions::default() };
        work(&client_api(Arc::new(operator.gateway.clone()), settings, outgoing)).await
    })
}
