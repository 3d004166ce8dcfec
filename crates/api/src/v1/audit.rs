//! Lists the audit log.

use actix_web::http::Method;
use jiff::tz::TimeZone;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{AccountChange, Act, AuditEntry, Invalid, TokenKind, UserName};
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::values::{Cursor, Limit, text};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::json::{Id, Instant};
use lockstep_gateway::service::audit::{Filter, Matches};
use lockstep_parse::days;
use lockstep_parse::instants::{self, DAY_US};
use lockstep_protocol::ids::Timestamp;
use serde::Serialize;
use utoipa::ToSchema;
use utoipa::openapi::ObjectBuilder;

/// A request with a filter looks at this many thousand entries at most.
const READS_MAX: usize = 20;

#[derive(Serialize, ToSchema)]
#[schema(as = AuditEntry)]
pub struct EntryJson<'a> {
    pub number: u64,
    pub at: Instant,
    /// `operator` for commands and gateways.
    pub by: &'a str,
    /// One of `cluster_closed`, `user_added`, `user_disabled`, `link_created`, `join_link_created`, `join_link_ended`,
    /// `password_set`, `admin_made`, `admin_ended`, `app_added`, `app_changed`, `app_removed`, `guest_set`,
    /// `app_limited`, `access_widened`, `user_enabled`, `user_suspended`, `token_suspended`, `access_brought_back`,
    /// `person_confirmed`, `person_not_confirmed`, `group_added`, `group_changed`, `group_removed`, `signed_in`,
    /// `token_created`, `token_revoked`, `sign_in_paused`, `webhook_secret_set`, `webhook_secret_removed`,
    /// `file_removed`, `message_deleted`, `channel_made_private`, `channel_deleted`, `channel_restored`,
    /// `channel_erased`, `thread_moved`, `member_admitted`, `retention_set`, `setting_changed`, `process_removed`,
    /// `risk_accepted`, `risk_reopened`, `join_code_created`, `join_code_used`, `join_codes_ended`, `backup_started`,
    /// `backup_restored`, `erase_started`, `import_started`, `import_undo_started`, `export_started`,
    /// `private_export_started`, `user_export_started`, `user_erase_started`, `sso_set`, `sso_removed`, `passwords_on`,
    /// `passwords_for_admins`, `passwords_off`, `second_factor_required`, `second_factor_optional`, `sso_connected`,
    /// `sso_paused`, `sso_resumed`, `second_factor_added`, `second_factor_removed`, `second_factor_paused`,
    /// `recovery_code_used`, `recovery_codes_renewed`, `stolen_account_reset`, `passkey_added`, `passkey_removed`,
    /// `passkeys_reset`, `passkey_used`, `passkey_used_in_outage`, `sso_passkeys_on` and `sso_passkeys_off`. A gateway
    /// records at most one `sign_in_paused` in 10 s.
    pub r#type: &'a str,
    /// The user or the group that the entry is about.
    pub user: Option<&'a str>,
    #[serde(flatten)]
    pub details: DetailsJson<'a>,
}

/// The fields that only some types of entries have.
#[derive(Default, Serialize, ToSchema)]
#[schema(as = AuditDetails)]
pub struct DetailsJson<'a> {
    /// The token's id, for `signed_in`, `token_created`, `token_revoked`, `webhook_secret_set` and
    /// `webhook_secret_removed`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<Id>,
    /// The name of a new token, a changed setting, a source of alerts or a removed process, or the id of a risk.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub name: Option<&'a str>,
    /// For a new webhook, `member_admitted`, `retention_set` and the `channel_` types. For `thread_moved`, the channel
    /// that a thread with other people's messages has left.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub channel: Option<&'a str>,
    /// For `file_removed` and `message_deleted`: the message that an admin changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub message: Option<Id>,
    /// The client's IP address, for `signed_in`, `sign_in_paused` and `join_code_used`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub address: Option<&'a str>,
    /// Null means forever.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<u64>)]
    pub retention_days: Option<Option<u64>>,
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
                json.token = Some(Id(id.0));
                match kind {
                    TokenKind::Program { name, .. } | TokenKind::Assistant(name) => json.name = Some(name.as_str()),
                    TokenKind::Webhook { channel } => json.channel = Some(channel.as_str()),
                    TokenKind::Link | TokenKind::Browser => {}
                }
            }
            AccountChange::TokenRevoked { id, .. } | AccountChange::WebhookSecretSet { id, .. } => {
                json.token = Some(Id(id.0))
            }
            AccountChange::MessageDeleted { id, .. } | AccountChange::FileRemoved { id, .. } => {
                json.message = Some(Id(*id))
            }
            AccountChange::OnCall { name, .. } => json.name = name.as_ref().map(|name| name.as_str()),
            AccountChange::Admitted { channel, .. } | AccountChange::Channel { channel, .. } => {
                json.channel = Some(channel.as_str())
            }
            AccountChange::RetentionSet { channel, retention_us } => {
                json.channel = Some(channel.as_str());
                json.retention_days = Some(retention_us.map(|us| us / DAY_US));
            }
            AccountChange::Reported(Act::SignIn { id, address, .. }) => {
                json.token = Some(Id(id.0));
                json.address = Some(address.as_str());
            }
            AccountChange::Reported(Act::SignInPause { address, .. }) => json.address = Some(address.as_str()),
            AccountChange::Reported(Act::JoinCodeUse { address }) => json.address = Some(address.as_str()),
            AccountChange::Reported(
                Act::SettingChange { name } | Act::Removal { name } | Act::RiskAcceptance { name, .. },
            ) => json.name = Some(name.as_str()),
            AccountChange::Reported(
                Act::Backup | Act::Erase | Act::Export { .. } | Act::Import | Act::ImportUndo | Act::Restore,
            )
            | AccountChange::Reported(
                Act::JoinCode | Act::JoinCodesEnd | Act::PersonExport { .. } | Act::PersonErase { .. },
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
            | AccountChange::People { .. }
            | AccountChange::RoleChanged { .. } => {}
        }
        json
    }
}

#[derive(Serialize, ToSchema)]
pub struct AuditList<'a> {
    pub entries: Vec<EntryJson<'a>>,
    /// The `cursor` of the next page, if there is one.
    pub next: Option<u64>,
    pub has_more: bool,
}

impl<'a> From<&'a Matches> for AuditList<'a> {
    fn from(Matches { entries, next }: &'a Matches) -> Self {
        Self { entries: entries.iter().map(EntryJson::from).collect(), next: *next, has_more: next.is_some() }
    }
}

/// Names of types, as the field `type` has them.
#[derive(Default)]
pub struct Types(pub Vec<String>);

impl Types {
    /// The command prints a type with spaces, so that form counts, too.
    pub fn of(text: &str) -> Self {
        Self(text.split(',').map(|name| name.trim().replace([' ', '-'], "_")).collect())
    }
}

impl Value for Types {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self::of(text))
    }

    fn schema() -> ObjectBuilder {
        text("admin_made,admin_ended")
    }
}

/// An instant, or the beginning of a day in UTC.
#[derive(Clone, Copy, Debug)]
pub struct Moment(pub Timestamp);

impl Value for Moment {
    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let at = instants::parse(text).or_else(|| Some(days::parse(text, &TimeZone::UTC, now())?.start));
        Ok(Self(
            at.ok_or_else(|| Invalid::new(name, "must be a day (2026-03-01) or an instant (2026-03-01T22:13:20Z)"))?,
        ))
    }

    fn schema() -> ObjectBuilder {
        text("2026-03-01")
    }
}

parameters! {
    /// Lists the audit log, the newest entry first.
    ///
    /// Entries are kept for a year, and the latest 100,000 are always kept. A collector should remember the last
    /// `number`, because `at` can follow a wrong clock.
    pub(super) struct ListAudit {
        /// The maximum number of entries on the page.
        limit: Limit,
        /// The `next` of the previous page.
        cursor: Cursor,
        /// Only the entries by this user, or about this user.
        user: Option<UserName>,
        /// Only the entries of these types, separated by commas. With a filter, a page may be short although more follow.
        types: Option<Types>,
        /// Only the entries from this time on.
        since: Option<Moment>,
        /// Only the entries before this time.
        until: Option<Moment>,
    }
}

impl Endpoint for ListAudit {
    const SPEC: Spec = Spec::new("audit", Method::GET, "/v1/audit", Rights::Admin);
    type Body = ();
    type Answer<'a> = AuditList<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let before = self.cursor.decode(|text| text.parse().ok())?;
        let types = self.types.map(|types| types.0).unwrap_or_default();
        let filter =
            Filter { user: self.user, types, since: self.since.map(|at| at.0), until: self.until.map(|at| at.0) };
        let read = async |page| {
            if let Some(narrow) = filter.narrow(&page)
                && let Some(found) = context.read_if_known(narrow).await?
            {
                return Ok(found);
            }
            context.read(page).await
        };
        Reply::of(&AuditList::from(&filter.find(before, self.limit.0 as usize, READS_MAX, read).await?))
    }
}
