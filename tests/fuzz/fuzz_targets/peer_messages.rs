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

fn check(peer_message: &Envelope, known: &LocalView) {
    let Ok(deliveries) = route::peer_message(known, peer_message.clone()) else { return };
    assert!(!deliveries.is_empty(), "a letter that is let through is heard by somebody");
    assert_eq!(peer_message.version, PROTOCOL_VERSION);
    if let (Some(theirs), Some(ours)) = (peer_message.cluster, known.cluster) {
        assert_eq!(theirs, ours);
    }
    if let Some(view) = carried(&peer_message.message) {
        assert!(view.is_well_formed());
        assert!(known.cluster.is_none_or(|ours| ours == view.cluster));
    }
}

fuzz_target!(|data: &[u8]| {
    let Ok(peer_messages) = postcard::from_bytes::<Vec<Envelope>>(data) else { return };
    let bytes = postcard::to_vec(&peer_messages).expect("peer messages encode");
    assert!(bytes.len() <= data.len(), "{} bytes became {}", data.len(), bytes.len());
    assert_eq!(postcard::from_bytes::<Vec<Envelope>>(&bytes).as_ref(), Ok(&peer_messages));
    for peer_message in &peer_messages {
        check(peer_message, &LocalView { cluster: None, view: ViewNumber(0) });
        check(peer_message, &LocalView { cluster: Some(ClusterId(1)), view: ViewNumber(1) });
        check(peer_message, &LocalView { cluster: peer_message.cluster, view: peer_message.view });
    }
});
