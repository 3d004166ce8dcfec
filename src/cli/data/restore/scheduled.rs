//! Returns scheduled messages to their authors at a restore. They may have been sent or cancelled after the backup.
//!
//! Reminders go on, because a repeat of one does no harm.

use super::installer::Installer;
use crate::cli::common::CommandError;
use lockstep_actors::wall_clock::now;
use lockstep_chat::{
    Destination, ReadKv, ReadLanguage, ReadScheduled, ReadTimers, Scheduled, ScheduledId, TIMERS_MAX, Task, UserName,
    export,
};
use lockstep_gateway::actions::bot_words;
use lockstep_gateway::languages::Languages;
use lockstep_protocol::storage::kv::TableError;
use std::collections::BTreeSet;

fn find(kv: &dyn ReadKv, user: &UserName, id: ScheduledId) -> Result<Option<Scheduled>, TableError> {
    Ok(export::read(kv, &ReadScheduled { user: user.clone(), id })?.ok().map(|found| *found))
}

fn waiting(kv: &dyn ReadKv) -> Result<Vec<(UserName, Scheduled)>, TableError> {
    let mut all = Vec::new();
    let mut after = None;
    loop {
        let page = export::read(kv, &ReadTimers { after })?.unwrap_or_default();
        after = page.get(TIMERS_MAX - 1).cloned();
        for timer in page {
            if let Task::Send(user, id) = timer.task
                && let Some(scheduled) = find(kv, &user, id)?
                && matches!(scheduled.destination, Destination::Conversation(..))
            {
                all.push((user, scheduled));
            }
        }

        if after.is_none() {
            return Ok(all);
        }
    }
}

/// The messages that wait in the restored store, but not in the same form in the newer one.
pub(super) fn outdated(restored: &dyn ReadKv, newer: &dyn ReadKv) -> Result<BTreeSet<ScheduledId>, TableError> {
    let mut ids = BTreeSet::new();
    for (user, scheduled) in waiting(restored)? {
        if find(newer, &user, scheduled.id)?.as_ref() != Some(&scheduled) {
            ids.insert(scheduled.id);
        }
    }
    Ok(ids)
}

/// Returns the overdue and the `outdated` messages, and gives their number.
pub(super) fn hold(
    installer: &mut Installer,
    url: &str,
    outdated: &BTreeSet<ScheduledId>,
) -> Result<usize, CommandError> {
    let languages = Languages::new(lockstep_web::translations());
    let mut held = waiting(installer.storage.kv_mut())?;
    held.retain(|(_, scheduled)| scheduled.due_at <= now() || outdated.contains(&scheduled.id));

    for (user, scheduled) in &held {
        let tag = export::read(installer.storage.kv_mut(), &ReadLanguage { user: user.clone() });
        let language = languages.get(tag?.unwrap_or_default().as_ref());
        installer.operate(bot_words::held(language, url, user, scheduled)?.into())?;
    }
    Ok(held.len())
}
