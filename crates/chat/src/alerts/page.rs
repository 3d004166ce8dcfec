//! A person opens an alert for an on-call team.

use super::records::Duty;
use super::{check_content, index, require_team, steps};
use crate::on_call::OnCallTeam;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::alerts::{Alert, AlertCard, AlertOrigin};
use crate::types::feature::Feature;
use crate::types::names::{Text, UserName};
use crate::types::on_call::TeamId;
use serde::{Deserialize, Serialize};

/// The caller becomes the author of the message. The timestamp of the operation is the alert's id.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PageTeam {
    pub page: Box<NewPage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct NewPage {
    pub team: TeamId,
    pub text: Text,
    pub card: AlertCard,
    pub duty: Duty,
}

fn share_in(version: u16, user: &UserName) -> Option<u64> {
    Feature::RingsAgain.is_in(version).then(|| index::share_of(user))
}

impl NewPage {
    fn check(&self, store: &Overlay<'_>, user: &UserName, share: Option<u64>) -> Result<OnCallTeam, Failure> {
        let team = require_team(store, user, self.team)?;
        check_content(&self.text, &self.card)?;
        index::require_share(store, team.id, share)?;
        Ok(team)
    }
}

impl Operation for PageTeam {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::Refused;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;

    fn content_since(&self) -> u16 {
        self.page.duty.since()
    }

    fn text_bytes(&self) -> usize {
        self.page.text.as_str().len() + self.page.card.bytes()
    }

    fn request_identity(&self) -> Vec<u8> {
        let NewPage { team, text, card, duty: _ } = &*self.page;
        whole_request(b"PageTeam", &(team, text, card))
    }

    fn right(&self) -> Right<'_> {
        Right::Write
    }

    fn validate(&self, store: &Overlay<'_>, user: &UserName) -> Validated {
        self.validate_in(store, user, Feature::RingsAgain.since())
    }

    fn validate_in(&self, store: &Overlay<'_>, user: &UserName, version: u16) -> Validated {
        let team = self.page.check(store, user, share_in(version, user))?;
        self.page.duty.require_current(store, team.id)?;
        Ok(team.channel)
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        context.require_newest()?;
        let share = share_in(context.version, context.user);
        let team = self.page.check(context.store, context.user, share)?;

        let NewPage { text, card, duty, .. } = &*self.page;
        let alert = Alert { share, ..steps::new_alert(context, team, AlertOrigin::Person, card.clone()) };
        steps::open(context, alert, text, duty)?;
        Ok(context.done())
    }
}
