//! Refuses the parts of a request that its endpoint does not know, because ignoring one could do the opposite of what
//! the caller wants. The type of a JSON body refuses its own unknown fields.

use super::Spec;
use super::route::Erased;
use lockstep_chat::Invalid;
use serde::de::IgnoredAny;
use std::collections::BTreeMap;
use url::form_urlencoded;

/// The error for a parameter or a field with this name.
pub fn refusal(name: &str) -> Invalid {
    Invalid::new(name, "is unknown to this endpoint; check its spelling, or leave it out")
}

pub fn check_query(spec: &Spec, endpoint: &Erased, query: &str) -> Result<(), Invalid> {
    if spec.is_probe {
        return Ok(());
    }

    for (name, _) in form_urlencoded::parse(query.as_bytes()) {
        if spec.has_variable(&name) || !endpoint.parameters.iter().any(|known| known.name == name) {
            return Err(refusal(&name));
        }
    }
    Ok(())
}

/// For an endpoint that takes no body. Many HTTP libraries send `{}` in its place, which asks for nothing.
pub(super) fn check_no_body(body: &[u8]) -> Result<(), Invalid> {
    const BYTES_MAX: usize = 4_096;
    if body.is_empty() {
        return Ok(());
    }

    let fields: Option<BTreeMap<String, IgnoredAny>> =
        if body.len() <= BYTES_MAX { serde_json::from_slice(body).ok() } else { None };
    match fields {
        Some(fields) => fields.keys().next().map_or(Ok(()), |name| Err(refusal(name))),
        None => Err(Invalid::new("body", "is not accepted by this endpoint; leave it out")),
    }
}
