//! The scribe's check of promise S7: after each write, every gateway must show exactly the expected inbox.

use super::model::Verdict;
use super::{AUTHOR, Scribe, Stopped};
use crate::drill::wire::Request;
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The user whose inbox is checked.
pub(super) const OWNER: &str = "drill-inbox";

/// The items that must be new, by id.
#[derive(Debug, Default)]
pub(super) struct Expected {
    reasons: BTreeMap<String, &'static str>,
    /// A conversation's read position covers these. A gateway may store it late, or never.
    may_be_seen: BTreeSet<String>,
}

impl Expected {
    fn judge(&self, answer: &Value) -> Verdict {
        let items = answer["items"].as_array().ok_or_else(|| format!("{answer} is no inbox"))?;
        let shown = Vec::from_iter(items.iter().map(|item| (item["message"]["id"].as_str(), item["reason"].as_str())));
        let all = self.reasons.iter().rev().map(|(id, reason)| (Some(id.as_str()), Some(*reason)));
        let is_due =
            |item: &(Option<&str>, _)| shown.contains(item) || !self.may_be_seen.contains(item.0.unwrap_or_default());
        let expected = Vec::from_iter(all.filter(is_due));
        if shown == expected { Ok(vec!["inbox"]) } else { Err(format!("expected {expected:?}, got {shown:?}")) }
    }
}

impl Scribe {
    fn inbox_path(&self, rest: &str) -> String {
        format!("/v1/channels/inbox-{}{rest}", self.shared.names.run)
    }

    /// The owner joins a channel, and gets a mention elsewhere that must outlast all faults.
    pub(super) async fn open_inbox(&mut self) -> Result<(), Stopped> {
        self.write(&mut Request::new(OWNER, "PUT", self.inbox_path(""), None)).await?;
        self.write(&mut Request::new(OWNER, "POST", self.inbox_path("/members"), Some(json!({ "handle": OWNER }))))
            .await?;
        self.write(&mut Request::new(AUTHOR, "PUT", self.inbox_path("-other"), None)).await?;
        let body = json!({ "text": format!("@{OWNER}") });
        let answer =
            self.write(&mut Request::new(AUTHOR, "POST", self.inbox_path("-other/messages"), Some(body))).await?;
        self.inbox.reasons.insert(answer["message"]["id"].as_str().unwrap_or_default().to_owned(), "mention");
        Ok(())
    }

    /// Causes an item of each kind, does things that must not end them, and then ends each in its own way.
    pub(super) async fn inbox_round(&mut self) -> Result<(), Stopped> {
        let mention = format!("@{OWNER}");
        let thread = self.says(OWNER, json!({ "text": "a question" }), None).await?;
        let reply = self.says(AUTHOR, json!({ "text": "an answer", "thread": thread }), Some("reply")).await?;
        let named = self.says(AUTHOR, json!({ "text": mention, "thread": thread }), Some("mention")).await?;
        let for_all = self.says(AUTHOR, json!({ "text": "@channel" }), Some("everyone")).await?;
        let edited = self.says(AUTHOR, json!({ "text": "for somebody" }), None).await?;
        self.inbox.reasons.insert(edited.clone(), "mention");
        self.does(Request::new(AUTHOR, "PATCH", format!("/v1/messages/{edited}"), Some(json!({ "text": mention }))))
            .await?;

        let own = self.says(OWNER, json!({ "text": "thanks", "thread": thread }), None).await?;
        self.inbox.may_be_seen = [for_all.clone()].into();
        self.does(Request::new(OWNER, "PUT", self.inbox_path(&format!("/read?id={own}")), None)).await?;

        self.inbox.reasons.remove(&reply);
        self.does(Request::new(OWNER, "PUT", format!("/v1/messages/{thread}/read?id={reply}"), None)).await?;
        self.inbox.reasons.remove(&named);
        self.does(Request::new(AUTHOR, "DELETE", format!("/v1/messages/{named}"), None)).await?;
        self.inbox.reasons.retain(|id, _| ![&for_all, &edited].contains(&id));
        self.does(Request::new(OWNER, "POST", "/v1/inbox/done".to_owned(), Some(json!({ "ids": [for_all, edited] }))))
            .await
    }

    /// Posts, and returns the id. With a `reason`, the message is meant for the owner.
    async fn says(&mut self, user: &'static str, body: Value, reason: Option<&'static str>) -> Result<String, Stopped> {
        let answer = self.write(&mut Request::new(user, "POST", self.inbox_path("/messages"), Some(body))).await?;
        let id = answer["message"]["id"].as_str().unwrap_or_default().to_owned();
        self.inbox.reasons.extend(reason.map(|reason| (id.clone(), reason)));
        self.check_inbox().await;
        Ok(id)
    }

    /// Sends a write whose effect is expected already.
    async fn does(&mut self, mut request: Request) -> Result<(), Stopped> {
        self.write(&mut request).await?;
        self.check_inbox().await;
        Ok(())
    }

    async fn check_inbox(&mut self) {
        let request = Request::new(OWNER, "GET", "/v1/inbox".to_owned(), None);
        self.ask_all(&request, |scribe, answer| scribe.inbox.judge(answer)).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn s7_only_an_item_behind_a_read_position_may_be_missing() {
        let expected = Expected {
            reasons: [("1".into(), "reply"), ("2".into(), "everyone")].into(),
            may_be_seen: ["2".into()].into(),
        };
        let passes = |items: &[(&str, &str)]| {
            let items =
                Vec::from_iter(items.iter().map(|(id, reason)| json!({ "reason": reason, "message": { "id": id } })));
            expected.judge(&json!({ "items": items })).is_ok()
        };
        assert!(passes(&[("2", "everyone"), ("1", "reply")]) && passes(&[("1", "reply")]));
        assert!(
            !passes(&[("2", "everyone")]) && !passes(&[("1", "mention")]) && !passes(&[("3", "reply"), ("1", "reply")])
        );
    }
}
