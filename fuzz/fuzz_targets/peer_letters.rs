//! Fuzzes the request body of the peer port.
//!
//! Decoded messages survive encoding and decoding, and do not grow. A message is accepted only with this protocol
//! version, this cluster and a well-formed view (section 11).

#![no_main]

use libfuzzer_sys::fuzz_target;
use lockstep_protocol::ids::{ClusterId, ViewNumber};
use lockstep_protocol::message::{Envelope, PROTOCOL_VERSION, PeerMessage};
use lockstep_protocol::route::{self, LocalView};
use lockstep_protocol::view::View;

fn carried(message: &PeerMessage) -> Option<&View> {
    match message {
        PeerMessage::Election { view } | PeerMessage::Victory { view, .. } | PeerMessage::ViewIs { view } => Some(view),
        PeerMessage::Accept { proposal, .. } => Some(proposal),
        PeerMessage::HelloAnswer { view, .. } => view.as_ref(),
        _ => None,
    }
}

fn check(letter: &Envelope, known: &LocalView) {
    let Ok(deliveries) = route::peer_message(known, letter.clone()) else { return };
    assert!(!deliveries.is_empty(), "a letter that is let through is heard by somebody");
    assert_eq!(letter.version, PROTOCOL_VERSION);
    if let (Some(theirs), Some(ours)) = (letter.cluster, known.cluster) {
        assert_eq!(theirs, ours);
    }
    if let Some(view) = carried(&letter.message) {
        assert!(view.is_well_formed());
        assert!(known.cluster.is_none_or(|ours| ours == view.cluster));
    }
}

fuzz_target!(|data: &[u8]| {
    let Ok(letters) = postcard::from_bytes::<Vec<Envelope>>(data) else { return };
    let bytes = postcard::to_stdvec(&letters).expect("letters encode");
    assert!(bytes.len() <= data.len(), "{} bytes became {}", data.len(), bytes.len());
    assert_eq!(postcard::from_bytes::<Vec<Envelope>>(&bytes).as_ref(), Ok(&letters));
    for letter in &letters {
        check(letter, &LocalView { cluster: None, view: ViewNumber(0) });
        check(letter, &LocalView { cluster: Some(ClusterId(1)), view: ViewNumber(1) });
        check(letter, &LocalView { cluster: letter.cluster, view: letter.view });
    }
});
