//! The oracle's answers to queries, at any log index (S2).

use super::{Oracle, Posted};
use crate::access::value_at;
use lockstep_chat::{
    Channel, ChannelName, ChannelPage, Conversation, Found, ListedConversation, Message, Notes, Page, Proof, Query,
    ReadChannel, ReadChannels, ReadFile, ReadFilePart, ReadHistory, ReadInbox, ReadJoined, ReadMembers, ReadMessage,
    ReadReplies, ReadSearch, ReadStars, ReadStarsOf, ReadSummary, ReadWithoutHiddenReplies, Refusal, Term, UserName,
};
use lockstep_protocol::ids::Index;
use lockstep_protocol::operation::OperationError;
use lockstep_protocol::page::Messages;

/// Whether the caller of a query may see a channel.
type Sees<'a> = &'a dyn Fn(&ChannelName) -> bool;

/// Whether a message matches all search terms. The simulator's texts are plain words with single spaces.
fn has_all(message: &Message, terms: &[Term]) -> bool {
    let text = format!(" {}", message.text.as_str());
    let has = |term: &Term| match term {
        Term::Words(words) => text.contains(&format!(" {words}")),
        Term::From(user) => message.user == *user,
        Term::In(channel) => message.channel == *channel,
        Term::Without(_)
        | Term::HasFile
        | Term::HasLink
        | Term::HasStar
        | Term::InThread
        | Term::Saved
        | Term::ToMe
        | Term::Loose(_)
        | Term::AnyOf(_)
        | Term::Among(_) => unreachable!("the simulator does not draw these terms"),
    };
    text.len() > 1 && terms.iter().all(has)
}

fn channel_of_term(term: &Term) -> Option<&ChannelName> {
    if let Term::In(channel) = term { Some(channel) } else { None }
}

impl Oracle {
    /// The expected result of the query in the state after `at`, with the same errors as the store.
    pub fn query(&self, query: &Query, at: Index) -> Result<Found, OperationError> {
        let (caller, query) = query.split();
        let is_known = caller.is_some_and(|caller| match caller.proof {
            Proof::Operator => true,
            Proof::Gateway => self.access.has_account(&caller.user, at),
            Proof::Claimed | Proof::Token(_) | Proof::Signed(_) => false,
        });
        if self.access.has_accounts(at) && !is_known {
            return Err(Refusal::Unauthenticated.into());
        }
        if let (Query::File(ReadFile { id }) | Query::FilePart(ReadFilePart { id, .. }), Some(caller)) = (query, caller)
            && self.access.has_accounts(at)
            && self.uploads.is_foreign_draft(*id, &caller.user, at)
        {
            return Err(Refusal::FileNotFound(*id).into());
        }
        let is_member = |channel: &_| caller.is_some_and(|caller| self.access.sees(channel, &caller.user, at));
        self.answer(query, &|channel| !channel.is_generated() || is_member(channel), at)
    }

    /// Like `query`, but without access checks. A gateway filters for each user itself.
    pub fn query_all(&self, query: &Query, at: Index) -> Result<Found, OperationError> {
        self.answer(query, &|_| true, at)
    }

    fn answer(&self, query: &Query, sees: Sees<'_>, at: Index) -> Result<Found, OperationError> {
        let is_seen = |posted: &Posted| posted.is_there(at) && sees(&posted.message.channel);
        let visible = |name| self.visible_channel(name, sees, at);
        let message =
            |id| self.messages.get(&id).filter(|posted| is_seen(posted)).ok_or(OperationError::MessageNotFound { id });
        let file = |id, offset| self.uploads.find(id, offset, at, sees).ok_or(Refusal::FileNotFound(id));
        match query {
            Query::History(ReadHistory { channel, page }) => Ok(self.page(visible(channel)?, *page, at, |_| true)),
            Query::WithoutHiddenReplies(ReadWithoutHiddenReplies { channel, page }) => {
                Ok(self.page(visible(channel)?, *page, at, Posted::is_shown_in_channel))
            }
            Query::Replies(ReadReplies { id, page }) => {
                let channel = &message(*id)?.message.channel;
                Ok(self
                    .page(visible(channel)?, *page, at, |posted| posted.thread.is_some_and(|(first, _)| first == *id)))
            }
            Query::Stars(ReadStars { channel, user, page }) => {
                Ok(self.page(visible(channel)?, *page, at, |posted| match user {
                    Some(user) => posted.is_starred_by(user, at),
                    None => posted.stars.keys().any(|user| posted.is_starred_by(user, at)),
                }))
            }
            Query::Search(ReadSearch { terms, page }) => {
                terms.iter().filter_map(channel_of_term).try_for_each(|channel| visible(channel).map(drop))?;
                Ok(self.page_of_all(*page, at, |posted| is_seen(posted) && has_all(&posted.at(at), terms)))
            }
            Query::StarsOf(ReadStarsOf { user, page }) => {
                Ok(self.page_of_all(*page, at, |posted| posted.is_starred_by(user, at) && is_seen(posted)))
            }
            Query::Message(ReadMessage { id }) => {
                message(*id).map(|posted| Self::noted(Found::Message(posted.at(at)), [posted], at))
            }
            Query::File(ReadFile { id }) => Ok(file(*id, None)?),
            Query::FilePart(ReadFilePart { id, offset }) => Ok(file(*id, Some(*offset))?),
            Query::Channels(ReadChannels { limit, after }) => Ok(self.list(*limit, after.as_ref(), at)),
            Query::Channel(ReadChannel { channel }) => Ok(self.access.described(visible(channel)?, at).into()),
            Query::By(_, query) => self.answer(query, sees, at),
            Query::Members(ReadMembers { channel, .. }) => {
                visible(channel)?;
                Ok(Found::Members { members: self.access.members(channel, at), has_more: false })
            }
            Query::Joined(ReadJoined { user }) => Ok(self.joined(user, at)),
            Query::Summary(ReadSummary { user }) => Ok(self.summary(user, at).into()),
            Query::Inbox(read) => Ok(self.inbox(read, at)),
            lockstep_chat::unsimulated_reads!() => Err(OperationError::UpgradeUnfinished),
        }
    }

    fn joined(&self, user: &UserName, at: Index) -> Found {
        let joined = self.access.joined(user, at).filter(|channel| self.has_channel(channel, at));
        Vec::from_iter(joined.filter_map(|channel| self.conversation(user, channel, at))).into()
    }

    fn inbox(&self, ReadInbox { user, reasons, limit, before }: &ReadInbox, at: Index) -> Found {
        let items = self.items(user, at).filter(|item| reasons.is_empty() || reasons.contains(&item.reason));
        let items = Vec::from_iter(items.filter(|item| before.is_none_or(|before| item.id < before)));
        let page = Page { limit: *limit, before: *before, after: None, ascending: false };
        let page = self.page_of_all(page, at, |posted| items.iter().any(|item| item.id == posted.message.id));
        Found::Inbox(page.into(), items.iter().take(*limit as usize).map(|item| (item.id, item.reason)).collect())
    }

    fn page_of_all(&self, page: Page, at: Index, wanted: impl Fn(&Posted) -> bool) -> Found {
        let (found, has_more) = self.chosen(page, at, wanted);
        let messages = found.iter().map(|posted| posted.at(at)).collect();
        Self::noted(Found::MessagesAcrossChannels { messages, has_more }, found, at)
    }

    fn conversation(&self, user: &UserName, name: &ChannelName, at: Index) -> Option<ListedConversation> {
        let posted = || self.messages.values().filter(|posted| posted.message.channel == *name && posted.is_there(at));
        let shown = posted().filter(|posted| posted.is_shown_in_channel());
        let read = value_at(self.reads_of(user, name), at).copied();
        let unread = posted().filter(|posted| read.is_none_or(|read| posted.message.id > read));
        let mentions = unread.filter(|posted| {
            let inboxes = &self.inboxes;
            inboxes.is_named_by_post(user, posted, at)
                && !inboxes.is_seen_in_thread(user, posted, at)
                && !posted.is_deleted(at)
        });
        let conversation = Conversation {
            channel: self.channels.get(name)?.channel.clone(),
            details: self.access.details(name, at),
            members: if name.is_direct() { self.access.members(name, at) } else { Vec::new() },
            newest: shown.map(|posted| posted.message.id).max(),
            read,
            mentions: u32::try_from(mentions.count()).ok()?,
        };
        Some(ListedConversation { conversation, attributes: self.access.attributes(name, at) })
    }

    fn noted<'a>(found: Found, messages: impl IntoIterator<Item = &'a Posted>, at: Index) -> Found {
        let notes = messages.into_iter().map(|posted| (posted.message.id, posted.notes_at(at)));
        let notes: Notes = notes.filter(|(_, notes)| !notes.is_empty()).collect();
        if notes.is_empty() { found } else { Found::WithNotes(Box::new(found), notes) }
    }

    fn visible_channel(&self, name: &ChannelName, sees: Sees<'_>, at: Index) -> Result<&Channel, OperationError> {
        let known = self.channels.get(name).filter(|known| known.is_there(at) && sees(name));
        known.map(|known| &known.channel).ok_or_else(|| Refusal::ChannelNotFound(name.clone()).into())
    }

    fn list(&self, limit: u32, after: Option<&ChannelName>, at: Index) -> Found {
        let there = self.channels.values().filter(|known| known.is_there(at) && !known.channel.name.is_generated());
        let there = there.map(|known| &known.channel);
        let mut wanted = there.filter(|channel| after.is_none_or(|after| channel.name > *after));
        let channels = wanted.by_ref().take(limit as usize).map(|channel| self.access.described(channel, at)).collect();
        ChannelPage { channels, has_more: wanted.next().is_some() }.into()
    }

    fn page(&self, channel: &Channel, page: Page, at: Index, wanted: impl Fn(&Posted) -> bool) -> Found {
        let channel = &channel.name;
        let (found, has_more) = self.chosen(page, at, |posted| posted.message.channel == *channel && wanted(posted));
        let messages: Vec<_> = found.iter().map(|posted| posted.at(at)).collect();
        let page = Found::Messages { messages: Messages::of(channel.clone(), &messages), has_more };
        Self::noted(page, found, at)
    }

    /// The messages of a page, and whether there are more.
    fn chosen(&self, page: Page, at: Index, wanted: impl Fn(&Posted) -> bool) -> (Vec<&Posted>, bool) {
        let in_page = |posted: &&Posted| {
            posted.is_there(at)
                && page.before.is_none_or(|before| posted.message.id < before)
                && page.after.is_none_or(|after| posted.message.id > after)
                && wanted(posted)
        };
        let limit = page.limit as usize;
        let mut found: Vec<&Posted> = if page.ascending {
            self.messages.values().filter(in_page).take(limit + 1).collect()
        } else {
            self.messages.values().rev().filter(in_page).take(limit + 1).collect()
        };
        let has_more = found.len() > limit;
        found.truncate(limit);
        (found, has_more)
    }
}
