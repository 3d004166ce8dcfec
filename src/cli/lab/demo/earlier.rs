//! Checks that the cluster of an earlier demo in the same directory can serve with the current arguments.
//!
//! A cluster needs a quorum of its last view, and knows its members by their addresses. With other ports, it recognizes
//! no member. Waiting would not help, so the demo fails at once and names the remedy.

use crate::cli::cluster::recover;
use crate::cli::common::CommandError;
use crate::settings::{Role, Settings};
use lockstep_lab::local::layout::{Kind, Layout, NODES_MAX};
use lockstep_protocol::ids::{Address, NodeId, Peer, Voter};
use lockstep_protocol::machine::Limits;
use lockstep_protocol::view::View;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Where the voters of a demo are, and where its data nodes keep their data.
#[derive(Default)]
struct Locations {
    addresses: BTreeMap<Voter, Address>,
    data_dirs: BTreeMap<u32, PathBuf>,
    limits: Option<Limits>,
}

pub fn has_data(layout: &Layout) -> bool {
    layout.members.iter().any(|member| layout.data_dir(&member.name).exists())
}

/// Refuses a demo that would wait for a quorum in vain.
pub fn refuse_without_quorum(layout: &Layout, port_offset: u32) -> Result<(), CommandError> {
    let locations = locations(layout)?;
    let Some(view) = last_view(layout, &locations) else { return Ok(()) };
    match missing(&view, &locations.addresses) {
        Some(peer) => Err(explain(layout, port_offset, &peer, locations.addresses.get(&peer.voter))),
        None => Ok(()),
    }
}

fn locations(layout: &Layout) -> Result<Locations, CommandError> {
    let mut locations = Locations::default();
    for member in &layout.members {
        if member.kind == Kind::Node {
            let settings = Settings::load(Some(&member.config), Role::Node)?;
            locations.addresses.insert(settings.node_voter(), settings.node_address());
            locations.data_dirs.insert(member.number, settings.node.data_dir.clone());
            locations.limits = Some(settings.limits());
        } else {
            let settings = Settings::load(Some(&member.config), Role::Gateway)?;
            locations.addresses.extend(settings.witness_voter().map(|voter| (voter, settings.witness_address())));
        }
    }
    Ok(locations)
}

/// The latest view that any data node knows, also one that this demo would not start.
fn last_view(layout: &Layout, locations: &Locations) -> Option<View> {
    let limits = locations.limits.as_ref()?;
    let views = (1..=NODES_MAX).filter_map(|number| {
        let unlisted = || layout.data_dir(&format!("node-{number}"));
        let data_dir = locations.data_dirs.get(&number).cloned().unwrap_or_else(unlisted);
        stored_view(&data_dir, NodeId(number), limits)
    });
    views.max_by_key(|view| view.number)
}

/// Ignores errors, because a node reports unreadable data itself when it starts.
fn stored_view(data_dir: &Path, id: NodeId, limits: &Limits) -> Option<View> {
    let (_, recovered) = recover::open(data_dir, Voter::Replica(id), limits).ok()?;
    recovered.vote.map(|vote| vote.view)
}

/// If the view cannot serve, returns a voter that is missing at its address. Prefers the highest data node, because it
/// stops last.
fn missing(view: &View, addresses: &BTreeMap<Voter, Address>) -> Option<Peer> {
    let (there, gone): (Vec<_>, Vec<_>) =
        view.voters().partition(|peer| addresses.get(&peer.voter) == Some(&peer.address));
    let there: BTreeSet<_> = there.into_iter().map(|peer| peer.voter).collect();
    let has_copy = there.iter().any(|voter| voter.node().is_some());
    let can_serve = has_copy && view.is_quorum(&there);
    if can_serve { None } else { gone.into_iter().max_by_key(|peer| peer.voter.node()) }
}

fn explain(layout: &Layout, port_offset: u32, peer: &Peer, now_at: Option<&Address>) -> CommandError {
    let (dir, voter, then_at) = (layout.dir.display(), &peer.voter, &peer.address);
    let (why, remedy) = match (now_at, voter.node()) {
        (Some(now_at), _) => {
            let why = format!("{voter} was at {then_at}, and would now be at {now_at}");
            let offset = earlier_offset(port_offset, then_at, now_at);
            (why, offset.map_or_else(String::new, |offset| format!("--port-offset {offset} as before, ")))
        }
        (None, Some(id)) => (format!("{voter} has what was posted last"), format!("--data-nodes {id} or more, ")),
        (None, None) => (format!("{voter} has a vote"), "as many gateways as before, ".to_owned()),
    };
    let others = "another --dir, or --fresh to delete that cluster and begin with nothing";
    CommandError::new(format!("the cluster in {dir} cannot serve like this: {why}. Take {remedy}{others}"))
}

/// Derives the earlier demo's port offset from the old and the new port of a member.
fn earlier_offset(port_offset: u32, then_at: &Address, now_at: &Address) -> Option<u32> {
    let port = |address: &Address| address.to_string().rsplit(':').next()?.parse::<u32>().ok();
    (port_offset + port(then_at)?).checked_sub(port(now_at)?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use lockstep_protocol::change::Cause;
    use lockstep_protocol::ids::{ClusterId, Incarnation, Timestamp, ViewNumber};
    use lockstep_protocol::view::Seat;

    fn address(port: u32) -> Address {
        Address::new(&format!("127.0.0.1:{port}"))
    }

    /// A view of these data nodes, which were at 9101 and so on.
    fn view(ids: &[u32]) -> View {
        let primary = NodeId(ids[0]);
        let seat = |id: u32| Seat { incarnation: Incarnation(1), address: address(9_100 + id) };
        View {
            cluster: ClusterId(1),
            number: ViewNumber(4),
            primary,
            replicas: ids.iter().map(|id| (NodeId(*id), seat(*id))).collect(),
            witnesses: BTreeMap::new(),
            cause: Cause::new(Timestamp(0), primary, Vec::new()).into(),
        }
    }

    fn demo(nodes: u32, port: u32) -> BTreeMap<Voter, Address> {
        (1..=nodes).map(|id| (Voter::Replica(NodeId(id)), address(port + id))).collect()
    }

    #[test]
    fn a_quorum_of_the_last_view_must_be_where_it_was() {
        let missing =
            |ids: &[u32], nodes, port| missing(&view(ids), &demo(nodes, port)).map(|peer| peer.voter.to_string());
        assert_eq!(missing(&[3], 3, 9_100), None);
        assert_eq!(missing(&[3, 2, 1], 2, 9_100), None, "two of three go on without the third");
        assert_eq!(missing(&[3], 2, 9_100), Some("node 3".to_owned()));
        assert_eq!(missing(&[3, 2, 1], 3, 9_300), Some("node 3".to_owned()));
    }

    #[test]
    fn the_refusal_names_what_to_type() {
        let layout = Layout::new(Path::new("chat"), 3, 2, 2_200);
        let peer = view(&[3]).voters().next().expect("one");
        let said = explain(&layout, 2_200, &peer, Some(&address(9_303))).to_string();
        assert!(said.contains("was at 127.0.0.1:9103") && said.contains("Take --port-offset 2000 as before"), "{said}");
        let said = explain(&layout, 2_000, &peer, None).to_string();
        assert!(said.contains("Take --data-nodes 3 or more, another --dir, or --fresh"), "{said}");
    }
}
