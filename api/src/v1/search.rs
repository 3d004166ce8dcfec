//! Finds messages by their words.

use super::conversations::direct_name;
use super::paging::{List, PageJson, Paging};
use crate::call::parameters::Value;
use crate::call::values::text;
use crate::call::{Answered, Call, Context, Rights, Spec, parameters};
use crate::error::{ApiError, Code};
use crate::parse::search_terms::{self, Searcher};
use actix_web::http::Method;
use lockstep_protocol::operation::{Invalid, ReadSearch};
use utoipa::openapi::schema::ObjectBuilder;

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
        let terms = search_terms::terms(&self.q.0, &Searcher { me: &|| context.me(), direct_name })?;
        let list = List::Search { terms: terms.clone() };
        if self.paging.bounds(&list)?.0.ascending {
            return Err(Invalid::new("order", "must be desc: a search shows the newest messages first").into());
        }
        self.paging.answer(context, list, |page| ReadSearch { terms: terms.clone(), page }).await
    }
}
