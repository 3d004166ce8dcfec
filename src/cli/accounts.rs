//! `lockstep auth`, `user`, `token`, `audit` and `retain`: accounts and retention, for operators.
//!
//! These commands use the peer ports and the cluster's secret, as `operator.rs` does. So they also work before there is
//! any admin, and after the last password was lost.

use super::invitations::{Link, add_bot, add_user, set_email};
use super::operator::Operator;
use super::settings_file::SettingsFile;
use super::terminal::{field, moment, print};
use super::{Failure, block_on, private_channels, sign_in};
use crate::settings::Settings;
use clap::{Args, Subcommand, ValueEnum};
use lockstep_actors::gateway::{ClientCall, GatewayHandle};
use lockstep_api::guards::secrets;
use lockstep_api::parse::instants::DAY_US;
use lockstep_api::parse::names::{self, page_of_account};
use lockstep_api::service::operator as as_operator;
use lockstep_api::v1::audit::AuditList;
use lockstep_api::v1::tokens::TokenList;
use lockstep_api::v1::users::UserList;
use lockstep_console::output::complain;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::operation::{
    Account, AccountPage, Act, Action, AddMemberAsOperator, AddUser, Answer, ChangeChannel, ChangeFactor, ChangeUser,
    ChannelChange, CloseCluster, CreatePasswordLink, CreateToken, DisableUser, FactorChange, Invalid, Label,
    OperationError, Outcome, PAGE_MAX, Profile, Query, ReadAccess, ReadAccounts, ReadAudit, ReadTokens, RecordAct,
    Refusal, RevokeToken, Scope, TokenKind, TypedRead, UserChange, UserName,
};
use serde_json::{Value, json};
use std::process::ExitCode;
use std::time::Duration;

/// How long a command waits for its entry in the audit trail.
const RECORD_TIMEOUT: Duration = Duration::from_secs(10);

/// The arguments that the commands of this file and `webhook` share.
#[derive(Debug, Args)]
#[command(mut_arg("config", |config| config.global(true)))]
pub(super) struct Target {
    #[command(flatten)]
    config: SettingsFile,
    /// Seconds to retry while the cluster is unavailable
    #[arg(long, value_name = "SECONDS", default_value_t = 30, global = true)]
    patience: u64,
    /// Print the answer as JSON
    #[arg(long, global = true)]
    pub(super) json: bool,
}

#[derive(Debug, Args)]
pub struct Auth {
    #[command(subcommand)]
    what: AuthCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum AuthCommand {
    /// Close the cluster permanently: it cannot be opened again
    On,
    #[command(flatten)]
    Rules(sign_in::Command),
}

#[derive(Debug, Args)]
pub struct User {
    #[command(subcommand)]
    what: UserCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum UserCommand {
    /// Add a user, and print the link for the first password
    Add {
        /// The handle, such as ada. It cannot be changed
        handle: String,
        /// Let the user manage users and tokens
        #[arg(long)]
        admin: bool,
        /// The account is for a program. It gets no password; give it a token with `lockstep token create`
        #[arg(long, conflicts_with = "email")]
        bot: bool,
        /// The handle is a name that was used before there were accounts, and may have another form
        #[arg(long)]
        earlier: bool,
        /// The name that people see, in any script
        #[arg(long, value_name = "NAME")]
        display_name: Option<String>,
        /// The user's address. It counts as confirmed, and the link is mailed there
        #[arg(long, value_name = "ADDRESS")]
        email: Option<String>,
    },
    /// List the users
    List,
    /// Disable a user until `reset`, and end all sessions. Messages stay
    Disable {
        /// The handle
        handle: String,
    },
    /// Print a link for a new password. A disabled user is active again
    Reset {
        /// The handle
        handle: String,
        /// Also mail the link to the user's address
        #[arg(long)]
        mail: bool,
    },
    /// Remove a user's second factor, and end the user's sessions
    ResetSecondFactor {
        /// The handle
        handle: String,
    },
    /// Change a user's display name or address, or make the user an admin
    #[command(group(clap::ArgGroup::new("change").required(true)))]
    Change {
        /// The handle
        handle: String,
        /// The name that people see, in any script. An empty text takes it away
        #[arg(long, value_name = "NAME", group = "change")]
        display_name: Option<String>,
        /// The user's address. It counts as confirmed. An empty text takes it away
        #[arg(long, value_name = "ADDRESS", group = "change")]
        email: Option<String>,
        /// Whether the user manages users and tokens
        #[arg(long, value_name = "BOOL", group = "change", action = clap::ArgAction::Set)]
        admin: Option<bool>,
    },
    /// Add a user to a private channel from outside, for instance when all members have left
    Admit {
        /// The handle
        handle: String,
        /// The channel's title, or its generated name, as `user channels` shows them
        channel: String,
    },
    /// List the private channels, each with up to 20 of its active members
    Channels,
}

#[derive(Debug, Args)]
pub struct Token {
    #[command(subcommand)]
    what: TokenCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum ScopeName {
    /// All permissions of the user
    All,
    /// Only to read
    Read,
    /// Only to post
    Post,
}

#[derive(Debug, Subcommand)]
enum TokenCommand {
    /// Create a token for a program, and print it. It is shown once
    Create {
        /// The user that the program acts for
        handle: String,
        /// A name for the program
        name: String,
        /// The permissions of the token
        #[arg(long, value_enum, default_value = "all")]
        scope: ScopeName,
    },
    /// List the tokens of a user
    List {
        /// The user
        handle: String,
    },
    /// Revoke a token: it is refused at once, at every gateway
    Revoke {
        /// The user
        handle: String,
        /// The token's id, as `list` shows it
        id: String,
    },
}

#[derive(Debug, Args)]
pub struct Retain {
    /// The channel: its name, or the title of a private one
    channel: String,
    /// For how many days it keeps its messages; 0 for ever
    #[arg(value_parser = clap::value_parser!(u64).range(..=36_500))]
    days: u64,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Args)]
pub struct Audit {
    /// How many entries
    #[arg(long, default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=i64::from(PAGE_MAX)))]
    limit: u32,
    #[command(flatten)]
    target: Target,
}

impl From<Invalid> for Failure {
    fn from(invalid: Invalid) -> Self {
        Self::new(invalid.to_string())
    }
}

/// Closes the cluster, so that callers must authenticate, or changes how they do.
pub fn auth(arguments: &Auth) -> Result<ExitCode, Failure> {
    let Auth { what, target } = arguments;
    if let AuthCommand::Rules(command) = what {
        let (answer, lines) = block_on(sign_in::run(command, target))?;
        print(target.json, &answer, lines);
        return Ok(ExitCode::SUCCESS);
    }
    target.write(CloseCluster {})?;
    let said = "the cluster is closed: callers must prove who they are. Add users with `lockstep user add`";
    print(target.json, &json!({ "cluster": "closed" }), [said.to_owned()]);
    Ok(ExitCode::SUCCESS)
}

pub fn user(arguments: &User) -> Result<ExitCode, Failure> {
    let User { what, target } = arguments;
    let (name, address) = match what {
        UserCommand::Add { display_name, email, .. } | UserCommand::Change { display_name, email, .. } => {
            let email = email.as_deref().filter(|text| !text.trim().is_empty());
            (label(display_name.as_deref())?, email.map(names::email).transpose()?)
        }
        _ => (None, None),
    };
    let (answer, lines) = block_on(async {
        let operator = &target.operator()?;
        match what {
            UserCommand::Add { handle, admin, earlier, bot, .. } => {
                let handle = handle.trim_start_matches('@');
                let user = if *earlier { UserName::new(handle) } else { UserName::handle(handle) }?;
                if *bot {
                    return add_bot(operator, (user, *admin), name).await;
                }
                add_user(operator, (user, *admin), (name, address)).await
            }
            UserCommand::Reset { handle, mail } => {
                let user = account(operator, handle).await?.user;
                let create = |link| CreatePasswordLink { user: user.clone(), link };
                Ok(Link::create(operator, &user, create).await?.finish(operator, *mail).await)
            }
            UserCommand::Disable { handle } => disable_user(operator, account(operator, handle).await?.user).await,
            UserCommand::ResetSecondFactor { handle } => reset_factor(operator, active(operator, handle).await?).await,
            UserCommand::Change { handle, admin, email, .. } => {
                // A disabled user can lose the admin role, because the account may be enabled again.
                let user = if *admin == Some(false) {
                    account(operator, handle).await?.user
                } else {
                    active(operator, handle).await?
                };
                let change = admin.map_or(UserChange::DisplayName(name), UserChange::Admin).into();
                match email {
                    Some(_) => write(operator, set_email(&user, address)).await?,
                    None => write(operator, ChangeUser { user: user.clone(), change }).await?,
                };
                let links = email.as_ref().map_or(
                    "",
                    |_| ". Links sent to an earlier address have ended; `lockstep user reset` makes a new one",
                );
                Ok((json!({ "handle": user.as_str() }), vec![format!("{user} is changed{links}")]))
            }
            UserCommand::Admit { handle, channel } => {
                let (member, channel) =
                    (active(operator, handle).await?, private_channels::named(operator, channel).await?);
                write(operator, AddMemberAsOperator { channel: channel.clone(), member: member.clone() }).await?;
                let answer = json!({ "handle": member.as_str(), "channel": channel.as_str() });
                Ok((answer, vec![format!("{member} is a member of {channel}")]))
            }
            UserCommand::Channels => {
                let all = private_channels::all(operator).await?;
                let all = all.ok_or_else(|| Failure::new(OperationError::UpgradeUnfinished.to_string()))?;
                let answer = json!({ "channels": all.iter().map(private_channels::json).collect::<Vec<_>>() });
                Ok((answer, all.iter().map(private_channels::line).collect()))
            }
            UserCommand::List => {
                let profiles = all_profiles(operator).await?;
                let page = json!(UserList::from(&AccountPage { profiles, has_more: false }));
                let lines = rows(&page["users"], user_line);
                Ok((page, lines))
            }
        }
    })?;
    print(target.json, &answer, lines);
    Ok(ExitCode::SUCCESS)
}

/// The answer of a command, as JSON and as lines.
pub(super) type Output = (Value, Vec<String>);

fn label(name: Option<&str>) -> Result<Option<Label>, Failure> {
    Ok(name.map(str::trim).filter(|name| !name.is_empty()).map(Label::new).transpose()?)
}

async fn reset_factor(operator: &Operator, user: UserName) -> Result<Output, Failure> {
    write(operator, ChangeFactor { user: user.clone(), change: FactorChange::Reset.into() }).await?;
    Ok((json!({ "handle": user.as_str() }), vec![format!("{user} has no second factor now, and is signed out")]))
}

async fn disable_user(operator: &Operator, user: UserName) -> Result<Output, Failure> {
    let channels = private_channels::all(operator).await?.unwrap_or_default();
    write(operator, DisableUser { user: user.clone() }).await?;
    let left = private_channels::left_behind(&channels, &user);
    let listed: Vec<_> = left.iter().map(|(listed, _)| listed.channel.name.as_str()).collect();
    let mut lines = vec![format!("{user} is signed out everywhere; `reset` takes it back")];
    lines.extend(left.iter().map(|(listed, reason)| private_channels::warning(listed, reason)));
    Ok((json!({ "handle": user.as_str(), "disabled": true, "channels_left_behind": listed }), lines))
}

/// The account that an operator means. `Bob` means `bob`, unless both exist.
pub(super) async fn account(operator: &Operator, handle: &str) -> Result<Account, Failure> {
    let typed = named(handle)?;
    if let Some(account) = find_account(operator, &typed).await? {
        return Ok(account);
    }
    // The store has no index that ignores case.
    let mut all = all_profiles(operator).await?.into_iter().map(|profile| profile.account);
    all.find(|one| one.user.as_str().eq_ignore_ascii_case(typed.as_str()))
        .ok_or_else(|| Failure::new(format!("there is no user {typed}; `lockstep user list` shows the handles")))
}

pub(super) async fn active(operator: &Operator, handle: &str) -> Result<UserName, Failure> {
    let Account { user, is_disabled, .. } = account(operator, handle).await?;
    match is_disabled {
        true => Err(Failure::new(format!(
            "{user} is disabled; `lockstep user reset {user}` makes the account active again"
        ))),
        false => Ok(user),
    }
}

/// Adds an act of a command to the audit trail. The command goes on without the entry: a backup must not depend on it.
pub(super) async fn record(operator: &Operator, act: Act) {
    let operation = as_operator::operation(RecordAct { act: act.into() });
    let written = tokio::time::timeout(RECORD_TIMEOUT, operator.gateway.call(ClientCall::write(operation))).await;
    // Cluster versions below 10 have no such entries.
    if !matches!(written, Ok(Answer::Written(..) | Answer::Failed(OperationError::UpgradeUnfinished))) {
        complain(format_args!("lockstep: the audit trail may lack this command, because the cluster takes no writes"));
    }
}

pub fn token(arguments: &Token) -> Result<ExitCode, Failure> {
    let Token { what, target } = arguments;
    match what {
        TokenCommand::Create { handle, name, scope } => {
            let scope = match scope {
                ScopeName::All => Scope::All,
                ScopeName::Read => Scope::Read,
                ScopeName::Post => Scope::Post,
            };
            let secret = secrets::generate_token().map_err(|error| Failure::new(error.to_string()))?;
            let kind = TokenKind::Program { name: Label::new(name)?, scope };
            let id = target.write(CreateToken {
                user: block_on(async { active(&target.operator()?, handle).await })?,
                token: secrets::hash(&secret).into(),
                kind: kind.into(),
            })?;
            print(target.json, &json!({ "id": id.to_string(), "token": secret }), [secret.clone()]);
        }
        TokenCommand::List { handle } => {
            let page = json!(target.read(ReadTokens { user: target.user(handle)? })?.iter().collect::<TokenList<'_>>());
            print(target.json, &page, rows(&page["tokens"], token_line));
        }
        TokenCommand::Revoke { handle, id } => {
            let token = Timestamp::parse(id).map_err(|reason| Failure::new(format!("{id}: {reason}")))?;
            target.write(RevokeToken { user: target.user(handle)?, id: token })?;
            print(target.json, &json!({ "id": id, "revoked": true }), [format!("token {id} is revoked")]);
        }
    }
    Ok(ExitCode::SUCCESS)
}

/// Sets how long a channel keeps its messages.
pub fn retain(arguments: &Retain) -> Result<ExitCode, Failure> {
    let Retain { channel, days, target } = arguments;
    let channel = block_on(async { private_channels::named(&target.operator()?, channel).await })?;
    let retention_us = (*days > 0).then(|| days * DAY_US);
    let change = ChannelChange::Retention(retention_us).into();
    target.write(ChangeChannel { channel: channel.clone(), change })?;
    let answer = json!({ "channel": channel.as_str(), "retention_days": retention_us.map(|_| days) });
    let said = match days {
        0 => format!("{channel} keeps its messages for ever"),
        days => format!(
            "{channel} keeps its messages for {days} days, and loses older ones in about ten minutes, on all data nodes.\n\
             The disks hold removed texts for longer: in the log until log.retain_entries and log.retain_bytes drop them, and in old files of the\n\
             store, often for months. docs/run/storage.md says how to erase them at once"
        ),
    };
    print(target.json, &answer, [said]);
    Ok(ExitCode::SUCCESS)
}

/// Shows the audit trail, the newest entry last.
pub fn audit(arguments: &Audit) -> Result<ExitCode, Failure> {
    let Audit { limit, target } = arguments;
    let page = json!(AuditList::from(&target.read(ReadAudit { limit: *limit, before: None })?));
    let mut lines = rows(&page["entries"], entry_line);
    lines.reverse();
    print(target.json, &page, lines);
    Ok(ExitCode::SUCCESS)
}

fn named(handle: &str) -> Result<UserName, Failure> {
    Ok(UserName::new(handle.trim_start_matches('@'))?)
}

fn rows(list: &Value, line: fn(&Value) -> String) -> Vec<String> {
    list.as_array().into_iter().flatten().map(line).collect()
}

fn user_line(user: &Value) -> String {
    let mut signs = Vec::new();
    if user["admin"] == true {
        signs.push("admin");
    }
    if user["disabled"] == true {
        signs.push("disabled");
    } else if user["kind"] == "bot" {
        signs.push("bot");
    } else if user["has_password"] == false {
        signs.push("has no password yet");
    }
    let seen = seen("last seen", &user["seen_at"]);
    let about = [field(user, "handle"), field(user, "display_name"), signs.join(", "), seen];
    let about: Vec<_> = about.into_iter().filter(|text| !text.is_empty()).collect();
    format!("{}  {}", moment(&field(user, "added_at")), about.join("  "))
}

fn seen(what: &str, at: &Value) -> String {
    at.as_str().map_or_else(String::new, |at| format!("({what} {})", moment(at)))
}

fn token_line(token: &Value) -> String {
    let used = seen("last used", &token["used_at"]);
    let named = [field(token, "kind"), field(token, "scope"), field(token, "name"), used];
    let named: Vec<_> = named.into_iter().filter(|text| !text.is_empty()).collect();
    format!("{}  {}  {}", moment(&field(token, "created_at")), field(token, "id"), named.join("  "))
}

fn entry_line(entry: &Value) -> String {
    let what = field(entry, "type").replace('_', " ");
    let about = ["user", "channel", "name", "token", "message", "address"].map(|name| field(entry, name));
    let days = entry["retention_days"].as_u64().map(|days| format!("{days} days"));
    let about: Vec<_> = about.into_iter().chain(days).filter(|text| !text.is_empty()).collect();
    format!("{}  {}  {what}  {}", moment(&field(entry, "at")), field(entry, "by"), about.join("  "))
        .trim_end()
        .to_owned()
}

impl Target {
    pub(super) fn operator(&self) -> Result<Operator, Failure> {
        // Without settings, these commands have ended with exit code 1 since 0.2.0.
        let config = self.config.find().map_err(|failure| Failure::new(failure.text))?;
        Operator::new(&config, Duration::from_secs(self.patience))
    }

    pub(super) fn settings(&self) -> Result<Settings, Failure> {
        Ok(Settings::load_any(&self.config.find()?)?.0)
    }

    /// Executes an operation, and returns its timestamp.
    pub(super) fn write(&self, action: impl Into<Action>) -> Result<Timestamp, Failure> {
        block_on(async { write(&self.operator()?, action).await })
    }

    fn read<R: TypedRead>(&self, asked: R) -> Result<R::Answer, Failure> {
        block_on(async { read(&self.operator()?, asked).await })
    }

    fn user(&self, handle: &str) -> Result<UserName, Failure> {
        block_on(async { Ok(account(&self.operator()?, handle).await?.user) })
    }
}

/// Adds the first admin, and then closes the cluster. Returns the admin's password link, or None if the user exists.
pub async fn close_with_first_admin(operator: &Operator, admin: &str) -> Result<Option<String>, Failure> {
    let user = UserName::handle(admin)?;
    let add = |link| AddUser { user: user.clone(), is_admin: true, link };
    let link =
        if is_known(operator, &user).await? { None } else { Some(Link::create(operator, &user, add).await?.address) };
    write(operator, CloseCluster {}).await?;
    Ok(link)
}

pub(super) async fn all_profiles(operator: &Operator) -> Result<Vec<Profile>, Failure> {
    let mut all: Vec<Profile> = Vec::new();
    loop {
        let after = all.last().map(|last| last.account.user.clone());
        let page = read(operator, ReadAccounts { limit: PAGE_MAX, after }).await?;
        all.extend(page.profiles);
        if !page.has_more {
            return Ok(all);
        }
    }
}

async fn find_account(operator: &Operator, user: &UserName) -> Result<Option<Account>, Failure> {
    let page = read(operator, page_of_account(user)).await?;
    Ok(page.profiles.into_iter().map(|profile| profile.account).find(|account| account.user == *user))
}

pub(super) async fn is_known(operator: &Operator, user: &UserName) -> Result<bool, Failure> {
    Ok(find_account(operator, user).await?.is_some())
}

/// Whether callers must prove who they are.
pub async fn is_closed(operator: &Operator) -> Result<bool, Failure> {
    Ok(read(operator, ReadAccess).await?.is_closed)
}

pub(super) async fn write(operator: &Operator, action: impl Into<Action>) -> Result<Timestamp, Failure> {
    match operator.call(ClientCall::write(as_operator::operation(action))).await? {
        Answer::Written(Outcome::Done(at), _) => Ok(at),
        Answer::Written(Outcome::Channel { channel, .. }, _) => Ok(channel.created_at),
        answer => Err(refusal(answer)),
    }
}

pub(super) async fn ask(operator: &Operator, query: Query) -> Result<Answer, Failure> {
    operator.call(ClientCall::Read(query.by(as_operator::caller()))).await
}

fn decoded<R: TypedRead>(answer: Answer) -> Result<R::Answer, Failure> {
    let Answer::Read(found, _) = answer else { return Err(refusal(answer)) };
    R::decode(found).ok_or_else(|| {
        Failure::new("the data node sent an unexpected answer; check the versions with `lockstep status`")
    })
}

pub(super) async fn read<R: TypedRead>(operator: &Operator, read: R) -> Result<R::Answer, Failure> {
    decoded::<R>(ask(operator, read.into()).await?)
}

/// Like `read`. `None` if the channel is missing, or if the cluster version does not know the read.
pub(super) async fn try_read<R: TypedRead>(operator: &Operator, read: R) -> Result<Option<R::Answer>, Failure> {
    match ask(operator, read.into()).await? {
        Answer::Failed(OperationError::ChannelNotFound { .. } | OperationError::UpgradeUnfinished) => Ok(None),
        answer => decoded::<R>(answer).map(Some),
    }
}

/// The URL of a gateway that runs, or else a placeholder.
pub(super) async fn gateway_url(operator: &Operator) -> String {
    operator.gateway_url().await.unwrap_or_else(|| {
        complain("lockstep: no gateway runs; start one, and put its address in the place of http://GATEWAY");
        "http://GATEWAY".to_owned()
    })
}

pub(super) fn refusal(answer: Answer) -> Failure {
    match answer {
        Answer::Failed(OperationError::Refused(refusal @ Refusal::UserExists(_))) => Failure::new(refusal.to_string()),
        Answer::Failed(error) if error.is_retryable() => {
            Failure::new(format!("{error}; it is safe to run the command again"))
        }
        Answer::Failed(error) => Failure::new(error.to_string()),
        Answer::Written(Outcome::Aborted, _) => Failure::new("the write was aborted; try again"),
        Answer::Written(..) | Answer::Read(..) | Answer::Operator(_) => {
            Failure::new("the data node sent an unexpected answer; check the versions with `lockstep status`")
        }
    }
}
