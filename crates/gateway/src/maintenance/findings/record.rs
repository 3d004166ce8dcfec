//! Stores the known findings in the cluster metadata. The record takes over from the two records of cluster version 13 and its backups.

use super::{Known, KnownFindings, Severity};
use crate::error::ServiceError;
use crate::maintenance::risks::RiskFacts;
use crate::service::ClientService;
use crate::service::metadata::ClusterMetadata;
use lockstep_chat::{MetadataName, UserName};
use lockstep_protocol::ids::Timestamp;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// `None` until the first change.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Record(Option<KnownFindings>);

impl ClusterMetadata for Record {
    const NAME: MetadataName = MetadataName::Findings;
}

/// The record of version 13 for problems.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct OldProblems(KnownFindings);

impl ClusterMetadata for OldProblems {
    const NAME: MetadataName = MetadataName::AdminNotifications;
}

/// A risk in the record of version 13, which is [`RiskFacts`] today.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OldRisk {
    since: Timestamp,
    is_told: bool,
    accepted_by: Option<UserName>,
}

pub(crate) type OldRisks = BTreeMap<String, OldRisk>;

impl KnownFindings {
    pub(crate) fn from_old(OldProblems(mut all): OldProblems, risks: &OldRisks) -> Self {
        for (id, risk) in risks.iter().filter(|(_, risk)| risk.is_told) {
            all.accept_risk(id, risk.accepted_by.clone(), risk.since);
        }
        all
    }

    pub(crate) fn into_old(mut self) -> (OldProblems, OldRisks) {
        let old = |(id, Known { since, accepted_by, .. })| (id, OldRisk { since, is_told: true, accepted_by });
        let risks = self.known.extract_if(.., |_, known| known.severity == Severity::Risk).map(old).collect();
        (OldProblems(self), risks)
    }
}

impl ClientService {
    pub async fn read_findings(&self) -> Result<KnownFindings, ServiceError> {
        if let Some(Record(Some(findings))) = self.read_metadata_since_14().await? {
            return Ok(findings);
        }
        let (problems, facts) = tokio::try_join!(self.read_metadata(), self.read_metadata::<RiskFacts>())?;
        Ok(KnownFindings::from_old(problems, &facts.known))
    }

    /// Like `change_metadata`.
    pub async fn change_findings<R>(&self, change: impl Fn(&mut KnownFindings) -> R) -> Result<R, ServiceError> {
        let old = match self.read_metadata_since_14().await? {
            None => return self.change_old_findings(change).await,
            Some(Record(None)) => self.read_findings().await?,
            Some(Record(Some(findings))) => findings,
        };

        let change = |Record(stored): &mut Record| {
            let before = stored.as_ref().unwrap_or(&old);
            let mut findings = before.clone();
            let result = change(&mut findings);
            if findings != *before {
                *stored = Some(findings);
            }
            result
        };
        self.change_metadata(change).await
    }
}
