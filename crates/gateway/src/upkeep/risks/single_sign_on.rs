//! The risks that a person keeps their access after the provider of single sign-on has disabled them.

use super::Risk;
use super::causes::{Facts, listed, risk, token_name};
use lockstep_chat::Token;

/// A longer session outlasts a leaver's last week.
const SESSION_HOURS_MAX: u64 = 7 * 24;

pub(super) fn all(facts: &Facts<'_>) -> Vec<Risk> {
    provider_sessions(facts).into_iter().chain(provider_tokens(facts)).collect()
}

/// `None` without single sign-on, or if a directory tells Lockstep of leavers.
fn unwatched_tokens<'a>(facts: &Facts<'a>) -> Option<&'a [Token]> {
    let directory = &facts.stored.directory;
    if directory.scim.is_some() || directory.ldap.is_some() {
        return None;
    }
    facts.survey.loose_tokens.of_provider.as_deref()
}

fn provider_sessions(facts: &Facts<'_>) -> Option<Risk> {
    unwatched_tokens(facts)?;
    let hours = facts.record.session_hours.values().max()?;
    let cause = format!(
        "A person who is disabled at the provider of single sign-on stays signed in for up to {} days",
        hours / 24
    );
    let remedy = "Set `sessions.lifetime_hours = 24` on each machine, or connect the company's directory with `lockstep set scim`";
    (*hours > SESSION_HOURS_MAX).then(|| risk("sso_sessions", &cause, remedy))
}

fn provider_tokens(facts: &Facts<'_>) -> Option<Risk> {
    let tokens = unwatched_tokens(facts)?;
    let cause = format!(
        "These tokens go on if their person is disabled at the provider of single sign-on: {}",
        listed(tokens.iter().map(token_name))
    );
    let remedy =
        "Run `lockstep user disable` for each leaver, or connect the company's directory with `lockstep set scim`";
    (!tokens.is_empty()).then(|| risk("sso_tokens", &cause, remedy))
}

#[cfg(test)]
mod tests {
    use super::super::{RiskFacts, Survey};
    use super::*;
    use crate::upkeep::Stored;
    use crate::upkeep::directory::Scim;
    use lockstep_chat::{ChannelName, TokenHash, TokenId, TokenKind, UserName};
    use lockstep_protocol::ids::Timestamp;

    fn ids(stored: &Stored, record: &RiskFacts, survey: &Survey) -> Vec<String> {
        all(&Facts { stored, record, survey, now: Timestamp(0) }).into_iter().map(|risk| risk.id).collect()
    }

    #[test]
    fn single_sign_on_is_a_risk_until_sessions_are_short_or_a_directory_reports_leavers() {
        let mut stored = Stored::default();
        let mut record = RiskFacts { session_hours: [("a".into(), 8_760)].into(), ..RiskFacts::default() };
        let mut survey = Survey::default();
        assert_eq!(ids(&stored, &record, &survey), [""; 0], "no provider");

        let kind = TokenKind::Webhook { channel: ChannelName::new("general").expect("a name") };
        survey.loose_tokens.of_provider = Some(vec![Token::new(UserName::anonymous(), TokenId(Timestamp(1)), kind)]);
        assert_eq!(ids(&stored, &record, &survey), ["sso_sessions", "sso_tokens"]);

        record.session_hours.insert("a".into(), 24);
        assert_eq!(ids(&stored, &record, &survey), ["sso_tokens"]);

        stored.directory.scim = Some(Scim { token: TokenHash([0; 32]), changed_at: None });
        assert_eq!(ids(&stored, &record, &survey), [""; 0]);
    }
}
