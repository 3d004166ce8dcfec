//! A person opens an alert for an on-call team, or for one of its members.

use super::records::Duty;
use super::{check_content, index, require_team, require_valid, steps};
use crate::on_call::{self, OnCallTeam};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertCard, AlertOrigin};
use crate::types::ids::TeamId;
use crate::types::names::{Text, UserName};
use crate::types::old_rule::OldRule;
use crate::types::on_call::{EscalationPolicy, PolicyStep, StepTarget};
use serde::{Deserialize, Serialize};

/// The time that a person has for an answer, before the team's policy begins.
const PERSON_SECONDS: u32 = 300;

/// The caller becomes the author of the message. The timestamp of the operation is the alert's id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PageTeam {
    pub page: Box<NewPage>,
}

/// Like [`PageTeam`], but a step for this member of the team comes before the team's policy.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PagePerson {
    pub page: Box<NewPage>,
    pub person: UserName,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NewPage {
    pub team: TeamId,
    pub text: Text,
    pub card: AlertCard,
    pub duty: Duty,
}

fn after_step_for(person: &UserName, mut policy: EscalationPolicy) -> EscalationPolicy {
    for step in &mut policy.steps {
        step.after_s = step.after_s.saturating_add(PERSON_SECONDS);
    }
    policy.steps.insert(0, PolicyStep { after_s: 0, target: StepTarget::Person(person.clone()) });
    policy.round_s = policy.round_s.saturating_add(PERSON_SECONDS);
    policy
}

impl NewPage {
    /// Returns the team, with the policy of the new alert.
    fn check(
        &self,
        store: &Overlay<'_>,
        user: &UserName,
        share: Option<u64>,
        person: Option<&UserName>,
    ) -> Result<OnCallTeam, Failure> {
        let mut team = require_team(store, user, self.team)?;
        check_content(&self.text, &self.card)?;
        index::require_quota(store, team.id, share)?;

        if let Some(person) = person {
            let is_member = on_call::members(store, &team)?.contains(person);
            require_valid(
                is_member,
                "`person` is no member of this team who can be rung; choose one, or leave it out",
            )?;
            team.policy = after_step_for(person, team.policy);
        }
        Ok(team)
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName, person: Option<&UserName>) -> Validated {
        let team = self.check(store, user, Some(index::quota_owner(user)), person)?;
        self.duty.require_current(store, team.id)?;
        Ok(team.channel)
    }

    fn open<'e>(&'e self, context: &mut Context<'_, '_, 'e>, person: Option<&UserName>) -> Result<Done, Failure> {
        context.require_newest()?;
        let share = if context.replays(OldRule::NoPageQuotas) { None } else { Some(index::quota_owner(context.user)) };
        let team = self.check(context.store, context.user, share, person)?;

        let alert = Alert { share, ..steps::new_alert(context, team, AlertOrigin::Person, self.card.clone()) };
        steps::open(context, alert, &self.text, &self.duty)?;
        Ok(context.done())
    }

    fn text_bytes(&self) -> usize {
        self.text.as_str().len() + self.card.bytes()
    }
}

impl Operation for PageTeam {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.page.text_bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        let NewPage { team, text, card, duty: _ } = &*self.page;
        whole_request(b"PageTeam", &(team, text, card))
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.page.validate(store, user, None)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.page.open(context, None)
    }
}

impl Operation for PagePerson {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn text_bytes(&self) -> usize {
        self.page.text_bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        let NewPage { team, text, card, duty: _ } = &*self.page;
        whole_request(b"PagePerson", &(team, text, card, &self.person))
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.page.validate(store, user, Some(&self.person))
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.page.open(context, Some(&self.person))
    }
}
