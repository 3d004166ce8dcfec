//! The parts of an operation that a gateway supplies, because apply cannot: the time, texts and secrets.

use data_encoding::HEXLOWER;
use lockstep_actors::wall_clock;
use lockstep_chat::{AlertCard, OnCallRefusal, Packed, Post, Proof, Refusal, Text, UserName};
use lockstep_gateway::auth::secrets;
use lockstep_gateway::error::{ApiError, Code};
use lockstep_gateway::parse::literal::literal;
use lockstep_gateway::parse::names;
use lockstep_gateway::state::ClientApi;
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

/// The text of an alert's message, for search, exports and old clients. The card must be cut.
pub(crate) fn text_of(card: &AlertCard) -> Result<Text, ApiError> {
    Ok(Text::new(literal(&format!("{}\n{}", card.title, card.summary)).trim())?)
}

/// The card within its limits, and without unsafe characters. Only its summary keeps line breaks.
pub(crate) fn tidy(card: AlertCard) -> AlertCard {
    let line = |text: &str| harmless(text).trim().replace(['\n', '\t'], " ");
    let lines = |(name, value): &(String, String)| (line(name), line(value));

    let clean = AlertCard {
        title: line(&card.title),
        summary: harmless(&card.summary).trim().to_owned(),
        labels: card.labels.iter().map(lines).collect(),
        links: card.links.iter().map(lines).collect(),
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

/// A direct message from the bot. A repeat with the same `occasion` posts nothing new.
pub(crate) async fn tell_once(api: &ClientApi, user: &UserName, occasion: &str, text: Text) -> Result<(), ApiError> {
    let channel = api.service.open_with_own_bot(user).await?;
    let key = format!("{occasion}-{channel}");
    let owner = names::scoped_key(UserName::own_bot(), Some(key.as_str()))?;
    api.service.write_past_aborts(owner, Proof::Operator, Post { channel, text, create_channel: false }).await?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_largest_card_has_a_text_that_the_store_takes() {
        let long = "~".repeat(20_000);
        let card = tidy(AlertCard { title: format!(" a\n\u{1b}b{long}"), summary: long, ..AlertCard::default() });

        assert!(card.title.starts_with("a b~"));
        assert!(text_of(&card).expect("a text").as_str().len() <= lockstep_chat::ALERT_TEXT_BYTES_MAX);
    }
}
