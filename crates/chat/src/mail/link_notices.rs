//! Notifies the owner of an account that somebody has made a password link for it, and that the link was used.
//!
//! Such a link opens all private conversations. The program's own bot writes, and a mail goes to the address from before
//! the entry. A first invitation, and a link that the owner has asked for, need no notification.

use super::links::{self, LinkKind};
use crate::accounts;
use crate::accounts::attributes::{self, Profile};
use crate::request::context::Context;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::timers::AccountNotice;
use crate::types::caller::{TokenHash, TokenKind};
use crate::types::ids::TokenId;
use crate::types::names::UserName;
use crate::types::old_rule::OldRule;

pub(crate) fn notify_of_link(context: &mut Context<'_, '_, '_>, owner: &UserName) -> Result<()> {
    notify(context, owner, LinkKind::Made, AccountNotice::LinkMade(TokenId(context.at), context.user.clone()))
}

pub(crate) fn notify_of_use(context: &mut Context<'_, '_, '_>, link: &TokenHash) -> Result<()> {
    let before = Overlay::new(context.store.kv());
    let Some(token) = accounts::token(&before, link)? else { return Ok(()) };
    if token.kind != TokenKind::Link || links::is_reset(&before, &token)? {
        return Ok(());
    }
    notify(context, &token.user, LinkKind::Used, AccountNotice::LinkUsed(token.id))
}

fn notify(context: &mut Context<'_, '_, '_>, owner: &UserName, kind: LinkKind, notice: AccountNotice) -> Result<()> {
    if context.replays(OldRule::NoAccountNotices)
        || !accounts::has_accounts(context.store)?
        || attributes::is_bot(context.store, owner)?
    {
        return Ok(());
    }

    let Some(before) = Profile::find(&Overlay::new(context.store.kv()), owner)? else { return Ok(()) };
    if !before.account.was_used() {
        return Ok(());
    }

    if let Some(address) = &before.attributes.email {
        links::queue_warning(context, owner, kind, address);
    }
    notice.notify(context.store, owner);
    Ok(())
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    /// The mails that wait, and the number of the bot's messages.
    fn told(cluster: &Cluster) -> (Vec<LinkKind>, usize) {
        let mails = export::read(&cluster.disk, &ReadLinkMails { after: None }).expect("reads").expect("mails");
        let timers = export::read(&cluster.disk, &ReadTimers { after: None }).expect("reads").expect("timers");
        (mails.iter().filter(|(_, is_wanted)| *is_wanted).map(|(mail, _)| mail.kind).collect(), timers.len())
    }

    #[test]
    fn the_owner_is_told_of_a_link_and_of_its_use_although_the_address_is_removed() {
        for (version, expected) in [(12, (Vec::new(), 0)), (13, (vec![LinkKind::Made, LinkKind::Used], 2))] {
            let mut cluster = Cluster::team(version);
            cluster.add("kim", false, 20);
            cluster.done("kim", Proof::Token(token(20)), use_link(20));
            assert_eq!(told(&cluster), (Vec::new(), 0), "an invitation");

            let change = EmailChange::Assign(EmailAddress::new("kim@example.org").expect("an address")).into();
            cluster.operate(ChangeEmail { user: user("kim"), change });
            cluster.by("ada", CreatePasswordLink { user: user("kim"), link: token(21).into() }).expect("a link");
            cluster.done("kim", Proof::Token(token(21)), use_link(21));
            cluster.by("kim", ChangeEmail { user: user("kim"), change: EmailChange::Remove.into() }).expect("removed");

            assert_eq!(told(&cluster), expected);
        }
    }
}
