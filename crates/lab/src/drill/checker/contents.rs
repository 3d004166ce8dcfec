//! Checks the contents of answers. Each message must be a real post, with one id and the right channel and author. The
//! ids give the order of the posts.
//!
//! `order.rs` checks timing and missing messages.

use super::super::history::{Answer, Channel, Client, ClientRequest, End, Flag, Id, Operation, Post, Shown};
use super::Verdict;
use super::violation::{Broken, Violation, id_text, post_name};
use std::collections::{BTreeMap, BTreeSet};

/// A post that took effect: an answer showed or acknowledged it.
#[derive(Clone, Copy, Debug)]
pub struct Posted {
    pub id: Id,
    pub post: Post,
    /// The call that posted it.
    pub call: usize,
}

/// All posts that took effect.
#[derive(Debug, Default)]
pub struct Posts {
    /// Sorted by id.
    pub all: Vec<Posted>,
    /// For each channel, indexes into `all`, sorted by id.
    pub of_channel: BTreeMap<Channel, Vec<usize>>,
    /// Indexes into `all`.
    by_id: BTreeMap<Id, usize>,
}

impl Posts {
    /// Reads all answers, and adds their violations to `verdict`.
    pub fn new(calls: &[ClientRequest], verdict: &mut Verdict) -> Self {
        let mut sent = BTreeMap::new();
        for (place, call) in calls.iter().enumerate() {
            if let Operation::Post { channel, post } = call.operation {
                sent.insert(post, Sent { call: place, channel, client: call.client });
            }
        }
        let mut told = BTreeSet::new();
        let mut reader = Reader { calls, sent, seen: BTreeMap::new(), owners: BTreeMap::new() };
        for (place, call) in calls.iter().enumerate() {
            verdict.add(reader.answer(place, call).err());
            for shown in call.shown() {
                // Report each post once, although later answers show it again.
                if let Err(violation) = reader.shown(place, shown)
                    && told.insert(shown.post)
                {
                    verdict.add(Some(violation));
                }
            }
        }
        reader.finish()
    }

    /// The index of this post in `all`.
    pub fn place(&self, id: Id) -> Option<usize> {
        self.by_id.get(&id).copied()
    }

    /// A channel's posts, as indexes into `all`.
    pub fn channel(&self, channel: Channel) -> &[usize] {
        self.of_channel.get(&channel).map_or(&[], Vec::as_slice)
    }
}

#[derive(Clone, Copy)]
struct Sent {
    call: usize,
    channel: Channel,
    client: Client,
}

struct Reader<'a> {
    calls: &'a [ClientRequest],
    sent: BTreeMap<Post, Sent>,
    /// The id of each post, and the call that showed it first.
    seen: BTreeMap<Post, (Id, usize)>,
    /// The post of each id, and the call that showed it first.
    owners: BTreeMap<Id, (Post, usize)>,
}

impl Reader<'_> {
    /// Checks that the answer matches the request.
    fn answer(&self, place: usize, call: &ClientRequest) -> Result<(), Violation> {
        let wrong = |what: &str| Err(Violation::new(Broken::WrongAnswer, what, &[place]));
        let Some(answer) = call.answer() else { return Ok(()) };
        match (&call.operation, answer) {
            (Operation::Post { post, .. }, Answer::Message(shown)) if shown.post == Some(*post) => {
                // Others may have reacted before the answer to a repeated request.
                let is_new = |flag: &Flag| call.tries > 1 && !flag.is_star();
                if shown.flags.iter().all(is_new) { Ok(()) } else { wrong("a message that is new has flags") }
            }
            (Operation::Post { .. }, Answer::Message(_)) => wrong("a post was answered with another one"),
            (
                Operation::Star { message, .. }
                | Operation::React { message, .. }
                | Operation::Edit { message, .. }
                | Operation::Message { message },
                Answer::Message(shown),
            ) if shown.id != *message => wrong("another message was shown than the one that was asked for"),
            (operation, Answer::Message(shown))
                if operation.flag(call.client).is_some_and(|(_, flag, on)| shown.flags.contains(&flag) != on) =>
            {
                wrong("the answer to a star, a reaction or an edit does not show what it did")
            }
            (
                Operation::Star { .. } | Operation::React { .. } | Operation::Edit { .. } | Operation::Message { .. },
                Answer::Message(_) | Answer::NotFound,
            )
            | (Operation::History(_) | Operation::Stars { .. }, Answer::Page(_)) => Ok(()),
            (Operation::Post { .. } | Operation::History(_) | Operation::Stars { .. }, Answer::NotFound) => {
                wrong("the channel is said not to be there")
            }
            (_, Answer::Unreadable) => wrong("the answer cannot be read"),
            (Operation::History(_) | Operation::Stars { .. }, Answer::Message(_))
            | (
                Operation::Post { .. }
                | Operation::Star { .. }
                | Operation::React { .. }
                | Operation::Edit { .. }
                | Operation::Message { .. },
                Answer::Page(_),
            ) => wrong("the answer is one to another question"),
        }
    }

    /// Checks one message of an answer.
    fn shown(&mut self, place: usize, shown: &Shown) -> Result<(), Violation> {
        let id = id_text(shown.id);
        let sent = shown.post.and_then(|post| Some((post, *self.sent.get(&post)?)));
        let Some((post, sent)) = sent else {
            return Err(Violation::new(Broken::Strange, format!("nobody posted the text of message {id}"), &[place]));
        };
        let name = post_name(post);
        let broken = |broken, text: String| Err(Violation::new(broken, text, &[sent.call, place]));
        if shown.channel != Some(sent.channel) {
            let text = format!("{name} went to channel {}, and {id} is shown in {:?}", sent.channel, shown.channel);
            return broken(Broken::OtherChannel, text);
        }
        if shown.by != Some(sent.client) {
            return broken(
                Broken::OtherUser,
                format!("{name} is client {}'s, and shown as {:?}", sent.client, shown.by),
            );
        }
        if matches!(self.calls[sent.call].end, End::Refused { .. }) {
            return broken(Broken::Resurrected, format!("{name} was refused, and is there as {id}"));
        }
        self.under_one_id(place, post, shown.id, sent)
    }

    fn under_one_id(&mut self, place: usize, post: Post, id: Id, sent: Sent) -> Result<(), Violation> {
        let name = post_name(post);
        let (first, by) = *self.seen.entry(post).or_insert((id, place));
        if first != id {
            let text = format!("{name} is there as {} and as {}", id_text(first), id_text(id));
            return Err(Violation::new(Broken::Doubled, text, &[sent.call, by, place]));
        }
        let (owner, by) = *self.owners.entry(id).or_insert((post, place));
        if owner != post {
            let text = format!("{} and {name} both have the id {}", post_name(owner), id_text(id));
            return Err(Violation::new(Broken::SharedId, text, &[by, place]));
        }
        Ok(())
    }

    fn finish(self) -> Posts {
        let mut posts = Posts::default();
        for (id, (post, _)) in self.owners {
            let Some(sent) = self.sent.get(&post) else { continue };
            posts.by_id.insert(id, posts.all.len());
            posts.of_channel.entry(sent.channel).or_default().push(posts.all.len());
            posts.all.push(Posted { id, post, call: sent.call });
        }
        posts
    }
}
