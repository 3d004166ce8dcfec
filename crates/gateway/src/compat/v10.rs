//! Cluster version 10, of release 0.3.0.

use super::{EmptyBefore, if_supported};
use crate::endpoint::Context;
use crate::error::{ApiError, ServiceError};
use crate::events::Shared;
use crate::provisioning;
use crate::service::files::bucket::BucketChoice;
use crate::service::{Asked, ClientService};
use crate::upkeep::backups::Backups;
use crate::upkeep::bulletins::Bulletins;
use crate::upkeep::directory::Directory;
use crate::upkeep::settings::TeamSettings;
use lockstep_actors::gateway::ClusterReport;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    Act, By, PiecePlace, PrepareOwnBot, ReadAddressOwner, ReadAssistantPolicy, ReadAssistants, ReadCalls,
    ReadChannelFacts, ReadHasPreviews, ReadKnownPeople, ReadLanguage, ReadLateEvents, ReadListings, ReadMailTextHidden,
    ReadPersonFacts, ReadPiece, ReadSessionStart, ReadTokenMakers, ReadVisibility, RecordAct, Source, TokenHash,
    TokenId, UserName, Visibility,
};
use lockstep_protocol::ids::Index;
use std::collections::BTreeSet;

impl EmptyBefore for ReadAddressOwner {}
impl EmptyBefore for ReadAssistantPolicy {}
impl EmptyBefore for ReadAssistants {}
impl EmptyBefore for ReadCalls {}
impl EmptyBefore for ReadChannelFacts {}
impl EmptyBefore for ReadHasPreviews {}
impl EmptyBefore for ReadLanguage {}
impl EmptyBefore for ReadLateEvents {}
impl EmptyBefore for ReadListings {}
impl EmptyBefore for ReadMailTextHidden {}
impl EmptyBefore for ReadPersonFacts {}
impl EmptyBefore for ReadTokenMakers {}

impl EmptyBefore for Bulletins {}
impl EmptyBefore for Backups {}
impl EmptyBefore for BucketChoice {}
impl EmptyBefore for Directory {}
impl EmptyBefore for TeamSettings {}

/// Version 10 has no bot that could tell the admins of a problem.
pub fn has_own_bot(report: &ClusterReport) -> bool {
    super::require_version(report, PrepareOwnBot::SINCE).is_ok()
}

impl TeamSettings {
    /// Version 10 does not know which gateways have a mail server.
    pub fn may_have_mail(&self, report: &ClusterReport) -> bool {
        self.has_mail() || !has_own_bot(report)
    }
}

impl ClientService {
    /// Adds an act to the audit trail, unless the cluster version lacks such acts.
    pub async fn record(&self, act: Act) -> Result<(), ServiceError> {
        if_supported(self.write_as_operator(RecordAct { act: act.into() }).await).map(drop)
    }

    /// Hands the provider's groups over to the admins. Version 10 has no groups.
    pub async fn release_provider(&self) -> Result<(), ServiceError> {
        if_supported(provisioning::release(self, Source::Provider).await).map(drop)
    }

    /// In version 10, a session's id is its only time.
    pub(crate) async fn session_age_us(&self, hash: TokenHash, id: TokenId) -> Result<u64, ServiceError> {
        Ok(match if_supported(self.read(ReadSessionStart { hash }).await)? {
            Some(start) => now().0.abs_diff(start.0),
            None => now().0.saturating_sub(id.0.0),
        })
    }

    /// `None` if the cluster keeps all files in its store, as version 10 does.
    pub(crate) async fn place_of(&self, read: Asked<ReadPiece>) -> Result<Option<PiecePlace>, ServiceError> {
        if_supported(self.read(read).await)
    }
}

impl Context<'_> {
    /// `None` for everybody, as in version 10. It also checks that the caller may write.
    pub async fn known_people(&self) -> Result<Option<BTreeSet<UserName>>, ApiError> {
        match if_supported(self.read_own(ReadKnownPeople).await)? {
            Some(known) => Ok(known),
            None => self.check_writer(None).await.map(|_| None),
        }
    }
}

impl Shared {
    /// Version 10 has no guests, so the memberships say all.
    pub(crate) async fn visibility(
        &self,
        read: By<ReadVisibility>,
        entry: Index,
        needs_inbox: bool,
    ) -> Result<(Visibility, Index), ApiError> {
        match if_supported(self.ask(read.clone(), entry).await)? {
            Some((visibility, as_of)) => Ok((*visibility, as_of)),
            None => self.memberships(read.caller, entry, needs_inbox).await,
        }
    }
}
