//! Notices the devices that a user loses without having removed them.
//!
//! A device with a revoked token stays in its user's record until the next write of that record, which starts the timer
//! of the message. Only gateways know when a session ends, so their job reads all devices, and removes the ended ones.

use super::{Device, key, put, stored, token_of};
use crate::accounts::Token;
use crate::request::context::Context;
use crate::request::read::{Cost, Read, Reader};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::family::Family;
use crate::table::keys::{compose, name_of, under};
use crate::table::kv::Result;
use crate::table::overlay::{Overlay, decode};
use crate::timers::AccountNotice;
use crate::types::ids::PushDeviceId;
use crate::types::names::UserName;
use crate::types::old_rule::OldRule;
use serde::{Deserialize, Serialize};

/// A read returns the devices of this many users.
const USERS_MAX: usize = 25;

/// Whether the same browser has a newer subscription.
fn is_succeeded(old: &Device, by: &Device) -> bool {
    let is_same_session = old.subscribed.token.is_some() && old.subscribed.token == by.subscribed.token;
    by.id > old.id && (is_same_session || old.subscribed.endpoint == by.subscribed.endpoint)
}

/// Stores the user's devices, and notifies the user of each one that is gone. The user has removed `given_up`, and
/// knows of it.
pub(super) fn replace(
    context: &mut Context<'_, '_, '_>,
    user: &UserName,
    remaining: &[Device],
    given_up: Option<PushDeviceId>,
) -> Result<()> {
    let mut lost = if context.replays(OldRule::NoAccountNotices) { Vec::new() } else { stored(context.store, user)? };
    lost.retain(|old| Some(old.id) != given_up && !remaining.iter().any(|new| new == old || is_succeeded(old, new)));

    // After a new password, a browser returns with another session and another address. Only its name stays.
    if let Some(added) = remaining.last().filter(|last| last.id.0 == context.at)
        && let Some(former) = lost.iter().rposition(|old| old.subscribed.name == added.subscribed.name)
    {
        lost.remove(former);
    }

    for Device { id, subscribed } in lost {
        AccountNotice::PushesLost(id, subscribed.name).notify(context.store, user);
    }
    put(context.store, user, remaining);
    Ok(())
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct OwnedDevice {
    pub user: UserName,
    pub device: Device,
    /// `None` if it is revoked, or if the device has never had one.
    pub token: Option<Token>,
}

/// The devices of the next users by name, also those with a revoked token. An empty answer is the end.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ReadAllDevices {
    pub after: Option<UserName>,
}

impl Read for ReadAllDevices {
    type Output = Vec<OwnedDevice>;

    const COST: Cost = Cost::Scan;

    fn right(&self, _: Option<&UserName>) -> Option<Right<'_>> {
        Some(Right::Operator)
    }

    fn answer(&self, store: &Overlay<'_>, _: Reader<'_>) -> Result<Vec<OwnedDevice>, Failure> {
        let range = under(&compose(Family::PushDevices, &[], None), self.after.as_ref().map(key));
        let mut all = Vec::new();
        for (key, value) in store.first_pairs(&range, USERS_MAX)? {
            let user = name_of(&key, 1, UserName::new)?;
            for device in decode::<Vec<Device>>(&key, &value)? {
                all.push(OwnedDevice { token: token_of(store, &user, &device)?, user: user.clone(), device });
            }
        }
        Ok(all)
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    /// Adds a device of bob, with a session of its own.
    fn subscribe(cluster: &mut Cluster, number: u8, name: &str) -> (PushDeviceId, TokenId) {
        let sign_in = CreateToken { user: user("bob"), token: token(number).into(), kind: TokenKind::Browser.into() };
        let session = TokenId(cluster.done("bob", Proof::Gateway, sign_in));

        let endpoint = PushUrl::new(&format!("https://push.example/{number}")).expect("an address");
        let name = Label::new(name).expect("a name");
        let (public_key, secret) = Default::default();
        let subscribed = Subscribed { endpoint, public_key, secret, name, token: Some(session) }.into();
        (PushDeviceId(cluster.done("bob", Proof::Gateway, AddDevice { subscribed })), session)
    }

    fn told(cluster: &Cluster) -> Vec<String> {
        let mut names = Vec::new();
        for timer in cluster.read("operator", ReadTimers { after: None }).expect("timers") {
            if let Task::Tell(_, loss) = timer.task
                && let AccountNotice::PushesLost(_, name) = *loss
            {
                names.push(name.to_string());
            }
        }
        names.sort();
        names
    }

    #[test]
    fn a_loss_is_told_from_version_13_on_unless_the_user_wanted_it_or_the_browser_is_back() {
        for (version, expected) in [(12, vec![]), (13, vec!["gone", "phone"])] {
            let mut cluster = Cluster::team(version);
            let [laptop, phone, gone, unwanted] = [(21, "laptop"), (22, "phone"), (23, "gone"), (24, "unwanted")]
                .map(|(number, name)| subscribe(&mut cluster, number, name));

            cluster.done("bob", Proof::Gateway, RemoveDevice { user: user("bob"), id: unwanted.0 });
            cluster.operate(RemoveDevice { user: user("bob"), id: gone.0 });
            for (_, id) in [laptop, phone] {
                cluster.operate(RevokeToken { user: user("bob"), id });
            }
            subscribe(&mut cluster, 25, "laptop");

            assert_eq!(told(&cluster), expected, "version {version}");
        }
    }
}
