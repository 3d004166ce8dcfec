//! `lockstep set ldap` and `lockstep set scim`: the company's directory.

use super::{Team, unchanged};
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::terminal::{join_non_empty, safe_or_empty};
use crate::cli::common::{CommandError, secret};
use clap::Args;
use lockstep_api::scim;
use lockstep_api::v1::company::{DirectoryJson, SourceJson};
use lockstep_chat::Source;
use lockstep_console::output::say;
use lockstep_console::typed_path;
use lockstep_gateway::auth::secrets;
use lockstep_gateway::maintenance::directory::{Directory, Ldap, Scim};
use lockstep_gateway::provisioning::ldap::{Report, Sync, sync_team};
use lockstep_gateway::provisioning::release;
use lockstep_outgoing::ldap::{GROUPS_FILTER, PEOPLE_FILTER, Server};
use std::path::PathBuf;
use url::Url;

#[derive(Debug, Args)]
pub struct LdapArguments {
    /// ldaps://HOST, or ldap://HOST for StartTLS
    #[arg(required_unless_present_any = ["off", "sync"], requires_all = ["base", "bind_dn"])]
    url: Option<String>,
    /// The base DN under which to search for people, such as dc=example,dc=com
    #[arg(long, value_name = "DN")]
    base: Option<String>,
    /// The account that reads the directory
    #[arg(long, value_name = "DN")]
    bind_dn: Option<String>,
    /// A file with that account's password [default: prompt for it]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    secret_file: Option<PathBuf>,
    /// A PEM file with the certificate authority of the server. It is read once, by this command
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    authority: Option<PathBuf>,
    /// An LDAP filter for the people who belong to the team [default: all people]
    #[arg(long)]
    filter: Option<String>,
    /// The attribute with the name that people sign in with [default: sAMAccountName, else uid]
    #[arg(long, value_name = "NAME")]
    login_attribute: Option<String>,
    /// Also sync all groups
    #[arg(long)]
    groups: bool,
    /// Sync only the groups that match this filter
    #[arg(long, value_name = "FILTER")]
    groups_filter: Option<String>,
    /// Search for groups under this DN instead of the base DN
    #[arg(long, value_name = "DN")]
    groups_base: Option<String>,
    /// The time between two syncs
    #[arg(long, value_name = "SECONDS", default_value_t = 300, value_parser = clap::value_parser!(u64).range(10..))]
    every: u64,
    /// Only test the server, and count what would change
    #[arg(long, requires = "url")]
    dry_run: bool,
    /// Sync now, with the stored settings
    #[arg(long, conflicts_with = "url")]
    sync: bool,
    /// Continue even if the sync removes more than a tenth of the team
    #[arg(long)]
    force: bool,
    /// Turn LDAP off. Admins then manage its people and groups, and each person needs a link to choose a password
    #[arg(long, conflicts_with_all = ["url", "sync"])]
    off: bool,
}

/// LDAP needs the brackets, and people often leave the outer ones out.
fn bracketed(filter: &str) -> String {
    if filter.trim().starts_with('(') { filter.trim().to_owned() } else { format!("({})", filter.trim()) }
}

fn say_report(Report { people, groups, changes, removals, shared_addresses }: Report, verb: &str) {
    say(format_args!(
        "The server lists {people} people and {groups} groups. {verb}: {changes}, of which removals: {removals}."
    ));
    for address in shared_addresses {
        say(format_args!(
            "Several entries have {address}, so it matches no account. Give each person an address of their own."
        ));
    }
}

impl LdapArguments {
    fn server(&self, typed: &str) -> Result<Server, CommandError> {
        let url =
            Url::parse(typed.trim()).ok().filter(|url| ["ldap", "ldaps"].contains(&url.scheme()) && url.has_host());
        let url =
            url.ok_or_else(|| CommandError::usage("write the URL as ldaps://HOST, or as ldap://HOST for StartTLS"))?;
        let read = |path: &PathBuf| {
            let pem = crate::settings::read_text(path, "--authority")
                .ok()
                .filter(|text| text.contains("-----BEGIN CERTIFICATE-----"));
            pem.ok_or_else(|| {
                CommandError::usage(format!("--authority {}: must be a readable file in PEM", path.display()))
            })
        };
        let has_groups = self.groups || self.groups_base.is_some();
        Ok(Server {
            url: url.into(),
            authority: self.authority.as_ref().map(read).transpose()?,
            bind_dn: self.bind_dn.clone().unwrap_or_default(),
            password: secret::read(self.secret_file.as_deref(), "the account's password", "--secret-file")?,
            base: self.base.clone().unwrap_or_default(),
            people_filter: bracketed(self.filter.as_deref().unwrap_or(PEOPLE_FILTER)),
            login_attribute: self.login_attribute.clone(),
            groups_filter: self.groups_filter.as_deref().or(has_groups.then_some(GROUPS_FILTER)).map(bracketed),
            groups_base: self.groups_base.clone(),
        })
    }

    pub(super) async fn run(&self, team: &Team) -> Result<(), CommandError> {
        let service = team.operator.service();
        if self.off {
            change(team, "ldap", "LDAP sync is now turned off".into(), |all| all.ldap = None).await?;
            return Ok(release(&service, Source::Ldap).await?);
        }
        if let Some(url) = &self.url {
            require_accounts(team).await?;
            let server = self.server(url)?;
            let report = Sync::prepare(&service, &server, self.force).await.map_err(unchanged)?.report();
            if self.dry_run {
                say_report(report, "Changes of people that a sync would make");
                return Ok(());
            }
            let sentence = format!("The team now takes its people and their passwords from {}", server.host());
            let ldap = Ldap { server, interval_s: self.every, changed_at: None, problem: None };
            change(team, "ldap", sentence, |all| all.ldap = Some(ldap.clone())).await?;
        }
        let off = || CommandError::new("the team has no LDAP server; name one with `lockstep set ldap URL`");
        say_report(sync_team(&service, self.force).await?.ok_or_else(off)?, "Changes");
        Ok(())
    }
}

async fn require_accounts(team: &Team) -> Result<(), CommandError> {
    let open = || {
        CommandError::new(
            "sign-in is not required, so the cluster has no accounts to manage; require it with `lockstep auth on`",
        )
    };
    team.operator.has_accounts().await?.then_some(()).ok_or_else(open)
}

/// The admins hear of the change first, so that no crash can keep it from them.
async fn change(
    team: &Team,
    name: &str,
    sentence: String,
    change: impl Fn(&mut Directory),
) -> Result<(), CommandError> {
    team.change(name, sentence, |_| {}).await?;
    Ok(team.operator.service().change_metadata(change).await?)
}

pub(super) async fn set_scim(team: &Team, is_on: bool, confirmation: &Confirmation) -> Result<(), CommandError> {
    let present: Directory = team.operator.service().read_metadata().await?;
    let loss = "this revokes the token with which the company's directory removes people who leave".to_owned();
    confirmation.require(present.scim.map(|_| loss).as_slice()).await?;

    if !is_on {
        change(team, "scim", "SCIM is now turned off".into(), |all| all.scim = None).await?;
        return Ok(release(&team.operator.service(), Source::Scim).await?);
    }
    require_accounts(team).await?;
    // With another prefix, no gateway takes it for a user's token.
    let token = format!("scim_{}", data_encoding::HEXLOWER.encode(&secrets::random::<32>()?));
    let scim = Scim { token: secrets::hash(&token), changed_at: None };
    let sentence = "A new token lets the company's directory add and remove people through SCIM";
    change(team, "scim", sentence.into(), |all| all.scim = Some(scim.clone())).await?;
    let url = team.operator.url_for_links().await;
    say(format_args!(
        "Address: {}{}\nToken:   {token}\nThe token is shown only now.",
        url.trim_end_matches('/'),
        scim::PATH
    ));
    Ok(())
}

/// One line for each source that is on.
pub(super) fn lines(directory: &DirectoryJson) -> Vec<String> {
    let line = |one: &SourceJson| {
        let counts = format!("{} people, {} groups", one.people, one.groups);
        let parts = [safe_or_empty(one.host.as_ref()), counts, safe_or_empty(one.problem.as_ref())];
        format!("{}: {}", one.source, join_non_empty(parts, "; "))
    };
    directory.sources.iter().map(line).collect()
}
