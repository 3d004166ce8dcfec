//! The account under which the program notifies admins of problems. `access` lets nobody else use it.

use crate::accounts::attributes::{self, AccountAttribute, AccountKind};
use crate::accounts::{self, Record};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, Label, UserName};
use serde::{Deserialize, Serialize};

/// Creates the account, or undoes what an admin did to it. So no admin can keep a notification from the others.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct PrepareOwnBot;

impl Operation for PrepareOwnBot {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        b"PrepareOwnBot".to_vec()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, _: &Overlay<'_>, _: &UserName) -> Validated {
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        let bot = UserName::own_bot();
        let mut account = accounts::find(context.store, &bot)?.unwrap_or_else(|| Record::new(context.at, false));
        account.is_admin = false;
        account.is_disabled = false;
        account.display_name = Label::new("Lockstep").ok();
        accounts::put(context.store, &bot, &account);
        attributes::set(context, &bot, [AccountAttribute::Kind(Some(AccountKind::Bot))])?;
        Ok(context.done())
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    #[test]
    fn no_admin_can_enter_or_silence_the_bot() {
        let mut cluster = Cluster::team(11);
        let bot = UserName::own_bot();
        cluster.operate(PrepareOwnBot);
        cluster.by("ada", CreatePasswordLink { user: bot.clone(), link: token(9).into() }).expect("a link");
        assert_eq!(
            cluster.try_it(bot.as_str(), Proof::Token(token(9)), use_link(9)),
            refused(Refusal::Unauthenticated)
        );
        cluster.operate(CreateToken { user: bot.clone(), token: token(8).into(), kind: program(Scope::All).into() });
        assert!(!cluster.reads(bot.as_str(), Proof::Token(token(8))));

        cluster.by("ada", DisableUser { user: bot.clone() }).expect("disabled");
        cluster.operate(PrepareOwnBot);
        let profile = export::profile(&cluster.disk, &bot).expect("reads").expect("an account");
        assert!(!profile.account.is_disabled && profile.attributes.kind == Some(AccountKind::Bot));
    }
}
