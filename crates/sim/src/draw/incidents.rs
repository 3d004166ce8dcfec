//! Chooses the operations of `Workload::Alerts`: one on-call team gets alerts, while its people come and go.

use super::dice::{ADMIN, Dice, Drawn, valid};
use super::on_call::RESPONDERS;
use crate::access::private_channels;
use lockstep_chat::{
    Action, AddGroup, AddMember, ChangeGroup, ChangePager, CreatePasswordLink, DisableUser, GroupChange, GroupOrigin,
    GuestAccess, Label, NewGroup, OpenConversation, Opening, OperationKind as Kind, PagerChange, ReachChange,
    RemoveMember, SetReach, Source, UserName,
};

const GROUP: &str = "g0";

fn name(text: &str) -> UserName {
    valid(UserName::new(text))
}

fn change_group(change: GroupChange) -> Action {
    ChangeGroup { group: name(GROUP), source: Source::Admin, change: change.into() }.into()
}

impl Dice<'_> {
    pub(super) fn incident(&self) -> Drawn<Action> {
        self.set_up_on_call()?;
        let kind = match self.below(100) {
            0..3 => Kind::ReportAlert,
            3..27 => Kind::ReportAlertFrom,
            27..53 => Kind::FireAlertTimer,
            53..66 => Kind::ActOnAlert,
            66..70 => Kind::AnswerAlerts,
            70..76 => Kind::SettleRings,
            76..84 => Kind::ChangeOnCallTeam,
            84..86 => Kind::ChangePager,
            86..92 => Kind::NoteOnCall,
            92..94 => self.pick(&[Kind::PageTeam, Kind::PagePerson, Kind::SilenceAlerts]),
            _ => return Ok(self.come_or_go()),
        };
        Ok(self.action(kind))
    }

    fn set_up_on_call(&self) -> Drawn<()> {
        let origin = GroupOrigin { source: Source::Admin, id: String::new(), data: String::new() };
        let [channel, _] = private_channels();
        let members = RESPONDERS.map(name).to_vec();
        let opening = Opening { title: Label::new("incidents").ok(), members: members.clone() };

        self.after(AddGroup { group: NewGroup { handle: name(GROUP), title: None, origin }.into() }.into())?;
        self.after(OpenConversation { channel, opening: opening.into() }.into())?;
        self.after(change_group(GroupChange::Join(members)))?;

        // Without devices, all steps of a round would be skipped at once.
        let people = self.on_call_team()?.people;
        let user = self.responder();
        if self.below(3) == 0 && people.iter().any(|one| one.user == user && one.can_ring && one.devices.is_empty()) {
            self.act_as(&user);
            let change = PagerChange::AddDevice { name: self.label(), address: self.pushover() };
            return Err(Action::from(ChangePager { user, change: change.into() }).into());
        }
        Ok(())
    }

    /// The admin stays, and can bring the others back.
    fn come_or_go(&self) -> Action {
        let user = self.handle(&RESPONDERS[1..]);
        let [channel, _] = private_channels();
        self.act_as(&name(ADMIN));

        if self.below(3) == 0 {
            let as_guest = ReachChange::Guest(GuestAccess { ends_at: None, channels: None });
            return one_of!(self;
                DisableUser { user }.into(),
                SetReach { user, change: as_guest.into() }.into(),
                RemoveMember { channel, member: user }.into(),
                change_group(GroupChange::Leave(vec![user])),
            );
        }
        one_of!(self;
            CreatePasswordLink { user, link: self.hash().into() }.into(),
            SetReach { user, change: ReachChange::Team.into() }.into(),
            AddMember { channel, member: user }.into(),
            change_group(GroupChange::Join(vec![user])),
        )
    }
}
