//! The syntax of a search: `deploy OR release "out of memory" -staging from:ada in:general has:file after:2026-03-01`.
//!
//! Not here: what a word finds (`lockstep_chat::search`).

use crate::{days, names};
use jiff::tz::TimeZone;
use lockstep_chat::{ChannelName, Invalid, Period, Term, Timestamp, UserName, Wording, fold};
use lockstep_text::fold_but_umlauts;
use std::collections::BTreeSet;
use std::ops::Range;

/// The most words, phrases and conditions in one search.
const TERMS_MAX: usize = 20;
/// Filters of Slack that this search lacks. As words, they would silently find nothing.
const LACKING_FILTERS: [&str; 2] = ["has:reaction", "is:dm"];

/// The meaning of a word without quotes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Matching {
    /// `Term::Words`.
    Prefix,
    /// `Term::Loose`.
    Loose,
    /// Like `Loose`, and also its grammatical forms in English and in this language.
    Inflected(&'static str),
}

/// Resolves `from:me`, `in:@ada` and days.
pub struct Searcher<'s, E> {
    pub me: &'s dyn Fn() -> Result<UserName, E>,
    /// Gets the sorted members of a direct conversation.
    pub direct_name: fn(&[UserName]) -> ChannelName,
    pub zone: &'s TimeZone,
    pub now: Timestamp,
    pub matching: Matching,
}

impl<E> std::fmt::Debug for Searcher<'_, E> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Searcher")
    }
}

/// Replaces the wide forms of ASCII, which Japanese and Chinese keyboards type: `in：＃general`.
pub fn narrowed(typed: &str) -> String {
    let narrow = |letter: char| match letter {
        '！'..='～' => char::from_u32(u32::from(letter) - u32::from('！') + u32::from('!')).unwrap_or(letter),
        _ => letter,
    };
    typed.chars().map(narrow).collect()
}

/// Phones insert typographic quotes, and Chinese and Japanese have their own.
fn is_quote(letter: char) -> bool {
    matches!(letter, '"' | '\u{201c}'..='\u{201f}' | '«' | '»' | '‹' | '›' | '〈'..='』' | '〝'..='〟' | '＂' | '｢' | '｣')
}

/// The phrase at the beginning of a text, and the rest behind it. A closing single quote is also an apostrophe.
fn quoted(typed: &str) -> Option<(&str, &str)> {
    if let Some(inner) = typed.strip_prefix(['‘', '‚']) {
        let is_end = |(at, sign): &(usize, &str)| !inner[at + sign.len()..].starts_with(char::is_alphanumeric);
        let (at, sign) = inner.match_indices(['’', '‘']).find(is_end)?;
        return Some((&inner[..at], &inner[at + sign.len()..]));
    }
    let inner = typed.strip_prefix(is_quote)?;
    Some(inner.split_once(is_quote).unwrap_or((inner, "")))
}

/// The value of `from:` or `in:` in a search.
#[derive(Debug, PartialEq, Eq)]
pub struct Named<'t> {
    /// In the search, with its quotes, and without a leading `@`.
    pub place: Range<usize>,
    pub name: &'t str,
    pub is_person: bool,
}

/// The people and channels that a search names, in its order. A name with blanks stands in quotes.
pub fn named(typed: &str) -> Vec<Named<'_>> {
    let mut all = Vec::new();
    let mut rest = typed.trim_start();
    while all.len() < TERMS_MAX
        && let Some((piece, is_phrase, mut behind)) = next(rest)
    {
        let filter = ["from:@", "from:", "in:@", "in:#", "in:"].into_iter().find(|filter| {
            !is_phrase && piece.get(..filter.len()).is_some_and(|head| head.eq_ignore_ascii_case(filter))
        });
        if let Some(filter) = filter {
            let value = &rest[filter.len()..];
            let name;
            (name, behind) = quoted(value).unwrap_or((&piece[filter.len()..], behind));
            let place = typed.len() - value.len()..typed.len() - behind.len();
            all.push(Named { place, name: name.trim(), is_person: !matches!(filter, "in:#" | "in:") });
        }
        rest = behind.trim_start();
    }
    all
}

/// Returns the first word or phrase, whether it is quoted, and the rest of the text.
fn next(typed: &str) -> Option<(&str, bool, &str)> {
    let typed = typed.trim_start();
    if let Some((phrase, rest)) = quoted(typed) {
        return Some((phrase.trim(), true, rest));
    }
    let end = typed.find(char::is_whitespace).unwrap_or(typed.len());
    (end > 0).then(|| (&typed[..end], false, &typed[end..]))
}

fn term<E: From<Invalid>>(typed: &str, searcher: &Searcher<'_, E>) -> Result<Term, E> {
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
        (None, None) => Ok(word_or_flag(typed, searcher.matching)?),
    }
}

/// A flag is a filter without a value of the searcher's choice.
fn word_or_flag(typed: &str, matching: Matching) -> Result<Term, Invalid> {
    Ok(match typed.to_ascii_lowercase().as_str() {
        "has:file" | "has:files" => Term::HasFile,
        "has:link" | "has:links" => Term::HasLink,
        "has:pin" | "has:star" => Term::HasStar,
        "is:thread" => Term::InThread,
        "is:saved" => Term::Saved,
        "to:me" => Term::ToMe,
        lacking if LACKING_FILTERS.contains(&lacking) => {
            let reason = format!("has the unknown filter {typed}; remove it, or put it in quotes to find that text");
            return Err(Invalid::new("q", reason));
        }
        _ => match matching {
            Matching::Prefix => Term::Words(without_punctuation(&fold(typed)).into()),
            Matching::Loose | Matching::Inflected(_) => {
                Term::Loose(without_punctuation(&fold_but_umlauts(typed)).into())
            }
        },
    })
}

/// Drops the signs of a sentence around a word, and the `*` that people add out of habit. `c++` and `?!` stay.
fn without_punctuation(word: &str) -> &str {
    let bare = word.trim_start_matches(['(', '*']).trim_end_matches([',', '.', ';', ':', '!', '?', '*', '、', '。']);
    let bare = if bare.contains('(') { bare } else { bare.trim_end_matches(')') };
    if bare.contains(char::is_alphanumeric) { bare } else { word }
}

/// The period of `before:`, `after:`, `on:` or `during:`. `None` for any other word, such as `on:click`.
fn period_of(typed: &str, zone: &TimeZone, now: Timestamp) -> Result<Option<Period>, Invalid> {
    let typed = typed.to_ascii_lowercase();
    let Some((filter @ ("before" | "after" | "on" | "during"), value)) = typed.split_once(':') else { return Ok(None) };
    let just_before = |at: Timestamp| at.0.checked_sub(1).map(Timestamp);
    let parse = if filter == "during" { days::during } else { days::parse };
    Ok(Some(match (filter, parse(value, zone, now)) {
        ("before", Some(day)) => Period { before: Some(day.start), after: None },
        ("after", Some(day)) => Period { before: None, after: just_before(day.end) },
        (_, Some(day)) => Period { before: Some(day.end), after: just_before(day.start) },
        ("during", None) => return Ok(None),
        (_, None) if value.starts_with(|first: char| !first.is_ascii_digit()) => return Ok(None),
        (_, None) => {
            let reason = format!("needs a day directly after {filter}:, such as {filter}:2026-03-01 or {filter}:today");
            return Err(Invalid::new("q", reason));
        }
    }))
}

/// The term for `one OR other`.
fn either(one: Option<Term>, other: Option<Term>) -> Result<Term, Invalid> {
    let [one, other] = [one, other].map(|term| term.as_ref().map(Term::wordings).unwrap_or_default());
    if one.is_empty() || other.is_empty() {
        return Err(Invalid::new("q", "has OR beside a filter; it can only stand between two words or phrases"));
    }
    Ok(Term::AnyOf([one, other].concat()))
}

/// Lets each loose word of a term also match its grammatical forms. Many teams write English beside their own language.
fn with_forms(term: Term, language: &str) -> Term {
    let languages = BTreeSet::from(["en", language]);
    let mut wordings = term.wordings();
    let words = wordings.iter().filter_map(|one| if let Wording::Loose(word) = one { Some(word) } else { None });
    let forms = words.flat_map(|word| {
        languages.iter().map(|language| Wording::FormOf { word: word.clone(), language: (*language).into() })
    });

    let forms = Vec::from_iter(forms.filter(|form| form.pattern().is_some()));
    if forms.is_empty() {
        return term;
    }
    wordings.extend(forms);
    Term::AnyOf(wordings)
}

fn pieces<E: From<Invalid>>(
    typed: &str,
    searcher: &Searcher<'_, E>,
    may_exclude: bool,
) -> Result<(Vec<Term>, Period), E> {
    let mut terms = Vec::new();
    let mut period = Period::default();
    let mut rest = typed;
    let mut follows_or = false;
    let mut follows_term = false;
    loop {
        let is_first = rest.len() == typed.len();
        let is_word =
            |behind: &&str| may_exclude && behind.starts_with(|first: char| first.is_alphabetic() || is_quote(first));
        let excluded = rest.trim_start().strip_prefix('-').filter(is_word);
        let Some((piece, is_phrase, behind)) = next(excluded.unwrap_or(rest)) else { break };
        rest = behind;
        // At either end of the search, OR is an ordinary word.
        if piece == "OR" && !is_phrase && excluded.is_none() && !is_first && !rest.trim().is_empty() {
            follows_or = true;
            continue;
        }

        let count = terms.len();
        let days = if is_phrase { None } else { period_of(piece, searcher.zone, searcher.now)? };
        match (if is_phrase { Term::Words(fold(piece).into()) } else { term(piece, searcher)? }, days, excluded) {
            // An empty phrase would match every message. Folding also empties a lone accent.
            (Term::Words(words) | Term::Loose(words), ..) if words.trim().is_empty() => {}
            (Term::Words(words), None, Some(_)) => terms.push(Term::Without(words)),
            (Term::Loose(word), None, Some(_)) => terms.push(Term::Without(fold(&word).into())),
            (_, _, Some(_)) => {
                return Err(
                    Invalid::new("q", "can exclude only words and phrases; remove the - before the filter").into()
                );
            }
            (_, Some(days), None) => period = period.within(days),
            (term, None, None) => terms.push(term),
        }
        if std::mem::take(&mut follows_or) {
            let other = terms.split_off(count).pop();
            let one = if follows_term { terms.pop() } else { None };
            terms.push(either(one, other)?);
        }
        follows_term = days.is_none();
    }
    Ok((terms, period))
}

/// Parses a search. `fold` normalizes its words and phrases: lower case, without accents.
pub fn terms<E: From<Invalid>>(typed: &str, searcher: &Searcher<'_, E>) -> Result<(Vec<Term>, Period), E> {
    let typed = narrowed(typed);
    let (mut terms, period) = pieces(&typed, searcher, true)?;
    let has_days = period != Period::default();
    // A person who types only `-Wall` looks for it.
    if !has_days && terms.iter().all(|term| matches!(term, Term::Without(_))) {
        (terms, _) = pieces(&typed, searcher, false)?;
    }
    if terms.iter().filter(|term| matches!(term, Term::In(_))).count() > 1 {
        return Err(Invalid::new("q", "names several channels with in:; name one, or none to search all").into());
    }
    let count: usize = terms.iter().map(|term| term.wordings().len().max(1)).sum();
    match count {
        0 if !has_days => Err(Invalid::new("q", "is missing: the words to look for, such as ?q=deploy").into()),
        0..=TERMS_MAX => match searcher.matching {
            Matching::Prefix | Matching::Loose => Ok((terms, period)),
            Matching::Inflected(language) => {
                Ok((terms.into_iter().map(|term| with_forms(term, language)).collect(), period))
            }
        },
        _ => Err(Invalid::new("q", format!("has more than {TERMS_MAX} words; leave some out")).into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::instants;

    fn search(typed: &str) -> Result<(Vec<Term>, Period), Invalid> {
        search_with(typed, Matching::Prefix)
    }

    fn search_with(typed: &str, matching: Matching) -> Result<(Vec<Term>, Period), Invalid> {
        let direct_name =
            |members: &[UserName]| ChannelName::new(&format!("{}-{}", members[0], members[1])).expect("a name");
        super::terms(
            typed,
            &Searcher {
                me: &|| names::handle("kim"),
                direct_name,
                zone: &TimeZone::get("Europe/Berlin").expect("a zone"),
                now: Timestamp(1_800_000_000_000_000),
                matching,
            },
        )
    }

    fn terms(typed: &str) -> Result<Vec<Term>, Invalid> {
        Ok(search(typed)?.0)
    }

    #[test]
    fn days_count_in_the_time_zone_of_the_searcher() {
        // That day has 23 hours.
        let times = ["28T22:59:59", "28T23:00:00", "29T21:59:59", "29T22:00:00"];
        let times = times.map(|time| instants::rfc_3339(&format!("2026-03-{time}Z")).expect("a time"));
        for (typed, expected) in [
            ("on:2026-03-29", [false, true, true, false]),
            ("a Before:2026/3/29", [true, false, false, false]),
            ("during:2026-03 during:2026-03-29", [false, true, true, false]),
            ("after:2026-03-29", [false, false, false, true]),
            ("after:2026-03-28 before:2026-03-30 before:2027-01-01", [false, true, true, false]),
        ] {
            assert_eq!(times.map(|time| search(typed).expect("a search").1.has(time)), expected, "{typed}");
        }
        assert!(["on:2026-02-30", "after:1/2/26", "on: today"].iter().all(|typed| search(typed).is_err()));
    }

    #[test]
    fn flags_wide_signs_and_loose_words_are_read() {
        let loose = |typed: &str| search_with(typed, Matching::Loose).expect("a search").0;

        let flags = [Term::HasLink, Term::HasStar, Term::HasStar, Term::InThread, Term::Saved, Term::ToMe];
        assert_eq!(loose("HAS:link has:pin has:star is:thread is:saved to:me"), flags);
        assert_eq!(loose("in：＃find\u{3000}東京 ｆｒｏｍ：＠ada"), loose("in:find 東京 from:ada"));

        let words = [Term::Loose("mu\u{308}ller".into()), Term::Words("bar".into()), Term::Without("ol".into())];
        assert_eq!(loose("Müller, \"Bär\" -Öl \u{308}"), words);
        assert_eq!(loose("during:lunch"), [Term::Loose("during:lunch".into())]);
    }

    #[test]
    fn or_joins_the_words_and_phrases_beside_it() {
        let words = |text: &str| Term::Words(text.into());
        let any_of = |all: &[&str]| Term::AnyOf(all.iter().map(|one| Wording::Words((*one).into())).collect());
        for (typed, expected) in [
            ("a b OR \"c d\" OR e f", vec![words("a"), any_of(&["b", "c d", "e"]), words("f")]),
            ("a or b", ["a", "or", "b"].map(words).to_vec()),
            ("a \"OR\" b", ["a", "or", "b"].map(words).to_vec()),
            (" OR portland OR ", ["or", "portland", "or"].map(words).to_vec()),
        ] {
            assert_eq!(terms(typed).expect("a search"), expected, "{typed}");
        }

        let long = "a OR ".repeat(TERMS_MAX) + "a";
        for refused in
            ["from:ada OR from:bob", "a OR -b", "a OR on:today", "has:file OR a", "a on:today OR b", long.as_str()]
        {
            assert!(terms(refused).is_err(), "{refused}");
        }
    }

    #[test]
    fn a_loose_word_gets_its_forms_in_english_and_in_the_searchers_language() {
        let form = |language: &str| Wording::FormOf { word: "plans".into(), language: language.into() };
        let (terms, _) = search_with("plans \"plans\" v2", Matching::Inflected("de")).expect("a search");
        let inflected = Term::AnyOf(vec![Wording::Loose("plans".into()), form("de"), form("en")]);
        assert_eq!(terms, [inflected, Term::Words("plans".into()), Term::Loose("v2".into())]);
    }

    #[test]
    fn names_are_found_with_their_places() {
        let typed = " \"in:x\" é From:@„Ann Alpha“ in:#開発 in:@bo";
        let found = Vec::from_iter(named(typed).into_iter().map(|one| (&typed[one.place], one.name, one.is_person)));
        assert_eq!(found, [("„Ann Alpha“", "Ann Alpha", true), ("開発", "開発", false), ("bo", "bo", true)]);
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
            ("-Red, -\"a b\" has:file", vec![Term::Without("red".into()), Term::Without("a b".into()), Term::HasFile]),
            ("--force -5 on:click \"-rf\"", ["--force", "-5", "on:click", "-rf"].map(words).to_vec()),
            ("「定例会議」 『a』《b》 ＂c d＂", ["定例会議", "a", "b", "c d"].map(words).to_vec()),
            ("‘ann’s green door’ x", vec![words("ann's green door"), words("x")]),
            ("-Wall", vec![words("-wall")]),
            ("\"deploy,\"", vec![words("deploy,")]),
            ("\"from:ada", vec![words("from:ada")]),
        ] {
            assert_eq!(terms(typed).expect("a search"), expected, "{typed}");
        }
        let long = "word ".repeat(TERMS_MAX + 1);
        for refused in ["", " ", "\"\"", "\u{301}", "from: ada", "in:", "in:a/b", "in:a in:b", "is:dm", long.as_str()] {
            assert!(matches!(terms(refused), Err(Invalid { .. })), "{refused}");
        }
    }
}
