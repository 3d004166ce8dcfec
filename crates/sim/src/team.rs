//! The model of guests, groups, timers and the ends of access. It shares no code with the store.
//!
//! It says whether each operation is refused, and what holds afterwards. In its methods, `None` means a refusal.
//!
//! Not here: texts and inboxes (`oracle.rs`). No model has apps, addresses, single sign-on or the limits of sizes.

mod channels;
mod compare;
mod groups;
mod lifecycle;
mod people;
mod timers;

pub(crate) use timers::is_unknown_timer;

use lockstep_chat::request::right::Right;
use lockstep_chat::{
    Action, AssistantPolicy, ChannelName, Feature, GroupChange, OperationKind as Kind, PersonChange, PostPart, Proof,
    ScheduledId, Scope, Source, TeamChange, Timer, Timestamp, TokenHash, TokenId, TokenKind, UserChange, UserName,
};
use lockstep_protocol::operation::Operation;
use std::collections::{BTreeMap, BTreeSet};

/// The operations of a run with this model. Neighbours are often drawn in one run, and a repeated one more often.
pub(crate) const KINDS: &[Kind] = &[
    Kind::AddUser,
    Kind::OpenConversation,
    Kind::AddMember,
    Kind::RemoveMember,
    Kind::SetReach,
    Kind::RemoveChannel,
    Kind::CreateChannel,
    Kind::MakePrivate,
    Kind::RestoreChannel,
    Kind::DeleteChannel,
    Kind::RestoreChannel,
    Kind::EraseChannel,
    Kind::CreateChannel,
    Kind::AddGuest,
    Kind::SetReach,
    Kind::FireTimer,
    Kind::CreatePasswordLink,
    Kind::CreateToken,
    Kind::RevokeToken,
    Kind::CreateGrant,
    Kind::ChangeGrant,
    Kind::FireTimer,
    Kind::Post,
    Kind::MoveThread,
    Kind::SetReminder,
    Kind::ScheduleMessage,
    Kind::ChangeScheduled,
    Kind::ReturnScheduled,
    Kind::FireTimer,
    Kind::DisableUser,
    Kind::CreatePasswordLink,
    Kind::UnblockUser,
    Kind::ChangePeople,
    Kind::FollowClaim,
    Kind::AddGroup,
    Kind::ChangeGroup,
    Kind::ChangeGroup,
    Kind::ChangeGroup,
    Kind::ChangeGroup,
    Kind::ChangeGroup,
    Kind::ChangeUser,
];

/// Whether the model knows these arguments.
pub(crate) fn covers(action: &Action) -> bool {
    let is_by_id = |change: &PersonChange| match change {
        PersonChange::List { person, .. } => person.address.is_none(),
        PersonChange::Delete(_) | PersonChange::Hold(_) => true,
        PersonChange::Update { .. } | PersonChange::Release(_) => false,
    };
    match action {
        Action::CloseCluster(_) => true,
        Action::ChangeTeam(team) => *team.change == TeamChange::Assistants(AssistantPolicy::All),
        Action::RichPost(rich) => {
            matches!(rich.with[..], [PostPart::Scheduled(_)] | [PostPart::Scheduled(_), PostPart::Next(_)])
        }
        Action::ScheduleMessage(new) => new.destination.parts().is_empty(),
        Action::ChangeUser(user) => matches!(*user.change, UserChange::Admin(_)),
        Action::CreateToken(new) => {
            matches!(*new.kind, TokenKind::Browser | TokenKind::Program { scope: Scope::All | Scope::Read, .. })
        }
        Action::ChangeGroup(group) => *group.change != GroupChange::Release,
        Action::ChangePeople(people) => people.source == Source::Ldap && people.changes.iter().all(is_by_id),
        other => KINDS.contains(&other.kind()),
    }
}

fn need(condition: bool) -> Option<()> {
    condition.then_some(())
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Team {
    pub(crate) version: u16,
    /// The primary's clock at the operation that is being applied.
    pub(crate) wall: Timestamp,
    has_accounts: bool,
    allows_assistants: bool,
    people: BTreeMap<UserName, people::Person>,
    /// Also those that have ended.
    tokens: BTreeMap<TokenHash, people::Token>,
    channels: BTreeMap<ChannelName, channels::Channel>,
    /// The channel and the author of each message.
    messages: BTreeMap<Timestamp, (ChannelName, UserName)>,
    groups: Vec<groups::Group>,
    timers: Vec<Timer>,
    scheduled: BTreeMap<ScheduledId, timers::Scheduled>,
}

impl Team {
    /// Whether the primary must let this operation into the log.
    pub(crate) fn accepts(&self, Operation { owner, action, proof }: &Operation, now: Timestamp) -> bool {
        let user = &owner.user;
        let is_open = !self.has_accounts && matches!(action.right(), Right::Write | Right::Post(_));
        let is_known = *proof == Proof::Operator || self.has_access(user, now) || is_open;
        let may_remove = !matches!(action, Action::RemoveChannel(removed) if !self.manages(user, &removed.channel));
        // Only validation refuses this, so `change` does not know the rule.
        let needs_channel = self.has_accounts && Feature::ExplicitChannels.is_in(self.version);
        let may_post = match action {
            Action::Post(post) => !needs_channel || self.exists(&post.channel),
            Action::RichPost(rich) => !needs_channel || self.exists(&rich.post.channel),
            _ => true,
        };
        is_known && may_remove && may_post && self.clone().change(user, now, action).is_some()
    }

    /// Applies a decided operation. Returns whether it takes effect.
    pub(crate) fn apply(&mut self, user: &UserName, at: Timestamp, action: &Action) -> bool {
        let mut next = self.clone();
        let is_done = next.change(user, at, action).is_some();
        if is_done {
            *self = next;
        }
        is_done
    }

    /// Whether an alert in this channel may ring the user.
    pub(crate) fn can_ring(&self, user: &UserName, channel: &ChannelName) -> bool {
        self.is_active(user) && !self.is_guest(user) && self.sees(user, channel)
    }

    pub(crate) fn members_of(&self, group: &UserName) -> BTreeSet<UserName> {
        self.group_named(group).map(|place| self.groups[place].members.clone()).unwrap_or_default()
    }

    fn change(&mut self, by: &UserName, at: Timestamp, action: &Action) -> Option<()> {
        let right = action.right();
        let is_for_admins = right == Right::Admin || matches!(right, Right::OwnerOrAdmin(owner) if owner != by);
        need(!is_for_admins || *by == UserName::operator() || self.is_admin(by))?;

        match action {
            Action::CloseCluster(_) => self.has_accounts = true,
            Action::ChangeTeam(_) => self.allows_assistants = true,
            Action::AddUser(new) => self.add_person(&new.user, new.is_admin)?,
            Action::AddGuest(new) => {
                need(!new.add.is_admin)?;
                self.add_person(&new.add.user, false)?;
                self.invite(by, &new.add.user, &new.access)?;
            }
            Action::SetReach(set) => self.set_reach(by, set)?,
            Action::ChangeUser(set) => self.set_admin(&set.user, *set.change == UserChange::Admin(true))?,
            Action::DisableUser(disabled) => self.disable(&disabled.user)?,
            Action::CreatePasswordLink(link) => self.enable(&link.user)?,
            Action::ChangePeople(people) => self.follow_directory(&people.changes)?,
            Action::UnblockUser(unblocked) => self.unblock(&unblocked.user)?,
            Action::CreateToken(new) => {
                self.add_token(&new.user, TokenId(at), *new.token)?;
                self.token(&new.user, TokenId(at))?.maker = (*new.kind != TokenKind::Browser).then(|| by.clone());
            }
            Action::RevokeToken(revoked) => self.token(&revoked.user, revoked.id)?.has_ended = true,
            Action::CreateGrant(new) => {
                need(self.allows_assistants)?;
                self.add_token(by, TokenId(at), *new.token)?;
                self.set_terms(by, TokenId(at), &new.consent.terms)?;
            }
            Action::ChangeGrant(changed) => self.set_terms(by, changed.id, &changed.terms)?,
            Action::CreateChannel(new) => {
                need(!self.is_guest(by) && self.may_create(&new.channel))?;
                self.create(by, &new.channel);
            }
            Action::OpenConversation(new) => self.open(by, &new.channel, &new.opening.members)?,
            Action::MakePrivate(made) => self.make_private(by, &made.channel)?,
            Action::DeleteChannel(deleted) => self.delete(by, &deleted.channel)?,
            Action::RestoreChannel(restored) => self.restore(by, &restored.channel)?,
            Action::EraseChannel(erased) => self.erase(&erased.channel)?,
            Action::MoveThread(thread) => self.move_thread(by, at, thread)?,
            Action::RemoveChannel(removed) => self.remove(by, &removed.channel)?,
            Action::AddMember(added) => self.add_member(by, &added.channel, &added.member)?,
            Action::RemoveMember(removed) => self.remove_member(by, &removed.channel, &removed.member)?,
            Action::Post(post) => self.post(by, at, post)?,
            Action::RichPost(rich) => {
                if let Some(ticket) = rich.ticket() {
                    self.send_scheduled(at, ticket, rich.next_occurrence())?;
                }
                self.post(by, at, &rich.post)?;
            }
            Action::AddGroup(new) => self.add_group(&new.group)?,
            Action::ChangeGroup(changed) => self.change_group(at, changed)?,
            Action::FollowClaim(claim) => self.follow_claim(claim)?,
            Action::ScheduleMessage(new) => self.schedule(by, at, new)?,
            Action::ChangeScheduled(changed) => self.change_scheduled(by, at, changed)?,
            Action::ReturnScheduled(returned) => self.return_scheduled(at, &returned.ticket)?,
            Action::SetReminder(set) => self.set_reminder(by, set)?,
            Action::FireTimer(fired) => self.fire(&fired.timer)?,
            other => unreachable!("`covers` leaves out {other:?}"),
        }
        Some(())
    }
}
