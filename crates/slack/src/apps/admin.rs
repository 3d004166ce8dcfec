//! The endpoints with which admins manage apps. The gateway reads apps as the operator, so each endpoint checks its caller.

use super::app::{App, Credentials, NO_TOKEN, not_found};
use super::manifest::Draft;
use super::request_url;
use super::rights::{AppRights, is_limited};
use super::settings::Settings;
use actix_web::http::{Method, StatusCode};
use futures_util::future::join_all;
use lockstep_chat::{
    AppChange, AppSecrets, ChangeApp, FindUsers, Invalid, LimitApp, PAGE_MAX, ReadApps, StoredApp, UserFilter,
    UserName, Window,
};
use lockstep_gateway::actions::passwords::confirm;
use lockstep_gateway::actions::tokens::is_stored;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, JsonBody, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::json::Instant;
use lockstep_gateway::json::accounts::ReachJson;
use lockstep_gateway::service::ClientService;
use lockstep_protocol::feed::Position;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use utoipa::ToSchema;

const CHANGE_ERRORS: &[Code] = &[Code::AppNotFound, Code::AppConflict, Code::UserExists, Code::HandleReserved];

parameters! {
    /// Lists the apps without their secrets.
    pub(super) struct List {}

    /// Creates an app and its bot. The name must be free, or that of a removed app.
    ///
    /// A team has up to 100 apps, each with up to 50 commands, and a command belongs to one app. No app can be named
    /// `webhook`. Only an operator can turn an existing bot into an app. Adding a removed app again, or renewing its
    /// secrets, fails with `user_exists` if the account has become a person or an admin, or has a password.
    pub(super) struct Create {}

    /// Replaces the settings of an app.
    pub(super) struct Change {
        /// The app's name.
        app: UserName,
    }

    /// Replaces the signing secret and all tokens of an app. A disabled bot is active again.
    pub(super) struct Renew {
        /// The app's name.
        app: UserName,
    }

    /// Tests whether an app has a socket, or answers `url_verification`.
    pub(super) struct Check {
        /// The app's name.
        app: UserName,
    }

    /// Removes an app, and revokes its tokens. The bot's messages stay.
    pub(super) struct Remove {
        /// The app's name.
        app: UserName,
    }
}

#[derive(Serialize, ToSchema)]
pub struct AppTrouble {
    pub at: Instant,
    pub cause: String,
}

/// The events that were given up since the app was created.
#[derive(Serialize, ToSchema)]
pub struct GivenUpEvents {
    pub count: u64,
    /// When the last one was given up.
    pub at: Instant,
    /// Why the last one was given up.
    pub cause: String,
}

#[derive(Serialize, ToSchema)]
#[schema(as = App)]
pub struct AppJson {
    /// Also the username of its bot.
    pub name: String,
    pub settings: Settings,
    pub created_at: Instant,
    /// False if its token is revoked, or its bot is disabled. It then gets no events, commands or clicks. Its
    /// `response_url`s fail too, and its events wait until its secrets are renewed. Another token of its bot with the
    /// scope `all` keeps it active.
    pub active: bool,
    /// `invited` if it sees only the conversations that it was added to. `PUT /v1/users/{handle}/access` changes it.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = ReachJson, required)]
    pub reach: Option<ReachJson>,
    /// False if it gets no events and no interactions of guests.
    pub guests: bool,
    /// False if it may not read the messages of other people, apart from its mentions.
    pub reads_messages: bool,
    /// Its open sockets, at all gateways.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = usize, required)]
    pub sockets: Option<usize>,
    /// Why events wait, or why the last one was given up.
    pub trouble: Option<AppTrouble>,
    /// When the gateway last found that the app had missed events.
    pub gap_at: Option<Instant>,
    /// Null if no event was given up.
    pub given_up: Option<GivenUpEvents>,
}

impl From<StoredApp> for AppJson {
    fn from(StoredApp { record, progress, is_active }: StoredApp) -> Self {
        Self {
            name: record.name.to_string(),
            created_at: Instant(record.created_at),
            active: is_active,
            settings: App::from(record).settings,
            sockets: None,
            reach: None,
            guests: true,
            reads_messages: true,
            trouble: progress.trouble.map(|trouble| AppTrouble { at: Instant(trouble.at), cause: trouble.cause }),
            gap_at: progress.gap_at.map(Instant),
            given_up: progress.given_up.map(|(count, last)| GivenUpEvents {
                count,
                at: Instant(last.at),
                cause: last.cause,
            }),
        }
    }
}

/// The apps with the rights of their bots.
pub async fn described(service: &ClientService, apps: Vec<StoredApp>) -> Result<Vec<AppJson>, ApiError> {
    let names = Some(apps.iter().map(|app| app.record.name.clone()).collect());
    let find = FindUsers {
        words: None,
        names,
        filter: UserFilter::All,
        channel: None,
        window: Window { skip: 0, limit: PAGE_MAX },
    };
    let bots = service.read_as_operator(find).await?.found;
    let json = |app: StoredApp| {
        let bot = bots.iter().find(|bot| bot.profile.account.user == app.record.name);
        let attributes = bot.map(|bot| bot.profile.attributes.clone()).unwrap_or_default();
        let reach = Some(attributes.reach.unwrap_or_default().into());
        let reads_messages = attributes.reads_no_messages.is_none();
        AppJson { reach, guests: attributes.serves_guests(), reads_messages, ..app.into() }
    };
    Ok(apps.into_iter().map(json).collect())
}

async fn shown(context: &Context<'_>, apps: Vec<StoredApp>) -> Result<Vec<AppJson>, ApiError> {
    let counts = Vec::from_iter(apps.iter().map(|app| Some(context.api.signals.sockets_of(&app.record.name).len())));
    let all = described(&context.api.service, apps).await?;
    Ok(all.into_iter().zip(counts).map(|(app, sockets)| AppJson { sockets, ..app }).collect())
}

#[derive(Serialize, ToSchema)]
pub(super) struct AppList {
    apps: Vec<AppJson>,
}

impl Endpoint for List {
    const SPEC: Spec = Spec::new("apps", Method::GET, "/v1/apps", Rights::Admin);
    type Body = ();
    type Answer<'a> = AppList;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        let all = context.api.service.read_as_operator(ReadApps::All).await?;
        Reply::of(&AppList { apps: shown(context, all).await? })
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AppDraft {
    /// The username of a new app's bot. The default follows from the manifest or the title.
    name: Option<String>,
    /// The text of a Slack app manifest, in JSON or YAML. It takes the place of `settings`. Lockstep uses its names,
    /// commands, shortcuts, bot scopes, `bot_events`, URLs and `socket_mode_enabled`, and warns about unsupported
    /// features and unknown events.
    manifest: Option<String>,
    settings: Option<Settings>,
    /// Only for a new app: `invited` or `team`. The default is `invited`.
    reach: Option<ReachJson>,
    /// Whether guests can use the app. Without it, a new app keeps them out, and a known one keeps its choice.
    guests: Option<bool>,
    /// Whether the app may read the messages of its conversations. By default, it may if it asks for events with messages, or
    /// if its manifest has a reading scope. With neither of these nor a manifest, a known app keeps its right.
    reads_messages: Option<bool>,
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for AppDraft {
    const EXAMPLE: &str = r#"{"settings": {"title": "Deploy", "commands": [{"command": "/deploy"}]}}"#;
}

impl AppDraft {
    fn rights(&self) -> AppRights {
        AppRights { serves_guests: self.guests, reads_messages: self.reads_messages }
    }

    fn read(&mut self) -> Result<Draft, Invalid> {
        match (&self.manifest, self.settings.take()) {
            (Some(text), None) => Draft::of_manifest(text),
            (None, Some(settings)) => Ok(Draft { settings, ..Draft::default() }),
            _ => Err(Invalid::new("settings", "send either `settings` or `manifest`")),
        }
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct ChangedApp {
    app: AppJson,
    /// The parts of the request that will not work.
    warnings: Vec<String>,
}

#[derive(Serialize, ToSchema)]
pub(super) struct CreatedApp {
    #[serde(flatten)]
    changed: ChangedApp,
    #[serde(flatten)]
    credentials: Credentials,
}

/// Also finds an app without a token.
async fn find(context: &Context<'_>, name: &UserName) -> Result<StoredApp, ApiError> {
    context.api.service.read_as_operator(ReadApps::Named(name.clone())).await?.pop().ok_or_else(|| not_found(name))
}

async fn change(
    context: &Context<'_>,
    name: UserName,
    (change, is_limited): (AppChange, bool),
    rights: AppRights,
    mut warnings: Vec<String>,
) -> Result<ChangedApp, ApiError> {
    let change = ChangeApp { name: name.clone(), change: change.into() };
    if is_limited { context.write(LimitApp { change: change.into() }).await } else { context.write(change).await }?;
    rights.store(&context.api.service, &name).await?;

    let stored = find(context, &name).await?;
    let app = App::from(stored.record.clone());
    warnings.extend(app.settings.warning());
    let check = async |url| request_url::policy(context.api, &app, url).check(url).await.is_err();
    if join_all(BTreeSet::from_iter(app.settings.urls()).into_iter().map(check)).await.contains(&true) {
        warnings.push(format!("A URL gets no requests yet: {}.", request_url::not_allowed(&app)));
    }
    Ok(ChangedApp { app: shown(context, vec![stored]).await?.pop().ok_or_else(|| not_found(&name))?, warnings })
}

async fn change_with_secrets(
    context: &Context<'_>,
    name: UserName,
    make: impl FnOnce(AppSecrets) -> (AppChange, bool),
    rights: AppRights,
    warnings: Vec<String>,
) -> Result<CreatedApp, ApiError> {
    let (credentials, secrets) = Credentials::generate(&context.api.url)?;
    let token = secrets.token;
    let changed = change(context, name, make(secrets), rights, warnings).await?;
    if !is_stored(context, token).await {
        let cause =
            "this request has taken effect, but its secrets cannot be shown again; make new secrets for the app";
        return Err(ApiError::Interaction(Code::AppConflict, cause.to_owned()));
    }
    Ok(CreatedApp { changed, credentials })
}

impl Endpoint for Create {
    const SPEC: Spec = Spec::new("create_app", Method::POST, "/v1/apps", Rights::Admin)
        .statuses(&[StatusCode::CREATED])
        .errors(CHANGE_ERRORS)
        .confirmed();
    type Body = AppDraft;
    type Answer<'a> = CreatedApp;

    async fn handle(self, context: &Context<'_>, mut body: AppDraft) -> Answered<Self> {
        context.require_admin().await?;
        let receipt = context.receipt().ok_or(ApiError::Internal("a read has no receipt"))?;
        let position = Position::after_entry(receipt.view, receipt.index).to_string();
        let draft = if body.manifest.is_none() && body.settings.is_none() { Draft::default() } else { body.read()? };
        let name = draft.name(body.name.as_deref())?;
        let rights = body.rights().for_new_app(&draft)?;
        let settings = draft.settings.stored(&name)?;
        let is_limited = is_limited(body.reach, context.api.service.refresh_has_accounts().await)?;
        confirm(context, body.password).await?;
        let add = |secrets| (AppChange::Add { settings, secrets, position }, is_limited);
        Reply::of(&change_with_secrets(context, name, add, rights, draft.warnings).await?)
    }
}

impl Endpoint for Change {
    const SPEC: Spec =
        Spec::new("change_app", Method::PUT, "/v1/apps/{app}", Rights::Admin).errors(CHANGE_ERRORS).confirmed();
    type Body = AppDraft;
    type Answer<'a> = ChangedApp;

    async fn handle(self, context: &Context<'_>, mut body: AppDraft) -> Answered<Self> {
        context.require_admin().await?;
        if body.name.as_ref().is_some_and(|name| name != self.app.as_str()) {
            return Err(Invalid::new("name", "an app keeps its name; change its title instead").into());
        }
        if body.reach.is_some() {
            return Err(Invalid::new("reach", "is only for a new app; use PUT /v1/users/{handle}/access").into());
        }
        let draft = body.read()?;
        let rights = body.rights().for_change(&draft)?;
        let settings = draft.settings.stored(&self.app)?;
        confirm(context, body.password).await?;
        Reply::of(&change(context, self.app, (AppChange::Set(settings), false), rights, draft.warnings).await?)
    }
}

#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AppRenewal {
    /// The caller's own password. It is required only with a browser session.
    password: Option<String>,
}

impl JsonBody for AppRenewal {
    const EXAMPLE: &str = "{}";
}

impl Endpoint for Renew {
    const SPEC: Spec =
        Spec::new("renew_app", Method::POST, "/v1/apps/{app}/secrets", Rights::Admin).errors(CHANGE_ERRORS).confirmed();
    type Body = Option<AppRenewal>;
    type Answer<'a> = CreatedApp;

    async fn handle(self, context: &Context<'_>, body: Self::Body) -> Answered<Self> {
        context.require_admin().await?;
        confirm(context, body.and_then(|body| body.password)).await?;
        Reply::of(
            &change_with_secrets(
                context,
                self.app,
                |secrets| (AppChange::Renew(secrets), false),
                AppRights::default(),
                Vec::new(),
            )
            .await?,
        )
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct AppCheck {
    ok: bool,
    cause: Option<String>,
}

impl Endpoint for Check {
    const SPEC: Spec =
        Spec::new("check_app", Method::POST, "/v1/apps/{app}/check", Rights::Admin).errors(&[Code::AppNotFound]);
    type Body = ();
    type Answer<'a> = AppCheck;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.require_admin().await?;
        let stored = find(context, &self.app).await?;
        let cause = match stored.is_active {
            true => App::from(stored.record).check(context.api).await.err(),
            false => Some(NO_TOKEN.to_owned()),
        };
        Reply::of(&AppCheck { ok: cause.is_none(), cause })
    }
}

#[derive(Serialize, ToSchema)]
pub(super) struct RemovedApp {
    name: String,
    removed: bool,
}

impl Endpoint for Remove {
    const SPEC: Spec =
        Spec::new("remove_app", Method::DELETE, "/v1/apps/{app}", Rights::Admin).errors(&[Code::AppNotFound]);
    type Body = ();
    type Answer<'a> = RemovedApp;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        context.write(ChangeApp { name: self.app.clone(), change: AppChange::Remove.into() }).await?;
        Reply::of(&RemovedApp { name: self.app.to_string(), removed: true })
    }
}
