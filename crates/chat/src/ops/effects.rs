//! The steps that one feature adds to the operations of another. They run after the operation has applied.
//!
//! An operation's line in `operations!` names its effect. `rules.rs` has the checks that run before it.

use crate::accounts::UserChange;
use crate::accounts::attributes::AccountAttribute;
use crate::groups::roles;
use crate::imports::update;
use crate::inbox::{additions, arrivals, keywords, reacted};
use crate::leavers::suspend;
use crate::mail::addresses;
use crate::mail::link_notices;
use crate::ops::{
    Action, AddUser, AppChange, ChangeApp, ChangeFactor, ChangeOnCallTeam, ChangePager, ChangePasskeys, ChangeUser,
    CreatePasswordLink, CreateToken, DisableUser, EraseProfile, NoteOnCall, OnCallNote, Post, PostPart, React,
    RemoveFile, ResetStolen, ResetStolenSince, RevokeToken, RichPost, SetAccountAttribute, SetReach, SignOn,
    UseJoinLink, UsePasswordLink,
};
use crate::provisioning::withheld;
use crate::request::context::Context;
use crate::request::{reach, restrictions};
use crate::sign_in::factor::FactorChange;
use crate::suspensions::pauses;
use crate::table::blocks;
use crate::table::failure::Failure;
use crate::table::kv::Result;
use crate::types::audit::AccountChange;
use crate::types::caller::TokenKind;
use crate::types::events::{Change, Event};
use crate::types::feature::Feature;
use crate::types::old_rule::OldRule;
use crate::types::people::{PeopleAct, Reach};
use crate::{
    accounts, alerts, drafts, guests, later, leavers, on_call, provisioning, sidebar, sign_in, system_messages, team,
};
use std::collections::BTreeSet;

type Followed = Result<(), Failure>;

pub(super) fn follow(action: &Action, context: &mut Context<'_, '_, '_>) -> Followed {
    action.follow_effect(context)?;
    follow_removals(context)?;
    if context.has(Feature::ChannelTraces) {
        system_messages::record(context);
    }
    Ok(())
}

/// Default channels and groups add members, too, but nobody has chosen those channels for the person.
pub(super) fn notify_added_members<O>(_: &O, context: &mut Context<'_, '_, '_>) -> Followed {
    if !context.has(Feature::ChannelTraces) {
        return Ok(());
    }

    for Event { change, .. } in context.own_events().to_vec() {
        if let Change::MemberAdded { channel, member } = &change {
            additions::add(context, channel, member)?;
        } else if let Change::ConversationOpened { channel, members } = &change {
            members.iter().try_for_each(|member| additions::add(context, channel, member))?;
        }
    }
    Ok(())
}

pub(super) fn welcome_caller(_: &UseJoinLink, context: &mut Context<'_, '_, '_>) -> Followed {
    team::welcome(context, context.user)?;
    Ok(())
}

pub(super) fn welcome_user(added: &AddUser, context: &mut Context<'_, '_, '_>) -> Followed {
    team::welcome(context, &added.user)?;
    Ok(())
}

pub(super) fn block_in_directory(disabled: &DisableUser, context: &mut Context<'_, '_, '_>) -> Followed {
    provisioning::block(context.store, &disabled.user)?;
    withheld::destroy(context.store, &disabled.user)?;
    Ok(())
}

pub(super) fn end_passkeys_and_devices(used: &UsePasswordLink, context: &mut Context<'_, '_, '_>) -> Followed {
    sign_in::remove_passkeys(context.store, context.user)?;
    on_call::hooks::follow_devices(context, context.user)?;
    link_notices::notify_of_use(context, &used.link)?;
    end_own_pause(used, context)
}

/// The rule of the operation has refused a paused person who must sign in at the provider.
pub(super) fn end_own_pause<O>(_: &O, context: &mut Context<'_, '_, '_>) -> Followed {
    pauses::end(context, context.user).map(drop)
}

pub(super) fn end_pause_by_session(created: &CreateToken, context: &mut Context<'_, '_, '_>) -> Followed {
    if *created.kind == TokenKind::Browser {
        pauses::end(context, &created.user)?;
    }
    Ok(())
}

pub(super) fn follow_sign_on(sign_on: &SignOn, context: &mut Context<'_, '_, '_>) -> Followed {
    on_call::hooks::follow_devices(context, context.user)?;
    if let Some(voucher) = &sign_on.visitor.voucher {
        link_notices::notify_of_use(context, voucher)?;
    }
    Ok(())
}

pub(super) fn follow_stolen_reset(ResetStolen(link): &ResetStolen, context: &mut Context<'_, '_, '_>) -> Followed {
    withheld::destroy(context.store, &link.user)?;
    on_call::hooks::follow_devices(context, &link.user)?;
    begin_recovery(link, context)
}

pub(super) fn follow_theft(reset: &ResetStolenSince, context: &mut Context<'_, '_, '_>) -> Followed {
    let has_link = accounts::find_active(context.store, &reset.link.user)?.is_some();
    if has_link { begin_recovery(&reset.link, context) } else { Ok(()) }
}

pub(super) fn settle_admin(set: &SetReach, context: &mut Context<'_, '_, '_>) -> Followed {
    roles::settle_admin(context, &set.user)?;
    Ok(())
}

pub(super) fn begin_recovery(link: &CreatePasswordLink, context: &mut Context<'_, '_, '_>) -> Followed {
    if !context.replays(OldRule::NoAccountRecovery) {
        addresses::end_proposal(context, &link.user)?;
        provisioning::after_link(context, &link.user)?;
    }
    link_notices::notify_of_link(context, &link.user)?;
    Ok(())
}

pub(super) fn own_admin_role(changed: &ChangeUser, context: &mut Context<'_, '_, '_>) -> Followed {
    if !context.replays(OldRule::NoGroups) && matches!(*changed.change, UserChange::Admin(_)) {
        roles::forget_admin(context.store, &changed.user);
    }
    Ok(())
}

pub(super) fn follow_app(app: &ChangeApp, context: &mut Context<'_, '_, '_>) -> Followed {
    let bot = &app.name;
    // New secrets resume a suspended app, and a removed one needs no decision any more.
    if matches!(*app.change, AppChange::Add { .. } | AppChange::Renew(_) | AppChange::Remove) {
        suspend::forget(context.store, bot)?;
    }

    if !context.replays(OldRule::BotKeepsAccess) && matches!(*app.change, AppChange::Renew(_) | AppChange::Remove) {
        leavers::revoke_other_bot_access(context, bot)?;
        later::remove_all(context.store, bot)?;
    } else if matches!(*app.change, AppChange::Add { .. }) && reach::of(context.store, bot)? == Reach::Invited {
        // A removed app of this name may have been limited.
        guests::set_reach(context, bot, Reach::Team, None)?;
    }
    Ok(())
}

pub(super) fn fill_inboxes(post: &Post, context: &mut Context<'_, '_, '_>) -> Followed {
    if !context.replays(OldRule::NoInbox) && post.channel.is_direct() {
        arrivals::posted(context, &post.channel, None)?;
    }
    Ok(())
}

pub(super) fn list_reaction(_: &React, context: &mut Context<'_, '_, '_>) -> Followed {
    // A repeated reaction emits no event.
    if context.has(Feature::ReactionLists)
        && let [Event { change: Change::MessageReacted { channel, id, on: true, .. }, .. }] = context.own_events()
    {
        let author = blocks::read(context.store, channel, *id)?.user;
        if author != *context.user {
            let (id, at) = (*id, context.at);
            reacted::add(context.store, &author, id, at)?;
        }
    }
    Ok(())
}

pub(super) fn follow_rich_post(rich: &RichPost, context: &mut Context<'_, '_, '_>) -> Followed {
    if context.replays(OldRule::NoInbox) {
        return Ok(());
    }

    let is_for_active = rich.with.contains(&PostPart::ForActive);
    let everyone = rich.with.contains(&PostPart::Everyone).then_some(is_for_active);
    arrivals::posted(context, &rich.post.channel, everyone)?;
    if let Some(ticket) = rich.ticket() {
        later::sent(context, ticket, rich.next_occurrence())?;
    }
    if let Some(item) = rich.item() {
        arrivals::set_handled(context, context.user, item, true)?;
    }
    Ok(())
}

pub(super) fn index_keywords(set: &SetAccountAttribute, context: &mut Context<'_, '_, '_>) -> Followed {
    if matches!(*set.attribute, AccountAttribute::Keywords(_)) {
        keywords::index(context, &set.user)?;
    }
    Ok(())
}

pub(super) fn keep_file_from_imports(removed: &RemoveFile, context: &mut Context<'_, '_, '_>) -> Followed {
    update::add_no_more_files(context.store, removed.id)?;
    Ok(())
}

pub(super) fn erase_person(erased: &EraseProfile, context: &mut Context<'_, '_, '_>) -> Followed {
    let user = &erased.user;
    follow_removals(context)?; // The erasure of a suspended person has removed them only now.
    withheld::destroy(context.store, user)?;
    drafts::remove_all(context.store, user)?;
    sidebar::remove(context.store, user);
    keywords::index(context, user)?;
    on_call::hooks::erase(context, user)?;
    alerts::forget(context, user)?;
    Ok(())
}

pub(super) fn end_devices_of_session(revoked: &RevokeToken, context: &mut Context<'_, '_, '_>) -> Followed {
    on_call::hooks::sign_out(context, &revoked.user, revoked.id)?;
    on_call::hooks::follow_devices(context, &revoked.user)?;
    Ok(())
}

pub(super) fn end_devices_at_reset(changed: &ChangeFactor, context: &mut Context<'_, '_, '_>) -> Followed {
    if *changed.change == FactorChange::Reset {
        on_call::hooks::remove_devices(context, &changed.user)?;
    }
    on_call::hooks::follow_devices(context, &changed.user)?;
    Ok(())
}

pub(super) fn record_delivery(noted: &NoteOnCall, context: &mut Context<'_, '_, '_>) -> Followed {
    if let OnCallNote::Delivery(delivery) = &*noted.note {
        delivery.record(context)?;
    }
    Ok(())
}

pub(super) fn end_tests(_: &ChangeOnCallTeam, context: &mut Context<'_, '_, '_>) -> Followed {
    alerts::hooks::end_tests_without_teams(context)?;
    Ok(())
}

pub(super) fn follow_devices_of_passkeys(changed: &ChangePasskeys, context: &mut Context<'_, '_, '_>) -> Followed {
    on_call::hooks::follow_devices(context, &changed.user)?;
    Ok(())
}

pub(super) fn follow_devices_of_pager(changed: &ChangePager, context: &mut Context<'_, '_, '_>) -> Followed {
    on_call::hooks::follow_devices(context, &changed.user)?;
    Ok(())
}

/// For an operation that can cost its caller the last device that rings.
pub(super) fn follow_own_devices<O>(_: &O, context: &mut Context<'_, '_, '_>) -> Followed {
    Ok(on_call::hooks::follow_devices(context, context.user)?)
}

/// Several operations can remove or suspend a person, or take them out of a channel, and each of them emits one of these events.
fn follow_removals(context: &mut Context<'_, '_, '_>) -> Result<()> {
    let mut leavers = Vec::new();
    let mut suspended = Vec::new();
    let mut left_channels = BTreeSet::new();
    let mut former_members = Vec::new();
    for event in context.own_events().iter().rev() {
        let change = event.change.account();
        if let Some(AccountChange::Disabled { user }) = change {
            leavers.push(user.clone());
        } else if let Some(AccountChange::People { user, act: PeopleAct::Suspended }) = change {
            suspended.push(user.clone());
        } else if let Change::MemberRemoved { channel, member } = &event.change {
            former_members.push((channel.clone(), member.clone()));
        }
    }

    for (channel, member) in former_members {
        additions::remove(context.store, &channel, &member)?;
        if context.has(Feature::ReviewsOfMembers) && restrictions::is_private(context.store, &channel)? {
            left_channels.insert(channel);
        }
    }
    for channel in &left_channels {
        on_call::hooks::follow_lost_channel(context, channel)?;
    }
    for user in suspended.iter().chain(&leavers) {
        on_call::hooks::name_known_sources(context.store, user)?;
    }
    for user in &suspended {
        on_call::hooks::follow_suspension(context, user)?;
        alerts::forget(context, user)?;
    }
    for user in &leavers {
        later::remove_all(context.store, user)?;
        on_call::hooks::drop_leaver(context, user)?;
        alerts::forget(context, user)?;
    }
    Ok(())
}
