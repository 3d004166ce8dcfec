//! A private channel whose guests come and go: none of its messages may reach a guest after the removal. Each guest
//! also has a direct conversation with the host, which no other guest may see.
//!
//! Each guest has its own task, which alone adds and removes this guest, so the task always knows whether the guest is
//! a member. Every text of the channel contains one word, and so does its title. After each removal, the former member
//! requests the channel in eight ways through every gateway, including an old request with its idempotency key. No
//! response may contain the word, and an event may contain it only if it happened before the removal.
//!
//! The drill also fails if a member does not see the newest message, if an archived channel accepts a post, or if a new
//! display name does not show immediately.

use super::accounts::{HOST, Tokens};
use super::client::Shared;
use super::cluster::{LOOK, WIDE};
use crate::LabError;
use actix_rt::task::JoinHandle;
use lockstep_client::call::{self, Call, Page};
use lockstep_client::{ChannelChange, Client, Error, Events, OneMessage, fresh_key};
use serde::Serialize;
use serde_json::Value;
use std::cell::RefCell;
use std::collections::BTreeSet;
use std::fmt;
use std::rc::Rc;
use std::time::Instant;

const GUESTS: u32 = 2;
/// The type of the event that says that others were lost.
const RESET: &str = "reset";
/// How many findings are listed. All are counted.
const REPORTED_MAX: usize = 20;

pub fn names() -> Vec<String> {
    (0..GUESTS).map(|number| format!("drill-guest-{number}")).collect()
}

/// The findings about the private channel.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Private {
    /// How often a guest was removed, and everything was checked after that.
    pub removals: u64,
    /// Requests of former members.
    pub requests: u64,
    /// How often something of the channel reached a former member.
    pub leaks: u64,
    /// How often a member was not shown what it may see.
    pub missed: u64,
    /// The first findings.
    pub told: Vec<String>,
    /// Rounds that ended early, because no gateway answered in time.
    pub unfinished: u64,
}

impl Private {
    fn leaked(&mut self, guest: &str, how: &str) {
        self.leaks += 1;
        self.tell(format!("{guest} was removed, and {how} showed the private channel"));
    }

    fn missed(&mut self, guest: &str, how: &str) {
        self.missed += 1;
        self.tell(format!("{guest} was a member, and {how} did not show the newest message"));
    }

    fn forgot(&mut self, what: String) {
        self.missed += 1;
        self.tell(what);
    }

    fn tell(&mut self, text: String) {
        if self.told.len() < REPORTED_MAX {
            self.told.push(text);
        }
    }

    /// The reasons why the drill fails.
    pub fn failures(&self) -> Vec<String> {
        let count = |number: u64, what: &str| (number > 0).then(|| format!("private channel: {number} {what}"));
        let nothing = (self.removals == 0).then(|| "no member of the private channel was removed".to_owned());
        let all =
            [count(self.leaks, "leaks to former members"), count(self.missed, "things that members were not shown")];
        all.into_iter().flatten().chain(nothing).collect()
    }
}

impl fmt::Display for Private {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { removals, requests, leaks, missed, unfinished, told } = self;
        write!(
            f,
            "private channel: {removals} removals, {requests} requests of former members, {leaks} leaks, {missed} missed, {unfinished} unfinished"
        )?;
        told.iter().try_for_each(|finding| write!(f, "\n    {finding}"))
    }
}

/// The guests. They come and go until the load ends.
pub struct Guests {
    found: Rc<RefCell<Private>>,
    tasks: Vec<JoinHandle<()>>,
}

impl Guests {
    /// Creates the channel and starts a task for each guest.
    pub async fn begin(shared: &Rc<Shared>) -> Result<Self, LabError> {
        let found = Rc::<RefCell<Private>>::default();
        let word = format!("whisper-{}", shared.names.run);
        let host = Rc::new(client(&shared.tokens, HOST, shared)?);
        let title = format!("{word} – Größere Pläne – 計画");
        let channel = host.ask(&call::begin_conversation(Some(&title), &[])).await?.channel.name;
        let square = format!("square-{}", shared.names.run);
        host.ask(&call::create_channel(&square)).await?;
        let mut tasks = Vec::new();
        for name in names() {
            let mut events = client(&shared.tokens, &name, shared)?.follow(&[], None);
            events.begin().await?;
            let direct = host.ask(&call::begin_conversation(None, &[&name])).await?.channel.name;
            let through = |gateway| shared.tokens.client(&name, std::slice::from_ref(gateway));
            let clients = shared.gateways.iter().map(through).map(|client| Ok(client?.with_timeout(WIDE)));
            let guest = Guest {
                clients: clients.collect::<Result<_, LabError>>()?,
                name: name.clone(),
                host: host.clone(),
                channel: channel.clone(),
                direct,
                attic: format!("attic-{}-{name}", shared.names.run),
                square: square.clone(),
                word: word.clone(),
                found: found.clone(),
                events,
            };
            tasks.push(actix_rt::spawn(guest.run(shared.clone())));
        }
        Ok(Self { found, tasks })
    }

    /// Waits until all guests have ended their last visit.
    pub async fn finish(self) -> Result<Private, LabError> {
        for task in self.tasks {
            task.await.map_err(|e| LabError::new(format!("a guest ended: {e}")))?;
        }
        Ok(self.found.take())
    }
}

fn client(tokens: &Tokens, name: &str, shared: &Shared) -> Result<Client, LabError> {
    Ok(tokens.client(name, &shared.gateways)?.with_timeout(WIDE))
}

struct Guest {
    name: String,
    /// One for each gateway.
    clients: Vec<Client>,
    host: Rc<Client>,
    channel: String,
    /// The conversation with the host.
    direct: String,
    /// A public channel that is archived and brought back. No other guest uses it.
    attic: String,
    /// A public channel.
    square: String,
    /// In every text of the channel, and in its title.
    word: String,
    found: Rc<RefCell<Private>>,
    events: Events,
}

impl Guest {
    async fn run(mut self, shared: Rc<Shared>) {
        while !shared.is_over() {
            if let Err(error) = self.come_and_go().await {
                self.end_early(&error);
            }
            tokio::time::sleep(LOOK).await;
        }
    }

    /// Only an aborted write or a long outage may end a visit early.
    fn end_early(&self, error: &Error) {
        let mut found = self.found.borrow_mut();
        match error {
            Error::Refused(problem) if problem.code == "aborted" => found.unfinished += 1,
            Error::Unavailable { .. } | Error::Unreachable(_) => found.unfinished += 1,
            Error::Refused(_) | Error::Invalid(_) | Error::Unusable(_) => {
                found.missed(&self.name, &format!("the answer \"{error}\""));
            }
        }
    }

    /// Adds and removes the guest, and then checks for leaks.
    async fn come_and_go(&mut self) -> Result<(), Error> {
        let host = self.host.clone();
        host.ask(&call::add_member(&self.channel, &self.name)).await?;
        let newest = host.post(&self.channel, &self.word).await?.id;
        let own = call::post(&self.channel, &format!("{} of {}", self.word, self.name)).with_key(Some(fresh_key()));
        self.look_around(&newest, &own).await?;

        host.ask(&call::remove_member(&self.channel, &self.name)).await?;
        let hidden = host.post(&self.channel, &self.word).await?.id;
        let topic = ChannelChange::Topic(Some(format!("{} {hidden}", self.word)));
        host.change_channel(&self.channel, &topic).await?;
        let direct = host.post(&self.direct, "for you alone").await?.id;
        for (gateway, client) in self.clients.iter().enumerate() {
            for (what, call) in self.requests(&newest, &own) {
                let answered = client.ask(&call).await;
                self.judge(&format!("{what} through gateway {}", gateway + 1), answered)?;
            }
        }
        let told = self.hear().await?;
        if told.contains(&hidden) {
            self.found.borrow_mut().leaked(&self.name, "an event");
        }
        if !told.contains(&direct) && !told.contains(RESET) {
            self.found.borrow_mut().missed(&self.name, "the stream of a direct conversation");
        }
        self.found.borrow_mut().removals += 1;
        self.settle().await
    }

    /// Checks that changes apply at once at every gateway: an archived channel refuses posts, and a new display name is
    /// visible.
    async fn settle(&self) -> Result<(), Error> {
        let name = format!("Гость {}", fresh_key());
        self.clients[0].ask(&call::set_display_name(Some(&name))).await?;
        self.host.ask(&call::create_channel(&self.attic)).await?;
        self.host.change_channel(&self.attic, &ChannelChange::Archived(true)).await?;
        for (gateway, client) in self.clients.iter().enumerate() {
            if !client.ask(&call::users(None)).await?.to_string().contains(&name) {
                self.found.borrow_mut().forgot(format!("gateway {} showed an old display name", gateway + 1));
            }
            match client.post(&self.attic, "too late").await {
                Err(Error::Refused(problem)) if problem.code == "channel_archived" => {}
                Err(error) => return Err(error),
                Ok(_) => {
                    self.found.borrow_mut().forgot(format!("gateway {} posted to an archived channel", gateway + 1))
                }
            }
        }
        self.host.change_channel(&self.attic, &ChannelChange::Archived(false)).await?;
        self.clients[0].post(&self.attic, "open again").await.map(drop)
    }

    /// Uses the channel as a member, and must see its newest message.
    async fn look_around(&mut self, newest: &String, own: &Call<OneMessage>) -> Result<(), Error> {
        let guest = &self.clients[0];
        guest.ask(own).await?;
        guest.star(newest, true).await?;
        let shown = guest.history(&self.channel, &Page::default()).await?;
        if !shown.messages.iter().any(|message| message.id == *newest) {
            self.found.borrow_mut().missed(&self.name, "the history");
        }
        // Before the removal: a stream that begins again after it shows nothing of the channel.
        let told = self.hear().await?;
        if !told.contains(newest) && !told.contains(RESET) {
            self.found.borrow_mut().missed(&self.name, "the stream of events");
        }
        Ok(())
    }

    /// All ways in which a former member may ask for the channel.
    fn requests(&self, message: &str, own: &Call<OneMessage>) -> Vec<(&'static str, Call<Value>)> {
        let (channel, page) = (&self.channel, Page::default());
        vec![
            ("the channel", call::channel(channel).as_json()),
            ("the history", call::history(channel, &page).as_json()),
            ("the list of stars", call::stars(channel, None, &page).as_json()),
            ("the list of own stars", call::own_stars(&page).as_json()),
            ("the list of conversations", call::conversations()),
            ("the message", call::message(message).as_json()),
            ("a new star", call::star(message, true).as_json()),
            ("the repeated post", own.clone().as_json()),
        ]
    }

    fn judge(&self, what: &str, answered: Result<Value, Error>) -> Result<(), Error> {
        let mut found = self.found.borrow_mut();
        found.requests += 1;
        let said = match answered {
            Ok(answer) => answer.to_string(),
            Err(Error::Refused(problem)) => problem.to_string(),
            Err(error) => return Err(error),
        };
        if said.contains(&self.word) {
            found.leaked(&self.name, what);
        }
        Ok(())
    }

    /// Whether this is the direct conversation of others. Names of public channels have no upper-case letters.
    fn is_foreign(&self, channel: &str) -> bool {
        channel.starts_with('D') && channel != self.direct
    }

    /// Returns the message ids of all events up to now. A public post marks the end.
    async fn hear(&mut self) -> Result<BTreeSet<String>, Error> {
        let last = self.host.post(&self.square, "now").await?.id;
        let (mut told, begun) = (BTreeSet::new(), Instant::now());
        while !told.contains(&last) && !told.contains(RESET) {
            let late = |_| Error::Unavailable { reason: "an event did not come".to_owned(), in_doubt: None };
            let left = WIDE.saturating_sub(begun.elapsed());
            let event = tokio::time::timeout(left, self.events.next()).await.map_err(late)??;
            let reset = (event.r#type == RESET).then(|| RESET.to_owned());
            if event.message.as_ref().is_some_and(|message| self.is_foreign(&message.channel)) {
                self.found.borrow_mut().leaked(&self.name, "the direct conversation of another guest");
            }
            told.extend(event.message.map(|message| message.id).or(reset));
        }
        Ok(told)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drill_in_which_something_leaked_or_nobody_left_is_not_passed() {
        let passed = Private { removals: 3, requests: 40, unfinished: 1, ..Private::default() };
        assert_eq!(passed.failures(), [""; 0]);
        let mut leaked = passed.clone();
        leaked.leaked("eve", "an event");
        assert_eq!(leaked.failures(), ["private channel: 1 leaks to former members"]);
        assert_eq!(leaked.told, ["eve was removed, and an event showed the private channel"]);
        assert_eq!(Private::default().failures().len(), 1, "nothing was tested");
    }
}
