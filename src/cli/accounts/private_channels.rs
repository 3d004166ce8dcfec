//! The private channels, as operators see them: titles and members, never messages.
//!
//! If a name matches both a public channel and an older private one, a command refuses and offers both exact names. A
//! younger private channel causes only a warning, because any member can choose a title.

use crate::cli::common::CommandError;
use crate::cli::common::operator::Operator;
use crate::cli::common::terminal::safe;
use lockstep_chat::{
    By, ChannelName, Conversation, Details, Label, Namesakes, ReadChannel, ReadChannelKey, ReadNamesakes,
    ReadPrivateChannels, UserName,
};
use lockstep_console::output::complain;
use lockstep_gateway::service::operator::caller;
use lockstep_parse::names;
use serde_json::{Value, json};

/// All private channels, each with its first members who are not disabled.
pub async fn all(operator: &Operator) -> Result<Vec<Conversation>, CommandError> {
    let mut all: Vec<Conversation> = Vec::new();
    loop {
        let after = all.last().map(|last| last.channel.name.clone());
        let page = operator.read(ReadPrivateChannels { after }).await?;
        if page.is_empty() {
            return Ok(all);
        }
        all.extend(page.into_iter().map(|listed| listed.conversation));
    }
}

fn title(listed: &Conversation) -> &str {
    listed.details.title.as_ref().map_or("", Label::as_str)
}

pub fn json(listed: &Conversation) -> Value {
    json!({
        "name": listed.channel.name.as_str(),
        "title": title(listed),
        "created_by": listed.channel.created_by.as_str(),
        "active_members": listed.members.iter().map(UserName::as_str).collect::<Vec<_>>(),
    })
}

pub fn line(listed: &Conversation) -> String {
    Candidate::from(listed).line()
}

/// A channel that an operator may mean, from the running cluster or from a copy of its store.
pub struct Candidate<'a> {
    pub name: &'a ChannelName,
    pub details: &'a Details,
    pub members: &'a [UserName],
}

impl<'a> From<&'a Conversation> for Candidate<'a> {
    fn from(listed: &'a Conversation) -> Self {
        Self { name: &listed.channel.name, details: &listed.details, members: &listed.members }
    }
}

impl Candidate<'_> {
    fn line(&self) -> String {
        let members: Vec<_> = self.members.iter().map(|member| format!("@{member}")).collect();
        let members = if members.is_empty() { "no active member".to_owned() } else { members.join(" ") };
        format!("{}  {}  {members}", self.name, safe(self.details.title.as_ref().map_or("", Label::as_str)))
    }
}

/// The channel of the running cluster that an operator means. See [`choose`].
pub async fn find(operator: &Operator, typed: &str) -> Result<Option<ChannelName>, CommandError> {
    let key = match name_in(typed) {
        Some(name) if name.is_generated() => return Ok(Some(name)),
        Some(name) => Some(operator.read(ReadChannelKey { name }).await?.key),
        None => None,
    };
    let all = all(operator).await?;
    let named = match key {
        Some(key) if all.iter().any(|private| private.channel.name == key) => Some(key),
        Some(key) => operator.try_read(ReadChannel { channel: key.clone() }).await?.map(|_| key),
        None => None,
    };
    if let Some(read) = namesakes_of(typed) {
        let namesakes = operator.service().read_or_empty(By { caller: caller(), read }).await?;
        refuse_ambiguous(typed, &namesakes, all.iter().map(Candidate::from))?;
    }
    choose(typed, named, all.iter().map(Candidate::from))
}

/// The read for [`refuse_ambiguous`]. `None` if the typed text has only one meaning.
pub fn namesakes_of(typed: &str) -> Option<ReadNamesakes> {
    if typed.trim().starts_with('#') { None } else { name_in(typed).map(|name| ReadNamesakes { name }) }
}

/// Refuses the name of a public channel that also fits an older private one among those that are `known`.
pub fn refuse_ambiguous<'a>(
    typed: &str,
    namesakes: &Namesakes,
    known: impl Iterator<Item = Candidate<'a>>,
) -> Result<(), CommandError> {
    let lines = Vec::from_iter(known.filter(|one| namesakes.visible.contains(one.name)).map(|one| one.line()));
    if lines.is_empty() {
        return Ok(());
    }

    let name = safe(typed.trim());
    Err(CommandError::new(format!(
        "{name} matches both a public and a private channel. Write '#{name}' with the quotes for the public one, or \
         give the generated name of the private one:\n{}",
        lines.join("\n")
    )))
}

/// The typed text as the name of a channel, if it has that form.
pub fn name_in(typed: &str) -> Option<ChannelName> {
    names::channel(typed.trim().trim_start_matches('#')).ok()
}

/// Chooses between the existing channel that is `named` so, and the private channels with the typed title. A name
/// wins over a title, and a text with `#` is never a title. Refuses if several titles fit.
pub fn choose<'a>(
    typed: &str,
    named: Option<ChannelName>,
    known: impl Iterator<Item = Candidate<'a>>,
) -> Result<Option<ChannelName>, CommandError> {
    if typed.trim().starts_with('#') || named.as_ref().is_some_and(ChannelName::is_generated) {
        return Ok(named);
    }
    let wanted = typed.trim().to_lowercase();
    let has_title =
        |one: &Candidate<'_>| one.details.title.as_ref().is_some_and(|title| title.as_str().to_lowercase() == wanted);
    let titled: Vec<_> = known.filter(|one| one.name.is_generated() && has_title(one)).collect();
    let lines = titled.iter().map(Candidate::line).collect::<Vec<_>>().join("\n");
    match (named, &titled[..]) {
        (named, []) => Ok(named),
        (None, [one]) => {
            complain(format_args!(
                "lockstep: no public channel has this name, so this means the private one:\n{lines}"
            ));
            Ok(Some(one.name.clone()))
        }
        (None, _) => Err(CommandError::new(format!(
            "several private channels have this title; give the generated name of one:\n{lines}"
        ))),
        // Any member can choose a title, so a younger title must not stop a script that names a public channel.
        (Some(public), _) => {
            complain(format_args!(
                "lockstep: this means the public channel {public}. Write '#{public}' with the quotes to say so. For a \
                 private channel with this title, give its generated name:\n{lines}"
            ));
            Ok(Some(public))
        }
    }
}

/// Like `find`, for a channel that must exist.
pub async fn named(operator: &Operator, typed: &str) -> Result<ChannelName, CommandError> {
    find(operator, typed).await?.ok_or_else(|| missing(typed))
}

pub fn missing(typed: &str) -> CommandError {
    CommandError::new(format!(
        "there is no channel {}; `lockstep channels` lists the public ones and creates one with --create, and \
         `lockstep user channels` lists the private ones",
        safe(typed)
    ))
}

/// The channels that need attention because this user is disabled, each with the reason.
pub fn left_behind<'a>(before: &'a [Conversation], user: &UserName) -> Vec<(&'a Conversation, &'static str)> {
    let reason = |listed: &Conversation| match &listed.members[..] {
        [last] if last == user => Some("has lost its last member; `lockstep user admit` adds one"),
        [] => None,
        _ => (listed.channel.created_by == *user)
            .then_some("has lost its creator; only an admin who is a member can remove others"),
    };
    before.iter().filter_map(|listed| Some((listed, reason(listed)?))).collect()
}

pub fn warning(listed: &Conversation, reason: &str) -> String {
    format!("the private channel {} ({}) {reason}", safe(title(listed)), listed.channel.name)
}

/// For a channel that exists. The operator reads only public ones.
pub async fn is_private(operator: &Operator, key: &ChannelName) -> Result<bool, CommandError> {
    Ok(key.is_generated() || operator.try_read(ReadChannel { channel: key.clone() }).await?.is_none())
}
