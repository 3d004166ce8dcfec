//! Records the requests of one page of the benchmark, so that a test can compare them with those of the real page.

use super::chart::Chart;
use super::office::Office;
use super::page::{Mirror, Page, Person};
use super::phases::{TIMEOUT, until};
use crate::LabError;
use lockstep_client::Gateway;
use std::rc::Rc;
use std::time::Instant;

/// The messages of a first visit, a return and a reconnection, as JSON. A request outside the socket has the fields
/// `http`, `path` and `arrival`. Needs an actix thread, and a cluster in which nobody posts.
pub async fn record(gateway: Gateway, person: &Person) -> Result<[Vec<String>; 3], LabError> {
    let chart = Chart { conversations: Vec::new(), joined: vec![Vec::new()] };
    let office = Office::new(Rc::new(chart), Rc::default(), vec![gateway]);

    let page = Page::open(&office, 0, person.clone(), Mirror::default(), Instant::now());
    let first_visit = until_settled(&office, &page).await?;
    let page = Page::open(&office, 0, person.clone(), page.mirror.take(), Instant::now());
    let second_visit = until_settled(&office, &page).await?;
    page.reconnect();
    Ok([first_visit, second_visit, until_settled(&office, &page).await?])
}

async fn until_settled(office: &Office, page: &Page) -> Result<Vec<String>, LabError> {
    *page.line.recording.borrow_mut() = Some(Vec::new());
    let is_settled = until(TIMEOUT, || page.is_settled.get()).await;
    page.stop();

    let report = office.report.borrow();
    if !is_settled || !report.faults.is_empty() {
        return Err(LabError::new(format!("the page did not open: {:?}", report.faults)));
    }
    Ok(page.line.recording.take().unwrap_or_default())
}
