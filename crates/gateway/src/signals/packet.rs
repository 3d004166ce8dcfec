//! The bytes of a packet: its sender, its signals, and then the user of each `Step::Use`, if it has any.
//!
//! The users follow the signals because gateways of 0.6.0 expect them there.

use super::apps::AppSignal;
use super::{Signal, Step};
use lockstep_chat::UserName;

fn user_of_use(signal: &mut Signal) -> Option<&mut Option<UserName>> {
    let Signal::App(signal) = signal else { return None };
    let AppSignal::Step { step: Step::Use { user, .. }, .. } = &mut **signal else { return None };
    Some(user)
}

pub(super) fn encode(sender: u64, mut signals: Vec<Signal>) -> Option<Vec<u8>> {
    let users = Vec::from_iter(signals.iter_mut().filter_map(user_of_use).map(Option::take));
    postcard::to_vec(&(sender, signals, users)).ok()
}

pub(super) fn decode(packet: &[u8]) -> Option<(u64, Vec<Signal>)> {
    let ((sender, mut signals), rest) = postcard::take_from_bytes::<(u64, Vec<Signal>)>(packet).ok()?;

    let users: Vec<Option<UserName>> = postcard::from_bytes(rest).unwrap_or_default();
    for (field, user) in signals.iter_mut().filter_map(user_of_use).zip(users) {
        *field = user;
    }
    Some((sender, signals))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::signals::Serial;

    #[test]
    fn the_user_of_a_token_travels_behind_the_released_bytes() {
        const RELEASED: [u8; 9] = [0, 1, 3, 3, 9, 1, 7, 5, 0];
        let ada = UserName::new("ada").ok();
        let step = Step::Use { id: Serial(7), uses_max: 5, user: ada.clone() };
        let signal = Signal::App(Box::new(AppSignal::Step { call: 9, step, shown: None }));
        let packet = encode(0, vec![signal]).expect("a packet");
        assert!(packet.starts_with(&RELEASED));

        for (bytes, user) in [(&packet[..], ada), (&RELEASED[..], None)] {
            let (_, mut signals) = decode(bytes).expect("signals");
            assert_eq!(user_of_use(&mut signals[0]).cloned(), Some(user));
        }
    }
}
