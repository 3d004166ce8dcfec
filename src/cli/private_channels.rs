//! The private channels, as operators see them: titles and members, never messages.

use super::Failure;
use super::accounts::try_read;
use super::operator::Operator;
use super::terminal::safe;
use lockstep_api::parse::names;
use lockstep_protocol::operation::{
    ChannelName, Conversation, Found, Label, Query, ReadChannel, ReadPrivateChannels, UserName,
};
use serde_json::{Value, json};

/// All private channels, each with its first members who are not disabled. `None` before cluster version 10.
pub(super) async fn all(operator: &Operator) -> Result<Option<Vec<Conversation>>, Failure> {
    let mut all: Vec<Conversation> = Vec::new();
    loop {
        let after = all.last().map(|last| last.channel.name.clone());
        match try_read(operator, Query::PrivateChannels(ReadPrivateChannels { after })).await? {
            Some(Found::Conversations(page)) if !page.is_empty() => all.extend(page),
            found => return Ok(found.map(|_| all)),
        }
    }
}

fn title(listed: &Conversation) -> &str {
    listed.details.title.as_ref().map_or("", Label::as_str)
}

pub(super) fn json(listed: &Conversation) -> Value {
    json!({
        "name": listed.channel.name.as_str(),
        "title": title(listed),
        "created_by": listed.channel.created_by.as_str(),
        "active_members": listed.members.iter().map(UserName::as_str).collect::<Vec<_>>(),
    })
}

pub(super) fn line(listed: &Conversation) -> String {
    let members: Vec<_> = listed.members.iter().map(|member| format!("@{member}")).collect();
    let members = if members.is_empty() { "no active member".to_owned() } else { members.join(" ") };
    format!("{}  {}  {members}", listed.channel.name, safe(title(listed)))
}

/// The channel that an operator means: a generated name, a public channel, or else the title of one private channel.
pub(super) async fn find(operator: &Operator, typed: &str) -> Result<Option<ChannelName>, Failure> {
    let bare = typed.trim().trim_start_matches('#');
    if let Ok(name) = names::channel(bare) {
        if name.is_private() {
            return Ok(Some(name));
        }
        if try_read(operator, Query::Channel(ReadChannel { channel: name.clone() })).await?.is_some() {
            return Ok(Some(name));
        }
    }
    let mut titled = all(operator).await?.unwrap_or_default();
    titled.retain(|listed| title(listed).to_lowercase() == bare.to_lowercase());
    if titled.len() > 1 {
        let lines: Vec<_> = titled.iter().map(line).collect();
        let said = "several private channels have this title; give the generated name of one";
        return Err(Failure::new(format!("{said}:\n{}", lines.join("\n"))));
    }
    Ok(titled.pop().map(|one| one.channel.name))
}

/// Like `find`, for a channel that must exist.
pub(super) async fn named(operator: &Operator, typed: &str) -> Result<ChannelName, Failure> {
    let lists = "`lockstep channels` lists the public ones, and `lockstep user channels` the private ones";
    find(operator, typed).await?.ok_or_else(|| Failure::new(format!("there is no channel {}; {lists}", safe(typed))))
}

/// The channels that need attention because this user is disabled, each with the reason.
pub(super) fn left_behind<'a>(before: &'a [Conversation], user: &UserName) -> Vec<(&'a Conversation, &'static str)> {
    let reason = |listed: &Conversation| match &listed.members[..] {
        [last] if last == user => Some("has lost its last member; `lockstep user admit` adds one"),
        [] => None,
        _ => (listed.channel.created_by == *user)
            .then_some("has lost its creator; only an admin who is a member can remove others"),
    };
    before.iter().filter_map(|listed| Some((listed, reason(listed)?))).collect()
}

pub(super) fn warning(listed: &Conversation, reason: &str) -> String {
    format!("the private channel {} ({}) {reason}", safe(title(listed)), listed.channel.name)
}
