//! The record of all requests and answers of a drill, which `checker` checks.
//!
//! A call is one operation of a client, including all retries with the same idempotency key. All times in a record are
//! distinct, so the clock's resolution never hides which event came first.

use std::time::Instant;

/// Microseconds since the record began; no two events of a record share one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Moment(pub u64);

/// The return time of a call with an unknown outcome.
pub const NEVER: Moment = Moment(u64::MAX);

/// A message's id. Microseconds, as in its text form without the point.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id(pub u64);

/// A client, which is a user of its own.
pub type Client = u32;
/// A channel of the drill; all exist before the first call.
pub type Channel = u32;
/// A post of the drill. Its text names it, so no two have the same text.
pub type Post = u32;

/// The parameters of a history read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Page {
    pub channel: Channel,
    /// Only messages after this one.
    pub after: Option<Id>,
    /// Whether the oldest come first.
    pub ascending: bool,
    pub limit: usize,
}

/// An operation that a client requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    Post {
        channel: Channel,
        post: Post,
    },
    /// The caller's star on a message is given (`on`) or taken back.
    Star {
        message: Id,
        on: bool,
    },
    /// The author gives a message its second text (`on`), or the first one again.
    Edit {
        message: Id,
        post: Post,
        on: bool,
    },
    /// The caller's reaction to a message is given (`on`) or taken back.
    React {
        message: Id,
        on: bool,
    },
    /// A page of a channel's history.
    History(Page),
    /// The newest starred messages of a channel, of one user's stars or of anyone's.
    Stars {
        channel: Channel,
        of: Option<Client>,
        limit: usize,
    },
    Message {
        message: Id,
    },
}

impl Operation {
    pub fn is_write(&self) -> bool {
        matches!(self, Self::Post { .. } | Self::Star { .. } | Self::Edit { .. } | Self::React { .. })
    }

    /// The message and the flag that this operation writes, and the new value.
    pub fn flag(&self, client: Client) -> Option<(Id, Flag, bool)> {
        match self {
            Self::Star { message, on } => Some((*message, Flag::Star(client), *on)),
            Self::Edit { message, on, .. } => Some((*message, Flag::Edited, *on)),
            Self::React { message, on } => Some((*message, Flag::Reaction(client), *on)),
            Self::Post { .. } | Self::History(_) | Self::Stars { .. } | Self::Message { .. } => None,
        }
    }

    /// The name in the report.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Post { .. } => "post",
            Self::Star { on: true, .. } => "star",
            Self::Star { on: false, .. } => "unstar",
            Self::Edit { .. } => "edit",
            Self::React { .. } => "react",
            Self::History(_) => "history",
            Self::Stars { .. } => "stars",
            Self::Message { .. } => "message",
        }
    }
}

/// A message as an answer showed it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Shown {
    pub id: Id,
    /// Which post it is, by its text; none when no post has that text.
    pub post: Option<Post>,
    /// Its channel; none for one that the drill does not know.
    pub channel: Option<Channel>,
    /// The author. `None` if it is no client of the drill.
    pub by: Option<Client>,
    /// The flags that are on. An unknown user is [`STRANGER`].
    pub flags: Box<[Flag]>,
}

/// A user that is no client of the drill.
pub const STRANGER: Client = Client::MAX;

/// A property of a message that is on or off, and that only one client writes. The checker treats all flags alike.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Flag {
    Star(Client),
    Reaction(Client),
    /// The message has its second text.
    Edited,
}

impl Flag {
    pub fn is_star(self) -> bool {
        matches!(self, Self::Star(_))
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answer {
    Message(Shown),
    /// A page of messages, in the order of the answer.
    Page(Vec<Shown>),
    /// There is no such message, or channel.
    NotFound,
    /// An invalid body or an unexpected status.
    Unreadable,
}

/// Which state an answer is about, as the cluster says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Receipt {
    /// The view in which it was answered.
    pub view: u64,
    /// The last applied log index.
    pub index: u64,
}

/// How a call ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum End {
    Answered {
        at: Moment,
        answer: Answer,
        receipt: Option<Receipt>,
    },
    /// The call had no effect, and never will.
    Refused {
        at: Moment,
    },
    /// The call may have taken effect, or may still do so.
    Unknown {
        at: Moment,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClientRequest {
    pub client: Client,
    pub operation: Operation,
    /// When its first try was sent.
    pub called: Moment,
    pub end: End,
    /// How often it was sent.
    pub tries: u32,
    /// The index of the gateway of the last try.
    pub gateway: usize,
}

impl ClientRequest {
    /// The latest time at which the call can take effect.
    pub fn returned(&self) -> Moment {
        match self.end {
            End::Answered { at, .. } | End::Refused { at } => at,
            End::Unknown { .. } => NEVER,
        }
    }

    /// When the client gave it up or had its answer.
    pub fn ended(&self) -> Moment {
        match self.end {
            End::Answered { at, .. } | End::Refused { at } | End::Unknown { at } => at,
        }
    }

    pub fn answer(&self) -> Option<&Answer> {
        match &self.end {
            End::Answered { answer, .. } => Some(answer),
            End::Refused { .. } | End::Unknown { .. } => None,
        }
    }

    /// The messages in the answer.
    pub fn shown(&self) -> &[Shown] {
        match self.answer() {
            Some(Answer::Message(shown)) => std::slice::from_ref(shown),
            Some(Answer::Page(shown)) => shown,
            Some(Answer::NotFound | Answer::Unreadable) | None => &[],
        }
    }
}

/// Collects the record, on one thread.
#[derive(Debug)]
pub struct Recorder {
    begun: Instant,
    last: Moment,
    calls: Vec<ClientRequest>,
}

impl Recorder {
    pub fn new(begun: Instant) -> Self {
        Self { begun, last: Moment(0), calls: Vec::new() }
    }

    /// The current time, strictly after all earlier results.
    pub fn now(&mut self) -> Moment {
        let elapsed = u64::try_from(self.begun.elapsed().as_micros()).unwrap_or(u64::MAX - 1);
        self.last = Moment(elapsed.max(self.last.0 + 1));
        self.last
    }

    pub fn add(&mut self, call: ClientRequest) {
        self.calls.push(call);
    }

    /// The finished calls, in the order in which they ended.
    pub fn calls(&self) -> &[ClientRequest] {
        &self.calls
    }
}
