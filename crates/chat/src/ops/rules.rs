//! The rules that one feature adds to the operations of another, from `Feature::People` on.
//!
//! They run before an operation's own checks, whose refusals could tell a guest what exists.

use crate::access::{Authorizer, ends};
use crate::accounts::UserChange;
use crate::accounts::attributes::{self, AccountAttribute};
use crate::channels::conversations::ChannelChange;
use crate::mail::addresses::EmailChange;
use crate::ops::{Action, AppChange, ChangeOnCallTeam, OnCallChange};
use crate::request::operation::{Operation, Validated};
use crate::request::reach::{self, Reader};
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::overlay::Overlay;
use crate::types::caller::Proof;
use crate::types::feature::Feature;
use crate::types::names::UserName;
use crate::types::on_call::OnCallRefusal;
use crate::types::people::{PeopleRefusal, Reach, Source};
use crate::{alerts, guests, later, on_call, provisioning};

impl Authorizer<'_> {
    /// Checks the caller's permission for an operation. The log has no proofs, so this runs only before the log.
    pub fn check_action(&mut self, (user, proof): (&UserName, Proof), action: &Action) -> Result<(), Failure> {
        self.check((user, proof), action.right())?;
        // A gateway sends a scheduled message with the operator's proof.
        if matches!(action, Action::RichPost(rich) if rich.ticket().is_some()) {
            ends::require_access(self.store, user)?;
        }

        let Some(terms) = self.terms(proof)? else { return Ok(()) };
        action.check_grant(self.store, Reader::Assistant(user, &terms.channels))
    }
}

pub(super) fn check(action: &Action, store: &Overlay<'_>, user: &UserName, version: u16) -> Result<(), Failure> {
    if !Feature::People.is_in(version) {
        return action.check_rules_of_version_10(store, user);
    }

    if let Action::RichPost(rich) = action {
        later::check_post(store, rich)?;
    }
    action.check_reach(store, user)?;
    check_account(action, store, user)
}

fn check_account(action: &Action, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    match action {
        Action::AddUser(add) => require_no_group(store, &add.user),
        Action::AddGuest(guest) => require_no_group(store, &guest.add.user),
        Action::UseJoinLink(_) => require_no_group(store, user),
        Action::ChangeApp(app) if matches!(*app.change, AppChange::Add { .. }) => require_no_group(store, &app.name),
        Action::LimitApp(limit) => require_no_group(store, &limit.change.name),
        Action::CreatePasswordLink(link) => {
            require(!guests::has_ended(store, &link.user)?, PeopleRefusal::AccessEnded(link.user.clone()).into())?;
            provisioning::require_unmanaged(store, &link.user, |listing| !listing.person.is_active)
        }
        // A mailbox must not replace the password that the directory can lock.
        Action::RequestReset(reset) => {
            provisioning::require_unmanaged(store, &reset.account(store)?.0, |listing| listing.source == Source::Ldap)
        }
        Action::ChangeUser(changed) => match *changed.change {
            UserChange::DisplayName(_) => {
                provisioning::require_unmanaged(store, &changed.user, |listing| listing.person.name.is_some())
            }
            UserChange::Admin(is_admin) => {
                let is_limited = reach::of(store, &changed.user)? != Reach::Team;
                require(!(is_admin && is_limited), PeopleRefusal::GuestAsAdmin(changed.user.clone()).into())
            }
        },
        // Bots see addresses, and post to read-only channels.
        Action::SetAccountAttribute(set) if matches!(*set.attribute, AccountAttribute::Kind(_)) => {
            require(!reach::is_guest(store, &set.user)?, PeopleRefusal::GuestAsBot(set.user.clone()).into())
        }
        Action::ChangeEmail(changed) => {
            provisioning::require_unmanaged(store, &changed.user, |listing| listing.person.address.is_some())?;
            if *changed.change == EmailChange::Remove { Ok(()) } else { require_person(store, &changed.user) }
        }
        Action::AddDevice(_) => require_person(store, user),
        Action::SignOn(sign_on) => sign_on.check_account(store),
        // On-call needs a team's channel, and an open alert's team and message.
        Action::RemoveChannel(remove) if on_call::uses_channel(store, &remove.channel)? => {
            in_use(remove.validate(store, user))
        }
        Action::ChangeChannel(archive)
            if *archive.change == ChannelChange::Archived(true) && on_call::uses_channel(store, &archive.channel)? =>
        {
            in_use(archive.validate(store, user))
        }
        Action::ChangeOnCallTeam(changed) if alerts::has_open(store, changed.team)? => {
            check_team_with_alerts(changed, store, user)
        }
        Action::EditMessage(edit) if alerts::is_open(store, edit.id)? => in_use(edit.validate(store, user)),
        Action::RichEdit(rich) if alerts::is_open(store, rich.edit.id)? => in_use(rich.validate(store, user)),
        Action::DeleteMessage(delete) if alerts::is_open(store, delete.id)? => in_use(delete.validate(store, user)),
        // These take no handle, and change nothing that the directory manages or that a bot must not have.
        any_of! {
            Post Star Unstar CreateChannel RemoveChannel RichPost CloseCluster DisableUser SetPassword CreateToken
            RevokeToken OpenConversation AddMember RemoveMember ChangeChannel RecordTokenUse AddMemberAsOperator
            EditMessage DeleteMessage React MarkRead BeginFile AddPart Expire ChangeStar BeginImport Import ImportFile
            UsePasswordLink ExpireAt RecordAct RecordImport ImportPeople ImportConversation UpdateImported
            MarkImportRead UndoImport ReleaseImport SetAccountAttribute SetChannelAttribute SetPicture SetClosed
            ChangeTeam AddThumbnail RichEdit MarkThreadRead FollowThread SetLevel MarkItems TakeLease SaveProgress
            RemoveDevice ProposePushKey MailInvitation FinishLinkMail SetJoinLink WriteVault ChangeSignIn ChangeFactor
            PlaceFile ChangeApp SaveAppProgress BindName SaveLateEvents SealFile PrepareOwnBot EraseTraces EraseProfile
            MoveFile Timed SetReach FireTimer AddGroup ChangeGroup FollowClaim ChangePeople UnblockUser ImportGuests
            ScheduleMessage ChangeScheduled ReturnScheduled SetReminder SaveDraft SaveSidebar ChangeEmoji NoteKeywords
            AddPreview RemovePreview MarkThreadUnread SteerCall SetRing AddPiece FinishMessage StopMessage CreateGrant
            ChangeGrant RecordActivity StorePositions AddOnCallTeam ChangeOnCallTeam ChangePager ChangeOnCallSettings
            NoteOnCall ReportAlert PageTeam ActOnAlert FireAlertTimer SendTestAlert SettleRings SilenceAlerts
            RemoveFile Vote ClosePoll ChangeBookmarks ChangePasskeys UsePasskey ImportMarks PostFromHost SetWebhookSecret
            ReportAlertFrom AnswerAlerts SetPasswordKeepingDevices PagePerson
        } => Ok(()),
    }
}

fn check_team_with_alerts(changed: &ChangeOnCallTeam, store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    if *changed.change == OnCallChange::Remove {
        return in_use(changed.validate(store, user));
    }

    if changed.is_move(store)? {
        changed.validate(store, user)?;
        return Err(
            OnCallRefusal::invalid("a team with open alerts cannot change its channel; resolve them first").into()
        );
    }
    Ok(())
}

/// The operation's own refusal wins, so that only a caller with the right learns of the team or the alert.
fn in_use(own_check: Validated) -> Result<(), Failure> {
    own_check?;
    Err(OnCallRefusal::InUse.into())
}

fn require_no_group(store: &Overlay<'_>, handle: &UserName) -> Result<(), Failure> {
    let is_free = !store.has(&keys::group_handle(handle))? || store.has(&keys::account(handle))?;
    require(is_free, PeopleRefusal::HandleTaken(handle.clone()).into())
}

/// An address or a device would outlast the bot's token.
fn require_person(store: &Overlay<'_>, user: &UserName) -> Result<(), Failure> {
    require(!attributes::is_bot(store, user)?, PeopleRefusal::NoPerson(user.clone()).into())
}
