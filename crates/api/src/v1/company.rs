//! Shows admins the state of SCIM and LDAP, and runs a sync. Only an operator's command sets them up.

use actix_web::http::Method;
use lockstep_chat::{Invalid, ReadGroups, Source};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use lockstep_gateway::maintenance::directory::Directory;
use lockstep_gateway::provisioning;
use lockstep_gateway::provisioning::ldap::{self, SyncError};
use lockstep_gateway::service::ClientService;
use serde::Serialize;
use utoipa::ToSchema;

parameters! {
    /// Shows where the team's people and groups come from.
    pub(super) struct GetDirectory {}

    /// Reads the LDAP server now, and waits until its changes are applied.
    pub(super) struct Sync {}
}

#[derive(Serialize, ToSchema)]
#[schema(as = DirectorySource)]
pub struct SourceJson {
    /// `scim`, `ldap` or `sso`.
    pub source: &'static str,
    /// The host of the LDAP server.
    pub host: Option<String>,
    /// The active people whom it manages. The provider of single sign-on manages only groups.
    pub people: usize,
    pub groups: usize,
    /// When it last brought a change.
    pub changed_at: Option<Instant>,
    /// Why the last sync has failed or stopped.
    pub problem: Option<String>,
}

#[derive(Serialize, ToSchema)]
#[schema(as = Directory)]
pub struct DirectoryJson {
    /// Those that are turned on.
    pub sources: Vec<SourceJson>,
}

impl DirectoryJson {
    pub async fn read(service: &ClientService) -> Result<Self, ApiError> {
        let directory: Directory = service.read_metadata().await?;
        let ldap = directory.ldap.as_ref();
        let all = [
            directory.scim.map(|scim| (Source::Scim, scim.changed_at)),
            ldap.map(|ldap| (Source::Ldap, ldap.changed_at)),
            directory.sign_on.group_prefix.map(|_| (Source::Provider, None)),
        ];
        let groups = service.read_as_operator(ReadGroups::All).await?;
        let mut sources = Vec::new();
        for (source, changed_at) in all.into_iter().flatten() {
            let ldap = if source == Source::Ldap { ldap } else { None };
            sources.push(SourceJson {
                source: source.name(),
                host: ldap.map(|ldap| ldap.server.host()),
                people: provisioning::active_people(service, source).await?,
                groups: groups.iter().filter(|found| found.group.origin.source == source).count(),
                changed_at: changed_at.map(Instant),
                problem: ldap.and_then(|ldap| ldap.problem.clone()),
            });
        }
        Ok(Self { sources })
    }
}

impl Endpoint for GetDirectory {
    const SPEC: Spec = Spec::new("company_directory", Method::GET, "/v1/team/directory", Rights::Admin).answer_bytes(0);
    type Body = ();
    type Answer<'a> = DirectoryJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        Reply::of(&DirectoryJson::read(&context.api.service).await?)
    }
}

impl Endpoint for Sync {
    const SPEC: Spec = Spec::new("sync_directory", Method::POST, "/v1/team/directory/sync", Rights::Admin)
        .errors(&[Code::DirectoryFailed])
        .answer_bytes(0);
    type Body = ();
    type Answer<'a> = DirectoryJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        match ldap::sync_team(&context.api.service, false).await {
            Ok(Some(_)) => Reply::of(&DirectoryJson::read(&context.api.service).await?),
            Ok(None) => Err(Invalid::new("ldap", "is off; an operator turns it on with `lockstep set ldap`").into()),
            Err(SyncError::Cluster(failure)) => Err(failure.into()),
            Err(error) => Err(ApiError::DirectoryFailed(error.to_string())),
        }
    }
}
