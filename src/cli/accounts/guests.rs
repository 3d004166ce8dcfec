//! `lockstep user guest`, and the flags that it shares with `lockstep user add --guest`.

use super::leavers::secret_lines;
use super::private_channels;
use super::target::Output;
use crate::cli::common::CommandError;
use crate::cli::common::channel_names::current_name;
use crate::cli::common::confirmation::announce;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::counted;
use clap::Args;
use jiff::tz::TimeZone;
use lockstep_actors::wall_clock::now;
use lockstep_api::v1::guests::end_of_access;
use lockstep_api::v1::leavers::Removal;
use lockstep_chat::{
    FindUsers, GUEST_CHANNELS_MAX, GuestAccess, Reach, ReachChange, ReadLeaving, ReadPersonFacts, SetReach, UserFilter,
    UserName, Window,
};
use lockstep_gateway::json::instant;
use lockstep_parse::{days, names};
use serde_json::json;

#[derive(Debug, Args)]
pub struct GuestFlags {
    /// The complete list of the guest's public channels. For a private one, use `lockstep user admit`
    /// [default: unchanged]
    #[arg(long, value_name = "CHANNEL", value_delimiter = ',')]
    channels: Option<Vec<String>>,
    /// When the guest's access expires: the last day in UTC, a time, or `never` [default: unchanged, initially never]
    #[arg(long, value_name = "DAY")]
    until: Option<String>,
}

impl GuestFlags {
    pub fn is_empty(&self) -> bool {
        self.channels.is_none() && self.until.is_none()
    }

    pub fn access(&self) -> Result<GuestAccess, CommandError> {
        let names = self.channels.as_ref().map(|all| all.iter().filter(|name| !name.is_empty()));
        let channels: Option<Vec<_>> = names.map(|all| all.map(|name| names::channel(name)).collect()).transpose()?;
        if channels.as_ref().is_some_and(|all| all.len() > GUEST_CHANNELS_MAX) {
            return Err(CommandError::usage(format!(
                "--channels has {GUEST_CHANNELS_MAX} channels at most; leave some out"
            )));
        }
        let end = |typed: &str| {
            let text =
                days::parse(typed, &TimeZone::UTC, now()).map_or_else(|| typed.to_owned(), |day| instant(day.end));
            end_of_access(&text)
                .map_err(|_| CommandError::usage("--until must be a day that has not passed, such as 2030-04-30"))
        };
        Ok(GuestAccess {
            channels,
            ends_at: self.until.as_deref().filter(|typed| *typed != "never").map(end).transpose()?,
        })
    }
}

/// The flags name only public channels, and nobody can join a private one again by themselves.
async fn lost_channels(
    operator: &Operator,
    user: &UserName,
    access: &GuestAccess,
) -> Result<Option<String>, CommandError> {
    if access.channels.is_none() {
        return Ok(None);
    }

    let all = private_channels::all(operator).await?;
    let left = all.iter().filter(|listed| listed.members.contains(user));
    let names = Vec::from_iter(left.map(|listed| listed.channel.name.as_str()));
    let count = counted(names.len(), "private channel");
    Ok((!names.is_empty())
        .then(|| format!("{user} leaves at least {count}, which `lockstep user admit` undoes: {}", names.join(", "))))
}

pub async fn make_guest(operator: &Operator, user: UserName, flags: &GuestFlags) -> Result<Output, CommandError> {
    let mut access = flags.access()?;
    let window = Window { skip: 0, limit: 1 };
    let find =
        FindUsers { words: None, names: Some(vec![user.clone()]), filter: UserFilter::All, channel: None, window };
    let present = operator.read(find).await?.found.pop().map(|found| found.profile.attributes).unwrap_or_default();
    if flags.until.is_none() {
        access.ends_at = present.ends_at;
    }

    // An admin is taken to know the older secrets, so this read comes before the end of the role.
    let leaving = operator.read(ReadLeaving { user: user.clone() }).await?;
    if present.reach != Some(Reach::Guest) {
        let mut effects = Vec::from_iter(lost_channels(operator, &user, &access).await?);
        if leaving.is_admin {
            effects.push(format!("{user} loses the admin's role"));
        }
        if leaving.ends_join_link {
            effects.push("this revokes the team's join link".to_owned());
        }
        announce(&effects);
    }

    let end = access.ends_at.map_or_else(|| "without an end".to_owned(), |at| format!("until {}", instant(at)));
    let secrets = Removal::from(&*leaving).secrets;
    operator.write(SetReach { user: user.clone(), change: ReachChange::Guest(access).into() }).await?;
    let facts = operator.read(ReadPersonFacts { users: vec![user.clone()] }).await?.pop();
    let mut channels = Vec::new();
    for key in facts.iter().flat_map(|facts| &facts.channels) {
        channels.push(format!("#{}", current_name(operator, key).await));
    }
    channels.extend(
        facts.map(|facts| facts.hidden_channels).filter(|count| *count > 0).map(|count| format!("{count} private")),
    );
    let channels = if channels.is_empty() { "none".to_owned() } else { channels.join(", ") };

    let mut lines = vec![format!("{user} is a guest {end}. Channels: {channels}")];
    lines.extend(secret_lines(operator, &user, &secrets).await);
    Ok((json!({ "handle": user.as_str(), "secrets": secrets }), lines))
}
