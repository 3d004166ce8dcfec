//! Waits for the search indexes of Lockstep's data nodes, which catch up after a burst of posts.

use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use tokio::time::sleep;

use crate::http;

/// An index that nobody searches looks for new messages only every 10 s, and calls itself current until then.
const NEXT_STEP: Duration = Duration::from_secs(11);
const LIMIT: Duration = Duration::from_secs(300);

pub async fn until_current(metrics_at: &[String]) -> Result<()> {
    let limit = Instant::now() + LIMIT;
    sleep(NEXT_STEP).await;
    for at in metrics_at {
        let request = http::request("GET", "/metrics", "", "");
        while !http::ask_for_text(at, &request).await?.contains("\nlockstep_search_index_behind 0") {
            ensure!(Instant::now() < limit, "{at}: the search index does not catch up");
            sleep(Duration::from_millis(200)).await;
        }
    }
    Ok(())
}
