//! `lockstep set`: shows and changes the settings of the whole team. Each change is tested first, and reported to all
//! admins.

mod backups;
mod bucket;
mod directory;
mod files;
mod mail;

use crate::cli::common::CommandError;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use crate::cli::common::settings_file::SettingsFile;
use crate::cli::common::terminal::{bytes, moment, print, safe};
use crate::settings::{Settings, is_address};
use clap::{Args, Subcommand};
use lockstep_api::v1::company::DirectoryJson;
use lockstep_api::v1::machines::{BackupsJson, MadeJson, SettingsJson};
use lockstep_chat::{Act, Label, RecordAct};
use lockstep_console::output::{complain, say};
use lockstep_gateway::maintenance::Stored;
use lockstep_gateway::maintenance::settings::{ALLOWED_HOSTS, TeamSettings};
use lockstep_outgoing::Secret;
use lockstep_outgoing::http::Client;
use serde_json::json;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Duration;
use url::Url;

const TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, Args)]
#[command(mut_arg("config", |config| config.global(true)))]
pub struct Arguments {
    #[command(subcommand)]
    what: Option<SetCommand>,
    #[command(flatten)]
    config: SettingsFile,
    /// Print the settings as JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Subcommand)]
enum SetCommand {
    /// Send email through this SMTP server
    Mail(Box<mail::Arguments>),
    /// Send an encrypted backup to a bucket or a folder each night
    ///
    /// An old backup is deleted only after a new one is complete. If the machine that is making a backup fails, another
    /// one continues it. `lockstep set` lists the backups since the last restore or change of location. Backups from
    /// before that never expire.
    Backups(Box<backups::Arguments>),
    /// Store uploaded files in a bucket instead of on the machines
    Bucket(Box<bucket::Arguments>),
    /// Limit the size of one file, and of all files together
    Files(files::Arguments),
    /// Sync people and groups from this LDAP server, and check passwords against it
    Ldap(Box<directory::LdapArguments>),
    /// Print a new SCIM token, with which the company's directory manages people and groups. It replaces any earlier
    /// token
    Scim {
        /// Revoke the token. Admins then manage these people and groups
        #[arg(long)]
        off: bool,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// Request this URL every minute, so that an external monitor notices when all machines are down
    Ping {
        /// The URL that the monitoring service gave you
        #[arg(required_unless_present = "off")]
        url: Option<String>,
        /// Turn pings off
        #[arg(long, conflicts_with = "url")]
        off: bool,
    },
    /// Let push notifications, apps and link previews reach these hosts, even if they are private or have no TLS
    AllowedHosts {
        /// The complete list of hosts. Any user can then make the server send requests to them
        #[arg(value_name = "HOST:PORT", required_unless_present = "off", value_delimiter = ',', value_parser = host)]
        hosts: Vec<String>,
        /// Clear the list
        #[arg(long, conflicts_with = "hosts")]
        off: bool,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

fn host(typed: &str) -> Result<String, &'static str> {
    is_address(typed.trim())
        .then(|| typed.trim().to_owned())
        .ok_or("write a host with its port, such as ntfy.internal:80")
}

/// The cluster, and the settings of the machine on which the command runs.
struct Team {
    operator: Operator,
    config: PathBuf,
    own: Settings,
}

pub async fn run(Arguments { what, config, json }: Arguments) -> Result<ExitCode, CommandError> {
    let config = config.find()?;
    let team = Team { operator: Operator::new(&config, TIMEOUT)?, own: Settings::load_any(&config)?.0, config };
    match what {
        None => team.show(json).await?,
        Some(SetCommand::Mail(arguments)) => arguments.run(&team).await?,
        Some(SetCommand::Backups(arguments)) => arguments.run(&team).await?,
        Some(SetCommand::Bucket(arguments)) => arguments.run(&team).await?,
        Some(SetCommand::Files(arguments)) => arguments.run(&team).await?,
        Some(SetCommand::Ldap(arguments)) => arguments.run(&team).await?,
        Some(SetCommand::Scim { off, confirmation }) => directory::set_scim(&team, !off, &confirmation).await?,
        Some(SetCommand::Ping { url, .. }) => team.set_ping(url).await?,
        Some(SetCommand::AllowedHosts { hosts, confirmation, .. }) => team.allow_hosts(&hosts, &confirmation).await?,
    }
    Ok(ExitCode::SUCCESS)
}

impl Team {
    /// The audit log gets its entry first, so that no change is without one. `sentence` must hold no secret.
    async fn change(
        &self,
        name: &str,
        sentence: String,
        change: impl Fn(&mut TeamSettings),
    ) -> Result<(), CommandError> {
        self.operator.write(RecordAct { act: Act::SettingChange { name: Label::new(name)? }.into() }).await?;
        let announced = |settings: &mut TeamSettings| {
            change(settings);
            settings.announce(sentence.clone());
            Vec::from_iter(
                settings.differing.iter().filter(|(_, names)| names.contains(name)).map(|(one, _)| one.clone()),
            )
        };
        let differing = self.operator.service().change_metadata(announced).await?;
        say(format_args!("{}.", safe(&sentence)));
        if !differing.is_empty() {
            let gateways = safe(&differing.join(", "));
            complain(format_args!(
                "lockstep: warning: the settings file of {gateways} also sets this, and takes precedence there"
            ));
        }
        Ok(())
    }

    /// People expect a second list to add to the first one, so the command asks before it drops a host. `--off` says so itself.
    async fn allow_hosts(&self, hosts: &[String], confirmation: &Confirmation) -> Result<(), CommandError> {
        let sentence = if hosts.is_empty() {
            "Push notifications, apps and link previews may reach only public hosts now".to_owned()
        } else {
            let former = Stored::read(&self.operator.service()).await?.settings.allowed_hosts;
            let dropped = former.iter().filter(|host| !hosts.contains(host));
            let effect = |host| format!("this list replaces the present one, so Lockstep will no longer reach {host}");
            confirmation.require(&Vec::from_iter(dropped.map(effect))).await?;
            format!("Push notifications, apps and link previews may now reach {}", hosts.join(", "))
        };
        self.change(ALLOWED_HOSTS, sentence, |settings| settings.allowed_hosts = hosts.to_vec()).await
    }

    async fn set_ping(&self, typed: Option<String>) -> Result<(), CommandError> {
        let Some(typed) = typed else {
            return self.change("ping", "Pings are now turned off".into(), |settings| settings.ping = None).await;
        };
        let url = Url::parse(typed.trim()).ok().filter(|url| ["http", "https"].contains(&url.scheme()));
        let url = url.ok_or_else(|| CommandError::usage("write the full URL, with https://"))?;
        let tested = Client::new(self.own.outgoing_policy()?.trusting(url.as_str()).into()).ping(url.as_str()).await;
        tested.map_err(unchanged)?;
        let sentence =
            format!("{} now gets a ping each minute while the chat serves", url.host_str().unwrap_or_default());
        self.change("ping", sentence, |settings| settings.ping = Some(Secret(url.to_string()))).await
    }

    async fn show(&self, json: bool) -> Result<(), CommandError> {
        let stored = Stored::read(&self.operator.service()).await?;
        let settings = SettingsJson::new(&stored);
        let directory = DirectoryJson::read(&self.operator.service()).await?;
        let mut answer = json!(settings);
        answer["directory"] = json!(directory);

        let or_off = |value: &Option<String>| safe(value.as_deref().unwrap_or("off"));
        let mut lines = vec![format!("mail: {}", or_off(&settings.mail_host))];
        lines.extend(settings.mail_from.as_ref().map(|from| format!("  from {}", safe(from))));
        lines.extend(settings.backups.as_ref().map_or_else(|| vec!["backups: off".to_owned()], backup_lines));
        let note = if settings.is_leaving_bucket { "; the files move back" } else { "" };
        lines.push(format!("bucket: {}{note}", or_off(&settings.bucket)));
        lines.extend(stored.bucket.settings.is_some().then(|| format!("  in the folder {}", stored.bucket.folder())));
        lines.push(format!("ping: {}", or_off(&settings.ping_host)));
        lines.extend(directory::lines(&directory));
        let hosts = &stored.settings.allowed_hosts;
        lines.push(format!("allowed-hosts: {}", if hosts.is_empty() { "off".into() } else { safe(&hosts.join(", ")) }));
        lines.push(format!("files: {}", files::describe(stored.settings.files)));
        for (gateway, names) in &stored.settings.differing {
            lines.push(safe(&format!("{gateway} has its own {}", Vec::from_iter(names.iter().cloned()).join(" and "))));
        }
        print(json, &answer, lines);
        Ok(())
    }
}

fn backup_lines(BackupsJson { place, hour, months, made, .. }: &BackupsJson) -> Vec<String> {
    let line = |one: &MadeJson| {
        let mark = if one.is_damaged { "  DAMAGED" } else { "" };
        format!("  {} UTC  {}{mark}", moment(one.at), bytes(one.bytes))
    };
    let head = format!("backups: {}, each night at {hour}:00 UTC, for {months} months", safe(place));
    std::iter::once(head).chain(made.iter().map(line)).collect()
}

fn unchanged(failure: impl Into<CommandError>) -> CommandError {
    let failure = failure.into();
    CommandError { text: format!("{}. Nothing was changed", failure.text), ..failure }
}
