//! Lists the audit trail.

use crate::call::values::{Cursor, Limit};
use crate::call::{Answered, Call, Context, Reply, Rights, Spec, parameters};
use crate::json::{Id, Instant};
use crate::parse::instants::DAY_US;
use actix_web::http::Method;
use lockstep_chat::{AccountChange, Act, AuditEntry, AuditPage, ReadAudit, TokenKind, UserName};
use serde::Serialize;
use utoipa::ToSchema;

#[derive(Serialize, ToSchema)]
#[schema(as = AuditEntry)]
struct EntryJson<'a> {
    number: u64,
    at: Instant,
    /// `operator` for commands and gateways.
    by: &'a str,
    /// Such as `user_added`.
    r#type: &'a str,
    /// The user that the entry is about.
    user: Option<&'a str>,
    #[serde(flatten)]
    details: DetailsJson<'a>,
}

/// The fields that only some types of entries have.
#[derive(Default, Serialize, ToSchema)]
#[schema(as = AuditDetails)]
struct DetailsJson<'a> {
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<Id>,
    /// The name of a new token.
    #[serde(skip_serializing_if = "Option::is_none")]
    name: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    channel: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<Id>,
    /// The client's IP address.
    #[serde(skip_serializing_if = "Option::is_none")]
    address: Option<&'a str>,
    /// Null means for ever.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<u64>)]
    retention_days: Option<Option<u64>>,
}

impl<'a> From<&'a AuditEntry> for EntryJson<'a> {
    fn from(AuditEntry { number, at, by, change }: &'a AuditEntry) -> Self {
        let user = change.user().map(UserName::as_str);
        Self { number: *number, at: Instant(*at), by: by.as_str(), r#type: change.name(), user, details: change.into() }
    }
}

impl<'a> From<&'a AccountChange> for DetailsJson<'a> {
    fn from(change: &'a AccountChange) -> Self {
        let mut json = Self::default();
        match change {
            AccountChange::TokenCreated { id, kind, .. } => {
                json.token = Some(Id(*id));
                match kind {
                    TokenKind::Program { name, .. } => json.name = Some(name.as_str()),
                    TokenKind::Webhook { channel } => json.channel = Some(channel.as_str()),
                    TokenKind::Link | TokenKind::Browser => {}
                }
            }
            AccountChange::TokenRevoked { id, .. } => json.token = Some(Id(*id)),
            AccountChange::MessageDeleted { id, .. } => json.message = Some(Id(*id)),
            AccountChange::Admitted { channel, .. } => json.channel = Some(channel.as_str()),
            AccountChange::RetentionSet { channel, retention_us } => {
                (json.channel, json.retention_days) =
                    (Some(channel.as_str()), Some(retention_us.map(|us| us / DAY_US)));
            }
            AccountChange::Reported(Act::SignIn { id, address, .. }) => {
                (json.token, json.address) = (Some(Id(*id)), Some(address.as_str()));
            }
            AccountChange::Reported(Act::SignInPause { address, .. }) => json.address = Some(address.as_str()),
            AccountChange::Reported(
                Act::Backup | Act::Erase | Act::Export { .. } | Act::Import | Act::ImportUndo | Act::Restore,
            )
            | AccountChange::Closed
            | AccountChange::JoinLinkSet { .. }
            | AccountChange::AppAdded { .. }
            | AccountChange::AppChanged { .. }
            | AccountChange::AppRemoved { .. }
            | AccountChange::Added { .. }
            | AccountChange::Linked { .. }
            | AccountChange::EmailChanged { .. }
            | AccountChange::ResetRequested { .. }
            | AccountChange::Disabled { .. }
            | AccountChange::PasswordSet { .. }
            | AccountChange::SignIn { .. }
            | AccountChange::RoleChanged { .. } => {}
        }
        json
    }
}

#[derive(Serialize, ToSchema)]
pub struct AuditList<'a> {
    entries: Vec<EntryJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    next: Option<u64>,
    has_more: bool,
}

impl<'a> From<&'a AuditPage> for AuditList<'a> {
    fn from(page: &'a AuditPage) -> Self {
        let next = page.entries.last().filter(|_| page.has_more).map(|entry| entry.number);
        Self { entries: page.entries.iter().map(EntryJson::from).collect(), next, has_more: page.has_more }
    }
}

parameters! {
    /// Lists the audit trail, the newest entry first.
    pub(super) struct ListAudit {
        /// The most entries on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
    }
}

impl Call for ListAudit {
    const SPEC: Spec = Spec::new("audit", Method::GET, "/v1/audit", Rights::Admin);
    type Body = ();
    type Answer<'a> = AuditList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let before = self.cursor.decode(|text| text.parse().ok())?;
        Reply::of(&AuditList::from(&context.read(ReadAudit { limit: self.limit.0, before }).await?))
    }
}
