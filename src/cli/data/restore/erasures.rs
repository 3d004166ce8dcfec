//! Erases again the people who were erased after the backup.

use super::installer::Installer;
use crate::cli::common::CommandError;
use crate::cli::data::person::erase::Found;
use lockstep_chat::{Act, Action, DeleteMessage, EraseProfile, RecordAct, UserName};
use lockstep_protocol::storage::kv::{Direction, KeyRange, ReadKv, Table};
use std::ops::ControlFlow;

/// The inner error says why it is refused.
pub(super) fn erase(installer: &mut Installer, user: &UserName) -> Result<Result<(), String>, CommandError> {
    let mut found = Found::new(user);
    let mut look = |key: &[u8], value: &[u8]| found.add(key, value).map(|()| ControlFlow::Continue(()));
    let kv = installer.storage.kv_mut();
    kv.scan(Table::Store, &KeyRange::all(), Direction::Forward, &mut look)?;

    // A message that is deleted already needs nothing.
    for &id in &found.from_bot {
        let _ = installer.write_as(&UserName::own_bot(), DeleteMessage { id }.into())?;
    }

    let mut steps = vec![Action::from(RecordAct { act: Act::PersonErase { user: user.clone() }.into() })];
    steps.extend(found.steps().into_iter().map(Action::from));
    steps.push(EraseProfile { user: user.clone() }.into());
    for step in steps {
        if let Err(refusal) = installer.write_as(&UserName::operator(), step)? {
            return Ok(Err(refusal));
        }
    }
    Ok(Ok(()))
}
