//! Lets this gateway follow the team's settings. It also reports the gateway's people and its refused uploads.

use lockstep_actors::wall_clock::now;
use lockstep_gateway::job::{Job, JobContext, JobError, Runner, Schedule};
use lockstep_gateway::maintenance::file_limits::{FileLimits, RefusedUpload};
use lockstep_gateway::maintenance::settings::{ALLOWED_HOSTS, FILES, MAIL, TeamSettings};
use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::time::Duration;

pub struct SettingsJob;

impl Job for SettingsJob {
    const NAME: &'static str = "settings";
    const RUNNER: Runner = Runner::EveryGateway;
    const SCHEDULE: Schedule = Schedule::Every(Duration::from_secs(2));

    async fn run(&mut self, context: &JobContext<'_>) -> Result<(), JobError> {
        context.api.watched.people.store(context.api.signals.people(), Ordering::Relaxed);
        let limits = &context.api.file_limits;
        let former = limits.get();
        let shortage = context.api.service.take_shortage();
        let shortage = if former.max_bytes > 0 { shortage } else { None };

        let change = |settings: &mut TeamSettings| {
            apply_settings(context, settings);
            if let Some(shortage) = shortage
                && limits.get() == former
            {
                settings.refused_upload = Some(RefusedUpload { at: now(), shortage });
            }
        };
        Ok(context.api.service.change_metadata(change).await?)
    }
}

/// Also records where this machine's own file differs.
fn apply_settings(context: &JobContext<'_>, settings: &mut TeamSettings) {
    let outgoing = &context.api.outgoing;
    let differs = [
        (MAIL, outgoing.follow_mail_server(settings.mail.as_ref())),
        (ALLOWED_HOSTS, outgoing.policy.follow_hosts(&settings.allowed_hosts)),
        (FILES, context.api.file_limits.follow(settings.files)),
    ];

    let names = BTreeSet::from_iter(differs.into_iter().filter(|(_, differs)| *differs).map(|(name, _)| name.into()));
    settings.differing.insert(context.gateway.as_str().to_owned(), names);
    settings.differing.retain(|_, names| !names.is_empty());
    settings
        .own_files
        .insert(context.gateway.as_str().to_owned(), context.api.file_limits.own.over(FileLimits::default()));
    settings.own_files.retain(|_, own| !own.is_default());
}
