//! Finds the users whose keywords a post has: as whole words, without regard to case and accents.

use aho_corasick::AhoCorasick;
use lockstep_chat::{KEYWORD_USERS_MAX, Label, NoteKeywords, ReadKeywords, UserName, fold};
use lockstep_gateway::job::lease::Lease;
use lockstep_protocol::feed::{FeedEvent, Subject};
use lockstep_protocol::ids::{Index, Timestamp};
use lockstep_text::is_word_edge;
use std::collections::{BTreeMap, BTreeSet};

/// The keywords of the whole team. One pass over a text finds them all.
#[derive(Default)]
pub(super) struct Keywords {
    changed_at: Option<Timestamp>,
    finder: Option<AhoCorasick>,
    /// The users who have each keyword, in the order of the patterns of `finder`.
    users: Vec<Vec<UserName>>,
}

/// Korean attaches particles to a word, so a word may end before any syllable. A folded syllable begins with one of these.
fn ends_word(folded: &str, at: usize) -> bool {
    is_word_edge(folded, at) || folded[at..].starts_with(|letter| ('\u{1100}'..='\u{115f}').contains(&letter))
}

impl Keywords {
    fn of(all: Vec<(UserName, Vec<Label>)>) -> Self {
        let mut by_word = BTreeMap::<_, Vec<_>>::new();
        for (user, words) in all {
            words.iter().for_each(|word| by_word.entry(fold(word.as_str())).or_default().push(user.clone()));
        }
        by_word.retain(|word, _| !word.trim().is_empty());
        let finder = if by_word.is_empty() { None } else { AhoCorasick::new(by_word.keys()).ok() };
        Self { changed_at: None, finder, users: by_word.into_values().collect() }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.finder.is_none()
    }

    /// Reads the keywords again if they have changed.
    pub(super) async fn refresh(&mut self, lease: &Lease<'_>, changed_at: Option<Timestamp>) {
        if changed_at == self.changed_at {
            return;
        }
        let mut all: Vec<(UserName, _)> = Vec::new();
        loop {
            let page = lease.read(ReadKeywords { after: all.last().map(|(user, _)| user.clone()) }, Index(0)).await;
            let is_last = page.len() < KEYWORD_USERS_MAX;
            all.extend(page);
            if is_last {
                break;
            }
        }
        *self = Self { changed_at, ..Self::of(all) };
    }

    fn users_in(&self, text: &str) -> BTreeSet<&UserName> {
        let Some(finder) = &self.finder else { return BTreeSet::new() };
        let text = fold(&lockstep_text::parse(text).plain());
        let whole = finder
            .find_overlapping_iter(&text)
            .filter(|hit| is_word_edge(&text, hit.start()) && ends_word(&text, hit.end()));
        let patterns = BTreeSet::from_iter(whole.map(|hit| hit.pattern().as_usize()));
        patterns.into_iter().flat_map(|pattern| &self.users[pattern]).collect()
    }

    /// A direct message notifies its readers anyway.
    pub(super) fn found_in(&self, FeedEvent { event, subject, .. }: &FeedEvent) -> Vec<NoteKeywords> {
        let Subject::Message(message, _) = subject else { return Vec::new() };
        if !subject.arrives_with(event) || message.channel.is_direct() {
            return Vec::new();
        }
        let may_be_new = |user: &&UserName| **user != message.user || subject.has_sender_name();
        let users = Vec::from_iter(self.users_in(message.text.as_str()).into_iter().filter(may_be_new).cloned());
        users.chunks(KEYWORD_USERS_MAX).map(|users| NoteKeywords { id: message.id, users: users.to_vec() }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_keyword_matches_whole_words_in_any_case_and_script() {
        let all = [("a", "Café"), ("b", "db"), ("c", "on call"), ("d", "部署"), ("e", "c++"), ("f", "배포")];
        let entry = |(user, word)| (UserName::new(user).expect("a name"), vec![Label::new(word).expect("a word")]);
        let keywords = Keywords::of(all.map(entry).into());
        let found = |text| String::from_iter(keywords.users_in(text).into_iter().map(UserName::as_str));
        assert_eq!(
            ["*CAFE*, db!", "feedback dbs", "who is On\ncall", "今日部署完", "c++20", "배포를 했다", "배폭"].map(found),
            ["ab", "", "c", "d", "e", "f", ""]
        );
    }
}
