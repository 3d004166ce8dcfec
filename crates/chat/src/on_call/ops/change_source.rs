//! The changes of a team that concern one of its sources. They leave the team's revision alone.

use crate::on_call::ops::audit;
use crate::on_call::ops::change_team::{OnCallChange, require_admin};
use crate::on_call::{self, AlertSource, OnCallTeam, TEAM_SOURCES_MAX, limits, sources};
use crate::request::context::Context;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::ids::{SourceId, TeamId};
use crate::types::names::{Label, UserName};
use crate::types::on_call::{OnCallAct, OnCallRefusal, SourceFormat};
use crate::types::packed::Packed;
use crate::types::time::Timestamp;

/// The existing source that the change names.
fn named(change: &OnCallChange) -> Option<SourceId> {
    match *change {
        OnCallChange::EditSource { id, .. }
        | OnCallChange::RemoveSource(id)
        | OnCallChange::RingsOnlyHigh { id, .. }
        | OnCallChange::Pause { id, .. } => Some(id),
        OnCallChange::AddSource { .. }
        | OnCallChange::Channel(_)
        | OnCallChange::Rotation(_)
        | OnCallChange::Policy(_)
        | OnCallChange::Overrides { .. }
        | OnCallChange::AcknowledgedS(_)
        | OnCallChange::Remove => None,
    }
}

fn editable(store: &Overlay<'_>, user: &UserName, team: TeamId, change: &OnCallChange) -> Result<AlertSource, Failure> {
    let id = named(change).ok_or(OnCallRefusal::SourceNotFound)?;
    let source = on_call::source(store, id)?.filter(|source| source.team == team);
    let source = source.ok_or(OnCallRefusal::SourceNotFound)?;
    if source.format == SourceFormat::Problems {
        require_admin(store, user)?;
    }
    Ok(source)
}

pub(super) fn check(store: &Overlay<'_>, user: &UserName, team: TeamId, change: &OnCallChange) -> Result<(), Failure> {
    if let OnCallChange::AddSource { name, format, secret, period_s } = change {
        let others = sources::sources_of(store, team)?;
        if *format == SourceFormat::Problems {
            require_admin(store, user)?;
            let is_first = others.iter().all(|other| other.format != *format);
            limits::require_valid(is_first, "this team gets Lockstep's problems already; use that source")?;
        }
        limits::require_valid(others.len() < TEAM_SOURCES_MAX, "a team has at most 50 sources; remove one first")?;
        limits::check_period(*format, *period_s)?;
        require_unused(store, secret)?;
        return require_free_name(&others, *format, name);
    }

    let source = editable(store, user, team, change)?;
    if let OnCallChange::EditSource { name, secret, period_s, .. } = change {
        limits::check_period(source.format, period_s.or(source.period_s))?;
        if let Some(name) = name.as_ref().filter(|name| **name != source.name) {
            require_free_name(&sources::sources_of(store, team)?, source.format, name)?;
        }
        if let Some(secret) = secret {
            require_unused(store, secret)?;
        }
    } else if let OnCallChange::Pause { until, now, .. } = change {
        limits::check_pause(*until, *now)?;
    }
    Ok(())
}

fn require_unused(store: &Overlay<'_>, secret: &Packed) -> Result<(), Failure> {
    limits::check_secret(secret)?;
    limits::require_valid(
        sources::source_by_secret(store, secret)?.is_none(),
        "a source has this secret already; try again",
    )
}

/// Opsgenie's ping finds a heartbeat by its name.
fn require_free_name(others: &[AlertSource], format: SourceFormat, name: &Label) -> Result<(), Failure> {
    let is_taken =
        format == SourceFormat::Heartbeat && others.iter().any(|other| other.format == format && other.name == *name);
    limits::require_valid(!is_taken, "this team has a heartbeat with this name already; choose another name")
}

pub(super) fn apply(
    context: &mut Context<'_, '_, '_>,
    team: &OnCallTeam,
    change: &OnCallChange,
) -> Result<(), Failure> {
    if let OnCallChange::AddSource { name, format, secret, period_s } = change {
        let mut source = AlertSource::new(SourceId(context.at), team.id, name.clone(), *format);
        source.period_s = *period_s;
        sources::set_secret(context.store, &mut source, secret)?;
        sources::insert_source(context.store, &source);
        sources::record_maker(context, &source);
        return Ok(audit(context, Some(team), OnCallAct::SourceAdded, Some(source.name))?);
    }

    let mut source = editable(context.store, context.user, team.id, change)?;
    if matches!(change, OnCallChange::RemoveSource(_)) {
        audit(context, Some(team), OnCallAct::SourceRemoved, Some(source.name.clone()))?;
        sources::remove_source(context.store, source)?;
    } else {
        let act = edit(context.store, &mut source, change)?;
        on_call::put_source(context.store, &source);
        if act == OnCallAct::SecretReplaced {
            sources::record_maker(context, &source);
        }
        audit(context, Some(team), act, Some(source.name))?;
    }

    // The source may have kept alerts quiet.
    Ok(on_call::request_review(context, team.id)?)
}

pub(crate) fn resume_all_sources(context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
    for team in on_call::all_teams(context.store)? {
        for mut source in sources::sources_of(context.store, team.id)? {
            if source.paused_until.take().is_some_and(|until| until > context.wall) {
                on_call::put_source(context.store, &source);
                audit(context, Some(&team), OnCallAct::SourceResumed, Some(source.name))?;
                on_call::request_review(context, team.id)?;
            }
        }
    }
    Ok(())
}

fn edit(store: &mut Overlay<'_>, source: &mut AlertSource, change: &OnCallChange) -> Result<OnCallAct, Failure> {
    if let OnCallChange::Pause { until, .. } = change {
        source.paused_until = *until;
        return Ok(if until.is_some() { OnCallAct::SourcePaused } else { OnCallAct::SourceResumed });
    }

    if let OnCallChange::RingsOnlyHigh { is_on, .. } = change {
        source.rings_only_high = *is_on;
    } else if let OnCallChange::EditSource { name, secret, period_s, now, .. } = change {
        if let Some(name) = name {
            source.name = name.clone();
        }
        if let Some(period_s) = period_s {
            set_period(store, source, *period_s, *now);
        }
        if let Some(secret) = secret {
            sources::set_secret(store, source, secret)?;
            return Ok(OnCallAct::SecretReplaced);
        }
    }
    Ok(OnCallAct::SourceChanged)
}

fn set_period(store: &mut Overlay<'_>, source: &mut AlertSource, period_s: u32, now: Timestamp) {
    if source.due_at.is_some() && source.period_s != Some(period_s) {
        let due_at = on_call::seconds_after(now, period_s.into());
        on_call::set_deadline(store, source, Some(due_at));
    }
    source.period_s = Some(period_s);
}
