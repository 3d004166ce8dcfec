//! The steps that on-call adds to a sign-out, to a reset of two-factor authentication, to the end of access, and to an
//! erasure.
//!
//! They write only where a record of on-call exists, so entries of earlier cluster versions apply as they did.

use crate::on_call::{
    self, AlertTask, AlertTimer, DeviceAddress, OnCallTeam, ROTATION_PEOPLE_MAX, Rotation, pagers, sources,
};
use crate::request::context::Context;
use crate::table::family::Family;
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, encode};
use crate::timers::AccountNotice;
use crate::types::events::Change;
use crate::types::ids::TokenId;
use crate::types::names::{ChannelName, UserName};
use crate::types::old_rule::OldRule;
use crate::types::on_call::StepTarget;
use crate::types::time::Timestamp;

/// Ends the rings in the browser that had this session.
pub(crate) fn sign_out(context: &mut Context<'_, '_, '_>, user: &UserName, session: TokenId) -> Result<()> {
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

/// Runs after each operation that can cost the user a device. The comparison is with the state before the entry.
pub(crate) fn follow_devices(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    let has_device = |store: &Overlay<'_>| on_call::pager(store, user).map(|pager| pager.has_counting_device());
    if !context.replays(OldRule::NoAccountNotices)
        && has_device(&Overlay::new(context.store.kv()))?
        && !has_device(context.store)?
    {
        AccountNotice::RingsLost.notify(context.store, user);
    }
    Ok(())
}

/// Takes a leaver out of all schedules and policies. A timer then notifies each of those teams.
pub(crate) fn drop_leaver(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    context.store.delete_if_present(keys::pager(user))?;

    for mut team in on_call::teams_naming(context.store, user)? {
        leave_rotation(&mut team.rotation, user, context.wall);
        team.overrides.retain(|shift| shift.user != *user);
        for step in &mut team.policy.steps {
            if matches!(&step.target, StepTarget::Person(named) if named == user) {
                step.target = StepTarget::Everybody;
            }
        }

        if team.left.len() < ROTATION_PEOPLE_MAX && !team.left.contains(user) {
            team.left.push(user.clone());
        }
        on_call::request_review(context, team.id)?;
        save(context, team);
    }
    Ok(())
}

/// Asks the admins to replace the secrets that the user knows. The sources go on, because monitoring must not stop.
pub(crate) fn name_known_sources(store: &mut Overlay<'_>, user: &UserName) -> Result<()> {
    for source in sources::made_by(store, user)? {
        AccountNotice::SourceKnown(user.clone(), source.id, source.name).notify_admins(store);
    }
    Ok(())
}

/// Lets each team of a suspended person check its open alerts, which that person may have acknowledged.
pub(crate) fn follow_suspension(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<()> {
    for team in on_call::teams_naming(context.store, user)? {
        on_call::request_review(context, team.id)?;
        context.emit(Change::OnCallChanged { channel: team.channel });
    }
    Ok(())
}

/// Like `follow_suspension`, for a person who can no longer read the alerts of this private channel.
pub(crate) fn follow_lost_channel(context: &mut Context<'_, '_, '_>, channel: &ChannelName) -> Result<()> {
    for team in on_call::all_teams(context.store)? {
        if team.channel == *channel {
            on_call::request_review(context, team.id)?;
        }
    }
    Ok(())
}

/// Moves the rotation's start, so that the running shift stays with its holder.
///
/// The store knows no time zones. But from UTC-10 to UTC+14, the current shift is one of two neighbours.
/// If both holders stay, they remain neighbours, so keeping one shift keeps both.
fn leave_rotation(rotation: &mut Rotation, user: &UserName, now: Timestamp) {
    if !rotation.people.contains(user) {
        return;
    }

    let days = i64::from(rotation.days.max(1));
    let first_day = i64::from(rotation.first_day);
    let minutes = (now.0 / 60_000_000).cast_signed() - i64::from(rotation.minute);
    let shift_in = |offset_h: i64| ((minutes + offset_h * 60).div_euclid(24 * 60) - first_day).div_euclid(days);
    let position_of = |number: i64| number.rem_euclid(rotation.people.len() as i64) as usize;

    let earlier = shift_in(-10);
    let kept = if rotation.people.get(position_of(earlier)) == Some(user) { shift_in(14) } else { earlier };
    let new_position = rotation.people.iter().take(position_of(kept)).filter(|other| *other != user).count();

    rotation.first_day = i32::try_from(first_day + (kept - new_position as i64) * days).unwrap_or(rotation.first_day);
    rotation.people.retain(|other| other != user);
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
    for index in [Family::PagerTopic, Family::PagerCalendar] {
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
