//! The risk that a person whom single sign-on has paused for long is a leaver whom no admin has removed.

use super::Risk;
use super::causes::{Facts, listed, risk};
use lockstep_parse::instants::DAY_US;

/// A person who is only on holiday has usually signed in again by then.
const PAUSE_US_MAX: u64 = 14 * DAY_US;

pub(super) fn find(Facts { survey, now, .. }: &Facts<'_>) -> Option<Risk> {
    let paused = survey.pauses.iter().filter(|pause| now.0.saturating_sub(pause.since.0) > PAUSE_US_MAX);
    let names = listed(paused.map(|one| one.user.to_string()));
    let cause = format!(
        "Single sign-on has not confirmed these people for over two weeks, but alerts still ring them, and their apps \
         still work: {names}"
    );
    (!names.is_empty()).then(|| risk("sso_paused", &cause, "Run `lockstep user disable` for each one who has left"))
}

#[cfg(test)]
mod tests {
    use super::super::{RiskFacts, Survey};
    use super::*;
    use crate::maintenance::Stored;
    use lockstep_chat::{Pause, Timestamp, UserName};

    #[test]
    fn a_pause_is_a_risk_after_two_weeks() {
        let pauses = vec![Pause { user: UserName::new("bob").expect("a name"), since: Timestamp(0) }];
        let survey = &Survey { pauses, ..Survey::default() };
        let (stored, record) = (&Stored::default(), &RiskFacts::default());
        let cause = |days: u64| Some(find(&Facts { stored, record, survey, now: Timestamp(days * DAY_US) })?.cause);

        assert_eq!(cause(14), None);
        assert!(cause(15).is_some_and(|cause| cause.ends_with(": bob")));
    }
}
