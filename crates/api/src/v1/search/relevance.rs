//! Orders the hits of a search by relevance.
//!
//! The gateway reads a window of the newest hits, and sorts it by score and then by time. The cursor carries the ids of
//! the window's other hits, so posts and edits make no page repeat or skip one. The next window follows them. A score
//! depends only on its own message, because statistics of the index would differ by node, and leak facts about private
//! texts.

use super::{Search, forms};
use crate::v1::paging::{CursorState, PageJson, Ranking};
use lockstep_chat::{FindMessages, Hits, Message, MessageList, MessagePage, Note, Notes, PAGE_BYTES_MAX, Term};
use lockstep_gateway::endpoint::{Answered, Context, Reply};
use lockstep_gateway::error::ApiError;
use lockstep_text::{Fit, LooseWord, Pattern, contains_at_word_start, fold, parse};
use std::cmp::Reverse;

const WINDOW_HITS_MAX: usize = 200;
const WINDOW_READS_MAX: usize = 4;
/// A window of this size gets no further read.
const WINDOW_BYTES: usize = PAGE_BYTES_MAX / 4;
/// The rest of a longer message earns no points.
const SCORED_CHARS_MAX: usize = 1_000;

const PHRASE_POINTS: usize = 150;
/// Each 4 bytes between the first and the last word cost a point.
const NEARNESS_POINTS: usize = 50;
/// Each 25 characters cost a point.
const BREVITY_POINTS: usize = 40;

/// The text, the names of the files, the options of a poll and a forwarded copy, without markup.
fn scored_text(text: &str, notes: &[Note]) -> String {
    let mut parts = vec![text];
    for note in notes {
        if let Note::Files(files) = note {
            parts.extend(files.iter().map(|file| file.info.name.as_str()));
        } else if let Note::Poll(poll) = note {
            parts.extend(poll.terms.options.iter().map(|option| option.as_str()));
        } else if let Note::Forward(forward) = note {
            parts.push(forward.text.as_str());
        }
    }

    let letters = parts.into_iter().flat_map(|part| part.chars().chain(['\n']));
    parse(&String::from_iter(letters.take(SCORED_CHARS_MAX))).plain()
}

/// The alternatives of a term. A phrase scores as a loose word does, which tells a whole word from a beginning.
fn choices_of(term: &Term) -> Vec<Pattern> {
    let scored = |pattern| match pattern {
        Pattern::Phrase(words) => Pattern::Loose(LooseWord::new(&words)),
        other @ (Pattern::Loose(_) | Pattern::Stem(_)) => other,
    };
    term.patterns().into_iter().map(scored).collect()
}

fn score(wanted: &[Vec<Pattern>], text: &str) -> usize {
    let folded = fold(text);
    let mut points = BREVITY_POINTS.saturating_sub(text.chars().count() / 25);
    for choices in wanted {
        points += match choices.iter().filter_map(|pattern| pattern.fit(text, &folded)).max() {
            Some(Fit::Whole) => 300,
            Some(Fit::Beginning) => 200,
            Some(Fit::Inside) => 100,
            None => 0,
        };
    }
    if wanted.len() < 2 {
        return points;
    }

    let typed = Vec::from_iter(wanted.iter().filter_map(|choices| choices.first()).map(Pattern::text));
    if contains_at_word_start(&folded, &typed.join(" ")) {
        points += PHRASE_POINTS;
    }
    let offset_of = |pattern: &Pattern| match pattern {
        Pattern::Loose(word) => word.spellings().find_map(|spelling| folded.find(spelling)),
        Pattern::Phrase(_) | Pattern::Stem(_) => folded.find(pattern.text()),
    };
    let offsets: Vec<usize> =
        wanted.iter().map(|choices| choices.iter().find_map(offset_of)).collect::<Option<_>>().unwrap_or_default();
    if let (Some(first), Some(last)) = (offsets.iter().min(), offsets.iter().max()) {
        points += NEARNESS_POINTS.saturating_sub((last - first) / 4);
    }
    points
}

#[derive(Default)]
struct Window {
    messages: Vec<Message>,
    notes: Notes,
    bytes: usize,
}

impl Window {
    fn add(&mut self, page: MessagePage) {
        self.bytes += page.messages.bytes() + page.notes.values().flatten().map(Note::bytes).sum::<usize>();
        self.notes.extend(page.notes);
        // Hits have this form also within one channel.
        if let MessageList::AcrossChannels(messages) = page.messages {
            self.messages.extend(messages);
        }
    }

    /// The sort is stable, so the newest of equal hits stays first.
    fn sort(&mut self, terms: &[Term]) {
        let wanted = Vec::from_iter(terms.iter().map(choices_of).filter(|choices| !choices.is_empty()));
        if wanted.is_empty() {
            return;
        }

        self.messages.sort_by_cached_key(|message| {
            let notes = self.notes.get(&message.id).map(Vec::as_slice).unwrap_or_default();
            Reverse(score(&wanted, &scored_text(message.text.as_str(), notes)))
        });
    }
}

/// Reads the next window, and returns its first page.
async fn begin_window(context: &Context<'_>, ranking: &mut Ranking) -> Result<Window, ApiError> {
    let mut window = Window::default();
    for _ in 0..WINDOW_READS_MAX {
        let limit = WINDOW_HITS_MAX.saturating_sub(window.messages.len()) as u32;
        if !ranking.has_older || limit == 0 || window.bytes >= WINDOW_BYTES {
            break;
        }
        let Hits { page, next } = context.read(FindMessages { limit, ..ranking.read.clone() }).await?;
        window.add(page);
        ranking.has_older = next.is_some();
        *ranking.read.resume = next.unwrap_or_default();
    }

    window.sort(&ranking.read.terms);
    let shown = window.messages.len().min(ranking.read.limit as usize);
    ranking.rest = window.messages.drain(shown..).map(|message| message.id).collect();
    Ok(window)
}

/// Reads the next page of the current window. The store checks the rights again, since a cursor may be old or forged.
async fn continue_window(context: &Context<'_>, ranking: &mut Ranking) -> Result<Window, ApiError> {
    let ids = Vec::from_iter(ranking.rest.iter().copied().take(WINDOW_HITS_MAX.min(ranking.read.limit as usize)));
    let read = FindMessages { terms: vec![Term::Among(ids.clone())], resume: Box::default(), ..ranking.read.clone() };
    let Hits { page, next } = context.read(read).await?;

    // Long messages cut a page short. Otherwise a missing message is deleted, or not visible to the caller.
    let done: Vec<_> =
        if next.is_some() { page.messages.iter().map(|message| message.id).collect() } else { ids.clone() };
    ranking.rest.retain(|id| !done.contains(id));

    let mut window = Window::default();
    window.add(page);
    window.messages.sort_by_cached_key(|message| ids.iter().position(|id| *id == message.id));
    Ok(window)
}

pub(super) async fn answer(context: &Context<'_>, mut ranking: Ranking) -> Answered<Search> {
    let Window { messages, notes, .. } = if ranking.rest.is_empty() {
        begin_window(context, &mut ranking).await?
    } else {
        continue_window(context, &mut ranking).await?
    };

    let has_more = ranking.has_older || !ranking.rest.is_empty();
    let page = MessagePage { notes, ..MessagePage::new(MessageList::AcrossChannels(messages), has_more) };
    let forms = forms::of(&page, &ranking.read.terms);
    let next = if has_more { CursorState::Relevant(ranking).encode() } else { None };
    Reply::of(&PageJson::of(&page, next).with_forms(forms))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_words_phrases_nearness_and_brevity_raise_the_score() {
        let words = ["budget", "plan"].map(|word| choices_of(&Term::Words(word.into())));
        let best_first = [
            "the *budget* plan",
            "plan the budget",
            "plan the budget when everybody is back again",
            "plan when everybody is back again the budget",
            "planning the budget",
            "planning the Jahresbudget",
        ];

        let scores = best_first.map(|text| score(&words, &scored_text(text, &[])));
        assert!(scores.is_sorted_by(|better, worse| better > worse), "{scores:?}");
    }
}
