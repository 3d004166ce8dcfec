//! Lets the only voter of a view start under another address (section 9).
//!
//! Such a node is the only acceptor for the next view. So a view is decided exactly if this node has accepted it, and
//! the node can decide one with a single write. No quorum is overridden.

use crate::change::{Cause, Reason};
use crate::ids::{Peer, Timestamp};
use crate::storage::PaxosState;
use crate::view::{Seat, View};

/// The state to make durable before the machines start. `None` if the address is unchanged, or if another voter exists.
pub fn moved(vote: &PaxosState, me: &Peer, now: Timestamp) -> Option<PaxosState> {
    let is_alone = |view: &View| view.is_primary(me) && view.voters().count() == 1;
    let last = vote.accepted.as_ref().map_or(&vote.view, |(_, accepted)| accepted);
    if !is_alone(&vote.view) || !is_alone(last) || vote.view.seat(&me.voter)?.address == me.address {
        return None;
    }
    let view = View {
        number: last.number.next(),
        replicas: [(last.primary, Seat::of(me))].into(),
        cause: Cause::new(now, last.primary, vec![Reason::PrimaryLost { primary: last.primary }]).into(),
        ..last.clone()
    };
    Some(PaxosState { view, promised: None, accepted: None })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::{Address, Ballot, Incarnation, NodeId};
    use crate::testing::{node, view};

    fn elsewhere() -> Peer {
        Peer { address: Address::new("new"), ..node(1) }
    }

    fn next(me: &Peer, view: View, accepted: Option<View>) -> Option<(u64, Vec<Peer>)> {
        let ballot = Ballot { round: 1, node: NodeId(1) };
        let vote = PaxosState { view, promised: Some(ballot), accepted: accepted.map(|view| (ballot, view)) };
        moved(&vote, me, Timestamp(1)).map(|next| (next.view.number.0, next.view.voters().collect()))
    }

    #[test]
    fn section_9_the_only_voter_moves_in_a_view_whose_number_is_unused() {
        let (me, alone) = (elsewhere(), |number| view(number, 1, &[1], 0));
        assert_eq!(next(&me, alone(4), None), Some((5, vec![elsewhere()])));
        assert_eq!(next(&me, alone(4), Some(alone(5))), Some((6, vec![elsewhere()])));
        assert_eq!(next(&node(1), alone(4), None), None);
    }

    #[test]
    fn section_9_a_node_decides_no_move_if_another_voter_may_exist() {
        let me = elsewhere();
        assert_eq!(next(&me, view(4, 1, &[1, 2], 0), None), None);
        assert_eq!(next(&me, view(4, 2, &[2], 0), None), None);
        assert_eq!(next(&me, view(4, 1, &[1], 0), Some(view(5, 1, &[1, 2], 0))), None);
        assert_eq!(next(&me, view(4, 1, &[1, 2, 3], 0), Some(view(5, 1, &[1], 0))), None);
        assert_eq!(next(&Peer { incarnation: Incarnation(9), ..me }, view(4, 1, &[1], 0), None), None);
    }
}
