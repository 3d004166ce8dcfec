//! Reads a typed search.
//!
//! `from:` and `in:` take the names that the web app shows. A handle or the name of a public channel always wins.

use crate::endpoint::Context;
use crate::error::ApiError;
use jiff::tz::TimeZone;
use lockstep_actors::wall_clock;
use lockstep_chat::{
    FindChannels, FindUsers, Invalid, Label, Period, Proof, ReadJoined, Term, UserFilter, Window, fold,
};
use lockstep_parse::names;
use lockstep_parse::search_terms::{self, Matching, Named, Searcher, named, narrowed};

/// Equal names come first, and two are enough to see that a name is ambiguous.
const WINDOW: Window = Window { skip: 0, limit: 10 };

fn is_shown_as(shown: Option<&Label>, name: &Label) -> bool {
    shown.is_some_and(|shown| fold(shown.as_str().trim_start_matches('#')) == fold(name.as_str()))
}

/// The handles of the people with this full name, or else with this first name. Empty if the name is a handle.
async fn people(context: &Context<'_>, name: &Label) -> Result<Vec<String>, ApiError> {
    let find = async |words, names| {
        let read = FindUsers { words, names, filter: UserFilter::All, channel: None, window: WINDOW };
        Ok::<_, ApiError>(context.read(read).await?.found)
    };
    if let Ok(handle) = names::handle(name.as_str())
        && (name.as_str().eq_ignore_ascii_case("me") || !find(None, Some(vec![handle])).await?.is_empty())
    {
        return Ok(Vec::new());
    }
    let accounts = Vec::from_iter(find(Some(name.clone()), None).await?.into_iter().map(|found| found.profile.account));
    let with = |fits: &dyn Fn(&Label) -> bool| {
        let fitting = accounts.iter().filter(|account| account.display_name.as_ref().is_some_and(fits));
        Vec::from_iter(fitting.map(|account| account.user.to_string()))
    };
    let whole = with(&|shown| is_shown_as(Some(shown), name));
    let is_first_name = |shown: &Label| fold(shown.as_str()).split(' ').next() == Some(&fold(name.as_str()));
    Ok(if whole.is_empty() { with(&is_first_name) } else { whole })
}

/// The keys of the channels with this title that the caller may read. Empty if the name is a channel's own.
async fn channels(context: &Context<'_>, name: &Label) -> Result<Vec<String>, ApiError> {
    let user = context.me()?;
    let find = async |words, names| {
        let read = FindChannels { words, names, is_archived: None, user: user.clone(), window: WINDOW };
        Ok::<_, ApiError>(context.read(read).await?.found)
    };
    if let Ok(key) = names::channel(name.as_str())
        && !find(None, Some(vec![key])).await?.is_empty()
    {
        return Ok(Vec::new());
    }
    let public = find(Some(name.clone()), None).await?.into_iter().map(|found| found.described);
    let public = public.map(|one| (one.channel.name, one.details.unwrap_or_default().title));
    let joined = context.read_own(ReadJoined { user: user.clone() }).await?.into_iter();
    let private = joined.filter(|one| one.conversation.channel.name.is_private(&one.attributes));
    let private = private.map(|one| (one.conversation.channel.name, one.conversation.details.title));
    Ok(public
        .chain(private)
        .filter(|(_, title)| is_shown_as(title.as_ref(), name))
        .map(|(key, _)| key.to_string())
        .collect())
}

/// `None` if the name stays as it is.
async fn resolve(context: &Context<'_>, Named { name, is_person, .. }: &Named<'_>) -> Result<Option<String>, ApiError> {
    let Ok(label) = Label::new(name) else { return Ok(None) };
    let found = if *is_person { people(context, &label).await? } else { channels(context, &label).await? };

    let is_key = if *is_person { names::handle(name).is_ok() } else { names::channel(name).is_ok() };
    match &found[..] {
        [one] => Ok(Some(one.clone())),
        [] if is_key => Ok(Some((*name).to_owned())),
        [] => Err(Invalid::new("q", format!("names {name}, which is not a person or channel that you know")).into()),
        all => {
            Err(Invalid::new("q", format!("names {name}, which matches several; write one of {}", all.join(", ")))
                .into())
        }
    }
}

/// The search, with handles and keys instead of display names.
async fn replaced(context: &Context<'_>, typed: &str) -> Result<String, ApiError> {
    let mut search = typed.to_owned();
    for one in named(typed).into_iter().rev() {
        if let Some(key) = resolve(context, &one).await? {
            search.replace_range(one.place, &format!("{key} "));
        }
    }
    Ok(search)
}

/// The meaning that a typed search has for the caller.
pub async fn terms_of(
    context: &Context<'_>,
    typed: &str,
    zone: &TimeZone,
    matching: Matching,
) -> Result<(Vec<Term>, Period), ApiError> {
    let matching = match matching {
        Matching::Inflected(_) if !context.api.service.finds_word_forms().await? => Matching::Loose,
        matching => matching,
    };
    let searcher =
        Searcher { me: &|| context.me(), direct_name: names::direct_name, zone, now: wall_clock::now(), matching };
    let (terms, period) = search_terms::terms(&replaced(context, &narrowed(typed)).await?, &searcher)?;

    // A search does not believe a claimed name, so these filters would silently find nothing.
    if context.caller.proof == Proof::Claimed && terms.iter().any(|term| matches!(term, Term::Saved | Term::ToMe)) {
        return Err(Invalid::new("q", "has is:saved or to:me, which need an account; sign in, or send a token").into());
    }
    Ok((terms, period))
}
