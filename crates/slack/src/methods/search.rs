//! `search.messages`. Slack's clients count pages and expect a total, so each request reads all hits, up to a limit.

use super::history::{PAGE_BYTES_MAX, rendered_bytes};
use super::refused::SlackError;
use super::request::SlackRequest;
use super::table::Answer;
use super::view::referred;
use jiff::tz::TimeZone;
use lockstep_actors::wall_clock;
use lockstep_chat::{FindMessages, Hits, MessagePage, PAGE_MAX, Period};
use lockstep_gateway::error::ApiError;
use lockstep_gateway::limits::memory::Claim;
use lockstep_parse::names::direct_name;
use lockstep_parse::search_terms::{Matching, Searcher, terms};
use serde_json::json;
use std::collections::BTreeMap;

const COUNT_MAX: u32 = 100;
/// Without an index, one read covers only a part of the messages.
const READS_MAX: usize = 50;

/// Turns `from:<@U1>` into `from:@ada`, and `in:<#C1|news>` into `in:general`.
fn with_names(word: &str) -> Option<String> {
    let (filter, id) = word.split_once(':').filter(|(_, id)| id.starts_with("<@") || id.starts_with("<#"))?;
    let sign = if id.starts_with("<@") { "@" } else { "" };
    Some(format!("{filter}:{sign}{}", lockstep_text::parse(id).spans().next()?.target))
}

impl SlackRequest<'_> {
    /// The newest hits, and whether there may be more.
    async fn hits(&self, query: &str, claim: &mut Claim) -> Result<(Vec<MessagePage>, bool), SlackError> {
        let typed =
            String::from_iter(query.split(' ').map(|word| with_names(word).unwrap_or_else(|| word.to_owned()) + " "));
        let (terms, period) = terms(
            &typed,
            &Searcher {
                me: &|| Ok::<_, ApiError>(self.me.clone()),
                direct_name,
                zone: &TimeZone::UTC,
                now: wall_clock::now(),
                matching: Matching::Prefix,
            },
        )?;
        let mut read = FindMessages { terms, period, ids: Period::default(), limit: PAGE_MAX, resume: Box::default() };
        let mut pages = Vec::new();
        while read.limit > 0 && pages.len() < READS_MAX && claim.bytes() < PAGE_BYTES_MAX {
            let Hits { page, next } = match self.read(read.clone()).await {
                Err(refused) if refused.code == "channel_not_found" => return Ok((pages, false)),
                hits => hits?,
            };
            claim.try_set(
                claim.bytes()
                    + page.messages.bytes()
                    + page.notes.values().flatten().map(rendered_bytes).sum::<usize>(),
            )?;
            read.limit = read.limit.saturating_sub(u32::try_from(page.messages.len()).unwrap_or(PAGE_MAX));
            pages.push(page);
            let Some(next) = next else { return Ok((pages, false)) };
            *read.resume = next;
        }
        Ok((pages, true))
    }

    pub async fn search(&self) -> Answer {
        let query = self.parameters.text("query").ok_or_else(|| SlackError::because("no_query", "send `query`"))?;
        let count = self.parameters.limit_or(20)?.min(COUNT_MAX) as usize;
        let mut claim = self.budget.claim(0);
        let page = usize::from(self.parameters.text("page").and_then(|page| page.parse().ok()).unwrap_or(1_u16).max(1));
        let (found, is_cut) = self.hits(query, &mut claim).await?;
        let mut all =
            Vec::from_iter(found.iter().flat_map(|page| page.messages.iter().map(|one| (one, page.notes_of(one.id)))));
        if self.parameters.text("sort_dir") == Some("asc") {
            all.reverse();
        }
        let shown = all.chunks(count).nth(page - 1).unwrap_or_default();
        let view = self.view(referred(shown.iter().copied())).await?;
        let mut channels = BTreeMap::new();
        let mut matches = Vec::new();
        for &(message, notes) in shown {
            let Some(mut json) = view.linked_message(message, notes) else { continue };
            json["channel"] = match channels.remove(message.channel) {
                Some(known) => known,
                None => self.channel_json(&self.described(message.channel.clone()).await?).await?,
            };
            channels.insert(message.channel, json["channel"].clone());
            json["username"] = json!(json["username"].as_str().unwrap_or(message.user));
            matches.push(json);
        }
        let total = all.len();
        let pages = all.len().div_ceil(count);
        let skipped = (page - 1) * count;
        let mut json = json!({ "query": query, "messages": {
            "total": total,
            "matches": matches,
            "paging": { "count": count, "page": page, "pages": pages, "total": total },
            "pagination": {
                "per_page": count, "page": page, "page_count": pages, "total_count": total,
                "first": skipped + 1, "last": skipped + shown.len(),
            },
        } });
        if is_cut {
            json["warning"] = json!("older_matches_omitted");
        }
        Ok(json)
    }
}
