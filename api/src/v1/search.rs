//! Finds messages by their words.

use super::paging::{List, PageJson, Paging};
use crate::call::parameters::Value;
use crate::call::values::text;
use crate::call::{Answered, Call, Context, Rights, Spec, parameters};
use crate::error::{ApiError, Code};
use crate::parse::search_terms;
use actix_web::http::Method;
use lockstep_protocol::operation::{Invalid, ReadSearch, Term};
use utoipa::openapi::schema::ObjectBuilder;

struct Terms(Vec<Term>);

impl Value for Terms {
    fn parse(_: &str, text: &str) -> Result<Self, ApiError> {
        search_terms::terms(text).map(Self)
    }

    fn schema() -> ObjectBuilder {
        text("deploy")
    }
}

parameters! {
    /// Finds messages in all conversations that the caller may read. The newest come first.
    pub(super) struct Search {
        /// The words to find. Use quotes for a phrase, `from:ada` for an author, and `in:general` for a channel.
        q: Terms,
        paging: Paging,
    }
}

impl Call for Search {
    const SPEC: Spec = Spec::new("search", Method::GET, "/v1/search", Rights::Read).errors(&[Code::ChannelNotFound]);
    type Body = ();
    type Answer<'a> = PageJson<'a>;

    async fn handle(self, context: &Context<'_>, (): ()) -> Answered<Self> {
        let Terms(terms) = self.q;
        let list = List::Search { terms: terms.clone() };
        if self.paging.bounds(&list)?.0.ascending {
            return Err(Invalid::new("order", "must be desc: a search shows the newest messages first").into());
        }
        self.paging.answer(context, list, |page| ReadSearch { terms: terms.clone(), page }).await
    }
}
