//! The texts that timers post in the channel of an on-call team.

use crate::proposals::literal;
use lockstep_chat::{Alert, AlertOrigin, AlertTask, ReadAlert, TeamView, UserName};
use lockstep_gateway::state::ClientApi;
use lockstep_text::harmless;

/// For a timer that posts nothing, or whose own text cannot be made. It fires all the same.
pub(super) const FIXED: &str = "The on-call team needs attention. Open Alerts to see why.";

/// `None` if the task posts nothing, or its subject cannot be read.
pub(super) async fn of(api: &ClientApi, task: &AlertTask, view: Option<&TeamView>) -> Option<String> {
    match task {
        AlertTask::Step { alert, .. } => {
            let alert = api.service.read_as_operator(ReadAlert { id: *alert }).await.ok()?.alert;
            alert.next_target().is_none().then(|| unanswered(&alert, &api.url))
        }
        AlertTask::Heartbeat { source, .. } => {
            let source = view?.sources.iter().find(|known| known.id == *source)?;
            // This text is also the card's title, which would show escapes.
            let name = harmless(source.name.as_str()).replace(['<', '@', '＠', '[', ']', '*', '~', '`'], " ");
            Some(format!("{} missed its heartbeat", name.trim()))
        }
        AlertTask::TellLeft { .. } => Some(left(&view?.team.left, &api.url)),
        AlertTask::Rearm { .. } | AlertTask::EndTest { .. } | AlertTask::MonthlyTest => None,
    }
}

fn unanswered(alert: &Alert, url: &str) -> String {
    let subject = match alert.origin {
        AlertOrigin::Source { .. } => format!("“{}”", literal(&alert.card.title)),
        // A copy of a person's words would outlast that person's erasure.
        AlertOrigin::Person => "an alert".to_owned(),
    };
    format!(
        "Nobody has acknowledged {subject}, and its escalation policy has ended: {url}/c/{}/{}",
        alert.channel, alert.id
    )
}

/// It mentions the leavers, so that it shows them as any other message does, also after an erasure.
fn left(leavers: &[UserName], url: &str) -> String {
    /// More names could exceed the size of the text.
    const NAMES_MAX: usize = 10;

    let mut names = Vec::from_iter(leavers.iter().take(NAMES_MAX).map(|user| format!("<@{user}>")));
    if leavers.len() > NAMES_MAX {
        names.push("and others".to_owned());
    }
    format!("No longer on call: {}. The shifts have moved, so check the schedule: {url}/alerts/teams", names.join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_notice_names_leavers_as_mentions() {
        let handles = ["bob", "eve_2"];
        let notice = left(&handles.map(|handle| UserName::new(handle).expect("a handle")), "https://chat.example");
        assert_eq!(lockstep_text::parse(&notice).mentions(), handles);
    }
}
