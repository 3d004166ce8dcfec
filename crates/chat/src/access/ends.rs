//! Compares the end of a right with the team's time, so that the end waits for no job.
//!
//! Only reads and validations have that time. The result is not stored: a timer removes the right later.
//!
//! The rule covers the expiry of a guest, a grant and a password link. The team's time is the median of the primary's
//! clock and of those that other machines have reported within a minute. A session, in contrast, expires by the
//! settings and the clock of its gateway.

use crate::accounts::attributes;
use crate::request::reach;
use crate::table::failure::{Failure, require};
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::UserName;
use crate::types::refusal::Refusal;
use crate::types::time::Timestamp;

pub(crate) fn has_passed(store: &Overlay<'_>, end: Option<Timestamp>) -> bool {
    end.zip(store.kv().team_time()).is_some_and(|(end, now)| end <= now)
}

/// Refuses a guest whose date has passed.
pub(crate) fn require_access(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    let has_ended = reach::is_guest(store, user)? && has_passed(store, attributes::of(store, user)?.ends_at);
    require(!has_ended, Refusal::Unauthenticated)
}

#[cfg(test)]
mod tests {
    use crate::request::read::{Read, Reader};
    use crate::testing::prelude::*;

    #[test]
    fn a_guests_date_ends_reads_and_writes_without_its_timer() {
        const END: u64 = 1 << 50;
        let mut cluster = Cluster::team(11);
        cluster.by("ada", rich_post("general", "welcome", Vec::new())).expect("posted");
        let access = GuestAccess { ends_at: Some(Timestamp(END)), channels: Some(vec![channel("general")]) };
        cluster.operate(SetReach { user: user("bob"), change: ReachChange::Guest(access).into() });

        let bob = user("bob");
        let post = Action::from(rich_post("general", "hello", Vec::new()));
        let ticket = Ticket { user: bob.clone(), id: ScheduledId(Timestamp(1)), revision: Timestamp(1) };
        let scheduled = Action::from(rich_post("general", "hello", vec![PostPart::Scheduled(ticket)]));
        let caller = Caller { user: bob.clone(), proof: Proof::Token(token(2)) };
        let call = ReadHosting { server: None, people: vec![(caller, channel("general"))] };

        let allowed = |now| {
            let kv = cluster.disk.at(Timestamp(now));
            let store = crate::Overlay::new(&kv);
            [
                crate::query(&kv, &By::trusted(&bob, ReadAccess).into()).is_ok(),
                crate::query(&kv, &ReadToken { hash: token(2) }.into()).is_ok(),
                crate::Authorizer::of(&store).check_action((&bob, Proof::Token(token(2))), &post).is_ok(),
                crate::Authorizer::of(&store).check_action((&bob, Proof::Operator), &scheduled).is_ok(),
                call.answer(&store, Reader::Unrestricted).expect("reads").may_stay[0],
            ]
        };
        assert_eq!([END - 1, END].map(allowed), [[true; 5], [false; 5]]);
    }
}
