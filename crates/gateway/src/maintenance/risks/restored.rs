//! The risk that a restore or a recovery has brought ended access back.

use super::causes::{Facts, follows_restore, minute, risk};
use super::{RESTORED, Risk};

pub(super) fn find(facts: &Facts<'_>) -> Option<Risk> {
    let restore = facts.record.restore.as_ref()?;
    if !facts.stored.has_accounts || !follows_restore(facts, RESTORED) {
        return None;
    }

    let at = minute(restore.backup);
    let cause = if restore.is_recovery {
        format!(
            "The recovery of {at} may have lost the last writes, so people and tokens that were removed shortly before may work again"
        )
    } else {
        format!(
            "The server was restored to the backup of {at}. Access that was revoked after the time that the restore reported may work again"
        )
    };
    let remedy = "If you removed people, channel members, tokens or devices after that time, remove them again. Do the \
                  same for passwords and secrets that you replaced. Then accept this risk";
    Some(risk(RESTORED, &cause, remedy))
}

#[cfg(test)]
mod tests {
    use super::super::causes::RESTORE_SHOWN_US;
    use super::super::{Restore, RiskFacts, Survey};
    use super::*;
    use crate::maintenance::Stored;
    use lockstep_chat::UserName;
    use lockstep_protocol::ids::Timestamp;

    #[test]
    fn a_restore_is_a_risk_until_an_admin_accepts_it() {
        let restore = Restore { at: Timestamp(0), ..Restore::new(Timestamp(0)) };
        let record = RiskFacts { restore: Some(restore), ..RiskFacts::default() };
        let is_risk = |accepted_by, now| {
            let mut stored = Stored { has_accounts: true, ..Stored::default() };
            stored.findings.accept_risk(RESTORED, accepted_by, Timestamp(0));
            find(&Facts { stored: &stored, record: &record, survey: &Survey::default(), now: Timestamp(now) }).is_some()
        };

        assert!(is_risk(None, 9 * RESTORE_SHOWN_US));
        assert!(!is_risk(Some(UserName::anonymous()), RESTORE_SHOWN_US));
    }
}
