//! Logs the true time of an operation while ids are ahead of the primary's clock.
//!
//! People see this time in the audit log, and as "last seen". It also determines whether a sign-in is recent. No token
//! ends by it, because a primary whose clock is behind would then sign everybody out.

use crate::ops::Action;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::nesting::wrapped;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;
use serde::{Deserialize, Serialize};

/// Only the primary makes this wrapper, after it has validated the operation. `Applier` unwraps it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Timed {
    pub wall: Timestamp,
    #[serde(deserialize_with = "wrapped")]
    pub action: Box<Action>,
}

impl Operation for Timed {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.action.text_bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        self.action.request_identity()
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Err(Refusal::TokenTooWeak.into())
    }

    fn apply<'e>(&'e self, _: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        Err(Refusal::TokenTooWeak.into())
    }
}

impl Action {
    /// The operation without its wrapper, and the wrapper's time.
    pub fn untimed(&self) -> (&Self, Option<Timestamp>) {
        if let Self::Timed(Timed { wall, action }) = self { (action, Some(*wall)) } else { (self, None) }
    }

    /// A seal needs no time, and replicas must recognize it in the log.
    pub(super) fn add_time(&mut self, wall: Timestamp) {
        if !matches!(self, Self::SealFile(_)) {
            *self = Timed { wall, action: Box::new(self.clone()) }.into();
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    const WALL: Timestamp = Timestamp(5);

    /// Applies the operation as a primary whose ids are ahead would log it. Returns its id.
    fn run_ahead(cluster: &mut Cluster, by: &str, action: impl Into<Action>) -> Timestamp {
        let mut request = cluster.operation(by, Proof::Gateway, action);
        request.action.enrich(Some(WALL));
        let id = Timestamp(cluster.at);
        assert_eq!(cluster.run(id.0, vec![request]), [Outcome::Done(id)]);
        id
    }

    #[test]
    fn r3_the_trail_and_a_session_keep_their_true_time_while_ids_are_ahead() {
        let mut cluster = Cluster::of_version(13);
        cluster.signed_in("ada", true, 1);
        let session = CreateToken { user: user("ada"), token: token(2).into(), kind: TokenKind::Browser.into() };
        let id = run_ahead(&mut cluster, "ada", session);
        let act =
            Act::SignIn { user: user("ada"), id: TokenId(id), address: Label::new("192.0.2.1").expect("a label") };
        run_ahead(&mut cluster, "operator", RecordAct { act: act.clone().into() });
        let trail = cluster.read("ada", ReadAudit { limit: 1, before: None }).expect("the trail").entries;
        assert_eq!((trail[0].at, &trail[0].change), (WALL, &AccountChange::Reported(act)));
        assert_eq!(cluster.read("ada", ReadSessionStart { hash: token(2) }), Ok(WALL));

        let used_at = run_ahead(&mut cluster, "ada", RecordTokenUse { token: token(2).into() });
        let profile = cluster.read("ada", ReadAccess).expect("the access").profile.expect("a profile");
        assert_eq!(profile.account.seen_at, Some(WALL));
        assert_eq!(cluster.read("ada", ReadToken { hash: token(2) }).map(|token| token.used_at), Ok(Some(used_at)));
    }

    #[test]
    fn r3_only_the_primary_adds_a_time_and_a_retry_still_matches() {
        let plain = Action::from(create("general"));
        let mut timed = plain.clone();
        timed.enrich(Some(WALL));
        assert!(timed != plain && timed.is_same_request(&plain));
        assert!(Cluster::of_version(13).try_it("ada", Proof::Claimed, timed.clone()).is_err());

        let [once, bare] = [timed, plain].map(|action| postcard::to_vec(&action).expect("encodes"));
        let endless = [once[..once.len() - bare.len()].repeat(1_000_000), bare].concat();
        assert!(postcard::from_bytes::<Action>(&endless).is_err());
    }
}
