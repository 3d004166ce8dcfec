//! The people of one call: forwards each packet to the others, and decides what each of them gets.

use crate::control::SessionId;
use crate::member::{Member, Picture, kind_of};
use crate::peer::Incoming;
use crate::signalling::{Notice, PageState, Shown};
use crate::video::{Feed, Kind};
use crate::voices::Voices;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Instant;

/// One voice with its repeated packets and their headers, in bit/s.
const VOICE_RATE: u64 = 90_000;

#[derive(Default)]
pub(crate) struct Call {
    pub(crate) members: BTreeMap<SessionId, Member>,
    voices: Voices,
    /// The last member who began to share a screen.
    sharer: Option<SessionId>,
}

impl Call {
    pub(crate) fn remove(&mut self, session: SessionId) -> Option<Member> {
        self.voices.release(session);
        self.sharer.take_if(|sharer| *sharer == session);
        self.members.remove(&session)
    }

    fn others(&mut self, sender: SessionId, now: Instant) -> impl Iterator<Item = &mut Member> {
        let others = self.members.iter_mut().filter(move |(session, _)| **session != sender);
        others.map(|(_, member)| member).filter(move |member| member.is_reachable(now))
    }

    pub(crate) fn receive(&mut self, sender: SessionId, incoming: Incoming, now: Instant) {
        let Some(member) = self.members.get_mut(&sender) else { return };
        match incoming {
            Incoming::Sound(sound) => {
                if member.admits_sound(&sound, now)
                    && let Some((slot, sound)) = self.voices.pass(sender, sound, now)
                {
                    self.others(sender, now).for_each(|other| other.peer.send_sound(slot, &sound, now));
                }
            }
            Incoming::Picture(fragment) => {
                if member.admits_picture(&fragment, now) {
                    let feed = Feed { sender, layer: fragment.layer() };
                    self.others(sender, now).for_each(|other| other.forward(feed, &fragment, now));
                }
            }
            Incoming::Damage(slot) => {
                let flowing = member.slots.get(slot).and_then(|slot| slot.flowing());
                if let Some((feed, source)) = flowing.and_then(|feed| Some((feed, self.members.get_mut(&feed.sender)?)))
                {
                    source.source(kind_of(slot)).report_damage(feed.layer);
                }
            }
            Incoming::PageState(page_state) => {
                let old = member.page_state.replace(page_state).unwrap_or_default();
                self.follow(sender, old, page_state);
            }
        }
    }

    fn follow(&mut self, sender: SessionId, old: PageState, new: PageState) {
        if !new.microphone {
            self.voices.release(sender);
        }
        if new.screen && !old.screen {
            self.sharer = Some(sender);
        }
        self.sharer.take_if(|sharer| *sharer == sender && !new.screen);
    }

    /// The screen, and then the cameras of the last speakers.
    fn pictures(&mut self, now: Instant) -> Vec<Picture> {
        let holders = self.voices.holders();
        let mut all = Vec::new();
        for (&sender, member) in self.members.iter_mut().filter(|(_, member)| member.is_reachable(now)) {
            for (kind, is_on) in
                [(Kind::Screen, self.sharer == Some(sender)), (Kind::Camera, member.page_state().camera)]
            {
                // People who speak at the same time would swap their ranks with each packet.
                let is_heard = member.is_speaking(now) && holders.contains(&Some(sender));
                let rank = (kind == Kind::Camera, !is_heard, !member.is_speaking(now));
                let silent_since = if member.is_speaking(now) { None } else { member.spoke_at };
                let rank = (rank, Reverse(silent_since));
                let layers = if is_on { member.source(kind).layers(kind, now) } else { Vec::new() };
                all.extend((!layers.is_empty()).then_some((rank, Picture { sender, kind, layers })));
            }
        }
        all.sort_by_key(|(rank, _)| *rank);
        all.into_iter().map(|(_, picture)| picture).collect()
    }

    /// Fills the slots of all members anew, and notifies them of the changes.
    pub(crate) fn plan(&mut self, now: Instant) {
        let pictures = self.pictures(now);
        let mut awaited = Vec::new();
        for (&session, member) in &mut self.members {
            let of_others = Vec::from_iter(pictures.iter().filter(|picture| picture.sender != session));
            member.choose(&of_others, &self.voices.holders(), VOICE_RATE * self.voices.count_without(session), now);
            let waiting = member.slots.iter().enumerate().filter(|(_, slot)| slot.wanted() != slot.flowing());
            awaited.extend(waiting.filter_map(|(index, slot)| Some((kind_of(index), slot.wanted()?))));
        }
        for (kind, Feed { sender, layer }) in awaited {
            if let Some(member) = self.members.get_mut(&sender) {
                member.source(kind).await_key_frame(layer);
            }
        }
        self.members.values_mut().for_each(|member| member.ask_for_key_frames(now));
        self.notify(now);
    }

    fn notify(&mut self, now: Instant) {
        let user_of = |session: SessionId| Some(self.members.get(&session)?.user.clone());
        let people = Notice::People {
            people: self.members.values().filter_map(|member| member.person(now)).collect(),
            sharing: self.sharer.and_then(user_of),
        };
        let holders = self.voices.holders();
        let heard = self.members.iter().filter(|(session, _)| holders.contains(&Some(**session)));
        let speakers = heard.map(|(_, member)| member).filter(|member| member.is_speaking(now));
        let speaking = Notice::Speaking { users: speakers.map(|member| member.user.clone()).collect() };
        let shown = |member: &Member| Shown {
            screen: member.slots[0].flowing().is_some(),
            cameras: std::array::from_fn(|camera| user_of(member.slots[1 + camera].flowing()?.sender)),
            paused: member.has_paused(now),
        };
        let all_shown = Vec::from_iter(self.members.values().map(shown));
        for (member, shown) in
            self.members.values_mut().zip(all_shown).filter(|(member, _)| member.page_state.is_some())
        {
            member.notify([&people, &speaking, &Notice::Slots(shown)], now);
        }
    }
}
