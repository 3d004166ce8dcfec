//! Cluster version 11, of release 0.4.0.

use lockstep_chat::{FindMessages, Hits, MessagePage, Term, fold};
use lockstep_gateway::compat::Unsupported;
use lockstep_gateway::endpoint::Context;
use lockstep_gateway::error::ApiError;

/// Version 11 finds only the beginnings of words, in one spelling.
pub(crate) fn strict(terms: &[Term]) -> Vec<Term> {
    let strict = |term: &Term| if let Term::Loose(word) = term { Term::Words(fold(word).into()) } else { term.clone() };
    terms.iter().map(strict).collect()
}

/// Reads a page of hits, with strict words if the cluster knows no loose ones.
pub(crate) async fn find(context: &Context<'_>, read: &FindMessages) -> Result<Hits<MessagePage>, ApiError> {
    match context.read(read.clone()).await {
        Err(error) if error.is_upgrade_unfinished() && strict(&read.terms) != read.terms => {
            context.read(FindMessages { terms: strict(&read.terms), ..read.clone() }).await
        }
        hits => hits,
    }
}
