//! The problems of backups, the bucket, mail, apps, ordered certificates and settings. Only admins may see them.

use super::{Kind, Problem};
use crate::json::instant;
use crate::maintenance::Stored;
use crate::maintenance::chores::{BACKUP, CERTIFICATE};
use crate::maintenance::directory::Ldap;
use crate::maintenance::machines::{live_gateways, live_processes};
use crate::maintenance::settings::{BackupPlan, FILES, MAIL};
use crate::service::files::bucket::BucketChoice;
use lockstep_actors::gateway::ClusterReport;
use lockstep_chat::{JobName, LastError};
use lockstep_parse::instants::DAY_US;
use lockstep_protocol::ids::Timestamp;
use std::collections::BTreeSet;

/// Damage is reported only for this many of the newest backups. Older ones are kept for months, and cannot be repaired.
const RECENT_BACKUPS: usize = 7;
/// An operator's own script may run only once a week.
const FORGOTTEN_US: u64 = 8 * DAY_US;

pub(super) fn all(report: &ClusterReport, stored: &Stored, now: Timestamp) -> Vec<Problem> {
    let live = live_processes(report);
    let mut all = chores(stored, &live);
    match &stored.settings.backups {
        Some(plan) => all.extend(backups(plan, stored, now)),
        None => all.extend(no_backup(report, stored, &live, now)),
    }
    all.extend(bucket(&stored.bucket));
    all.extend(mail(stored, &live));
    all.extend(stored.directory.ldap.as_ref().and_then(ldap));
    all.extend(stored.jobs.get(&JobName::Apps).and_then(|job| job.progress.trouble.as_ref()).map(app));
    all.extend(settings(stored, &live_gateways(report)));
    all
}

fn chores(stored: &Stored, live: &BTreeSet<String>) -> Vec<Problem> {
    let problem = |(chore, process, trouble): (&str, &str, Option<&LastError>)| {
        let LastError { host, cause, .. } = trouble?;
        let remedy = "Lockstep retries automatically";
        Some(match chore {
            CERTIFICATE => Problem::new(
                Kind::Certificate,
                &format!("job {host}"),
                format!("{host} gets no new certificate: {cause}"),
                remedy,
            ),
            _ => Problem::new(
                Kind::Backup,
                &format!("job {process}"),
                format!("The nightly backup of {process} into {host} fails: {cause}"),
                remedy,
            ),
        })
    };
    let mut all = Vec::from_iter(stored.chores.summary(live).into_iter().filter_map(problem));
    all.dedup_by(|one, other| one.id == other.id);
    all
}

fn backups(plan: &BackupPlan, Stored { backups, .. }: &Stored, now: Timestamp) -> Vec<Problem> {
    let place = &plan.place;
    let again = "`lockstep backup --now` tries again at once";
    let failed = backups.problem.as_ref().map(|(gateway, trouble)| {
        let cause = format!("The backup to {} has failed at {gateway}: {}", trouble.host, trouble.cause);
        Problem::new(Kind::Backup, "", cause, format!("Earlier backups are kept. {again}"))
    });
    let overdue = backups.overdue(plan, now).map(|last| {
        let cause = format!("The last backup to {place} is from {:.10}", instant(last));
        Problem::new(Kind::Backup, "", cause, format!("Read the logs of the gateways. {again}"))
    });
    let damaged = Some(backups.made(plan).iter().rev().take(RECENT_BACKUPS).filter(|made| made.is_damaged).count())
        .filter(|count| *count > 0);
    let damaged = damaged.map(|count| {
        let cause = format!("{place} has lost or changed parts of backups, which damages {count} of the recent ones");
        Problem::new(
            Kind::Backup,
            "damaged",
            cause,
            "Check that storage, and its lifecycle rules. The next backup sends the parts again",
        )
    });
    let lacking = (backups.lost_files > 0).then(|| {
        let cause = format!(
            "The last backup lacks files that neither a machine nor the bucket could provide: {}",
            backups.lost_files
        );
        Problem::new(Kind::Backup, "files", cause, "See docs/operate/recovery.md")
    });
    [failed.or(overdue), damaged, lacking].into_iter().flatten().collect()
}

/// A cluster without accounts is for trials, and needs no backup.
fn no_backup(report: &ClusterReport, stored: &Stored, live: &BTreeSet<String>, now: Timestamp) -> Option<Problem> {
    let last = stored.last_backup_at(report);
    let is_nightly = live.iter().any(|process| stored.chores.is_done_by(BACKUP, process));
    if !stored.has_accounts || is_nightly || last.is_some_and(|last| now.0.abs_diff(last.0) < FORGOTTEN_US) {
        return None;
    }
    let remedy = "Run `lockstep set backups ADDRESS`, with a bucket or a folder";
    Some(match last {
        Some(last) => Problem::new(Kind::Backup, "", format!("No backup was made since {:.10}", instant(last)), remedy),
        None => Problem::new(Kind::NoBackup, "", "This team has no backup", remedy),
    })
}

fn bucket(BucketChoice { settings, trouble, .. }: &BucketChoice) -> Option<Problem> {
    let cause = format!("The bucket for files, {}, fails: {}", settings.as_ref()?.address, trouble.as_ref()?);
    let remedy = "Until that is fixed, new files stay on the machines, and those in the bucket may be unreadable";
    Some(Problem::new(Kind::Bucket, "", cause, remedy))
}

fn mail(stored: &Stored, live: &BTreeSet<String>) -> Option<Problem> {
    if !stored.settings.has_mail() {
        return None;
    }
    let job = stored.jobs.get(&JobName::Mail)?;
    let holder = job.lease.as_ref()?.holder.as_str();
    if !live.contains(holder) {
        let cause = format!("No email is sent, because {holder} was sending it and does not respond");
        return Some(Problem::new(Kind::Mail, "", cause, "Run `lockstep set mail`, so that every machine can send it"));
    }
    // If no mail waits for a retry, the failure was only one receiver's wrong address.
    if job.progress.retrying == 0 {
        return None;
    }
    let LastError { host, cause, .. } = job.progress.trouble.as_ref()?;
    let remedy = "Fix that, or change the server with `lockstep set mail`. Emails stay queued for a day";
    Some(Problem::new(Kind::Mail, "job", format!("Email through {host} fails: {cause}"), remedy))
}

fn ldap(Ldap { problem, .. }: &Ldap) -> Option<Problem> {
    let cause = format!("The LDAP sync fails, so people who have left keep their access: {}", problem.as_ref()?);
    Some(Problem::new(Kind::Directory, "", cause, "`lockstep set ldap --sync` tries again at once"))
}

fn app(LastError { host, cause, .. }: &LastError) -> Problem {
    let remedy = "Check that the app runs. `lockstep app list` shows its URL";
    Problem::new(Kind::App, &format!("job {host}"), format!("The app {host} does not accept events: {cause}"), remedy)
}

fn settings(Stored { settings, .. }: &Stored, gateways: &BTreeSet<String>) -> Vec<Problem> {
    let mut differing = Vec::new();
    for (gateway, names) in settings.differing.iter().filter(|(gateway, _)| gateways.contains(*gateway)) {
        differing.extend(names.iter().map(|name| (gateway, name.as_str())));
    }
    let with_mail =
        Vec::from_iter(differing.iter().filter(|(_, name)| *name == MAIL).map(|(gateway, _)| gateway.as_str()));
    let partial = (settings.mail.is_none() && (1..gateways.len()).contains(&with_mail.len())).then(|| {
        let cause = format!(
            "Only {} can send email, so people at other machines cannot reset their passwords",
            with_mail.join(", ")
        );
        Problem::new(Kind::Settings, MAIL, cause, "Run `lockstep set mail` for all machines")
    });
    let is_set = |name| match name {
        MAIL => settings.mail.is_some(),
        FILES => !settings.files.is_default(),
        _ => !settings.allowed_hosts.is_empty(),
    };
    let overridden = differing.into_iter().filter(|(_, name)| is_set(*name)).map(|(gateway, name)| {
        let cause = format!(
            "The file of {gateway} has other values than `lockstep set {name}`, and they take precedence there"
        );
        Problem::new(
            Kind::Settings,
            &format!("{name} {gateway}"),
            cause,
            "Delete them from that file, and restart its server",
        )
    });
    partial.into_iter().chain(overridden).chain(super::of_uploads::uneven_limits(settings, gateways)).collect()
}
