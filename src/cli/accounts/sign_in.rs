//! The commands of `lockstep auth` for single sign-on and two-factor authentication. They need no gateway and no
//! provider.

mod effects;
mod public_issuers;

use super::target::{Output, Target};
use crate::cli::common::confirmation::announce;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::safe;
use crate::cli::common::{CommandError, input};
use clap::{Args, Subcommand};
use lockstep_api::v1::sign_in::sign_in_rules::RulesJson;
use lockstep_chat::{
    ChangeSignIn, Concealed, Label, PasswordUse, Provider, ReadPasskeys, ReadSignIn, SignInRules, Source,
};
use lockstep_console::output::complain;
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::directory::{Directory, SignOnOptions};
use lockstep_gateway::provisioning;
use lockstep_gateway::single_sign_on::{CALLBACK, discover};
use lockstep_outgoing::openid::issuer_url;
use lockstep_parse::names;
use serde_json::json;
use std::path::{Path, PathBuf};

const SECRET_BYTES_MAX: usize = 4_096;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show the sign-in settings, and the redirect URL for an identity provider
    Show,
    /// Set up single sign-on with OpenID Connect. This replaces all earlier values
    Sso(Box<Sso>),
    /// Replace only the client secret
    SsoSecret {
        /// A file with the new secret. It is read once, by this command
        #[arg(value_parser = typed_path())]
        file: PathBuf,
    },
    /// Turn single sign-on off, and turn passwords on
    SsoOff,
    /// Choose whether users of single sign-on may have passkeys
    SsoPasskeys {
        /// With `on`, their passkeys work while the provider is down
        #[arg(value_parser = ["on", "off"])]
        rule: String,
    },
    /// Choose who may sign in with a password
    Passwords {
        /// Everybody, only admins, or nobody
        #[arg(value_parser = PasswordUse::ALL.map(PasswordUse::name))]
        rule: String,
    },
    /// Choose whether signing in with a password requires two-factor authentication
    SecondFactor {
        /// `required` signs out all users who have a password but no two-factor authentication
        #[arg(value_parser = ["required", "optional"])]
        rule: String,
    },
}

#[derive(Debug, Args)]
pub struct Sso {
    /// The provider's issuer URL, such as `https://accounts.google.com`
    issuer: String,
    /// The client id that the provider assigned to Lockstep
    #[arg(long, value_name = "ID", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    client_id: String,
    /// A file with the client secret. It is read once, by this command
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    client_secret_file: PathBuf,
    /// The provider's name on the sign-in button [default: its host name]
    #[arg(long)]
    name: Option<String>,
    /// Allow people with a verified email address in this domain. May be repeated
    #[arg(long, value_delimiter = ',', value_parser = domain)]
    domain: Vec<String>,
    /// Allow the members of this group. May be repeated
    #[arg(long)]
    group: Vec<String>,
    /// Allow every user of the provider. Not allowed for a public provider, such as Google
    #[arg(long, conflicts_with_all = ["domain", "group"])]
    anyone: bool,
    /// The claim that lists a person's groups
    #[arg(long, value_name = "CLAIM", default_value = "groups")]
    groups_claim: String,
    /// A scope to request in addition to openid, email and profile. May be repeated
    #[arg(long)]
    scope: Vec<String>,
    /// Treat an email address as verified if the provider does not say whether it is. Use this only if users cannot
    /// change their address there
    #[arg(long)]
    trust_addresses: bool,
    /// Treat an email address as verified even if the provider says that it is not, as Authentik does. Use this only if
    /// users cannot change their address there
    #[arg(long)]
    ignore_verification: bool,
    /// At each sign-in, sync the person's groups whose names begin with this prefix. Without a prefix, sync all groups
    #[arg(long, value_name = "PREFIX", num_args = 0..=1, require_equals = true, default_missing_value = "")]
    sync_groups: Option<String>,
    /// Do not contact the provider from this machine
    #[arg(long)]
    unchecked: bool,
}

fn domain(text: &str) -> Result<String, &'static str> {
    let address = names::email(&format!("a@{}", text.trim().trim_start_matches('@')));
    address.map(|address| address.as_str().replacen("a@", "", 1)).map_err(|_| "must be a domain such as example.com")
}

fn secret(flag: &str, path: &Path) -> Result<String, CommandError> {
    let name = format!("{flag}{}", path.display());
    let failure = |reason: &str| CommandError::new(format!("{name}: {reason}"));
    let file = std::fs::File::open(path).map_err(|error| failure(&error.to_string()))?;
    let text = input::read(file, &name, SECRET_BYTES_MAX)?;

    let secret = text.trim();
    let is_secret = secret.lines().count() == 1 && !secret.starts_with("{\"");
    is_secret.then(|| secret.to_owned()).ok_or_else(|| failure("must hold only the secret, as one line below 4 KiB"))
}

async fn provider(sso: &Sso, target: &Target) -> Result<Provider, CommandError> {
    let issuer = sso.issuer.trim().trim_end_matches("/.well-known/openid-configuration");
    let url = issuer_url(issuer).map_err(|fault| CommandError::new(fault.to_string()))?;
    if sso.anyone && public_issuers::contains(&url) {
        return Err(CommandError::usage(format!(
            "anybody can create an account at {}, so --anyone would let strangers in. Use --domain or --group instead, \
             or leave --anyone out to allow only invited people",
            safe(issuer)
        )));
    }

    let provider = Provider {
        name: Label::new(sso.name.as_deref().or(url.host_str()).unwrap_or_default())?,
        issuer: issuer.to_owned(),
        client_id: sso.client_id.trim().to_owned(),
        client_secret: Concealed(secret("--client-secret-file ", &sso.client_secret_file)?),
        scopes: sso.scope.clone(),
        domains: sso.domain.clone(),
        groups: sso.group.clone(),
        groups_claim: sso.groups_claim.clone(),
        allows_anyone: sso.anyone,
        trusts_addresses: sso.trust_addresses,
    };
    if !sso.unchecked {
        let next = "Nothing was changed. Correct the issuer, or add --unchecked if only the gateways can reach it";
        let found = discover(&target.settings()?.outgoing()?.policy, &provider).await;
        found.map_err(|fault| CommandError::new(format!("{fault}. {next}")))?;
    }
    Ok(provider)
}

fn shown(rules: &SignInRules, sso_passkeys: bool, redirect: &str) -> Output {
    let mut answer = json!(RulesJson::new(rules, sso_passkeys));
    let mut sso = vec!["single sign-on:   off".to_owned()];
    answer["redirect_uri"] = json!(redirect);
    if let Some(Provider { name, issuer, client_id, domains, groups, allows_anyone, .. }) = &rules.provider {
        answer["sso"] = json!({
            "issuer": issuer, "client_id": client_id, "domains": domains, "groups": groups, "anyone": allows_anyone,
        });
        let mut allowed = vec![if *allows_anyone { "anyone" } else { "invited people" }.to_owned()];
        allowed.extend(domains.iter().map(|domain| format!("@{domain}")));
        allowed.extend(groups.iter().map(|group| format!("group {group}")));
        sso[0] = format!("single sign-on:   {name}, at {issuer}, as the client {client_id}");
        sso.push(format!("allowed:          {}", allowed.join(", ")));
        sso.push(format!("their passkeys:   {}", if sso_passkeys { "on, while the provider is down" } else { "off" }));
    }
    let rest = [
        format!("redirect URL:     {redirect}"),
        format!("passwords:        {}", rules.passwords.name()),
        format!("two-factor:       {}", if rules.requires_factor { "required" } else { "optional" }),
    ];
    (answer, sso.iter().chain(&rest).map(|line| safe(line)).collect())
}

impl Command {
    /// `None` if the command leaves them as they are.
    fn options(&self) -> Option<SignOnOptions> {
        match self {
            Self::Sso(sso) => Some(SignOnOptions {
                group_prefix: sso.sync_groups.clone(),
                ignores_verification: sso.ignore_verification,
            }),
            Self::SsoOff => Some(SignOnOptions::default()),
            Self::Show
            | Self::SsoSecret { .. }
            | Self::Passwords { .. }
            | Self::SecondFactor { .. }
            | Self::SsoPasskeys { .. } => None,
        }
    }
}

/// Groups that no longer follow the provider pass to the admins.
async fn set_options(operator: &Operator, options: SignOnOptions) -> Result<(), CommandError> {
    let service = operator.service();
    if service.read_metadata::<Directory>().await?.sign_on != options {
        service.change_metadata(|directory: &mut Directory| directory.sign_on = options.clone()).await?;
    }
    if options.group_prefix.is_some() {
        return Ok(());
    }
    Ok(provisioning::release(&service, Source::Provider).await?)
}

pub async fn run(command: &Command, target: &Target) -> Result<Output, CommandError> {
    let operator = &target.operator()?;
    if !operator.has_accounts().await? {
        return Err(CommandError::new("sign-in is not required in this cluster; require it with `lockstep auth on`"));
    }

    let before = operator.read(ReadSignIn::Rules).await?.rules;
    let change = match command {
        Command::Show => None,
        Command::Sso(sso) => Some(ChangeSignIn::Provider(Some(provider(sso, target).await?.into()))),
        Command::SsoSecret { file } => {
            let none = || CommandError::new("single sign-on is off; set it up with `lockstep auth sso`");
            let provider =
                Provider { client_secret: Concealed(secret("", file)?), ..before.provider.clone().ok_or_else(none)? };
            Some(ChangeSignIn::Provider(Some(provider.into())))
        }
        Command::SsoOff => Some(ChangeSignIn::Provider(None)),
        Command::SsoPasskeys { rule } => Some(ChangeSignIn::SsoPasskeys(rule == "on")),
        Command::Passwords { rule } => PasswordUse::named(rule).map(ChangeSignIn::Passwords),
        Command::SecondFactor { rule } => Some(ChangeSignIn::RequiresFactor(rule == "required")),
    };
    // Some providers give a person another id for each client.
    let client =
        |rules: &SignInRules| rules.provider.as_ref().map(|one| format!("{} at {}", one.client_id, one.issuer));
    let client_before = client(&before);

    // The options come second, so that a failure cannot loosen the rules for the former provider.
    if let Some(change) = change {
        announce(&effects::of(operator, &before, &change).await?);
        operator.write(change).await?;
    }
    if let Some(options) = command.options() {
        set_options(operator, options).await?;
    }
    let redirect = format!("{}{CALLBACK}", operator.url_for_links().await.trim_end_matches('/'));
    let rules = operator.read(ReadSignIn::Rules).await?.rules;
    if let Some(before) = client_before.filter(|before| client(&rules).as_ref() != Some(before)) {
        complain(format_args!(
            "warning: people who signed in only through the client {} may now be locked out. Give each a link with \
             `lockstep user reset HANDLE --mail`, or set that client again",
            safe(&before)
        ));
    }
    let sso_passkeys = operator.read(ReadPasskeys::Rule).await?.allows_sso;
    Ok(shown(&rules, sso_passkeys, &redirect))
}
