//! Finds the channel of a post that names it by id, name or title.
//!
//! Any user can create a public channel, or a private one with any title, and add a bot's user to it. So the first post
//! binds the name to its channel, and later posts go there or fail. If the first choice would be a guess, the post is
//! refused.
//!
//! If several channels fit a caller's first post, the first matching rule decides:
//!
//! 1. If the caller created one private channel among them, that one, unless the public one is older.
//! 2. The public channel, if it is older than all private ones.
//! 3. A refusal, if the channels have different creators, or the public one was renamed or restored.
//! 4. The oldest private channel in which the caller has written recently (four are searched).
//! 5. The public channel if the name begins with `#`, and otherwise a refusal.
//!
//! A channel's age counts from when it got the name or was restored. A text such as `CUSTOMERS` counts as an id, so
//! such a title needs `#`. The cluster remembers 10,000 names for each caller. A token with the scope `post` reaches a
//! private channel only by its id.

use super::refused::SlackError;
use super::request::{SlackRequest, channel};
use lockstep_chat::{
    BindName, By, Caller, Channel, ChannelName, JoinedFilter, Page, Proof, ReadBinding, ReadChannel, ReadJoinedPage,
    ReadSearch, Term, TypedName, slack,
};
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeSet;

/// How many channels of one title are searched for a message of the caller. Other users control their number.
const SEARCHED_MAX: usize = 4;

/// A channel that has the wanted name or title.
pub struct Named {
    channel: Channel,
    /// When it got that name.
    since: Timestamp,
}

fn ambiguous() -> SlackError {
    SlackError::because("invalid_arguments", "several of your channels have this name; send the id of the channel")
}

impl SlackRequest<'_> {
    /// The caller's private channels with this title, in upper or lower case, oldest first. A title may begin with `#`.
    pub async fn titled(&self, proof: Proof, title: &str) -> Result<Vec<Named>, SlackError> {
        if proof == Proof::Claimed {
            return Ok(Vec::new());
        }
        let mut titled = Vec::new();
        for title in [title.to_lowercase(), format!("#{}", title.to_lowercase())] {
            let user = self.me.clone();
            let filter = JoinedFilter::Titled(title.into());
            let read = ReadJoinedPage { user: user.clone(), filter, after: None, limit: u32::MAX };
            titled.extend(self.api.service.read(By { caller: Caller { user, proof }, read }).await?);
        }
        let named = titled.into_iter().map(|one| {
            let channel = one.conversation.channel;
            Named { since: one.attributes.named_at.unwrap_or(channel.created_at), channel }
        });
        let mut titled: Vec<_> = named.collect();
        titled.sort_by_key(|one| one.since);
        Ok(titled)
    }

    /// The channel for a post. `to` is an id, a name, or the title of one of the caller's private channels.
    pub async fn destination(&self, to: &str) -> Result<ChannelName, SlackError> {
        let to = to.trim();
        if slack::channel_of(to).is_some() || self.caller.proof == Proof::Claimed {
            return channel(to);
        }
        let name = TypedName::new(to.strip_prefix('#').unwrap_or(to));
        if let Some(bound) = self.binding(to, name).await? {
            return Ok(bound);
        }

        self.write_with_key(None, BindName { name, channel: self.first_choice(to).await? }).await?;
        // A simultaneous request may have bound the name first.
        self.binding(to, name).await?.ok_or_else(ambiguous)
    }

    /// The channel to which this name has led the caller before.
    async fn binding(&self, to: &str, name: TypedName) -> Result<Option<ChannelName>, SlackError> {
        // The first read checks the token. Only a valid token that may not read gets the help of `Proof::Gateway`.
        let bound = match self.read_with(self.caller.proof, ReadBinding { name }).await {
            Err(refused) if refused.code == "missing_scope" => {
                self.read_with(Proof::Gateway, ReadBinding { name }).await?
            }
            bound => return bound,
        };
        if bound.as_ref().is_none_or(|bound| !bound.is_generated()) {
            return Ok(bound);
        }
        // Such a token reaches a private channel only by its id, and must not learn its title.
        self.read_with(Proof::Gateway, ReadChannel { channel: channel(to)? }).await?;
        Err(ambiguous())
    }

    /// The channel for a name that the caller has not used yet.
    async fn first_choice(&self, to: &str) -> Result<ChannelName, SlackError> {
        let named = channel(to);
        let title = to.strip_prefix('#').unwrap_or(to);
        let (titled, may_read) = match self.titled(self.caller.proof, title).await {
            Err(refused) if refused.code == "missing_scope" => (self.titled(Proof::Gateway, title).await?, false),
            titled => (titled?, true),
        };
        let public = match &named {
            Ok(name) if !titled.is_empty() => self.find_channel(name.clone()).await?,
            Ok(_) | Err(_) => None,
        };
        if titled.is_empty() || (public.is_none() && !may_read) {
            return named;
        }
        let chosen = self.choose(&titled, public.as_ref(), to.starts_with('#')).await?;
        if chosen.name.is_generated() && !may_read { Err(ambiguous()) } else { Ok(chosen.name.clone()) }
    }

    async fn find_channel(&self, name: ChannelName) -> Result<Option<Named>, SlackError> {
        let found = match self.read_with(Proof::Gateway, ReadChannel { channel: name.clone() }).await {
            Err(refused) if refused.code == "channel_not_found" => return Ok(None),
            found => found?,
        };
        let since = self.api.service.key_of(&name).await?.since.unwrap_or_default().max(found.channel.created_at);
        Ok(Some(Named { since, channel: found.channel }))
    }

    /// Chooses among channels of one name. A private channel counts only if it has had the name longer than the public
    /// one. The caller's own one wins. Otherwise all must have one creator, because anybody can make a bot write in
    /// theirs. The post then goes where the caller has written before, or else to the public channel if it says `#name`.
    async fn choose<'c>(
        &self,
        titled: &'c [Named],
        public: Option<&'c Named>,
        has_hash: bool,
    ) -> Result<&'c Channel, SlackError> {
        let is_older = |private: &&Named| public.is_none_or(|public| private.since < public.since);
        let own: Vec<_> = titled.iter().filter(|private| private.channel.created_by == self.me).collect();
        match (titled, &own[..]) {
            ([only], _) if public.is_none() => return Ok(&only.channel),
            (_, [own]) if is_older(own) => return Ok(&own.channel),
            (_, [_, ..]) => return Err(ambiguous()),
            (_, []) => {}
        }
        let older = Vec::from_iter(titled.iter().filter(is_older).map(|private| &private.channel));
        // Anybody can restore a public channel, and it then names its first creator.
        let of_public = public.map(|it| (it.since == it.channel.created_at).then_some(&it.channel.created_by));
        let creators = BTreeSet::from_iter(older.iter().map(|private| Some(&private.created_by)).chain(of_public));
        if creators.len() > 1 || older.len() > SEARCHED_MAX {
            return Err(ambiguous());
        }
        let may_be_public = has_hash || older.is_empty();
        for private in older {
            if self.has_written_in(&private.name).await? {
                return Ok(private);
            }
        }
        match public {
            Some(public) if may_be_public => Ok(&public.channel),
            Some(_) | None => Err(ambiguous()),
        }
    }

    /// Fails if one page of the search does not tell.
    async fn has_written_in(&self, channel: &ChannelName) -> Result<bool, SlackError> {
        let terms = vec![Term::From(self.me.clone()), Term::In(channel.clone())];
        let page = Page { limit: 1, before: None, after: None, ascending: false };
        let found = self.read_with(Proof::Gateway, ReadSearch { terms, page }).await?;
        if found.messages.is_empty() && found.has_more { Err(ambiguous()) } else { Ok(!found.messages.is_empty()) }
    }
}
