//! The steps that on-call adds to a sign-out, to a second factor's reset, to the end of access, and to an erasure.
//!
//! They write only where a record of on-call exists, so entries of earlier cluster versions apply as they did.

use crate::on_call::{self, AlertTask, AlertTimer, DeviceAddress, OnCallTeam, ROTATION_PEOPLE_MAX, pagers};
use crate::request::context::Context;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::encode;
use crate::types::events::Change;
use crate::types::names::UserName;
use crate::types::on_call::StepTarget;
use crate::types::time::Timestamp;

/// Ends the rings in the browser that had this session.
pub(crate) fn sign_out(context: &mut Context<'_, '_, '_>, user: &UserName, session: Timestamp) -> Result<()> {
    let mut pager = on_call::pager(context.store, user)?;
    pager
        .devices
        .retain(|device| !matches!(&device.address, DeviceAddress::WebPush(push) if push.token == Some(session)));
    pagers::replace_pager(context, user, pager)
}

/// The second factor is reset after the loss of a phone, which rings without a session.
pub(crate) fn remove_devices(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    let mut pager = on_call::pager(context.store, user)?;
    pager.devices.clear();
    pagers::replace_pager(context, user, pager)
}

/// Takes a leaver out of all schedules and policies. A timer then tells each of those teams.
pub(crate) fn drop_leaver(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    context.store.delete_if_present(keys::pager(user))?;

    for mut team in on_call::all_teams(context.store)? {
        if !team.named_people().any(|named| named == user) {
            continue;
        }

        team.rotation.people.retain(|other| other != user);
        team.overrides.retain(|shift| shift.user != *user);
        for step in &mut team.policy.steps {
            if matches!(&step.target, StepTarget::Person(named) if named == user) {
                step.target = StepTarget::Everybody;
            }
        }

        if team.left.len() < ROTATION_PEOPLE_MAX && !team.left.contains(user) {
            team.left.push(user.clone());
        }
        save(context, team);
    }
    Ok(())
}

/// Only a leaver can be erased, so no schedule or policy has the name any more.
pub(crate) fn erase(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    for mut team in on_call::all_teams(context.store)? {
        if team.left.contains(user) {
            team.left.retain(|other| other != user);
            save(context, team);
        }
    }

    let name = encode(user);
    for index in [pagers::TOPIC, pagers::CALENDAR] {
        for (key, owner) in context.store.pairs(&on_call::range(index))? {
            if owner == name {
                context.store.delete(key);
            }
        }
    }
    Ok(())
}

fn save(context: &mut Context<'_, '_, '_>, mut team: OnCallTeam) {
    let notice = AlertTimer::at_once(AlertTask::TellLeft { team: team.id });
    if team.left.is_empty() {
        notice.cancel(context.store);
    } else {
        notice.start(context.store);
    }

    team.revision = context.at;
    on_call::put_team(context.store, &team);
    context.emit(Change::OnCallChanged { channel: team.channel });
}
