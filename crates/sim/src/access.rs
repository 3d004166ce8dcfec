//! The oracle's model of access at each log index: accounts, and the members of private channels. It shares no code
//! with the store.
//!
//! With `has_accounts`, the cluster begins to require authentication at some point. Members are added and removed
//! while they read, write and retry.

use fastrand::Rng;
use lockstep_chat::{
    AccountAttribute, AccountAttributes, AccountKind, Action, AddMember, AddMemberAsOperator, AddUser, Caller,
    ChangeChannel, ChangeUser, Channel, ChannelAttribute, ChannelAttributes, ChannelChange, ChannelName, CloseCluster,
    DescribedChannel, Details, Label, OpenConversation, Opening, Post, Proof, Purpose, Refusal, RefusedMove,
    RemoveMember, SetAccountAttribute, SetChannelAttribute, SetClosed, Text, TokenHash, UserChange, UserName,
};
use lockstep_protocol::ids::Index;
use std::collections::BTreeMap;

/// The indexes at which a membership began (true) or ended (false).
type Changes = Vec<(Index, bool)>;

/// The value after the entry `at`. `changes` is sorted by index.
pub(super) fn value_at<T>(changes: &[(Index, T)], at: Index) -> Option<&T> {
    changes.iter().rfind(|(index, _)| *index <= at).map(|(_, value)| value)
}

pub(super) fn holds(changes: Option<&Changes>, at: Index) -> bool {
    changes.and_then(|changes| value_at(changes, at)) == Some(&true)
}

#[derive(Clone, Debug, Default)]
pub struct Access {
    closed: Option<Index>,
    accounts: BTreeMap<UserName, Index>,
    members: BTreeMap<(ChannelName, UserName), Changes>,
    details: BTreeMap<ChannelName, Vec<(Index, Option<Details>)>>,
    channel_attributes: BTreeMap<ChannelName, Vec<(Index, ChannelAttributes)>>,
    account_attributes: BTreeMap<UserName, AccountAttributes>,
}

impl Access {
    /// Closes the cluster: callers must authenticate from now on. False if it was closed already.
    pub fn close(&mut self, at: Index) -> bool {
        self.closed.replace(self.closed.unwrap_or(at)).is_none()
    }

    /// Whether callers must prove their names after this entry.
    pub fn has_accounts(&self, at: Index) -> bool {
        self.closed.is_some_and(|closed| closed <= at)
    }

    /// Adds an account. False when there was one.
    pub fn add(&mut self, user: &UserName, at: Index) -> bool {
        let is_new = !self.accounts.contains_key(user);
        self.accounts.entry(user.clone()).or_insert(at);
        is_new
    }

    /// Whether the user had an account after this entry.
    pub fn has_account(&self, user: &UserName, at: Index) -> bool {
        self.accounts.get(user).is_some_and(|added| *added <= at)
    }

    /// Adds or removes a member. Returns false if nothing changes.
    pub fn set_member(&mut self, channel: &ChannelName, user: &UserName, at: Index, is: bool) -> bool {
        let changes = self.members.entry((channel.clone(), user.clone())).or_default();
        let is_update = holds(Some(changes), at) != is;
        if is_update {
            changes.push((at, is));
        }
        is_update
    }

    /// The channels of which the user was a member after this entry, by name.
    pub fn joined(&self, user: &UserName, at: Index) -> impl Iterator<Item = &ChannelName> {
        let own = self.members.iter().filter(move |((_, member), changes)| member == user && holds(Some(changes), at));
        own.map(|((channel, _), _)| channel)
    }

    /// The members after this entry, by name.
    pub fn members(&self, channel: &ChannelName, at: Index) -> Vec<UserName> {
        let here = self.members.iter().filter(|((of, _), changes)| of == channel && holds(Some(changes), at));
        here.map(|((_, user), _)| user.clone()).collect()
    }

    /// Whether the user could see a channel after this entry.
    pub fn sees(&self, channel: &ChannelName, user: &UserName, at: Index) -> bool {
        !channel.is_generated() || holds(self.members.get(&(channel.clone(), user.clone())), at)
    }

    /// Whether the user was a member, and is none now.
    pub fn is_former(&self, channel: &ChannelName, user: &UserName) -> bool {
        let changes = self.members.get(&(channel.clone(), user.clone()));
        changes.and_then(|changes| changes.last()).is_some_and(|(_, is)| !is)
    }

    /// The next setup step before members can change, by its number in [`draw`].
    fn next_setup_step(&self, users: &[UserName]) -> Option<usize> {
        let [channel, _] = private_channels();
        let without_account = users.iter().position(|user| !self.accounts.contains_key(user));
        let is_open = self.closed.is_none().then_some(0);
        let is_missing = !self.members.keys().any(|(known, _)| *known == channel);
        without_account.map(|index| index + 1).or(is_open).or(is_missing.then_some(4))
    }

    /// How often a member was removed, or left.
    pub fn removals(&self) -> usize {
        self.members.values().flatten().filter(|(_, is)| !is).count()
    }

    /// Whether the user could not see the channel after this entry, or after some later one.
    pub fn was_hidden_since(&self, channel: &ChannelName, user: &UserName, floor: Index) -> bool {
        self.had_visibility_since(channel, user, floor, false)
    }

    /// Whether the user could see the channel after this entry, or after some later one.
    pub fn was_seen_since(&self, channel: &ChannelName, user: &UserName, floor: Index) -> bool {
        self.had_visibility_since(channel, user, floor, true)
    }

    fn had_visibility_since(&self, channel: &ChannelName, user: &UserName, floor: Index, to: bool) -> bool {
        let changes = self.members.get(&(channel.clone(), user.clone())).map_or(&[][..], Vec::as_slice);
        self.sees(channel, user, floor) == to || changes.iter().any(|(index, is)| *index > floor && *is == to)
    }

    /// A channel gets another title or topic, or is archived.
    pub fn describe(&mut self, channel: &ChannelName, at: Index, details: Details) {
        self.details.entry(channel.clone()).or_default().push((at, Some(details)));
    }

    /// A channel is opened or removed. Of its earlier details, only the retention period stays.
    pub fn reset(&mut self, channel: &ChannelName, at: Index, title: Option<Label>) {
        let details = Details { title, retention_us: self.details(channel, at).retention_us, ..Details::default() };
        self.details.entry(channel.clone()).or_default().push((at, (details != Details::default()).then_some(details)));
        self.channel_attributes.entry(channel.clone()).or_default().push((at, ChannelAttributes::default()));
    }

    /// The details of a channel after this entry. None if it never had any.
    pub fn known_details(&self, channel: &ChannelName, at: Index) -> Option<Details> {
        value_at(self.details.get(channel)?, at)?.clone()
    }

    /// Like `known_details`, with the default if there are none.
    pub fn details(&self, channel: &ChannelName, at: Index) -> Details {
        self.known_details(channel, at).unwrap_or_default()
    }

    fn was_archived_since(&self, channel: &ChannelName, floor: Index) -> bool {
        let later = self.details.get(channel).into_iter().flatten().filter(|(index, _)| *index > floor);
        self.details(channel, floor).is_archived
            || later.into_iter().any(|(_, details)| details.as_ref().is_some_and(|details| details.is_archived))
    }

    /// A channel with its details and attributes after this entry.
    pub fn described(&self, channel: &Channel, at: Index) -> DescribedChannel {
        let details = self.known_details(&channel.name, at);
        let attributes = self.attributes(&channel.name, at);
        DescribedChannel { channel: channel.clone(), details, attributes }
    }

    pub fn attributes(&self, channel: &ChannelName, at: Index) -> ChannelAttributes {
        self.channel_attributes.get(channel).and_then(|all| value_at(all, at)).cloned().unwrap_or_default()
    }

    /// Returns false if nothing changes.
    pub fn set_channel_attribute(&mut self, channel: &ChannelName, at: Index, attribute: &ChannelAttribute) -> bool {
        let mut attributes = self.attributes(channel, at);
        let is_changed = attributes.set(attribute.clone());
        self.channel_attributes.entry(channel.clone()).or_default().push((at, attributes));
        is_changed
    }

    /// Returns false if nothing changes.
    pub fn set_account_attribute(&mut self, user: &UserName, attribute: &AccountAttribute) -> bool {
        self.account_attributes.entry(user.clone()).or_default().set(attribute.clone())
    }

    /// Whether the user may change channels after this entry.
    pub fn manages(&self, user: &UserName, at: Index) -> bool {
        !self.has_accounts(at) || self.is_admin(user, at)
    }

    /// Whether the user was an admin after this entry. The first user is the only one.
    pub fn is_admin(&self, user: &UserName, at: Index) -> bool {
        user.as_str() == "u0" && self.has_account(user, at)
    }

    /// Whether this refusal is justified in some state since `floor`.
    pub fn explains(&self, refusal: &Refusal, caller: &Caller, floor: Index) -> bool {
        let Caller { user, proof } = caller;
        let was_missing = |name: &UserName| !self.has_account(name, floor);
        match refusal {
            Refusal::Unauthenticated => {
                let from = self.closed.map(|closed| closed.max(floor));
                from.is_some_and(|from| *proof == Proof::Claimed || !self.has_account(user, from))
            }
            Refusal::ChannelArchived(channel) => self.was_archived_since(channel, floor),
            Refusal::NotCreated(_) => self.closed.is_some(),
            Refusal::ClusterOpen => !self.has_accounts(floor),
            Refusal::UserNotFound(name) => was_missing(name),
            Refusal::UserExists(name) => self.accounts.contains_key(name),
            // The first user is the only admin, and creates the private channel.
            Refusal::AdminNeeded => user.as_str() != "u0",
            _ => false,
        }
    }

    /// Like `explains`, for the reader of each refused move.
    pub fn explains_moves(&self, refused: &[RefusedMove], action: &Action, floor: Index) -> bool {
        let Action::StorePositions(batch) = action else { return false };
        refused.iter().all(|RefusedMove { place, refusal }| {
            batch.moves.get(*place).is_some_and(|one| self.explains(refusal, &one.reader, floor))
        })
    }
}

/// The private conversations of a run: a channel, and a direct conversation of the first two users.
pub fn private_channels() -> [ChannelName; 2] {
    [ChannelName::of_private([7; 20]), ChannelName::of_direct([9; 20])]
}

/// Draws a private conversation. Prefers the channel, because its members change.
pub fn draw_channel(rng: &mut Rng) -> ChannelName {
    let [channel, direct] = private_channels();
    if rng.u8(0..4) == 0 { direct } else { channel }
}

/// Draws a caller, a proof and an action. While a setup step is missing, half of the draws pick that step.
pub fn draw(rng: &mut Rng, users: &[UserName], access: &Access) -> Option<(UserName, Proof, Action)> {
    let operator = UserName::operator();
    let (caller, other) = (users[rng.usize(0..users.len())].clone(), users[rng.usize(0..users.len())].clone());
    let channel = draw_channel(rng);
    let number = match access.next_setup_step(users) {
        Some(step) if rng.bool() => step,
        _ => rng.usize(0..30),
    };
    Some(match number {
        0 => (operator, Proof::Operator, CloseCluster {}.into()),
        number @ 1..=3 => {
            let user = users.get(number - 1)?.clone();
            let is_admin = number == 1;
            (operator, Proof::Operator, AddUser { user, is_admin, link: TokenHash([0; 32]).into() }.into())
        }
        4 | 5 => {
            let title = if channel.is_direct() { None } else { Label::new("Größere Pläne").ok() };
            let opening = Opening { title, members: users[..2].to_vec() };
            (users[0].clone(), Proof::Gateway, OpenConversation { channel, opening: opening.into() }.into())
        }
        6 | 7 => (caller, Proof::Gateway, AddMember { channel, member: other }.into()),
        // The creator is the caller, so that most membership changes succeed.
        number @ 20..=27 => {
            let ([channel, _], member) = (private_channels(), users[rng.usize(1..users.len())].clone());
            let action: Action = match number {
                20..=22 => AddMember { channel, member }.into(),
                _ => RemoveMember { channel, member }.into(),
            };
            (users[0].clone(), Proof::Gateway, action)
        }
        16 | 17 => {
            let change = match rng.u8(0..4) {
                0 => ChannelChange::Title(Label::new(&format!("title {}", rng.u8(..))).ok()),
                1 => ChannelChange::Topic(None),
                _ => ChannelChange::Archived(rng.u8(0..3) == 0),
            };
            (caller, Proof::Gateway, ChangeChannel { channel, change: change.into() }.into())
        }
        18 => {
            let change = UserChange::DisplayName(Label::new(&format!("Ада {}", rng.u8(..))).ok());
            (caller, Proof::Gateway, ChangeUser { user: other, change: change.into() }.into())
        }
        28 => {
            let purpose = match Purpose::new("Geheim") {
                Ok(purpose) if rng.bool() => Some(purpose),
                _ => None,
            };
            let attribute = ChannelAttribute::Purpose(purpose).into();
            (caller, Proof::Gateway, SetChannelAttribute { channel, attribute }.into())
        }
        15 => {
            let [_, channel] = private_channels();
            (caller, Proof::Gateway, SetClosed { channel, is_closed: rng.bool() }.into())
        }
        29 => {
            let attribute = AccountAttribute::Kind(rng.bool().then_some(AccountKind::Bot)).into();
            (caller, Proof::Gateway, SetAccountAttribute { user: other, attribute }.into())
        }
        19 => (operator, Proof::Operator, AddMemberAsOperator { channel, member: other }.into()),
        8..=10 => (caller, Proof::Gateway, RemoveMember { channel, member: other }.into()),
        _ => {
            let text = Text::new(&format!("text {}", rng.u32(..))).ok()?;
            (caller, Proof::Gateway, Post { channel, text, create_channel: rng.bool() }.into())
        }
    })
}
