//! Names the grammatical forms that a search has found, so that a client can highlight them without a stemmer.

use lockstep_chat::{MessagePage, Term};
use lockstep_text::{Pattern, fold};
use std::collections::BTreeSet;

/// This runs on a thread that serves other requests, so the rest of a long page is not read.
const READ_BYTES_MAX: usize = 64 << 10;
const FORMS_MAX: usize = 100;

pub(super) fn of(page: &MessagePage, terms: &[Term]) -> Vec<String> {
    let patterns = terms.iter().flat_map(Term::patterns);
    let stems =
        Vec::from_iter(patterns.filter_map(|one| if let Pattern::Stem(stem) = one { Some(stem) } else { None }));
    if stems.is_empty() {
        return Vec::new();
    }

    let mut texts = String::new();
    for message in page.messages.iter() {
        let left = READ_BYTES_MAX.saturating_sub(texts.len());
        texts.extend([&message.text[..message.text.floor_char_boundary(left)], " "]);
    }

    let folded = fold(&texts);
    let forms = BTreeSet::from_iter(stems.iter().flat_map(|stem| stem.forms_in(&folded)));
    forms.into_iter().take(FORMS_MAX).map(str::to_owned).collect()
}
