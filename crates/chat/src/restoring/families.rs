//! Replaces the families of access with their newer records.

use crate::accounts::attributes::AccountAttributes;
use crate::metadata::MetadataName;
use crate::request::restrictions::Restriction;
use crate::table::family::{Family, MixedFamily, Restored};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode, encode};
use crate::timers::Timer;
use std::collections::BTreeSet;

/// The records of these families also change with each use. A change of the access in one of them adds or removes a key,
/// or an entry of the audit log.
const CHANGED_BY_USE: [Family; 8] = [
    Family::Account,
    Family::Token,
    Family::ProviderConfirmation,
    Family::GrantActivity,
    Family::Source,
    Family::Vault,
    Family::Job,
    Family::AppProgress,
];

/// The part of a record by which a change of access shows.
pub(super) fn significant(family: Family, value: &[u8]) -> &[u8] {
    if CHANGED_BY_USE.contains(&family) { &[] } else { value }
}

/// Returns the names of the families that have changed since the backup.
pub(super) fn take_access(store: &mut Overlay<'_>, newer: &Overlay<'_>) -> Result<BTreeSet<&'static str>> {
    let mut subjects = BTreeSet::new();
    for &family in Family::ALL {
        if matches!(family.restored(), Restored::Content | Restored::OfChannel) {
            continue;
        }

        let (olds, news) = (store.pairs(&family.range())?, newer.pairs(&family.range())?);
        for key in BTreeSet::from_iter(olds.keys().chain(news.keys())) {
            let [old, new] = [&olds, &news].map(|pairs| pairs.get(key).map(Vec::as_slice));
            let restored = restored_value(family, key, old, new)?;
            if restored.as_deref() != old {
                store.set(key.clone(), restored);
            }

            if let Restored::Access(subject) = family.restored()
                && old.map(|value| significant(family, value)) != new.map(|value| significant(family, value))
            {
                subjects.insert(subject);
            }
        }
    }
    Ok(subjects)
}

/// The value of a key after a restore, from its values in the backup and in the newer data.
pub(super) fn restored_value(
    family: Family,
    key: &[u8],
    old: Option<&[u8]>,
    new: Option<&[u8]>,
) -> Result<Option<Vec<u8>>> {
    let value = match family.restored() {
        Restored::Content => old,
        Restored::Access(_) | Restored::OfChannel => new,
        Restored::Mixed(MixedFamily::Attributes) => return restored_attributes(key, old, new),
        Restored::Mixed(MixedFamily::Restrictions) => return restored_restriction(key, old, new),
        Restored::Mixed(MixedFamily::Vault) if is_secret_or_setting(key)? => new.or(old),
        Restored::Mixed(MixedFamily::Timers) if ends_access(key, new.or(old))? => new,
        Restored::Mixed(MixedFamily::Vault | MixedFamily::Timers) => old,
        // A job is off until it has a record, and a device, an app or an on-call team of the newer data needs its job.
        Restored::Mixed(MixedFamily::Progress) => old.or(new),
    };
    Ok(value.map(<[u8]>::to_vec))
}

fn restored_attributes(key: &[u8], old: Option<&[u8]>, new: Option<&[u8]>) -> Result<Option<Vec<u8>>> {
    let mut restored = AccountAttributes::default();
    for (value, is_access) in [(old, false), (new, true)] {
        let Some(value) = value else { continue };
        for attribute in decode::<AccountAttributes>(key, value)?.listed() {
            if attribute.is_access() == is_access {
                restored.set(attribute);
            }
        }
    }
    Ok((!restored.is_empty()).then(|| encode(&restored)))
}

/// The backup brings a deleted channel back, but a private channel never turns public.
fn restored_restriction(key: &[u8], old: Option<&[u8]>, new: Option<&[u8]>) -> Result<Option<Vec<u8>>> {
    let read = |value: Option<&[u8]>| value.map_or_else(|| Ok(Restriction::default()), |value| decode(key, value));
    let mut restored = read(old)?;
    restored.is_private |= read(new)?.is_private;
    Ok((restored != Restriction::default()).then(|| encode(&restored)))
}

fn is_secret_or_setting(key: &[u8]) -> Result<bool> {
    let name: MetadataName = decode(key, &encode(&keys::number_of(key)?))?;
    Ok(name.is_access())
}

fn ends_access(key: &[u8], timer: Option<&[u8]>) -> Result<bool> {
    let Some(timer) = timer else { return Ok(false) };
    Ok(decode::<Timer>(key, timer)?.task.is_access())
}
