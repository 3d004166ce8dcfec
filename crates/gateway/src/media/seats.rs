//! The media sessions of this server, called seats. Decides which participants are admitted and may stay, and which
//! changes to write to the log. It does no I/O.

use super::waits::Waits;
use crate::signals::ClientId;
use crate::signals::calls::{Applicant, Seated};
use lockstep_chat::{
    CALL_PEOPLE_MAX, CallLocation, CallRefusal, CallService, Caller, ChannelName, Hosting, RunningCall, SteerCall,
    Steering,
};
use lockstep_media::control::{Instruction, SessionId};
use lockstep_media::signalling::Ending;
use lockstep_protocol::ids::Timestamp;
use std::collections::{BTreeMap, HashSet};
use std::time::Instant;

const SEATS_MAX: usize = 500;

struct Seat {
    caller: Caller,
    client: ClientId,
    /// `None` for a test of the port.
    call: Option<CallLocation>,
    /// Whether the person has been connected to this call.
    has_entered: bool,
    is_reachable: bool,
    /// The person is on another device. The seat ends as soon as its web app can be notified.
    is_displaced: bool,
}

impl Seat {
    fn is_in(&self, id: Timestamp) -> bool {
        self.call.as_ref().is_some_and(|call| call.id == id)
    }
}

#[derive(Default)]
pub(super) struct Seats {
    /// In the order of their admission.
    all: BTreeMap<SessionId, Seat>,
    last_session: u64,
    is_handing_over: bool,
    /// The people and rings that each call of this server waits for.
    waits: BTreeMap<Timestamp, Waits>,
    /// The instructions that wait to be sent to the media process.
    pub(super) instructions: Vec<Instruction>,
}

impl Seats {
    pub(super) fn is_idle(&self) -> bool {
        self.all.is_empty() && self.waits.is_empty()
    }

    pub(super) fn is_reached(&self, call: Timestamp) -> bool {
        self.all.values().any(|seat| seat.is_in(call) && seat.is_reachable)
    }

    /// Tests of the port do not count here, nor in `load` and `begin_hand_over`.
    pub(super) fn is_anybody_reached(&self) -> bool {
        self.all.values().any(|seat| seat.call.is_some() && seat.is_reachable)
    }

    /// The numbers of calls and of their people.
    pub(super) fn load(&self) -> (usize, usize) {
        let ids = self.all.values().filter_map(|seat| seat.call.as_ref()).map(|call| call.id.0);
        (ids.clone().collect::<HashSet<_>>().len(), ids.count())
    }

    /// Returns the calls to move. From now on, a seat outlasts the move of its call.
    pub(super) fn begin_hand_over(&mut self) -> Vec<CallLocation> {
        self.is_handing_over = true;
        let places: HashSet<_> = self.all.values().filter_map(|seat| seat.call.clone()).collect();
        Vec::from_iter(places)
    }

    /// Ends a person's seat here, because another server has admitted their other device. An error objects to that
    /// admission.
    pub(super) fn yield_to(&mut self, seated: &Seated) -> Result<(), CallRefusal> {
        let is_rival =
            |seat: &Seat| seat.call.is_some() && seat.caller.user == seated.user && seat.client != seated.client;
        let Some((&session, seat)) = self.all.iter().find(|(_, seat)| is_rival(seat)) else { return Ok(()) };

        if seated.is_returning {
            return if seat.is_reachable { Err(CallRefusal::Elsewhere) } else { Ok(()) };
        }

        self.displace(session);
        Ok(())
    }

    /// A page that is still connecting would miss the reason, and would blame the server. So its seat ends later.
    pub(super) fn displace(&mut self, session: SessionId) {
        let Some(seat) = self.all.get_mut(&session) else { return };

        seat.is_displaced = true;
        if seat.is_reachable {
            self.dismiss(session, Ending::Elsewhere);
        }
    }

    fn dismiss(&mut self, session: SessionId, reason: Ending) -> Option<Seat> {
        self.instructions.push(Instruction::Dismiss(session, reason));
        self.leave(session, reason != Ending::Moved)
    }

    /// Ends all seats as moved, so their pages reconnect with new offers.
    pub(super) fn dismiss_all(&mut self) {
        for session in Vec::from_iter(self.all.keys().copied()) {
            self.dismiss(session, Ending::Moved);
        }
    }

    /// A person has one seat, and one more for a test.
    pub(super) fn admit(
        &mut self,
        call: Option<CallLocation>,
        applicant: &Applicant,
    ) -> Result<SessionId, CallRefusal> {
        let Applicant { caller, client, is_returning, .. } = applicant;
        let is_own = |seat: &Seat| seat.caller.user == caller.user && seat.call.is_some() == call.is_some();
        let old =
            self.all.iter().find(|(_, seat)| is_own(seat)).map(|(session, seat)| (*session, seat.client == *client));
        let others = self.all.values().filter(|seat| !is_own(seat));
        let is_rival = |seat: &Seat| is_own(seat) && seat.client != *client && !seat.is_displaced;
        if *is_returning && self.all.values().any(is_rival) {
            return Err(CallRefusal::Elsewhere);
        }
        if others.clone().count() >= SEATS_MAX {
            return Err(CallRefusal::TooMany);
        }
        if call.as_ref().is_some_and(|call| others.filter(|seat| seat.is_in(call.id)).count() >= CALL_PEOPLE_MAX) {
            return Err(CallRefusal::Full);
        }
        let reason = |is_same_device| if is_same_device { Ending::Moved } else { Ending::Elsewhere };
        let old = old.and_then(|(session, is_same_device)| self.dismiss(session, reason(is_same_device)));
        let has_entered = old.zip(call.as_ref()).is_some_and(|(old, call)| old.has_entered && old.is_in(call.id));
        self.last_session += 1;
        let seat = Seat {
            caller: caller.clone(),
            client: *client,
            call,
            has_entered,
            is_reachable: false,
            is_displaced: false,
        };
        self.all.insert(SessionId(self.last_session), seat);
        Ok(SessionId(self.last_session))
    }

    pub(super) fn set_reachable(&mut self, session: SessionId, is_reachable: bool) {
        if let Some(seat) = self.all.get_mut(&session) {
            seat.is_reachable = is_reachable;
            seat.has_entered |= is_reachable;
            if seat.is_displaced {
                self.displace(session);
            }
        }
    }

    fn leave(&mut self, session: SessionId, is_for_good: bool) -> Option<Seat> {
        let seat = self.all.remove(&session)?;
        if is_for_good && let Some(call) = &seat.call {
            self.waits.entry(call.id).or_default().give_up(seat.caller.user.clone());
        }
        Some(seat)
    }

    /// Removes a session that has ended without an instruction from this gateway.
    pub(super) fn forget(&mut self, session: SessionId, has_hung_up: bool) {
        self.leave(session, has_hung_up);
    }

    /// The sessions to reconcile, with the caller and channel of each for the read. Only these may be passed to
    /// `reconcile`, because the answer does not cover a session that begins later.
    pub(super) fn people(&self) -> (Vec<SessionId>, Vec<(Caller, ChannelName)>) {
        let person = |seat: &Seat| Some((seat.caller.clone(), seat.call.as_ref()?.channel.clone()));
        self.all.iter().filter_map(|(session, seat)| Some((*session, person(seat)?))).unzip()
    }

    /// Dismisses those of `sessions` that must go. Returns the writes that the calls of this server need.
    pub(super) fn reconcile(&mut self, sessions: &[SessionId], found: &Hosting, now: Instant) -> Vec<SteerCall> {
        let running = &found.calls.running;
        let is_on = found.calls.service == CallService::BuiltIn;
        let ends_with_move = !self.is_handing_over || !is_on;

        for (session, may_stay) in sessions.iter().zip(&found.may_stay) {
            let Some(place) = self.all.get(session).and_then(|seat| seat.call.as_ref()) else { continue };
            if !may_stay {
                self.dismiss(*session, Ending::Removed);
            } else if ends_with_move
                && !running.iter().any(|call| call.id == place.id && call.note.number == place.number)
            {
                self.dismiss(*session, Ending::Moved);
            }
        }
        self.waits.retain(|id, _| running.iter().any(|call| call.id == *id));
        let steer = |call| Some(SteerCall::new(call, if is_on { self.steering(call, now)? } else { Steering::End }));
        running.iter().filter_map(steer).collect()
    }

    fn steering(&mut self, call: &RunningCall, now: Instant) -> Option<Steering> {
        let seats = || self.all.values().filter(|seat| seat.is_in(call.id));
        let present = Vec::from_iter(seats().filter(|seat| seat.has_entered).map(|seat| seat.caller.user.clone()));
        let waits = self.waits.entry(call.id).or_default();
        if !waits.expects_somebody(&call.note.present, &present, now) && seats().next().is_none() {
            // After a hang-up, the log still has the last person.
            return Some(if call.note.present.is_empty() { Steering::GiveUp } else { Steering::End });
        }
        let unanswered = waits.unanswered(&call.note.rings, now);
        let is_known =
            present.len() == call.note.present.len() && present.iter().all(|user| call.note.present.contains(user));
        (!is_known || !unanswered.is_empty()).then_some(Steering::Attend { present, unanswered })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::media::waits::{RETURN_MAX, RING_MAX};
    use lockstep_chat::{CallInvitation, CallNote, Calls, Label, Proof, UserName};

    fn user(name: &str) -> UserName {
        UserName::new(name).expect("a name")
    }

    fn call(number: u32, present: &[&str]) -> RunningCall {
        let note = CallNote {
            server: Label::new("one").expect("a name"),
            number,
            present: present.iter().map(|name| user(name)).collect(),
            joined: Vec::new(),
            rings: Vec::new(),
            changed: Default::default(),
            ended_at: None,
        };
        RunningCall { channel: ChannelName::new("general").expect("a name"), id: Timestamp(1), note }
    }

    fn admit(seats: &mut Seats, name: &str, device: u64, is_returning: bool) -> Result<SessionId, CallRefusal> {
        let caller = Caller { user: user(name), proof: Proof::Gateway };
        let applicant = Applicant { caller, client: ClientId(device), is_returning, offer: String::new() };
        seats.admit(Some(call(1, &[]).place()), &applicant).inspect(|session| seats.set_reachable(*session, true))
    }

    fn reconcile(seats: &mut Seats, call: RunningCall, now: Instant) -> Option<Steering> {
        let (sessions, _) = seats.people();
        let calls = Calls { service: CallService::BuiltIn, running: vec![call] };
        let found = Hosting { calls, may_stay: vec![true; sessions.len()] };
        seats.reconcile(&sessions, &found, now).pop().map(|write| *write.steering)
    }

    #[test]
    fn a_click_takes_the_seat_from_another_device_and_a_return_does_not() {
        let mut seats = Seats::default();
        let first = admit(&mut seats, "ada", 1, false).expect("a seat");
        admit(&mut seats, "ada", 2, false).expect("a seat");
        assert!(
            matches!(seats.instructions[..], [Instruction::Dismiss(session, Ending::Elsewhere)] if session == first)
        );
        assert_eq!(admit(&mut seats, "ada", 1, true), Err(CallRefusal::Elsewhere));
        (1..CALL_PEOPLE_MAX).for_each(|number| drop(admit(&mut seats, &format!("user{number}"), 1, false)));
        assert_eq!(admit(&mut seats, "bob", 1, false), Err(CallRefusal::Full));
        assert!(admit(&mut seats, "ada", 2, true).is_ok(), "a full call takes its own people back");
    }

    #[test]
    fn a_click_at_another_server_takes_the_seat_as_soon_as_its_page_can_be_told() {
        let server = Label::new("two").expect("a name");
        let seated = |name, device, is_returning| Seated {
            server: server.clone(),
            user: user(name),
            client: ClientId(device),
            is_returning,
        };
        let mut seats = Seats::default();
        let session = admit(&mut seats, "ada", 1, false).expect("a seat");

        for harmless in [seated("bob", 2, false), seated("ada", 1, false), seated("ada", 1, true)] {
            assert_eq!(seats.yield_to(&harmless), Ok(()));
        }
        assert_eq!(seats.yield_to(&seated("ada", 2, true)), Err(CallRefusal::Elsewhere));

        seats.set_reachable(session, false);
        assert_eq!(seats.yield_to(&seated("ada", 2, true)), Ok(()));
        assert_eq!(seats.yield_to(&seated("ada", 2, false)), Ok(()));
        assert!(seats.instructions.is_empty());

        seats.set_reachable(session, true);
        assert!(matches!(seats.instructions[..], [Instruction::Dismiss(_, Ending::Elsewhere)]));
    }

    #[test]
    fn during_a_hand_over_a_seat_outlasts_the_move_but_not_its_right() {
        let mut seats = Seats::default();
        let sessions = ["ada", "bob"].map(|name| admit(&mut seats, name, 1, false).expect("a seat"));
        assert_eq!(seats.load(), (1, 2));
        assert_eq!(seats.begin_hand_over(), [call(1, &[]).place()]);

        let calls = Calls { service: CallService::BuiltIn, running: Vec::new() };
        seats.reconcile(&sessions, &Hosting { calls, may_stay: vec![true, false] }, Instant::now());
        assert!(matches!(seats.instructions[..], [Instruction::Dismiss(_, Ending::Removed)]));
        assert_eq!(seats.people().0, [sessions[0]]);
    }

    #[test]
    fn a_call_ends_with_the_last_hang_up_but_waits_for_a_lost_person() {
        let now = Instant::now();
        let nobody = Steering::Attend { present: Vec::new(), unanswered: Vec::new() };
        for (has_hung_up, expected) in [(true, Steering::End), (false, nobody)] {
            let mut seats = Seats::default();
            let session = admit(&mut seats, "ada", 1, false).expect("a seat");
            assert_eq!(reconcile(&mut seats, call(1, &["ada"]), now), None);
            seats.forget(session, has_hung_up);
            assert_eq!(reconcile(&mut seats, call(1, &["ada"]), now), Some(expected));
            assert_eq!(reconcile(&mut seats, call(1, &[]), now + RETURN_MAX), Some(Steering::GiveUp));
        }
    }

    #[test]
    fn after_a_move_the_first_to_return_cannot_end_the_call_for_the_others() {
        let now = Instant::now();
        let mut seats = Seats::default();
        let session = admit(&mut seats, "ada", 1, true).expect("a seat");
        seats.forget(session, true);
        assert!(matches!(reconcile(&mut seats, call(1, &["ada", "bob"]), now), Some(Steering::Attend { .. })));
        assert_eq!(reconcile(&mut seats, call(1, &[]), now + RETURN_MAX / 2), None);
        assert_eq!(reconcile(&mut seats, call(1, &[]), now + RETURN_MAX), Some(Steering::GiveUp));
    }

    #[test]
    fn a_ring_ends_in_time_and_a_seat_ends_with_its_number() {
        let now = Instant::now();
        let mut seats = Seats::default();
        admit(&mut seats, "ada", 1, false).expect("a seat");
        let mut ringing = call(1, &["ada"]);
        ringing.note.rings.push(CallInvitation { user: user("bob"), by: user("ada"), id: Timestamp(u64::MAX) });
        assert_eq!(reconcile(&mut seats, ringing.clone(), now), None);
        let expected = Steering::Attend { present: vec![user("ada")], unanswered: vec![user("bob")] };
        assert_eq!(reconcile(&mut seats, ringing, now + RING_MAX), Some(expected));
        reconcile(&mut seats, call(3, &["ada"]), now);
        assert!(matches!(seats.instructions[..], [Instruction::Dismiss(_, Ending::Moved)]));
    }
}
