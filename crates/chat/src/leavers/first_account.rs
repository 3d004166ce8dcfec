//! Deletes the account `admin` of a new server, with its tokens, after its founder has chosen another username.
//!
//! No other account is ever deleted, because the next owner of its username would inherit its conversations.

use crate::accounts::{self, attributes};
use crate::channels::ops::dismiss;
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::right::Right;
use crate::table::failure::{Failure, require};
use crate::table::keys;
use crate::table::kv::Result;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::refusal::Refusal;
use serde::{Deserialize, Serialize};

/// Frees the handle. `DisableUser` comes first, because it ends the tokens and the role. The audit log stays as it is.
///
/// Refused if the account was used, or has attributes, a listing in a directory or a private conversation.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DeleteFirstAccount;

fn conversations_of(store: &Overlay<'_>, user: &UserName) -> Result<Vec<ChannelName>> {
    store.pairs(&keys::all_joined(user))?.keys().map(|key| keys::name_of(key, 2, ChannelName::new)).collect()
}

impl Operation for DeleteFirstAccount {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::Never;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;

    fn request_identity(&self) -> Vec<u8> {
        b"DeleteFirstAccount".to_vec()
    }

    fn right(&self) -> Right<'_> {
        Right::Operator
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        let user = UserName::first_account();
        let account = accounts::require_known(store, &user)?.named(user.clone());
        let must_stay = !account.is_disabled
            || account.was_used()
            || !attributes::of(store, &user)?.is_empty()
            || store.has(&keys::listing(&user))?
            || conversations_of(store, &user)?.iter().any(ChannelName::is_generated);
        require(!must_stay, Refusal::UserExists(user))?;
        Ok(ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        self.validate(context.store, context.user)?;
        let user = UserName::first_account();
        for channel in conversations_of(context.store, &user)? {
            dismiss(context, &channel, &user)?;
            context.store.delete(keys::read_position(&user, &channel));
        }

        context.store.delete(keys::membership_counts(&user));
        context.store.delete(keys::account(&user));
        Ok(context.done())
    }
}

#[cfg(test)]
mod tests {
    use crate::events::Subjects;
    use crate::testing::prelude::*;

    /// The account has a default channel, a link and a script's token.
    fn with_first_account() -> Cluster {
        let mut cluster = Cluster::team(DeleteFirstAccount::SINCE);
        cluster.operate(ChangeTeam { change: TeamChange::DefaultChannels(vec![channel("general")]).into() });
        cluster.add("admin", true, 8);
        cluster.operate(CreateToken { user: user("admin"), token: token(9).into(), kind: program(Scope::All).into() });
        cluster
    }

    fn disable(cluster: &mut Cluster) {
        cluster.operate(DisableUser { user: user("admin") });
    }

    fn delete(cluster: &mut Cluster) -> Result<Outcome, Refusal> {
        cluster.try_it("operator", Proof::Operator, DeleteFirstAccount)
    }

    #[test]
    fn the_first_account_leaves_no_key_and_frees_its_handle() {
        let mut cluster = with_first_account();
        cluster.done("admin", Proof::Token(token(8)), use_link(8));
        disable(&mut cluster);
        assert_eq!(cluster.by("ada", DeleteFirstAccount), refused(Refusal::AdminNeeded));

        cluster.operate(DeleteFirstAccount);
        let left = cluster.disk.0.keys().map(|key| String::from_utf8_lossy(key)).find(|key| key.contains("admin\0"));
        assert_eq!(left, None);
        assert_eq!(delete(&mut cluster), refused(Refusal::UserNotFound(user("admin"))));

        cluster.add("admin", false, 7);
        assert!(!cluster.reads("admin", Proof::Token(token(9))), "the script's token does not open the new account");
    }

    #[test]
    fn an_account_that_is_active_or_used_or_in_a_private_conversation_stays() {
        let stays = refused(Refusal::UserExists(user("admin")));
        assert_eq!(delete(&mut with_first_account()), stays);

        let mut used = with_first_account();
        used.done("admin", Proof::Token(token(9)), RecordTokenUse { token: token(9).into() });
        disable(&mut used);
        assert_eq!(delete(&mut used), stays);

        let mut member = with_first_account();
        let private = numbered_channel(1);
        member.by("eve", private.clone()).expect("opened");
        member.by("eve", AddMember { channel: private.channel, member: user("admin") }).expect("added");
        disable(&mut member);
        assert_eq!(delete(&mut member), stays);
    }

    #[test]
    fn an_earlier_event_about_the_deleted_account_is_skipped() {
        let mut cluster = with_first_account();
        let change = UserChange::DisplayName(Label::new("Ada").ok()).into();
        cluster.operate(ChangeUser { user: user("admin"), change });
        let renamed = cluster.events[0].clone();

        disable(&mut cluster);
        cluster.operate(DeleteFirstAccount);
        assert_eq!(Subjects::of(&cluster.disk).read(&renamed), Ok(None));
    }
}
