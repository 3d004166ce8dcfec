//! The lines of `lockstep status` for the list of risks. They change neither the headline nor the exit code.

use crate::cli::common::terminal::safe;
use lockstep_gateway::maintenance::risks::Risk;

pub fn lines(risks: &[Risk]) -> Vec<String> {
    let (open, accepted): (Vec<_>, Vec<_>) = risks.iter().partition(|risk| risk.accepted_by.is_none());

    let mut lines = Vec::from_iter(open.iter().map(|risk| safe(&format!("Risk: {}. {}.", risk.cause, risk.remedy))));
    if !accepted.is_empty() {
        lines.push(format!("Accepted risks: {}. The web app lists them under Admin, Server.", accepted.len()));
    }
    lines
}
