//! Short forms for the values and steps that the tests of several features share.

use super::prelude::*;
use crate::restoring::{self, AccessRecord, Differences, RestoredStore};

pub(crate) fn token(number: u8) -> TokenHash {
    TokenHash([number; 32])
}

pub(crate) fn program(scope: Scope) -> TokenKind {
    TokenKind::Program { name: Label::new("a bot").expect("a name"), scope }
}

pub(crate) fn password(number: u8) -> Password {
    Password::new(&format!("$argon2id${number}")).expect("a hash")
}

/// Sets the password that has the number of the link.
pub(crate) fn use_link(number: u8) -> UsePasswordLink {
    UsePasswordLink { link: token(number).into(), password: password(number) }
}

pub(crate) fn text(text: &str) -> Text {
    Text::new(text).expect("a text")
}

pub(crate) const MINUTE_US: u64 = 60_000_000;

pub(crate) const DAY_US: u64 = 24 * 60 * MINUTE_US;

pub(crate) fn rich_post(to: &str, text: &str, with: Vec<PostPart>) -> RichPost {
    let text = Text::new(text).expect("a text");
    RichPost { post: Post { channel: channel(to), text, create_channel: true }.into(), with }
}

/// A private channel of eve and bob.
pub(crate) fn numbered_channel(number: usize) -> OpenConversation {
    let channel = ChannelName::of_private(std::array::from_fn(|digit| (number >> (5 * digit).min(60)) as u8));
    OpenConversation { channel, opening: Opening { title: None, members: vec![user("bob"), user("eve")] }.into() }
}

pub(crate) fn page(limit: u32) -> Page {
    Page { limit, before: None, after: None, ascending: false }
}

pub(crate) fn history(name: &str, page: Page) -> Query {
    Query::History(ReadHistory { channel: channel(name), page })
}

pub(crate) fn posted(id: u64, by: &str, to: &str, text: &str, stars: &[&str]) -> Message {
    Message {
        id: Timestamp(id),
        channel: channel(to),
        user: user(by),
        text: Text::new(text).expect("a text"),
        starred_by: stars.iter().map(|name| user(name)).collect(),
    }
}

pub(crate) const KEPT_US: u64 = 1_000_000;

pub(crate) fn channel(name: &str) -> ChannelName {
    ChannelName::new(name).expect("a name")
}

pub(crate) fn user(name: &str) -> UserName {
    UserName::new(name).expect("a name")
}

pub(crate) fn refused(refusal: Refusal) -> Result<Outcome, Refusal> {
    Err(refusal)
}

pub(crate) fn create(name: &str) -> CreateChannel {
    CreateChannel { channel: channel(name) }
}

pub(crate) fn posting(by: &str, to: &str, words: &str) -> Request {
    Request::claimed(by, Post { channel: channel(to), text: text(words), create_channel: true })
}

pub(crate) fn starring(by: &str, id: u64, is_starred: bool) -> Request {
    let id = Timestamp(id);
    Request::claimed(by, if is_starred { Action::Star(Star { id }) } else { Action::Unstar(Unstar { id }) })
}

impl Cluster {
    pub(crate) fn open() -> Self {
        Self::of_version(9)
    }

    pub(crate) fn done(&mut self, by: &str, proof: Proof, action: impl Into<Action>) -> Timestamp {
        match self.try_it(by, proof, action) {
            Ok(Outcome::Done(at)) => at,
            other => panic!("{other:?}"),
        }
    }

    pub(crate) fn add(&mut self, name: &str, is_admin: bool, link: u8) {
        self.done("operator", Proof::Operator, AddUser { user: user(name), is_admin, link: token(link).into() });
    }

    /// A user with a browser that has this token.
    pub(crate) fn signed_in(&mut self, name: &str, is_admin: bool, number: u8) {
        self.add(name, is_admin, 100 + number);
        self.done(name, Proof::Token(token(100 + number)), use_link(100 + number));
        let create = CreateToken { user: user(name), token: token(number).into(), kind: TokenKind::Browser.into() };
        self.done(name, Proof::Gateway, create);
    }

    /// Both operations must pass validation. In one batch, only the first may take effect.
    #[track_caller]
    pub(crate) fn assert_first_invalidates_second(&mut self, both: [Request; 2]) {
        assert!(self.validate(&both).iter().all(Result::is_ok));
        let outcomes = self.run(self.at, both.to_vec());
        assert!(matches!(outcomes[..], [Outcome::Done(_), Outcome::Aborted]), "{outcomes:?}");
    }

    pub(crate) fn reads(&self, by: &str, proof: Proof) -> bool {
        let query = Query::Channels(ReadChannels { limit: 10, after: None });
        self.ask(Query::By(Caller { user: user(by), proof }, Box::new(query))).is_ok()
    }

    /// A cluster with accounts with the admin ada, the members bob and eve, and one message in `general`.
    pub(crate) fn team(version: u16) -> Self {
        let mut cluster = Self::of_version(version);
        cluster.signed_in("ada", true, 1);
        cluster.signed_in("bob", false, 2);
        cluster.signed_in("eve", false, 3);
        cluster.by("ada", rich_post("general", "hello", Vec::new())).expect("posted");
        cluster.operate(CloseCluster {});
        cluster
    }

    pub(crate) fn by(&mut self, name: &str, action: impl Into<Action>) -> Result<Outcome, Refusal> {
        self.try_it(name, Proof::Gateway, action)
    }

    pub(crate) fn operate(&mut self, action: impl Into<Action>) -> Timestamp {
        self.done("operator", Proof::Operator, action)
    }

    pub(crate) fn read_by(&self, name: &str, query: Query) -> Result<Found, Refusal> {
        let proof = if name == "operator" { Proof::Operator } else { Proof::Gateway };
        self.ask(Query::By(Caller { user: user(name), proof }, query.into()))
    }

    pub(crate) fn keep_for(&mut self, days: u64) {
        let change = ChannelChange::Retention(Some(days * DAY_US)).into();
        self.operate(ChangeChannel { channel: channel("general"), change });
    }

    pub(crate) fn expire_at(&mut self, now: u64) {
        self.operate(ExpireAt { channel: channel("general"), now: Timestamp(now) });
    }

    pub(crate) fn message(&self, id: u64) -> Message {
        match self.ask(Query::Message(ReadMessage { id: Timestamp(id) })).expect("a message").split().0 {
            Found::Message(message) => message,
            other => panic!("{other:?}"),
        }
    }

    pub(crate) fn ids(&self, asked: Query) -> (Vec<u64>, bool) {
        match self.ask(asked).expect("a page").split().0 {
            Found::Messages { messages, has_more } => (messages.iter().map(|m| m.id.0).collect(), has_more),
            Found::MessagesAcrossChannels { messages, has_more } => {
                (messages.iter().map(|m| m.id.0).collect(), has_more)
            }
            other => panic!("{other:?}"),
        }
    }

    pub(crate) fn post(&mut self, by: &str, text: &str) -> Timestamp {
        let action = posting(by, "general", text).action;
        match self.try_it(by, Proof::Claimed, action) {
            Ok(Outcome::Message(message) | Outcome::FirstMessage(message)) => message.id,
            other => panic!("{other:?}"),
        }
    }

    /// The text and the notes of a message.
    pub(crate) fn shown(&self, id: Timestamp) -> (String, Vec<Note>) {
        let NotedMessage { message, notes } = self.read("operator", ReadMessage { id }).expect("there");
        (message.text.as_str().to_owned(), notes)
    }

    /// How many records have a key that begins with this letter.
    pub(crate) fn count(&self, letter: u8) -> usize {
        self.disk.0.keys().filter(|key| key[0] == letter).count()
    }
    pub(crate) fn expired(&self, at: u64) -> Vec<ChannelName> {
        let caller = Caller { user: user("operator"), proof: Proof::Operator };
        match self.ask(Query::By(caller, Query::Expired(ReadExpired { now: Timestamp(at) }).into())) {
            Ok(Found::ChannelsToExpire(names)) => names,
            other => panic!("{other:?}"),
        }
    }

    /// Keeps the messages of `general` for a second, and removes the older ones.
    pub(crate) fn expires(&mut self) {
        let change = ChannelChange::Retention(Some(KEPT_US)).into();
        self.done("operator", Proof::Operator, ChangeChannel { channel: channel("general"), change });
        self.done("operator", Proof::Operator, Expire { channel: channel("general") });
    }
}

pub(crate) fn texts_and_notes(cluster: &Cluster) -> Vec<(String, Vec<Note>)> {
    let page = Page { limit: 10, before: None, after: None, ascending: true };
    let (found, notes) =
        cluster.ask(Query::History(ReadHistory { channel: channel("general"), page })).expect("there").split();
    let Found::Messages { messages, .. } = found else { panic!("{found:?}") };
    messages.iter().map(|one| (one.text.to_owned(), notes.get(&one.id).cloned().unwrap_or_default())).collect()
}

/// Posts 1..=n to `general` at 10, 20, ..., and as many to `other` in between.
pub(crate) fn filled(n: u64) -> Cluster {
    let mut cluster = Cluster::of_version(8);
    for i in 1..=n {
        cluster.run(i * 10, vec![posting("ada", "general", &format!("text {i}")), posting("ada", "other", "x")]);
    }
    cluster
}

pub(crate) fn make_guest(name: &str, channels: &[&str], ends_at: Option<u64>) -> SetReach {
    let channels = Some(channels.iter().map(|name| channel(name)).collect());
    SetReach {
        user: user(name),
        change: ReachChange::Guest(GuestAccess { ends_at: ends_at.map(Timestamp), channels }).into(),
    }
}

pub(crate) fn add_group(handle: &str) -> AddGroup {
    AddGroup { group: NewGroup { handle: user(handle), title: None, origin: GroupOrigin::admin() }.into() }
}

pub(crate) fn change_group(handle: &str, change: GroupChange) -> ChangeGroup {
    ChangeGroup { group: user(handle), source: Source::Admin, change: change.into() }
}

pub(crate) fn profile(cluster: &Cluster, name: &str) -> Profile {
    Profile::find(&crate::Overlay::new(&cluster.disk), &user(name)).expect("reads").expect("an account")
}

impl Cluster {
    pub(crate) fn backup(&self) -> Self {
        Self {
            disk: self.disk.clone(),
            at: self.at,
            last: self.last,
            segment: self.segment,
            ..Self::of_version(self.version)
        }
    }

    pub(crate) fn access_record(&self) -> AccessRecord {
        AccessRecord::of(&self.disk, self.version, Timestamp(self.at)).expect("reads")
    }

    /// Restores a backup over this cluster, whose data are the newer ones.
    pub(crate) fn restore(&mut self, backup: &Self) -> Differences {
        let newer = self.access_record();
        let ended = restoring::ended_alerts(&backup.disk, &self.disk).expect("reads");
        *self = Self { at: self.at + 10, ..backup.backup() };

        let (version, now) = (self.version, Timestamp(self.at));
        let stolen = restoring::EndedAccounts::find(&self.disk, &newer).expect("reads").stolen;
        let held = RestoredStore { kv: &self.disk, version, now }.hold_messages_of(&stolen).expect("reads");
        self.disk.write(held);
        let (access, differences) =
            RestoredStore { kv: &self.disk, version, now }.keep_access(&[], &newer).expect("reads");
        self.disk.write(access);
        let alerts = RestoredStore { kv: &self.disk, version, now }.resume_alerts(&ended).expect("reads");
        self.disk.write(alerts);
        differences
    }
}
