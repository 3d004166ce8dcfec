//! The parts of an operation that a gateway supplies, because apply cannot: the time, texts and secrets.

use crate::shifts;
use data_encoding::HEXLOWER;
use lockstep_actors::wall_clock;
use lockstep_chat::{
    ALERT_TEXT_BYTES_MAX, ALERT_TITLE_CHARS_MAX, AlertCard, Duty, LABEL_VALUE_CHARS_MAX, LABELS_MAX, OnCallRefusal,
    OnCallTeam, Packed, PolicyStep, ReadOnCallTeams, Refusal, SUMMARY_CHARS_MAX, StepTarget, Text, URL_BYTES_MAX,
};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::state::ClientApi;
use lockstep_parse::literal::literal;
use lockstep_protocol::ids::Timestamp;
use lockstep_text::harmless;

/// For a write that `is_stale`.
const TRIES_MAX: usize = 5;

/// The median of the machines' clocks, or this machine's clock before the first reading. It never waits.
pub(crate) fn team_now(api: &ClientApi) -> Timestamp {
    let Some((clock, read_at)) = api.watched.findings().clock else { return wall_clock::now() };
    Timestamp(clock.0.saturating_add(u64::try_from(read_at.elapsed().as_micros()).unwrap_or_default()))
}

/// Whether the write had no effect, and may succeed after a new read of its team.
pub(crate) fn is_stale(error: &ApiError) -> bool {
    error.code() == Code::Aborted || error.refusal() == Some(&Refusal::OnCall(OnCallRefusal::Stale))
}

/// Writes on the basis of `known`, and of a new reading while the write `is_stale`.
pub(crate) async fn write_past_changes<K, T>(
    known: &K,
    read: impl AsyncFn() -> Result<K, ApiError>,
    write: impl AsyncFn(&K) -> Result<T, ApiError>,
) -> Result<T, ApiError> {
    let mut written = write(known).await;
    for _ in 1..TRIES_MAX {
        if !written.as_ref().is_err_and(is_stale) {
            break;
        }

        let fresh = read().await?;
        written = write(&fresh).await;
    }
    written
}

/// The time and the people for an operation that may fire a step. Everybody replaces a person who is missing here.
pub(crate) async fn duty_of(api: &ClientApi, team: &OnCallTeam) -> Duty {
    let mut duty = shifts::duty(team, team_now(api));
    for PolicyStep { target, .. } in team.policy.steps.iter().filter(|step| step.target.is_other()) {
        let person = if let StepTarget::Team(id, _) = target {
            let other = api.service.read_as_operator(ReadOnCallTeams { team: Some(*id) }).await.unwrap_or_default();
            other.first().and_then(|view| shifts::shift_at(&view.team, duty.now).user)
        } else {
            shifts::next_person(team, duty.now)
        };
        duty.others.extend(person.map(|person| (target.clone(), person)));
    }
    duty
}

/// The labels that the title and the summary do not show, such as a host.
pub(crate) fn other_labels(card: &AlertCard) -> String {
    let is_shown = |value: &str| card.title.contains(value) || card.summary.contains(value);
    let others = card.labels.iter().filter(|(name, value)| name != "severity" && !is_shown(value));
    Vec::from_iter(others.map(|(name, value)| format!("{name}={value}"))).join(", ")
}

/// The text of an alert's message, for search, exports and old clients. The card must be cut.
pub(crate) fn text_of(card: &AlertCard) -> Result<Text, ApiError> {
    let mut text = literal(format!("{}\n{}", card.title, card.summary).trim());
    let labels = literal(&other_labels(card));
    if text.len() + labels.len() < ALERT_TEXT_BYTES_MAX {
        text = format!("{text}\n{labels}");
    }
    Ok(Text::new(text.trim())?)
}

/// A text that is cut ends with an ellipsis.
pub(crate) fn shortened(text: &str, chars_max: usize) -> String {
    if text.chars().nth(chars_max).is_none() {
        return text.to_owned();
    }
    text.chars().take(chars_max.saturating_sub(1)).chain(['…']).collect()
}

/// On one line, and without unsafe characters.
pub(crate) fn line(text: &str) -> String {
    harmless(text).trim().replace(['\n', '\t'], " ")
}

/// The card within its limits, and without unsafe characters. Only its summary keeps line breaks, and it tells of each cut.
pub(crate) fn tidy(card: AlertCard) -> AlertCard {
    let mut cuts = String::new();
    if card.labels.len() > LABELS_MAX {
        cuts += &format!("\n… and {} more labels", card.labels.len() - LABELS_MAX);
    }
    if card.links.iter().any(|(_, url)| url.len() > URL_BYTES_MAX) {
        cuts += "\n… and a link that is too long to keep";
    }

    let summary = shortened(harmless(&card.summary).trim(), SUMMARY_CHARS_MAX - cuts.chars().count());
    let label = |(name, value): &(String, String)| (line(name), shortened(&line(value), LABEL_VALUE_CHARS_MAX));
    let clean = AlertCard {
        title: shortened(&line(&card.title), ALERT_TITLE_CHARS_MAX),
        summary: (summary + &cuts).trim().to_owned(),
        labels: card.labels.iter().map(label).collect(),
        links: card.links.iter().map(|(title, url)| (line(title), line(url))).collect(),
    };
    clean.cut()
}

/// 32 hex digits, because senders check that a key has the length of PagerDuty's.
pub(crate) fn new_secret() -> Result<Packed, ApiError> {
    Ok(Packed(HEXLOWER.encode(&secrets::random::<16>()?).into_bytes()))
}

pub(crate) fn secret_text(secret: &Packed) -> String {
    String::from_utf8_lossy(&secret.0).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_largest_card_has_a_text_that_the_store_takes() {
        for sign in ["~", "😀", "＠"] {
            let long = sign.repeat(20_000);
            let labels = Vec::from_iter((0..20).map(|number| (long.clone(), format!("{number}{long}"))));
            let card =
                tidy(AlertCard { title: format!(" a\n\u{1b}b{long}"), summary: long, labels, links: Vec::new() });

            assert!(card.title.starts_with("a b") && card.title.ends_with('…'));
            assert!(text_of(&card).expect("a text").as_str().len() <= ALERT_TEXT_BYTES_MAX, "{sign}");
        }
    }

    #[test]
    fn a_card_tells_of_each_cut() {
        let links = vec![("Graph".to_owned(), format!("https://example.org/{}", "q".repeat(1_200)))];
        let card =
            AlertCard { summary: "s".repeat(2_000), labels: vec![Default::default(); 16], links, ..Default::default() };

        let card = tidy(card);
        assert!(card.summary.ends_with("s…\n… and 4 more labels\n… and a link that is too long to keep"), "{card:?}");
        assert_eq!(tidy(card.clone()), card);
    }
}
