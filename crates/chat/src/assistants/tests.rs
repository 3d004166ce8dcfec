//! A grant allows only its own requests, in its own conversations, while it holds.

use crate::testing::prelude::*;

const ASSISTANT: u8 = 9;
const ENDS_AT: Timestamp = Timestamp(1 << 50);

fn allow(cluster: &mut Cluster, policy: AssistantPolicy) {
    cluster.operate(ChangeTeam { change: TeamChange::Assistants(policy).into() });
}

fn terms(may_write: bool) -> GrantTerms {
    GrantTerms { may_write, channels: Granted::Only(vec![channel("general")]), ends_at: ENDS_AT }
}

fn name() -> Label {
    Label::new("Quill").expect("a name")
}

/// bob's assistant may use `general`, and not `secret`. Returns the grant's id, and a mention of bob in each channel.
fn granted(may_write: bool) -> (Cluster, Timestamp, [Timestamp; 2]) {
    let mut cluster = Cluster::team(11);
    allow(&mut cluster, AssistantPolicy::All);
    cluster.by("ada", create("secret")).expect("created");
    let mentions = ["general", "secret"].map(|to| {
        let post = rich_post(to, "hello @bob", vec![PostPart::Mentions(vec![user("bob")])]);
        cluster.by("ada", post).expect("posted").message().expect("a message").id
    });
    let consent = Consent { name: name(), host: "quill.example".to_owned(), terms: terms(may_write) }.into();
    let id = cluster.done("bob", Proof::Gateway, CreateGrant { token: token(ASSISTANT).into(), consent });
    (cluster, id, mentions)
}

fn read<R: TypedRead>(cluster: &Cluster, read: R) -> Result<R::Answer, Refusal> {
    let caller = Caller { user: user("bob"), proof: Proof::Token(token(ASSISTANT)) };
    cluster.ask(By { caller, read }.into()).map(|found| R::decode(found).expect("the answer fits"))
}

fn write(cluster: &mut Cluster, action: impl Into<Action>) -> Option<Refusal> {
    cluster.try_it("bob", Proof::Token(token(ASSISTANT)), action).err()
}

fn marked(to: &str, more: Option<PostPart>) -> RichPost {
    let post = Post { channel: channel(to), text: text("hi"), create_channel: false };
    RichPost { post: post.into(), with: [PostPart::Via(name())].into_iter().chain(more).collect() }
}

#[test]
fn an_assistant_reads_only_its_conversations_and_only_by_listed_reads() {
    let (cluster, _, [seen, hidden]) = granted(false);
    assert!(read(&cluster, ReadMessage { id: seen }).is_ok());
    assert_eq!(read(&cluster, ReadMessage { id: hidden }), Err(Refusal::MessageNotFound(hidden)));
    let inbox = read(&cluster, ReadInbox { user: user("bob"), reasons: Vec::new(), limit: 10, before: None });
    assert_eq!(Vec::from_iter(inbox.expect("the inbox").by_id.into_keys()), [seen]);
    assert_eq!(read(&cluster, ReadSummary { user: user("bob") }), Err(Refusal::TokenTooWeak));
}

#[test]
fn an_assistant_moves_positions_only_within_its_grant() {
    let (mut cluster, id, _) = granted(true);
    cluster.upgrade(12);
    let reader = Caller { user: user("bob"), proof: Proof::Token(token(ASSISTANT)) };
    let moves = ["general", "secret"].map(|name| PositionMove { reader: reader.clone(), channel: channel(name), id });

    let outside = RefusedMove { place: 1, refusal: Box::new(Refusal::ChannelNotFound(channel("secret"))) };
    let stored = cluster.try_it("operator", Proof::Operator, StorePositions { moves: moves.to_vec() });
    assert_eq!(stored, refused(Refusal::Moves(vec![outside])));
}

#[test]
fn an_assistant_writes_only_with_its_mark_and_within_its_terms() {
    let (mut cluster, id, [seen, hidden]) = granted(false);
    assert_eq!(write(&mut cluster, marked("general", None)), Some(Refusal::TokenTooWeak));
    cluster.by("bob", ChangeGrant { id: TokenId(id), terms: terms(true).into() }).expect("changed");
    assert_eq!(write(&mut cluster, marked("general", Some(PostPart::Answers(seen)))), None);
    assert_eq!(write(&mut cluster, marked("secret", None)), Some(Refusal::ChannelNotFound(channel("secret"))));
    assert_eq!(
        write(&mut cluster, marked("general", Some(PostPart::Answers(hidden)))),
        Some(Refusal::MessageNotFound(hidden))
    );
    let wider = ChangeGrant { id: TokenId(id), terms: GrantTerms { channels: Granted::All, ..terms(true) }.into() };
    let unlisted: [Action; 3] = [
        RichPost { with: Vec::new(), ..marked("general", None) }.into(),
        marked("general", Some(PostPart::Forward(hidden))).into(),
        wider.into(),
    ];
    for action in unlisted {
        assert_eq!(write(&mut cluster, action), Some(Refusal::TokenTooWeak));
    }
}

#[test]
fn an_edit_keeps_the_mark() {
    let (mut cluster, ..) = granted(true);
    let id = cluster.by("bob", marked("general", None)).expect("posted").message().expect("a message").id;
    cluster.by("bob", EditMessage::new(id, text("mine"))).expect("edited");
    assert!(cluster.shown(id).1.contains(&Note::Via(name())));
}

#[test]
fn a_grant_ends_with_its_time_the_policy_or_a_new_password() {
    let refusal = |cluster: &Cluster| read(cluster, ReadAssistantPolicy).err();
    let (mut cluster, id, _) = granted(false);
    allow(&mut cluster, AssistantPolicy::Only(vec!["other.example".to_owned()]));
    assert_eq!(refusal(&cluster), Some(AgentRefusal::Forbidden.into()));
    allow(&mut cluster, AssistantPolicy::Only(vec!["quill.example".to_owned()]));
    assert_eq!(refusal(&cluster), None);
    cluster
        .operate(FireTimer { timer: Timer { due_at: ENDS_AT, task: Task::EndGrant(user("bob"), TokenId(id)) }.into() });
    assert_eq!(refusal(&cluster), Some(Refusal::Unauthenticated));
    assert!(cluster.read("bob", ReadAssistants).expect("a list")[0].grant.has_ended);

    let (mut cluster, ..) = granted(false);
    cluster.by("bob", SetPassword { old: password(102), password: password(1) }).expect("set");
    assert_eq!(refusal(&cluster), Some(Refusal::Unauthenticated));
    assert_eq!(cluster.read("bob", ReadAssistants), Ok(Vec::new()));
}

#[test]
fn many_reads_do_not_hide_a_write() {
    let one = |at| Activity {
        at: Timestamp(at),
        tool: name(),
        is_write: at == 0,
        channel: None,
        message: None,
        count: 0,
        words: None,
    };
    let mut all = Vec::from_iter((0..200).map(one));
    keep_newest_activity(&mut all);
    assert_eq!((all.len(), all.first(), all.last()), (51, Some(&one(199)), Some(&one(0))));
}

#[test]
fn a_grant_ends_without_its_timer() {
    let (cluster, ..) = granted(false);
    let caller = Caller { user: user("bob"), proof: Proof::Token(token(ASSISTANT)) };
    let asked = crate::Query::from(ReadAssistantPolicy).by(caller);
    let is_allowed = |now| crate::query(&cluster.disk.at(Timestamp(now)), &asked).is_ok();
    assert_eq!([ENDS_AT.0 - 1, ENDS_AT.0].map(is_allowed), [true, false]);
}

fn public_terms() -> GrantTerms {
    GrantTerms { channels: Granted::Public, ..terms(true) }
}

#[test]
fn a_public_grant_reaches_later_channels_and_nothing_private() {
    let (mut cluster, id, [first, second]) = granted(true);
    cluster.upgrade(12);
    cluster.by("bob", ChangeGrant { id: TokenId(id), terms: public_terms().into() }).expect("changed");

    let direct = OpenConversation { channel: ChannelName::of_direct([1; 20]), ..numbered_channel(1) };
    for open in [numbered_channel(1), direct] {
        let key = open.channel.clone();
        cluster.by("bob", open).expect("opened");
        let post = rich_post(key.as_str(), "hello @bob", vec![PostPart::Mentions(vec![user("bob")])]);
        let id = cluster.by("eve", post).expect("posted").message().expect("a message").id;
        assert!(cluster.read("bob", ReadMessage { id }).is_ok());

        assert_eq!(read(&cluster, ReadMessage { id }), Err(Refusal::MessageNotFound(id)));
        assert!(read(&cluster, ReadReplies { id, page: page(10) }).is_err());
        assert!(read(&cluster, ReadWithoutHiddenReplies { channel: key.clone(), page: page(10) }).is_err());
        let refusal = write(&mut cluster, marked(key.as_str(), None));
        assert_eq!(refusal, Some(Refusal::ChannelNotFound(key)));
    }

    let inbox = read(&cluster, ReadInbox { user: user("bob"), reasons: Vec::new(), limit: 10, before: None });
    assert_eq!(Vec::from_iter(inbox.expect("the inbox").by_id.into_keys()), [first, second]);
    let joined = read(&cluster, ReadJoined { user: user("bob") }).expect("a list");
    assert!(joined.iter().all(|one| !one.conversation.channel.name.is_generated()));

    cluster.by("ada", create("later")).expect("created");
    assert_eq!(write(&mut cluster, marked("later", None)), None);
}

#[test]
fn the_grants_of_version_11_keep_their_encoding() {
    let names = vec![channel("general")];
    assert_eq!(postcard::to_vec(&Granted::All), postcard::to_vec(&None::<Vec<ChannelName>>));
    assert_eq!(postcard::to_vec(&Granted::Only(names.clone())), postcard::to_vec(&Some(names)));
}
