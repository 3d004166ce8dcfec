//! Creates the accounts, sessions and conversations of a company, with a history that everybody has read.
//!
//! It uses only operations that the previous release has. Each conversation is finished while its records are still in memory.

use super::chart::{self, Chart, Conversation, Kind};
use super::servers::{Servers, Session};
use super::{Operator, Plan};
use crate::LabError;
use fastrand::Rng;
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_chat::{
    Action, AddUser, BeginImport, ChannelName, CloseCluster, CreateToken, Details, IMPORT_ITEMS_MAX, Import,
    ImportConversation, ImportPeople, ImportReading, ImportedMessage, ImportedPerson, Invalid, Label, MarkImportRead,
    Origin, RecordTokenUse, SourceChange, Text, TokenKind, UserName,
};
use lockstep_protocol::ids::Timestamp;
use std::time::{SystemTime, UNIX_EPOCH};

/// Below the 1,024 requests that an operator's client takes.
const AT_ONCE: usize = 900;
/// A public channel has a whole page of messages, and any other conversation has one.
const HISTORY: u64 = 100;
const HOUR_US: u64 = 3_600_000_000;
/// The ids of a large batch run ahead of the clock, by less than this.
const AHEAD_US: u64 = 100_000;

type Actions = Result<Vec<Action>, Invalid>;

fn now() -> Timestamp {
    Timestamp(SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_micros() as u64)
}

fn users(people: &[usize]) -> Result<Vec<UserName>, Invalid> {
    people.iter().map(|person| UserName::new(&chart::handle(*person))).collect()
}

pub fn accounts(count: usize) -> Actions {
    let mut people = Vec::new();
    for person in 0..count {
        let user = UserName::new(&chart::handle(person))?;
        let source = Label::new(&format!("Person {person}"))?;
        let name = Some(source.clone());
        people.push(ImportedPerson { source, user, name, is_disabled: false, email: None, former_email: None });
    }
    Ok(people.chunks(IMPORT_ITEMS_MAX).map(|part| ImportPeople { people: part.to_vec() }.into()).collect())
}

fn sessions<O: Operator>(person: usize, plan: &Plan, servers: &Servers) -> Actions {
    let user = UserName::new(&chart::handle(person))?;
    let hash = |session: Session| Box::new(O::hash(&servers.token(person, session)));
    let mut sessions = vec![Session::Phone, Session::Day];
    if plan.sample().contains(&person) {
        sessions.extend([Session::FirstVisit, Session::NewBrowser, Session::Return]);
    }

    let mut actions = Vec::<Action>::new();
    for session in sessions {
        actions.push(CreateToken { user: user.clone(), token: hash(session), kind: TokenKind::Browser.into() }.into());
    }
    // The first use of an account changes its profile. That must not happen in a run.
    actions.push(RecordTokenUse { token: hash(Session::Phone) }.into());
    Ok(actions)
}

pub fn opening(Conversation { key, kind, members, .. }: &Conversation, seed: usize) -> Actions {
    let random = &mut Rng::with_seed(seed as u64);
    let channel = ChannelName::new(key)?;
    let members = users(members)?;
    let title = (*kind == Kind::Private).then(|| Label::new(&chart::word(random))).transpose()?;

    let mut actions = Vec::<Action>::new();
    for part in members.chunks(IMPORT_ITEMS_MAX) {
        let channel = channel.clone();
        let details = Details { title: title.clone(), ..Details::default() };
        let origin =
            Origin { source: Label::new(key)?, created_by: members[0].clone(), details, members: part.to_vec() };
        if actions.is_empty() {
            // This saves a record and an event for each member.
            actions.push(BeginImport { channel, origin: origin.into() }.into());
        } else {
            let change = SourceChange { origin, leaving: Vec::new(), as_of: now() }.into();
            actions.push(ImportConversation { channel, change }.into());
        }
    }

    let messages = (1..=if channel.is_generated() { 1 } else { HISTORY }).rev().map(|age| {
        let posted_at = Timestamp(now().0 - age * HOUR_US);
        let user = members[random.usize(..members.len())].clone();
        Ok(ImportedMessage { posted_at, user, text: Text::new(&chart::text(random))?, with: Vec::new() })
    });
    actions.push(Import { channel, messages: messages.collect::<Result<_, Invalid>>()? }.into());
    Ok(actions)
}

pub fn reading(Conversation { key, members, .. }: &Conversation) -> Actions {
    let end = Timestamp(now().0 + AHEAD_US);
    let mark = |part| {
        let reading = ImportReading { members: users(part)?, stretches: vec![(Timestamp(0), end)] }.into();
        Ok(MarkImportRead { channel: ChannelName::new(key)?, reading }.into())
    };
    members.chunks(IMPORT_ITEMS_MAX).map(mark).collect()
}

/// In this order, the writes of one moment fall into few blocks of the store.
fn by_key(chart: &Chart) -> Vec<&Conversation> {
    let mut conversations = Vec::from_iter(&chart.conversations);
    conversations.sort_unstable_by(|one, other| one.key.cmp(&other.key));
    conversations
}

async fn apply(operator: &impl Operator, actions: Actions) -> Result<(), LabError> {
    for action in actions.map_err(|invalid| LabError::new(invalid.to_string()))? {
        operator.apply(action).await?;
    }
    Ok(())
}

async fn side_by_side(work: impl Iterator<Item = impl Future<Output = Result<(), LabError>>>) -> Result<(), LabError> {
    stream::iter(work).buffer_unordered(AT_ONCE).try_collect().await
}

pub async fn found<O: Operator>(operator: &O, plan: &Plan, chart: &Chart, servers: &Servers) -> Result<(), LabError> {
    let link = O::hash(&crate::random_hex(32)?).into();
    let close =
        UserName::new("admin").map(|user| vec![AddUser { user, is_admin: true, link }.into(), CloseCluster {}.into()]);
    apply(operator, close).await?;
    apply(operator, accounts(plan.people)).await?;
    side_by_side((0..plan.people).map(|person| apply(operator, sessions::<O>(person, plan, servers)))).await?;

    let conversations = by_key(chart).into_iter().enumerate().map(|(seed, conversation)| async move {
        apply(operator, opening(conversation, seed)).await?;
        apply(operator, reading(conversation)).await
    });
    side_by_side(conversations).await
}
