//! The operations on on-call teams, pagers and settings.

mod add_team;
mod change_source;
mod change_team;
mod note;
mod pager;
mod password;
mod settings;

pub use add_team::{AddOnCallTeam, NewOnCallTeam};
pub(crate) use change_source::resume_all_sources;
pub use change_team::{ChangeOnCallTeam, OnCallChange};
pub use note::{DeviceUpdate, NoteOnCall, OnCallNote};
pub use pager::{ChangePager, PagerChange};
pub use password::SetPasswordKeepingDevices;
pub use settings::{ChangeOnCallSettings, OnCallSetting};
pub(crate) use settings::{is_receiver, remove_receiver};

use crate::accounts;
use crate::on_call::OnCallTeam;
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::types::audit::AccountChange;
use crate::types::names::Label;
use crate::types::old_rule::OldRule;
use crate::types::on_call::OnCallAct;

fn audit(
    context: &mut Context<'_, '_, '_>,
    team: Option<&OnCallTeam>,
    act: OnCallAct,
    name: Option<Label>,
) -> Result<()> {
    if !context.replays(OldRule::NoOnCallAudit) {
        accounts::audit::add(context, AccountChange::OnCall { team: team.map(|team| team.group.clone()), act, name })?;
    }
    Ok(())
}
