//! `lockstep user`: adds, lists, changes, disables, exports and erases accounts.

use super::guests::GuestFlags;
use super::invitations::{add_bot, add_user, set_email};
use super::leavers::disable_user;
use super::lookup::{account, active, all_profiles};
use super::private_channels;
use super::resets::{reset, reset_stolen};
use super::suspensions::{bring_back, confirm, keep_apart};
use super::target::{Output, Target};
use crate::cli::common::channel_names::current_name;
use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::{counted, join_non_empty, moment, print, safe, safe_or_empty};
use crate::cli::common::{CommandError, block_on};
use crate::cli::data::person;
use clap::{Args, Subcommand};
use lockstep_api::v1::users::{UserJson, UserList};
use lockstep_chat::{
    AccountPage, Action, AddMemberAsOperator, ChangeFactor, ChangePasskeys, ChangeUser, FactorChange, Label,
    PasskeyChange, ReachChange, ReadHasOnCall, SetReach, Timestamp, UnblockUser, UserChange, UserName,
};
use lockstep_console::output::complain;
use lockstep_console::typed_path;
use lockstep_gateway::json::accounts::{KindJson, ReachJson};
use lockstep_parse::names;
use serde_json::json;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

#[derive(Debug, Args)]
pub struct User {
    #[command(subcommand)]
    what: UserCommand,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
enum UserCommand {
    #[command(flatten)]
    Manage(Manage),
    #[command(flatten)]
    Access(Access),
    /// Reactivate suspended users and apps, or removed users with their conversations
    ///
    /// A person who has no way left to sign in gets a new password link.
    BringBack {
        /// The usernames. Without any, the command lists what is suspended and why
        handles: Vec<String>,
    },
    /// Confirm that the people who are waiting to claim these accounts are their owners
    Confirm {
        /// The usernames. Without any, the command lists who is waiting
        handles: Vec<String>,
        /// Confirm in advance that the email address of each unused account, such as an imported one, still belongs to
        /// its owner
        #[arg(long)]
        unused: bool,
        /// Treat them as new people instead, who get their own accounts
        #[arg(long, requires = "handles", conflicts_with = "unused")]
        new: bool,
        #[command(flatten)]
        confirmation: Confirmation,
    },
    /// Export a user's account, messages, files and reactions as a zip, including those in private conversations
    Export {
        /// The username
        handle: String,
        /// The file to write
        #[arg(value_parser = typed_path())]
        file: PathBuf,
    },
    /// Disable a user, and permanently delete their messages, files, reactions and profile
    Erase {
        /// The username
        handle: String,
        #[command(flatten)]
        confirmation: Confirmation,
    },
}

#[derive(Debug, Subcommand)]
enum Manage {
    /// Add a user, and print the link with which they choose a password
    Add {
        /// The username, such as ada. It cannot be changed later
        handle: String,
        /// Make the user an admin, who can manage users and tokens
        #[arg(long)]
        admin: bool,
        /// Create a bot account, which has no password. Give it a token with `lockstep token create`
        #[arg(long, conflicts_with = "email")]
        bot: bool,
        /// Claim a name that was used before sign-in was required. It need not follow the rules for usernames
        #[arg(long)]
        earlier: bool,
        /// The display name, in any script
        #[arg(long, value_name = "NAME")]
        display_name: Option<String>,
        /// The user's email address. It counts as verified, and the link is sent there
        #[arg(long, value_name = "ADDRESS")]
        email: Option<String>,
        /// Make the user a guest, who sees only the conversations that they are added to, and the people in them
        #[arg(long, conflicts_with_all = ["admin", "bot"])]
        guest: bool,
        #[command(flatten)]
        flags: GuestFlags,
    },
    /// List the users
    List,
    /// Revoke a user's access and role. Their messages are kept
    ///
    /// The command lists the secrets that the user knows, and the channels that lose their last member or their
    /// creator.
    Disable {
        /// The username
        handle: String,
    },
    /// Print a password reset link
    Reset {
        /// The username
        handle: String,
        /// Also send the link to the user's email address
        #[arg(long)]
        mail: bool,
        /// Secure a stolen account first
        ///
        /// This removes its password, two-factor authentication, passkeys, sessions, tokens, devices and email address.
        /// It also suspends the accounts, apps and webhooks that the account has created.
        #[arg(long, conflicts_with = "mail")]
        stolen: bool,
        /// The earliest date or time at which the account may have been stolen [default: 30 days ago]
        #[arg(long, value_name = "TIME", value_parser = super::audit::time, requires = "stolen")]
        since: Option<Timestamp>,
    },
    /// Reset a user's two-factor authentication, sign them out, and remove their alert devices
    ResetSecondFactor {
        /// The username
        handle: String,
    },
    /// Remove a user's passkeys, sign them out, and remove their alert devices
    ResetPasskeys {
        /// The username
        handle: String,
    },
    /// Change a user's display name or email address, or make the user an admin
    #[command(group(clap::ArgGroup::new("change").required(true)))]
    Change {
        /// The username
        handle: String,
        /// The display name, in any script. An empty value removes it
        #[arg(long, value_name = "NAME", group = "change")]
        display_name: Option<String>,
        /// The user's email address. It counts as verified. An empty value removes it
        #[arg(long, value_name = "ADDRESS", group = "change")]
        email: Option<String>,
        /// Whether the user is an admin, who can manage users and tokens
        #[arg(long, value_name = "BOOL", group = "change", action = clap::ArgAction::Set)]
        admin: Option<bool>,
    },
    /// Add a user to a private channel without being a member, for example after all members have left
    Admit {
        /// The username
        handle: String,
        /// The channel's title, or its generated name, as `user channels` shows them
        channel: String,
    },
    /// List the private channels, each with up to 20 of its active members
    Channels,
}

#[derive(Debug, Subcommand)]
enum Access {
    /// Make a user a guest, who sees only their own conversations, or change a guest's channels and expiry date
    Guest {
        /// The username
        handle: String,
        #[command(flatten)]
        flags: GuestFlags,
    },
    /// Make a guest a full member
    Member {
        /// The username
        handle: String,
    },
    /// Unblock a user, who regains access if the company's directory lists them as active
    Unblock {
        /// The username
        handle: String,
    },
}

pub fn user(arguments: &User) -> Result<ExitCode, CommandError> {
    let User { what, target } = arguments;
    let (answer, lines) = match what {
        UserCommand::Export { handle, file } => export_user(target, handle, file)?,
        UserCommand::Erase { handle, confirmation } => block_on(erase_user(target, handle, confirmation))?,
        UserCommand::BringBack { handles } => block_on(bring_back(target, handles))?,
        UserCommand::Confirm { handles, new: true, confirmation, .. } => {
            block_on(keep_apart(target, handles, confirmation))?
        }
        UserCommand::Confirm { handles, unused, .. } => block_on(confirm(target, handles, *unused))?,
        UserCommand::Manage(what) => manage(what, target)?,
        UserCommand::Access(what) => block_on(set_access(target, what))?,
    };
    print(target.json, &answer, lines);
    Ok(ExitCode::SUCCESS)
}

fn export_user(target: &Target, handle: &str, file: &Path) -> Result<Output, CommandError> {
    let user = target.user(handle)?;
    let (messages, files) = person::export::run(&target.config()?, &user, file)?;
    let line = format!("{}: {messages} messages and {files} files of {user}", file.display());
    Ok((json!({ "handle": user.as_str(), "messages": messages, "files": files }), vec![line]))
}

async fn erase_user(target: &Target, handle: &str, confirmation: &Confirmation) -> Result<Output, CommandError> {
    let operator = target.operator()?;
    let account = account(&operator, handle).await?;
    let user = &account.user;
    if *user == UserName::own_bot() {
        return Err(CommandError::new(format!(
            "{user} is not a person. Its messages are the admins' record of problems and changes"
        )));
    }

    // The count reads the whole store, and the erasure reports the number again.
    let config = target.config()?;
    if !confirmation.is_given() {
        let messages = counted(person::erase::count(&config, user).await?, "message");
        let loss = format!(
            "this erases {user} from {messages}. It deletes all their messages, files and reactions for good, also in \
             other people's conversations"
        );
        confirmation.require(&[loss]).await?;
    }

    let found = person::erase::run(&operator, &config, &account).await?;
    let messages = found.count();
    let forwards = Vec::from_iter(found.forwards.iter().map(ToString::to_string));
    if !forwards.is_empty() {
        complain(format_args!(
            "lockstep: these messages forward a text of {user}, and stay unless {user} wrote them. An admin can run `lockstep delete ID`: {}",
            forwards.join(" ")
        ));
    }

    let lines = vec![
        format!(
            "{user} is erased from {messages} messages. The username remains on the disabled account, and in the \
             audit log."
        ),
        "The data leave the disks within a day, or at once with `lockstep erase`. Backups keep them until they expire."
            .into(),
    ];
    Ok((json!({ "handle": user.as_str(), "messages": messages, "forwards": forwards }), lines))
}

fn manage(what: &Manage, target: &Target) -> Result<Output, CommandError> {
    let (name, address) = match what {
        Manage::Add { display_name, email, .. } | Manage::Change { display_name, email, .. } => {
            let email = email.as_deref().filter(|text| !text.trim().is_empty());
            (label(display_name.as_deref())?, email.map(names::email).transpose()?)
        }
        _ => (None, None),
    };
    block_on(async {
        let operator = &target.operator()?;
        match what {
            Manage::Add { guest: false, flags, .. } if !flags.is_empty() => {
                Err(CommandError::usage("--channels and --until need --guest"))
            }
            Manage::Add { handle, admin, earlier, bot, guest, flags, .. } => {
                let handle = handle.trim_start_matches('@');
                let user = if *earlier { UserName::new(handle) } else { UserName::handle(handle) }?;
                if *bot {
                    return add_bot(operator, user, *admin, name).await;
                }
                add_user(operator, user, *admin, guest.then(|| flags.access()).transpose()?, name, address).await
            }
            Manage::Reset { handle, stolen: true, since, .. } => {
                reset_stolen(operator, account(operator, handle).await?, *since).await
            }
            Manage::Reset { handle, mail, .. } => reset(operator, handle, *mail).await,
            Manage::Disable { handle, .. } => disable_user(operator, account(operator, handle).await?.user).await,
            Manage::ResetPasskeys { handle } => reset_passkeys(operator, active(operator, handle).await?).await,
            Manage::ResetSecondFactor { handle } => reset_factor(operator, active(operator, handle).await?).await,
            Manage::Change { handle, admin, email, .. } => {
                // A disabled user can lose the admin role, because the account may be enabled again.
                let user = if *admin == Some(false) {
                    account(operator, handle).await?.user
                } else {
                    active(operator, handle).await?
                };
                let change = admin.map_or(UserChange::DisplayName(name), UserChange::Admin).into();
                match email {
                    Some(_) => operator.write(set_email(&user, address)).await.map(drop)?,
                    None => operator.write(ChangeUser { user: user.clone(), change }).await.map(drop)?,
                }
                let links = email.as_ref().map_or("", |_| {
                    ". Links sent to an earlier email address no longer work; `lockstep user reset` makes a new \
                         one"
                });
                Ok((json!({ "handle": user.as_str() }), vec![format!("{user} was updated{links}")]))
            }
            Manage::Admit { handle, channel } => {
                let member = active(operator, handle).await?;
                let channel = private_channels::named(operator, channel).await?;
                operator.write(AddMemberAsOperator { channel: channel.clone(), member: member.clone() }).await?;
                let answer = json!({ "handle": member.as_str(), "channel": channel.as_str() });
                Ok((answer, vec![format!("{member} is a member of {}", current_name(operator, &channel).await)]))
            }
            Manage::Channels => {
                let all = private_channels::all(operator).await?;
                let answer = json!({ "channels": all.iter().map(private_channels::json).collect::<Vec<_>>() });
                Ok((answer, all.iter().map(private_channels::line).collect()))
            }
            Manage::List => {
                let profiles = all_profiles(operator).await?;
                let page = AccountPage { profiles, has_more: false };
                let list = UserList::from(&page);
                Ok((json!(list), list.users.iter().map(user_line).collect()))
            }
        }
    })
}

fn label(name: Option<&str>) -> Result<Option<Label>, CommandError> {
    Ok(name.map(str::trim).filter(|name| !name.is_empty()).map(Label::new).transpose()?)
}

async fn reset_factor(operator: &Operator, user: UserName) -> Result<Output, CommandError> {
    operator.write(ChangeFactor { user: user.clone(), change: FactorChange::Reset.into() }).await?;
    report_reset(operator, &user, "two-factor authentication").await
}

async fn reset_passkeys(operator: &Operator, user: UserName) -> Result<Output, CommandError> {
    operator.write(ChangePasskeys { user: user.clone(), change: PasskeyChange::Reset.into() }).await?;
    report_reset(operator, &user, "passkey").await
}

async fn report_reset(operator: &Operator, user: &UserName, removed: &str) -> Result<Output, CommandError> {
    let mut lines = vec![format!("{user} has no {removed} now, and is signed out")];

    if operator.read(ReadHasOnCall).await? {
        lines.push(format!("{user} cannot be paged until they add a device again"));
    }

    Ok((json!({ "handle": user.as_str() }), lines))
}

async fn set_access(target: &Target, what: &Access) -> Result<Output, CommandError> {
    let operator = target.operator()?;
    let (Access::Guest { handle, .. } | Access::Member { handle } | Access::Unblock { handle }) = what;
    let user = account(&operator, handle).await?.user;
    let (action, result): (Action, _) = match what {
        Access::Guest { flags, .. } => {
            return super::guests::make_guest(&operator, user, flags).await;
        }
        Access::Member { .. } => {
            let set = SetReach { user: user.clone(), change: ReachChange::Team.into() };
            (set.into(), "sees all public channels and all people")
        }
        Access::Unblock { .. } => (UnblockUser { user: user.clone() }.into(), "follows the company's directory again"),
    };
    operator.write(action).await?;
    Ok((json!({ "handle": user.as_str() }), vec![format!("{user} {result}")]))
}

fn user_line(user: &UserJson<'_>) -> String {
    let mut facts = Vec::from_iter(user.admin.then_some("admin"));
    facts.extend((user.attributes.reach == Some(ReachJson::Guest)).then_some("guest"));
    if user.disabled {
        facts.push("disabled");
    } else if matches!(user.attributes.kind, Some(KindJson::Bot)) {
        facts.push("bot");
    } else if !user.has_password {
        facts.push("has no password yet");
    }

    let mut parts = vec![moment(user.added_at), safe(user.handle), safe_or_empty(user.display_name), facts.join(", ")];
    parts.extend(user.attributes.ends_at.map(|at| format!("until {}", moment(at))));
    parts.extend(user.seen_at.map(|at| format!("(last seen {})", moment(at))));
    join_non_empty(parts, "  ")
}
