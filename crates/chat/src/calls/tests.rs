//! One call for each conversation, one server for each call, and rings that stop.

use crate::events::{Event, Subjects};
use crate::table::kv::KeyRange;
use crate::table::overlay::Overlay;
use crate::table::scan;
use crate::testing::prelude::*;

fn server(name: &str) -> Label {
    Label::new(name).expect("a name")
}

fn team() -> Cluster {
    let mut cluster = Cluster::team(11);
    cluster.operate(ChangeTeam { change: TeamChange::Calls(CallService::BuiltIn).into() });
    cluster
}

fn start(cluster: &mut Cluster, name: &str, to: &str) -> Result<Outcome, Refusal> {
    cluster.by(name, rich_post(to, "Started a call", vec![PostPart::Call(server("one"))]))
}

fn running(cluster: &Cluster, name: &str) -> Vec<RunningCall> {
    cluster.read(name, ReadCalls).expect("reads").running
}

fn attend(cluster: &mut Cluster, present: &[&str]) {
    let steering =
        Steering::Attend { present: present.iter().map(|name| user(name)).collect(), unanswered: Vec::new() };
    cluster.operate(SteerCall::new(&running(cluster, "ada")[0], steering));
}

fn ringing(cluster: &Cluster) -> Vec<String> {
    running(cluster, "ada")[0].note.rings.iter().map(|ring| ring.user.to_string()).collect()
}

fn new_items(cluster: &Cluster, name: &str) -> usize {
    let everything = crate::inbox::sources::Wanted {
        after: Timestamp(0),
        before: None,
        channels: &[],
        keeps: &|_| Ok(true),
        of_each_source: 10,
        in_all: 10,
    };
    crate::inbox::sources::collect(&Overlay::new(&cluster.disk), &user(name), everything).expect("reads").items.len()
}

fn direct(cluster: &mut Cluster) -> String {
    let open = OpenConversation {
        channel: ChannelName::of_direct([1; 20]),
        opening: Opening { title: None, members: vec![user("ada"), user("bob")] }.into(),
    };
    let channel = open.channel.to_string();
    cluster.by("ada", open).expect("opened");
    channel
}

#[test]
fn a_conversation_has_one_call_and_only_one_rival_moves_it() {
    assert_eq!(start(&mut Cluster::team(11), "ada", "general"), refused(CallRefusal::Off.into()));
    let mut cluster = team();
    start(&mut cluster, "ada", "general").expect("started");
    assert_eq!(start(&mut cluster, "bob", "general"), refused(CallRefusal::Changed.into()));
    let first = running(&cluster, "ada").remove(0);
    let rivals = ["two", "three"].map(|name| SteerCall::new(&first, Steering::MoveTo(server(name))));
    let rivals = rivals.map(|rival| cluster.operation("operator", Proof::Operator, rival));
    cluster.assert_first_invalidates_second(rivals);
    let moved = running(&cluster, "ada").remove(0);
    assert_eq!((moved.note.server.as_str(), moved.note.number), ("two", 2));
    let stale = cluster.try_it("operator", Proof::Operator, SteerCall::new(&first, Steering::End));
    assert_eq!(stale, refused(CallRefusal::Changed.into()));
    cluster.operate(SteerCall::new(&moved, Steering::End));
    assert!(running(&cluster, "ada").is_empty() && start(&mut cluster, "bob", "general").is_ok());
}

#[test]
fn a_call_ends_with_its_message() {
    let mut cluster = team();
    start(&mut cluster, "ada", "general").expect("started");
    let id = running(&cluster, "ada")[0].id;
    cluster.by("ada", DeleteMessage { id }).expect("deleted");
    assert!(running(&cluster, "ada").is_empty() && start(&mut cluster, "bob", "general").is_ok());
}

#[test]
fn a_direct_call_rings_once_and_only_a_missed_one_stays_in_the_inbox() {
    let mut cluster = team();
    let channel = direct(&mut cluster);
    start(&mut cluster, "ada", &channel).expect("started");
    assert!(ringing(&cluster).is_empty() && running(&cluster, "eve").is_empty());
    attend(&mut cluster, &["ada"]);
    assert_eq!((ringing(&cluster), new_items(&cluster, "bob")), (vec!["bob".to_owned()], 1));
    attend(&mut cluster, &[]);
    assert_eq!(ringing(&cluster), ["bob"], "the caller's connection may return");
    let decline =
        SetRing { channel: ChannelName::new(&channel).expect("a name"), user: user("bob").into(), is_on: false };
    cluster.by("bob", decline).expect("declined");
    attend(&mut cluster, &["ada"]);
    assert_eq!((ringing(&cluster).len(), new_items(&cluster, "bob")), (0, 1));
    attend(&mut cluster, &["ada", "bob"]);
    assert_eq!(new_items(&cluster, "bob"), 0);
}

#[test]
fn an_invitation_reaches_only_a_member_and_only_its_two_people_stop_it() {
    let mut cluster = team();
    let ring = |name: &str, is_on| SetRing { channel: channel("general"), user: user(name).into(), is_on };
    start(&mut cluster, "ada", "general").expect("started");
    assert_eq!(cluster.by("ada", ring("nobody", true)), refused(CallRefusal::NotInvitable(user("nobody")).into()));
    cluster.by("bob", AddMember { channel: channel("general"), member: user("bob") }).expect("joined");
    cluster.by("ada", ring("bob", true)).expect("invited");
    cluster.by("eve", ring("bob", false)).expect("without effect");
    assert_eq!((ringing(&cluster), new_items(&cluster, "bob")), (vec!["bob".to_owned()], 1));
    cluster.by("bob", ring("bob", false)).expect("declined");
    assert!(ringing(&cluster).is_empty());
}

#[test]
fn an_earlier_event_of_a_private_call_shows_no_later_people() {
    let mut cluster = team();
    let channel = direct(&mut cluster);
    start(&mut cluster, "ada", &channel).expect("started");
    let posted = cluster.events[0].clone();
    attend(&mut cluster, &["ada"]);
    let rung = cluster.events.last().expect("an event").clone();
    attend(&mut cluster, &["ada", "eve"]);
    let present = |event: &Event| match Subjects::of(&cluster.disk).read(event) {
        Ok(Some(crate::events::Subject::Message(_, notes))) => {
            call_of(&notes).map(|call| (call.present.len(), call.rings.len()))
        }
        other => panic!("{other:?}"),
    };
    assert_eq!(
        [&posted, &rung, cluster.events.last().expect("an event")].map(present),
        [(0, 0), (0, 1), (2, 1)].map(Some)
    );
}

#[test]
fn an_erased_person_has_been_in_no_call() {
    let mut cluster = team();
    start(&mut cluster, "ada", "general").expect("started");
    attend(&mut cluster, &["ada", "bob"]);
    cluster.operate(DisableUser { user: user("bob") });
    let traces = |key: &[u8], value: &[u8]| crate::erasure::traces_in(key, value, &user("bob"));
    let found = scan::all(&cluster.disk, &KeyRange::all(), traces).expect("reads");
    let traces = Traces { user: user("bob"), ids: found.into_iter().flatten().map(|(_, id)| id).collect() };
    cluster.operate(EraseTraces { channel: channel("general"), traces: traces.into() });
    assert!(!format!("{:?}", running(&cluster, "ada")).contains("bob"));
}
