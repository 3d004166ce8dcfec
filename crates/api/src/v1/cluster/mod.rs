//! Shows the cluster's state, and explains its view changes. Both endpoints also work without a primary.

pub mod backlog_json;
pub mod change_json;
pub mod delay_json;
pub mod disk_json;
pub mod state_json;

use actix_web::http::Method;
use change_json::ChangesJson;
use lockstep_gateway::endpoint::values::Limit;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use state_json::ClusterJson;

parameters! {
    /// Shows the cluster: its view, its processes, and the failures that it would survive.
    pub(super) struct GetCluster {
        /// `true` accepts a state that is a second old. That is much cheaper if many clients ask.
        recent: Option<bool>,
    }
}

impl Endpoint for GetCluster {
    const SPEC: Spec = Spec::new("cluster", Method::GET, "/v1/cluster", Rights::Read);
    type Body = ();
    type Answer<'a> = ClusterJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let service = &context.api.service;
        if self.recent == Some(true) {
            service.batcher.wait(&context.me()?).await;
            service.may_see_cluster(context.caller).await?;
            return Reply::of(&ClusterJson::from(&*service.recent_cluster().await));
        }

        service.may_see_cluster(context.caller).await?; // First, because a report costs each node some work.
        Reply::of(&ClusterJson::from(&*service.next_cluster().await))
    }
}

parameters! {
    /// Explains the last view changes, the newest first.
    ///
    /// The cluster keeps the last 1,000 views that served. Without a primary, the node with the latest changes
    /// responds, so the newest changes may be missing. The status is 503 only if no node responds.
    pub(super) struct ListChanges {
        /// The maximum number of changes in the response.
        limit: Limit,
    }
}

impl Endpoint for ListChanges {
    const SPEC: Spec = Spec::new("cluster_changes", Method::GET, "/v1/cluster/changes", Rights::Read);
    type Body = ();
    type Answer<'a> = ChangesJson;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.api.service.may_see_cluster(context.caller).await?;
        let changes = context.api.service.view_changes(self.limit.0 as usize).await?;
        Reply::of(&ChangesJson::from(&changes[..]))
    }
}
