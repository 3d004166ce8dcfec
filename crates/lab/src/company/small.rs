//! A company for a test that counts the servers' work. Its pages are those of the benchmark, and act one step at a time.
//!
//! It has only the conversations of person 0, and some spare private channels. All sizes have the same messages, so that
//! the segments of their stores end at the same places.

use super::chart::{self, Chart, EVERYBODY, Kind};
use super::founding::{accounts, opening, reading};
use super::office::Office;
use super::page::{Mirror, Page, Person};
use super::phases::{TIMEOUT, until};
use super::servers::Session;
use lockstep_chat::{
    Action, AddUser, CloseCluster, CreateToken, Invalid, RecordTokenUse, TokenHash, TokenKind, UserName,
};
use lockstep_client::Gateway;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Instant;

const PEOPLE_MIN: usize = 40;
const CONVERSATIONS_MIN: usize = 60;
const CONVERSATIONS_MAX: usize = 600;

/// Its steps need an actix thread. They panic after a fault, or if they take longer than 30 s.
pub struct SmallCompany {
    office: Rc<Office>,
    /// The last page of each person.
    pages: BTreeMap<usize, Rc<Page>>,
}

fn token(person: usize, session: Session) -> String {
    format!("lst_{person:032}-{}", session as u8)
}

fn chart_of(people: usize, conversations: usize) -> Chart {
    let mut chart = Chart { conversations: Vec::new(), joined: vec![Vec::new(); people] };
    chart.add(Kind::Everybody, &Vec::from_iter(0..people), false);

    for conversation in Chart::of(PEOPLE_MIN, CONVERSATIONS_MIN).conversations {
        if conversation.kind != Kind::Everybody && conversation.members.contains(&0) {
            chart.add(conversation.kind, &conversation.members, conversation.changes_at_night);
        }
    }
    for number in CONVERSATIONS_MIN..CONVERSATIONS_MAX {
        let member = if number < conversations { 0 } else { PEOPLE_MIN - 1 };
        chart.add(Kind::Private, &[member], false);
    }
    chart
}

impl SmallCompany {
    /// At least 40 people. Person 0 has 60 to 600 conversations, beside the channel with all people.
    pub fn new(people: usize, conversations: usize, gateways: Vec<Gateway>) -> Self {
        let office = Office::new(Rc::new(chart_of(people, conversations)), Rc::default(), gateways);
        office.is_muted.set(true);
        office.is_hurried.set(true);
        Self { office, pages: BTreeMap::new() }
    }

    /// The operator's writes that create it. The first 40 people have a phone, and only person 0 has other sessions.
    pub fn founding(&self, hash: fn(&str) -> TokenHash) -> Result<Vec<Action>, Invalid> {
        let admin = AddUser { user: UserName::new("admin")?, is_admin: true, link: hash("link").into() };
        let mut actions: Vec<Action> = vec![admin.into(), CloseCluster {}.into()];
        actions.extend(accounts(self.office.chart.joined.len())?);

        let phones = (0..PEOPLE_MIN).map(|person| (person, Session::Phone));
        for (person, session) in
            phones.chain([(0, Session::FirstVisit), (0, Session::NewBrowser), (0, Session::Return)])
        {
            let user = UserName::new(&chart::handle(person))?;
            let token = Box::new(hash(&token(person, session)));
            actions.push(CreateToken { user, token: token.clone(), kind: TokenKind::Browser.into() }.into());
            if matches!(session, Session::Phone) {
                actions.push(RecordTokenUse { token }.into());
            }
        }

        for (seed, conversation) in self.office.chart.conversations.iter().enumerate() {
            actions.extend(opening(conversation, seed)?);
        }
        Ok(actions)
    }

    /// The operator's writes that mark all messages so far as read.
    pub fn reading(&self) -> Result<Vec<Action>, Invalid> {
        let mut actions = Vec::new();
        for conversation in &self.office.chart.conversations {
            actions.extend(reading(conversation)?);
        }
        Ok(actions)
    }

    /// A writer in each of the ten conversations that change at night. The public channels come first.
    pub fn night(&self) -> Vec<Person> {
        let conversations = self.office.chart.conversations.iter().filter(|conversation| conversation.changes_at_night);
        conversations
            .map(|conversation| self.person(conversation.members[1], Session::Phone, &conversation.key))
            .collect()
    }

    fn person(&self, number: usize, session: Session, channel: &str) -> Person {
        Person {
            handle: chart::handle(number),
            token: token(number, session),
            channel: channel.to_owned(),
            partners: self.office.chart.partners(number).map(chart::handle).collect(),
        }
    }

    /// Opens the channel with all people. `Session::Return` takes the mirror of the person's last page.
    pub async fn open(&mut self, number: usize, session: Session) {
        let is_return = matches!(session, Session::Return);
        let mirror = if is_return { self.pages[&number].mirror.take() } else { Mirror::default() };
        let person = self.person(number, session, &self.office.chart.conversations[EVERYBODY].key);

        let page = Page::open(&self.office, number, person, mirror, Instant::now());
        self.settle(&page).await;
        self.pages.insert(number, page);
    }

    pub fn close(&self, person: usize) {
        self.pages[&person].stop();
    }

    /// A closed page goes on at the next gateway.
    pub async fn reconnect(&self, person: usize) {
        let page = &self.pages[&person];
        page.reconnect();
        self.settle(page).await;
    }

    /// Posts to all people, and waits until each open page has the message.
    pub async fn post(&self, person: usize) {
        let deliveries = || self.office.report.borrow().deliveries;
        let expected = deliveries() + self.pages.values().filter(|page| page.line.is_live.get()).count() as u64;

        self.pages[&person].post(EVERYBODY, Instant::now());
        self.wait_for("a post", || deliveries() == expected).await;
    }

    /// Moves without an `await` between them share one request.
    pub fn mark_read(&self, person: usize, key: &str, id: &str) {
        self.pages[&person].mark_read(key, id);
    }

    /// Waits for the events of all moves. They come with the next keep-alive.
    pub async fn confirm_moves(&self) {
        self.wait_for("a read position", || self.pages.values().all(|page| page.has_stored_moves())).await;
    }

    async fn settle(&self, page: &Page) {
        self.wait_for("a page", || page.is_settled.get()).await;

        // A page does not wait for the answer to its presence. A probe shows that the gateway has read it.
        assert!(page.line.ask("GET", "/healthz", "").await.is_success(), "a probe has failed");
    }

    async fn wait_for(&self, subject: &str, is_done: impl Fn() -> bool) {
        let has_faults = || !self.office.report.borrow().faults.is_empty();
        let has_ended = until(TIMEOUT, || is_done() || has_faults()).await;
        assert!(has_ended && !has_faults(), "{subject} has not finished: {:?}", self.office.report.borrow().faults);
    }
}
