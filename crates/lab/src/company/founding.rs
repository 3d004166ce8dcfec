//! Creates the accounts, sessions and conversations of a company, with a history that everybody has read.

use super::Operator;
use super::chart::{self, Chart, Kind, Room};
use super::servers::Servers;
use crate::Failure;
use fastrand::Rng;
use futures_util::{StreamExt, TryStreamExt, stream};
use lockstep_chat::{
    Action, AddUser, ChannelName, CloseCluster, CreateToken, Details, IMPORT_ITEMS_MAX, Import, ImportConversation,
    ImportPeople, ImportReading, ImportedMessage, ImportedPerson, Invalid, Label, MarkImportRead, Origin, SourceChange,
    Text, TokenKind, UserName,
};
use lockstep_protocol::ids::Timestamp;
use std::time::{SystemTime, UNIX_EPOCH};

const AT_ONCE: usize = 512;
/// A public channel has a whole page of messages, and any other conversation has one.
const HISTORY: u64 = 100;
const HOUR_US: u64 = 3_600_000_000;

type Actions = Result<Vec<Action>, Invalid>;

fn now() -> Timestamp {
    Timestamp(SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_micros() as u64)
}

fn users(people: &[usize]) -> Result<Vec<UserName>, Invalid> {
    people.iter().map(|person| UserName::new(&chart::handle(*person))).collect()
}

fn account<O: Operator>(person: usize, token: &str) -> Actions {
    let (user, name) = (UserName::new(&chart::handle(person))?, Label::new(&format!("Person {person}"))?);
    let one = ImportedPerson {
        source: name.clone(),
        user: user.clone(),
        name: Some(name),
        is_disabled: false,
        email: None,
        former_email: None,
    };
    let session = CreateToken { user, token: O::hash(token).into(), kind: TokenKind::Browser.into() };
    Ok(vec![ImportPeople { people: vec![one] }.into(), session.into()])
}

fn conversation(Room { key, kind, members }: &Room, random: &mut Rng) -> Actions {
    let (channel, source, members, mut actions) =
        (ChannelName::new(key)?, Label::new(key)?, users(members)?, Vec::new());
    let title = (*kind == Kind::Private).then(|| Label::new(&chart::word(random))).transpose()?;
    for part in members.chunks(IMPORT_ITEMS_MAX) {
        let details = Details { title: title.clone(), ..Details::default() };
        let origin = Origin { source: source.clone(), created_by: members[0].clone(), details, members: part.to_vec() };
        let change = SourceChange { origin, leaving: Vec::new(), as_of: now() }.into();
        actions.push(ImportConversation { channel: channel.clone(), change }.into());
    }
    let messages = (1..=if channel.is_private() { 1 } else { HISTORY }).rev().map(|age| {
        let (posted_at, user) = (Timestamp(now().0 - age * HOUR_US), members[random.usize(..members.len())].clone());
        Ok(ImportedMessage { posted_at, user, text: Text::new(&chart::text(random))?, with: Vec::new() })
    });
    actions.push(Import { channel, messages: messages.collect::<Result<_, Invalid>>()? }.into());
    Ok(actions)
}

fn reading(Room { key, members, .. }: &Room) -> Actions {
    let mark = |part| {
        let reading = ImportReading { members: users(part)?, stretches: vec![(Timestamp(0), now())] }.into();
        Ok(MarkImportRead { channel: ChannelName::new(key)?, reading }.into())
    };
    members.chunks(IMPORT_ITEMS_MAX).map(mark).collect()
}

/// Works on several lists at a time, and on each one in its order.
async fn apply_all(operator: &impl Operator, lists: impl Iterator<Item = Actions>) -> Result<(), Failure> {
    let apply = async |actions: Actions| {
        for action in actions.map_err(|invalid| Failure::new(invalid.to_string()))? {
            operator.apply(action).await?;
        }
        Ok(())
    };
    stream::iter(lists).map(apply).buffer_unordered(AT_ONCE).try_collect().await
}

pub async fn found<O: Operator>(operator: &O, chart: &Chart, servers: &Servers) -> Result<(), Failure> {
    let (link, mut random) = (O::hash(&crate::random_hex(32)?).into(), Rng::with_seed(0));
    let close =
        UserName::new("admin").map(|user| vec![AddUser { user, is_admin: true, link }.into(), CloseCluster {}.into()]);
    apply_all(operator, [close].into_iter()).await?;
    apply_all(operator, (0..chart.joined.len()).map(|person| account::<O>(person, &servers.token(person)))).await?;
    apply_all(operator, chart.rooms.iter().map(|room| conversation(room, &mut random))).await?;
    apply_all(operator, chart.rooms.iter().map(reading)).await
}
