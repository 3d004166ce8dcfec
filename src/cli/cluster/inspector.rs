//! Fetches the state of the cluster for `status` and `why`: from a gateway, or with `--config` from the peer ports.
//!
//! A cluster without a quorum cannot check tokens, and its gateways may be down. The peer ports need only the
//! cluster's secret. Both ways give the JSON of the client API.

use crate::cli::chat::api::Target;
use crate::cli::common::channel_names::ChannelLookup;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::{self, Wanted};
use crate::cli::common::{CommandError, input};
use clap::Args;
use futures_util::future::OptionFuture;
use lockstep_actors::gateway::GatewayHandle;
use lockstep_actors::wall_clock::now;
use lockstep_api::v1::cluster::change_json::ChangesJson;
use lockstep_api::v1::cluster::state_json::ClusterJson;
use lockstep_api::v1::jobs::{JobList, warnings};
use lockstep_api::v1::machines::{MachineJson, MachineList};
use lockstep_api::v1::risks::RiskList;
use lockstep_api::v1::storage::StorageJson;
use lockstep_chat::{ChannelName, ReadFileUsage};
use lockstep_client::{Client, Error, call};
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::risks;
use lockstep_gateway::maintenance::{Findings, Stored, problems};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::ops::Not;
use std::path::PathBuf;
use std::time::Duration;
use tokio::time::timeout;

/// How long the peer ports are asked by default while no data node answers.
const TIMEOUT_S: u64 = 1;
const ADMINS_TIMEOUT: Duration = Duration::from_secs(5);
/// The primary reads the record of every file.
const STORAGE_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
pub struct Connection {
    /// Ask the data nodes directly, with the settings of any node or gateway. Needs no token and no quorum. Without
    /// FILE, finds the settings as `lockstep verify` does [default: LOCKSTEP_CONFIG, else the demo that runs in this
    /// folder, unless another gateway is named]
    #[arg(long, value_name = "FILE", value_parser = typed_path(), conflicts_with_all = ["gateway", "user"])]
    config: Option<Option<PathBuf>>,
    #[command(flatten)]
    pub target: Target,
}

pub enum Inspector {
    Gateways(Client),
    PeerPorts(Box<Operator>),
}

/// The fields that only a machine of the cluster knows.
#[derive(Serialize, Deserialize)]
pub struct LocalFacts {
    #[serde(skip_serializing_if = "Option::is_none")]
    dns_problem: Option<String>,
    #[serde(default, skip_serializing_if = "Not::not")]
    pub is_rehearsal: bool,
}

/// The fields of [`MachineList`] that need no primary.
#[derive(Serialize, Deserialize)]
pub struct MachineFacts {
    pub machines: Vec<MachineJson>,
    problems: Vec<problems::Problem>,
}

/// As `GET /v1/risks`, or null if the cluster gives no answer soon.
async fn risks_of(operator: &Operator, stored: &Stored) -> Value {
    match timeout(ADMINS_TIMEOUT, risks::read(&operator.service(), stored, operator.own_file_limits)).await {
        Ok(Ok(risks)) => json!(RiskList { risks }),
        _ => Value::Null,
    }
}

impl Inspector {
    pub fn new(Connection { config, target }: &Connection) -> Result<Self, CommandError> {
        let timeout = Duration::from_secs(target.timeout.unwrap_or(TIMEOUT_S));
        let gateways = input::variable("LOCKSTEP_GATEWAY");
        let config = match config {
            Some(file) => Some(settings_file::find(file.as_deref(), Wanted::Cluster)?),
            None if target.names_gateway() => None,
            None => settings_file::for_inspection(gateways.as_deref())?,
        };
        let Some(config) = config else { return Ok(Self::Gateways(target.reader()?)) };
        Ok(Self::PeerPorts(Operator::new(&config, timeout)?.into()))
    }

    /// As `GET /v1/cluster`.
    pub async fn cluster(&self) -> Result<Value, CommandError> {
        match self {
            Self::Gateways(client) => client.ask(&call::cluster().as_json()).await.map_err(with_config_hint),
            Self::PeerPorts(operator) => {
                Ok(json!(ClusterJson::from(&operator.report_when(|report| report.view.is_some()).await)))
            }
        }
    }

    /// The fields of `GET /v1/jobs` and `GET /v1/machines`. They are missing if the caller is no admin, or if the cluster
    /// does not respond at once. The peer ports always give [`LocalFacts`] and [`MachineFacts`].
    pub async fn for_admins(&self, serves: bool) -> Vec<Value> {
        match self {
            Self::Gateways(_) if !serves => Vec::new(),
            Self::Gateways(client) => {
                let ask = async |call| timeout(ADMINS_TIMEOUT, client.ask(&call)).await.ok()?.ok();
                let (jobs, machines, risks) =
                    tokio::join!(ask(call::jobs()), ask(call::machines()), ask(call::risks()));
                jobs.into_iter().chain(machines).chain(risks).collect()
            }
            Self::PeerPorts(operator) => {
                let service = operator.service();
                let read = async { tokio::try_join!(Stored::read(&service), warnings(&service)) };
                let read = OptionFuture::from(serves.then(|| timeout(ADMINS_TIMEOUT, read)));
                let (report, stored) = tokio::join!(operator.gateway.cluster(), read);
                let dns = operator.dns_problem(&report).await;
                let mut fields =
                    vec![json!(LocalFacts { dns_problem: dns.clone(), is_rehearsal: operator.is_rehearsal() })];
                match stored {
                    Some(Ok(Ok((stored, warnings)))) => fields.extend([
                        risks_of(operator, &stored).await,
                        json!(JobList::new(&crate::jobs::specs(), &stored, warnings, &report)),
                        json!(MachineList::new(&report, &stored, &Findings { dns, ..Findings::default() })),
                    ]),
                    _ => fields.push(json!(MachineFacts {
                        machines: MachineJson::all(&report, &BTreeMap::new(), &Findings::default()),
                        problems: problems::of_report(&report, dns, now()),
                    })),
                }
                fields
            }
        }
    }

    /// As `GET /v1/storage`. `None` if the caller is no admin, or if the cluster gives no answer soon.
    pub async fn storage(&self) -> Option<Value> {
        let asked = async {
            match self {
                Self::Gateways(client) => client.ask(&call::storage()).await.ok(),
                Self::PeerPorts(operator) => {
                    let usage = operator.read(ReadFileUsage).await.ok()?;
                    Some(json!(StorageJson::new(&usage, operator.file_limits().await.ok()?.max_bytes)))
                }
            }
        };
        timeout(STORAGE_TIMEOUT, asked).await.ok()?
    }

    /// As `GET /v1/cluster/changes`.
    pub async fn changes(&self, limit: u32) -> Result<Value, CommandError> {
        match self {
            Self::Gateways(client) => client.ask(&call::changes(limit).as_json()).await.map_err(with_config_hint),
            Self::PeerPorts(operator) => {
                // The report also finds the data nodes that the seeds do not name.
                let report = operator.report_when(|report| report.view.is_some()).await;
                let changes = operator.gateway.view_changes(limit as usize).await;
                Ok(json!(ChangesJson::from(&changes.ok_or_else(|| CommandError::unavailable(&report))?[..])))
            }
        }
    }
}

impl ChannelLookup for Inspector {
    async fn current_name(&self, key: &ChannelName) -> Option<String> {
        match self {
            Self::Gateways(client) => client.current_name(key).await,
            Self::PeerPorts(operator) => operator.current_name(key).await,
        }
    }
}

fn with_config_hint(error: Error) -> CommandError {
    CommandError::new(format!(
        "{}. With --config FILE, this command needs no gateway and no token. On a machine of the cluster, --config alone finds the file",
        CommandError::from(error)
    ))
}
