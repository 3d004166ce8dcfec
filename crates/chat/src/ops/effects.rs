//! The steps that one feature adds to the operations of another. They run after the operation has applied.
//!
//! `rules.rs` has the checks that run before it.

use crate::accounts::UserChange;
use crate::accounts::attributes::AccountAttribute;
use crate::groups::roles;
use crate::imports::update;
use crate::inbox::{arrivals, keywords};
use crate::mail::addresses;
use crate::ops::{Action, AppChange, PostPart};
use crate::request::context::Context;
use crate::request::reach;
use crate::sign_in::factor::FactorChange;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::types::audit::AccountChange;
use crate::types::feature::Feature;
use crate::types::names::UserName;
use crate::types::people::Reach;
use crate::{alerts, drafts, guests, later, leavers, on_call, provisioning, sidebar, sign_in, team};

pub(super) fn follow(action: &Action, context: &mut Context<'_, '_, '_>) -> Result<(), Failure> {
    match action {
        Action::UseJoinLink(_) => team::welcome(context, context.user)?,
        Action::AddUser(added) => team::welcome(context, &added.user)?,
        Action::DisableUser(disabled) => provisioning::block(context.store, &disabled.user)?,
        Action::UsePasswordLink(_) => sign_in::remove_passkeys(context.store, context.user)?,
        Action::SetReach(set) => roles::settle_admin(context, &set.user)?,
        Action::CreatePasswordLink(link) if context.has(Feature::AccountRecovery) => {
            addresses::end_proposal(context, &link.user)?;
            provisioning::after_link(context, &link.user)?;
        }
        Action::ChangeUser(changed)
            if context.has(Feature::People) && matches!(*changed.change, UserChange::Admin(_)) =>
        {
            roles::forget_admin(context.store, &changed.user);
        }
        Action::ChangeApp(app) => follow_app(context, &app.name, &app.change)?,
        Action::Post(post) if context.has(Feature::Inbox) && post.channel.is_direct() => {
            arrivals::posted(context, &post.channel, None)?;
        }
        Action::RichPost(rich) if context.has(Feature::Inbox) => {
            let is_for_active = rich.with.contains(&PostPart::ForActive);
            let call = rich.with.contains(&PostPart::Everyone).then_some(is_for_active);
            arrivals::posted(context, &rich.post.channel, call)?;
            if let Some(ticket) = rich.ticket() {
                later::sent(context, ticket, rich.next_turn())?;
            }
            if let Some(item) = rich.item() {
                arrivals::set_handled(context, context.user, item, true)?;
            }
        }
        Action::SetAccountAttribute(set) if matches!(*set.attribute, AccountAttribute::Keywords(_)) => {
            keywords::index(context, &set.user)?;
        }
        Action::RemoveFile(removed) => update::add_no_more_files(context.store, removed.id)?,
        Action::EraseProfile(erased) => erase(context, &erased.user)?,
        Action::RevokeToken(revoked) => on_call::hooks::sign_out(context, &revoked.user, revoked.id)?,
        Action::ChangeFactor(changed) if *changed.change == FactorChange::Reset => {
            on_call::hooks::remove_devices(context, &changed.user)?;
        }
        Action::NoteOnCall(noted) => {
            if let on_call::ops::OnCallNote::Delivery(delivery) = &*noted.note {
                delivery.record(context)?;
            }
        }
        Action::ChangeOnCallTeam(_) => alerts::hooks::end_tests_without_teams(context)?,
        any_of! {
            Post Star Unstar CreateChannel RemoveChannel RichPost CloseCluster CreatePasswordLink SetPassword
            CreateToken OpenConversation AddMember RemoveMember ChangeChannel ChangeUser RecordTokenUse
            AddMemberAsOperator EditMessage DeleteMessage React MarkRead BeginFile AddPart Expire ChangeStar BeginImport
            Import ImportFile ExpireAt RecordAct RecordImport ImportPeople ImportConversation
            UpdateImported MarkImportRead UndoImport ReleaseImport SetAccountAttribute SetChannelAttribute SetPicture
            SetClosed ChangeTeam AddThumbnail RichEdit MarkThreadRead FollowThread SetLevel MarkItems TakeLease
            SaveProgress AddDevice RemoveDevice ProposePushKey ChangeEmail MailInvitation RequestReset FinishLinkMail
            SetJoinLink WriteVault ChangeSignIn ChangeFactor SignOn PlaceFile SaveAppProgress BindName
            SaveLateEvents SealFile PrepareOwnBot EraseTraces MoveFile Timed AddGuest LimitApp FireTimer AddGroup
            ChangeGroup FollowClaim ChangePeople UnblockUser ImportGuests ScheduleMessage ChangeScheduled
            ReturnScheduled SetReminder SaveDraft SaveSidebar ChangeEmoji NoteKeywords AddPreview RemovePreview
            MarkThreadUnread SteerCall SetRing AddPiece FinishMessage StopMessage CreateGrant ChangeGrant RecordActivity
            StorePositions AddOnCallTeam ChangePager ChangeOnCallSettings ReportAlert
            PageTeam ActOnAlert FireAlertTimer SendTestAlert SettleRings SilenceAlerts
            Vote ClosePoll ChangeBookmarks ChangePasskeys UsePasskey ImportMarks PostFromHost SetWebhookSecret
            ReportAlertFrom AnswerAlerts SetPasswordKeepingDevices PagePerson
        } => {}
    }

    if let Some(user) = whose_devices(action, context.user) {
        on_call::hooks::follow_devices(context, user)?;
    }
    Ok(follow_removals(context)?)
}

/// The person whom the action can cost a device that rings. A leaver has no need of one.
fn whose_devices<'a>(action: &'a Action, caller: &'a UserName) -> Option<&'a UserName> {
    match action {
        Action::SetPassword(_) | Action::UsePasswordLink(_) | Action::SignOn(_) => Some(caller),
        Action::RevokeToken(revoked) => Some(&revoked.user),
        Action::ChangeFactor(changed) => Some(&changed.user),
        Action::ChangePasskeys(changed) => Some(&changed.user),
        Action::ChangePager(changed) => Some(&changed.user),
        _ => None,
    }
}

fn follow_app(context: &mut Context<'_, '_, '_>, bot: &UserName, change: &AppChange) -> Result<(), Failure> {
    if context.has(Feature::People) && matches!(change, AppChange::Renew(_) | AppChange::Remove) {
        leavers::revoke_other_bot_access(context, bot)?;
        later::remove_all(context.store, bot)?;
    } else if matches!(change, AppChange::Add { .. }) && reach::of(context.store, bot)? == Reach::Invited {
        // A removed app of this name may have been limited.
        guests::set_reach(context, bot, (Reach::Team, None))?;
    }
    Ok(())
}

fn erase(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    drafts::remove_all(context.store, user)?;
    sidebar::remove(context.store, user);
    keywords::index(context, user)?;
    on_call::hooks::erase(context, user)?;
    Ok(alerts::forget(context, user)?)
}

/// Several operations can end a person's access, and each of them emits this event.
fn follow_removals(context: &mut Context<'_, '_, '_>) -> Result<()> {
    let mut leavers = Vec::new();
    for event in context.events.iter().rev().take_while(|event| event.at == context.at) {
        if let Some(AccountChange::Disabled { user }) = event.change.account() {
            leavers.push(user.clone());
        }
    }

    for user in &leavers {
        later::remove_all(context.store, user)?;
        on_call::hooks::drop_leaver(context, user)?;
        alerts::forget(context, user)?;
    }
    Ok(())
}
