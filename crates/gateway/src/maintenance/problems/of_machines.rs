//! The problems that the reports of the nodes show.

use super::of_uploads::LARGEST;
use super::{Kind, Problem};
use crate::maintenance::chores::{CERTIFICATE, Chores};
use crate::maintenance::machines::Machine;
use crate::maintenance::rotation::Rotation;
use lockstep_actors::gateway::{ClusterReport, NodeReport};
use lockstep_actors::old_data::OldKind;
use lockstep_protocol::delay::Part;
use lockstep_protocol::disk_level::DiskLevel;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::outlook::FaultTolerance;
use std::collections::BTreeSet;

/// The alert `CertificateEnds` uses the same time.
const CERTIFICATE_NOTICE_S: u64 = 30 * 86_400;

pub(super) fn all(report: &ClusterReport, machines: &[Machine<'_>]) -> Vec<Problem> {
    let mut all = Vec::from_iter(no_quorum(report));
    let serves = all.is_empty();
    for machine in machines {
        let of_files = machine.reports.iter().flat_map(|node| files(node));
        let found = down(machine, serves).into_iter().chain(slow(machine)).chain(of_files).chain(lost_writes(machine));
        all.extend(found.map(|problem| problem.at(machine)));
    }
    all.extend(bug(report, machines));
    all.extend(upgrade(report));
    all
}

fn no_quorum(report: &ClusterReport) -> Option<Problem> {
    let outlook = report.view.as_deref().map(|view| {
        let (live, copies_min) = report.live_voters(view);
        FaultTolerance::new(view, &live, copies_min)
    });
    let takes_writes = report.primary().is_some() && outlook.as_ref().is_none_or(|one| one.too_few_copies.is_none());
    let cause = match outlook {
        _ if takes_writes => return None,
        Some(outlook) if !outlook.can_serve || outlook.too_few_copies.is_some() => outlook.text(),
        Some(_) => "the cluster has no primary".to_owned(),
        None => "no data node answers".to_owned(),
    };
    let remedy = "Start the missing machines, or repair the network between them. If they are lost, see docs/operate/recovery.md";
    Some(Problem::new(Kind::NoQuorum, "", format!("Messages cannot be sent: {cause}"), remedy))
}

/// Only a cluster that serves can remove a machine.
fn down(machine: &Machine<'_>, serves: bool) -> Option<Problem> {
    let silent = Some(machine.silent.join(", ")).filter(|names| !names.is_empty())?;
    let (cause, remedy) = if machine.silent.len() == machine.processes().len() {
        let way = if serves {
            format!("run `lockstep remove --machine {}`", machine.host)
        } else {
            "see docs/operate/recovery.md".into()
        };
        let remedy = format!("Check its power, its network and its log. If it is lost for good, {way}");
        (format!("No answer from {}", machine.title()), remedy)
    } else {
        (format!("No answer from {silent} on {}", machine.title()), "Read its log, and start it again".to_owned())
    };
    Some(Problem::new(Kind::Down, &machine.host, cause, remedy))
}

pub fn slowness_remedy(part: Option<Part>) -> &'static str {
    match part {
        Some(Part::Disk) => "Look for other programs that use this disk, or replace it",
        Some(Part::Link) => "Check its network. For a round trip above 150 ms, raise `slow_replica.limit_ms`",
        Some(Part::Machine) => "Look for swapping, a full CPU, or a busy host of the virtual machine",
        None => "Check the disk, the network and the load of its machine",
    }
}

fn slow(machine: &Machine<'_>) -> Option<Problem> {
    if !machine.silent.is_empty() {
        return None;
    }
    let (delays, slowness) = machine.delays.iter().find_map(|delays| Some((delays, delays.slowness?)))?;
    let part = slowness.part.map_or_else(|| "it answers late".to_owned(), |part| part.to_string());
    let effect = if delays.probation_ms.is_some() { "It was set aside" } else { "Each message waits for it" };
    let cause = format!("Node {} on {} is slow: {part}. {effect}", delays.node, machine.title());
    Some(Problem::new(Kind::Slow, &machine.host, cause, slowness_remedy(slowness.part)))
}

/// Also returns the disk level of the whole cluster. Each worse level is a new problem, so the admins hear of
/// it.
pub fn disks(
    report: &ClusterReport,
    machines: &[Machine<'_>],
    has_refused_upload: bool,
) -> Option<(DiskLevel, Problem)> {
    let is_replica = |node: &&NodeReport| report.view.as_ref().is_some_and(|view| view.lists_replica(&node.me));
    let is_filling = |node: &&NodeReport| node.status.disk_level != DiskLevel::Enough;
    let mut ids = Vec::from_iter(report.reports().filter(is_filling).filter_map(|node| node.me.voter.node()));
    ids.sort();
    let names = Vec::from_iter(ids.iter().map(ToString::to_string)).join(", ");
    let disks = match ids.len() {
        0 => return None,
        1 => format!("The disk of node {names} is"),
        _ => format!("The disks of nodes {names} are"),
    };
    let least = if has_refused_upload { DiskLevel::NoFiles } else { DiskLevel::Low };
    let disk_level =
        DiskLevel::of_replicas(report.reports().filter(is_replica).map(|node| node.status.disk_level)).max(least);
    let state = match disk_level {
        DiskLevel::Enough | DiskLevel::Low => "filling up, so uploads will stop soon",
        DiskLevel::NoFiles => "nearly full, so uploads are refused",
        DiskLevel::NoTexts => "full, so messages and uploads are refused",
    };
    // The number of a node does not tell an admin which machine to look at.
    let filling = machines.iter().filter(|machine| machine.reports.iter().any(is_filling));
    let titles = Vec::from_iter(filling.map(Machine::title)).join(" and ");
    let place = if machines.len() == 1 || titles.is_empty() { "there".to_owned() } else { format!("on {titles}") };
    let remedy =
        format!("Free some space {place}, or add some. {LARGEST}, and `lockstep set bucket` moves them off the disks");
    Some((disk_level, Problem::new(Kind::Disk, disk_level.name(), format!("{disks} {state}"), remedy)))
}

fn files(report: &NodeReport) -> Vec<Problem> {
    let Some((node, maintenance)) = report.me.voter.node().zip(report.maintenance.as_ref()) else { return Vec::new() };
    let problem = |subject, cause, remedy| Problem::new(Kind::Files, &format!("{subject} {node}"), cause, remedy);
    let lost = maintenance.backlog.as_ref().filter(|backlog| backlog.lost_files > 0).map(|backlog| {
        let ids = Vec::from_iter(backlog.lost_ids.iter().map(ToString::to_string)).join(", ");
        let cause =
            format!("node {node} lacks files that no replica has intact: {}, such as {ids}", backlog.lost_files);
        problem("lost", cause, "Start any absent data node, or see docs/operate/recovery.md")
    });
    let unstored = maintenance.file_failure.as_ref().map(|failure| {
        let effect = "As a replica it blocks all uploads, and otherwise it cannot join";
        let cause = format!("node {node} could not store its last file: {failure}. {effect}");
        problem("store", cause, "Repair its disk, or stop it")
    });
    let unerased = maintenance.erase_failure.as_ref().map(|failure| {
        let cause = format!("node {node} cannot erase deleted data: {}", failure.reason);
        problem("erase", cause, "Fix that, and run `lockstep erase`")
    });
    [lost, unstored, unerased].into_iter().flatten().collect()
}

fn lost_writes(machine: &Machine<'_>) -> Option<Problem> {
    let salvage = machine.old_data().rfind(|old| old.kind == OldKind::Salvage)?;
    let cause = format!(
        "{} had confirmed writes that the cluster lacks, as after a start from older disks. It keeps them for 30 days in {}",
        machine.title(),
        salvage.path
    );
    let remedy = "Read them with `lockstep restore FILE --rehearsal --dir rehearsal`. \
                  Repeat each removal of a person or token in its `lockstep audit`, and then delete that file";
    Some(Problem::new(Kind::LostWrites, &machine.host, cause, remedy))
}

pub(super) fn rotation(
    report: &ClusterReport,
    machines: &[Machine<'_>],
    rotation: &Rotation,
    now: Timestamp,
) -> Vec<Problem> {
    if !report.view.as_ref().is_some_and(|view| rotation.runs_in(view.cluster)) {
        return Vec::new();
    }

    let listed = Vec::from_iter(machines.iter().flat_map(Machine::processes));
    let awaited = rotation.waits_for(&listed, now.0 / 1_000_000);
    let problem = |machine: &Machine<'_>| {
        let cause = format!(
            "A removed machine still has access to all data, because the replacement of the cluster's secret waits for {}",
            machine.title()
        );
        let remedy = format!(
            "If that lasts, start this machine with `lockstep serve`, or read its log. If it is lost for good, run `lockstep remove --machine {}`",
            machine.host
        );
        Problem::new(Kind::Rotation, &machine.host, cause, remedy).at(machine)
    };
    let is_awaited = |machine: &&Machine<'_>| machine.processes().iter().any(|process| awaited.contains(&process));
    machines.iter().filter(is_awaited).map(problem).collect()
}

/// One problem for the whole cluster, because the same input meets the same bug on each machine.
fn bug(report: &ClusterReport, machines: &[Machine<'_>]) -> Option<Problem> {
    let mut processes = BTreeSet::new();
    for node in report.reports() {
        let Some(maintenance) = &node.maintenance else { continue };
        if maintenance.process.as_ref().is_some_and(|process| process.has_panicked) {
            processes.insert(node.me.voter.process_name());
        }

        let gateways = maintenance.gateways.iter().filter(|gateway| gateway.has_panicked && !gateway.is_overdue);
        processes.extend(gateways.map(|gateway| gateway.name.clone()));
    }

    let is_hit = |machine: &&Machine<'_>| machine.processes().iter().any(|process| processes.contains(process));
    let titles = Vec::from_iter(machines.iter().filter(is_hit).map(Machine::title)).join(" and ");
    if titles.is_empty() {
        return None;
    }

    let cause = format!("In the last hour, a bug in Lockstep has aborted some work on {titles}. The chat still works");
    Some(Problem::new(Kind::Bug, "", cause, "Search the log for `panicked`, and send those lines to the developers"))
}

fn upgrade(report: &ClusterReport) -> Option<Problem> {
    let version = report.primary()?.cluster_version;
    let older =
        Vec::from_iter(report.reports().filter(|own| own.speaks <= version).map(|own| own.me.voter.process_name()));
    if older.len() == report.reports().count() {
        return None;
    }
    let remedy = match older.is_empty() {
        true => "Run `lockstep upgrade`".to_owned(),
        false => format!("Install the new release for {}, and then run `lockstep upgrade`", older.join(", ")),
    };
    Some(Problem::new(Kind::Upgrade, "", "The upgrade is not finished, so the new features are off", remedy))
}

/// A certificate from ACME may be valid for only days. A failed renewal is a separate problem, so such a certificate is
/// reported here only once it has expired.
pub(super) fn certificates(report: &ClusterReport, chores: Option<&Chores>, now: Timestamp) -> Vec<Problem> {
    let now_s = now.0 / 1_000_000;
    let problem = |((process, port), ends_at): ((&str, &str), u64)| {
        let is_ordered = port == "clients" && chores.is_some_and(|chores| chores.is_done_by(CERTIFICATE, process));
        let notice_s = if is_ordered { 0 } else { CERTIFICATE_NOTICE_S };
        if ends_at > now_s + notice_s {
            return None;
        }
        let end = jiff::Timestamp::from_second(ends_at.try_into().ok()?).ok()?;
        let verb = if ends_at <= now_s { "ended" } else { "ends" };
        let cause = format!("the certificate that {process} shows {port} {verb} on {}", end.strftime("%Y-%m-%d"));
        Some(Problem::new(
            Kind::Certificate,
            &format!("{verb} {process} {port}"),
            cause,
            "Renew it, as described in docs/operate/separate-processes.md",
        ))
    };
    report.certificate_ends().into_iter().filter_map(problem).collect()
}
