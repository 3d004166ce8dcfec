//! Gives each conversation the key that identifies it across imports. A name can change, or pass to another channel.
//!
//! So a channel is known by its posts: it continues the earlier channel with which it shares most of them. The name
//! decides only if the posts cannot, because several channels fit, or because the earlier one has no posts.
//! A name alone never gives messages that were written here to a new reader.

use super::BulkExport;
use super::earlier::{short, team_of};
use super::survey::{Address, Conversation, digest};
use crate::export::{Earlier, Histories, split};
use crate::names::label;
use lockstep_chat::{Label, Timestamp};
use std::collections::{BTreeMap, BTreeSet};
use std::io;

/// Both lists are sorted. Posts after the history are ignored. The shorter list counts, so deletions do no harm.
fn shares_most(posts: &[Timestamp], history: &[Timestamp]) -> bool {
    let older = &posts[..posts.partition_point(|at| Some(at) <= history.last())];
    let (few, many) = if older.len() < history.len() { (older, history) } else { (history, older) };
    let shared = few.iter().filter(|&at| many.binary_search(at).is_ok()).count();
    2 * shared > few.len()
}

impl BulkExport {
    /// `number` counts the earlier channels of this name. The cluster stores the result, so it must never change.
    fn key(&self, conversation: &Conversation, number: usize) -> Option<Label> {
        let workspace = &self.state.report.workspace;
        match &conversation.address {
            Address::Channel { team, .. } => {
                let name = digest(&format!("{}/{number}", conversation.id));
                label(&format!("{workspace}/{}/{name}", short(team)))
            }
            Address::Direct(members) => {
                let mut ids = Vec::from_iter(members.iter().map(|member| self.survey.people[*member].id.as_str()));
                ids.sort_unstable();
                label(&format!("{workspace}/{}", digest(&ids.concat())))
            }
        }
    }

    /// The earlier channels that first came under the name of this one, oldest first.
    fn namesakes(&self, index: usize, histories: &Histories) -> Vec<Label> {
        let keys = (0..histories.len()).map_while(|number| self.key(&self.survey.conversations[index], number));
        keys.take_while(|key| histories.contains_key(key)).collect()
    }

    fn posts(&self, index: usize) -> io::Result<Vec<Timestamp>> {
        let mut all = Vec::from_iter(self.survey.ordered(index)?.iter().map(|entry| entry.posted_at));
        all.sort_unstable();
        Ok(all)
    }

    pub(super) fn recognize_conversations(&mut self, earlier: &Earlier) -> io::Result<()> {
        let histories = &earlier.histories;
        let mut free = BTreeMap::from_iter(histories.iter().map(|(key, history)| (key, history.as_slice())));
        free.retain(|key, history| team_of(key).is_some() && !history.is_empty());

        let mut unknown = Vec::new();
        for index in 0..self.survey.conversations.len() {
            let conversation = &self.survey.conversations[index];
            let key = match conversation.address {
                Address::Direct(_) => self.key(conversation, 0),
                Address::Channel { .. } => self.same_namesake(index, histories)?,
            };
            if let Some(key) = &key {
                free.remove(key);
            } else {
                unknown.push(index);
            }
            self.survey.conversations[index].key = key;
        }

        let mut renamed = self.renamed(&unknown, &free)?;
        for index in unknown {
            let key = renamed.remove(&index);
            if key.is_some() {
                self.note(index, "had another name in an earlier import, and is continued");
            }
            self.survey.conversations[index].key = key.or_else(|| self.key_without_posts(index, earlier));
        }
        Ok(())
    }

    fn note(&mut self, index: usize, remark: &str) {
        self.state.report.notes.push(format!("{} {remark}", self.survey.conversations[index].id));
    }

    fn same_namesake(&self, index: usize, histories: &Histories) -> io::Result<Option<Label>> {
        for key in self.namesakes(index, histories).into_iter().rev() {
            if shares_most(&self.posts(index)?, &histories[&key]) {
                return Ok(Some(key));
            }
        }
        Ok(None)
    }

    /// The pairs in which each fits only the other. A guess could show a history to strangers.
    fn renamed(&self, unknown: &[usize], free: &BTreeMap<&Label, &[Timestamp]>) -> io::Result<BTreeMap<usize, Label>> {
        if free.is_empty() {
            return Ok(BTreeMap::new());
        }

        let mut owners = Vec::<(Timestamp, &Label)>::new();
        for (key, history) in free {
            owners.extend(history.iter().map(|at| (*at, *key)));
        }
        owners.sort_unstable_by_key(|owner| owner.0);

        let mut heirs = BTreeMap::<&Label, Vec<usize>>::new();
        for &index in unknown {
            let posts = self.posts(index)?;
            let mut fitting = BTreeSet::<&Label>::new();
            for at in &posts {
                let later = &owners[owners.partition_point(|owner| owner.0 < *at)..];
                fitting.extend(later.iter().take_while(|owner| owner.0 == *at).map(|owner| owner.1));
            }

            fitting.retain(|key| shares_most(&posts, free[key]));
            if let Some(key) = fitting.pop_first()
                && fitting.is_empty()
            {
                heirs.entry(key).or_default().push(index);
            }
        }

        heirs.retain(|_, all| all.len() == 1);
        Ok(heirs.into_iter().map(|(key, all)| (all[0], key.clone())).collect())
    }

    /// Whether a member of this channel would be new among the readers of messages that were written here.
    fn brings_reader(&self, index: usize, namesake: &Label, earlier: &Earlier) -> bool {
        let Some(readers) = earlier.own_readers.get(namesake) else { return false };
        let known = earlier.people.iter().filter(|person| readers.contains(&person.user));
        let known = BTreeSet::from_iter(known.map(|person| split(&person.source)));

        let workspace = self.state.report.workspace.as_str();
        let is_known = |person: &usize| known.contains(&(workspace, self.survey.people[*person].id.as_str()));
        !self.people_in(index, false).iter().all(is_known)
    }

    /// The key of the newest namesake if no post has arrived there, and else a new key.
    fn key_without_posts(&mut self, index: usize, earlier: &Earlier) -> Option<Label> {
        let namesakes = self.namesakes(index, &earlier.histories);
        if let Some(newest) = namesakes.last() {
            let difference = if !earlier.histories[newest].is_empty() {
                "lacks the posts of"
            } else if self.brings_reader(index, newest, earlier) {
                "has members who cannot read"
            } else {
                return Some(newest.clone());
            };
            self.note(index, &format!("{difference} the earlier channel of this name, so it arrives as a new channel"));
        }
        self.key(&self.survey.conversations[index], namesakes.len())
    }
}
