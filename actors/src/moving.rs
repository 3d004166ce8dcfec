//! Applies `lockstep_protocol::moving` to a storage that is not served yet.

use crate::engine::Engine;
use crate::wall_clock;
use lockstep_protocol::ids::{Address, Peer, WriteId};
use lockstep_protocol::moving::moved;
use lockstep_protocol::storage::{Recovered, Storage, StorageError, StorageRequest};

pub(crate) fn adopt_address(
    storage: &mut Storage<Engine>,
    recovered: &mut Recovered,
    address: &Address,
) -> Result<(), StorageError> {
    let (identity, Some(vote)) = (&recovered.identity, &recovered.vote) else { return Ok(()) };
    let me = Peer { voter: identity.voter.clone(), incarnation: identity.incarnation, address: address.clone() };
    let Some(seat) = vote.view.seat(&me.voter).filter(|seat| seat.address != *address) else { return Ok(()) };
    let change = format!("the address of {} has changed from {} to {address}", me.voter, seat.address);
    let Some(vote) = moved(vote, &me, wall_clock::now()) else {
        log::warn!(
            "{change}; it has no vote until the other voters list it again. If they cannot, set the old address"
        );
        return Ok(());
    };
    // `perform` returns after the flush.
    storage.perform(vec![StorageRequest::WritePaxosState { write: WriteId(0), vote: vote.clone() }])?;
    log::info!("{change}; it is the only voter, and goes on in view {}", vote.view.number);
    recovered.vote = Some(vote);
    Ok(())
}
