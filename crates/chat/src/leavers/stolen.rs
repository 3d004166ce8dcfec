//! Throws a thief out of an account, and keeps its person in the team: with the role, the groups and the shifts.

use super::end_recovery;
use crate::accounts::ops::CreatePasswordLink;
use crate::accounts::{self, links};
use crate::request::context::Context;
use crate::request::operation::{Done, Operation, Validated, whole_request};
use crate::request::policy::{Assistants, FullDisk, Guests, NamedChannel, NewChannel};
use crate::request::reach;
use crate::request::right::Right;
use crate::table::failure::Failure;
use crate::table::overlay::Overlay;
use crate::types::names::{ChannelName, UserName};
use crate::types::sign_in::SignInAct;
use crate::{push, sign_in};
use serde::{Deserialize, Serialize};

/// Ends all ways into an account, and makes a password link. It is one operation, so admins can reset their own accounts.
///
/// Since cluster version 14, gateways send `ResetStolenSince` instead.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct ResetStolen(pub CreatePasswordLink);

impl ResetStolen {
    pub(crate) fn carry_out<'e>(
        link: &'e CreatePasswordLink,
        context: &mut Context<'_, '_, 'e>,
    ) -> Result<Done, Failure> {
        accounts::require_active(context.store, &link.user)?;
        end_credentials(context, &link.user)?;
        sign_in::record(context, Some(&link.user), SignInAct::StolenReset)?;
        link.apply(context)
    }
}

/// Ends all ways into the account, and the links into other accounts that its thief may know.
pub(crate) fn end_credentials(context: &mut Context<'_, '_, '_>, user: &UserName) -> Result<(), Failure> {
    let mut account = accounts::require_known(context.store, user)?;
    account.password = None;
    accounts::put(context.store, user, &account);

    accounts::revoke_all(context.store, user, |_| true)?;
    push::put(context.store, user, &[]);
    end_recovery(context, user)?;
    // An identity that is only suspended would return with its account.
    sign_in::identity::disconnect(context.store, user)?;
    if !reach::is_guest(context.store, user)? {
        links::revoke_made_by(context, user)?;
    }
    Ok(())
}

impl Operation for ResetStolen {
    type Output = Done;

    const GUESTS: Guests<Self> = Guests::LikeMembers;
    const ASSISTANTS: Assistants<Self> = Assistants::Refused;
    const FULL_DISK: FullDisk<Self> = FullDisk::IfLarge;
    const CHANNEL: NamedChannel<Self> = NamedChannel::None;
    const NEW_CHANNEL: NewChannel = NewChannel::Never;
    const MAY_REVOKE_OWN_TOKEN: bool = true;

    fn request_identity(&self) -> Vec<u8> {
        whole_request(b"ResetStolen", &self.0.user)
    }

    fn right(&self) -> Right<'_> {
        Right::Admin
    }

    fn validate(&self, store: &Overlay<'_>, _: &UserName) -> Validated {
        accounts::require_active(store, &self.0.user).map(|_| ChannelName::accounts())
    }

    fn apply<'e>(&'e self, context: &mut Context<'_, '_, 'e>) -> Result<Done, Failure> {
        Self::carry_out(&self.0, context)
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::prelude::*;

    #[test]
    fn a_stolen_account_loses_all_ways_in_and_keeps_its_role() {
        let mut cluster = Cluster::team(13);
        let change = EmailChange::Assign(EmailAddress::new("thief@example.org").expect("an address")).into();
        cluster.operate(ChangeEmail { user: user("ada"), change });
        cluster.operate(CreateToken { user: user("ada"), token: token(21).into(), kind: program(Scope::All).into() });
        cluster.by("ada", CreatePasswordLink { user: user("bob"), link: token(22).into() }).expect("a link");

        cluster
            .by("ada", ResetStolen(CreatePasswordLink { user: user("ada"), link: token(23).into() }))
            .expect("reset");

        let Profile { account, attributes } =
            export::own_profile(&cluster.disk, &user("ada")).expect("reads").expect("ada");
        assert!(account.is_admin && !account.has_password && attributes.email.is_none());
        assert!(!cluster.reads("ada", Proof::Token(token(21))));
        assert_eq!(cluster.try_it("bob", Proof::Token(token(22)), use_link(22)), refused(Refusal::Unauthenticated));
        cluster.done("ada", Proof::Token(token(23)), use_link(23));
    }

    #[test]
    fn a_reset_would_not_stop_a_thief_who_has_the_password_of_ldap() {
        let mut cluster = Cluster::team(13);
        let person = Person { id: "1".into(), login: "kim".into(), is_active: true, ..Person::default() };
        let changes = vec![PersonChange::List { person, wish: user("kim"), is_guest: false }];
        cluster.operate(ChangePeople { source: Source::Ldap, changes });

        let reset = cluster.by("ada", ResetStolen(CreatePasswordLink { user: user("kim"), link: token(23).into() }));
        assert_eq!(reset, refused(PeopleRefusal::PasswordOfLdap(user("kim")).into()));
    }
}
