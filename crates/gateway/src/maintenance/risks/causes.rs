//! Derives the risks from the present state.

use super::{Risk, RiskFacts, Survey, leavers, of_old_data, restored, single_sign_on};
use crate::maintenance::Stored;
use lockstep_chat::{Token, TokenKind};
use lockstep_parse::instants::{DAY_US, instant};
use lockstep_protocol::ids::Timestamp;

const KEY_TEST_LASTS_US: u64 = 365 * DAY_US;
const FILES_PERCENT: u128 = 80;
const NAMES_MAX: usize = 10;
/// No state shows that an admin has checked a restore. Its accepted risks end after this time.
pub(super) const RESTORE_SHOWN_US: u64 = 30 * DAY_US;
const SET_BACKUPS: &str = "Run `lockstep set backups https://HOST/BUCKET --access-key ID`";

pub(super) struct Facts<'a> {
    pub stored: &'a Stored,
    pub record: &'a RiskFacts,
    pub survey: &'a Survey,
    pub now: Timestamp,
}

pub(super) fn risk(id: &str, cause: &str, remedy: &str) -> Risk {
    Risk { id: id.to_owned(), cause: cause.to_owned(), remedy: remedy.to_owned(), accepted_by: None }
}

pub(super) fn minute(at: Timestamp) -> String {
    format!("{:.16} UTC", instant(at).replace('T', " "))
}

pub(super) fn listed(all: impl Iterator<Item = String>) -> String {
    let mut all = Vec::from_iter(all);
    if all.len() > NAMES_MAX {
        let more = all.split_off(NAMES_MAX).len();
        all.push(format!("and {more} more"));
    }
    all.join(", ")
}

/// Whether the risk with this id, which follows from the last restore, still stands.
pub(super) fn follows_restore(Facts { stored, record, now, .. }: &Facts<'_>, id: &str) -> bool {
    let is_open = stored.findings.is_open(id);
    record.restore.as_ref().is_some_and(|restore| is_open || now.0.saturating_sub(restore.at.0) < RESTORE_SHOWN_US)
}

/// Without the name of a token or a private channel: a user chooses it, and the text goes to all admins.
pub(super) fn token_name(token: &Token) -> String {
    let kind = if matches!(token.kind, TokenKind::Webhook { .. }) { "webhook" } else { "token" };
    format!("{kind} {} of {}", token.id, token.user)
}

/// The gravest first.
pub(super) fn all(facts: &Facts<'_>) -> Vec<Risk> {
    let mut all = Vec::from_iter(access(facts));
    all.extend(restored::find(facts));
    all.extend(single_sign_on::find(facts));
    all.extend(leavers::all(facts));
    all.extend([backup_place, recovery_key, mail, ping, files].into_iter().filter_map(|find| find(facts)));
    all.extend(of_old_data::all(facts));
    all
}

/// A cluster without accounts needs no admin. It serves other machines only if its operator has allowed that.
fn access(facts: &Facts<'_>) -> Option<Risk> {
    const ADD_ADMIN: &str = "Run `lockstep user change HANDLE --admin true`";
    if !facts.stored.has_accounts {
        return None;
    }

    match facts.survey.admins.len() {
        0 => Some(risk("no_admin", "The team has no admin, so nobody is notified of problems", ADD_ADMIN)),
        1 => Some(risk(
            "one_admin",
            "The team has one admin, so nobody is notified of problems while that person is away",
            ADD_ADMIN,
        )),
        _ => None,
    }
}

/// A team without any backup has the problem `no_backup` instead.
fn backup_place(Facts { stored, record, .. }: &Facts<'_>) -> Option<Risk> {
    let Some(plan) = &stored.settings.backups else {
        let cause = "Lockstep makes no off-site backups, so the backups may be lost with the machine";
        return stored.backups.last_at.is_some().then(|| risk("local_backups", cause, SET_BACKUPS));
    };

    let place = plan.place.to_string();
    let cause = format!("The backups at {place} are on the server's own disk, and would be lost with it");
    record.own_disks.values().any(|own| *own == place).then(|| risk("own_disk", &cause, SET_BACKUPS))
}

fn recovery_key(Facts { stored, record, now, .. }: &Facts<'_>) -> Option<Risk> {
    let plan = stored.settings.backups.as_ref()?;
    let cause = match &record.key_test {
        Some((key, at)) if *key == plan.key && now.0.saturating_sub(at.0) < KEY_TEST_LASTS_US => return None,
        Some((key, _)) if *key == plan.key => {
            "Nobody has tested the recovery key for a year, and no backup can be restored without it"
        }
        _ => "Nobody has tested the recovery key, and no backup can be restored without it",
    };

    let remedy = "Copy it from your password manager into a file, and run `lockstep verify --all --key-file FILE`";
    Some(risk("untested_key", cause, remedy))
}

fn mail(facts: &Facts<'_>) -> Option<Risk> {
    let cause = "The team has no mail server, so it sends no password reset links and no emails about outages";
    let remedy = "Run `lockstep set mail HOST --from ADDRESS --user NAME`";
    (!facts.stored.settings.has_mail()).then(|| risk("no_mail", cause, remedy))
}

fn ping(facts: &Facts<'_>) -> Option<Risk> {
    let cause = "No external service monitors Lockstep, so nobody is notified if all machines are down";
    let remedy = "Create a check with a period of one minute at such a service, and run `lockstep set ping URL`";
    facts.stored.settings.ping.is_none().then(|| risk("no_ping", cause, remedy))
}

/// A limit of 0 switches uploads off on purpose.
fn files(facts: &Facts<'_>) -> Option<Risk> {
    let percent = (u128::from(facts.survey.file_bytes) * 100).checked_div(facts.survey.limits.max_bytes.into())?;
    let cause = format!("The files take {percent} % of their limit, at which uploads stop");
    (percent >= FILES_PERCENT).then(|| risk("file_limit", &cause, "Raise it with `lockstep set files --max-bytes`"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::maintenance::file_limits::FileLimits;
    use crate::maintenance::settings::BackupPlan;
    use lockstep_repository::{BackupLocation, RecoveryKey};

    fn facts<'a>(stored: &'a Stored, record: &'a RiskFacts, survey: &'a Survey) -> Facts<'a> {
        Facts { stored, record, survey, now: Timestamp(KEY_TEST_LASTS_US) }
    }

    #[test]
    fn a_test_counts_for_one_key_and_one_year() {
        let key = RecoveryKey::generate().public();
        let mut stored = Stored::default();
        stored.settings.backups =
            Some(BackupPlan { place: BackupLocation::Folder("/vault".into()), key: key.clone(), hour: 3, months: 1 });
        let is_risk = |key, at| {
            let record = RiskFacts { key_test: Some((key, Timestamp(at))), ..RiskFacts::default() };
            recovery_key(&facts(&stored, &record, &Survey::default())).is_some()
        };

        assert!(!is_risk(key.clone(), 1));
        assert!(is_risk(key, 0));
        assert!(is_risk(RecoveryKey::generate().public(), 1));
    }

    #[test]
    fn the_files_are_a_risk_before_an_upload_is_refused() {
        let (stored, record) = Default::default();
        let is_risk = |(file_bytes, max_bytes)| {
            let limits = FileLimits { max_bytes, ..FileLimits::default() };
            files(&facts(&stored, &record, &Survey { file_bytes, limits, ..Survey::default() })).is_some()
        };

        assert_eq!([(799, 1_000), (800, 1_000), (5, 0)].map(is_risk), [false, true, false]);
    }

    #[test]
    fn a_team_needs_two_admins() {
        let stored = Stored { has_accounts: true, ..Stored::default() };
        let record = RiskFacts::default();
        let id = |count| {
            let survey = Survey { admins: vec![lockstep_chat::UserName::anonymous(); count], ..Survey::default() };
            access(&facts(&stored, &record, &survey)).map(|risk| risk.id).unwrap_or_default()
        };

        assert_eq!([0, 1, 2].map(id), ["no_admin", "one_admin", ""]);
    }
}
