//! `lockstep app`: manages apps, for operators. An address that an operator gives may be private.

use super::lookup::parse_handle;
use super::target::{Output, Target};
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use crate::cli::common::requests::refusal;
use crate::cli::common::terminal::{counted, moment, print, safe};
use crate::cli::common::{CommandError, block_on};
use crate::settings::read_text;
use clap::{Args, Subcommand};
use lockstep_chat::{
    Action, AppChange, AppSecrets, ChangeApp, LimitApp, ReachChange, ReadAccess, ReadApps, ReadLeaving, SetReach,
    UserName,
};
use lockstep_console::output::complain;
use lockstep_gateway::json::accounts::ReachJson;
use lockstep_protocol::feed::Position;
use lockstep_protocol::operation::Answer;
use lockstep_slack::apps::admin::{AppJson, described};
use lockstep_slack::apps::app::{App as KnownApp, Credentials, NO_TOKEN};
use lockstep_slack::apps::manifest::Draft;
use lockstep_slack::apps::rights::{AppRights, is_limited};
use lockstep_slack::apps::settings::{Command, Settings};
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct App {
    #[command(subcommand)]
    what: AppCommand,
    #[command(flatten)]
    confirmation: Confirmation,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum AppCommand {
    /// Add an app with its bot, and print its secrets once, as environment variables
    Add {
        /// The bot's username [default: derived from the manifest]
        #[arg(required_unless_present = "manifest")]
        name: Option<String>,
        #[command(flatten)]
        flags: Flags,
    },
    /// List the apps, and show why any events are undelivered
    List,
    /// Change the settings of an app
    Change {
        #[command(flatten)]
        app: Named,
        #[command(flatten)]
        flags: Flags,
    },
    /// Allow the current URLs of an app, even if they are private or have no TLS
    Allow(Named),
    /// Replace the tokens and the signing secret of an app, and print the new ones
    Renew(Named),
    /// Remove an app, and revoke its tokens. Its messages are kept
    Remove(Named),
}

#[derive(Debug, Args)]
struct Named {
    /// The app's name
    name: String,
}

#[derive(Debug, Args)]
struct Flags {
    /// A Slack app manifest, in JSON or YAML. The other flags take precedence
    #[arg(long, value_name = "FILE")]
    manifest: Option<PathBuf>,
    /// The display name
    #[arg(long)]
    title: Option<String>,
    /// The URL that receives all signed requests
    #[arg(long)]
    url: Option<String>,
    /// Use Socket Mode. This is the default without a URL
    #[arg(long, conflicts_with = "url")]
    socket: bool,
    /// A slash command, such as /deploy. Repeat the flag to list all of the app's commands
    #[arg(long)]
    command: Vec<String>,
    /// An event, such as app_mention. Repeat the flag to list all of the app's events. Without this flag or a manifest,
    /// a new app receives all events
    #[arg(long)]
    event: Vec<String>,
    /// Send no events, for an app that only has commands
    #[arg(long, conflicts_with = "event")]
    no_events: bool,
    /// The app's access: `invited` covers only the conversations that it is added to, and `team` also covers all public
    /// channels [default for a new app: invited]
    #[arg(long, value_parser = ["invited", "team"])]
    reach: Option<String>,
    /// Whether the app gets the messages, clicks and other events of guests [default for a new app: deny]
    #[arg(long, value_parser = ["allow", "deny"])]
    guests: Option<String>,
    /// Whether the app may read the messages of its conversations [default for a new app: only if it asks for events with
    /// messages, or if its manifest has a reading scope]
    #[arg(long, value_parser = ["allow", "deny"])]
    read_messages: Option<String>,
}

impl Flags {
    fn draft(&self, settings: Settings) -> Result<Draft, CommandError> {
        let mut draft = match &self.manifest {
            Some(path) => Draft::of_manifest(&read_text(path, "--manifest")?)?,
            None => Draft { settings, ..Draft::default() },
        };
        let settings = &mut draft.settings;
        self.title.iter().for_each(|title| settings.title.clone_from(title));
        if !self.command.is_empty() {
            let known = |name: &String| settings.commands.iter().find(|one| one.command == *name).cloned();
            let command = |name| known(name).unwrap_or(Command { command: name.clone(), ..Command::default() });
            settings.commands = self.command.iter().map(command).collect();
        }
        if self.no_events || !self.event.is_empty() {
            settings.events = Some(self.event.clone());
        }
        if self.socket || self.url.is_some() {
            settings.set_url(self.url.clone());
        }
        draft.warnings.extend(draft.settings.warning());
        draft.warnings.iter().for_each(|warning| complain(format_args!("lockstep: {warning}")));
        Ok(draft)
    }

    fn reach(&self) -> Option<ReachJson> {
        self.reach.as_ref().map(|reach| if reach == "team" { ReachJson::Team } else { ReachJson::Invited })
    }

    fn rights(&self) -> AppRights {
        let allows = |word: &Option<String>| word.as_ref().map(|word| word == "allow");
        AppRights { serves_guests: allows(&self.guests), reads_messages: allows(&self.read_messages) }
    }

    /// An address that an admin has set stays as it is.
    async fn allow_own_urls(&self, operator: &Operator, name: &UserName, settings: &Settings) {
        let are_own = settings.url.is_some() && (self.url.is_some() || self.manifest.is_some());
        if are_own && let Err(failure) = allow(operator, name, settings).await {
            complain(format_args!("lockstep: a private address still needs `lockstep app allow {name}`: {failure}"));
        }
    }
}

impl Named {
    async fn find(&self, operator: &Operator) -> Result<(UserName, Settings), CommandError> {
        let name = parse_handle(&self.name)?;
        let found = operator.read(ReadApps::Named(name.clone())).await?.pop();
        let found = found
            .ok_or_else(|| CommandError::new(format!("there is no app {name}; `lockstep app list` shows the names")))?;
        Ok((name, KnownApp::from(found.record).settings))
    }
}

pub fn run(App { what, confirmation, target }: &App) -> Result<ExitCode, CommandError> {
    let (answer, lines) = block_on(async {
        let operator = &target.operator()?;
        match what {
            AppCommand::Add { name, flags } => add(operator, name.as_deref(), flags).await,
            AppCommand::List => {
                let apps = operator.read(ReadApps::All).await?;
                let all = described(&operator.service(), apps).await?;
                Ok((json!({ "apps": all }), all.iter().map(line).collect()))
            }
            AppCommand::Change { app, flags } => {
                let (name, old) = app.find(operator).await?;
                let draft = flags.draft(old)?;
                let rights = flags.rights().for_change(&draft)?;
                let settings = draft.settings;
                let output =
                    change(operator, &name, AppChange::Set(settings.clone().stored(&name)?), "was updated").await?;
                rights.store(&operator.service(), &name).await?;
                flags.allow_own_urls(operator, &name, &settings).await;
                if let Some(reach) = flags.reach() {
                    let change = if reach == ReachJson::Team { ReachChange::Team } else { ReachChange::Invited };
                    operator.write(SetReach { user: name, change: change.into() }).await?;
                }
                Ok(output)
            }
            AppCommand::Allow(app) => {
                let (name, settings) = app.find(operator).await?;
                allow(operator, &name, &settings).await
            }
            AppCommand::Renew(app) => {
                let (name, _) = app.find(operator).await?;
                let count = operator.read(ReadLeaving { user: name.clone() }).await?.scheduled;
                let loss = format!("this deletes {} of {name}", counted(count as usize, "scheduled message"));
                confirmation.require((count > 0).then_some(loss).as_slice()).await?;
                with_secrets(operator, &name, AppChange::Renew, false).await
            }
            AppCommand::Remove(app) => {
                let (name, _) = app.find(operator).await?;
                confirmation
                    .require(&[format!("this deletes the settings and the secrets of {name} for good")])
                    .await?;
                change(operator, &name, AppChange::Remove, "is removed").await
            }
        }
    })?;
    print(target.json, &answer, lines);
    Ok(ExitCode::SUCCESS)
}

async fn change(operator: &Operator, name: &UserName, change: AppChange, result: &str) -> Result<Output, CommandError> {
    operator.write(ChangeApp { name: name.clone(), change: change.into() }).await?;
    Ok((json!({ "name": name }), vec![format!("{name} {result}")]))
}

async fn allow(operator: &Operator, name: &UserName, settings: &Settings) -> Result<Output, CommandError> {
    let urls = Vec::from_iter(settings.urls().cloned());
    if urls.is_empty() {
        return Err(CommandError::new(format!("{name} uses Socket Mode, so it has no URL to allow")));
    }
    let result = format!("gets requests at {urls:?}");
    change(operator, name, AppChange::Allow(urls), &result).await
}

async fn add(operator: &Operator, name: Option<&str>, flags: &Flags) -> Result<Output, CommandError> {
    let draft = flags.draft(Settings::default())?;
    let name = draft.name(name)?;
    let rights = flags.rights().for_new_app(&draft)?;
    let is_limited = is_limited(flags.reach(), operator.read(ReadAccess).await?.has_accounts)?;

    let settings = draft.settings.clone().stored(&name)?;
    let position = match operator.ask(ReadAccess.into()).await? {
        Answer::Read(_, receipt) => Position::after_entry(receipt.view, receipt.index).to_string(),
        answer => return Err(refusal(answer)),
    };
    let output =
        with_secrets(operator, &name, |secrets| AppChange::Add { settings, secrets, position }, is_limited).await?;
    rights.store(&operator.service(), &name).await?;
    flags.allow_own_urls(operator, &name, &draft.settings).await;
    if is_limited {
        complain(format_args!(
            "lockstep: {name} can read and post only in the channels to which a member adds it. --reach team allows all public ones"
        ));
    }
    Ok(output)
}

async fn with_secrets(
    operator: &Operator,
    name: &UserName,
    make: impl FnOnce(AppSecrets) -> AppChange,
    is_limited: bool,
) -> Result<Output, CommandError> {
    let (shown, secrets) = Credentials::generate(&operator.url_for_links().await)?;
    let change = ChangeApp { name: name.clone(), change: make(secrets).into() };
    operator.write(if is_limited { Action::from(LimitApp { change: change.into() }) } else { change.into() }).await?;
    let mut answer = json!(shown);
    answer["name"] = json!(name);
    let Credentials { bot_token, app_token, signing_secret, verification_token, api_url } = shown;
    let lines = vec![
        format!("SLACK_BOT_TOKEN={bot_token}"),
        format!("SLACK_APP_TOKEN={app_token}"),
        format!("SLACK_SIGNING_SECRET={signing_secret}"),
        format!("SLACK_VERIFICATION_TOKEN={verification_token}"),
        format!("SLACK_API_URL={}", safe(&api_url)),
    ];
    Ok((answer, lines))
}

fn line(app: &AppJson) -> String {
    let settings = &app.settings;
    let mut parts = vec![app.name.clone(), settings.url.as_deref().unwrap_or("Socket Mode").to_owned()];
    parts.extend(settings.events_url.as_ref().map(|url| format!("(events: {url})")));
    // `app allow` allows the URLs of commands, too.
    parts.extend(settings.commands.iter().map(|Command { command, url, .. }| match url {
        Some(url) => format!("{command} ({url})"),
        None => command.clone(),
    }));
    parts.extend((app.reach == Some(ReachJson::Invited)).then(|| "(only where invited)".to_owned()));
    parts.extend((!app.reads_messages).then(|| "(reads no messages)".to_owned()));
    parts.extend((!app.guests).then(|| "(not for guests)".to_owned()));

    if !app.active {
        parts.push(format!("STOPPED: {NO_TOKEN}"));
    } else if let Some(error) = &app.trouble {
        parts.push(format!("FAILS since {}: {}", moment(error.at), error.cause));
    }
    parts.extend(app.gap_at.map(|at| format!("(missed events before {})", moment(at))));
    if let Some(events) = &app.given_up {
        parts.push(format!("(events given up: {}, the last at {}: {})", events.count, moment(events.at), events.cause));
    }
    safe(&parts.join("  "))
}
