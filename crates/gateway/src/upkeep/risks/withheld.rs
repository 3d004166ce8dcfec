//! The risk that a person who has returned lacks their access.

use super::Risk;
use super::causes::{Facts, listed, minute, risk};

/// An ordinary leaver stays inactive, and is no risk.
pub(super) fn find(facts: &Facts<'_>) -> Option<Risk> {
    let returned = || facts.survey.withheld.iter().filter(|access| access.is_active);
    let until = returned().map(|access| access.until).min()?;
    let cause = format!(
        "SCIM has activated people again whose role, password or tokens it took, and these are destroyed from {}: {}",
        minute(until),
        listed(returned().map(|access| access.user.to_string()))
    );
    Some(risk("withheld", &cause, "Bring them back under \"People\", or run `lockstep user bring-back HANDLE...`"))
}
