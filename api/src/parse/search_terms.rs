//! The syntax of a search: `deploy "out of memory" from:ada in:general`.
//!
//! Not here: what a word finds (`lockstep_chat::search`).

use crate::error::ApiError;
use crate::parse::names;
use lockstep_protocol::operation::{ChannelName, Invalid, Term, UserName, fold};

/// The most words, phrases and conditions in one search.
const TERMS_MAX: usize = 20;

/// Resolves `from:me` and `in:@ada`.
#[derive(Clone, Copy)]
pub struct Searcher<'s> {
    pub me: &'s dyn Fn() -> Result<UserName, ApiError>,
    /// Gets the sorted members of a direct conversation.
    pub direct_name: fn(&[UserName]) -> ChannelName,
}

impl std::fmt::Debug for Searcher<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Searcher")
    }
}

fn is_quote(letter: char) -> bool {
    // Phones insert typographic quotes.
    matches!(letter, '"' | '\u{201c}'..='\u{201f}' | '\u{ab}' | '\u{bb}')
}

/// Returns the first word or phrase, whether it is quoted, and the rest of the text.
fn next(typed: &str) -> Option<(&str, bool, &str)> {
    let typed = typed.trim_start();
    if let Some(quoted) = typed.strip_prefix(is_quote) {
        let (phrase, rest) = quoted.split_once(is_quote).unwrap_or((quoted, ""));
        return Some((phrase.trim(), true, rest));
    }
    let end = typed.find(char::is_whitespace).unwrap_or(typed.len());
    (end > 0).then(|| (&typed[..end], false, &typed[end..]))
}

fn term(typed: &str, searcher: &Searcher<'_>) -> Result<Term, ApiError> {
    let behind = |sign: &str| {
        let (before, value) = typed.split_at_checked(sign.len())?;
        before.eq_ignore_ascii_case(sign).then_some(value)
    };
    match (behind("from:"), behind("in:")) {
        (Some(""), _) => Err(Invalid::new("q", "needs a handle directly after from:, such as from:ada").into()),
        (_, Some("")) => Err(Invalid::new("q", "needs a channel directly after in:, such as in:general").into()),
        (Some(user), _) if user.eq_ignore_ascii_case("me") => Ok(Term::From((searcher.me)()?)),
        (_, Some(user)) if user.starts_with('@') => {
            let mut members = vec![(searcher.me)()?, names::handle(&user.to_ascii_lowercase())?];
            members.sort_unstable();
            members.dedup();
            Ok(Term::In((searcher.direct_name)(&members)))
        }
        (Some(user), _) => Ok(Term::From(names::handle(user)?)),
        (_, Some(channel)) => Ok(Term::In(names::channel(channel)?)),
        (None, None) => Ok(Term::Words(without_punctuation(&fold(typed)).into())),
    }
}

/// Drops the signs of a sentence around a word, and the `*` that people add out of habit. `c++` and `?!` stay.
fn without_punctuation(word: &str) -> &str {
    let bare = word.trim_start_matches(['(', '*']).trim_end_matches([',', '.', ';', ':', '!', '?', '*', '、', '。']);
    let bare = if bare.contains('(') { bare } else { bare.trim_end_matches(')') };
    if bare.contains(char::is_alphanumeric) { bare } else { word }
}

/// Parses a search. `fold` normalizes its words and phrases: lower case, without accents.
pub fn terms(typed: &str, searcher: &Searcher<'_>) -> Result<Vec<Term>, ApiError> {
    let (mut terms, mut rest) = (Vec::new(), typed);
    while let Some((piece, is_phrase, behind)) = next(rest) {
        rest = behind;
        terms.push(if is_phrase { Term::Words(fold(piece).into()) } else { term(piece, searcher)? });
    }
    // An empty phrase would match every message. Folding also empties a lone accent.
    terms.retain(|term| !matches!(term, Term::Words(words) if words.trim().is_empty()));
    if terms.iter().filter(|term| matches!(term, Term::In(_))).count() > 1 {
        return Err(Invalid::new("q", "names several channels with in:; name one, or none to search all").into());
    }
    match terms.len() {
        0 => Err(Invalid::new("q", "is missing: the words to look for, such as ?q=deploy").into()),
        1..=TERMS_MAX => Ok(terms),
        _ => Err(Invalid::new("q", format!("has more than {TERMS_MAX} words; leave some out")).into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn terms(typed: &str) -> Result<Vec<Term>, ApiError> {
        let direct_name =
            |members: &[UserName]| ChannelName::new(&format!("{}-{}", members[0], members[1])).expect("a name");
        super::terms(typed, &Searcher { me: &|| names::handle("kim"), direct_name })
    }

    #[test]
    fn a_search_is_read_as_people_type_it() {
        let words = |text: &str| Term::Words(text.into());
        let ada = Term::From(UserName::new("ada").expect("a name"));
        let general = Term::In(ChannelName::new("general").expect("a name"));
        for (typed, expected) in [
            ("a", vec![words("a")]),
            (
                "from:Me in:@Ada",
                vec![
                    Term::From(names::handle("kim").expect("a name")),
                    Term::In(names::channel("ada-kim").expect("a name")),
                ],
            ),
            ("  Deploy\tfailed ", vec![words("deploy"), words("failed")]),
            ("\"Out of memory\" now", vec![words("out of memory"), words("now")]),
            ("\u{201c}so near\u{201d}\"\" x\"y", vec![words("so near"), words("x\"y")]),
            ("From:@ada in:#General é", vec![ada, general, words("e")]),
            ("deploy, Deploy* (it)? c++ f() ?!", ["deploy", "deploy", "it", "c++", "f()", "?!"].map(words).to_vec()),
            ("\"deploy,\"", vec![words("deploy,")]),
            ("\"from:ada", vec![words("from:ada")]),
        ] {
            assert_eq!(terms(typed).expect("a search"), expected, "{typed}");
        }
        let long = "word ".repeat(TERMS_MAX + 1);
        for refused in ["", " ", "\"\"", "\u{301}", "from: ada", "in:", "in:a/b", "in:a in:b", long.as_str()] {
            assert!(matches!(terms(refused), Err(ApiError::InvalidArgument(_))), "{refused}");
        }
    }
}
