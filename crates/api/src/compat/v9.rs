//! Cluster version 9, of release 0.2.0.

use lockstep_chat::{During, FileId, MessagePage, Page, Period, ReadThumbnail, SMALL_FILE_BYTES_MAX, Term, TypedRead};
use lockstep_gateway::compat::{Unsupported, if_supported};
use lockstep_gateway::endpoint::{Answered, Context, Endpoint};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::state::ClientApi;
use lockstep_protocol::ids::Timestamp;
use std::time::Duration;

/// The endpoint does not wait for a failover.
const TIMEOUT: Duration = Duration::from_secs(1);

/// Version 9 takes only small files.
pub(crate) async fn file_bytes_max(api: &ClientApi) -> u32 {
    // Thumbnails and large files need the same cluster version, and the version is checked before rights and ids.
    let probe = api.service.fetch(ReadThumbnail { id: FileId(Timestamp(0)) });
    match tokio::time::timeout(TIMEOUT, probe).await {
        Ok(Err(failure)) if failure.is_upgrade_unfinished() => {
            api.file_limits.get().max_file_bytes.min(SMALL_FILE_BYTES_MAX)
        }
        Ok(_) | Err(_) => api.file_limits.get().max_file_bytes,
    }
}

/// Release 0.2.0 answered 413 to a large file. After 503, clients would send it again and again.
pub(crate) fn upload_error(error: ApiError, file_bytes: u32) -> ApiError {
    if error.is_upgrade_unfinished() && file_bytes > SMALL_FILE_BYTES_MAX { ApiError::FileNeedsUpgrade } else { error }
}

/// Reads a page of the messages of a period. Version 9 can select only by ids, so there the period limits the ids.
pub(crate) async fn read_during<E: Endpoint, R: TypedRead<Answer = MessagePage>>(
    context: &Context<'_>,
    page: Page,
    period: Period,
    read: impl Fn(Page) -> R,
    reply: impl Fn(&MessagePage, Page, Period) -> Answered<E>,
) -> Answered<E> {
    if period != Period::default() {
        let answered = context.read_shared(During { period, read: read(page) }, |found| reply(found, page, period));
        if let Some(answer) = if_supported(answered.await)? {
            return Ok(answer);
        }
    }

    let before = page.before.into_iter().chain(period.before).min();
    let page = Page { before, after: page.after.max(period.after), ..page };
    context.read_shared(read(page), |found| reply(found, page, Period::default())).await
}

/// Version 9 orders hits only by id, and knows no days.
pub(crate) fn must_search_by_id(error: &ApiError, terms: &[Term], days: Period) -> bool {
    error.is_upgrade_unfinished() && days == Period::default() && knows(terms)
}

/// Whether a data node of cluster version 9 can decode these terms.
pub(crate) fn knows(terms: &[Term]) -> bool {
    terms.iter().all(|term| matches!(term, Term::Words(_) | Term::From(_) | Term::In(_)))
}
