//! Finds messages by their words.

mod forms;
mod relevance;

use super::paging::{CursorState, PageJson, Paging, Ranking};
use actix_web::http::Method;
use jiff::tz::TimeZone;
use lockstep_chat::{FindMessages, Hits, Invalid, MessageList, MessagePage, Period, Term};
use lockstep_gateway::actions::search::terms_of;
use lockstep_gateway::endpoint::parameters::Value;
use lockstep_gateway::endpoint::values::text;
use lockstep_gateway::endpoint::{Answered, Context, Endpoint, Reply, Rights, Spec, parameters};
use lockstep_gateway::error::{ApiError, Code};
use lockstep_parse::search_terms::{Matching, narrowed};
use lockstep_protocol::operation::OperationError;
use utoipa::openapi::schema::{ObjectBuilder, Type};

/// The search as it was typed. Its meaning depends on the caller.
struct Terms(String);

impl Value for Terms {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        Ok(Self(text.to_owned()))
    }

    fn schema() -> ObjectBuilder {
        text("deploy")
    }
}

struct Words(Matching);

impl Value for Words {
    const DEFAULT: Option<Self> = Some(Self(Matching::Prefix));

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        match text {
            "prefix" => Ok(Self(Matching::Prefix)),
            "loose" => Ok(Self(Matching::Loose)),
            _ => Err(Invalid::new(name, "must be prefix or loose").into()),
        }
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some(["prefix", "loose"]))
    }
}

/// The languages of the web app.
const LANGUAGES: [&str; 5] = ["en", "de", "es", "fr", "ja"];

struct Language(&'static str);

impl Value for Language {
    const DEFAULT: Option<Self> = Some(Self("en"));

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        let known = LANGUAGES.into_iter().find(|known| *known == text);
        known.map(Self).ok_or_else(|| Invalid::new(name, format!("must be one of {}", LANGUAGES.join(", "))).into())
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some(LANGUAGES))
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Sort {
    Newest,
    Relevance,
}

impl Value for Sort {
    const DEFAULT: Option<Self> = Some(Self::Newest);

    fn parse(name: &str, text: &str) -> Result<Self, ApiError> {
        match text {
            "newest" => Ok(Self::Newest),
            "relevance" => Ok(Self::Relevance),
            _ => Err(Invalid::new(name, "must be newest or relevance").into()),
        }
    }

    fn schema() -> ObjectBuilder {
        ObjectBuilder::new().schema_type(Type::String).enum_values(Some(["newest", "relevance"]))
    }
}

parameters! {
    /// Finds messages in all conversations that the caller may read. By default, the newest come first.
    ///
    /// A message must contain all words. Case and accents are ignored, a word also matches as a prefix, and in scripts
    /// without spaces it matches anywhere. Punctuation around a word and `*` are ignored unless the word is quoted.
    /// `OR` binds only its two neighbours. A minus excludes a term only if a letter or a quote follows it and the query
    /// has another term. A filter with an ambiguous name is refused, and so are Slack's `has:reaction` and `is:dm`.
    /// Months are in English.
    ///
    /// The search covers the text without markup, link targets, the names of mentioned people, forwarded copies, poll
    /// options and file names. It also covers the first 128 KiB of each text file, and at most 256 KiB for each
    /// message. It reads UTF-8, and UTF-16 with a byte order mark, and guesses older encodings such as Windows-1252. A
    /// message is found as soon as its post has succeeded. Deleted texts and earlier versions are not found.
    ///
    /// Repeat `words`, `sort` and `language` with each cursor. Each request does a bounded amount of work, so pages are
    /// often short while the index is being built.
    pub(super) struct Search {
        /// The words to find. It also takes `"a phrase"`, `one OR other`, `-word`, `from:`, `in:`, `before:`, `after:`, `on:` and `during:`.
        /// Further filters are `has:file`, `has:link`, `has:pin`, `is:thread`, `is:saved` and `to:me`.
        q: Terms,
        /// `loose` also finds other grammatical forms of a word, finds it inside longer words, and takes `ue` for `ü`.
        /// The default is `prefix`.
        words: Words,
        /// With `words=loose`, the search knows the grammar of this language beside that of English.
        language: Language,
        /// `relevance` sorts up to 200 of the newest hits by their match, and then the next ones. The default is `newest`.
        sort: Sort,
        /// The time zone of the days in `q`. The default is UTC.
        time_zone: TimeZone,
        paging: Paging,
    }
}

impl Endpoint for Search {
    const SPEC: Spec = Spec::new("search", Method::GET, "/v1/search", Rights::Read).errors(&[Code::ChannelNotFound]);
    type Body = ();
    type Answer<'a> = PageJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let matching =
            if self.words.0 == Matching::Loose { Matching::Inflected(self.language.0) } else { self.words.0 };
        let (terms, days) = terms_of(context, &self.q.0, &self.time_zone, matching).await?;
        let first = self.first_read(terms, days)?;

        let answered = match self.sort {
            Sort::Newest => by_time(context, self.resumed(first)?).await,
            Sort::Relevance => relevance::answer(context, self.ranking(first)?).await,
        };
        match answered {
            Err(error) if lacks_direct(&error) && narrowed(&self.q.0).contains(":@") => no_hits(),
            answered => answered,
        }
    }
}

impl Search {
    fn first_read(&self, terms: Vec<Term>, days: Period) -> Result<FindMessages, ApiError> {
        let (page, period) = self.paging.first();
        if page.ascending {
            return Err(Invalid::new("order", "must be desc: a search shows the newest messages first").into());
        }

        let ids = Period { before: page.before, after: page.after };
        Ok(FindMessages { terms, period: period.within(days), ids, limit: page.limit, resume: Box::default() })
    }

    fn resumed(&self, first: FindMessages) -> Result<FindMessages, ApiError> {
        let resumed = self.paging.cursor().decode(|text| match CursorState::decode(text)? {
            CursorState::Hits(read) if read.terms == first.terms => Some(FindMessages { limit: first.limit, ..read }),
            _ => None,
        })?;
        Ok(resumed.unwrap_or(first))
    }

    fn ranking(&self, first: FindMessages) -> Result<Ranking, ApiError> {
        let resumed = self.paging.cursor().decode(|text| match CursorState::decode(text)? {
            CursorState::Relevant(mut ranking) if ranking.read.terms == first.terms => {
                ranking.read.limit = first.limit;
                Some(ranking)
            }
            _ => None,
        })?;
        Ok(resumed.unwrap_or(Ranking { rest: Vec::new(), read: first, has_older: true }))
    }
}

/// The caller has no direct conversation with the person of `in:@`.
fn lacks_direct(error: &ApiError) -> bool {
    matches!(error, ApiError::Operation { error: OperationError::ChannelNotFound { channel }, .. } if channel.is_direct())
}

fn no_hits() -> Answered<Search> {
    Reply::of(&PageJson::of(&MessagePage::new(MessageList::AcrossChannels(Vec::new()), false), None))
}

async fn by_time(context: &Context<'_>, read: FindMessages) -> Answered<Search> {
    let Hits { page, next } = context.read(read.clone()).await?;
    let forms = forms::of(&page, &read.terms);
    let next = next.and_then(|resume| CursorState::Hits(FindMessages { resume: resume.into(), ..read }).encode());
    Reply::of(&PageJson::of(&page, next).with_forms(forms))
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_chat::{ChannelName, Refusal, UserName};
    use lockstep_parse::names::direct_name;

    #[test]
    fn only_a_missing_direct_conversation_counts_as_no_hits() {
        let direct = direct_name(&[UserName::anonymous()]);
        let public = ChannelName::new("general").expect("a name");
        let errors = [direct, public].map(|channel| ApiError::from(Refusal::ChannelNotFound(channel)));
        assert_eq!(errors.each_ref().map(lacks_direct), [true, false]);
    }
}
